// Goal: one record that a server refuses takes no other with it, and bodies stay within what a
// server takes. Method: the task against a server of this process that refuses whole requests, by
// size or for the sake of single records; requests are counted.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "base/compress/whole_gzip.hpp"
#include "connectors/http/http_sink.hpp"
#include "tests/unit/connectors/http/component.hpp"
#include "tests/unit/connectors/http/parsed_json.hpp"
#include "tests/unit/connectors/http/stub_server.hpp"

namespace weir::connectors::http {
namespace {

using testing::HasSubstr;
using testing::SizeIs;

using task = sink_task<http_sink>;

record_list numbered_records(int count, std::size_t padding = 0) {
    record_list out;
    const std::string text(padding, 'x');
    for (int number = 0; number < count; ++number)
        out.add("k" + std::to_string(number % 7),
                json::object({{"n", number}, {"text", text}}).dump());
    return out;
}

// Refuses a body with one of `bad` in it, and keeps the others' numbers.
struct picky_server {
    explicit picky_server(int with_status, std::set<int> refused)
        : status(with_status), bad(std::move(refused)) {}

    stub_reply answer(const stub_request& request) {
        const std::lock_guard lock(mutex);
        const auto body = parsed_json(request.body);
        for (const auto& each : body.items()) {
            if (bad.contains(number_of(each["n"])))
                return {.status = status,
                        .body = "not with " + std::to_string(number_of(each["n"]))};
        }
        for (const auto& each : body.items())
            taken[number_of(each["n"]) % 7].push_back(number_of(each["n"]));
        return {};
    }

    int status;
    std::set<int> bad;
    std::mutex mutex;
    std::map<int, std::vector<int>> taken;  // by key
    stub_server server{[this](const stub_request& request) { return answer(request); }};
};

TEST(refusal, is_of_the_bad_records_alone) {
    for (const int status : {400, 409, 413, 422}) {
        picky_server picky(status, {17, 400, 401});
        task sink(http_option_table(), {{"url", picky.server.url()}, {"batch.max", "250"}});
        auto records = numbered_records(500);
        const auto results = sink.put(records.all);
        std::size_t taken = 0;
        for (const auto& [key, numbers] : picky.taken) {
            EXPECT_TRUE(std::ranges::is_sorted(numbers)) << key;
            taken += numbers.size();
        }
        EXPECT_EQ(taken, 497U);
        for (int number = 0; number < 500; ++number) {
            const bool is_bad = picky.bad.contains(number);
            const auto& result = results[static_cast<std::size_t>(number)];
            EXPECT_EQ(result.status, is_bad ? WEIR_BAD_RECORD : WEIR_OK) << number;
            if (is_bad)
                EXPECT_EQ(sdk::view(result.reason), "HTTP " + std::to_string(status) +
                                                        ": not with " + std::to_string(number));
        }
        // Each bad record costs twice the depth of its halving at most; more where bodies get
        // smaller meanwhile.
        const auto most = 2U + 3 * 2 * 8;
        EXPECT_LE(picky.server.requests().size(), status == 413 ? 2 * most : most);
        std::set<std::string> names;
        for (const auto& each : picky.server.requests())
            names.insert(each.headers.at("idempotency-key"));
        EXPECT_THAT(names, SizeIs(picky.server.requests().size()));
    }
}

TEST(refusal, is_of_the_whole_request_where_no_record_can_be_the_reason) {
    picky_server picky(451, {5});
    task sink(http_option_table(), {{"url", picky.server.url()}});
    auto records = numbered_records(100);
    for (const auto& each : sink.put(records.all))
        EXPECT_EQ(each.status, WEIR_BAD_RECORD);
    EXPECT_THAT(picky.server.requests(), SizeIs(1));
}

TEST(refusal, by_a_status_of_retry_never_is_of_the_bad_record_alone) {
    picky_server picky(403, {5});
    task sink(http_option_table(), {{"url", picky.server.url()}, {"retry.never", "403"}});
    auto records = numbered_records(100);
    const auto results = sink.put(records.all);
    for (std::size_t number = 0; number < results.size(); ++number)
        EXPECT_EQ(results[number].status, number == 5 ? WEIR_BAD_RECORD : WEIR_OK) << number;
}

TEST(refusal, after_tries_without_success_is_of_the_bad_record_alone) {
    picky_server picky(500, {5});
    task sink(http_option_table(), {{"url", picky.server.url()},
                                    {"batch.max", "50"},
                                    {"retry.for", "100ms"},
                                    {"retry.backoff", "10ms..20ms"}});
    // As long as the server takes nothing else the records come back, and again with others.
    std::set<std::int64_t> refused;
    std::vector<weir_record> open;
    auto records = numbered_records(3000);
    for (std::size_t next = 0; refused.empty() && next < records.all.size(); next += 100) {
        open.insert(open.end(), records.all.begin() + static_cast<std::ptrdiff_t>(next),
                    records.all.begin() + static_cast<std::ptrdiff_t>(next) + 100);
        const auto results = sink.put(open);
        std::vector<weir_record> left;
        for (std::size_t index = 0; index < open.size(); ++index) {
            if (results[index].status == WEIR_BAD_RECORD) refused.insert(open[index].offset);
            if (results[index].status == WEIR_RETRY) left.push_back(open[index]);
        }
        open = std::move(left);
    }
    EXPECT_THAT(refused, testing::ElementsAre(5));
}

TEST(refusal, of_a_conflict_waits_when_an_earlier_try_may_have_worked) {
    std::atomic<int> count = 0;
    stub_server server([&](const stub_request&) {
        const int number = ++count;
        return stub_reply{.status = number == 2 ? 409 : 200, .hangs = number == 1};
    });
    task sink(
        http_option_table(),
        {{"url", server.url()}, {"timeout.request", "100ms"}, {"retry.backoff", "5ms..10ms"}});
    auto records = numbered_records(5);
    for (const auto& each : sink.put(records.all))
        EXPECT_EQ(each.status, WEIR_OK);
    EXPECT_EQ(count, 3);
}

// As nginx and others do; the largest body they took is kept.
struct narrow_server {
    explicit narrow_server(std::size_t bytes_max) : limit(bytes_max) {}

