// job_table: the jobs of this node. A thread, started with the first job, reads their output and
// enforces the limits on time and memory. It sleeps while there are no jobs. Thread safe.
#pragma once

#include <memory>
#include <mutex>

#include "broker/io/blocking.hpp"
#include "cli/console/job_request.hpp"
#include "connect/http/message.hpp"

namespace weir::cli::console {

struct job_owner {
    std::string user;
    std::string rights = {};   // topic_rights::to_text()
    std::string problem = {};  // why the rights are unknown; results are withheld meanwhile
};

class job_table {
  public:
    using response = connect::http::response;

    job_table();
    ~job_table();
    // Stops all jobs, waits for their processes, and refuses further jobs.
    void close();

    response start(const job_owner& owner, job_style style, base::json::value setup);
    // Another user's job is treated as unknown. A job fails if its owner's rights have changed.
    response status(const job_owner& owner, std::string_view id, std::size_t cursor);
    response download(const job_owner& owner, std::string_view id);
    void cancel(const job_owner& owner, std::string_view id);

  private:
    struct job;
    job* find(const job_owner& owner, std::string_view id);
    bool make_room(std::string_view user);
    void wake() const;
    void supervise();
    void advance();

    std::mutex mutex_;
    std::vector<std::unique_ptr<job>> jobs_;  // the oldest first; only the thread removes them
    bool is_closed_ = false;
    int wake_descriptor_ = -1;
    std::optional<broker::io::blocking_thread> thread_;
};

}  // namespace weir::cli::console
