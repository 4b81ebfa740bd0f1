#include "transforms/views/plan/partition_planning.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/views/plan/scan_columns.hpp"
#include "transforms/views/plan/set_planning.hpp"

namespace weir::transforms::views {
namespace {

struct branch {
    plan_node* root = nullptr;
    std::vector<sql::table_column> columns = {};
    std::vector<std::string> key = {};  // empty if its partitions have different ones
    std::string topic = {};             // of one of them
};

const sql::table_column* column_of(const branch& of, const std::string& name) {
    const auto found = std::ranges::find(of.columns, name, &sql::table_column::name);
    return found == of.columns.end() ? nullptr : &*found;
}

result<branch> plan_scan(plan& in, const input_shape& shape, int at) {
    branch out{.root = &in.add_leaf(plan_kind::scan, at), .key = shape.key, .topic = shape.topic};
    if (!shape.schema) {
        return sql::refuse_types(
            {at, fmt::format("the partition {} has no column types; set types_header = true on its "
                             "source",
                             shape.topic)},
            true);
    }
    auto table = bind_scan(in, *out.root, shape.topic);
    if (!table) return std::unexpected(table.error());
    out.columns = std::move(table->columns);
    // Offsets and the like differ in their meaning from topic to topic.
    std::erase_if(out.columns, [](auto& each) { return each.kind != sql::column_kind::value; });
    return out;
}

// A partition that has had no change since an ALTER TABLE still has its former columns.
void add_missing_columns(plan& in, branch& to, const branch& from) {
    for (const auto& each : from.columns) {
        if (column_of(to, each.name) != nullptr) continue;
        auto& node = in.add_above(to.root, plan_kind::compute, to.root->at);
        const auto place = in.assign(node, sql::constant_expression(each.value.type, node.at, {}));
        in.missing_columns.push_back({place, each.name, to.topic});
        to.columns.push_back({.name = each.name, .value = in.read(place)});
    }
}

// The tree is balanced, so a row passes few unions even with thousands of partitions.
result<branch> plan_union(select_tree& tree, std::span<const input_shape* const> shapes, int at) {
    if (shapes.size() == 1) return plan_scan(tree.all, *shapes.front(), at);
    auto left = plan_union(tree, shapes.first(shapes.size() / 2), at);
    auto right = left ? plan_union(tree, shapes.subspan(shapes.size() / 2), at) : left;
    if (!right) return right;
    add_missing_columns(tree.all, *left, *right);
    add_missing_columns(tree.all, *right, *left);
    auto& node = tree.all.add_leaf(plan_kind::union_all, at);
    node.clause = "partition";
    for (auto* each : {&left->root, &right->root})
        node.inputs.push_back(&tree.all.add_above(*each, plan_kind::compute, at));
    branch out{.root = &node, .topic = left->topic};
    for (const auto& each : left->columns) {
        auto value = unite(tree, node, {each.value, column_of(*right, each.name)->value});
        if (!value) return std::unexpected(value.error());
        // Constants of an enum get their order from a column of the input.
        if (value->type.id == each.value.type.id) value->type = each.value.type;
        auto& place = tree.all.places[value->index];
        if (place.type.is.id == each.value.type.id)
            place.type = tree.all.places[each.value.index].type;
        place.name = each.name;
        out.columns.push_back({.name = each.name, .is_from_star = true, .value = *value});
    }
    const auto has_column = [&](const auto& name) { return column_of(out, name) != nullptr; };
    if (left->key == right->key && std::ranges::all_of(left->key, has_column)) out.key = left->key;
    for (const auto& each : out.key)
        node.group.push_back(column_of(out, each)->value.index);
    return out;
}

}  // namespace

result<sql::from_table> plan_partitions(select_tree& tree, const sql::select_origin& parent,
                                        std::span<const std::string> topics) {
    // The first record of an empty partition causes a rebuild, which then includes it.
    std::vector<const input_shape*> shapes;
    for (const auto& each : tree.all.inputs) {
        const auto& shape = each.shape;
        if (shape.kind != input_kind::empty && std::ranges::binary_search(topics, shape.topic))
            shapes.push_back(&shape);
    }
    sql::from_table out;
    if (shapes.empty()) {
        tree.root = &tree.all.add_leaf(plan_kind::scan, parent.at);
        auto table = bind_scan(tree.all, *tree.root, topics.front());
        if (!table) return table;
        out = std::move(*table);
    } else {
        auto all = plan_union(tree, shapes, parent.at);
        if (!all) return std::unexpected(all.error());
        tree.root = all->root;
        out.columns = std::move(all->columns);
    }
    out.alias = parent.name;
    out.short_alias = parent.name.substr(parent.name.rfind('.') + 1);
    return out;
}

result<void> check_partition_columns(const plan& of) {
    for (const auto& [place, name, topic] : of.missing_columns) {
        const auto& node = *of.places[place].origin;
        if (!contains(node.needed, place)) continue;
        return sql::refuse_types(
            {node.at, fmt::format("some partitions, such as {}, have no column \"{}\"; after an "
                                  "ALTER TABLE, load the table again with `weir snapshot`",
                                  topic, name)},
            true);
    }
    return {};
}

}  // namespace weir::transforms::views
