#include "broker/client/core/admin_core.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

constexpr time_us coordinator_retry = 100 * us_per_ms;
// From version 6, DescribeGroups reports an unknown group as an error instead of an empty group.
constexpr std::int16_t describe_version_max = 5;
// These versions ask for one group, and can ask for all of its topics.
constexpr link::version_range offset_fetch_versions{.min = 2, .max = 7};

}  // namespace

void admin_core::start(admin_request request, std::optional<node_id> node) {
    call_ = call{.request = std::move(request), .node = node};
    result_.reset();
}

void admin_core::finish(outcome<admin_response> result) {
    call_.reset();
    result_ = std::move(result);
}

void admin_core::pump(time_us now, effects& out) {
    start_pump();
    check_deadlines(now, out);
    if (!call_ || call_->correlation) return;
    if (links_.empty()) return finish(std::unexpected(failure{.text = "no valid broker address"}));
    if (now < call_->retry_at) return wake(call_->retry_at);
    auto* to = call_->node ? link_to(call_->node->value(), now, out) : any_link(now, out);
    if (to == nullptr) return;
    call_->correlation = next_correlation_;
    const auto send = [&]<class Request>(const Request& request) {
        constexpr auto key = static_cast<api_key>(Request::message_key);
        link::version_range versions{.min = Request::min_version, .max = Request::max_version};
        if (key == api_key::metadata) versions = metadata_versions;
        if (key == api_key::describe_groups) versions.max = describe_version_max;
        if (key == api_key::offset_fetch) versions = offset_fetch_versions;
        return ask(*to, request, to->choose(key, versions), asked_for::admin, now, out);
    };
    if (std::visit(send, call_->request)) return;
    finish(std::unexpected(failure{.text = "the broker is too old"}));
}

void admin_core::on_answer(link&, request_under_way& of, protocol::reader& in, time_us now,
                           effects&) {
    if (!call_ || call_->correlation != of.correlation) return;
    call_->correlation.reset();
    switch (of.key) {
        case api_key::find_coordinator:
            return on_coordinator(in, of.version, now);
        case api_key::describe_groups:
            return on_response<protocol::describe_groups_response>(in, of.version);
        case api_key::offset_delete:
            return on_response<protocol::offset_delete_response>(in, of.version);
        case api_key::leave_group:
            return on_response<protocol::leave_group_response>(in, of.version);
        case api_key::offset_fetch:
            return on_response<protocol::offset_fetch_response>(in, of.version);
        case api_key::describe_configs:
            return on_response<protocol::describe_configs_response>(in, of.version);
        case api_key::list_offsets:
            return on_response<protocol::list_offsets_response>(in, of.version);
        default:
            return on_response<protocol::metadata_response>(in, of.version);
    }
}

void admin_core::on_coordinator(protocol::reader& in, std::int16_t version, time_us now) {
    const auto node = take_coordinator(in, version);
    if (node) return finish(node_id(*node));
    last_trouble_ = error_name(node.error());
    if (call_ && is_retriable(node.error())) {
        call_->retry_at = now + coordinator_retry;
        return;
    }
    finish(std::unexpected(
        failure{.kind = failure_kind::from_broker, .code = node.error(), .text = last_trouble_}));
}

template <class Response>
void admin_core::on_response(protocol::reader& in, std::int16_t version) {
    auto decoded = Response::decode(in, version);
    if (!decoded) return finish(std::unexpected(failure{.text = "received a malformed response"}));
    finish(std::move(*decoded));
}

void admin_core::on_closed(link_id, const std::deque<request_under_way>& lost, time_us, effects&) {
    for (const auto& each : lost) {
        if (call_ && call_->correlation == each.correlation) call_->correlation.reset();
    }
}

}  // namespace weir::broker::client
