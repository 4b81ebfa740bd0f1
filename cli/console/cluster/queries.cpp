#include "cli/console/cluster/queries.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/numbers.hpp"
#include "cli/admin/cluster_queries.hpp"
#include "cli/admin/group_queries.hpp"
#include "cli/admin/node_queries.hpp"
#include "cli/console/cluster/reports.hpp"

namespace weir::cli::console::cluster {
namespace {

using broker::error_code;
using numbers_by_partition = std::map<topic_partition, std::int64_t>;

constexpr std::size_t problems_max = 10;
constexpr std::int64_t voter_silence_ms_max = 2000;  // as controller.quorum.fetch.timeout.ms
constexpr std::int8_t set_by_topic = 1;              // Kafka's DYNAMIC_TOPIC_CONFIG

void add_problem(survey& into, const std::string& text) {
    if (into.problems.size() < problems_max && std::ranges::count(into.problems, text) == 0)
        into.problems.push_back(text);
}

void note_missing(survey& into, std::string_view figures, const tool_error& error,
                  node_id node = broker::no_node) {
    const auto place = node == broker::no_node ? "" : fmt::format(" on node {}", node.value());
    add_problem(into, fmt::format("Cannot read {}{}: {}", figures, place,
                                  error.message.empty() ? error.exception : error.message));
}

node_state& find_or_add_node(survey& state, node_id id) {
    const auto at = std::ranges::lower_bound(state.nodes, id, {}, &node_state::id);
    return at != state.nodes.end() && at->id == id ? *at : *state.nodes.insert(at, {.id = id});
}

partition_state* find_partition(survey& state, const std::string& topic, std::int32_t index) {
    const auto found = state.topics.find(topic);
    if (found == state.topics.end()) return nullptr;
    auto& all = found->second.partitions;
    return index >= 0 && index < std::ssize(all) ? &all[static_cast<std::size_t>(index)] : nullptr;
}

bool read_metadata(admin_client& client, survey& into) {
    const auto view = client.cluster();
    auto topics = view ? describe_all_topics(client) : std::unexpected(view.error());
    if (!topics) {
        into.failure = topics.error().message;
        return false;
    }
    into.cluster_id = view->cluster_id;
    for (const auto& each : view->nodes) {
        auto& node = find_or_add_node(into, each.id);
        node.address = each.host.contains(':') ? fmt::format("[{}]:{}", each.host, each.port)
                                               : fmt::format("{}:{}", each.host, each.port);
        if (each.rack) node.rack = *each.rack;
        node.is_broker = node.is_running = true;
    }
    for (auto& topic : *topics) {
        if (into.about == subject::topic && topic.name != into.name) continue;
        auto& partitions = into.topics[topic.name].partitions;
        for (auto& each : topic.partitions) {
            // Metadata omits brokers that are down, but still lists their replicas.
            for (const auto id : each.replicas) {
                auto& node = find_or_add_node(into, id);
                node.is_broker = true;
                node.replicas += 1;
                node.leaders += id == each.leader ? 1 : 0;
            }
            partitions.push_back(
                {each.index, each.leader, std::move(each.replicas), std::move(each.isr)});
        }
    }
    return true;
}

void read_sizes(admin_client& client, node_state& node, survey& into) {
    const auto reply = ask_log_dirs(client, node.id);
    if (!reply) return note_missing(into, "the sizes", reply.error(), node.id);
    node.bytes = 0;
    for (const auto& directory : reply->results) {
        if (directory.error_code != error_code::none)
            note_missing(into, "a log directory", error_of(directory.error_code), node.id);
        // Directories may share a disk, so the fullest one counts.
        if (node.free_bytes < 0 || directory.usable_bytes < node.free_bytes)
            node.free_bytes = directory.usable_bytes;
        for (const auto& topic : directory.topics) {
            for (const auto& log : topic.partitions) {
                add_figure(node.bytes, log.partition_size);
                auto* partition = find_partition(into, topic.name, log.partition_index.value());
                if (partition && partition->leader == node.id && !log.is_future_key)
                    partition->bytes = log.partition_size;
                if (partition || into.about != subject::nodes) continue;
                add_problem(into,
                            "Some partitions are not listed: they are being created or deleted, "
                            "or the worker's login may not describe their topics.");
            }
        }
    }
}

void read_groups(admin_client& client, node_id node, survey& into) {
    auto listed = list_consumer_groups(client, {.coordinator = node});
    if (!listed) return note_missing(into, "the groups", listed.error(), node);
    if (into.about == subject::group)
        std::erase_if(*listed, [&into](const auto& each) { return each.id != into.name; });
    if (listed->empty()) return;
    std::map<std::string, std::size_t> places;
    for (const auto& each : *listed) {
        places[each.id] = into.groups.size();
        into.groups.push_back({each.id, each.state, node});
    }
    const auto reply = fetch_offsets(client, node, *listed);
    if (!reply) return note_missing(into, "the committed offsets", reply.error(), node);
    for (const auto& group : reply->groups) {
        if (group.error_code != error_code::none)
            note_missing(into, "the committed offsets", error_of(group.error_code), node);
        const auto place = places.find(group.group_id);
        if (place == places.end()) continue;
        for (const auto& topic : group.topics) {
            if (!into.topics.contains(topic.name)) continue;
            for (const auto& each : topic.partitions) {
                into.groups[place->second].positions.push_back(
                    {topic.name, each.partition_index.value(), each.committed_offset.value()});
            }
        }
    }
}

void read_members(admin_client& client, group_state& group, survey& into) {
    into.members = json::array();
    const auto reply = describe_group(client, group.name);
    if (!reply) return note_missing(into, "the members", reply.error());
    numbers_by_partition places;  // counted from 1
    std::int64_t count = 0;
    for (const auto& each : group.positions)
        places[{each.topic, each.partition}] = ++count;
    for (const auto& member : reply->members) {
        auto item = json::object();
        set_text(item, "id", member.id);
        set_text(item, "client_id", member.client_id);
        set_text(item, "host", member.host);
        set_figure(item, "partition_count", std::ssize(member.assignment));
        into.members.push_back(std::move(item));
        for (const auto& each : member.assignment) {
            // A client writes the assignment, so it may name anything.
            if (!find_partition(into, each.topic, each.partition)) continue;
            auto& place = places[{each.topic, each.partition}];
            if (place == 0) {
                group.positions.push_back({each.topic, each.partition});
                place = ++count;
            }
            group.positions[static_cast<std::size_t>(place - 1)].member = member.id;
        }
    }
}

void read_offsets(admin_client& client, std::int64_t timestamp, survey& into) {
    numbers_by_partition wanted;
    const auto want = [&](const std::string& topic, const partition_state* partition) {
        if (partition == nullptr) return;
        // Asking for it would wait for a leader.
        if (partition->is_offline())
            return add_problem(into, "The offsets of offline partitions are unknown.");
        wanted[{topic, partition->index}] = timestamp;
    };
    if (into.about == subject::topics || into.about == subject::topic) {
        for (const auto& [name, topic] : into.topics) {
            for (const auto& each : topic.partitions)
                want(name, &each);
        }
    }
    for (const auto& group : into.groups) {
        for (const auto& each : group.positions)
            want(each.topic, find_partition(into, each.topic, each.partition));
    }
    for (const auto& [which, offset] : list_offsets(client, wanted)) {
        auto* partition = find_partition(into, which.topic, which.partition);
        if (!offset) note_missing(into, "some offsets", offset.error());
        if (!offset || !partition) continue;
        (timestamp == latest_offset ? partition->end : partition->start) = *offset;
    }
    for (auto& group : into.groups) {
        for (auto& each : group.positions) {
            if (const auto* partition = find_partition(into, each.topic, each.partition))
                each.end = partition->end;
        }
    }
}

// All settings of the one topic, or min.insync.replicas of every topic.
void read_settings(admin_client& client, survey& into) {
    const bool wants_all = into.about == subject::topic;
    into.settings = json::array();
    std::vector<config_resource> wanted;
    wanted.reserve(into.topics.size());
    for (const auto& [name, topic] : into.topics)
        wanted.push_back({.name = name, .key = wants_all ? "" : "min.insync.replicas"});
    const auto reply = describe_configs(client, wanted);
    if (!reply) return note_missing(into, "topic settings", reply.error());
    for (const auto& topic : *reply) {
        for (const auto& each : topic.configs) {
            if (each.name == "min.insync.replicas" && each.value) {
                into.topics[topic.resource_name].in_sync_min =
                    base::parse_number<std::int64_t>(*each.value).value_or(unknown);
            }
            if (!wants_all) continue;
            auto item = json::object();
            set_text(item, "name", each.name);
            item.set("value", each.value && !each.is_sensitive ? json(*each.value) : json());
            set_flag(item, "default", each.config_source != set_by_topic);
            into.settings.push_back(std::move(item));
        }
    }
}

void read_quorum(admin_client& client, survey& into) {
    const auto reply = ask_quorum(client);
    if (!reply) return note_missing(into, "the quorum", reply.error());
    const auto& state = reply->state;
    into.quorum = json::object();
    set_figure(into.quorum, "leader", state.leader_id.value());
    set_figure(into.quorum, "epoch", state.leader_epoch.value());
    set_figure(into.quorum, "high_watermark", state.high_watermark.value());
    std::int64_t now_ms = 0;  // on the leader's clock
    for (const auto& each : state.current_voters)
        now_ms = std::max(now_ms, each.last_fetch_timestamp);
    const auto recent_ms = now_ms - voter_silence_ms_max;
    for (const auto& each : state.current_voters) {
        auto& node = find_or_add_node(into, each.replica_id);
        node.is_voter = true;
        if (!node.is_broker) node.is_running = each.last_fetch_timestamp >= recent_ms;
        node.follows_quorum = node.is_running && each.last_caught_up_timestamp >= recent_ms;
        node.quorum_lag = distance(each.log_end_offset.value(), state.high_watermark.value());
    }
}

}  // namespace

void take_survey(admin_client& client, survey& into) {
    using enum subject;
    if (!read_metadata(client, into)) return;
    if (into.about == topic && into.topics.empty()) return;
    const bool is_about_groups = into.about == groups || into.about == group;
    for (auto& node : into.nodes) {
        if (!node.is_running) continue;
        if (!is_about_groups) read_sizes(client, node, into);
        if (is_about_groups || into.about == topic) read_groups(client, node.id, into);
        node.is_running = !client.is_silent(node.id);
    }
    if (into.about == nodes) {
        if (into.nodes.size() > 1) read_settings(client, into);
        return read_quorum(client, into);
    }
    const auto stored = into.topics.find("__consumer_offsets");
    if (is_about_groups && stored != into.topics.end() &&
        std::ranges::any_of(stored->second.partitions, &partition_state::is_offline))
        add_problem(into, "Groups may be missing, because their coordinator is down.");
    if (into.about == topic) read_settings(client, into);
    if (into.about == group && !into.groups.empty()) read_members(client, into.groups[0], into);
    if (!is_about_groups) read_offsets(client, earliest_offset, into);
    read_offsets(client, latest_offset, into);
}

}  // namespace weir::cli::console::cluster
