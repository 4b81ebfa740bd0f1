// request_quota: applies the client's quotas to one request, on the connection's shard. While the
// cluster has no quotas it does nothing, and request_context::quota stays null.
//
// Produced bytes and request time are counted before the connection's next request starts, so the
// requests that a client has sent ahead cannot outrun the pause.
#pragma once

#include <coroutine>

#include "broker/api/api_call.hpp"
#include "broker/security/core/quota_set.hpp"

namespace weir::broker::api {

class request_quota {
  public:
    // `call` has been prepared.
    request_quota(request_context& context, api_call& call) : context_(context), call_(call) {
        if (context.node.image().has_quotas()) begin();
    }
    request_quota(const request_quota&) = delete;
    request_quota& operator=(const request_quota&) = delete;

    // Awaiting it runs the handler, pauses the connection and returns throttle_time_ms.
    static bool await_ready() { return false; }
    bool await_suspend(std::coroutine_handle<> awaiting) {
        const bool is_timed = timed_since_.has_value();
        const bool waits = call_.await_suspend(awaiting);
        // Waiting uses no thread, so the handler is timed until it first waits.
        if (is_timed && waits) charge_time();
        return waits;
    }
    std::int32_t await_resume() { return context_.quota != nullptr ? finish() : 0; }

    // Before the handler first waits: request_percentage does not apply to this request.
    void exempt_time() { timed_since_.reset(); }
    // The most that one fetch may return, unless its first batch is larger.
    std::size_t limit_fetch(std::size_t bytes_max) const;
    // Counts the bytes. If false, nothing is counted and the response must be empty.
    bool admit_fetch(std::size_t bytes);
    // Counts partitions that are created or deleted. If false, nothing is counted and the topic
    // must stay as it is.
    bool admit_mutations(const std::string& topic, std::int64_t partitions);
    // Takes back what was counted for the topic if the controller has rejected the change.
    void settle_mutations(const std::string& topic, error_code outcome);

  private:
    void begin();
    void charge_time();
    std::int32_t finish();
    security::applied_quota quota_of(security::quota_kind kind) const;
    void charge(security::quota_kind kind, double amount);
    void pause(std::int32_t pause_ms);

    request_context& context_;
    api_call& call_;
    std::optional<io::time_point> timed_since_;  // set until the request's time is counted
    std::map<std::string, std::size_t> mutations_;
    std::int32_t pause_ms_ = 0;
};

// The answer for a topic that admit_mutations() has refused.
controller::failure mutations_exceeded();

}  // namespace weir::broker::api
