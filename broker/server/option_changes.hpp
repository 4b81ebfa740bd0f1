// option_changes: handles requests to change broker options, one at a time. Checks the resulting
// configuration, stores the change in the metadata log and updates the listeners. The node applies
// all other options when the change is published. Owned by the first shard.
#pragma once

#include "broker/server/certificates.hpp"
#include "broker/server/engine.hpp"
#include "broker/server/listener_set.hpp"
#include "config/dynamic_config.hpp"

namespace weir::broker::server {

class option_changes {
  public:
    option_changes(io::shard& home, const config::broker_config& startup, engine& node,
                   listener_set& listeners, certificates& tls)
        : startup_(startup),
          node_(node),
          listeners_(listeners),
          certificates_(tls),
          home_(home),
          idle_(home) {}

    // Completes when the change is durable and in effect. The code is none on success.
    io::task<controller::failure> apply(api::config_update wanted);
    // Makes the users of the startup configuration, which the owner has changed, those of the
    // engine, of the client listeners and of `controllers`. `deriver` computes the SCRAM keys.
    io::task<void> apply_users(const listener_set::entries& controllers,
                               io::blocking_thread& deriver);
    // Waits for the change in progress and rejects later ones.
    io::task<void> stop();

  private:
    struct checked_change {
        config::effective_config next;
        bool changes_listeners = false;
        listener_set::entries bound;
    };

    std::expected<checked_change, std::string> check(const api::config_update& wanted) const;
    io::task<controller::failure> commit(const api::config_update& wanted, checked_change& checked);
    io::task<void> replace_users(network::server& server, const config::security_config& before,
                                 const config::security_config& now, io::blocking_thread& deriver);

    const config::broker_config& startup_;
    engine& node_;
    listener_set& listeners_;
    certificates& certificates_;
    io::shard& home_;
    bool is_busy_ = false;
    bool is_stopping_ = false;
    io::condition idle_;
};

}  // namespace weir::broker::server
