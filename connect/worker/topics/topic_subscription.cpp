#include "connect/worker/topics/topic_subscription.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/text/glob.hpp"
#include "base/time/clock.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/topics/topic_patterns.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {

topic_subscription::topic_subscription(const task_setup& setup)
    : setup_(setup),
      has_patterns_(has_patterns(setup.component->from)),
      changed_at_ms_(base::steady_ms()) {}

kafka::client_result<void> topic_subscription::open(kafka::group_consumer& consumer) {
    if (has_patterns_) setup_.topics->list([this] { return setup_.control->is_ending(); });
    const auto subscribed = has_patterns_ ? update(consumer) : subscribe(consumer, {});
    if (!subscribed) return std::unexpected(subscribed.error());
    return {};
}

kafka::client_result<bool> topic_subscription::update(kafka::group_consumer& consumer) {
    auto latest = has_patterns_ ? setup_.topics->latest() : nullptr;
    if (!latest || latest == listing_) return false;
    if (latest->error) {
        setup_.metrics->had_client_error = true;  // the lag watch then reports the reason
        return false;
    }
    const bool is_first = !std::exchange(listing_, std::move(latest));
    auto changed = subscribe(consumer, listing_->topics);
    if (is_first) log_unmatched_patterns();
    return changed;
}

kafka::client_result<bool> topic_subscription::subscribe(
    kafka::group_consumer& consumer, const std::vector<kafka::topic_info>& existing) {
    auto names = subscription_of(*setup_.component, existing);
    // A subscription cannot be empty. The client gives up the partitions of deleted topics anyway.
    if (names.empty() || names == names_) return false;
    if (const auto done = consumer.subscribe(names); !done) return std::unexpected(done.error());
    names_ = std::move(names);
    changed_at_ms_ = base::steady_ms();
    return true;
}

void topic_subscription::log_unmatched_patterns() const {
    const auto& component = *setup_.component;
    for (const auto& pattern : component.from) {
        const auto matches = [&](const auto& name) { return base::glob_matches(pattern, name); };
        if (!pipeline::has_wildcard(pattern) || std::ranges::any_of(names_, matches)) continue;
        base::log_info("{}: {}: waiting for the topic to be created{}", task_name(setup_),
                       component.from_regex.empty() ? pattern : component.from_regex,
                       setup_.options->security
                           ? "; a pattern finds only topics that the user may describe"
                           : "");
    }
}

bool topic_subscription::contains(const std::string& topic) const {
    return std::ranges::binary_search(names_, topic);
}

milliseconds topic_subscription::age() const {
    return milliseconds(base::steady_ms() - changed_at_ms_);
}

}  // namespace weir::connect::worker
