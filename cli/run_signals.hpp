// run_signals: turns the signals of `weir run` and `weir broker` into requests to reload or stop.
//
// SIGHUP has two meanings, and the sender does not tell them apart: a shell uses kill() both for
// `kill -HUP` and to pass on a hang-up. A SIGHUP therefore counts as a hang-up when the process
// loses its controlling terminal at about the same time.
#pragma once

#include <csignal>
#include <string_view>

namespace weir::cli {

class run_signals {
  public:
    // `blocked` is the result of block_signals().
    explicit run_signals(const sigset_t& blocked);

    // Waits for a request. Returns true to reload; logs the reason and returns false to stop.
    // `hint` follows the number of a stop signal in the log.
    bool wait_for_reload(std::string_view hint = {});

  private:
    int next_signal();

    sigset_t blocked_;
    bool is_attached_;
    bool ignores_hang_up_ = false;  // started by nohup
};

}  // namespace weir::cli
