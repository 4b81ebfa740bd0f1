#include "connect/worker/topics/record_limits.hpp"

#include <fmt/format.h>

#include "base/text/utf8.hpp"
#include "connect/worker/errors/dead_letter.hpp"

namespace weir::connect::worker {
namespace {

std::string too_large(const kafka::record& what, std::size_t size, std::size_t bytes_max) {
    constexpr std::size_t shown_max = 100;
    std::string key;
    if (what.key && !what.key->empty()) {
        key = " with the key " + base::to_valid_utf8(base::as_text(*what.key).substr(0, shown_max));
    }
    return fmt::format(
        "the record{} has {} bytes, but the limit is {}: raise record_bytes_max (and "
        "max.message.bytes if the topic already exists)",
        key, size, bytes_max);
}

}  // namespace

std::string refusal_of(const kafka::record& what, const record_limits& limits,
                       std::int64_t now_ms) {
    if (const auto size = errors::size_of(what); size > limits.bytes_max)
        return too_large(what, size, limits.bytes_max);
    if (limits.needs_key && !what.key) {
        return "the record has no key, which a compacted topic needs: set cleanup.policy = delete "
               "for the topic, or give records a key (smt ValueToKey, or AS _key in SQL)";
    }
    return is_time_allowed(what, limits, now_ms) ? std::string() : time_refusal_of(what, now_ms);
}

std::string time_refusal_of(const kafka::record& what, std::int64_t now_ms) {
    const auto ahead = what.timestamp_ms.value_or(now_ms) - now_ms;
    return fmt::format(
        "the record's timestamp is {} s {} the current time, more than the topic allows "
        "(message.timestamp.{}.max.ms)",
        (ahead > 0 ? ahead : -ahead) / 1000, ahead > 0 ? "after" : "before",
        ahead > 0 ? "after" : "before");
}

}  // namespace weir::connect::worker
