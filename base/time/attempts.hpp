// attempts: how long one attempt may take where several lead to the same thing: the hosts of a
// list, the addresses of a name. Pure; every client asks here, so that a host that hangs costs its
// part of the user's timeout and the next one is reached within it.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>

namespace weir::base {

// Enough for a connection across the world; RFC 8305 recommends it as the delay between attempts.
constexpr std::int64_t attempt_ms_min = 250;

// The part of `left_ms` for the first of `attempts_left`. What an attempt does not use, because it
// was refused, goes to those behind it; the last one has all that is left.
constexpr std::int64_t attempt_share_ms(std::int64_t left_ms, std::size_t attempts_left) {
    if (left_ms <= 0) return 0;
    const auto count = static_cast<std::int64_t>(std::max<std::size_t>(attempts_left, 1));
    return std::min(left_ms, std::max(left_ms / count, attempt_ms_min));
}

// Which of a name's addresses is tried next: the one that answered last, else the one behind the
// last that failed. They are numbered as the name's look-up lists them.
class address_turns {
  public:
    std::size_t next(std::size_t count) const { return count == 0 ? 0 : next_ % count; }
    // How long the next one may take to answer, of `whole_ms`: its part of it while there are
    // others that have not been tried. Then it may be that all are slow.
    std::int64_t patience_ms(std::int64_t whole_ms, std::size_t count) const {
        const bool has_others = !has_answered_ && failures_ < count;
        return has_others ? attempt_share_ms(whole_ms, count - failures_) : whole_ms;
    }
    void answered(std::size_t which) {
        next_ = which;
        failures_ = 0;
        has_answered_ = true;
    }
    void failed(std::size_t which) {
        next_ = which + 1;
        ++failures_;
        has_answered_ = false;
    }

  private:
    std::size_t next_ = 0;
    std::size_t failures_ = 0;  // since the last answer
    bool has_answered_ = false;
};

}  // namespace weir::base
