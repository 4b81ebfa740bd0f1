#include "connectors/file/source/match.hpp"

#include <algorithm>
#include <ranges>

#include "connectors/file/source/align.hpp"
#include "connectors/file/source/generations.hpp"

namespace weir::connectors::file {
namespace {

// What speaks for a file being the one of a position.
constexpr int certain = 100'000;  // nothing else has the content
constexpr int same_file = 100;
constexpr int same_time = 95;  // a compressor gave the copy the time of the original
constexpr int copied = 75;
constexpr int doubtful = 50;
// What speaks against it: the file just before it is of no known generation.
constexpr int left_out_cost = 30;

// Generations of one log that may have changed at once; of more the oldest are known by their files
// only.
constexpr std::size_t compared_max = 2000;

constexpr std::int64_t second = 1'000'000'000;

// Copies keep the time of the original, some to the second only, or have a later one.
bool may_be_later(std::int64_t copy_ns, std::int64_t original_ns) {
    if (copy_ns % second == 0) return copy_ns / second >= original_ns / second;
    return copy_ns >= original_ns;
}

bool has_time_of(const seen_file& copy, const position& at) {
    return copy.as != encoding::plain && at.modified_ns % second != 0 &&
           copy.modified_ns == at.modified_ns;
}

// Whether `copy` may have come into being after `original`; the clock of births is a coarse one.
bool born_after(const identity& copy, const identity& original) {
    return copy.born_ns == 0 || original.born_ns == 0 || copy.born_ns >= original.born_ns;
}

// It became shorter: it was truncated. (Sizes are those of now for current files only; other ones
// that are read may be of before the last read.)
bool is_cut(const known_position& from, const seen_file& file) {
    if (from.cut_off) return true;
    if (from.at.as != encoding::plain) return false;
    if (file.unnamed) return file.size < from.at.offset;
    if (from.trusted && !file.current) return false;
    return file.size < from.at.size || file.size < from.at.offset;
}

class matching {
  public:
    matching(std::span<const known_position> known, std::span<const seen_file> files,
             content& bytes)
        : known_(known),
          files_(files),
          bytes_(bytes),
          all_(known, files),
          owner_(files.size(), nobody),
          owned_(known.size(), nobody),
          claimed_(files.size(), nobody),
          copying_(files.size(), false) {}

    decision run() {
        keep_open_files();
        for (const auto& [name, log] : all_.logs()) {
            if (is_guessed_wrong(log)) all_.reverse(name);
            if (log.youngest != nobody) copying_[log.youngest] = is_being_copied(log);
            align_log(log);
        }
        keep_moved_away();
        for (std::size_t each = 0; each < known_.size(); ++each)
            take_misplaced_copy(each);
        for (std::size_t each = 0; each < known_.size(); ++each) {
            if (owned_[each] == nobody) out_.gone.push_back(each);
        }
        begin_unknown();
        return std::move(out_);
    }

  private:
    void give(std::size_t each, std::size_t file) {
        owner_[file] = each;
        owned_[each] = file;
        const auto& at = known_[each].at;
        if (files_[file].file.same_as(at.file)) {
            out_.kept.push_back({each, file, false});
        } else {
            const bool spent = at.offset > 0 && bytes_.compare(at, files_[file]) == likeness::spent;
            out_.moved.push_back({each, file, spent});
        }
    }

    // Rule 1: deleted, and still read.
    void keep_open_files() {
        for (std::size_t each = 0; each < known_.size(); ++each) {
            const auto& from = known_[each];
            const auto file = all_.file_of(from.at.file);
            if (file == nobody || !files_[file].unnamed || is_cut(from, files_[file])) continue;
            if (all_.was_begun_again(from.at)) continue;
            if (bytes_.compare(from.at, files_[file]) == likeness::continues) give(each, file);
        }
    }

    // The file that continues the only position is the oldest one of those rotated since.
    bool is_guessed_wrong(const log_generations& log) {
        if (!log.is_guessed) return false;
        auto live = log.positions;
        std::erase_if(live, [&](std::size_t each) { return known_[each].at.gone; });
        if (live.size() != 1) return false;
        const auto& at = known_[live[0]].at;
        const auto& youngest = files_[log.youngest];
        return at.path == at.log && files_[log.files.front()].wanted &&
               bytes_.compare(at, youngest) == likeness::continues && is_alone(at, youngest);
    }

