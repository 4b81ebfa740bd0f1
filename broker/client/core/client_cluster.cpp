// The part of client_core that knows the cluster: where the leaders of partitions are, and
// questions about topics.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "broker/client/core/client_core.hpp"
#include "broker/protocol/messages/create_topics_request.hpp"
#include "broker/protocol/messages/create_topics_response.hpp"
#include "broker/protocol/messages/describe_configs_request.hpp"
#include "broker/protocol/messages/describe_configs_response.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

constexpr link::version_range create_versions{.min = 2, .max = 7};
constexpr link::version_range describe_versions{.min = 1, .max = 4};
constexpr std::int8_t topic_resource = 2;
constexpr std::string_view batch_bytes_config = "max.message.bytes";
constexpr std::size_t batch_header_bytes = 61;
constexpr time_us create_wait = 30'000 * us_per_ms;
// Partitions of a topic, so that an answer does not take all memory.
constexpr std::size_t partitions_max = 100'000;

failure from_broker(error_code code, std::string text) {
    return {.kind = failure_kind::from_broker,
            .code = code,
            .text = text.empty() ? std::string(error_name(code)) : std::move(text)};
}

}  // namespace

void client_core::name_topics(protocol::metadata_request& into) const {
    auto& topics = into.topics.emplace();
    for (const auto& [name, topic] : queue_.topics())
        topics.emplace_back().name = name;
    into.allow_auto_topic_creation = settings_.allows_topic_creation;
}

// Not while there are names that came up meanwhile, or partitions without a leader.
bool client_core::knows_leaders() const {
    return std::ranges::all_of(queue_.topics(),
                               [](const auto& each) { return each.second->known; }) &&
           std::ranges::all_of(queue_.active(), [](const auto* each) { return each->leader >= 0; });
}

void client_core::take_topic(const topic_metadata& from, time_us now) {
    auto* topic = from.name ? queue_.find(*from.name) : nullptr;
    if (topic == nullptr) return;
    topic->error = from.error_code;
    if (from.error_code == error_code::none) topic->asked_at = now;
    std::size_t count = topic->partitions.size();
    for (const auto& each : from.partitions) {
        const auto index = each.partition_index.value();
        if (index < 0 || static_cast<std::size_t>(index) >= partitions_max) continue;
        count = std::max(count, static_cast<std::size_t>(index) + 1);
    }
    // All indexes up to the highest are there, or the answer is not to be believed.
    if (count > topic->partitions.size() + from.partitions.size()) return;
    queue_.set_partitions(*topic, count);
    // The epochs of a topic that was created again begin at 0.
    if (!from.partitions.empty() && std::exchange(topic->id, from.topic_id) != from.topic_id) {
        for (const auto& each : topic->partitions)
            each->leader_epoch = -1;
    }
    for (const auto& each : from.partitions) {
        const auto index = static_cast<std::size_t>(each.partition_index.value());
        if (index >= topic->partitions.size()) continue;
        auto& queue = *topic->partitions[index];
        // An answer from before a move that is known already (KIP-320).
        const bool stale = each.leader_epoch.value() >= 0 && queue.leader >= 0 &&
                           each.leader_epoch.value() < queue.leader_epoch;
        if (stale) continue;
        if (queue.leader != each.leader_id.value()) queue.retry_at = 0;
        queue.leader = each.leader_id.value();
        queue.leader_epoch = each.leader_epoch.value();
    }
}

void client_core::ask_topic(std::optional<std::string> name, time_us) {
    question_.emplace();
    question_->topic = std::move(name);
    answer_.reset();
}

void client_core::create_topic(topic_wish what, time_us) {
    question_.emplace();
    question_->create = std::move(what);
    answer_.reset();
}

void client_core::ask_configs(std::string topic, time_us) {
    question_.emplace();
    question_->topic = std::move(topic);
    question_->configs = true;
    answer_.reset();
}

void client_core::question_failed(const request_under_way& of, time_us now) {
    if (!is_answer_to_question(of)) return;
    question_->asked = false;
    question_->retry_at = now + backoff_of(question_->failures++);
}

