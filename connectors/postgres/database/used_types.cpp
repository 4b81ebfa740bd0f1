#include "connectors/postgres/database/used_types.hpp"

#include "base/text/lists.hpp"
#include "connectors/postgres/database/type_sql.hpp"

namespace weir::connectors::postgres {
namespace {

// `condition` is about the pg_type `t`.
database_result<std::set<oid>> read_types_where(sql_session& on,
                                                const std::vector<table_facts>& tables,
                                                const std::string& condition) {
    std::set<std::string> used;
    for (const auto& table : tables) {
        for (const auto& each : table.of.columns)
            used.insert(std::to_string(each.type));
    }
    const auto rows = on.query("SELECT t.oid AS id FROM pg_type t WHERE t.oid = ANY ('{" +
                               base::join(used, ",") + "}') AND " + condition);
    if (!rows) return std::unexpected(rows.error());
    std::set<oid> out;
    for (const auto& row : *rows)
        out.insert(row.number<oid>("id"));
    return out;
}

constexpr auto has_other_locale = R"(
(SELECT reset_val FROM pg_settings WHERE name = 'lc_monetary') !~ '^(C|POSIX|en_US)(\.|$)')";

// Lists what is known to be equal. The second list holds only for single values: Debezium converts
// arrays by other rules, and the server's text of a range or composite value depends on the
// session.
constexpr auto is_unlike_debezium = R"(
SELECT bool_or(is_base AND NOT is_always_equal AND NOT is_equal_alone)
  OR bool_or(is_base AND is_equal_alone) AND bool_or(is_container)
FROM nested JOIN pg_type ON oid = id,
  LATERAL (SELECT typtype = 'b' AND (typcategory <> 'A' OR typarray <> 0)) base(is_base),
  LATERAL (SELECT NOT is_base AND typtype NOT IN ('d', 'e') AND typname !~ '^(ts|date|num)range$',
    typname = ANY ('{bool,int2,int4,int8,oid,char,bpchar,varchar,text,citext,uuid}'),
    typname = ANY ('{float4,float8,money,bytea,bit,varbit,date,time,timetz,timestamp,timestamptz,
      numeric,inet,cidr,macaddr,macaddr8,json,jsonb,ltree}'))
    kind(is_container, is_always_equal, is_equal_alone))";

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
    auto types = read_types_where(on, tables, type_has_money() + " AND " + has_other_locale);
    if (!types || types->empty()) return {};
    return {.decimals = read_money_decimals(on), .types = std::move(*types)};
}

database_result<std::set<oid>> read_types_unlike_debezium(sql_session& on,
                                                          const std::vector<table_facts>& tables) {
    return read_types_where(on, tables, "(" + with_nested_types() + is_unlike_debezium + ")");
}

}  // namespace weir::connectors::postgres
