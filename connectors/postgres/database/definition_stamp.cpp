#include "connectors/postgres/database/definition_stamp.hpp"

#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres {

// A rewrite, a rename or a new column writes the table's row in pg_class. The subquery around $2
// hides the array from the planner, which then keeps its plan.
std::string_view stamp_expression() {
    return R"(concat_ws(' ', (SELECT sum(xmin::text::int8) FROM pg_enum), (
  SELECT sum(c.xmin::text::int8 + coalesce(CASE c.relkind
    WHEN 'c' THEN (SELECT sum(xmin::text::int8) FROM pg_attribute WHERE attrelid = c.oid)
    WHEN 'p' THEN (SELECT sum(xmin::text::int8) FROM pg_inherits WHERE inhparent = c.oid) END, 0))
  FROM pg_class c WHERE c.oid = ANY ((SELECT $2::oid[])::oid[]))))";
}

database_result<definition_stamp> read_stamp(sql_session& on, const std::vector<oid>& tables) {
    const auto all = on.query_row(
        "SELECT $1::oid[] || ARRAY(SELECT oid FROM pg_class WHERE relkind = 'c' AND "
        "relpersistence <> 't') AS relations",
        {oid_array(tables)});
    if (!all) return std::unexpected(all.error());
    auto relations = all->string("relations");
    const auto found = on.query_row(
        "SELECT $1::text, " + std::string(stamp_expression()) + " AS value", {"", relations});
    if (!found) return std::unexpected(found.error());
    return definition_stamp{std::move(relations), found->string("value")};
}

}  // namespace weir::connectors::postgres
