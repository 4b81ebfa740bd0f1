// time_travel: the part of `weir sql --as-of` that asks the cluster. It finds where the topics of a
// query ended at a time, and checks that they still have all records up to there.
#pragma once

#include "cli/client/topic_reader.hpp"
#include "cli/verbs/sql/cut_history.hpp"

namespace weir::cli::verbs {

struct wanted_time {
    std::int64_t time_us = 0;
    bool is_now = false;
};

// "now", a timestamp, or an interval with "ago". The error is a sentence.
text_result<wanted_time> parse_wanted_time(std::string_view text, std::int64_t now_us);

// For a topic of Weir. A user of the console needs rights only on the topics of the query.
read_plan own_topic_plan(const cluster_access& cluster, std::string_view topic);
text_result<void> read_history(const cluster_access& cluster, cut_history& into);

class time_travel {
  public:
    // The topics of `plan` are sorted. `partitions` are those that the query reads in place of
    // their tables.
    time_travel(read_plan plan, wanted_time wanted, cuts::partition_lists partitions);

    // The ends of the partitions at that time.
    text_result<cuts::partition_offsets> find_ends();
    // Call it after the read, because retention and compaction continue meanwhile. `tables` are the
    // inputs that were read as tables.
    text_result<void> check_records(const cuts::topic_list& tables);
    // Whether cuts show that the topic has a table's rows, and none is missing.
    bool has_cuts(const std::string& topic) const { return found_.topics.contains(topic); }
    std::vector<std::string> notices() const;

  private:
    struct topic_state {
        std::uint32_t id = 0;
        bool is_compacted = false;
        bool expires = false;  // it is compacted, and has retention too
    };
    // Compaction has changed nothing for an end up to the first offset, or from the second on.
    using doubtful_ends = std::pair<std::int64_t, std::int64_t>;

    text_result<void> describe_topics();
    text_result<cuts::partition_offsets> ends_at(const past_moment& moment, std::int64_t time_us);
    text_result<doubtful_ends> survey_compaction(const cuts::partition_name& partition);
    text_result<void> check_partition(const past_moment& moment, const cuts::partition_name& of,
                                      std::int64_t end, bool is_current);
    text_result<void> check_partition_lists() const;
    text_result<void> check(const past_moment& moment, const cuts::partition_offsets& ends,
                            bool is_now);
    text_result<void> try_time(wanted_time time);
    std::string refusal(const std::string& reason);

    read_plan plan_;
    wanted_time wanted_;
    cuts::partition_lists partitions_;
    cut_history history_;
    past_moment found_;
    cuts::partition_offsets ends_;
    cuts::topic_list tables_;
    std::unique_ptr<topic_reader> cluster_;  // with the present offsets
    std::map<std::string, topic_state> topics_;
    std::map<cuts::partition_name, doubtful_ends> surveys_;
};

}  // namespace weir::cli::verbs
