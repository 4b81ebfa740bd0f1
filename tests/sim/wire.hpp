// wire: the simulated network. Connections behave like TCP: the bytes of one arrive in order or not
// at all. Host "n3" is number 3.
#pragma once

#include <map>
#include <set>

#include "broker/io/network.hpp"
#include "tests/sim/world.hpp"

namespace weir::sim {

struct wire_quality {
    io::duration delay_max = 1ms;
    std::uint64_t losses = 0;      // of 1000 writes: retransmitted, so they are much later
    std::uint64_t duplicates = 0;  // of 1000 requests between nodes: repeated on a new connection
};

class wire {
  public:
    struct listener {
        std::function<shard&()> choose_shard;
        // Runs on that shard.
        std::function<void(shard&, std::unique_ptr<io::connection>)> serve;
    };
    class end;

    explicit wire(world& in) : world_(in) {}

    void listen(int host, std::uint16_t port, listener by) {
        listeners_[{host, port}] = std::move(by);
    }
    void stop_listening(int host, std::uint16_t port) { listeners_.erase({host, port}); }
    std::unique_ptr<io::connector> connector_for(shard& of);

    // Nothing that `from` sends to `to` arrives before this time has passed.
    void cut(int from, int to, io::duration time);
    // Resets the connections of a host, each with this chance.
    void reset(int host, std::uint64_t percent);

    wire_quality quality;
    std::uint64_t bytes_between_nodes = 0;

  private:
    class socket;
    class dialer;

    io::time_point arrival(int from, int to);
    void send(end& from, action at_peer);
    std::shared_ptr<end> open(shard& from, int host, std::uint16_t port);
    void repeat_later(const end& from, const base::bytes& request);

    world& world_;
    std::map<std::pair<int, std::uint16_t>, listener> listeners_;
    std::map<std::pair<int, int>, io::time_point> cut_until_;
    std::vector<std::weak_ptr<end>> ends_;
};

}  // namespace weir::sim
