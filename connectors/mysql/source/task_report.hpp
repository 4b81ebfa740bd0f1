// task_report: tells the host which topics exist and are loading, the task's problem and its
// metrics.
#pragma once

#include "connect/sdk/source.hpp"
#include "connectors/mysql/snapshot/backfill.hpp"

namespace weir::connectors::mysql {

struct stream_figures {
    bool is_connected = false;
    bool is_caught_up = false;
    std::size_t queued_bytes = 0;
    std::size_t queue_bytes_max = 0;
    std::uint64_t spilled_transactions = 0;
    std::uint64_t spilled_bytes = 0;
};

class task_report {
  public:
    task_report(task_state& task, const read_history& history) : task_(task), history_(history) {}

    // Returns the offset of sdk::table_details_partition; empty if the batch needs none. The
    // batch's lists live until the next call.
    std::string describe_topics(sdk::source_batch& into);
    void set_problem();
    void publish_metrics(const stream_figures& stream);

  private:
    void update_topics();
    void note_truncates();
    std::string read_problem(const table_state& table) const;
    void publish_rows(const table_state& table, std::uint64_t rows) const;
    void publish_reads() const;

    task_state& task_;
    const read_history& history_;
    std::uint64_t status_version_ = 0;
    std::tuple<std::uint64_t, std::uint64_t, std::size_t, std::string, std::string>
        problem_version_;
    std::int32_t server_ = 0;    // the fingerprint that the host has
    std::string topic_problem_;  // two names give one topic
    std::string problem_;
    std::map<table_name, std::string> topics_;
    std::map<std::string, std::uint32_t> due_topics_;  // for the host to create, with ids
    std::vector<std::string> given_topics_;
    std::vector<base::json::value> truncates_;  // that the host has yet to get
    std::vector<std::string> untruncated_;
    std::vector<std::string> loading_;
    std::vector<std::string> partial_;
    std::vector<std::string> unfinished_;
    bool are_details_due_ = true;
    std::int64_t published_us_ = 0;
    std::int64_t current_us_ = 0;  // when the stream last had nothing more
    bool was_connected_ = false;
};

}  // namespace weir::connectors::mysql
