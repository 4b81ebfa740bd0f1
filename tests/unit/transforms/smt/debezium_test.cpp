// Goal: Debezium's and Confluent's transforms work where tests/golden cannot judge them: without
// schemas, with earlier options, and at their limits. Method: records as JSON text.
#include <gtest/gtest.h>

#include "connect/converters/converter.hpp"
#include "transforms/smt/chain.hpp"
#include "transforms/smt/json_text.hpp"

#include "base/json/escape.hpp"

namespace weir::transforms::smt {
namespace {

using namespace connect;

struct json_step {
    explicit json_step(const data::transform_step& step) : chain(make_chain({step}).value()) {
        chain->warn = [this](std::string_view text) { warnings.emplace_back(text); };
    }

    // The value afterwards, "dropped", or the error.
    std::string operator()(std::string_view json) {
        memory.clear();
        record = {.topic = data::text_of("t"), .partition = 3};
        record.value = read_json_text(memory.copy(json), memory).value_or(data::make_null());
        const auto kept = chain->apply(record, memory);
        if (!kept) return kept.error().reason;
        if (!*kept) return "dropped";
        if (data::is_null(record.value)) return "null";
        return std::string(data::text(converters::to_json(record.value, memory).value()));
    }

    std::unique_ptr<data::record_transform> chain;
    std::vector<std::string> warnings;
    data::arena memory;
    data::record record = {};
};

constexpr auto deletion = R"({"before":{"id":1},"after":null,"source":{"lsn":5},"op":"d"})";

std::string outbox_insert(std::string_view payload) {
    return R"({"op":"c","source":{},"after":)"
           R"({"id":1,"aggregatetype":"a","aggregateid":2,"payload":)" +
           base::json::quoted(payload) + "}}";
}

TEST(debezium, earlier_delete_options_have_their_earlier_defaults) {
    const auto results = [](decltype(data::transform_step::options) options) {
        json_step step({"ExtractNewRecordState", std::move(options)});
        return step(deletion) + " " + step("null");
    };
    EXPECT_EQ(results({}), "null dropped");
    EXPECT_EQ(results({{"drop.tombstones", "false"}}), "dropped null");
    EXPECT_EQ(results({{"drop.tombstones", "true"}}), "dropped dropped");
    EXPECT_EQ(results({{"delete.handling.mode", "none"}, {"drop.tombstones", "false"}}),
              "null null");
    EXPECT_EQ(results({{"delete.handling.mode", "rewrite"}, {"add.source.fields", "lsn"}}),
              R"({"id":1,"__deleted":"true","__lsn":5} dropped)");
    EXPECT_EQ(results({{"delete.tombstone.handling.mode", "drop"}, {"drop.tombstones", "false"}}),
              "dropped dropped");
}

TEST(debezium, earlier_outbox_options_apply) {
    json_step step(
        {"EventRouter",
         {{"debezium.expand.json.payload", "true"}, {"table.field.event.payload.id", "id"}}});
    EXPECT_EQ(step(outbox_insert("{}")), "{}");
    EXPECT_EQ(step.record.key.of.integer, 1);
}

TEST(debezium, other_records_pass_with_few_warnings) {
    json_step step({"ExtractNewRecordState"});
    EXPECT_EQ(step(R"({"ts_ms":1})"), R"({"ts_ms":1})");
    EXPECT_TRUE(step.warnings.empty());
    for (int count = 0; count < 99; ++count)
        EXPECT_EQ(step(R"({"op":"c","after":{}})"), R"({"op":"c","after":{}})");
    EXPECT_EQ(step.warnings.size(), 2U);
}

TEST(debezium, an_expanded_payload_loses_no_value) {
    json_step step(
        {"EventRouter",
         {{"table.expand.json.payload", "true"}, {"field.name.adjustment.mode", "avro"}}});
    EXPECT_EQ(step(outbox_insert(R"([{"p":1,"o":{"a.b":1}},{"p":2.5,"o":{"c":2}}])")),
              R"([{"p":1.0,"o":{"a_b":1,"c":null}},{"p":2.5,"o":{"a_b":null,"c":2}}])");
    EXPECT_EQ(step.record.partition, 3) << "a sink commits by it";
    std::string sparse = "[{}";
    for (int index = 0; index < 5000; ++index)
        sparse += ",{\"" + std::to_string(index) + "\":1}";
    for (const auto& each : std::vector<std::string>{"[123456789012345678901]", "[1e999]",
                                                     R"({"a-":1,"a_":2})", R"([{"a":1},{"a":"x"}])",
                                                     sparse + "]", std::string(100'000, '[')})
        EXPECT_EQ(step(outbox_insert(each)), base::json::quoted(each));
}

TEST(debezium, the_schemas_of_payloads_take_bounded_memory) {
    json_step step({"EventRouter", {{"table.expand.json.payload", "true"}}});
    for (int index = 0; index < 120; ++index) {
        const auto payload = R"({"a":[{")" + std::string(100'000 + index, 'k') + "\":1}]}";
        ASSERT_TRUE(step(outbox_insert(payload)) == payload);
    }
    EXPECT_EQ(step.record.value.schema, nullptr);
    EXPECT_FALSE(step.warnings.empty());
}

TEST(debezium, a_column_under_a_similar_name_does_not_pass_unhidden) {
    data::schema_store schemas;
    const auto* row =
        schemas.keep({.type = WEIR_STRUCT,
                      .name = "t.Value",
                      .fields = {{data::text_of("e_mail"), schemas.plain(WEIR_STRING)}}});
    const auto secret = data::make_string("secret");
    for (const auto& [type, option] :
         {std::pair("MaskField$Value", "fields"), std::pair("ReplaceField$Value", "exclude")}) {
        for (const std::string name : {"e-mail", "E_Mail", "other"}) {
            json_step step({type, {{option, name}}});
            step.record.value = data::make_struct({&secret, 1}, row);
            EXPECT_EQ(step.chain->apply(step.record, step.memory).has_value(), name == "other");
            EXPECT_EQ(step.warnings.size(), name == "other" ? 1U : 0U);
        }
    }
}

TEST(debezium, a_timestamp_that_is_converted_by_another_unit_warns) {
    data::schema_store schemas;
    const auto* time =
        schemas.keep({.type = WEIR_INT64, .name = "io.debezium.time.MicroTimestamp"});
    const auto* row = schemas.keep({.type = WEIR_STRUCT, .fields = {{data::text_of("at"), time}}});
    const auto at = data::make_integer(WEIR_INT64, 1'772'600'767'000'000, time);
    for (const std::string unit : {"milliseconds", "microseconds"}) {
        json_step step({"TimestampConverter$Value",
                        {{"field", "at"}, {"target.type", "Timestamp"}, {"unix.precision", unit}}});
        step.record.value = data::make_struct({&at, 1}, row);
        ASSERT_TRUE(step.chain->apply(step.record, step.memory));
        EXPECT_EQ(step.warnings.size(), unit == "microseconds" ? 0U : 1U);
    }
}

TEST(debezium, a_step_that_rejects_an_unwrapped_delete_names_the_remedy) {
    json_step step({"ExtractNewRecordState"});
    step.chain =
        make_chain({{"ExtractNewRecordState"}, {"MaskField$Value", {{"fields", "a"}}}}).value();
    EXPECT_TRUE(step(deletion).contains("RecordIsTombstone"));
}

TEST(debezium, a_router_that_matches_nothing_warns) {
    json_step step({"ByLogicalTableRouter", {{"topic.regex", "x"}, {"topic.replacement", "y"}}});
    EXPECT_EQ(step(deletion), deletion);
    EXPECT_EQ(step.warnings.size(), 1U);
}

TEST(debezium, a_time_zone_is_not_guessed) {
    for (const auto* zone : {"local", "UTC+3", "+19:00", ""})
        EXPECT_FALSE(make_chain({{"TimezoneConverter", {{"converted.timezone", zone}}}})) << zone;
    json_step step({"TimezoneConverter", {{"converted.timezone", "+01:00"}}});
    EXPECT_TRUE(step(deletion).contains("no schema"));
}

TEST(confluent, flatten_joins_names) {
    json_step step({"io.confluent.connect.transforms.Flatten$Value", {{"delimiter", "_"}}});
    EXPECT_EQ(step(R"({"a":{"b":1}})"), R"({"a_b":1})");
}

TEST(confluent, the_time_in_a_field_extends_the_topic) {
    const auto topic = [](const char* format, std::string_view json) {
        json_step step({"MessageTimestampRouter",
                        {{"message.timestamp.keys", "a,b"}, {"message.timestamp.format", format}}});
        return step(json) == json ? std::string(data::view(step.record.topic)) : "bad";
    };
    EXPECT_EQ(topic("yyyy-MM-dd", R"({"a":null,"b":"2019-08-06"})"), "t-2019.08.06");
    EXPECT_EQ(topic("", R"({"b":0,"a":1700000000000})"), "t-2023.11.14");
    EXPECT_EQ(topic("", R"({"a":"86400000"})"), "t-1970.01.02");
    for (const auto* each : {"null", "{}", R"({"a":"2019-08"})", R"({"a":1700000000000000})"})
        EXPECT_EQ(topic("", each), "bad") << each;
}

TEST(confluent, tombstones_are_made_and_dropped) {
    EXPECT_EQ(json_step({"io.confluent.connect.transforms.Drop$Value"})("{}"), "null");
    EXPECT_EQ(json_step({"Drop$Key"})("{}"), "{}");
    EXPECT_EQ(json_step({"TombstoneHandler"})("null"), "dropped");
    json_step strict({"TombstoneHandler", {{"behavior", "fail"}}});
    EXPECT_EQ(strict("{}"), "{}");
    EXPECT_TRUE(strict("null").contains("is a tombstone"));
}

TEST(confluent, a_field_names_the_topic) {
    json_step step({"ExtractTopic$Value", {{"field", "$.a.b"}}});
    step(R"({"a":{"b":"to"}})");
    EXPECT_EQ(data::view(step.record.topic), "to");
    EXPECT_TRUE(step(R"({"a":1})").contains("skip.missing.or.null"));
    EXPECT_TRUE(step(R"({"a":{"b":1}})").contains("must be a string"));
    EXPECT_EQ(json_step({"ExtractTopic$Header",
                         {{"field", "h"}, {"skip.missing.or.null", "true"}}})("{}"),
              "{}");
}

}  // namespace
}  // namespace weir::transforms::smt
