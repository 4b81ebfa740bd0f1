// Goal: requests of a lane follow each other, waits are kept, and what is given back leaves nothing
// behind that overtakes it. Method: events with times by hand; the effects are read.
#include "connectors/http/dispatch.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace weir::connectors::http {
namespace {

struct course {
    explicit course(retry_policy policy) : core(std::move(policy), 1) {}

    void step(const dispatch_event& event, std::int64_t now_ms) {
        sent.clear();
        for (const auto& each : core.step(event, now_ms)) {
            if (const auto* send = std::get_if<send_request>(&each)) sent.push_back(send->request);
            if (const auto* settle = std::get_if<settle_request>(&each)) settled.push_back(*settle);
        }
    }
    void begin(const std::vector<std::uint32_t>& lanes, std::uint32_t count, std::int64_t now_ms,
               std::span<const request_past> pasts = {}) {
        std::vector<planned_request> requests;
        requests.reserve(lanes.size());
        for (const auto lane : lanes)
            requests.push_back({lane, 0, 1, 1});
        settled.clear();
        step(begun{requests, pasts, count}, now_ms);
    }
    static verdict again(bool answered, std::int64_t retry_after_ms = 0) {
        return {fate::again, "busy", answered, answered, retry_after_ms, false};
    }

    dispatch core;
    std::vector<std::uint32_t> sent;
    std::vector<settle_request> settled;
};

retry_policy quick() {
    retry_policy out;
    out.for_ms = 1000;
    out.backoff_min_ms = 100;
    out.backoff_max_ms = 100;
    return out;
}

using requests = std::vector<std::uint32_t>;

const verdict taken = {.answered = true, .has_reached = true};

TEST(dispatch, sends_one_request_of_a_lane_after_the_other) {
    course of(quick());
    of.begin({0, 1, 0, 1}, 2, 0);
    EXPECT_EQ(of.sent, (requests{0, 1}));
    of.step(judged{0, {}}, 1);
    EXPECT_EQ(of.sent, (requests{2}));
    of.step(judged{2, {}}, 2);
    EXPECT_TRUE(of.sent.empty());
    of.step(judged{1, {fate::refused, "no", true, true, 0, false}}, 3);
    EXPECT_EQ(of.sent, (requests{3}));
    of.step(judged{3, {}}, 4);
    EXPECT_TRUE(of.core.is_settled());
    EXPECT_EQ(of.settled.size(), 4U);
}

TEST(dispatch, waits_between_tries_without_holding_other_lanes) {
    course of(quick());
    of.begin({0, 1, 1}, 2, 0);
    of.step(judged{0, course::again(true)}, 10);
    EXPECT_TRUE(of.sent.empty());
    of.step(judged{1, {}}, 11);
    EXPECT_EQ(of.sent, (requests{2}));
    const auto wake = of.core.wake_at_ms();
    EXPECT_TRUE(wake >= 60 && wake <= 110);
    of.step(woken{}, wake - 1);
    EXPECT_TRUE(of.sent.empty());
    of.step(woken{}, wake);
    EXPECT_EQ(of.sent, (requests{0}));
}

TEST(dispatch, holds_everything_back_as_long_as_the_server_asks_for) {
    course of(quick());
    of.begin({0, 1, 1}, 2, 0);
    of.step(judged{0, course::again(true, 5000)}, 10);
    of.step(judged{1, {}}, 20);
    EXPECT_TRUE(of.sent.empty());
    EXPECT_EQ(of.core.wake_at_ms(), 5010);
    // Also when the rest is given back, and comes again.
    of.step(stopping{}, 30);
    EXPECT_TRUE(of.core.is_settled());
    of.begin({0}, 1, 40);
    EXPECT_TRUE(of.sent.empty());
    of.step(woken{}, 5010);
    EXPECT_EQ(of.sent, (requests{0}));
}

TEST(dispatch, gives_up_what_the_server_does_not_take_for_too_long_while_it_takes_others) {
    course of(quick());
    of.begin({0, 0, 1}, 2, 0);
    of.step(judged{0, course::again(true)}, 10);
    of.step(judged{2, taken}, 20);
    of.step(woken{}, 500);
    of.step(judged{0, course::again(true)}, 1010);
    ASSERT_EQ(of.settled.size(), 2U);
    EXPECT_EQ(of.settled[1].what, fate::refused);
    EXPECT_EQ(of.sent, (requests{1}));
    // Of a request that is a _bulk, the others may be in the request itself.
    of.begin({0}, 1, 2000);
    auto partly = course::again(true);
    partly.took_others = true;
    of.step(judged{0, partly}, 2010);
    of.step(woken{}, 2500);
    of.step(judged{0, course::again(true)}, 3010);
    ASSERT_EQ(of.settled.size(), 1U);
    EXPECT_EQ(of.settled[0].what, fate::refused);
}

TEST(dispatch, gives_everything_back_when_the_server_takes_nothing) {
    for (const bool answered : {false, true}) {
        course of(quick());
        of.begin({0, 0, 1}, 2, 0);
        of.step(judged{0, course::again(answered)}, 10);
        of.step(judged{2, course::again(answered)}, 10);
        of.step(woken{}, 500);
        of.step(judged{0, course::again(answered)}, 1010);
        of.step(judged{2, course::again(answered)}, 1011);
        ASSERT_EQ(of.settled.size(), 3U);
        for (const auto& each : of.settled)
            EXPECT_EQ(each.what, fate::again);
        EXPECT_EQ(of.settled[0].past.since_ms, 10);
        EXPECT_EQ(of.settled[0].past.failures, 2U);
        EXPECT_TRUE(of.core.is_settled());
    }
}

TEST(dispatch, knows_a_server_that_took_some_requests_on_its_way_down) {
    course of(quick());
    of.begin({0, 1, 1}, 2, 0);
    of.step(judged{0, course::again(true)}, 10);
    of.step(judged{1, taken}, 20);
    of.step(judged{2, course::again(true)}, 30);
    of.step(woken{}, 500);
    of.step(judged{0, course::again(true)}, 1010);
    of.step(judged{2, course::again(true)}, 1011);
    ASSERT_EQ(of.settled.size(), 3U);
    EXPECT_EQ(of.settled[1].what, fate::again);
    EXPECT_EQ(of.settled[2].what, fate::again);
}

TEST(dispatch, does_not_blame_requests_that_had_trouble_before_the_server_went_away) {
    course of(quick());
    of.begin({0, 1}, 2, 0);
    // Both are partly taken, as a _bulk may be; then the server fails everything.
    auto partly = course::again(true);
    partly.took_others = true;
    of.step(judged{0, partly}, 10);
    of.step(judged{1, partly}, 10);
    auto down = course::again(true);
    down.unavailable = true;
    for (std::int64_t now_ms = 110; now_ms <= 1110; now_ms += 100) {
        of.step(woken{}, now_ms);
        for (const auto request : requests(of.sent))
            of.step(judged{request, down}, now_ms);
    }
    ASSERT_EQ(of.settled.size(), 2U);
    for (const auto& each : of.settled)
        EXPECT_EQ(each.what, fate::again);
}

TEST(dispatch, does_not_count_the_time_that_the_server_was_away) {
    course of(quick());
    of.begin({0, 1}, 2, 0);
    of.step(judged{0, course::again(true)}, 10);
    of.step(judged{1, course::again(true)}, 10);
    of.step(woken{}, 500);
    of.step(judged{0, course::again(true)}, 1010);
    of.step(judged{1, course::again(true)}, 1010);
    const std::vector<request_past> pasts = {of.settled[0].past, of.settled[1].past};
    // It is back, takes one request and is too busy for the other.
    of.begin({0, 1}, 2, 5000, pasts);
    of.step(judged{1, taken}, 5010);
    of.step(judged{0, course::again(true)}, 5020);
    ASSERT_EQ(of.settled.size(), 1U);
    of.step(woken{}, 5500);
    of.step(judged{0, course::again(true)}, 6010);
    ASSERT_EQ(of.settled.size(), 2U);
    EXPECT_EQ(of.settled[1].what, fate::refused);
}

TEST(dispatch, tells_a_request_that_breaks_the_server_from_a_server_that_is_away) {
    for (const bool reached : {true, false}) {
        course of(quick());
        of.begin({0, 1}, 2, 0);
        verdict broken;
        broken.what = fate::again;
        broken.has_reached = true;
        of.step(judged{0, broken}, 10);
        of.step(judged{1, {.answered = true}}, 20);
        of.step(woken{}, 500);
        broken.has_reached = reached;
        of.step(judged{0, broken}, 1010);
        ASSERT_EQ(of.settled.size(), 2U);
        EXPECT_EQ(of.settled[1].what, reached ? fate::refused : fate::again);
    }
}

// What it does with a request that has `records` of which the server refuses the last one.
requests halves_of(course& of, std::uint32_t request, std::uint32_t records, verdict refusal,
                   std::int64_t now_ms) {
    std::vector<std::uint32_t> sizes(request + 1, records);
    std::vector<bool> is_bad(request + 1, true);
    requests taken;
    const verdict ok = {.answered = true, .has_reached = true};
    while (!of.core.is_settled()) {
        refusal.divisible = sizes[request] > 1;
        const auto how = is_bad[request] ? refusal : ok;
        if (!is_bad[request]) taken.push_back(sizes[request]);
        const auto effects = of.core.step(judged{request, how}, now_ms);
        const auto halved = std::ranges::any_of(effects, [](const dispatch_effect& each) {
            return std::holds_alternative<halve_request>(each);
        });
        std::uint32_t next = request;
        for (const auto& each : effects) {
            if (const auto* sent = std::get_if<send_request>(&each)) next = sent->request;
            if (const auto* done = std::get_if<settle_request>(&each)) of.settled.push_back(*done);
        }
        if (halved) {
            const auto rest = static_cast<std::uint32_t>(sizes.size());
            sizes.push_back(sizes[request] - sizes[request] / 2);
            sizes[request] /= 2;
            is_bad.push_back(true);
            is_bad[request] = false;
            of.step(divided{request, rest}, now_ms);
        }
        request = next;
    }
    return taken;
}

TEST(dispatch, halves_a_request_until_the_refused_record_is_alone) {
    course of(quick());
    of.begin({0}, 1, 0);
    const verdict refusal = {fate::refused, "no", true, true};
    EXPECT_EQ(halves_of(of, 0, 16, refusal, 10), (requests{8, 4, 2, 1}));
    ASSERT_EQ(of.settled.size(), 5U);
    EXPECT_EQ(of.settled.back().what, fate::refused);
}

TEST(dispatch, halves_what_fails_for_long_although_nothing_else_shows_that_the_server_works) {
    course of(quick());
    of.begin({0}, 1, 0);
    auto failure = course::again(true);
    failure.divisible = true;
    of.step(judged{0, failure}, 10);
    of.step(woken{}, 500);
    const auto effects = of.core.step(judged{0, failure}, 1010);
    ASSERT_EQ(effects.size(), 2U);
    EXPECT_TRUE(std::holds_alternative<halve_request>(effects[0]));
    EXPECT_TRUE(std::holds_alternative<send_request>(effects[1]));
    of.step(divided{0, 1}, 1010);
    // It takes one half: from now on it has time for the other.
    of.step(judged{0, taken}, 1020);
    EXPECT_EQ(of.sent, (requests{1}));
    of.step(judged{1, failure}, 1030);
    EXPECT_FALSE(of.core.is_settled());
    failure.divisible = false;
    of.step(woken{}, 1500);
    of.step(judged{1, failure}, 2030);
    ASSERT_TRUE(of.core.is_settled());
    EXPECT_EQ(of.settled.back().what, fate::refused);
}

TEST(dispatch, leaves_nothing_of_a_lane_that_could_overtake_what_is_given_back) {
    course of(quick());
    of.begin({0, 0, 1, 1}, 2, 0);
    of.step(stopping{}, 5);
    EXPECT_TRUE(of.settled.empty());
    of.step(judged{0, course::again(true)}, 6);
    of.step(judged{2, {}}, 7);
    ASSERT_EQ(of.settled.size(), 4U);
    EXPECT_EQ(of.settled[1].request, 1U);
    EXPECT_EQ(of.settled[1].what, fate::again);
    EXPECT_EQ(of.settled[2].what, fate::done);
    EXPECT_EQ(of.settled[3].what, fate::again);
    of.begin({0}, 1, 20);
    of.step(abandoned{}, 21);
    EXPECT_TRUE(of.core.is_settled());
    // An answer that comes too late changes nothing.
    of.step(judged{0, {}}, 22);
    EXPECT_EQ(of.settled.size(), 1U);
}

}  // namespace
}  // namespace weir::connectors::http
