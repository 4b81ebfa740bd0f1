// Goal: a reader of tables and views commits only where all of them show one state of the source,
// and it keeps advancing. Method: seeded histories of a graph whose members merge steps, lag,
// restart, and commit in the middle of a step.
#include <gtest/gtest.h>

#include <algorithm>
#include <ranges>

#include "base/prng.hpp"
#include "connect/worker/core/cut_reader.hpp"

namespace weir::connect::worker::core {
namespace {

// How many changes of each table of the source a record reflects.
using versions = std::map<std::string, std::int64_t>;

class graph_world {
  public:
    graph_world(std::uint64_t seed, bool aligns) : random_(seed), aligns_(aligns) {
        members_ = {{"x", {"a"}},
                    {"y", {"a", "b"}},
                    {"z", {"b", "x"}},
                    {"w", {"x", "y"}},
                    {"", {"a", "c", "w", "z"}}};
        change_source();
        for (auto& each : members_)
            restart(each);
    }

    // Returns the first violation.
    std::string run(bool has_faults) {
        for (int turn = 0; turn < 1200; ++turn) {
            if (chance(3)) change_source();
            if (has_faults && chance(500)) n_ += 100;
            for (auto& each : members_) {
                if (has_faults && chance(400)) restart(each);
                if (has_faults && chance(200)) each.is_held = !each.is_held;
                if (!each.is_held && chance(2)) work(each, !has_faults);
            }
        }
        busy_steps_ = sink_steps_;
        for (int turn = 0; turn < 1000; ++turn)
            work(members_[static_cast<std::size_t>(turn) % members_.size()], false);
        const auto seen = state_of(members_.back());
        require(seen == states_.back(), "the sink is stuck");
        return violation_;
    }
    int busy_steps() const { return busy_steps_; }

  private:
    struct member {
        std::string output;  // empty: the sink
        topic_list inputs;
        cut_reader reader = {};
        std::size_t position = 0;
        partition_offsets taken = {};
        input_step step = {};
        cut written = {};
        bool has_steps = false;
        bool is_held = false;
    };

    bool chance(std::uint64_t one_in) { return random_.below(one_in) == 0; }
    void require(bool condition, const char* what) {
        if (!condition && violation_.empty()) violation_ = what;
    }

