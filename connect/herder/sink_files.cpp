#include "connect/herder/sink_files.hpp"

#include <utility>

#include "base/json/value.hpp"

namespace weir::connect::herder {
namespace {

constexpr std::int64_t sink_files_version = 1;

}  // namespace

sink_files::sink_files(std::string_view saved) {
    const auto content = base::json::value::parse(saved).value_or(base::json::value());
    if (content["version"].integer() != sink_files_version) return;
    for (const auto& [name, patterns] : content["sinks"].members()) {
        for (const auto& each : patterns.items())
            patterns_[name].emplace_back(each.string());
    }
}

bool sink_files::set(const std::string& name, const std::vector<std::string>& patterns) {
    const bool differs = std::exchange(patterns_[name], patterns) != patterns;
    if (patterns.empty()) patterns_.erase(name);
    has_changed_ = has_changed_ || differs;
    return differs;
}

std::optional<std::string> sink_files::take_changed_text() {
    if (!std::exchange(has_changed_, false)) return std::nullopt;
    auto sinks = base::json::value::object();
    for (const auto& [name, patterns] : patterns_)
        sinks.set(name, base::json::value::array_of(patterns));
    return base::json::value::object({{"version", sink_files_version}, {"sinks", sinks}}).dump();
}

}  // namespace weir::connect::herder
