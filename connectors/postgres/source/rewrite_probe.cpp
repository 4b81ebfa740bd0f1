#include "connectors/postgres/source/rewrite_probe.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t probed_tables_max = 1000;
// The subquery hides the array from the planner, which then keeps its plan.
constexpr auto files_expression =
    "(SELECT sum(relfilenode::int8) FROM pg_class WHERE oid = ANY ((SELECT $2::oid[])::oid[]))";

}  // namespace

bool rewrite_probe::finds_new_file(sql_session& on, const std::vector<table_facts>& tables,
                                   std::uint32_t transaction) {
    if (tables.size() > probed_tables_max) return false;
    std::uint64_t files = 0;
    std::string ids;
    for (const auto& each : tables) {
        // A table without columns has no known file.
        if (each.versions.empty()) continue;
        files += each.versions_file;
        ids.append(ids.empty() ? "" : ",").append(std::to_string(each.of.id));
    }
    const auto found = commit_.query(on, transaction, files_expression, "{" + ids + "}");
    // The survey reports an error.
    return !found || found->number<std::uint64_t>("result") != files;
}

}  // namespace weir::connectors::postgres
