#include "connect/worker/sink/sink_group.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/row_form.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/pipeline/step_facts.hpp"
#include "connect/pipeline/view_check.hpp"
#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds group_timeout{2000};
constexpr std::int64_t group_check_interval_ms = 5000;
// A running sink has fetched records some time before it commits them.
constexpr std::int64_t unfetched_ms_min = 60'000;

core::partition_name partition_name_of(const weir_partition& partition) {
    return {std::string(data::view(partition.topic)), partition.partition};
}

bool is_foreign(const kafka::group_offset& committed) {
    return committed.offset >= 0 && !core::is_mark(committed.metadata);
}

bool is_record_key(const std::vector<std::string>& fields, const weir_record& record) {
    const auto& key = data::row_form(record.key).row();
    return key.kind == WEIR_STRUCT && key.count == fields.size() &&
           std::ranges::all_of(fields,
                               [&](const auto& each) { return data::find_field(key, each); });
}

bool passes_delete_events(const data::transform_step& step) {
    return pipeline::may_unwrap(step) && !pipeline::leaves_out_deletes(step) &&
           !pipeline::needs_tombstones(step);
}

// Whether a capture or a view has written the record.
bool is_of_table(const task_setup& setup, const kafka::message& message) {
    for (const auto& each : message.headers()) {
        if (each.key == data::types_header && each.value)
            return data::role_in(base::as_text(*each.value)) != data::record_role::result;
    }
    const auto& ask = setup.options->shape_of;
    return ask && ask(std::string(message.topic)) == pipeline::topic_shape::one_table;
}

bool keeps_history(const pipeline::component& sink) {
    return sink.settings.text("insert.mode") == "insert" ||
           sink.settings.text("primary.key.mode") == "kafka";
}

}  // namespace

sink_group::sink_group(const task_setup& setup, cut_input& input)
    : setup_(setup),
      input_(input),
      reader_(*setup.options),
      needs_tombstones_(deletes_by_key(*setup.component) &&
                        std::ranges::any_of(setup.component->smt, pipeline::needs_tombstones)),
      needs_delete_events_(is_captured_ && deletes_by_key(*setup.component) &&
                           std::ranges::any_of(setup.component->smt, passes_delete_events)),
      has_filter_(follows_edits_ && is_captured_ &&
                  std::ranges::any_of(setup.component->smt, pipeline::is_filter)) {}

// In the order of `partitions`.
kafka::client_result<sink_group::offset_list> sink_group::read(
    std::span<const weir_partition> partitions) {
    offset_list wanted;
    for (const auto& each : partitions)
        wanted.push_back(
            {.topic = std::string(data::view(each.topic)), .partition = each.partition});
    return reader_.read_partitions(setup_, std::move(wanted));
}

// The offsets of a consumer that shares the group are no reset.
bool sink_group::has_members() const {
    if (!kafka::builtin::supports_admin(setup_.options->client_settings)) return false;
    return kafka::builtin::admin(client_options_of(setup_, "lag"))
        .has_members(group_of(setup_))
        .value_or(false);
}

