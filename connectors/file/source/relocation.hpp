// relocation: finds the files of positions after the logs were copied to another place or machine,
// which gives them new inodes and birth times. Pure. It only restores identities; match() decides
// afterwards as if nothing had moved.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/file/source/match.hpp"

namespace weir::connectors::file {

// The pattern of the watch mark that stores the birth time of a moved data directory.
constexpr std::string_view data_directory_mark = "(data directory)";

struct relocation {
    std::size_t known = 0;
    std::size_t file = 0;
    bool has_kept_time = false;  // otherwise it may be a new file that begins alike
};

// The birth times of the logs' directories. Empty unless the data directory has moved.
using directory_births = std::map<std::string, std::int64_t>;

std::vector<relocation> find_relocated(std::span<const known_position> known,
                                       std::span<const seen_file> files, content& bytes,
                                       const directory_births& directories);

}  // namespace weir::connectors::file
