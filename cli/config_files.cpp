#include "cli/config_files.hpp"

#include <fmt/format.h>

#include <cstdlib>
#include <fstream>

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

constexpr std::uintmax_t secret_size_max = 1UL << 20;

}  // namespace

std::expected<std::string, std::string> read_bounded(const fs::path& path, std::uintmax_t most) {
    std::error_code error;
    if (!fs::is_regular_file(path, error)) {
        return std::unexpected(error ? error.message() : "not a regular file");
    }
    std::ifstream in(path, std::ios::binary);
    if (!in) return std::unexpected("cannot open the file");
    std::string text(static_cast<std::size_t>(most) + 1, '\0');
    in.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<std::size_t>(in.gcount()));
    if (in.bad()) return std::unexpected("read error");
    if (text.size() > most)
        return std::unexpected(fmt::format("the file is larger than {} bytes", most));
    return text;
}

weir::config::substitution_sources secret_sources(const std::string& directory) {
    return {.environment = [](const std::string& name) -> std::optional<std::string> {
                const char* value = std::getenv(name.c_str());
                return value == nullptr ? std::nullopt : std::optional<std::string>(value);
            },
            .file =
                [directory](const std::string& path) {
                    return read_bounded(fs::path(directory) / path, secret_size_max);
                }};
}

}  // namespace weir::cli
