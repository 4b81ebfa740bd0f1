// Goal: a reader commits only whole transactions, in each topic's order and in bounded memory, and
// reaches the end. Method: seeded histories of two writers with cuts and one without, with aborts,
// late markers, restarts, compaction and a partition that is held back.
#include "connect/worker/core/cut_reader.hpp"

#include <gtest/gtest.h>

#include <algorithm>

#include "base/prng.hpp"
#include "connect/worker/core/barrier_marks.hpp"
#include "connect/worker/core/step_queues.hpp"

namespace weir::connect::worker::core {
namespace {

class cut_world {
  public:
    // With `skips_wait`, the driver has a bug: it ignores open transactions in a catch-up.
    explicit cut_world(std::uint64_t seed, bool skips_wait = false)
        : random_(seed), skips_wait_(skips_wait) {}

    // Returns the first violation.
    std::string run() {
        for (int turn = 0; turn < 1500; ++turn) {
            if (chance(2)) write(random_.below(writers_.size()));
            if (chance(150)) compact();
            if (chance(100)) held_ = any_partition(random_.below(writers_.size()));
            if (chance(300)) restart_reader();
            if (chance(60)) reads_cuts_ = !reads_cuts_;
            read();
        }
        for (std::size_t index = 0; index < writers_.size(); ++index) {
            while (writers_[index].open)
                write(index);
        }
        held_ = {};
        reads_cuts_ = true;
        for (int turn = 0; turn < 5000 && !is_finished(); ++turn)
            read();
        require(is_finished(), "the reader is stuck");
        return violation_;
    }

  private:
    static constexpr std::size_t bytes_max = 8;  // a record has one byte
    static constexpr std::size_t plain_writer = 2;
    struct transaction {
        std::size_t writer = 0;
        cut content = {};
        std::size_t count = 0;
        std::size_t taken = 0;
        std::size_t stored = 0;
        bool is_decided = false;
        bool is_aborted = false;
        bool has_cut = false;
        partition_offsets unmarked = {};  // the first offset in each partition that lacks a marker
    };
    struct entry {
        transaction* of = nullptr;  // null: a marker, or removed
        record_order order = {};
    };
    struct writer {
        std::int64_t n = 1;
        transaction* open = nullptr;
    };

    bool chance(std::uint64_t one_in) { return random_.below(one_in) == 0; }
    void require(bool condition, const char* what) {
        if (!condition && violation_.empty()) violation_ = what;
    }
    partition_name any_partition(std::size_t writer) {
        const auto table = chance(30) ? 2 : random_.below(2);  // the third one appears late
        return {std::to_string(writer * 10 + table), static_cast<std::int32_t>(random_.below(3))};
    }
    std::vector<entry>& log_of(const partition_name& name) {
        return name == cuts_name_ ? cuts_ : logs_[name];
    }
    void append(const partition_name& name, const entry& added) {
        added.of->unmarked.try_emplace(name, std::ssize(log_of(name)));
        log_of(name).push_back(added);
    }
    std::int64_t stable_end(const partition_name& name) {
        auto end = std::ssize(log_of(name));
        for (const auto& each : writers_) {
            if (each.open && each.open->unmarked.contains(name))
                end = std::min(end, each.open->unmarked[name]);
        }
        return end;
    }

    void write(std::size_t index) {
        auto& [n, open] = writers_[index];
        if (!open) {
            open = &transactions_.emplace_back(transaction{index, {.n = n++}});
            if (chance(5)) open->content.loading = {std::to_string(index * 10)};
        }
        if (open->is_decided) {
            const auto marked = std::next(open->unmarked.begin(),
                                          static_cast<int>(random_.below(open->unmarked.size())));
            log_of(marked->first).emplace_back();
            open->unmarked.erase(marked);
            if (open->unmarked.empty()) open = nullptr;
        } else if (open->has_cut) {
            open->is_decided = true;
            open->is_aborted = chance(15);
            if (open->is_aborted || chance(20)) n += 1000;
        } else if (open->count > 0 && chance(2)) {
            open->has_cut = true;
            if (index != plain_writer) append(cuts_name_, {open});
        } else {
            for (auto left = chance(15) ? 100 : 1; left > 0; --left) {
                const auto name = any_partition(index);
                const record_order order{static_cast<std::uint64_t>(n), ++open->count};
                append(name, {open, index == plain_writer ? record_order() : order});
                open->content.ends[name] = std::ssize(logs_[name]);
            }
        }
    }

