// view_builder: keeps the plan in step with the SQL and the shapes of the inputs, and rebuilds the
// operators' state when it no longer fits. Pure.
//
// A rebuild is put off until a cut or an event needs the operators. Until then the rows of tables
// are only stored, so that a backlog with several changes of types causes one rebuild. Whether
// it may happen is decided first; until then the driver commits nothing.
#pragma once

#include "transforms/views/rebuild_rules.hpp"

namespace weir::transforms::views {

class view_builder {
  public:
    // All arguments outlive it.
    view_builder(const view_definition& definition, view_state& state,
                 data::result_listener& listener);
    ~view_builder();

    result<std::vector<data::input_partition*>> assign(
        std::span<const data::partition_facts> facts);
    // Its topic was created again.
    void refill(result_table& table);
    // After a shape has changed. SQL that does not fit is no error yet: newer types may follow.
    result<void> replan(std::optional<std::size_t> changed_input);
    // For a record whose key may have other columns or types. False: its key is a former one.
    result<bool> follow_key(view_input& input, const input_record& record);
    result<void> truncate(const partition_state& from);
    // Needs a plan. Afterwards there is a flow.
    result<void> rebuild();
    // May be repeated.
    void end_replay();
    // Refuses to go on without records that the result depends on.
    result<void> check_gaps(bool is_at_cut);

    // Records which windows the published results have.
    void note_published();

    // Null if the SQL does not fit the inputs.
    const plan* current() const { return plan_.get(); }
    const sql::problem& misfit() const { return misfit_; }
    // Null while a rebuild is due.
    dataflow* flow() const { return flow_.get(); }
    // For the changes of a table's rows.
    dataflow* flow_of(const view_input& input) const {
        return input.is_deferred ? nullptr : flow_.get();
    }
    bool is_undecided() const;
    const rebuild_cause& cause() const { return cause_; }
    loss_list take_losses() { return std::exchange(losses_, {}); }

  private:
    result<void> forget_recreated(std::size_t input);
    std::string options_text() const;
    result<void> check_input_option() const;
    rebuild_cause cause_at_start() const;
    bool has_stored_events() const;
    bool keep_state(const plan& next, std::size_t changed_input);
    void discard_for(std::optional<std::size_t> changed_input);
    void note_interrupted(std::size_t input);
    result<void> check_keys();
    void discard_flow(rebuild_cause cause);
    result<void> prepare_inputs();
    void make_flow();
    void note_built();
    void reopen_windows();
    result<loss_list> judge();
    void set_roles();
    void erase_operator_state();

    const view_definition& definition_;
    view_state& state_;
    data::result_listener& listener_;
    std::unique_ptr<plan> plan_;
    sql::problem misfit_;
    std::unique_ptr<dataflow> flow_;
    name_list flow_defaults_;  // with which its rows were added
    window_list windows_;      // of the plan
    rebuild_cause cause_;
    loss_list losses_;
    bool is_planned_ = false;
    bool has_noted_times_ = false;  // of the plan
    bool may_be_refused_ = false;   // the committed state is whole, and its flow is discarded
};

}  // namespace weir::transforms::views
