// The part of cut_input that asks the cluster for topics and offsets.
#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/topics/given_offsets.hpp"
#include "connect/worker/topics/topic_ids.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds query_timeout{2000};
constexpr std::int64_t query_backoff_ms = 20;
constexpr std::int64_t refresh_interval_ms = 1000;
constexpr std::int64_t id_check_interval_ms = 5000;
constexpr std::int16_t topic_authorization_failed = 29;

core::partition_name name_of(const weir_partition& partition) {
    return {std::string(data::view(partition.topic)), partition.partition};
}

}  // namespace

// The lag watch then finds out whether the cluster is unreachable, and reports it.
bool cut_input::note_failure(const kafka::client_error& error) {
    setup_.metrics->had_client_error = true;
    base::log_debug("{}: {}", task_name(setup_), error.text);
    return false;
}

std::optional<core::partition_offsets> cut_input::query(partitions of, bound which) {
    core::partition_offsets out;
    if (of.empty()) return out;
    for (auto& each : of)
        each.offset = which == bound::first ? kafka::from_beginning : kafka::from_end;
    const auto found = which == bound::stable
                           ? consumer_->end_offsets(std::move(of), query_timeout)
                           : kafka::offsets_at_times(*cluster_, std::move(of), query_timeout);
    if (!found) {
        note_failure(found.error());
        return std::nullopt;
    }
    for (const auto& each : *found) {
        if (each.offset < 0) return std::nullopt;
        core::raise_offset(out, {each.topic, each.partition}, each.offset);
    }
    return out;
}

read_result cut_input::assign(const core::partition_offsets& offsets) {
    partitions wanted;
    for (const auto& [name, offset] : offsets)
        wanted.push_back({name.first, name.second, offset});
    const auto assigned = consumer_->assign(wanted);
    if (!assigned) return std::unexpected(may_heal(assigned.error().text));
    return {};
}

std::optional<std::vector<kafka::topic_info>> cut_input::list_topics() {
    // Discards connection errors, which would pile up in the client's queue.
    cluster_->poll(milliseconds(0), 100, [](const auto&) {});
    auto topics = cluster_->all_topics(query_timeout);
    if (topics) return std::move(*topics);
    note_failure(topics.error());
    return std::nullopt;
}

cut_input::answer cut_input::refresh() {
    const auto topics = list_topics();
    const bool awaits_topics = opened_.empty() && !topics_.empty();
    due_.refresh_ms = base::steady_ms() + (awaits_topics ? idle_poll.count() : refresh_interval_ms);
    if (!topics) return false;
    partitions added;
    std::size_t known_count = 0;
    bool lists_cuts = false;
    for (const auto& topic : *topics) {
        const bool is_cuts = topic.name == core::cuts_topic;
        if (!is_cuts && !is_input(topic.name)) continue;
        if (topic.error_code != 0) return false;
        lists_cuts = lists_cuts || is_cuts;
        for (const auto index : topic.partitions) {
            const core::partition_name name(topic.name, index);
            if (queues_.find(name) != nullptr) {
                ++known_count;
            } else if (is_own(name)) {
                added.push_back({topic.name, index});
            }
        }
    }
    if (known_count < opened_.size() || (has_cuts_topic_ && !lists_cuts))
        return std::unexpected(may_heal("an input topic or weir-cuts was deleted; restarting"));
    if (!resume_) return lists_cuts && !has_cuts_topic_ ? open_cuts() : true;
    if (auto same = check_topic_ids(); !same) return std::unexpected(same.error());
    if (lists_cuts && !has_cuts_topic_) {
        if (auto opened = open_cuts(); !opened || !*opened) return opened;
    }
    return open_partitions(added);
}

// A fetch names its topic, so it may continue at the old offset in a recreated one.
read_result cut_input::check_topic_ids() {
    if (opened_.empty() || base::steady_ms() < due_.check_ids_ms) return {};
    auto current = positions();
    const bool is_known = set_topic_ids(setup_, current).has_value();
    due_.check_ids_ms = base::steady_ms() + id_check_interval_ms;
    for (const auto& each : current) {
        const auto name = name_of(each);
        if (is_known && each.topic_id != 0 && each.topic_id != core::offset_in(topic_ids_, name))
            return std::unexpected(may_heal(name.first + " was deleted and created again"));
    }
    return {};
}

cut_input::answer cut_input::open_cuts() {
    const auto first = query({{std::string(core::cuts_topic)}}, bound::first);
    if (!first) return false;
    if (auto assigned = assign(*first); !assigned) return std::unexpected(assigned.error());
    has_cuts_topic_ = true;
    is_at_cuts_end_ = false;
    cuts_.catch_up();
    return true;
}

bool cut_input::find_policy() {
    if (const auto found = published_.find_origin(*cluster_); !found)
        return note_failure(found.error());
    apply_policy();
    return true;
}

