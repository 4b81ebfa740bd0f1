#include "connect/kafka/reset_log.hpp"

#include <utility>

#include "base/text/numbers.hpp"

namespace weir::connect::kafka {

// "[thrd:main]: logs [0]: offset reset (at offset 5, broker 1) to BEGINNING: ... out of range"
bool reset_log::add(const log_event& line) {
    constexpr std::string_view marker = "]: offset reset (at offset ";
    const auto at = line.text.find(marker);
    if (at == std::string_view::npos || !line.text.contains("out of range")) return false;
    const auto bracket = line.text.rfind(" [", at);
    if (bracket == std::string_view::npos) return false;
    auto topic = line.text.substr(0, bracket);
    topic.remove_prefix(topic.rfind(' ') + 1);
    const auto partition =
        base::parse_number<std::int32_t>(line.text.substr(bracket + 2, at - bracket - 2));
    auto rest = line.text.substr(at + marker.size());
    const auto offset = base::take_number<std::int64_t>(rest);
    if (!partition || !offset) return false;
    const std::lock_guard lock(mutex_);
    resets_.push_back({.topic = std::string(topic), .partition = *partition, .offset = *offset});
    return true;
}

std::vector<assignment> reset_log::take() {
    const std::lock_guard lock(mutex_);
    return std::exchange(resets_, {});
}

}  // namespace weir::connect::kafka
