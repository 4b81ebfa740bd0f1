#include "connect/limits/admission.hpp"

#include <mutex>

namespace weir::connect::limits {
namespace {

constexpr std::int64_t measurement_age_ms_max = 100;

void add_demand(demand& sum, const demand& part, std::int64_t factor) {
    sum.threads += factor * part.threads;
    sum.descriptors += factor * part.descriptors;
    sum.memory_bytes += factor * part.memory_bytes;
}

}  // namespace

struct admission::state {
    limit_reader read;
    std::mutex mutex;
    std::vector<limit> measured;
    std::int64_t measure_at_ms = INT64_MIN;
    demand pending;
};

admission::admission(limit_reader read) : state_(std::make_shared<state>()) {
    state_->read = std::move(read);
}

std::expected<ticket, refusal> admission::admit(const demand& wanted, priority rank,
                                                std::int64_t now_ms) {
    std::unique_lock lock(state_->mutex);
    if (now_ms >= state_->measure_at_ms) {
        state_->measured = state_->read();
        state_->measure_at_ms = now_ms + measurement_age_ms_max;
    }
    if (const auto* exceeded = find_exceeded(state_->measured, wanted, rank))
        return std::unexpected(refusal{.reason = shortage_text(*exceeded)});
    auto total = state_->pending;
    add_demand(total, wanted, 1);
    if (const auto* exceeded = find_exceeded(state_->measured, total, rank))
        return std::unexpected(refusal{.reason = shortage_text(*exceeded), .is_brief = true});
    state_->pending = total;
    // The deleter also runs if the ticket cannot be allocated.
    lock.unlock();
    return ticket(state_.get(), [owner = state_, wanted](void*) {
        const std::lock_guard guard(owner->mutex);
        add_demand(owner->pending, wanted, -1);
        owner->measure_at_ms = INT64_MIN;
    });
}

}  // namespace weir::connect::limits
