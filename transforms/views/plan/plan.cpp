#include "transforms/views/plan/plan.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text/lists.hpp"
#include "transforms/sql/functions/resolution.hpp"

namespace weir::transforms::views {
namespace {

bool extends_labels(std::string_view later, std::string_view earlier) {
    const auto all = base::split(later, ',');
    auto next = all.begin();
    for (const auto label : base::split(earlier, ',')) {
        next = std::ranges::find(next, all.end(), label);
        if (next == all.end()) return false;
    }
    return true;
}

// A table shows ALTER TYPE ADD VALUE only with its next change. The longer list keeps the order of
// the shorter one, so it does no harm if the two belong to different types.
void share_labels(sql::row_schema& catalog) {
    std::set<std::string> lists;
    for (const auto& each : catalog.columns) {
        if (each.type.is == data::encoding::label) lists.insert(each.type.labels);
    }
    for (auto& [name, type] : catalog.columns) {
        if (type.is != data::encoding::label) continue;
        for (const auto& other : lists) {
            if (other.size() > type.labels.size() && extends_labels(other, type.labels))
                type.labels = other;
        }
    }
}

sql::schema_pointer catalog_of(std::span<const input_shape> shapes, std::vector<input_use>& uses) {
    auto out = std::make_shared<sql::row_schema>();
    for (const auto& each : shapes) {
        uses.push_back({.shape = each, .catalog_index = out->columns.size()});
        if (each.schema) std::ranges::copy(each.schema->columns, std::back_inserter(out->columns));
    }
    share_labels(*out);
    return out;
}

bool has_node(const plan_node& tree, const plan_node* wanted) {
    const auto is_within = [&](const plan_node* each) { return has_node(*each, wanted); };
    return &tree == wanted || std::ranges::any_of(tree.inputs, is_within);
}

void add_order(slots& to, std::span<const ordered_slot> order) {
    for (const auto& each : order)
        add_slots(to, {each.by});
}

void add_loop_reads(slots& to, const sql::row_steps& loops) {
    for (const auto& step : loops.steps) {
        for (const auto& each : step.sets)
            add_slots(to, each.cells.columns);
        for (const auto* conditions : {&step.on, &step.where}) {
            for (const auto& each : *conditions)
                add_slots(to, each.columns);
        }
    }
}

void add_detail_reads(slots& to, const plan_node& of) {
    if (const auto* frame = std::get_if<frame_plan>(&of.details))
        add_slots(to, {frame->start.value, frame->end.value});
    if (const auto* share = std::get_if<share_plan>(&of.details)) {
        for (const auto* each : share->readers)
            add_slots(to, slots_read(*each));
    }
    if (const auto* grouping = std::get_if<grouping_plan>(&of.details)) {
        for (const auto& each : grouping->keys)
            add_slots(to, {each.from});
    }
}

}  // namespace

plan_node::plan_node(plan_kind kind, int at) : kind(kind), at(at) {}
plan_node::~plan_node() = default;

bool plan_node::stores(std::size_t side) const {
    if (kind == plan_kind::join) return side == 1 || join.method != join_method::lookup;
    if (kind == plan_kind::row_key) return std::get<row_key_plan>(details).counts_copies;
    return kind == plan_kind::aggregate || kind == plan_kind::rank || kind == plan_kind::session ||
           kind == plan_kind::over || kind == plan_kind::clock || kind == plan_kind::first_event;
}

const relation& plan_node::failing_rows() const {
    return inputs.size() != 1 || kind == plan_kind::aggregate ? yields : input();
}

plan::plan(plan_options options, std::span<const input_shape> shapes)
    : options(std::move(options)),
      state{.row = {"", {catalog_of(shapes, inputs)}}, .has_topic = true} {}

plan::~plan() = default;

plan_node& plan::add_leaf(plan_kind kind, int at) {
    return nodes.emplace_back(kind, at);
}

plan_node& plan::add_above(plan_node*& place, plan_kind kind, int at) {
    auto& out = add_leaf(kind, at);
    out.inputs.push_back(place);
    out.yields = place->yields;
    place = &out;
    return out;
}

slot plan::add_slot(sql::type is, std::string name, plan_node& origin) {
    value_type type{.is = is == sql::unknown_type ? sql::text_type : is};
    if (is.id == sql::type_id::label && is.caveat_column != 0)
        type.labels = &state.row.schema()->columns[is.caveat_column - 1U].type.labels;
    places.push_back({type, std::move(name), &origin});
    return static_cast<slot>(places.size() - 1);
}

slot plan::assign(plan_node& compute, expression value) {
    const auto out = add_slot(value.type, "", compute);
    compute.assignments.push_back({out, std::move(value)});
    return out;
}

slot plan::compute(plan_node*& place, expression value) {
    if (value.kind == sql::expression_kind::column) return value.index;
    auto& node = add_above(place, plan_kind::compute, value.at);
    return assign(node, std::move(value));
}

expression plan::read(slot of, int at) const {
    return {
        .kind = sql::expression_kind::column, .type = places[of].type.is, .at = at, .index = of};
}

bool plan::provides(const plan_node& node, slot wanted) const {
    return has_node(node, places[wanted].origin);
}

bool plan::provides(const plan_node& node, const expression& value) const {
    return std::ranges::all_of(slots_read(value), [&](slot each) { return provides(node, each); });
}

bool plan::depends_on(slot value, const slots& wanted) const {
    slots sources = {value};
    for (std::size_t index = 0; index < sources.size(); ++index) {
        if (contains(wanted, sources[index])) return true;
        for (const auto& each : places[sources[index]].origin->assignments) {
            if (each.into == sources[index]) add_slots(sources, slots_read(each.value));
        }
    }
    return false;
}

// Each node is a level of recursion at run time.
result<void> plan::check_size(int at) const {
    constexpr std::size_t nodes_max = 1000;
    if (nodes.size() <= nodes_max) return {};
    return refuse(at, fmt::format("the transform has more than {} operators; split it", nodes_max));
}

bool plan::has_empty_input() const {
    return std::ranges::any_of(
        inputs, [](const input_use& each) { return each.shape.kind == input_kind::empty; });
}

bool contains(const slots& list, slot wanted) {
    return std::ranges::find(list, wanted) != list.end();
}

bool contains_all(const slots& list, const slots& wanted) {
    return std::ranges::all_of(wanted, [&](slot each) { return contains(list, each); });
}

void add_slots(slots& to, const slots& more) {
    for (const auto each : more) {
        if (each != no_slot && !contains(to, each)) to.push_back(each);
    }
}

slots slots_read(const expression& of) {
    return sql::columns_read({&of, 1});
}

slots slots_read(const plan_node& of) {
    auto out = sql::columns_read(of.conditions);
    for (const auto& each : of.assignments)
        add_slots(out, slots_read(each.value));
    for (const auto& each : of.aggregates) {
        add_slots(out, each.arguments);
        add_slots(out, {each.filter});
        add_order(out, each.order);
    }
    add_slots(out, of.group);
    add_slots(out, {of.window.time, of.rank.last_tie});
    // The order of a sorted subquery matters only where it breaks ties.
    if (of.kind != plan_kind::compute) add_order(out, of.rank.order);
    if (of.expand.loops) add_loop_reads(out, *of.expand.loops);
    add_detail_reads(out, of);
    return out;
}

bool has_empty_set(const plan_node& of) {
    const auto* grouping = std::get_if<grouping_plan>(&of.details);
    return grouping != nullptr && std::ranges::count(grouping->is_empty, true) > 0;
}

bool is_integer_type(sql::type of) {
    using enum sql::type_id;
    return !of.is_array && (of.id == int2 || of.id == int4 || of.id == int8);
}

bool convert_alike(plan& in, std::vector<expression>& values) {
    const sql::type types[] = {values[0].type, values[1].type};
    if (types[0] == types[1] || std::ranges::all_of(types, is_integer_type)) return true;
    const auto common = sql::common_type(types);
    sql::no_names none;
    for (auto& each : values) {
        auto converted = sql::binder(none, in.state.constants)
                             .coerce(each, common.value_or(types[0]), sql::cast_context::implicit);
        if (!converted) return false;
        each = std::move(*converted);
    }
    return true;
}

expression only_where(expression condition, expression value) {
    const auto is = value.type;
    const int at = value.at;
    const bool is_guessed = value.is_type_guessed;
    auto choices = sql::list_of(std::move(condition), std::move(value));
    choices.push_back(sql::constant_expression(is, at, sql::null_datum()));
    auto out = sql::expression_over(sql::expression_kind::case_when, is, at, std::move(choices));
    out.is_type_guessed = is_guessed;
    return out;
}

const expression& without_casts(const expression& of) {
    const auto* out = &of;
    while (out->kind == sql::expression_kind::cast)
        out = &out->arguments.front();
    return *out;
}

std::string_view comparison_of(const expression& of) {
    if (of.kind != sql::expression_kind::call) return {};
    const auto name = of.function->name;
    if (name == "(variant =)") return "=";
    constexpr std::string_view signs[] = {"=", "<", "<=", ">", ">="};
    return std::ranges::count(signs, name) > 0 ? name : std::string_view();
}

}  // namespace weir::transforms::views
