// Binds result_rows: the keys and aggregates of groups, the select list, ORDER BY and LIMIT. Pure.
#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/binding/group_binder.hpp"
#include "transforms/sql/binding/result_rows.hpp"
#include "transforms/sql/binding/select_binding.hpp"

namespace weir::transforms::sql {
namespace {

// `columns` is the bound select list. A * over untyped records selects every member.
bool is_selected(const syntax_node& written, const expression& bound,
                 const select_statement& select, std::span<const expression> columns) {
    for (std::size_t index = 0; index < columns.size(); ++index) {
        const auto& output = select.outputs[index];
        if (output.is_all || is_same(written, output.value)) return true;
        if (is_same_value(bound, columns[index])) return true;
    }
    return false;
}

bool is_input_column(const syntax_node& of, const scope& names) {
    return of.kind == node_kind::column && of.names.size() == 1 && names.declares(of.names.front());
}

}  // namespace

// Keeps the values of the current group in derived values.
class result_rows::group_places final : public group_binder {
  public:
    group_places(scope& names, connect::data::arena& constants, result_rows& into)
        : group_binder(names, constants), into_(into) {}

  private:
    result<expression> place_key(const expression& key) override {
        into_.keys_.push_back({{program(key), key.type}, std::make_shared<derived_value>()});
        return derived_expression(key.type, key.at, into_.keys_.back().value);
    }

    result<expression> place_aggregate(aggregate_use use) override {
        auto& made = into_.aggregates_.emplace_back();
        made.call = std::move(use.call);
        made.value = std::make_shared<derived_value>();
        if (use.filter) made.filter.emplace(*use.filter);
        for (const auto& each : use.arguments)
            made.cells.push_back({program(each), each.type});
        for (const auto& each : use.order) {
            made.cells.push_back({program(each.by), each.by.type});
            made.order.push_back({each.by.type, each.is_descending, each.nulls_first});
        }
        return derived_expression(made.call.result, use.at, made.value);
    }

    result_rows& into_;
};

result<void> result_rows::bind_outputs(const select_statement& of, binder& with, scope& names) {
    const auto add = [&](const syntax_node& written, std::string_view use) {
        auto bound = with.bind(written);
        if (!bound) return bound;
        if (bound->type == unknown_type) bound->type = text_type;
        if (!use.empty()) names.note_call(use, {&*bound, 1});
        outputs_.push_back({program(*bound), bound->type});
        return bound;
    };
    std::vector<expression> distinct;
    for (const auto& each : of.outputs) {
        if (each.is_all && is_grouped_)
            return refuse(each.value.at, "* cannot be used with GROUP BY");
        const auto bound = add(each.value, is_distinct_ ? "=" : "");
        if (!bound) return std::unexpected(bound.error());
        if (auto fits = check_star(each, bound->type); !fits) return fits;
        columns_.push_back({output_name(each), bound->type, each.is_all, bound->is_type_guessed});
        if (is_distinct_) distinct.push_back(*bound);
    }
    if (of.order_by.size() > from_items_max)
        return refuse(of.order_by.back().by.at,
                      fmt::format("ORDER BY has more than {} items", from_items_max));
    for (const auto& each : of.order_by) {
        const auto written = referred(each.by, of, "ORDER BY");
        const auto bound = written ? add(**written, "ORDER BY") : std::unexpected(written.error());
        if (!bound) return std::unexpected(bound.error());
        if (is_distinct_ && !is_selected(**written, *bound, of, distinct))
            return refuse(each.by.at,
                          "for SELECT DISTINCT, ORDER BY expressions must appear in select list");
        order_.push_back({.is = bound->type,
                          .is_descending = each.is_descending,
                          .nulls_first = each.nulls_first.value_or(each.is_descending)});
    }
    if (!of.having) return {};
    const auto bound = with.bind_as(*of.having, boolean_type, "argument of HAVING");
    if (!bound) return std::unexpected(bound.error());
    having_.emplace(*bound);
    return {};
}

result<void> result_rows::bind_limits(const select_statement& of, binder& with) {
    if (auto bound = bind_count(of.limit, with, "LIMIT", limit_); !bound) return bound;
    return bind_count(of.offset, with, "OFFSET", offset_);
}

result<std::unique_ptr<result_rows>> result_rows::bind(const select_statement& of, scope& names,
                                                       connect::data::arena& constants) {
    // As in Postgres, a name in GROUP BY is a column of FROM before it is an output. Where Postgres
    // would then reject the select, the name is the output.
    auto out = bind_preferring(of, names, constants, true);
    const auto is_input = [&](const syntax_node& each) { return is_input_column(each, names); };
    if (out || std::ranges::none_of(of.group_by, is_input)) return out;
    return bind_preferring(of, names, constants, false);
}

result<std::unique_ptr<result_rows>> result_rows::bind_preferring(const select_statement& of,
                                                                  scope& names,
                                                                  connect::data::arena& constants,
                                                                  bool prefers_input) {
    auto out = std::make_unique<result_rows>();
    out->is_distinct_ = of.is_distinct;
    out->is_grouped_ = !of.group_by.empty() || of.having || has_aggregates(of);
    binder plain(names, constants);
    group_places grouped(names, constants, *out);
    std::vector<const syntax_node*> keys;
    for (const auto& each : of.group_by) {
        const auto written =
            prefers_input && is_input_column(each, names) ? &each : referred(each, of, "GROUP BY");
        if (!written) return std::unexpected(written.error());
        if (std::ranges::count(keys, *written) > 0) continue;
        keys.push_back(*written);
        if (auto added = grouped.add_key(**written); !added) return std::unexpected(added.error());
    }
    auto bound = out->bind_outputs(of, out->is_grouped_ ? grouped : plain, names);
    if (bound) bound = out->bind_limits(of, plain);
    if (!bound) return std::unexpected(bound.error());
    out->clear();
    return out;
}

}  // namespace weir::transforms::sql
