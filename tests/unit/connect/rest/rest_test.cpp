// Goal: the routes pass requests to the herder, and its answers and errors to the client. Method: a
// fake herder. integration/herder_rest_test.py compares the whole API with Kafka Connect's.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <thread>

#include "base/log_levels.hpp"
#include "connect/http/target.hpp"
#include "connect/rest/bodies.hpp"
#include "connect/rest/routes.hpp"

namespace weir::connect::rest {
namespace {

using herder::connector_view;
using herder::errc;
using herder::result;
using http::error_response;
using http::parse_target;
using http::router;

struct fake_herder : herder::herder {
    using name_ref = const std::string&;

    std::vector<connector_view> views{
        {.name = "shop",
         .state = "RUNNING",
         .worker_id = "v",
         .file = "weir.toml",
         .config = {{"password", "${env:PG}"}},
         .tasks = {{.id = 0, .state = "RUNNING", .worker_id = "v", .figures = R"({"lag":7})"},
                   {.id = 1, .state = "FAILED", .worker_id = "w", .trace = "no such slot"}}},
        {.name = "lake", .type = "sink", .state = "PAUSED", .worker_id = "w"}};
    std::vector<std::string> lines;  // problems and warnings
    std::string orders;
    std::optional<connect::herder::error> failure;

    result<connector_view> connector(name_ref name) override {
        if (failure) return std::unexpected(*failure);
        for (const auto& each : views) {
            if (each.name == name) return each;
        }
        return std::unexpected(connect::herder::error{errc::not_found, ""});
    }
    result<std::string> remove(name_ref name) override { return offsets(name); }
    result<void> exists(name_ref name) {
        if (const auto found = connector(name); !found) return std::unexpected(found.error());
        return {};
    }
    result<std::string> offsets(name_ref name) override {
        if (const auto found = connector(name); !found) return std::unexpected(found.error());
        return "{}";
    }
    result<void> set_target(name_ref name, connect::herder::target_state target) override {
        orders += fmt::format("{}={} ", name, static_cast<int>(target));
        return exists(name);
    }
    result<connector_view> restart(name_ref name, connect::herder::restart_request how) override {
        if (how.task > 1) return std::unexpected(connect::herder::error{errc::task_not_found, ""});
        orders += fmt::format("{}#{}{} ", name, how.task.value_or(-1), how.only_failed ? "f" : "");
        return connector(name);
    }
    result<connect::herder::put_response> put(const connect::herder::put_request&) override {
        if (failure) return std::unexpected(*failure);
        return connect::herder::put_response{views[1], true, lines};
    }
    std::vector<std::string> problems() override { return lines; }
    std::vector<base::metric_family> metrics() override {
        return {{.name = "a_total", .help = "A.", .samples = {{.value = 3}}}};
    }
    std::string cluster_id() override { return "abc"; }
    std::shared_ptr<const pipeline::reading_options> plugins() override { return nullptr; }
    result<std::vector<connector_view>> connectors() override { return views; }
    connect::herder::cluster_view cluster() override { return {.problem = "down"}; }
    result<std::string> export_pipeline() override { return offsets("shop"); }
    connect::herder::validation validate(const text_pairs&) override { return {}; }
    result<std::string> alter_offsets(name_ref name, const std::optional<std::string>&) override {
        return offsets(name);
    }
    result<std::vector<std::string>> topics(name_ref) override { return {}; }
    result<void> promote(name_ref name) override { return exists(name); }
    result<void> take_over(name_ref name) override { return exists(name); }
    result<void> reset_topics(name_ref name) override { return exists(name); }
    result<std::string> snapshot(name_ref name, name_ref) override { return offsets(name); }
    result<changes::plan> plan(name_ref name, const std::optional<text_pairs>& config) override {
        orders += fmt::format("{}?{} ", name, config ? config->size() : 0);
        return changes::plan();
    }
    result<changes::plan> reset(name_ref name, bool is_dry_run) override {
        orders += fmt::format("{}{} ", name, is_dry_run ? "?" : "!");
        return changes::plan();
    }
    result<void> set_log_level(name_ref, name_ref) override { return exists("shop"); }
};

struct rest_api : testing::Test, fake_herder {
    std::string trouble;
    std::vector<route> table = routes({.connectors = *this,
                                       .version = "0.1",
                                       .trouble = [this](probe) { return trouble; },
                                       .broker_metrics =
                                           [] {
                                               return std::vector<base::metric_family>{
                                                   {.name = "b", .samples = {{.value = 4}}}};
                                           }});

