// money_locale: Postgres stores money as an integer, and lc_monetary places the decimal point.
// Weir's sessions use the locale C, which has two decimals. Blocks.
#pragma once

#include <set>

#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres {

struct money_locale {
    int decimals = 2;
    std::set<oid> types;  // money, and the types that contain it
};

// Call these outside a transaction. A failed query gives two decimals, because it also fails if the
// currency's symbol does not fit the database's encoding.
int read_money_decimals(sql_session& on);
// Has two decimals if no table has such a column.
money_locale read_money_locale(sql_session& on, const std::vector<table_facts>& tables);

}  // namespace weir::connectors::postgres
