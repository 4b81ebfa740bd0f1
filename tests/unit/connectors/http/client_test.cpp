// Goal: a name with several addresses is as good as the best of them. Method: 127.0.0.2 refuses, or
// takes connections and never answers; a server of this process is behind 127.0.0.1.
// The other tests check what such a server receives, and how its responses are limited.
#include <gtest/gtest.h>

#include <chrono>
#include <optional>

#include "base/compress/whole_gzip.hpp"
#include "connectors/http/client_names.hpp"
#include "tests/support/tier.hpp"
#include "tests/unit/connectors/http/stub_server.hpp"

namespace weir::connectors::http {
namespace {

using tcp = boost::asio::ip::tcp;

// Each address has half. The default run leaves a slow machine more time for the second one.
const std::int64_t whole_ms = test::by_tier(8000, 1200);

// Connections wait in the queue of its socket for ever.
class hung_server {
  public:
    explicit hung_server(unsigned short port) : acceptor_(context_) {
        const tcp::endpoint at(boost::asio::ip::make_address("127.0.0.2"), port);
        acceptor_.open(at.protocol());
        acceptor_.set_option(tcp::acceptor::reuse_address(true));
        acceptor_.bind(at);
        acceptor_.listen();
    }

  private:
    boost::asio::io_context context_;
    tcp::acceptor acceptor_;
};

struct name_with_two_addresses {
    name_with_two_addresses() {
        client_options options;
        options.proxies = {};
        options.connect_ms = whole_ms;
        options.request_ms = whole_ms;
        options.look_up = [](const std::string&) {
            return std::vector<std::string>{"127.0.0.2", "127.0.0.1"};
        };
        over = std::move(*client::make(std::move(options)));
    }

    answer post(const std::string& scheme = "http", const std::string& host = "twofold.test") {
        request what;
        what.method = "POST";
        what.to = *parse_url(scheme + "://" + host + ":" + std::to_string(server.port()) + "/in");
        what.body = std::make_shared<const std::string>("[1]");
        over->start(std::move(what));
        const auto& answers = over->wait(30'000);
        return answers.empty() ? answer{.failure = "none came"} : answers.front();
    }

    stub_server server{[](const stub_request&) { return stub_reply{}; }};
    std::unique_ptr<client> over;
};

TEST(client, goes_on_to_the_next_address_when_one_refuses) {
    name_with_two_addresses here;
    const auto got = here.post();
    EXPECT_EQ(got.status, 200) << got.failure;
}

TEST(client, gives_an_address_that_hangs_its_part_of_the_time_and_stays_with_the_other) {
    name_with_two_addresses here;
    const hung_server hung(here.server.port());
    const auto first = here.post();
    EXPECT_EQ(first.status, 200) << first.failure;
    EXPECT_GE(first.took_ms, whole_ms / 2);
    EXPECT_SPEED(first.took_ms, whole_ms);
    here.over->abandon();  // and its connections
    const auto second = here.post();
    EXPECT_EQ(second.status, 200) << second.failure;
    EXPECT_SPEED(second.took_ms, whole_ms / 2);
}

// Its TLS handshake hangs; the other one has no TLS and says so at once.
TEST(client, counts_a_handshake_as_a_part_of_connecting) {
    name_with_two_addresses here;
    const hung_server hung(here.server.port());
    // The first TLS request loads the system's certificates, which is slow on a busy machine.
    ASSERT_EQ(here.post("https", "127.0.0.1").status, 0);
    const auto got = here.post("https");
    EXPECT_EQ(got.status, 0);
    EXPECT_FALSE(got.has_reached);
    EXPECT_GE(got.took_ms, whole_ms / 2);
    EXPECT_SPEED(got.took_ms, whole_ms);
}

answer round_trip(client& over, const std::string& address, request what = {.method = "GET"}) {
    what.to = *parse_url(address);
    over.start(std::move(what));
    return over.wait(30'000).at(0);
}

TEST(client, sends_the_target_and_headers_as_given) {
    stub_server server([](const stub_request&) { return stub_reply{}; });
    const auto over = *client::make({});
    const std::string target = "/a/../%2e/%c3\xbc//{x}?q=\xc3\xbc&";
    round_trip(*over, server.url() + target,
               {.method = "PUT",
                .headers = {{"A", "1"}, {"a", "2"}, {"Empty", ""}},
                .body = std::make_shared<const std::string>(2'000'000, 'x')});
    round_trip(*over, server.url());
    const auto got = server.requests();
    std::map<std::string, std::string> headers = {
        {"host", server.url().substr(7)}, {"user-agent", "weir"}, {"accept-encoding", "gzip"}};
    EXPECT_EQ(got.at(1).method, "GET");
    EXPECT_EQ(got[1].headers, headers);
    headers.insert({{"a", "2"}, {"empty", ""}, {"content-length", "2000000"}});
    EXPECT_EQ(got[0].method + got[0].target, "PUT" + target);
    EXPECT_EQ(got[0].headers, headers);
}

TEST(client, repeats_a_request_once_if_a_kept_connection_fails) {
    stub_server server(
        [](const stub_request& of) { return stub_reply{.resets = of.target != "/"}; });
    const auto over = *client::make({});
    for (int count = 0; count < 4; ++count)
        over->start({.method = "GET", .to = *parse_url(server.url())});
    for (std::size_t count = 0; count < 4;)
        count += over->wait(30'000).size();
    const auto got = round_trip(*over, server.url() + "/reset");
    EXPECT_EQ(got.failure, "receive " + server.url() + ": closed by peer");
    EXPECT_TRUE(got.has_reached);
    EXPECT_EQ(server.requests().size(), 6U);
}

TEST(client, limits_a_response_after_decompression) {
    stub_server server([](const stub_request& of) {
        stub_reply reply = {.body = "plain", .headers = {{"Content-Encoding", "gzip"}}};
        const auto size = std::stoul(of.target.substr(1));
        EXPECT_TRUE(size == 0 || base::gzip(std::string(size, 'x'), 1, reply.body));
        return reply;
    });
    const auto over = *client::make({.body_bytes_max = 1000});
    for (const int size : {1000, 1001, 20'000'000, 1000}) {
        const auto got = round_trip(*over, server.url() + "/" + std::to_string(size));
        EXPECT_EQ(got.status, 200) << got.failure;
        EXPECT_EQ(got.body, std::string(1000, 'x'));
        EXPECT_EQ(got.is_cut, size > 1000);
    }
    const auto damaged = round_trip(*over, server.url() + "/0");
    EXPECT_EQ(damaged.status, 200);
    EXPECT_NE(damaged.failure, "");
}

TEST(client, names_the_cause_when_all_addresses_refuse) {
    const auto port = stub_server([](const stub_request&) { return stub_reply{}; }).port();
    const auto origin = "http://localhost:" + std::to_string(port);
    const auto got = round_trip(**client::make({}), origin);
    EXPECT_EQ(got.failure, "connect to " + origin + ": Connection refused");
    EXPECT_FALSE(got.has_reached);
}

}  // namespace
}  // namespace weir::connectors::http
