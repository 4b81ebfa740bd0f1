// Goal: every load but a writer's first counts as a repetition.
// Method: sequences of snapshot markers, with a restart after each row. "header" stands for the
// first row of a back-fill.
#include "connectors/postgres/sink/keyless_loads.hpp"

#include <gtest/gtest.h>

#include <utility>

namespace weir::connectors::postgres {
namespace {

class keyless_table : public testing::Test {
  protected:
    bool repeats(const std::vector<std::string_view>& markers, const std::string& writer = "a") {
        bool out = false;
        for (const auto each : markers) {
            out |= loads.add({writer, each == "header" ? "incremental" : each, each == "header",
                              std::exchange(has_rows, true)});
            loads = keyless_loads::from_json(loads.json());
        }
        return out;
    }

    keyless_loads loads;
    bool has_rows = false;
};

TEST_F(keyless_table, a_second_snapshot_repeats_even_a_single_row) {
    EXPECT_FALSE(repeats({"first", "true", "last_in_data_collection", "true", ""}));
    EXPECT_TRUE(repeats({"last"}));
}

TEST_F(keyless_table, a_snapshot_that_starts_over_repeats_rows) {
    EXPECT_FALSE(repeats({"first", "true"}));
    EXPECT_TRUE(repeats({"first"}));
}

TEST_F(keyless_table, only_a_second_back_fill_repeats_rows) {
    EXPECT_FALSE(repeats({"header", "incremental"}));
    EXPECT_TRUE(repeats({"header"}));
}

TEST_F(keyless_table, a_back_fill_may_repeat_a_concurrent_change) {
    EXPECT_FALSE(repeats({"header", ""}));
    EXPECT_TRUE(repeats({"incremental"}));
}

TEST_F(keyless_table, a_load_repeats_the_rows_of_an_earlier_release) {
    has_rows = true;
    EXPECT_TRUE(repeats({"header"}));
}

TEST_F(keyless_table, the_load_of_an_earlier_release_may_continue) {
    has_rows = true;
    EXPECT_FALSE(repeats({"true", "last"}));
}

TEST_F(keyless_table, a_snapshot_that_begins_with_a_key_repeats_only_null_keys) {
    EXPECT_FALSE(loads.add({.writer = "a", .marker = "first", .has_key = true}));
    has_rows = true;
    EXPECT_FALSE(repeats({"true"}));
    EXPECT_FALSE(
        loads.add({.writer = "a", .marker = "first", .follows_rows = true, .has_key = true}));
    EXPECT_TRUE(repeats({"true"}));
}

TEST_F(keyless_table, each_writer_has_its_own_first_load) {
    EXPECT_FALSE(repeats({""}));
    EXPECT_FALSE(repeats({"first", "last"}, "b"));
    EXPECT_TRUE(repeats({"incremental"}));
}

}  // namespace
}  // namespace weir::connectors::postgres
