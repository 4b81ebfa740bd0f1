// stage: a cluster that a script drives. Each call runs the simulation until its step is done, and
// ends the run if that takes too long.
#pragma once

#include <source_location>

#include "tests/sim/client.hpp"
#include "tests/sim/cluster.hpp"

namespace weir::sim {

// A node that is down for this long waits for the script to start it.
inline constexpr io::duration until_started = 1h;
inline constexpr target first_log = leader_of(plain_topic);

class stage : public cluster {
  public:
    using place = std::source_location;
    using nodes = std::vector<int>;
    using cluster::cluster;
    using cluster::referee_;
    using cluster::wire_;
    using cluster::world_;

    // By default, node 1 is the controller, and nodes 2 to 4 are the brokers.
    void begin(const std::string& properties = "",
               const layout& shape = {.voters = 1, .first_broker = 2, .nodes = 4});
    client& add_client() { return clients_.emplace_back(*client_host_); }

    void await(std::string_view what, const std::function<bool()>& is_done,
               place at = place::current());
    void run(io::task<void> step, place at = place::current());
    template <class T>
    T run(io::task<T> step, place at = place::current()) {
        std::optional<T> result;
        run(store(std::move(step), result), at);
        return std::move(*result);
    }
    // Starts a step without waiting for it. Returns a test of whether it has ended.
    std::function<bool()> launch(io::task<void> step);
    void expect(bool is_true, std::string_view what, place at = place::current());

    // Creates the topic, and waits until its replicas are ready.
    void create(topic_plan plan, place at = place::current());
    void write(target to, int count, const record& each = {.value = "x"},
               place at = place::current());
    // Moves the partition, and waits until the first replica leads it.
    void move(target log, const nodes& replicas, place at = place::current());

    // These two wait until the controller knows of it.
    void stop(const nodes& brokers, place at = place::current());
    void restart(const nodes& brokers, place at = place::current());
    // All at the same moment.
    void kill(const nodes& brokers);

    // As node 1 knows them.
    const broker::controller::metadata_image& metadata();
    broker::controller::partition_image state_of(target log);
    // 0 stands for any leader, -1 for none.
    void await_leader(target log, int node, place at = place::current());
    void await_isr(target log, const nodes& members, place at = place::current());
    // Starts all nodes, and waits until every replica matches the history.
    void finish();

    client* via = nullptr;

  private:
    template <class T>
    static io::task<void> store(io::task<T> step, std::optional<T>& result) {
        result.emplace(co_await std::move(step));
    }

    std::optional<client_host> client_host_;
    std::optional<io::task_group> tasks_;
    std::deque<client> clients_;
};

}  // namespace weir::sim
