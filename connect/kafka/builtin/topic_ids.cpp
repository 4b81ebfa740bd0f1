#include "connect/kafka/builtin/topic_ids.hpp"

#include <algorithm>

#include "cli/tools/cluster_queries.hpp"
#include "cli/tools/connection.hpp"

namespace weir::cli {
namespace {

using namespace std::chrono_literals;

// A topic that is being deleted fails the answer for all: then each is asked for alone.
std::vector<std::uint32_t> ask(tools::admin_client& client,
                               const std::vector<std::string>& topics) {
    std::vector<std::uint32_t> out(topics.size());
    const auto found = tools::describe_topics(client, topics, 2000);
    if (!found && topics.size() > 1) {
        for (std::size_t index = 0; index < topics.size(); ++index)
            out[index] = ask(client, {topics[index]})[0];
    }
    if (!found) return out;
    for (const auto& each : *found) {
        const auto at = std::ranges::find(topics, each.name);
        if (at == topics.end() || each.id.is_zero()) continue;
        const auto mixed = each.id.high ^ each.id.low;
        const auto half = static_cast<std::uint32_t>(mixed ^ mixed >> 32);
        out[static_cast<std::size_t>(at - topics.begin())] = half == 0 ? 1 : half;
    }
    return out;
}

}  // namespace

connect::worker::topic_id_function make_topic_ids(
    std::string bootstrap, const std::vector<std::pair<std::string, std::string>>& settings) {
    const bool is_plain = std::ranges::none_of(settings, [](const auto& each) {
        return each.first == "security.protocol" && each.second != "PLAINTEXT" &&
               each.second != "plaintext";
    });
    if (!is_plain) return {};
    return [bootstrap = std::move(bootstrap)](const std::vector<std::string>& topics) {
        const auto endpoints = tools::parse_bootstrap(bootstrap);
        if (!endpoints) return std::vector<std::uint32_t>();
        tools::admin_options options{.log_name = "", .client_id = "weir", .api_timeout = 3s};
        for (const auto& each : *endpoints) {
            auto addresses = tools::addresses_of(each.host);
            if (addresses.empty()) continue;
            options.bootstrap.push_back(
                {.name = each.host, .addresses = std::move(addresses), .port = each.port});
        }
        tools::admin_client client(std::move(options));
        return ask(client, topics);
    };
}

}  // namespace weir::cli
