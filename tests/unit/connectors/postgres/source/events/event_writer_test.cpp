// Goal: what happens to rows becomes the records that Debezium's connector would write: deletes and
// tombstones, changed keys, truncates, transactions, messages, heartbeats; flat rows; rules of
// columns come first; what cannot be an event is a bad record that says why.
// Method: rows by hand through the writer, records as JSON.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connect/cdc/events/record_names.hpp"
#include "connectors/postgres/model/cdc.hpp"
#include "tests/unit/connectors/postgres/source/events/event_rig.hpp"

namespace weir::connectors::postgres {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

const written_settings base = {{"database.hostname", "localhost"}, {"database.dbname", "shop"}};

written_settings with(written_settings more) {
    more.insert(more.begin(), base.begin(), base.end());
    return more;
}

TEST(event_writer, writes_the_envelope_of_an_insert) {
    event_rig rig(base);
    EXPECT_EQ(rig.write(operation::create, {"1", "one", "2.50"}), "");
    ASSERT_EQ(rig.count(), 1U);
    EXPECT_EQ(rig.topic(0), "shop.public.orders");
    EXPECT_EQ(rig.key(0), R"({"id":1})");
    EXPECT_EQ(rig.value(0),
              R"({"before":null,"after":{"id":1,"name":"one","price":"APo="},"source":)"
              R"({"version":"1.0.0","connector":"postgresql","name":"shop",)"
              R"("ts_ms":1700000000123,"snapshot":"false","db":"shop",)"
              R"("sequence":"[\"500\",\"900\"]","ts_us":1700000000123456,)"
              R"("ts_ns":1700000000123456000,"schema":"public","table":"orders","txId":7,)"
              R"("lsn":900,"xmin":null,"origin":null,"origin_lsn":null},"transaction":null,)"
              R"("op":"c","ts_ms":1700000001000,"ts_us":1700000001000001,)"
              R"("ts_ns":1700000001000001000})");
}

TEST(event_writer, invents_nothing_for_columns_before_that_are_not_known) {
    event_rig rig(base);
    rig.table.columns[2].initial = "0";
    EXPECT_EQ(rig.write(operation::remove, {}, {"1", "~", "~"}, before_image::key_only), "");
    ASSERT_EQ(rig.count(), 2U);
    EXPECT_EQ(member(rig.value(0), "before"), R"({"id":1,"name":null,"price":null})");
    EXPECT_EQ(member(rig.value(0), "after"), "null");
    EXPECT_EQ(rig.key(1), R"({"id":1})");
    EXPECT_EQ(rig.value(1), "null");
    EXPECT_THAT(rig.value_with_schema(0), Not(HasSubstr("error")));
}

TEST(event_writer, writes_no_tombstones_when_they_are_off) {
    event_rig rig(with({{"tombstones.on.delete", "false"}}));
    rig.write(operation::remove, {}, {"1", "one", "1"});
    EXPECT_EQ(rig.count(), 1U);
}

TEST(event_writer, makes_of_a_changed_key_a_delete_and_a_create) {
    event_rig rig(base);
    rig.write(operation::update, {"2", "one", "1.00"}, {"1", "~", "~"}, before_image::key_only);
    ASSERT_EQ(rig.count(), 3U);
    EXPECT_EQ(member(rig.value(0), "op"), R"("d")");
    EXPECT_EQ(rig.key(0), R"({"id":1})");
    EXPECT_EQ(rig.value(1), "null");
    EXPECT_EQ(member(rig.value(2), "op"), R"("c")");
    EXPECT_EQ(rig.key(2), R"({"id":2})");
    const auto records = rig.writer().records();
    ASSERT_EQ(records[0].header_count, 1U);
    EXPECT_EQ(sdk::view(records[1].headers->key), "__debezium.newkey");
    EXPECT_EQ(records[1].headers->value.of.items[0].of.integer, 2);
    EXPECT_EQ(sdk::view(records[2].headers->key), "__debezium.oldkey");
    EXPECT_EQ(records[2].headers->value.of.items[0].of.integer, 1);
}

TEST(event_writer, has_the_row_before_an_update_when_it_came) {
    event_rig rig(base);
    rig.table.identity = replica_identity::full;
    rig.write(operation::update, {"1", "two", "1.00"}, {"1", "one", "1.00"});
    ASSERT_EQ(rig.count(), 1U);
    EXPECT_EQ(member(rig.value(0), "before"), R"({"id":1,"name":"one","price":"ZA=="})");
}

TEST(event_writer, leaves_out_what_is_skipped) {
    event_rig rig(with({{"skipped.operations", "u,t"}}));
    rig.write(operation::update, {"1", "two", "1.00"});
    rig.write(operation::truncate, {});
    rig.write(operation::create, {"1", "two", "1.00"});
    EXPECT_EQ(rig.count(), 1U);
}

TEST(event_writer, writes_truncates_without_key_and_row) {
    event_rig rig(with({{"skipped.operations", "none"}}));
    rig.write(operation::truncate, {});
    ASSERT_EQ(rig.count(), 1U);
    EXPECT_EQ(rig.key(0), "null");
    EXPECT_EQ(member(rig.value(0), "op"), R"("t")");
    EXPECT_EQ(member(rig.value(0), "after"), "null");
}

TEST(event_writer, leaves_out_updates_without_a_change) {
    event_rig rig(with({{"skip.messages.without.change", "true"}}));
    rig.write(operation::update, {"1", "one", "1.00"}, {"1", "one", "1.00"});
    EXPECT_EQ(rig.count(), 0U);
    rig.write(operation::update, {"1", "two", "1.00"}, {"1", "one", "1.00"});
    EXPECT_EQ(rig.count(), 1U);
}

TEST(event_writer, counts_a_new_key_as_a_change_although_the_value_lacks_it) {
    event_rig rig(
        with({{"skip.messages.without.change", "true"}, {"column.exclude.list", ".*id"}}));
    rig.write(operation::update, {"2", "one", "1.00"}, {"1", "one", "1.00"});
    EXPECT_EQ(rig.count(), 3U);
}

TEST(event_writer, puts_the_placeholder_where_a_value_did_not_come) {
    event_rig rig(base);
    rig.write(operation::update, {"1", "=", "1.00"});
    EXPECT_EQ(member(rig.value(0), "after"),
              R"({"id":1,"name":"__debezium_unavailable_value","price":"ZA=="})");
}

TEST(event_writer, takes_from_the_row_before_what_did_not_come) {
    for (const auto* policy : {"placeholder", "fill", "omit"}) {
        event_rig rig(with({{"toast", policy}}));
        rig.write(operation::update, {"1", "=", "1.00"}, {"1", "long", "2.00"});
        EXPECT_EQ(member(rig.value(0), "after"), R"({"id":1,"name":"long","price":"ZA=="})");
    }
}

TEST(event_writer, omits_what_did_not_come_from_row_and_schema) {
    event_rig rig(with({{"toast", "omit"}}));
    rig.write(operation::update, {"1", "=", "1.00"});
    rig.write(operation::update, {"1", "two", "1.00"});
    EXPECT_EQ(member(rig.value(0), "after"), R"({"id":1,"price":"ZA=="})");
    EXPECT_EQ(member(rig.value(1), "after"), R"({"id":1,"name":"two","price":"ZA=="})");
}

TEST(event_writer, says_why_a_row_cannot_be_an_event) {
    event_rig rig(with({{"columns.mask", "public.orders.name"},
                        {"event.converting.failure.handling.mode", "fail"}}));
    const auto error = rig.write(operation::create, {"1", "secret", "NaN"});
    ASSERT_EQ(rig.count(), 1U);
    EXPECT_EQ(error, rig.error(0));
    EXPECT_THAT(rig.error(0),
                HasSubstr("public.orders, column price: a Decimal cannot represent NaN"));
    EXPECT_EQ(
        std::string(rig.writer().records()[0].value.of.data, rig.writer().records()[0].value.count),
        R"({"id":"1","name":"****","price":"NaN"})");
}

TEST(event_writer, counts_the_events_of_a_transaction) {
    event_rig rig(with({{"provide.transaction.metadata", "true"}}));
    rig.writer().begin(rig.context);
    rig.write(operation::create, {"1", "one", "1.00"});
    rig.write(operation::create, {"2", "two", "1.00"});
    rig.writer().end(rig.context);
    ASSERT_EQ(rig.count(), 4U);
    EXPECT_EQ(rig.topic(0), "shop.transaction");
    EXPECT_EQ(rig.key(0), R"({"id":"7:1000"})");
    EXPECT_EQ(rig.value(0), R"({"status":"BEGIN","id":"7:1000","event_count":null,)"
                            R"("data_collections":null,"ts_ms":1700000000123})");
    EXPECT_EQ(member(rig.value(2), "transaction"),
              R"({"id":"7:1000","total_order":2,"data_collection_order":2})");
    EXPECT_EQ(rig.value(3), R"({"status":"END","id":"7:1000","event_count":2,"data_collections":)"
                            R"([{"data_collection":"public.orders","event_count":2}],)"
                            R"("ts_ms":1700000000123})");
}

TEST(event_writer, writes_messages_and_heartbeats) {
    event_rig rig(with({{"message.prefix.exclude.list", "internal.*"}}));
    rig.writer().message({.prefix = "pfx", .content = "hello"}, nullptr, rig.place);
    rig.writer().message({.prefix = "internal-1", .content = "x"}, nullptr, rig.place);
    rig.writer().heartbeat(1'700'000'000'123'456);
    ASSERT_EQ(rig.count(), 2U);
    EXPECT_EQ(rig.topic(0), "shop.message");
    EXPECT_EQ(rig.key(0), R"({"prefix":"pfx"})");
    EXPECT_EQ(member(rig.value(0), "message"), R"({"prefix":"pfx","content":"aGVsbG8="})");
    EXPECT_EQ(rig.topic(1), "__debezium-heartbeat.shop");
    EXPECT_EQ(rig.key(1), R"({"serverName":"shop"})");
    EXPECT_EQ(rig.value(1), R"({"ts_ms":1700000000123})");
}

TEST(event_writer, writes_flat_rows) {
    event_rig rig(with({{"format", "flat"}}));
    rig.write(operation::create, {"1", "one", "1.00"});
    rig.write(operation::remove, {}, {"1", "~", "~"}, before_image::key_only);
    ASSERT_EQ(rig.count(), 3U);
    EXPECT_EQ(rig.value(0), R"({"id":1,"name":"one","price":"ZA==","__deleted":"false",)"
                            R"("__op":"c","__table":"orders","__lsn":900,)"
                            R"("__source_ts_ms":1700000000123})");
    EXPECT_EQ(rig.value(1), R"({"id":1,"name":null,"price":null,"__deleted":"true",)"
                            R"("__op":"d","__table":"orders","__lsn":900,)"
                            R"("__source_ts_ms":1700000000123})");
    EXPECT_EQ(rig.value(2), "null");
}

TEST(event_writer, changes_columns_before_anything_sees_them) {
    event_rig rig(with({{"column.mask.with.3.chars", "public\\.orders\\.price"},
                        {"column.truncate.to.2.chars", "public.orders.name"}}));
    rig.write(operation::create, {"1", "\xc3\xbcn\xc3\xaf", "12.50"});
    EXPECT_EQ(member(rig.value(0), "after"), "{\"id\":1,\"name\":\"\xc3\xbcn\",\"price\":\"***\"}");
    EXPECT_THAT(rig.value_with_schema(0), HasSubstr(R"("parameters":{"truncateLength":"2"})"));
}

// The digest is of the salt and the text: printf 'saltone' | sha256sum.
TEST(event_writer, hashes_with_a_salt) {
    event_rig rig(with({{"column.mask.hash.v2.SHA-256.with.salt.salt", "public.orders.name"}}));
    rig.write(operation::create, {"1", "one", "12.50"});
    EXPECT_THAT(member(rig.value(0), "after"),
                HasSubstr("62b49780606b97c54b401ab36fbeff01fd753275e196b3d6a913f5bb6d143c5c"));
}

TEST(event_writer, leaves_columns_out_of_the_row_but_not_out_of_the_key) {
    event_rig rig(with({{"columns.exclude", "*.orders.id,*.orders.price"}}));
    rig.write(operation::create, {"1", "one", "12.50"});
    EXPECT_EQ(rig.key(0), R"({"id":1})");
}

TEST(event_writer, takes_keys_by_rule) {
    event_rig rig(with({{"message.key.columns", "public.orders:name"}}));
    rig.write(operation::create, {"1", "one", "12.50"});
    EXPECT_EQ(rig.key(0), R"({"name":"one"})");
    rig.write(operation::remove, {}, {"1", "~", "~"}, before_image::key_only);
    EXPECT_EQ(rig.key(1), R"({"name":null})");
    EXPECT_THAT(rig.writer().take_notices(),
                ::testing::ElementsAre(HasSubstr("REPLICA IDENTITY FULL")));
}

TEST(event_writer, keeps_schemas_when_a_relation_comes_again) {
    event_rig rig(base);
    rig.write(operation::create, {"1", "one", "1.00"});
    const auto* const first = rig.writer().records()[0].value.schema;
    rig.table.version = 2;
    rig.write(operation::create, {"1", "one", "1.00"});
    EXPECT_EQ(rig.writer().records()[1].value.schema, first);
    rig.table.version = 3;
    rig.table.columns.push_back({.name = "more", .type = 23});
    rig.write(operation::create, {"1", "one", "1.00", "5"});
    EXPECT_EQ(member(rig.value(2), "after"), R"({"id":1,"name":"one","price":"ZA==","more":5})");
    EXPECT_EQ(member(rig.value(0), "after"), R"({"id":1,"name":"one","price":"ZA=="})");
}

TEST(event_writer, names_schemas_and_fields_as_avro_takes_them) {
    EXPECT_EQ(adjusted_name("1a-b_\xc3\xbc.c", name_adjustment::none), "1a-b_\xc3\xbc.c");
    EXPECT_EQ(adjusted_name("1a-b_\xc3\xbc.c", name_adjustment::avro), "_1a_b__.c");
    EXPECT_EQ(adjusted_name("1a-\xf0\x9f\x98\x80", name_adjustment::avro_unicode),
              "_u0031a_u002d_ud83d_ude00");
    event_rig rig(with({{"field.name.adjustment.mode", "avro"}}));
    rig.table.columns[1].name = "the-name";
    rig.write(operation::create, {"1", "one", "1.00"});
    EXPECT_EQ(member(rig.value(0), "after"), R"({"id":1,"the_name":"one","price":"ZA=="})");
}

TEST(event_writer, knows_a_table_in_two_versions_at_once) {
    event_rig rig(base);
    auto wider = rig.table;
    wider.version = 9;
    wider.columns.push_back({.name = "more", .type = 23});
    const auto narrow = rig.table;
    for (int round = 0; round < 3; ++round) {
        rig.table = narrow;
        rig.write(operation::create, {"1", "one", "1.00"});
        rig.table = wider;
        rig.write(operation::create, {"1", "one", "1.00", "5"});
    }
    const auto records = rig.writer().records();
    EXPECT_EQ(records[0].value.schema, records[4].value.schema);
    EXPECT_EQ(records[1].value.schema, records[5].value.schema);
    EXPECT_NE(records[0].value.schema, records[1].value.schema);
}

TEST(event_writer, makes_schemas_anew_when_a_type_changes) {
    event_rig rig(base);
    rig.types[60] = {.id = 60, .name = "mood", .kind = 'e', .labels = {"sad"}};
    rig.table.columns[1].type = 60;
    rig.write(operation::create, {"1", "sad", "1.00"});
    rig.types[60].labels.push_back("ok");
    rig.writer().types_changed();
    rig.write(operation::create, {"1", "ok", "1.00"});
    EXPECT_THAT(rig.value_with_schema(0), HasSubstr(R"("allowed":"sad")"));
    EXPECT_THAT(rig.value_with_schema(1), HasSubstr(R"("allowed":"sad,ok")"));
}

TEST(event_writer, asks_for_the_types_when_a_label_is_not_known) {
    event_rig rig(base);
    rig.types[60] = {.id = 60, .name = "mood", .kind = 'e', .labels = {"sad"}};
    rig.table.columns[1].type = 60;
    int asked = 0;
    rig.write(operation::create, {"1", "ok", "1.00"});
    rig.writer().on_unknown_label([&] {
        ++asked;
        rig.types[60].labels = {"sad", "ok"};
        return true;
    });
    rig.write(operation::create, {"1", "ok", "1.00"});
    rig.write(operation::create, {"1", "what", "1.00"});
    rig.write(operation::create, {"1", "what", "1.00"});
    EXPECT_EQ(asked, 2);
    EXPECT_THAT(rig.value_with_schema(0), HasSubstr(R"("allowed":"sad")"));
    EXPECT_THAT(rig.value_with_schema(1), HasSubstr(R"("allowed":"sad,ok")"));
    EXPECT_EQ(member(rig.value(2), "after"), R"({"id":1,"name":"what","price":"ZA=="})");
}

TEST(event_writer, names_topics_by_the_pattern) {
    event_rig rig(with({{"topic", "cdc-{schema}-{table}"}}));
    rig.table.table = "Bestell ungen";
    rig.write(operation::create, {"1", "one", "1.00"});
    EXPECT_EQ(rig.topic(0), "cdc-public-Bestell_ungen");
}

TEST(event_writer, has_one_source_block_for_rows_of_one_place) {
    event_rig rig(base);
    const auto source = [&](std::size_t index) {
        return rig.writer().records()[index].value.of.items[2].of.items;
    };
    rig.place.snapshot = snapshot_marker::first;
    rig.write(operation::read, {"1", "one", "1.00"});
    rig.place.snapshot = snapshot_marker::yes;
    rig.write(operation::read, {"2", "two", "1.00"});
    rig.write(operation::read, {"3", "three", "1.00"});
    rig.table.table = "other";
    ++rig.table.version;
    rig.write(operation::read, {"4", "four", "1.00"});
    EXPECT_EQ(source(1), source(2));
    EXPECT_NE(source(2), source(3));
    EXPECT_THAT(rig.value(0), HasSubstr(R"("snapshot":"first")"));
    EXPECT_THAT(rig.value(2), HasSubstr(R"("snapshot":"true")"));
    EXPECT_THAT(rig.value(2), HasSubstr(R"("table":"orders")"));
    EXPECT_THAT(rig.value(3), HasSubstr(R"("table":"other")"));
}

}  // namespace
}  // namespace weir::connectors::postgres
