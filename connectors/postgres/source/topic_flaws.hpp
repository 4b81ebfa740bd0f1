// topic_flaws: what a source does about the earlier events in its topics when it reads rows again.
// It writes truncate events where it may, and otherwise reports a problem until it is reset.
#pragma once

#include "connectors/postgres/source/loading_topics.hpp"

namespace weir::connectors::postgres {

class topic_flaws {
  public:
    topic_flaws(source_state& task, loading_topics& loading)
        : task_(task), loading_(loading), given_(task.stored.earlier) {}

    sdk::outcome follow_topics();
    void follow_options(const type_map& types);
    void note_flaw(std::string flaw);
    void note_unrepaired(const std::string& table, bool needs_reset);
    // The stream has shown that the table's rows changed without events.
    void note_changed_rows(const relation& table);
    void note_ended_reads(std::span<const backfill_entry> ended);
    void begin_tables(const std::vector<oid>& tables);

    // For a source that had finished before this task: check_database() then asks the server.
    void request_database_check() { database_check_.due_at = clock::now(); }
    // Returns a position to give, if any. Waits if no check is due.
    std::optional<position> check_database(std::chrono::milliseconds timeout);

    bool has_given() const { return task_.stored.earlier == given_; }
    // Adds the flaws to the batch's positions if they have changed.
    void give();
    std::string problem() const;

  private:
    using clock = std::chrono::steady_clock;

    void follow_records();
    bool is_settled() const;

    source_state& task_;
    loading_topics& loading_;
    earlier_events given_;
    std::string given_offset_;
    // Undoing the edit ends this flaw.
    struct {
        std::optional<clock::time_point> due_at;
        std::string flaw;
    } database_check_;
    // The forms of new records. The flaw is not stored before a record has such a form.
    struct {
        record_forms forms;
        std::string flaw;
    } edit_;
};

}  // namespace weir::connectors::postgres
