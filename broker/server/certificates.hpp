// certificates: keeps the TLS contexts of a node up to date with their files and with the options
// that are changed at run time, and reports certificates and authorities whose dates keep clients
// out. Owned by the first shard.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/metrics.hpp"
#include "base/tls/context.hpp"
#include "base/tls/validity.hpp"
#include "broker/io/blocking.hpp"
#include "broker/io/task_group.hpp"
#include "config/broker_config.hpp"
#include "config/dynamic_config.hpp"
#include "config/security_config.hpp"

namespace weir::broker::server {

class certificates {
  public:
    enum class side : std::uint8_t { server, client, jwks_client };
    struct entry {
        std::string listener;
        std::weak_ptr<base::tls::context> context;
        side use = side::server;
        std::int64_t next_warning_ms = 0;  // 0: the certificate has not been reviewed yet
    };

    // `context` serves the listener, or connects to it on other nodes.
    void add(const std::string& listener, const std::shared_ptr<base::tls::context>& context);
    // `context` has the authorities for the server of the listener's JWKS.
    void add_for_jwks(const std::string& listener,
                      const std::shared_ptr<base::tls::context>& context);
    // The listener was closed at run time.
    void remove(std::string_view listener);
    // Watches the files while there are contexts.
    void start(io::shard& home, const config::broker_config& startup);
    io::task<void> stop();

    // Returns why the stores that `next` names cannot replace the ones in use. Like apply(), it
    // reads the files on the shard, because such changes are rare.
    std::optional<std::string> check(const config::broker_config& next,
                                     const config::dynamic_change& change) const;
    void apply(const config::broker_config& next);

    // A line for each listener that no new client can use, or on which this node cannot reach the
    // others, because of a certificate's dates.
    std::string trouble() const;
    // The certificates that are near their end, or past it.
    std::vector<std::string> notices() const;
    // When each listener's own certificate expires, and when every certificate in use does.
    std::vector<base::metric_sample> own_expiry() const;
    std::vector<base::metric_sample> chain_expiry() const;

  private:
    struct watcher {
        explicit watcher(io::shard& on) : home(on), stopping(on), tasks(on) {}

        io::shard& home;
        io::condition stopping;
        io::task_group tasks;
        bool is_stopping = false;
    };

    void insert(entry added);
    // True for one entry of each listener, because both its sides use the same stores.
    bool is_reported(const entry& watched) const;
    std::string trouble_of(const std::string& listener, std::int64_t now_ms) const;
    void start_watching();
    io::task<void> watch();
    void review(entry& watched, const base::tls::context& context);
    std::string_view advertised_host(std::string_view listener) const;
    std::shared_ptr<base::tls::context> find(std::string_view listener, side use) const;
    std::string check_listener(const config::listener_config& wanted,
                               const config::broker_config& next) const;

    std::vector<entry> entries_;
    std::vector<config::listener> advertised_;
    bool has_peers_ = false;
    std::unique_ptr<watcher> watcher_;
};

}  // namespace weir::broker::server
