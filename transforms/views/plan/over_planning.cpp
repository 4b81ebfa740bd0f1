#include "transforms/views/plan/over_planning.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/plan/group_planner.hpp"

namespace weir::transforms::views {
namespace {

using sql::make_syntax;
using sql::node_kind;
using sql::syntax_node;

constexpr frame_bound current_row = {frame_unit::rows};
constexpr frame_bound current_peers = {frame_unit::values};

bool is_window_clause(const syntax_node& of) {
    return of.kind == node_kind::partition_key || of.kind == node_kind::sort_key ||
           of.kind == node_kind::frame;
}

// With FILTER.
std::span<const syntax_node> arguments_of(const syntax_node& call) {
    return {call.arguments.begin(), std::ranges::find_if(call.arguments, is_window_clause)};
}

result<void> check_arguments(const syntax_node& call, std::size_t least, std::size_t most) {
    const auto given = arguments_of(call);
    if (!given.empty() && given.back().kind == node_kind::call_filter)
        return refuse(call.at, "FILTER is allowed only with an aggregate function");
    if (given.size() >= least && given.size() <= most && !call.is_star) return {};
    return refuse(call.at, fmt::format("{} does not take {} argument{}", call.names.back(),
                                       given.size(), given.size() == 1 ? "" : "s"));
}

// Binds an aggregate whose arguments are references.
class frame_binder final : public sql::group_binder {
  public:
    using placer = std::function<result<expression>(sql::aggregate_use)>;
    frame_binder(select_tree& tree, placer place)
        : group_binder(tree.names, tree.all.state.constants), place_(std::move(place)) {}

