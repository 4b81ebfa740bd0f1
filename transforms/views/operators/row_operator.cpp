#include "transforms/views/operators/row_operator.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/operators/row_errors.hpp"
#include "transforms/views/plan/needs.hpp"

namespace weir::transforms::views {

row_operator::row_operator(const operator_setup& setup)
    : in_(setup.in),
      node_(setup.node),
      next_(setup.next),
      prefix_(space_prefix(setup.space)),
      failing_rows_(node_.failing_rows()),
      conditions_(node_.conditions.begin(), node_.conditions.end()) {}

row_operator::~row_operator() = default;

// ---- errors ------------------------------------------------------------------------------------

[[gnu::cold]] data::row_error row_operator::error_of_row(const sql::problem& why) {
    const auto& rows = failing_rows_;
    const auto& all = *in_.running;
    data::row_error error{.problem = {why.at, why.text}};
    std::vector<named_slot> key;
    for (const auto each : error_key(rows))
        key.push_back({all.places[each].name.empty() ? "?column?" : all.places[each].name, each});
    if (!rows.keys.empty() && !rows.is_event) in_.append_json_key(key, error.key);
    const auto* source = &node_;
    while (!source->inputs.empty())
        source = source->inputs.front();
    error.topic = all.inputs[source->scan.input].shape.topic;
    return error;
}

[[gnu::cold]] void row_operator::add_error(const data::row_error& error, const relation& rows,
                                           std::int64_t weight) {
    if (rows.is_event) {
        const auto& [at, reason] = error.problem;
        const auto row = error.key.empty() ? ""
                                           : fmt::format(", in the row {:.300} of \"{}\"",
                                                         error.key, error.topic);
        if (!in_.event.error) in_.event.error = sql::problem{at, reason + row};
        return;
    }
    const auto expiry_us = rows.is_stream ? data::no_time
                           : rows.window  ? in_.row[rows.window->end].integer
                                          : INT64_MAX;
    row_errors(in_).add(error, {.weight = weight, .expiry_us = expiry_us});
}

[[gnu::cold]] void row_operator::fail(const sql::problem& why, std::int64_t weight) {
    add_error(error_of_row(why), failing_rows_, weight);
}

[[gnu::cold]] void row_operator::raise(const datum& deferred, std::int64_t weight) {
    add_error(error_of(deferred, in_.is_damaged), node_.yields, weight);
}

[[gnu::cold]] std::optional<datum> row_operator::defer(const sql::problem& why,
                                                       const slots& columns, std::int64_t weight) {
    for (const auto each : columns) {
        if (is_failed(in_.row[each]) && in_.row[each].text() == why.text) return in_.row[each];
    }
    // An event has left no trace that a removal would have to find.
    if (!failing_rows_.is_event && !row_errors(in_).may_defer()) {
        fail(why, weight);
        return std::nullopt;
    }
    in_.has_deferred = true;
    return defer_error(error_of_row(why), in_.memory);
}

const datum* row_operator::failed_input(std::size_t side) const {
    return is_failed(in_.doubt) ? &in_.doubt : in_.first_failed(node_.inputs[side]->needed);
}

bool row_operator::admits(std::int64_t weight) {
    const auto* failed = next_.to->failed_input(next_.side);
    if (failed != nullptr && !is_discarded_by(next_)) raise(*failed, weight);
    return failed == nullptr;
}

[[gnu::cold]] bool row_operator::discards(std::size_t, bool checks_nulls) {
    for (const auto each : node_.needed) {
        if (in_.running->places[each].origin == &node_) in_.row[each] = sql::failed_datum("");
    }
    return is_discarded_above(checks_nulls);
}

[[gnu::cold]] bool row_operator::is_discarded_above(bool checks_nulls) {
    return next_.to != nullptr && next_.to->discards(next_.side, checks_nulls);
}

[[gnu::cold]] bool row_operator::is_discarded_by(row_target target) {
    const data::arena::scope temporary(in_.memory);
    const auto saved = in_.row;
    const bool out = target.to->discards(target.side, true);
    std::ranges::copy(saved, in_.row.begin());
    return out;
}

// ---- rows --------------------------------------------------------------------------------------

sql::evaluation row_operator::evaluation() {
    auto& all = *in_.running;
    all.state.rows = 0;
    const bool has_clock = failing_rows_.is_event && !all.options.is_query;
    return {.memory = in_.memory, .now_us = has_clock ? in_.event.clock_us : in_.query_time_us};
}

bool row_operator::holds(std::int64_t weight) {
    for (auto& each : conditions_) {
        const auto value = each.run(in_.row, evaluation());
        if (!value) [[unlikely]]
            return may_hold(defer(value.error(), each.columns, weight), weight);
        if (!value->is_true()) return false;
    }
    return true;
}

// Postgres tests cheap conditions first, so any other condition may protect the one that failed.
[[gnu::cold]] bool row_operator::may_hold(const std::optional<datum>& error, std::int64_t weight) {
    if (!error || rejects_row()) return false;
    if (node_.join.kind != join_kind::inner) {
        raise(*error, weight);
        return false;
    }
    if (!is_failed(in_.doubt)) in_.doubt = *error;
    return true;
}

bool row_operator::rejects_row() {
    return std::ranges::any_of(conditions_, [&](sql::row_expression& each) {
        const auto value = each.run(in_.row, evaluation());
        return value && !value->is_true();
    });
}

void row_operator::begin_key(const relation& of, std::string& key) const {
    key = prefix_;
    if (of.window) append_ordered_time(in_.row[of.window->end].integer, key);
}

std::string row_operator::closed_keys(std::int64_t watermark_us) const {
    if (node_.inputs.back()->yields.window) return timed_key(prefix_, watermark_us);
    return node_.emits_at_close && watermark_us == INT64_MAX ? prefix_ : "";
}

// The start of a session, or of windows of several sizes, does not follow from the end alone.
slots without_window(slots columns, const relation& of) {
    if (const auto& window = of.window) {
        std::erase_if(columns, [&](slot each) {
            return each == window->end || contains(window->ends, each) ||
                   (contains(window->starts, each) && !window->definition.empty());
        });
    }
    return columns;
}

slots passed_slots(const plan& in, const plan_node& node) {
    auto out = node.needed;
    std::erase_if(out, [&](slot each) { return in.places[each].origin == &node; });
    return out;
}

}  // namespace weir::transforms::views
