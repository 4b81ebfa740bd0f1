// Goal: the pure parts of a snapshot decide right: whether one is made, which statements it is made
// of, which rows are first and last. Method: tables of cases; random blocks of several tables.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <random>

#include "connectors/postgres/source/snapshot/mode.hpp"
#include "connectors/postgres/source/snapshot/plan.hpp"
#include "connectors/postgres/source/snapshot/progress.hpp"
#include "connectors/postgres/source/snapshot/row_order.hpp"

namespace weir::connectors::postgres {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST(snapshot_mode, decides_from_position_and_slot) {
    struct row {
        snapshot_situation now;
        bool snapshot;
        bool stream;
        bool remake;
    };
    using mode = snapshot_mode;
    using is = snapshot_state;
    const row rows[] = {
        {{mode::initial, false, is::none, false, false}, true, true, false},
        {{mode::initial, false, is::none, true, true}, true, true, true},
        {{mode::initial, true, is::complete, true, true}, false, true, false},
        // Interrupted: the slot stays, and what is left is read beside it.
        {{mode::initial, true, is::running, true, true}, true, true, false},
        {{mode::initial, true, is::running, true, false}, true, true, true},
        {{mode::initial, true, is::none, true, true}, false, true, false},
        {{mode::initial, true, is::complete, false, false}, false, true, false},
        {{mode::always, true, is::complete, true, true}, true, true, true},
        {{mode::never, false, is::none, false, false}, false, true, false},
        {{mode::never, true, is::running, true, true}, false, true, false},
        {{mode::initial_only, false, is::none, false, false}, true, false, false},
        {{mode::initial_only, true, is::running, false, false}, true, false, false},
        {{mode::initial_only, true, is::complete, false, false}, false, false, false},
        {{mode::when_needed, true, is::complete, true, true}, false, true, false},
        {{mode::when_needed, true, is::complete, false, false}, true, true, false},
        {{mode::when_needed, true, is::complete, true, false}, true, true, true},
        {{mode::when_needed, false, is::none, false, false}, true, true, false},
    };
    for (const auto& each : rows) {
        const auto got = decide_snapshot(each.now);
        const auto index = &each - rows;
        EXPECT_EQ(got.snapshot, each.snapshot) << index;
        EXPECT_EQ(got.stream, each.stream) << index;
        EXPECT_EQ(got.remake_slot, each.remake) << index;
        EXPECT_FALSE(got.reason.empty()) << index;
    }
}

TEST(snapshot_mode, writes_and_reads_its_state) {
    for (const auto each :
         {snapshot_state::none, snapshot_state::running, snapshot_state::complete})
        EXPECT_EQ(snapshot_state_from(to_text(each)), each);
    EXPECT_EQ(snapshot_state_from("else"), std::nullopt);
}

table_facts make_table(oid id, std::string name, char kind = 'r') {
    table_facts out;
    out.of = {.id = id, .schema = "public", .table = std::move(name), .columns = {}};
    out.of.columns = {{.name = "id", .type = 23}, {.name = "a \"b\"", .type = 25}};
    out.kind = kind;
    out.can_select = true;
    out.rows = 1000;
    out.pages = 10;
    return out;
}

std::vector<std::string> statements(const snapshot_plan& plan) {
    std::vector<std::string> out;
    out.reserve(plan.ranges.size());
    for (const auto& each : plan.ranges)
        out.push_back(each.statement);
    return out;
}

TEST(snapshot_plan, reads_a_small_table_as_a_whole) {
    const auto plan =
        plan_snapshot({make_table(1, "t")}, {.server_version = 150000, .filters = {}});
    EXPECT_THAT(statements(plan), ElementsAre(R"(COPY "public"."t" ("id", "a ""b""") TO STDOUT)"));
    EXPECT_EQ(plan.tables[0].rows, 1000);
}

TEST(snapshot_plan, reads_generated_columns_by_a_query) {
    auto table = make_table(1, "t");
    table.of.columns[1].generated = true;
    const auto plan = plan_snapshot({table}, {.server_version = 180000, .filters = {}});
    EXPECT_THAT(statements(plan),
                ElementsAre(R"(COPY (SELECT "id", "a ""b""" FROM ONLY "public"."t") TO STDOUT)"));
}

TEST(snapshot_plan, cuts_a_large_table_into_ranges_of_pages_with_an_open_end) {
    const plan_options options = {.server_version = 140000, .chunk_rows = 400, .filters = {}};
    const auto plan = plan_snapshot({make_table(1, "t")}, options);
    const std::string select = R"(COPY (SELECT "id", "a ""b""" FROM ONLY "public"."t" WHERE )";
    EXPECT_THAT(statements(plan),
                ElementsAre(select + "ctid < '(4,0)') TO STDOUT",
                            select + "ctid >= '(4,0)' AND ctid < '(8,0)') TO STDOUT",
                            select + "ctid >= '(8,0)') TO STDOUT"));
    // Before Postgres 14 each range would read the whole table.
    auto older = options;
    older.server_version = 130000;
    EXPECT_EQ(plan_snapshot({make_table(1, "t")}, older).ranges.size(), 1U);
}

TEST(snapshot_plan, reads_the_rest_of_a_table_and_what_has_changed_in_the_others_pages) {
    plan_options options = {.server_version = 140000, .chunk_rows = 400, .filters = {}};
    options.sight = {.since = 900, .unseen = "880"};
    auto table = make_table(7, "t");
    table.file = 70;
    const auto whole = plan_snapshot({table}, options);
    EXPECT_EQ(whole.ranges[0].given, given_pages());
    EXPECT_EQ(whole.ranges[1].given, (given_pages{4, 70, 900, "880"}));
    options.behind = {.schema = "public", .table = "t", .pages = {6, 69, 5, "3,4"}};
    const auto rest = plan_snapshot({table}, options);
    const std::string select = R"(COPY (SELECT "id", "a ""b""" FROM ONLY "public"."t" WHERE )";
    EXPECT_THAT(statements(rest),
                ElementsAre(select + "ctid < '(6,0)' AND (age(xmin) <= age('5'::xid) OR xmin = "
                                     "ANY ('{3,4}'::xid[]) OR 69 IS DISTINCT FROM (SELECT "
                                     "pg_relation_filenode(7::oid)::int8))) "
                                     "TO STDOUT",
                            select + "ctid >= '(6,0)') TO STDOUT"));
    EXPECT_EQ(rest.ranges[0].given, options.behind.pages);
    EXPECT_EQ(rest.ranges[1].given, (given_pages{6, 70, 900, "880"}));
}