    // Rule 2.
    void align_log(const log_generations& log) {
        std::vector<std::size_t> files;
        for (const auto each : log.files) {
            const bool plain = files_[each].as == encoding::plain;
            if (!has_original(files_[each]) && !(plain && copying_[each])) files.push_back(each);
        }
        auto positions = log.positions;
        keep_oldest(positions, files);
        alignment_input in{.left = positions.size(), .right = files.size(), .worth = {}, .gap = {}};
        for (const auto each : files)
            in.gap.push_back(files_[each].wanted && !copying_[each] ? left_out_cost : 0);
        for (const auto each : positions) {
            for (const auto file : files)
                in.worth.push_back(worth(each, file));
        }
        leave_longest(positions, in);
        for (const auto& [left, right] : align(in))
            take(positions[left], files[right]);
        take_copy(log);
    }
    // Most files are as they were left: with them all that is older is decided.
    void keep_oldest(std::vector<std::size_t>& positions, std::vector<std::size_t>& files) {
        std::size_t kept = 0;
        auto next = positions.begin();
        for (; kept < files.size(); ++kept) {
            const auto owner = all_.settled_in(files[kept]);
            const auto place = std::find(next, positions.end(), owner);
            if (place == positions.end() || worth(owner, files[kept]) < certain) break;
            give(owner, files[kept]);
            next = place + 1;
        }
        positions.erase(positions.begin(), next);
        files.erase(files.begin(), files.begin() + static_cast<std::ptrdiff_t>(kept));
        for (auto* each : {&positions, &files}) {
            const auto surplus = each->size() - std::min(each->size(), compared_max);
            each->erase(each->begin(), each->begin() + static_cast<std::ptrdiff_t>(surplus));
        }
    }
    void take(std::size_t each, std::size_t file) {
        if (owned_[each] == nobody) {
            give(each, file);
        } else {
            claimed_[file] = each;
        }
    }
    // What was delivered of a longer position is in the file, so it is not that of a shorter one.
    void leave_longest(const std::vector<std::size_t>& positions, alignment_input& in) const {
        const auto offset = [&](std::size_t left) { return known_[positions[left]].at.offset; };
        for (std::size_t right = 0; right < in.right; ++right) {
            std::uint64_t longest = 0;
            for (std::size_t left = 0; left < in.left; ++left) {
                if (in.worth[left * in.right + right] > doubtful)
                    longest = std::max(longest, offset(left));
            }
            for (std::size_t left = 0; left < in.left; ++left) {
                if (offset(left) < longest) in.worth[left * in.right + right] = 0;
            }
        }
    }
    // The current file is known to be truncated, and begins alike: so its copy is finished.
    void take_copy(const log_generations& log) {
        const auto copy = log.youngest;
        if (copy == nobody || !copying_[copy] || has_original(files_[copy])) return;
        if (owner_[copy] != nobody || claimed_[copy] != nobody) return;
        for (const auto each : log.positions) {
            const auto& at = known_[each].at;
            if (owned_[each] != nobody || at.gone || at.offset == 0) continue;
            if (!at.file.same_as(files_[log.current].file)) continue;
            // What has more is a copy of what the file has now.
            if (bytes_.length(files_[copy]) != at.offset || worth(each, copy) == 0) continue;
            give(each, copy);
            return;
        }
    }

    int worth(std::size_t each, std::size_t candidate) {
        const auto& at = known_[each].at;
        const auto& file = files_[candidate];
        if (!all_.may_be(each, candidate) && all_.settled_in(candidate) != each) return 0;
        if (file.file.same_as(at.file)) return worth_of_same(each, candidate);
        if (owned_[each] != nobody)
            return is_copy_of_open(files_[owned_[each]], file) ? same_time : 0;
        if (all_.is_settled(each) && all_.settled_in(candidate) != nobody) return 0;
        if (file.current) return is_written_anew(each, file) ? copied : 0;
        if (is_read_further(candidate, at)) return 0;
        // Read from its beginning it is as good as new, if new ones are read.
        if (at.offset == 0)
            return !file.wanted && may_be_later(file.modified_ns, at.modified_ns) ? doubtful : 0;
        return worth_of_copy(at, file);
    }
    int worth_of_same(std::size_t each, std::size_t candidate) {
        const auto& from = known_[each];
        const auto& file = files_[candidate];
        if (is_cut(from, file) || all_.was_begun_again(from.at)) return 0;
        const bool rivals = file.current && all_.has_unknown(file.log);
        const bool sure = from.trusted && file.path == from.at.path && !rivals &&
                          (file.current || all_.is_settled(each));
        if (!sure && bytes_.compare(from.at, file) != likeness::continues) return 0;
        if (from.at.gone) return doubtful;
        // The current file may have been truncated, and begin alike.
        return !rivals || is_alone(from.at, file) ? certain : same_file;
    }
    int worth_of_copy(const position& at, const seen_file& file) {
        const auto like = bytes_.compare(at, file);
        if (like == likeness::other) return 0;
        if (like == likeness::spent) return is_really_spent(at, file) ? doubtful : 0;
        if (!may_be_later(file.modified_ns, at.modified_ns)) return 0;
        const bool alone = is_alone(at, file);
        if (at.gone) return alone || has_time_of(file, at) ? doubtful : 0;
        // Plain copies are made of files that stay where they are, and are truncated.
        const auto original = all_.file_of(at.file);
        const bool truncated = (original != nobody && files_[original].current) ||
                               (all_.of(at.log).copied && at.path == at.log);
        if (file.as == encoding::plain && !truncated && !alone) return 0;
        return (alone ? certain : 0) + (has_time_of(file, at) ? same_time : copied);
    }

