// figures: computes what `weir top` shows from two readings of /metrics. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "cli/client/metrics_text.hpp"

namespace weir::cli {

struct task_placement {
    std::int64_t id = 0;
    std::string state;
    std::string worker;  // empty: none
};

struct worker_figures {
    std::string name;      // its `worker_id`
    std::string checksum;  // of the components in its file
    double tasks = 0;
    bool is_live = false;
};

// Of a connector, its tasks added up; rates per second. Nothing where no metric says so, or where
// there is one reading only.
struct connector_figures {
    std::string name;
    std::string kind = "-";  // source, sink, transform
    std::string state = "-";
    double tasks = 0;
    double tasks_failed = 0;
    bool has_problem = false;
    std::optional<double> records_in;   // polled by a source, read by a sink
    std::optional<double> records_out;  // written by a source, sent by a sink
    std::optional<double> batch_ms;     // the slowest task's average time of a poll or put
    std::optional<double> lag;          // records between a sink's group and the end of its topics
    double errors = 0;                  // counts since the worker started
    double failures = 0;                // failed attempts, including those that were retried
    double retries = 0;
    double skipped = 0;
    double dead_letters = 0;
    std::vector<task_placement> placement = {};  // only in a group
};

// Of a source that captures a database.
struct capture_figures {
    std::string name;                      // the connector's
    std::optional<double> behind_ms;       // of the last change: from its commit to its event
    std::optional<double> slot_lag_bytes;  // WAL that the slot has not confirmed
    std::optional<double> safe_wal_bytes;  // that may come before the slot may be lost
    std::optional<double> snapshot_rows;   // read, of all tables
    std::optional<double> snapshot_rows_estimated;
    bool snapshot_running = false;
};

struct operator_figures {
    std::string name;  // such as "join 2"
    double keys = 0;
    double bytes = 0;
};

// Of a stateful transform.
struct state_figures {
    std::string name;
    std::vector<operator_figures> operators;  // in the order of the metrics
    std::optional<double> watermark_seconds;
    std::string holder;  // of the watermark: "clicks-2"; empty: none
    double late_records = 0;
    double rebuilds = 0;
};

struct topic_figures {
    std::string name;
    double partitions = 0;
    std::optional<double> records_in;  // per second
    std::optional<double> bytes;       // in the log, now
};

struct figures {
    std::vector<connector_figures> connectors;  // by name
    std::vector<capture_figures> captures;      // by name
    std::vector<state_figures> states;
    std::vector<topic_figures> topics;  // internal ones last; by rate, then by name
    std::vector<std::string> problems;
    connector_figures total;
    std::optional<double> bytes_in;  // of the broker, per second
    std::optional<double> bytes_out;
    std::vector<worker_figures> workers;  // only in a group
    bool files_agree = true;
    std::vector<std::string> differing = {};  // components
};

struct reading {
    std::vector<metric_sample> samples;
    double seconds = 0;                 // when, by any clock
    std::vector<std::string> problems;  // from /health: "sink.hook-0: ..."
    // Of a group; see add_cluster().
    std::vector<connector_figures> connectors = {};
    std::vector<worker_figures> workers = {};
    bool files_agree = true;
    std::vector<std::string> differing = {};  // components
};

// Whether the line of /health is about a task of the connector.
bool is_about(std::string_view problem, const connector_figures& connector);

// `before` may be null. A counter that went down began anew: its rate counts from 0.
figures figures_of(const reading& now, const reading* before);

struct table_options {
    bool colors = false;
    std::size_t topics_max = 15;
    std::size_t columns = 80;
};
// As lines of text, and as one JSON object.
std::string table_of(const figures& what, const table_options& how);
std::string json_of(const figures& what);

}  // namespace weir::cli
