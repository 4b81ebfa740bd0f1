#include "connect/worker/captured_topics.hpp"

#include <algorithm>

#include "connect/pipeline/topic_pattern.hpp"

namespace weir::connect::worker {

void captured_topics::add_routed(std::span<const weir_text> topics, core::topic_list& routed) {
    for (const auto each : topics) {
        const auto name = encoder_.routed_topic(each);
        if (pipeline::is_topic_name(name)) core::add_topic(routed, name);
    }
}

write_result captured_topics::take(const weir_batch& batch) {
    if ((batch.loading == nullptr && batch.loading_count > 0) ||
        (batch.topics == nullptr && batch.topic_count > 0)) {
        return std::unexpected(
            cannot_heal("poll() returned a null array with a nonzero count of topics"));
    }
    add_routed({batch.topics, batch.topic_count}, wanted_);
    if ((batch.flags & WEIR_BATCH_CUTS) == 0) return {};
    const std::span loading(batch.loading, batch.loading_count);
    const auto is_same = [](weir_text now, const auto& before) {
        return data::view(now) == before;
    };
    if (!cuts_.has_loading() || !std::ranges::equal(loading, loading_, is_same)) {
        loading_.clear();
        for (const auto each : loading)
            loading_.emplace_back(data::view(each));
        core::topic_list routed;
        add_routed(loading, routed);
        cuts_.set_loading(std::move(routed));
    }
    return {};
}

write_result captured_topics::create(const pipeline::component& source, topic_writer& out) {
    for (auto& topic : std::exchange(wanted_, {})) {
        // With `compact`, the first row shows whether the table has a key, so wait for the load.
        if (source.compact && std::ranges::binary_search(cuts_.loading(), topic)) {
            wanted_.push_back(std::move(topic));
            continue;
        }
        if (auto made = out.make_topic({.topic = topic, .key = base::bytes_view()}); !made)
            return made;
    }
    return {};
}

}  // namespace weir::connect::worker
