#include "connectors/postgres/database/money_locale.hpp"

#include <algorithm>

namespace weir::connectors::postgres {
namespace {

constexpr auto types_query = R"(
WITH RECURSIVE nested AS (SELECT 'money'::regtype::oid AS id FROM pg_settings
    WHERE name = 'lc_monetary' AND reset_val !~ '^(C|POSIX|en_US)(\.|$)'
  UNION SELECT whole FROM nested JOIN (SELECT oid, CASE typtype WHEN 'd' THEN typbasetype
      ELSE typelem END FROM pg_type
    UNION ALL SELECT rngtypid, rngsubtype FROM pg_range
    UNION ALL SELECT reltype, atttypid FROM pg_class c JOIN pg_attribute ON attrelid = c.oid
      WHERE relkind = 'c') parts(whole, part) ON part = id)
SELECT id FROM nested)";

// The setting ends with the statement's transaction.
constexpr auto decimals_query = R"(
SELECT scale(1::money::numeric) AS decimals FROM (SELECT set_config(name, reset_val, true)
  FROM pg_settings WHERE name = 'lc_monetary' OFFSET 0) own)";

}  // namespace

int read_money_decimals(sql_session& on) {
    const auto row = on.query_row(decimals_query);
    return row ? row->number<int>("decimals", 2) : 2;
}

money_locale read_money_locale(sql_session& on, const std::vector<table_facts>& tables) {
    money_locale out;
    const auto types = on.query(types_query);
    if (!types) return out;
    for (const auto& row : *types)
        out.types.insert(row.number<oid>("id"));
    const auto has_money = [&](const table_facts& table) {
        return std::ranges::any_of(
            table.of.columns, [&](const column& each) { return out.types.contains(each.type); });
    };
    if (std::ranges::none_of(tables, has_money)) return out;
    out.decimals = read_money_decimals(on);
    return out;
}

}  // namespace weir::connectors::postgres
