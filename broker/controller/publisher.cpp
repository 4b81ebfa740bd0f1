#include "broker/controller/publisher.hpp"

namespace weir::broker::controller {

void metadata_delta::add(const metadata_record& record, const metadata_image& before) {
    if (const auto* topic = std::get_if<protocol::topic_record>(&record)) {
        changed_topics.insert(topic->topic_id);
    } else if (const auto* partition = std::get_if<protocol::partition_record>(&record)) {
        changed_topics.insert(partition->topic_id);
    } else if (const auto* change = std::get_if<protocol::partition_change_record>(&record)) {
        changed_topics.insert(change->topic_id);
    } else if (const auto* removal = std::get_if<protocol::remove_topic_record>(&record)) {
        changed_topics.erase(removal->topic_id);
        if (before.topic(removal->topic_id)) removed_topics.insert(removal->topic_id);
    } else if (const auto* config = std::get_if<protocol::config_record>(&record)) {
        const auto type = static_cast<resource_type>(config->resource_type);
        if (type == resource_type::topic) reconfigured_topics.insert(config->resource_name);
        if (type == resource_type::broker) brokers_reconfigured = true;
    } else if (std::holds_alternative<protocol::clear_elr_record>(record)) {
        before.for_each_topic([this](const auto& topic) { changed_topics.insert(topic->id); });
    } else if (std::visit([](const auto& each) { return requires { each.broker_id; }; }, record)) {
        brokers_changed |= !std::holds_alternative<protocol::producer_ids_record>(record);
    }
}

metadata_delta metadata_delta::between(const metadata_image& before, const metadata_image& after) {
    metadata_delta delta{.brokers_reconfigured = true, .brokers_changed = true};
    after.for_each_topic([&](const auto& topic) { delta.changed_topics.insert(topic->id); });
    before.for_each_topic([&](const auto& topic) {
        if (!after.topic(topic->id)) delta.removed_topics.insert(topic->id);
    });
    return delta;
}

}  // namespace weir::broker::controller
