// server_choice: which of a sink's servers gets the next request. All requests go to one server
// until it fails. Pure.
#pragma once

#include <cstddef>

namespace weir::connectors::http {

class server_choice {
  public:
    explicit server_choice(std::size_t count) : count_(count) {}

    std::size_t current() const { return current_; }
    void answered() { failures_ = 0; }
    // A request to `server` failed. Returns whether to retry without a backoff, which is the case
    // until every server has failed.
    bool failed(std::size_t server) {
        if (server == current_) {
            current_ = (current_ + 1) % count_;
            ++failures_;
        }
        return failures_ < count_;
    }

  private:
    std::size_t count_;
    std::size_t current_ = 0;
    std::size_t failures_ = 0;  // since the last answer
};

}  // namespace weir::connectors::http
