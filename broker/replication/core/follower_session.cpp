#include "broker/replication/core/follower_session.hpp"

#include <limits>

namespace weir::broker::replication {

void follower_session::shorten(protocol::fetch_request& request) {
    request.session_id = id_;
    request.session_epoch = epoch_;
    ++round_;
    for (auto& topic : request.topics) {
        std::erase_if(topic.partitions, [&](const auto& each) {
            const position now{.epoch = each.current_leader_epoch,
                               .from = each.fetch_offset,
                               .last_epoch = each.last_fetched_epoch,
                               .log_start = each.log_start_offset};
            const auto [known, is_added] =
                partitions_.try_emplace({topic.topic_id, each.partition});
            const auto before = std::exchange(known->second, {.sent = now, .round = round_});
            return !is_added && before.sent == now;
        });
    }
    std::erase_if(request.topics, [](const auto& each) { return each.partitions.empty(); });
    std::erase_if(partitions_, [&](const auto& each) {
        if (each.second.round == round_) return false;
        auto& forgotten = request.forgotten_topics_data;
        const auto& [topic, index] = each.first;
        if (forgotten.empty() || forgotten.back().topic_id != topic) {
            forgotten.emplace_back().topic_id = topic;
        }
        forgotten.back().partitions.push_back(index);
        return true;
    });
}

void follower_session::on_response(std::int32_t session_id) {
    id_ = session_id;
    if (id_ == 0) return restart();
    epoch_ = epoch_ == std::numeric_limits<std::int32_t>::max() ? 1 : epoch_ + 1;
}

void follower_session::restart() {
    epoch_ = 0;
    partitions_.clear();
}

}  // namespace weir::broker::replication
