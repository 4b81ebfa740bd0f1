// Binds result_rows: the keys and aggregates of groups, the select list, ORDER BY and LIMIT. Pure.
#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/binder.hpp"
#include "transforms/sql/result_rows.hpp"
#include "transforms/sql/select_binding.hpp"

namespace weir::transforms::sql {
namespace {

// Each is compared with every expression of the select list.
constexpr std::size_t group_values_max = 1000;

bool is_aggregate_call(const syntax_node& of) {
    return of.kind == node_kind::call && is_aggregate(of.names.back());
}

bool has_aggregate(const syntax_node& of) {
    return is_aggregate_call(of) || std::ranges::any_of(of.arguments, has_aggregate);
}

// Bit 0: it reads a column of its own select; bit 1: one of a select around it.
unsigned levels_read(const syntax_node& of, scope& names) {
    if (of.select) return 1;
    if (of.kind == node_kind::column) {
        const auto found = names.find(of.names, of.at);
        return found && found->is_outer ? 2 : 1;
    }
    unsigned out = 0;
    for (const auto& each : of.arguments)
        out |= levels_read(each, names);
    return out;
}

// Of two names, such as t.a.b and a.b.
bool is_same_column(const expression& left, const expression& right) {
    if (left.is_literal_text() && right.is_literal_text())
        return left.constant.text() == right.constant.text();
    return left.kind == right.kind && left.index == right.index && left.derived == right.derived &&
           left.function == right.function && left.constant.is_null == right.constant.is_null &&
           std::ranges::equal(left.arguments, right.arguments, is_same_column);
}

// The expression that a name or a number in ORDER BY or GROUP BY stands for.
result<const syntax_node*> referred(const syntax_node& of, const select_statement& select,
                                    std::string_view clause) {
    const auto& outputs = select.outputs;
    if (of.kind == node_kind::integer) {
        const auto index = std::stoul(of.text);
        if (index >= 1 && index <= outputs.size()) return &outputs[index - 1].value;
        return refuse(of.at, fmt::format("{} position {} is not in select list", clause, of.text));
    }
    if (of.kind != node_kind::column || of.names.size() != 1) return &of;
    const auto found = std::ranges::find(outputs, of.names.front(), output_name);
    if (found == outputs.end()) return &of;
    const auto is_rival = [&](const select_output& each) {
        return each.name == of.names.front() && !each.is_from_star &&
               !is_same(each.value, found->value);
    };
    if (!found->name.empty() && !found->is_from_star && std::ranges::any_of(outputs, is_rival))
        return refuse(of.at, fmt::format("{} \"{}\" is ambiguous", clause, of.names.front()));
    return &found->value;
}

// `columns` is the bound select list. A * over untyped records selects every member.
bool is_selected(const syntax_node& written, const expression& bound,
                 const select_statement& select, std::span<const expression> columns) {
    for (std::size_t index = 0; index < columns.size(); ++index) {
        const auto& output = select.outputs[index];
        if (output.is_all || is_same(written, output.value)) return true;
        if (is_same_column(bound, columns[index])) return true;
    }
    return false;
}

result<void> bind_count(const std::optional<syntax_node>& of, binder& with, std::string_view what,
                        std::int64_t& into) {
    if (!of) return {};
    const auto made = with.bind_as(*of, {type_id::int8}, what);
    if (!made) return std::unexpected(made.error());
    if (!made->is_constant()) return refuse(of->at, fmt::format("{} must be a number", what));
    if (made->constant.is_null) return {};
    if (made->constant.integer < 0)
        return refuse(of->at, fmt::format("{} must not be negative", what));
    into = made->constant.integer;
    return {};
}

}  // namespace

// After GROUP BY an expression reads the keys, the results of aggregates, and outer values.
class result_rows::group_binder final : public binder {
  public:
    group_binder(scope& names, connect::data::arena& constants, result_rows& into)
        : binder(names, constants), scope_(names), inner_(names, constants), into_(into) {}

    result<void> add_key(const syntax_node& of) {
        auto bound = inner_.bind(of);
        if (bound && bound->type == unknown_type) bound->type = text_type;
        if (!bound) return std::unexpected(bound.error());
        scope_.note_call("=", {&*bound, 1});
        const auto value = add_value(of, *bound);
        if (!value) return std::unexpected(value.error());
        into_.keys_.push_back({{program(*bound), bound->type}, value->derived});
        if (of.kind == node_kind::column) values_.back().column = std::move(*bound);
        return {};
    }

