// ledger: what the sink stores in a table about its own progress. FORMAT.md specifies it. Pure.
#pragma once

#include "connect/files/table/typed_field.hpp"
#include "connectors/iceberg/format/metadata.hpp"

namespace weir::connectors::iceberg {

inline constexpr const char* sink_property = "weir.sink";
inline constexpr const char* run_property = "weir.run";
inline constexpr const char* commit_property = "weir.commit";
inline constexpr const char* problem_property = "weir.problem";

struct stored_offset {
    std::uint32_t topic_id = 0;  // 0: unknown
    std::int64_t next = -1;

    bool operator==(const stored_offset&) const = default;
};
// By topic and partition.
using offset_map = std::map<std::pair<std::string, std::int32_t>, stored_offset>;

// By field ID: "OID.ATTNUM" of the column in the source, or empty if its definition lacks that.
using field_origins = std::map<int, std::string>;

// By topic: the time of a load's first row; 0 if the sink has missed that row.
using load_times = std::map<std::string, std::int64_t>;

struct table_ledger {
    std::string sink = {};  // empty: no sink has written the table
    offset_map offsets = {};
    bool is_loading = false;

    bool owns_rows = false;  // the table was empty when the sink began
    bool is_copy = false;    // of a captured table or a view
    field_origins origins = {};
    std::set<int> absent_fields = {};         // that the latest changes without a definition lack
    std::map<int, std::string> written = {};  // a copy's fields, as the sink has last named them
    // The columns that the options leave out, each with its origin if that is known.
    property_map unwritten = {};
    // How keys encode these columns. A tombstone does not say so.
    std::map<std::string, value_source> key_sources = {};
    std::string partition_by = {};          // as last applied
    std::string numeric = {};               // the type that this option has given to columns
    std::vector<table_name> siblings = {};  // other tables that its topics feed

    std::string problem = {};
    // Above 0: the problem ends once each topic has had a whole load that began from this time on.
    // A truncate ends any problem.
    std::int64_t problem_ms = 0;
    std::set<std::string> stale_topics = {};  // if not empty, only these need that load
    load_times running_loads = {};
    load_times whole_loads = {};  // only while there is such a problem

    // The topic is not loading. `is_whole` is false if its last load was stopped or paused.
    void end_load(const std::string& topic, bool is_whole);
    // `topics` are all that feed the table.
    void end_problem_if_reloaded(const std::vector<std::string>& topics);
};

json names_json(const std::vector<table_name>& names);
std::vector<table_name> read_names(const json& array);

// For a snapshot's summary.
property_map ledger_summary(const table_ledger& ledger, const std::string& run);
// For the table's properties. `head` is the snapshot that the ledger describes.
property_map ledger_properties(const table_ledger& ledger, const std::string& run,
                               std::int64_t head);

struct found_ledger {
    table_ledger ledger;
    // If the table was rolled back, the schema of that time; otherwise -1.
    int schema_id = -1;
    bool has_foreign_changes = false;  // of rows, since the sink's last snapshot
};
result<found_ledger> read_ledger(const table_metadata& table);

// Whether it has only moved rows between files.
bool is_replace(const snapshot& of);

}  // namespace weir::connectors::iceberg
