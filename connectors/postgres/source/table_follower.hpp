// table_follower: keeps a running source up to date with its tables: surveys, findings, back-fills.
#pragma once

#include "connectors/postgres/source/ddl_probe.hpp"
#include "connectors/postgres/source/publication/table_survey.hpp"
#include "connectors/postgres/source/topic_flaws.hpp"

namespace weir::connectors::postgres {

class table_follower {
  public:
    table_follower(source_state& task, loading_topics& loading, topic_flaws& flaws)
        : task_(task), loading_(loading), flaws_(flaws) {}

    void report(const std::vector<finding>& findings);
    bool has_reported(const std::string& reason) const { return findings_.contains(reason); }
    std::string current_problem() const;
    void begin_backfill();

    // What the stream shows of the tables.
    void suspect(const relation& table);
    void note_described(const table_facts& live, const relation& streamed, lsn commit);
    void note_streamed_partition(const relation& root, oid partition, lsn commit);
    void note_key_collisions();

    // Whether a survey is due although the watch has seen no change.
    bool needs_survey() const { return needs_survey_; }
    void take_other_tables();
    void look_for_ddl();
    // Surveys the tables unless that has happened since expire_survey(). False: it failed.
    bool refresh_survey() { return has_fresh_survey_ || adopt_survey(); }
    void expire_survey() { has_fresh_survey_ = false; }
    // Set once if a survey found that the server cannot be captured any more.
    std::optional<open_failure> take_lost_server() { return std::exchange(lost_server_, {}); }

  private:
    using clock = std::chrono::steady_clock;

    std::expected<surveyed_tables, open_failure> survey_beside();
    bool adopt_survey();
    void note_streamed_name(const relation& streamed, lsn commit);
    void note_surveyed_names(const known_tables& now);
    void warn_once(const std::string& text);

    source_state& task_;
    loading_topics& loading_;
    topic_flaws& flaws_;
    ddl_probe probe_;
    std::map<oid, lsn> named_at_;  // the survey that found a table renamed, or a root stale
    std::set<std::string, std::less<>> reported_;
    std::set<std::string, std::less<>> findings_;  // of the last survey
    std::vector<std::string> problems_;            // likewise
    std::vector<std::string> forbidden_;           // tables whose back-fill waits for a privilege
    bool needs_survey_ = false;
    bool has_fresh_survey_ = false;
    bool suspects_all_ = false;
    clock::time_point tables_due_;  // after a survey that failed
    std::optional<open_failure> lost_server_;
};

}  // namespace weir::connectors::postgres
