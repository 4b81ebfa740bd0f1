#include "connect/worker/transform/transform_warnings.hpp"

#include "base/log.hpp"
#include "base/time/clock.hpp"

namespace weir::connect::worker {
namespace {

// Missing columns are reported after this many records, or this long after the first one.
constexpr std::uint64_t sample_records = 1000;
constexpr std::int64_t sample_ms = 2000;

}  // namespace

void transform_warnings::count(std::size_t records) {
    if (records_seen_ == 0) first_record_ms_ = base::steady_ms();
    records_seen_ += records;
}

void transform_warnings::log() {
    warn(transform_.take_warnings());
    if (has_reported_ || records_seen_ == 0) return;
    if (records_seen_ < sample_records && base::steady_ms() - first_record_ms_ < sample_ms) return;
    has_reported_ = true;
    warn(transform_.missing_columns());
    warn(transform_.missing_members());
}

void transform_warnings::warn(const std::vector<data::stream_problem>& problems) const {
    for (const auto& each : problems)
        base::log_warn("{}: {}", task_name(setup_), setup_.component->describe(each));
}

}  // namespace weir::connect::worker
