#include "cli/config_files.hpp"

#include <fmt/format.h>

#include <cstdlib>

#include "connect/limits/timed_call.hpp"

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t secret_size_max = 1UL << 20;

// The file may be on a mount that hangs.
std::expected<std::string, std::string> read_secret(const fs::path& path) {
    namespace limits = connect::limits;
    auto read = limits::timed_call("read " + path.string(), limits::call_time_max,
                                   [path] { return read_bounded(path, secret_size_max); });
    if (read) return std::move(*read);
    return std::unexpected("reading the file " + read.error());
}

}  // namespace

weir::config::substitution_sources secret_sources(const std::string& directory) {
    return {
        .environment = [](const std::string& name) -> std::optional<std::string> {
            const char* value = std::getenv(name.c_str());
            return value == nullptr ? std::nullopt : std::optional<std::string>(value);
        },
        .file = [directory](
                    const std::string& path) { return read_secret(fs::path(directory) / path); }};
}

}  // namespace weir::cli
