// charset: converts text of a MySQL character set to UTF-8. Pure.
//
// The tables of legacy sets come from the server (server/charset_catalog.hpp), because iconv's
// differ from them in many characters, and it lacks some of the sets.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <unordered_map>

#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

class charset {
  public:
    charset(std::string name, std::uint32_t bytes_max);

    const std::string& name() const { return name_; }
    // Of one character.
    std::uint32_t bytes_max() const { return bytes_max_; }
    bool is_binary() const { return name_ == "binary"; }
    bool needs_table() const { return form_ == form::table; }
    // Adds a character of one to four bytes to the table. It is reversible if the server converts
    // its code point back to these bytes.
    void add(std::string_view bytes, std::uint32_t code_point, bool is_reversible);

    // The result views `text` or `memory`. As in the server, an unknown character becomes "?",
    // and a surrogate U+FFFD; either sets `is_lossy`.
    std::string_view to_utf8(std::string_view text, arena& memory, bool* is_lossy = nullptr) const;
    // Whether another text may be the same in UTF-8.
    bool is_ambiguous(std::string_view text) const;

  private:
    enum class form : std::uint8_t { utf8, utf16_big, utf16_little, utf32, table };

    // These return a code point, with further bits if other bytes have it too, or it is a
    // substitute.
    std::uint32_t take(std::string_view& text) const;
    std::uint32_t take_unicode(std::string_view& text) const;
    std::uint32_t take_from_table(std::string_view& text) const;

    std::string name_;
    std::uint32_t bytes_max_;
    form form_;
    bool keeps_ascii_ = true;
    std::array<std::uint32_t, 256> singles_ = {};
    std::array<bool, 256> is_lead_ = {};
    std::unordered_map<std::uint32_t, std::uint32_t> sequences_;  // by their bytes, big-endian
};

}  // namespace weir::connectors::mysql
