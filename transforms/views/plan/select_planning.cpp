#include "transforms/views/plan/select_planning.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/syntax/stack_room.hpp"
#include "transforms/views/plan/from_planning.hpp"
#include "transforms/views/plan/group_planner.hpp"
#include "transforms/views/plan/over_planning.hpp"
#include "transforms/views/plan/selected_sets.hpp"
#include "transforms/views/plan/set_planning.hpp"
#include "transforms/views/plan/subquery_planning.hpp"

namespace weir::transforms::views {
namespace {

using sql::syntax_node;

bool is_over_call(const syntax_node& of) {
    return of.is_over;
}

void find_calls(syntax_node& of, bool (*matches)(const syntax_node&),
                std::vector<syntax_node*>& into) {
    if (matches(of)) return into.push_back(&of);
    // The binder refuses both kinds of calls within an aggregate.
    if (of.kind == sql::node_kind::call && !of.is_over && sql::is_aggregate(of.names.back()))
        return;
    for (auto& each : of.arguments)
        find_calls(each, matches, into);
}

class select_planner {
  public:
    select_planner(plan& into, sql::select_statement select, sql::from_scope* outer)
        : all_(into), select_(std::move(select)), tree_(into, outer, select_.level) {}

    result<planned_select> run(select_use use) {
        out_.outer.push_back(tree_.outer);
        auto done = select_.branches.empty() ? plan_source(use) : plan_union();
        if (done && all_.options.keeps_released_plan) done = plan_sets_early();
        if (done) done = expand_stars();
        if (done) done = plan_clauses(place_of_sets(select_, tree_.names));
        if (!done) return std::unexpected(done.error());
        out_.root = tree_.root;
        out_.outer.front() = tree_.outer;
        if (groups_ && select_.group_by.empty()) out_.total = &groups_->node();
        if (!groups_ && !select_.is_distinct)
            std::ranges::move(hidden_, std::back_inserter(out_.columns));
        return std::move(out_);
    }

  private:
    result<void> plan_clauses(set_place sets) {
        using enum set_place::stage;
        const auto expand_at = [&](set_place::stage now) {
            return sets.when == now ? plan_sets(sets) : result<void>();
        };
        const bool sorts_first = sets.when == after_distinct_on;
        auto done = expand_at(after_where);
        if (done) done = plan_groups();
        if (done) done = expand_at(after_groups);
        if (done) done = plan_window_functions();
        if (done) done = expand_at(after_ranking);
        if (done && sorts_first) done = plan_order();
        if (done) done = expand_at(after_distinct_on);
        if (done) done = bind_outputs();
        if (done) done = plan_distinct();
        if (done && !sorts_first) done = plan_order();
        if (done) done = plan_limit();
        return done ? place_outputs() : done;
    }

    sql::binder& binder() { return groups_ ? *groups_ : tree_.plain; }

    bool is_grouped() const {
        return !select_.group_by.empty() || select_.having || sql::has_aggregates(select_);
    }

    std::vector<syntax_node*> calls(bool (*matches)(const syntax_node&)) {
        std::vector<syntax_node*> out;
        for (auto& each : select_.outputs)
            find_calls(each.value, matches, out);
        for (auto& each : select_.group_by)
            find_calls(each, matches, out);
        for (auto& each : select_.order_by)
            find_calls(each.by, matches, out);
        for (auto& each : select_.distinct_on)
            find_calls(each, matches, out);
        return out;
    }

    // All of them must be the same call.
    result<void> replace(std::span<syntax_node* const> calls, expression value, const char* why) {
        for (const auto* each : calls) {
            if (!sql::is_same(*each, *calls.front())) return refuse(each->at, why);
        }
        const auto reference = tree_.names.reference_to(
            {.name = calls.front()->names.back(), .value = std::move(value)}, calls.front()->at);
        for (auto* each : calls)
            replaced_.push_back(std::exchange(*each, reference));
        return {};
    }

    result<void> plan_source(select_use use) {
        const auto first = all_.nodes.size();
        auto done = plan_from(tree_, select_.from);
        const bool keeps_rows = !is_grouped() && !select_.limit && !select_.offset &&
                                select_.distinct_on.empty() && calls(is_over_call).empty();
        if (keeps_rows && use == select_use::existence) select_.is_distinct = false;
        if (keeps_rows && use != select_use::whole && !select_.is_distinct)
            tree_.correlated = &out_.correlated;
        if (done && select_.where)
            done = plan_condition(tree_, *select_.where, tree_.plain, "argument of WHERE");
        for (auto index = first; index < all_.nodes.size(); ++index)
            all_.nodes[index].window.is_sealed = true;
        return done;
    }

    result<void> plan_union() {
        const auto columns = plan_set_operation(tree_, select_, out_);
        if (!columns) return std::unexpected(columns.error());
        for (const auto& each : *columns)
            select_.outputs.push_back(output_for(each, each.value.at));
        if (select_.combination != sql::set_operator::unite) select_.is_distinct = false;
        return {};
    }