void client_core::pump_question(time_us now, effects& out) {
    if (!question_ || question_->asked) return;
    if (now < question_->retry_at) return wake(question_->retry_at);
    // Brokers of KRaft pass what is the controller's on; older ones do not.
    auto* to = question_->create && controller_ >= 0 ? link_to(controller_, now, out) : nullptr;
    if (to == nullptr) to = any_link(now, out);
    if (to == nullptr) return;
    question_->correlation = next_correlation_;
    if (question_->create) {
        protocol::create_topics_request request;
        auto& topic = request.topics.emplace_back();
        topic.name = question_->create->name;
        topic.num_partitions = question_->create->partitions;
        topic.replication_factor = question_->create->replication;
        for (const auto& [name, value] : question_->create->configs) {
            auto& each = topic.configs.emplace_back();
            each.name = name;
            each.value = value;
        }
        request.timeout_ms = static_cast<std::int32_t>(create_wait / us_per_ms);
        const auto version = to->choose(api_key::create_topics, create_versions);
        question_->asked = ask(*to, request, version, asked_for::admin, now, out);
    } else if (question_->configs) {
        protocol::describe_configs_request request;
        auto& resource = request.resources.emplace_back();
        resource.resource_type = topic_resource;
        resource.resource_name = *question_->topic;
        const auto version = to->choose(api_key::describe_configs, describe_versions);
        question_->asked = ask(*to, request, version, asked_for::admin, now, out);
    } else {
        protocol::metadata_request request;
        auto& topics = request.topics.emplace();
        if (question_->topic) topics.emplace_back().name = *question_->topic;
        request.allow_auto_topic_creation = settings_.allows_topic_creation;
        const auto version = to->choose(api_key::metadata, metadata_versions);
        question_->asked = ask(*to, request, version, asked_for::admin, now, out);
    }
    if (question_->asked) return;
    question_.reset();
    answer_ = std::unexpected(failure{.text = "the broker is too old"});
}

void client_core::on_admin(const request_under_way& of, protocol::reader& in, time_us now,
                           effects& out) {
    if (of.key == api_key::create_topics) return on_created(of, in, now);
    if (of.key == api_key::describe_configs) return on_described(of, in, now);
    const auto decoded = protocol::metadata_response::decode(in, of.version);
    if (!decoded) return question_failed(of, now);
    take_brokers(*decoded, now, out);
    if (!is_answer_to_question(of)) return;
    topic_answer answer{.name = question_->topic.value_or(""), .partitions = {}};
    answer.brokers = static_cast<std::int32_t>(decoded->brokers.size());
    for (const auto& each : decoded->topics) {
        take_topic(each, now);
        answer.error = each.error_code;
        for (const auto& partition : each.partitions)
            answer.partitions.push_back(partition.partition_index.value());
    }
    question_.reset();
    answer_ = std::move(answer);
}

void client_core::on_created(const request_under_way& of, protocol::reader& in, time_us now) {
    const auto decoded = protocol::create_topics_response::decode(in, of.version);
    if (!decoded || decoded->topics.size() != 1) return question_failed(of, now);
    const auto& topic = decoded->topics.front();
    if (topic.error_code == error_code::throttling_quota_exceeded) return question_failed(of, now);
    if (topic.error_code == error_code::not_controller) {
        want_metadata();
        return question_failed(of, now);
    }
    if (!is_answer_to_question(of)) return;
    question_.reset();
    const bool there = topic.error_code == error_code::none ||
                       topic.error_code == error_code::topic_already_exists;
    if (there) {
        answer_ = topic_answer{.name = topic.name, .partitions = {}};
    } else {
        answer_ = std::unexpected(from_broker(topic.error_code, topic.error_message.value_or("")));
    }
}

void client_core::on_described(const request_under_way& of, protocol::reader& in, time_us now) {
    const auto decoded = protocol::describe_configs_response::decode(in, of.version);
    if (!decoded || decoded->results.size() != 1) return question_failed(of, now);
    if (!is_answer_to_question(of)) return;
    question_.reset();
    const auto& result = decoded->results.front();
    if (result.error_code != error_code::none) {
        answer_ =
            std::unexpected(from_broker(result.error_code, result.error_message.value_or("")));
        return;
    }
    topic_answer answer{.name = std::string(result.resource_name), .partitions = {}};
    std::size_t most = 0;
    for (const auto& each : result.configs) {
        const std::string text(each.value.value_or(""));
        if (each.name == batch_bytes_config)
            (void)std::from_chars(text.data(), text.data() + text.size(), most);
        answer.configs.emplace_back(each.name, text);
    }
    if (most > 0) {
        auto& topic = queue_.topic_of(answer.name, now);
        topic.batch_bytes_max = most - std::min(most - 1, batch_header_bytes);
        if (!topic.known) want_metadata();
    }
    answer_ = std::move(answer);
}

}  // namespace weir::broker::client
