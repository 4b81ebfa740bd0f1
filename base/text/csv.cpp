#include "base/text/csv.hpp"

#include <algorithm>
#include <charconv>

#include "base/text/ascii.hpp"

namespace weir::base {
namespace {

// Some spreadsheets also accept the full-width forms.
constexpr std::string_view formula_signs[] = {"=",      "+",      "-",      "@",
                                              "\uff1d", "\uff0b", "\uff0d", "\uff20"};

bool is_signed_number(std::string_view text) {
    if (text.front() != '+' && text.front() != '-') return false;
    text.remove_prefix(1);
    double number = 0;
    return std::from_chars(text.begin(), text.end(), number).ptr == text.end();
}

}  // namespace

bool is_formula(std::string_view text) {
    // Spreadsheets may drop leading white space before they look for a sign.
    const auto first = text.find_first_not_of(c_whitespace);
    if (first == std::string_view::npos || is_alphanumeric(text[first])) return false;
    text.remove_prefix(first);
    const auto begins_text = [text](std::string_view sign) { return text.starts_with(sign); };
    return std::ranges::any_of(formula_signs, begins_text) && !is_signed_number(text);
}

void append_csv_cell(std::string& out, std::string_view text, csv_style style) {
    const char special[] = {style.separator, '"', '\r', '\n'};
    const bool is_quoted = text.empty() || text.find_first_of(special, 0, std::size(special)) !=
                                               std::string_view::npos;
    if (is_quoted) out += '"';
    if (style.escapes_formulas && is_formula(text)) out += '\'';
    if (!is_quoted) {
        out += text;
        return;
    }
    for (const char letter : text) {
        if (letter == '"') out += '"';
        out += letter;
    }
    out += '"';
}

}  // namespace weir::base