    result<void> plan_sets(set_place sets) {
        constexpr auto why = "move this function that returns rows to FROM";
        const auto found = calls(is_set_call);
        if (found.empty()) return {};
        const bool is_early = sets.when == set_place::stage::after_where;
        const auto table = plan_expansion(
            tree_, {.function = *found[0], .has_ordinality = true, .at = found[0]->at},
            is_early ? nullptr : &binder());
        if (!table) return std::unexpected(table.error());
        if (table->columns.size() != 2) return refuse(found[0]->at, why);
        const auto& value = table->columns.front().value;
        auto& expand = tree_.root->expand;
        if (sets.keeps_order) limit_.last_tie = expand.ordinality;
        // The ordinality cannot be selected, so it is never part of a key.
        if (is_early) expand.ordinality = no_slot;
        if (!is_early) expand.key = value.index;
        return replace(found, value, why);
    }

    result<void> plan_sets_early() {
        const auto due = place_of_sets(select_, tree_.names).when;
        auto done = plan_sets({});
        if (done && due != set_place::stage::after_where) tree_.root->expand.needs_one_row = true;
        return done;
    }

    sql::select_output output_for(const sql::table_column& column, int at) {
        return {.value = tree_.names.reference_to(column, at),
                .name = column.is_written ? column.name : "",
                .is_all = column.kind == sql::column_kind::members,
                .is_from_star = column.is_from_star};
    }

    void add_output(sql::select_output output, sql::open_columns* source = nullptr) {
        out_.columns.push_back(
            {.kind = output.is_all ? sql::column_kind::members : sql::column_kind::value,
             .name = sql::output_name(output),
             .is_written = !output.name.empty(),
             .is_from_star = output.is_from_star && !output.is_all,
             .source = select_.is_distinct ? nullptr : source});
        select_.outputs.push_back(std::move(output));
    }

    result<void> expand_stars() {
        for (auto& each : std::exchange(select_.outputs, {})) {
            const int at = each.value.at;
            auto star = each.is_all ? std::nullopt : tree_.names.star_columns(each.value);
            auto object = each.is_all ? std::nullopt : sql::starred_object(each.value);
            if (star) {
                sql::mark_copies(*star);
                for (auto& column : *star) {
                    if (column.kind == sql::column_kind::hidden) {
                        hidden_.push_back(std::move(column));
                    } else {
                        add_output(output_for(column, at), column.source);
                        out_.columns.back().merged_members = std::move(column.merged_members);
                    }
                }
            } else if (object) {
                add_output({.value = std::move(*object), .is_all = true});
            } else {
                add_output(std::move(each));
            }
            if (auto fits = sql::check_width(select_.outputs.size(), at); !fits) return fits;
        }
        return {};
    }

    result<void> plan_groups() {
        if (!is_grouped()) return {};
        auto done = groups_.emplace(tree_, select_).add_keys();
        if (!done || !select_.having) return done;
        return plan_condition(tree_, *select_.having, *groups_, "argument of HAVING");
    }

    result<void> plan_window_functions() {
        auto found = calls(is_over_call);
        constexpr std::size_t calls_max = 1000;
        if (found.size() > calls_max)
            return refuse(found.back()->at,
                          fmt::format("a select can have at most {} calls with OVER", calls_max));
        over_planner functions(tree_, binder());
        while (!found.empty()) {
            if (auto fits = all_.check_size(found.front()->at); !fits) return fits;
            auto value = functions.add(*found.front());
            if (!value) return std::unexpected(value.error());
            std::vector<syntax_node*> same;
            std::erase_if(found, [&, first = found.front()](syntax_node* each) {
                return sql::is_same(*each, *first) && same.emplace_back(each) != nullptr;
            });
            if (auto replaced = replace(same, std::move(*value), ""); !replaced) return replaced;
        }
        functions.finish();
        return {};
    }

    plan_node& add_rank(std::string_view clause, int at, rank_plan rank, slots partition) {
        auto& node = all_.add_above(tree_.root, plan_kind::rank, at);
        node.clause = clause;
        node.rank = std::move(rank);
        node.group = std::move(partition);
        return node;
    }

    result<void> bind_outputs() {
        for (const auto& each : select_.outputs) {
            auto value = binder().bind(each.value);
            if (!value) return std::unexpected(value.error());
            if (auto fits = sql::check_star(each, value->type); !fits) return fits;
            out_.values.push_back(std::move(*value));
        }
        return {};
    }

    result<void> place_outputs() {
        for (std::size_t index = 0; index < out_.values.size(); ++index) {
            auto& value = out_.values[index];
            auto& column = out_.columns[index];
            const auto place = tree_.slot_of(value);
            if (!place) return std::unexpected(place.error());
            column.value = tree_.read_like(*place, value);
            if (value.type != sql::unknown_type) value = column.value;
            if (auto& name = all_.places[*place].name; name.empty()) name = column.name;
        }
        return {};
    }

