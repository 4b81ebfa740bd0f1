#include "transforms/views/operators/row_operator.hpp"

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

[[gnu::cold]] void row_operator::fail(const sql::problem& why, std::int64_t weight) {
    const auto& rows = failing_rows_;
    if (rows.is_event) {
        if (!in_.event.error) in_.event.error = why;
        return;
    }
    const auto& all = *in_.running;
    data::row_error error{.problem = {why.at, why.text}};
    std::vector<named_slot> key;
    for (const auto each : error_key(rows))
        key.push_back({all.places[each].name.empty() ? "?column?" : all.places[each].name, each});
    if (!rows.keys.empty()) in_.append_json_key(key, error.key);
    const auto* source = &node_;
    while (!source->inputs.empty())
        source = source->inputs.front();
    error.topic = all.inputs[source->scan.input].shape.topic;
    const auto expiry_us = rows.is_stream ? data::no_time
                           : rows.window  ? in_.row[rows.window->end].integer
                                          : INT64_MAX;
    row_errors(in_).add(error, {.weight = weight, .expiry_us = expiry_us});
}

sql::evaluation row_operator::evaluation() {
    auto& all = *in_.running;
    all.state.rows = 0;
    const bool has_clock = failing_rows_.is_event && !all.options.is_query;
    return {.memory = in_.memory, .now_us = has_clock ? in_.event.clock_us : in_.query_time_us};
}

bool row_operator::holds(std::int64_t weight) {
    for (auto& each : conditions_) {
        const auto value = each.run(in_.row, evaluation());
        if (!value) fail(value.error(), weight);
        if (!value || !value->is_true()) return false;
    }
    return true;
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
