// The values that the herder's core exchanges with its driver. A component is identified by its
// name alone, as in Connect's REST API.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "connect/herder/views.hpp"
#include "connect/worker/core/supervision.hpp"

namespace weir::connect::herder::core {

using worker::core::task_state;
using worker::core::time_ms;
using task_numbers = std::vector<std::int32_t>;  // ascending

inline constexpr std::int32_t tasks_max = 1000;
// Leaves room for the key within Kafka's default message.max.bytes.
inline constexpr std::size_t value_bytes_max = 900'000;
inline constexpr std::size_t name_bytes_max = 1024;

// A record of the config topic or the status topic.
struct record {
    std::string key;
    std::optional<std::string> value;  // nothing: a tombstone
};
using records = std::vector<record>;

using connect::herder::target_state;

// A component of a pipeline file, or a connector made by REST.
struct definition {
    std::string name;
    std::string kind;  // "source", "sink" or "transform"
    std::string type;
    std::int32_t tasks = 1;
    // Of a connector: as given, with its secrets. Of a file's component: as shown, without them.
    text_pairs config;
    std::string file;  // empty: made by REST
    // Of a file's component: equal on the members that define it alike. It is published, so it must
    // not depend on secrets.
    std::string checksum;
    // The tasks restart when it changes. Of a connector: derived from its record. Of a component
    // of this member's file: chosen by the driver.
    std::int64_t revision = 0;
    // Of a file's component: a checksum of its table as written. Unlike `checksum`, it is the same
    // in all releases and environments.
    std::string fingerprint = {};
    std::string was = {};  // the name under which its state is stored, if it was renamed
    // Of a file's component: it has neither a replication slot nor a state topic to clean up.
    bool is_disposable = false;
    // Of a file's component: a checksum of the address at which this member reaches its database.
    std::string server = {};
};

struct task_report {
    std::int32_t task = 0;
    task_state state = task_state::unassigned;
    std::string problem;  // without secrets
    std::string figures;  // counters for `weir top`; the core does not interpret them

    bool operator==(const task_report&) const = default;
};

enum class group_mode : std::uint8_t {
    alone,       // runs everything, and writes only the changes that users request
    heartbeats,  // a group on [kafka]
    brokers,     // an embedded cluster, whose controller knows which members are alive
};

// `id` and `incarnation` are printable ASCII without '/', and not empty.
struct member_options {
    group_mode mode = group_mode::alone;
    std::string id;           // the same after a restart
    std::string incarnation;  // unique to this process; with `brokers`, that of its broker
    std::string address;      // `worker_id` in REST
    time_ms session_timeout_ms = 10'000;
    std::string converters = {};  // a checksum of the default converters; empty if none are set
};

// What this node's metadata says about the brokers of an embedded cluster.
struct broker_view {
    bool has_session = false;
    std::vector<std::string> live;  // incarnations of the active brokers
    // For each component that an active broker without a herder offers: its name, and the
    // incarnation of the broker that the labels assign it to (broker/server/jobs).
    text_pairs pinned;

    bool operator==(const broker_view&) const = default;
};

}  // namespace weir::connect::herder::core
