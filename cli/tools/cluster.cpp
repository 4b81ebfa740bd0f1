// kafka-cluster: shows the cluster id, and unregisters a broker that will not return.
#include <fmt/format.h>

#include <algorithm>

#include "broker/protocol/messages/unregister_broker_request.hpp"
#include "broker/protocol/messages/unregister_broker_response.hpp"
#include "cli/tools/connection.hpp"
#include "cli/tools/subcommands.hpp"

namespace weir::cli::tools::cluster_tool {
namespace {

constexpr std::string_view cluster_program = "kafka-cluster";
constexpr std::string_view cluster_usage =
    "usage: kafka-cluster [-h] {cluster-id,unregister} ...\n";
constexpr option unregister_options[] = {
    quorum_options[1],
    quorum_options[2],
    {"id", "The id of the broker to unregister.", takes::value, "Integer"},
    help_option,
};
constexpr std::string_view unregister_required[] = {"bootstrap-server", "id"};
constexpr subcommand cluster_commands[] = {
    {"cluster-id",
     "usage: kafka-cluster cluster-id [-h] [--command-config COMMAND_CONFIG]\n"
     "                     (--bootstrap-server BOOTSTRAP_SERVER |\n"
     "                     --bootstrap-controller BOOTSTRAP_CONTROLLER)\n",
     quorum_options},
    {"unregister",
     "usage: kafka-cluster unregister [-h] [--command-config COMMAND_CONFIG]\n"
     "                     --bootstrap-server BOOTSTRAP_SERVER --id ID\n",
     unregister_options, unregister_required},
};

int print_cluster_id(admin_client& client) {
    const auto found = client.cluster();
    if (!found) return fail_with(found.error());
    fmt::print("Cluster ID: {}\n", found->cluster_id);
    return exit_ok;
}

int unregister(admin_client& client, broker::node_id id) {
    const broker::protocol::unregister_broker_request request{.broker_id = id};
    const auto reply = client.call<broker::protocol::unregister_broker_response>(
        request, {.call_name = "unregisterBroker"});
    if (!reply) return fail_with(reply.error());
    if ((*reply)->error_code != broker::error_code::none) {
        return fail_with(error_of((*reply)->error_code, (*reply)->error_message));
    }
    fmt::print("Broker {} is no longer registered.\n", id);
    return exit_ok;
}

}  // namespace

int main(const arguments& given) {
    if (given.empty()) return misused_command(cluster_program, cluster_usage, "too few arguments");
    if (given.front() == "--help" || given.front() == "-h") {
        print_command_help(cluster_usage, {&help_option, 1});
        return exit_ok;
    }
    const auto* command = std::ranges::find(cluster_commands, given.front(), &subcommand::name);
    if (command == std::end(cluster_commands)) {
        return misused_command(cluster_program, cluster_usage,
                               invalid_choice(given.front(), cluster_commands));
    }
    const auto line = parse_subcommand(*command, {given.begin() + 1, given.end()});
    if (!line) return misused_command(cluster_program, command->usage, line.error());
    if (line->has("help")) {
        print_command_help(command->usage, command->options);
        return exit_ok;
    }
    if (!line->has("bootstrap-server") && !line->has("bootstrap-controller")) {
        return misused_command(
            cluster_program, command->usage,
            "one of the arguments --bootstrap-server --bootstrap-controller is required");
    }
    const auto client = admin_of(*line);
    if (!client) return fail_with(client.error());
    if (command->name == "cluster-id") return print_cluster_id(**client);
    return unregister(**client, broker::node_id(std::stoi(line->value("id").value_or(""))));
}

}  // namespace weir::cli::tools::cluster_tool
