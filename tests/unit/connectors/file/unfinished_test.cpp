// Goal: the end of a file is delivered when no more is likely to follow, and not before.
// Method: tables of rests, with times by hand.
#include "connectors/file/source/unfinished.hpp"

#include <gtest/gtest.h>

namespace weir::connectors::file {
namespace {

using namespace std::chrono_literals;
using namespace std::string_view_literals;

TEST(unfinished, an_unclosed_object_and_reserved_space_are_no_lines) {
    EXPECT_EQ(half_line_of(""), half_line::none);
    for (const auto text : {"a"sv, "{main} x"sv, R"({"a":"{"})"sv, R"({"a":NaN} {)"sv, "[INFO"sv})
        EXPECT_EQ(half_line_of(text), half_line::plain) << text;
    for (const auto text : {"{"sv, R"({"a":{"b":1})"sv, R"({"a":"\"})"sv, "a\0"sv})
        EXPECT_EQ(half_line_of(text), half_line::open) << text;
}

TEST(unfinished, each_kind_of_rest_has_its_time) {
    struct row {
        bool is_current;
        file_rest rest;
        std::chrono::seconds now;
        unfinished action;
        std::chrono::seconds due;
    };
    const row rows[] = {
        {true, {.half = half_line::plain}, 0s, unfinished::give_all, 5s},
        {true, {.half = half_line::buffered}, 0s, unfinished::give_all, 300s},
        {true, {.half = half_line::open}, 0s, unfinished::wait, 0s},
        {true, {.has_lines = true}, 0s, unfinished::give_events, 2s},
        {true, {.has_lines = true, .half = half_line::plain}, 0s, unfinished::give_all, 5s},
        {true, {.has_lines = true, .half = half_line::open}, 0s, unfinished::give_events, 2s},
        {true, {.has_lines = true, .has_partial = true}, 0s, unfinished::give_events, 5s},
        {false, {.half = half_line::open}, 0s, unfinished::give_all, 1s},
        {false, {.has_lines = true}, 0s, unfinished::join_next, 1s},
        {false, {.has_lines = true}, 2s, unfinished::give_joined, 2s},
        {false, {.has_lines = true, .has_partial = true}, 4s, unfinished::join_next, 1s},
        {false, {.has_lines = true, .has_partial = true}, 5s, unfinished::give_joined, 5s},
    };
    rest_context file{.line_wait = 5s, .join_timeout = 2s, .rotate_wait = 1s};
    for (const auto& each : rows) {
        SCOPED_TRACE(&each - rows);
        auto rest = each.rest;
        rest.bytes = 1;
        file.is_current = each.is_current;
        const auto plan = plan_for(rest, file, file_rest::time(each.now));
        EXPECT_EQ(plan.action, each.action);
        if (each.action != unfinished::wait) EXPECT_EQ(plan.due, file_rest::time(each.due));
    }
    file.is_current = true;
    file.is_complete = true;
    EXPECT_EQ(plan_for({.bytes = 1, .half = half_line::open}, file, {}).action,
              unfinished::give_all);
    file.line_wait = 0s;
    EXPECT_EQ(plan_for({.bytes = 1, .half = half_line::plain}, file, {}).action, unfinished::wait);
}

}  // namespace
}  // namespace weir::connectors::file
