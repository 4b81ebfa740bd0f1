#include "transforms/views/view_builder.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/lists.hpp"
#include "base/text/numbers.hpp"
#include "transforms/views/counted_changes.hpp"
#include "transforms/views/missed_deletes.hpp"
#include "transforms/views/moved_times.hpp"
#include "transforms/views/operators/row_errors.hpp"
#include "transforms/views/plan/planner.hpp"
#include "transforms/views/plan_choice.hpp"

namespace weir::transforms::views {
namespace {

std::string key_change_text(const view_input& input) {
    return fmt::format(
        "the key of the table in \"{}\" has changed, so the rows that were captured before cannot "
        "be used; `weir snapshot` writes them again",
        input.tracker.shape.topic);
}

}  // namespace

view_builder::view_builder(const view_definition& definition, view_state& state,
                           data::result_listener& listener)
    : definition_(definition), state_(state), listener_(listener) {
    for (auto& each : state.inputs)
        each.is_log = has_name(definition.logs, each.tracker.shape.topic);
}

view_builder::~view_builder() = default;

result<void> view_builder::forget_recreated(std::size_t input) {
    auto& of = state_.inputs[input];
    if (of.is_returning) of.has_rows = of.is_stream = false;
    if (of.has_rows && !definition_.options.definition.accepts_gaps)
        return refuse(
            -1,
            fmt::format(
                "the topic \"{}\" was deleted and created again; set on_gap = "
                "\"accept\" to continue with the records that it has now, or run {} to start "
                "anew{}",
                state_.topics[input], definition_.reset_command(),
                of.is_stream ? "" : ". Both build the result again, also that of earlier events"));
    state_.progress.forget(input);
    state_.is_described = false;
    of.has_former_events = of.is_stream && of.has_rows;
    if (of.is_stream) return {};
    discard_flow({fmt::format("\"{}\" was created again", state_.topics[input])});
    cancel_delete_check(state_, input);
    of.is_unwrapped = of.has_lost_rows = false;
    of.rows->remove_all(nullptr);
    of.has_rows = false;
    of.tracker = {};
    of.tracker.shape.topic = state_.topics[input];
    is_planned_ = false;
    return {};
}

result<std::vector<data::input_partition*>> view_builder::assign(
    std::span<const data::partition_facts> facts) {
    std::vector<data::input_partition*> out;
    const auto& topics = state_.topics;
    for (const auto& each : facts) {
        const auto input =
            static_cast<std::size_t>(std::ranges::find(topics, each.topic) - topics.begin());
        if (input == topics.size()) return refuse(-1, "the SQL does not read " + each.topic);
        if (state_.progress.is_recreated(each)) {
            if (auto done = forget_recreated(input); !done) return std::unexpected(done.error());
        }
        auto& into = state_.inputs[input];
        auto& shape = into.tracker.shape;
        if (each.is_table && !std::exchange(shape.is_declared_table, true)) is_planned_ = false;
        into.unwrapping = each.is_unwrapped;
        into.changed_topic = each.changed_topic;
        into.has_hidden_delete = each.has_hidden_delete;
        into.is_unwrapped |= each.is_unwrapped == data::unwrapping::always && into.has_rows &&
                             shape.kind == input_kind::stream;
        out.push_back(&state_.progress.assign(each, input, state_.ledger.is_reset));
    }
    for (auto& each : state_.inputs)
        each.is_returning = false;
    watch_deletes(state_, facts, out);
    if (is_planned_) set_roles();
    if (auto done = is_planned_ ? check_gaps(false) : replan(std::nullopt); !done)
        return std::unexpected(done.error());
    collect_keys(state_);
    return out;
}

bool view_builder::has_stored_events() const {
    for (std::size_t index = 0; plan_ && index < state_.inputs.size(); ++index) {
        const auto& input = state_.inputs[index];
        if (input.is_stream && input.has_rows && plan_->inputs[index].feeds_state) return true;
    }
    return false;
}

// A rebuild also restores the times of rows that an earlier release has published.
void view_builder::refill(result_table& table) {
    if (!first_with(state_.context.store, space_prefix(table.space))) return;
    if (has_stored_events()) return table.publish_again([](auto) { return true; }, true);
    discard_flow({fmt::format("\"{}\" was created again", table.topic)});
    table.erase();
}

// Rows with the former key cannot be found again, so they are a gap unless a truncate removes them.
result<bool> view_builder::follow_key(view_input& input, const input_record& record) {
    auto& tracker = input.tracker;
    if (input.is_stream || !tracker.is_captured || !record.value.record->key) return true;
    if (tracker.fits_key(record)) return true;
    const bool is_former = tracker.is_outdated(record);
    const bool loses_rows =
        is_former ? !record.is_read_again || definition_.options.is_query
                  : first_with(state_.context.store, space_prefix(input.space)).has_value();
    if (loses_rows) {
        input.has_lost_rows = true;
        state_.is_described = false;
        // A query returns rows before it reaches a cut.
        if (auto whole = definition_.options.is_query ? check_keys() : result<void>(); !whole)
            return std::unexpected(whole.error());
    }
    if (is_former) return false;
    discard_flow({fmt::format("the key of \"{}\" has changed", tracker.shape.topic), loses_rows});
    input.rows->remove_all(nullptr);
    return true;
}

result<void> view_builder::check_keys() {
    for (auto& each : state_.inputs) {
        if (!each.has_lost_rows) continue;
        if (!definition_.accepts_gaps())
            return refuse(-1, key_change_text(each) + "; then set on_gap = \"accept\"");
        state_.warn(key_change_text(each));
        each.has_lost_rows = false;
        state_.is_described = false;
    }
    return {};
}

result<void> view_builder::truncate(const partition_state& from) {
    const auto count =
        std::ranges::count(state_.progress.partitions, from.input, &partition_state::input);
    if (count > 1 && !from.is_merged_in_order) {
        const auto text = fmt::format(
            "the table in \"{}\" was truncated, but the partitions of the "
            "topic may have no common order",
            from.topic);
        if (definition_.options.is_query) return refuse(-1, text);
        if (!definition_.options.definition.accepts_gaps)
            return refuse(-1, text +
                                  ", because no exactly_once source has ordered them; on_gap = "
                                  "\"accept\" applies the truncate, which may also remove later "
                                  "rows, or leave earlier ones");
        state_.warn(text);
    }
    auto& input = state_.inputs[from.input];
    input.rows->remove_all(flow_of(input));
    if (std::exchange(input.has_lost_rows, false)) state_.is_described = false;
    return {};
}

std::string view_builder::options_text() const {
    const auto& of = definition_.options.definition;
    return fmt::format("{:d} {:d} {:d} {:d} {} {}", of.emits_once, of.writes_avro_keys,
                       of.writes_avro_values, of.missing_is_null, std::to_underlying(of.input),
                       of.to);
}

// The state would take whole events for rows, and undoing the edit would not bring the rows back.
result<void> view_builder::check_input_option() const {
    const auto reads_events = [](data::stream_input input) {
        return input != data::stream_input::json && input != data::stream_input::text;
    };
    constexpr std::size_t input_word = 4;  // of options_text()
    const auto words = base::split(state_.ledger.options, ' ');
    if (reads_events(definition_.options.definition.input) || words.size() <= input_word) return {};
    const auto former = base::parse_number<std::uint8_t>(words[input_word]).value_or(0);
    if (!reads_events(data::stream_input{former})) return {};
    for (std::size_t index = 0; index < state_.inputs.size(); ++index) {
        const auto& each = state_.inputs[index];
        if (!each.has_rows || !each.tracker.is_captured || each.is_unwrapped) continue;
        return refuse(-1,
                      fmt::format("with this `input`, the change events of \"{}\" do not fit the "
                                  "rows that are stored; undo the edit, or run {} to start anew",
                                  state_.topics[index], definition_.reset_command()));
    }
    return {};
}

rebuild_cause view_builder::cause_at_start() const {
    const auto is_dropped = [this](const result_table& each) {
        return !definition_.writes(each.topic);
    };
    const auto& built = state_.ledger.options;
    const bool has_other_options = built.empty()
                                       ? std::ranges::any_of(state_.results.tables(), is_dropped)
                                       : built != options_text();
    // This comes first, because `to` is also part of the statements.
    if (has_other_options) return {"`to`, `emit` or a format has changed"};
    if (state_.built_statements != definition_.statements_text) return {"the SQL has changed"};
    return {"the same SQL now has another plan, for example after an upgrade", false};
}

// Keeps the first cause, unless the user has asked for a later one.
void view_builder::discard_flow(rebuild_cause cause) {
    const bool is_built = !state_.built_layout.empty();
    if (is_built || (cause.is_asked && !cause_.is_asked)) cause_ = std::move(cause);
    may_be_refused_ |= is_built;
    flow_.reset();
    state_.built_layout.clear();
    state_.is_described = false;
}

void view_builder::set_roles() {
    auto& progress = state_.progress;
    for (auto& each : progress.partitions) {
        if (each.input >= state_.inputs.size()) continue;
        const auto& input = state_.inputs[each.input];
        const auto* use = plan_ ? &plan_->inputs[each.input] : nullptr;
        each.is_stream = input.is_stream;
        each.is_captured = input.tracker.is_captured || input.is_unwrapped;
        each.is_timed = use != nullptr && use->is_timed;
        const bool is_loaded_first = use != nullptr && use->is_looked_up && !use->is_timed;
        using enum data::input_role;
        const auto role = input.is_empty()                      ? unknown
                          : input.is_stream && !is_loaded_first ? stream
                                                                : table;
        progress.needs_rewind |= each.role != unknown && each.role != role;
        each.role = role;
    }
    progress.count_behind();
}

// Events cannot always be read again with the same result, so their state is kept if it fits. The
// rows of a changed table are taken back here; replan() adds them with their new types.
bool view_builder::keep_state(const plan& next, std::size_t changed_input) {
    if (!flow_ || !has_stored_events() || flow_defaults_ != defaults_of(state_, *plan_))
        return false;
    auto& input = state_.inputs[changed_input];
    const bool is_table = input.has_rows && !input.is_stream;
    if (is_table && input.reader.lacks_any(next.inputs[changed_input].columns)) return false;
    auto labels = fit_state({*plan_, next, changed_input}, state_.ledger.key_labels);
    if (!labels) return false;
    flow_->flush();
    // The new types may not repeat an error, which could then never be taken back.
    if (row_errors(state_.context).first() && input.has_rows) return false;
    if (is_table && !input.is_deferred) input.rows->take_all_from(*flow_);
    flow_->flush();
    flow_.reset();
    state_.ledger.key_labels = std::move(*labels);
    state_.built_layout = layout_of(state_, next);
    return true;
}

void view_builder::discard_for(std::optional<std::size_t> changed_input) {
    if (!changed_input || !plan_) {
        const bool is_edit = state_.built_statements != definition_.statements_text;
        if (changed_input && !is_edit) return;
        return discard_flow(cause_at_start());
    }
    auto& input = state_.inputs[*changed_input];
    const auto& before = plan_->inputs[*changed_input];
    // The earlier events found no rows in it, so they must not find any when they are read again.
    input.is_deferred |= (flow_ || !cause_.is_asked) && has_stored_events() &&
                         before.is_looked_up && before.shape.kind == input_kind::empty &&
                         input.tracker.shape.kind == input_kind::table;
    discard_flow({describe_change(before, input.tracker.shape), false});
}

// The table may still have such a column, so null would be a guess for the rows that lack it.
void view_builder::note_interrupted(std::size_t input) {
    auto& tracker = state_.inputs[input].tracker;
    if (!plan_ || !tracker.is_captured || state_.inputs[input].is_stream) return;
    const auto has = [](const input_shape& shape, const std::string& name) {
        return shape.schema && column_named(shape.schema->columns, name) != nullptr;
    };
    const auto& use = plan_->inputs[input];
    for (const auto& each : use.columns) {
        if (has(use.shape, each.name) && !has(tracker.shape, each.name))
            add_name(tracker.history.interrupted, each.name);
    }
}

result<void> view_builder::prepare_inputs() {
    std::vector<std::size_t> incomplete;
    for (std::size_t index = 0; index < state_.inputs.size(); ++index) {
        auto& input = state_.inputs[index];
        const auto& shape = input.tracker.shape;
        const auto* use = plan_ ? &plan_->inputs[index] : nullptr;
        if (use != nullptr) input.is_log = use->is_log;
        const bool was_stream =
            std::exchange(input.is_stream, input.is_log || shape.kind == input_kind::stream);
        if (!input.is_stream && input.tracker.is_keyless)
            return refuse(
                -1, fmt::format("the table in \"{}\" has no key; give it a primary key, or "
                                "read _op to use its changes as a stream. If it has a key by now, "
                                "delete the topic, and reset its source and then this view",
                                shape.topic));
        const bool lacks_rows =
            input.has_rows && !input.is_stream &&
            (was_stream || (use != nullptr && input.reader.lacks_any(use->columns)));
        if (lacks_rows) incomplete.push_back(index);
        if (lacks_rows || (input.is_stream && input.is_being_checked))
            cancel_delete_check(state_, index);
        if (lacks_rows || input.is_stream || !input.has_rows) input.reader.forget_rows();
        input.reader.prepare(use, definition_.options.definition.input);
    }
    set_roles();
    for (const auto each : incomplete)
        state_.progress.read_again(each, true);
    if (auto complete = check_gaps(false); !complete) return complete;
    for (const auto each : incomplete) {
        discard_flow({fmt::format("a column of \"{}\" is not stored", state_.topics[each]), false});
        state_.inputs[each].rows->remove_all(nullptr);
    }
    return {};
}

void view_builder::make_flow() {
    auto& context = state_.context;
    flow_ = std::make_unique<dataflow>(context, state_.results, definition_.query);
    flow_defaults_ = defaults_of(state_, *plan_);
    context.key_types = context.types;
    for (auto& each : context.key_types) {
        if (each.labels == nullptr) continue;
        const auto stored = state_.ledger.key_labels.find(*each.labels);
        if (stored != state_.ledger.key_labels.end()) each.labels = &stored->second;
    }
}

void view_builder::note_built() {
    state_.ledger.options = options_text();
    for (std::size_t index = 0; index < state_.inputs.size(); ++index) {
        const bool is_summed = state_.inputs[index].is_summed = plan_->inputs[index].needs_history;
        if (is_summed) std::erase(state_.ledger.lost_inputs, state_.topics[index]);
    }
}

// The events in the former windows that were still open have not been published yet.
void view_builder::reopen_windows() {
    auto& context = state_.context;
    const auto& before = state_.ledger.windows;
    if (plan_) set_former_bounds(*plan_, before, context.closed_us);
    windows_ = plan_ ? windows_of(*plan_) : window_list();
    context.reopened_us = std::min(state_.ledger.open_us, context.closed_us);
    context.reopened.clear();
    if (!plan_) return;
    auto& former = state_.ledger.former_windows;
    for (const auto& each : before.fixed) {
        if (std::ranges::count(windows_.fixed, each) == 0) former[each] = context.closed_us;
    }
    auto added = added_windows(*plan_, before);
    context.reopened_us = std::max(context.reopened_us, published_until(*plan_, added, former));
    if (context.reopened_us != context.closed_us) context.reopened = std::move(added);
}

void view_builder::note_published() {
    auto& ledger = state_.ledger;
    const auto open_us =
        windows_.fixed.empty() ? INT64_MAX : earliest_open_time(*plan_, state_.context.closed_us);
    state_.context.reopened.clear();
    if (!std::exchange(has_noted_times_, true)) note_time_expressions(state_);
    if (ledger.open_us == open_us && ledger.windows == windows_) return;
    ledger.open_us = open_us;
    ledger.windows = windows_;
    const bool has_edited_join = std::ranges::any_of(
        plan_->nodes, [](const auto& each) { return each.is_edited && is_interval_join(each); });
    set_former_bounds(*plan_, windows_, state_.context.closed_us);
    for (const auto& each : state_.progress.partitions) {
        if (has_edited_join && each.time_us != data::no_time)
            ledger.settled_us = std::max(ledger.settled_us, flow_->closing_time(each.time_us));
    }
    state_.is_described = false;
}

// An edit is judged only by the real types, which an input without records does not show yet.
bool view_builder::is_undecided() const {
    if (!may_be_refused_) return false;
    return !plan_ || (cause_.is_asked && std::ranges::any_of(state_.inputs, &view_input::is_empty));
}

result<loss_list> view_builder::judge() {
    const dataflow flow(state_.context, state_.results, definition_.query);
    return judge_rebuild(state_, flow, cause_);
}

result<void> view_builder::replan(std::optional<std::size_t> changed_input) {
    if (auto checked = check_input_option(); !checked) return checked;
    auto made = choose_plan(definition_, state_, plan_.get());
    const bool is_same_sql = made && state_.built_statements == definition_.statements_text;
    const bool fits = is_same_sql && state_.built_layout == layout_of(state_, **made);
    const bool is_kept =
        !fits && is_same_sql && changed_input && keep_state(**made, *changed_input);
    if (!fits && !is_kept) discard_for(changed_input);
    if (flow_) flow_->flush();
    flow_.reset();
    if (!made) misfit_ = made.error();
    if (!made && changed_input) note_interrupted(*changed_input);
    plan_ = std::move(made).value_or(nullptr);
    state_.context.running = plan_.get();
    state_.is_described = false;
    is_planned_ = true;
    has_noted_times_ = false;
    reopen_windows();
    if (auto prepared = prepare_inputs(); !prepared) return prepared;
    if (fits && is_blocked_by_early_errors(state_))
        discard_flow({"an earlier release has stored errors that the result may not need", false});
    if (fits && lacks_spellings(state_))
        discard_flow({"an earlier release has not counted the spellings of equal values", false});
    if (!state_.built_layout.empty()) {
        make_flow();
        note_built();
        auto* input = is_kept ? &state_.inputs[*changed_input] : nullptr;
        if (input != nullptr && !input->is_stream && !input->is_deferred)
            input->rows->add_all_to(*flow_, nullptr);
    } else if (may_be_refused_ && !is_undecided()) {
        if (const auto allowed = judge(); !allowed) return std::unexpected(allowed.error());
        may_be_refused_ = false;
    }
    return {};
}

// What an input without records will be is only assumed, so that waits for a cut.
result<void> view_builder::check_gaps(bool is_at_cut) {
    for (auto& each : state_.progress.partitions) {
        if (each.gap_offset < 0 || !plan_) continue;
        const bool is_empty = state_.inputs[each.input].is_empty();
        if (is_empty && !is_at_cut) continue;
        const bool may_start_late = each.is_stream || is_empty;
        const bool is_needed = plan_->inputs[each.input].needs_history &&
                               !(may_start_late && each.start_offset >= each.first_offset);
        if (is_needed) {
            auto loss = judge_gap(state_, each, each.gap_offset);
            if (!loss) return std::unexpected(loss.error());
            if (!is_empty) losses_.push_back(std::move(*loss));
        }
        if (!is_empty) each.gap_offset = -1;
    }
    return is_at_cut ? check_keys() : result<void>();
}

void view_builder::erase_operator_state() {
    auto& store = state_.context.store;
    for (const auto& [number, usage] : store.usage()) {
        const auto owner = std::ranges::find(state_.inputs, number, &view_input::space);
        const bool is_unused_table = number >= space::first_table && number < space::first_result &&
                                     (owner == state_.inputs.end() || owner->is_stream);
        if (!is_unused_table && number < space::first_operator) continue;
        range_scan entries(store, {space_prefix(number)});
        while (const auto* each = entries.next()) {
            store.erase(each->key);
            listener_.on_safe_point();
        }
    }
}

// Until the end the store says that a rebuild is due, so it can be committed at any point.
result<void> view_builder::rebuild() {
    auto& context = state_.context;
    if (auto whole = check_keys(); !whole) return whole;
    auto losses = judge();
    if (!losses) return std::unexpected(losses.error());
    std::ranges::move(*losses, std::back_inserter(losses_));
    may_be_refused_ = false;
    for (std::size_t index = 0; index < state_.inputs.size(); ++index) {
        auto& input = state_.inputs[index];
        if (!input.is_stream || !input.has_rows) continue;
        if (cause_.is_asked) keep_former_times(state_, index);
        state_.progress.read_again(index, plan_->inputs[index].feeds_state);
        input.has_former_events = false;
        for (auto& each : state_.progress.partitions) {
            if (each.input == index) each.gap_offset = -1;  // judged above
        }
    }
    if (auto complete = check_gaps(false); !complete) return complete;
    if (state_.has_published || state_.is_replaced) listener_.on_rebuild(cause_.text);
    for (const auto& each : discarded_inputs(state_))
        add_name(state_.ledger.lost_inputs, each);
    state_.dropped_inputs.clear();
    forget_keys(state_);
    for (const auto& each : state_.results.tables()) {
        if (each.history.has_published && !each.history.is_former &&
            !definition_.writes(each.topic))
            state_.warn(
                fmt::format("\"{}\" keeps its rows, which are no longer updated", each.topic));
    }
    context.is_replaying = state_.progress.has_stream_behind();
    context.watermark_us = context.is_replaying ? data::no_time : context.closed_us;
    state_.ledger.key_labels.clear();
    make_flow();
    state_.is_described = false;
    state_.store();
    erase_operator_state();
    row_errors(context).clear();
    state_.results.retract_all(listener_);
    flow_->start();
    // An outer join has less to take back if the tables on its right come first.
    for (auto each = state_.inputs.rbegin(); each != state_.inputs.rend(); ++each) {
        if (!each->is_deferred) each->rows->add_all_to(*flow_, &listener_);
    }
    state_.built_statements = definition_.statements_text;
    state_.built_layout = layout_of(state_, *plan_);
    note_built();
    state_.is_described = false;
    return {};
}

void view_builder::end_replay() {
    compare_times(state_);
    for (auto& each : state_.inputs) {
        if (!std::exchange(each.is_deferred, false)) continue;
        each.rows->add_all_to(*flow_, nullptr);
        state_.is_described = false;
    }
}

}  // namespace weir::transforms::views
