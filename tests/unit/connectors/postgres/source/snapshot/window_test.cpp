// Goal: a back-fill's chunks never bring back what is older than the stream, and lose no row.
// Method: random transactions, chunks and streams in random interleavings, played on a model of a
// database; what a consumer has at the end, and at each step, is compared with it.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <optional>
#include <random>
#include <set>

#include "connectors/postgres/source/snapshot/backfill.hpp"
#include "connectors/postgres/source/snapshot/window.hpp"

namespace weir::connectors::postgres {
namespace {

TEST(visible_transactions, reads_a_snapshot_of_postgres) {
    const auto one = visible_transactions::from_text("10:20:10,14,15");
    ASSERT_TRUE(one);
    EXPECT_TRUE(one->sees(9) && one->sees(11) && one->sees(19));
    EXPECT_FALSE(one->sees(10) || one->sees(14) || one->sees(20) || one->sees(21));
    EXPECT_TRUE(visible_transactions::from_text("10:10:"));
    for (const auto* each : {"", "10", "10:20", "a:b:", "10:20:1,", "10:20:,1", "10:20:1x"})
        EXPECT_FALSE(visible_transactions::from_text(each)) << each;
}

TEST(visible_transactions, knows_ids_beyond_the_epoch) {
    // The second epoch has just begun.
    const auto one = visible_transactions::from_text("4294967290:4294967300:4294967295");
    ASSERT_TRUE(one);
    EXPECT_TRUE(one->sees(4294967280U) && one->sees(4294967294U) && one->sees(3));
    EXPECT_FALSE(one->sees(4294967295U) || one->sees(4) || one->sees(5));
}

TEST(backfill_state, writes_and_reads_itself) {
    backfill_state state;
    state.tables = {{"public", "a\"b", {"1", "", "x:y;\n"}}, {"s", "t", {}}};
    const auto back = backfill_state::from_text(state.to_text());
    ASSERT_TRUE(back);
    EXPECT_EQ(back->to_text(), state.to_text());
    EXPECT_EQ(back->tables[0].after[2], "x:y;\n");
    EXPECT_TRUE(backfill_state::from_text("")->empty());
    for (const auto* each : {"1", "6:publi", "6:public1:t", "6:public1:t9;", "06:public1:t0;", "x"})
        EXPECT_FALSE(backfill_state::from_text(each)) << each;
}

// Rows are key -> version; a version is never used twice, so that an older one is recognized.
class model {
  public:
    explicit model(unsigned seed) : random_(seed) {
        for (int key = 0; key < keys; ++key) {
            if (below(2) == 0) rows_[key] = ++version_;
        }
    }

    void run() {
        for (int step = 0; step < 400; ++step) {
            switch (below(6)) {
                case 0:
                    begin();
                    break;
                case 1:
                    write();
                    break;
                case 2:
                    log_commit();
                    break;
                case 3:
                    become_visible();
                    break;
                case 4:
                    read_chunk();
                    break;
                default:
                    stream_one();
            }
            if (broken_) return;
        }
        finish();
    }
    bool is_broken() const { return broken_; }
    const std::map<int, int>& rows() const { return rows_; }
    const std::map<int, int>& consumed() const { return consumed_; }

  private:
    static constexpr int keys = 12;
    static constexpr int chunk_rows = 3;

    struct transaction {
        std::uint32_t id = 0;
        std::map<int, int> writes;  // 0: deleted
        bool logged = false;
    };
    struct record {  // of the log
        std::uint32_t id = 0;
        std::map<int, int> writes;
        std::optional<std::size_t> chunk;  // a high watermark
    };
    struct chunk {
        visible_transactions seen;
        std::map<int, int> rows;
    };

    static std::uint64_t whole(std::uint32_t id) {
        return id < 1'000'000 ? (std::uint64_t{1} << 32) + id : id;
    }
    std::size_t below(std::size_t limit) { return random_() % limit; }

