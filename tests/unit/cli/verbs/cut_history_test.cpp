// Goal: a past time gives the last moment that a table and its view have in common. Method: seeded
// histories in which the view skips cuts, compared with a search through all cuts.
#include "cli/verbs/sql/cut_history.hpp"

#include <gtest/gtest.h>

#include "base/prng.hpp"

namespace weir::cli::verbs {
namespace {

// Writes its cuts as a worker does. Each cut adds two offsets to a partition: a record and a
// marker.
struct past_writer {
    std::string key;
    cuts::history_head head;
    std::string lines = {};
    std::vector<cuts::placed_cut> recent = {};

    void write(cut_history& into, std::int64_t offset, const std::string& topic, bool flushes) {
        auto& last = head.last;
        ++last.content.n;
        last.offset = offset;
        last.content.time_us = offset * 10;
        auto added = last;
        added.content.ends = {{{topic, 0}, last.content.ends[{topic, 0}] += 2}};
        cuts::append_cut_line(lines, added);
        if (flushes || recent.empty()) {
            into.add_record(key,
                            {cuts::pack_head(head), cuts::pack_lines(std::exchange(lines, {}))});
            recent.clear();
        }
        recent.push_back(added);
    }
};

void check_history(std::uint64_t seed) {
    const cuts::partition_name table("a", 0);
    const cuts::partition_name view("v", 0);
    base::prng random(seed);
    cut_history history({"a", "v"});
    past_writer source{"source", {.last = {.content = {.ends = {{table, 0}}}}}};
    past_writer transform{"view", {.last = {.content = {.by = "transform.v", .outputs = {"v"}}}}};
    std::map<std::int64_t, std::int64_t> table_ends;    // by the moment after each cut
    std::map<std::int64_t, std::int64_t> view_ends;     // the end of the table for each
    std::map<std::int64_t, std::int64_t> view_moments;  // likewise
    std::int64_t reflected = 0;
    for (std::int64_t offset = 1; offset < 200; ++offset) {
        const auto later = table_ends.upper_bound(reflected);
        if (later == table_ends.end() || (offset > 2 && random.below(3) > 0)) {
            const auto* topic = offset == 1 || random.below(2) == 0 ? "a" : "b";
            source.write(history, offset, topic, random.below(9) == 0);
            table_ends[offset + 1] = source.head.last.content.ends[table];
            continue;
        }
        const auto choices = static_cast<std::uint64_t>(std::distance(later, table_ends.end()));
        reflected = std::next(later, static_cast<int>(random.below(choices)))->first;
        transform.head.last.content.moment = {reflected, {"a"}};
        transform.write(history, offset, "v", random.below(9) == 0);
        view_ends[transform.head.last.content.ends[view]] = table_ends[reflected];
        view_moments[transform.head.last.content.ends[view]] = reflected;
    }
    for (const auto* each : {&source, &transform}) {
        for (const auto& cut : each->recent)
            history.add_recent(each->key, cut);
    }
    history.finish();
    EXPECT_EQ(history.find(5).error(), "the history of a begins later");
    for (std::int64_t offset = 2; offset < 210; offset += 3) {
        const auto found = history.find(offset * 10);
        ASSERT_TRUE(found) << found.error() << " at " << offset;
        std::int64_t wanted = 0;
        for (const auto& [view_end, moment] : view_moments)
            wanted = moment <= offset + 1 ? view_ends[view_end] : wanted;
        ASSERT_EQ(found->ends().at(table), wanted) << "at " << offset;
        ASSERT_EQ(view_ends.at(found->ends().at(view)), wanted) << "at " << offset;
    }
}

TEST(cut_history, finds_the_last_common_moment) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        SCOPED_TRACE(seed);
        check_history(seed);
    }
}

}  // namespace
}  // namespace weir::cli::verbs
