#include "connectors/postgres/database/definition_stamp.hpp"

#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres {

// A rewrite, a rename or a new column writes the table's row in pg_class. The subquery around $2
// hides the array from the planner, which then keeps its plan.
std::string_view definition_stamp::expression() const {
    const auto with_columns_of = [](std::string_view kinds) {
        return R"(concat_ws(' ', (SELECT sum(xmin::text::int8) FROM pg_enum), (
  SELECT sum(c.xmin::text::int8 + coalesce(CASE
    WHEN c.relkind = 'p' THEN
      (SELECT sum(xmin::text::int8) FROM pg_inherits WHERE inhparent = c.oid)
    WHEN c.relkind IN )" +
               std::string(kinds) + R"( THEN
      (SELECT sum(xmin::text::int8) FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0)
    END, 0))
  FROM pg_class c WHERE c.oid = ANY ((SELECT $2::oid[])::oid[]))))";
    };
    static const auto of_types = with_columns_of("('c')");
    static const auto of_tables_too = with_columns_of("('c', 'r')");
    return covers_columns ? of_tables_too : of_types;
}

database_result<definition_stamp> read_stamp(sql_session& on, const std::vector<oid>& tables,
                                             bool covers_columns) {
    const auto all = on.query_row(
        "SELECT $1::oid[] || ARRAY(SELECT oid FROM pg_class WHERE relkind = 'c' AND "
        "relpersistence <> 't') AS relations",
        {oid_array(tables)});
    if (!all) return std::unexpected(all.error());
    definition_stamp out{.relations = all->string("relations"), .covers_columns = covers_columns};
    const auto found = on.query_row(
        "SELECT $1::text, " + std::string(out.expression()) + " AS value", {"", out.relations});
    if (!found) return std::unexpected(found.error());
    out.value = found->string("value");
    return out;
}

}  // namespace weir::connectors::postgres