    void compact() {
        std::array<bool, 2> has_later{};
        for (auto offset = static_cast<std::size_t>(stable_end(cuts_name_)); offset-- > 0;) {
            auto& each = cuts_[offset].of;
            if (each && (each->is_aborted || std::exchange(has_later[each->writer], true)))
                each = nullptr;
        }
    }

    void restart_reader() {
        reader_ = {};
        queues_ = step_queues(bytes_max);
        cuts_position_ = 0;
        last_orders_.clear();
        is_divisible_ = false;
        for (auto& each : transactions_)
            each.taken = each.stored;
    }
    step_queues::queue& queue_of(const partition_name& name) {
        if (!queues_.find(name)) queues_.add(name, offset_in(stored_, name));
        return *queues_.find(name);
    }

    void fetch_cuts() {
        const auto end = stable_end(cuts_name_);
        for (auto left = random_.below(12); left > 0 && cuts_position_ < end; --left) {
            const auto* of = cuts_[static_cast<std::size_t>(cuts_position_++)].of;
            if (!of || of->is_aborted) continue;
            reader_.on_cut(
                {cuts_position_ - 1, std::to_string(of->writer), of->content, chance(2)});
        }
        if (cuts_position_ == end) reader_.on_cuts_end(end);
    }
    void fetch(const partition_name& name) {
        auto& queue = queue_of(name);
        const auto end = std::min(stable_end(name), queue.fetched + 10);
        for (auto offset = queue.fetched; offset < end; ++offset) {
            const auto& [of, order] = logs_[name][static_cast<std::size_t>(offset)];
            if (!of || of->is_aborted) continue;
            auto content = std::make_shared<int>(std::stoi(name.first) * 3 + name.second);
            queues_.push(queue, {offset, order, 1, std::move(content)});
        }
        queues_.reach(name, end);
        require(queues_.bytes() <= 4 * bytes_max + 2 * logs_.size(), "too much memory");
        if (queue.records.empty() || queue.records.back().offset < reader_.covered(name)) return;
        cut_reader::unnamed_records found;
        const auto& last = queue.records.back();
        (last.order.n == 0 || chance(2) ? found.plain : found.ordered)[name] = last.offset + 1;
        reader_.on_unnamed(std::move(found));
    }
    void answer() {
        using enum cut_reader::query;
        const auto wanted = reader_.wanted();
        if (wanted == cuts_mark) reader_.on_cuts_mark(std::ssize(cuts_));
        if (wanted == cuts_mark || wanted == none) return;
        partition_offsets ends;
        for (const auto& [name, log] : logs_)
            ends[name] = wanted == input_marks || skips_wait_ ? std::ssize(log) : stable_end(name);
        wanted == input_marks ? reader_.on_input_marks(ends) : reader_.on_stable_offsets(ends);
    }

    void read() {
        if (reads_cuts_) fetch_cuts();
        queues_.resume();
        for (const auto& [name, log] : logs_) {
            if (chance(6) && name != held_) fetch(name);
        }
        if (chance(2)) answer();
        record_batch batch{.count_max = 7};
        queues_.take(batch);
        for (const auto& each : batch.records)
            apply(each);
        if (queues_.is_step_done() || is_divisible_) commit();
        if (!queues_.is_step_done() || !reader_.next_step()) return;
        const auto step = reader_.take_step();
        is_divisible_ = step.is_divisible;
        for (const auto& [name, end] : step.ends) {
            queue_of(name).loaded_from = reader_.loaded_from(name);
            queues_.extend(queue_of(name), end);
        }
    }
    void apply(const queued_record& record) {
        const auto place = *static_cast<const int*>(record.content.get());
        const auto topic = std::to_string(place / 3);
        auto& of = *logs_[{topic, place % 3}][static_cast<std::size_t>(record.offset)].of;
        ++of.taken;
        if (of.writer == plain_writer) return;
        require(std::exchange(last_orders_[topic], record.order) < record.order, "out of order");
        require(record.is_loading || of.content.loading != topic_list{topic}, "a load is unknown");
    }
    void commit() {
        std::array<bool, 2> lacks_earlier{};
        for (auto& each : transactions_) {
            each.stored = each.taken;
            if (each.is_aborted || each.writer == plain_writer) continue;
            if (each.taken == 0) lacks_earlier[each.writer] = true;
            if (each.taken == 0) continue;
            require(each.taken == each.count, "a part of a transaction");
            require(!lacks_earlier[each.writer], "a transaction is missing");
        }
        for (const auto& [name, queue] : queues_.all())
            stored_[name] = queue.position();
    }
    bool is_finished() const {
        return std::ranges::all_of(transactions_, [](const auto& each) {
            return each.stored == (each.is_aborted ? 0 : each.count);
        });
    }

