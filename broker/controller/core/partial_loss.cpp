#include "broker/controller/core/partial_loss.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace weir::broker::controller {
namespace {

constexpr std::string_view epoch_prefix = "weir.previous.";
// Both are followed by TOPIC_ID.PARTITION.
constexpr std::string_view lost_prefix = "weir.lost.";
constexpr std::string_view unreadable_prefix = "weir.unreadable.";
// The registration is stored as one metadata record.
constexpr std::size_t partitions_max = 1000;

template <class Int>
Int number_in(std::string_view text) {
    Int number = -1;
    std::from_chars(text.data(), text.data() + text.size(), number);
    return number;
}

std::string feature_of(loss_kind kind, const topic_id& topic, partition_index index) {
    return fmt::format("{}{}.{}", kind == loss_kind::lost ? lost_prefix : unreadable_prefix,
                       topic.to_text(), index.value());
}

}  // namespace

void write_loss(const partial_loss& loss, protocol::broker_registration_request& request) {
    request.previous_broker_epoch = loss.partitions.empty() ? loss.previous_epoch : -1;
    if (loss.partitions.empty() || loss.partitions.size() > partitions_max) return;
    request.features.push_back({.name = fmt::format("{}{}", epoch_prefix, loss.previous_epoch)});
    for (const auto& [key, kind] : loss.partitions)
        request.features.push_back({.name = feature_of(kind, key.first, key.second)});
}

partial_loss read_loss(const protocol::broker_registration_request& request) {
    partial_loss loss{.previous_epoch = request.previous_broker_epoch};
    for (const auto& each : request.features) {
        std::string_view name = each.name;
        if (name.starts_with(epoch_prefix)) {
            loss.previous_epoch = number_in<std::int64_t>(name.substr(epoch_prefix.size()));
        }
        const bool is_lost = name.starts_with(lost_prefix);
        if (!is_lost && !name.starts_with(unreadable_prefix)) continue;
        name.remove_prefix((is_lost ? lost_prefix : unreadable_prefix).size());
        const auto dot = name.find('.');
        const auto topic = base::uuid::from_text(name.substr(0, dot));
        if (!topic || dot == std::string_view::npos) return {};
        const partition_index index(number_in<std::int32_t>(name.substr(dot + 1)));
        loss.partitions[{*topic, index}] = is_lost ? loss_kind::lost : loss_kind::unreadable;
    }
    return loss;
}

node_id last_resort(const metadata_image& image, const topic_id& topic, partition_index index,
                    node_id last_leader) {
    const auto reports = [&](node_id id, loss_kind kind) {
        const auto* broker = image.broker(id);
        const auto name = feature_of(kind, topic, index);
        return broker && std::ranges::any_of(broker->registration.features,
                                             [&](const auto& each) { return each.name == name; });
    };
    if (!reports(last_leader, loss_kind::lost)) return last_leader;
    for (const auto each : image.partition(topic, index)->replicas) {
        if (reports(each, loss_kind::unreadable)) return each;
    }
    return last_leader;
}

}  // namespace weir::broker::controller
