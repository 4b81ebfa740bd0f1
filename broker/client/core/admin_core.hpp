// admin_core: sends one request at a time, to any broker or to a given one. It resends a request
// whose link closes, until the caller starts another call. Pure.
//
// It never refreshes metadata, so it stays with the bootstrap server that answered. The metadata
// could still list a broker that has just failed.
#pragma once

#include <optional>
#include <variant>

#include "broker/client/core/cluster_core.hpp"
#include "broker/protocol/messages/describe_configs_request.hpp"
#include "broker/protocol/messages/describe_configs_response.hpp"
#include "broker/protocol/messages/describe_groups_request.hpp"
#include "broker/protocol/messages/describe_groups_response.hpp"
#include "broker/protocol/messages/find_coordinator_request.hpp"
#include "broker/protocol/messages/leave_group_request.hpp"
#include "broker/protocol/messages/leave_group_response.hpp"
#include "broker/protocol/messages/list_offsets_request.hpp"
#include "broker/protocol/messages/list_offsets_response.hpp"
#include "broker/protocol/messages/offset_delete_request.hpp"
#include "broker/protocol/messages/offset_delete_response.hpp"
#include "broker/protocol/messages/offset_fetch_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"

namespace weir::broker::client {

using admin_request =
    std::variant<protocol::find_coordinator_request, protocol::describe_groups_request,
                 protocol::leave_group_request, protocol::metadata_request,
                 protocol::offset_fetch_request, protocol::offset_delete_request,
                 protocol::describe_configs_request, protocol::list_offsets_request>;
// In the order of admin_request. FindCoordinator is retried while its error is retriable.
using admin_response =
    std::variant<node_id, protocol::describe_groups_response, protocol::leave_group_response,
                 protocol::metadata_response, protocol::offset_fetch_response,
                 protocol::offset_delete_response, protocol::describe_configs_response,
                 protocol::list_offsets_response>;

class admin_core final : public cluster_core {
  public:
    using cluster_core::cluster_core;

    // Abandons the previous call. `node` must come from FindCoordinator; without it, any broker
    // receives the request.
    void start(admin_request request, std::optional<node_id> node = {});
    // Empty until the call has ended.
    const std::optional<outcome<admin_response>>& result() const { return result_; }

    void pump(time_us now, effects& out) override;

  private:
    struct call {
        admin_request request;
        std::optional<node_id> node;
        std::optional<std::int32_t> correlation = {};  // while the request is in flight
        time_us retry_at = 0;
    };

    void on_answer(link& from, request_under_way& of, protocol::reader& in, time_us now,
                   effects& out) override;
    void on_closed(link_id id, const std::deque<request_under_way>& lost, time_us now,
                   effects& out) override;
    void name_topics(protocol::metadata_request&) const override {}
    void take_topic(const topic_metadata&, time_us) override {}
    bool knows_leaders() const override { return true; }

    void on_coordinator(protocol::reader& in, std::int16_t version, time_us now);
    template <class Response>
    void on_response(protocol::reader& in, std::int16_t version);
    void finish(outcome<admin_response> result);

    std::optional<call> call_;
    std::optional<outcome<admin_response>> result_;
};

}  // namespace weir::broker::client
