// api_call: one request's handler behind an interface, so that dispatch needs one coroutine for all
// APIs. Used on the connection's shard.
#pragma once

#include <coroutine>
#include <memory>

#include "broker/api/request_context.hpp"

namespace weir::broker::api {

class api_call {
  public:
    virtual ~api_call() = default;
    virtual std::expected<void, protocol::decode_errc> prepare(protocol::reader& body,
                                                               request_context& context) = 0;
    // Call before prepare(). The handler does not run, and the response is empty except for this
    // error, if it has a field for one.
    void refuse_with(error_code error) { refusal_ = error; }
    // Awaiting the call runs the handler.
    static bool await_ready() { return false; }
    virtual bool await_suspend(std::coroutine_handle<> awaiting) = 0;
    void await_resume() {}
    virtual void encode_response(protocol::writer& out, std::int16_t version,
                                 std::int32_t throttle_time_ms) = 0;

  protected:
    error_code refusal() const { return refusal_; }

  private:
    error_code refusal_ = error_code::none;
};

// The listener must serve the API.
std::unique_ptr<api_call> make_api_call(listener_kind listener, protocol::api_key key);

}  // namespace weir::broker::api
