#include "connectors/file/source/relocation.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "connectors/file/source/generations.hpp"
#include "connectors/file/source/glob.hpp"

namespace weir::connectors::file {
namespace {

using namespace std::chrono_literals;

// Whether the file was created later and then given the time of the position's file. Archivers
// round that time to microseconds, or cut it to seconds.
bool has_kept_time(const position& at, const seen_file& file) {
    // The compressor of a rotated file keeps times too, without any move.
    if (file.as != encoding::plain && (file.path != at.path || at.path != at.log)) return false;
    const std::chrono::nanoseconds original(at.modified_ns);
    const std::chrono::nanoseconds copy(file.modified_ns);
    const auto whole_seconds = std::chrono::floor<std::chrono::seconds>(original);
    if (std::chrono::abs(copy - original) >= 1us && copy != whole_seconds) return false;
    return file.file.born_ns == 0 ? original != whole_seconds
                                  : file.file.born_ns > file.modified_ns;
}

class relocating {
  public:
    relocating(std::span<const known_position> known, std::span<const seen_file> files,
               content& bytes)
        : known_(known), files_(files), bytes_(bytes), all_(known, files), taken_(files.size()) {
        for (std::size_t each = 0; each < files.size(); ++each)
            by_path_.emplace(files[each].path, each);
    }

    std::vector<relocation> run(const directory_births& directories) {
        std::vector<std::size_t> missing;
        std::set<std::string> unmoved_directories;
        for (std::size_t each = 0; each < known_.size(); ++each) {
            const auto& at = known_[each].at;
            if (at.gone) continue;
            if (const auto file = own_file(at); file != nobody) {
                taken_[file] = true;
                unmoved_directories.insert(directory_of(at.path));
            } else {
                missing.push_back(each);
            }
        }
        // Longer positions choose first, because a bare header fits every file of its log.
        std::ranges::sort(missing, std::greater(), [&](std::size_t each) {
            return std::pair(known_[each].at.offset, each);
        });
        std::vector<relocation> out;
        for (const auto each : missing) {
            const auto& at = known_[each].at;
            const auto directory = directories.find(directory_of(at.path));
            const bool may_have_moved =
                directory != directories.end() && !unmoved_directories.contains(directory->first);
            const auto file =
                copy_of(at, may_have_moved ? std::optional(directory->second) : std::nullopt);
            if (file == nobody) continue;
            taken_[file] = true;
            out.push_back({each, file, has_kept_time(at, files_[file])});
        }
        return out;
    }

  private:
    // Without birth times, a moved file may have got the inode number of another one.
    std::size_t own_file(const position& at) {
        const auto file = all_.file_of(at.file);
        if (file == nobody || (at.file.born_ns != 0 && files_[file].file.born_ns != 0)) return file;
        return bytes_.compare(at, files_[file]) == likeness::continues ? file : nobody;
    }

    // The log may have been rotated between the last read and the move.
    std::size_t copy_of(const position& at, std::optional<std::int64_t> directory_born_ns) {
        auto candidates = all_.of(at.log).files;
        if (const auto named = by_path_.find(at.path); named != by_path_.end())
            candidates.push_back(named->second);
        std::erase_if(candidates, [&](std::size_t each) {
            const auto& file = files_[each];
            if (taken_[each] || file.as != at.as) return true;
            // A file that was written in the position's own directory is a new one.
            const bool is_moved = directory_born_ns &&
                                  (*directory_born_ns > std::max(at.file.born_ns, at.modified_ns) ||
                                   file.file.born_ns > file.modified_ns);
            if (file.path == at.path) return !is_moved && !has_kept_time(at, file);
            if (file.current || at.offset == 0) return true;
            return !has_kept_time(at, file) && !(is_moved && file.modified_ns >= at.modified_ns);
        });
        std::ranges::sort(candidates, {}, [&](std::size_t each) {
            const auto& file = files_[each];
            return std::tuple(!has_kept_time(at, file), file.path != at.path, file.modified_ns,
                              each);
        });
        const auto found = std::ranges::find_if(candidates, [&](std::size_t each) {
            return at.offset == 0 || bytes_.compare(at, files_[each]) == likeness::continues;
        });
        return found == candidates.end() ? nobody : *found;
    }

    std::span<const known_position> known_;
    std::span<const seen_file> files_;
    content& bytes_;
    generations all_;
    std::map<std::string_view, std::size_t> by_path_;
    std::vector<bool> taken_;
};

}  // namespace

std::vector<relocation> find_relocated(std::span<const known_position> known,
                                       std::span<const seen_file> files, content& bytes,
                                       const directory_births& directories) {
    return relocating(known, files, bytes).run(directories);
}

}  // namespace weir::connectors::file
