#include "transforms/views/plan/planner.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/plan/join_order.hpp"
#include "transforms/views/plan/needs.hpp"
#include "transforms/views/plan/partition_planning.hpp"
#include "transforms/views/plan/relations.hpp"
#include "transforms/views/plan/result_planning.hpp"
#include "transforms/views/plan/statement_traits.hpp"

namespace weir::transforms::views {
namespace {

result<void> check_topics(const plan& of) {
    for (const auto* each : of.roots) {
        const auto first = std::ranges::find(of.results, each->output->topic, &result_plan::topic);
        if (first->kind != each->output->kind)
            return refuse(each->at,
                          fmt::format("\"{}\" would get different kinds of results; write "
                                      "tables, windows and streams to separate topics",
                                      first->topic));
    }
    return {};
}

void warn_of_years(plan& in, const sql::select_statement& statement) {
    const auto* call = traits_of(statement).dated_call;
    const auto is_table = [](const input_use& each) {
        return each.shape.kind == input_kind::table;
    };
    if (call != nullptr && !in.options.is_query && std::ranges::any_of(in.inputs, is_table))
        in.state.row.warn(call->at,
                          "parse_syslog finds a missing year only for the events of a stream; for "
                          "a table's rows, pass the year");
}

void warn_of_unused_options(plan& in) {
    const auto& set = in.options.definition;
    const data::stream_definition usual;
    if (!set.copies_late && set.grace_us == usual.grace_us && set.idle_us == usual.idle_us) return;
    if (in.has_empty_input() || std::ranges::any_of(in.inputs, &input_use::is_timed)) return;
    in.state.row.warn(-1,
                      "`grace`, `idle` and `late` have no effect: the SQL has no window over a "
                      "stream, and no join of streams with a time bound");
}

// Binds all statements first, because a topic is a stream if any statement reads its _op.
result<void> add_statements(plan& into, std::span<const sql::select_statement> statements) {
    std::vector<planned_select> selects;
    for (const auto& each : statements) {
        auto rows = plan_select(into, each, nullptr);
        if (!rows) return std::unexpected(rows.error());
        selects.push_back(std::move(*rows));
        warn_of_years(into, each);
    }
    for (std::size_t index = 0; index < selects.size(); ++index) {
        order_joins(into, selects[index].root);
        auto done = derive_relation(into, selects[index].root);
        if (done) done = plan_result(into, statements[index], std::move(selects[index]));
        if (!done) return done;
    }
    auto done = check_topics(into);
    if (done) done = derive_needs(into);
    if (done) done = check_partition_columns(into);
    if (done) warn_of_unused_options(into);
    return done;
}

// Slots are described by name, because a new column of a table changes their numbers.
void append_layout(const plan& in, const plan_node& node, std::string& to) {
    to += fmt::format("({} {} {} {}", std::to_underlying(node.kind),
                      std::to_underlying(node.join.method), node.yields.is_stream,
                      node.emits_at_close);
    auto described = node.needed;
    for (const auto& each : node.scan.columns)
        add_slots(described, {each.place});
    // The rows of one event are stored together and never removed, so a rank can continue with
    // rows that were stored without their last tie.
    for (const auto& each : in.nodes) {
        if (each.kind == plan_kind::rank && each.input().is_stream)
            std::erase(described, each.rank.last_tie);
    }
    for (const auto each : described) {
        const auto& [type, name, origin] = in.places[each];
        to += fmt::format(" {}:{}", name, sql::name_of(type.is));
        if (type.labels != nullptr && origin == &node) to += *type.labels;
    }
    if (node.kind == plan_kind::output) {
        to += node.output->topic;
        for (const auto& each : node.output->key_columns)
            to += " " + each.name;
    }
    for (const auto* each : node.inputs)
        append_layout(in, *each, to);
    to += ')';
}

// An input without records has no rows, so any kind that gives a valid plan will do.
result<std::unique_ptr<plan>> try_kinds(std::span<const sql::select_statement> statements,
                                        plan_options options, std::span<const input_shape> shapes) {
    std::optional<sql::problem> first;
    for (const auto each : {assumption::stream_if_timed, assumption::table, assumption::stream}) {
        options.empty_input = each;
        auto out = std::make_unique<plan>(options, shapes);
        const auto done = add_statements(*out, statements);
        if (done) return out;
        if (!first) first = done.error();
        if (!out->has_empty_input()) break;
    }
    return std::unexpected(*first);
}

}  // namespace

result<std::unique_ptr<plan>> make_plan(std::span<const sql::select_statement> statements,
                                        plan_options options, std::span<const input_shape> shapes) {
    auto out = try_kinds(statements, options, shapes);
    if (out || options.is_query || !options.definition.emits_once) return out;
    options.keeps_first_events = true;
    return try_kinds(statements, std::move(options), shapes);
}

std::string layout_text(const plan& of) {
    std::string out;
    for (const auto& input : of.inputs) {
        out += fmt::format("{} {};", input.shape.topic, std::to_underlying(input.shape.kind));
        if (!input.shape.schema) continue;
        for (const auto& [name, type] : input.shape.schema->columns) {
            if (std::ranges::count(input.columns, name, &input_column::name) > 0)
                out += fmt::format("{};", type.scale);
        }
    }
    for (const auto* each : of.roots)
        append_layout(of, *each, out);
    return out;
}

}  // namespace weir::transforms::views
