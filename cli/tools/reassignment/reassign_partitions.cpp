// kafka-reassign-partitions: proposes, starts, follows and cancels moves of replicas.

#include "base/text/lists.hpp"
#include "broker/controller/core/placement.hpp"
#include "cli/admin/input_file.hpp"
#include "cli/tools/connection.hpp"
#include "cli/tools/join.hpp"
#include "cli/tools/options.hpp"
#include "cli/tools/reassignment/reassignment_calls.hpp"
#include "config/option_values.hpp"

namespace weir::cli::tools::reassign_partitions_tool {
namespace {

using broker::node_id;

constexpr option reassign_options[] = {
    {"additional", "Start although reassignments are running, or change their throttle."},
    {"bootstrap-controller", "The controllers to connect to first, for --list and --cancel.",
     takes::value, "String", "host:port"},
    {"bootstrap-server", "The brokers to connect to first.", takes::value, "String", "host:port"},
    {"broker-list", "With --generate: the brokers to use, such as 1,2,3.", takes::value, "String",
     "brokerlist"},
    {"cancel", "Cancel the reassignments of the file."},
    {"command-config", "A properties file for the client.", takes::value, "String", "Config file"},
    {"disable-rack-aware", "With --generate: ignore the racks."},
    {"disallow-replication-factor-change", "Refuse to change the number of replicas."},
    {"execute", "Start the reassignments of the file."},
    {"generate", "Print a proposal; change nothing."},
    help_option,
    {"list", "List the running reassignments."},
    {"preserve-throttles", "With --verify and --cancel: keep the throttles."},
    {"reassignment-json-file",
     R"(A file such as {"partitions": [{"topic": "foo", "partition": 1, "replicas": [1,2,3]}]})",
     takes::value, "String", "json file path"},
    {"throttle", "With --execute: the bytes per second that each broker may copy.", takes::value,
     "Long", "throttle"},
    {"timeout", "Accepted for Kafka's scripts; nothing here waits for it.", takes::value, "Long",
     "timeout"},
    {"topics-to-move-json-file",
     R"(With --generate: a file such as {"topics": [{"topic": "foo"}]})", takes::value, "String",
     "json file path"},
    {"verify", "Report the progress of the file's reassignments, and end the throttles after it."},
    version_option,
};

// Printed without a class name.
std::unexpected<tool_error> terse(std::string message) {
    return std::unexpected(tool_error{.exception = "", .message = std::move(message)});
}

std::unexpected<tool_error> refusal(std::string message) {
    return std::unexpected(
        tool_error{.exception = "org.apache.kafka.tools.AdminCommandFailedException",
                   .message = std::move(message)});
}

const char* plural(const auto& items) {
    return items.size() == 1 ? "" : "s";
}

template <class T>
tool_result<T> read_json(const command_line& line, std::string_view option,
                         tool_result<T> (*parse)(std::string_view)) {
    const auto text = read_input_file(line.value_or(option, ""));
    if (!text) return std::unexpected(text.error());
    return parse(*text);
}

struct targets {
    std::vector<assignment> listed;
    replica_map replicas;
    std::set<std::string> topics;
    std::set<node_id> brokers;
};

tool_result<targets> read_targets(const command_line& line) {
    auto listed = read_json(line, "reassignment-json-file", parse_assignment_json);
    if (!listed) return std::unexpected(listed.error());
    targets made{.listed = std::move(*listed)};
    for (const auto& [which, replicas, dirs] : made.listed) {
        if (replicas.empty()) return refusal("Partition replica list cannot be empty");
        if (!made.replicas.emplace(which, replicas).second) {
            return refusal("Partition reassignment contains duplicate topic partitions: " +
                           to_text(which));
        }
        if (std::set(replicas.begin(), replicas.end()).size() < replicas.size()) {
            return refusal("Partition replica lists may not contain duplicate entries: " +
                           to_text(which));
        }
        made.topics.insert(which.topic);
        made.brokers.insert(replicas.begin(), replicas.end());
    }
    if (made.listed.empty()) return refusal("Partition reassignment list cannot be empty");
    return made;
}

std::string names_of(const replica_map& partitions) {
    return base::join(partitions, ",", [](const auto& each) { return to_text(each.first); });
}

tool_result<void> end_throttles(admin_client& client, const command_line& line, targets of) {
    if (line.has("preserve-throttles")) return {};
    const auto cluster = client.cluster();
    if (!cluster) return std::unexpected(cluster.error());
    for (const auto id : of.brokers) {
        if (std::ranges::count(cluster->nodes, id, &cluster_node::id) > 0) continue;
        complain(
            fmt::format("Warning: the throttles on broker {} are not cleared, because it is not "
                        "running. Repeat "
                        "this command with --verify when it is back.",
                        id));
    }
    for (const auto& each : cluster->nodes)
        of.brokers.insert(each.id);
    fmt::print("Clearing broker-level throttles on broker{} {}\n", plural(of.brokers),
               tools::join(of.brokers, ","));
    fmt::print("Clearing topic-level throttles on topic{} {}\n", plural(of.topics),
               join(of.topics, ","));
    return clear_throttles(client, of.brokers, of.topics);
}

// The present state of the partitions in the file, if the file can be carried out.
tool_result<std::vector<assignment>> check_targets(admin_client& client, const targets& wanted,
                                                   const replica_map& current) {
    const auto cluster = client.cluster();
    if (!cluster) return std::unexpected(cluster.error());
    for (const auto id : wanted.brokers) {
        if (std::ranges::count(cluster->nodes, id, &cluster_node::id) > 0) continue;
        return refusal(fmt::format("Unknown broker id {}", id));
    }
    replica_map affected;
    for (const auto& [which, replicas] : wanted.replicas) {
        if (!current.contains(which)) return refusal("Unable to find partition: " + to_text(which));
        affected[which] = current.at(which);
    }
    return with_log_dirs(client, affected);
}

tool_result<void> execute(admin_client& client, const command_line& line) {
    const auto wanted = read_targets(line);
    if (!wanted) return std::unexpected(wanted.error());
    const auto running = list_reassignments(client);
    if (!running) return std::unexpected(running.error());
    if (!running->empty() && !line.has("additional")) {
        return terse(
            "Cannot execute because there is an existing partition assignment.  Use --additional "
            "to override this and create a new partition assignment in addition to the existing "
            "one. The --additional flag can also be used to change the throttle by resubmitting "
            "the current reassignment.");
    }
    const auto current = replicas_of(client, wanted->topics);
    if (!current) return std::unexpected(current.error());
    const auto before = check_targets(client, *wanted, *current);
    if (!before) return std::unexpected(before.error());
    fmt::print(
        "Current partition replica assignment\n\n{}\n\nSave this to use as the "
        "--reassignment-json-file option during rollback\n",
        assignment_json(*before));
    if (const auto rate = line.number("throttle").value_or(-1); rate >= 0) {
        fmt::print(
            "Warning: You must run --verify periodically, until the reassignment completes, to "
            "ensure the throttle is removed.\n");
        auto set = set_throttles(client, *running, *current, wanted->replicas, rate);
        if (!set) return set;
        fmt::print("The inter-broker throttle limit was set to {} B/s\n", rate);
    }
    const auto refused = alter_reassignments(client, wanted->replicas,
                                             !line.has("disallow-replication-factor-change"));
    if (!refused) return std::unexpected(refused.error());
    if (!refused->empty()) {
        return terse(fmt::format("Error reassigning partition(s):\n{}", join(*refused, "\n")));
    }
    fmt::print("Successfully started partition reassignment{} for {}\n", plural(wanted->replicas),
               names_of(wanted->replicas));
    return {};
}

tool_result<void> verify(admin_client& client, const command_line& line) {
    const auto wanted = read_targets(line);
    if (!wanted) return std::unexpected(wanted.error());
    const auto running = list_reassignments(client);
    if (!running) return std::unexpected(running.error());
    auto current = replicas_of(client, wanted->topics);
    if (!current) return std::unexpected(current.error());
    fmt::print("Status of partition reassignment:\n");
    for (const auto& [which, replicas] : wanted->replicas) {
        if (running->contains(which) || (*current)[which] == replicas) {
            fmt::print("Reassignment of partition {} is {}.\n", to_text(which),
                       running->contains(which) ? "still in progress" : "completed");
            continue;
        }
        fmt::print(
            "There is no active reassignment of partition {}, but replica set is {} rather than "
            "{}.\n",
            to_text(which), tools::join((*current)[which], ","), tools::join(replicas, ","));
    }
    fmt::print("\n");
    return running->empty() ? end_throttles(client, line, *wanted) : tool_result<void>();
}

tool_result<void> cancel(admin_client& client, const command_line& line) {
    const auto wanted = read_targets(line);
    if (!wanted) return std::unexpected(wanted.error());
    const auto running = list_reassignments(client);
    if (!running) return std::unexpected(running.error());
    replica_map active;
    for (const auto& [which, replicas] : wanted->replicas) {
        if (running->contains(which)) active[which] = {};
    }
    if (active.empty()) {
        fmt::print("None of the specified partition reassignments are active.\n");
    } else {
        const auto refused = alter_reassignments(client, active, true);
        if (!refused) return std::unexpected(refused.error());
        if (!refused->empty()) {
            return terse(fmt::format("Error cancelling partition reassignment{} for:\n{}",
                                     plural(*refused), join(*refused, "\n")));
        }
        fmt::print("Successfully cancelled partition reassignment{} for: {}\n", plural(active),
                   names_of(active));
    }
    // Kafka's tool does not end this line.
    fmt::print("None of the specified partition moves are active.");
    return end_throttles(client, line, *wanted);
}

tool_result<void> list(admin_client& client, const command_line& /*line*/) {
    const auto running = list_reassignments(client);
    if (!running) return std::unexpected(running.error());
    fmt::print("{}\n", running->empty() ? "No partition reassignments found."
                                        : "Current partition reassignments:");
    const auto part = [](const char* name, const std::vector<node_id>& nodes) {
        return nodes.empty() ? "" : fmt::format(" {}: {}.", name, tools::join(nodes, ","));
    };
    for (const auto& [which, each] : *running) {
        fmt::print("{}:{}{}{}\n", to_text(which), part("replicas", each.replicas),
                   part("adding", each.adding), part("removing", each.removing));
    }
    return {};
}

tool_result<std::vector<broker::controller::broker_image>> chosen_brokers(
    admin_client& client, const command_line& line) {
    const auto cluster = client.cluster();
    if (!cluster) return std::unexpected(cluster.error());
    std::vector<broker::controller::broker_image> chosen;
    std::size_t racks = 0;
    for (const auto& each : config::split_list(line.value_or("broker-list", ""))) {
        const auto name_of = [](const auto& node) { return std::to_string(node.id.value()); };
        const auto found = std::ranges::find(cluster->nodes, each, name_of);
        if (found == cluster->nodes.end()) return refusal("Unknown broker id " + each);
        if (std::ranges::count(chosen, each, name_of) > 0) {
            return refusal("Broker list contains duplicate entries: [" + each + "]");
        }
        chosen.push_back({.id = found->id});
        if (!line.has("disable-rack-aware")) chosen.back().rack = found->rack;
        racks += chosen.back().rack ? 1 : 0;
    }
    if (racks == 0 || racks == chosen.size()) return chosen;
    return refusal(
        "Not all brokers have rack information. Add --disable-rack-aware in command line to make "
        "replica assignment without rack information.");
}

tool_result<void> generate(admin_client& client, const command_line& line) {
    const auto topics = read_json(line, "topics-to-move-json-file", parse_topics_json);
    if (!topics) return std::unexpected(topics.error());
    const auto brokers = chosen_brokers(client, line);
    if (!brokers) return std::unexpected(brokers.error());
    const auto current = replicas_of(client, {topics->begin(), topics->end()});
    if (!current) return std::unexpected(current.error());
    for (const auto& each : *topics) {
        if (!current->contains({each, 0})) return refusal("Topic " + each + " not found.");
    }
    std::vector<const broker::controller::broker_image*> usable;
    for (const auto& each : *brokers)
        usable.push_back(&each);
    const broker::controller::placement placer(usable);
    std::vector<assignment> proposal;
    for (const auto& [which, replicas] : *current) {
        if (replicas.size() > usable.size()) {
            return refusal(fmt::format("{} has {} replicas, but --broker-list has only {} brokers",
                                       to_text(which), replicas.size(), usable.size()));
        }
        proposal.push_back({.partition = which,
                            .replicas = placer.place(proposal.size(), replicas.size()),
                            .log_dirs = std::vector<std::string>(replicas.size(), "any")});
    }
    const auto before = with_log_dirs(client, *current);
    if (!before) return std::unexpected(before.error());
    fmt::print(
        "Current partition replica assignment\n{}\n\nProposed partition reassignment "
        "configuration\n{}\n",
        assignment_json(*before), assignment_json(proposal));
    return {};
}

struct reassign_action {
    std::string_view name;
    tool_result<void> (*run)(admin_client&, const command_line&);
    std::vector<std::string_view> required;
    std::vector<std::string_view> permitted;
};

early_exit check_options(const command_line& line, const reassign_action& action) {
    if (line.has("bootstrap-server") == line.has("bootstrap-controller")) {
        return line.usage(
            line.has("bootstrap-server")
                ? "Please don't specify both --bootstrap-server and --bootstrap-controller"
                : "Please specify either --bootstrap-server or --bootstrap-controller");
    }
    for (const auto name : action.required) {
        if (const auto stop = line.require({name})) return stop;
    }
    for (const auto& name : line.sequence()) {
        const bool fits = name == action.name || name == "bootstrap-server" ||
                          name == "command-config" ||
                          std::ranges::count(action.required, name) > 0 ||
                          std::ranges::count(action.permitted, name) > 0;
        if (fits) continue;
        return line.usage(
            fmt::format(R"(Option "[{}]" can't be used with action "[{}]")", name, action.name));
    }
    return std::nullopt;
}

}  // namespace

int main(const arguments& given) {
    const auto line = command_line::parse(reassign_options, given);
    if (!line) return usage_error(reassign_options, line.error());
    constexpr std::string_view about = "This tool helps to move topic partitions between replicas.";
    if (const auto stop = line->empty() ? std::nullopt : line->help_or_version(about)) return *stop;
    constexpr std::string_view file = "reassignment-json-file";
    std::vector<reassign_action> actions = {
        {"generate", generate, {"topics-to-move-json-file", "broker-list"}, {"disable-rack-aware"}},
        {"execute",
         execute,
         {file},
         {"additional", "throttle", "timeout", "disallow-replication-factor-change"}},
        {"verify", verify, {file}, {"preserve-throttles"}},
        {"cancel", cancel, {file}, {"bootstrap-controller", "preserve-throttles", "timeout"}},
        {"list", list, {}, {"bootstrap-controller"}}};
    std::erase_if(actions, [&line](const auto& each) { return !line->has(each.name); });
    if (actions.size() != 1) {
        return line->usage(
            "Command must include exactly one action: --generate, --execute, --verify, --cancel, "
            "--list");
    }
    if (const auto stop = check_options(*line, actions[0])) return *stop;
    auto done = line->readable();
    if (done) {
        const auto client = admin_of(*line, "reassign-partitions-tool");
        done = client ? actions[0].run(**client, *line) : std::unexpected(client.error());
    }
    if (done) return exit_ok;
    const auto& error = done.error();
    if (error.exception.empty()) fmt::print("{}\n", error.message);
    if (!error.exception.empty()) fmt::print("Error: {}\n{}\n", error.message, described(error));
    return exit_failed;
}

}  // namespace weir::cli::tools::reassign_partitions_tool
