#include "connectors/postgres/source/snapshot/backfill_queue.hpp"

#include <utility>

namespace weir::connectors::postgres {

void enqueue(backfill_state& queue, const backfill_state::table& table) {
    using enum backfill_kind;
    auto& tables = queue.tables;
    std::size_t place = 0;
    for (std::size_t index = 0; index < tables.size(); ++index) {
        const auto& each = tables[index];
        // Some rows of the first table may have been read, even if none was delivered.
        const bool has_begun = (index == 0 && each.kind != paused) || !each.after.empty();
        const bool serves =
            each.kind == table.kind || (each.kind == required && table.kind == incremental);
        const bool is_same = each.name == table.name && each.schema == table.schema &&
                             each.condition == table.condition;
        if (is_same && serves && !has_begun) return;
        const bool precedes = table.kind == blocking
                                  ? each.kind == blocking || (index == 0 && each.kind == required)
                                  : each.kind != paused || table.kind == paused;
        if (precedes) place = index + 1;
    }
    tables.insert(tables.begin() + static_cast<std::ptrdiff_t>(place),
                  backfill_state::table(table));
}

std::vector<backfill_entry> control_queue(backfill_state& queue, queue_action action,
                                          const table_choice& is_chosen) {
    using enum backfill_kind;
    const bool stops = action == queue_action::stop;
    const bool pauses = action == queue_action::pause;
    const auto* state = pauses ? "paused" : "waiting";
    std::vector<backfill_entry> changed;
    for (auto& each : std::exchange(queue.tables, {})) {
        const bool applies =
            stops ? each.kind != required : each.kind == (pauses ? incremental : paused);
        if (applies && is_chosen(each.schema, each.name)) {
            changed.push_back({each.schema, each.name, each.condition, stops ? "stopped" : state});
            if (stops) continue;
            each.kind = pauses ? paused : incremental;
        }
        queue.tables.push_back(std::move(each));
    }
    move_paused_last(queue);
    return changed;
}

void move_paused_last(backfill_state& queue) {
    backfill_state paused;
    for (auto& each : std::exchange(queue.tables, {}))
        (each.kind == backfill_kind::paused ? paused : queue).tables.push_back(std::move(each));
    for (auto& each : paused.tables)
        queue.tables.push_back(std::move(each));
}

}  // namespace weir::connectors::postgres
