#include "connect/worker/group_offsets.hpp"

#include "connect/kafka/offsets.hpp"
#include "connect/worker/topic_patterns.hpp"

namespace weir::connect::worker {

kafka::client_result<std::unique_ptr<kafka::consumer>> make_offsets_client(
    const task_setup& setup) {
    auto options = client_options_of(setup, "lag");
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
    std::vector<kafka::group_offset> inputs;
    for (const auto& topic : *topics) {
        if (!is_subscribed(topic.name, of.from, of.errors.dead_letter_topic)) continue;
        for (const auto partition : topic.partitions)
            inputs.push_back({.topic = topic.name, .partition = partition});
    }
    if (inputs.empty()) return inputs;
    return kafka::committed_offsets(client, std::move(inputs), timeout);
}

}  // namespace weir::connect::worker
