// Goal: patterns match what file names would, and nothing internal by accident. Method: the
// subscriptions they become.
#include "connect/worker/topic_patterns.hpp"

#include <gtest/gtest.h>

namespace weir::connect::worker {
namespace {

TEST(topic_patterns, leave_names_as_they_are) {
    const auto made = subscription_of({"a.b", "__consumer_offsets"}, "dlq");
    EXPECT_EQ(made.topics, (std::vector<std::string>{"a.b", "__consumer_offsets"}));
    EXPECT_EQ(made.hidden, "");
}

TEST(topic_patterns, become_regular_expressions_that_hide_internal_topics) {
    const auto made = subscription_of({"logs.*", "x?"}, "sink.dlq");
    EXPECT_EQ(made.topics, (std::vector<std::string>{"^logs\\..*$", "^x.$"}));
    EXPECT_EQ(made.hidden, "^__,^weir-state\\.,^connect-offsets$,^weir-cuts$,^sink\\.dlq$");
}

TEST(topic_patterns, do_not_hide_what_is_named) {
    const auto made = subscription_of({"*", "connect-offsets"}, "");
    EXPECT_EQ(made.hidden, "^__,^weir-state\\.,^weir-cuts$");
}

TEST(topic_patterns, match_hidden_topics_only_by_name) {
    EXPECT_TRUE(is_subscribed("logs.app", {"orders", "logs.*"}, "bad"));
    EXPECT_FALSE(is_subscribed("logs", {"orders", "logs.*"}, "bad"));
    for (const auto* hidden :
         {"bad", "connect-offsets", "weir-cuts", "weir-state.g", "__consumer_offsets"}) {
        EXPECT_FALSE(is_subscribed(hidden, {"*"}, "bad"));
        EXPECT_TRUE(is_subscribed(hidden, {"*", hidden}, "bad"));
    }
}

}  // namespace
}  // namespace weir::connect::worker
