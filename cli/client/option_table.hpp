// option_table: parses a verb's command line with a table of its options; the gateway to CLI11.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "cli/verb.hpp"

namespace weir::cli {

struct verb_option {
    // "--follow,-f". A name without dashes is an argument, which is required unless it has a
    // default.
    std::string_view names;
    // A bool is a flag. Numbers must not be negative.
    std::variant<bool*, std::string*, std::vector<std::string>*, std::int64_t*,
                 std::optional<std::int32_t>*, std::optional<std::int64_t>*>
        target;
    std::string_view text;
    // "FILE" names the value. In lower case, as in "csv|json", it lists the allowed values.
    std::string_view value = {};
    std::string_view default_text = {};  // only shown; the target holds the default
    // The names of earlier options that must not be given with this one.
    std::array<std::string_view, 2> excludes = {};
};

struct verb_title {
    std::string_view name;  // "weir tap"
    std::string_view text;
};

// Stores the values in the options' targets. Returns the exit code if the verb ends here: 0 after
// printing the help, 2 after printing a usage error.
std::optional<int> parse_options(const arguments& given, verb_title title,
                                 std::initializer_list<verb_option> options);

}  // namespace weir::cli
