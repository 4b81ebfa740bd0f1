// truncate_watch: reports a truncate event that has also erased the rows of other tables in its
// topic, until those are loaded again. Belongs to the thread of its run.
#pragma once

#include "base/json/value.hpp"
#include "connect/worker/core/table_topics.hpp"
#include "connect/worker/task/side_question.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class truncate_watch {
  public:
    // Both outlive it.
    truncate_watch(const task_setup& setup, core::table_topics& ledger)
        : setup_(setup), ledger_(ledger) {}

    // For the member `truncated` of a batch's table details.
    void take(const base::json::value& truncated);
    // Call it every few seconds. It does not wait.
    void check();
    const std::string& problem() const { return problem_; }

  private:
    using ledger_map = std::map<std::string, core::table_topics>;
    struct ledger_answer {
        std::int64_t asked_ms = 0;
        std::optional<ledger_map> ledgers;  // nothing after an error
    };
    struct verdict {
        bool is_settled = true;      // the truncate can be forgotten
        bool needs_ledgers = false;  // newer ones of the other sources may change the problem
    };

    pipeline::topic_users users_of(const std::string& topic) const;
    verdict judge(const core::table_topics::truncate& written);

    const task_setup& setup_;
    core::table_topics& ledger_;
    ledger_map others_;
    std::int64_t others_ms_ = 0;  // they are at least as new as this
    std::int64_t run_ = -1;       // of the last truncate
    std::int64_t run_ms_ = 0;
    side_question<ledger_answer> question_;
    std::string problem_;
};

}  // namespace weir::connect::worker
