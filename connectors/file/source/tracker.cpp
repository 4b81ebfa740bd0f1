#include "connectors/file/source/tracker.hpp"

#include <algorithm>
#include <cerrno>
#include <system_error>
#include <tuple>

#include "connect/limits/process_limits.hpp"
#include "connectors/file/source/age_name.hpp"
#include "connectors/file/source/content_hash.hpp"
#include "connectors/file/source/lineage.hpp"
#include "connectors/file/source/relocation.hpp"

namespace weir::connectors::file {
namespace {

using namespace std::chrono_literals;

// Without inotify.
constexpr auto poll_interval = 500ms;
constexpr std::size_t gone_max = 10'000;
constexpr auto held_interval_min = 10ms;

std::string hex_of(std::uint64_t number) {
    constexpr std::string_view digits = "0123456789abcdef";
    std::string out(16, '0');
    for (std::size_t at = 16; at-- > 0; number >>= 4)
        out[at] = digits[number & 15];
    return out;
}

// Of several names of a file the one that is asked for counts; a link to the log of the day is the
// name that stays.
std::tuple<bool, bool, bool> worth(const seen_file& seen, const catalog_entry& entry) {
    return {seen.wanted, seen.current, entry.facts.link};
}

}  // namespace

tracker::tracker(const settings_of_source& settings, sdk::host host, batch& into)
    : settings_(settings),
      host_(host),
      catalog_(settings, host),
      scheduler_(settings, host, into,
                 {.names = catalog_,
                  .logs = logs_,
                  .outbox = outbox_,
                  .counts = counts_,
                  .scan = [this] { scan_and_queue(); }}),
      drawn_(draw_number()) {}

void tracker::adopt(const std::vector<position>& positions, const std::vector<watch_mark>& marks) {
    very_first_ = positions.empty() && marks.empty();
    for (const auto& each : marks)
        catalog_.set_mark(each.pattern, each.since_ns);
    for (const auto& each : positions) {
        if (is_of_another(each)) {
            outbox_.erase(each);
            continue;
        }
        // The position stays stored, in case the sink is removed again.
        if (catalog_.is_now_own(each.path, each.file)) continue;
        auto made = std::make_unique<tracked>();
        made->at = each;
        made->stored = true;
        take_apart(*made);
        made->waiting = true;
        // Told already.
        if (each.gone) made->gone_since = steady_now();
        catalog_.add_log(each.log);
        sort_into_log(*made);
        files_[each.id] = std::move(made);
    }
    adopt_link_mark(positions);
    detect_moved_data(marks);
    const auto now = file_clock_ns();
    for (const auto& pattern : settings_.paths) {
        if (catalog_.has_mark(pattern)) continue;
        outbox_.store(watch_mark{tidy_path(pattern), now});
        catalog_.set_mark(pattern, now);
    }
}

// A data directory that is younger than all marks is a copy, or a new one beside an external Kafka.
void tracker::detect_moved_data(const std::vector<watch_mark>& marks) {
    if (marks.empty() || settings_.data_directory.empty()) return;
    // The data directory itself may be a mount point that existed before the copy was made.
    const auto facts = facts_of(join_path(settings_.data_directory, "worker"));
    if (facts && std::ranges::max(marks, {}, &watch_mark::since_ns).since_ns < facts->file.born_ns)
        moved_mark_ = watch_mark{std::string(data_directory_mark), facts->file.born_ns};
}

void tracker::relocate(const std::vector<seen_file>& files) {
    directory_births directories;
    std::vector<tracked*> all;
    std::vector<known_position> known;
    for (const auto& [id, each] : files_) {
        all.push_back(each.get());
        known.push_back({.at = each->at});
        if (!moved_mark_) continue;
        const auto directory = directory_of(each->at.path);
        if (const auto facts = facts_of(directory)) directories[directory] = facts->file.born_ns;
    }
    const auto found = find_relocated(known, files, content_, directories);
    shortage_ = content_.take_shortage();
    if (!shortage_.empty()) return;
    if (moved_mark_) outbox_.store(*std::exchange(moved_mark_, {}));
    for (const auto& each : found) {
        auto& at = all[each.known]->at;
        const auto& copy = files[each.file];
        at.file = copy.file;
        outbox_.store(*all[each.known]);
        if (at.offset == 0) continue;
        const auto message = copy.path + " is taken for a copy of the file that was read as " +
                             at.path + ", and continues at offset " + std::to_string(at.offset);
        if (each.has_kept_time || at.offset > head_bytes || at.path != at.log) {
            host_.info(message);
        } else {
            host_.warn(message +
                       ", because the data directory is new too. Its modification time differs, so "
                       "it may be a new file that begins with the same lines. To read those lines, "
                       "stop the source and set the file's offset to 0");
        }
    }
}

// Version 1.0 took app-2fa.log for a generation of app.log, which nobody asked for.
bool tracker::is_of_another(const position& at) const {
    static const rotation_rules earlier({"{path}[.-][0-9]*", "{stem}[.-][0-9]*{ext}*"});
    if (at.rotated || at.path == at.log || catalog_.is_globbed(at.path)) return false;
    const auto is_log = [&](const std::string& path) { return path == at.log; };
    return settings_.rotated.empty() && earlier.family_of(at.path, {}, is_log).log == at.log &&
           !is_generation_name(at.path, at.log);
}

// And worker-1.log for one of worker.log, where both are watched.
void tracker::take_apart(tracked& file) {
    auto& at = file.at;
    if (at.rotated || at.path == at.log || !settings_.rotated.empty()) return;
    if (!catalog_.is_globbed(at.path) || is_rotated_name(name_of(at.path), name_of(at.log))) return;
    at.log = at.path;
    outbox_.store(file);
}

void tracker::sort_into_log(tracked& file) {
    auto& all = logs_[file.at.log];
    const auto place = std::ranges::upper_bound(
        all, file.at.generation, {}, [](const tracked* each) { return each->at.generation; });
    all.insert(place, &file);
}

void tracker::leave_log(const tracked& file) {
    auto& all = logs_[file.at.log];
    std::erase(all, &file);
    if (all.empty()) logs_.erase(file.at.log);
}

void tracker::look(steady_time now) {
    const auto grown = [&](catalog_entry& entry) {
        auto& file = *entry.owner;
        // A compressed file that is shorter than what was read of it was made anew.
        if (file.inflated && entry.facts.size < file.inflated->raw_offset()) {
            made_anew_.push_back(&file);
            return;
        }
        // A copy of it may be finished now, or turn out to be none.
        if (file.current && held_logs_.contains(file.at.log)) catalog_.set_changed();
        scheduler_.queue(file);
    };
    catalog_.drain(grown);
    if (catalog_.is_scan_wanted() || now >= next_scan_) {
        scan(grown);
        next_scan_ = now + (catalog_.notices_work() ? settings_.rescan
                                                    : std::min<std::chrono::milliseconds>(
                                                          settings_.rescan, poll_interval));
        forget_gone(now);
        for (const auto& [id, each] : files_) {
            const bool lacks_trailer = each->inflated && !each->inflated->is_complete();
            if (each->refused || lacks_trailer) scheduler_.queue(*each);
        }
    }
    if (first_round_) catalog_.report_missing();
    for (auto* each : std::exchange(made_anew_, {}))
        scheduler_.truncated(*each);
    if (catalog_.take_changed() || first_round_ || (!held_logs_.empty() && now >= held_due_))
        decide(now);
    scheduler_.check(now);
}

// One for each file that is there, whatever names it has; open ones without a name, too.
std::vector<seen_file> tracker::list_files(std::vector<catalog_entry*>& entries) {
    std::vector<seen_file> out;
    std::map<std::pair<std::uint64_t, std::uint64_t>, std::size_t> places;
    const auto silent_since =
        file_clock_ns() - std::chrono::nanoseconds(settings_.rotate_wait).count();
    for (auto& [path, entry] : catalog_.entries()) {
        seen_file seen{
            .path = path,
            .log = entry.log,
            .file = entry.facts.file,
            .size = entry.facts.size,
            .modified_ns = entry.facts.modified_ns,
            .as = entry.as,
            .current = path == entry.log,
            .wanted = entry.wanted,
            .silent = std::max(entry.facts.modified_ns, entry.facts.changed_ns) <= silent_since,
            .target = entry.target};
        entry.owner = nullptr;
        const auto [at, fresh] =
            places.try_emplace({seen.file.device, seen.file.inode}, out.size());
        if (fresh) {
            entries.push_back(&entry);
            out.push_back(std::move(seen));
        } else if (worth(seen, entry) > worth(out[at->second], *entries[at->second])) {
            entries[at->second] = &entry;
            out[at->second] = std::move(seen);
        }
    }
    for (auto* each : scheduler_.open_files()) {
        if (places.contains({each->at.file.device, each->at.file.inode})) continue;
        const auto facts = facts_of(each->open);
        if (!facts) continue;
        entries.push_back(nullptr);
        out.push_back({.path = path_of(each->open),
                       .log = each->at.log,
                       .file = facts->file,
                       .size = facts->size,
                       .modified_ns = facts->modified_ns,
                       .as = each->at.as,
                       .unnamed = true});
    }
    return out;
}

// Copies are compared with what the current files are now: a notice of a truncation may be on its
// way.
void tracker::look_at_current() {
    std::vector<std::string> others;
    for (auto& [path, entry] : catalog_.entries()) {
        if (path != entry.log) continue;
        const auto facts = facts_of(path);
        if (facts && facts->file == entry.facts.file) {
            entry.facts = *facts;
        } else {
            others.push_back(path);
        }
    }
    for (const auto& path : others)
        catalog_.refresh(path, [](catalog_entry&) {});
}

void tracker::scan_and_queue() {
    scan([&](catalog_entry& entry) { scheduler_.queue(*entry.owner); });
}

void tracker::complete_catalog() {
    std::vector<identity> followed;
    for (const auto& [id, each] : files_) {
        if (!each->at.gone || first_round_) followed.push_back(each->at.file);
    }
    do {
        if (catalog_.is_scan_wanted()) scan_and_queue();
        catalog_.find_renamed(followed);
    } while (catalog_.is_scan_wanted());
}

// The files that are there, each with its log, unless it sets shortage_.
std::vector<seen_file> tracker::settle_files(std::vector<catalog_entry*>& entries) {
    auto files = list_files(entries);
    if (first_round_) relocate(files);
    while (shortage_.empty()) {
        const auto found = lineage(files_, catalog_, content_, first_round_).settle(files, entries);
        shortage_ = content_.take_shortage();
        if (found.empty() || !shortage_.empty()) break;
        for (const auto& each : found)
            reassign(*each.file, each.log);
        entries.clear();
        files = list_files(entries);
    }
    return files;
}

// Its time of last write gives its place among the generations; of equal times, the higher counter
// is the older one.
void tracker::reassign(tracked& file, const std::string& log) {
    host_.info(file.at.path + " is a rotated file of " + log + ", not a separate log");
    leave_log(file);
    const auto age = [&](const tracked* each) {
        return std::pair(each->at.modified_ns, ~age_name_of(each->at.path, log).counter);
    };
    auto& all = logs_[log];
    const auto next = std::ranges::find_if(all, [&](const tracked* each) {
        return !each->at.gone && (each->at.path == log || age(each) > age(&file));
    });
    if (next == all.end()) {
        file.at.generation = all.empty() ? 1 : all.back()->at.generation + 1;
    } else {
        file.at.generation = (*next)->at.generation;
        make_room(all, file.at.generation);
    }
    file.at.log = log;
    file.at.rotated = true;
    file.current = false;
    sort_into_log(file);
    outbox_.store(file);
}

// A file that could not be compared would count as a new one, and its lines would be repeated.
bool tracker::must_postpone(std::string shortage, steady_time now) {
    shortage_ = std::move(shortage);
    if (shortage_.empty()) return false;
    catalog_.set_changed();
    next_scan_ = std::min(next_scan_, now + poll_interval);
    held_due_ = std::max(held_due_, next_scan_);
    return true;
}

void tracker::decide(steady_time now) {
    const bool was_postponed = !shortage_.empty();
    // A file whose end cannot be looked at now would later be read from its beginning.
    const bool seeks_ends = very_first_ && first_round_ && settings_.from_end;
    if (seeks_ends && is_short_of_descriptors(connect::limits::priority::running)) {
        must_postpone("cannot open the files: " + std::generic_category().message(EMFILE), now);
        return;
    }
    look_at_current();
    complete_catalog();
    if (must_postpone(catalog_.learn_missing_formats(), now)) return;
    std::vector<catalog_entry*> entries;
    const auto files = settle_files(entries);
    if (must_postpone(shortage_, now)) return;
    std::vector<tracked*> all;
    std::vector<known_position> known;
    before_.clear();
    for (const auto& [id, each] : files_) {
        all.push_back(each.get());
        known.push_back({each->at, each->trusted, each->cut_off});
        before_[{each->at.file.device, each->at.file.inode}] = {each->at, each->cut_off};
    }
    const auto decided = match(known, files, content_);
    if (must_postpone(content_.take_shortage(), now)) return;
    held_logs_.clear();
    for (const auto each : decided.held)
        held_logs_.insert(files[each].log);
    held_due_ = now + std::max<std::chrono::milliseconds>(settings_.rotate_wait, held_interval_min);
    scheduler_.clear_unlisted();
    for (const auto& each : decided.moved)
        move(*all[each.known], files[each.file], entries[each.file], each.spent, now);
    for (const auto& each : decided.kept)
        keep(*all[each.known], files[each.file], entries[each.file], now);
    std::vector<seen_file> begun;
    begun.reserve(decided.begun.size());
    for (const auto each : decided.begun)
        begun.push_back(files[each]);
    for (const auto each : decided.gone)
        lose(*all[each], begun, now);
    for (std::size_t each = 0; each < decided.begun.size(); ++each) {
        const auto file = decided.begun[each];
        const auto before = decided.begun_before[each];
        begin(files[file], entries[file], before < all.size() ? all[before] : nullptr, now);
    }
    // While the decision was postponed, the catalog could not tell files of their new lines.
    for (const auto& [id, each] : files_) {
        if (was_postponed && each->at_end) scheduler_.queue(*each);
    }
    first_round_ = false;
    before_.clear();
}

// A writer that does not append goes on where it was when its file is truncated under it.
std::size_t tracker::hole_of(const seen_file& seen) const {
    constexpr std::uint64_t enough = 64 * 1024;
    const auto at = before_.find({seen.file.device, seen.file.inode});
    if (at == before_.end() || !at->second.first.file.same_as(seen.file)) return 0;
    return static_cast<std::size_t>(std::min(at->second.first.offset, enough));
}

void tracker::keep(tracked& file, const seen_file& seen, catalog_entry* entry, steady_time now) {
    const bool first = !file.trusted;
    file.here = file.trusted = true;
    file.gone_since = {};
    file.at.gone = false;
    file.listed = entry != nullptr;
    if (!file.listed) {
        file.current = false;
        scheduler_.add_unlisted(file);
        scheduler_.queue(file);
        return;
    }
    entry->owner = &file;
    const bool was_current = file.current;
    file.current = seen.path == file.at.log;
    // What was the log is one of its generations, whatever it is called now.
    file.at.rotated = !file.current && (file.at.rotated || file.at.path == file.at.log);
    if (file.at.path != seen.path) {
        if (was_current || first) ++counts_.rotations;
        host_.debug(file.at.path + " was renamed to " + seen.path);
        file.at.path = seen.path;
        outbox_.store(file);
        scheduler_.queue(file);
    }
    if (file.at.target != seen.target && (file.current || !seen.target.empty())) {
        file.at.target = seen.target;
        outbox_.store(file);
    }
    file.at.file = seen.file;
    file.at.size = seen.size;
    // The current file may have been truncated since it was read: its time is taken when it is
    // read.
    if (!file.current || file.at.modified_ns == 0) file.at.modified_ns = seen.modified_ns;
    if (first) {
        file.grown_at = time_of_write(seen.modified_ns, now);
        file.at_end = file.at.as == encoding::plain && seen.size == file.at.offset;
    }
    if (!file.at_end) scheduler_.queue(file);
}

void tracker::move(tracked& file, const seen_file& seen, catalog_entry* entry, bool spent,
                   steady_time now) {
    if (spent) {
        auto ended = content_.at_end_of(file.at, seen);
        if (ended) file.at = std::move(*ended);
    }
    scheduler_.close(file);
    file.head.clear();
    file.inflated.reset();
    file.at.file = seen.file;
    file.at.as = seen.as;
    file.at.copied = file.at.copied || seen.as == encoding::plain;
    file.cut_off = file.trusted = file.at_end = file.current = false;
    file.read_to = 0;
    file.rest = {};
    host_.info(file.at.path + " continues in " + seen.path + " at offset " +
               std::to_string(file.at.offset) +
               (spent ? ", which has already been read to the end" : ""));
    keep(file, seen, entry, now);
    outbox_.store(file);
    scheduler_.queue(file);
}

// Those of a log from `generation` on become younger by one; they wait for the one between.
void tracker::make_room(log_files& all, std::uint64_t generation) {
    for (auto* each : all) {
        if (each->at.generation < generation) continue;
        ++each->at.generation;
        each->waiting = true;
        outbox_.store(*each);
    }
}

void tracker::begin(seen_file seen, catalog_entry* entry, const tracked* before, steady_time now) {
    // Deleted or truncated while it was decided: what it had is in its copy.
    const auto facts = facts_of(seen.path);
    if (!facts || !(facts->file == seen.file)) {
        catalog_.refresh(seen.path, [](catalog_entry&) {});
        catalog_.set_changed();
        return;
    }
    seen.size = std::min(seen.size, facts->size);
    auto made = std::make_unique<tracked>();
    auto& file = *made;
    file.at.id = hex_of(drawn_) + hex_of(files_drawn_++);
    file.at.path = seen.path;
    // Not proven: so it is a log of its own.
    file.at.log = seen.suspect ? seen.path : seen.log;
    file.at.rotated = file.at.log != file.at.path;
    file.at.file = seen.file;
    file.at.as = seen.as;
    auto& all = logs_[file.at.log];
    file.hole_bytes_min = hole_of(seen);
    // The same file with other content, and nobody saw it being truncated.
    if (file.hole_bytes_min > 0 && !before_[{seen.file.device, seen.file.inode}].second)
        ++counts_.truncations;
    file.at.generation = all.empty() ? 1 : all.back()->at.generation + 1;
    if (!all.empty()) {
        file.waiting = true;
        // The older ones are looked at once more: their last lines come before the first of this.
        for (auto* each : all) {
            if (each->here) scheduler_.queue(*each);
        }
    }
    if (before != nullptr && before->at.log == file.at.log) {
        file.at.generation = before->at.generation;
        make_room(all, file.at.generation);
    }
    sort_into_log(file);
    auto& kept = *(files_[file.at.id] = std::move(made));
    keep(kept, seen, entry, now);
    kept.at_end = false;
    // Known from now on, even when the task dies before it reads: by the places of the others it is
    // known what became of each.
    outbox_.store(kept);
    scheduler_.queue(kept);
    host_.debug(seen.path + " is new: generation " + std::to_string(file.at.generation) + " of " +
                file.at.log);
    if (very_first_ && first_round_ && settings_.from_end && scheduler_.open(kept))
        begin_at_end(kept, seen);
}

// Compressed files are left alone as they are; of others a last line without an end is read.
void tracker::begin_at_end(tracked& file, const seen_file& seen) {
    std::string end(64 * 1024, '\0');
    const auto from = seen.size - std::min<std::uint64_t>(seen.size, end.size());
    const auto got = read_at(file.open, from, end.data(), end.size());
    end.resize(static_cast<std::size_t>(std::max<std::int64_t>(got, 0)));
    const auto line = end.rfind('\n');
    const bool found = seen.as == encoding::plain && line != end.npos;
    file.at.offset = found ? from + line + 1 : seen.size;
    file.at.as = encoding::plain;
    file.inflated.reset();
    load_head(file);
    const auto length = std::min<std::uint64_t>(tail_bytes, file.at.offset);
    std::string tail(static_cast<std::size_t>(length), '\0');
    read_at(file.open, file.at.offset - length, tail.data(), tail.size());
    file.at.tail_length = static_cast<std::uint32_t>(length);
    file.at.tail_hash = content_hash(tail);
    outbox_.store(file);
}

// What is not known by its content may still be in a file that is read from its beginning: in the
// copy of a file of which nothing was read, or of nothing but a head that others have, too.
bool tracker::is_read_anew(const position& at, const std::vector<seen_file>& begun) {
    return std::ranges::any_of(begun, [&](const seen_file& file) {
        if (file.log != at.log || file.current) return false;
        if (at.offset > 0) return content_.compare(at, file) == likeness::continues;
        return file.modified_ns >= at.modified_ns / 1'000'000'000 * 1'000'000'000 &&
               content_.length(file) >= at.size;
    });
}

// Its content is nowhere, unless in a file that is `begun`.
void tracker::lose(tracked& file, const std::vector<seen_file>& begun, steady_time now) {
    if (catalog_.is_out_of_sight(file.at.path)) {
        file.here = file.listed = file.trusted = false;
        scheduler_.close(file);
        return;
    }
    const auto* entry = catalog_.find(file.at.path);
    if (entry != nullptr && !entry->foreign.empty() && file.at.offset == 0) {
        forget(file);
        return;
    }
    if (file.here || file.gone_since == steady_time{}) {
        file.gone_since = now;
        const auto seen = std::max(file.read_to, file.at.as == encoding::plain ? file.at.size : 0);
        if (seen > file.at.offset && !is_read_anew(file.at, begun)) {
            counts_.lost_bytes += seen - file.at.offset;
            host_.warn(file.at.path + " disappeared with at least " +
                       std::to_string(seen - file.at.offset) +
                       " bytes that were not read, after offset " + std::to_string(file.at.offset));
        } else if (first_round_ && file.at.path == file.at.log && !is_read_anew(file.at, begun)) {
            host_.warn(file.at.path +
                       " was removed or truncated while the source was stopped, and no rotated "
                       "copy was found; any lines after offset " +
                       std::to_string(file.at.offset) + " are lost");
        } else {
            host_.info(file.at.path + " was removed or truncated; it was read up to offset " +
                       std::to_string(file.at.offset));
        }
    }
    file.here = file.listed = file.current = file.waiting = false;
    file.rest = {};
    file.trusted = false;
    file.at_end = true;
    scheduler_.close(file);
    if (file.at.offset == 0) {
        forget(file);
    } else if (!file.at.gone) {
        file.at.gone = true;
        outbox_.store(file);
    }
}

// An edit of `paths` or `exclude` has left the file out. If that is undone, it needs its position.
bool tracker::is_unwatched(const position& at) {
    if (catalog_.find(at.path) != nullptr) return false;
    const auto facts = facts_of(at.path);
    return facts && facts->file.same_as(at.file);
}

void tracker::forget_gone(steady_time now) {
    std::vector<tracked*> gone;
    for (const auto& [id, each] : files_) {
        if (!each->here && each->gone_since != steady_time{}) gone.push_back(each.get());
    }
    std::ranges::sort(gone, {}, &tracked::gone_since);
    std::size_t left = gone.size();
    for (auto* each : gone) {
        if (left <= gone_max && now - each->gone_since < settings_.forget_after) break;
        if (left <= gone_max && is_unwatched(each->at)) {
            each->gone_since = now;
            continue;
        }
        forget(*each);
        --left;
    }
}

void tracker::forget(tracked& file) {
    scheduler_.forget(file);
    outbox_.forget(file);
    leave_log(file);
    files_.erase(std::string(file.at.id));
}

std::uint64_t tracker::lag_bytes() const {
    std::uint64_t out = 0;
    for (const auto& [id, each] : files_) {
        const auto seen =
            std::max(each->read_to, each->at.as == encoding::plain ? each->at.size : 0);
        if (each->here && seen > each->at.offset) out += seen - each->at.offset;
    }
    return out;
}

std::string tracker::problem() const {
    auto first =
        shortage_.empty() ? catalog_.problem() : connect::limits::explain_shortage(shortage_);
    std::size_t others = 0;
    for (const auto& [id, each] : files_) {
        if (!each->here || each->problem.empty()) continue;
        if (first.empty()) {
            first = each->problem;
        } else {
            ++others;
        }
    }
    if (others == 0) return first;
    return first + "; " + std::to_string(others) +
           (others == 1 ? " more file cannot be read" : " more files cannot be read");
}

steady_time tracker::next_due(steady_time now) const {
    auto out = catalog_.is_scan_wanted() ? now : next_scan_;
    if (!held_logs_.empty()) out = std::min(out, held_due_);
    return scheduler_.next_due(now, out);
}

}  // namespace weir::connectors::file
