// Goal: a delete counts as lost only if its one half is dropped and the other is missing.
// Method: sequences of records.
#include "connect/worker/core/delete_pairs.hpp"

#include <gtest/gtest.h>

namespace weir::connect::worker::core {
namespace {

using enum record_kind;

TEST(delete_pairs, a_whole_pair_is_no_loss_even_with_another_partition_between) {
    delete_pairs pairs;
    (void)pairs.add({"t", 0}, {.kind = delete_event, .is_dropped = true});
    EXPECT_FALSE(pairs.add({"t", 1}, {}).lacks_tombstone);
    const auto found = pairs.add({"t", 0}, {.kind = tombstone, .is_dropped = true});
    EXPECT_FALSE(found.lacks_event || found.lacks_tombstone);
    EXPECT_TRUE(pairs.is_idle());
}

TEST(delete_pairs, a_lone_half_is_a_loss_if_it_is_dropped) {
    for (const bool is_dropped : {false, true}) {
        delete_pairs pairs;
        const delete_pairs::record event{delete_event, is_dropped, 7};
        EXPECT_EQ(pairs.add({"t", 0}, {tombstone, is_dropped}).lacks_event, is_dropped);
        (void)pairs.add({"t", 0}, event);
        EXPECT_EQ(pairs.add({"t", 0}, event).lacks_tombstone, is_dropped);
        EXPECT_FALSE(pairs.end_at({"t", 0}, 7));
        EXPECT_EQ(pairs.end_at({"t", 0}, 8), is_dropped);
        EXPECT_TRUE(pairs.is_idle());
    }
}

}  // namespace
}  // namespace weir::connect::worker::core
