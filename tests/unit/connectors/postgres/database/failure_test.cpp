// Goal: errors of servers, of libpq and of networks are classed by SQLSTATE, and passwords are
// never in their texts.
// Method: texts as libpq writes them in verbose form.
#include "connectors/postgres/database/failure.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

TEST(failure, sqlstate_is_taken_from_a_verbose_text) {
    const auto found = failure_of(
        "connection to server at \"127.0.0.1\", port 5432 failed: FATAL:  28P01: password "
        "authentication failed for user \"cdc\"\nLOCATION:  auth_failed, auth.c:336\n",
        {});
    EXPECT_EQ(found.sqlstate, "28P01");
    EXPECT_FALSE(found.retriable);
    EXPECT_EQ(found.text,
              "connection to server at \"127.0.0.1\", port 5432 failed: FATAL:  password "
              "authentication failed for user \"cdc\"");
}

TEST(failure, a_refused_connection_may_heal) {
    const auto found = failure_of("connection to server failed: Connection refused\n", {});
    EXPECT_TRUE(found.sqlstate.empty());
    EXPECT_TRUE(found.retriable);
}

TEST(failure, what_libpq_refuses_does_not_heal) {
    EXPECT_FALSE(failure_of("fe_sendauth: no password supplied", {}).retriable);
    EXPECT_FALSE(failure_of("server does not support SSL, but SSL was required", {}).retriable);
}

TEST(failure, classes_heal_or_stay) {
    EXPECT_TRUE(heals("57P01"));
    EXPECT_TRUE(heals("55006"));
    EXPECT_TRUE(heals("53300"));
    EXPECT_TRUE(heals("40001"));
    EXPECT_TRUE(heals("25006"));
    EXPECT_TRUE(heals("08006"));
    EXPECT_FALSE(heals("08P01"));
    EXPECT_FALSE(heals("53400"));
    EXPECT_FALSE(heals("42501"));
    EXPECT_FALSE(heals("42P01"));
    EXPECT_FALSE(heals("57P04"));
}

TEST(failure, secrets_are_replaced_and_lines_joined) {
    const std::string secrets[] = {"geheim"};
    EXPECT_EQ(one_line("a geheim\nb geheim", secrets), "a *** b ***");
    EXPECT_EQ(one_line("unexpectedly\n\tThis probably\n", {}), "unexpectedly This probably");
}

}  // namespace
}  // namespace weir::connectors::postgres
