// broker_watch: notices within milliseconds that the process of a broker has ended. It keeps an
// idle connection to each unfenced broker. When that is reset and a new one fails, the broker is
// gone.
//
// Standby controllers watch too, because the active one may die together with its broker. An
// address that this node never reached proves nothing. Owned by the quorum's shard.
#pragma once

#include <map>

#include "broker/controller/core/metadata_image.hpp"
#include "broker/io/task_group.hpp"
#include "broker/rpc/link.hpp"

namespace weir::broker::controller {

class broker_watch {
  public:
    // `listener` is preferred to a broker's first one. `on_gone` is called for each loss.
    broker_watch(rpc::dialer dialer, node_id self, std::string listener,
                 std::function<void()> on_gone);

    void update(const metadata_image& image);
    // The brokers that are gone, with their epochs. Each is returned once.
    std::vector<std::pair<node_id, std::int64_t>> take_gone();
    io::task<void> stop();

  private:
    struct watched {
        std::int64_t epoch = -1;
        io::endpoint address;
        io::connection* socket = nullptr;
        bool is_gone = false;
        bool is_dropped = false;
    };

    io::task<void> watch(std::shared_ptr<watched> broker);
    void drop(watched& broker);

    rpc::dialer dialer_;
    node_id self_;
    std::string listener_;
    std::function<void()> on_gone_;
    std::map<node_id, std::shared_ptr<watched>> brokers_;
    io::condition dropped_;
    io::task_group tasks_;
};

}  // namespace weir::broker::controller
