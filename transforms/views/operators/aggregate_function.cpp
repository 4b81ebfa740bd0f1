#include "transforms/views/operators/aggregate_function.hpp"

#include "transforms/views/operators/spellings.hpp"

namespace weir::transforms::views {

aggregate_function::aggregate_function(run_context& in, const plan_node& node, std::size_t number)
    : in_(in),
      plan_(node.aggregates[number]),
      number_(static_cast<std::int64_t>(number)),
      type_(plan_.arguments.empty() ? value_type() : in.types[plan_.arguments.front()]),
      keeps_first_(plan_.method == aggregate_method::first && node.input().is_stream),
      tracks_spellings_(plan_.method == aggregate_method::sum && has_spellings(type_.is) &&
                        !node.input().is_stream) {}

bool aggregate_function::stores_values() const {
    return !keeps_first_ && (plan_.call.is_distinct || plan_.method >= aggregate_method::first);
}

aggregate_cell aggregate_function::read(value_reader* from, cell_memory& memory) const {
    aggregate_cell out{.count = from == nullptr ? 0 : from->number()};
    if (plan_.method == aggregate_method::sum) {
        out.sum = &memory.sums.emplace_back();
        if (from != nullptr) out.sum->read(type_.is, *from, memory.values);
    } else if (keeps_first_) {
        out.first = memory.values.take_array<datum>(1).data();
        *out.first = from == nullptr ? sql::null_datum() : from->value(type_, memory.values);
    }
    return out;
}

void aggregate_function::write(const aggregate_cell& cell, std::string& to) const {
    append_number(cell.count, to);
    if (cell.sum != nullptr) cell.sum->write(type_.is, to);
    if (cell.first != nullptr) append_value(*cell.first, type_, to);
}

void aggregate_function::begin_values(std::string_view group) {
    key_ = group;
    append_number(number_, key_);
}

const datum* aggregate_function::failed_input() const {
    if (plan_.filter != no_slot) {
        const auto& filter = in_.row[plan_.filter];
        if (!filter.is_true()) return is_failed(filter) ? &filter : nullptr;
    }
    for (const auto& each : plan_.order) {
        if (is_failed(in_.row[each.by])) return &in_.row[each.by];
    }
    return in_.first_failed(plan_.arguments);
}

void aggregate_function::add_value(aggregate_cell& cell, const datum& value, std::int64_t weight) {
    cell.count += weight;
    if (cell.sum != nullptr) cell.sum->add(value, type_.is, weight, in_.memory);
}

// Of the values that are equal, a sum has one: 1.0 and 1.00 differ in their scale.
void aggregate_function::add_distinct(std::string_view group, aggregate_cell& cell,
                                      std::int64_t weight) {
    begin_values(group);
    in_.append_key(plan_.arguments, key_);
    const auto current = in_.row[plan_.arguments.front()];
    auto summed = current;
    std::int64_t before = 0;
    std::int64_t other_rows = 0;
    if (const auto stored = in_.store.get(key_)) {
        value_reader reader(in_.memory.copy(*stored), in_.is_damaged);
        before = reader.number();
        if (cell.sum != nullptr) summed = reader.value(type_, in_.memory);
        if (!reader.rest().empty()) other_rows = reader.number();
    }
    const auto after = before + weight;
    if (tracks_spellings_ && before > 0) {
        std::array<std::string, 2> spellings;
        append_value(current, type_, spellings[0]);
        append_value(summed, type_, spellings[1]);
        other_spellings others(in_, key_ + '\0', other_rows);
        if (spellings[0] != spellings[1]) others.add(spellings[0], weight);
        if (after > 0 && after == other_rows) {
            add_value(cell, summed, -1);
            summed = value_reader(others.take_first(in_.memory), in_.is_damaged)
                         .value(type_, in_.memory);
            if (!summed.is_null) add_value(cell, summed, 1);
        }
    }
    if ((before == 0 || after == 0) && !summed.is_null)
        add_value(cell, summed, weight > 0 ? 1 : -1);
    if (after == 0) return in_.store.erase(key_);
    std::string bytes;
    append_number(after, bytes);
    if (cell.sum != nullptr) append_value(summed, type_, bytes);
    if (other_rows > 0) append_number(other_rows, bytes);
    in_.store.put(key_, bytes);
}

void aggregate_function::add(std::string_view group, aggregate_cell& cell, std::int64_t weight,
                             cell_memory& memory) {
    if (plan_.filter != no_slot && !in_.row[plan_.filter].is_true()) return;
    const auto value =
        plan_.arguments.empty() ? sql::boolean_datum(true) : in_.row[plan_.arguments[0]];
    if (value.is_null && !plan_.call.takes_nulls) return;
    if (keeps_first_) {
        const int order = sql::order_of(value, *cell.first, type_.is, in_.memory);
        if (cell.first->is_null ||
            (plan_.order.front().order.is_descending ? order > 0 : order < 0))
            *cell.first = sql::copy_datum(value, type_.is, memory.values);
        return;
    }
    if (plan_.method >= aggregate_method::first) {
        begin_values(group);
        in_.append_order(plan_.order, key_);
        const auto row_at = key_.size();
        in_.append_row(plan_.arguments, key_);
        add_counted(in_.store, {key_, row_at, weight}, in_.is_damaged);
    } else if (plan_.call.is_distinct) {
        return add_distinct(group, cell, weight);
    }
    add_value(cell, value, weight);
}

bool aggregate_function::collect(sql::call_context& context, datum& into) {
    const auto accumulator = sql::make_accumulator(plan_.call);
    range_scan values(in_.store, {key_});
    while (const auto* each = values.next()) {
        const data::arena::scope temporary(in_.memory);
        const auto counted = read_counted(*each, in_.is_damaged);
        value_reader reader(counted.row(), in_.is_damaged);
        std::array<datum, 2> arguments;
        for (std::size_t index = 0; index < plan_.arguments.size(); ++index)
            arguments[index] = reader.value(in_.types[plan_.arguments[index]], in_.memory);
        for (auto count = counted.count; count > 0 && !in_.is_damaged; --count) {
            if (!accumulator->add(context, arguments[0], arguments[1])) return false;
        }
    }
    if (!accumulator->finish(context, into)) return false;
    into = sql::copy_datum(into, plan_.call.result, in_.memory);
    return true;
}

result<void> aggregate_function::finish(std::string_view group, const aggregate_cell& cell) {
    auto& out = in_.row[plan_.into];
    out = plan_.method == aggregate_method::count ? sql::integer_datum(cell.count)
          : keeps_first_                          ? *cell.first
                                                  : sql::null_datum();
    if (cell.count <= 0 || plan_.method == aggregate_method::count) return {};
    sql::call_context context{.memory = in_.memory};
    if (plan_.method == aggregate_method::sum) {
        if (cell.sum->finish(plan_.call, cell.count, context, out)) return {};
        return refuse(plan_.at, std::move(context.error));
    }
    begin_values(group);
    if (plan_.method == aggregate_method::collect)
        return collect(context, out) ? result<void>() : refuse(plan_.at, std::move(context.error));
    if (const auto found = first_with(in_.store, key_)) {
        const auto bytes = in_.memory.copy(read_counted(*found, in_.is_damaged).row());
        out = value_reader(bytes, in_.is_damaged).value(type_, in_.memory);
    }
    return {};
}

}  // namespace weir::transforms::views
