// store_links: remembers the key stores and trust stores that are set at run time, as links in
// DATA_DIR/stores and DATA_DIR/stores/trusted. No configuration file names them, and a worker in
// this process must keep the connectors created by REST away from them. Links are never removed.
#pragma once

#include <expected>
#include <string>

#include "config/topic_config.hpp"

namespace weir::broker::server {

// Ignores the options that name no store. Blocks.
std::expected<void, std::string> link_stores(const std::string& data_dir,
                                             const config::overrides& options);

}  // namespace weir::broker::server