  private:
    result<expression> place_key(const expression& key) override { return key; }
    result<expression> place_aggregate(sql::aggregate_use use) override {
        return place_(std::move(use));
    }
    placer place_;
};

// Reading the partition backwards turns a frame that reaches its end into a running one.
void reverse(std::vector<ordered_slot>& order, frame_plan& frame) {
    for (auto& each : order)
        each.order = {!each.order.is_descending, !each.order.nulls_first};
    frame = {.end = frame.start, .is_reversed = true};
    frame.end.offset = -frame.end.offset;
}

}  // namespace

result<expression> over_planner::add(const syntax_node& call) {
    const auto& name = call.names.back();
    if (!sql::is_window_function(name) && !sql::is_aggregate(name))
        return refuse(call.at, fmt::format("{} is not a window function nor an aggregate that is "
                                           "supported",
                                           name));
    auto bound = bind_window(call);
    if (!bound) return std::unexpected(bound.error());
    if (sql::is_ranking(name)) return add_ranking(name, std::move(*bound), call.at);
    if (sql::is_aggregate(name)) return add_aggregated(call, std::move(*bound));
    if (name == "lag" || name == "lead") return add_shifted(call, std::move(*bound));
    if (name.ends_with("_value")) return add_picked(call, std::move(*bound));
    return add_share(call, std::move(*bound));
}

void over_planner::finish() {
    for (const auto* nodes : {&frames_, &rankings_}) {
        for (auto* each : *nodes)
            each->inputs = {std::exchange(tree_.root, each)};
    }
}

// ---- windows -----------------------------------------------------------------------------------

result<over_planner::window> over_planner::bind_window(const syntax_node& call) {
    window out{.frame = {.end = current_peers}};
    for (const auto& each : std::span(call.arguments).subspan(arguments_of(call).size())) {
        if (each.kind == node_kind::frame) {
            if (auto bound = bind_frame(each, out); !bound) return std::unexpected(bound.error());
            continue;
        }
        const bool is_order = each.kind == node_kind::sort_key;
        const auto place =
            tree_.compared_slot(each.arguments.front(), with_, is_order ? "ORDER BY" : "=");
        if (!place) return std::unexpected(place.error());
        if (is_order) out.order.push_back({*place, {each.is_descending, each.nulls_first}});
        if (!is_order) add_slots(out.partition, {*place});
    }
    // Without an order, all rows are peers.
    for (auto* each : {&out.frame.start, &out.frame.end}) {
        if (out.order.empty() && *each == current_peers) *each = {};
    }
    return out;
}

result<void> over_planner::bind_frame(const syntax_node& written, window& into) {
    const bool is_rows = written.text == "ROWS";
    if (!is_rows && written.text != "RANGE")
        return refuse(written.at, written.text + " is not supported in a frame");
    for (std::size_t side = 0; side < 2; ++side) {
        const auto& kind = written.names[side];
        const auto& offset = written.arguments[side];
        result<frame_bound> bound = frame_bound();
        if (kind == "CURRENT") {
            bound = is_rows ? current_row : current_peers;
        } else if (kind != "UNBOUNDED" && !is_rows) {
            bound = bind_distance(offset, kind == "PRECEDING", into);
        } else if (kind != "UNBOUNDED") {
            const auto rows = bind_constant(offset, "the offset of a frame");
            if (!rows) return std::unexpected(rows.error());
            if (*rows < 0) return refuse(offset.at, "the offset of a frame must not be negative");
            bound = frame_bound{frame_unit::rows, kind == "PRECEDING" ? -*rows : *rows};
        }
        if (!bound) return std::unexpected(bound.error());
        (side == 0 ? into.frame.start : into.frame.end) = *bound;
    }
    return {};
}

// The bound is the sort key plus or minus the offset, in a type in which that cannot overflow.
result<frame_bound> over_planner::bind_distance(const syntax_node& offset, bool is_preceding,
                                                window& into) {
    using enum sql::type_id;
    if (into.order.size() != 1)
        return refuse(offset.at, "RANGE with an offset requires exactly one ORDER BY column");
    auto& [by, order] = into.order.front();
    auto key = tree_.all.read(by, offset.at);
    auto distance = with_.bind(offset);
    if (!distance) return std::unexpected(distance.error());
    const auto id = key.type.id;
    const bool is_real = id == float4 || id == float8;
    const bool is_number = sql::category_of(key.type) == sql::type_category::number ||
                           sql::category_of(distance->type) == sql::type_category::number;
    const bool is_naive = id == date || id == timestamp;
    const sql::type wide = {is_real     ? float8
                            : is_number ? numeric
                            : is_naive  ? timestamp
                                        : timestamptz};
    auto widened = tree_.plain.coerce(std::move(key), wide, sql::cast_context::implicit);
    if (!widened)
        return sql::refuse_types(
            {offset.at, "RANGE with this offset is not supported for the type of ORDER BY"}, false);
    distance = tree_.plain.coerce(std::move(*distance), is_number ? wide : sql::type{interval},
                                  sql::cast_context::implicit);
    if (!distance) return std::unexpected(distance.error());
    if (!distance->is_constant() || distance->constant.is_null)
        return refuse(offset.at, "the offset of a frame must be a constant that is not null");
    const auto zero = tree_.plain.text_constant("0", offset.at);
    const auto is_negative = tree_.plain.bind_call_of(
        "<", offset.at,
        {*distance, *tree_.plain.coerce(zero, distance->type, sql::cast_context::written)}, true);
    if (is_negative->constant.is_true())
        return refuse(offset.at, "the offset of a frame must not be negative");
    // A month before 31 March, 01:00 is earlier than a month before 30 March, 23:00.
    into.has_dates |= id == date;
    if (!is_number && distance->constant.months != 0 && !into.has_dates)
        return sql::refuse_types(
            {offset.at, "RANGE with months is supported only over dates; write days"},
            id == dynamic);
    const auto limit = tree_.plain.bind_call_of(is_preceding != order.is_descending ? "-" : "+",
                                                offset.at, {*widened, *distance}, true);
    const auto sorted = tree_.slot_of(std::move(*widened));
    const auto place = !limit   ? std::unexpected(limit.error())
                       : sorted ? tree_.slot_of(*limit)
                                : sorted;
    if (!place) return std::unexpected(place.error());
    by = *sorted;
    return frame_bound{frame_unit::values, 0, *place};
}

result<std::int64_t> over_planner::bind_constant(const syntax_node& written,
                                                 std::string_view what) {
    // No partition is this long, and sums of such numbers do not overflow.
    constexpr std::int64_t rows_max = std::int64_t{1} << 50;
    const auto value = with_.bind_as(written, {sql::type_id::int8}, what);
    if (!value) return std::unexpected(value.error());
    if (!value->is_constant() || value->constant.is_null)
        return refuse(written.at, fmt::format("{} must be a constant that is not null", what));
    return std::clamp(value->constant.integer, -rows_max, rows_max);
}

plan_node& over_planner::node_for(window of, int at) {
    for (auto* each : frames_) {
        if (each->group == of.partition && each->rank.order == of.order &&
            std::get<frame_plan>(each->details) == of.frame)
            return *each;
    }
    auto& out = *frames_.emplace_back(&tree_.all.add_leaf(plan_kind::over, at));
    out.clause = "PARTITION BY";
    out.group = std::move(of.partition);
    out.rank.order = std::move(of.order);
    out.details = of.frame;
    return out;
}

// ---- functions ---------------------------------------------------------------------------------

result<expression> over_planner::add_ranking(const std::string& name, window of, int at) {
    auto& node = *rankings_.emplace_back(&tree_.all.add_leaf(plan_kind::rank, at));
    node.clause = "PARTITION BY";
    node.group = std::move(of.partition);
    node.rank = {.function = name == "rank"         ? rank_function::rank
                             : name == "dense_rank" ? rank_function::dense_rank
                                                    : rank_function::row_number,
                 .order = std::move(of.order),
                 .into = tree_.all.add_slot({sql::type_id::int8}, "", node)};
    return tree_.all.read(node.rank.into);
}

expression over_planner::add_count(window of, int at) {
    return tree_.all.read(add_aggregate(tree_.all, node_for(std::move(of), at), "count", {}), at);
}

// ntile, percent_rank and cume_dist follow from a position and the size of the partition.
result<expression> over_planner::add_share(const syntax_node& call, window of) {
    const auto& name = call.names.back();
    const std::size_t count = name == "ntile" ? 1 : 0;
    if (auto fits = check_arguments(call, count, count); !fits)
        return std::unexpected(fits.error());
    of.frame = {.end = name == "cume_dist" ? current_peers : current_row};
    std::vector arguments = {
        name == "percent_rank" ? *add_ranking("rank", of, call.at) : add_count(of, call.at),
        add_count({.partition = of.partition}, call.at)};
    if (count > 0) {
        const auto buckets = bind_constant(call.arguments.front(), "the argument of ntile");
        if (!buckets) return std::unexpected(buckets.error());
        if (*buckets <= 0 || *buckets > INT32_MAX)
            return refuse(call.at, "the argument of ntile must be a positive integer");
        arguments.push_back(
            sql::constant_expression({sql::type_id::int4}, call.at, sql::integer_datum(*buckets)));
    }
    return tree_.plain.bind_call_of("(" + name + ")", call.at, std::move(arguments));
}

result<expression> over_planner::add_shifted(const syntax_node& call, window of) {
    if (auto fits = check_arguments(call, 1, 3); !fits) return std::unexpected(fits.error());
    const auto given = arguments_of(call);
    const auto rows = given.size() > 1 ? bind_constant(given[1], "the offset of lag and lead") : 1;
    if (!rows) return std::unexpected(rows.error());
    const frame_bound shifted = {frame_unit::rows, call.names.back() == "lag" ? -*rows : *rows};
    of.frame = {shifted, shifted};
    auto first = make_syntax(node_kind::call, call.at, {given.front()});
    first.names = {"first_value"};
    auto value = add_picked(first, of);
    if (!value || given.size() < 3) return value;
    auto other = with_.bind(given[2]);
    if (!other) return other;
    const auto has_row = make_syntax(
        node_kind::operation, call.at,
        {tree_.refer_to(add_count(of, call.at)), make_syntax(node_kind::integer, call.at, {}, "0")},
        ">");
    auto choice = make_syntax(node_kind::case_when, call.at,
                              {has_row, tree_.refer_to(*value), tree_.refer_to(*other)});
    choice.has_else = true;
    return tree_.plain.bind(choice);
}

result<expression> over_planner::add_picked(const syntax_node& call, window of) {
    const auto& name = call.names.back();
    const std::size_t count = name == "nth_value" ? 2 : 1;
    if (auto fits = check_arguments(call, count, count); !fits)
        return std::unexpected(fits.error());
    auto position = count == 2 ? bind_constant(call.arguments[1], "the position of nth_value")
                               : (name == "first_value" ? 1 : 0);
    if (!position) return std::unexpected(position.error());
    if (count == 2 && *position <= 0)
        return refuse(call.at, "argument of nth_value must be greater than zero");
    const auto value = with_.bind(call.arguments.front());
    const auto place = value ? tree_.slot_of(*value) : std::unexpected(value.error());
    if (!place) return std::unexpected(place.error());
    auto& frame = of.frame;
    if (*position == 0 && frame.end == frame_bound()) {
        reverse(of.order, frame);
        position = 1;
    }
    // The first row of a partition does not depend on the rows after the current one.
    const bool reaches_current = frame.end == frame_bound() || frame.end == current_peers;
    if (*position == 1 && frame.start == frame_bound() && reaches_current) frame.end = current_row;
    auto& node = node_for(std::move(of), call.at);
    const auto is = tree_.all.places[*place].type.is;
    node.aggregates.push_back(
        {.method = aggregate_method::pick,
         .call = {.name = name, .argument = is, .result = is, .takes_nulls = true},
         .arguments = {*place},
         .into = tree_.all.add_slot(is, "", node),
         .at = call.at,
         .position = *position});
    return tree_.read_like(node.aggregates.back().into, *value);
}

result<expression> over_planner::add_aggregated(const syntax_node& call, window of) {
    auto plain = call;
    plain.is_over = false;
    plain.arguments.resize(arguments_of(call).size());
    for (auto& each : plain.arguments) {
        auto& written = each.kind == node_kind::call_filter ? each.arguments.front() : each;
        auto value = with_.bind(written);
        if (!value) return value;
        written = tree_.refer_to(std::move(*value));
    }
    return frame_binder(tree_,
                        [&](sql::aggregate_use use) -> result<expression> {
                            auto made = plan_aggregate(tree_, std::move(use));
                            if (!made) return std::unexpected(made.error());
                            auto own = of;
                            const bool has_order = made->method == aggregate_method::collect;
                            if (own.frame.is_whole()) {
                                if (has_order) made->order = own.order;
                                own.order.clear();
                            } else if (own.frame.end == frame_bound() && !has_order) {
                                reverse(own.order, own.frame);
                            }
                            auto& node = node_for(std::move(own), call.at);
                            made->into = tree_.all.add_slot(made->call.result, "", node);
                            return tree_.all.read(
                                node.aggregates.emplace_back(std::move(*made)).into, call.at);
                        })
        .bind(plain);
}

// ---- after binding -----------------------------------------------------------------------------

void count_ranks(plan_node& rank) {
    constexpr const char* names[] = {"row_number", "rank", "dense_rank"};
    rank.kind = plan_kind::over;
    rank.details = frame_plan{.end = current_row};
    rank.aggregates.push_back({.method = aggregate_method::ranking,
                               .call = {.name = names[std::to_underlying(rank.rank.function)],
                                        .argument = {},
                                        .result = {sql::type_id::int8}},
                               .into = std::exchange(rank.rank.into, no_slot)});
}

void join_partition_totals(plan& in, plan_node*& place) {
    auto& totals = *place;
    auto& share = in.add_above(totals.inputs.front(), plan_kind::share, totals.at);
    auto& leaf = in.add_leaf(plan_kind::parameters, totals.at);
    share.details = share_plan{.readers = {&leaf}};
    share.group = totals.group;
    share.into = in.add_slot({sql::type_id::bytea}, "", share);
    share.yields.is_event = false;
    const auto copy = [&](slot& of) {
        if (of != no_slot) of = in.assign(leaf, in.read(of));
    };
    for (auto& each : totals.aggregates) {
        if (each.method == aggregate_method::collect)
            std::ranges::copy(share.yields.ties, std::back_inserter(each.order));
        std::ranges::for_each(each.arguments, copy);
        std::ranges::for_each(each.order, copy, &ordered_slot::by);
        copy(each.filter);
    }
    totals.group = {share.into};
    copy(totals.group.front());
    leaf.yields = {.is_stream = share.yields.is_stream};
    if (share.yields.window) {
        leaf.yields.window = {.end = share.yields.window->end};
        copy(leaf.yields.window->end);
    }
    auto& join = in.add_above(place, plan_kind::join, totals.at);
    join.inputs.insert(join.inputs.begin(), &share);
    join.join = {.has_domain = true, .keys = {slots{share.into}, totals.group}};
    join.yields.is_stream = share.yields.is_stream && totals.emits_at_close;
    join.yields.is_in_order = false;
    totals.kind = plan_kind::aggregate;
    totals.inputs = {&leaf};
    totals.yields = leaf.yields;
    totals.yields.is_stream = totals.emits_at_close;
}

}  // namespace weir::transforms::views
