#include "connect/worker/topics/missing_inputs.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/text/glob.hpp"
#include "base/time/clock.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/topics/topic_patterns.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {

missing_inputs::missing_inputs(const task_setup& setup)
    : setup_(setup), missing_(setup.component->from) {}

std::string missing_inputs::check() {
    // The writer of a topic may start at the same time.
    constexpr std::int64_t grace_ms = 10'000;
    if (missing_.empty() || !setup_.topics) return {};
    const auto listing = setup_.topics->latest();
    if (!listing || listing->error) return {};
    const auto& sink = *setup_.component;
    std::erase_if(missing_, [&](const std::string& wanted) {
        return std::ranges::any_of(listing->topics, [&](const kafka::topic_info& each) {
            return base::glob_matches(wanted, each.name) && is_subscribed(each.name, sink);
        });
    });
    const bool is_first = !since_ms_;
    if (is_first) since_ms_ = base::steady_ms();
    std::string out;
    for (const auto& each : missing_) {
        const auto& name = sink.from_regex.empty() ? each : sink.from_regex;
        if (is_first)
            base::log_info("{}: {}: waiting for the topic to be created", task_name(setup_), name);
        // Beside other inputs, a pattern may be meant for later topics.
        if (!pipeline::has_wildcard(each) || missing_.size() == sink.from.size())
            out = "waiting for an input topic that does not exist, or is not visible: " + name;
    }
    return base::steady_ms() - *since_ms_ > grace_ms ? out : "";
}

}  // namespace weir::connect::worker