    // Whether the file is as another position left it, which has delivered at least as much.
    bool is_read_further(std::size_t file, const position& at) const {
        const auto owner = all_.settled_in(file);
        if (owner == nobody || known_[owner].at.gone) return false;
        return known_[owner].at.offset >= at.offset && at.offset > 0;
    }
    // Another file at the log's own path, with all that was delivered: somebody wrote it anew.
    bool is_written_anew(std::size_t each, const seen_file& file) {
        const auto& at = known_[each].at;
        // Shared storage has a different device number on each machine.
        const bool is_shared = file.file.device != at.file.device &&
                               file.file.inode == at.file.inode &&
                               file.file.born_ns == at.file.born_ns;
        return !at.gone && (at.offset > head_bytes || is_shared) &&
               all_.of(at.log).positions.back() == each &&
               bytes_.compare(at, file) == likeness::continues && is_alone(at, file);
    }
    // A deleted file that is still read: it was compressed, or moved to another disk.
    bool is_copy_of_open(const seen_file& open, const seen_file& file) {
        const bool moved = file.as != encoding::plain || file.file.device != open.file.device;
        return moved && !file.current && bytes_.begins(file, open) &&
               bytes_.length(file) == bytes_.length(open);
    }
    // Whether it is a copy that was made before the last lines were written, and what it has is
    // more than the head that others have, too.
    bool is_really_spent(const position& at, const seen_file& file) {
        if (at.gone || at.path != at.log || file.modified_ns > at.modified_ns) return false;
        const auto length = bytes_.length(file);
        position part = at;
        std::erase_if(part.marks, [&](const content_mark& each) { return each.offset > length; });
        if (part.marks.empty()) return false;
        part.offset = part.marks.back().offset;
        part.tail_hash = part.marks.back().hash;
        part.tail_length =
            static_cast<std::uint32_t>(std::min<std::uint64_t>(tail_bytes, part.offset));
        if (part.head_length > part.offset) part.head_length = 0;
        // A mark that is far from the end says nothing of the lines after it.
        return is_alone(part, file) && 2 * part.offset >= length;
    }
    // Whether no other file of the log begins with what the position delivered.
    bool is_alone(const position& at, const seen_file& file) {
        return std::ranges::none_of(all_.of(at.log).files, [&](std::size_t other) {
            return &files_[other] != &file && !has_original(files_[other]) &&
                   bytes_.compare(at, files_[other]) == likeness::continues;
        });
    }

    // Rule 3: out of order, or in another log, but the same file with content of its own.
    void keep_moved_away() {
        for (std::size_t each = 0; each < known_.size(); ++each) {
            const auto& from = known_[each];
            const auto file = all_.file_of(from.at.file);
            if (owned_[each] != nobody || file == nobody || owner_[file] != nobody) continue;
            if (claimed_[file] != nobody || from.at.gone || from.at.offset == 0) continue;
            if (is_cut(from, files_[file]) || all_.was_begun_again(from.at)) continue;
            if (bytes_.compare(from.at, files_[file]) != likeness::continues) continue;
            const bool is_unchanged = all_.is_settled(each) && !files_[file].current;
            if (is_unchanged || is_alone(from.at, files_[file])) give(each, file);
        }
    }
    // Rule 3 for a copy: a wrong idea of the order must not repeat its lines.
    void take_misplaced_copy(std::size_t each) {
        const auto& at = known_[each].at;
        const auto own = owned_[each];
        if (at.gone || at.offset == 0 || (own != nobody && !files_[own].unnamed)) return;
        if (std::ranges::find(claimed_, each) != claimed_.end()) return;
        for (const auto candidate : all_.of(at.log).files) {
            const auto& file = files_[candidate];
            if (owner_[candidate] != nobody || claimed_[candidate] != nobody) continue;
            if (file.current || copying_[candidate] || has_original(file)) continue;
            if (!all_.may_be(each, candidate) && !has_time_of(file, at)) continue;
            const bool is_copy = own == nobody
                                     ? worth_of_copy(at, file) >= certain
                                     : is_copy_of_open(files_[own], file) && is_alone(at, file);
            if (!is_copy) continue;
            take(each, candidate);
            return;
        }
    }

