#include "connectors/postgres/database/money_locale.hpp"

#include <algorithm>

namespace weir::connectors::postgres {
namespace {

constexpr auto types_query = R"(
WITH RECURSIVE nested AS (SELECT 'money'::regtype::oid AS id FROM pg_settings
    WHERE name = 'lc_monetary' AND reset_val !~ '^(C|POSIX|en_US)(\.|$)'
  UNION SELECT t.oid FROM pg_type t JOIN nested ON id IN (typbasetype, typelem))
SELECT id FROM nested)";

// The setting ends with the statement's transaction.
constexpr auto decimals_query = R"(
SELECT scale(1::money::numeric) AS decimals FROM (SELECT set_config(name, reset_val, true)
  FROM pg_settings WHERE name = 'lc_monetary' OFFSET 0) own)";

}  // namespace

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
    if (const auto row = on.query_row(decimals_query))
        out.decimals = row->number<int>("decimals", 2);
    return out;
}

}  // namespace weir::connectors::postgres
