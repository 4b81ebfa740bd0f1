#include "connect/worker/core/source_cuts.hpp"

#include <algorithm>

namespace weir::connect::worker::core {
namespace {

// Five minutes of the highest rate of cuts. A view that lags further still meets the others
// whenever their moments are equal.
constexpr std::size_t changes_max = 60'000;
constexpr std::size_t stops_max = 10'000;

bool has_offset(const std::deque<std::int64_t>& offsets, moment_range between) {
    const auto found = std::ranges::lower_bound(offsets, between.from);
    return found != offsets.end() && *found < between.to;
}

}  // namespace

void source_cuts::add(const entry& cut) {
    end_ = cut.offset + 1;
    if (cut.follows_gap) gaps_.push_back(cut.offset);
    if (cut.is_stop) stops_.push_back(end_);
    if (gaps_.size() > stops_max) gaps_.pop_front();
    while (!stops_.empty() && (stops_.size() > stops_max || stops_.front() < needed_from_))
        stops_.pop_front();
    for (const auto& name : cut.topics) {
        auto& topic = topics_[name];
        const auto before = std::exchange(topic.latest, cut.offset);
        if (!topic.is_watched) {
            topic.forgotten = before;
            continue;
        }
        auto& earlier = topic.earlier;
        if (before >= 0) earlier.push_back(before);
        while (!earlier.empty() && (earlier.size() > changes_max || earlier[0] < needed_from_)) {
            topic.forgotten = earlier.front();
            earlier.pop_front();
        }
    }
}

bool source_cuts::has_changed(const topic_list& topics, moment_range between) const {
    if (between.to <= between.from) return false;
    if (has_offset(gaps_, between)) return true;
    return std::ranges::any_of(topics, [&](const auto& name) {
        const auto found = topics_.find(name);
        if (found == topics_.end() || found->second.latest < between.from) return false;
        const auto& topic = found->second;
        return topic.latest < between.to || topic.forgotten >= between.from ||
               has_offset(topic.earlier, between);
    });
}

bool source_cuts::passes_stop(moment_range between) const {
    return has_offset(stops_, between);
}

void source_cuts::watch(const topic_list& topics) {
    for (const auto& name : topics)
        topics_[name].is_watched = true;
}

bool advance_moment(cut_moment& written, cut_moment now, const source_cuts& history,
                    bool may_renew) {
    const auto holds_at = [&](std::int64_t moment) {
        return !history.has_changed(written.inputs, {written.offset, moment});
    };
    const bool is_known = std::min(now.offset, written.offset) != unknown_moment;
    const bool is_alike = now.inputs == written.inputs && now.is_partial == written.is_partial;
    if (!is_alike || (is_known ? !holds_at(now.offset) : now.offset != written.offset)) {
        written = std::move(now);
        return !written.is_partial;  // a partial cut is needed only for records
    }
    if (!may_renew || !is_known || written.is_partial) return false;
    if (history.end() <= written.offset || !holds_at(history.end())) return false;
    written.offset = history.end();
    return true;
}

}  // namespace weir::connect::worker::core
