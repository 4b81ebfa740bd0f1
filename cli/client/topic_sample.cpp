#include "cli/client/topic_sample.hpp"

#include <algorithm>

#include "connect/kafka/record_views.hpp"

namespace weir::cli {
namespace {

using connect::data::topic_record;

constexpr int sampled_partitions_max = 8;
constexpr std::size_t sample_bytes_max = std::size_t{256} << 20;

}  // namespace

topic_record copy_of(const topic_record& from, connect::data::arena& memory) {
    const auto copy = [&](std::string_view text) { return memory.copy(text); };
    auto out = from;
    out.topic = copy(out.topic);
    out.key = out.key.transform(copy);
    out.value = out.value.transform(copy);
    const auto headers = memory.take_array<connect::data::record_header>(out.headers.size());
    for (std::size_t index = 0; index < headers.size(); ++index)
        headers[index] = {copy(out.headers[index].key), out.headers[index].value.transform(copy)};
    out.headers = headers;
    return out;
}

text_result<std::vector<topic_record>> sample_topics(read_plan plan, connect::data::arena& memory) {
    plan.start = start_at::last;
    plan.to_end = true;
    const auto reader = topic_reader::open(std::move(plan));
    if (!reader) return std::unexpected(reader.error());
    std::map<std::string, int> partitions;
    for (auto& [place, part] : (*reader)->parts()) {
        if (part.begin < part.end && ++partitions[place.first] > sampled_partitions_max)
            part.begin = part.end;
    }
    std::vector<topic_record> out;
    const auto keep = [&](const connect::kafka::message& each) {
        if (each.value)
            out.push_back(copy_of(connect::kafka::topic_record_of(each, memory), memory));
    };
    while (!(*reader)->at_end() && memory.size_bytes() < sample_bytes_max) {
        const auto came = (*reader)->poll(std::chrono::milliseconds(100), 100, keep);
        if (!came) return std::unexpected(came.error());
    }
    std::ranges::sort(out, std::greater(),
                      [](const auto& each) { return std::pair(each.timestamp_ms, each.offset); });
    return out;
}

}  // namespace weir::cli