TEST(snapshot_plan, hands_filters_and_left_out_columns_to_the_server) {
    plan_options options = {.server_version = 150000, .filters = {{"public.t", "id > 5"}}};
    options.keep = [](const relation&, const column& each) { return each.name == "id"; };
    const auto plan = plan_snapshot({make_table(1, "t")}, options);
    EXPECT_THAT(
        statements(plan),
        ElementsAre(R"(COPY (SELECT "id", NULL FROM ONLY "public"."t" WHERE (id > 5)) TO STDOUT)"));
    options.chunk_rows = 400;
    EXPECT_THAT(plan_snapshot({make_table(1, "t")}, options).ranges[0].statement,
                HasSubstr("AND (id > 5)) TO"));
}

TEST(snapshot_plan, wraps_a_statement_of_the_users) {
    const auto plan =
        plan_snapshot({make_table(1, "t")}, {.server_version = 150000,
                                             .filters = {},
                                             .statements = {{"public.t", "SELECT * FROM x; "}}});
    EXPECT_THAT(statements(plan), ElementsAre("COPY (SELECT \"id\", \"a \"\"b\"\"\" FROM (SELECT * "
                                              "FROM x) AS weir_rows) TO STDOUT"));
    EXPECT_FALSE(plan.ranges[0].resumable);
}

TEST(snapshot_plan, reads_each_row_of_a_partitioned_table_once) {
    auto root = make_table(1, "root", 'p');
    auto first = make_table(2, "leaf_1");
    auto second = make_table(3, "leaf_2");
    for (auto* each : {&first, &second}) {
        each->is_leaf = true;
        each->root = 1;
    }
    second.captured = false;
    const std::vector<table_facts> all = {root, first, second};
    auto names = [](const snapshot_plan& plan) {
        std::vector<std::string> out;
        out.reserve(plan.ranges.size());
        for (const auto& each : plan.ranges)
            out.push_back(plan.tables[each.table].of.table);
        return out;
    };
    const auto by_leaf = plan_snapshot(all, {.server_version = 150000, .filters = {}});
    EXPECT_THAT(names(by_leaf), ElementsAre("leaf_1"));
    plan_options options = {.server_version = 150000, .via_root = true, .filters = {}};
    const auto by_root = plan_snapshot(all, options);
    EXPECT_THAT(names(by_root), ElementsAre("root", "root"));
    EXPECT_THAT(by_root.ranges[1].statement, HasSubstr(R"("public"."leaf_2")"));
    // Without rights on a leaf the root is read.
    auto hidden = all;
    hidden[1].can_select = false;
    EXPECT_THAT(statements(plan_snapshot(hidden, options)),
                ElementsAre(HasSubstr(R"(FROM "public"."root")")));
}

