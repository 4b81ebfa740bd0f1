#include "connect/worker/core/cut_aligner.hpp"

#include <algorithm>

namespace weir::connect::worker::core {
namespace {

using entry = cut_aligner::entry;

constexpr std::size_t lane_size_max = 20'000;  // entries and their ends

void join_entries(entry& into, entry later) {
    raise_offsets(into.ends, later.ends);
    later.ends = std::move(into.ends);
    later.covers.from = std::min(into.covers.from, later.covers.from);
    into = std::move(later);
}

bool is_same(const shared_topics& left, const shared_topics& right) {
    return left == right || *left == *right;
}

}  // namespace

const shared_topics& no_topics() {
    static const auto empty = std::make_shared<const topic_list>();
    return empty;
}

void join_steps(input_step& into, input_step later) {
    raise_offsets(into.ends, later.ends);
    later.ends = std::move(into.ends);
    later.is_divisible &= into.is_divisible;
    later.follows_stop = into.follows_stop;
    into = std::move(later);
}

void cut_aligner::add(const std::string& writer, entry added) {
    auto& to = lanes_[writer];
    const auto& before = to.waiting.empty() ? to.taken : to.waiting.back();
    if (writer == sources) added.moment = std::max(added.moment, before.moment);
    if (!is_same(added.inputs, before.inputs)) history_.watch(*added.inputs);
    // Equal lists share their memory.
    for (const auto list : {&entry::loading, &entry::unfinished, &entry::inputs}) {
        if (is_same(added.*list, before.*list)) added.*list = before.*list;
    }
    to.waiting_ends += added.ends.size();
    if (!to.waiting.empty() && before.is_partial) {
        to.waiting_ends -= before.ends.size() + added.ends.size();
        join_entries(to.waiting.back(), std::move(added));
        to.waiting_ends += before.ends.size();
    } else {
        to.waiting.push_back(std::move(added));
    }
    if (to.waiting.size() + to.waiting_ends > lane_size_max) shorten(to);
}

// Keeps the stops, at which the other lanes have a cut too. If that is not enough, the oldest go.
void cut_aligner::shorten(lane& of) const {
    std::deque<entry> kept;
    for (auto& each : of.waiting) {
        if (kept.empty() || history_.passes_stop({kept.back().moment, each.moment})) {
            kept.push_back(std::move(each));
        } else {
            join_entries(kept.back(), std::move(each));
        }
    }
    of.waiting_ends = 0;
    for (const auto& each : kept)
        of.waiting_ends += each.ends.size();
    while (kept.size() > 1 && kept.size() + of.waiting_ends > lane_size_max / 2) {
        of.waiting_ends -= kept[0].ends.size() + kept[1].ends.size();
        join_entries(kept[0], std::move(kept[1]));
        kept[1] = std::move(kept[0]);
        kept.pop_front();
        of.waiting_ends += kept[0].ends.size();
    }
    of.waiting = std::move(kept);
}

void cut_aligner::release(const std::string& writer) {
    const auto found = lanes_.find(writer);
    if (found == lanes_.end()) return;
    auto& waiting = found->second.waiting;
    entry all;
    for (const auto& each : std::exchange(waiting, {}))
        raise_offsets(all.ends, each.ends);
    found->second.waiting_ends = all.ends.size();
    waiting.push_back(std::move(all));
}

bool cut_aligner::want_earliest() {
    lane* earliest = nullptr;
    for (auto& [writer, each] : lanes_) {
        each.wanted = 0;
        if (each.waiting.empty()) continue;
        if (aligns_ && each.waiting.front().is_partial) {
            awaited_ = &writer;
        } else if (!earliest || each.waiting.front().moment < earliest->waiting.front().moment) {
            earliest = &each;
        }
    }
    if (earliest != nullptr) earliest->wanted = 1;
    return earliest != nullptr;
}

cut_aligner::agreement cut_aligner::target() const {
    agreement out;
    for (const auto& [writer, each] : lanes_) {
        const auto& last = each.last();
        if (writer == sources ? last.moment == 0 : last.inputs->empty()) continue;
        out.moment = std::max(out.moment, last.moment);
        ++out.lane_count;
        out.has_transform |= writer != sources;
    }
    return out;
}

bool cut_aligner::is_behind(const std::string& writer, const lane& of,
                            const agreement& wanted) const {
    // The reader's stored offsets may lie anywhere before the first entry.
    if (!of.has_begun && of.wanted == 0) return true;
    if (!aligns_) return false;
    if (writer == sources)
        return of.wanted < of.waiting.size() && of.waiting[of.wanted].covers.from < wanted.moment;
    const auto& last = of.last();
    if (last.is_partial) return true;
    if (last.inputs->empty()) return false;
    if (last.moment == unknown_moment) return wanted.lane_count > 1;
    return history_.has_changed(*last.inputs, {last.moment, wanted.moment});
}

bool cut_aligner::want_agreement() {
    for (bool has_moved = true; std::exchange(has_moved, false);) {
        const auto wanted = target();
        for (auto& [writer, each] : lanes_) {
            // A transform's next entry may move the target, also back.
            for (bool may_move = true; may_move && is_behind(writer, each, wanted);) {
                awaited_ = &writer;
                if (each.wanted == each.waiting.size()) return false;
                ++each.wanted;
                has_moved = true;
                may_move = writer == sources || each.last().moment < wanted.moment;
            }
        }
    }
    return true;
}

void cut_aligner::collect_lists() {
    const auto collect = [this](shared_topics entry::* list) {
        auto all = std::make_shared<topic_list>();
        for (const auto& [writer, each] : lanes_) {
            for (const auto& topic : *(each.taken.*list))
                add_topic(*all, topic);
        }
        return all;
    };
    current_.loading = collect(&entry::loading);
    current_.unfinished = collect(&entry::unfinished);
    current_.upstream = collect(&entry::inputs);
}

std::optional<input_step> cut_aligner::take() {
    awaited_ = nullptr;
    if (!want_earliest() || !want_agreement()) return std::nullopt;
    awaited_ = nullptr;
    const auto agreed = target();
    partition_offsets ends;
    bool changes_lists = false;
    bool is_partial = false;
    for (auto& [writer, each] : lanes_) {
        const auto& last = each.last();
        changes_lists |= last.loading != each.taken.loading || last.inputs != each.taken.inputs ||
                         last.unfinished != each.taken.unfinished;
        for (; each.wanted > 0; --each.wanted) {
            each.taken = std::move(each.waiting.front());
            each.waiting.pop_front();
            each.waiting_ends -= each.taken.ends.size();
            if (ends.empty()) ends.swap(each.taken.ends);
            raise_offsets(ends, std::exchange(each.taken.ends, {}));
        }
        each.has_begun = true;
        is_partial |= each.taken.is_partial;
    }
    if (changes_lists) collect_lists();
    const auto before = current_.moment.value_or(0);
    const auto now = agreed.has_transform ? agreed.moment : lanes_[sources].taken.covers.to;
    const bool is_mixed = !aligns_ && (agreed.lane_count > 1 || is_partial);
    current_.moment = is_mixed ? std::nullopt : std::optional(now);
    auto out = current_;
    out.ends = std::move(ends);
    out.follows_stop = !is_mixed && history_.passes_stop({before, now});
    history_.forget_before(now);
    has_begun_ = true;
    return out;
}

}  // namespace weir::connect::worker::core
