// Goal: each loss of a topic with state is reported, also after a restart, and nothing else is.
// Method: sequences of facts go into the pure ledger.
#include "connect/stores/own_topic_ledger.hpp"

#include <gtest/gtest.h>

namespace weir::connect::stores {
namespace {

using presence = kafka::topic_facts::presence;

class own_topics : public testing::Test {
  protected:
    // Each call is a second later than the one before.
    std::string review(const kafka::topic_facts& facts, const std::string& cluster = "c") {
        std::string text;
        for (const auto& each : ledger_.review(cluster, {{"t", content_, facts}}, now_ms_ += 1000))
            text += each;
        return text;
    }
    std::string present(std::uint32_t id, std::int64_t first_offset = 0) {
        return review({.state = presence::present, .id = id, .first_offset = first_offset});
    }
    std::string missing() { return review({.state = presence::missing}); }
    void restart() {
        const auto text = ledger_.save();
        ledger_ = own_topic_ledger("b:1");
        EXPECT_TRUE(ledger_.load(text));
    }

    own_topic_ledger ledger_{"b:1"};
    topic_content content_ = topic_content::positions;
    std::int64_t now_ms_ = 1'000'000;
};

TEST_F(own_topics, a_new_id_is_a_deletion_that_is_shown_for_an_hour_across_restarts) {
    EXPECT_EQ(present(1), "");
    EXPECT_TRUE(present(2).contains("t was deleted: the positions"));
    restart();
    EXPECT_TRUE(present(2).contains("t was deleted"));
    now_ms_ += 3'600'000;
    EXPECT_EQ(present(2), "");
}

TEST_F(own_topics, lost_positions_are_shown_until_the_restart_that_repeats_the_input) {
    EXPECT_EQ(present(1), "");
    EXPECT_TRUE(present(2).contains("t was deleted"));
    now_ms_ += 86'400'000;
    EXPECT_TRUE(present(2).contains("t was deleted"));
    restart();
    EXPECT_TRUE(present(2).contains("t was deleted"));
    now_ms_ += 3'600'000;
    EXPECT_EQ(present(2), "");
}

TEST_F(own_topics, a_topic_counts_as_deleted_only_if_it_existed_and_stays_missing) {
    for (int second = 0; second < 4; ++second)
        EXPECT_EQ(missing(), "");
    EXPECT_EQ(present(1), "");
    EXPECT_EQ(missing(), "");
    EXPECT_EQ(present(1), "");
    EXPECT_EQ(missing(), "");
    EXPECT_EQ(missing(), "");
    EXPECT_TRUE(missing().contains("t was deleted"));
}

TEST_F(own_topics, only_a_first_offset_that_rises_is_a_truncation) {
    for (const auto first_offset : {-1, 5, -1, 3, 5})
        EXPECT_EQ(present(1, first_offset), "");
    EXPECT_TRUE(present(1, 6).contains("t was truncated"));
}

TEST_F(own_topics, the_deletion_of_a_followed_topic_is_reported_only_after_a_restart) {
    content_ = topic_content::schemas;
    EXPECT_EQ(present(1), "");
    EXPECT_EQ(present(2), "");
    restart();
    EXPECT_TRUE(present(3).contains("t was deleted"));
}

TEST_F(own_topics, another_cluster_and_a_removed_component_are_no_loss) {
    EXPECT_EQ(present(1), "");
    EXPECT_EQ(review({.state = presence::present, .id = 2}, "other"), "");
    EXPECT_EQ(present(3), "");
    for (int second = 0; second < 31; ++second)
        EXPECT_TRUE(ledger_.review("c", {}, now_ms_ += 1000).empty());
    EXPECT_EQ(present(4), "");
}

}  // namespace
}  // namespace weir::connect::stores
