#include "connect/worker/topics/group_offsets.hpp"

#include <fmt/format.h>

#include "connect/kafka/group_consumer.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/kafka/short_timeouts.hpp"
#include "connect/worker/topics/topic_patterns.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds group_query_timeout{2000};

std::vector<kafka::group_offset> input_partitions(const pipeline::component& of,
                                                  const std::vector<kafka::topic_info>& topics) {
    std::vector<kafka::group_offset> inputs;
    for (const auto& topic : topics) {
        if (!is_subscribed(topic.name, of)) continue;
        for (const auto partition : topic.partitions)
            inputs.push_back({.topic = topic.name, .partition = partition});
    }
    return inputs;
}

}  // namespace

kafka::client_result<std::unique_ptr<kafka::consumer>> make_offsets_client(
    const task_setup& setup) {
    auto options = client_options_of(setup, "lag");
    kafka::add_short_timeouts(options.settings);
    options.on_log = {};
    options.settings.emplace_back("group.id", group_of(setup));
    options.settings.emplace_back("enable.auto.commit", "false");
    options.settings.emplace_back("allow.auto.create.topics", "false");
    // With read_committed, the query of offsets would wait for a transform's open transaction.
    options.settings.emplace_back("isolation.level", "read_uncommitted");
    return kafka::consumer::create(std::move(options), {});
}

kafka::client_result<std::vector<kafka::group_offset>> input_offsets(kafka::consumer& client,
                                                                     const pipeline::component& of,
                                                                     milliseconds timeout) {
    const auto topics = client.all_topics(timeout);
    if (!topics) return std::unexpected(topics.error());
    auto inputs = input_partitions(of, *topics);
    if (inputs.empty()) return inputs;
    return kafka::committed_offsets(client, std::move(inputs), timeout);
}

group_offsets_reader::group_offsets_reader(const worker_options& options)
    : cluster_(client_options_of(options, {})) {}

kafka::client_result<std::vector<kafka::group_offset>> group_offsets_reader::read(
    const task_setup& setup, const std::vector<kafka::topic_info>& topics) {
    return read_partitions(setup, input_partitions(*setup.component, topics));
}

kafka::client_result<std::vector<kafka::group_offset>> group_offsets_reader::read_partitions(
    const task_setup& setup, std::vector<kafka::group_offset> inputs) {
    if (inputs.empty()) return inputs;
    if (!kafka::builtin::supports_admin(setup.options->client_settings)) {
        // librdkafka needs a client for each group.
        const auto client = make_offsets_client(setup);
        if (!client) return std::unexpected(client.error());
        return kafka::committed_offsets(**client, std::move(inputs), group_query_timeout);
    }
    auto committed = cluster_.committed_offsets(group_of(setup));
    if (!committed) return committed;
    std::map<core::partition_name, std::size_t> places;
    for (std::size_t index = 0; index < inputs.size(); ++index)
        places[{inputs[index].topic, inputs[index].partition}] = index;
    for (auto& each : *committed) {
        const auto place = places.find({each.topic, each.partition});
        if (place != places.end()) inputs[place->second] = std::move(each);
    }
    return inputs;
}

kafka::client_result<void> commit_offsets(kafka::client_options client, const std::string& group,
                                          const std::vector<kafka::group_offset>& offsets,
                                          milliseconds timeout) {
    client.settings.emplace_back("group.id", group);
    const auto made = kafka::group_consumer::create(std::move(client), {},
                                                    {.client = kafka::client_choice::librdkafka});
    if (!made) return std::unexpected(made.error());
    return (*made)->commit(offsets, timeout);
}

std::string offsets_problem(const task_setup& setup, const kafka::client_error& error) {
    const auto reason =
        error.code == kafka::group_denied
            ? "access is denied; the task needs Read on the group " + group_of(setup)
            : error.text;
    return fmt::format("cannot read offsets from the cluster at {}: {}", setup.options->bootstrap,
                       reason);
}

}  // namespace weir::connect::worker
