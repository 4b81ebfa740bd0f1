// window_spec: the arguments of tumble, hop and session, and the windows of a time. Pure.
#pragma once

#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/values/zone.hpp"

namespace weir::transforms::views {

struct window_bounds {
    std::int64_t start_us = 0;
    std::int64_t end_us = 0;
};

// Lengths and times up to this, about 70,000 years, can be added without overflow.
inline constexpr std::int64_t time_us_max = INT64_MAX / 4;

struct window_spec {
    bool is_session = false;
    std::int64_t size_us = 0;  // of a session, the gap
    std::int64_t every_us = 0;
    std::optional<sql::named_zone> zone = {};
    std::string text = {};  // equal for equal arguments

    // The last window that starts at or before that time. A hop's may have ended before it.
    window_bounds last_window(std::int64_t time_us) const;
};

bool is_window_call(const sql::syntax_node& of);
// Checks all arguments except the time and the keys of a session.
sql::result<window_spec> bind_window_spec(const sql::syntax_node& call, sql::binder& with);

}  // namespace weir::transforms::views
