// The part of dataflow that turns a plan into operators. Pure.
#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/dataflow.hpp"
#include "transforms/views/operators/clock.hpp"
#include "transforms/views/operators/copies.hpp"
#include "transforms/views/operators/first_event.hpp"
#include "transforms/views/operators/groups.hpp"
#include "transforms/views/operators/join.hpp"
#include "transforms/views/operators/over.hpp"
#include "transforms/views/operators/top_rows.hpp"
#include "transforms/views/operators/windows.hpp"
#include "transforms/views/results/row_key.hpp"

namespace weir::transforms::views {
namespace {

// For the changes that all operators together gather in memory.
constexpr std::size_t cache_bytes = std::size_t{64} << 20;
constexpr std::size_t cache_bytes_min = std::size_t{256} << 10;

bool has_cache(const plan_node& of) {
    return of.kind == plan_kind::aggregate || of.kind == plan_kind::rank ||
           of.kind == plan_kind::over || of.kind == plan_kind::output;
}

std::string_view operator_name(const plan_node& of) {
    constexpr std::string_view joins[] = {"join", "lookup", "interval join"};
    if (of.kind == plan_kind::join) return joins[std::to_underlying(of.join.method)];
    if (of.kind == plan_kind::rank) return of.rank.limit == no_limit ? "sort" : "top-n";
    if (of.kind == plan_kind::session) return "session";
    if (of.kind == plan_kind::over) return "window function";
    if (of.kind == plan_kind::clock) return "clock";
    if (of.kind == plan_kind::first_event) return "first event";
    if (of.kind == plan_kind::row_key) return "row key";
    return of.requires_unique ? "unique key" : "aggregate";
}

}  // namespace

dataflow::dataflow(run_context& in, result_topics& results, const query_output& query)
    : in_(in), results_(results), query_(query), scans_(in.running->inputs.size()) {
    const auto& all = *in.running;
    in.row.assign(all.places.size(), sql::null_datum());
    in.waiting_bytes = 0;
    in.types.clear();
    for (const auto& each : all.places)
        in.types.push_back(each.type);
    const auto caches = static_cast<std::size_t>(std::ranges::count_if(all.nodes, has_cache));
    in.cache_bytes_max =
        all.options.cache_bytes.value_or(std::max(cache_bytes / caches, cache_bytes_min));
    for (const auto* each : all.roots)
        add(*each, {}, false);
    connect_shares();
}

void dataflow::connect_shares() {
    for (const auto& each : operators_) {
        const auto* share = std::get_if<share_plan>(&each->node().details);
        if (share == nullptr) continue;
        for (const auto& other : operators_) {
            if (std::ranges::count(share->readers, &other->node()) > 0)
                static_cast<share_operator&>(*each).readers.push_back(other.get());
        }
    }
}

dataflow::~dataflow() = default;

operator_pointer dataflow::make(const plan_node& node, row_target next) {
    const operator_setup setup{
        in_, node, next, static_cast<std::uint16_t>(space::first_operator + space_names_.size())};
    if (node.stores(1)) {
        space_names_.push_back(fmt::format("{} {}", operator_name(node), space_names_.size() + 1));
        space_owners_.push_back(&node);
    }
    switch (node.kind) {
        case plan_kind::scan:
            return make_scan(setup);
        case plan_kind::one_row:
            return make_one_row(setup);
        case plan_kind::filter:
        case plan_kind::compute:
        case plan_kind::union_all:
        case plan_kind::parameters:
            return make_compute(setup);
        case plan_kind::expand:
            return make_expand(setup);
        case plan_kind::event_time:
            return make_event_time(setup);
        case plan_kind::window:
            return make_window(setup);
        case plan_kind::session:
            return make_session(setup);
        case plan_kind::join:
            return make_join(setup);
        case plan_kind::aggregate:
            return make_groups(setup);
        case plan_kind::rank:
            return make_top_rows(setup);
        case plan_kind::over:
            return make_over(setup);
        case plan_kind::clock:
            return make_clock(setup);
        case plan_kind::grouping:
            return make_grouping(setup);
        case plan_kind::repeat:
            return make_repeat(setup);
        case plan_kind::first_event:
            return make_first_event(setup);
        case plan_kind::row_key:
            return make_row_key(setup);
        case plan_kind::share:
            return std::make_unique<share_operator>(setup);
        case plan_kind::encode:
            return make_encode(setup);
        case plan_kind::output:
            break;
    }
    return in_.running->options.is_query ? make_query_output(setup, query_)
                                         : make_record_output(setup, results_);
}

void dataflow::add(const plan_node& node, row_target next, bool is_timed) {
    if (node.kind == plan_kind::compute && node.assignments.empty())
        return add(*node.inputs.front(), next, is_timed);
    auto made = make(node, next);
    // The table of a lookup is brought up to date before closing windows look their rows up.
    // A domain follows from the left side, which must therefore be complete first.
    for (std::size_t index = 0; index < node.inputs.size(); ++index) {
        const auto side = node.join.has_domain ? index : node.inputs.size() - 1 - index;
        const auto& input = *node.inputs[side];
        row_target target{made.get(), side};
        const bool has_effects = (node.stores(side) && node.kind != plan_kind::first_event) ||
                                 node.kind == plan_kind::output || !node.yields.is_event;
        if (input.yields.is_event && has_effects) {
            gates_.push_back(std::make_unique<event_gate>(operator_setup{in_, input, target, 0}));
            target = {gates_.back().get()};
        }
        add(input, target, !has_effects && (is_timed || node.kind == plan_kind::event_time));
    }
    if (node.kind == plan_kind::scan) {
        const auto& columns = in_.running->inputs[node.scan.input].columns;
        scan_input scan{made.get(), {}, is_timed};
        for (const auto& each : node.scan.columns)
            scan.cells.push_back(static_cast<std::size_t>(
                std::ranges::find(columns, each.name, &input_column::name) - columns.begin()));
        scans_[node.scan.input].push_back(std::move(scan));
    }
    if (node.kind == plan_kind::first_event) event_watchers_.push_back(made.get());
    operators_.push_back(std::move(made));
}

std::optional<std::uint16_t> dataflow::space_of(const plan_node& node) const {
    const auto found = std::ranges::find(space_owners_, &node);
    if (found == space_owners_.end()) return std::nullopt;
    return space::first_operator + (found - space_owners_.begin());
}

std::string_view dataflow::space_name(std::uint16_t space) const {
    const auto index = static_cast<std::size_t>(space - space::first_operator);
    return index < space_names_.size() ? space_names_[index] : std::string_view();
}

}  // namespace weir::transforms::views
