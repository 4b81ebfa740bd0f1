#include "connect/worker/core/lost_input.hpp"

#include <fmt/format.h>

namespace weir::connect::worker::core {

std::optional<lost_input> describe_reset(const partition_name& partition, std::int64_t wanted,
                                         std::optional<std::int64_t> begin) {
    const auto name = fmt::format("{}-{}", partition.first, partition.second);
    if (wanted < 0) {
        if (begin.value_or(0) <= 0) return std::nullopt;
        return lost_input{.text = fmt::format("the group has no offset for {}, and the records "
                                              "before offset {} have been deleted; it starts there",
                                              name, *begin)};
    }
    if (!begin) {
        return lost_input{.text = fmt::format("offset {} is no longer in {}, so records may be "
                                              "lost; continuing at the partition's beginning",
                                              wanted, name)};
    }
    if (*begin <= wanted) {
        return lost_input{
            .text = fmt::format("{} ends before offset {}: the topic was created again or "
                                "truncated; continuing at its beginning",
                                name, wanted)};
    }
    return lost_input{
        .count = static_cast<std::uint64_t>(*begin - wanted),
        .text = fmt::format("records were lost: offsets {} to {} of {} were deleted before they "
                            "were read; raise the topic's retention.ms or retention.bytes",
                            wanted, *begin - 1, name)};
}

}  // namespace weir::connect::worker::core
