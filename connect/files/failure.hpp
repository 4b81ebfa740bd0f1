// failure: why a call to a disk or an object store failed, and what may help. Pure.
#pragma once

#include <expected>
#include <string>
#include <utility>

#include "connect/sdk/outcome.hpp"

namespace weir::connect::files {

struct failure {
    std::string reason;
    bool heals = false;          // the same call may succeed later, as with a full disk
    bool is_locked = false;      // by another task
    bool needs_restart = false;  // a new task can continue from the committed offsets
};
template <class T = void>
using result = std::expected<T, failure>;

// The error, or success without the value.
template <class T, class Error>
std::expected<void, Error> status_of(const std::expected<T, Error>& from) {
    if (!from) return std::unexpected(from.error());
    return {};
}

// The error, or else `value`.
template <class T>
result<T> with_value(const result<>& done, T value) {
    if (!done) return std::unexpected(done.error());
    return value;
}

inline sdk::outcome outcome_of(const failure& from) {
    if (from.needs_restart) return sdk::restart(from.reason);
    return from.heals ? sdk::retry(from.reason) : sdk::fatal(from.reason);
}

inline std::unexpected<failure> restart_for(std::string reason) {
    return std::unexpected(failure{.reason = std::move(reason), .needs_restart = true});
}

inline std::unexpected<failure> retry_for(std::string reason) {
    return std::unexpected(failure{.reason = std::move(reason), .heals = true});
}

}  // namespace weir::connect::files
