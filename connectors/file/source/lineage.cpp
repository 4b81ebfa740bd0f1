#include "connectors/file/source/lineage.hpp"

#include <algorithm>

#include "connectors/file/source/age_name.hpp"

namespace weir::connectors::file {
namespace {

// The clock of births is a coarse one.
constexpr std::int64_t tick_ns = 20'000'000;

std::pair<std::uint64_t, std::uint64_t> inode_key(const identity& file) {
    return {file.device, file.inode};
}

}  // namespace

void lineage::learn(const std::vector<seen_file>& files) {
    for (const auto& [id, each] : known_) {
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

// Whether it begins with what was read from a file of the log that is missing, and the next file of
// the log does not.
bool lineage::is_continued(const seen_file& file, const std::string& log) {
    const auto from = logs_.find(log);
    if (from == logs_.end()) return false;
    const auto next = current_.find(log);
    return std::ranges::any_of(from->second, [&](const tracked* each) {
        const auto& at = each->at;
        // A copy is made after the last line that was read.
        const bool later = file.file.born_ns == 0 || file.file.born_ns + tick_ns >= at.modified_ns;
        return at.offset > 0 && later && is_missing(*each) &&
               bytes_.compare(at, file) == likeness::continues &&
               (next == current_.end() || bytes_.compare(at, next->second) != likeness::continues);
    });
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
        const bool beside = found != members_.end() && (found->second.contains(number - 1) ||
                                                        found->second.contains(number + 1));
        if (number > 1 && !beside) return false;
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
    if (original != paths_.end() && original->first != file.path && is_missing(*original->second)) {
        file.log = original->second->at.log;
        file.current = false;
        return true;
    }
    const bool own = entry.globbed && entry.log == file.path;
    for (const auto& guess : entry.guesses) {
        const bool young = entry.globbed || names_.is_young(guess.log, entry.facts);
        // Deleted meanwhile, with all that would tell: a date is enough.
        const bool left =
            first_ && guess.dated && !entry.globbed && young && is_all_missing(guess.log);
        const bool alike = proven_.contains(guess) && !entry.is_other && is_plausible(file, guess);
        const bool proven = left || alike || continued_.contains(file.path);
        if (!proven && !(own && is_beginning(file, guess.log))) continue;
        if (proven) add_member(file, guess);
        file.log = guess.log;
        file.current = false;
        file.suspect = !proven;
        if (!entry.globbed) file.wanted = young;
        return true;
    }
    return false;
}

void lineage::settle(std::vector<seen_file>& files, const std::vector<catalog_entry*>& entries) {
    const auto is_open = [](const catalog_entry* each) {
        return each != nullptr && !each->guesses.empty();
    };
    if (std::ranges::none_of(entries, is_open)) return;
    learn(files);
    std::vector<std::size_t> unknown;
    for (std::size_t each = 0; each < files.size(); ++each) {
        if (!is_open(entries[each])) continue;
        auto& file = files[each];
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
    for (const auto each : unknown)
        entries[each]->is_other = true;
}

}  // namespace weir::connectors::file
