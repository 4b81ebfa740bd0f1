// metadata: what the sink needs of a table's metadata.json. Pure.
#pragma once

#include <map>
#include <set>

#include "connectors/iceberg/format/partitioning.hpp"

namespace weir::connectors::iceberg {

using property_map = std::map<std::string, std::string, std::less<>>;

// Empty if the key is absent.
std::string property_of(const property_map& properties, std::string_view key);
property_map read_properties(const json& object);
json properties_json(const property_map& properties);

struct table_name {
    std::vector<std::string> space;  // the levels of its namespace
    std::string table;

    auto operator<=>(const table_name&) const = default;
    std::string text() const;
};

inline constexpr std::int64_t no_snapshot = -1;

struct snapshot {
    std::int64_t id = no_snapshot;
    std::int64_t parent = no_snapshot;
    std::int64_t sequence = 0;
    std::int64_t timestamp_ms = 0;
    std::string manifest_list = {};
    property_map summary = {};
    int schema_id = -1;
    // Since version 3.
    std::int64_t first_row_id = 0;
    std::int64_t added_rows = 0;
};

// The part of the metadata that files are written by.
struct table_format {
    int version = 2;
    table_schema schema;
    std::map<int, partition_spec> specs = {};
    int spec_id = 0;
    int last_column_id = 0;
    int last_partition_id = 999;

    const partition_spec& spec() const { return specs.at(spec_id); }
    // The types of the spec's values. Refuses a spec that the sink cannot compute.
    result<std::vector<column>> partition_types(int of_spec) const;
};

struct table_metadata {
    std::string uuid;
    std::string location;  // without a final slash
    table_format format;
    std::vector<table_schema> schemas;  // all that the sink can read
    int last_schema_id = 0;
    property_map properties;
    std::map<std::int64_t, snapshot> snapshots;
    std::int64_t current = no_snapshot;  // of the branch main
    json main_ref;
    std::set<std::int64_t> other_refs;  // the snapshots of tags and other branches
    std::int64_t last_sequence = 0;
    std::int64_t last_updated_ms = 0;
    std::int64_t next_row_id = 0;

    // Null if there is none.
    const snapshot* find(std::int64_t id) const;
    // The current snapshot and those of its ancestors that the table still has, the newest first.
    std::vector<const snapshot*> ancestors() const;
    // These end with a slash.
    std::string data_directory() const;
    std::string metadata_directory() const;
};

result<table_metadata> read_metadata(const json& from);
json snapshot_json(const snapshot& from, int format_version);

}  // namespace weir::connectors::iceberg
