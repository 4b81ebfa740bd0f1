#include "transforms/views/view_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/input/watermark.hpp"
#include "transforms/views/operators/row_errors.hpp"

namespace weir::transforms::views {
namespace {

[[gnu::cold]] std::unexpected<data::stream_error> bad_record(const sql::problem& why) {
    return std::unexpected(data::stream_error{{why.at, why.text}});
}

bool is_change(const sql::decoded_record& of, char letter) {
    return of.change.starts_with(letter);
}

}  // namespace

[[gnu::cold]] std::unexpected<data::stream_error> fatal(const sql::problem& why) {
    return std::unexpected(data::stream_error{{why.at, why.text}, true});
}

view_run::view_run(const view_definition& definition, data::state_store& store,
                   data::result_listener& listener)
    : state(store, definition.topics),
      builder(definition, state, listener),
      definition_(definition),
      options_(definition.options.definition),
      listener_(listener) {
    decoder_.set_input(options_.input, options_.registries);
    if (options_.writer != nullptr) avro_.emplace(options_, listener);
    state.context.query_time_us = definition.query.now_us;
}

// ---- records -----------------------------------------------------------------------------------

input_record view_run::decode(const partition_state& from, const data::topic_record& record) {
    auto& memory = state.context.memory;
    const auto& input = state.inputs[from.input];
    const auto& value = decoder_.decode(record, memory);
    // A query takes its types from the record that it has inspected.
    return {
        value,
        from.is_stream && !input.is_empty() ? nullptr : decoder_.key_columns(*value.record, memory),
        record.offset < from.seen_offset || definition_.options.is_query};
}

// False: the record is to be skipped.
std::expected<bool, data::stream_error> view_run::learn(view_input& input,
                                                        const input_record& record) {
    const auto& value = record.value;
    if (!value.error.empty()) return std::unexpected(value.failure());
    auto& tracker = input.tracker;
    if (is_change(value, 's') && value.event != nullptr) {
        const bool has_changed = tracker.history.take_definition(*value.event);
        if (const auto planned = has_changed ? builder.replan() : result<void>(); !planned)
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
    const auto has_changed = tracker.learn(record, !input.is_stream);
    if (!has_changed) return bad_record(has_changed.error());
    if (const auto planned = *has_changed ? builder.replan() : result<void>(); !planned)
        return fatal(planned.error());
    return true;
}

outcome view_run::inspect(partition_state& from, const data::topic_record& record) {
    const data::arena::scope temporary(state.context.memory);
    auto& input = state.inputs[from.input];
    if (!input.is_empty()) return {};
    const auto learnt = learn(input, decode(from, record));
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
    const data::arena::scope temporary(state.context.memory);
    auto& input = state.inputs[from.input];
    const auto decoded = decode(from, record);
    const auto counts = learn(input, decoded);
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
    if (!progress.needs_rewind) progress.advance(from, record.offset + 1);
    return {};
}

outcome view_run::take_change(const partition_state& from, const input_record& record) {
    auto& rows = *state.inputs[from.input].rows;
    const auto& value = record.value;
    if (value.is_tombstone() || is_change(value, 'd')) {
        if (!value.record->key) return bad_record({-1, "the delete has no key"});
        rows.remove(record, builder.flow());
    } else if (is_change(value, 't')) {
        if (const auto done = builder.truncate(from); !done) return fatal(done.error());
    } else if (value.row != nullptr) {
        if (const auto done = rows.upsert(record, builder.flow()); !done)
            return bad_record(done.error());
    }
    return {};
}

// Rebuilds if that is due. At the end of a replay, windows that had closed are closed in silence.
outcome view_run::prepare_flow() {
    auto& context = state.context;
    if (builder.flow() == nullptr) {
        if (const auto built = builder.rebuild(); !built) return fatal(built.error());
        slowest_ = nullptr;
    }
    if (context.is_replaying && !state.progress.has_stream_behind()) {
        context.watermark_us = context.closed_us;
        builder.flow()->close();
        context.is_replaying = false;
        slowest_ = nullptr;
    }
    return {};
}

outcome view_run::take_event(partition_state& from, const input_record& record,
                             std::int64_t now_us) {
    auto& context = state.context;
    auto& input = state.inputs[from.input];
    const auto& value = record.value;
    const bool is_row = value.row != nullptr || (input.is_log && !value.is_tombstone());
    if (!is_row || value.record->offset < from.start_offset) return {};
    if (builder.flow() == nullptr || context.is_replaying) [[unlikely]] {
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
    builder.flow()->push_event(from.input, input.reader.convert(*row, context.memory));
    if (event.error) {
        const auto why = *std::exchange(event.error, std::nullopt);
        return value.is_blank ? outcome() : bad_record(why);
    }
    if (event.late_time_us != data::no_time && !record.is_read_again) {
        const auto closed_us = std::max(context.watermark_us, context.closed_us);
        listener_.on_late(*value.stored, std::min(closed_us, time_us_max) + options_.grace_us -
                                             event.late_time_us);
    }
    if (event.time_us <= from.time_us) return {};
    from.time_us = event.time_us;
    if (slowest_ != nullptr && slowest_ != &from) return {};
    // Between cuts no partition counts as idle: its records may be waiting to be taken.
    const auto bound = active_watermark(state.progress.partitions,
                                        {now_us, options_.grace_us, 0, context.is_replaying});
    slowest_ = bound.holder;
    move_watermark(bound.time_us);
    return {};
}

// ---- cuts --------------------------------------------------------------------------------------

void view_run::move_watermark(std::int64_t time_us) {
    auto& context = state.context;
    if (context.is_replaying) time_us = std::min(time_us, context.closed_us);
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
    if (!state.context.is_damaged) return {};
    return fatal({-1, "the state is inconsistent; set another `group` to build it again"});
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
    if (const auto ready = prepare_flow(); !ready) return std::unexpected(ready.error());
    if (state.progress.needs_rewind) return false;
    if (is_query) definition_.query.on_columns(builder.current()->results.front().query_columns);
    move_watermark_at_cut(now_us);
    builder.flow()->close();
    if (context.is_replaying || context.is_damaged) return false;
    row_errors errors(context);
    if (!options_.is_tolerant) blocked_ = errors.first();
    if (blocked_ && is_query) return fatal({blocked_->at, blocked_->reason});
    if (blocked_) return false;
    errors.report(listener_);
    if (const auto written = state.results.publish(avro_ ? *avro_ : listener_); !written)
        return fatal(written.error());
    if (avro_ && !avro_->outcome()) return std::unexpected(avro_->outcome().error());
    context.closed_us = context.watermark_us;
    state.progress.mark_published();
    if (!std::exchange(state.has_published, true)) state.is_described = false;
    return true;
}

std::expected<bool, data::stream_error> view_run::publish(std::int64_t now_us) {
    blocked_.reset();
    std::expected<bool, data::stream_error> out = false;
    if (builder.current() == nullptr) {
        const auto& why = builder.misfit();
        const auto empty = std::ranges::find_if(state.inputs, &view_input::is_empty);
        if (!why.depends_on_columns || empty == state.inputs.end() || has_ended_) return fatal(why);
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
            .misfit = std::move(misfit)};
}

}  // namespace weir::transforms::views
