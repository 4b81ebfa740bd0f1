// The reports of topics and groups, and the parts that all reports share.
#include <algorithm>

#include "cli/console/cluster/reports.hpp"
#include "connect/pipeline/topic_pattern.hpp"

namespace weir::cli::console::cluster {
namespace {

void set_nodes(json& object, const char* name, const std::vector<node_id>& nodes) {
    auto list = json::array();
    for (const auto each : nodes)
        list.push_back(std::int64_t{each.value()});
    object.set(name, std::move(list));
}

json topic_json(const std::string& name, const topic_state& topic, const topic_rights& rights) {
    std::int64_t replication = unknown;
    std::int64_t records = 0;
    std::int64_t bytes = 0;
    std::int64_t under_replicated = 0;
    std::int64_t offline = 0;
    for (const auto& each : topic.partitions) {
        if (replication < 0 || std::ssize(each.replicas) < replication)
            replication = std::ssize(each.replicas);
        add_figure(records, distance(each.start, each.end));
        add_figure(bytes, each.bytes);
        under_replicated += each.is_under_replicated() ? 1 : 0;
        offline += each.is_offline() ? 1 : 0;
    }
    auto out = json::object();
    set_text(out, "name", name);
    set_flag(out, "internal", connect::pipeline::is_internal_topic(name));
    set_flag(out, "readable", rights.may_read(name).has_value());
    set_figure(out, "partition_count", std::ssize(topic.partitions));
    set_figure(out, "replication", replication);
    set_figure(out, "records", records);
    set_figure(out, "bytes", bytes);
    set_figure(out, "under_replicated", under_replicated);
    set_figure(out, "offline", offline);
    return out;
}

json group_json(const group_state& group, const topic_rights& rights) {
    auto topics = json::array();
    std::string_view previous;  // a topic's committed offsets are adjacent
    std::int64_t lag = 0;
    for (const auto& each : group.positions) {
        if (each.committed < 0 || !rights.may_describe(each.topic)) continue;
        if (each.topic != previous) topics.push_back(each.topic);
        previous = each.topic;
        add_figure(lag, distance(each.committed, each.end));
    }
    auto out = json::object();
    out.set("name", group.name);
    set_text(out, "state", group.state);
    out.set("topics", std::move(topics));
    set_figure(out, "lag", previous.empty() ? unknown : lag);
    return out;
}

void set_groups(json& object, const survey& state, const topic_rights& rights) {
    // Two nodes may list a group while it moves.
    std::map<std::string, std::size_t> places;
    for (std::size_t at = 0; at < state.groups.size(); ++at)
        places[state.groups[at].name] = at;
    auto list = json::array();
    for (const auto& [name, at] : places) {
        if (state.about == subject::topic && state.groups[at].positions.empty()) continue;
        if (rights.may_describe_group(name)) list.push_back(group_json(state.groups[at], rights));
    }
    object.set("groups", std::move(list));
}

}  // namespace

json topics_report(const survey& state, const topic_rights& rights) {
    auto list = json::array();
    for (const auto& [name, topic] : state.topics) {
        if (rights.may_describe(name)) list.push_back(topic_json(name, topic, rights));
    }
    auto out = json::object();
    out.set("topics", std::move(list));
    return out;
}

json topic_report(const survey& state, const topic_rights& rights) {
    if (state.topics.empty()) return {};
    const auto& [name, topic] = *state.topics.begin();
    auto partitions = json::array();
    for (const auto& each : topic.partitions) {
        auto item = placement_json(name, each);
        set_figure(item, "start", each.start);
        set_figure(item, "end", each.end);
        set_figure(item, "bytes", each.bytes);
        partitions.push_back(std::move(item));
    }
    auto out = topic_json(name, topic, rights);
    out.set("partitions", std::move(partitions));
    out.set("settings", rights.may_describe_configs(name) ? state.settings : json::array());
    set_groups(out, state, rights);
    return out;
}

json groups_report(const survey& state, const topic_rights& rights) {
    auto out = json::object();
    set_groups(out, state, rights);
    return out;
}

json group_report(const survey& state, const topic_rights& rights) {
    if (state.groups.empty()) return {};
    const auto& group = state.groups.front();
    auto offsets = json::array();
    for (const auto& each : group.positions) {
        if (!rights.may_describe(each.topic)) continue;
        auto item = json::object();
        set_text(item, "topic", each.topic);
        set_figure(item, "partition", each.partition);
        set_figure(item, "committed", each.committed);
        set_figure(item, "end", each.end);
        set_figure(item, "lag", distance(each.committed, each.end));
        set_text(item, "member", each.member);
        offsets.push_back(std::move(item));
    }
    auto out = group_json(group, rights);
    set_figure(out, "coordinator", group.coordinator.value());
    out.set("members", state.members);
    out.set("offsets", std::move(offsets));
    return out;
}

json placement_json(std::string_view topic, const partition_state& partition) {
    auto out = json::object();
    set_text(out, "topic", topic);
    set_figure(out, "partition", partition.index);
    set_figure(out, "leader", partition.leader.value());
    set_nodes(out, "replicas", partition.replicas);
    set_nodes(out, "in_sync", partition.in_sync);
    return out;
}

void add_figure(std::int64_t& sum, std::int64_t figure) {
    if (sum < 0 || figure < 0 || __builtin_add_overflow(sum, figure, &sum)) sum = unknown;
}

std::int64_t distance(std::int64_t from, std::int64_t to) {
    return from < 0 || to < 0 ? unknown : std::max<std::int64_t>(to - from, 0);
}

void set_figure(json& object, const char* name, std::int64_t figure) {
    object.set(name, figure < 0 ? json() : json(figure));
}

void set_text(json& object, const char* name, std::string_view text) {
    object.set(name, text.empty() ? json() : json(text));
}

void set_flag(json& object, const char* name, bool flag) {
    object.set(name, flag);
}

}  // namespace weir::cli::console::cluster
