// Goal: a file that gathers writes reads as if it did not, gives its file all of them when somebody
// needs them there, and hides no failure. Method: the fault disk, and a model of the content.
#include "broker/io/write_behind.hpp"

#include <gtest/gtest.h>

#include <cerrno>
#include <functional>

#include "base/prng.hpp"
#include "tests/support/fault_disk.hpp"

namespace weir::broker::io {
namespace {

class write_behind : public testing::Test {
  protected:
    write_behind() : file_(gather_writes(*disk_.open("a", open_mode::create))) {}

    disk_result<void> append(const std::string& text) {
        const base::bytes_view pieces[] = {base::as_bytes(text)};
        auto written = file_->write_behind(model_.size(), pieces);
        model_ += text;
        return written;
    }
    std::string read(std::uint64_t position, std::size_t size) const {
        base::bytes into(size);
        const auto count = file_->read_at(position, into);
        return count ? std::string(base::as_text(into).substr(0, *count)) : count.error().message;
    }
    std::string on_disk() const { return std::string(base::as_text(disk_.content_of("a"))); }

    test::fault_disk disk_;
    std::shared_ptr<file> file_;
    std::string model_;
};

TEST_F(write_behind, is_seen_by_readers_and_not_yet_in_the_file) {
    ASSERT_TRUE(append("one").has_value());
    ASSERT_TRUE(file_->write_out().has_value());
    ASSERT_TRUE(append("two").has_value());
    ASSERT_TRUE(append("three").has_value());
    EXPECT_EQ(on_disk(), "one");
    EXPECT_EQ(*file_->size(), model_.size());
    EXPECT_EQ(read(0, 100), "onetwothree");
    EXPECT_EQ(read(1, 4), "netw");
    EXPECT_EQ(read(4, 3), "wot");
    EXPECT_EQ(read(11, 5), "");
}

TEST_F(write_behind, that_is_given_up_is_read_and_never_written) {
    ASSERT_TRUE(append("one").has_value());
    ASSERT_TRUE(file_->write_out().has_value());
    ASSERT_TRUE(append("two").has_value());
    file_->give_up_writing();
    EXPECT_FALSE(file_->write_out().has_value());
    EXPECT_FALSE(file_->sync().has_value());
    EXPECT_FALSE(append("three").has_value());
    EXPECT_EQ(file_->descriptor(), -1);
    EXPECT_EQ(on_disk(), "one");
    EXPECT_EQ(read(0, 6), "onetwo");
}

TEST_F(write_behind, is_written_out_for_whoever_needs_the_file) {
    const std::function<void()> needs[] = {
        [this] { EXPECT_TRUE(file_->write_out().has_value()); },
        [this] { EXPECT_TRUE(file_->sync().has_value()); },
        [this] { (void)file_->descriptor(); },
        [this] { EXPECT_TRUE(file_->truncate(model_.size()).has_value()); },
        [this] { EXPECT_TRUE(file_->write_at(model_.size(), {}).has_value()); },
    };
    for (const auto& need : needs) {
        ASSERT_TRUE(append("more").has_value());
        EXPECT_LT(on_disk().size(), model_.size());
        need();
        EXPECT_EQ(on_disk(), model_);
    }
}

TEST_F(write_behind, reads_as_if_every_write_went_to_the_file) {
    base::prng random(1);
    for (int step = 0; step < 3'000; ++step) {
        const auto size = random.below(random.below(50) == 0 ? 70'000 : 2'000);
        ASSERT_TRUE(append(std::string(size, static_cast<char>('a' + step % 26))).has_value());
        if (random.below(100) == 0) ASSERT_TRUE(file_->write_out().has_value());
        // Memory is bounded, whatever is appended.
        ASSERT_LE(model_.size() - disk_.size_of("a"), std::size_t{64} << 10);
        const auto last = std::min<std::uint64_t>(model_.size(), 100'000);
        const auto from = model_.size() - random.below(last + 1);
        const auto count = random.below(100'000);
        ASSERT_EQ(read(from, count), model_.substr(from, count));
    }
}

TEST_F(write_behind, that_fails_late_is_told_ever_after) {
    ASSERT_TRUE(append("one").has_value());
    disk_.fail_writes(ENOSPC);
    ASSERT_FALSE(file_->write_out().has_value());
    disk_.fail_writes(0);
    EXPECT_EQ(file_->write_out().error().code, ENOSPC);
    EXPECT_FALSE(file_->sync().has_value());
    EXPECT_FALSE(append("two").has_value());
    EXPECT_FALSE(file_->write_at(3, {}).has_value());
    EXPECT_EQ(on_disk(), "");
}

}  // namespace
}  // namespace weir::broker::io
