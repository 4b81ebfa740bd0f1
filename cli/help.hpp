// The layout of every verb's --help. packaging/manual.py reads this layout to generate the man page
// and the shell completions. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::cli {

// A term is an argument ("FILE|DIR"), a verb, or an option with its value ("-n, --count N").
// Completion offers paths for FILE and DIR, and the words of a lower-case value such as "csv|json".
struct help_row {
    std::string term;
    std::string text;
};

struct help_page {
    std::string usage;
    std::string text;
    std::vector<help_row> verbs;
    std::vector<help_row> arguments;
    std::vector<help_row> options;  // help_text() adds --help
    std::vector<help_row> environment;
};

// Formats the page for a terminal of 80 columns.
std::string help_text(help_page page);

inline bool is_help_option(std::string_view word) {
    return word == "--help" || word == "-h";
}

}  // namespace weir::cli
