// over_planning: the window functions of one select. Pure.
//
// Each is an aggregate over a frame: lag is the first value of a frame of one row, and a ranking
// counts the rows so far. Functions with the same partition, order and frame share a node.
#pragma once

#include "transforms/views/plan/select_tree.hpp"

namespace weir::transforms::views {

class over_planner {
  public:
    // `with` binds the arguments and the keys.
    over_planner(select_tree& tree, sql::binder& with) : tree_(tree), with_(with) {}

    result<expression> add(const sql::syntax_node& call);
    // Adds the nodes above the root. Rankings come last, so that a condition can limit them.
    void finish();

  private:
    struct window {
        slots partition;
        std::vector<ordered_slot> order;
        frame_plan frame;
        bool has_dates = false;  // as its sort key was written
    };

    result<window> bind_window(const sql::syntax_node& call);
    result<void> bind_frame(const sql::syntax_node& written, window& into);
    result<frame_bound> bind_distance(const sql::syntax_node& offset, bool is_preceding,
                                      window& into);
    result<std::int64_t> bind_constant(const sql::syntax_node& written, std::string_view what);
    result<expression> add_ranking(const std::string& name, window of, int at);
    result<expression> add_share(const sql::syntax_node& call, window of);
    result<expression> add_shifted(const sql::syntax_node& call, window of);
    result<expression> add_picked(const sql::syntax_node& call, window of);
    result<expression> add_aggregated(const sql::syntax_node& call, window of);
    expression add_count(window of, int at);
    plan_node& node_for(window of, int at);

    select_tree& tree_;
    sql::binder& with_;
    std::vector<plan_node*> frames_;
    std::vector<plan_node*> rankings_;
};

// At derive_relation(): turns a rank without a limit into a window function.
void count_ranks(plan_node& rank);
// The same for aggregates over whole partitions, which become groups that are joined to the rows.
void join_partition_totals(plan& in, plan_node*& place);

}  // namespace weir::transforms::views
