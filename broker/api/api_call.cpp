#include "broker/api/api_call.hpp"

#include "broker/api/authorization.hpp"
#include "broker/api/denied_response.hpp"
#include "broker/protocol/messages/all.hpp"

namespace weir::broker::api {

// The handlers, one file each.
#define X(name, ...) \
    io::task<protocol::name##_response> name(request_context&, protocol::name##_request);
#include "broker/api/api_table.tbl"
#undef X
#define X(name, handler, ...) \
    io::task<protocol::name##_response> handler(request_context&, protocol::name##_request);
#include "broker/api/controller_api_table.tbl"
#undef X

namespace {

struct table_row {
    protocol::api_key key;
    acl_operation operation;
};

template <acl_scope Scope, class Request>
acl_resource resource_of(const Request& request) {
    if constexpr (Scope == acl_scope::group) {
        return acl_resource::group(request.group_id);
    } else if constexpr (Scope == acl_scope::transaction) {
        return acl_resource::transaction(request.transactional_id);
    } else {
        return acl_resource::cluster();
    }
}

template <acl_scope Scope, class Request, class Response>
class typed_call final : public api_call {
  public:
    using handler_type = io::task<Response> (*)(request_context&, Request);
    typed_call(handler_type handler, table_row row) : handler_(handler), row_(row) {}

    std::expected<void, protocol::decode_errc> prepare(protocol::reader& body,
                                                       request_context& context) override {
        auto request = Request::decode(body, context.version);
        if (!request) return std::unexpected(request.error());
        context.key = row_.key;
        context.operation = row_.operation;
        if (refusal() != error_code::none) {
            denial_.emplace();
            if constexpr (requires { denial_->error_code; }) denial_->error_code = refusal();
            deny_parts(*request, refusal(), *denial_);
            return {};
        }
        if constexpr (has_one_resource) {
            const auto resource = resource_of<Scope>(*request);
            if (!authorize(context, resource)) {
                denial_.emplace(
                    denied_response<Response>(*request, context.version, resource.denial()));
                return {};
            }
        }
        handling_ = handler_(context, std::move(*request));
        return {};
    }
    bool await_suspend(std::coroutine_handle<> awaiting) override {
        return !denial_ && handling_.start(awaiting);
    }
    void encode_response(protocol::writer& out, std::int16_t version,
                         std::int32_t throttle_time_ms) override {
        auto& response = denial_ ? *denial_ : handling_.result();
        if constexpr (requires { response.throttle_time_ms; })
            response.throttle_time_ms = std::max(response.throttle_time_ms, throttle_time_ms);
        response.encode(out, version);
    }

  private:
    static constexpr bool has_one_resource =
        Scope == acl_scope::cluster || Scope == acl_scope::group || Scope == acl_scope::transaction;

    handler_type handler_;
    table_row row_;
    std::optional<Response> denial_;
    io::task<Response> handling_{nullptr};
};

template <acl_scope Scope, class Request, class Response>
std::unique_ptr<api_call> make_call(io::task<Response> (*handler)(request_context&, Request),
                                    table_row row) {
    // make_unique would instantiate a unique_ptr for each API.
    return std::unique_ptr<api_call>(
        static_cast<api_call*>(new typed_call<Scope, Request, Response>(handler, row)));
}

}  // namespace

std::unique_ptr<api_call> make_api_call(listener_kind listener, protocol::api_key key) {
#define ROUTE(name, handler, scope, operation) \
    case protocol::api_key::name:              \
        return make_call<acl_scope::scope>(&(handler), {key, acl_operation::operation});
    if (listener == listener_kind::controller) {
        switch (key) {
#define X(name, handler, min, max, forwardable, scope, operation) \
    ROUTE(name, handler, scope, operation)
#include "broker/api/controller_api_table.tbl"
#undef X
            default:
                std::unreachable();
        }
    }
    switch (key) {
#define X(name, number, advertised_min, min, max, scope, operation) \
    ROUTE(name, name, scope, operation)
#include "broker/api/api_table.tbl"
#undef X
        default:
            std::unreachable();
    }
#undef ROUTE
}

}  // namespace weir::broker::api
