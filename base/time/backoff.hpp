// backoff: pauses that double after each failure, as numbers or std::chrono durations. Pure.
#pragma once

#include <algorithm>
#include <cstdint>
#include <type_traits>

namespace weir::base {

// The pause that follows `previous`, which is zero before the first failure.
template <class Pause>
constexpr Pause next_backoff(Pause previous, std::type_identity_t<Pause> first,
                             std::type_identity_t<Pause> longest) {
    if (previous > longest / 2) return longest;
    return std::min(std::max<Pause>(previous * 2, first), longest);
}

// The pause before retry number `retries`, which is 0 for the first one.
template <class Pause>
constexpr Pause backoff(std::uint64_t retries, Pause first, std::type_identity_t<Pause> longest) {
    auto pause = std::min(first, longest);
    for (; retries > 0 && pause > Pause{} && pause < longest; --retries)
        pause = next_backoff(pause, first, longest);
    return pause;
}

}  // namespace weir::base
