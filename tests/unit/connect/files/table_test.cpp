// Goal: types are read as Postgres names them and widen without loss, and values convert exactly
// or say that they do not. Method: tables of cases, and seeded decimals and times as round trips.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

#include "base/time/postgres_time.hpp"
#include "connect/data/decimal.hpp"
#include "connect/files/table/shredder.hpp"

namespace weir::connect::files {
namespace {

using data::encoding;

column type_of(std::string_view name) {
    return parse_type(name, {}).value();
}

template <class Number>
Number number_in(const std::string& bytes) {
    Number out{};
    EXPECT_EQ(bytes.size(), sizeof(out));
    std::memcpy(&out, bytes.data(), std::min(bytes.size(), sizeof(out)));
    return out;
}

TEST(column, lists_are_read_as_people_write_them) {
    const auto columns = parse_columns(
        "(\n Id BIGINT, \"a,\"\"b\" numeric( 10 , 2 )[][],\tat timestamp(3)  with time zone,\r\n"
        " v varchar(5), n numeric(40), )",
        {.kind = column_kind::float64});
    ASSERT_TRUE(columns) << columns.error();
    std::string found;
    for (const auto& [is, uses_option] : *columns)
        found += is.name + ' ' + type_name(is) + (uses_option ? "!;" : ";");
    EXPECT_EQ(found, "Id bigint;a,\"b numeric(10,2)[];at timestamptz;v text;n double precision!;");
    for (const auto* wrong : {"", "a", "a int, a int", "a int,, b int", "\"a int", "a numeric(0)",
                              "a int not null", "a numeric(1,2,3)"})
        EXPECT_FALSE(parse_columns(wrong, {})) << wrong;
}

TEST(column, widens_to_a_type_that_holds_both) {
    const std::array<const char*, 3> cases[] = {{"int", "bigint", "bigint"},
                                                {"real", "float8", "double precision"},
                                                {"bigint", "float8", "text"},
                                                {"numeric(5,3)", "numeric(6,1)", "numeric(8,3)"},
                                                {"int", "numeric(3,2)", "numeric(12,2)"},
                                                {"numeric(38)", "numeric(2,1)", "text"},
                                                {"int[]", "bigint[]", "bigint[]"},
                                                {"int[]", "int", "text"},
                                                {"timestamp", "timestamptz", "timestamptz"},
                                                {"timestamp", "bigint", "text"},
                                                {"date", "date", "date"}};
    for (const auto& [first, second, both] : cases) {
        EXPECT_EQ(type_name(widened(type_of(first), type_of(second))), both);
        EXPECT_EQ(type_name(widened(type_of(second), type_of(first))), both);
    }
}

TEST(value_converter, rounds_decimals_and_refuses_those_that_are_too_large) {
    const std::tuple<const char*, value_fit, std::int32_t> cases[] = {
        {"1.5", value_fit::exact, 150},       {"-.005", value_fit::nearest, -1},
        {"0.0049", value_fit::nearest, 0},    {"1.2300000", value_fit::exact, 123},
        {"12E-2", value_fit::exact, 12},      {"9.9e+2", value_fit::exact, 99000},
        {"1e-999999", value_fit::nearest, 0}, {"0e999999", value_fit::exact, 0},
        {"999.995", value_fit::invalid, 0},   {"1e999999", value_fit::invalid, 0},
        {"1.2.3", value_fit::invalid, 0},     {"", value_fit::invalid, 0},
        {"NaN", value_fit::absent, 0}};
    value_converter converter;
    for (const auto& [text, fit, unscaled] : cases) {
        std::string out;
        EXPECT_EQ(converter.append(data::make_string(text), {}, type_of("numeric(5,2)"), out), fit)
            << text;
        EXPECT_EQ(out.empty() ? 0 : number_in<std::int32_t>(out), unscaled) << text;
    }
}

TEST(value_converter, keeps_decimals_of_every_precision) {
    std::mt19937 random(54);
    value_converter converter;
    for (int round = 0; round < 5000; ++round) {
        const int precision = static_cast<int>(random() % 38) + 1;
        const auto to = decimal_column(precision, static_cast<int>(random() % 38) % precision);
        std::string text = random() % 2 == 0 ? "-" : "";
        for (int digit = precision; digit > 0; --digit) {
            if (digit == to.scale) text += '.';
            text += round % 3 == 0 ? '9' : static_cast<char>('1' + random() % 9);
        }
        std::string out;
        ASSERT_EQ(converter.append(data::make_string(text), {}, to, out), value_fit::exact) << text;
        if (precision <= 18) std::ranges::reverse(out);
        const auto scale = static_cast<std::int16_t>(to.scale);
        ASSERT_EQ(data::plain_decimal_text(data::make_decimal(out, scale)), text);
    }
}

TEST(value_converter, reads_times_in_every_encoding) {
    constexpr std::int64_t noon_us = 43'200'000'000;
    const std::tuple<encoding, weir_kind, const char*> cases[] = {
        {encoding::untyped, WEIR_STRING, "1970-01-01T12:00:00Z"},
        {encoding::untyped, WEIR_STRING, "1970-01-01 17:30+0530"},
        {encoding::untyped, WEIR_STRING, "1970-01-01T00:00:00,000000000-12"},
        {encoding::timestamp_ms, WEIR_JSON, "43200000"},
        {encoding::timestamp_ns, WEIR_JSON, "43200000000000"}};
    value_converter converter;
    for (const auto& [is, kind, text] : cases) {
        std::string out;
        EXPECT_EQ(
            converter.append(data::make_text(kind, text), {.is = is}, type_of("timestamp"), out),
            value_fit::exact);
        EXPECT_EQ(number_in<std::int64_t>(out), noon_us) << text;
    }
    std::string cut;
    EXPECT_EQ(converter.append(data::make_string("1970-01-01T11:59:59.999999999Z"), {},
                               type_of("timestamp"), cut),
              value_fit::nearest);
    EXPECT_EQ(number_in<std::int64_t>(cut), noon_us - 1);
    for (const auto* wrong : {"1970-02-29", "1970-01-01T", "1970-01-01T12:00:00.", "01/02/1970",
                              "1970-01-01T25:00", "1970-01-01T12:00+5", "1970-01-01T12:00 CET"})
        EXPECT_FALSE(base::parse_iso_moment(wrong)) << wrong;
    EXPECT_EQ(base::parse_iso_moment("0044-03-15 BC")->days,
              base::parse_iso_moment("-0043-03-15Z")->days);
}

TEST(value_converter, decodes_values_for_json_and_refuses_times_as_numbers) {
    const weir_value days[] = {data::make_text(WEIR_JSON, "19783"), data::make_null()};
    const weir_value members[] = {data::make_string("price"), data::make_string("BNI="),
                                  data::make_string("days"), data::make_array(days)};
    const value_source price{.name = "price", .is = encoding::decimal, .scale = 2};
    const value_source dates{.name = "days", .is = encoding::date, .is_array = true};
    const auto text_of = [](const weir_value& value, const value_source& from, const char* type) {
        std::string out;
        value_converter().append(value, from, type_of(type), out);
        return out.empty() ? "refused" : out.substr(4);
    };
    EXPECT_EQ(text_of(members[1], price, "jsonb"), "12.34");
    EXPECT_EQ(text_of(members[3], dates, "text"), R"(["2024-03-01",null])");
    EXPECT_EQ(text_of(data::make_map(members), {.children = {price, dates}}, "jsonb"),
              R"({"price":12.34,"days":["2024-03-01",null]})");
    const weir_value pair[] = {days[0], members[1]};
    const weir_value pairs[] = {data::make_array(pair)};
    value_source map{.is_map = true, .children = {{.name = "key"}, price}};
    map.children[1].name = "value";
    EXPECT_EQ(text_of(data::make_array(pairs), map, "jsonb"), "[[19783,12.34]]");
    EXPECT_EQ(text_of(days[0], {.is = encoding::timestamp_ms, .is_instant = true}, "text"),
              "1970-01-01T00:00:19.783Z");
    EXPECT_EQ(text_of(days[0], {.is = encoding::date}, "bigint"), "refused");
}

TEST(value_converter, writes_intervals_as_postgres_does) {
    const std::pair<const char*, const char*> cases[] = {
        {"P1Y2M3DT4H5M6.5S", "1 year 2 mons 3 days 04:05:06.5"},
        {"P-1Y-2M3DT-4H-5M-6S", "-1 years -2 mons +3 days -04:05:06"},
        {"P0Y0M-1DT123H0M0S", "-1 days +123:00:00"},
        {"P0Y0M0DT0H0M-0.5S", "-00:00:00.5"},
        {"P0Y1M0DT0H0M0S", "1 mon"}};
    value_converter converter;
    for (const auto& [iso, text] : cases) {
        std::string out;
        converter.append(data::make_string(iso), {.is = encoding::interval}, {}, out);
        EXPECT_EQ(out.substr(4), text);
    }
}

TEST(shredder, gives_lists_the_levels_of_parquet) {
    const auto to = type_of("int[]");
    const auto plan = plan_column(to, {.is = encoding::int32, .is_exact = true}, 0);
    column_batch batch{.leaves = {{}}};
    shredder rows;
    EXPECT_EQ(rows.append(plan, data::make_null(), batch), value_fit::exact);
    EXPECT_EQ(rows.append(plan, data::make_string("{}"), batch), value_fit::exact);
    EXPECT_EQ(rows.append(plan, data::make_string("{{1},{NULL}}"), batch), value_fit::nearest);
    EXPECT_THAT(batch.leaves[0].levels, testing::ElementsAre(0, 0, 1, 0, 3, 0, 2, 1));
    std::string saved;
    batch.save(saved);
    batch.save(saved);
    batch.clear();
    batch.restore(saved);
    EXPECT_EQ(batch.leaves[0].values.size(), 8U);
    EXPECT_EQ(rows.append(plan, data::make_string("{1"), batch), value_fit::invalid);
}

}  // namespace
}  // namespace weir::connect::files
