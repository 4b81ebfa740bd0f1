// machine: a host with a disk, on which a supervisor keeps one node running. The node is the real
// engine behind real client connections; only the shards, sockets and the disk are simulated.
#pragma once

#include <map>

#include "broker/server/engine.hpp"
#include "tests/sim/wire.hpp"
#include "tests/support/fault_disk.hpp"

namespace weir::sim {

inline constexpr std::uint16_t client_port = 9092;
inline constexpr std::uint16_t controller_port = 9093;

class machine {
  public:
    // `properties` are as in a server.properties file.
    machine(world& in, wire& network, int number, const std::string& properties);
    ~machine();

    void start();
    // Each starts the node again after `time`. Only a power loss affects a node that is down.
    void stop(io::duration time);
    void kill(io::duration time);
    void lose_power(io::duration time);
    void pause(io::duration time);

    // The files of a running node, as an operator restores them (docs/CLUSTER.md).
    using backup = std::map<std::string, base::bytes>;
    backup back_up() const;
    // Kills the node and starts it after `time` with these files, or with a new disk.
    void replace_disk(const backup& files, io::duration time);

    // Null while no node runs.
    broker::server::engine* engine() const;
    bool is_serving() const;
    const config::broker_config& config() const { return config_; }
    host_state& host() { return host_; }
    test::fault_disk& disk() { return disk_; }

  private:
    class node;

    void end_process(io::duration time);
    void format();

    world& world_;
    wire& wire_;
    host_state host_;
    config::broker_config config_;
    test::fault_disk disk_;
    int boots_ = 1;
    node* running_ = nullptr;
    std::vector<std::unique_ptr<node>> nodes_;  // killed ones cannot be destroyed
};

}  // namespace weir::sim
