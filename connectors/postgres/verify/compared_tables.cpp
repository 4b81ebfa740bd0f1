#include "connectors/postgres/verify/compared_tables.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/source/snapshot/reader.hpp"
#include "connectors/postgres/verify/target_survey.hpp"
#include "connectors/postgres/verify/view_query.hpp"

namespace weir::connectors::postgres::verify {

void add_views(const sdk::settings& sink, sourced_tables& into) {
    const auto views = views_of(sink);
    const auto inputs = sink.inputs();
    for (const auto& each : views) {
        const auto reads = [&](const auto& input) { return base::glob_matches(input, each.topic); };
        auto query = query_of_view(each, views, into.view_inputs);
        if (!query || std::ranges::none_of(inputs, reads)) continue;
        auto columns = read_typed_columns(*into.session, *query);
        into.tables.push_back(
            {.topic = each.topic,
             .schema = "",
             .name = each.topic,
             .columns = columns.value_or(std::vector<typed_column>()),
             .is_published = true,
             .routed_topic = each.topic,
             .is_unwrapped = true,
             .obstacle = columns ? "" : "Postgres cannot run its SQL: " + columns.error().text,
             .query = std::move(*query)});
        for (auto& column : into.tables.back().columns)
            column.field = column.name;
    }
}

std::expected<sourced_tables, std::string> read_compared(source_and_sink pair,
                                                         const sdk::verifier& host) {
    auto found = read_source_tables(pair);
    if (!found || (found->tables.empty() && found->view_inputs.empty())) return found;
    const auto& rules = found->settings.events.columns;
    if (!rules.empty()) {
        pair.positions = host.read_positions(pair.source.component());
        if (pair.positions.empty()) {
            report_general(host, "note",
                           "cannot read the position of source " + pair.source.component() +
                               ", so its column rules do not follow renamed columns");
        }
        found = read_source_tables(pair);
        if (!found) return found;
    }
    const auto prepared = prepare_for_reading(found->session->underlying(),
                                              !found->settings.snapshot.filters.empty());
    if (!prepared) return std::unexpected(explain(prepared.error()));
    return found;
}

}  // namespace weir::connectors::postgres::verify