std::expected<bool, run_end> sink_group::open(std::span<const weir_partition> stored) {
    topics_.clear();
    for (const auto& each : stored) {
        clocks_.try_emplace(partition_name_of(each));
        deletes_.forget(partition_name_of(each));
    }
    const auto is_stored = [](const weir_partition& each) { return each.offset >= 0; };
    if (std::ranges::none_of(stored, is_stored)) return false;
    const auto committed = read(stored);
    if (!committed && committed.error().code == kafka::group_denied) return false;
    if (!committed) return std::unexpected(may_heal(offsets_problem(setup_, committed.error())));
    if (std::ranges::any_of(*committed, is_foreign) && has_members()) return false;
    if (auto fits = check_ends(stored, *committed); !fits) return std::unexpected(fits.error());
    // An earlier release and Connect leave unmarked offsets too, which may lag after a crash.
    const bool is_certain = !setup_.origin.began_earlier && setup_.component->start_offsets.empty();
    offset_list moved;
    offset_list marked;
    for (std::size_t index = 0; index < stored.size(); ++index) {
        if (!is_stored(stored[index])) continue;
        auto group = (*committed)[index];
        const auto name = partition_name_of(stored[index]);
        auto note = core::offset_note::parse(group.metadata);
        note.ahead = 0;
        // The destination was rolled back, so it lacks records of an unknown age.
        if (!is_foreign(group) && group.offset > stored[index].offset) note.read_at_ms = 1;
        clocks_[name] = core::reading_clock(note);
        if (note.may_lack_deletes) report_missed_deletes(name);
        report_edits(name);
        if (!is_foreign(group) && !has_missed_deletes(stored[index])) continue;
        const bool differs = is_foreign(group) && group.offset != stored[index].offset;
        if (differs && !is_certain) {
            problem_ = fmt::format(
                "the group had offset {} of {}-{}, but the sink continues at its own offset {}; if "
                "that was a reset, run `weir reset {}` or change the offsets by REST, and "
                "otherwise restart the sink",
                group.offset, name.first, name.second, stored[index].offset,
                setup_.component->name);
        }
        if (differs && is_certain) {
            moved.push_back(group);
        } else {
            group.offset = stored[index].offset;
        }
        auto mark = core::read_mark(group.metadata, group.offset);
        mark.has_origin = !setup_.origin.began_earlier || !setup_.component->start_offsets.empty();
        group.metadata = core::write_mark(mark) + clocks_[name].note().text();
        marked.push_back(std::move(group));
    }
    if (auto done = move_destination(moved); !done) return std::unexpected(done.error());
    // Otherwise a crash after the next commit would repeat the reset, or forget the missed deletes.
    const auto done = marked.empty() ? kafka::client_result<void>()
                                     : input_.consumer().commit(marked, group_timeout);
    if (!done) return std::unexpected(may_heal("cannot commit offsets: " + done.error().text));
    return !moved.empty();
}

// A partition that has lost records, as after a restore, gives their offsets to new ones. The group
// remembers that, because a later run may find the partition long enough again.
read_result sink_group::check_ends(std::span<const weir_partition> stored,
                                   const offset_list& committed) {
    std::vector<kafka::assignment> names;
    for (const auto& each : committed)
        names.push_back({each.topic, each.partition});
    const auto ends = input_.query(names, cut_input::bound::high);
    if (!ends) return std::unexpected(may_heal("cannot read the end offsets of the input topics"));
    offset_list marked;
    for (std::size_t index = 0; index < stored.size(); ++index) {
        auto group = committed[index];
        auto note = core::offset_note::parse(group.metadata);
        const auto offset = stored[index].offset;
        if (offset <= 0 || is_foreign(group)) continue;
        if (offset > core::offset_in(*ends, partition_name_of(stored[index]))) {
            note.ahead = offset;
            group.offset = std::max<std::int64_t>(group.offset, 0);
            auto mark = core::read_mark(group.metadata, group.offset);
            mark.has_origin |= !setup_.origin.began_earlier;
            group.metadata = core::write_mark(mark) + note.text();
            marked.push_back(std::move(group));
        } else if (note.ahead == offset) {
            return std::unexpected(cannot_heal(fmt::format(
                "{}-{} had lost records below the sink's stored offset {}, and other records have "
                "those offsets now; run `weir reset {}`, or change the sink's offsets",
                group.topic, group.partition, offset, setup_.component->name)));
        }
    }
    // The input reports these partitions.
    if (!marked.empty()) (void)input_.consumer().commit(marked, group_timeout);
    return {};
}

read_result sink_group::move_destination(const offset_list& moved) {
    if (moved.empty()) return {};
    std::vector<weir_partition> partitions;
    for (const auto& each : moved) {
        partitions.push_back({data::text_of(each.topic), each.partition, 0, each.offset});
        base::log_info("{}: its group was reset, so {}-{} continues at offset {}",
                       task_name(setup_), each.topic, each.partition, each.offset);
    }
    const auto call = call_set_offsets(setup_, partitions);
    if (!call.is_ok()) return std::unexpected(end_of(call));
    return {};
}

