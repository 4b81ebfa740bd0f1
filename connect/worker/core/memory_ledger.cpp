#include "connect/worker/core/memory_ledger.hpp"

#include <algorithm>

#include "base/ensure.hpp"

namespace weir::connect::worker::core {
namespace {

constexpr std::size_t mib = std::size_t{1} << 20;

std::size_t remainder_of(std::size_t total, std::size_t taken) {
    return total - std::min(total, taken);
}

}  // namespace

std::size_t default_budget(std::optional<std::uint64_t> process_bytes_max) {
    // The rest is for idle tasks, the broker, the state of views and the page cache.
    return std::clamp<std::uint64_t>(process_bytes_max.value_or(UINT64_MAX) / 4, 16 * mib,
                                     128 * mib);
}

buffer_limits limits_of_share(std::size_t share_bytes) {
    if (share_bytes >= share_bytes_max) return {};
    // Small buffers take about twice their size, with spare capacity and gaps in the heap.
    const auto bytes = share_bytes - std::min(share_bytes / 2, mib);
    // A full queue discards fetched records, so a smaller one would fetch each batch many times.
    return {.fetch_bytes = bytes / 2,
            .batch_bytes = bytes / 4,
            .produce_bytes = bytes / 2,
            .table_bytes = std::max(bytes / 4, mib / 2),
            .event_bytes = std::max(bytes / 2, mib)};
}

void memory_ledger::remove_task() {
    ensure(task_count_ > 0);
    --task_count_;
}

std::size_t memory_ledger::base_share() const {
    const auto bytes = (limit_bytes_ - reserve_bytes()) / std::max<std::size_t>(task_count_, 1);
    return std::clamp(bytes, share_bytes_min, share_bytes_max);
}

std::size_t memory_ledger::even_share() const {
    const auto bytes = limit_bytes_ / std::max<std::size_t>(task_count_, 1);
    return std::clamp(bytes, share_bytes_min, share_bytes_max);
}

std::size_t memory_ledger::extra_for_backlog() const {
    // A task that waits for a loan reads nothing, whereas an extra only adds speed.
    if (!waiting_.empty()) return 0;
    const auto fair = reserve_bytes() / backlog_count_;
    const auto free = remainder_of(reserve_bytes(), extra_bytes_ + current_bytes_ + overdue_bytes_);
    // Blocked tasks may hold the whole reserve, which must not leave the others at their base.
    return std::min(std::clamp(free, fair / 8, fair), share_bytes_max - base_share());
}

std::size_t memory_ledger::update(account& run, bool has_backlog) {
    extra_bytes_ -= run.extra_bytes;
    if (run.has_backlog) --backlog_count_;
    if (has_backlog) ++backlog_count_;
    run = {.has_backlog = has_backlog, .extra_bytes = has_backlog ? extra_for_backlog() : 0};
    extra_bytes_ += run.extra_bytes;
    return base_share() + run.extra_bytes;
}

memory_ledger::loan_id memory_ledger::request(std::size_t response_bytes) {
    // The margin is for decompressed batches, which usually have up to a megabyte.
    waiting_[next_loan_] = {.bytes = std::max(2 * response_bytes, mib)};
    return next_loan_++;
}

void memory_ledger::repay(loan_id loan) {
    if (const auto found = current_.extract(loan)) {
        current_bytes_ -= found.mapped().bytes;
    } else if (const auto late = overdue_.extract(loan)) {
        overdue_bytes_ -= late.mapped().bytes;
    } else {
        const auto withdrawn = waiting_.erase(loan);
        ensure(withdrawn == 1);
    }
}

std::vector<memory_ledger::loan_id> memory_ledger::grant(std::int64_t now_ms) {
    while (!current_.empty() && current_.begin()->second.due_ms <= now_ms) {
        const auto late = overdue_.insert(current_.extract(current_.begin())).position;
        current_bytes_ -= late->second.bytes;
        overdue_bytes_ += late->second.bytes;
    }
    // Blocked tasks do not return their extras, so half of the reserve is always open to loans.
    const auto room = std::max(remainder_of(reserve_bytes(), extra_bytes_), reserve_bytes() / 2);
    std::vector<loan_id> granted;
    while (!waiting_.empty()) {
        auto& [id, next] = *waiting_.begin();
        // A loan that exceeds the room is granted alone.
        if (!current_.empty() && current_bytes_ + next.bytes > room) break;
        granted.push_back(id);
        next.due_ms = now_ms + loan_term_ms;
        current_bytes_ += next.bytes;
        current_.insert(waiting_.extract(waiting_.begin()));
    }
    return granted;
}

std::size_t memory_ledger::used_bytes() const {
    return backlog_count_ * base_share() + extra_bytes_ + current_bytes_ + overdue_bytes_;
}

}  // namespace weir::connect::worker::core