    base::prng random_;
    bool skips_wait_;
    std::string violation_;
    const partition_name cuts_name_{"cuts", 0};
    std::deque<transaction> transactions_;
    std::array<writer, 3> writers_;
    std::map<partition_name, std::vector<entry>> logs_;
    std::vector<entry> cuts_;
    partition_name held_;
    bool reads_cuts_ = true;

    cut_reader reader_;
    step_queues queues_{bytes_max};
    std::int64_t cuts_position_ = 0;
    bool is_divisible_ = false;
    std::map<std::string, record_order> last_orders_;
    partition_offsets stored_;
};

TEST(cut_reader, commits_whole_transactions_in_any_history) {
    for (std::uint64_t seed = 1; seed <= 20; ++seed)
        ASSERT_EQ(cut_world(seed).run(), "") << "seed " << seed;
}

TEST(cut_reader, histories_find_a_planted_bug) {
    for (std::uint64_t seed = 1; cut_world(seed, true).run().empty(); ++seed)
        ASSERT_LT(seed, 50U);
}

TEST(cut_reader, joins_steps_when_too_many_wait) {
    const partition_name orders("orders", 0);
    cut_reader reader;
    reader.on_cut({0, "shop", cut{.n = 0, .loading = {"orders"}}});
    reader.on_cuts_end(2);
    reader.on_input_marks({});
    reader.on_stable_offsets({});
    reader.on_cuts_mark(2);
    auto last = reader.take_step();
    EXPECT_EQ(*last.loading, topic_list{"orders"});
    for (std::int64_t n = 1; n <= 30'000; ++n)
        reader.on_cut({2 * n, "shop", cut{.n = n, .ends = {{orders, n}}}});
    int count = 0;
    for (; reader.next_step(); ++count)
        last = reader.take_step();
    EXPECT_EQ(count, 20'000);
    EXPECT_EQ(last.ends[orders], 30'000);
    EXPECT_TRUE(last.loading->empty());
    EXPECT_EQ(reader.loaded_from(orders), 1);
}

TEST(cut_reader, makes_a_step_when_only_the_unfinished_loads_change) {
    cut_reader reader;
    reader.on_cut({0, "shop", cut{.n = 0, .loading = {"a"}}});
    reader.on_cuts_end(2);
    reader.on_input_marks({});
    reader.on_stable_offsets({});
    reader.on_cuts_mark(2);
    EXPECT_TRUE(reader.take_step().unfinished->empty());
    const cut stopped{.n = 1, .loading = {"a"}, .unfinished = {"b"}};
    reader.on_cut({2, "shop", *read_cut(write_cut(stopped))});
    ASSERT_NE(reader.next_step(), nullptr);
    EXPECT_EQ(*reader.take_step().unfinished, topic_list{"b"});
}

TEST(cut_reader, counts_the_beginning_of_a_load_as_a_change) {
    cut_reader reader;
    reader.on_cut({.offset = 0, .writer = "shop", .content = cut{.n = 1}});
    reader.on_cut({.offset = 2, .writer = "shop", .content = cut{.n = 2}, .loading = {"a"}});
    reader.on_cut({.offset = 4, .writer = "shop", .content = cut{.n = 3}, .loading = {"a"}});
    EXPECT_TRUE(reader.history().has_changed({"a"}, {1, 3}));
    EXPECT_FALSE(reader.history().has_changed({"b"}, {1, 3}));
    EXPECT_FALSE(reader.history().has_changed({"a"}, {3, 5}));
}

TEST(cut_reader, does_not_trust_the_marks_of_a_replaced_leader) {
    const partition_name first("orders", 0);
    const partition_name second("orders", 1);
    cut_reader reader;
    reader.on_cut({0, "shop", cut{.n = 1, .ends = {{first, 1}, {second, 1}}}});
    reader.on_cuts_end(2);
    reader.on_cut({2, "shop", cut{.n = 100, .ends = {{first, 3}, {second, 3}}}});
    reader.on_cuts_end(4);
    reader.on_input_marks({{first, 2}, {second, 4}});
    reader.on_stable_offsets({{first, 4}, {second, 4}});
    reader.on_cuts_mark(2);
    EXPECT_EQ(reader.wanted(), cut_reader::query::cuts_mark);
    reader.on_cuts_mark(4);
    ASSERT_NE(reader.next_step(), nullptr);
    EXPECT_EQ(reader.take_step().ends[first], 3);
}

// A source's records in their order. `size` holds the position, times two, plus 1 for a definition.
struct barrier_history {
    static constexpr std::size_t count = 60;
    const std::vector<partition_name> partitions = {{"a", 0}, {"a", 1}, {"b", 0}, {"c", 0}};
    std::vector<std::deque<queued_record>> unfetched{partitions.size()};

    explicit barrier_history(base::prng& random) {
        barrier_marks marks;
        record_order order{1, 0};
        const auto next_order = [&] { return order = {1, order.counter + 1}; };
        for (std::size_t position = 0; position < count; ++position) {
            const auto index = random.below(partitions.size());
            const bool is_definition = random.below(6) == 0;
            const auto barrier = marks.take(partitions[index].first, is_definition, next_order);
            unfetched[index].push_back({.offset = std::ssize(unfetched[index]),
                                        .order = next_order(),
                                        .size = (2 * position) + (is_definition ? 1 : 0),
                                        .barrier = barrier.value_or(record_order{})});
        }
    }
};

TEST(step_queues, no_record_passes_a_definition_of_another_topic) {
    for (std::uint64_t seed = 0; seed < 300; ++seed) {
        base::prng random(seed);
        barrier_history history(random);
        step_queues queues(SIZE_MAX / 8);
        for (std::size_t index = 0; const auto& each : history.partitions) {
            queues.add(each, 0);
            queues.extend(*queues.find(each), std::ssize(history.unfetched[index++]));
        }
        record_batch taken;
        for (int turn = 0; turn < 10'000 && !queues.is_step_done(); ++turn) {
            const auto index = random.below(history.partitions.size());
            if (auto& rest = history.unfetched[index]; !rest.empty()) {
                queues.push(*queues.find(history.partitions[index]), std::move(rest.front()));
                rest.pop_front();
            }
            queues.take(taken);
        }
        ASSERT_EQ(taken.records.size(), barrier_history::count) << seed;
        std::size_t latest[2] = {};  // of rows, and of definitions
        for (const auto& each : taken.records) {
            ASSERT_GE(each.size, latest[1]) << seed;
            ASSERT_GE(each.size, latest[1 - (each.size % 2)]) << seed;
            latest[each.size % 2] = std::max(latest[each.size % 2], each.size);
        }
    }
}

TEST(cut_format, is_as_specified) {
    const cut sample{17, {{{"a", 0}, 812}, {{"a", 2}, 77}, {{"b", 0}, 1}}, {"b", "c"}};
    const auto* text =
        R"({"version":1,"n":17,"ends":{"a":{"0":812,"2":77},"b":{"0":1}},"loading":["b","c"]})";
    EXPECT_EQ(write_cut(sample), text);
    EXPECT_TRUE(read_cut(text) == sample);
    EXPECT_EQ(read_cut(R"({"version":2,"n":[]})").error(), cut_error::later_version);
    EXPECT_EQ(read_cut(R"({"version":1,"n":1,"ends":{"a":{"0":-1}}})").error(), cut_error::invalid);
    const cut result{
        .n = 1, .time_us = 5, .by = "transform.v", .outputs = {"v"}, .moment = {8, {"a"}, true}};
    EXPECT_EQ(write_cut(result),
              R"({"version":1,"n":1,"ends":{},"loading":[],"outputs":["v"],)"
              R"("inputs":["a"],"moment":8,"partial":true,"by":"transform.v","time":5})");
    EXPECT_TRUE(read_cut(write_cut(result)) == result);
    order_buffer buffer;
    EXPECT_EQ(write_order({17, 42}, buffer), "17:42");
    EXPECT_TRUE(read_order("17:9") < read_order("17:10"));
    EXPECT_EQ(read_order("17:").n, 0U);
}

}  // namespace
}  // namespace weir::connect::worker::core
