// reset_log: finds the offsets that librdkafka gave up because they were out of range. It reports
// them nowhere but in its log. Thread safe.
#pragma once

#include <mutex>
#include <vector>

#include "connect/kafka/consumer.hpp"

namespace weir::connect::kafka {

class reset_log {
  public:
    // Returns whether the line reports a reset.
    bool add(const log_event& line);
    // The partitions and offsets that were added since the last call.
    std::vector<assignment> take();

  private:
    std::mutex mutex_;
    std::vector<assignment> resets_;
};

}  // namespace weir::connect::kafka
