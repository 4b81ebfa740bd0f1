#include "broker/client/core/group_topics.hpp"

#include <algorithm>

namespace weir::broker::client {

void group_topics::subscribe(const std::vector<std::string>& topics) {
    subscribed_ = {topics.begin(), topics.end()};
    forget_unwatched();
}

void group_topics::forget_unwatched() {
    std::erase_if(known_, [this](const auto& each) {
        return !subscribed_.contains(each.first) && !led_.contains(each.first);
    });
}

std::set<std::string> group_topics::names() const {
    auto out = subscribed_;
    out.insert(led_.begin(), led_.end());
    return out;
}

bool group_topics::update(const std::string& topic, error_code error,
                          std::int32_t partition_count) {
    const bool is_subscribed = subscribed_.contains(topic);
    if (!is_subscribed && !led_.contains(topic)) return false;
    auto& state = known_[topic];
    // An election, for example, is no reason for a rebalance.
    if (error != error_code::unknown_topic_or_partition && is_retriable(error)) return false;
    state.partition_count = error == error_code::none ? partition_count : 0;
    const bool differs = std::exchange(state.error, error) != error;
    return differs && is_subscribed && error != error_code::none;
}

bool group_topics::is_known() const {
    const auto has_state = [this](const std::string& each) { return known_.contains(each); };
    return std::ranges::all_of(subscribed_, has_state) && std::ranges::all_of(led_, has_state);
}

partition_counts group_topics::existing() const {
    partition_counts out;
    for (const auto& [name, state] : known_) {
        if (state.partition_count > 0 && subscribed_.contains(name))
            out.emplace_hint(out.end(), name, state.partition_count);
    }
    return out;
}

std::vector<std::string> group_topics::join() {
    led_.clear();
    assigned_.clear();
    forget_unwatched();
    joined_ = existing();
    std::vector<std::string> out;
    out.reserve(joined_.size());
    for (const auto& each : joined_)
        out.push_back(each.first);
    return out;
}

void group_topics::lead(const member_subscriptions& members) {
    for (const auto& each : members)
        led_.insert(each.second.begin(), each.second.end());
}

const partition_counts& group_topics::fix_counts() {
    for (const auto& name : led_)
        assigned_[name] = known_.at(name).partition_count;
    return assigned_;
}

bool group_topics::has_changed() const {
    if (!is_known()) return false;
    return existing() != joined_ || std::ranges::any_of(assigned_, [this](const auto& each) {
               return known_.at(each.first).partition_count != each.second;
           });
}

}  // namespace weir::broker::client
