// worker_options: what all tasks of a worker have in common.
#pragma once

#include <chrono>
#include <cstdint>
#include <expected>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "connect/data/stream_transform.hpp"
#include "connect/data/transform.hpp"
#include "connect/kafka/client.hpp"
#include "connect/pipeline/topic_users.hpp"
#include "connect/registry/directory.hpp"
#include "connect/stores/declarations.hpp"

namespace weir::connect::worker {

using milliseconds = std::chrono::milliseconds;

class memory_budget;

struct task_claim {
    std::string component;  // its name
    std::int32_t task = 0;
};

enum class source_activity : std::uint8_t { working, troubled, halted };

struct worker_options {
    // Where the cluster is, and further settings of librdkafka's names for all clients.
    std::string bootstrap;
    // For the commands that messages suggest; `bootstrap` may be a private listener.
    std::string tools_bootstrap;
    kafka::setting_list client_settings;
    kafka::shared_security security;  // the worker makes it from `client_settings`
    std::string cluster_id;           // if it is known; otherwise each sink asks the cluster
    // The clients that write and fetch records.
    kafka::client_choice producer = kafka::client_choice::automatic;
    kafka::client_choice consumer = kafka::client_choice::automatic;
    // For the buffers of all tasks together; 0 selects the default.
    std::size_t memory_budget_bytes = 0;
    std::shared_ptr<memory_budget> budget;  // the worker makes it from `memory_budget_bytes`
    // Set if each task is assigned to one of several workers at a time. A task then replaces its
    // previous member in its consumer group, and a source that is fenced restarts.
    bool is_clustered = false;
    // The group of workers on an external cluster. Sources reject the positions of another group.
    std::string group;
    // Which group of workers owns what on an external cluster; null with the embedded broker.
    std::shared_ptr<stores::owner_store> owners;
    // Reads the assignment to its end, for at most about 2 s. The error says why this worker may
    // not run the task now; the run asks again. Called from the threads of runs; may be empty.
    std::function<std::expected<void, std::string>(const task_claim&)> confirm_owner;
    // What a running stateful transform asks about other components. Called from the threads of
    // runs; they do not wait, and may be empty.
    std::function<source_activity(const std::string& source)> activity_of;
    std::function<std::vector<std::string>(const std::string& transform)> shared_outputs_of;
    // Whether a view or a Postgres sink gets the results of a stateless transform. May be empty.
    std::function<bool(const std::string& transform)> feeds_a_table;
    // What a source asks when it has ceased to write topics: "KIND.NAME reads the topic T", if a
    // view or a copy depends on one of them. Does not wait; may be empty.
    std::function<std::string(const std::string& source, const std::vector<std::string>& abandoned,
                              const std::vector<std::string>& written)>
        stale_reader_of;
    // What a task asks about the other users of a topic. Does not wait; may be empty.
    std::function<pipeline::topic_users(const std::string& source, const std::string& topic)>
        users_of;
    std::function<pipeline::topic_shape(const std::string& topic)> shape_of;
    // See pipeline::may_exclude(). Does not wait; may be empty.
    std::function<bool(const pipeline::component& sink, const pipeline::input_field& field)>
        may_exclude;
    // See pipeline::may_change(). Does not wait; may be empty.
    std::function<bool(const pipeline::component& sink, const pipeline::input_field& field)>
        may_change;
    // See pipeline::mask_history::admit(). May write a file; may be empty.
    std::function<std::string(const pipeline::component& now)> admit_masks;
    // See pipeline::check_reader_masks(). Does not wait; may be empty.
    std::function<std::string(const pipeline::component& writer,
                              const pipeline::former_output& former)>
        check_reader_masks;
    // Called when worker::take_changes() has news, from a thread of the worker that holds no lock.
    // It must not block; may be empty.
    std::function<void()> on_change;
    // The topics that the worker creates have at least this many replicas.
    std::int32_t replication_min = 1;
    // The worker's own file is there; components have theirs from their settings.
    std::filesystem::path data_dir;
    // The data directory of the node. Stateful transforms keep their files below it.
    std::filesystem::path node_dir;
    // Makes the transforms of a component; may be empty when no component has any.
    data::transform_factory transforms;
    // Makes the SQL engine of a [transform.NAME]; may be empty when there is none.
    data::stream_factory streams;
    // Finds the schema registry of a converter; may be null when no converter needs one.
    std::shared_ptr<registry::directory> registries;
    std::string registry_topic;  // of the embedded schema registry; may be empty
    // Tells apart workers that share a cluster; the same after a restart. May be empty.
    // Not used with `is_clustered`, where the owners of a task must fence each other.
    std::string worker_id;
    // Turns a setting as it is written ("${env:X}") into its value, for components that left the
    // pipeline file and whose connectors are told so.
    std::function<std::optional<std::string>(const std::string&)> resolve;

    // Hides secrets in a text that others may read: a connector puts into its reasons what it
    // likes. Any thread calls it; empty: there are none.
    std::function<std::string(std::string)> without_secrets;

    // How long a connector may take to return when it is asked to stop.
    milliseconds stop_timeout{10000};
    milliseconds restart_backoff_min{1000};
    milliseconds restart_backoff_max{60000};
    // Of transactions and of admin requests.
    milliseconds request_timeout{30000};
    // A transaction is committed when it has so many bytes, at the end of a unit.
    std::uint64_t transaction_bytes_max = std::uint64_t{64} << 20;
    milliseconds sink_commit_interval{1000};
};

}  // namespace weir::connect::worker