    void begin() {
        if (running_.size() < 3) running_.push_back({.id = next_id_++, .writes = {}});
    }
    bool is_locked(int key, std::uint32_t by) const {
        return std::ranges::any_of(running_, [&](const transaction& each) {
            return each.id != by && each.writes.contains(key);
        });
    }
    void write() {
        if (running_.empty()) return;
        auto& one = running_[below(running_.size())];
        const auto key = static_cast<int>(below(keys));
        if (one.logged || is_locked(key, one.id)) return;
        one.writes[key] = below(3) == 0 ? 0 : ++version_;
    }
    // Its commit is in the log, and the stream may have it, before others see it.
    void log_commit() {
        if (running_.empty()) return;
        auto& one = running_[below(running_.size())];
        if (one.logged) return;
        one.logged = true;
        log_.push_back({one.id, one.writes, std::nullopt});
    }
    void become_visible() {
        if (running_.empty()) return;
        const auto at = below(running_.size());
        if (!running_[at].logged) return;
        for (const auto& [key, value] : running_[at].writes) {
            if (value == 0)
                rows_.erase(key);
            else
                rows_[key] = value;
        }
        running_.erase(running_.begin() + static_cast<std::ptrdiff_t>(at));
    }
    void read_chunk() {
        if (cursor_ >= keys) return;
        chunk one;
        one.seen.next = whole(next_id_);
        one.seen.lowest_running = one.seen.next;
        for (const auto& each : running_) {
            one.seen.running.push_back(whole(each.id));
            one.seen.lowest_running = std::min(one.seen.lowest_running, whole(each.id));
        }
        std::ranges::sort(one.seen.running);
        int last = keys;
        for (const auto& [key, value] : rows_) {
            if (key < cursor_) continue;
            if (one.rows.size() == chunk_rows) break;
            one.rows[key] = value;
            last = key + 1;
        }
        cursor_ = one.rows.size() < chunk_rows ? keys : last;
        log_.push_back({next_id_++, {}, chunks_.size()});
        chunks_.push_back(std::move(one));
    }
    void take(int key, int value) {
        // Never back to what is older.
        if (value != 0 && value < newest_[key]) broken_ = true;
        newest_[key] = std::max(newest_[key], value);
        if (value == 0)
            consumed_.erase(key);
        else
            consumed_[key] = value;
    }
    void stream_one() {
        if (streamed_ == log_.size()) return;
        const auto& one = log_[streamed_++];
        for (const auto& [key, value] : one.writes) {
            window_.change(std::to_string(key), one.id);
            take(key, value);
        }
        if (!one.chunk) return;
        const auto& placed = chunks_[*one.chunk];
        for (const auto& [key, value] : placed.rows) {
            if (!window_.is_newer(std::to_string(key), placed.seen)) take(key, value);
        }
        window_.forget(placed.seen);
    }
    void finish() {
        while (!running_.empty()) {
            log_commit();
            become_visible();
        }
        while (cursor_ < keys)
            read_chunk();
        while (streamed_ < log_.size())
            stream_one();
    }

    std::mt19937 random_;
    std::uint32_t next_id_ = 4294967200U;  // the epoch ends meanwhile
    int version_ = 0;
    std::map<int, int> rows_;
    std::vector<transaction> running_;
    std::vector<record> log_;
    std::vector<chunk> chunks_;
    std::size_t streamed_ = 0;
    int cursor_ = 0;
    change_window window_;
    std::map<int, int> consumed_;
    std::map<int, int> newest_;
    bool broken_ = false;
};

TEST(change_window, leaves_a_consumer_with_the_rows_of_the_database) {
    for (unsigned seed = 0; seed < 5'000; ++seed) {
        model one(seed);
        one.run();
        ASSERT_FALSE(one.is_broken()) << "an older row came after a newer one, seed " << seed;
        ASSERT_EQ(one.consumed(), one.rows()) << "seed " << seed;
    }
}

TEST(change_window, forgets_what_later_chunks_see) {
    change_window window;
    window.change("a", 5);
    window.change("b", 9);
    window.truncate(5);
    window.forget(*visible_transactions::from_text("6:10:9"));
    EXPECT_EQ(window.size(), 1U);
    const auto later = *visible_transactions::from_text("9:12:9");
    EXPECT_FALSE(window.is_newer("a", later));
    EXPECT_TRUE(window.is_newer("b", later));
    window.truncate(12);
    EXPECT_TRUE(window.is_newer("a", later)) << "truncated afterwards";
}

TEST(window, completes_updates_that_omit_large_values_from_the_chunk) {
    const relation table = {.columns = {{.name = "n"}, {.name = "body"}, {.name = "notes"}}};
    constexpr cell same = {cell::kind::unchanged};
    const auto text = [](std::string_view data) { return cell{cell::kind::text, data}; };
    const auto seen = *visible_transactions::from_text("6:6:");
    change_window window;
    const auto update = [&](std::uint32_t id, const std::vector<cell>& after) {
        const row_change change = {.op = operation::update, .of = &table, .after = after};
        EXPECT_TRUE(omits_values(change));
        window.change_partly("a", id, change);
    };
    update(5, {text("1"), same, same});
    EXPECT_EQ(window.updates_of("a", seen), nullptr);
    update(7, {text("2"), same, text("new")});
    update(8, {text("3"), same, same});
    ASSERT_FALSE(window.is_newer("a", seen));
    std::vector row = {text("1"), text("large"), text("old")};
    ASSERT_TRUE(window.updates_of("a", seen)->apply_to(table, row));
    EXPECT_EQ(row[0].data, "3");
    EXPECT_EQ(row[1].data, "large");
    EXPECT_EQ(row[2].data, "new");
    auto renamed = table;
    renamed.columns[0].name = "count";
    EXPECT_FALSE(window.updates_of("a", seen)->apply_to(renamed, row));
    window.change("a", 9);
    update(10, {text("4"), same, same});
    EXPECT_TRUE(window.is_newer("a", seen)) << "the stream had the whole row";
}

}  // namespace
}  // namespace weir::connectors::postgres
