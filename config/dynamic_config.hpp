// dynamic_config: broker options that are changed at run time. Validates a change and computes the
// configuration that results from the stored values. Pure.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "config/broker_config.hpp"
#include "config/topic_config.hpp"

namespace weir::config {

// The values in the metadata log.
struct dynamic_values {
    overrides broker;   // set for this broker
    overrides cluster;  // set as the default of all brokers
};

struct effective_config {
    broker_config config;
    // Stored values that were skipped. A value can become invalid when the configuration file is
    // edited, or come from Kafka. It must not prevent startup, because only a running broker can
    // delete it.
    std::vector<problem> ignored;
    std::vector<problem> warnings;
};

// Whether the option can be changed at run time (options/dynamic.tbl).
bool is_dynamic(std::string_view name);
// Whether it can be changed only for one broker, not as a cluster default.
bool is_per_broker(std::string_view name);
// Returns the reason why a dynamic option cannot be set to `value`, if there is one.
std::optional<std::string> check_dynamic_value(const option& of, std::string_view value);

// Applies the stored values to the startup configuration. Topic defaults are not included; they
// are resolved by topic_config.
effective_config apply_dynamic(const broker_config& startup, const dynamic_values& stored);

struct dynamic_change {
    dynamic_values before;
    dynamic_values after;
    std::set<std::string> names;  // the options that are set or deleted
};
// Checks the options against each other. Invalid values that the change does not touch are allowed.
std::optional<std::string> check_dynamic_change(const broker_config& startup,
                                                const dynamic_change& change);

}  // namespace weir::config
