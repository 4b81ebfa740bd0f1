#include "connectors/file/source/lineage.hpp"

#include <algorithm>
#include <array>

#include "connectors/file/source/age_name.hpp"

namespace weir::connectors::file {
namespace {

// The clock of births is a coarse one.
constexpr std::int64_t tick_ns = 20'000'000;

std::pair<std::uint64_t, std::uint64_t> inode_key(const identity& file) {
    return {file.device, file.inode};
}

// While a rotation renames the files one by one, their counters have a gap.
bool has_neighbour(const std::set<std::uint64_t>& counters, std::uint64_t number) {
    return std::ranges::any_of(std::array{number - 2, number - 1, number + 1, number + 2},
                               [&](std::uint64_t each) { return counters.contains(each); });
}

}  // namespace

void lineage::learn(const std::vector<seen_file>& files) {
    for (const auto& [id, each] : known_) {
        read_logs_.insert(each->at.log);
        if (each->at.gone) continue;
        followers_.emplace(inode_key(each->at.file), each.get());
        logs_[each->at.log].push_back(each.get());
        paths_[each->at.path] = each.get();
        if (!each->at.rotated) continue;
        for (const auto& guess : names_.family_of(each->at.path).guesses) {
            if (guess.log == each->at.log) proven_.insert(guess);
        }
    }
    for (const auto& each : files) {
        if (each.unnamed) continue;
        seen_[inode_key(each.file)] = each;
        if (each.current) current_[each.log] = each;
        if (!each.current && !each.log.empty()) rotated_[each.log].push_back(each);
    }
    for (const auto& [id, each] : known_) {
        if (each->at.gone) continue;
        const auto at = seen_.find(inode_key(each->at.file));
        const bool is_in_place = at != seen_.end() && at->second.path == each->at.path &&
                                 at->second.file.same_as(each->at.file);
        if (!is_in_place) displaced_.push_back(each.get());
    }
}

const tracked* lineage::follower_of(const seen_file& file) const {
    const auto [begin, end] = followers_.equal_range(inode_key(file.file));
    const tracked* out = nullptr;
    for (auto at = begin; at != end; ++at) {
        const auto* each = at->second;
        if (!each->at.file.same_as(file.file)) continue;
        if (out == nullptr || each->at.generation > out->at.generation) out = each;
    }
    // Without a time of birth an inode may have been given to another file.
    const bool sure = out != nullptr && file.file.born_ns != 0 && out->at.file.born_ns != 0;
    if (out == nullptr || sure || bytes_.compare(out->at, file) == likeness::continues) return out;
    return nullptr;
}

// Whether the file of a position is not there any more, or not its own.
bool lineage::is_missing(const tracked& from) const {
    const auto at = seen_.find(inode_key(from.at.file));
    if (at == seen_.end() || !at->second.file.same_as(from.at.file) || from.cut_off) return true;
    if (from.at.as == encoding::plain && at->second.size < from.at.offset) return true;
    return !from.trusted && bytes_.compare(from.at, at->second) != likeness::continues;
}

bool lineage::is_all_missing(const std::string& log) const {
    const auto at = logs_.find(log);
    return at != logs_.end() &&
           std::ranges::all_of(at->second, [&](const auto* each) { return is_missing(*each); });
}

// Whether it begins with what was read from a file of the log that is missing. If the next file of
// the log does too, that may be a header that other logs share. Then the file must be compressed,
// which no live log is, and nothing else may explain it or the missing file.
bool lineage::is_continued(const seen_file& file, const std::string& log) {
    const auto from = logs_.find(log);
    if (from == logs_.end()) return false;
    const auto next = current_.find(log);
    return std::ranges::any_of(from->second, [&](const tracked* each) {
        const auto& at = each->at;
        // A copy is made after the last line that was read.
        const bool later = file.file.born_ns == 0 || file.file.born_ns + tick_ns >= at.modified_ns;
        if (at.offset == 0 || !later || !is_missing(*each)) return false;
        if (bytes_.compare(at, file) != likeness::continues) return false;
        if (next == current_.end() || bytes_.compare(at, next->second) != likeness::continues)
            return true;
        const bool is_of_known_log = logs_.contains(std::string(without_compression(file.path)));
        return file.as != encoding::plain && !is_of_known_log && !is_continued_by_name(at);
    });
}

// Whether a file that is clearly rotated from the position's log continues it.
bool lineage::is_continued_by_name(const position& at) {
    const auto found = rotated_.find(at.log);
    return found != rotated_.end() && std::ranges::any_of(found->second, [&](const auto& each) {
               return bytes_.compare(at, each) == likeness::continues;
           });
}

// Whether it was written only between the known files of the log, which are all missing, and the
// current one. A file that nobody asked for needs better evidence.
bool lineage::is_between(const seen_file& file, const catalog_entry& entry,
                         const std::string& log) const {
    if (entry.log.empty() || entry.is_other || !names_.is_young(log, entry.facts)) return false;
    if (rotated_.contains(log) || logs_.contains(entry.log)) return false;
    if (logs_.contains(log) && !is_all_missing(log)) return false;
    const auto next = current_.find(log);
    if (next == current_.end()) return read_logs_.contains(log);
    return file.modified_ns <= next->second.file.born_ns;
}

// Whether all of it is the beginning of the current file: a copy in the making.
bool lineage::is_beginning(const seen_file& file, const std::string& log) {
    const auto whole = current_.find(log);
    return whole != current_.end() && file.file.born_ns >= whole->second.file.born_ns &&
           bytes_.begins(file, whole->second);
}

// Whether a file that is called as generations of the log are may really be one: its number is next
// to theirs, and it was not written after its successor came.
bool lineage::is_plausible(const seen_file& file, const family_guess& guess) const {
    if (!guess.dated) {
        const auto number = age_name_of(file.path, guess.log).counter;
        const auto found = members_.find(guess);
        if (number > 1 && (found == members_.end() || !has_neighbour(found->second, number)))
            return false;
    }
    const auto next = current_.find(guess.log);
    const auto from = logs_.find(guess.log);
    const bool copied =
        from != logs_.end() &&
        std::ranges::any_of(from->second, [](const tracked* each) { return each->at.copied; });
    return next == current_.end() || next->second.file.born_ns == 0 || copied ||
           file.modified_ns <= next->second.file.born_ns + tick_ns;
}

void lineage::add_member(const seen_file& file, const family_guess& guess) {
    proven_.insert(guess);
    members_[guess].insert(age_name_of(file.path, guess.log).counter);
}

bool lineage::settle_unknown(seen_file& file, const catalog_entry& entry) {
    // What was compressed belongs where it belonged.
    const auto original = paths_.find(std::string(without_compression(file.path)));
    const bool is_compressed =
        original != paths_.end() && original->first != file.path && is_missing(*original->second);
    // After a rotation the name is that of another file.
    if (is_compressed && (!continued_.contains(file.path) ||
                          bytes_.compare(original->second->at, file) == likeness::continues)) {
        file.log = original->second->at.log;
        file.current = false;
        return true;
    }
    for (const auto& guess : entry.guesses) {
        const bool young = entry.globbed || names_.is_young(guess.log, entry.facts);
        // Deleted meanwhile, with all that would tell: a date is enough.
        const bool left =
            first_ && guess.dated && !entry.globbed && young && is_all_missing(guess.log);
        const bool alike = proven_.contains(guess) && !entry.is_other && is_plausible(file, guess);
        // A change time after the last write shows a rename.
        const bool is_renamed = read_logs_.contains(guess.log) && file.size > 0 &&
                                entry.facts.changed_ns > file.modified_ns;
        const bool is_retired =
            (is_renamed || file.as != encoding::plain) && is_between(file, entry, guess.log);
        if (!left && !alike && !is_retired && !continued_.contains(file.path)) continue;
        add_member(file, guess);
        file.log = guess.log;
        file.current = false;
        if (!entry.globbed) file.wanted = young;
        return true;
    }
    return false;
}

// Without proof the file is a separate log. If it may be a generation, match() still holds it as a
// copy in progress, or starts it in its place among the generations.
bool lineage::settle_suspect(seen_file& file, const catalog_entry& entry) {
    if (!entry.globbed || entry.log != file.path) return false;
    for (const auto& guess : entry.guesses) {
        if (!is_between(file, entry, guess.log) && !is_beginning(file, guess.log)) continue;
        file.log = guess.log;
        file.current = false;
        file.suspect = true;
        return true;
    }
    return false;
}

// The counter in the position's path, if it was read as a separate log whose name fits the guess.
std::optional<std::uint64_t> lineage::counter_as_sibling(const position& at,
                                                         const family_guess& guess) const {
    const auto fits = [&](const std::string& path) {
        return std::ranges::count(names_.family_of(path).guesses, guess) > 0;
    };
    if (guess.dated || !fits(at.log) || !fits(at.path)) return std::nullopt;
    return age_name_of(at.path, guess.log).counter;
}

// Only a rotation gives the content of app-1.log the name app-2.log.
void lineage::prove_by_shift(const seen_file& file, const family_guess& guess) {
    const auto counter = age_name_of(file.path, guess.log).counter;
    for (const auto* each : displaced_) {
        const auto& at = each->at;
        const bool is_same = at.file.same_as(file.file);
        if (!is_same && (file.as == encoding::plain || follower_of(file) != nullptr)) continue;
        if (counter_as_sibling(at, guess).value_or(counter) == counter) continue;
        if (!is_same && (!is_missing(*each) || is_continued_by_name(at))) continue;
        if (bytes_.compare(at, file) != likeness::continues) continue;
        add_member(file, guess);
        return;
    }
}

// A file that stays under its name is read correctly as a separate log, so it is left alone.
std::vector<reassignment> lineage::find_reassignments() const {
    std::vector<reassignment> out;
    for (auto* each : displaced_) {
        for (const auto& guess : names_.family_of(each->at.log).guesses) {
            const auto counters = counters_.find(guess);
            if (!proven_.contains(guess) || counters == counters_.end()) continue;
            const auto counter = counter_as_sibling(each->at, guess);
            if (!counter || (*counter > 1 && !has_neighbour(counters->second, *counter))) continue;
            out.push_back({each, guess.log});
            break;
        }
    }
    return out;
}

std::vector<reassignment> lineage::settle(std::vector<seen_file>& files,
                                          const std::vector<catalog_entry*>& entries) {
    const auto is_open = [](const catalog_entry* each) {
        return each != nullptr && !each->guesses.empty();
    };
    if (std::ranges::none_of(entries, is_open)) return {};
    learn(files);
    std::vector<std::size_t> unknown;
    for (std::size_t each = 0; each < files.size(); ++each) {
        if (!is_open(entries[each])) continue;
        auto& file = files[each];
        for (const auto& guess : entries[each]->guesses) {
            counters_[guess].insert(age_name_of(file.path, guess.log).counter);
            if (!proven_.contains(guess)) prove_by_shift(file, guess);
        }
        const auto* from = follower_of(file);
        if (from == nullptr) {
            unknown.push_back(each);
            continue;
        }
        file.log = from->at.log;
        file.current = file.path == file.log;
        // What was the log tells how its generations are called.
        if (!from->at.rotated && from->at.path != from->at.log) continue;
        for (const auto& guess : entries[each]->guesses) {
            if (guess.log == file.log) add_member(file, guess);
        }
    }
    for (const auto each : unknown) {
        for (const auto& guess : entries[each]->guesses) {
            if (!is_continued(files[each], guess.log)) continue;
            continued_.insert(files[each].path);
            add_member(files[each], guess);
        }
    }
    // Each one may be the neighbour of the next.
    for (auto left = unknown.size() + 1; left > unknown.size();) {
        left = unknown.size();
        std::erase_if(
            unknown, [&](std::size_t each) { return settle_unknown(files[each], *entries[each]); });
    }
    if (auto reassigned = find_reassignments(); !reassigned.empty()) return reassigned;
    for (const auto each : unknown) {
        if (!settle_suspect(files[each], *entries[each])) entries[each]->is_other = true;
    }
    return {};
}

}  // namespace weir::connectors::file
