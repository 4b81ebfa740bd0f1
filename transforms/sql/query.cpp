#include "transforms/sql/query.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>
#include <unordered_set>

#include "transforms/sql/aggregate.hpp"
#include "transforms/sql/binder.hpp"
#include "transforms/sql/row_source.hpp"

namespace weir::transforms::sql {
namespace {

using node = syntax_node;

struct bound_column {
    program by;
    type is;
};

// An aggregate of the statement, over its argument.
struct bound_aggregate {
    node written;
    aggregate_call call;
    std::optional<program> argument;
    std::optional<program> separator;
};

// Behind GROUP BY a row has the keys, then the results of the aggregates.
class group_binder final : public binder {
  public:
    group_binder(scope& names, connect::data::arena& memory, std::span<const node> keys,
                 std::span<const type> key_types, std::vector<bound_aggregate>& aggregates)
        : binder(names, memory),
          inner_(names, memory),
          keys_(keys),
          key_types_(key_types),
          aggregates_(aggregates) {}

  protected:
    std::optional<result<expression>> replaced(const node& of) override {
        for (std::size_t index = 0; index < keys_.size(); ++index) {
            if (is_same(of, keys_[index])) return column(index, key_types_[index], of.at);
        }
        if (of.kind == node_kind::call && is_aggregate(of.names.back())) return aggregate(of);
        if (of.kind != node_kind::column) return std::nullopt;
        return refuse(of.at, fmt::format("column \"{}\" must appear in the GROUP BY clause or be "
                                         "used in an aggregate function",
                                         of.names.back()));
    }

  private:
    static expression column(std::size_t index, type is, int at) {
        expression out;
        out.kind = expression_kind::column;
        out.index = static_cast<std::uint32_t>(index);
        out.type = is;
        out.at = at;
        return out;
    }

    result<expression> aggregate(const node& of) {
        for (std::size_t index = 0; index < aggregates_.size(); ++index) {
            if (is_same(of, aggregates_[index].written))
                return column(keys_.size() + index, aggregates_[index].call.result, of.at);
        }
        const auto& name = of.names.back();
        const std::size_t wanted = name == "string_agg" ? 2 : 1;
        if (of.is_star ? name != "count" : of.arguments.size() != wanted)
            return refuse(
                of.at, fmt::format("{} takes {} argument{}", name, wanted, wanted == 1 ? "" : "s"));
        bound_aggregate made{.written = of, .call = {}, .argument = {}, .separator = {}};
        expression argument;
        if (!of.is_star) {
            auto bound = inner_.bind(of.arguments.front());
            if (!bound) return bound;
            argument = std::move(*bound);
        }
        auto call = resolve_aggregate(name, of.is_star ? type{type_id::int8} : argument.type);
        if (!call) return refuse(of.at, call.error());
        call->is_star = of.is_star;
        call->is_distinct = of.is_distinct;
        made.call = std::move(*call);
        if (!of.is_star) {
            auto fitting =
                inner_.coerce(std::move(argument), made.call.argument, cast_context::implicit);
            if (!fitting) return fitting;
            made.argument.emplace(*fitting);
        }
        if (wanted == 2) {
            auto separator = inner_.bind_as(of.arguments[1], text_type, "the separator");
            if (!separator) return separator;
            made.separator.emplace(*separator);
        }
        aggregates_.push_back(std::move(made));
        return column(keys_.size() + aggregates_.size() - 1, aggregates_.back().call.result, of.at);
    }

