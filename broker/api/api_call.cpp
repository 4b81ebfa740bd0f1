#include "broker/api/api_call.hpp"

#include "broker/protocol/messages/all.hpp"

namespace weir::broker::api {

// The handlers, one file each.
#define X(name, key, advertised_min, min, max) \
    io::task<protocol::name##_response> name(request_context&, protocol::name##_request);
#include "broker/api/api_table.tbl"
#undef X
#define X(name, handler, min, max, forwardable) \
    io::task<protocol::name##_response> handler(request_context&, protocol::name##_request);
#include "broker/api/controller_api_table.tbl"
#undef X

namespace {

template <class Request, class Response>
class typed_call final : public api_call {
  public:
    using handler_type = io::task<Response> (*)(request_context&, Request);
    explicit typed_call(handler_type handler) : handler_(handler) {}

    std::expected<void, protocol::decode_errc> prepare(protocol::reader& body,
                                                       request_context& context) override {
        auto request = Request::decode(body, context.version);
        if (!request) return std::unexpected(request.error());
        handling_ = handler_(context, std::move(*request));
        return {};
    }
    std::coroutine_handle<> await_suspend(std::coroutine_handle<> awaiting) override {
        return handling_.start(awaiting);
    }
    void encode_response(protocol::writer& out, std::int16_t version) override {
        handling_.result().encode(out, version);
    }

  private:
    handler_type handler_;
    io::task<Response> handling_{nullptr};
};

template <class Request, class Response>
std::unique_ptr<api_call> make_call(io::task<Response> (*handler)(request_context&, Request)) {
    // make_unique would instantiate a unique_ptr for each API.
    return std::unique_ptr<api_call>(
        static_cast<api_call*>(new typed_call<Request, Response>(handler)));
}

}  // namespace

std::unique_ptr<api_call> make_api_call(listener_kind listener, protocol::api_key key) {
#define ROUTE(name, handler)      \
    case protocol::api_key::name: \
        return make_call(&(handler));
    if (listener == listener_kind::controller) {
        switch (key) {
#define X(name, handler, min, max, forwardable) ROUTE(name, handler)
#include "broker/api/controller_api_table.tbl"
#undef X
            default:
                std::unreachable();
        }
    }
    switch (key) {
#define X(name, number, advertised_min, min, max) ROUTE(name, name)
#include "broker/api/api_table.tbl"
#undef X
        default:
            std::unreachable();
    }
#undef ROUTE
}

}  // namespace weir::broker::api
