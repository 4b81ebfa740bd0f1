// The part of handle that asks and changes a cluster through librdkafka's admin calls: it creates
// topics and reads their configuration.
#include <librdkafka/rdkafka.h>

#include <array>
#include <charconv>

#include "connect/kafka/handle.hpp"
#include "connect/kafka/native_messages.hpp"
#include "connect/kafka/topic_deletion.hpp"

namespace weir::connect::kafka {
namespace {

using metadata_deleter = destroyer<rd_kafka_metadata_destroy>;
using metadata_owner = std::unique_ptr<const rd_kafka_metadata_t, metadata_deleter>;

using spec_owner = std::unique_ptr<rd_kafka_NewTopic_t, destroyer<rd_kafka_NewTopic_destroy>>;
using queue_owner = std::unique_ptr<rd_kafka_queue_t, destroyer<rd_kafka_queue_destroy>>;
using options_owner =
    std::unique_ptr<rd_kafka_AdminOptions_t, destroyer<rd_kafka_AdminOptions_destroy>>;
using resource_owner =
    std::unique_ptr<rd_kafka_ConfigResource_t, destroyer<rd_kafka_ConfigResource_destroy>>;
client_result<spec_owner> spec_of(const topic_spec& topic) {
    std::array<char, 512> text{};
    spec_owner made(rd_kafka_NewTopic_new(topic.name.c_str(), topic.partitions, topic.replication,
                                          text.data(), text.size()));
    if (!made) {
        return std::unexpected(client_error{.kind = client_errc::bad_setting, .text = text.data()});
    }
    for (const auto& [name, value] : topic.configs)
        (void)rd_kafka_NewTopic_set_config(made.get(), name.c_str(), value.c_str());
    return made;
}

client_result<void> created(rd_kafka_event_t* event) {
    if (rd_kafka_event_error(event) != RD_KAFKA_RESP_ERR_NO_ERROR) {
        return std::unexpected(
            error_of(rd_kafka_event_error(event), rd_kafka_event_error_string(event)));
    }
    const auto* result = rd_kafka_event_CreateTopics_result(event);
    if (result == nullptr) return std::unexpected(error_of(RD_KAFKA_RESP_ERR__BAD_MSG));
    std::size_t count = 0;
    const auto* const* topics = rd_kafka_CreateTopics_result_topics(result, &count);
    for (std::size_t index = 0; index < count; ++index) {
        const auto error = rd_kafka_topic_result_error(topics[index]);
        if (error == RD_KAFKA_RESP_ERR_NO_ERROR) continue;
        if (error == RD_KAFKA_RESP_ERR_TOPIC_ALREADY_EXISTS) continue;
        const char* text = rd_kafka_topic_result_error_string(topics[index]);
        return std::unexpected(error_of(error, text == nullptr ? "" : text));
    }
    return {};
}

// The answer has one topic, with all that is configured of it.
client_result<topic_rules> described(rd_kafka_event_t* event) {
    if (rd_kafka_event_error(event) != RD_KAFKA_RESP_ERR_NO_ERROR) {
        return std::unexpected(
            error_of(rd_kafka_event_error(event), rd_kafka_event_error_string(event)));
    }
    const auto* result = rd_kafka_event_DescribeConfigs_result(event);
    std::size_t count = 0;
    const auto* const* topics =
        result == nullptr ? nullptr : rd_kafka_DescribeConfigs_result_resources(result, &count);
    if (count != 1) return std::unexpected(error_of(RD_KAFKA_RESP_ERR__BAD_MSG));
    const auto error = rd_kafka_ConfigResource_error(topics[0]);
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    const auto* const* configs = rd_kafka_ConfigResource_configs(topics[0], &count);
    topic_rules found;
    for (std::size_t index = 0; index < count; ++index) {
        const auto* value = rd_kafka_ConfigEntry_value(configs[index]);
        if (value != nullptr) take_rule(found, rd_kafka_ConfigEntry_name(configs[index]), value);
    }
    return found;
}

}  // namespace

void take_rule(topic_rules& into, std::string_view name, std::string_view value) {
    const auto number = [value](std::int64_t& to) {
        (void)std::from_chars(value.data(), value.data() + value.size(), to);
    };
    if (name == "max.message.bytes") number(into.batch_bytes_max);
    if (name == "retention.ms") number(into.retention_ms);
    if (name == "delete.retention.ms") number(into.delete_retention_ms);
    if (name == "cleanup.policy") into.is_compacted = value.find("compact") != value.npos;
    if (name == "cleanup.policy") into.has_delete_policy = value.contains("delete");
    if (name == "message.timestamp.before.max.ms") number(into.behind_ms_max);
    if (name == "message.timestamp.after.max.ms") number(into.ahead_ms_max);
}

client_result<std::int32_t> handle::broker_count(milliseconds timeout) const {
    if (auto ready = await_login(timeout); !ready) return std::unexpected(ready.error());
    const rd_kafka_metadata_t* answer = nullptr;
    const auto error =
        rd_kafka_metadata(client_, 0, nullptr, &answer, static_cast<int>(timeout.count()));
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) return std::unexpected(error_of(error));
    return metadata_owner(answer)->broker_cnt;
}

