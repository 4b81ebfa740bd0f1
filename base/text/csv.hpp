// csv: writes the cells of CSV (RFC 4180). Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::base {

struct csv_style {
    char separator = ',';
    bool escapes_formulas = false;  // puts an apostrophe before a formula
};

// Whether a spreadsheet would evaluate the text. A number with a sign is not a formula.
bool is_formula(std::string_view text);

// An empty text is quoted, so that it differs from null.
void append_csv_cell(std::string& out, std::string_view text, csv_style style);

}  // namespace weir::base
