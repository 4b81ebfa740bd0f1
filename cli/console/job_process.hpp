// job_process: a job's child process and its pipes. Not thread safe.
#pragma once

#include <unistd.h>

#include "cli/console/job_result.hpp"

namespace weir::cli::console {

class job_process {
  public:
    job_process() = default;
    // Kills the process and waits for it.
    ~job_process();
    job_process(const job_process&) = delete;
    job_process& operator=(const job_process&) = delete;

    // Returns 0 or an errno. The kernel kills the process when the calling thread ends.
    int start(base::json::value setup);
    // Reads some output without waiting. Ends the result once the process has exited.
    void collect(job_result& into);
    void send_signal(int signal) const;

    bool is_running() const { return id_ > 0; }
    // Negative once they are closed.
    int output_pipe() const { return output_; }
    int error_pipe() const { return errors_; }

  private:
    pid_t id_ = 0;
    int output_ = -1;
    int errors_ = -1;
};

}  // namespace weir::cli::console
