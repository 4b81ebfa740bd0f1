#include "connect/worker/task/used_topics.hpp"

namespace weir::connect::worker {

double counter_rate::measure(std::uint64_t total, std::int64_t now_ms) {
    constexpr std::int64_t interval_ms_min = 500;
    if (now_ms - measured_at_ms < interval_ms_min) return per_second;
    if (measured_at_ms != 0) {
        per_second = static_cast<double>(total - count) * 1000 /
                     static_cast<double>(now_ms - measured_at_ms);
    }
    count = total;
    measured_at_ms = now_ms;
    return per_second;
}

void used_topics::select(std::string_view topic) {
    constexpr std::size_t topics_max = 100'000;
    last_name_ = topic;
    if (const auto found = topics_.find(last_name_); found != topics_.end()) {
        last_ = &found->second;
        return;
    }
    const std::lock_guard lock(mutex_);
    last_ = topics_.size() < topics_max ? &topics_[last_name_] : &ignored_;
    last_->rate.measured_at_ms = measured_at_ms_;
}

void used_topics::take(std::vector<std::string>& into) {
    const std::lock_guard lock(mutex_);
    for (auto& [name, used] : topics_) {
        const auto records = used.records.load();
        if (records != used.taken) into.push_back(name);
        used.taken = records;
    }
}

void used_topics::measure_rates(std::int64_t now_ms) {
    const std::lock_guard lock(mutex_);
    measured_at_ms_ = now_ms;
    for (auto& [name, used] : topics_)
        used.rate.measure(used.records, now_ms);
}

topic_flows used_topics::flows() const {
    topic_flows out;
    const std::lock_guard lock(mutex_);
    for (const auto& [name, used] : topics_)
        out[name] = {.records = used.records, .per_second = used.rate.per_second};
    return out;
}

}  // namespace weir::connect::worker
