// Goal: a name with several addresses is as good as the best of them. Method: 127.0.0.2 refuses, or
// takes connections and never answers; a server of this process is behind 127.0.0.1.
#include "connect/http/client/client.hpp"

#include <gtest/gtest.h>

#include <chrono>
#include <optional>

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
        options.connect_ms = whole_ms;
        options.request_ms = whole_ms;
        options.look_up = [](const std::string&) {
            return std::vector<std::string>{"127.0.0.2", "127.0.0.1"};
        };
        over = std::move(*client::make(std::move(options)));
    }

    answer post(const std::string& scheme = "http", const std::string& host = "twofold") {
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

}  // namespace
}  // namespace weir::connectors::http
