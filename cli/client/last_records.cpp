#include "cli/client/last_records.hpp"

#include <algorithm>
#include <deque>

#include "cli/client/job_mode.hpp"
#include "cli/stop_signals.hpp"

namespace weir::cli {
namespace {

struct backward_search {
    topic_reader::range window;
    std::int64_t missing = 0;
    std::deque<std::int64_t> offsets;  // of the last `missing` records in the window
};
using searches = std::map<topic_reader::ranges::key_type, backward_search>;

text_result<void> read_windows(const read_plan& plan, searches& open) {
    const auto opened = topic_reader::open(plan);
    if (!opened) return std::unexpected(opened.error());
    auto& reader = **opened;
    reader.parts().clear();
    for (const auto& [place, search] : open)
        reader.parts()[place] = search.window;
    const auto note = [&](const connect::kafka::message& record) {
        auto& search = open.at({std::string(record.topic), record.partition});
        search.offsets.push_back(record.offset);
        if (std::ssize(search.offsets) > search.missing) search.offsets.pop_front();
    };
    while (!reader.at_end() && !stop_requested()) {
        const auto came = reader.poll(std::chrono::milliseconds(100), 10'000, note);
        if (!came) return std::unexpected(came.error());
    }
    reader.close();
    return {};
}

}  // namespace

text_result<void> keep_last_records(read_plan plan, std::int64_t count,
                                    topic_reader::ranges& parts) {
    plan.to_end = true;
    // Otherwise the first partitions would use up the job's output.
    if (is_job() && !parts.empty()) count = std::min(count, 1 + 1000 / std::ssize(parts));
    searches open;
    for (auto& [place, part] : parts) {
        if (count == 0) part.begin = part.end;
        if (part.end - part.begin > count)
            open[place] = {.window = {.begin = part.end, .end = part.end}, .missing = count};
    }
    while (!open.empty() && !stop_requested()) {
        for (auto& [place, search] : open) {
            const auto [begin, end] = search.window;
            // The first window is enough if each record has a transaction of its own.
            const auto size = std::max(2 * search.missing + 16, 16 * (end - begin));
            search.window = {.begin = std::max(parts[place].begin, begin - size), .end = begin};
            search.offsets.clear();
        }
        if (auto read = read_windows(plan, open); !read) return read;
        for (auto& [place, search] : open) {
            search.missing -= std::ssize(search.offsets);
            if (search.missing == 0) parts[place].begin = search.offsets.front();
        }
        std::erase_if(open, [&](const auto& each) {
            return each.second.window.begin <= parts[each.first].begin;
        });
    }
    return {};
}

}  // namespace weir::cli
