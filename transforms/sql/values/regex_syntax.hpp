// regex_syntax: compiles Postgres's regular expressions and their flags with RE2. RE2 has no
// back-references and no look-around, so a pattern that needs them is refused. Pure.
#pragma once

#include <cstdint>
#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "base/text/regex.hpp"

namespace weir::transforms::sql {

// With `perl`, the first alternative that matches wins, as in the parsers of log shippers.
enum class regex_dialect : std::uint8_t { postgres, perl };

struct translated_regex {
    std::string text;  // in RE2's syntax, with its flags
    base::regex made;
    bool is_global = false;
};
// The error is a sentence.
std::expected<translated_regex, std::string> compile_regex(std::string_view pattern,
                                                           std::string_view flags,
                                                           regex_dialect dialect);

// The escape, bracket expression, quantifier, start of a group or character that begins a pattern.
std::string_view first_regex_token(std::string_view pattern);

struct repetition {
    int least = 0;
    int most = 0;  // -1: no limit
};
// Nothing if the token is no quantifier.
std::optional<repetition> repetition_of(std::string_view token);

}  // namespace weir::transforms::sql
