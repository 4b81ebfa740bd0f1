// toast_placeholder: recognises what a change has in place of an unchanged TOAST value, in every
// form that Debezium gives it. Pure.
#pragma once

#include <array>
#include <string>

#include "connect/data/value.hpp"

namespace weir::connect::data {

// What an array of UUIDs has instead: the UUID of version 3 that Java derives from the text.
std::string placeholder_uuid(std::string_view text);
// Debezium reads a configured placeholder such as "hex:00ff" as those bytes.
std::string decoded_placeholder(std::string_view option);

class toast_placeholder {
  public:
    // Empty: Debezium's.
    explicit toast_placeholder(std::string_view text = {});

    std::string_view text() const { return forms_.front(); }
    bool matches(const weir_value& value) const;

  private:
    bool is_character_codes(const weir_value& array) const;
    bool is_uuid(const weir_value& item) const;

    std::array<std::string, 5> forms_;  // as text, as the encodings of a bytea, as an hstore
};

}  // namespace weir::connect::data
