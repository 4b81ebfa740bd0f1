// stream_transform: what the worker knows of a [transform.NAME]: its definition, and an object that
// turns one record of a topic into any number of records. transforms/streams implements it; the
// program passes the factory to the worker.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "connect/data/arena.hpp"
#include "connect/data/topic_record.hpp"

namespace weir::connect::data {

enum class stream_format : std::uint8_t { rows, debezium };

// What the values of the input are; `automatic` decides for each record.
enum class stream_input : std::uint8_t { automatic, debezium, json, text, avro };
inline constexpr std::string_view stream_input_names[] = {"auto", "debezium", "json", "text",
                                                          "avro"};

constexpr std::optional<stream_input> stream_input_named(std::string_view name) {
    for (std::size_t index = 0; index < std::size(stream_input_names); ++index) {
        if (stream_input_names[index] == name) return static_cast<stream_input>(index);
    }
    return std::nullopt;
}

class result_writer;
class schema_registry;

// Where the schemas of Avro keys and values are found; null: there is no registry.
struct record_registries {
    std::shared_ptr<schema_registry> key = {};
    std::shared_ptr<schema_registry> value = {};
    bool accepts_any_id = false;  // also ids of other topics' subjects, as in dead letters
};

struct stream_definition {
    std::string sql;
    std::string to = {};  // for statements that name no topic
    stream_format format = stream_format::rows;
    bool missing_is_null = false;  // a column that the topic lacks is no error
    stream_input input = stream_input::automatic;
    bool is_tolerant = false;  // a bad record does not stop the task
    bool keeps_state = false;  // also for SQL that needs none
    // For SQL that keeps state.
    bool emits_once = false;  // emit = "final"
    bool copies_late = false;
    std::int64_t grace_us = 10'000'000;
    std::int64_t idle_us = 10'000'000;  // 0: a partition is never idle
    bool accepts_gaps = false;
    bool writes_avro_keys = false;
    bool writes_avro_values = false;
    // Set by the driver: the sorted topics of each partitioned table that the SQL names.
    std::map<std::string, std::vector<std::string>> partitions = {};
    // Set by the driver. Without a writer, the results stay JSON.
    record_registries registries = {};
    result_writer* writer = nullptr;  // outlives the transform
};

struct stream_problem {
    int at = -1;  // the byte in the SQL text; -1: none
    std::string reason;
};

struct stream_error {
    stream_problem problem;
    // The SQL does not fit the topic's schema, so every such record would fail.
    bool is_of_statement = false;
    // The schema registry is unavailable or refuses a schema, so the record must be retried.
    // `is_of_statement` is set too, because the run cannot continue.
    bool is_of_registry = false;
};

// What one statement reads and writes.
struct stream_route {
    std::string from;  // a topic, or a pattern with * and ?
    std::string to;    // empty: computed from the row
    int at = -1;
    // Why the statement cannot run on records without column types; empty reason: it can.
    stream_problem needs_types = {};
    bool is_log = false;  // the SQL reads the changes of `from` as a stream
    // Pairs of an input column and an output that shows its value under another name.
    std::vector<std::pair<std::string, std::string>> aliases = {};
    // The columns that stateless SQL certainly returns as they are; "*" stands for all.
    std::vector<std::string> passed = {};
};

class stateful_transform;

class stream_transform {
  public:
    virtual ~stream_transform() = default;
    // Null if it handles each record by itself.
    virtual stateful_transform* stateful() { return nullptr; }
    virtual std::vector<stream_route> routes() const = 0;
    // Call it after each fetch: schema ids that were unknown may have been registered since.
    virtual void start_batch() {}
    // Appends the results to `out`, or nothing after an error. They view the record and `memory`.
    virtual std::expected<void, stream_error> apply(const topic_record& record, std::int64_t now_us,
                                                    arena& memory,
                                                    std::vector<topic_record>& out) = 0;
    // Columns that none of the records without a schema has had so far.
    virtual std::vector<stream_problem> missing_columns() const = 0;
    // The same for members within a column, such as customer.email.
    virtual std::vector<stream_problem> missing_members() const = 0;
    // Why results may differ from those of Postgres. Each warning is returned once.
    virtual std::vector<stream_problem> take_warnings() = 0;
};

using made_stream = std::expected<std::unique_ptr<stream_transform>, std::vector<stream_problem>>;
using stream_factory = std::function<made_stream(const stream_definition&)>;

}  // namespace weir::connect::data