    response ask(const char* method, std::string_view text, const char* content = "{}") {
        const auto parts = parse_target(text);
        request asked{.method = method,
                      .segments = parts->segments,
                      .query = parts->query,
                      .headers = {{"content-type", "application/json"}, {"host", "localhost:1"}},
                      .body = content,
                      .is_encrypted = true};
        return router(table).answer(asked);
    }
    std::string body(std::string_view text) { return ask("GET", text).body; }
};

TEST_F(rest_api, the_version_is_that_of_connects_api) {
    EXPECT_EQ(body("/"),
              R"({"version":"4.3.1","commit":"","kafka_cluster_id":"abc","weir_version":"0.1"})");
}

TEST_F(rest_api, connectors_are_listed_and_expanded) {
    EXPECT_EQ(body("/connectors"), R"(["shop","lake"])");
    const std::string lake_status =
        R"({"name":"lake","connector":{"state":"PAUSED","worker_id":"w"},"tasks":[],)"
        R"("type":"sink"})";
    const std::string lake_info = R"({"name":"lake","config":{},"tasks":[],"type":"sink"})";
    views.erase(views.begin());
    EXPECT_EQ(body("/connectors?expand=status"), R"({"lake":{"status":)" + lake_status + "}}");
    EXPECT_EQ(body("/connectors?expand=info&expand=status"),
              R"({"lake":{"status":)" + lake_status + R"(,"info":)" + lake_info + "}}");
    EXPECT_EQ(body("/connectors/lake"), lake_info);
    EXPECT_EQ(body("/connectors/lake/status"), lake_status);
}

TEST_F(rest_api, a_connector_and_its_tasks_are_shown) {
    EXPECT_EQ(body("/connectors/shop/config"), R"({"password":"${env:PG}"})");
    views[0].config = {{"a", "b"}};
    EXPECT_EQ(body("/connectors/shop/tasks"),
              R"([{"id":{"connector":"shop","task":0},"config":{"a":"b"}},)"
              R"({"id":{"connector":"shop","task":1},"config":{"a":"b"}}])");
    EXPECT_EQ(body("/connectors/shop/tasks-config"), R"({"shop-0":{"a":"b"},"shop-1":{"a":"b"}})");
    EXPECT_EQ(body("/connectors/shop/tasks/1/status"),
              R"({"id":1,"state":"FAILED","worker_id":"w","trace":"no such slot"})");
}

TEST_F(rest_api, a_large_configuration_is_not_repeated_for_many_tasks) {
    views[0].config = {{"a", std::string(20'000, 'b')}};
    views[0].tasks.resize(1000);
    const auto answer = ask("GET", "/connectors/shop/tasks");
    EXPECT_LT(answer.body.size(), 100'000U);
    EXPECT_EQ(answer.headers.at(0).first, "Warning");
}

TEST_F(rest_api, a_stopped_connector_lists_tasks_only_if_it_is_in_the_file) {
    views[0].state = "STOPPED";
    EXPECT_NE(body("/connectors/shop/tasks"), "[]");
    views[0].file.clear();
    EXPECT_EQ(body("/connectors/shop/tasks"), "[]");
}

TEST_F(rest_api, only_the_cluster_route_has_fields_that_connect_lacks) {
    for (const auto* each : {R"("figures":{"lag":7})", R"("file":"weir.toml")", R"("down")"}) {
        EXPECT_TRUE(body("/cluster?expand=status").contains(each)) << each;
        EXPECT_FALSE(body("/connectors?expand=status").contains(each)) << each;
    }
}

TEST_F(rest_api, missing_connectors_and_tasks_are_reported_in_the_words_of_connect) {
    const auto missing = [&](const char* method, std::string_view text, std::string_view message) {
        const auto answer = ask(method, text);
        EXPECT_EQ(answer.status, 404) << text;
        EXPECT_EQ(answer.body, R"({"error_code":404,"message":")" + std::string(message) + "\"}");
    };
    missing("GET", "/connectors/x", "Connector x not found");
    missing("GET", "/connectors/x/config", "Connector x not found");
    missing("GET", "/connectors/x/status", "No status found for connector x");
    missing("GET", "/connectors/shop/tasks/7/status", "No status found for task shop-7");
    missing("GET", "/connectors/shop/tasks/1x/status", "No status found for task shop-1x");
    missing("PUT", "/connectors/x/pause", "Unknown connector x");
    missing("POST", "/connectors/x/tasks/0/restart", "Unknown connector: x");
    missing("POST", "/connectors/shop/tasks/9/restart", "Unknown task: shop-9");
    missing("POST", "/connectors/shop/tasks/-1/restart", "Unknown task: shop--1");
}

TEST_F(rest_api, orders_reach_the_herder) {
    EXPECT_EQ(ask("PUT", "/connectors/shop/pause").status, 202);
    EXPECT_EQ(ask("PUT", "/connectors/shop/resume").status, 202);
    EXPECT_EQ(ask("PUT", "/connectors/shop/stop").status, 204);
    EXPECT_EQ(ask("POST", "/connectors/shop/restart").status, 204);
    const auto all = ask("POST", "/connectors/shop/restart?includeTasks=true&onlyFailed=True");
    EXPECT_EQ(all.status, 202);
    EXPECT_TRUE(all.body.starts_with(R"({"name":"shop","connector":)")) << all.body;
    EXPECT_EQ(ask("POST", "/connectors/shop/tasks/1/restart").status, 204);
    EXPECT_EQ(orders, "shop=1 shop=0 shop=2 shop#-1 shop#-1f shop#1 ");
}

TEST_F(rest_api, each_error_code_has_its_status) {
    for (const auto& [code, status] : {std::pair{errc::invalid, 400},
                                       {errc::read_only, 405},
                                       {errc::conflict, 409},
                                       {errc::denied, 500},
                                       {errc::unavailable, 500}}) {
        failure = {.code = code, .message = "why"};
        const auto expected = error_response(status, "why").body;
        for (const auto* tail : {"config", "pause", "topics/reset"})
            EXPECT_EQ(ask("PUT", std::string("/connectors/shop/") + tail).body, expected);
        EXPECT_EQ(ask("DELETE", "/connectors/shop").body, expected);
        EXPECT_EQ(ask("PUT", "/admin/loggers/a?scope=cluster", R"({"level":"OFF"})").body,
                  expected);
    }
    EXPECT_EQ(ask("GET", "/connectors/shop/snapshot").status, 503);
}

TEST_F(rest_api, names_and_warnings_cannot_break_the_headers) {
    lines.assign(50, std::string(9000, '"'));
    lines[0] = "a\r\n\"\xff";
    const auto headers = ask("PUT", "/connectors/a%2F%0D%0A/config").headers;
    ASSERT_EQ(headers.size(), 12U);
    EXPECT_EQ(headers[0].second, R"(299 - "a??\"?")");
    EXPECT_LT(headers[1].second.size(), 310U);
    EXPECT_EQ(headers[11].second, "https://localhost:1/connectors/a%2F%0D%0A");
}

TEST(rest_bodies, values_keep_their_spelling_and_the_last_of_a_key_counts) {
    const auto read =
        parse_config(R"({"a":null,"\u0061":1.10,"b":"null","c":1,"c":null,"d":1e999})");
    EXPECT_EQ(read->config, (text_pairs{{"a", "1.10"}, {"b", "null"}, {"d", "1e999"}}));
    EXPECT_EQ(read->removed_keys, std::vector<std::string>{"c"});
    EXPECT_TRUE(
        parse_creation("\xef\xbb\xbf"
                       R"({"name":"a","config":{},"tasks":[],"type":""})"));
}

TEST(rest_bodies, a_syntax_error_has_a_position_and_a_reason) {
    for (const auto& [text, words] :
         text_pairs{{"{\"a\":1,\n }", "line 2, column 2: remove the comma"},
                    {R"({"a": "b\.c"})", "column 8: a string"},
                    {R"({"a":"b""c":1})", "column 9: unexpected"},
                    {"{", "ends too early"}})
        EXPECT_TRUE(check_object(text).error().contains(words)) << check_object(text).error();
}

TEST_F(rest_api, health_is_that_of_the_worker_and_not_of_its_tasks) {
    lines = {"a"};
    auto answer = ask("GET", "/health");
    EXPECT_EQ(answer.status, 200);
    EXPECT_EQ(answer.body, R"({"status":"healthy","message":"Worker has completed startup and is )"
                           R"(ready to handle requests.","problems":["a"]})");
    lines.clear();
    trouble = "the broker is gone";
    answer = ask("GET", "/health");
    EXPECT_EQ(answer.status, 500);
    EXPECT_EQ(answer.body, R"({"status":"unhealthy","message":"the broker is gone"})");
}

TEST_F(rest_api, a_probe_without_a_login_shows_only_the_status) {
    trouble = "detail";
    lines = {"detail"};
    for (const auto& each : table) {
        if (each.needs != access::probe) continue;
        EXPECT_EQ(each.runs_in, lane::server);
        EXPECT_TRUE(each.answer({}).body.contains("detail"));
        const auto hidden = each.answer({.hides_details = true});
        EXPECT_EQ(hidden.status, each.pattern == "/health" ? 500 : 503);
        EXPECT_FALSE(hidden.body.contains("detail"));
    }
}

TEST_F(rest_api, only_the_released_changes_are_unguarded) {
    int unguarded = 0;
    for (const auto& each : table) {
        const bool changes = each.needs == access::control || each.needs == access::change;
        EXPECT_EQ(changes, each.method != "GET" || each.pattern == "/export") << each.pattern;
        unguarded += each.needs == access::control ? 1 : 0;
    }
    EXPECT_EQ(unguarded, 5) << "a further route needs access::change";
}

TEST_F(rest_api, metrics_of_the_worker_and_the_broker_are_one_page) {
    const auto page = ask("GET", "/metrics");
    EXPECT_EQ(page.content_type, "text/plain; version=0.0.4; charset=utf-8");
    EXPECT_TRUE(page.body.contains("a_total 3") && page.body.contains("\nb 4")) << page.body;
}

TEST_F(rest_api, bytes_that_are_no_text_do_not_break_the_json) {
    views[1].tasks.push_back({.id = 0, .state = "FAILED", .trace = "\xff\"\n"});
    EXPECT_TRUE(body("/connectors/lake/status").contains("\xef\xbf\xbd\\\"\\n"));
}

TEST_F(rest_api, a_thread_logs_at_the_level_of_its_connector) {
    const auto logs_debug_after = [&](const std::string& logger, const std::string& level) {
        ask("PUT", "/admin/loggers/" + logger, (R"({"level":")" + level + "\"}").c_str());
        return base::log_enabled(base::log_level::debug);
    };
    EXPECT_FALSE(logs_debug_after("connector", "DEBUG"));
    std::thread([&] {
        base::log_as_connector("shop");
        EXPECT_TRUE(logs_debug_after("connector.lake", "OFF"));
        EXPECT_FALSE(logs_debug_after("connector.shop", "WARN"));
        EXPECT_TRUE(logs_debug_after("connector", "trace"));
        EXPECT_FALSE(logs_debug_after("ROOT", "INFO"));
    }).join();
    EXPECT_EQ(ask("PUT", "/admin/loggers/" + std::string(513, 'a'), R"({"level":"OFF"})").status,
              400);
}

}  // namespace
}  // namespace weir::connect::rest
