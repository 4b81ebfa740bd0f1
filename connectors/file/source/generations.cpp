#include "connectors/file/source/generations.hpp"

#include <algorithm>
#include <array>
#include <tuple>
#include <utility>

#include "connectors/file/source/format.hpp"

namespace weir::connectors::file {
namespace {

std::uint64_t place_of(const identity& file) {
    return file.inode * 0x9e3779b97f4a7c15ULL ^ file.device;
}

struct counted {
    const age_name* name;
    std::uint64_t order;
};

bool has_counter(const age_name& name) {
    return name.style == naming::counter || name.style == naming::date;
}

// How many more neighbours are in the order of their counters than in the other one.
int rise(std::vector<counted> all) {
    std::ranges::sort(all, {}, [](const counted& each) {
        return std::tuple(each.name->date, each.name->counter, each.order);
    });
    int out = 0;
    for (std::size_t at = 1; at < all.size(); ++at) {
        const auto& [lower, earlier] = all[at - 1];
        const auto& [higher, later] = all[at];
        if (lower->date != higher->date || lower->counter == higher->counter) continue;
        out += earlier < later ? 1 : earlier > later ? -1 : 0;
    }
    return out;
}

}  // namespace

generations::generations(std::span<const known_position> known, std::span<const seen_file> files)
    : known_(known), files_(files), settled_(known.size()), settled_in_(files.size(), nobody) {
    for (std::size_t at = 0; at < files_.size(); ++at) {
        const auto& file = files_[at];
        files_by_place_.emplace(place_of(file.file), at);
        file_names_.push_back(age_name_of(file.path, file.log, file.target));
        paths_.insert(file.path);
        auto& log = logs_[file.log];
        if (!file.unnamed) log.files.push_back(at);
        if (file.current) log.current = at;
    }
    for (std::size_t each = 0; each < known_.size(); ++each) {
        known_by_place_.emplace(place_of(known_[each].at.file), each);
        const auto& at = known_[each].at;
        known_names_.push_back(age_name_of(at.path, at.log, at.target));
        auto& log = logs_[known_[each].at.log];
        log.positions.push_back(each);
        log.copied = log.copied || known_[each].at.copied;
    }
    for (auto& [name, log] : logs_) {
        find_direction(log);
        sort_files(log);
        std::ranges::sort(log.positions, {}, [&](std::size_t each) {
            return std::pair(known_[each].at.generation, each);
        });
    }
    settle();
}

// A file's date decides, then its counter, whose direction differs. Where a log has both names with
// a date and names without, or neither, the times of the files decide.
void generations::sort_files(log_generations& log) const {
    auto rotated = log.files;
    std::erase(rotated, log.current);
    if (rotated.empty()) return;
    const auto name = [&](std::size_t each) -> const age_name& { return file_names_[each]; };
    const auto& first = name(rotated[0]);
    const bool named = std::ranges::all_of(rotated, [&](std::size_t each) {
        return name(each).style == first.style && name(each).digits == first.digits;
    });
    const bool by_name = named && (first.style == naming::counter || first.style == naming::date);
    std::ranges::sort(rotated, [&](std::size_t left, std::size_t right) {
        const auto& one = files_[left];
        const auto& two = files_[right];
        if (by_name && name(left).date != name(right).date)
            return name(left).date < name(right).date;
        if (by_name && name(left).counter != name(right).counter)
            return (name(left).counter < name(right).counter) == log.is_rising;
        if (one.modified_ns != two.modified_ns) return one.modified_ns < two.modified_ns;
        return one.path < two.path;
    });
    log.files = rotated;
    log.youngest = rotated.back();
    if (log.current != nobody) log.files.push_back(log.current);
}

void generations::reverse(const std::string& log) {
    auto& found = logs_.at(log);
    found.is_rising = !found.is_rising;
    sort_files(found);
}

// Whether the highest counter is the youngest generation: some tools count up (app.log.1 stays), or
// delete the lowest and rename the others down. The times of the files tell, or else in which order
// they were read; in doubt app.log.1 is the youngest, and what has a date counts up.
void generations::find_direction(log_generations& log) const {
    // A tool may give a compressed file the time when it made it: these are compared with each
    // other.
    std::vector<counted> written;
    std::vector<counted> compressed;
    std::vector<counted> read;
    bool dated = false;
    for (const auto each : log.files) {
        const auto& name = file_names_[each];
        const auto& file = files_[each];
        if (!has_counter(name)) continue;
        dated = dated || name.style == naming::date;
        if (is_beside_original(file)) continue;
        const bool own_time = file.as != encoding::plain && file.modified_ns >= file.file.born_ns;
        (own_time ? compressed : written)
            .push_back({&name, static_cast<std::uint64_t>(file.modified_ns)});
        const auto [begin, end] = known_by_place_.equal_range(place_of(file.file));
        for (auto position = begin; position != end; ++position) {
            const auto& at = known_[position->second].at;
            if (!at.gone && at.log == file.log && at.file.same_as(file.file))
                read.push_back({&name, at.generation});
        }
    }
    auto found = rise(written) + rise(compressed) + rise(std::move(read));
    if (found == 0) found = rise_of_positions(log);
    if (found == 0 && !written.empty() && !compressed.empty()) {
        // The youngest is compressed last. Equal times speak for neither direction.
        const auto time = written.front().order;
        const auto differs = [&](const counted& each) { return each.order != time; };
        log.is_guessed = std::ranges::any_of(compressed, differs);
        for (auto& each : compressed)
            each.order = 0;
        for (auto& each : written)
            each.order = 1;
        compressed.insert(compressed.end(), written.begin(), written.end());
        if (log.is_guessed) found = rise(std::move(compressed));
    }
    log.is_rising = found > 0 || (found == 0 && dated);
}

// A file without a position is younger than those that have one, unless its time is no later: then
// it may have been held. If a rotated file is missing, an unknown one may be its compressed copy,
// so only the names that the positions stored count.
int generations::rise_of_positions(const log_generations& log) const {
    std::vector<counted> stored;
    bool has_missing = false;
    for (const auto each : log.positions) {
        const auto& at = known_[each].at;
        if (at.gone || !has_counter(known_names_[each])) continue;
        stored.push_back({&known_names_[each], at.generation});
        const auto file = file_of(at.file);
        has_missing = has_missing || file == nobody || files_[file].unnamed;
    }
    if (has_missing) return rise(std::move(stored));
    std::int64_t known_until_ns = 0;
    for (const auto each : log.files) {
        if (has_counter(file_names_[each]) && is_known(files_[each]))
            known_until_ns = std::max(known_until_ns, files_[each].modified_ns);
    }
    std::vector<counted> found;
    for (const auto each : log.files) {
        const auto& file = files_[each];
        if (!has_counter(file_names_[each]) || !file.wanted || is_beside_original(file)) continue;
        if (is_known(file)) {
            found.push_back({&file_names_[each], 0});
        } else if (file.modified_ns > known_until_ns) {
            found.push_back({&file_names_[each], 1});
        }
    }
    return rise(std::move(found));
}

bool generations::is_beside_original(const seen_file& file) const {
    const auto original = without_compression(file.path);
    return original != file.path && paths_.contains(std::string(original));
}

void generations::settle() {
    for (std::size_t each = 0; each < known_.size(); ++each) {
        const auto& at = known_[each].at;
        const auto file = file_of(at.file);
        if (file == nobody || known_[each].cut_off) continue;
        if (files_[file].size != at.size || files_[file].modified_ns != at.modified_ns) continue;
        settled_[each] = true;
        settled_in_[file] = each;
    }
}

std::size_t generations::file_of(const identity& wanted) const {
    const auto [begin, end] = files_by_place_.equal_range(place_of(wanted));
    for (auto at = begin; at != end; ++at) {
        if (files_[at->second].file.same_as(wanted)) return at->second;
    }
    return nobody;
}

// A counter goes one way only, a date stays, and what was rotated is never current again.
bool generations::may_be(std::size_t position, std::size_t file) const {
    const auto& before = known_names_[position];
    const auto& now = file_names_[file];
    if (before.style == naming::current) return true;
    if (now.style == naming::current) return false;
    if (before.style != now.style || before.style == naming::other) return true;
    if (before.date != now.date) return false;
    const bool rising = logs_.at(known_[position].at.log).is_rising;
    return rising ? now.counter <= before.counter : now.counter >= before.counter;
}

bool generations::was_begun_again(const position& at) const {
    const auto [begin, end] = known_by_place_.equal_range(place_of(at.file));
    return std::any_of(begin, end, [&](const auto& each) {
        const auto& other = known_[each.second].at;
        return (at.gone || !other.gone) && other.log == at.log &&
               other.generation > at.generation && other.file.same_as(at.file);
    });
}

bool generations::is_known(const seen_file& file) const {
    const auto [begin, end] = known_by_place_.equal_range(place_of(file.file));
    return std::any_of(begin, end, [&](const auto& each) {
        return known_[each.second].at.file.same_as(file.file);
    });
}

bool generations::has_unknown(const std::string& log) const {
    return std::ranges::any_of(logs_.at(log).files, [&](std::size_t each) {
        const auto& file = files_[each];
        return !file.current && file.wanted && !is_known(file);
    });
}

}  // namespace weir::connectors::file
