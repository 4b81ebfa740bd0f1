// Goal: no statement overflows the stack or takes exponential time, and flat lists have no limit.
// Method: generated statements of each shape. The deep ones are parsed on a thread with a small
// stack.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <pthread.h>

#include "tests/unit/transforms/sql/selected.hpp"

namespace weir::transforms::sql {
namespace {

using testing::HasSubstr;

const topic_record one_record{.value = R"({"a": 1})"};

// `before` and `after` are repeated around `middle`.
struct chain_shape {
    std::string_view before;
    std::string_view middle;
    std::string_view after;

    std::string text(int links) const {
        std::string out;
        for (int link = 0; link < links; ++link)
            out += before;
        out += middle;
        for (int link = 0; link < links; ++link)
            out += after;
        return out;
    }
};

std::string selected_on_small_stack(std::string sql) {
    pthread_attr_t attributes;
    pthread_attr_init(&attributes);
    pthread_attr_setstacksize(&attributes, std::size_t{256} << 10);
    const auto run = [](void* text) -> void* {
        auto& own = *static_cast<std::string*>(text);
        own = selected(own, one_record);
        return nullptr;
    };
    pthread_t thread;
    if (pthread_create(&thread, &attributes, run, &sql) == 0) pthread_join(thread, nullptr);
    pthread_attr_destroy(&attributes);
    return sql;
}

TEST(deep_chains, are_refused_before_anything_recurses) {
    const chain_shape shapes[] = {
        {"", "a", "+a"},
        {"", "a", "::int"},
        {"", "a", "[1]"},
        {"", "a", ".a"},
        {"", "a", " ISNULL"},
        {"", "a", "+t.and"},
        {"", "a", "+f(1,2)"},
        {"", "a", "+CASE WHEN a THEN t.end END"},
        {"", "a", " BETWEEN 1 AND 2 ISNULL"},
        {"", "a", " AT TIME ZONE a"},
        {"", "a,a", " UNION SELECT a,a"},
        {"", "1 case", " UNION SELECT 1 end"},
        {"", "a FROM t", " JOIN t ON a AND a"},
        {"NOT ", "a", ""},
        {"f(", "a", ")"},
        {"(", "a", ").a"},
        {"(", "(a)", " AND(a))"},
        {"(", "a", ",a)"},
        {"(SELECT ", "a", ")"},
        {"ARRAY[", "a", "]"},
        {"CASE WHEN a THEN 1 ELSE ", "a", " END"},
    };
    for (const auto& each : shapes) {
        EXPECT_EQ(selected_on_small_stack("SELECT " + each.text(2600)),
                  "[SEL] the expression is nested too deep")
            << each.text(1);
    }
    const chain_shape parentheses = {"(", "a", ")"};
    EXPECT_THAT(selected_on_small_stack("SELECT " + parentheses.text(20'000)),
                HasSubstr("too deep"));
}

TEST(chains_within_the_limit, are_evaluated_or_refused_on_a_small_stack) {
    const chain_shape shapes[] = {{"", "a", "+0"}, {"abs(", "a", ")"}, {"(SELECT ", "a", ")"}};
    for (const auto& each : shapes) {
        for (const int links : {20, 80, 490, 700}) {
            EXPECT_THAT(selected_on_small_stack("SELECT " + each.text(links) + " FROM t"),
                        testing::AnyOf("1", HasSubstr("too deep")));
        }
    }
}

TEST(flat_lists, have_any_length) {
    const std::pair<std::string_view, chain_shape> lists[] = {
        {"{}", {"", "a = 1", " AND a BETWEEN 0 AND 1"}},
        {"{}", {"a = 2 OR ", "a = 1", ""}},
        {"a IN ({})", {"-2, ", "1", ""}},
        {"1 = ANY (ARRAY[{}])", {"2, ", "1", ""}},
        {"CASE {} END", {"WHEN a = 2 THEN false ", "ELSE true", ""}},
    };
    for (const auto& [around, each] : lists) {
        const auto condition = fmt::format(fmt::runtime(around), each.text(2600));
        EXPECT_EQ(selected("SELECT a FROM t WHERE " + condition, one_record), "1") << each.text(1);
    }
}

// In `link`, {0} is the query before it.
std::string common_tables(std::string_view first, std::string_view link, int links) {
    std::string out = fmt::format("WITH c0 AS ({})", first);
    for (int index = 1; index <= links; ++index)
        out += fmt::format(", c{} AS ({})", index,
                           fmt::format(fmt::runtime(link), fmt::format("c{}", index - 1)));
    return out + fmt::format(" SELECT x FROM c{}", links);
}

TEST(common_tables, that_double_at_each_step_do_not_multiply_the_work) {
    const auto result_of = [](std::string_view first, std::string_view link, int links) {
        return selected(common_tables(first, link, links), one_record);
    };
    EXPECT_EQ(result_of("SELECT a x FROM t", "SELECT x + x AS x FROM {0}", 70),
              "1180591620717411303424");
    EXPECT_THAT(result_of("SELECT a x FROM t", "SELECT x FROM {0}", 200), HasSubstr("too deep"));
    EXPECT_THAT(result_of("SELECT a x FROM t", "SELECT *, * FROM {0}", 60),
                HasSubstr("at most 5000 columns"));
    for (const auto* link : {"SELECT l.x FROM {0} l, {0} r",
                             "SELECT (SELECT x FROM {0}) + (SELECT x FROM {0}) AS x"}) {
        EXPECT_THAT(selected(common_tables("SELECT 1 x", link, 30) + ", t", one_record),
                    HasSubstr("too complex"));
    }
    const chain_shape repeated = {"(SELECT ", "(a = 1)", " BETWEEN true AND true)"};
    EXPECT_THAT(selected("SELECT " + repeated.text(40) + " FROM t", one_record),
                HasSubstr("too complex"));
}

}  // namespace
}  // namespace weir::transforms::sql
