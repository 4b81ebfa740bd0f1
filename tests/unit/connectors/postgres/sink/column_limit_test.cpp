// Goal: a limit finds exactly the values that Postgres would store shortened. Method: examples.
#include "connectors/postgres/sink/column_limit.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::postgres {
namespace {

TEST(column_limit, a_scale_counts_the_exponent_of_a_number) {
    const std::tuple<const char*, int, bool> cases[] = {
        {"1.25", 2, false},   {"1.2500", 2, false},  {"-1.251", 2, true},    {"1.2345E7", 2, false},
        {"1.0E-4", 2, true},  {"1e-2", 2, false},    {"1.2345e+1", 2, true}, {"1500e-5", 3, false},
        {"1500e-5", 2, true}, {"1200", -2, false},   {"1210.0", -2, true},   {"1.2e3", -2, false},
        {"0.000", -2, false}, {"Infinity", 0, false}};
    for (const auto& [text, scale, is_rounded] : cases) {
        const column_limit limit = {.is = column_limit::kind::scale, .bound = scale};
        EXPECT_EQ(limit.is_exceeded_by(text), is_rounded) << text << " with the scale " << scale;
    }
}

bool is_shortened(std::string_view text, target_column column, const std::string& source_type,
                  limit_choices choices) {
    column.name = "v";
    const auto limits =
        limits_of({.columns = {column}}, {.columns = {{"v", source_type}}}, choices);
    return !limits.empty() && limits.front().is_exceeded_by(text);
}

TEST(column_limit, trailing_spaces_count_unless_they_may_be_padding) {
    const target_column padded = {.cast_type = "bpchar", .modifier = 4 + 5};
    EXPECT_TRUE(is_shortened("a ", padded, "text", {.knows_padding = true}));
    EXPECT_FALSE(is_shortened("a", padded, "text", {.knows_padding = true}));
    EXPECT_FALSE(is_shortened("a ", padded, "character(2)", {.knows_padding = true}));
    EXPECT_FALSE(is_shortened("a ", padded, "text", {}));
    const target_column varying = {.cast_type = "character varying", .modifier = 4 + 2};
    EXPECT_TRUE(is_shortened("é  ", varying, "text", {}));
    EXPECT_FALSE(is_shortened("é ", varying, "text", {}));
    EXPECT_FALSE(is_shortened("a  ", varying, "character(3)", {}));
}

TEST(column_limit, a_float_column_keeps_the_values_of_its_own_type) {
    const target_column real = {.cast_type = "real", .family = type_family::number};
    const limit_choices rounding = {.checks_rounding = true};
    EXPECT_TRUE(is_shortened("0.10000000149", real, "double precision", rounding));
    EXPECT_FALSE(is_shortened("0.10000000149", real, "real", rounding));
    EXPECT_FALSE(is_shortened("0.1", real, "numeric", rounding));
}

}  // namespace
}  // namespace weir::connectors::postgres
