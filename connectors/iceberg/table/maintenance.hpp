// maintenance: merges files, expires snapshots, removes unused files, and notices what others do
// to idle tables. Two threads read and write files, but only the task's thread commits.
#pragma once

#include "connectors/iceberg/table/job_queue.hpp"
#include "connectors/iceberg/table/table.hpp"

namespace weir::connectors::iceberg {

class maintenance {
  public:
    explicit maintenance(run_context& context);

    // Call it after each commit, and about once a second.
    [[nodiscard]] result<> advance(const std::vector<table*>& tables);
    // What keeps failing; empty if nothing does.
    std::string problem() const;

  private:
    struct table_state {
        std::vector<std::shared_ptr<file_merge>> merges;
        std::int64_t planned_head = no_snapshot;  // of the last plan
        bool was_quiet = false;
        std::int64_t merge_at_ms = 0;
        std::vector<snapshot> expiring;  // the catalog has not confirmed that they are gone
        std::int64_t expire_at_ms = 0;
        std::int64_t expiry_failed_at_ms = 0;
        std::int64_t loaded_at_ms = 0;
        bool has_swept = false;
    };
    using file_search = std::function<result<std::vector<std::string>>(const table_io&)>;

    result<> refresh(table& of);
    result<> commit_merges(const std::vector<table*>& tables);
    result<> start_merges(table& of, table_state& state);
    result<> expire(table& of, table_state& state);
    void clean(table& of, table_state& state);
    void remove_files(table& of, file_search search);
    // An empty text ends the problem.
    void note(const std::string& subject, const std::string& text);

    run_context& context_;
    std::int64_t now_ms_ = 0;
    std::map<const table*, table_state> states_;
    mutable std::mutex mutex_;
    std::map<std::string, std::string> problems_;  // by subject
    job_queue merger_;
    job_queue cleaner_;
};

}  // namespace weir::connectors::iceberg
