#include "transforms/views/plan/plan.hpp"

#include <algorithm>

namespace weir::transforms::views {
namespace {

sql::schema_pointer catalog_of(std::span<const input_shape> shapes, std::vector<input_use>& uses) {
    auto out = std::make_shared<sql::row_schema>();
    for (const auto& each : shapes) {
        uses.push_back({.shape = each, .catalog_index = out->columns.size()});
        if (each.schema) std::ranges::copy(each.schema->columns, std::back_inserter(out->columns));
    }
    return out;
}

bool has_node(const plan_node& tree, const plan_node* wanted) {
    const auto is_within = [&](const plan_node* each) { return has_node(*each, wanted); };
    return &tree == wanted || std::ranges::any_of(tree.inputs, is_within);
}

}  // namespace

plan_node::plan_node(plan_kind kind, int at) : kind(kind), at(at) {}
plan_node::~plan_node() = default;

bool plan_node::stores(std::size_t side) const {
    if (kind == plan_kind::join) return side == 1 || join.method != join_method::lookup;
    return kind == plan_kind::aggregate || kind == plan_kind::rank || kind == plan_kind::session;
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
