// pipeline: what a pipeline file says, checked and typed: the node, the broker or the cluster, and
// a configuration for each component. Two of them are compared to see what a reload changes.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/text/regex.hpp"
#include "config/settings.hpp"
#include "config/text_places.hpp"
#include "connect/converters/converter.hpp"
#include "connect/data/stream_transform.hpp"
#include "connect/data/transform.hpp"
#include "connect/kafka/client.hpp"
#include "connect/pipeline/test_case.hpp"
#include "connect/plugin/component_settings.hpp"
#include "connect/plugin/connector_traits.hpp"

namespace weir::connect::pipeline {

using milliseconds = std::chrono::milliseconds;

enum class component_kind : std::uint8_t { source, sink, transform };
// The name of its table in the file.
constexpr std::string_view table_of(component_kind kind) {
    if (kind == component_kind::transform) return "transform";
    return kind == component_kind::source ? "source" : "sink";
}

// exactly_once: positions and records in one transaction.
enum class delivery_mode : std::uint8_t { exactly_once, at_least_once };
// What happens to a record that cannot be processed: the task fails, or it is skipped (and written
// to the dead letter topic, if there is one).
enum class tolerance : std::uint8_t { none, all };

struct error_policy {
    tolerance tolerated = tolerance::none;  // all when there is a dead letter topic
    std::string dead_letter_topic;          // empty: none
    milliseconds retry_for{0};              // how long one operation is tried again
    milliseconds retry_backoff_min{200};
    milliseconds retry_backoff_max{60000};
    bool log = true;                // a line for each error
    bool log_with_message = false;  // topic, partition, offset and timestamp in it

    bool operator==(const error_policy&) const = default;
};

struct converter_config {
    std::string name = "auto";
    std::string decimal_format = "BASE64";
    std::optional<bool> replace_null_with_default;
    bool passes_bytes = false;  // BinaryDataConverter: `name` converts only the other values
    bool escapes_surrogates = false;
    std::string registry_urls;   // separated by commas; empty means [registry]
    std::string registry_login;  // USER:PASSWORD
    converters::avro_options avro;

    bool is_avro() const { return name == "avro"; }
    bool operator==(const converter_config&) const = default;
};

// A group of Connect's topic.creation.*: how a source creates the topics that match.
struct topic_group {
    std::string include;  // a regular expression
    std::string exclude;
    kafka::topic_spec spec;  // its name is the group's; partitions is 0 if it is not set
};

// A source that may write an input of a stateful transform.
struct input_source {
    std::string topic;
    std::string source;
    bool is_certain = false;  // false: its template, such as "{table}", matches any topic
    bool is_capture = false;
    bool unwraps = false;        // it writes rows in place of change events
    bool drops_deletes = false;  // it unwraps, and writes no tombstone for a delete
    bool has_cuts = false;       // it is a capture with exactly_once
    // The topics or patterns whose unwrapped rows it may write, or read through stateless SQL.
    std::vector<std::string> origins = {};
};

// One [source.NAME], [sink.NAME] or [transform.NAME].
struct component {
    component_kind kind = component_kind::source;
    std::string name;
    std::string was;  // the former name, under which its state is stored; empty if not renamed
    std::string type;
    plugin::connector_traits traits = {};
    std::string place;  // "pipeline.toml:12:1"
    std::string file;   // that it is written in, as a path from the root
    converter_config key_converter;
    converter_config value_converter;
    std::vector<data::transform_step> smt;
    error_policy errors;
    plugin::component_settings settings;  // the connector's own
    bool is_from_rest = false;            // it may not use internal topics
    // Patterns of the files that it reads and writes, as in weir_settings.own_files.
    std::vector<std::string> input_files;
    std::vector<std::string> output_files;

    // Of a source: where to, unless its records say so.
    std::string topic;
    std::int32_t partitions = 1;  // of a topic that is created
    bool compact = false;
    delivery_mode delivery = delivery_mode::exactly_once;
    milliseconds commit_interval{100};  // so long a transaction stays open under load
    std::int64_t record_bytes_max = 0;  // 0: as the client's settings have it
    bool writes_captured_rows = false;  // it is a capture, or a transform downstream of one
    std::optional<bool> types_header;
    bool has_connect_headers = false;       // header_format
    std::string compression;                // empty: as the client's settings have it
    std::vector<topic_group> topic_groups;  // the first that matches applies
    // Also of a sink: offsets as the REST API lists them, used only while none are stored.
    std::string start_offsets;

    // Of a sink: topics, with * and ? as in file names; its group ("connect-NAME", as Connect's).
    std::vector<std::string> from;
    std::string from_regex;    // if set, only the topics of `from` that also match it
    base::regex from_matcher;  // the same, compiled
    std::string group;
    bool from_beginning = true;  // where a group without positions begins
    std::int32_t tasks = 1;
    std::string assignment = "roundrobin";  // how partitions are divided among the tasks
    std::optional<bool> aligns_inputs;
    // The exactly_once sources of the sink's own type that may write its input.
    std::vector<std::string> captured_by;

    // Of a transform, which also reads like a sink and writes like a source.
    data::stream_definition stream;
    std::vector<data::stream_route> routes;
    config::text_places sql_places;
    bool is_stateful = false;  // its SQL groups, joins, ranks or removes duplicates
    std::string late_topic;    // empty: late records are only counted
    std::int64_t state_bytes_max = std::int64_t{16} << 30;
    std::vector<input_source> input_sources;
    std::vector<std::string> shared_outputs;  // that other components write too

    // The name that owns its positions, offsets and state.
    const std::string& state_name() const { return was.empty() ? name : was; }
    bool writes_types() const {
        return types_header.value_or(value_converter.name == "auto" || value_converter.is_avro());
    }
    // "pipeline.toml:3:14: division by zero"
    std::string describe(const data::stream_problem& what) const;
    config::problem sql_problem(const data::stream_problem& what) const;
    // Whether they are the same but for their places.
    bool same_as(const component& other) const;
};

// [registry]: the embedded schema registry, or an external one.
struct registry_config {
    std::string place;              // empty: the pipeline has no registry
    std::vector<std::string> urls;  // of an external one
    std::string listen;             // of the embedded one
    // All options by name, with their defaults.
    plugin::component_settings settings;

    bool exists() const { return !place.empty(); }
    bool is_embedded() const { return exists() && urls.empty(); }
};

struct pipeline {
    std::string data_dir = "data";
    std::string http = "127.0.0.1:8083";  // empty: none
    config::settings http_settings;       // weir.http.*, for config::read_http_policy()
    // The directories and environment variables that connectors created by REST may use.
    std::vector<std::string> rest_paths;
    std::vector<std::string> rest_env;
    std::string log_level = "info";
    bool log_json = false;
    kafka::client_choice producer = kafka::client_choice::automatic;
    kafka::client_choice consumer = kafka::client_choice::automatic;
    std::int64_t memory_budget_bytes = 0;  // 0: the default
    // [broker] and [node] as the broker's settings; nothing with [kafka].
    std::optional<config::settings> broker;
    // [kafka]: bootstrap and further settings of librdkafka's names. Empty bootstrap: [broker].
    std::string bootstrap;
    std::vector<std::pair<std::string, std::string>> client_settings;
    // [kafka]: the workers of one group share the components. Empty: this worker runs alone.
    std::string group;
    milliseconds session_timeout{10000};
    // key.converter, value.converter and their options in [node], for Connect's classes.
    std::vector<std::pair<std::string, std::string>> connector_defaults;
    registry_config registry;
    std::vector<component> components;
    std::vector<test_case> tests;
};

}  // namespace weir::connect::pipeline
