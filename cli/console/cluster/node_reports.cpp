// The report of the nodes, the quorum and the partitions that lack replicas.
#include "cli/console/cluster/reports.hpp"
#include "cli/console/cluster/stop_risks.hpp"

namespace weir::cli::console::cluster {
namespace {

constexpr std::size_t listed_partitions_max = 200;

json node_json(const survey& state, const node_state& node, const topic_rights& rights) {
    auto out = json::object();
    set_figure(out, "id", node.id.value());
    set_text(out, "address", node.address);
    set_text(out, "rack", node.rack);
    set_flag(out, "broker", node.is_broker);
    out.set("voter", state.quorum.is_null() ? json() : json(node.is_voter));
    set_flag(out, "running", node.is_running);
    set_figure(out, "quorum_lag", node.quorum_lag);
    set_figure(out, "leaders", node.leaders);
    set_figure(out, "replicas", node.replicas);
    set_figure(out, "bytes", node.bytes);
    set_figure(out, "free_bytes", node.free_bytes);
    std::vector<std::string> risks;
    if (node.is_running) risks = stop_risks(state, node, rights);
    // An incomplete survey can show a risk, but cannot exclude one.
    const bool is_known = !risks.empty() || (node.is_running && state.problems.empty());
    out.set("may_stop", is_known ? json(risks.empty()) : json());
    out.set("reasons", json::array_of(risks));
    return out;
}

// Returns their number, including those that are not listed.
std::int64_t list_partitions(const survey& state, bool (partition_state::*matches)() const,
                             const topic_rights& rights, json& into) {
    std::int64_t count = 0;
    for (const auto& [name, topic] : state.topics) {
        for (const auto& each : topic.partitions) {
            if (!(each.*matches)()) continue;
            count += 1;
            if (into.items().size() < listed_partitions_max && rights.may_describe(name))
                into.push_back(placement_json(name, each));
        }
    }
    return count;
}

}  // namespace

json nodes_report(const survey& state, const topic_rights& rights) {
    auto nodes = json::array();
    for (const auto& each : state.nodes)
        nodes.push_back(node_json(state, each, rights));
    std::int64_t partitions = 0;
    for (const auto& [name, topic] : state.topics)
        partitions += std::ssize(topic.partitions);
    auto out = json::object();
    set_text(out, "cluster_id", state.cluster_id);
    out.set("nodes", std::move(nodes));
    out.set("quorum", state.quorum);
    set_figure(out, "partition_count", partitions);
    auto list = json::array();
    set_figure(out, "offline", list_partitions(state, &partition_state::is_offline, rights, list));
    set_figure(out, "under_replicated",
               list_partitions(state, &partition_state::is_under_replicated, rights, list));
    out.set("partitions", std::move(list));
    return out;
}

}  // namespace weir::cli::console::cluster
