// scheduler_rest: the part of the scheduler that times incomplete lines and events (see
// unfinished.hpp), and reports lines that were not delivered whole.
#include <algorithm>

#include "connectors/file/source/scheduler.hpp"

namespace weir::connectors::file {
namespace {

// With the rotated file, they fit into the least open_files_max.
constexpr std::size_t successors_max = 3;

}  // namespace

rest_plan scheduler::plan_of(const tracked& file, steady_time now) const {
    const bool is_complete = file.inflated && file.inflated->is_complete();
    auto rest = file.rest;
    // The compressor is still writing.
    if (file.inflated && !is_complete && rest.half != half_line::none) rest.half = half_line::open;
    return plan_for(rest,
                    {.is_current = file.current,
                     .is_complete = is_complete,
                     .grown_at = file.grown_at,
                     .line_wait = settings_.line_wait,
                     .join_timeout = settings_.join_timeout,
                     .rotate_wait = settings_.rotate_wait},
                    now);
}

unfinished scheduler::how_unfinished(const tracked& file, steady_time now) const {
    if (file.rest.bytes == 0) return unfinished::wait;
    const auto plan = plan_of(file, now);
    return now >= plan.due ? plan.action : unfinished::wait;
}

// After a read. `facts` are from before it.
void scheduler::note_growth(tracked& file, const std::optional<file_facts>& facts,
                            steady_time now) {
    const auto end = file.at.offset + file.rest.bytes;
    if (end > file.read_to) {
        file.ends_buffer =
            !file.inflated && (is_buffer_multiple(end) || is_buffer_multiple(end - file.read_to));
        file.rest.seen_at = now;
        file.rest.borrowed = 0;
        if (file.read_to > 0) {
            file.grown_at = now;
        } else if (facts) {
            // What it had when this task began to read it is as old as the file says.
            file.grown_at = std::max(file.grown_at, time_of_write(facts->modified_ns, now));
        }
        file.read_to = end;
    }
    if (file.ends_buffer && file.rest.half == half_line::plain)
        file.rest.half = half_line::buffered;
}

// The generations in which the file's last event may end, if it is time to look there.
log_files scheduler::open_successors(const tracked& file, steady_time now) {
    const auto how = how_unfinished(file, now);
    if (how != unfinished::join_next && how != unfinished::give_joined) return {};
    log_files out;
    const auto& all = logs_.at(file.at.log);
    auto next = std::ranges::find(all, &file);
    if (next == all.end()) return {};
    for (++next; next != all.end() && out.size() < successors_max; ++next) {
        auto& each = **next;
        if (!each.here || each.cut_off || each.at.offset > 0 || !open(each)) break;
        out.push_back(&each);
    }
    return out;
}

// Once for each file; the metrics count all lines.
void scheduler::report_lines(tracked& file, const read_counts& before) {
    const auto& after = reader_.counts();
    const bool is_lost = settings_.long_lines != long_line::dead_letter;
    if (after.long_lines > before.long_lines && is_lost && !std::exchange(file.told_long, true)) {
        host_.warn(file.at.path + " has lines longer than " +
                   std::to_string(settings_.line_bytes_max) +
                   " bytes (max_line_bytes, record_bytes_max); they are " +
                   (settings_.long_lines == long_line::cut ? "truncated" : "skipped"));
    }
    if (after.split_lines > before.split_lines && !std::exchange(file.told_split, true)) {
        host_.warn(file.at.path + ": a line before offset " + std::to_string(file.at.offset) +
                   " was delivered before its end was written, so its rest is a separate record. "
                   "If the writer pauses within lines, raise " +
                   (file.current ? "line_wait" : "line_wait and rotate_wait"));
    }
}

void scheduler::check_resting(steady_time now) {
    std::erase_if(resting_, [&](tracked* each) {
        // A file that cannot be read is tried again at each scan.
        if (each->rest.bytes == 0 || !each->here || each->refused) {
            each->resting = false;
            return true;
        }
        if (each->at_end && how_unfinished(*each, now) != unfinished::wait) queue(*each);
        return false;
    });
}

}  // namespace weir::connectors::file
