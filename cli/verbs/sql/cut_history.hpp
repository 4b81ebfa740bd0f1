// cut_history: finds the last moment up to a time that all topics of a query have reached, and
// their ends there. Pure.
#pragma once

#include "cli/verbs/sql/cut_timeline.hpp"

namespace weir::cli::verbs {

struct past_moment {
    struct topic {
        std::string writer;  // its key in weir-cuts
        past_cut cut;
    };
    std::map<std::string, topic> topics;  // those that have cuts at that time
    std::int64_t time_us = 0;             // of the last cut; 0 if no topic has one
    // The transforms that have no result for later cuts, with the time of the first such cut.
    std::map<std::string, std::int64_t> behind = {};
    cuts::topic_list apart = {};  // results that follow no source; at their own last cut
    bool may_lack_cuts = false;   // that have followed

    cuts::partition_offsets ends() const;
};

class cut_history {
  public:
    explicit cut_history(cuts::topic_list topics) : topics_(std::move(topics)) {}

    // The records of __weir-history, then those of weir-cuts, then finish().
    void add_record(const std::string& writer, cut_timeline::packed_record record);
    void add_recent(const std::string& writer, cuts::placed_cut cut);
    void finish();

    // The error says why a topic has no rows for that time.
    std::expected<past_moment, std::string> find(std::int64_t time_us);
    cuts::partition_lists partitions_at(std::int64_t time_us);
    // Whether a source has loaded all rows of the topic since these offsets, up to that cut.
    bool has_load_since(const std::string& topic, const past_moment::topic& at,
                        const cuts::partition_offsets& first_offsets);

  private:
    using source_cuts = std::map<std::string, past_cut>;
    struct attempt {
        std::int64_t time_us = 0;
        source_cuts sources = {};
        std::int64_t moment = INT64_MAX;  // the sources have no further cut below it
    };

    std::optional<past_moment::topic> writer_of(const std::string& topic, std::int64_t time_us);
    bool was_ever_written(const std::string& topic);
    bool may_lack_cuts(const std::string& writer, const past_cut& last, std::int64_t time_us);
    attempt begin_attempt(const past_moment& of, std::int64_t time_us);
    std::optional<std::int64_t> first_change(const attempt& at, const past_cut& result);
    std::optional<past_cut> result_at(const attempt& at, const past_moment::topic& from);
    void describe(const attempt& at, past_moment& into);

    cuts::topic_list topics_;
    cuts::topic_list inputs_;  // of the transforms that write them
    std::map<std::string, cut_timeline> writers_;
};

}  // namespace weir::cli::verbs
