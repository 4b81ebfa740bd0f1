// Goal: a session on libpqxx binds parameters, reports the same errors as a libpq connection, can
// be interrupted, and never reconnects.
// Method: a Postgres of our own; statements that fail on purpose run through both libraries.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <csignal>
#include <future>

#include "tests/unit/connectors/postgres/private_server.hpp"

namespace weir::connectors::postgres {
namespace {

using namespace std::chrono_literals;

class sql_sessions : public testing::Test {
  protected:
    void SetUp() override {
        server_ = private_server::get();
        if (server_ == nullptr) GTEST_SKIP() << "no Postgres is installed";
        server_->make_database("sql");
        session_ = server_->open_session("sql");
        other_ = server_->connect("sql");
        ASSERT_TRUE(session_ && other_);
    }

    // Waits until pg_stat_activity has `count` rows of a process that meet a condition.
    bool await_activity(std::int32_t process, const std::string& condition, int count) {
        const auto sql =
            "SELECT count(*) FROM pg_stat_activity WHERE pid = " + std::to_string(process) +
            " AND " + condition;
        const auto until = std::chrono::steady_clock::now() + 30s;
        while (must(*other_, sql) != std::to_string(count)) {
            if (std::chrono::steady_clock::now() > until) return false;
        }
        return true;
    }

    private_server* server_ = nullptr;
    std::unique_ptr<sql_session> session_;
    std::unique_ptr<connection> other_;
};

void expect_same(const database_error& found, const database_error& wanted) {
    EXPECT_EQ(found.sqlstate, wanted.sqlstate);
    EXPECT_EQ(found.text, wanted.text);
    EXPECT_EQ(found.retriable, wanted.retriable) << wanted.text;
}

TEST_F(sql_sessions, parameters_are_bound_and_columns_have_names) {
    const std::string odd = "it's a \\ \"text\"; $2";
    const auto row = session_->query_row(
        "SELECT $1::text AS words, $2::int + 1 AS next, NULL AS nothing, '' AS empty", {odd, "41"});
    ASSERT_TRUE(row) << row.error().text;
    EXPECT_FALSE(session_->query_row("SELECT WHERE false"));
    session_.reset();
    EXPECT_EQ(row->text("words"), odd);
    EXPECT_EQ(row->number<int>("next"), 42);
    EXPECT_EQ(row->number<int>("nothing", -1), -1);
    EXPECT_EQ(row->at("nothing"), std::nullopt);
    EXPECT_EQ(row->at("empty"), "");
    EXPECT_EQ(row->at("missing"), std::nullopt);
}

TEST_F(sql_sessions, errors_keep_their_sqlstate_and_message) {
    for (const std::string code : {"08006", "08P01", "22012", "40000", "40001", "40003", "40P01",
                                   "42501", "42704", "53300", "53400", "55006", "57014"}) {
        const auto sql = "DO $$BEGIN RAISE 'no' USING ERRCODE = '" + code +
                         "', DETAIL = 'why', HINT = 'retry'; END$$";
        const auto failed = session_->execute(sql);
        ASSERT_FALSE(failed);
        EXPECT_EQ(failed.error().sqlstate, code);
        EXPECT_EQ(failed.error().text, "no; detail: why; hint: retry");
        expect_same(failed.error(), other_->query(sql).error());
    }
    EXPECT_EQ(session_->execute("SELECT 1 / $1::int", {"0"}).error().sqlstate, "22012");
    EXPECT_TRUE(session_->execute("SELECT 1"));
}

TEST_F(sql_sessions, passwords_and_notices_are_not_shown) {
    const auto session = sql_session::open({.dsn = server_->dsn("sql") + " password=hunter2"});
    ASSERT_TRUE(session);
    EXPECT_THAT((*session)->execute("SELECT $1::int", {"hunter2"}).error().text,
                testing::EndsWith("\"***\""));
    testing::internal::CaptureStderr();
    EXPECT_TRUE(session_->execute("DO $$BEGIN RAISE WARNING 'loud'; END$$"));
    EXPECT_EQ(testing::internal::GetCapturedStderr(), "");
}

TEST_F(sql_sessions, a_session_that_the_server_ended_reports_why_and_stays_closed) {
    const auto plain = server_->connect("sql");
    for (const auto process : {session_->process(), plain->process()}) {
        must(*other_, "SELECT pg_terminate_backend(" + std::to_string(process) + ")");
        ASSERT_TRUE(await_activity(process, "true", 0));
    }
    const auto ended = session_->execute("SELECT 1");
    ASSERT_FALSE(ended);
    EXPECT_EQ(ended.error().sqlstate, "57P01");
    expect_same(ended.error(), plain->query("SELECT 1").error());
    EXPECT_FALSE(session_->execute("SELECT $1::int", {"1"}));
    const auto later = session_->execute("SELECT 1");
    ASSERT_FALSE(later);
    EXPECT_TRUE(later.error().retriable);
}

TEST_F(sql_sessions, an_interrupt_ends_a_query_on_a_frozen_server) {
    const auto process = session_->process();
    auto running =
        std::async(std::launch::async, [&] { return session_->execute("SELECT pg_sleep(60)"); });
    ASSERT_TRUE(await_activity(process, "wait_event = 'PgSleep'", 1));
    ASSERT_EQ(::kill(process, SIGSTOP), 0);
    session_->interrupt();
    EXPECT_EQ(running.wait_for(10s), std::future_status::ready);
    ASSERT_EQ(::kill(process, SIGCONT), 0);
    const auto ended = running.get();
    ASSERT_FALSE(ended);
    EXPECT_EQ(ended.error().text, "interrupted");
    EXPECT_TRUE(ended.error().retriable);
}

TEST_F(sql_sessions, calls_after_an_interrupt_fail) {
    session_->interrupt();
    const auto ended = session_->execute("SELECT pg_sleep(60)");
    ASSERT_FALSE(ended);
    EXPECT_EQ(ended.error().text, "interrupted");
}

TEST_F(sql_sessions, only_a_transaction_without_errors_commits) {
    must(*other_, "CREATE TABLE t (id int)");
    const auto insert = [&](transaction_mode mode, const std::string& id) {
        EXPECT_TRUE(session_->begin(mode));
        return session_->execute("INSERT INTO t VALUES ($1)", {id});
    };
    EXPECT_TRUE(insert(transaction_mode::read_write, "1"));
    EXPECT_TRUE(session_->commit());
    EXPECT_TRUE(insert(transaction_mode::read_write, "2"));
    EXPECT_TRUE(session_->rollback());
    EXPECT_FALSE(insert(transaction_mode::read_only_snapshot, "4"));
    EXPECT_FALSE(session_->commit());
    EXPECT_TRUE(insert(transaction_mode::read_write, "8"));
    session_.reset();
    EXPECT_EQ(must(*other_, "SELECT sum(id) FROM t"), "1");
}

}  // namespace
}  // namespace weir::connectors::postgres
