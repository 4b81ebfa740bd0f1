// Reads the options that place a node in a cluster.
#include <fmt/format.h>

#include <algorithm>

#include "config/option_values.hpp"

namespace weir::config {
namespace {

constexpr std::string_view voters_option = "controller.quorum.voters";

void read_voters(option_values& from, cluster_config& into) {
    for (const auto& each : split_list(from.text(voters_option))) {
        const auto at = each.find('@');
        const auto id = parse_integer(each.substr(0, at));
        if (at == std::string::npos || !id || *id < 0 || *id > INT32_MAX) {
            from.error(voters_option, fmt::format("'{}' is not ID@host:port", each));
            continue;
        }
        auto address = parse_endpoint(std::string_view(each).substr(at + 1));
        if (!address) {
            from.error(voters_option, address.error());
            continue;
        }
        address->name = controller_listener_names(from).front();
        if (!into.voters.emplace(static_cast<std::int32_t>(*id), std::move(*address)).second) {
            from.error(voters_option, fmt::format("node {} is listed twice", *id));
        }
    }
    constexpr std::string_view servers = "controller.quorum.bootstrap.servers";
    if (into.voters.empty() && split_list(from.text(servers)).size() > 1) {
        from.error(servers,
                   "dynamic quorums are not supported; list the voters as ID@host:port in "
                   "controller.quorum.voters");
    }
}

void read_roles(option_values& from, broker_config& into) {
    auto& cluster = into.cluster;
    const auto roles = split_list(from.text("process.roles"));
    const auto has = [&roles](std::string_view role) {
        return std::ranges::find(roles, role) != roles.end();
    };
    cluster.is_broker = roles.empty() || has("broker");
    const bool only_joins = has("broker") && !has("controller");
    if (cluster.voters.size() == 1 && !into.is_voter() && cluster.is_broker && !only_joins) {
        from.warning(voters_option,
                     fmt::format("node {} is not listed and runs alone; to join that voter, set "
                                 "process.roles=broker",
                                 into.node_id));
        cluster.voters.clear();
    }
    if (into.is_voter()) into.controllers = {cluster.voters.at(into.node_id)};
    if (!into.is_voter() && has("controller") && (!cluster.voters.empty() || !cluster.is_broker)) {
        from.error("process.roles", fmt::format("node {} is a controller, so {} must list it",
                                                into.node_id, voters_option));
    } else if (into.is_voter() && only_joins && into.has_other_voters()) {
        from.error("process.roles",
                   fmt::format("node {} is in {}, so its roles must include controller",
                               into.node_id, voters_option));
    }
    if (cluster.voters.empty()) cluster.voters[into.node_id] = {};
}

// Other nodes connect to these while a cluster moves from one controller listener to another.
void read_further_listeners(option_values& from, const std::vector<listener>& listeners,
                            broker_config& into) {
    for (const auto& name : controller_listener_names(from)) {
        if (std::ranges::count(into.controllers, name, &listener::name) > 0) continue;
        const auto found = std::ranges::find(listeners, name, &listener::name);
        if (found == listeners.end() || found->port == 0) {
            from.warning("controller.listener.names",
                         fmt::format("listener {0} is not opened; add {0}://HOST:PORT with a fixed "
                                     "port to listeners (broker.listen in TOML)",
                                     name));
            continue;
        }
        into.controllers.push_back(*found);
        into.controllers.back().protocol = controller_protocol(from, name);
    }
    const auto& voter = into.controllers.front();
    const auto other = std::ranges::find(into.controllers.begin() + 1, into.controllers.end(),
                                         voter.port, &listener::port);
    const auto first = std::ranges::find(listeners, voter.name, &listener::name);
    if (other == into.controllers.end() || first == listeners.end() || first->port == voter.port)
        return;
    from.warning(voters_option,
                 fmt::format("port {} is that of listener {}, but nodes connect to the first of "
                             "controller.listener.names; list the ports of {}",
                             voter.port, other->name, voter.name));
}

// A voter without a controller listener listens on its address in the list of voters.
void read_controller_listener(option_values& from, broker_config& into) {
    if (into.controllers.empty()) return;
    auto wanted = into.controllers.front();
    const auto listeners =
        parse_listeners(from.text("listeners")).value_or(std::vector<listener>());
    const auto named = std::ranges::find(listeners, wanted.name, &listener::name);
    if (named != listeners.end()) wanted = *named;
    if (wanted.port != 0) {
        wanted.protocol = controller_protocol(from, wanted.name);
        into.controllers.front().protocol = wanted.protocol;
        into.cluster.controller_listener = std::move(wanted);
        read_further_listeners(from, listeners, into);
    } else if (into.has_other_voters() || !into.cluster.is_broker) {
        from.error("listeners", fmt::format("{} needs a fixed port", wanted.name));
    }
}

void read_timers(option_values& from, cluster_config& into) {
    from.number("controller.quorum.election.timeout.ms", into.election_timeout_ms);
    from.number("controller.quorum.fetch.timeout.ms", into.fetch_timeout_ms);
    from.number("controller.quorum.request.timeout.ms", into.request_timeout_ms);
    from.number("controller.quorum.retry.backoff.ms", into.retry_backoff_ms);
    from.number("metadata.log.max.record.bytes.between.snapshots", into.snapshot_bytes);
    from.number("broker.heartbeat.interval.ms", into.heartbeat_interval_ms);
    from.number("broker.session.timeout.ms", into.session_timeout_ms);
    // Whoever has chosen a session timeout wants brokers to survive pauses that long.
    const bool has_own_session =
        from.find("broker.session.timeout.ms") && !from.find("weir.broker.silence.timeout.ms");
    from.number("weir.broker.silence.timeout.ms", into.silence_timeout_ms);
    if (has_own_session) into.silence_timeout_ms = 0;
    from.flag("controlled.shutdown.enable", into.controlled_shutdown_enable);
    from.flag("auto.leader.rebalance.enable", into.auto_leader_rebalance_enable);
    from.number("leader.imbalance.check.interval.seconds", into.leader_check_interval_seconds);
    from.flag("unclean.leader.election.enable", into.unclean_leader_election_enable);
    from.number("replica.lag.time.max.ms", into.replica_lag_time_max_ms);
    from.number("replica.fetch.wait.max.ms", into.replica_fetch_wait_max_ms);
    from.number("replica.fetch.max.bytes", into.replica_fetch_max_bytes);
    from.number("replica.fetch.response.max.bytes", into.replica_fetch_response_max_bytes);
    from.number("replica.fetch.backoff.ms", into.replica_fetch_backoff_ms);
    from.number("replica.socket.timeout.ms", into.replica_socket_timeout_ms);
    from.number("replica.high.watermark.checkpoint.interval.ms",
                into.high_watermark_checkpoint_interval_ms);
    from.number("leader.replication.throttled.rate", into.leader_throttled_rate);
    from.number("follower.replication.throttled.rate", into.follower_throttled_rate);
}

void check_timers(option_values& from, const cluster_config& made) {
    const auto below = [&from](std::string_view name, std::int64_t value, std::string_view other,
                               std::int64_t limit) {
        if (value > 0 && value < limit) return;
        from.error(name, fmt::format("must be positive and less than {} ({})", other, limit));
    };
    below("broker.heartbeat.interval.ms", made.heartbeat_interval_ms, "broker.session.timeout.ms",
          made.session_timeout_ms);
    below("replica.fetch.wait.max.ms", made.replica_fetch_wait_max_ms, "replica.lag.time.max.ms",
          made.replica_lag_time_max_ms);
    below("replica.fetch.wait.max.ms", made.replica_fetch_wait_max_ms, "replica.socket.timeout.ms",
          made.replica_socket_timeout_ms);
}

void read_selector(option_values& from, cluster_config& into) {
    constexpr std::string_view name = "replica.selector.class";
    const auto selector = from.text(name);
    into.reads_by_rack = selector.ends_with("RackAwareReplicaSelector");
    if (selector.empty() || into.reads_by_rack) return;
    from.warning(name, "has no effect: only RackAwareReplicaSelector is supported");
}

}  // namespace

std::vector<std::string> controller_listener_names(const option_values& from) {
    auto names = split_list(from.text("controller.listener.names"));
    if (names.empty()) names.emplace_back("CONTROLLER");
    return names;
}

void read_cluster(option_values& from, broker_config& into) {
    read_voters(from, into.cluster);
    read_roles(from, into);
    read_controller_listener(from, into);
    read_timers(from, into.cluster);
    read_selector(from, into.cluster);
    into.cluster.inter_broker_listener = inter_broker_listener_name(from);
    if (into.has_other_voters()) check_timers(from, into.cluster);
}

}  // namespace weir::config
