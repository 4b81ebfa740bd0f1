#include "transforms/views/plan/relations.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/plan/join_relation.hpp"
#include "transforms/views/plan/over_planning.hpp"
#include "transforms/views/plan/scan_columns.hpp"

namespace weir::transforms::views {
namespace {

bool is_stream_input(const plan& in, const input_use& input) {
    if (input.is_log || input.shape.kind == input_kind::stream) return true;
    if (input.shape.kind == input_kind::table || input.shape.is_declared_table) return false;
    const auto assumed = in.options.empty_input;
    return assumed == assumption::stream_if_timed ? input.is_stream : assumed == assumption::stream;
}

void derive_scan(plan& in, plan_node& node) {
    auto& input = in.inputs[node.scan.input];
    auto& out = node.yields;
    out.is_event = out.is_stream = input.is_stream = is_stream_input(in, input);
    out.is_empty = input.shape.kind == input_kind::empty;
    out.is_certain = !out.is_empty || input.shape.is_declared_table || input.is_log;
    // Nothing makes a plain producer repeat the key faithfully in the value.
    out.key_may_repeat = !out.is_stream && !input.shape.schema;
    slots key;
    const std::vector<std::string> position = {"_partition", "_offset"};
    for (const auto& each : out.is_stream && !out.is_empty ? position : input.shape.key)
        add_slots(key, {scan_slot(node, each)});
    out.keys = {key};
    if (out.is_stream) out.record_key = scan_slot(node, "_key_bytes");
    break_ties_by_key(out);
}

// Each row becomes several, which any one of `parts` tells apart.
void multiply_rows(relation& of, const slots& parts) {
    of.is_one_row = false;
    if (!parts.empty()) of.ties.push_back({parts.front()});
    if (of.is_empty) return;
    for (const auto& key : std::exchange(of.keys, {})) {
        for (const auto each : parts)
            of.keys.emplace_back(key).push_back(each);
    }
}

void derive_expand(plan_node& node) {
    if (!multiplies_rows(node)) return;
    if (node.expand.key != no_slot) {
        multiply_rows(node.yields, {node.expand.key});
        node.yields.ties.back() = {node.expand.ordinality};
        node.yields.key_may_repeat = true;
        return;
    }
    slots parts;
    add_slots(parts, {node.expand.ordinality});
    // The rows of VALUES and the like are most often distinct in their first column.
    if (parts.empty() && node.inputs.front()->kind == plan_kind::one_row &&
        !node.assignments.empty()) {
        parts = {node.assignments.front().into};
        node.yields.key_may_repeat = true;
    }
    multiply_rows(node.yields, parts);
}

// A key can omit a column that is always null, as in LEFT JOIN o ... WHERE o.id IS NULL.
void derive_filter(plan_node& node) {
    slots nulls;
    for (const auto& each : node.conditions) {
        if (each.kind != sql::expression_kind::is_null) continue;
        const auto& tested = each.arguments.front();
        if (tested.kind == sql::expression_kind::column) nulls.push_back(tested.index);
    }
    const auto& source = *node.inputs.front();
    if (source.kind != plan_kind::join) return;
    auto& keys = node.yields.keys;
    for (auto key : source.yields.keys) {
        if (std::erase_if(key, [&](slot each) { return contains(nulls, each); }) > 0)
            keys.push_back(std::move(key));
    }
    // A row that has matched has no null in the join's key.
    const bool is_unmatched = source.join.kind == join_kind::left &&
                              std::ranges::find_first_of(nulls, source.join.keys[1]) != nulls.end();
    if (is_unmatched) std::ranges::copy(source.input().keys, std::back_inserter(keys));
}

result<void> derive_window(plan& in, plan_node& node) {
    const auto& window = node.window;
    auto& out = node.yields;
    const bool is_session = window.spec.is_session;
    const bool is_plain_stream = out.is_stream && !out.window;
    if (window.spec.size_us > window.spec.every_us) multiply_rows(out, {window.start, window.end});
    if (is_session && !in.options.is_query && !in.options.definition.emits_once)
        return refuse(node.at, "session needs emit = \"final\"");
    if (is_session && !is_plain_stream)
        return refuse(node.at, "session needs a stream, but its input is a table or has a window");
    if (in.options.is_query || !is_plain_stream) {
        out.is_event = out.is_event && !is_session;
        return {};
    }
    if (!out.is_event)
        return refuse(node.at,
                      "a window after a join of two streams is not supported; write the join to a "
                      "topic and read that in another transform, whose `grace` must exceed the "
                      "join's time bound plus this transform's `grace`");
    add_event_time(in, node.inputs.front(), window.time, node.at).rejects_late = is_session;
    node.rejects_late = true;
    out.window = {window.end, {window.start}, {window.end}, node.group, window.spec.text};
    out.is_event = !is_session;
    out.is_in_order = is_session;
    return {};
}

bool is_window_bound(const window_slots& of, slot wanted) {
    return contains(of.starts, wanted) || contains(of.ends, wanted);
}

result<void> refuse_ungrouped_window(const plan& in, const plan_node& node) {
    auto out = refuse_missing_window(node);
    auto bounds = node.yields.window->starts;
    add_slots(bounds, node.yields.window->ends);
    if (std::ranges::any_of(node.group, [&](slot each) { return in.depends_on(each, bounds); }))
        out.error().text +=
            " itself, not only an expression over it; for totals per day, use tumble(time, '1 "
            "day'), group by window_start, and select window_start::date beside it";
    return out;
}

void warn_of_shared_sessions(plan& in, const plan_node& node) {
    const auto& window = *node.yields.window;
    const auto& session = *in.places[window.end].origin;
    if (session.kind != plan_kind::session || !window.session_keys.empty()) return;
    auto bounds = window.starts;
    add_slots(bounds, window.ends);
    const auto other =
        std::ranges::find_if(node.group, [&](slot each) { return !in.depends_on(each, bounds); });
    if (other == node.group.end()) return;
    const auto& name = in.places[*other].name;
    in.state.row.warn(session.at,
                      fmt::format("this session has no key, so all events share its windows and {} "
                                  "only divides them; for separate sessions, write session(time, "
                                  "gap, {})",
                                  node.clause, name.empty() ? "key" : name));
}

// What an aggregate and a rank have in common.
result<void> derive_grouped(plan& in, plan_node& node) {
    auto& out = node.yields;
    if (const auto& window = out.window) {
        const auto is_bound = [&](slot each) { return is_window_bound(*window, each); };
        if (std::ranges::none_of(node.group, is_bound)) return refuse_ungrouped_window(in, node);
        warn_of_shared_sessions(in, node);
        if (!contains_all(node.group, window->session_keys))
            return refuse(node.at, fmt::format("{} must include the keys of session", node.clause));
    }
    node.emits_at_close = in.options.is_query || (out.window && in.options.definition.emits_once);
    out.is_stream = out.is_in_order = node.emits_at_close;
    out.is_event = false;
    out.is_certain = out.is_certain || node.emits_at_close || !out.window;
    out.record_key = no_slot;
    return {};
}

// One bound of a window determines the other.
std::vector<slots> keys_of_group(const plan_node& node) {
    std::vector<slots> out = {node.group};
    const auto& window = node.yields.window;
    for (const auto kept : window ? node.group : slots()) {
        if (!is_window_bound(*window, kept)) continue;
        std::erase_if(out.emplace_back(node.group),
                      [&](slot each) { return each != kept && is_window_bound(*window, each); });
    }
    return out;
}

result<void> derive_aggregate(plan& in, plan_node& node) {
    if (auto valid = derive_grouped(in, node); !valid) return valid;
    auto& out = node.yields;
    for (auto& each : node.aggregates) {
        const bool shows_order = each.method == aggregate_method::collect &&
                                 !each.call.is_distinct && !sql::is_percentile(each.call.name);
        if (shows_order) std::ranges::copy(out.ties, std::back_inserter(each.order));
    }
    out.keys = keys_of_group(node);
    out.key_may_repeat = false;
    out.is_one_row = node.group.empty();
    out.is_empty = out.is_empty && !out.is_one_row;
    break_ties_by_key(out);
    return {};
}

result<void> derive_rank(plan& in, plan_node& node) {
    const auto& rank = node.rank;
    if (auto valid = derive_grouped(in, node); !valid) return valid;
    auto& out = node.yields;
    out.ties.insert(out.ties.begin(), rank.order.begin(), rank.order.end());
    if (rank.function != rank_function::row_number) return {};
    const bool keeps_one = rank.limit - rank.offset <= 1;
    out.is_one_row = out.is_one_row || (keeps_one && node.group.empty());
    auto by_place = keys_of_group(node);
    if (node.clause == "DISTINCT ON") {
        out.keys = std::move(by_place);
        out.key_may_repeat = false;
        return {};
    }
    if (!keeps_one && rank.into == no_slot) return {};
    for (auto& each : by_place)
        add_slots(each, {keeps_one ? no_slot : rank.into});
    // An event has no key but its position in the topic.
    const bool is_preferred = node.input().record_key != no_slot;
    out.keys.insert(is_preferred ? out.keys.begin() : out.keys.end(), by_place.begin(),
                    by_place.end());
    return {};
}

result<void> derive_over(plan& in, plan_node*& place) {
    auto& node = *place;
    if (auto valid = derive_grouped(in, node); !valid) return valid;
    const auto picks = [](const aggregate_plan& each) {
        return each.method == aggregate_method::pick;
    };
    if (std::get<frame_plan>(node.details).is_whole() &&
        std::ranges::none_of(node.aggregates, picks))
        join_partition_totals(in, place);
    return {};
}

result<void> derive_clock(plan_node& node) {
    auto& out = node.yields;
    if (out.window) return refuse(node.at, "now() is not supported after a window over a stream");
    out.is_stream = out.is_event = out.is_in_order = false;
    out.is_certain = true;
    out.record_key = no_slot;
    return {};
}

// These have several rows for one, and no key.
void derive_copies(plan_node& node) {
    auto& out = node.yields;
    out.keys.clear();
    out.is_one_row = out.is_event = false;
    out.is_empty = out.is_empty && !has_empty_set(node);
}

// Finds the node that removes duplicates from the rows that have the time of a final window.
void mark_deduplication(const plan& in, plan_node& node, const expression& time) {
    const bool keeps_first = node.kind == plan_kind::rank && node.rank.limit == 1 &&
                             node.rank.function == rank_function::row_number;
    const bool is_distinct = node.clause == "DISTINCT" || node.clause == "UNION";
    if (node.kind == plan_kind::aggregate || node.kind == plan_kind::rank) {
        node.rank.precedes_final_window = (keeps_first || is_distinct) && !node.group.empty();
        return;
    }
    const auto computed =
        std::ranges::find(node.assignments, without_casts(time).index, &assignment::into);
    const auto& source = computed == node.assignments.end() ? time : computed->value;
    for (auto* each : node.inputs) {
        if (node.kind != plan_kind::join || in.provides(*each, source))
            mark_deduplication(in, *each, source);
    }
}

// The events stay a stream, because a later duplicate never replaces the first.
result<void> derive_first_event(plan_node& node) {
    const auto is_descending = [](const ordered_slot& each) { return each.order.is_descending; };
    if (std::ranges::any_of(node.rank.order, is_descending))
        return refuse(node.at,
                      "before a window with emit = \"final\", only the first of the duplicates "
                      "can be kept; order them without DESC");
    node.kind = plan_kind::first_event;
    return {};
}

// The columns of a UNION that hold one of `bounds` on both sides.
slots united_bounds(const plan_node& node, slots window_slots::* bounds) {
    slots out;
    for (std::size_t index = 0; index < node.inputs.front()->assignments.size(); ++index) {
        const auto is_bound = [&](const plan_node* side) {
            const auto& value = side->assignments[index].value;
            return value.kind == sql::expression_kind::column &&
                   contains((*side->yields.window).*bounds, value.index);
        };
        if (std::ranges::all_of(node.inputs, is_bound))
            out.push_back(node.inputs.front()->assignments[index].into);
    }
    return out;
}

result<void> derive_union(plan& in, plan_node& node) {
    const auto& left = node.inputs[0]->yields;
    const auto& right = node.inputs[1]->yields;
    if (left.window.has_value() != right.window.has_value())
        return refuse(node.at, "only one side of this UNION has a window");
    auto& out = node.yields = {.is_stream = left.is_stream && right.is_stream,
                               .is_event = left.is_event && right.is_event,
                               .is_empty = left.is_empty && right.is_empty,
                               .is_certain = left.is_certain && right.is_certain,
                               .has_parameters = left.has_parameters};
    if (!node.group.empty() && !left.is_stream && !right.is_stream) {
        out.keys = {node.group};
        out.key_may_repeat = true;  // if only the partitions have a primary key
        break_ties_by_key(out);
    }
    if (!left.window) return {};
    out.window = {.end = in.add_slot({sql::type_id::timestamptz}, "window_end", node),
                  .ends = united_bounds(node, &window_slots::ends)};
    if (left.window->definition == right.window->definition && !left.window->definition.empty()) {
        out.window->starts = united_bounds(node, &window_slots::starts);
        out.window->definition = left.window->definition;
    }
    for (auto* each : node.inputs)
        each->assignments.push_back({out.window->end, in.read(each->yields.window->end)});
    return {};
}

bool reads_known_stream(const plan& in, const plan_node& node) {
    if (node.kind == plan_kind::scan)
        return in.inputs[node.scan.input].shape.kind == input_kind::stream;
    return std::ranges::any_of(
        node.inputs, [&](const plan_node* each) { return reads_known_stream(in, *each); });
}

}  // namespace

bool multiplies_rows(const plan_node& node) {
    const auto has_rows = [](const sql::row_step& step) {
        return !std::ranges::all_of(step.sets, &sql::row_set::is_one_value);
    };
    return node.expand.loops && !node.expand.is_one_row &&
           std::ranges::any_of(node.expand.loops->steps, has_rows);
}

void assume_streams(plan& in, const plan_node& node, const expression& time) {
    if (node.kind == plan_kind::scan) in.inputs[node.scan.input].is_stream = true;
    const bool makes_table = node.kind == plan_kind::aggregate || node.kind == plan_kind::rank ||
                             node.kind == plan_kind::over || node.kind == plan_kind::clock;
    if (makes_table && !node.rank.precedes_final_window) return;
    const auto& plain = without_casts(time);
    const auto computed = std::ranges::find(node.assignments, plain.index, &assignment::into);
    const bool is_computed =
        plain.kind == sql::expression_kind::column && computed != node.assignments.end();
    if (node.kind == plan_kind::join) {
        const bool is_right = !time.is_constant() && in.provides(*node.inputs[1], time);
        return assume_streams(in, *node.inputs[is_right ? 1 : 0], time);
    }
    for (const auto* each : node.inputs)
        assume_streams(in, *each, is_computed ? computed->value : time);
}

plan_node& add_event_time(plan& in, plan_node*& place, slot time, int at) {
    auto& out = in.add_above(place, plan_kind::event_time, at);
    out.window.time = time;
    return out;
}

void break_ties_by_key(relation& of) {
    of.ties.clear();
    for (const auto each : of.keys.front())
        of.ties.push_back({each});
}

std::unexpected<sql::problem> refuse_missing_window(const plan_node& node) {
    const auto* remedy = node.clause == "LIMIT" ? "; use row_number() OVER (PARTITION BY ...)" : "";
    return refuse(node.at,
                  fmt::format("after a window over a stream, {} must include window_start or "
                              "window_end{}",
                              node.clause, remedy));
}

result<void> derive_relation(plan& in, plan_node*& place) {
    auto& node = *place;
    if (node.kind == plan_kind::join) return derive_join(in, place);
    const bool is_window = node.kind == plan_kind::window || node.kind == plan_kind::session;
    if (is_window && in.options.keeps_first_events)
        mark_deduplication(in, node, in.read(node.window.time));
    if (is_window) assume_streams(in, node, in.read(node.window.time));
    if (node.kind == plan_kind::union_all && reads_known_stream(in, node))
        assume_streams(in, node, {});
    for (auto& each : node.inputs) {
        if (auto derived = derive_relation(in, each); !derived) return derived;
    }
    if (!node.inputs.empty()) node.yields = node.input();
    if (is_window) return derive_window(in, node);
    if (node.rank.precedes_final_window && node.input().is_event) return derive_first_event(node);
    if (node.kind == plan_kind::aggregate) return derive_aggregate(in, node);
    if (node.kind == plan_kind::rank && node.rank.limit == no_limit && !in.options.is_query)
        count_ranks(node);
    if (node.kind == plan_kind::over) return derive_over(in, place);
    if (node.kind == plan_kind::clock) return derive_clock(node);
    if (node.kind == plan_kind::rank) return derive_rank(in, node);
    if (node.kind == plan_kind::union_all) return derive_union(in, node);
    if (node.kind == plan_kind::scan) derive_scan(in, node);
    if (node.kind == plan_kind::filter) derive_filter(node);
    if (node.kind == plan_kind::expand) derive_expand(node);
    if (node.kind == plan_kind::grouping || node.kind == plan_kind::repeat) derive_copies(node);
    if (node.kind == plan_kind::share) node.yields.is_event = false;
    if (node.kind == plan_kind::parameters) node.yields.has_parameters = true;
    if (node.kind == plan_kind::one_row) node.yields = {.is_one_row = true, .keys = {slots()}};
    auto& ties = node.yields.ties;
    ties.insert(ties.begin(), node.rank.order.begin(), node.rank.order.end());
    return {};
}

}  // namespace weir::transforms::views
