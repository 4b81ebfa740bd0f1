// foreign_rows: the records in an output topic that this state has not written, for example those
// from before a rename. The transform writes its own rows over them. The others are a problem until
// a reset deletes them, because they may belong to a writer that still runs. Pure.
//
// As a listener, it passes everything on, and forgets the keys that the transform writes.
#pragma once

#include "transforms/views/rebuild_rules.hpp"

namespace weir::transforms::views {

class foreign_rows final : public data::result_listener {
  public:
    // Both arguments outlive it.
    foreign_rows(view_state& state, result_listener& next) : state_(state), next_(next) {}

    // `kind` is that of the results, if it is certain.
    void check(const data::output_facts& output, std::optional<data::result_kind> kind);
    // The topic was created again.
    void forget(result_table& table);
    // Before a step: refuses to repeat earlier results, or to replace them by incomplete ones.
    result<loss_list> judge() const;
    // After the results of a step.
    void finish_step();
    std::string problem() const;

    bool on_result(const data::topic_record& result) override;
    std::int64_t result_bytes_max(std::string_view topic) override {
        return next_.result_bytes_max(topic);
    }
    void on_row_error(const data::row_error& error) override { next_.on_row_error(error); }
    void on_late(const data::topic_record& record, std::int64_t grace_us) override {
        next_.on_late(record, grace_us);
    }
    void on_rebuild(std::string_view reason) override { next_.on_rebuild(reason); }
    void on_safe_point() override { next_.on_safe_point(); }

  private:
    void read_output(result_table& table, const data::output_facts& output,
                     std::optional<data::result_kind> kind);
    void find_overwritten(result_table& table, const data::output_facts& output);
    bool has_stream_gap() const;
    bool counts_deleted_events() const;
    bool pass_on(const data::topic_record& result);

    view_state& state_;
    result_listener& next_;
    bool has_rows_ = true;  // false: the store is known to have none
    std::string leftover_problem_;
    std::map<std::string, std::string> overwritten_;  // by topic: one such key
};

}  // namespace weir::transforms::views
