#include "cli/verbs/dlq/replayed_letters.hpp"

#include <fmt/format.h>

#include "cli/client/text_form.hpp"
#include "connect/kafka/offsets.hpp"

namespace weir::cli::verbs {

std::string replay_group(std::string_view topic) {
    return std::string("weir-dlq-replay-").append(topic);
}

text_result<std::vector<replay_progress>> read_replay_progress(topic_reader& reader,
                                                               std::chrono::milliseconds timeout) {
    std::vector<connect::kafka::group_offset> asked;
    std::size_t count = 0;
    for (const auto& [place, part] : reader.parts()) {
        asked.push_back({.topic = place.first, .partition = place.second});
        count = std::max(count, static_cast<std::size_t>(place.second) + 1);
    }
    const auto known =
        connect::kafka::committed_offsets(reader.client(), std::move(asked), timeout);
    if (!known) return std::unexpected(known.error().text);
    std::vector<replay_progress> out(count);
    for (const auto& each : *known) {
        if (each.offset < 0) continue;
        auto parsed = replay_progress::parse(each.offset, each.metadata);
        if (!parsed) {
            return std::unexpected(
                fmt::format("group {} has an offset that another program committed: '{}'",
                            replay_group(each.topic), each.metadata));
        }
        out[static_cast<std::size_t>(each.partition)] = std::move(*parsed);
    }
    return out;
}

bool replayed_letters::has(const connect::kafka::message& letter) {
    if (has_failed_) return false;
    const std::string topic(letter.topic);
    auto& partitions = topics_[topic];
    const auto index = static_cast<std::size_t>(letter.partition);
    if (partitions.empty()) {
        const auto reader = topic_reader::open(
            {.cluster = cluster_, .topics = {topic}, .group = replay_group(topic)});
        auto read = reader ? read_replay_progress(**reader, std::chrono::seconds(10))
                           : std::unexpected(reader.error());
        has_failed_ = !read;
        if (has_failed_) {
            fmt::print(stderr, "weir: cannot read which records of {} were replayed: {}\n", topic,
                       escaped(read.error()));
            return false;
        }
        (*reader)->close();
        partitions = std::move(*read);
    }
    return index < partitions.size() && partitions[index].has(letter.offset);
}

}  // namespace weir::cli::verbs
