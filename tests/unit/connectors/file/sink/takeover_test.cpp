// Goal: a task takes the files over from a frozen one, and no record is lost or written twice,
// wherever the frozen task was and whenever it wakes up.
// Method: two tasks on a disk in memory; the second runs in the middle of a call of the first.
#include <gtest/gtest.h>

#include "tests/unit/connectors/file/sink/records.hpp"

namespace weir::connectors::file::sink::test {
namespace {

class takeover : public testing::Test {
  protected:
    std::unique_ptr<file_sink> make_task() {
        return std::make_unique<file_sink>(sdk::host(), options_for("out/{partition}-{offset}"),
                                           make_crash_disk(*medium_), [this] { return now_ms_; });
    }
    static std::string line(std::int64_t offset) { return std::to_string(offset); }
    static bool write(file_sink& task, std::int64_t from, std::int64_t until) {
        for (auto offset = from; offset < until; ++offset) {
            const sample one{.offset = offset, .timestamp_ms = offset, .json = line(offset)};
            const auto record = one.record();
            if (!put(task, {&record, 1}).outcome.is_ok()) return false;
        }
        return true;
    }
    // Tries once a second, and returns how long it took.
    int await_partition(file_sink& task) {
        int seconds = 0;
        for (; seconds < 60 && !open(task, "t", 0, 0).is_ok(); ++seconds)
            now_ms_ += 1000;
        return seconds;
    }
    // The names sort by offset, as long as there are fewer than ten records.
    std::string output() const {
        std::string all;
        for (const auto& name : visible(*medium_))
            all += medium_->names.at(name)->data;
        return all;
    }

    std::unique_ptr<crash_medium> medium_ = std::make_unique<crash_medium>(1);
    std::int64_t now_ms_ = 0;
};

TEST_F(takeover, does_not_happen_while_the_holder_is_alive) {
    const auto holder = make_task();
    const auto next = make_task();
    ASSERT_TRUE(open(*holder, "t", 0, 0).is_ok());
    for (int second = 0; second < 600; ++second, now_ms_ += 1000) {
        ASSERT_TRUE(put(*holder, {}).outcome.is_ok());
        ASSERT_EQ(open(*next, "t", 0, 0).status, WEIR_RETRY);
    }
    EXPECT_EQ(await_partition(*next), 4);
}

TEST_F(takeover, restarts_a_holder_that_was_only_paused) {
    const auto paused = make_task();
    ASSERT_TRUE(open(*paused, "t", 0, 0).is_ok() && write(*paused, 0, 2));
    ASSERT_EQ(await_partition(*make_task()), 5);
    EXPECT_EQ(paused->flush().status, WEIR_RESTART);
    EXPECT_EQ(output(), "");
}

TEST_F(takeover, does_not_happen_to_an_earlier_release) {
    const auto disk = make_crash_disk(*medium_);
    const auto lock = disk->open("out/.weir/test/0.lock", {.exclusive = true});
    EXPECT_EQ(await_partition(*make_task()), 60);
}

TEST_F(takeover, writes_each_record_once_wherever_the_holder_freezes) {
    const weir_partition partition = {sdk::text("t"), 0, 0, -1};
    int takeovers = 0;
    for (int freezes_at = 0;; ++freezes_at) {
        medium_ = std::make_unique<crash_medium>(1);
        auto frozen = make_task();
        auto next = make_task();
        int calls = 0;
        bool has_next = false;
        medium_->before_call = [&] {
            if (calls++ != freezes_at) return;
            has_next = await_partition(*next) < 60 && write(*next, 0, 3);
        };
        if (open(*frozen, "t", 0, 0).is_ok() && write(*frozen, 0, 2) && frozen->flush().is_ok() &&
            write(*frozen, 2, 5)) {
            (void)frozen->flush();
        }
        (void)frozen->close({&partition, 1});
        if (calls <= freezes_at) break;
        if (!has_next) continue;  // it froze before it had written its token
        takeovers += medium_->names.contains("out/.weir/test/0.taken") ? 1 : 0;
        ASSERT_TRUE(write(*next, 3, 7) && next->flush().is_ok()) << freezes_at;
        ASSERT_TRUE(write(*next, 7, 8));
        next = make_task();
        ASSERT_EQ(await_partition(*next), 0) << freezes_at;
        ASSERT_TRUE(write(*next, 0, 9) && next->flush().is_ok()) << freezes_at;
        EXPECT_EQ(output(), "0\n1\n2\n3\n4\n5\n6\n7\n8\n") << freezes_at;
    }
    EXPECT_GT(takeovers, 15);
}

TEST_F(takeover, the_longest_hidden_name_is_valid) {
    EXPECT_EQ(in_progress_name("a/b", "0123456789"), "a/.b.0123456789.inprogress");
    EXPECT_EQ(in_progress_name(std::string(243, 'x'), "0123456789").size(), 255U);
    EXPECT_EQ(in_progress_name(std::string(232, 'x'), "0123456789").size(), 255U);
}

}  // namespace
}  // namespace weir::connectors::file::sink::test
