// constraints: the columns whose values can make a table reject a row. Pure.
#pragma once

#include <set>

#include "connectors/mysql/binlog/tokens.hpp"

namespace weir::connectors::mysql {

struct constrained_columns {
    std::set<std::string> keyed = {};    // in a primary, unique or foreign key
    std::set<std::string> checked = {};  // in a CHECK or a period
    // A key has an expression, or a constraint has a generated column.
    bool has_computed = false;

    bool operator==(const constrained_columns&) const = default;
};

// Takes the text of SHOW CREATE TABLE, with quoted names. The sets may also have other words.
constrained_columns read_constrained_columns(token_reader tokens);

}  // namespace weir::connectors::mysql
