// Goal: the host learns which truncate events erase the rows of other tables. Method: batches of
// truncates and rows, for a topic with the tables a and b.
#include "connect/cdc/events/written_truncates.hpp"

#include <gtest/gtest.h>

#include "connect/sdk/outcome.hpp"

namespace weir::connect::cdc {
namespace {

class truncate_batch {
  public:
    void add_row(std::string_view topic) {
        ++rows_;
        records_.push_back({.topic = sdk::text(topic)});
    }

    void add_truncate(table_label table) {
        truncates_.add({.topic = "all", .table = std::move(table), .run = rows_}, records_);
        records_.push_back({.topic = sdk::text("all")});
    }

    // For each truncate, whether it has spared a table.
    std::vector<bool> spares() const {
        const topic_tables tables = {{"all", {{"shop.a", 1}, {"shop.b", 2}}}};
        std::vector<bool> out;
        for (const auto& each : describe_truncates(truncates_.all(), tables))
            out.push_back(each["spares"].is_true());
        return out;
    }

  private:
    truncate_list truncates_;
    std::vector<weir_record> records_;
    std::int64_t rows_ = 0;
};

TEST(written_truncates, a_row_of_another_topic_does_not_separate_them) {
    truncate_batch batch;
    batch.add_truncate({"shop.a", 1});
    EXPECT_EQ(batch.spares(), std::vector{true});
    batch.add_row("other");
    batch.add_truncate({"shop.b", 2});
    EXPECT_EQ(batch.spares(), (std::vector{false, false}));
}

TEST(written_truncates, a_row_of_their_topic_separates_them) {
    truncate_batch batch;
    batch.add_truncate({"shop.a", 1});
    batch.add_row("all");
    batch.add_truncate({"shop.b", 2});
    EXPECT_EQ(batch.spares(), (std::vector{true, true}));
}

TEST(written_truncates, a_table_is_recognized_after_a_rename_or_a_replacement) {
    truncate_batch batch;
    batch.add_truncate({"shop.former", 1});
    batch.add_truncate({"shop.b", 9});
    EXPECT_EQ(batch.spares(), (std::vector{false, false}));
}

}  // namespace
}  // namespace weir::connect::cdc
