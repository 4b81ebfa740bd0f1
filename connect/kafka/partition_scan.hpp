// partition_scan: reads a range of one partition, and blocks until its end. It joins no group. Runs
// on the caller's thread.
#pragma once

#include "connect/kafka/client_choice.hpp"
#include "connect/kafka/consumer.hpp"
#include "connect/kafka/offsets.hpp"

namespace weir::connect::kafka {

struct scan_access {
    consumer& cluster;      // for offsets; must be read_uncommitted
    client_options reader;  // with a group.id, which is never joined
    client_choice client = client_choice::automatic;
};

struct partition_scan {
    std::string topic;
    std::int32_t partition = 0;
    offset_range range = {};
    std::function<bool()> is_stopping = {};
    // After so long at a transaction that is open, the scan ends early. Below 0: it fails later.
    std::int64_t open_wait_ms = -1;
    bool retries_denied_access = false;
    std::string_view topic_kind = "topic";  // for the text of a failure
};

enum class scan_errc : std::uint8_t { stopped, denied, unavailable };
struct scan_failure {
    scan_errc kind = scan_errc::unavailable;
    std::string text;
};
template <class T>
using scan_result = std::expected<T, scan_failure>;

// The first offset and the high watermark. It ignores `scan.range`.
scan_result<offset_range> wait_for_range(const partition_scan& scan, const scan_access& access);

// Visits the committed records until `visit` returns false. Returns whether it has reached the end.
scan_result<bool> scan_partition(const partition_scan& scan, const scan_access& access,
                                 const std::function<bool(const message&)>& visit);

}  // namespace weir::connect::kafka
