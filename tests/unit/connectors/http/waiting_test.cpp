// Goal: a state of the server never makes a bad record, and another host takes over. Method: tables
// of responses (the errors of items are those of OpenSearch 2.19), and servers of this process.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "connectors/http/http_sink.hpp"
#include "tests/unit/connectors/http/component.hpp"
#include "tests/unit/connectors/http/stub_server.hpp"

namespace weir::connectors::http {
namespace {

std::string verdict_name(const verdict& how) {
    if (how.what == fate::again) return how.is_blocked ? "blocked" : "again";
    return how.what == fate::done ? "done" : "refused";
}

answer response_with(int status, std::string body = {}) {
    answer out;
    out.status = status;
    out.body = std::move(body);
    return out;
}

TEST(waiting, is_for_responses_that_describe_the_server) {
    const auto name = [](int status, server_kind server, const char* body = "") {
        return verdict_name(judge(response_with(status, body), {server}, {}, 0));
    };
    for (const auto server : {server_kind::plain, server_kind::index, server_kind::loki}) {
        for (const int status : {301, 302, 401, 402, 403, 404, 405, 407, 410, 429})
            EXPECT_EQ(name(status, server), "blocked") << status;
        for (const int status : {303, 400, 409, 413, 422})
            EXPECT_EQ(name(status, server), "refused") << status;
        EXPECT_EQ(name(503, server), server == server_kind::plain ? "again" : "blocked");
        EXPECT_EQ(name(260, server), server == server_kind::loki ? "blocked" : "done");
        EXPECT_EQ(name(400, server, "Client sent an HTTP request to an HTTPS server."), "blocked");
    }
    EXPECT_EQ(name(400, server_kind::index, "request contains unrecognized parameter"), "blocked");
    EXPECT_EQ(name(400, server_kind::loki, "stream '{}' has 16 label names; limit 15"), "blocked");
    EXPECT_EQ(name(400, server_kind::loki, "stream '{}' has label name too long: 'a'"), "blocked");
    EXPECT_EQ(name(404, server_kind::by_record), "refused");
    EXPECT_EQ(name(401, server_kind::by_record), "blocked");
}

TEST(waiting, is_for_items_that_describe_the_index) {
    struct item_case {
        int status;
        std::string error;
        std::string_view of_write;
        std::string_view of_delete = "blocked";
    };
    const std::vector<item_case> cases = {
        {403, "cluster_block_exception: index [a] blocked by: [FORBIDDEN/8/", "blocked"},
        {429, "cluster_block_exception: index [a] blocked by: [TOO_MANY_REQUESTS/12/", "blocked"},
        {403, "security_exception: no permissions", "blocked"},
        {400, "index_closed_exception: closed", "blocked"},
        {400, "illegal_argument_exception: no write index is defined for alias [a]", "blocked"},
        {400, "illegal_argument_exception: pipeline with id [p] does not exist", "blocked"},
        {400, "validation_exception: Validation Failed: 1: this action would add", "blocked"},
        {400, "invalid_index_name_exception: Invalid index name [A]", "blocked"},
        {503, "unavailable_shards_exception: [u][0] primary shard is not active", "blocked"},
        {404, "index_not_found_exception: no such index [a] and [require_alias]", "blocked"},
        {404, "index_not_found_exception: no such index [a]", "blocked", "done"},
        {400, "illegal_argument_exception: only write ops with an op_type of create are allowed",
         "blocked", "refused"},
        {400, "mapper_parsing_exception: value: 'op_type of create'", "refused", "refused"},
        {500, "exception: other", "again", "again"},
        {400, "mapper_parsing_exception: value: 'index_closed_exception'", "refused", "refused"}};
    for (const auto& each : cases) {
        const auto given = response_with(200, R"({"errors":true,"items":[{"index":{"status":)" +
                                                  std::to_string(each.status) + R"(,"error":")" +
                                                  each.error + "\"}}]}");
        for (const bool is_delete : {false, true}) {
            const bulk_action action = {.is_delete = is_delete};
            const auto how = judge_bulk(given, {&action, 1}, {}, 0);
            const auto expected = is_delete ? each.of_delete : each.of_write;
            EXPECT_EQ(verdict_name(how.items.at(0)), expected) << each.error;
            EXPECT_EQ(verdict_name(how.whole), expected == "refused" ? "done" : expected);
        }
    }
}

TEST(waiting, outlasts_retry_for_while_other_indexes_take_records) {
    std::atomic<bool> is_blocked = true;
    stub_server server([&](const stub_request& request) {
        if (!is_blocked) return stub_reply{.body = R"({"errors":false})"};
        const std::string taken =
            request.body.contains("open") ? R"({"index":{"status":201}},)" : "";
        return stub_reply{.body = R"({"errors":true,"items":[)" + taken +
                                  R"({"index":{"status":429}}]})"};
    });
    sink_task<http_sink> sink(elasticsearch_option_table(),
                              {{"url", server.url()}, {"index", "{key}"}, {"retry.for", "0ms"}});
    record_list records;
    records.add("open", "{}");
    records.add("full", "{}");
    for (int round = 0; round < 3; ++round) {
        const auto results = sink.put(records.all);
        EXPECT_EQ(results[0].status, WEIR_OK);
        EXPECT_EQ(results[1].status, WEIR_RETRY);
    }
    is_blocked = false;
    EXPECT_EQ(sink.put(records.all).at(1).status, WEIR_OK);
}

TEST(hosts, take_over_without_a_backoff) {
    std::atomic<bool> first_works = false;
    const stub_reply taken = {.body = R"({"errors":false})"};
    stub_server first(
        [&](const stub_request&) { return first_works ? taken : stub_reply{.resets = true}; });
    stub_server busy([](const stub_request&) { return stub_reply{.status = 503}; });
    stub_server last(
        [&](const stub_request&) { return first_works ? stub_reply{.status = 502} : taken; });
    const auto hosts =
        first.url() + "/es," + busy.url() + ",127.0.0.1:" + std::to_string(last.port());
    sink_task<http_sink> sink(elasticsearch_option_table(),
                              {{"hosts", hosts}, {"retry.backoff", "1h"}});
    ASSERT_EQ(sink.status, WEIR_OK) << sink.reason();
    record_list records;
    records.add("k", "{}");
    for (int round = 0; round < 3; ++round) {
        first_works = round == 2;
        EXPECT_EQ(sink.put(records.all).at(0).status, WEIR_OK);
    }
    EXPECT_EQ(busy.requests().size(), 1U);
    EXPECT_EQ(last.requests().size(), 3U);
    EXPECT_EQ(last.requests().at(0).target, "/es/_bulk");
    EXPECT_THAT(sink.host.lines, testing::Contains(testing::HasSubstr("switching from")));
}

TEST(hosts, must_agree_on_path_and_credentials) {
    const auto reason = [](const written_settings& settings) {
        return sink_task<http_sink>(elasticsearch_option_table(), settings).reason();
    };
    EXPECT_THAT(reason({}), testing::HasSubstr("url: is required"));
    EXPECT_THAT(reason({{"hosts", "localhost:1/a,localhost:2/b"}}), testing::HasSubstr("path"));
    EXPECT_THAT(reason({{"hosts", "localhost:1,me:pw@localhost:2"}}),
                testing::HasSubstr("credentials"));
    EXPECT_EQ(reason({{"url", "http://localhost:1/{topic}/_bulk"}, {"hosts", "localhost:2"}}), "");
}

}  // namespace
}  // namespace weir::connectors::http
