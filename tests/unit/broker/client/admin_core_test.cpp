// Goal: an admin request reaches the right broker, and is retried only when that can help.
// Method: the test plays the brokers; it reads the core's effects and supplies the responses.
#include "broker/client/core/admin_core.hpp"

#include <gtest/gtest.h>

#include "broker/protocol/messages/find_coordinator_response.hpp"
#include "tests/unit/broker/client/scripted_brokers.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

class admin_calls : public testing::Test, protected scripted_brokers<admin_core> {
  protected:
    admin_calls() : scripted_brokers(client_settings{.bootstrap = {{"first", 1}}}) {
        keys_ = {api_key::find_coordinator, api_key::describe_groups};
    }

    void respond_coordinator(const sent_request& to, error_code error) {
        protocol::find_coordinator_response response;
        response.coordinators.push_back(
            {.node_id = node_id(7), .host = "seven", .port = 7, .error_code = error});
        respond(to, response);
    }

    sent_request find_coordinator() {
        core_.start(protocol::find_coordinator_request{.coordinator_keys = {"g"}});
        return next_request().value();
    }
};

TEST_F(admin_calls, a_request_goes_to_the_coordinator_and_the_next_lookup_to_the_bootstrap_server) {
    respond_coordinator(find_coordinator(), error_code::none);
    const auto node = std::get<node_id>(core_.result().value().value());
    core_.start(protocol::describe_groups_request{.groups = {"g"}}, node);
    const auto sent = next_request().value();
    EXPECT_EQ(sent.link, 7);
    EXPECT_EQ(sent.version, 5);
    respond(sent, protocol::describe_groups_response{});
    EXPECT_TRUE(core_.result().value().has_value());
    EXPECT_EQ(find_coordinator().link, -1);
    EXPECT_EQ(opened_, (std::vector<server_address>{{"first", 1}, {"seven", 7}}));
}

TEST_F(admin_calls, a_lookup_is_repeated_after_a_pause_until_its_error_is_permanent) {
    respond_coordinator(find_coordinator(), error_code::coordinator_not_available);
    EXPECT_FALSE(next_request());
    EXPECT_FALSE(core_.result());
    EXPECT_EQ(core_.wake_at(), now_ + 100 * us_per_ms);
    now_ = core_.wake_at();
    respond_coordinator(next_request().value(), error_code::group_authorization_failed);
    EXPECT_EQ(core_.result().value().error().code, error_code::group_authorization_failed);
}

TEST_F(admin_calls, a_request_is_resent_after_its_connection_closes) {
    core_.closed(find_coordinator().link, "reset", now_, out_);
    EXPECT_FALSE(next_request());
    EXPECT_EQ(core_.timeout_failure().text, "first:1: reset");
    now_ = core_.wake_at();
    EXPECT_EQ(next_request().value().key, api_key::find_coordinator);
}

TEST_F(admin_calls, the_response_to_an_abandoned_call_is_ignored) {
    const auto abandoned = find_coordinator();
    const auto current = find_coordinator();
    respond_coordinator(abandoned, error_code::group_authorization_failed);
    EXPECT_FALSE(core_.result());
    respond_coordinator(current, error_code::none);
    EXPECT_TRUE(core_.result().value().has_value());
}

TEST_F(admin_calls, a_request_that_the_broker_does_not_support_fails_at_once) {
    core_.start(protocol::leave_group_request{});
    EXPECT_FALSE(next_request());
    EXPECT_EQ(core_.result().value().error().text, "the broker is too old");
}

}  // namespace
}  // namespace weir::broker::client
