#include "transforms/views/operators/frame_function.hpp"

namespace weir::transforms::views {

frame_function::frame_function(run_context& in, const aggregate_plan& of, bool slides)
    : in_(in),
      plan_(of),
      slides_(slides),
      type_(of.arguments.empty() ? value_type() : in.types[of.arguments.front()]) {}

void frame_function::read(value_reader* from) {
    count_ = rank_ = 0;
    peers_.clear();
    sum_ = {};
    extremes_.clear();
    rows_.clear();
    if (from == nullptr) return;
    count_ = from->number();
    if (plan_.method == aggregate_method::ranking) {
        rank_ = from->number();
        peers_ = from->bytes();
    } else if (plan_.method == aggregate_method::sum) {
        sum_.read(type_.is, *from, in_.memory);
    } else if (plan_.method == aggregate_method::first && count_ > 0) {
        const auto ordered = from->bytes();
        extremes_[{std::string(ordered), std::string(from->bytes())}] = 1;
    } else if (plan_.method != aggregate_method::count) {
        for (auto left = from->count(); left > 0; --left)
            rows_.emplace_back(from->bytes());
    }
}

void frame_function::write(std::string& to) const {
    // Of a sum, only whether it has any value matters.
    append_number(plan_.call.name == "sum" ? std::min<std::int64_t>(count_, 1) : count_, to);
    if (plan_.method == aggregate_method::ranking) {
        append_number(rank_, to);
        append_bytes(peers_, to);
    } else if (plan_.method == aggregate_method::sum) {
        sum_.write(type_.is, to);
    } else if (plan_.method == aggregate_method::first && count_ > 0) {
        append_bytes(extremes_.begin()->first.first, to);
        append_bytes(extremes_.begin()->first.second, to);
    } else if (plan_.method != aggregate_method::count) {
        append_number(std::ssize(rows_), to);
        for (const auto& each : rows_)
            append_bytes(each, to);
    }
}

bool frame_function::takes_row() const {
    if (plan_.filter != no_slot && !in_.row[plan_.filter].is_true()) return false;
    return plan_.arguments.empty() || plan_.call.takes_nulls ||
           !in_.row[plan_.arguments.front()].is_null;
}

frame_function::ordered_value frame_function::current_value() {
    ordered_value out;
    in_.append_order(plan_.order, out.first);
    in_.append_row(plan_.arguments, out.second);
    return out;
}

// dense_rank does not count rows, so that a further peer changes no later state.
void frame_function::add_ranked(std::string_view peers) {
    const bool is_dense = plan_.call.name == "dense_rank";
    if (!is_dense) ++count_;
    if (plan_.call.name == "row_number") {
        rank_ = count_;
    } else if (rank_ == 0 || peers != peers_) {
        rank_ = is_dense ? rank_ + 1 : count_;
        peers_ = peers;
    }
}

void frame_function::add_listed() {
    const bool picks = plan_.method == aggregate_method::pick && !slides_;
    if (picks && plan_.position > 0 && count_ >= plan_.position) return;
    if (picks) rows_.clear();
    count_ = picks && plan_.position == 0 ? 1 : count_ + 1;
    in_.append_row(plan_.arguments, rows_.emplace_back());
}

void frame_function::add(std::string_view peers) {
    using enum aggregate_method;
    if (!takes_row()) return;
    if (plan_.method == ranking) return add_ranked(peers);
    if (plan_.method == pick || plan_.method == collect) return add_listed();
    ++count_;
    if (plan_.method == sum) sum_.add(in_.row[plan_.arguments.front()], type_.is, 1, in_.memory);
    if (plan_.method != first) return;
    ++extremes_[current_value()];
    if (slides_) return;
    extremes_.erase(std::next(extremes_.begin()), extremes_.end());
    count_ = 1;
}

void frame_function::remove() {
    if (!takes_row()) return;
    --count_;
    if (plan_.method == aggregate_method::sum) {
        sum_.add(in_.row[plan_.arguments.front()], type_.is, -1, in_.memory);
    } else if (plan_.method == aggregate_method::first) {
        const auto value = current_value();
        if (--extremes_[value] == 0) extremes_.erase(value);
    } else if (!rows_.empty()) {
        rows_.pop_front();
    }
}

datum frame_function::first_argument(std::string_view row) {
    return value_reader(row, in_.is_damaged).value(type_, in_.memory);
}

bool frame_function::collect(sql::call_context& context, datum& into) {
    const auto accumulator = sql::make_accumulator(plan_.call);
    for (const auto& each : rows_) {
        value_reader reader(each, in_.is_damaged);
        std::array<datum, 2> arguments;
        for (std::size_t index = 0; index < plan_.arguments.size(); ++index)
            arguments[index] = reader.value(in_.types[plan_.arguments[index]], in_.memory);
        if (!accumulator->add(context, arguments[0], arguments[1])) return false;
    }
    if (!accumulator->finish(context, into)) return false;
    into = sql::copy_datum(into, plan_.call.result, in_.memory);
    return true;
}

result<datum> frame_function::finish() {
    using method = aggregate_method;
    if (plan_.method == method::ranking) return sql::integer_datum(rank_);
    if (plan_.method == method::count) return sql::integer_datum(count_);
    if (count_ <= 0 || count_ < plan_.position) return sql::null_datum();
    if (plan_.method == method::first) return first_argument(extremes_.begin()->first.second);
    if (plan_.method == method::pick) {
        const bool is_last = !slides_ || plan_.position == 0;
        const auto index = static_cast<std::size_t>(is_last ? std::ssize(rows_) : plan_.position);
        if (index > 0 && index <= rows_.size()) return first_argument(rows_[index - 1]);
        in_.is_damaged = true;
        return sql::null_datum();
    }
    sql::call_context context{.memory = in_.memory};
    datum out;
    const bool is_done = plan_.method == method::sum ? sum_.finish(plan_.call, count_, context, out)
                                                     : collect(context, out);
    return is_done ? result<datum>(out) : refuse(plan_.at, std::move(context.error));
}

}  // namespace weir::transforms::views
