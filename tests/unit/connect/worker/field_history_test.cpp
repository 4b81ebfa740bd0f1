// Goal: a renamed hidden field is found, also after a restart, and other changes of a row pass.
// Method: sequences of rows, given as their field names.
#include "connect/worker/core/field_history.hpp"

#include <gtest/gtest.h>

#include <vector>

#include "base/text/lists.hpp"

namespace weir::connect::worker::core {
namespace {

// "OLD>NEW" for a rename.
std::string add(field_history& to, const std::vector<std::string_view>& fields,
                const std::vector<std::string>& hidden = {"email"}, std::uint32_t table = 0) {
    const auto found = to.add({fields, table}, hidden);
    return found ? base::join(found->lost, ",") + ">" + base::join(found->added, ",") : "";
}

TEST(field_history, finds_a_rename_until_the_mask_is_changed) {
    field_history first;
    EXPECT_EQ(add(first, {"id", "name", "email"}), "");
    EXPECT_EQ(add(first, {"id", "mail"}), "email>mail");
    EXPECT_EQ(add(first, {"id", "tier", "mail"}), "email>tier,mail");
    for (const auto& hidden : {std::vector<std::string>{"email", "mail"}, {"mail"}, {"name"}}) {
        field_history restored;
        restored.merge(first.stored());
        EXPECT_EQ(add(restored, {"id", "name", "mail"}), "email>mail");
        EXPECT_EQ(add(restored, {"id", "name", "mail", "tier"}, hidden), "");
    }
}

TEST(field_history, accepts_added_and_dropped_fields) {
    field_history history;
    EXPECT_EQ(add(history, {"id", "name", "email"}), "");
    EXPECT_EQ(add(history, {"id", "name", "email", "tier"}), "");
    EXPECT_EQ(add(history, {"id"}), "");
    EXPECT_EQ(add(history, {"id", "city"}), "");
    EXPECT_EQ(add(history, {"id", "email"}), "");
    EXPECT_EQ(add(history, {"id", "mail"}), "email>mail");
}

TEST(field_history, finds_the_undoing_of_a_rename) {
    field_history history;
    EXPECT_EQ(add(history, {"id", "email"}), "");
    EXPECT_EQ(add(history, {"id", "mail"}, {"mail"}), "");
    EXPECT_EQ(add(history, {"id", "email"}, {"mail"}), "mail>email");
}

TEST(field_history, keeps_the_tables_of_a_topic_apart) {
    field_history history;
    EXPECT_EQ(add(history, {"id", "email"}, {"email"}, 1), "");
    EXPECT_EQ(add(history, {"id", "total"}, {"email"}, 2), "");
    EXPECT_EQ(add(history, {"id", "total"}, {"email"}, 1), "email>total");
}

TEST(field_history, takes_the_latest_form_of_all_partitions) {
    field_history history;
    add(history, {"id", "email"});
    const auto earlier = history.stored();
    add(history, {"id"});
    field_history restored;
    for (const auto& each : {earlier, history.stored(), earlier, std::string("x,0:?"), {}})
        restored.merge(each);
    EXPECT_EQ(add(restored, {"id", "city"}), "");
}

TEST(field_history, stores_the_hidden_fields_of_many_wide_tables_within_the_limit_of_kafka) {
    std::vector<std::string> names = {"email"};
    for (int index = 1; index < 1600; ++index)
        names.push_back("c" + std::to_string(index));
    field_history history;
    for (std::uint32_t table = 0; table < 100; ++table)
        add(history, {names.begin(), names.end()}, {"email"}, table);
    EXPECT_LT(history.stored().size(), 3800);
    field_history restored;
    restored.merge(history.stored());
    EXPECT_EQ(add(restored, {"mail"}, {"email"}, 99), "email>mail");
}

}  // namespace
}  // namespace weir::connect::worker::core