    result<void> plan_distinct() {
        if (!select_.is_distinct) return {};
        if (auto placed = place_outputs(); !placed) return placed;
        auto& node = all_.add_above(tree_.root, plan_kind::aggregate, select_.at);
        node.clause = select_.branches.empty() ? "DISTINCT" : "UNION";
        for (const auto& each : out_.columns) {
            tree_.names.note_call("=", {&each.value, 1});
            add_slots(node.group, {each.value.index});
        }
        distinct_ = node.group;
        return {};
    }

    result<slot> referred_slot(const syntax_node& of, std::string_view clause) {
        const auto written = sql::referred(of, select_, clause);
        if (!written) return std::unexpected(written.error());
        auto out = tree_.compared_slot(**written, binder(), clause == "ORDER BY" ? clause : "=");
        const bool selects_all = std::ranges::any_of(select_.outputs, &sql::select_output::is_all);
        if (!out || !select_.is_distinct || selects_all || contains(distinct_, *out)) return out;
        return refuse(of.at,
                      "for SELECT DISTINCT, ORDER BY expressions must appear in select list");
    }

    result<void> plan_distinct_on(const std::vector<ordered_slot>& order) {
        slots partition;
        for (const auto& each : select_.distinct_on) {
            const auto place = referred_slot(each, "DISTINCT ON");
            if (!place) return std::unexpected(place.error());
            add_slots(partition, {*place});
        }
        const int at = select_.distinct_on.front().at;
        rank_plan first{.limit = 1};
        slots leading;
        for (const auto& each : order) {
            if (!contains(partition, each.by)) first.order.push_back(each);
            if (first.order.empty()) leading.push_back(each.by);
        }
        if (!first.order.empty() && !contains_all(leading, partition))
            return refuse(at,
                          "SELECT DISTINCT ON expressions must match initial ORDER BY expressions");
        add_rank("DISTINCT ON", at, std::move(first), std::move(partition));
        return {};
    }

    result<void> plan_order() {
        for (const auto& each : select_.order_by) {
            const auto place = referred_slot(each.by, "ORDER BY");
            if (!place) return std::unexpected(place.error());
            limit_.order.push_back(
                {*place, {each.is_descending, each.nulls_first.value_or(each.is_descending)}});
        }
        return select_.distinct_on.empty() ? result<void>() : plan_distinct_on(limit_.order);
    }

    result<void> plan_limit() {
        const bool is_query = all_.options.is_query;
        if (select_.offset && !is_query)
            return refuse(select_.offset->at, "OFFSET is not supported in a transform");
        auto rank = std::move(limit_);
        auto done = sql::bind_count(select_.limit, tree_.plain, "LIMIT", rank.limit);
        if (done) done = sql::bind_count(select_.offset, tree_.plain, "OFFSET", rank.offset);
        if (!done) return done;
        if (rank.limit == no_limit && rank.offset == 0 && (!is_query || rank.order.empty())) {
            // An aggregate over a sorted subquery takes the rows in that order.
            if (!rank.order.empty())
                all_.add_above(tree_.root, plan_kind::compute, select_.at).rank = std::move(rank);
            return {};
        }
        rank.limit += std::min(rank.offset, no_limit - rank.limit);
        add_rank("LIMIT", select_.limit ? select_.limit->at : select_.at, std::move(rank), {});
        return {};
    }

    plan& all_;
    sql::select_statement select_;
    select_tree tree_;
    std::optional<group_planner> groups_;
    std::vector<syntax_node> replaced_;  // `groups_` points into them
    std::vector<sql::table_column> hidden_;
    slots distinct_;
    rank_plan limit_;
    planned_select out_;
};

}  // namespace

result<planned_select> plan_select(plan& into, sql::select_statement select, sql::from_scope* outer,
                                   select_use use) {
    if (sql::stack_room_bytes() == 0) return refuse(select.at, sql::too_deep);
    if (auto fits = into.state.grow(select.size, select.at); !fits)
        return std::unexpected(fits.error());
    if (auto fits = into.check_size(select.at); !fits) return std::unexpected(fits.error());
    return std::make_unique<select_planner>(into, std::move(select), outer)->run(use);
}

result<void> check_columns(const planned_select& of, std::size_t count, int at) {
    const auto is_value = [](const auto& each) { return each.kind == sql::column_kind::value; };
    const auto shown = std::span(of.columns).first(of.values.size());
    const bool is_known = std::ranges::all_of(shown, is_value);
    if (is_known && shown.size() == count) return {};
    return sql::refuse_types(
        {at, count == 1 ? "subquery must return only one column"
                        : fmt::format("subquery must return {} columns", count)},
        !is_known);
}

plan_node& add_total(plan& in, planned_select& of, int at) {
    of.total = &in.add_above(of.root, plan_kind::aggregate, at);
    of.total->clause = "a subquery";
    return *of.total;
}

}  // namespace weir::transforms::views
