#include "broker/api/internal_topics.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/create_topics_request.hpp"
#include "broker/protocol/messages/create_topics_response.hpp"

namespace weir::broker::api {
namespace {

constexpr std::string_view offsets_topic = "__consumer_offsets";
constexpr std::string_view transactions_topic = "__transaction_state";

// A small cluster has fewer brokers than the defaults ask for. One that is still starting must not
// create its internal topics with too few replicas.
std::int16_t expected_brokers(const services& node) {
    if (!node.config.is_voter()) return std::numeric_limits<std::int16_t>::max();
    return static_cast<std::int16_t>(
        std::max(node.image().brokers().size(), node.config.cluster.voters.size()));
}

protocol::create_topics_request::creatable_topic with_defaults(const services& node,
                                                               const std::string& name) {
    protocol::create_topics_request::creatable_topic topic;
    topic.name = name;
    topic.num_partitions = partitions_by_default(node);
    topic.replication_factor = replicas_by_default(node);
    const auto set = [&topic](const char* key, const std::string& value) {
        auto& config = topic.configs.emplace_back();
        config.name = key;
        config.value = value;
    };
    const auto& config = node.config;
    const auto brokers = expected_brokers(node);
    if (name == offsets_topic) {
        topic.num_partitions = config.offsets_topic_num_partitions;
        topic.replication_factor = std::min(config.offsets_topic_replication_factor, brokers);
        set("cleanup.policy", "compact");
        set("compression.type", "producer");
        set("segment.bytes", std::to_string(config.offsets_topic_segment_bytes));
    } else if (name == transactions_topic) {
        topic.num_partitions = config.transactions_topic_num_partitions;
        topic.replication_factor = std::min(config.transactions_topic_replication_factor, brokers);
        set("cleanup.policy", "compact");
        set("compression.type", "uncompressed");
        set("min.insync.replicas",
            std::to_string(
                std::min(config.transactions_topic_min_insync_replicas, topic.replication_factor)));
        set("segment.bytes", std::to_string(config.transactions_topic_segment_bytes));
        set("unclean.leader.election.enable", "false");
    } else if (is_worker_topic(name)) {
        // As the worker creates it. Any client may be the first to name it, also after a deletion.
        const auto registered = std::ssize(node.image().brokers());
        topic.num_partitions = 1;
        topic.replication_factor =
            std::max(topic.replication_factor,
                     static_cast<std::int16_t>(std::clamp<std::ptrdiff_t>(registered, 1, 3)));
        set("cleanup.policy", "compact");
    }
    return topic;
}

// Clients ask again within a second or so. After this time, none is waiting any more.
constexpr std::chrono::seconds refusal_memory(30);

bool is_current(const services& node, const coordinator_problem& problem) {
    return node.shard.now() - problem.last_refused < refusal_memory;
}

// Clients get only COORDINATOR_NOT_AVAILABLE, and most of them retry in silence.
void note_refusal(services& node,
                  const protocol::create_topics_response::creatable_topic_result& refusal) {
    const bool is_for_groups = refusal.name == coordinator::offsets_topic;
    auto text = fmt::format("{} wait for a coordinator, because {} cannot be created: {}",
                            is_for_groups ? "consumer groups" : "transactions", refusal.name,
                            refusal.error_message.value_or(fmt::format("{}", refusal.error_code)));
    if (refusal.error_code == error_code::invalid_replication_factor) {
        text += fmt::format(" Start more brokers, or lower {}.replication.factor.",
                            is_for_groups ? "offsets.topic" : "transaction.state.log");
    }
    auto& known = node.coordinator_problems[refusal.name];
    if (known.text != text || !is_current(node, known)) base::log_warn("{}", text);
    known = {.text = std::move(text), .last_refused = node.shard.now()};
}

}  // namespace

std::int32_t partitions_by_default(const services& node) {
    return node.config.written.find("num.partitions") ? node.config.num_partitions : -1;
}

std::int16_t replicas_by_default(const services& node) {
    const bool is_set = node.config.written.find("default.replication.factor") != nullptr;
    return is_set ? node.config.default_replication_factor : std::int16_t{-1};
}

io::task<std::map<std::string, error_code>> create_missing_topics(services& node,
                                                                  std::vector<std::string> names) {
    protocol::create_topics_request request;
    for (const auto& name : names)
        request.topics.push_back(with_defaults(node, name));
    // The client asks again, and its other requests are waiting behind this one.
    const controller::call_manner manner{.timeout = std::chrono::seconds(2)};
    const auto response =
        co_await ask_controller<protocol::create_topics_response>(node, std::move(request), manner);
    std::map<std::string, error_code> refused;
    for (const auto& topic : response.topics) {
        const bool is_pending = topic.error_code == error_code::none ||
                                topic.error_code == error_code::topic_already_exists ||
                                topic.error_code == error_code::request_timed_out;
        if (is_pending) continue;
        refused.emplace(topic.name, topic.error_code);
        if (topic.name == coordinator::offsets_topic ||
            topic.name == coordinator::transactions_topic) {
            note_refusal(node, topic);
        }
    }
    co_return refused;
}

std::vector<std::string> coordinator_problems(const services& node) {
    std::vector<std::string> texts;
    for (const auto& [topic, problem] : node.coordinator_problems) {
        if (is_current(node, problem) && !node.image().topic(topic)) texts.push_back(problem.text);
    }
    return texts;
}

}  // namespace weir::broker::api
