#include "transforms/views/view_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/counted_changes.hpp"
#include "transforms/views/input/watermark.hpp"
#include "transforms/views/missed_deletes.hpp"
#include "transforms/views/moved_times.hpp"
#include "transforms/views/operators/row_errors.hpp"
#include "transforms/views/plan_choice.hpp"

namespace weir::transforms::views {
namespace {

[[gnu::cold]] std::unexpected<data::stream_error> bad_record(const sql::problem& why) {
    return std::unexpected(data::stream_error{{why.at, why.text}});
}

bool is_change(const sql::decoded_record& of, char letter) {
    return of.change.starts_with(letter);
}

bool is_unwrapped_row(const sql::decoded_record& of, data::unwrapping known) {
    if (!of.change.empty() || known == data::unwrapping::never) return false;
    return known == data::unwrapping::always ||
           (of.has_types_header && of.schema->role == data::record_role::captured);
}

// Warns if the SQL combines typed rows with an empty input, whose column types it must guess.
[[gnu::cold]] void warn_of_unknown_types(view_state& state, const plan& of) {
    const auto has_typed_rows = [](const input_use& each) {
        return each.shape.kind != input_kind::empty && each.shape.schema;
    };
    if (std::ranges::none_of(of.inputs, has_typed_rows)) return;
    for (const auto& each : of.inputs) {
        if (each.shape.kind != input_kind::empty || each.shape.schema || each.columns.empty())
            continue;
        state.warn(fmt::format(
            "\"{}\" has no types before its first row. Until then * omits its columns, and an "
            "expression that mixes them with other values may differ from Postgres, as a division "
            "of integers does; list and cast its columns",
            each.shape.topic));
    }
}

}  // namespace

[[gnu::cold]] std::unexpected<data::stream_error> fatal(const sql::problem& why) {
    return std::unexpected(data::stream_error{{why.at, why.text}, true});
}

view_run::view_run(const view_definition& definition, data::state_store& store,
                   data::result_listener& listener)
    : state(store, definition),
      builder(definition, state, listener),
      foreign(state, listener),
      definition_(definition),
      options_(definition.options.definition),
      listener_(listener) {
    decoder_.set_input(options_.input, options_.registries);
    if (options_.writer != nullptr) avro_.emplace(options_, foreign);
    state.context.query_time_us = definition.query.now_us;
}

// ---- records -----------------------------------------------------------------------------------

input_record view_run::decode(const partition_state& from, const data::topic_record& record) {
    auto& memory = state.context.memory;
    const auto& input = state.inputs[from.input];
    const auto& value = decoder_.decode(record, memory);
    // A query takes its types from the record that it has inspected. That is not the newest one if
    // those omit TOAST values.
    const bool keeps_types =
        definition_.options.is_query && !input.tracker.is_newer_change(record.timestamp_ms);
    return {
        value,
        from.is_stream && !input.is_empty() ? nullptr : decoder_.key_columns(*value.record, memory),
        record.offset < from.seen_offset || keeps_types};
}

// False: the record is to be skipped.
std::expected<bool, data::stream_error> view_run::learn(std::size_t index,
                                                        const input_record& record) {
    auto& input = state.inputs[index];
    const auto& value = record.value;
    if (!value.error.empty()) return std::unexpected(value.failure());
    auto& tracker = input.tracker;
    if (is_change(value, 's') && value.event != nullptr) {
        const auto* definition = sql::json_member(*value.event, "definition");
        const bool is_removed =
            definition != nullptr && sql::json_member(*definition, "removed") != nullptr;
        if (std::exchange(input.is_removed, is_removed) != is_removed) state.is_described = false;
        bool has_changed = tracker.history.take_definition(*value.event);
        has_changed |= tracker.learn_definition(*value.event);
        if (const auto planned = has_changed ? builder.replan(index) : result<void>(); !planned)
            return fatal(planned.error());
        return false;
    }
    if (value.row == nullptr || tracker.knows(record, !input.is_stream)) return !input.is_empty();
    // A delete may lack columns, so it counts only for a change of the key.
    if (is_change(value, 'd') && !input.is_stream &&
        (input.is_empty() || tracker.has_key_of(record)))
        return !input.is_empty();
    const auto is_current = builder.follow_key(input, record);
    if (!is_current) return fatal(is_current.error());
    if (!*is_current) return false;
    const bool is_first = input.is_empty();
    const auto has_changed = tracker.learn(record, !input.is_stream);
    if (!has_changed) return bad_record(has_changed.error());
    if (!input.is_unwrapped && is_unwrapped_row(value, input.unwrapping)) {
        input.is_unwrapped = true;
        state.is_described = false;
        if (is_first) prefer_table(definition_, state, index, record);
    }
    if (const auto planned = *has_changed ? builder.replan(index) : result<void>(); !planned)
        return fatal(planned.error());
    return true;
}

outcome view_run::inspect(partition_state& from, const data::topic_record& record) {
    const data::arena::scope temporary(state.context.memory);
    if (!state.inputs[from.input].is_empty()) return {};
    const auto learnt = learn(from.input, decode(from, record));
    return learnt ? outcome() : std::unexpected(learnt.error());
}

// The events that a rebuild reads again come first, so that it knows which results are published.
bool view_run::may_take(const partition_state& from, std::int64_t offset) const {
    if (from.role != data::input_role::stream) return true;
    if (builder.current() == nullptr || state.progress.has_table_behind()) return false;
    return !state.progress.has_stream_behind() || offset < from.replay_offset;
}

outcome view_run::take(partition_state& from, const data::topic_record& record,
                       std::int64_t now_us) {
    auto& progress = state.progress;
    if (progress.needs_rewind || record.offset < from.next_offset) return {};
    state.context.now_us = now_us;
    const data::arena::scope temporary(state.context.memory);
    auto& input = state.inputs[from.input];
    // The converter "json" writes the tombstone of an unwrapped delete as this text.
    if (input.is_unwrapped && record.value == "null") [[unlikely]] {
        auto tombstone = record;
        tombstone.value.reset();
        return take(from, tombstone, now_us);
    }
    const auto decoded = decode(from, record);
    if (record.offset < from.deletes.check_offset) return mark_found(from, decoded);
    const auto counts = learn(from.input, decoded);
    const bool may_be_change = input.is_unwrapped && input.is_stream;
    if (may_be_change && !input.has_keys) [[unlikely]]
        collect_keys(state);
    auto done = counts ? outcome() : std::unexpected(counts.error());
    if (counts.value_or(false) && !progress.needs_rewind) {
        done = from.is_stream ? take_event(from, decoded, now_us) : take_change(from, decoded);
        if (!std::exchange(input.has_rows, true)) state.is_described = false;
    }
    if (!done) {
        const bool was_rejected = options_.is_tolerant && record.offset < from.seen_offset;
        if (done.error().is_of_statement || !was_rejected) return done;
        if (!std::exchange(has_skipped_, true))
            state.warn("a rebuild skips bad records without dead letters: " +
                       done.error().problem.reason);
    }
    if (progress.needs_rewind) return {};
    if (may_be_change && record.offset >= from.start_offset) [[unlikely]]
        note_record(state, from.input, decoded.value);
    if (input.is_stream && decoded.value.is_of_view && record.offset >= from.start_offset)
        [[unlikely]]
        note_view_row(state, from.input, decoded.value);
    if (from.deletes.whole_offset == record.offset) ++from.deletes.whole_offset;
    progress.advance(from, record.offset + 1);
    return {};
}

// The record has been taken before, so it only shows that its key is still in the topic.
[[gnu::cold]] outcome view_run::mark_found(partition_state& from, const input_record& record) {
    const auto& value = record.value;
    if (!value.error.empty() && value.failure().is_of_statement)
        return std::unexpected(value.failure());
    if (from.is_stream) {
        note_record(state, from.input, value);
    } else if (value.record->key) {
        state.inputs[from.input].rows->mark_found(record);
    }
    state.progress.advance(from, value.record->offset + 1);
    return {};
}

outcome view_run::take_change(const partition_state& from, const input_record& record) {
    auto& input = state.inputs[from.input];
    auto& rows = *input.rows;
    const auto& value = record.value;
    if (value.is_tombstone() || is_change(value, 'd')) {
        if (!value.record->key) return bad_record({-1, "the delete has no key"});
        rows.remove(record, builder.flow_of(input));
    } else if (is_change(value, 't')) {
        if (const auto done = builder.truncate(from); !done) return fatal(done.error());
    } else if (value.row != nullptr) {
        if (const auto done = rows.upsert(record, builder.flow_of(input)); !done)
            return bad_record(done.error());
        if (input.is_being_checked) rows.mark_found(record);
    }
    return {};
}

// Rebuilds if that is due. At the end of a replay, windows that had closed are closed in silence.
outcome view_run::prepare_flow() {
    auto& context = state.context;
    for (std::size_t index = 0; index < state.inputs.size(); ++index) {
        const auto& input = state.inputs[index];
        if (input.is_being_checked && !state.progress.has_table_behind())
            finish_delete_check(state, index, builder.flow_of(input));
    }
    state.is_checking_deletes = state.is_checking_deletes && state.progress.has_table_behind();
    if (builder.flow() == nullptr) {
        if (const auto built = builder.rebuild(); !built) return fatal(built.error());
        slowest_ = nullptr;
    }
    if (context.is_replaying && !state.progress.has_stream_behind()) {
        context.watermark_us = context.closed_us;
        builder.flow()->close();
        builder.flow()->end_replay();
        context.is_replaying = false;
        slowest_ = nullptr;
    }
    if (!context.is_replaying) builder.end_replay();
    return {};
}

outcome view_run::take_event(partition_state& from, const input_record& record,
                             std::int64_t now_us) {
    auto& context = state.context;
    auto& input = state.inputs[from.input];
    const auto& value = record.value;
    const bool is_row = value.row != nullptr || (input.is_log && !value.is_tombstone());
    if (!is_row || value.record->offset < from.start_offset) return {};
    if (builder.flow() == nullptr || context.is_replaying || state.is_checking_deletes)
        [[unlikely]] {
        if (auto ready = builder.current() == nullptr ? outcome() : prepare_flow(); !ready)
            return ready;
        state.progress.needs_rewind |= !may_take(from, value.record->offset);
        if (state.progress.needs_rewind) return {};
    }
    const auto row = input.reader.decode(record, context.memory);
    if (!row) return value.is_blank ? outcome() : bad_record(row.error());
    const auto time_ms = value.record->timestamp_ms;
    auto& event = context.event;
    event.clock_us = time_ms > 0 && time_ms < now_us / 1000 ? time_ms * 1000 : now_us;
    event.time_limit_us = now_us + future_us_max;
    event.time_us = event.late_time_us = data::no_time;
    event.is_displaced = false;
    builder.flow()->push_event(from.input, input.reader.convert(*row, context.memory));
    if (event.error) {
        const auto why = *std::exchange(event.error, std::nullopt);
        return value.is_blank ? outcome() : bad_record(why);
    }
    if (event.time_us != data::no_time) from.times.add(value.record->offset, event.time_us);
    if (from.former_time_us != data::no_time) [[unlikely]]
        note_replayed_event(state, *builder.flow(), from.input);
    const bool was_judged =
        record.is_read_again && (context.is_replaying || context.reopened.empty());
    if (!was_judged && (event.late_time_us != data::no_time || event.is_displaced)) [[unlikely]]
        report_late(*value.stored);
    if (event.time_us <= from.time_us) return {};
    if (event.time_us >= from.mark_at_us) [[unlikely]] {
        from.marks.add({value.record->offset, from.time_us});
        from.mark_at_us = builder.flow()->closing_time(event.time_us);
        state.is_described = false;
    }
    from.time_us = event.time_us;
    if (slowest_ != nullptr && slowest_ != &from) return {};
    // Between cuts no partition counts as idle: its records may be waiting to be taken.
    const auto bound = active_watermark(state.progress.partitions,
                                        {now_us, options_.grace_us, 0, context.is_replaying});
    slowest_ = bound.holder;
    move_watermark(bound.time_us);
    return {};
}

void view_run::report_late(const data::topic_record& record) {
    const auto& context = state.context;
    const auto time_us = context.event.late_time_us;
    const auto closed_us = std::min(std::max(context.watermark_us, context.closed_us), time_us_max);
    listener_.on_late(record,
                      options_.grace_us + (time_us == data::no_time ? 0 : closed_us - time_us));
    if (context.event.is_displaced && !std::exchange(has_displaced_, true))
        state.warn(
            "a duplicate sorts before the event that was already counted, so it is late whatever "
            "`grace` is; to keep the first that arrives, leave out that order");
}

// ---- cuts --------------------------------------------------------------------------------------

void view_run::move_watermark(std::int64_t time_us) {
    auto& context = state.context;
    if (context.is_replaying)
        time_us =
            std::min(time_us, context.reopened.empty() ? context.closed_us : context.reopened_us);
    context.watermark_us = std::max(context.watermark_us, time_us);
}

void view_run::move_watermark_at_cut(std::int64_t now_us) {
    const auto& partitions = state.progress.partitions;
    const watermark_rules rules{now_us, options_.grace_us, options_.idle_us,
                                state.context.is_replaying};
    const auto bound = active_watermark(partitions, rules);
    if (std::exchange(state.context.event.was_ahead, false))
        state.warn(
            "an event's time is more than a minute ahead of the clock, so it closes no window; "
            "check the sender's clock and zone, and that to_timestamp() gets seconds");
    holder_ = bound.holder;
    slowest_ = nullptr;
    move_watermark(has_ended_ && !rules.is_replaying ? INT64_MAX : bound.time_us);
    if (holder_ != nullptr || rules.is_replaying) return;
    move_watermark(idle_watermark(partitions, rules, [&](std::int64_t time_us) {
        return builder.flow()->closing_time(time_us);
    }));
}

outcome view_run::check_state() const {
    if (state.context.clock_error) return fatal(*state.context.clock_error);
    if (state.context.has_outgrown_plan)
        return fatal({-1, fmt::format("a function in the select list has returned no row or "
                                      "several, and the state of an earlier release gives right "
                                      "results only for one; run {} to build it again from the "
                                      "records that its inputs still have",
                                      definition_.reset_command())});
    if (!state.context.is_damaged) return {};
    return fatal({-1, fmt::format("the state is inconsistent; run {} to build it again",
                                  definition_.reset_command())});
}

outcome view_run::save() {
    if (auto* flow = builder.flow()) {
        flow->flush();
        state.results.save();
    }
    state.store();
    state.context.memory.clear();
    return check_state();
}

std::expected<bool, data::stream_error> view_run::publish_results(std::int64_t now_us) {
    auto& context = state.context;
    const bool is_query = definition_.options.is_query;
    if (const auto complete = builder.check_gaps(true); !complete) return fatal(complete.error());
    if (const auto allowed = has_published_ ? loss_list() : foreign.judge(); !allowed)
        return fatal(allowed.error());
    if (const auto ready = prepare_flow(); !ready) return std::unexpected(ready.error());
    state.is_replaced = false;
    if (state.progress.needs_rewind) return false;
    if (is_query) definition_.query.on_columns(builder.current()->results.front().query_columns);
    move_watermark_at_cut(now_us);
    builder.flow()->close();
    if (context.is_replaying || !check_state()) return false;
    row_errors errors(context);
    if (!options_.is_tolerant) blocked_ = errors.first();
    if (blocked_ && is_query) return fatal({blocked_->at, blocked_->reason});
    if (blocked_) return false;
    errors.report(listener_);
    if (!has_published_) warn_of_unknown_types(state, *builder.current());
    auto& to = avro_ ? static_cast<data::result_listener&>(*avro_) : foreign;
    if (!has_published_) {
        for (const auto& each : builder.current()->results)
            state.results.table(each.topic).retry_rejected(to, options_.is_tolerant);
    }
    if (const auto written = state.results.publish(to); !written) return fatal(written.error());
    if (avro_ && !avro_->outcome()) return std::unexpected(avro_->outcome().error());
    foreign.finish_step();
    has_published_ = true;
    context.closed_us = context.watermark_us;
    builder.note_published();
    state.progress.mark_published();
    if (!std::exchange(state.has_published, true)) state.is_described = false;
    return true;
}

// The input whose first record may still make the SQL fit; null if there is none.
const view_input* view_run::awaited_input() const {
    const auto empty = std::ranges::find_if(state.inputs, &view_input::is_empty);
    const bool may_fit = builder.misfit().depends_on_columns && !has_ended_;
    return may_fit && empty != state.inputs.end() ? &*empty : nullptr;
}

std::expected<bool, data::stream_error> view_run::publish(std::int64_t now_us) {
    blocked_.reset();
    state.context.now_us = now_us;
    std::expected<bool, data::stream_error> out = false;
    if (builder.current() == nullptr) {
        const auto& why = builder.misfit();
        const auto* empty = awaited_input();
        if (empty == nullptr) return fatal(why);
        blocked_ = {why.at,
                    fmt::format("waits for the first record of \"{}\" to learn its types: {}",
                                empty->tracker.shape.topic, why.text)};
    } else if (!state.progress.has_table_behind() && !state.progress.needs_rewind) {
        out = publish_results(now_us);
    }
    if (const auto saved = out ? save() : outcome(); !saved) return std::unexpected(saved.error());
    return out;
}

data::transform_status view_run::status() const {
    const auto& context = state.context;
    std::optional<data::stream_problem> misfit;
    if (builder.current() == nullptr) misfit = {builder.misfit().at, builder.misfit().text};
    return {.watermark_us = std::max(context.watermark_us, context.closed_us),
            .holder = holder_,
            .has_published = state.has_published,
            .blocked = blocked_,
            .misfit = std::move(misfit),
            // The outputs are judged at the first cut.
            .is_undecided = builder.is_undecided() || state.is_replaced,
            .problem = problem()};
}

std::string view_run::problem() const {
    const auto* current = builder.current();
    for (std::size_t index = 0; current != nullptr && index < state.inputs.size(); ++index) {
        const auto& input = state.inputs[index];
        if (input.may_lack_deletes)
            return fmt::format(
                "\"{}\" was not read for longer than its delete.retention.ms, so deleted rows may "
                "still be in the result; {}; if no row was deleted, set on_gap = \"accept\" "
                "instead",
                state.topics[index], state.reload_advice(index));
        if (input.is_removed && !state.definition.accepts_gaps())
            return fmt::format(
                "the table of \"{}\" was dropped, renamed or partitioned, so the result keeps its "
                "last rows; read the new topic (for a partitioned table of Postgres, set "
                "publish.via.partition.root), or set on_gap = \"accept\"",
                state.topics[index]);
        if (auto counted = counted_change_problem(state, index); !counted.empty()) return counted;
        if (auto moved = moved_times_problem(state, index); !moved.empty()) return moved;
    }
    return foreign.problem();
}

[[gnu::cold]] std::expected<data::change_forecast, data::stream_error> view_run::forecast(
    std::span<const data::topic_record> samples,
    const std::map<std::uint16_t, data::state_usage>& usage) {
    auto& partitions = state.progress.partitions;
    for (const auto& record : samples) {
        const data::arena::scope temporary(state.context.memory);
        const auto from = std::ranges::find_if(partitions, [&](const partition_state& each) {
            return each.partition == record.partition && each.topic == record.topic;
        });
        const auto learnt = learn(from->input, decode(*from, record));
        if (!learnt && learnt.error().is_of_statement) return std::unexpected(learnt.error());
    }
    using enum data::change_forecast::action;
    data::change_forecast out;
    if (builder.flow() == nullptr)
        out.does = state.has_published || state.is_replaced ? rebuilds : builds;
    if (out.does == rebuilds) out.reason = builder.cause().text;
    if (builder.current() == nullptr) {
        if (awaited_input() == nullptr) return fatal(builder.misfit());
        return out;
    }
    out.keeps_closed_windows = out.does == rebuilds && state.context.closed_us != data::no_time &&
                               !windows_of(*builder.current()).is_empty();
    auto allowed = builder.check_gaps(true);
    if (allowed && builder.flow() == nullptr) allowed = builder.rebuild();
    const auto of_outputs = allowed ? foreign.judge() : std::unexpected(allowed.error());
    if (!of_outputs) return fatal(of_outputs.error());
    out.losses = builder.take_losses();
    std::ranges::copy(*of_outputs, std::back_inserter(out.losses));
    std::vector<bool> is_read_again(state.inputs.size());
    for (const auto& each : partitions) {
        if (each.input >= state.inputs.size()) continue;
        const auto start = std::max(each.next_offset, each.is_stream ? each.start_offset : 0);
        out.records += std::max<std::int64_t>(each.end_offset - start, 0);
        if (each.is_stream || each.is_behind()) is_read_again[each.input] = true;
    }
    for (std::size_t index = 0; out.does == rebuilds && index < state.inputs.size(); ++index) {
        const auto& input = state.inputs[index];
        const auto rows = usage.find(input.space);
        if (input.has_rows && !is_read_again[index] && rows != usage.end())
            out.records += rows->second.keys;
    }
    return out;
}

}  // namespace weir::transforms::views
