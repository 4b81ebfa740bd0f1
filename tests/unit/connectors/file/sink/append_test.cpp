// Goal: without {offset} rows are appended, durable before they are committed, and a torn row is
// cut off. Method: the task with a disk in memory.
#include <gtest/gtest.h>

#include "tests/unit/connectors/file/sink/records.hpp"

namespace weir::connectors::file::sink::test {
namespace {

class appended : public testing::Test {
  protected:
    void start(sink_options options) {
        task_.reset();
        task_ = std::make_unique<file_sink>(sdk::host(), std::move(options),
                                            make_crash_disk(medium_), [] { return 0L; });
        ASSERT_TRUE(open(*task_, "t", 0, 0).is_ok());
    }
    sdk::outcome take(std::int64_t offset, std::string json) {
        const sample made = {.offset = offset, .json = std::move(json)};
        const auto record = made.record();
        return put(*task_, {&record, 1}).outcome;
    }

    crash_medium medium_{1};
    std::unique_ptr<file_sink> task_;
};

TEST_F(appended, rows_are_synced_before_their_offsets_are_committed) {
    start(options_for("out.jsonl"));
    EXPECT_TRUE(take(0, "1").is_ok());
    EXPECT_EQ(committable(*task_, "t", 0, 1), 1);
    EXPECT_EQ(medium_.names.at("./out.jsonl")->synced, "1\n");
    const auto syncs = medium_.syncs;
    EXPECT_EQ(committable(*task_, "t", 0, 1), 1);
    EXPECT_EQ(medium_.syncs, syncs) << "nothing came meanwhile";
    start(options_for("out.jsonl"));
    EXPECT_TRUE(take(0, "2").is_ok());
    EXPECT_TRUE(task_->flush().is_ok());
    EXPECT_EQ(medium_.names.at("./out.jsonl")->data, "1\n2\n");
}

TEST_F(appended, a_torn_row_is_cut_off) {
    auto options = options_for("out.csv");
    options.rows.format = row_format::csv;
    options.rows.columns = {"a"};
    start(options);
    EXPECT_TRUE(take(0, R"({"a":"x\ny"})").is_ok());
    EXPECT_TRUE(task_->flush().is_ok());
    auto& data = medium_.names.at("./out.csv")->data;
    EXPECT_EQ(data, "a\r\n\"x\ny\"\r\n");
    data += "\"torn\n";
    start(options);
    EXPECT_TRUE(take(1, R"({"a":2})").is_ok());
    EXPECT_TRUE(task_->flush().is_ok());
    EXPECT_EQ(data, "a\r\n\"x\ny\"\r\n2\r\n") << "and no second header";
}

sink_options csv_with(std::vector<std::string> columns, bool has_header = true) {
    auto options = options_for("out.csv");
    options.rows.format = row_format::csv;
    options.rows.columns = std::move(columns);
    options.rows.header = has_header;
    return options;
}

TEST_F(appended, a_renamed_column_waits_until_the_header_is_corrected) {
    start(csv_with({"id", "name"}));
    EXPECT_TRUE(take(0, R"({"id":1,"name":"x"})").is_ok());
    EXPECT_TRUE(task_->flush().is_ok());
    start(csv_with({"id", "city"}));
    EXPECT_EQ(take(1, R"({"id":2,"city":"y"})").status, WEIR_RETRY);
    auto& data = medium_.names.at("./out.csv")->data;
    EXPECT_EQ(data, "id,name\r\n1,x\r\n");
    data.replace(3, 4, "city");
    EXPECT_TRUE(take(1, R"({"id":2,"city":"y"})").is_ok());
    EXPECT_TRUE(task_->flush().is_ok());
    EXPECT_EQ(data, "id,city\r\n1,x\r\n2,y\r\n");
}

TEST_F(appended, reordered_columns_without_a_header_wait_for_a_new_file) {
    const std::string row = R"({"a":1,"b":2,"c":3})";
    for (const auto* second : {"b", "c"}) {
        start(csv_with({"a", second}, false));
        EXPECT_TRUE(take(0, row).is_ok()) << "a column may be renamed in its place";
        EXPECT_TRUE(task_->flush().is_ok());
    }
    start(csv_with({"c", "a"}, false));
    EXPECT_EQ(take(1, row).status, WEIR_RETRY);
    medium_.names.erase("./out.csv");
    EXPECT_TRUE(take(1, row).is_ok());
    EXPECT_TRUE(task_->flush().is_ok());
    EXPECT_EQ(medium_.names.at("./out.csv")->data, "3,1\r\n");
}

TEST_F(appended, the_users_own_title_and_header_fit_after_each_restart) {
    auto& at = medium_.names["./out.csv"];
    at = std::make_shared<node>();
    at->data = "Orders of 2026\n\nId,Name\n";
    for (int run = 0; run < 2; ++run) {
        start(csv_with({"id", "name"}));
        EXPECT_TRUE(take(run, R"({"id":1,"name":"x"})").is_ok());
        EXPECT_TRUE(task_->flush().is_ok());
    }
    EXPECT_TRUE(medium_.names.at("./out.csv")->data.ends_with("Id,Name\n1,x\r\n1,x\r\n"));
}

TEST_F(appended, a_long_torn_row_is_found_from_behind) {
    auto& at = medium_.names["./out.jsonl"];
    at = std::make_shared<node>();
    at->data = "first\n" + std::string(5'000'000, 'x');
    start(options_for("out.jsonl"));
    EXPECT_TRUE(take(0, "1").is_ok());
    EXPECT_TRUE(task_->flush().is_ok());
    EXPECT_EQ(medium_.names.at("./out.jsonl")->data, "first\n1\n");
}

TEST_F(appended, a_file_has_one_task_at_a_time) {
    start(options_for("out.jsonl"));
    EXPECT_TRUE(take(0, "1").is_ok());
    file_sink other(sdk::host(), options_for("out.jsonl"), make_crash_disk(medium_),
                    [] { return 0L; });
    const sample made = {.json = "2"};
    const auto record = made.record();
    const auto refused = put(other, {&record, 1}).outcome;
    EXPECT_EQ(refused.status, WEIR_RETRY);
    EXPECT_NE(refused.reason.find("only a path with {offset} is taken over"), std::string::npos);
}

// The host asks for offsets even after an error, and by then the disk may work again.
TEST_F(appended, nothing_is_committed_after_a_failed_write_or_sync) {
    const weir_partition partition = {sdk::text("t"), 0, 0, -1};
    for (const std::uint64_t failing_call : {1U, 2U}) {
        start(options_for("out.jsonl"));
        EXPECT_TRUE(take(0, "1").is_ok());
        medium_.calls_left = failing_call;
        EXPECT_EQ(task_->close({&partition, 1}).status, WEIR_FATAL);
        medium_.calls_left = UINT64_MAX;
        weir_partition other = {sdk::text("t"), 1, 0, 1};
        EXPECT_EQ(task_->committable({&other, 1}).status, WEIR_FATAL);
    }
}

}  // namespace
}  // namespace weir::connectors::file::sink::test