    void change_source() {
        auto now = states_.empty() ? versions() : states_.back();
        cut added{.n = ++n_, .time_us = std::ssize(states_) * 50'000};
        for (const std::string table : {"a", "b", "c"}) {
            if (!states_.empty() && chance(2)) continue;
            logs_[table].push_back({{table, ++now[table]}});
            added.ends[{table, 0}] = std::ssize(logs_[table]);
        }
        states_.push_back(now);
        cuts_.emplace_back("source", std::move(added));
    }

    void restart(member& of) {
        of.reader = {};
        of.reader.set_policy({aligns_, of.output.empty() ? topic_list() : topic_list{of.output}});
        of.reader.expect_tables();
        of.position = 0;
        of.has_steps = false;
        of.step = {};
        if (of.output.empty()) return;
        const bool is_first = logs_[of.output].empty();
        of.written = {.n = of.written.n + 100,
                      .loading = is_first ? topic_list{of.output} : topic_list(),
                      .outputs = {of.output},
                      .moment = {.inputs = is_first ? topic_list() : of.inputs,
                                 .is_partial = of.written.moment.is_partial}};
        cuts_.emplace_back(of.output, of.written);
    }

    void read_cuts(member& of) {
        const auto is_other = [&](const auto& each) {
            return !std::ranges::count(of.inputs, each);
        };
        for (; of.position < cuts_.size() && !chance(30); ++of.position) {
            auto [writer, content] = cuts_[of.position];
            const auto written = topics_of(content.ends);
            const bool is_of_transform = !content.is_of_source();
            std::erase_if(content.ends, [&](auto& each) { return is_other(each.first.first); });
            std::erase_if(content.outputs, is_other);
            std::erase_if(content.loading, is_other);
            of.reader.on_cut({static_cast<std::int64_t>(2 * of.position), writer, content, false,
                              is_of_transform, written});
        }
        if (of.position == cuts_.size()) of.reader.on_cuts_end(2 * std::ssize(cuts_));
        partition_offsets marks;
        for (const auto& each : of.inputs)
            marks[{each, 0}] = std::ssize(logs_[each]);
        using enum cut_reader::query;
        if (of.reader.wanted() == input_marks) of.reader.on_input_marks(marks);
        if (of.reader.wanted() == stable_offsets) of.reader.on_stable_offsets(marks);
        if (of.reader.wanted() == cuts_mark) of.reader.on_cuts_mark(2 * std::ssize(cuts_));
    }

    versions state_of(const member& of) {
        versions all;
        for (const auto& [partition, end] : of.taken) {
            if (end == 0) continue;
            for (const auto& each : logs_[partition.first][static_cast<std::size_t>(end - 1)])
                require(all.insert(each).first->second == each.second, "the inputs differ");
        }
        const auto includes_it = [&](const auto& each) { return std::ranges::includes(each, all); };
        require(std::ranges::any_of(std::views::reverse(states_), includes_it),
                "the source never had this state");
        return all;
    }

    void publish(member& of) {
        of.has_steps = false;
        if (!of.step.loading || !of.step.loading->empty()) return;
        const auto state = state_of(of);
        if (of.output.empty()) return void(++sink_steps_);
        cut_moment now{.offset = of.step.moment.value_or(0), .inputs = *of.step.upstream};
        for (const auto& each : of.inputs)
            add_topic(now.inputs, each);
        auto& log = logs_[of.output];
        const bool has_rows = log.empty() || log.back() != state;
        const auto write = [&] {
            ++of.written.n;
            of.written.loading.clear();
            of.written.ends = {{{of.output, 0}, std::ssize(log)}};
            cuts_.emplace_back(of.output, of.written);
        };
        if (has_rows && !log.empty() && chance(4)) {
            log.push_back({{"a", -1}});
            of.written.moment.is_partial = true;
            write();
        }
        if (has_rows) log.push_back(state);
        const bool may_renew = chance(50) && !of.reader.is_catching_up();
        if (advance_moment(of.written.moment, now, of.reader.history(), may_renew) || has_rows)
            write();
    }

    // With `is_busy`, a transform commits only where it must.
    void work(member& of, bool is_busy) {
        read_cuts(of);
        const bool is_lazy = is_busy && !of.output.empty() && of.written.loading.empty();
        for (const input_step* next = nullptr; (next = of.reader.next_step()) != nullptr;) {
            if (of.has_steps && (next->follows_stop || of.output.empty())) publish(of);
            of.step = of.reader.take_step();
            of.has_steps = true;
            raise_offsets(of.taken, of.step.ends);
        }
        if (!is_lazy || chance(15)) publish(of);
    }

    base::prng random_;
    bool aligns_;
    std::string violation_;
    std::vector<member> members_;
    std::vector<versions> states_;
    std::map<std::string, std::vector<versions>> logs_;
    std::vector<std::pair<std::string, cut>> cuts_;
    std::int64_t n_ = 0;
    int sink_steps_ = 0;
    int busy_steps_ = 0;
};

TEST(cut_aligner, shows_one_moment_in_any_history) {
    for (std::uint64_t seed = 1; seed <= 10; ++seed)
        ASSERT_EQ(graph_world(seed, true).run(true), "") << "seed " << seed;
}

TEST(cut_aligner, histories_find_readers_that_do_not_wait) {
    EXPECT_NE(graph_world(1, false).run(true), "");
}

TEST(cut_aligner, busy_views_meet_at_each_stop) {
    graph_world world(1, true);
    EXPECT_EQ(world.run(false), "");
    EXPECT_GE(world.busy_steps(), 18);  // the source has about 20 stops
}

TEST(cut_aligner, keeps_the_stops_while_a_view_is_far_behind) {
    const partition_name table("a", 0);
    const auto inputs = std::make_shared<const topic_list>(topic_list{"a"});
    cut_aligner aligner;
    aligner.add("view", {.inputs = inputs});
    EXPECT_TRUE(aligner.take());
    for (std::int64_t moment = 1; moment <= 50'000; ++moment) {
        aligner.history().add({moment - 1, {"a"}, false, moment % 100 == 0});
        aligner.add(cut_aligner::sources,
                    {.ends = {{table, moment}}, .moment = moment, .covers = {moment - 1, moment}});
    }
    EXPECT_FALSE(aligner.take());
    EXPECT_EQ(*aligner.awaited(), "view");
    aligner.add("view", {.inputs = inputs, .moment = 150});
    EXPECT_FALSE(aligner.take());
    aligner.add("view", {.inputs = inputs, .moment = 200});
    EXPECT_EQ(aligner.take().value().ends.at(table), 200);
}

}  // namespace
}  // namespace weir::connect::worker::core
