// The tier of a test run. `tests/run.sh --full` sets WEIR_FULL=1.
#pragma once

#include <cstdlib>
#include <string_view>

namespace weir::test {

inline bool is_full_run() {
    const char* value = std::getenv("WEIR_FULL");
    return value != nullptr && std::string_view(value) == "1";
}

template <class Value>
Value by_tier(Value in_default_run, Value in_full_run) {
    return is_full_run() ? in_full_run : in_default_run;
}

}  // namespace weir::test

// Only --full checks a bound on time, because CI must pass on a machine of any speed.
#define EXPECT_SPEED(took, bound) \
    if (::weir::test::is_full_run()) EXPECT_LT(took, bound)