  protected:
    std::optional<result<expression>> replaced(const syntax_node& of) override {
        for (const auto& each : values_) {
            if (is_same(of, *each.written)) return placed(each.value, of.at);
        }
        if (is_aggregate_call(of)) return add_aggregate(of);
        if (of.select)
            return refuse(of.at,
                          "with GROUP BY, a subquery is supported only as a key or within "
                          "an aggregate");
        if (of.kind != node_kind::column) return std::nullopt;
        const auto found = scope_.find(of.names, of.at);
        auto bound = inner_.bind(of);
        if (!bound || found->is_outer) return bound;
        for (const auto& each : values_) {
            if (each.column && is_same_column(*bound, *each.column))
                return placed(each.value, of.at);
        }
        return refuse(of.at, fmt::format("column \"{}\" must appear in the GROUP BY clause or be "
                                         "used in an aggregate function",
                                         of.names.back()));
    }

  private:
    struct group_value {
        const syntax_node* written;
        expression value;
        std::optional<expression> column = {};  // of a key that is a name
    };

    static expression placed(expression of, int at) {
        of.at = at;
        return of;
    }

    result<expression> add_value(const syntax_node& of, const expression& like) {
        if (values_.size() >= group_values_max)
            return refuse(of.at, fmt::format("a select can have at most {} keys and aggregates",
                                             group_values_max));
        auto out = derived_expression(like.type, of.at, std::make_shared<derived_value>());
        out.is_type_guessed = like.is_type_guessed;
        values_.push_back({&of, out});
        return out;
    }

    result<expression> add_aggregate(const syntax_node& of) {
        const auto& name = of.names.back();
        const std::size_t wanted = name == "string_agg" || name.ends_with("object_agg") ? 2 : 1;
        if (of.is_star ? name != "count" : of.arguments.size() != wanted)
            return refuse(
                of.at, fmt::format("{} takes {} argument{}", name, wanted, wanted == 1 ? "" : "s"));
        if (!of.is_star && of.arguments.back().kind == node_kind::named_argument)
            return refuse(of.at, fmt::format("{} does not take named arguments", name));
        // In Postgres, such an aggregate belongs to the outer select.
        if (levels_read(of, scope_) == 2)
            return refuse(of.at, "an aggregate in a subquery must read a column of that subquery");
        auto arguments = inner_.bind_arguments(name, of);
        if (!arguments) return std::unexpected(arguments.error());
        if (!of.is_star) scope_.note_call(name, std::span(*arguments).first(1));
        const bool is_open = !of.is_star && arguments->front().has_open_type();
        auto call =
            resolve_aggregate(name, of.is_star ? type{type_id::int8} : (*arguments)[0].type);
        if (!call) return refuse_types({of.at, call.error()}, is_open);
        call->is_star = of.is_star;
        call->is_distinct = of.is_distinct;
        bound_aggregate made{.call = std::move(*call)};
        for (auto& each : *arguments) {
            const auto is = made.arguments.empty() ? made.call.argument : *made.call.second;
            auto fitting = converted(std::move(each), is, made.call);
            if (!fitting) return fitting;
            made.arguments.emplace_back(*fitting);
        }
        auto out = add_value(of, {.type = made.call.result, .is_type_guessed = is_open});
        if (out) made.value = out->derived;
        into_.aggregates_.push_back(std::move(made));
        return out;
    }

    // The aggregates of JSON take values of any type.
    result<expression> converted(expression of, type to, const aggregate_call& call) {
        if (!call.name.starts_with("json"))
            return inner_.coerce(std::move(of), to, cast_context::implicit);
        const int at = of.at;
        if (to == type{type_id::jsonb} && of.type != to)
            return inner_.bind_call_of("to_jsonb", at, list_of(std::move(of)));
        return inner_.coerce(std::move(of), to, cast_context::written);
    }

    scope& scope_;
    binder inner_;
    result_rows& into_;
    std::vector<group_value> values_;
};

bool has_aggregates(const select_statement& of) {
    return std::ranges::any_of(of.outputs, has_aggregate, &select_output::value) ||
           std::ranges::any_of(of.order_by, has_aggregate, &select_order::by);
}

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
        order_.push_back({.is_descending = each.is_descending,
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
    auto out = std::make_unique<result_rows>();
    out->is_distinct_ = of.is_distinct;
    out->is_grouped_ = !of.group_by.empty() || of.having || has_aggregates(of);
    binder plain(names, constants);
    group_binder grouped(names, constants, *out);
    std::vector<const syntax_node*> keys;
    for (const auto& each : of.group_by) {
        const auto written = referred(each, of, "GROUP BY");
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
