// Goal: only the partition with a row's newest record counts, and no event is taken for a row.
// Method: changes of one key in the partitions 0 and 1, added in the order of a scan.
#include "connect/worker/core/moved_keys.hpp"

#include <gtest/gtest.h>

namespace weir::connect::worker::core {
namespace {

keyed_change update(std::int32_t partition, std::uint64_t n) {
    return {.key = "k", .partition = partition, .order = {.n = n}};
}

keyed_change insert(std::int32_t partition, std::uint64_t n) {
    return {.key = "k", .partition = partition, .order = {.n = n}, .is_insert = true};
}

std::vector<std::int32_t> outdated_after(std::initializer_list<keyed_change> changes) {
    moved_keys keys;
    for (const auto& each : changes)
        keys.add(each);
    std::vector<std::int32_t> out;
    for (const std::int32_t each : {0, 1}) {
        if (keys.is_outdated("k", each)) out.push_back(each);
    }
    return out;
}

TEST(moved_keys, are_outdated_in_the_partition_with_the_older_records) {
    EXPECT_EQ(outdated_after({insert(0, 1), update(1, 2)}), std::vector{0});
    EXPECT_EQ(outdated_after({update(0, 2), insert(1, 1)}), std::vector{1});
    EXPECT_EQ(outdated_after({insert(0, 0), update(1, 2)}), std::vector{0});
    EXPECT_EQ(outdated_after({insert(0, 1), update(0, 3), update(1, 2)}), std::vector{1});
}

TEST(moved_keys, stay_if_they_are_events_or_have_no_order) {
    EXPECT_TRUE(outdated_after({insert(0, 1), update(0, 2)}).empty());
    EXPECT_TRUE(outdated_after({insert(0, 1), insert(1, 2)}).empty());
    EXPECT_TRUE(outdated_after({update(0, 0), update(1, 0)}).empty());
}

}  // namespace
}  // namespace weir::connect::worker::core
