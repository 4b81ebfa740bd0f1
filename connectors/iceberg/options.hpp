// options: the options of the iceberg sink, and the names of its tables.
#pragma once

#include "connect/files/table/table_options.hpp"
#include "connect/sdk/confinement.hpp"
#include "connectors/iceberg/catalog/rest_client.hpp"
#include "connectors/iceberg/core/maintenance_plan.hpp"

namespace weir::connectors::iceberg {

std::span<const sdk::option> option_table();

enum class key_mode : std::uint8_t { automatic, none, record_key, record_value, kafka };
enum class evolution_mode : std::uint8_t { full, basic, none };
enum class delete_mode : std::uint8_t { position, vector, rewrite };

// Where a record comes from. Only a change event has a schema and a table.
struct record_origin {
    std::string_view topic;
    std::string_view schema = {};
    std::string_view table = {};
};

struct sink_options {
    std::string name;
    std::string data_dir;
    std::optional<rest_options> catalog;
    std::string warehouse;  // without a catalog: its location, without a final slash
    s3::store_options store;
    sdk::confinement limits;

    std::string table;  // a template; empty: the default
    key_mode keys = key_mode::automatic;
    std::vector<std::string> key_fields;
    std::vector<std::string> excluded;
    table_options columns;
    evolution_mode evolution = evolution_mode::full;
    std::vector<std::pair<std::string, std::string>> partition_by;
    delete_mode deletes = delete_mode::position;
    property_map properties;

    std::int64_t commit_ms = 0;
    merge_rules merges;
    expiry_rules expiry;
    bool ignores_offsets = false;
    std::size_t memory_bytes = 0;

    option_findings errors;
    option_findings warnings;

    table_name table_for(const record_origin& origin) const;
    // The tables that the topic's name suggests.
    std::vector<table_name> likely_tables(std::string_view topic) const;
    // The entry of `partition_by` for the table; null if there is none.
    const std::pair<std::string, std::string>* partitioning_of(const table_name& of) const;
    bool excludes(std::string_view topic, std::string_view column) const;
    // Differs for options that lead to other tables.
    std::string destination() const;
};

sink_options read_options(const sdk::settings& given);

}  // namespace weir::connectors::iceberg
