#include "tests/sim/cluster.hpp"

#include <fmt/ranges.h>

#include "base/log.hpp"

namespace weir::sim {

cluster::cluster(std::uint64_t seed, bool tells_story)
    : world_(seed), wire_(world_), referee_(world_) {
    base::configure_log({.level = base::log_level::off});
    if (tells_story) world_.tell_story();
}

void cluster::start(const layout& shape, const std::string& properties) {
    layout_ = shape;
    std::string voters;
    for (int node = 1; node <= layout_.voters; ++node)
        voters += fmt::format("{}{}@n{}:{}", node > 1 ? "," : "", node, node, controller_port);
    const auto shared = fmt::format(
        "controller.quorum.voters={}\ncontroller.listener.names=CONTROLLER\n"
        "cluster.id=c2ltdWxhdGVkLWNsdXN0ZQ\n"
        "offsets.topic.num.partitions=1\ntransaction.state.log.num.partitions=1\n"
        "log.cleaner.backoff.ms=1000\nlog.cleaner.dedupe.buffer.size=100000\n"
        "log.retention.check.interval.ms=3000\n{}",
        voters, properties);
    world_.say(shared);
    for (int node = 1; node <= layout_.nodes; ++node)
        machines_.emplace_back(world_, wire_, node, shared + own_properties(node)).start();
    world_.after_event = [this](const process& of) {
        if (of.host.number > 0) referee_.inspect(host(of.host.number));
    };
}

std::string cluster::own_properties(int node) {
    std::vector<std::string> roles;
    std::vector<std::string> listeners;
    if (node >= layout_.first_broker) {
        roles.emplace_back("broker");
        listeners.push_back(fmt::format("PLAINTEXT://n{}:{}", node, client_port));
    }
    if (node <= layout_.voters) {
        roles.emplace_back("controller");
        listeners.push_back(fmt::format("CONTROLLER://n{}:{}", node, controller_port));
    }
    return fmt::format("node.id={}\nprocess.roles={}\nlisteners={}\nweir.shards={}\n", node,
                       fmt::join(roles, ","), fmt::join(listeners, ","), world_.chance(30) ? 2 : 1);
}

std::vector<broker::node_id> cluster::brokers() const {
    std::vector<broker::node_id> all;
    for (int node = layout_.first_broker; node <= layout_.nodes; ++node)
        all.emplace_back(node);
    return all;
}

void cluster::idle(io::duration time) {
    world_.run(world_.now() + time, [] { return false; });
}

void cluster::settle(io::time_point limit) {
    for (;; idle(500ms)) {
        std::string trouble;
        for (auto& each : machines_) {
            const auto found = referee_.unsettled(each);
            if (!found.empty()) trouble = fmt::format("n{}: {}", each.host().number, found);
        }
        if (trouble.empty()) return;
        if (world_.now() > limit) give_up("the cluster does not settle: " + trouble);
    }
}

void cluster::give_up(const std::string& why) {
    for (auto& each : machines_)
        referee_.describe(each);
    world_.fail(why);
}

}  // namespace weir::sim
