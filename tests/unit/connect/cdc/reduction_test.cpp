// Goal: the net changes of a batch give the table that its writes give one by one. Method: seeded
// random writes, applied both ways to a table in memory.
#include "connect/cdc/reduction.hpp"

#include <gtest/gtest.h>

#include <map>
#include <set>

#include "base/prng.hpp"

namespace weir::connect::cdc {
namespace {

// A row is one letter for each cell: the key first; '-' is absent, '?' unchanged, '0' the default.
sink_row cells_of(const std::string& letters, data::arena& memory) {
    const auto row = memory.take_array<sink_cell>(letters.size());
    for (std::size_t index = 0; index < row.size(); ++index) {
        row[index] = sink_cell::of(memory.copy(letters.substr(index, 1)));
        if (letters[index] == '-') row[index] = {.is = cell_state::absent};
        if (letters[index] == '?') row[index] = {.is = cell_state::unchanged};
    }
    return row;
}

std::string written_over(sink_row row, std::string stored) {
    for (std::size_t index = 0; index < row.size(); ++index) {
        if (row[index].is_given()) stored[index] = row[index].text()[0];
    }
    return stored;
}

using keyed_rows = std::map<char, std::string>;
std::string stored_row(const keyed_rows& table, sink_row key) {
    const auto found = key.empty() ? table.end() : table.find(key[0].text()[0]);
    return found == table.end() ? "000" : found->second;
}

TEST(reduction, keyed_changes_equal_their_writes) {
    for (std::uint64_t seed = 0; seed < 3000; ++seed) {
        base::prng random(seed);
        const auto pick = [&](std::string_view from) { return from[random.below(from.size())]; };
        data::arena memory;
        const keyed_rows first = {{'a', "aAB"}, {'b', "bCD"}, {'c', "cEF"}};
        auto expected = first;
        std::vector<row_write> writes(1 + random.below(12));
        for (auto& write : writes) {
            const auto key = pick("abcde");
            const auto old = cells_of({key, '-', '-'}, memory);
            const auto stored = stored_row(expected, old);
            const bool exists = expected.erase(key) > 0;
            auto next = pick("abcde");
            if (!exists || expected.contains(next)) next = key;
            const bool deletes = random.below(4) == 0;
            if (deletes || next != key) write.before = old;
            if (deletes) continue;
            write.after = cells_of({next, pick(exists ? "xyz??" : "xyz"), pick("xy--")}, memory);
            expected[next] = written_over(write.after, stored);
        }
        const std::size_t key[] = {0};
        const auto batch = reduce_writes(writes, {key}, memory);
        auto table = first;
        std::set<char> seen;
        for (const auto& each : batch.changes) {
            const auto place = each.place[0].text()[0];
            ASSERT_TRUE(seen.insert(place).second) << seed;
            table.erase(place);
            if (!each.after.empty())
                table[place] = written_over(
                    each.after, stored_row(first, each.is_moved ? each.origin : each.place));
        }
        ASSERT_EQ(table, expected) << seed;
        ASSERT_TRUE(batch.orphans.empty()) << seed;
    }
}

TEST(reduction, keyless_changes_equal_their_writes) {
    for (std::uint64_t seed = 0; seed < 2000; ++seed) {
        base::prng random(seed);
        data::arena memory;
        std::multiset<std::string> table = {"a", "a", "b"};
        auto expected = table;
        std::vector<row_write> writes(1 + random.below(12));
        for (auto& write : writes) {
            const auto found = expected.find({"abc"[random.below(3)]});
            if (found != expected.end() && random.below(3) > 0)
                write.before = cells_of(expected.extract(found).value(), memory);
            if (write.before.empty() || random.below(2) == 0)
                write.after = cells_of(*expected.emplace(1, "abc"[random.below(3)]), memory);
        }
        const auto batch = reduce_writes(writes, {}, memory);
        for (const auto& each : batch.changes)
            ASSERT_TRUE(each.origin.empty() || table.extract(written_over(each.origin, "0")))
                << seed;
        for (const auto& each : batch.changes) {
            if (!each.after.empty()) table.insert(written_over(each.after, "0"));
        }
        ASSERT_EQ(table, expected) << seed;
    }
}

TEST(reduction, an_unchanged_cell_of_a_deleted_row_is_an_orphan) {
    data::arena memory;
    const row_write writes[] = {{.before = cells_of("a-", memory)},
                                {.after = cells_of("a?", memory)}};
    const std::size_t key[] = {0};
    const auto batch = reduce_writes(writes, {key}, memory);
    EXPECT_EQ(batch.orphans, std::vector<std::size_t>{1});
    ASSERT_EQ(batch.changes.size(), 1U);
    EXPECT_TRUE(batch.changes[0].after.empty());
}

}  // namespace
}  // namespace weir::connect::cdc
