// Goal: any field of any record gives a legal index name, label or URL. Method: tables of templates
// and values.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connectors/http/bulk.hpp"
#include "connectors/http/record_fields.hpp"
#include "tests/unit/connectors/http/component.hpp"

namespace weir::connectors::http {
namespace {

record_template field_template(std::string_view text) {
    return record_template::compile(with_date_places(with_field_places(text))).value();
}

std::string with_fields(std::string_view text, std::string_view value, escape how) {
    record_list records;
    auto& record = records.add(R"({"id":7})", value);
    const weir_header header = {sdk::text("app"), sdk::text_value(WEIR_BYTES, "Shop")};
    record.headers = &header;
    record.header_count = 1;
    std::string out;
    const auto done = field_template(text).expand(record, how, out);
    return done ? out : done.error();
}

TEST(fields, are_found_in_value_key_and_headers) {
    const auto* value =
        R"({"x":{"a":0},"a":"A\"","p":{"n":1.5},"p.m":true,"e":"","z":null,"l":[1]})";
    const std::vector<std::pair<const char*, const char*>> cases = {
        {"{value.a}", "A\""},  {"{value.p.n}", "1.5"},   {"{value.p.m}", "true"},
        {"{{ a }}", "A\""},    {"{{ .p.n }}", "1.5"},    {"%{[p][n]}", "1.5"},
        {"{key.id}", "7"},     {"{header.app}", "Shop"}, {"{value.no}", ""},
        {"{value.e:-d}", "d"}, {"{value.z:-d}", "d"},    {"{value.l:-d}", "d"},
        {"{value.p:-d}", "d"}, {"{value.a.b:-d}", "d"},  {"{header.no:-d}", "d"},
        {"{{a b}}", "{a b}"},  {"%{+yyyy}", "2023"}};
    for (const auto& [text, expected] : cases)
        EXPECT_EQ(with_fields(text, value, escape::label), expected) << text;
    for (const auto* other : {"a line", "", "[1]", "{\"a\":", "\"a\""})
        EXPECT_EQ(with_fields("{value.a:-d}", other, escape::label), "d") << other;
}

TEST(fields, give_legal_index_names) {
    const std::vector<std::pair<std::string, std::string>> cases = {
        {"Web Shop/A:b#c*,?<>|\\\\\\\"\\n", "web_shop_a_b_c_________"},
        {"_-+a", "a"},
        {".kibana", "kibana"},
        {"..", "unknown"},
        {"", "unknown"},
        {"\xc3\x89t\xff", "u00c9t_ufffd"},
        {std::string(300, 'a'), std::string(100, 'a')}};
    for (const auto& [field, expected] : cases) {
        const auto name = with_fields("{value.a}", "{\"a\":\"" + field + "\"}", escape::index);
        EXPECT_EQ(name, expected);
    }
    EXPECT_EQ(with_fields("logs-{value.a}-%Y", "{}", escape::index), "logs-unknown-2023");
    EXPECT_EQ(with_fields("{key}", "{}", escape::index), "{_id__7}");
    EXPECT_EQ(with_fields(std::string(254, 'a') + "{topic}", "{}", escape::index).size(), 255U);
}

TEST(fields, are_encoded_in_urls_and_cut_in_labels) {
    EXPECT_EQ(with_fields("/{value.a}", R"({"a":"b/c"})", escape::url), "/b%2Fc");
    EXPECT_THAT(with_fields("/{value.a}", "{}", escape::url), testing::HasSubstr("no such field"));
    const auto value = "{\"a\":\"" + std::string(5000, 'x') + "\"}";
    EXPECT_EQ(with_fields("{value.a}", value, escape::label).size(), label_bytes_max);
}

TEST(fields, that_are_missing_are_named) {
    record_list records;
    const auto& record = records.add("k", R"({"a":1})");
    EXPECT_EQ(field_template("{value.a}{value.b:-x}{value.c}").missing_field(record), "{value.c}");
    EXPECT_EQ(field_template("{topic}{value.a}").missing_field(record), "");
}

TEST(fields, of_a_tombstone_delete_in_no_wrong_index) {
    record_list records;
    const auto& tombstone = records.add(R"({"id":7})", {});
    std::string body;
    bulk_shape shape = {.index = field_template("{value.a}"), .id = document_id::key};
    EXPECT_FALSE(append_action(tombstone, shape, record_origins(""), body));
    shape.index = field_template("{key.id}");
    EXPECT_TRUE(append_action(tombstone, shape, record_origins(""), body));
}

}  // namespace
}  // namespace weir::connectors::http