// Below 0 if the topic is not compacted.
std::int64_t sink_group::delete_retention_ms(const std::string& topic) {
    if (!delete_retentions_ms_.contains(topic)) {
        const auto rules = input_.cluster().rules_of(topic, group_timeout);
        delete_retentions_ms_[topic] =
            rules && rules->is_compacted ? rules->delete_retention_ms : -1;
    }
    return delete_retentions_ms_[topic];
}

// Compaction keeps a tombstone for at least delete.retention.ms. It may have removed one unread if
// the sink has been behind for longer, and an unread offset is not among the recent ones.
bool sink_group::has_missed_deletes(const weir_partition& stored, std::int64_t retention_ms_min) {
    const auto name = partition_name_of(stored);
    auto& clock = clocks_[name];
    if (stored.offset <= 0 || !applies_deletes(*setup_.component)) return false;
    if (!clock.is_behind(base::wall_ms() - retention_ms_min)) return false;
    const auto retention_ms = delete_retention_ms(name.first);
    const auto kept_since_ms = base::wall_ms() - retention_ms;
    if (retention_ms < 0 || !clock.is_behind(kept_since_ms)) return false;
    const auto end = input_.query({{name.first, name.second}}, cut_input::bound::stable);
    if (!end || core::offset_in(*end, name) <= stored.offset) return false;
    const auto recent = kafka::offsets_at_times(
        input_.cluster(), {{name.first, name.second, kept_since_ms}}, group_timeout);
    const auto first_recent = recent && !recent->empty() ? recent->front().offset : -1;
    if (first_recent >= 0 && first_recent <= stored.offset) return false;
    clock.note_missed_deletes();
    report_missed_deletes(name);
    return true;
}

sink_group::noted_topic& sink_group::topic_named(std::string_view name) {
    const auto found = topics_.find(name);
    if (found != topics_.end()) return found->second;
    return topics_.emplace(name, noted_topic{filters_of(*setup_.component, name)}).first->second;
}

void sink_group::note_change(const kafka::message& message, const weir_record* decoded) {
    const auto& sink = *setup_.component;
    auto& topic = topic_named(message.topic);
    const auto op = decoded != nullptr ? data::row_form(decoded->value).op() : 0;
    if (op == 't') return;  // it counts only if a step drops it
    const bool adds_route = decoded != nullptr && !std::exchange(topic.has_route, true);
    const auto& key_fields = topic.filters.key_fields;
    const bool may_insert =
        op == 'c' || op == 'r' ||
        (op == 0 && decoded != nullptr && data::row_form(decoded->value).is_unwrapped());
    const bool is_filtered =
        decoded == nullptr || topic.filters.changes_values || (only_updates_ && may_insert) ||
        (adds_route && !key_fields.empty() && !is_record_key(key_fields, *decoded));
    const bool adds_filters = is_filtered && !std::exchange(topic.has_filters, true);
    if (!adds_filters && !adds_route) return;
    for (auto at = clocks_.lower_bound({std::string(message.topic), 0});
         at != clocks_.end() && at->first.first == message.topic; ++at) {
        if (adds_filters) at->second.note_filtered(topic.filters.checksum);
        if (!adds_route) continue;
        const bool is_event = data::row_form(decoded->value).is_event();
        at->second.note_route(base::crc32c(base::as_bytes(data::view(decoded->topic))) | 1U,
                              names_table_by_topic(sink, is_event));
        report_edits(at->first);
    }
}

void sink_group::pair_deletes(const kafka::message& message,
                              const core::delete_pairs::record& next) {
    const core::partition_name name(std::string(message.topic), message.partition);
    const auto lost = deletes_.add(name, next);
    if (lost.lacks_tombstone) note_missing_tombstone(name);
    if (!lost.lacks_event) return;
    if (has_filter_) note_change(message, nullptr);
    // A sink that began after the delete has not read its row, because compaction removed that too.
    auto& clock = clocks_[name];
    if (needs_delete_events_ && clock.is_behind(message.timestamp_ms) &&
        delete_retention_ms(name.first) >= 0) {
        clock.note_missed_deletes();
        report_missed_deletes(name);
    }
}

