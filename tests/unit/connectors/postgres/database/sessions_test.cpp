// Goal: a session comes to be where one of several servers answers, keeps what the user set in the
// DSN, and tells whom it waits for.
// Method: a Postgres of our own beside a port that takes connections and says nothing.
#include <arpa/inet.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "connectors/postgres/database/open_transactions.hpp"
#include "tests/unit/connectors/postgres/private_server.hpp"

namespace weir::connectors::postgres {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using namespace std::chrono_literals;

// The kernel takes connections; nobody reads them.
class hung_port {
  public:
    hung_port() : socket_(::socket(AF_INET, SOCK_STREAM, 0)) {
        sockaddr_in at = {};
        at.sin_family = AF_INET;
        at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        socklen_t size = sizeof(at);
        auto* any = reinterpret_cast<sockaddr*>(&at);
        EXPECT_EQ(::bind(socket_, any, size), 0);
        EXPECT_EQ(::listen(socket_, 8), 0);
        EXPECT_EQ(::getsockname(socket_, any, &size), 0);
        number_ = ntohs(at.sin_port);
    }
    hung_port(const hung_port&) = delete;
    hung_port& operator=(const hung_port&) = delete;
    ~hung_port() { ::close(socket_); }
    std::string number() const { return std::to_string(number_); }

  private:
    int socket_;
    int number_ = 0;
};

class sessions : public testing::Test {
  protected:
    void SetUp() override {
        server_ = private_server::get();
        if (server_ == nullptr) GTEST_SKIP() << "no Postgres is installed";
        options_.dsn = server_->make_database("sessions");
        options_.connect_timeout = 600ms;
    }
    std::unique_ptr<connection> open() const {
        auto out = connection::open(options_);
        EXPECT_TRUE(out) << out.error().text;
        return out ? std::move(*out) : nullptr;
    }
    // The server's own DSN with another one before it.
    void put_first(const std::string& host, const std::string& port) {
        auto& dsn = options_.dsn;
        const auto end = dsn.find(' ');
        dsn = "host=" + host + "," + dsn.substr(5, end - 5) + " port=" + port + ",5432" +
              dsn.substr(end);
    }

    private_server* server_ = nullptr;
    connection_options options_;
};

TEST_F(sessions, a_server_that_hangs_has_its_part_of_the_time) {
    const hung_port hung;
    put_first("127.0.0.1", hung.number());
    for (const bool replication : {false, true}) {
        options_.replication = replication;
        const auto session = open();
        ASSERT_TRUE(session);
        EXPECT_EQ(session->place().port, "5432");
        // Others of the same source go straight there.
        options_.at = session->place();
        options_.connect_timeout = 200ms;
        EXPECT_TRUE(open());
        options_.at.reset();
        options_.connect_timeout = 600ms;
    }
}

TEST_F(sessions, all_servers_that_failed_are_named) {
    const hung_port hung;
    options_.dsn = "host=127.0.0.1,/nowhere port=" + hung.number() + ",1 user=postgres dbname=x";
    const auto none = connection::open(options_);
    ASSERT_FALSE(none);
    EXPECT_TRUE(none.error().retriable);
    EXPECT_THAT(none.error().text, AllOf(HasSubstr("no connection within 300 ms to 127.0.0.1"),
                                         HasSubstr("/nowhere")));
}

TEST_F(sessions, the_role_that_is_asked_for_is_looked_for_on_each_server) {
    options_.dsn += " target_session_attrs=standby";
    const auto none = connection::open(options_);
    ASSERT_FALSE(none);
    EXPECT_TRUE(none.error().retriable);
    options_.dsn += " target_session_attrs=prefer-standby";
    EXPECT_TRUE(open());
}

TEST_F(sessions, settings_in_the_dsn_stay_but_for_the_form_of_values) {
    const auto value = [](connection& on, const std::string& name) {
        return must(on, "SELECT current_setting('" + name + "')");
    };
    options_.lock_timeout = 10s;
    const auto plain = open();
    ASSERT_TRUE(plain);
    EXPECT_EQ(value(*plain, "statement_timeout"), "0");
    EXPECT_EQ(value(*plain, "lock_timeout"), "10s");
    EXPECT_EQ(value(*plain, "synchronous_commit"), "local");
    options_.dsn +=
        " options='-c statement_timeout=7s -c lock_timeout=3s -c datestyle=german "
        "-c idle_in_transaction_session_timeout=9s -c synchronous_commit=off -c work_mem=5MB "
        "-c search_path=mine'";
    const auto session = open();
    ASSERT_TRUE(session);
    EXPECT_EQ(value(*session, "statement_timeout"), "7s");
    EXPECT_EQ(value(*session, "lock_timeout"), "3s");
    EXPECT_EQ(value(*session, "idle_in_transaction_session_timeout"), "9s");
    EXPECT_EQ(value(*session, "synchronous_commit"), "off");
    EXPECT_EQ(value(*session, "work_mem"), "5MB");
    EXPECT_EQ(value(*session, "datestyle"), "ISO, YMD");
    must(*session, "SET search_path TO DEFAULT");
    EXPECT_EQ(value(*session, "search_path"), "mine");
    // A stream lasts, and a slot waits for others.
    options_.replication = true;
    const auto stream = open();
    ASSERT_TRUE(stream);
    EXPECT_EQ(value(*stream, "statement_timeout"), "0");
    EXPECT_EQ(value(*stream, "lock_timeout"), "0");
}

TEST_F(sessions, who_waits_long_looks_around) {
    const auto session = open();
    ASSERT_TRUE(session);
    int looks = 0;
    const auto look = [&] {
        ++looks;
        return 20ms;
    };
    ASSERT_TRUE(session->query("SELECT pg_sleep(0.2)", {.first = 20ms, .meanwhile = look}));
    EXPECT_GT(looks, 1);
    const auto before = looks;
    ASSERT_TRUE(session->query("SELECT pg_sleep(0.1)"));
    EXPECT_EQ(looks, before);
}

TEST_F(sessions, open_transactions_are_named_with_what_ends_them) {
    const auto looking = server_->open_session("sessions");
    const auto writing = open();
    const auto preparing = open();
    ASSERT_TRUE(looking && writing && preparing);
    must(*writing, "SET application_name = 'left open'; CREATE TABLE public.a (id int)");
    must(*writing, "BEGIN; INSERT INTO public.a VALUES (1)");
    must(*preparing, "BEGIN; INSERT INTO public.a VALUES (2); PREPARE TRANSACTION 'left'");
    const auto now = must(*looking, "SELECT pg_current_xact_id()");
    const auto found = read_holders(*looking, now);
    ASSERT_TRUE(found) << found.error().text;
    EXPECT_EQ(found->count, 2);
    const auto process = std::to_string(writing->process());
    EXPECT_THAT(
        text_of(*found),
        AllOf(HasSubstr("process " + process + " (user postgres, application left open"),
              HasSubstr("idle in transaction"), HasSubstr("pg_terminate_backend(" + process + ")"),
              HasSubstr("ROLLBACK PREPARED 'left'")));
    must(*writing, "ROLLBACK");
    must(*preparing, "ROLLBACK PREPARED 'left'");
    const auto none = read_holders(*looking, now);
    ASSERT_TRUE(none) << none.error().text;
    EXPECT_EQ(none->count, 0);
    EXPECT_TRUE(read_holders(*looking, std::nullopt));
}

}  // namespace
}  // namespace weir::connectors::postgres
