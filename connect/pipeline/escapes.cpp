// Detects accidental control characters: in TOML and JSON, "\bERROR\b" contains two backspaces
// instead of the word boundaries of a regular expression.
#include <fmt/format.h>

#include "connect/pipeline/reader.hpp"

namespace weir::connect::pipeline {
namespace {

using config::document_value;
using config::value_kind;

struct escape {
    char made = 0;
    char letter = 0;
    std::string_view name;
};
// In a regular expression a tab, a form feed and the ends of lines are what their escapes are, too;
// in a name they are none.
constexpr escape backspace = {'\b', 'b', "a backspace"};
constexpr escape others[] = {{'\t', 't', "a tab"},
                             {'\n', 'n', "a line feed"},
                             {'\f', 'f', "a form feed"},
                             {'\r', 'r', "a carriage return"}};

// The text as it was most likely meant.
std::string with_backslashes(std::string_view text) {
    std::string out;
    for (const auto each : text) {
        const auto* found = each == backspace.made ? &backspace : nullptr;
        for (const auto& other : others) {
            if (each == other.made) found = &other;
        }
        if (found == nullptr) {
            out += each;
        } else {
            out += {'\\', found->letter};
        }
    }
    return out;
}

std::string reason_of(const escape& found, const document_value& value) {
    const auto said = fmt::format("contains {}, because \\{} is an escape in double quotes",
                                  found.name, found.letter);
    if (value.is_secret()) return said + "; to keep the backslash, write \\\\ or use single quotes";
    return fmt::format("{}; use single quotes to keep the backslash: '{}'", said,
                       with_backslashes(value.text));
}

}  // namespace

void check_escapes(const document_value& value, const std::string& key, bool is_name,
                   reading& into) {
    for (std::size_t index = 0; index < value.items.size(); ++index) {
        const auto& item = value.items[index];
        const bool table = item.kind == value_kind::table;
        check_escapes(item, table ? fmt::format("{}[{}]", key, index) : key, !table, into);
    }
    for (const auto& each : value.entries)
        check_escapes(each.value, fmt::format("{}.{}", key, each.key), false, into);
    if (value.kind != value_kind::text) return;
    if (value.text.find(backspace.made) != std::string::npos) {
        into.errors.push_back(
            {.place = value.place, .key = key, .reason = reason_of(backspace, value)});
        return;
    }
    for (const auto& each : others) {
        if (!is_name || value.text.find(each.made) == std::string::npos) continue;
        into.warnings.push_back(
            {.place = value.place, .key = key, .reason = reason_of(each, value)});
        return;
    }
}

}  // namespace weir::connect::pipeline
