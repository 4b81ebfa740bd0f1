#include "broker/controller/core/partial_loss.hpp"

#include <fmt/format.h>

#include "base/text/numbers.hpp"

namespace weir::broker::controller {
namespace {

constexpr std::string_view epoch_prefix = "weir.previous.";
constexpr std::string_view lost_prefix = "weir.lost.";  // then TOPIC_ID.PARTITION
// The registration is stored as one metadata record.
constexpr std::size_t partitions_max = 1000;

template <class Int>
Int number_in(std::string_view text) {
    return base::take_number<Int>(text).value_or(-1);
}

template <class Features>
partial_loss loss_in(const Features& features, std::int64_t previous_epoch) {
    partial_loss loss{.previous_epoch = previous_epoch};
    for (const auto& each : features) {
        std::string_view name = each.name;
        if (name.starts_with(epoch_prefix)) {
            loss.previous_epoch = number_in<std::int64_t>(name.substr(epoch_prefix.size()));
        }
        if (!name.starts_with(lost_prefix)) continue;
        name.remove_prefix(lost_prefix.size());
        const auto dot = name.find('.');
        const auto topic = base::uuid::from_text(name.substr(0, dot));
        if (!topic || dot == std::string_view::npos) return {};
        loss.partitions.emplace(*topic, number_in<std::int32_t>(name.substr(dot + 1)));
    }
    return loss;
}

}  // namespace

void write_loss(const partial_loss& loss, protocol::broker_registration_request& request) {
    request.previous_broker_epoch = loss.partitions.empty() ? loss.previous_epoch : -1;
    if (loss.partitions.empty() || loss.partitions.size() > partitions_max) return;
    request.features.push_back({.name = fmt::format("{}{}", epoch_prefix, loss.previous_epoch)});
    for (const auto& [topic, index] : loss.partitions) {
        request.features.push_back(
            {.name = fmt::format("{}{}.{}", lost_prefix, topic.to_text(), index.value())});
    }
}

partial_loss read_loss(const protocol::broker_registration_request& request) {
    return loss_in(request.features, request.previous_broker_epoch);
}

partial_loss read_loss(const protocol::register_broker_record& record) {
    return loss_in(record.features, -1);
}

}  // namespace weir::broker::controller