client_result<void> handle::create_topic(const topic_spec& topic, milliseconds timeout) const {
    auto spec = spec_of(topic);
    if (!spec) return std::unexpected(spec.error());
    const queue_owner queue(rd_kafka_queue_new(client_));
    const options_owner options(rd_kafka_AdminOptions_new(client_, RD_KAFKA_ADMIN_OP_CREATETOPICS));
    const auto timeout_ms = static_cast<int>(timeout.count());
    std::array<char, 512> text{};
    (void)rd_kafka_AdminOptions_set_request_timeout(options.get(), timeout_ms, text.data(),
                                                    text.size());
    // Waits until the topic is there, so that who produces next does not find it missing.
    (void)rd_kafka_AdminOptions_set_operation_timeout(options.get(), timeout_ms, text.data(),
                                                      text.size());
    auto* raw = spec->get();
    rd_kafka_CreateTopics(client_, &raw, 1, options.get(), queue.get());
    const event_owner event(rd_kafka_queue_poll(queue.get(), timeout_ms + 1000));
    if (!event) return std::unexpected(error_of(RD_KAFKA_RESP_ERR__TIMED_OUT));
    return created(event.get());
}

client_result<void> delete_topic(consumer& with, const std::string& topic, milliseconds timeout) {
    const std::unique_ptr<rd_kafka_DeleteTopic_t, destroyer<rd_kafka_DeleteTopic_destroy>> request(
        rd_kafka_DeleteTopic_new(topic.c_str()));
    const queue_owner queue(rd_kafka_queue_new(with.native()));
    auto* raw = request.get();
    rd_kafka_DeleteTopics(with.native(), &raw, 1, nullptr, queue.get());
    const event_owner event(rd_kafka_queue_poll(queue.get(), static_cast<int>(timeout.count())));
    if (!event) return std::unexpected(error_of(RD_KAFKA_RESP_ERR__TIMED_OUT));
    auto error = rd_kafka_event_error(event.get());
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR) {
        std::size_t count = 0;
        const auto* const* topics = rd_kafka_DeleteTopics_result_topics(
            rd_kafka_event_DeleteTopics_result(event.get()), &count);
        if (count > 0) error = rd_kafka_topic_result_error(topics[0]);
    }
    if (error == RD_KAFKA_RESP_ERR_NO_ERROR || error == RD_KAFKA_RESP_ERR_UNKNOWN_TOPIC_OR_PART)
        return {};
    return std::unexpected(error_of(error));
}

client_result<topic_rules> handle::rules_of(const std::string& topic, milliseconds timeout) const {
    if (auto ready = await_login(timeout); !ready) return std::unexpected(ready.error());
    const resource_owner resource(
        rd_kafka_ConfigResource_new(RD_KAFKA_RESOURCE_TOPIC, topic.c_str()));
    const queue_owner queue(rd_kafka_queue_new(client_));
    const options_owner options(
        rd_kafka_AdminOptions_new(client_, RD_KAFKA_ADMIN_OP_DESCRIBECONFIGS));
    const auto timeout_ms = static_cast<int>(timeout.count());
    std::array<char, 512> text{};
    (void)rd_kafka_AdminOptions_set_request_timeout(options.get(), timeout_ms, text.data(),
                                                    text.size());
    auto* raw = resource.get();
    rd_kafka_DescribeConfigs(client_, &raw, 1, options.get(), queue.get());
    const event_owner event(rd_kafka_queue_poll(queue.get(), timeout_ms + 1000));
    if (!event) return std::unexpected(error_of(RD_KAFKA_RESP_ERR__TIMED_OUT));
    return described(event.get());
}

}  // namespace weir::connect::kafka
