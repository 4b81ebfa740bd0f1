#include "broker/server/store_links.hpp"

#include <fmt/format.h>

#include <filesystem>

#include "base/crc32c.hpp"
#include "config/value_types.hpp"

namespace weir::broker::server {

std::expected<void, std::string> link_store(const std::string& data_dir,
                                            option_change_text change) {
    namespace fs = std::filesystem;
    config::credential_files files;
    files.add({change.name, change.value, config::type_of_setting(change.name)});
    files.keys.insert(files.keys.end(), files.trusted.begin(), files.trusted.end());
    std::erase(files.keys, "");
    const auto directory = fs::path(data_dir) / "stores";
    for (const auto& each : files.keys) {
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

}  // namespace weir::broker::server
