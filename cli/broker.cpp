// weir broker: runs a standalone broker, configured by an optional file and KAFKA_* variables.
#include <fmt/format.h>

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include "base/log.hpp"
#include "base/memory.hpp"
#include "broker/server/node.hpp"
#include "broker/server/node_security.hpp"
#include "cli/broker.hpp"
#include "cli/config_files.hpp"
#include "cli/fetch_url.hpp"
#include "cli/process.hpp"
#include "cli/run_signals.hpp"
#include "config/external_settings.hpp"

extern char** environ;

namespace weir::cli {
namespace {

// The file may be a pipe, as in `weir broker <(envsubst < server.properties)`.
bool read_file(const std::string& path, config::settings& into) {
    std::ifstream in(path, std::ios::binary);
    in.peek();  // a directory can be opened, but not read
    if (in.fail()) {
        fmt::print(stderr, "{}: cannot be read: {}\n", path, std::strerror(errno));
        return false;
    }
    std::ostringstream text;
    text << in.rdbuf();
    if (path.ends_with(".toml")) {
        const auto sources = secret_sources(std::filesystem::path(path).parent_path().string());
        config::read_toml(text.str(), path, into, &sources);
    } else {
        config::read_properties(text.str(), path, into);
    }
    return true;
}

config::broker_config complete(config::settings& written) {
    config::read_environment(environ, written);
    config::resolve_external(written, secret_sources(""));
    return config::make_broker_config(written);
}

std::expected<void, std::string> reload(broker::node& node, const arguments& given) {
    config::settings written;
    std::error_code error;
    // A pipe is empty by now, or would block.
    if (!given.empty() &&
        (!std::filesystem::is_regular_file(given[0], error) || !read_file(given[0], written))) {
        return std::unexpected(given[0] + " cannot be read again");
    }
    const auto config = complete(written);
    for (const auto& each : written.warnings)
        base::log_warn("reload: {}", each.text());
    for (const auto& each : written.errors)
        base::log_error("reload: {}", each.text());
    if (!written.errors.empty()) return std::unexpected("the settings have errors");
    return node.reload_users(config);
}

}  // namespace

int run_broker(const arguments& given) {
    if (given.size() > 1 || (given.size() == 1 && given[0].starts_with("-"))) {
        fmt::print(stderr, "usage: weir broker [server.properties|FILE.toml]\n");
        return exit_usage;
    }
    config::settings written;
    if (!given.empty() && !read_file(given[0], written)) return exit_usage;
    auto config = complete(written);
    if (written.errors.empty()) written.errors = broker::server::security_errors(config);
    for (const auto& each : written.warnings)
        fmt::print(stderr, "warning: {}\n", each.text());
    for (const auto& each : written.errors)
        fmt::print(stderr, "error: {}\n", each.text());
    if (!written.errors.empty()) return exit_usage;
    configure_logging(config.log_level, config.log_json);

    base::keep_memory_small();
    log_fatal_exceptions();
    raise_descriptor_limit();
    run_signals signals(block_signals());
    const bool has_toml = !given.empty() && given[0].ends_with(".toml");
    auto node = broker::node::start(
        std::move(config), {.on_ready = {},
                            .program = given.empty() ? "weir broker" : "weir broker " + given[0],
                            .directory_option = has_toml ? "node.data_dir" : "log.dirs",
                            .is_cancelled = is_stop_pending,
                            .fetch_url_trusting = fetch_url});
    if (!node && is_stop_pending()) return exit_ok;
    if (!node) {
        fmt::print(stderr, "error: {}\n", node.error());
        return exit_failed;
    }
    if ((*node)->port() == 0) {
        base::log_info("ready: this node is only a controller");
    } else {
        base::log_info("ready: clients connect to port {}", (*node)->port());
    }
    while (signals.wait_for_reload()) {
        const auto reloaded = reload(**node, given);
        if (reloaded) {
            base::log_info("reload: done");
        } else {
            base::log_error("reload: refused, nothing has changed: {}", reloaded.error());
        }
    }
    (*node)->stop();
    return exit_ok;
}

}  // namespace weir::cli
