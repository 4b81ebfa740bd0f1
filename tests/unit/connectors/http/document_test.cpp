// Goal: what a log has becomes what indexes and Loki take. Method: records of every kind as actions
// of _bulk and as streams; a server of this process that takes objects only, or is a data stream.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "connectors/http/http_sink.hpp"
#include "connectors/http/json_text.hpp"
#include "tests/unit/connectors/http/component.hpp"
#include "tests/unit/connectors/http/parsed_json.hpp"
#include "tests/unit/connectors/http/stub_server.hpp"

namespace weir::connectors::http {
namespace {

using testing::ElementsAre;
using testing::SizeIs;

using task = sink_task<http_sink>;

std::vector<json> lines_of(const std::string& text) {
    std::vector<json> out;
    std::istringstream lines(text);
    for (std::string line; std::getline(lines, line);)
        out.push_back(parsed_json(line));
    return out;
}

json document_of(std::string_view value, bulk_operation operation) {
    record_list records;
    bulk_shape shape;
    shape.operation = operation;
    shape.index = record_template::literal("logs");
    std::string out;
    EXPECT_TRUE(append_action(records.add("k", value), shape, record_origins(""), out));
    return lines_of(out).at(1);
}

TEST(document, is_an_object_whatever_the_value_is) {
    const auto* time = "2023-11-14T22:13:20.000Z";
    const auto plain = document_of(R"("first \"line\" \u00fc")", bulk_operation::index);
    EXPECT_EQ(plain.dump(),
              json::object({{"message", "first \"line\" ü"}, {"@timestamp", time}}).dump());
    for (const auto* text : {"[1, \"2\"]", "12.50", "true"}) {
        const auto made = document_of(text, bulk_operation::index);
        EXPECT_EQ(made.dump(), json::object({{"message", text}, {"@timestamp", time}}).dump());
    }
    const auto* own = R"({"a":{"@timestamp":1}})";
    EXPECT_EQ(document_of(own, bulk_operation::index).dump(), own);
    EXPECT_EQ(document_of("\"x\"", bulk_operation::update)["doc"]["message"].string(), "x");
}

TEST(document, that_is_created_has_a_time) {
    const auto create = bulk_operation::create;
    EXPECT_EQ(document_of("{ }", create).dump(), R"({"@timestamp":"2023-11-14T22:13:20.000Z"})");
    EXPECT_THAT(document_of(R"({"a":{"@timestamp":1},"b":"@timestamp"})", create).members(),
                SizeIs(3));
    EXPECT_EQ(document_of(R"({"a":["\"",{}],"@timestamp":7})", create)["@timestamp"].integer(), 7);
}

TEST(json_text, finds_members_of_an_object_itself) {
    for (const auto* has : {R"({"x":1})", R"({"a":"\\","x":1})", R"({"a":[{"b":1},2], "x" : 1})"})
        EXPECT_TRUE(has_member(has, "x")) << has;
    for (const auto* lacks : {R"({})", R"({"a":"x"})", R"({"a":{"x":1}})", R"({"a":["b","x"]})",
                              R"({"\"x":1})", R"({"a":"\",\"x\":"})"})
        EXPECT_FALSE(has_member(lacks, "x")) << lacks;
}

TEST(bulk_sink, creates_documents_in_a_data_stream) {
    stub_server server([](const stub_request& request) {
        json items = json::array();
        const auto lines = lines_of(request.body);
        for (std::size_t at = 0; at < lines.size(); at += 2) {
            const auto operation = lines[at].members().front().name;
            auto result = json::object({{"status", 201}});
            const auto* reason = operation != "create"
                                     ? "only write ops with an op_type of create are allowed in "
                                       "data streams"
                                 : lines[at + 1].find("@timestamp") == nullptr
                                     ? "data stream timestamp field [@timestamp] is missing"
                                     : nullptr;
            if (reason != nullptr) {
                result.set("status", 400);
                result.set("error", json::object({{"type", "illegal_argument_exception"},
                                                  {"reason", reason}}));
            }
            items.push_back(json::object({{operation, result}}));
        }
        const bool fails = items.items()[0].members().front().content["status"].integer() != 201;
        return stub_reply{.body = json::object({{"errors", fails}, {"items", items}}).dump()};
    });
    task sink(elasticsearch_option_table(), {{"url", server.url()}});
    record_list records;
    records.add("k", "{\"a\":1}");
    records.add("k", "\"text\"");
    for (int round = 0; round < 2; ++round) {
        for (const auto& each : sink.put(records.all))
            EXPECT_EQ(each.status, WEIR_OK) << sdk::view(each.reason);
    }
    EXPECT_THAT(server.requests(), SizeIs(3));
    // Several requests are in flight when the first response shows the data stream.
    task parallel(elasticsearch_option_table(), {{"url", server.url()}, {"batch.max", "1"}});
    for (int key = 0; key < 8; ++key)
        records.add(std::to_string(key), "{}");
    for (const auto& each : parallel.put(records.all))
        EXPECT_EQ(each.status, WEIR_OK) << sdk::view(each.reason);
}

TEST(bulk_sink, tries_conflicts_again_that_are_none_of_its_own) {
    std::atomic<int> count = 0;
    stub_server server([&](const stub_request&) {
        const int status = ++count < 3 ? 409 : 200;
        auto items = json::array();
        items.push_back(json::object({{"update", json::object({{"status", status}})}}));
        return stub_reply{.body =
                              json::object({{"errors", status == 409}, {"items", items}}).dump()};
    });
    task sink(
        elasticsearch_option_table(),
        {{"url", server.url()}, {"op", "update"}, {"id", "key"}, {"retry.backoff", "5ms..10ms"}});
    record_list records;
    records.add("k", "{}");
    EXPECT_EQ(sink.put(records.all).at(0).status, WEIR_OK);
    EXPECT_EQ(lines_of(server.requests().at(0).body).at(0)["update"]["retry_on_conflict"].integer(),
              3);
}

TEST(bulk_sink, creates_a_document_of_a_key_once_when_no_answer_came) {
    std::atomic<int> count = 0;
    stub_server server([&](const stub_request&) {
        if (++count == 1) return stub_reply{.hangs = true};
        return stub_reply{.body = R"({"errors":true,"items":[{"create":{"status":409}}]})"};
    });
    task sink(elasticsearch_option_table(), {{"url", server.url()},
                                             {"op", "create"},
                                             {"id", "key"},
                                             {"timeout.request", "100ms"},
                                             {"retry.backoff", "5ms..10ms"}});
    record_list records;
    records.add("k", "{}");
    EXPECT_EQ(sink.put(records.all).at(0).status, WEIR_OK);
    // Without such a try it is there from somebody else.
    EXPECT_EQ(sink.put(records.all).at(0).status, WEIR_BAD_RECORD);
}

TEST(loki_sink, pushes_lines_as_streams_of_their_labels) {
    stub_server server([](const stub_request&) { return stub_reply{.status = 204}; });
    task sink(
        loki_option_table(),
        {{"url", server.url()}, {"tenant_id", "a{b"}, {"labels", "job,web,part,{partition}"}});
    ASSERT_EQ(sink.status, WEIR_OK) << sink.reason();
    record_list records;
    records.add("k", "second \"line\"", 0);
    records.add("k", "[1]", 1);
    records.add("k", "first\t\xff", 0).timestamp_ms -= 1;
    records.add("k", {}, 0);
    for (const auto& each : sink.put(records.all))
        EXPECT_EQ(each.status, WEIR_OK);
    const auto got = server.requests();
    ASSERT_THAT(got, SizeIs(1));
    EXPECT_EQ(got[0].target, "/loki/api/v1/push");
    EXPECT_EQ(got[0].headers.at("x-scope-orgid"), "a{b");
    EXPECT_EQ(got[0].headers.at("content-type"), "application/json");
    // The digits below the millisecond are the subject of loki_test.cpp.
    auto body = got[0].body;
    for (auto at = body.find("[\"1"); at != body.npos; at = body.find("[\"1", at + 1))
        body.replace(at + 15, 6, "000000");
    EXPECT_EQ(parsed_json(body).dump(), parsed_json(R"({"streams":[
        {"stream":{"job":"web","part":"0"},"values":[["1699999999999000000","first\t�"],
                                                     ["1700000000000000000","second \"line\""]]},
        {"stream":{"job":"web","part":"1"},"values":[["1700000000000000000","[1]"]]}]})")
                                            .dump());
    task wrong(loki_option_table(), {{"url", server.url()}, {"labels", "a-b,x"}});
    EXPECT_EQ(wrong.status, WEIR_FATAL);
}

}  // namespace
}  // namespace weir::connectors::http
