// Finds the security protocol of each listener, and the listener between brokers.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "config/option_values.hpp"

namespace weir::config {
namespace {

// Nothing if the listener is not in the map.
std::optional<std::string> find_in_protocol_map(const option_values& from, std::string_view name) {
    std::optional<std::string> found;
    for (const std::string_view pair : split_list(from.text("listener.security.protocol.map"))) {
        const auto colon = pair.find(':');
        if (base::equals_ignoring_case(base::trim(pair.substr(0, colon)), name))
            found = base::trim(pair.substr(colon + 1));
    }
    return found;
}

}  // namespace

std::optional<security_protocol> mapped_protocol(const option_values& from,
                                                 const std::string& listener) {
    using enum security_protocol;
    const auto name = find_in_protocol_map(from, listener).value_or(listener);
    for (const auto each : {plaintext, ssl, sasl_plaintext, sasl_ssl}) {
        if (base::equals_ignoring_case(name, protocol_name(each))) return each;
    }
    return std::nullopt;
}

std::string inter_broker_listener_name(const option_values& from) {
    auto name = from.text("inter.broker.listener.name");
    if (!name.empty()) return name;
    name = from.text("security.inter.broker.protocol");
    if (name != "PLAINTEXT") return name;
    const auto controllers = controller_listener_names(from);
    std::string first;
    for (const auto* option : {"advertised.listeners", "listeners"}) {
        const auto parsed = parse_listeners(from.text(option));
        if (!parsed) continue;
        for (const auto& each : *parsed) {
            if (std::ranges::count(controllers, each.name) > 0) continue;
            if (first.empty() || each.name == name) first = each.name;
        }
    }
    return first;
}

security_protocol controller_protocol(option_values& from, const std::string& listener) {
    if (const auto mapped = mapped_protocol(from, listener)) return *mapped;
    if (const auto written = find_in_protocol_map(from, listener))
        from.error("listener.security.protocol.map", *written + " is not a security protocol");
    return mapped_protocol(from, inter_broker_listener_name(from)).value_or(security_protocol());
}

}  // namespace weir::config
