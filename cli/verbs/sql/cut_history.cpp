#include "cli/verbs/sql/cut_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

namespace weir::cli::verbs {
namespace {

bool lists(const cuts::topic_list& topics, const std::string& topic) {
    return std::ranges::binary_search(topics, topic);
}

bool has_topic(const cuts::partition_offsets& ends, const std::string& topic) {
    const auto found = ends.lower_bound({topic, 0});
    return found != ends.end() && found->first.first == topic;
}

// The offsets of a topic that was created again say nothing about those of the former one.
bool share_offsets(const past_cut& left, const past_cut& right) {
    const auto ids = std::pair(left.id_of(cuts::cuts_topic), right.id_of(cuts::cuts_topic));
    return ids.first == ids.second || ids.first == 0 || ids.second == 0;
}

bool has_grown(const past_cut& from, const past_cut& to, const cuts::topic_list& topics,
               std::int64_t slack = 0) {
    return std::ranges::any_of(to.content.ends, [&](const auto& each) {
        const auto added = each.second - cuts::offset_in(from.content.ends, each.first);
        return lists(topics, each.first.first) && (added < 0 || added > slack);
    });
}

// A view does not list a partition that it has not heard of.
bool has_changed(const past_cut& from, const past_cut& to, const cuts::topic_list& topics) {
    const bool has_other_partitions =
        (from.head && from.head != to.head && from.head->partitions != to.head->partitions) ||
        !std::ranges::includes(from.content.unsettled, to.content.unsettled);
    const auto begins_load = [&](const std::string& each) {
        return lists(to.content.loading, each) && !lists(from.content.loading, each);
    };
    return !topics.empty() && (has_other_partitions || has_grown(from, to, topics) ||
                               std::ranges::any_of(topics, begins_load));
}

bool is_whole(const past_cut& result) {
    const auto& moment = result.content.moment;
    return !moment.is_partial && (moment.inputs.empty() || moment.offset != cuts::unknown_moment);
}

std::optional<past_cut> last_until(cut_timeline& of, std::int64_t time_us) {
    return of.last([&](const auto& each) { return each.content.time_us <= time_us; });
}

}  // namespace

cuts::partition_offsets past_moment::ends() const {
    cuts::partition_offsets out;
    for (const auto& [name, each] : topics) {
        for (const auto& end : each.cut.content.ends) {
            if (end.first.first == name) out.insert(end);
        }
    }
    return out;
}

// Any source may write an input of a view, but a transform matters only for its own outputs.
void cut_history::add_record(const std::string& writer, cut_timeline::packed_record record) {
    const auto known = writers_.find(writer);
    if (known != writers_.end() && known->second.head(0)->last.content.is_of_source())
        return known->second.add_record(std::move(record));
    const auto head = cuts::unpack_head(record.value);
    if (head && !head->last.content.is_of_source()) {
        const auto& last = head->last.content;
        const auto is_read = [&](const auto& each) { return lists(topics_, each); };
        if (std::ranges::none_of(last.outputs, is_read)) return;
        for (const auto& each : last.moment.inputs)
            cuts::add_topic(inputs_, each);
    }
    if (head || known != writers_.end()) writers_[writer].add_record(std::move(record));
}

void cut_history::add_recent(const std::string& writer, cuts::placed_cut cut) {
    if (const auto found = writers_.find(writer); found != writers_.end())
        found->second.add_recent(std::move(cut));
}

void cut_history::finish() {
    auto kept = inputs_;
    for (const auto& each : topics_)
        cuts::add_topic(kept, each);
    for (auto& [name, each] : writers_)
        each.restrict_to(kept);
}

std::optional<past_moment::topic> cut_history::writer_of(const std::string& topic,
                                                         std::int64_t time_us) {
    std::optional<past_moment::topic> out;
    for (auto& [name, each] : writers_) {
        auto cut = last_until(each, time_us);
        if (!cut || !has_topic(cut->content.ends, topic)) continue;
        if (!out || out->cut.content.time_us < cut->content.time_us) out = {name, std::move(*cut)};
    }
    if (!out) return out;
    auto& writer = writers_.at(out->writer);
    const bool is_removed = writer.newest() == nullptr && !writer.next(out->cut);
    return is_removed ? std::nullopt : out;
}

bool cut_history::may_lack_cuts(const std::string& writer, const past_cut& last,
                                std::int64_t time_us) {
    auto& of = writers_.at(writer);
    if (const auto later = of.next(last)) {
        // The first ends of a run lie behind the markers of the last transaction.
        return later->content.n != last.content.n + 1 && !of.is_recent(last) &&
               has_grown(last, *later, topics_, 1);
    }
    const auto* newest = of.newest();
    return newest != nullptr && newest->content.n != last.content.n &&
           last.content.time_us < time_us;
}

bool cut_history::was_ever_written(const std::string& topic) {
    return writer_of(topic, INT64_MAX).has_value();
}

cut_history::attempt cut_history::begin_attempt(const past_moment& of, std::int64_t time_us) {
    attempt out{.time_us = time_us};
    const auto add = [&](const past_moment::topic& each) {
        if (each.cut.content.is_of_source()) out.sources.emplace(each.writer, each.cut);
    };
    for (const auto& [name, each] : of.topics)
        add(each);
    for (const auto& each : inputs_) {
        if (const auto writer = writer_of(each, time_us)) add(*writer);
    }
    for (const auto& [name, cut] : out.sources) {
        const auto later = writers_.at(name).next(cut);
        if (later && share_offsets(cut, *later)) out.moment = std::min(out.moment, later->offset);
    }
    return out;
}

// The time of the earliest cut of the attempt that the result does not reflect.
std::optional<std::int64_t> cut_history::first_change(const attempt& at, const past_cut& result) {
    const auto& moment = result.content.moment;
    std::optional<std::int64_t> out;
    for (const auto& [name, last] : at.sources) {
        auto& source = writers_.at(name);
        const auto is_reflected = [&](const past_cut& each) {
            if (each.content.time_us > at.time_us) return false;
            return share_offsets(each, result) ? each.offset < moment.offset
                                               : each.content.time_us <= result.content.time_us;
        };
        const auto reflected = source.last(is_reflected).value_or(past_cut());
        if (!has_changed(reflected, last, moment.inputs)) continue;
        const auto unchanged = source.last([&](const past_cut& each) {
            return is_reflected(each) || (each.content.time_us <= at.time_us &&
                                          !has_changed(reflected, each, moment.inputs));
        });
        const auto changed = unchanged ? source.next(*unchanged) : std::nullopt;
        const auto time_us = changed ? changed->content.time_us : 1;
        out = std::min(out.value_or(at.time_us), time_us);
    }
    return out;
}

// The transform's cut that comes closest to the attempt. It may have been written later.
std::optional<past_cut> cut_history::result_at(const attempt& at, const past_moment::topic& from) {
    auto& writer = writers_.at(from.writer);
    std::optional best = from.cut;
    while (best && (!is_whole(*best) || best->content.moment.offset > at.moment))
        best = writer.previous(*best);
    const auto is_enough = [&] {
        return best && best->content.loading.empty() &&
               (best->content.moment.inputs.empty() || !first_change(at, *best));
    };
    for (auto later = writer.next(from.cut); later && !is_enough(); later = writer.next(*later)) {
        if (!share_offsets(*later, from.cut) || later->content.moment.offset > at.moment) break;
        if (is_whole(*later) && !later->content.moment.inputs.empty()) best = later;
    }
    return best;
}

void cut_history::describe(const attempt& at, past_moment& into) {
    for (const auto& [name, cut] : at.sources) {
        into.time_us = std::max(into.time_us, cut.content.time_us);
        into.may_lack_cuts |= may_lack_cuts(name, cut, at.time_us);
    }
    for (const auto& [name, each] : into.topics) {
        const auto& cut = each.cut.content;
        if (cut.is_of_source() || (!cut.moment.inputs.empty() && !at.sources.empty())) continue;
        into.apart.push_back(name);
        into.time_us = std::max(into.time_us, cut.time_us);
    }
}

std::expected<past_moment, std::string> cut_history::find(std::int64_t time_us) {
    // Each round goes back to before a change that a view has not published on its own.
    for (past_moment out;;) {
        out.topics.clear();
        for (const auto& topic : topics_) {
            auto writer = writer_of(topic, time_us);
            if (writer) out.topics.emplace(topic, std::move(*writer));
            if (!writer && was_ever_written(topic))
                return std::unexpected(fmt::format("the history of {} begins later", topic));
        }
        const auto at = begin_attempt(out, time_us);
        for (auto& [topic, each] : out.topics) {
            const auto cut = each.cut.content.is_of_source() ? each.cut : result_at(at, each);
            if (!cut || lists(cut->content.loading, topic))
                return std::unexpected(fmt::format("{} was still being loaded", topic));
            each.cut = *cut;
            const auto changed_us = first_change(at, *cut);
            if (!changed_us) continue;
            time_us = std::min(time_us, *changed_us - 1);
            out.behind.emplace(cut->content.by, *changed_us);
        }
        for (auto& [name, each] : writers_) {
            if (each.is_damaged())
                return std::unexpected("__weir-history has a record that this release cannot read");
        }
        if (time_us != at.time_us) continue;
        describe(at, out);
        return out;
    }
}

cuts::partition_lists cut_history::partitions_at(std::int64_t time_us) {
    std::map<std::int64_t, cuts::partition_lists> by_time;
    for (auto& [name, each] : writers_) {
        if (const auto cut = last_until(each, time_us))
            by_time[cut->content.time_us] = cut->head->partitions;
    }
    cuts::partition_lists out;
    for (auto& [time, lists] : std::views::reverse(by_time))
        out.merge(lists);
    return out;
}

// The source writes a record whenever `reloading` changes, so the heads show every load.
bool cut_history::has_load_since(const std::string& topic, const past_moment::topic& at,
                                 const cuts::partition_offsets& first_offsets) {
    auto& writer = writers_.at(at.writer);
    std::shared_ptr<const cuts::history_head> start;
    bool is_finished = false;
    for (auto record = at.cut.record + 1; record-- > 0;) {
        const auto head = writer.head(record);
        if (lists(head->reloading, topic)) {
            if (is_finished) start = head;
            continue;
        }
        // Only now is it certain that `start` is the beginning of the load.
        if (start) {
            return std::ranges::all_of(first_offsets, [&](const auto& each) {
                return each.first.first != topic ||
                       each.second <= cuts::offset_in(start->last.content.ends, each.first);
            });
        }
        is_finished = !lists(head->last.content.unfinished, topic);
    }
    return false;
}

}  // namespace weir::cli::verbs
