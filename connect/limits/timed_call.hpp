// timed_call: runs a call that may never return, such as a read from a dead mount or a plugin's
// check, on a thread of its own. The caller can give up, so the call must own all that it uses.
// Thread safe.
//
// Invariants: one call of a key runs at a time; no call starts while `hung_calls_max` calls hang.
#pragma once

#include <chrono>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace weir::connect::limits {

inline constexpr std::size_t hung_calls_max = 64;
// For one file or one check.
inline constexpr std::chrono::seconds call_time_max{10};

// While an earlier call of `key` hangs, this fails at once. The error continues a sentence about
// the call: "has not finished in 10 s". An exception is passed to the caller. If no thread can be
// started, the call runs on the caller's thread, without a deadline.
std::expected<void, std::string> run_timed(const std::string& key,
                                           std::chrono::milliseconds timeout,
                                           const std::function<void()>& call);

// The same for a call that returns a value.
template <class Call>
auto timed_call(const std::string& key, std::chrono::milliseconds timeout, Call call)
    -> std::expected<decltype(call()), std::string> {
    const auto result = std::make_shared<std::optional<decltype(call())>>();
    const auto done =
        run_timed(key, timeout, [result, call = std::move(call)] { result->emplace(call()); });
    if (!done) return std::unexpected(done.error());
    return std::move(result->value());
}

// If so, the process must exit without running the destructors of static objects.
bool has_running_calls();

}  // namespace weir::connect::limits
