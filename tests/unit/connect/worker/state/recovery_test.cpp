// Goal: a wrong file is rebuilt and a wrong topic is refused.
// Method: each test spoils one of them and opens the store.
#include <fstream>

#include "connect/worker/state/peek.hpp"
#include "tests/support/tier.hpp"
#include "tests/unit/connect/worker/state/store_fixture.hpp"

namespace weir::connect::state {
namespace {

class recovery : public store_fixture {
  public:
    // The file gets branches, overflow pages and free pages.
    void SetUp() override {
        store_fixture::SetUp();
        for (const char letter : {'x', 'y', 'z'}) {
            fill(200, std::string(20, letter));
            put("large", std::string(3000, letter));
            commit();
            reopen();
        }
    }
    std::string file_bytes() const {
        std::string bytes(std::filesystem::file_size(path()), '\0');
        std::ifstream(path()).read(bytes.data(), std::ssize(bytes));
        return bytes;
    }
    void reopen_with(const std::string& bytes) {
        store.reset();
        std::filesystem::remove(path());
        std::ofstream(path()) << bytes;
        reopen();
    }
    void expect_refusal(std::string_view reason) {
        const auto opened = try_open();
        ASSERT_FALSE(opened);
        EXPECT_EQ(opened.error().kind, store_errc::refused);
        EXPECT_TRUE(opened.error().text.contains("weir-state.g"));
        EXPECT_TRUE(opened.error().text.contains(reason)) << opened.error().text;
    }
};

void damage(std::string& bytes, base::prng& random) {
    constexpr std::size_t page = 4096;
    const auto start = random.below(bytes.size() / page) * page;
    const auto flip = [&](std::size_t at) {
        bytes[at] = static_cast<char>(bytes[at] ^ (1 << random.below(8)));
    };
    switch (random.below(8)) {
        case 0:
            return bytes.resize(random.below(bytes.size()));
        case 1:
            return flip(start + random.below(page));
        case 2:
            return flip(start + random.below(24));
        case 3:
            return flip(start + page - 1 - random.below(160));
        case 4:
            return flip(random.below(2) * page + random.below(152));
        case 5:
            bytes.replace(start, page, page, '\0');
            return;
        case 6:
            bytes.replace(start, page, bytes.substr(bytes.size() - page));
            return;
        default:
            for (auto at = start; at < bytes.size(); ++at)
                flip(at);
    }
}

TEST_F(recovery, survives_any_damage_to_the_file) {
    const auto intact = file_bytes();
    options.memory_bytes = 32'768;
    for (std::uint64_t seed = 0; seed < test::by_tier(150U, 2000U); ++seed) {
        base::prng random(seed);
        auto bytes = intact;
        damage(bytes, random);
        reopen_with(bytes);
        ASSERT_TRUE(equals_model()) << seed;
        fill(300, "uses the free pages");
        ASSERT_TRUE(equals_model()) << seed;
    }
}

TEST_F(recovery, reads_only_the_last_commit_after_a_clean_stop) {
    for (const auto* value : {"1", "2", "3"}) {
        fill(5, value);
        commit();
    }
    reopen();
    EXPECT_EQ(topic.read_from, topic.records.back().offset);
}

TEST_F(recovery, rebuilds_a_file_that_missed_a_removed_tombstone) {
    const auto stale = file_bytes();
    erase("aa7");
    commit();
    topic.compact();
    reopen_with(stale);
    EXPECT_TRUE(equals_model());
}

TEST_F(recovery, rebuilds_the_file_of_a_recreated_topic_of_any_length) {
    const auto stale = file_bytes();
    const auto same = static_cast<int>(topic.offsets.end) - 2;
    for (const int count : {0, 5, same, same * 2}) {
        topic = {};
        committed = data::memory_store();
        reopen();
        fill(count, "other");
        commit();
        reopen_with(stale);
        EXPECT_TRUE(equals_model()) << count;
    }
}

TEST_F(recovery, refuses_a_topic_only_if_it_lost_current_records) {
    topic.compact();
    topic.offsets.begin = topic.records.front().offset;
    reopen();
    EXPECT_TRUE(equals_model());
    ++topic.offsets.begin;
    expect_refusal("lost records");
    topic.offsets.begin = topic.offsets.end;
    expect_refusal("lost records");
}

TEST_F(recovery, refuses_an_unknown_version) {
    topic.send(commit_key, std::string("\0\7", 2));
    topic.end_transaction(true);
    expect_refusal("7");
}

TEST_F(recovery, skips_a_foreign_record_but_refuses_a_foreign_topic) {
    topic.send("hello", "world");
    topic.end_transaction(true);
    reopen();
    EXPECT_TRUE(equals_model());
    topic = {};
    topic.send("hello", "world");
    topic.end_transaction(true);
    expect_refusal("another program");
}

TEST_F(recovery, a_peek_sees_long_values_as_of_the_last_commit) {
    const std::string value = std::string(9000, 'a') + 'b';
    for (const auto& each : {std::string(20000, 'c'), value}) {
        store->put("kk1", each);
        commit();
    }
    store->put("kk1", "uncommitted");
    ASSERT_TRUE(store->send_changes());
    topic.records.pop_back();
    constexpr std::string_view keys[] = {"kk1", "kk2"};
    const auto peeked = peek_entries(topic, "topic", {keys}).value();
    EXPECT_EQ(peeked.entries, (std::map<std::string, std::string>{{"kk1", value}}));
    EXPECT_EQ(peeked.usage.at('k' << 8 | 'k').keys, 1);
}

TEST_F(recovery, is_not_disturbed_by_a_lingering_run) {
    auto lingering = std::move(store);
    reopen();
    lingering->put("aa1", "fenced");
    EXPECT_TRUE(lingering->send_changes());
    topic.end_transaction(false);
    lingering->on_committed();
    lingering.reset();
    EXPECT_TRUE(equals_model());
    reopen();
    EXPECT_GT(topic.read_from, 0);
    EXPECT_TRUE(equals_model());
}

}  // namespace
}  // namespace weir::connect::state
