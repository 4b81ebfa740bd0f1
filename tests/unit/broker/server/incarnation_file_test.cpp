// Goal: a process is vouched for exactly while its records cannot have been lost.
// Method: successive objects on one disk stand for successive processes.
#include "broker/server/incarnation_file.hpp"

#include <gtest/gtest.h>

#include "tests/support/fault_disk.hpp"

namespace weir::broker::server {
namespace {

constexpr base::uuid first_process{.high = 1, .low = 1};
constexpr base::uuid second_process{.high = 2, .low = 2};

TEST(incarnation_file, vouches_for_both_outcomes_of_an_unanswered_registration) {
    test::fault_disk disk;
    incarnation_file first(disk, "boot");
    first.add(first_process, false);
    first.mark_synced();
    ASSERT_TRUE(first.store());
    incarnation_file second(disk, "boot");
    EXPECT_FALSE(second.inherit(second_process));
    EXPECT_TRUE(second.inherit(first_process));
    second.add(second_process, false);
    ASSERT_TRUE(second.store());

    EXPECT_TRUE(incarnation_file(disk, "boot").inherit(first_process));
    EXPECT_TRUE(incarnation_file(disk, "boot").inherit(second_process));
    EXPECT_TRUE(incarnation_file(disk, "reboot").inherit(first_process));
    EXPECT_FALSE(incarnation_file(disk, "reboot").inherit(second_process));
    ASSERT_TRUE(second.remove());
    EXPECT_FALSE(incarnation_file(disk, "boot").inherit(first_process));
}

TEST(incarnation_file, does_not_vouch_for_unsynced_records_without_a_boot_id) {
    test::fault_disk disk;
    incarnation_file first(disk, "");
    first.add(first_process, false);
    ASSERT_TRUE(first.store());
    EXPECT_FALSE(incarnation_file(disk, "").inherit(first_process));
}

}  // namespace
}  // namespace weir::broker::server
