#include "transforms/views/plan/statement_traits.hpp"

#include <algorithm>
#include <map>

#include "transforms/sql/binding/group_binder.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/views/plan/window_spec.hpp"

namespace weir::transforms::views {
namespace {

bool combines_rows(const sql::select_statement& of) {
    return !of.group_by.empty() || of.having || of.limit || of.offset || of.is_distinct ||
           sql::has_aggregates(of);
}

// Each function returns how often its argument reads a topic.
class traits_search {
  public:
    statement_traits found;

    std::size_t search(const sql::select_statement& of) {
        const auto* const outer = std::exchange(select_, &of);
        const bool was_compared = std::exchange(is_compared_, false);
        std::size_t topics = search(of.from);
        for (const auto& each : of.branches)
            topics += search_inner(*each);
        for (const auto& each : of.outputs)
            topics += search(each.value);
        for (const auto& each : of.order_by)
            topics += search(each.by);
        for (const auto* list : {&of.group_by, &of.distinct_on}) {
            for (const auto& each : *list)
                topics += search(each);
        }
        for (const auto* each : {&of.where, &of.having, &of.limit})
            topics += *each ? search(**each) : 0;
        found.needs_operators |= topics > 1 || !of.branches.empty() || !of.distinct_on.empty();
        select_ = outer;
        is_compared_ = was_compared;
        return std::min<std::size_t>(topics, 2);
    }

  private:
    std::size_t search_inner(const sql::select_statement& of) {
        if (const auto known = searched_.find(&of); known != searched_.end()) return known->second;
        const auto topics = search(of);
        found.needs_operators |= topics > 0 && (combines_rows(of) || !of.order_by.empty());
        return searched_[&of] = topics;
    }

    std::size_t search(std::span<const sql::select_origin> from) {
        std::size_t topics = 0;
        for (const auto& each : from) {
            const auto own = each.function         ? search_function(*each.function)
                             : each.select         ? search_inner(*each.select)
                             : !each.group.empty() ? search(each.group)
                                                   : add_topic(each);
            found.needs_operators |= (own > 0 && each.is_outer) || each.is_preserved ||
                                     !each.group.empty() || !each.using_columns.empty();
            found.has_window |= each.function && is_window_call(*each.function);
            topics += own + (each.on ? search(*each.on) : 0);
        }
        return topics;
    }

    std::size_t search_function(const sql::syntax_node& call) {
        const auto* const select = std::exchange(select_, nullptr);
        const auto out = search(call);
        select_ = select;
        return out;
    }

    // The planner finds the clock only in the expressions of a select over a topic.
    bool may_follow_clock(std::string_view function) const {
        return is_compared_ && sql::is_clock_function(function) && select_ != nullptr &&
               sql::topic_of(*select_) != nullptr;
    }

    std::size_t search(const sql::syntax_node& of) {
        std::size_t topics = of.select ? search_inner(*of.select) : 0;
        found.needs_operators |= topics > 0 || of.is_over ||
                                 of.kind == sql::node_kind::grouping_set ||
                                 (of.kind == sql::node_kind::call && of.names.back() == "grouping");
        if (of.kind == sql::node_kind::call && found.changing_call == nullptr) {
            for (const auto& each : sql::functions_named(of.names.back())) {
                if (each.name == "parse_syslog") {
                    found.dated_call = &of;
                } else if (may_follow_clock(each.name)) {
                    found.follows_clock = true;
                } else if (!each.is_immutable && each.count == of.arguments.size()) {
                    found.changing_call = &of;
                }
            }
        }
        const bool compares = of.kind == sql::node_kind::between ||
                              (of.kind == sql::node_kind::operation && sql::is_comparison(of.text));
        const bool was_compared = std::exchange(is_compared_, is_compared_ || compares);
        for (const auto& each : of.arguments)
            topics += search(each);
        is_compared_ = was_compared;
        return topics;
    }

    std::size_t add_topic(const sql::select_origin& of) {
        if (std::ranges::count(found.topics, of.name, &sql::select_origin::name) == 0)
            found.topics.push_back(&of);
        return 1;
    }

    std::map<const sql::select_statement*, std::size_t> searched_;
    const sql::select_statement* select_ = nullptr;
    bool is_compared_ = false;
};

}  // namespace

statement_traits traits_of(const sql::select_statement& statement) {
    traits_search searcher;
    const bool has_topic = searcher.search(statement) > 0;
    auto out = std::move(searcher.found);
    out.needs_operators = out.has_window || (has_topic && out.needs_operators);
    out.is_stateful = out.needs_operators || (has_topic && combines_rows(statement));
    return out;
}

}  // namespace weir::transforms::views
