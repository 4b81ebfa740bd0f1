// key_refresher: reloads the keys for a listener's tokens, on a separate thread. Owned by the
// listener's shard.
#pragma once

#include <string>

#include "broker/io/blocking.hpp"
#include "broker/io/condition.hpp"
#include "broker/security/sasl/token_validator.hpp"

namespace weir::broker::network {

class key_refresher {
  public:
    key_refresher(io::shard& on, security::sasl::token_validator& tokens, std::string listener);

    // One attempt. A failure is logged.
    io::task<void> refresh();
    // Refreshes whenever that is due, until stop().
    io::task<void> run();
    void stop();

    bool has_keys() const { return tokens_.has_keys(); }
    // Why the listener has no keys. Empty if it has some, and during the first attempt.
    std::string trouble() const;

  private:
    io::shard& shard_;
    security::sasl::token_validator& tokens_;
    std::string listener_;
    io::time_point refreshed_at_;
    std::optional<io::time_point> warned_at_;  // set while refreshes fail
    std::string failure_;                      // of the last attempt
    bool is_stopped_ = false;
    io::condition stopped_;
    io::blocking_thread thread_;
};

}  // namespace weir::broker::network
