#include "connectors/file/source/scheduler.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <utility>

#include "connectors/file/source/content_hash.hpp"

namespace weir::connectors::file {
namespace {

using namespace std::chrono_literals;
using connect::limits::priority;

constexpr auto unlisted_interval = 50ms;
constexpr auto join_retry_interval = 50ms;
// A file that was moved out of sight is followed so long after its last line.
constexpr auto moved_away_wait = 30s;
// A compressed file without its trailer is truncated if it has not been written for this long.
constexpr auto trailer_wait = 60s;

// A rotated file and the successors in which its last event may end are open together.
constexpr std::size_t open_files_min = 4;
constexpr std::size_t many_files = 16;

descriptor open_outside_reserve(const std::string& path, std::string& why) {
    if (!is_short_of_descriptors(priority::running)) return open_file(path, why);
    why = "cannot open " + path + ": " + std::generic_category().message(EMFILE);
    return {};
}

std::string read_problem(const tracked& file) {
    if (!file.inflated || !file.inflated->is_damaged()) return "cannot read " + file.at.path;
    return file.at.path + " is damaged and cannot be decompressed; replace, remove or exclude it";
}

}  // namespace

scheduler::scheduler(const settings_of_source& settings, sdk::host host, batch& into,
                     context shared)
    : settings_(settings),
      host_(host),
      catalog_(shared.names),
      logs_(shared.logs),
      outbox_(shared.outbox),
      counts_(shared.counts),
      scan_(std::move(shared.scan)),
      reader_(settings, into) {}

void scheduler::check(steady_time now) {
    check_unlisted(now);
    check_resting(now);
    check_waiting();
}

steady_time scheduler::next_due(steady_time now, steady_time latest) const {
    auto out = latest;
    if (!unlisted_.empty()) out = std::min(out, next_look_at_unlisted_);
    for (const auto* each : resting_)
        out = std::min(out, std::max(plan_of(*each, now).due, now + 1ms));
    return out;
}

void scheduler::forget(tracked& file) {
    close(file);
    std::erase(ready_, &file);
    std::erase(waiting_, &file);
    std::erase(resting_, &file);
    std::erase(unlisted_, &file);
}

void scheduler::queue(tracked& file) {
    file.at_end = false;
    if (file.queued || !file.here) return;
    file.queued = true;
    ready_.push_back(&file);
}

void scheduler::close(tracked& file) {
    if (!file.open.is_open()) return;
    open_.erase(file.in_use);
    file.open.close();
}

// A source with many files leaves descriptors for other connectors.
bool scheduler::must_spare_descriptors() {
    const auto rank = open_.size() < many_files ? priority::first : priority::extra;
    if (open_.size() < open_files_min || !is_short_of_descriptors(rank)) return false;
    if (!std::exchange(has_warned_of_descriptors_, true)) {
        host_.warn(
            "closing files before open_files_max is reached, because the node is short of file "
            "descriptors; raise LimitNOFILE or ulimit -n");
    }
    return true;
}

// Room for one more open file.
void scheduler::make_room() {
    while (open_.size() >= settings_.open_files_max || must_spare_descriptors()) {
        // What has no name could not be opened again.
        const auto victim = std::find_if(open_.rbegin(), open_.rend(),
                                         [](const tracked* each) { return each->listed; });
        if (victim == open_.rend()) break;
        close(**victim);
    }
}

bool scheduler::open(tracked& file) {
    if (file.open.is_open()) {
        open_.splice(open_.begin(), open_, file.in_use);
        return file.at.offset > 0 || file.inflated || learn_format(file);
    }
    make_room();
    std::string why;
    auto opened = open_outside_reserve(file.at.path, why);
    // A link may have changed since the catalog checked it.
    if (opened.is_open() && !settings_.limits.path_refusal(path_of(opened)).empty()) {
        why = file.at.path + " leads outside [node] rest_paths";
        opened.close();
    }
    if (!opened.is_open()) {
        if (facts_of(file.at.path)) {
            file.problem = why;
            failed(file, why);
        } else {
            catalog_.refresh(file.at.path, [](catalog_entry&) {});
            catalog_.set_changed();
        }
        return false;
    }
    const auto facts = facts_of(opened);
    if (!facts || !facts->file.same_as(file.at.file)) {
        catalog_.refresh(file.at.path, [](catalog_entry&) {});
        catalog_.set_changed();
        return false;
    }
    file.open = std::move(opened);
    if (file.refused) host_.info(file.at.path + " can be read now");
    file.refused = false;
    open_.push_front(&file);
    file.in_use = open_.begin();
    if (file.at.offset == 0 && !learn_format(file)) return false;
    if (file.at.as != encoding::plain && !file.inflated)
        file.inflated = std::make_unique<inflated_file>(file.at.as);
    const auto wanted = std::min<std::uint64_t>(head_bytes, file.at.offset);
    const bool has_head = file.at.head_length == head_bytes ||
                          (file.at.head_length == wanted && file.head.size() == wanted);
    if (has_head) return true;
    const auto length = file.at.head_length;
    const auto hash = file.at.head_hash;
    load_head(file);
    if (length != wanted || (file.at.head_length == length && file.at.head_hash == hash))
        return true;
    // Truncated while it was closed: what it is known by stays that of before.
    file.at.head_length = length;
    file.at.head_hash = hash;
    truncated(file);
    return false;
}

// Of a file of which nothing was read yet: what is in it may have come after its name. False: it is
// not for reading.
bool scheduler::learn_format(tracked& file) {
    const auto format = format_of_file(file.open, file.at.path);
    if (!format.foreign.empty()) {
        catalog_.leave_out(file.at.path, format.foreign);
        return false;
    }
    file.at.as = format.as;
    if (format.as != encoding::plain && !file.inflated)
        file.inflated = std::make_unique<inflated_file>(format.as);
    return true;
}

void load_head(tracked& file) {
    const auto wanted =
        static_cast<std::size_t>(std::min<std::uint64_t>(head_bytes, file.at.offset));
    file.head.resize(wanted);
    const auto got = file.read(0, file.head.data(), wanted);
    file.head.resize(static_cast<std::size_t>(std::max<std::int64_t>(got, 0)));
    file.at.head_length = static_cast<std::uint32_t>(file.head.size());
    file.at.head_hash = content_hash(file.head);
}

void scheduler::read(steady_time now) {
    for (std::size_t turns = ready_.size(); turns > 0 && !ready_.empty(); --turns) {
        auto& file = *ready_.front();
        ready_.pop_front();
        file.queued = false;
        if (!read_one(file, now)) break;
    }
    check_waiting();
}

// False when the batch is full.
bool scheduler::read_one(tracked& file, steady_time now) {
    if (!file.here || file.cut_off) return true;
    if (file.waiting && must_wait(file)) {
        if (std::ranges::find(waiting_, &file) == waiting_.end()) waiting_.push_back(&file);
        return true;
    }
    file.waiting = false;
    file.problem.clear();
    const auto next = open_successors(file, now);
    if (!open(file)) return true;
    // Of before: copies that have what is read now are not older.
    const auto facts = file.inflated ? std::nullopt : facts_of(file.open);
    const auto before = std::pair(file.at.offset, file.at.given);
    const bool has_shrunk = facts && facts->size < file.at.size;
    const auto result = has_shrunk ? read_result::truncated : read_lines(file, facts, now, next);
    const bool has_moved = before != std::pair(file.at.offset, file.at.given);
    if (has_moved) outbox_.store(file);
    if (facts && file.at.offset != before.first) {
        file.at.size = facts->size;
        file.at.modified_ns = facts->modified_ns;
    }
    if (result == read_result::full && !has_moved) {
        file.queued = true;
        ready_.push_front(&file);
    } else if (result == read_result::full || result == read_result::slice) {
        // The other files have their turn first, however much this one holds.
        queue(file);
    } else if (result == read_result::at_end) {
        at_end(file, now);
    } else if (result == read_result::truncated) {
        truncated(file);
    } else {
        file.problem = read_problem(file);
        failed(file, file.problem);
    }
    if (!has_moved) return result != read_result::full;
    // Until they are read, nothing but their inodes identifies the files that gave up lines.
    for (auto* each : next)
        outbox_.store(*each);
    const auto read_now = [&](tracked* each) { return each->queued || read_one(*each, now); };
    return result != read_result::full && std::ranges::all_of(next, read_now);
}

read_result scheduler::read_lines(tracked& file, const std::optional<file_facts>& facts,
                                  steady_time now, const log_files& next) {
    const auto how = how_unfinished(file, now);
    const auto counts = reader_.counts();
    const auto borrowed = file.rest.borrowed;
    const auto result = reader_.read(file, how, next);
    if (file.rest.borrowed > borrowed) file.rest.seen_at = now;
    if (how == unfinished::join_next) file.rest.retry_at = now + join_retry_interval;
    note_growth(file, facts, now);
    report_lines(file, counts);
    if (how == unfinished::give_all && !file.current && file.rest.bytes == 0)
        host_.warn(file.at.path +
                   " was rotated or deleted within a line, which is delivered as it is");
    return result;
}

void scheduler::at_end(tracked& file, steady_time now) {
    file.at_end = true;
    if (file.inflated) {
        if (const auto facts = facts_of(file.open)) {
            file.at.size = facts->size;
            file.at.modified_ns = facts->modified_ns;
        }
        if (file.inflated->is_damaged()) {
            file.problem = read_problem(file);
            failed(file, file.problem);
        } else if (!file.inflated->is_complete() &&
                   now - time_of_write(file.at.modified_ns, now) >= trailer_wait) {
            file.problem = file.at.path +
                           " ends within its compressed data, so its last lines are missing; "
                           "replace, remove or exclude it";
        }
    }
    if (file.rest.bytes == 0) return;
    if (!file.resting) resting_.push_back(&file);
    file.resting = true;
    if (how_unfinished(file, now) != unfinished::wait) queue(file);
}

bool scheduler::must_wait(const tracked& file) const {
    const auto all = logs_.find(file.at.log);
    if (all == logs_.end()) return false;
    for (const auto* each : all->second) {
        if (each == &file) return false;
        if (each->here && each->refused && blames_descriptors(each->problem)) return true;
        if (each->here && !each->refused && (!each->at_end || each->rest.bytes > 0)) return true;
    }
    return false;
}

void scheduler::check_waiting() {
    std::erase_if(waiting_, [&](tracked* each) {
        if (each->here && must_wait(*each)) return false;
        queue(*each);
        return true;
    });
}

// Files without a name in the watched directories: no notice comes of them.
void scheduler::check_unlisted(steady_time now) {
    if (unlisted_.empty() || now < next_look_at_unlisted_) return;
    next_look_at_unlisted_ = now + unlisted_interval;
    for (auto* each : unlisted_) {
        const auto facts = each->open.is_open() ? facts_of(each->open) : std::nullopt;
        const bool deleted = !facts || !facts->linked;
        const auto wait =
            deleted ? std::chrono::milliseconds(settings_.rotate_wait)
                    : std::max<std::chrono::milliseconds>(moved_away_wait, settings_.rotate_wait);
        const bool grew = facts && facts->size > each->at.offset + each->rest.bytes &&
                          each->at.as == encoding::plain;
        if (grew || !each->at_end) {
            queue(*each);
        } else if (each->rest.bytes == 0 && now - each->grown_at >= wait) {
            // Closed, so that its space is not held; a compressed copy may go on from its position.
            close(*each);
            catalog_.set_changed();
        }
    }
}

void scheduler::truncated(tracked& file) {
    ++counts_.truncations;
    close(file);
    file.inflated.reset();
    file.cut_off = true;
    file.trusted = false;
    file.rest = {};
    file.at_end = true;
    // A copy that was made just before must be seen before it is decided what became of the lines.
    scan_();
    catalog_.set_changed();
    host_.info(file.at.path + " was truncated after " + std::to_string(file.at.offset) +
               " bytes were read");
}

void scheduler::failed(tracked& file, const std::string& why) {
    file.at_end = true;
    if (file.refused) return;
    file.refused = true;
    ++counts_.failures;
    host_.warn(why + " (read up to offset " + std::to_string(file.at.offset) + ")");
}

}  // namespace weir::connectors::file
