// option_changes: handles requests to change broker options, one at a time. Checks the resulting
// configuration, stores the change in the metadata log and updates the listeners. The node applies
// all other options when the change is published. Owned by the first shard.
#pragma once

#include "broker/api/services.hpp"
#include "broker/server/listener_set.hpp"
#include "config/dynamic_config.hpp"

namespace weir::broker::server {

config::dynamic_values dynamic_values_of(const controller::metadata_image& image, node_id self);

class option_changes {
  public:
    option_changes(io::shard& home, const config::broker_config& startup,
                   controller::controller& controller, listener_set& listeners,
                   base::uuid incarnation)
        : startup_(startup),
          controller_(controller),
          listeners_(listeners),
          incarnation_(incarnation),
          idle_(home) {}

    // Completes when the change is durable and in effect. The code is none on success.
    io::task<controller::failure> apply(api::broker_change wanted);
    // Waits for the change in progress and rejects later ones.
    io::task<void> stop();

  private:
    struct checked_change {
        config::effective_config next;
        bool changes_listeners = false;
        listener_set::entries bound;
    };

    std::expected<checked_change, std::string> check(const api::broker_change& wanted) const;
    io::task<error_code> commit(const api::broker_change& wanted, checked_change& checked);

    const config::broker_config& startup_;
    controller::controller& controller_;
    listener_set& listeners_;
    base::uuid incarnation_;
    bool is_busy_ = false;
    bool is_stopping_ = false;
    io::condition idle_;
};

}  // namespace weir::broker::server
