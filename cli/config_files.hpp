// config_files: reads configuration files and the secrets that they refer to.
#pragma once

#include <cstdint>
#include <expected>
#include <filesystem>
#include <string>

#include "config/substitution.hpp"

namespace weir::cli {

// The content of a regular file of at most `most` bytes, or why it cannot be read.
std::expected<std::string, std::string> read_bounded(const std::filesystem::path& path,
                                                     std::uintmax_t most);

// Resolves ${env:...} and ${file:...} for a file in `directory`.
weir::config::substitution_sources secret_sources(const std::string& directory);

}  // namespace weir::cli
