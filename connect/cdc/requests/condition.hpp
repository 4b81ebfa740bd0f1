// condition: turns the condition of `weir snapshot --where` into SQL. Pure.
//
// The condition arrives over a port without authentication. So its text never reaches the server:
// each token is checked against a list and written again. The result is one expression that can
// only read the given columns of the current row. The server checks its grammar and types.
#pragma once

#include <expected>
#include <functional>
#include <string>
#include <string_view>

#include "connect/cdc/model/relation.hpp"

namespace weir::connect::cdc {

using column_test = std::function<bool(const relation&, const column&)>;

// What a database allows in a condition. The lists have blanks between their items.
struct condition_syntax {
    std::string_view keywords;  // that the server never takes for a name
    std::string_view functions;
    std::string_view function_prefix = {};
    std::string_view types;                // after :: or before a literal
    std::string_view interval_units = {};  // as in INTERVAL 1 DAY
    std::string_view symbols;              // longer ones first
    char name_quote = '"';
    bool ignores_case = false;           // of column names
    bool has_backslash_escapes = false;  // in strings, as in MySQL
    std::string (*identifier)(std::string_view name);
    std::string (*literal)(std::string_view text);
};

// The result is in parentheses. The error is a sentence.
std::expected<std::string, std::string> write_condition(std::string_view text,
                                                        const condition_syntax& syntax,
                                                        const relation& table,
                                                        const column_test& is_hidden);

}  // namespace weir::connect::cdc
