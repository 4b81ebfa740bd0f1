// loading_topics: tells the host which topics are loading, and which topics the source's tables
// have.
#pragma once

#include <map>
#include <set>

#include "connectors/postgres/source/partition_lists.hpp"
#include "connectors/postgres/source/source_state.hpp"

namespace weir::connectors::postgres {

class loading_topics {
  public:
    explicit loading_topics(source_state& task) : task_(task) {}

    // The next update() computes the list again.
    void mark_stale() { is_stale_ = true; }
    // The topic counts as loading until the next survey.
    void suspect(std::string topic);
    bool has_suspects() const { return !suspects_.empty(); }
    // These tables are owed a back-fill that is not queued.
    void add_waiting(const std::set<std::string>& tables);
    // Replaces the suspects and the waiting tables.
    void note_survey(std::set<std::string> waiting);

    // Returns whether the list has changed. While the source is closed, the last list holds.
    bool update();
    // None: not known yet.
    const std::optional<std::vector<std::string>>& list() const { return list_; }
    void give(sdk::source_batch& into);

  private:
    // The lists of sdk::table_details_partition.
    struct load_details {
        std::vector<std::string> partial = {};
        std::vector<std::string> unfinished = {};

        bool operator==(const load_details&) const = default;
    };

    bool lacks_definition(const std::string& table) const;

    source_state& task_;
    std::optional<std::vector<std::string>> list_;
    load_details load_details_;
    partition_lists partitions_;
    bool are_details_due_ = false;
    bool is_stale_ = false;
    std::string queue_;               // the back-fill's state that list_ reflects
    std::set<std::string> suspects_;  // topics whose tables await a survey
    std::set<std::string> waiting_;   // tables whose back-fill is owed, but not queued
    std::set<std::string> known_topics_;
    std::map<std::string, std::uint32_t> due_topics_;  // for the host to create, with table ids
    std::vector<std::string> untruncated_;             // those of them that get no truncate event
    std::vector<std::string> given_topics_;
    std::string given_details_;
};

}  // namespace weir::connectors::postgres
