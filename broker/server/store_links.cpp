#include "broker/server/store_links.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "base/crc32c.hpp"
#include "config/value_types.hpp"

namespace weir::broker::server {
namespace {

namespace fs = std::filesystem;

std::expected<void, std::string> link_files(const fs::path& directory,
                                            const std::vector<std::string>& files) {
    for (const auto& each : files) {
        if (each.empty()) continue;
        std::error_code error;
        const auto target = fs::absolute(each, error).string();
        const auto link = directory / fmt::format("{:08x}", base::crc32c(base::as_bytes(target)));
        if (!error) fs::create_directories(directory, error);
        if (!error) fs::create_symlink(target, link, error);
        if (error && error != std::errc::file_exists)
            return std::unexpected(
                fmt::format("cannot create {}: {}", link.string(), error.message()));
    }
    return {};
}

}  // namespace

std::expected<void, std::string> link_stores(const std::string& data_dir,
                                             const config::overrides& options) {
    config::credential_files files;
    for (const auto& [name, value] : options)
        files.add({name, value, config::type_of_setting(name)});
    const auto directory = fs::path(data_dir) / "stores";
    if (auto linked = link_files(directory, files.keys); !linked) return linked;
    return link_files(directory / "trusted", files.trusted);
}

}  // namespace weir::broker::server
