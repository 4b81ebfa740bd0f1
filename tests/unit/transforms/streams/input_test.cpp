// Goal: a transform does not guess what its input is, skips blank lines, and keeps bytes that are
// not text. Method: single records by hand, results as text.
#include "tests/unit/transforms/streams/transformed.hpp"

namespace weir::transforms::streams {
namespace {

using data::stream_input;

lines read_as(stream_input input, const char* sql, std::string_view value) {
    return transformed({.sql = sql, .input = input}, {{.value = value}});
}

TEST(input, that_is_blank_is_never_a_bad_record) {
    for (const auto* value : {"", " \t", "\r"}) {
        for (const auto* sql : {"SELECT a FROM t", "SELECT message::int AS n FROM t",
                                "SELECT f.* FROM t, parse_regex(message, '(?<n>x)') f"})
            EXPECT_THAT(over(sql, value), IsEmpty()) << sql;
        EXPECT_THAT(read_as(stream_input::json, "SELECT * FROM t", value), IsEmpty());
        EXPECT_THAT(read_as(stream_input::debezium, "SELECT * FROM t", value), IsEmpty());
    }
    EXPECT_THAT(over("SELECT message FROM t", ""), ElementsAre(R"(out - {"message":""})"));
}

TEST(input, with_fields_beside_a_blank_message_is_skipped) {
    const auto* sql = "SELECT f.n, path::int FROM t, parse_regex(message, '(?<n>x)') f";
    EXPECT_THAT(over(sql, R"({"message":" ","path":1})"),
                ElementsAre(HasSubstr("? records are skipped")));
    for (const auto* value : {R"({"message":"y","path":1})", R"({"message":"","path":"/a"})"})
        EXPECT_THAT(over(sql, value), ElementsAre(HasSubstr("does not match"))) << value;
    EXPECT_THAT(over("SELECT message FROM t", R"({"message":"","path":1})"),
                ElementsAre(R"(out - {"message":""})"));
}

TEST(input, that_only_looks_like_an_envelope_keeps_its_members) {
    for (const std::string value :
         {R"({"op":"rename","source":{},"after":{"a":1}})",
          R"({"op":"u","source":"web","after":{"a":1}})",
          R"({"op":"d","source":{},"before":{"a":1},"actor":"ann"})", R"({"__op":"delete"})",
          R"({"schema":{"name":"order"},"payload":{"a":1}})"})
        EXPECT_THAT(over("SELECT * FROM t", value), ElementsAre("out - " + value));
}

TEST(input, is_what_the_option_says) {
    const std::string event = R"({"op":"c","source":{},"after":{"a":1}})";
    const auto* all = "SELECT * FROM t";
    EXPECT_THAT(read_as(stream_input::json, all, event), ElementsAre("out - " + event));
    EXPECT_THAT(read_as(stream_input::json, all, "text"),
                ElementsAre(HasSubstr("! the value is not")));
    EXPECT_THAT(read_as(stream_input::debezium, all, R"({"op":"c","after":{"a":1},"x":1})"),
                ElementsAre(R"(out - {"a":1})"));
    EXPECT_THAT(read_as(stream_input::debezium, all, "{}"),
                ElementsAre(HasSubstr("! the value is not")));
    EXPECT_THAT(read_as(stream_input::text, "SELECT message AS _value FROM t", R"({"message":1})"),
                ElementsAre(R"(out - {"message":1})"));
    EXPECT_THAT(read_as(stream_input::text, "SELECT a FROM t", "a"),
                ElementsAre(HasSubstr("7! with input")));
}

TEST(input, of_a_text_log_may_be_json) {
    const auto* sql = "SELECT message AS _value FROM t WHERE message LIKE '%failed%'";
    EXPECT_THAT(over(sql, R"({"a": "failed"})"), ElementsAre(R"(out - {"a": "failed"})"));
    EXPECT_THAT(read_as(stream_input::json, sql, R"({"a": "failed"})"), IsEmpty());
    EXPECT_THAT(over("SELECT a, message FROM t", R"({"a":1})"),
                ElementsAre(R"(out - {"a":1,"message":null})"));
}

TEST(input, suggests_nested_names) {
    const auto* order = R"({"c":{"firstName":"A","home":{"city":"B"}}})";
    for (const auto& [name, suggestion] :
         {std::pair("c.firstName", "in c; did you mean \"firstName\""),
          {"c.home.ctiy", "in c.home; did you mean \"city\""},
          {"c -> 'home' ->> 'ctiy'", "did you mean \"city\""},
          {"c.hoem.city", "did you mean \"home\""}}) {
        EXPECT_THAT(over(fmt::format("SELECT {} AS n FROM t", name), order),
                    ElementsAre(R"(out - {"n":null})", HasSubstr(suggestion)));
    }
}

TEST(input, keeps_its_bytes) {
    const data::record_header headers[] = {{"z", "\x9f"}, {"a", "1"}, {"z", "\xfe"}, {"n", {}}};
    const auto binary = [&](const char* sql) {
        return transformed({sql}, {{.key = "\x80k", .value = "\xffv", .headers = headers}});
    };
    const std::string kept = " z=\x9f a=1 z=\xfe n=-";
    EXPECT_THAT(binary("SELECT _value AS _key, _key AS _value FROM t"),
                ElementsAre("out \xffv \x80k" + kept));
    EXPECT_THAT(binary("SELECT message AS _value, _headers ->> 'z' AS _key FROM t"),
                ElementsAre("out \xfe \xffv" + kept));
    EXPECT_THAT(binary(R"(SELECT _value AS _value, _headers || '{"b":2}' AS _headers FROM t)"),
                ElementsAre("out \x80k \xffv" + kept + " b=2"));
    EXPECT_THAT(binary("SELECT _key_bytes || _value_bytes AS _value FROM t"),
                ElementsAre("out \x80k \x80k\xffv" + kept));
    EXPECT_THAT(binary("SELECT 'x' || _key AS _value FROM t"),
                ElementsAre(HasSubstr("would damage")));
    EXPECT_THAT(binary("SELECT md5(_key) AS h FROM t"),
                ElementsAre(testing::_, HasSubstr("? a key")));
}

TEST(input, from_another_transform_has_its_types) {
    const auto chained = [](const std::string& columns) {
        return over(
            "INSERT INTO mid SELECT n::int, d::date FROM t; SELECT " + columns + " FROM mid",
            R"({"n":"5","d":"2026-01-31"})");
    };
    EXPECT_THAT(chained("n / 2 AS h, d + 1 AS e, x"),
                ElementsAre(R"(out - {"h":2,"e":"2026-02-01","x":null})"));
    EXPECT_THAT(chained("left(d, 4) AS y"),
                ElementsAre(R"(out - {"y":"2026"})", HasSubstr("read without its types")));
}

}  // namespace
}  // namespace weir::transforms::streams