    binder inner_;
    std::span<const node> keys_;
    std::span<const type> key_types_;
    std::vector<bound_aggregate>& aggregates_;
};

bool has_aggregate(const node& of) {
    const bool is_one = of.kind == node_kind::call && is_aggregate(of.names.back());
    return is_one || std::ranges::any_of(of.arguments, has_aggregate);
}

// `_timestamp > constant` in a condition that has to hold: the least time that can.
std::optional<std::int64_t> least_time(const node& condition, row_source& source,
                                       std::int64_t now_us) {
    if (condition.kind == node_kind::logic_and) {
        std::optional<std::int64_t> out;
        for (const auto& each : condition.arguments) {
            const auto found = least_time(each, source, now_us);
            if (found) out = std::max(out.value_or(*found), *found);
        }
        return out;
    }
    const bool is_between = condition.kind == node_kind::between && condition.text == "BETWEEN";
    if (condition.kind != node_kind::operation && !is_between) return std::nullopt;
    if (condition.arguments.size() < 2) return std::nullopt;
    const auto is_time = [&](const node& of) {
        return of.kind == node_kind::column && of.names.back() == "_timestamp" &&
               (of.names.size() == 1 ||
                (of.names.size() == 2 && of.names[0] == source.row().alias()));
    };
    const auto& sign = condition.text;
    const bool is_above = is_between || sign == ">" || sign == ">=" || sign == "=";
    const bool is_below = sign == "<" || sign == "<=" || sign == "=";
    const node* bound = nullptr;
    if (is_time(condition.arguments[0]) && is_above) bound = &condition.arguments[1];
    if (is_time(condition.arguments[1]) && is_below) bound = &condition.arguments[0];
    if (bound == nullptr) return std::nullopt;
    // A bound that depends on the record is none.
    struct no_names final : scope {
        result<found_column> find(std::span<const std::string>, int at) override {
            return refuse(at, "");
        }
    } none;
    auto& memory = source.constants();
    const auto made = binder(none, memory).bind_as(*bound, {type_id::timestamptz}, "_timestamp");
    if (!made) return std::nullopt;
    const auto value = program(*made).run({}, {.memory = memory, .now_us = now_us});
    if (!value || value->is_null) return std::nullopt;
    return std::max<std::int64_t>(value->integer, 0);
}

}  // namespace

struct query::state {
    struct group {
        std::vector<stored_value> keys;
        std::vector<std::unique_ptr<accumulator>> values;
    };
    struct waiting_row {
        std::vector<datum> cells;  // outputs, then what they are sorted by
    };
    struct sort_key {
        type is;
        bool is_descending = false;
        bool nulls_first = false;
    };

    std::int64_t now_us = 0;
    value_decoder decoder;
    std::unique_ptr<row_source> source;
    std::vector<column> columns;
    std::vector<bound_column> outputs;  // then the sort keys
    std::vector<sort_key> order;
    bool is_grouped = false;
    bool is_distinct = false;
    std::vector<bound_column> keys;
    std::vector<bound_aggregate> aggregates;
    std::optional<program> having;
    std::optional<std::int64_t> limit;
    std::int64_t offset = 0;
    std::optional<std::int64_t> from_us;

    std::unordered_map<std::string, group> groups;
    std::unordered_set<std::string> seen;
    connect::data::arena kept;
    std::vector<waiting_row> waiting;
    std::size_t bytes = 0;
    std::int64_t given = 0;
    bool is_full = false;

    evaluation in(connect::data::arena& memory) const {
        return {.memory = memory, .now_us = now_us};
    }

    bool is_too_large() const {
        return bytes + kept.size_bytes() + waiting.size() * outputs.size() * sizeof(datum) >
               bytes_max;
    }
    void keep(std::vector<datum>& cells) {
        for (std::size_t index = 0; index < cells.size(); ++index)
            cells[index] = copy_datum(cells[index], outputs[index].is, kept);
    }

    result<type> bind_output(const node& of, binder& with);
    result<void> bind_outputs(const select_statement& of, binder& with);
    result<void> bind_order(const select_statement& of, binder& with);
    result<void> bind_limits(const select_statement& of, binder& with);

