#include "connect/worker/view/record_feed.hpp"

#include "base/time/clock.hpp"

namespace weir::connect::worker {

write_result record_feed::take(data::input_partition& from, const data::topic_record& record,
                               std::int64_t now_us) {
    setup_.metrics->inputs.add(record.topic);
    const auto taken = transform_.take(from, record, now_us);
    if (!taken) return settle(from, record, taken.error());
    add(setup_.metrics->records_in);
    return {};
}

std::expected<std::size_t, run_end> record_feed::take_events(
    data::input_partition& from, std::span<const data::topic_record> records) {
    const auto now_us = base::wall_us();
    std::size_t count = 0;
    for (const auto& each : records) {
        if (!transform_.may_take(from, each.offset)) break;
        if (auto taken = take(from, each, now_us); !taken)
            return std::unexpected(std::move(taken.error()));
        ++count;
    }
    return count;
}

[[gnu::cold]] std::expected<bool, run_end> record_feed::inspect(data::input_partition& from,
                                                                const data::topic_record& record) {
    const auto inspected = transform_.inspect(from, record);
    if (inspected && from.role != data::input_role::unknown) return false;
    auto done =
        inspected ? take(from, record, base::wall_us()) : settle(from, record, inspected.error());
    if (!done) return std::unexpected(std::move(done.error()));
    return true;
}

[[gnu::cold]] write_result record_feed::settle(data::input_partition& from,
                                               const data::topic_record& record,
                                               const data::stream_error& error) {
    if (error.is_of_statement) return std::unexpected(statement_failure(setup_, error));
    auto settled = output_.reject(record, error.problem);
    has_bad_record_ = !settled;
    if (!settled) return settled;
    transform_.reach(from, record.offset + 1);
    add(setup_.metrics->records_in);
    return {};
}

}  // namespace weir::connect::worker