    // Compressed, and the original is still there.
    bool has_original(const seen_file& file) const {
        const auto dot = file.path.rfind('.');
        return file.as != encoding::plain && dot != file.path.npos &&
               all_.has_path(file.path.substr(0, dot));
    }
    // Rule 4: the youngest rotated file may be a copy in the making of the current one, which will
    // be truncated.
    bool is_being_copied(const log_generations& log) {
        if (log.current == nobody || all_.settled_in(log.youngest) != nobody) return false;
        const auto& copy = files_[log.youngest];
        const auto& whole = files_[log.current];
        return born_after(copy.file, whole.file) && !was_current_before(log) &&
               bytes_.begins(copy, whole) && !was_written_again(copy, whole) &&
               !is_finished_head(log);
    }
    // Whether the youngest rotated file is that of the generation before the current one.
    bool was_current_before(const log_generations& log) {
        for (const auto each : std::views::reverse(log.positions)) {
            const auto& at = known_[each].at;
            if (at.gone || at.file.same_as(files_[log.current].file)) continue;
            return at.file.same_as(files_[log.youngest].file) &&
                   bytes_.compare(at, files_[log.youngest]) == likeness::continues;
        }
        return false;
    }
    // The original was written after its copy was, and has no more than it: it was truncated, and
    // begins alike.
    bool was_written_again(const seen_file& copy, const seen_file& original) {
        const bool later = original.modified_ns > copy.modified_ns ||
                           (copy.silent && original.modified_ns == copy.modified_ns);
        return later && original.as == encoding::plain && copy.modified_ns % second != 0 &&
               bytes_.length(copy) == original.size;
    }
    // It has only what others begin with, too, and is not being written now.
    bool is_finished_head(const log_generations& log) {
        const auto& file = files_[log.youngest];
        const auto& whole = files_[log.current];
        const bool finished =
            file.modified_ns + second <= whole.modified_ns ||
            (file.silent && file.modified_ns <= whole.modified_ns) ||
            (file.file.born_ns == whole.file.born_ns && !log.copied && !all_.is_known(whole));
        if (file.as == encoding::plain && !finished) return false;
        // In doubt a few lines are given again.
        if (file.silent && bytes_.length(file) <= head_bytes) return true;
        return std::ranges::any_of(log.files, [&](std::size_t other) {
            return other != log.youngest && other != log.current &&
                   bytes_.begins(file, files_[other]);
        });
    }

    // Rule 5. The rotated files oldest first, then the current ones.
    void begin_unknown() {
        std::vector<std::size_t> current;
        for (const auto& [name, log] : all_.logs()) {
            for (const auto each : log.files) {
                if (owner_[each] != nobody || !files_[each].wanted) continue;
                if (claimed_[each] != nobody || copying_[each] || has_original(files_[each])) {
                    out_.held.push_back(each);
                } else {
                    (files_[each].current ? current : out_.begun).push_back(each);
                }
            }
        }
        out_.begun.insert(out_.begun.end(), current.begin(), current.end());
        for (const auto each : out_.begun)
            out_.begun_before.push_back(oldest_after(each));
    }
    std::size_t oldest_after(std::size_t file) const {
        const auto& files = all_.of(files_[file].log).files;
        auto out = known_.size();
        for (auto each = std::ranges::find(files, file); each != files.end(); ++each) {
            const auto owner = owner_[*each] != nobody ? owner_[*each] : claimed_[*each];
            if (owner == nobody) continue;
            if (out == known_.size() || known_[owner].at.generation < known_[out].at.generation)
                out = owner;
        }
        return out;
    }

    std::span<const known_position> known_;
    std::span<const seen_file> files_;
    content& bytes_;
    generations all_;
    std::vector<std::size_t> owner_;    // of each file
    std::vector<std::size_t> owned_;    // by each position
    std::vector<std::size_t> claimed_;  // copies: the positions whose files are read, deleted
    std::vector<bool> copying_;         // files that may be copies in the making
    decision out_;
};

}  // namespace

decision match(std::span<const known_position> known, std::span<const seen_file> files,
               content& bytes) {
    return matching(known, files, bytes).run();
}

}  // namespace weir::connectors::file
