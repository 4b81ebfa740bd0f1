// computed_columns: the names that a generated column or a default may compute its value from.
// Pure.
#pragma once

#include <set>
#include <vector>

#include "connectors/mysql/binlog/tokens.hpp"

namespace weir::connectors::mysql {

struct computed_column {
    std::string name;
    std::string expression = {};  // its tokens, only for comparisons
    std::set<std::string> operands = {};
};

// `tokens` begin within the definition of the column `name`. Adds it if it has operands.
// These include keywords and numbers, because names need no quotes.
void read_computed_column(token_reader tokens, std::string name,
                          std::vector<computed_column>& into);

// Takes the text of CREATE TABLE. All operands are columns.
std::vector<computed_column> read_computed_columns(token_reader tokens);

}  // namespace weir::connectors::mysql
