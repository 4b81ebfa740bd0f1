#include "cli/verbs/verify/input_mark.hpp"

#include <algorithm>

#include "connect/kafka/offsets.hpp"
#include "connect/sdk/outcome.hpp"
#include "connect/worker/topics/topic_patterns.hpp"

namespace weir::cli::verbs {

text_result<std::unique_ptr<topic_reader>> input_mark::open(bool uncommitted) const {
    // A pattern, unlike a name, may match no topic.
    auto patterns = sink_.from;
    for (auto& each : patterns)
        each += '*';
    return topic_reader::open({.cluster = cluster_,
                               .topics = std::move(patterns),
                               .start = start_at::beginning,
                               .to_end = true,
                               .uncommitted = uncommitted});
}

text_result<void> input_mark::set() {
    const auto reader = open(true);
    if (!reader) return std::unexpected(reader.error());
    unread_ = std::move((*reader)->parts());
    (*reader)->close();
    std::erase_if(unread_, [this](const auto& each) {
        return !connect::worker::is_subscribed(each.first.first, sink_);
    });
    return {};
}

text_result<bool> input_mark::is_reached(std::span<const weir_partition> next) {
    bool has_moved = false;
    for (const auto& each : next) {
        const auto found = unread_.find({std::string(sdk::view(each.topic)), each.partition});
        if (found == unread_.end() || each.offset <= found->second.begin) continue;
        found->second.begin = each.offset;
        has_moved = true;
    }
    std::erase_if(unread_, [](const auto& each) { return each.second.begin >= each.second.end; });
    if (unread_.empty() || has_moved) return unread_.empty();
    const auto reader = open(false);
    if (!reader) return std::unexpected(reader.error());
    auto out = has_only_markers(**reader);
    (*reader)->close();
    return out;
}

text_result<bool> input_mark::is_reached_by_group() {
    if (unread_.empty()) return true;
    // With read_committed, the request would wait for the component's open transaction.
    const auto reader =
        topic_reader::open({.cluster = cluster_, .uncommitted = true, .group = sink_.group});
    if (!reader) return std::unexpected(reader.error());
    std::vector<connect::kafka::group_offset> asked;
    asked.reserve(unread_.size());
    for (const auto& [place, part] : unread_)
        asked.push_back({.topic = place.first, .partition = place.second});
    const auto found = committed_offsets((*reader)->client(), asked, std::chrono::seconds(10));
    (*reader)->close();
    if (!found) return std::unexpected(found.error().text);
    std::vector<weir_partition> next;
    next.reserve(found->size());
    for (const auto& each : *found)
        next.push_back(
            {.topic = sdk::text(each.topic), .partition = each.partition, .offset = each.offset});
    return is_reached(next);
}

text_result<bool> input_mark::has_only_markers(topic_reader& reader) const {
    for (const auto& [place, part] : unread_) {
        // A transaction that began before the mark is still open.
        if (reader.parts()[place].end < part.end) return false;
    }
    reader.parts() = unread_;
    while (!reader.at_end()) {
        const auto count = reader.poll(std::chrono::milliseconds(10), 1, [](const auto&) {});
        if (!count) return std::unexpected(count.error());
        if (*count > 0) return false;
    }
    return true;
}

}  // namespace weir::cli::verbs
