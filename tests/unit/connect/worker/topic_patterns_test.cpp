// Goal: patterns match what file names would, and nothing internal by accident. Method: the
// subscriptions they become.
#include "connect/worker/topics/topic_patterns.hpp"

#include <gtest/gtest.h>

#include "connect/pipeline/pipeline.hpp"

namespace weir::connect::worker {
namespace {

using topic_names = std::vector<std::string>;

topic_names subscribed(topic_names from) {
    pipeline::component reader;
    reader.from = std::move(from);
    reader.errors.dead_letter_topic = "logs.dlq";
    std::vector<kafka::topic_info> existing;
    for (const auto* name : {"xy", "xyz", "logs.b", "logs.a", "logs_c", "logs.dlq", "weir-cuts",
                             "connect-offsets", "weir-state.g", "__consumer_offsets"})
        existing.push_back({.name = name});
    return subscription_of(reader, existing);
}

TEST(topic_patterns, leave_names_as_they_are) {
    EXPECT_EQ(subscribed({"a.b", "__consumer_offsets"}),
              (topic_names{"__consumer_offsets", "a.b"}));
}

TEST(topic_patterns, become_the_topics_that_they_match) {
    EXPECT_EQ(subscribed({"logs.*", "x?", "xy"}), (topic_names{"logs.a", "logs.b", "xy"}));
    EXPECT_EQ(subscribed({"none.*"}), topic_names());
}

TEST(topic_patterns, do_not_hide_what_is_named) {
    EXPECT_EQ(subscribed({"*", "connect-offsets"}),
              (topic_names{"connect-offsets", "logs.a", "logs.b", "logs_c", "xy", "xyz"}));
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