cut_input::answer cut_input::open_partitions(const partitions& added) {
    if (!added.empty() && !find_policy()) return false;
    auto starts = query(added, bound::first);
    const auto stable = starts ? query(added, bound::stable) : std::nullopt;
    if (!starts || !stable) return false;
    // A partition that appears later has only records from after the start.
    auto& first_ends = setup_.history->first_ends;
    if (!setup_.component->from_beginning && !first_ends) first_ends = stable;
    if (added.empty()) return true;
    const auto committed = group_starts(setup_);
    if (!committed) return std::unexpected(committed.error());
    std::vector<weir_partition> stored;
    for (const auto& [name, first] : *starts)
        stored.push_back({data::text_of(name.first), name.second, 0, first});
    if (auto resumed = resume_(stored); !resumed) return std::unexpected(resumed.error());
    // Asked after resume(), because the task's predecessor may have committed until then.
    const auto marks = query(added, bound::high);
    if (!marks) return std::unexpected(may_heal("cannot read the end offsets of the input topics"));
    auto next = stored.begin();
    for (auto& [name, start] : *starts) {
        const auto& given = *next++;
        const auto mark = core::offset_in(*marks, name);
        if (given.offset > mark || (given.offset >= 0 && given.offset < start)) {
            return std::unexpected(cannot_heal(fmt::format(
                "{}-{}: the sink has stored offset {}, but the partition has offsets {} to {}; the "
                "topic was recreated or has lost records. Delete the sink's stored offsets of it",
                name.first, name.second, given.offset, start, mark)));
        }
        auto wanted = first_ends ? core::offset_in(*first_ends, name) : 0;
        if (committed->contains(name)) wanted = core::offset_in(*committed, name);
        if (wanted <= mark) start = std::max(start, wanted);
        if (given.offset >= 0) {
            start = given.offset;
        } else if (committed->contains(name) && start == wanted) {
            // Connect's offset must stay in the group until the destination has a later one.
            published_.assume(name, start);
            base::log_info("{}: {}-{} begins at its group's offset {}", task_name(setup_),
                           name.first, name.second, start);
        } else if (!setup_.component->start_offsets.empty() && mark > 0) {
            base::log_warn(
                "{}: its group has no valid offset of Connect for {}-{}, which begins at {}",
                task_name(setup_), name.first, name.second, start);
        }
        queues_.add(name, start);
        core::raise_offset(topic_ids_, name, given.topic_id);
    }
    // A cut that lists the first topics as loading may still be on its way.
    if (opened_.empty()) cuts_.catch_up();
    opened_.insert(opened_.end(), added.begin(), added.end());
    core::raise_offsets(backlog_ends_, *stable);
    if (side_ == nullptr) setup_.metrics->partitions = opened_.size();
    if (auto assigned = assign(*starts); !assigned) return std::unexpected(assigned.error());
    return true;
}

read_result cut_input::answer_queries() {
    while (cuts_.wanted() != core::cut_reader::query::none && base::steady_ms() >= due_.query_ms) {
        const auto answered = answer_query();
        if (!answered) return std::unexpected(answered.error());
        if (!*answered) due_.query_ms = base::steady_ms() + query_backoff_ms;
    }
    return {};
}

cut_input::answer cut_input::answer_query() {
    using enum core::cut_reader::query;
    if (cuts_.wanted() == input_marks) {
        if (auto listed = refresh(); !listed || !*listed) return listed;
        if (cuts_.wanted() != input_marks) return true;
        auto marks = query(opened_, bound::high);
        if (!marks) return false;
        cuts_.on_input_marks(std::move(*marks));
        return true;
    }
    if (cuts_.wanted() == stable_offsets) {
        if (const auto stable = query(opened_, bound::stable)) cuts_.on_stable_offsets(*stable);
        return cuts_.wanted() != stable_offsets;
    }
    const std::string topic(core::cuts_topic);
    if (has_cuts_topic_) {
        const auto mark = query({{topic}}, bound::high);
        if (mark) cuts_.on_cuts_mark(mark->begin()->second);
        return cuts_.wanted() != cuts_mark;
    }
    const auto found = cluster_->topic(topic, query_timeout);
    if (!found) return note_failure(found.error());
    if (found->error_code == 0) return open_cuts();
    const bool is_denied = found->error_code == topic_authorization_failed;
    if (!is_denied && found->error_code != unknown_topic_or_partition) return false;
    if (is_denied && !std::exchange(has_warned_, true)) {
        base::log_warn(
            "{}: may not read the topic weir-cuts, so a commit may hold a part of a captured "
            "transaction; allow Read on that topic",
            task_name(setup_));
    }
    cuts_.on_cuts_mark(0);
    return true;
}

void cut_input::publish(std::span<const weir_partition> stored, const note_function& note) {
    if (!stored.empty() && !find_policy()) return;
    core::partition_offsets read_ends;
    std::vector<partition_lag> lags;
    std::vector<kafka::group_offset> offsets;
    for (const auto& each : stored) {
        const auto name = name_of(each);
        const auto& [topic, index] = name;
        // The client forgets the end of a suspended partition.
        const auto end = std::max({consumer_->end_offset(topic, index).value_or(0), each.offset,
                                   cuts_.covered(name), core::offset_in(backlog_ends_, name)});
        lags.push_back({topic, index, end - each.offset});
        read_ends[name] = each.offset;
        if (!published_.has(name, each.offset))
            offsets.push_back({topic, index, each.offset, note ? note(each, end) : ""});
    }
    setup_.metrics->set_lags(std::move(lags));
    published_.commit(*consumer_, std::move(offsets), read_ends);
}

}  // namespace weir::connect::worker
