// topic_users: the components that write or read a topic, as far as a task needs to know them.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace weir::connect::pipeline {

struct component;

// `one_table`: one table or SQL statement writes the topic, so only an edit or a migration changes
// the fields of its records.
enum class topic_shape : std::uint8_t { unknown, one_table };

// A topic that a component has written.
struct former_topic {
    std::string name;    // before the writer's `smt`
    std::string topic;   // after it
    bool is_own = true;  // false: that of another source, which this one may replace
};

// What the previous definition of a writer has written.
struct former_output {
    std::vector<former_topic> topics = {};
    // See list_aliases(). Nothing if they are not known.
    std::optional<std::vector<std::string>> aliases = {};
};

// A field of the records that a sink reads.
struct input_field {
    std::string topic;  // before the sink's steps; empty: any of its inputs
    std::string name;   // under which the sink has written it
};

struct topic_users {
    struct source {
        std::string name;
        std::string state_name;
        bool is_exact = false;
    };
    std::vector<source> sources;  // the other ones that may write it
    // "KIND.NAME" of a view that reads it, or of a view or Postgres sink behind SQL that reads it.
    // Empty if there is none.
    std::string view;
    std::string copy;  // "KIND.NAME" of a sink that keeps rows and reads the topic directly
    // Like `copy`, but the sink cannot distinguish the sources of exact events, as with Iceberg.
    std::string blind_copy;
    // Like `blind_copy`, and the sink's option `table` lacks {schema} or {table}.
    std::string single_copy;
    bool has_stateful_writer = false;
    bool has_captured_events = false;  // its only writer is a capture that does not unwrap
    // Its records are captured rows without their operation, or stateless results of those.
    bool has_unwrapped_rows = false;
    bool loses_definitions = false;  // a copy gets its rows without definition events
    bool has_view = false;           // stateful SQL reads it as a table
};

}  // namespace weir::connect::pipeline