void sink_group::note_missing_tombstone(const core::partition_name& name) {
    if (!needs_tombstones_) return;
    clocks_[name].note_missing_tombstone();
    report_edits(name);
}

void sink_group::note_bad_record(const kafka::message& message) {
    if (!follows_edits_ || !is_captured_ || !is_of_table(setup_, message)) return;
    const core::partition_name name(std::string(message.topic), message.partition);
    clocks_[name].note_bad_record(decoding_checksum(*setup_.component, name.first));
    report_edits(name);
}

void sink_group::report_edits(const core::partition_name& name) {
    const auto& sink = *setup_.component;
    const auto& note = clocks_[name].note();
    if (note.filters != 0 && note.filters != topic_named(name.first).filters.checksum) {
        problem_ = fmt::format(
            "its former `smt`, insert.mode or primary.key.fields has left out changes or values "
            "of {}, so the table may differ from what the present options give; drop the "
            "constraint of a former key, if there is one, and run `weir reset {}`",
            name.first, sink.name);
    } else if (note.is_rerouted) {
        problem_ = fmt::format(
            "its former `smt` has sent changes of {} to another table, so the present one lacks "
            "them; run `weir reset {}`",
            name.first, sink.name);
    } else if (note.decoding != 0 && note.decoding != decoding_checksum(sink, name.first)) {
        problem_ = fmt::format(
            "it has skipped bad records of {} with its former converters, `smt`, insert.mode or "
            "key, so the table may lack changes that it can now write; run `weir reset {}`",
            name.first, sink.name);
    } else if (note.decoding != 0 && sink.errors.dead_letter_topic.empty() &&
               !keeps_history(sink)) {
        problem_ = fmt::format(
            "it has skipped bad records of {}, so the table may lack their changes. Remove the "
            "cause that the log names; if it lies in the records, delete the topic and run `weir "
            "snapshot` for its table. Then run `weir reset {}`. To accept bad records, set `dlq`",
            name.first, sink.name);
    } else if (note.lacks_tombstone && deletes_by_key(sink)) {
        problem_ = fmt::format(
            "the table keeps a deleted row of {}, because ExtractNewRecordState has dropped the "
            "delete, and its source wrote no tombstone; in that step, set "
            "delete.tombstone.handling.mode = \"tombstone\", and run `weir reset {}`",
            name.first, sink.name);
    }
}

void sink_group::report_missed_deletes(const core::partition_name& name) {
    problem_ = fmt::format(
        "the sink was behind in {}-{}{}, so compaction may have removed deletes that it had not "
        "read; run `weir reset {}`",
        name.first, name.second,
        needs_delete_events_ ? ", and ExtractNewRecordState drops tombstones"
                             : " for longer than delete.retention.ms",
        setup_.component->name);
}

read_result sink_group::publish(std::span<const weir_partition> stored) {
    if (base::steady_ms() >= check_at_ms_) {
        const auto committed = read(stored);
        // A group that does not answer must not hold up the records often.
        check_at_ms_ = base::steady_ms() + group_check_interval_ms * (committed ? 1 : 12);
        for (const auto& each : committed.value_or(offset_list())) {
            const core::partition_name name(each.topic, each.partition);
            if (!is_foreign(each)) marked_.insert(name);
            if (is_foreign(each) && marked_.contains(name) && !has_members())
                return std::unexpected(may_heal("its consumer group was reset; restarting"));
        }
    }
    publish_last(stored);
    return {};
}

void sink_group::publish_last(std::span<const weir_partition> stored) {
    input_.publish(stored, [this](const weir_partition& each, std::int64_t end) {
        const auto name = partition_name_of(each);
        // Such a source writes an event and its tombstone in one transaction.
        if (is_captured_ && each.offset >= end && deletes_.end_at(name, each.offset))
            note_missing_tombstone(name);
        auto& clock = clocks_[name];
        clock.advance({.offset = each.offset, .end = end, .now_ms = base::wall_ms()});
        if (each.offset < end) has_missed_deletes(each, unfetched_ms_min);
        return clock.note().text();
    });
}

}  // namespace weir::connect::worker
