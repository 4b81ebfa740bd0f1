#include "connect/worker/core/silence.hpp"

namespace weir::connect::worker::core {
namespace {

// After a longer gap, the process or its broker may have been stopped. It counts as one interval,
// so that partitions also become idle while every commit is slow.
constexpr std::int64_t probe_gap_ms_max = 500;

}  // namespace

void silence::on_probe(probe result) {
    const auto offset = result.position == result.high_watermark ? result.position : -1;
    const auto gap_ms = result.asked_at_ms - confirmed_at_ms_;
    if (offset < 0 || offset != confirmed_offset_) {
        length_ms_ = 0;
    } else {
        length_ms_ += gap_ms <= probe_gap_ms_max ? gap_ms : probe_interval_ms;
    }
    confirmed_offset_ = offset;
    confirmed_at_ms_ = result.asked_at_ms;
}

}  // namespace weir::connect::worker::core
