// line_start: the regular expression that matches the first line of an event. It matches bytes, so
// lines need not be UTF-8. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/text/regex.hpp"

namespace weir::connectors::file {

class line_start {
  public:
    explicit line_start(std::string_view pattern)
        : compiled_(base::regex::compile(pattern, {.matches_bytes = true})) {}

    // Empty if the pattern is valid.
    std::string problem() const { return compiled_ ? std::string() : compiled_.error().message; }
    bool matches(std::string_view line) const {
        return compiled_ && compiled_->matches_part(line.substr(0, searched_bytes_max));
    }

  private:
    // An event is recognised at the front of its line.
    static constexpr std::size_t searched_bytes_max = 16UL * 1024;

    std::expected<base::regex, base::regex_error> compiled_;
};

}  // namespace weir::connectors::file
