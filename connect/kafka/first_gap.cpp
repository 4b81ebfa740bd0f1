#include "connect/kafka/first_gap.hpp"

#include "base/time/clock.hpp"
#include "connect/kafka/builtin/reader.hpp"
#include "connect/kafka/builtin/security.hpp"

namespace weir::connect::kafka {

client_result<std::int64_t> find_first_gap(client_options options, const assignment& start,
                                           std::int64_t end) {
    constexpr std::int64_t silence_ms_max = 30'000;
    auto security = builtin::make_security(options);
    if (!security) return std::unexpected(security.error());
    options.security = std::move(*security);
    options.settings.emplace_back("enable.partition.eof", "true");
    bool is_at_end = false;
    const auto reader = builtin::make_reader(options, [&](const consumer::problem& what) {
        is_at_end |= what.error.kind == client_errc::end_of_partition;
    });
    if (!reader) return start.offset;
    (*reader)->add({start});
    message_batch messages;
    auto gap = start.offset;
    for (auto heard_at_ms = base::steady_ms(); gap < end && !is_at_end; messages.clear()) {
        const auto count = (*reader)->poll(milliseconds(100), -1, 10'000, messages);
        gap = (*reader)->first_gap(start.topic, start.partition).value_or(gap);
        if (count > 0 && messages.at(count - 1).offset >= gap) break;
        if (count > 0) heard_at_ms = base::steady_ms();
        if (base::steady_ms() - heard_at_ms > silence_ms_max)
            return std::unexpected(client_error{.text = "timed out reading " + start.topic});
    }
    return gap;
}

}  // namespace weir::connect::kafka
