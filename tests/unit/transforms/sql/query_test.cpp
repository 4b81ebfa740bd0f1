// Goal: a query gives the rows that Postgres would give of a table with the same content.
// Method: records by hand, rows as text.
#include "transforms/sql/query.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/transforms/sql/selected.hpp"

namespace weir::transforms::sql {
namespace {

using testing::ElementsAre;

const std::vector<std::string> orders = {
    R"({"id": 1, "state": "open", "amount": 10.5})", R"({"id": 2, "state": "paid", "amount": 20})",
    R"({"id": 3, "state": "open", "amount": 0.25})", R"({"id": 4, "state": null, "amount": 7})",
    R"({"id": 5, "state": "paid", "amount": null})"};

std::vector<std::string> rows_of(const std::string& text) {
    const auto parsed = parse(text);
    if (!parsed) return {"! " + parsed.error().text};
    const auto made = query::prepare(parsed->front(), 0);
    if (!made) return {"! " + made.error().text};
    std::vector<std::string> out;
    connect::data::arena memory;
    const auto give = [&](std::span<const datum> row) {
        std::string line;
        for (std::size_t index = 0; index < row.size(); ++index)
            line += (index == 0 ? "" : " ") +
                    cell_text(row[index], (*made)->columns()[index].is, memory);
        out.push_back(std::move(line));
        return true;
    };
    for (std::size_t index = 0; index < orders.size(); ++index) {
        const auto more = (*made)->take({.topic = "orders",
                                         .offset = static_cast<std::int64_t>(index),
                                         .timestamp_ms = static_cast<std::int64_t>(index) * 1000,
                                         .value = orders[index]},
                                        memory, give);
        if (!more) return {"! " + more.error()};
        memory.clear();
        if (!*more) break;
    }
    if (const auto done = (*made)->finish(memory, give); !done) return {"! " + done.error()};
    return out;
}

TEST(query, gives_rows_as_they_come) {
    EXPECT_THAT(rows_of("SELECT id, amount * 2 FROM orders WHERE state = 'open'"),
                ElementsAre("1 21.0", "3 0.50"));
    EXPECT_THAT(rows_of("SELECT id FROM orders LIMIT 2 OFFSET 1"), ElementsAre("2", "3"));
    EXPECT_THAT(rows_of("SELECT DISTINCT state FROM orders"), ElementsAre("open", "paid", "-"));
}

TEST(query, orders_rows_at_the_end) {
    EXPECT_THAT(rows_of("SELECT id FROM orders ORDER BY amount DESC LIMIT 3"),
                ElementsAre("5", "2", "1"));
    EXPECT_THAT(rows_of("SELECT id, state AS s FROM orders ORDER BY s NULLS FIRST, 1 DESC"),
                ElementsAre("4 -", "3 open", "1 open", "5 paid", "2 paid"));
}

TEST(query, makes_one_row_of_a_group) {
    EXPECT_THAT(rows_of("SELECT state, count(*), sum(amount), max(id) FROM orders "
                        "GROUP BY state ORDER BY state"),
                ElementsAre("open 2 10.75 3", "paid 2 20 5", "- 1 7 4"));
    EXPECT_THAT(rows_of("SELECT state FROM orders GROUP BY 1 HAVING count(amount) > 1"),
                ElementsAre("open"));
    EXPECT_THAT(rows_of("SELECT count(*), count(amount), count(DISTINCT state), "
                        "avg(amount)::numeric(9, 2), string_agg(state, '+') FROM orders"),
                ElementsAre("5 4 2 9.44 open+paid+open+paid"));
    EXPECT_THAT(rows_of("SELECT count(*), sum(id) FROM orders WHERE false"), ElementsAre("0 -"));
}

TEST(query, refuses_what_it_does_not_do) {
    EXPECT_THAT(rows_of("SELECT id, count(*) FROM orders"),
                ElementsAre("! column \"id\" must appear in the GROUP BY clause or be used in an "
                            "aggregate function"));
    EXPECT_THAT(rows_of("SELECT 1"),
                ElementsAre("! FROM is missing: name a topic, FROM \"logs.raw\""));
    EXPECT_THAT(rows_of("SELECT id FROM orders JOIN more ON true"),
                ElementsAre("! JOIN is not supported: a statement reads one topic"));
    EXPECT_THAT(rows_of("DELETE FROM orders"),
                ElementsAre("! DELETE is not supported: write SELECT"));
}

TEST(query, knows_from_when_on_records_count) {
    const auto from = [](const std::string& condition) {
        return query::prepare(parse("SELECT id FROM t WHERE " + condition)->front(), 7'200'000'000)
            .value()
            ->from_us();
    };
    EXPECT_EQ(from("_timestamp > now() - interval '1 hour'"), 3'600'000'000);
    EXPECT_EQ(from("id = 3 AND '1970-01-01 00:00:05' <= _timestamp"), 5'000'000);
    EXPECT_EQ(from("_timestamp BETWEEN 'epoch' AND now()"), 0);
    EXPECT_EQ(from("_timestamp > now() OR id = 3"), std::nullopt);
    EXPECT_EQ(from("_timestamp < now()"), std::nullopt);
    const auto through = [](const std::string& column) {
        const auto sql = "SELECT 1 FROM (SELECT " + column + " FROM t) s WHERE _timestamp > now()";
        return query::prepare(parse(sql)->front(), 5).value()->from_us();
    };
    EXPECT_EQ(through("*"), 5);
    EXPECT_EQ(through("_timestamp + interval '1 day' AS _timestamp"), std::nullopt);
}

}  // namespace
}  // namespace weir::transforms::sql
