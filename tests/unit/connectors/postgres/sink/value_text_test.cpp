// Goal: each encoding becomes the text that Postgres reads as the same value, and an ambiguous one
// is refused. Method: examples.
#include "connectors/postgres/sink/value_text.hpp"

#include <gtest/gtest.h>

#include "connect/converters/json_reader.hpp"
#include "connectors/postgres/sink/outline.hpp"

namespace weir::connectors::postgres {
namespace {

std::string converted(const std::string& json, char letter, const target_column& to) {
    connect::data::arena memory;
    const auto document = "[" + json + "]";
    const auto array = connect::converters::json_reader().read(
        document, memory, connect::converters::json_numbers::raw);
    const auto text =
        value_writer(memory).text_of(array->of.items[0], {connect::data::encoding{letter}, 2}, to);
    return std::string(text.value_or("refused"));
}

TEST(value_text, debeziums_encodings_become_the_text_of_postgres) {
    using enum type_family;
    const std::tuple<const char*, char, type_family, const char*> cases[] = {
        {R"("C7c=")", 'n', decimal, "29.99"},
        {R"({"scale":1,"value":"/w=="})", 'N', decimal, "-0.1"},
        {"12345678901234567890.10", '?', decimal, "12345678901234567890.10"},
        {"19782", 'd', date, "2024-02-29"},
        {"-735160", 'd', date, "0044-03-15 BC"},
        {"-2147483648", 'd', date, "-infinity"},
        {"-1", 'P', timestamp, "1969-12-31T23:59:59.999"},
        {"9223372036825200000", 'P', timestamp, "infinity"},
        {"922337203682520000", 'P', timestamp, "refused"},
        {R"("+12345-01-01T00:00:00Z")", 'z', timestamp, "12345-01-01T00:00:00Z"},
        {"86400000000", 'q', time, "24:00:00"},
        {"-2629800000001", 'v', interval, "-730:30:00.000001"},
        {"1700000000", '?', timestamp, "refused"},
        {"1700000000", 'P', number, "1700000000"},
        {R"("AP8=")", 'y', bytea, "\\x00ff"},
        {R"("AP8=")", '?', bytea, "refused"},
        {R"("BQE=")", 'y', varbit, "100000101"},
        {R"("{\"a\":null,\"b\":\"c\"}")", 'j', hstore, R"("a"=>NULL,"b"=>"c")"},
        {R"("a\u0000")", '?', other, "a\xef\xbf\xbd"},
        {R"(["\u0000","\\u0000",1.50])", '?', jsonb, R"(["\ufffd","\\u0000",1.50])"},
        {R"("1")", '?', jsonb, R"("1")"},
        {R"("1")", 'j', jsonb, "1"}};
    for (const auto& [text, letter, family, expected] : cases)
        EXPECT_EQ(converted(text, letter, {.family = family}), expected) << text;
    EXPECT_EQ(converted(R"("BQ==")", 'y', {.family = bit, .modifier = 5}), "00101");
    EXPECT_EQ(converted(R"([["NULL",null],["a\"","\\"]])", 's', {.is_array = true}),
              R"({{"NULL",NULL},{"a\"","\\"}})");
}

TEST(outline, a_partition_bound_cannot_carry_sql) {
    for (const auto* each : {"DEFAULT", "FOR VALUES FROM ('-1', MINVALUE) TO (2.5, 'it''s;')",
                             "FOR VALUES WITH (modulus 4, remainder 0)"})
        EXPECT_TRUE(is_partition_bound(each)) << each;
    for (const auto* each : {"DEFAULT;", "FOR VALUES IN (f(1))", "FOR VALUES IN (E'a')",
                             "FOR VALUES IN ('a)", "DEFAULT --"})
        EXPECT_FALSE(is_partition_bound(each)) << each;
}

TEST(outline, a_type_from_a_record_cannot_carry_sql) {
    for (const auto* each : {"numeric(5,-2)[]", "timestamp(3) with time zone", R"(s."a"";--")"})
        EXPECT_TRUE(is_type_name(each)) << each;
    for (const auto* each : {"int; DROP TABLE t", "int --", "int /*", "int, b int", "int)",
                             "bit(--1)", "\"a", "t('x')", "t(f())"})
        EXPECT_FALSE(is_type_name(each)) << each;
}

}  // namespace
}  // namespace weir::connectors::postgres