    stub_reply answer(const stub_request& request) {
        if (request.body.size() > limit) return {.status = 413};
        const std::lock_guard lock(mutex);
        largest = std::max(largest, request.body.size());
        return {.body = R"({"errors":false})"};
    }

    std::size_t limit;
    std::mutex mutex;
    std::size_t largest = 0;
    stub_server server{[this](const stub_request& request) { return answer(request); }};
};

TEST(bodies, are_no_larger_than_batch_bytes_whatever_the_mode) {
    constexpr std::size_t limit = 20'000;
    const std::vector<written_settings> kinds = {
        {},
        {{"body", "json_lines"}},
        {{"separator", std::string(300, ' ') + ";"}, {"prefix", std::string(900, ' ')}},
        {{"mode", "bulk"}},
        {{"mode", "bulk"}, {"op", "update"}, {"index", std::string(200, 'i')}},
        {{"mode", "loki"}, {"labels", "offset,{offset}"}}};
    for (auto settings : kinds) {
        narrow_server narrow(limit);
        settings.insert({{"url", narrow.server.url()}, {"batch.bytes", "20000"}});
        task sink(http_option_table(), settings);
        ASSERT_EQ(sink.status, WEIR_OK) << sink.reason();
        auto records = numbered_records(500, 150);
        (void)sink.put(records.all);
        EXPECT_LE(narrow.largest, limit);
        EXPECT_GT(narrow.largest, limit * 9 / 10);
        for (const auto& each : narrow.server.requests())
            EXPECT_LE(each.body.size(), limit);
    }
}

TEST(bodies, stay_below_one_mebibyte_by_default) {
    narrow_server narrow((1U << 20) - 1);
    task sink(http_option_table(), {{"url", narrow.server.url()}});
    auto records = numbered_records(2000, 2074);
    for (const auto& each : sink.put(records.all))
        EXPECT_EQ(each.status, WEIR_OK);
    EXPECT_THAT(narrow.server.requests(), SizeIs(testing::Le(8)));
}

TEST(bodies, follow_the_limit_that_a_server_has_shown) {
    for (const auto* mode : {"records", "bulk", "loki"}) {
        narrow_server narrow(100'000);
        task sink(http_option_table(), {{"url", narrow.server.url()}, {"mode", mode}});
        auto records = numbered_records(2000, 1000);
        for (const auto& each : sink.put(records.all))
            EXPECT_EQ(each.status, WEIR_OK);
        EXPECT_THAT(sink.host.lines.at(0), HasSubstr("HTTP 413"));
        const auto before = narrow.server.requests().size();
        EXPECT_LE(before, 100U);
        for (const auto& each : sink.put(records.all))
            EXPECT_EQ(each.status, WEIR_OK);
        const auto later = narrow.server.requests();
        for (std::size_t index = before; index < later.size(); ++index)
            EXPECT_LE(later[index].body.size(), 100'000U);
    }
}

TEST(bodies, of_one_large_record_are_its_own) {
    narrow_server narrow(50'000);
    task sink(http_option_table(), {{"url", narrow.server.url()}});
    auto records = numbered_records(100, 100);
    records.add("large", json::object({{"text", std::string(60'000, 'x')}}).dump());
    records.add("k0", "{}");
    const auto results = sink.put(records.all);
    for (std::size_t number = 0; number < results.size(); ++number)
        EXPECT_EQ(results[number].status, number == 100 ? WEIR_BAD_RECORD : WEIR_OK) << number;
}

}  // namespace
}  // namespace weir::connectors::http
