// Goal: conditions mean what Jayway's JsonPath makes of them, on typed values and on JSON texts,
// and a fault is told with its place. Method: conditions with records that fit and that do not; all
// beginnings of a condition; random ones against what they were made of.
#include "transforms/smt/condition.hpp"

#include <gtest/gtest.h>

#include <random>

#include "transforms/smt/chain.hpp"
#include "transforms/smt/json_text.hpp"

namespace weir::transforms::smt {
namespace {

using namespace connect;
using verdict = condition::verdict;

verdict test(std::string_view asked, std::string_view json) {
    data::arena memory;
    const auto made = condition::parse(asked);
    if (!made) throw std::runtime_error(made.error());
    return made->test(read_json_text(json, memory).value_or(data::make_null()));
}
bool fits(std::string_view predicate, std::string_view json) {
    return test("$[?(" + std::string(predicate) + ")]", json) == verdict::yes;
}
std::string error_of(std::string_view asked) {
    const auto made = condition::parse(asked);
    return made ? "" : made.error();
}

TEST(condition, fields_are_compared_with_texts_numbers_and_words) {
    constexpr std::string_view log =
        R"({"level":"debug","ms":12,"p":1.5,"ok":true,"n":null,"s":"12"})";
    for (const auto* yes :
         {"@.level == 'debug'", "@.level==\"debug\"", "'debug' == @.level", "@['level'] != 'info'",
          "@.ms > 11", "@.ms >= 12", "@.ms <= 12.0", "@.p < 2", "@.ok == true", "@.n == null",
          "@.ms == '12'", "@.s == 12", "@.level > 'a'", "@.ms == @.s", "@.n", "@.p == 1.5e0"})
        EXPECT_TRUE(fits(yes, log)) << yes;
    for (const auto* no : {"@.level == 'DEBUG'", "@.level != 'debug'", "@.ms > 12", "@.level > 3",
                           "@.ok == 'true'", "@.n != null", "@.ms == null", "@.ok == false"})
        EXPECT_FALSE(fits(no, log)) << no;
}

TEST(condition, json_texts_may_have_raw_tabs_and_leading_zeros) {
    EXPECT_TRUE(fits("@.n == 7 && @.s == 'a\tb'", "{\"s\": \"a\tb\", \"n\": 007}"));
    EXPECT_FALSE(fits("@.n == 7", R"({"s": "\q", "n": 7})"));
    EXPECT_FALSE(fits("@.n == 7", R"({"s": nan, "n": 7})"));
}

TEST(condition, a_field_that_is_not_there_is_equal_to_nothing) {
    EXPECT_FALSE(fits("@.a == 'x'", "{}"));
    EXPECT_FALSE(fits("@.a == null", "{}"));
    EXPECT_TRUE(fits("@.a != 'x'", "{}"));
    EXPECT_FALSE(fits("@.a", "{}"));
    EXPECT_TRUE(fits("!@.a", "{}"));
    EXPECT_FALSE(fits("@.a < 1", "{}"));
}

TEST(condition, expressions_fit_the_whole_text) {
    constexpr std::string_view log = R"({"m":"GET /health","n":404})";
    EXPECT_TRUE(fits("@.m =~ /GET .*/", log));
    EXPECT_TRUE(fits("@.m =~ /.*\\/HEALTH/i", log));
    EXPECT_TRUE(fits("@.n =~ /4\\d\\d/", log));
    EXPECT_FALSE(fits("@.m =~ /health/", log));
    EXPECT_FALSE(fits("@.x =~ /.*/", log));
}

TEST(condition, parts_are_joined_and_paths_lead_into_them) {
    constexpr std::string_view log = R"({"a":1,"b":{"c d":{"e":2}},"l":[{"q":1},{"q":5}]})";
    EXPECT_TRUE(fits("@.a == 2 || @.a == 1 && @.b['c d'].e == 2", log));
    EXPECT_FALSE(fits("(@.a == 1 || @.a == 2) && @.b['c d'].e == 3", log));
    EXPECT_EQ(test("$.b['c d'][?(@.e == 2)]", log), verdict::yes);
    EXPECT_EQ(test("$.l[?(@.q > 4)]", log), verdict::yes);
    EXPECT_EQ(test("$.l[?(@.q > 5)]", log), verdict::no);
    EXPECT_EQ(test("$.x[?(@.q > 5)]", log), verdict::missing);
    EXPECT_EQ(test("$[?(@.q > 5)]", "no json"), verdict::missing);
}

TEST(condition, a_fault_has_its_place) {
    EXPECT_EQ(error_of("level == 'x'"),
              "at character 1: expected a condition such as $[?(@.level == 'error')]");
    EXPECT_TRUE(error_of("$[?(@.level = 'x')]").starts_with("at character 13: expected an op"));
    EXPECT_TRUE(error_of("$[?(@.level == x)]").starts_with("at character 16: expected a field"));
    EXPECT_TRUE(error_of("$[?(@.level == 'x)]").starts_with("at character 16: expected a closing"));
    EXPECT_TRUE(
        error_of("$[?(@.a =~ /(/)]").starts_with("at character 12: expected a valid regular exp"));
    EXPECT_TRUE(error_of("$[?(@.a == /a/)]").starts_with("at character 9: expected =~"));
    EXPECT_TRUE(error_of("$[?(@.a[0] == 1)]").starts_with("at character 8: "));
    EXPECT_TRUE(error_of("$..a[?(@.b)]").starts_with("at character 3: expected a field name"));
    EXPECT_TRUE(error_of("$[?(@.a in ['b'])]").starts_with("at character 9: "));
    EXPECT_TRUE(error_of("$[?(@.a)] x").starts_with("at character 11: expected the end"));
    const std::string whole = R"($.a['b'][?(!(@.c == "d" && @.e =~ /f/i) || 1.5 < @.g)])";
    EXPECT_EQ(error_of(whole), "");
    for (std::size_t size = 0; size < whole.size(); ++size)
        EXPECT_NE(error_of(whole.substr(0, size)), "") << size;
    EXPECT_NE(error_of("$[?(" + std::string(100'000, '(')), "");
    EXPECT_NE(error_of("$[?(" + std::string(100'000, '!')), "");
}

// Random trees of comparisons with constants, whose truth is known.
struct made_condition {
    std::string text;
    bool holds = false;
};
made_condition random_condition(std::mt19937& random, int depth) {
    const auto draw = [&random](int below) { return static_cast<int>(random() % below); };
    if (depth == 0 || draw(3) == 0) {
        const int left = draw(4);
        return {"@.n > " + std::to_string(left), 2 > left};
    }
    const auto left = random_condition(random, depth - 1);
    const auto right = random_condition(random, depth - 1);
    switch (draw(3)) {
        case 0:
            return {"(" + left.text + ") && (" + right.text + ")", left.holds && right.holds};
        case 1:
            return {"(" + left.text + ")||(" + right.text + ")", left.holds || right.holds};
        default:
            return {"!(" + left.text + ")", !left.holds};
    }
}

TEST(condition, random_ones_mean_what_they_were_made_of) {
    std::mt19937 random(7);
    for (int round = 0; round < 2000; ++round) {
        const auto made = random_condition(random, 5);
        EXPECT_EQ(fits(made.text, R"({"n":2})"), made.holds) << made.text;
    }
}

bool keeps(const std::vector<std::pair<std::string, std::string>>& options, data::value value) {
    const auto chain =
        make_chain({{.type = "io.confluent.connect.transforms.Filter$Value", .options = options}});
    EXPECT_TRUE(chain.has_value()) << chain.error()[0].reason;
    data::arena memory;
    data::record record = {};
    record.value = value;
    return (*chain)->apply(record, memory).value();
}

TEST(value_filter, has_a_side) {
    const auto made = make_chain({{.type = "Filter", .options = {{"filter.condition", "x"}}}});
    ASSERT_FALSE(made.has_value());
    EXPECT_TRUE(made.error()[0].reason.contains("Filter$Value")) << made.error()[0].reason;
}

TEST(value_filter, keeps_or_drops_typed_values_and_texts) {
    const std::pair<std::string, std::string> debug = {"filter.condition",
                                                       "$[?(@.level == 'debug')]"};
    const std::array pairs = {data::make_string("level"), data::make_string("debug")};
    const auto texts = {data::make_map(pairs), data::make_string(R"({"level":"debug"})"),
                        data::make_text(WEIR_JSON, R"({"level":"debug"})")};
    for (const auto& each : texts) {
        EXPECT_TRUE(keeps({debug, {"filter.type", "include"}}, each));
        EXPECT_FALSE(keeps({debug, {"filter.type", "exclude"}}, each));
    }
    EXPECT_TRUE(keeps({debug, {"filter.type", "exclude"}}, data::make_string("a plain line")));
    EXPECT_TRUE(keeps({debug, {"filter.type", "include"}, {"missing.or.null.behavior", "include"}},
                      data::make_null()));
    const auto chain =
        make_chain({{.type = "Filter$Value", .options = {debug, {"filter.type", "include"}}}});
    data::arena memory;
    data::record tombstone = {};
    EXPECT_FALSE((*chain)->apply(tombstone, memory).has_value());
}

}  // namespace
}  // namespace weir::transforms::smt
