// Goal: the durable store behaves like memory_store.
// Method: seeded operations, commits and crashes run on both.
#include <sys/resource.h>

#include <array>
#include <csignal>

#include "base/text/ascii.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "tests/support/tier.hpp"
#include "tests/unit/connect/worker/state/store_fixture.hpp"

namespace weir::connect::state {
namespace {

using durable = store_fixture;

// Few letters, and lengths around the ends of chunks, so that keys are prefixes of each other.
std::string random_key(base::prng& random) {
    constexpr std::array<std::size_t, 8> fillers{0, 0, 0, 0, 100, 476, 957, 1500};
    std::string key;
    const auto add_letters = [&](std::uint64_t count) {
        while (count-- > 0)
            key += "\0a\xff"[random.below(3)];
    };
    add_letters(random.below(3));
    key.append(fillers.at(random.below(fillers.size())), 'a');
    add_letters(random.below(5));
    return key;
}

std::string random_value(base::prng& random) {
    constexpr std::array<std::size_t, 10> sizes{0, 0, 8, 8, 8, 300, 2020, 3999, 4007, 11999};
    std::string value(sizes.at(random.below(sizes.size())) + random.below(3), 'v');
    if (!value.empty()) value[random.below(value.size())] = 'w';
    return value;
}

void run_operation(store_fixture& test, base::prng& random) {
    const auto key = random_key(random);
    const auto choice = random.below(100);
    if (random.below(2) == 0) ASSERT_EQ(test.store->get(key), test.model.get(key));
    if (choice < 60) return test.put(key, random_value(random));
    if (choice < 85) return test.erase(key);
    ASSERT_TRUE(test.scans_alike(key, random.below(8)));
    for (auto count = choice == 99 ? random.below(60) : 0; count > 0; --count) {
        if (const auto found = test.store->seek(key)) test.erase(std::string(found->key));
    }
}

TEST_F(durable, equals_the_model_and_keeps_its_file_through_crashes) {
    fill(1, "x");
    commit();
    for (std::uint64_t seed = 0; seed < test::by_tier(40U, 400U); ++seed) {
        SCOPED_TRACE(seed);
        base::prng random(seed);
        options.memory_bytes = std::size_t{16'384} << random.below(10);
        reopen();
        ASSERT_GT(topic.read_from, 0) << "the file was rebuilt";
        if (seed % 10 == 9) {
            topic.compact();
            std::filesystem::remove(path());
            reopen();
        }
        ASSERT_TRUE(equals_model());
        for (int step = 0; step < 500; ++step) {
            ASSERT_NO_FATAL_FAILURE(run_operation(*this, random));
            if (random.below(200) == 0) commit();
        }
        if (seed % 4 == 0) commit();
        if (seed % 4 == 1) commit_in_kafka();
        if (seed % 4 == 2) ASSERT_TRUE(store->send_changes());
        if (seed % 3 == 0) ASSERT_TRUE(equals_model());
    }
    reopen();
    while (const auto found = store->seek(""))
        erase(std::string(found->key));
    commit();
    topic.compact();
    EXPECT_EQ(topic.records.size(), 1U) << "links or pieces remain";
}

TEST_F(durable, sends_only_net_changes) {
    for (const std::size_t size : {4U, 20'000U}) {
        const std::string kept(size, 'k');
        const std::string passing(size, 'p');
        put(kept, kept);
        commit();
        const auto end = topic.offsets.end;
        erase(kept);
        put(passing, passing);
        EXPECT_TRUE(store->has_changes());
        EXPECT_TRUE(equals_model());
        erase(passing);
        put(kept, kept);
        EXPECT_FALSE(store->has_changes());
        commit();
        EXPECT_EQ(topic.offsets.end, end);
    }
}

TEST_F(durable, stores_huge_entries_as_small_records) {
    put(std::string(1'200'000, 'k'), std::string(3'000'000, 'v'));
    commit();
    for (const auto& each : topic.records)
        ASSERT_LT(each.key.size() + each.value.value_or("").size(), 5000U);
    const auto data_dir = std::exchange(options.data_dir, "");  // a temporary file
    reopen();
    options.data_dir = data_dir;
    EXPECT_TRUE(equals_model());
}

TEST_F(durable, stores_a_common_prefix_once) {
    const auto count = test::by_tier(2000U, 100'000U);
    for (unsigned index = 0; index < count; ++index)
        put(std::string(1000, 'p') + std::to_string(index), "");
    commit();
    EXPECT_EQ(topic.records.size(), count + 3);
    EXPECT_TRUE(equals_model());
}

TEST_F(durable, fails_when_it_grows_beyond_the_limit) {
    fill(10, "1234567");
    commit();
    options.bytes_max = 50;
    reopen();
    erase("aa0");
    put("aa1", "7654321");
    commit();
    put("aa1", "12345678");
    erase("aa2");
    EXPECT_TRUE(has_failed_with(store_errc::too_large));
    EXPECT_EQ(store->usage().at(0x6161).bytes, 91);
    reopen();
    EXPECT_TRUE(equals_model());
}

TEST_F(durable, sends_a_large_transaction_early_and_notices_a_failure) {
    options.memory_bytes = 16'384;
    options.send = [](auto, auto) { return false; };
    reopen();
    fill(1000, "x");
    EXPECT_TRUE(has_failed_with(store_errc::send_failed));
}

TEST_F(durable, stops_within_operations_and_restores) {
    fill(5000, "x");
    commit();
    options.is_stopping = [] { return true; };
    reopen();
    fill(5000, "y");
    EXPECT_TRUE(has_failed_with(store_errc::stopped));
    std::filesystem::remove(path());
    const auto opened = try_open();
    EXPECT_TRUE(!opened && opened.error().kind == store_errc::stopped);
}

TEST_F(durable, loses_nothing_when_the_file_cannot_grow) {
    fill(1000, std::string(2000, 'x'));
    rlimit usual{};
    ::getrlimit(RLIMIT_FSIZE, &usual);
    const rlimit small{100'000, usual.rlim_max};
    (void)std::signal(SIGXFSZ, SIG_IGN);
    ::setrlimit(RLIMIT_FSIZE, &small);
    commit();
    ::setrlimit(RLIMIT_FSIZE, &usual);
    EXPECT_TRUE(has_failed_with(store_errc::disk));
    reopen();
    EXPECT_TRUE(equals_model());
}

TEST_F(durable, accepts_any_group) {
    EXPECT_EQ(state_topic_name("a.b_c-1"), "weir-state.a.b_c-1");
    EXPECT_NE(state_topic_name("a/b"), state_topic_name("a b"));
    for (const auto& group : std::vector<std::string>{"..", ".", "../ü", std::string(239, 'g')}) {
        options.group = group;
        reopen();
        EXPECT_TRUE(pipeline::is_topic_name(state_topic_name(group)));
        EXPECT_FALSE(state_directory("d", group).contains('.'));
    }
}

// The expected bytes were computed from FORMAT.md by a separate program.
TEST_F(durable, writes_the_specified_bytes) {
    put("abc", "v");
    commit();
    EXPECT_EQ(base::to_hex(topic.records.at(0).key), "01616263");
    EXPECT_EQ(base::to_hex(topic.records.at(1).value.value_or("")),
              "0001e093512f34bd56ac616200000000000000010000000000000004");
    EXPECT_EQ(base::to_hex(id_of("abc")), "cf4ab791c62b8d2b2109c90275287816");
}

}  // namespace
}  // namespace weir::connect::state
