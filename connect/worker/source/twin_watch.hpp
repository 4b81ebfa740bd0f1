// twin_watch: reports another source that writes the same table to the same topic, so that each
// change arrives twice. Belongs to the thread of its run.
#pragma once

#include "connect/worker/core/table_topics.hpp"
#include "connect/worker/task/side_question.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::worker {

class twin_watch {
  public:
    // Both outlive it.
    twin_watch(const task_setup& setup, const core::table_topics& ledger)
        : setup_(setup), ledger_(ledger) {}

    // Call it every few seconds. It does not wait.
    void check();
    const std::string& problem() const { return problem_; }

  private:
    using ledger_map = std::map<std::string, core::table_topics>;
    struct suspect {
        core::table_topics::route table;
        pipeline::topic_users::source other;
    };

    std::vector<suspect> find_suspects() const;
    void judge(const std::vector<suspect>& suspects, const ledger_map& ledgers);

    const task_setup& setup_;
    const core::table_topics& ledger_;
    side_question<std::optional<ledger_map>> question_;
    std::size_t table_count_ = 0;
    int checks_left_ = 0;
    std::string problem_;
};

}  // namespace weir::connect::worker
