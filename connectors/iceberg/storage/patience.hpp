// patience: repeats calls after temporary errors. A restart would discard the work since the last
// commit, and the key indexes. Thread safe.
#pragma once

#include <atomic>
#include <thread>

#include "base/time/backoff.hpp"
#include "base/time/clock.hpp"
#include "connect/files/failure.hpp"
#include "connect/sdk/host.hpp"

namespace weir::connectors::iceberg {

class patience {
  public:
    patience(sdk::host host, std::int64_t wait_ms_max) : host_(host), wait_ms_max_(wait_ms_max) {}

    const sdk::host& host() const { return host_; }
    void request_stop() { is_stopping_ = true; }
    bool is_stopping() const { return is_stopping_; }

    // Returns the first result that is no temporary error, or the last one.
    template <class Call>
    std::invoke_result_t<Call> retry(const Call& call) const {
        const auto until_ms = base::steady_ms() + wait_ms_max_;
        for (std::uint64_t retries = 0;; ++retries) {
            auto outcome = call();
            if (outcome || !outcome.error().heals || is_stopping_ || base::steady_ms() >= until_ms)
                return outcome;
            host_.retrying(outcome.error().reason);
            std::this_thread::sleep_for(
                std::chrono::milliseconds(base::backoff(retries, 20, 1000)));
        }
    }

  private:
    sdk::host host_;
    std::int64_t wait_ms_max_;
    std::atomic<bool> is_stopping_ = false;
};

}  // namespace weir::connectors::iceberg