struct given_row {
    std::size_t table;
    int number;
    snapshot_marker marker;
};

// Gives what can be given, as a snapshot does.
void drain(row_order& order, std::vector<given_row>& into) {
    while (auto run = order.take()) {
        while (run->rows > 0) {
            --run->rows;
            int number = 0;
            std::size_t size = 0;
            while (run->block.data()[run->at + size] != '\n')
                number = number * 10 + (run->block.data()[run->at + size++] - '0');
            run->at += size + 1;
            into.push_back({run->table, number, order.marker(*run, run->rows == 0)});
        }
        if (run->held) order.hold(std::move(*run));
    }
}

// What Debezium says of rows in that order.
snapshot_marker expected_marker(const std::vector<given_row>& rows, std::size_t at) {
    const auto table = rows[at].table;
    const auto is_same = [&](const given_row& each) { return each.table == table; };
    const bool is_last_of_table =
        std::none_of(rows.begin() + static_cast<std::ptrdiff_t>(at) + 1, rows.end(), is_same);
    const bool is_first_of_table =
        std::none_of(rows.begin(), rows.begin() + static_cast<std::ptrdiff_t>(at), is_same);
    if (at + 1 == rows.size()) return snapshot_marker::last;
    if (at == 0) return snapshot_marker::first;
    if (is_last_of_table) return snapshot_marker::last_in_data_collection;
    if (is_first_of_table) return snapshot_marker::first_in_data_collection;
    return snapshot_marker::yes;
}

TEST(row_order, marks_first_and_last_rows_however_blocks_are_mixed) {
    std::mt19937 random(11);
    for (int round = 0; round < 3'000; ++round) {
        const std::size_t tables = random() % 4;
        std::vector<std::size_t> ranges(tables);
        for (auto& each : ranges)
            each = 1 + random() % 3;
        row_order order(ranges);
        std::vector<std::size_t> left = ranges;
        std::vector<given_row> given;
        int number = 0;
        std::size_t ranges_left = 0;
        for (const auto each : ranges)
            ranges_left += each;
        while (ranges_left > 0) {
            const auto table = random() % tables;
            if (left[table] == 0) continue;
            row_block block;
            for (auto rows = random() % 4; rows > 0; --rows)
                block.append(std::to_string(number++));
            order.add(table, std::move(block));
            drain(order, given);
            if (random() % 3 != 0) continue;
            order.end_range(table);
            --left[table];
            --ranges_left;
            drain(order, given);
        }
        ASSERT_TRUE(order.ended());
        ASSERT_EQ(given.size(), static_cast<std::size_t>(number));
        std::map<std::size_t, int> last;
        for (std::size_t at = 0; at < given.size(); ++at) {
            ASSERT_EQ(given[at].marker, expected_marker(given, at)) << round << " " << at;
            if (last.contains(given[at].table)) ASSERT_GT(given[at].number, last[given[at].table]);
            last[given[at].table] = given[at].number;
        }
    }
}

TEST(snapshot_progress, says_how_much_is_left) {
    snapshot_progress now;
    now.running = true;
    now.duration_ms = 2000;
    now.tables = {{.name = "a", .rows_estimated = 900, .rows = 1000, .ended = true},
                  {.name = "b", .rows_estimated = 3000, .rows = 1000}};
    EXPECT_EQ(now.line(),
              "snapshot: 2000 of about 4000 rows (50 %), 1000 rows/s, about 2 s left; 1 of 2 "
              "tables");
    now.tables[1].rows_estimated = -1;
    EXPECT_EQ(now.seconds_left(), std::nullopt);
}

}  // namespace
}  // namespace weir::connectors::postgres
