#include "connect/worker/cuts/history_writer.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/topic_ids.hpp"

namespace weir::connect::worker {
namespace {

// Until then, and until compaction after a crash, readers find the cuts in weir-cuts.
constexpr std::int64_t interval_ms = 30'000;
constexpr std::size_t lines_bytes_max = std::size_t{1} << 20;
constexpr milliseconds query_timeout{2000};
constexpr std::int64_t first_backoff_ms = 100;
constexpr std::int64_t doublings_max = 12;
constexpr const char* keep_ms = "604800000";

}  // namespace

void history_writer::give_up(std::string_view reason) {
    base::log_warn("{}: keeps no history for `weir sql --as-of`: {}", task_name(setup_), reason);
    key_.clear();
}

void history_writer::open(std::string key) {
    key_ = std::move(key);
    head_.hides_truncates = pipeline::hides_truncates(*setup_.component);
    unasked_ = outputs_of(setup_);
    core::add_topic(unasked_, core::cuts_topic);
    if (std::exchange(setup_.history->is_history_denied, false))
        give_up("allow Write on the topic __weir-history, and restart the task");
}

// The records must flow also on a cluster that refuses this topic or its settings.
bool history_writer::create_topic() {
    const auto made = out_.create({.name = std::string(core::history_topic),
                                   .configs = {{"cleanup.policy", "compact"},
                                               {"min.compaction.lag.ms", keep_ms},
                                               {"segment.bytes", "16777216"}}});
    if (!made && made.error().is_denied) {
        give_up("allow Create and Write on the topic __weir-history, and restart the task");
    } else if (!made && failures_ == 0) {
        base::log_warn(
            "{}: keeps no history for `weir sql --as-of` until it can create the "
            "compacted topic __weir-history: {}",
            task_name(setup_), made.error().reason);
    }
    return made.has_value();
}

void history_writer::add_topics(const core::topic_list& topics) {
    for (const auto& each : topics) {
        if (!head_.topic_ids.contains(each)) core::add_topic(unasked_, each);
    }
    if (!unasked_.empty() && head_.last.content.n != 0) due_at_ms_ = 0;
}

void history_writer::set_reloading(core::topic_list topics) {
    if (topics != head_.reloading && head_.last.content.n != 0) due_at_ms_ = 0;
    head_.reloading = std::move(topics);
}

void history_writer::set_partitions(core::partition_lists lists) {
    if (head_.last.content.n != 0) due_at_ms_ = 0;
    head_.partitions = std::move(lists);
}

void history_writer::add(core::placed_cut cut) {
    if (key_.empty()) return;
    auto& [offset, before] = head_.last;
    auto& now = cut.content;
    // An end that goes back belongs to a topic that was created again.
    if (cut.offset <= offset) core::add_topic(unasked_, core::cuts_topic);
    for (const auto& [partition, end] : now.ends) {
        if (end < std::exchange(before.ends[partition], end) ||
            !head_.topic_ids.contains(partition.first))
            core::add_topic(unasked_, partition.first);
    }
    // Offsets are missing after a gap, and a load may fill a new topic.
    auto suspects = now.n == before.n + 1 ? core::topic_list() : core::topics_of(before.ends);
    std::ranges::set_symmetric_difference(before.loading, now.loading,
                                          std::back_inserter(suspects));
    for (const auto& each : suspects)
        core::add_topic(unasked_, each);
    const bool has_other_lists = now.unfinished != before.unfinished ||
                                 now.unsettled != before.unsettled ||
                                 now.moment.inputs != before.moment.inputs;
    if (cut.offset >= 0 && failures_ == 0) core::append_cut_line(lines_, cut);
    now.ends = std::move(before.ends);
    head_.last = std::move(cut);
    const bool is_urgent = has_other_lists || !unasked_.empty() || lines_.size() > lines_bytes_max;
    due_at_ms_ = is_urgent ? 0 : std::min(due_at_ms_, base::steady_ms() + interval_ms);
}

bool history_writer::is_due() const {
    if (key_.empty() || due_at_ms_ == never || head_.last.offset < 0) return false;
    return base::steady_ms() >= std::max(due_at_ms_, ask_at_ms_);
}

bool history_writer::ask_cluster() {
    const auto client = make_offsets_client(setup_);
    const auto topics =
        client ? (*client)->all_topics(query_timeout) : std::unexpected(client.error());
    if (!topics) return false;
    auto wanted = partitions_named(*topics, unasked_);
    std::erase_if(wanted, [](const auto& each) { return each.topic == core::cuts_topic; });
    const auto found =
        wanted.empty() ? wanted : kafka::offsets_at_times(**client, wanted, query_timeout);
    std::vector<weir_partition> ids;
    ids.reserve(unasked_.size());
    for (const auto& each : unasked_)
        ids.push_back({data::text_of(each), 0, 0, 0});
    const auto is_known = [](const auto& each) { return each.offset >= 0; };
    if (!found || !std::ranges::all_of(*found, is_known) || !set_topic_ids(setup_, ids))
        return false;
    auto& ends = head_.last.content.ends;
    for (const auto& each : ids) {
        const std::string topic(data::view(each.topic));
        const auto id_before = std::exchange(head_.topic_ids[topic], each.topic_id);
        if (id_before != 0 && id_before != each.topic_id)
            std::erase_if(ends, [&](const auto& end) { return end.first.first == topic; });
        if (topic != core::cuts_topic) ends.try_emplace({topic, 0}, 0);
    }
    for (const auto& each : *found)
        ends[{each.topic, each.partition}] = each.offset;
    unasked_.clear();
    return true;
}

write_result history_writer::commit() {
    if (!is_due()) return {};
    if (!create_topic() || (!unasked_.empty() && !ask_cluster())) {
        ask_at_ms_ = base::steady_ms() + (first_backoff_ms << std::min(failures_++, doublings_max));
        lines_.clear();
        return {};
    }
    failures_ = 0;
    due_at_ms_ = never;
    const auto value = core::pack_head(head_);
    const auto cuts = core::pack_lines(std::exchange(lines_, {}));
    const kafka::header header{.key = core::history_header, .value = base::as_bytes(cuts)};
    kafka::record record{.topic = core::history_topic,
                         .partition = 0,
                         .key = base::as_bytes(key_),
                         .value = base::as_bytes(value),
                         .headers = {&header, 1}};
    const auto fits = [&] {
        return refusal_of(record, out_.limits_of(record), base::wall_ms()).empty();
    };
    if (!fits()) record.headers = {};
    if (!fits()) {
        give_up("the list of its partitions exceeds the largest record; raise record_bytes_max");
        return {};
    }
    auto done = out_.send({&record, 1}, 0);
    if (done) done = out_.commit();
    if (!done && done.error().is_denied) {
        setup_.history->is_history_denied = true;
        done.error().reason.insert(0, "cannot write to __weir-history: ");
    }
    return done;
}

}  // namespace weir::connect::worker
