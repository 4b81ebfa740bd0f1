#include "transforms/views/dataflow.hpp"

#include <algorithm>

namespace weir::transforms::views {

void dataflow::start() {
    for (const auto& each : operators_)
        each->start();
}

void dataflow::load(const scan_input& into, input_cells cells) {
    const auto& node = into.scan->node();
    for (std::size_t index = 0; index < into.cells.size(); ++index)
        in_.row[node.scan.columns[index].place] = cells[into.cells[index]];
    has_stale_lookups_ = has_stale_lookups_ || node.is_looked_up;
}

bool dataflow::differs(const scan_input& of, const table_change& change) {
    if (!change.removed || !change.added) return true;
    for (std::size_t index = 0; index < of.cells.size(); ++index) {
        const auto& type = in_.types[of.scan->node().scan.columns[index].place];
        for (std::size_t side = 0; side < 2; ++side) {
            const auto& cell = (side == 0 ? *change.removed : *change.added)[of.cells[index]];
            if (cell.is_unchanged()) return true;
            compared_[side].clear();
            append_value(cell, type, compared_[side]);
        }
        if (compared_[0] != compared_[1]) return true;
    }
    return false;
}

void dataflow::push_change(std::size_t input, const table_change& change) {
    for (auto& each : scans_[input]) {
        each.has_changed = differs(each, change);
        if (!each.has_changed || !change.removed) continue;
        load(each, *change.removed);
        each.scan->push(-1, 0);
    }
    for (const auto& each : scans_[input]) {
        if (!each.has_changed || !change.added) continue;
        load(each, *change.added);
        each.scan->push(1, 0);
    }
}

void dataflow::push_event(std::size_t input, input_cells cells) {
    if (has_stale_lookups_ && !in_.running->inputs[input].is_looked_up) {
        has_stale_lookups_ = false;
        for (const auto& each : operators_) {
            if (each->node().is_looked_up) each->flush();
        }
    }
    for (const auto& each : scans_[input]) {
        in_.event.has_time = false;
        load(each, cells);
        each.scan->push(1, 0);
        if (each.is_timed && !in_.event.has_time && !in_.event.error) each.scan->probe();
    }
    for (auto* each : event_watchers_)
        each->end_event();
    for (const auto& each : gates_)
        each->release();
}

void dataflow::flush() {
    for (const auto& each : operators_)
        each->flush();
}

void dataflow::close() {
    for (const auto& each : operators_)
        each->close(in_.watermark_us);
}

void dataflow::end_replay() {
    for (const auto& each : operators_)
        each->end_replay();
}

std::int64_t dataflow::closing_time(std::int64_t time_us) const {
    auto out = data::no_time;
    for (const auto& each : operators_)
        out = std::max(out, each->closing_time(time_us));
    return out;
}

}  // namespace weir::transforms::views
