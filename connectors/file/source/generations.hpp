// generations: the files and the positions of each log, oldest first, what their names say, and
// which of them are as they were left. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "connectors/file/source/age_name.hpp"
#include "connectors/file/source/match.hpp"

namespace weir::connectors::file {

constexpr std::size_t nobody = static_cast<std::size_t>(-1);

struct log_generations {
    std::vector<std::size_t> files;  // with names: the rotated ones, then the current one
    std::vector<std::size_t> positions;
    std::size_t youngest = nobody;  // of the rotated files
    std::size_t current = nobody;
    bool is_rising = false;   // the highest counter is the youngest
    bool is_guessed = false;  // is_rising rests only on which files are compressed
    bool copied = false;      // its files are copied and truncated, not renamed
};

class generations {
  public:
    generations(std::span<const known_position> known, std::span<const seen_file> files);

    const std::map<std::string, log_generations>& logs() const { return logs_; }
    const log_generations& of(const std::string& log) const { return logs_.at(log); }
    // Corrects the direction of a log's counters.
    void reverse(const std::string& log);
    std::size_t file_of(const identity& wanted) const;
    bool has_path(const std::string& path) const { return paths_.contains(path); }

    // The position whose file it is, with the size and the time that were last seen; or nobody.
    std::size_t settled_in(std::size_t file) const { return settled_in_[file]; }
    bool is_settled(std::size_t position) const { return settled_[position]; }
    // Whether the names allow that the position's file is this one now, or was copied to it.
    bool may_be(std::size_t position, std::size_t file) const;
    // A younger position was begun in the same file.
    bool was_begun_again(const position& at) const;
    // A position was in it.
    bool is_known(const seen_file& file) const;
    // The log has a rotated file that no position was in.
    bool has_unknown(const std::string& log) const;

  private:
    void find_direction(log_generations& log) const;
    int rise_of_positions(const log_generations& log) const;
    bool is_beside_original(const seen_file& file) const;
    void sort_files(log_generations& log) const;
    void settle();

    std::span<const known_position> known_;
    std::span<const seen_file> files_;
    std::map<std::string, log_generations> logs_;
    std::unordered_multimap<std::uint64_t, std::size_t> files_by_place_;
    std::unordered_multimap<std::uint64_t, std::size_t> known_by_place_;
    std::unordered_set<std::string> paths_;
    std::vector<bool> settled_;
    std::vector<std::size_t> settled_in_;
    std::vector<age_name> known_names_;
    std::vector<age_name> file_names_;
};

}  // namespace weir::connectors::file
