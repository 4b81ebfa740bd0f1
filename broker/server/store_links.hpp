// store_links: remembers the key stores and trust stores that are set at run time, as links in
// DATA_DIR/stores. No configuration file names them, and a worker in this process must keep the
// connectors created by REST away from them. The links are never removed.
#pragma once

#include <expected>
#include <string>
#include <string_view>

namespace weir::broker::server {

struct option_change_text {
    std::string_view name;
    std::string_view value;
};

// Does nothing for another option. Blocks.
std::expected<void, std::string> link_store(const std::string& data_dir, option_change_text change);

}  // namespace weir::broker::server
