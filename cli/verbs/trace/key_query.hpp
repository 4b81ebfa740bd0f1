// key_query: compares a key as a person types it with the keys of records. docs/TRACE.md lists the
// forms. Pure.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace weir::cli::trace {

// The JSON text of a member of an object; empty if there is none.
std::string_view member_text(std::string_view object, const char* name);
// Removes Connect's {"schema": ..., "payload": ...} if the text has it.
std::string_view without_schema(std::string_view text);

class key_query {
  public:
    using columns = std::vector<std::pair<std::string, std::string>>;

    explicit key_query(std::string_view typed);
    // An Avro key must have been decoded.
    bool matches(std::string_view key);

  private:
    std::string typed_;
    columns wanted_;    // a column without a name is compared by position
    std::string part_;  // in every matching key that has no escapes
    columns stored_;    // reused for each key
};

}  // namespace weir::cli::trace
