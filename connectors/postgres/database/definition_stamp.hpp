// definition_stamp: a value that changes with any DDL that can alter the rows of some tables
// without events. It is cheap enough to read before each cut. Blocks.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "connectors/postgres/database/session.hpp"
#include "connectors/postgres/model/relation.hpp"

namespace weir::connectors::postgres {

struct definition_stamp {
    std::string relations = "{}";  // an oid[] of the tables and all composite types
    std::string value;
};

// An expression for the stamp's value now. Its parameter $2 is the stamp's `relations`.
std::string_view stamp_expression();
database_result<definition_stamp> read_stamp(sql_session& on, const std::vector<oid>& tables);

}  // namespace weir::connectors::postgres
