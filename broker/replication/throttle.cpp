#include "broker/replication/throttle.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace weir::broker::replication {
namespace {

// Time that was not used counts for this long, because a held Fetch does not end on time.
constexpr auto credit_max = std::chrono::seconds(1);
constexpr double debt_seconds_max = 86'400;

}  // namespace

void throttle::set_rate(std::int64_t bytes_per_second) {
    if (rate_.exchange(bytes_per_second) != bytes_per_second) free_at_ = 0;
}

io::time_point throttle::free_at() const {
    return io::time_point(io::duration(free_at_.load()));
}

void throttle::record(std::uint64_t bytes, io::time_point now) {
    const auto rate = static_cast<double>(std::max<std::int64_t>(1, rate_));
    const auto cost = std::chrono::duration_cast<io::duration>(std::chrono::duration<double>(
        std::min(debt_seconds_max, static_cast<double>(bytes) / rate)));
    const auto earliest = (now - credit_max).time_since_epoch().count();
    auto known = free_at_.load();
    while (!free_at_.compare_exchange_weak(known, std::max(known, earliest) + cost.count())) {
    }
}

bool lists_replica(std::string_view list, partition_index index, node_id broker) {
    if (list.empty()) return false;
    auto items = fmt::format(",{},", list);
    std::erase(items, ' ');
    return items == ",*," || items.contains(fmt::format(",{}:{},", index, broker));
}

}  // namespace weir::broker::replication
