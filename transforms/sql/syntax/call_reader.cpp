// tree_reader's calls and their clauses. A named window is replaced here by its keys. Pure.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "transforms/sql/syntax/tree_reader.hpp"

namespace weir::transforms::sql {
namespace {

// Each reference to a named window copies its nodes.
constexpr std::size_t copied_nodes_max = 100'000;
constexpr std::size_t named_windows_max = 64;

syntax_node& add_call_clause(node_kind kind, syntax_node value, std::vector<syntax_node>& into) {
    into.push_back({.kind = kind, .at = value.at});
    into.back().arguments.push_back(std::move(value));
    return into.back();
}

}  // namespace

syntax_node tree_reader::call(const parse_tree& of, int at) {
    if (of.find("func_variadic") != nullptr) refused(at, "VARIADIC is not supported");
    auto out = over_all(node_kind::call, member(of, "args"), at);
    out.names = names(member(of, "funcname"));
    out.is_star = of["agg_star"].is_true();
    out.is_distinct = of["agg_distinct"].is_true();
    out.is_within_group = of["agg_within_group"].is_true();
    out.is_over = of.find("over") != nullptr;
    ++depth_;
    if (auto condition = optional(member(of, "agg_filter")))
        add_call_clause(node_kind::call_filter, std::move(*condition), out.arguments);
    add_sort_keys(member(of, "agg_order"), out.arguments);
    if (out.is_over) read_over(member(of, "over"), out);
    --depth_;
    return out;
}

void tree_reader::add_sort_keys(const parse_tree& list, std::vector<node>& into) {
    for (const auto& each : list.items()) {
        auto order = sort_key(member(each, "SortBy"));
        auto& key = add_call_clause(node_kind::sort_key, std::move(order.by), into);
        key.is_descending = order.is_descending;
        key.nulls_first = order.nulls_first.value_or(order.is_descending);
    }
}

void tree_reader::read_over(const parse_tree& window, node& call) {
    const auto& name = call.names.back();
    if (is_ranking(name) && !call.arguments.empty())
        refused(call.at, fmt::format("{} takes no arguments and no FILTER", name));
    if (call.is_distinct || call.is_within_group ||
        (!call.arguments.empty() && call.arguments.back().kind == node_kind::sort_key))
        refused(call.at, "DISTINCT and ORDER BY within a call are not supported with OVER");
    const bool is_name_only = window.find("name") != nullptr;
    for (auto& each : window_keys(window, string_of(window, is_name_only ? "name" : "refname"))) {
        // No ranking depends on the frame.
        if (each.kind != node_kind::frame || !is_ranking(name))
            call.arguments.push_back(std::move(each));
    }
}

// `options` has the bits of FRAMEOPTION in Postgres's parsenodes.h. That of an end follows that of
// its start.
syntax_node tree_reader::frame(const parse_tree& window, std::int64_t options) {
    constexpr std::pair<int, const char*> units[] = {
        {0x2, "RANGE"}, {0x4, "ROWS"}, {0x8, "GROUPS"}, {0x38000, "EXCLUDE"}};
    constexpr std::pair<int, const char*> bounds[] = {
        {0xA0, "UNBOUNDED"}, {0x200, "CURRENT"}, {0x800, "PRECEDING"}, {0x2000, "FOLLOWING"}};
    node out{.kind = node_kind::frame, .at = place_of(window), .names = {"", ""}};
    for (const auto& [bits, name] : units) {
        if ((options & bits) != 0) out.text = name;
    }
    for (std::size_t side = 0; side < 2; ++side) {
        for (const auto& [bits, name] : bounds) {
            if ((options & (bits << side)) != 0) out.names[side] = name;
        }
        const auto& offset = member(window, side == 0 ? "startOffset" : "endOffset");
        out.arguments.push_back(optional(offset).value_or(node()));
    }
    return out;
}

std::vector<syntax_node> tree_reader::window_keys(const parse_tree& of, const std::string& base) {
    std::vector<node> out;
    const int at = place_of(of);
    const auto& partition = member(of, "partitionClause");
    const auto& order = member(of, "orderClause");
    const auto options = of["frameOptions"].integer().value_or(0);
    const bool has_frame = (options & 1) != 0;
    const auto found = std::ranges::find(windows_, base, &named_window::name);
    if (found != windows_.end()) {
        size_ += found->size;
        copied_nodes_ += found->size;
        if (copied_nodes_ > copied_nodes_max) refused(at, "the named windows are too large");
        if (!wrong_ && reaches(found->height)) out = found->keys;
        // Postgres refuses to extend a window that has a frame. Here, that drops the frame.
        const bool is_extended = has_frame || !order.is_null();
        if (is_extended && !out.empty() && out.back().kind == node_kind::frame) out.pop_back();
        const bool is_ordered = !out.empty() && out.back().kind == node_kind::sort_key;
        if (!partition.is_null() || (is_ordered && !order.is_null()))
            refused(at, fmt::format("cannot override {} BY clause of window \"{}\"",
                                    partition.is_null() ? "ORDER" : "PARTITION", base));
    } else if (!base.empty()) {
        refused(at, fmt::format("window \"{}\" does not exist", base));
    }
    for (const auto& each : partition.items())
        add_call_clause(node_kind::partition_key, expression(each), out);
    add_sort_keys(order, out);
    if (has_frame) out.push_back(frame(of, options));
    return out;
}

void tree_reader::add_windows(const parse_tree& list) {
    for (const auto& each : list.items()) {
        const auto& of = member(each, "WindowDef");
        named_window made{.name = string_of(of, "name")};
        if (std::ranges::count(windows_, made.name, &named_window::name) > 0)
            refused(place_of(of), fmt::format("window \"{}\" is already defined", made.name));
        if (windows_.size() >= named_windows_max)
            refused(place_of(of), fmt::format("WINDOW has more than {} items", named_windows_max));
        if (wrong_) return;
        const int outer_deepest = std::exchange(deepest_, depth_);
        const auto outer_size = std::exchange(size_, 0);
        made.keys = window_keys(of, string_of(of, "refname"));
        made.size = std::exchange(size_, outer_size);
        made.height = std::exchange(deepest_, outer_deepest) - depth_;
        windows_.push_back(std::move(made));
    }
}

}  // namespace weir::transforms::sql
