// Goal: Loki stores every line, once. Method: the task against a server of this process with Loki's
// rules: it drops a line with the labels, time and text of another, and rejects one that is an hour
// behind its stream.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "base/time/clock.hpp"
#include "connectors/http/http_sink.hpp"
#include "tests/unit/connectors/http/component.hpp"
#include "tests/unit/connectors/http/parsed_json.hpp"
#include "tests/unit/connectors/http/stub_server.hpp"

namespace weir::connectors::http {
namespace {

struct loki_server {
    stub_reply answer(const stub_request& request) {
        const std::lock_guard lock(mutex);
        stub_reply reply = {.status = 204};
        const auto body = parsed_json(request.body);
        for (const auto& stream : body["streams"].items()) {
            const auto labels = stream["stream"].dump();
            for (const auto& entry : stream["values"].items()) {
                const std::int64_t time_ns = std::stoll(std::string(entry.items()[0].string()));
                if (time_ns < newest_ns[labels] - 3'600'000'000'000) {
                    reply = {.status = 400, .body = "entry too far behind"};
                } else if (time_ns > (base::wall_ms() + 600'000) * 1'000'000) {
                    reply = {.status = 400, .body = "timestamp too new"};
                } else {
                    newest_ns[labels] = std::max(newest_ns[labels], time_ns);
                    stored.emplace(labels, time_ns, entry.items()[1].string());
                }
            }
        }
        return reply;
    }
    // Sends the records with a new task; returns the task's problem.
    std::string deliver(const record_list& records, written_settings settings = {},
                        const host_facts& facts = {}) {
        settings["url"] = server.url();
        sink_task<http_sink> sink(loki_option_table(), settings, facts);
        for (const auto& each : sink.put(records.all))
            EXPECT_EQ(each.status, WEIR_OK) << sdk::view(each.reason);
        return sink.host.problem;
    }

    std::mutex mutex;
    std::map<std::string, std::int64_t> newest_ns;
    std::set<std::tuple<std::string, std::int64_t, std::string>> stored;
    stub_server server{[this](const stub_request& request) { return answer(request); }};
};

// A line every ten minutes for five hours.
void add_five_hours(record_list& records, std::string_view line) {
    for (std::int64_t step = 0; step < 30; ++step)
        records.add("k", line).timestamp_ms += step * 600'000;
}

TEST(loki_lines, that_are_equal_are_all_kept_and_a_redelivery_adds_none) {
    loki_server loki;
    record_list records;
    for (int partition = 0; partition < 2; ++partition) {
        records.next_offset = 999'950;
        for (int number = 0; number < 100; ++number)
            records.add("k", "GET /health", partition);
    }
    loki.deliver(records, {{"labels", "job,a"}});
    loki.deliver(records, {{"labels", "job,a"}, {"batch.max", "70"}});
    EXPECT_EQ(loki.stored.size(), 200U);
    loki.deliver(records, {{"labels", "job,a"}}, {.cluster_id = "other"});
    EXPECT_EQ(loki.stored.size(), 400U);
}

TEST(loki_lines, of_files_have_a_stream_each_but_those_of_requests_do_not) {
    loki_server loki;
    record_list records;
    for (const auto* line : {R"({"path":"/a.log"})", R"({"path":"/var/log/syslog"})",
                             R"({"path":"/login"})", R"({"path":"/users/7"})"})
        records.add("k", line);
    loki.deliver(records);
    EXPECT_EQ(loki.newest_ns.size(), 3U);
}

TEST(loki_lines, have_no_replacement_character_in_a_label) {
    loki_server loki;
    record_list records;
    records.add("\xc3\xa9-\xff-\xef\xbf\xbd", "line");
    loki.deliver(records, {{"labels", "a,{key}"}});
    EXPECT_TRUE(loki.newest_ns.contains("{\"a\":\"\xc3\xa9-?-?\"}"));
}

TEST(loki_lines, that_are_late_get_a_stream_of_their_hour) {
    loki_server loki;
    record_list records;
    add_five_hours(records, "a");
    add_five_hours(records, "b");
    loki.deliver(records, {{"batch.max", "10"}});
    EXPECT_EQ(loki.stored.size(), 60U);
    EXPECT_EQ(loki.server.requests().size(), 6U);
    EXPECT_TRUE(std::ranges::any_of(loki.newest_ns, [](const auto& each) {
        return each.first.ends_with(R"("late":"2023-11-14T22"})");
    }));
}

TEST(loki_lines, that_are_late_after_a_restart_are_sent_again) {
    for (const bool began_earlier : {false, true}) {
        loki_server loki;
        for (const auto* line : {"a", "b"}) {
            record_list records;
            add_five_hours(records, line);
            loki.deliver(records, {}, {.began_earlier = began_earlier});
        }
        EXPECT_EQ(loki.stored.size(), 60U);
    }
}

TEST(loki_lines, from_the_future_get_the_current_time) {
    loki_server loki;
    record_list records;
    records.add("k", "a").timestamp_ms = INT64_MAX;
    records.add("k", "b").timestamp_ms = base::wall_ms() + 3'000'000;
    loki.deliver(records);
    EXPECT_EQ(loki.stored.size(), 2U);
}

TEST(loki_lines, beyond_streams_max_lose_their_field_labels) {
    loki_server loki;
    record_list records;
    records.add("k", "no fields");
    for (int user = 0; user < 50; ++user)
        records.add("k", "{\"user\":" + std::to_string(user) + "}");
    const auto problem =
        loki.deliver(records, {{"labels", "user,{value.user}"}, {"streams_max", "5"}});
    EXPECT_THAT(problem, testing::HasSubstr("streams_max"));
    EXPECT_EQ(loki.stored.size(), 51U);
    EXPECT_EQ(loki.newest_ns.size(), 6U);
    EXPECT_TRUE(loki.newest_ns.contains(R"({"job":"weir"})"));
    EXPECT_TRUE(loki.newest_ns.contains(R"({"job":"weir","overflow":"true"})"));
}

}  // namespace
}  // namespace weir::connectors::http
