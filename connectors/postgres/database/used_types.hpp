// used_types: finds the types of captured columns whose events may mislead a reader. Blocks.
#pragma once

#include <set>

#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres {

// Postgres stores money as an integer, and lc_monetary places the decimal point. Weir's sessions
// use the locale C, which has two decimals.
struct money_locale {
    int decimals = 2;
    std::set<oid> types;  // the tables' types that are or contain money
};

// Call these outside a transaction. A failed query gives two decimals, because it also fails if the
// currency's symbol does not fit the database's encoding.
int read_money_decimals(sql_session& on);
// Has two decimals if no table has such a column.
money_locale read_money_locale(sql_session& on, const std::vector<table_facts>& tables);

// The tables' types whose values Debezium may write with other bytes; see ../source/README.md.
database_result<std::set<oid>> read_types_unlike_debezium(sql_session& on,
                                                          const std::vector<table_facts>& tables);

}  // namespace weir::connectors::postgres
