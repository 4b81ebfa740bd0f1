// Goal: different records have different ids at the destination, and a redelivered record has the
// same one. Method: tasks with different histories send a record with the same topic name and
// offset to a server of this process.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "connectors/http/http_sink.hpp"
#include "tests/unit/connectors/http/component.hpp"
#include "tests/unit/connectors/http/stub_server.hpp"

namespace weir::connectors::http {
namespace {

struct sink_history {
    host_facts facts = {};
    std::uint32_t topic_id = 7;
    std::string_view opened = "orders";
    std::int64_t timestamp_ms = 1'700'000'000'000;
    std::string_view key = "k";
    std::string_view value = "{}";
};

// The idempotency key, or the part of the body before the record's value.
std::string identity_of(written_settings settings, const sink_history& history,
                        const std::string& path = "") {
    stub_server server(
        [](const stub_request&) { return stub_reply{.body = R"({"errors":false})"}; });
    settings["url"] = server.url() + path;
    sink_task<http_sink> sink(http_option_table(), settings, history.facts);
    sink.open(history.opened, history.topic_id);
    record_list records;
    records.add(history.key, history.value).timestamp_ms = history.timestamp_ms;
    EXPECT_EQ(sink.put(records.all).at(0).status, WEIR_OK);
    const auto sent = server.requests().at(0);
    if (!settings.contains("mode")) return sent.headers.at("idempotency-key");
    return sent.body.substr(0, sent.body.find(settings["mode"] == "bulk" ? "\n" : ",\"values"));
}

TEST(identity, differs_between_clusters_recreated_topics_and_restores) {
    const std::vector<sink_history> histories = {{},
                                                 {.facts = {.cluster_id = "other"}},
                                                 {.topic_id = 8},
                                                 {.timestamp_ms = 1'700'000'000'001},
                                                 {.opened = "renamed"},
                                                 {.opened = "renamed", .value = "{\"a\":1}"}};
    for (const auto& settings : {written_settings{}, written_settings{{"mode", "bulk"}}}) {
        std::set<std::string> seen;
        for (const auto& each : histories) {
            EXPECT_TRUE(seen.insert(identity_of(settings, each)).second);
            EXPECT_TRUE(seen.contains(identity_of(settings, each)));
        }
    }
    std::set<std::string> streams;
    for (const auto& each : std::span(histories).first(4))
        streams.insert(identity_of({{"mode", "loki"}}, each));
    EXPECT_EQ(streams.size(), 3U);
}

// Indexes store these ids, so no release may change them.
TEST(identity, is_the_same_in_every_release) {
    EXPECT_EQ(identity_of({}, {}), "orders-0-0-0-d65e577dd4cbc853");
    EXPECT_EQ(identity_of({{"mode", "bulk"}}, {}),
              R"({"index":{"_index":"orders","_id":"orders-0-0-d1c454ef8f55c065"}})");
    EXPECT_EQ(identity_of({{"mode", "loki"}}, {}),
              R"({"streams":[{"stream":{"job":"weir","topic":"orders","origin":"683f5321aa94"})");
}

TEST(identity, of_an_earlier_sink_stays_until_an_option_changes_it) {
    const sink_history earlier = {.facts = {.began_earlier = true}};
    const std::vector<std::pair<written_settings, std::string>> cases = {
        {{}, "orders-0-0-0"},
        {{{"mode", "bulk"}}, R"({"index":{"_index":"orders","_id":"orders-0-0"}})"},
        {{{"mode", "loki"}}, R"({"streams":[{"stream":{"job":"weir","topic":"orders"})"}};
    for (auto [settings, expected] : cases) {
        const auto fresh = identity_of(settings, {});
        EXPECT_EQ(identity_of(settings, earlier), expected);
        settings["records.version"] = "1";
        EXPECT_EQ(identity_of(settings, {}), expected);
        settings["records.version"] = "2";
        EXPECT_EQ(identity_of(settings, earlier), fresh);
    }
}

TEST(identity, of_binary_keys_keeps_every_byte) {
    const written_settings by_key = {{"mode", "bulk"}, {"id", "key"}};
    EXPECT_THAT(identity_of(by_key, {.key = "a\x80"}), testing::HasSubstr("\"0x6180\""));
    EXPECT_THAT(identity_of(by_key, {.facts = {.began_earlier = true}, .key = "a\xe2\x82"}),
                testing::HasSubstr("\"a\xef\xbf\xbd\xef\xbf\xbd\""));
}

TEST(index_in_url, is_used_unless_another_is_named) {
    const written_settings bulk = {{"mode", "bulk"}, {"id", "none"}};
    const auto* by_topic = R"({"index":{"_index":"orders"}})";
    EXPECT_EQ(identity_of(bulk, {}, "/audit/_bulk?refresh=true"), R"({"index":{}})");
    EXPECT_EQ(identity_of(bulk, {.facts = {.began_earlier = true}}, "/audit/_bulk"), by_topic);
    for (const auto* path : {"/_bulk", "/es", "/api/default/_bulk"})
        EXPECT_EQ(identity_of(bulk, {}, path), by_topic);
}

TEST(index_in_url, that_is_not_used_is_a_warning) {
    const auto warnings = [](const std::string& path, written_settings settings = {}) {
        settings["url"] = "http://localhost" + path;
        return sink_task<http_sink>(elasticsearch_option_table(), settings).host.lines.size();
    };
    EXPECT_EQ(warnings("/audit"), 1U);
    EXPECT_EQ(warnings("/audit/_bulk", {{"index", "other"}}), 1U);
    EXPECT_EQ(warnings("/audit/_bulk", {{"records.version", "1"}}), 1U);
    EXPECT_EQ(warnings("/audit/_bulk", {{"index", "audit"}}), 0U);
    EXPECT_EQ(warnings("/es", {{"index", "other"}}), 0U);
    EXPECT_EQ(warnings("/") + warnings("/_bulk") + warnings("/audit/_bulk"), 0U);
}

}  // namespace
}  // namespace weir::connectors::http