    std::expected<void, std::string> collect(std::span<const datum> from,
                                             connect::data::arena& memory);
    std::expected<bool, std::string> put(std::span<const datum> from, connect::data::arena& memory,
                                         const row_function& give);
    bool pass(std::span<const datum> cells, const row_function& give);
    void sort(connect::data::arena& memory);
};

namespace {

constexpr const char* too_much =
    "the result needs more than 1 GiB of memory: add a condition, or fewer groups";

}  // namespace

// One record into its group.
std::expected<void, std::string> query::state::collect(std::span<const datum> from,
                                                       connect::data::arena& memory) {
    // First everything that may fail, so that a skipped record leaves no trace.
    std::vector<datum> arguments;
    for (auto& each : aggregates) {
        for (auto* argument : {&each.argument, &each.separator}) {
            const auto value = *argument ? (*argument)->run(from, in(memory)) : boolean_datum(true);
            if (!value) return std::unexpected(value.error());
            arguments.push_back(*value);
        }
    }
    std::string identity;
    std::vector<datum> found;
    for (auto& each : keys) {
        auto value = each.by.run(from, in(memory));
        if (!value) return std::unexpected(value.error());
        append_identity(*value, each.is, memory, identity);
        found.push_back(*value);
    }
    auto [there, is_first] = groups.try_emplace(std::move(identity));
    auto& into = there->second;
    if (is_first) {
        bytes += there->first.size() + 200 + aggregates.size() * 100;
        into.keys.resize(keys.size());
        for (std::size_t index = 0; index < keys.size(); ++index)
            into.keys[index].set(found[index], keys[index].is);
        for (const auto& each : aggregates)
            into.values.push_back(make_accumulator(each.call));
    }
    for (std::size_t index = 0; index < aggregates.size(); ++index) {
        auto& each = aggregates[index];
        const auto& value = arguments[index * 2];
        const auto separator = each.separator ? arguments[index * 2 + 1] : null_datum();
        if (value.is_null && each.call.name != "array_agg") continue;
        call_context context{.memory = memory, .now_us = now_us};
        if (!into.values[index]->add(context, value, separator))
            return std::unexpected(context.error);
    }
    return {};
}

// A row that is complete: given at once, or kept for the order.
std::expected<bool, std::string> query::state::put(std::span<const datum> from,
                                                   connect::data::arena& memory,
                                                   const row_function& give) {
    std::vector<datum> cells;
    std::string identity;
    for (std::size_t index = 0; index < outputs.size(); ++index) {
        auto value = outputs[index].by.run(from, in(memory));
        if (!value) return std::unexpected(value.error());
        cells.push_back(*value);
        if (is_distinct && index < columns.size())
            append_identity(*value, outputs[index].is, memory, identity);
    }
    if (is_distinct && !seen.insert(identity).second) return true;
    if (is_distinct) bytes += identity.size() + sizeof(std::string) * 2;
    if (order.empty()) return pass(std::span(cells).first(columns.size()), give);
    keep(cells);
    waiting.push_back({std::move(cells)});
    const auto wanted =
        std::min(static_cast<std::size_t>(limit.value_or(INT64_MAX)) + offset, bytes_max);
    // Of many rows with a limit the first ones stay.
    if (waiting.size() > 2 * wanted + 1000) {
        sort(memory);
        waiting.resize(wanted);
        const auto before = std::exchange(kept, {});
        for (auto& each : waiting)
            keep(each.cells);
    }
    return true;
}

bool query::state::pass(std::span<const datum> cells, const row_function& give) {
    if (offset > 0) {
        --offset;
        return true;
    }
    if (limit && given >= *limit) return false;
    ++given;
    is_full = !give(cells) || (limit && given >= *limit);
    return !is_full;
}

void query::state::sort(connect::data::arena& memory) {
    std::ranges::sort(waiting, [&](const auto& left, const auto& right) {
        for (std::size_t index = 0; index < order.size(); ++index) {
            const auto& by = order[index];
            const auto& one = left.cells[columns.size() + index];
            const auto& two = right.cells[columns.size() + index];
            if (one.is_null != two.is_null) return one.is_null == by.nulls_first;
            const int found = order_of(one, two, by.is, memory);
            if (found != 0) return (found < 0) != by.is_descending;
        }
        return false;
    });
}

// ---- prepared ----------------------------------------------------------------------------------

namespace {

// The expression that a name or a number in ORDER BY or GROUP BY stands for.
node referred(const node& of, const std::vector<select_output>& outputs) {
    if (of.kind == node_kind::integer) {
        const auto index = std::stoul(of.text);
        if (index >= 1 && index <= outputs.size()) return outputs[index - 1].value;
    }
    if (of.kind != node_kind::column || of.names.size() != 1) return of;
    const auto found = std::ranges::find(outputs, of.names.front(), output_name);
    return found == outputs.end() ? of : found->value;
}

result<std::optional<std::int64_t>> constant_count(const std::optional<node>& of, binder& with,
                                                   std::string_view what) {
    if (!of) return std::nullopt;
    auto made = with.bind_as(*of, {type_id::int8}, what);
    if (!made) return std::unexpected(made.error());
    if (!made->is_constant()) return refuse(of->at, fmt::format("{} must be a number", what));
    if (made->constant.is_null) return std::nullopt;
    if (made->constant.integer < 0)
        return refuse(of->at, fmt::format("{} must not be negative", what));
    return made->constant.integer;
}

}  // namespace

result<type> query::state::bind_output(const node& of, binder& with) {
    auto bound = with.bind(of);
    if (!bound) return std::unexpected(bound.error());
    if (bound->type == unknown_type) bound->type = text_type;
    outputs.push_back({program(*bound), bound->type});
    return bound->type;
}

result<void> query::state::bind_outputs(const select_statement& of, binder& with) {
    for (const auto& each : of.outputs) {
        if (each.is_all && is_grouped)
            return refuse(each.value.at, "* cannot be used with GROUP BY");
        auto found = bind_output(each.value, with);
        if (!found) return std::unexpected(found.error());
        if (auto fits = check_star(each, *found); !fits) return fits;
        columns.push_back({.name = output_name(each), .is = *found, .is_all = each.is_all});
    }
    return {};
}

result<void> query::state::bind_order(const select_statement& of, binder& with) {
    for (const auto& each : of.order_by) {
        auto found = bind_output(referred(each.by, of.outputs), with);
        if (!found) return std::unexpected(found.error());
        order.push_back({.is = *found,
                         .is_descending = each.is_descending,
                         .nulls_first = each.nulls_first.value_or(each.is_descending)});
    }
    if (!of.having) return {};
    auto bound = with.bind_as(*of.having, boolean_type, "argument of HAVING");
    if (!bound) return std::unexpected(bound.error());
    having.emplace(*bound);
    return {};
}

result<void> query::state::bind_limits(const select_statement& of, binder& with) {
    auto most = constant_count(of.limit, with, "LIMIT");
    if (!most) return std::unexpected(most.error());
    auto left_out = constant_count(of.offset, with, "OFFSET");
    if (!left_out) return std::unexpected(left_out.error());
    limit = *most;
    offset = left_out->value_or(0);
    return {};
}

query::query(std::unique_ptr<state> made) : state_(std::move(made)) {}
query::~query() = default;

result<std::unique_ptr<query>> query::prepare(select_statement of, std::int64_t now_us,
                                              topic_shape shape) {
    if (!of.into.empty()) return refuse(of.at, "INSERT is supported only in a [transform]");
    auto source = row_source::bind(of, std::move(shape));
    if (!source) return std::unexpected(source.error());
    auto made = std::make_unique<state>();
    auto& in = *made;
    in.source = std::move(*source);
    in.now_us = now_us;
    binder plain(in.source->row(), in.source->constants());
    if (of.where) in.from_us = least_time(*of.where, *in.source, now_us);
    in.is_distinct = of.is_distinct;
    in.is_grouped =
        !of.group_by.empty() || of.having ||
        std::ranges::any_of(of.outputs, [](const auto& each) { return has_aggregate(each.value); });
    std::vector<node> keys;
    std::vector<type> key_types;
    for (const auto& each : of.group_by) {
        keys.push_back(referred(each, of.outputs));
        auto bound = plain.bind(keys.back());
        if (!bound) return std::unexpected(bound.error());
        key_types.push_back(bound->type);
        in.keys.push_back({program(*bound), bound->type});
    }
    group_binder grouped(in.source->row(), in.source->constants(), keys, key_types, in.aggregates);
    auto& with = in.is_grouped ? static_cast<binder&>(grouped) : plain;
    if (auto bound = in.bind_outputs(of, with); !bound) return std::unexpected(bound.error());
    if (auto bound = in.bind_order(of, with); !bound) return std::unexpected(bound.error());
    if (auto bound = in.bind_limits(of, plain); !bound) return std::unexpected(bound.error());
    return std::unique_ptr<query>(new query(std::move(made)));
}

const std::vector<query::column>& query::columns() const {
    return state_->columns;
}
bool query::waits_for_end() const {
    return state_->is_grouped || !state_->order.empty();
}
const record_row& query::row() const {
    return state_->source->row();
}
std::optional<std::int64_t> query::from_us() const {
    return state_->from_us;
}

std::expected<bool, std::string> query::take(const topic_record& of, connect::data::arena& memory,
                                             const row_function& give) {
    auto& in = *state_;
    if (in.is_full || in.limit == 0) return false;
    const auto& record = in.decoder.decode(of, memory);
    // A tombstone or a truncate is no row, unless the query asks about such records.
    if (record.row == nullptr && !in.source->row().uses(record.is_tombstone() ? "_value" : "_op"))
        return true;
    const auto use = [&](std::span<const datum> row, bool) -> result<void> {
        if (in.is_full) return {};
        if (in.is_grouped) {
            if (auto done = in.collect(row, memory); !done) return refuse(-1, done.error());
        } else if (auto done = in.put(row, memory, give); !done) {
            return refuse(-1, done.error());
        }
        return {};
    };
    const auto done =
        in.source->for_each(record, record.row, row_trust::complete, in.in(memory), std::ref(use));
    if (!done) return std::unexpected(done.error().text);
    return !in.is_full && !in.is_too_large();
}

std::expected<void, std::string> query::finish(connect::data::arena& memory,
                                               const row_function& give) {
    auto& in = *state_;
    if (in.is_too_large()) return std::unexpected(too_much);
    // Without GROUP BY there is one group, also of no record.
    if (in.is_grouped && in.keys.empty() && in.groups.empty()) {
        auto& only = in.groups[{}];
        for (const auto& each : in.aggregates)
            only.values.push_back(make_accumulator(each.call));
    }
    for (const auto& [identity, group] : in.groups) {
        std::vector<datum> row;
        row.reserve(group.keys.size() + group.values.size());
        for (const auto& each : group.keys)
            row.push_back(each.get());
        for (const auto& each : group.values) {
            call_context context{.memory = memory, .now_us = in.now_us};
            datum value;
            if (!each->finish(context, value)) return std::unexpected(context.error);
            row.push_back(value);
        }
        if (in.having) {
            const auto holds = in.having->run(row, in.in(memory));
            if (!holds) return std::unexpected(holds.error());
            if (!holds->is_true()) continue;
        }
        const auto more = in.put(row, memory, give);
        if (!more) return std::unexpected(more.error());
        if (!*more) return {};
    }
    in.sort(memory);
    for (const auto& each : in.waiting) {
        if (!in.pass(std::span(each.cells).first(in.columns.size()), give)) break;
    }
    return {};
}

}  // namespace weir::transforms::sql
