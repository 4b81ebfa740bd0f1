// silence: for how long the broker has confirmed that a partition has nothing to read. Pure.
//
// A confirmation is a high watermark that the reader has reached. A reader of committed records
// cannot reach it while a transaction is open.
#pragma once

#include <cstdint>

namespace weir::connect::worker::core {

inline constexpr std::int64_t probe_interval_ms = 100;

class silence {
  public:
    struct probe {
        std::int64_t position = 0;         // all records below it were taken
        std::int64_t high_watermark = -1;  // -1: the broker has not answered
        std::int64_t asked_at_ms = 0;
    };
    void on_probe(probe result);
    std::int64_t length_us() const { return length_ms_ * 1000; }

  private:
    std::int64_t confirmed_offset_ = -1;
    std::int64_t confirmed_at_ms_ = 0;
    std::int64_t length_ms_ = 0;
};

}  // namespace weir::connect::worker::core
