// Goal: an admin request reaches the right broker, and is retried only when that can help.
// Method: the test plays the brokers; it reads the core's effects and supplies the responses.
#include "broker/client/core/admin_core.hpp"

#include <gtest/gtest.h>

#include "broker/protocol/messages/find_coordinator_response.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

class admin_calls : public testing::Test {
  protected:
    struct sent_request {
        link_id link = 0;
        api_key key = api_key::produce;
        std::int16_t version = 0;
        std::int32_t correlation = 0;
    };

    // Accepts connections and answers ApiVersions. Returns the first other request.
    std::optional<sent_request> next_request() {
        for (core_.pump(now_, out_); !out_.actions.empty(); core_.pump(now_, out_)) {
            const auto action = std::move(out_.actions.front());
            out_.actions.erase(out_.actions.begin());
            if (const auto* opening = std::get_if<open_link>(&action)) {
                opened_.push_back(opening->where);
                core_.opened(opening->link, now_, out_);
            }
            const auto* frame = std::get_if<send_frame>(&action);
            if (frame == nullptr) continue;
            base::bytes bytes(frame->bytes.buffer().begin(), frame->bytes.buffer().end());
            protocol::reader in(base::mutable_bytes(bytes).subspan(4));
            const sent_request sent{.link = frame->link,
                                    .key = static_cast<api_key>(in.get_int16()),
                                    .version = in.get_int16(),
                                    .correlation = in.get_int32()};
            if (sent.key != api_key::api_versions) return sent;
            protocol::api_versions_response versions;
            for (const auto key : {api_key::find_coordinator, api_key::describe_groups}) {
                versions.api_keys.push_back(
                    {.api_key = static_cast<std::int16_t>(key), .max_version = 6});
            }
            respond(sent, versions);
        }
        return std::nullopt;
    }

    template <class Response>
    void respond(const sent_request& to, const Response& response) {
        protocol::writer frame;
        frame.put_int32(to.correlation);
        if (protocol::response_header_version(to.key, to.version) >= 1)
            frame.put_unsigned_varint(0);
        response.encode(frame, to.version);
        base::bytes bytes(frame.buffer().begin(), frame.buffer().end());
        core_.received(to.link, bytes, now_, out_);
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

    admin_core core_{client_settings{.bootstrap = {{"first", 1}}}};
    time_us now_ = 1'000'000;
    effects out_;
    std::vector<server_address> opened_;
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
