#include "connect/worker/topics/topic_ids.hpp"

#include <algorithm>

#include "connect/kafka/builtin/admin.hpp"

namespace weir::connect::worker {

void ask_for_ids(const task_setup& setup, std::vector<std::string> topics,
                 side_question<topic_ids>& question) {
    if (topics.empty() || !kafka::builtin::supports_admin(setup.options->client_settings)) return;
    question.ask([topics = std::move(topics), client = client_options_of(*setup.options, "admin")] {
        topic_ids out;
        const auto found = kafka::builtin::admin(client).topic_ids(topics);
        for (std::size_t index = 0; found && index < topics.size(); ++index)
            out[topics[index]] = (*found)[index];
        return out;
    });
}

// A topic that was deleted and made again has the same name and other records.
read_result set_topic_ids(const task_setup& setup, std::span<weir_partition> of) {
    if (!kafka::builtin::supports_admin(setup.options->client_settings)) return {};
    std::vector<std::string> topics;
    topics.reserve(of.size());
    for (const auto& each : of)
        topics.emplace_back(data::view(each.topic));
    std::ranges::sort(topics);
    topics.erase(std::ranges::unique(topics).begin(), topics.end());
    const auto ids = kafka::builtin::admin(client_options_of(setup, "admin")).topic_ids(topics);
    if (!ids) return std::unexpected(may_heal("cannot read the topics' ids: " + ids.error().text));
    for (auto& each : of) {
        const auto found = std::ranges::find(topics, data::view(each.topic));
        const auto index = static_cast<std::size_t>(found - topics.begin());
        each.topic_id = (*ids)[index];
    }
    return {};
}

}  // namespace weir::connect::worker
