// view_builder: keeps the plan in step with the SQL and the shapes of the inputs, and rebuilds the
// operators' state when it no longer fits. Pure.
//
// A rebuild is put off until a cut or an event needs the operators. Until then the rows of tables
// are only stored, so that a backlog with several changes of types causes one rebuild.
#pragma once

#include "transforms/views/view_state.hpp"

namespace weir::transforms::views {

struct view_definition {
    plan_options options;
    std::vector<sql::select_statement> statements = {};
    std::string statements_text = {};  // equal for equal parse trees
    name_list topics = {};
    name_list logs = {};  // the topics whose _op is read
    query_output query = {};
};

class view_builder {
  public:
    // All arguments outlive it.
    view_builder(const view_definition& definition, view_state& state,
                 data::result_listener& listener);
    ~view_builder();

    result<std::vector<data::input_partition*>> assign(
        std::span<const data::partition_facts> facts);
    void set_result_id(std::string_view topic, std::int64_t topic_id);
    // After a shape has changed. SQL that does not fit is no error yet: newer types may follow.
    result<void> replan();
    // For a record whose key may have other columns or types. False: its key is a former one.
    result<bool> follow_key(view_input& input, const input_record& record);
    result<void> truncate(const partition_state& from);
    // Needs a plan. Afterwards there is a flow.
    result<void> rebuild();
    // Refuses to go on without records that the result depends on.
    result<void> check_gaps(bool is_at_cut);

    // Null if the SQL does not fit the inputs.
    const plan* current() const { return plan_.get(); }
    const sql::problem& misfit() const { return misfit_; }
    // Null while a rebuild is due.
    dataflow* flow() const { return flow_.get(); }

  private:
    result<void> forget_recreated(std::size_t input);
    std::string layout_of(const plan& of) const;
    void discard_flow();
    void set_roles();
    void erase_operator_state();

    const view_definition& definition_;
    view_state& state_;
    data::result_listener& listener_;
    std::unique_ptr<plan> plan_;
    sql::problem misfit_;
    std::unique_ptr<dataflow> flow_;
    bool is_planned_ = false;
};

}  // namespace weir::transforms::views
