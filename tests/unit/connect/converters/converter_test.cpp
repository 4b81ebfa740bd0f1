// Goal: each converter makes the values that its name says, tombstones stay tombstones, and schemas
// are read once. Method: bytes by hand, there and back.
#include "connect/converters/converter.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "connect/converters/json_converter.hpp"
#include "connect/sdk/values.hpp"

namespace weir::connect::converters {
namespace {

using data::value;

class converters : public testing::Test {
  protected:
    value to_value(converter& by, std::string_view text) {
        const auto made = by.to_value(base::as_bytes(text), memory_, schemas_);
        EXPECT_TRUE(made.has_value()) << made.error();
        return made.value_or(data::make_null());
    }
    std::string to_text(converter& by, const value& from) {
        const auto made = by.to_bytes(from, memory_);
        if (!made) return made.error();
        return *made ? std::string(base::as_text(**made)) : "(none)";
    }
    std::unique_ptr<converter> make(std::string_view name, bool expand = false) {
        auto made = make_converter({.name = name, .expand_json = expand});
        EXPECT_TRUE(made.has_value());
        return std::move(*made);
    }

    data::arena memory_;
    data::schema_store schemas_;
};

TEST_F(converters, auto_asks_the_bytes_what_they_are) {
    const auto by = make("auto");
    EXPECT_EQ(to_value(*by, R"({"a":1})").kind, WEIR_JSON);
    EXPECT_EQ(to_value(*by, "[1,2]").kind, WEIR_JSON);
    EXPECT_EQ(to_value(*by, "{not json}").kind, WEIR_STRING);
    EXPECT_EQ(to_value(*by, "").kind, WEIR_STRING);
    EXPECT_EQ(to_value(*by, "5").kind, WEIR_STRING);
    EXPECT_EQ(to_value(*by, "\xff\xfe").kind, WEIR_BYTES);
    EXPECT_TRUE(data::is_null(*by->to_value(std::nullopt, memory_, schemas_)));
    EXPECT_EQ(data::text(to_value(*by, "{\n \"a\" : \"x y\"\r\n}\n")), R"({"a":"x y"})");
}

TEST_F(converters, auto_takes_json_apart_for_transforms) {
    const auto by = make("auto", true);
    const auto made = to_value(*by, R"({"a":{"b":7}})");
    ASSERT_EQ(made.kind, WEIR_MAP);
    EXPECT_EQ(data::find_field(*data::find_field(made, "a"), "b")->of.integer, 7);
    EXPECT_EQ(to_text(*by, made), R"({"a":{"b":7}})");
    EXPECT_EQ(to_value(*by, "{broken").kind, WEIR_STRING);
}

TEST_F(converters, bytes_and_strings_have_optional_schemas) {
    const auto strings = make("string");
    const auto text = to_value(*strings, "abc");
    EXPECT_EQ(text.schema->type, WEIR_STRING);
    EXPECT_EQ(text.schema->optional, 1);
    EXPECT_EQ(data::text(to_value(*strings, "a\xff")), "a\xef\xbf\xbd");
    const auto bytes = make("org.apache.kafka.connect.converters.ByteArrayConverter");
    EXPECT_EQ(to_value(*bytes, "\xff").kind, WEIR_BYTES);
    EXPECT_EQ(to_text(*bytes, text), "Invalid schema type for ByteArrayConverter: STRING");
    EXPECT_EQ(to_text(*strings, data::make_null()), "(none)");
}

TEST_F(converters, a_schema_is_read_once_and_written_once) {
    const auto by = make("json_schema");
    const std::string_view text =
        R"({"schema":{"type":"struct","fields":[{"type":"int64","optional":false,"field":"id"},)"
        R"({"type":"string","optional":true,"field":"name"}],"optional":false},)"
        R"("payload":{"id":5,"name":null}})";
    const auto first = to_value(*by, text);
    ASSERT_EQ(first.kind, WEIR_STRUCT);
    const auto count = schemas_.count();
    EXPECT_EQ(to_value(*by, text).schema, first.schema);
    EXPECT_EQ(schemas_.count(), count);
    EXPECT_EQ(to_text(*by, first), text);
    EXPECT_EQ(to_text(*by, first), text);
    EXPECT_FALSE(by->to_value(base::as_bytes(R"({"id":5})"), memory_, schemas_).has_value());
}

TEST_F(converters, null_is_the_default_only_for_those_who_ask) {
    const std::string schema =
        R"({"schema":{"type":"struct","fields":[{"type":"int64","optional":true,"default":7,)"
        R"("field":"a"},{"type":"int64","optional":false,"default":8,"field":"b"}],)"
        R"("optional":false},"payload":)";
    const auto read = [&](converter& by, std::string_view payload) {
        const auto text = schema + std::string(payload) + "}";
        return data::text(*to_json(to_value(by, text), memory_));
    };
    const auto by = make("json_schema");
    EXPECT_EQ(read(*by, R"({"a":null,"b":1})"), R"({"a":null,"b":1})");
    // What is missing, and what must not be null, has nothing but its default.
    EXPECT_EQ(read(*by, R"({"b":null})"), R"({"a":7,"b":8})");
    const auto from = to_value(*by, schema + R"({"a":null,"b":1}})");
    EXPECT_EQ(to_text(*make("json"), from), R"({"a":null,"b":1})");
    EXPECT_EQ(to_text(*make("auto"), from), R"({"a":null,"b":1})");
    const auto asked = make_converter({.name = "json", .replace_null_with_default = true});
    EXPECT_EQ(to_text(**asked, from), R"({"a":7,"b":1})");
    const auto reader = make_converter({.name = "json_schema", .replace_null_with_default = true});
    EXPECT_EQ(read(**reader, R"({"a":null,"b":1})"), R"({"a":7,"b":1})");
}

TEST_F(converters, an_unknown_name_lists_those_there_are) {
    const auto none = make_converter({.name = "protobuf"});
    ASSERT_FALSE(none.has_value());
    EXPECT_NE(none.error().find("json_schema"), std::string::npos);
    EXPECT_FALSE(make_converter({.name = "json", .decimal_format = "TEXT"}).has_value());
}

TEST_F(converters, every_value_is_json_for_those_who_ask) {
    EXPECT_EQ(data::text(*to_json(data::make_string("a\"b"), memory_)), R"("a\"b")");
    EXPECT_EQ(data::text(*to_json(data::make_decimal("\x04\xd2", 2), memory_)), "12.34");
    EXPECT_TRUE(data::is_null(*to_json(data::make_null(), memory_)));
    const std::array items = {data::make_integer(WEIR_INT8, 1), data::make_null()};
    EXPECT_EQ(data::text(*to_json(data::make_array(items), memory_)), "[1,null]");
    // A line of a log in Latin-1 stays readable; other bytes are whole.
    const auto bytes = [&](std::string_view text) {
        return std::string(data::text(*to_json(to_value(*make("auto"), text), memory_)));
    };
    EXPECT_EQ(bytes("caf\xe9 \"au lait\""), "\"caf\xef\xbf\xbd \\\"au lait\\\"\"");
    EXPECT_EQ(bytes("\xff\xfe\xfd\xfc"), R"("//79/A==")");
}

// Of one batch; at the same place there may be others in the next.
TEST_F(converters, what_comes_again_within_a_batch_is_written_alike) {
    const auto number = sdk::plain_schema(WEIR_INT64);
    const std::array names = {weir_field{sdk::text("id"), &number}};
    const auto row = sdk::struct_schema(names);
    const auto from = sdk::struct_schema(names);
    const std::array parts = {weir_field{sdk::text("row"), &row},
                              weir_field{sdk::text("from"), &from}};
    const auto event = sdk::struct_schema(parts);
    std::array shared = {sdk::integer_value(WEIR_INT64, 1, &number)};
    std::array<weir_value, 4> own = {};
    std::array<std::array<weir_value, 2>, 4> fields = {};
    for (const auto* name : {"auto", "json"}) {
        const auto by = make(name);
        for (int batch = 0; batch < 3; ++batch) {
            by->start_batch();
            shared[0].of.integer = batch;
            for (int id = 0; id < 4; ++id) {
                own[id] = sdk::integer_value(WEIR_INT64, 10 * batch + id, &number);
                fields[id] = {sdk::struct_value({&own[id], 1}, &row),
                              sdk::struct_value(shared, &from)};
                EXPECT_EQ(to_text(*by, sdk::struct_value(fields[id], &event)),
                          fmt::format(R"({{"row":{{"id":{}}},"from":{{"id":{}}}}})",
                                      10 * batch + id, batch));
            }
        }
    }
}

TEST_F(converters, fields_after_a_repeated_struct_may_differ) {
    const auto number = sdk::plain_schema(WEIR_INT64);
    const std::array names = {weir_field{sdk::text("id"), &number}};
    const auto from = sdk::struct_schema(names);
    const std::array parts = {weir_field{sdk::text("from"), &from}, names[0]};
    const auto event = sdk::struct_schema(parts);
    const std::array shared = {sdk::integer_value(WEIR_INT64, 7, &number)};
    std::array<std::array<weir_value, 2>, 12> fields = {};
    const auto by = make("auto");
    by->start_batch();
    for (int index = 0; index < 12; ++index) {
        fields[index] = {sdk::struct_value(shared, &from),
                         sdk::integer_value(WEIR_INT64, index / 5, &number)};
        EXPECT_EQ(to_text(*by, sdk::struct_value(fields[index], &event)),
                  fmt::format(R"({{"from":{{"id":7}},"id":{}}})", index / 5));
    }
}

// Who does not say where batches begin may give anything anywhere.
TEST_F(converters, values_may_change_when_no_batch_was_started) {
    const auto number = sdk::plain_schema(WEIR_INT64);
    const std::array names = {weir_field{sdk::text("id"), &number}};
    const auto row = sdk::struct_schema(names);
    const auto by = make("auto");
    std::array items = {sdk::integer_value(WEIR_INT64, 0, &number)};
    for (; items[0].of.integer < 4; ++items[0].of.integer)
        EXPECT_EQ(to_text(*by, sdk::struct_value(items, &row)),
                  fmt::format(R"({{"id":{}}})", items[0].of.integer));
}

// More than are kept, all within one value.
TEST_F(converters, a_value_may_have_any_number_of_schemas) {
    constexpr std::size_t count = 1500;
    const auto number = sdk::plain_schema(WEIR_INT64);
    const std::array names = {weir_field{sdk::text("id"), &number}};
    const std::array items = {sdk::integer_value(WEIR_INT64, 7, &number)};
    const std::vector schemas(count, sdk::struct_schema(names));
    std::vector<weir_field> fields;
    std::vector<weir_value> values;
    std::string expected;
    for (const auto& each : schemas) {
        fields.push_back({sdk::text("x"), &each});
        values.push_back(sdk::struct_value(items, &each));
        expected += expected.empty() ? "{" : ",";
        expected += R"("x":{"id":7})";
    }
    const auto all = sdk::struct_schema(fields);
    const auto by = make("auto");
    for (int time = 0; time < 3; ++time)
        EXPECT_EQ(to_text(*by, sdk::struct_value(values, &all)), expected + "}");
}

}  // namespace
}  // namespace weir::connect::converters
