// cluster: the machines of one run, with their network and their referee.
#pragma once

#include "tests/sim/referee.hpp"

namespace weir::sim {

// Nodes are numbered from 1. The first ones are the controllers.
struct layout {
    int voters = 3;
    int first_broker = 1;
    int nodes = 3;
};

class cluster {
  public:
    cluster(std::uint64_t seed, bool tells_story);

    // `properties` are those of all nodes, as in a server.properties file.
    void start(const layout& shape, const std::string& properties);
    std::vector<broker::node_id> brokers() const;
    machine& host(int number) { return machines_.at(static_cast<std::size_t>(number - 1)); }
    std::deque<machine>& machines() { return machines_; }
    void idle(io::duration time);
    // Ends the run unless every replica has caught up by then and matches the history.
    void settle(io::time_point limit);
    // Ends the run, and adds the state of all replicas to the story.
    [[noreturn]] void give_up(const std::string& why);

  protected:
    world world_;
    wire wire_;
    referee referee_;
    layout layout_;

  private:
    std::string own_properties(int node);

    std::deque<machine> machines_;
};

}  // namespace weir::sim
