// evolution: changes a table's schema and partitions to fit its records. Pure.
#pragma once

#include "connectors/iceberg/core/ledger.hpp"

namespace weir::connectors::iceberg {

struct wanted_column {
    column is;
    std::string origin = {};                  // as in field_origins; empty if unknown
    std::optional<std::string> missing = {};  // Postgres's text of its value in older rows
    bool is_vague = false;                    // any type will do
    bool uses_numeric_option = false;
};

enum class wanted_by : std::uint8_t {
    log,         // a column keeps its values, so its type is only promoted
    changes,     // of a captured table or a view, whose types are followed
    definition,  // also lists all columns
};

struct wanted_table {
    wanted_by by = wanted_by::log;
    std::vector<wanted_column> columns = {};
    std::vector<std::string> key = {};
    bool may_have_null_key = true;
    std::vector<wanted_column> left_out = {};  // by the options
};

// Reads the member `definition` of an event. Nothing if it says that the table is gone.
std::optional<wanted_table> read_definition_event(const json& definition, const column& numeric);

// What the older rows get in a new field: the values of a former one, or a constant.
struct column_fill {
    int id = 0;
    std::optional<column> former = {};
    std::string constant = {};
};

struct evolution {
    table_format format;
    field_origins origins;
    std::vector<column_fill> fills = {};
    std::vector<std::string> steps = {};  // for people: "add column note string"
};

struct evolution_rules {
    bool keeps_dropped = false;
    bool is_empty = false;  // the table has no rows
};

evolution evolve(const table_format& format, const field_origins& origins,
                 const wanted_table& wanted, const evolution_rules& rules);

// The default spec for set_partitioning(), if another field has taken the values or the name of one
// that `former` is partitioned by.
std::optional<std::vector<partition_field>> moved_partitioning(const table_format& former,
                                                               const evolution& evolved);

// An earlier schema of the table, with the later columns that its partition specs need.
table_schema with_partition_sources(table_schema earlier, const table_format& format);

// Makes these fields, which name their columns, the default spec. The error says which does not
// fit.
result<> set_partitioning(table_format& format, std::vector<partition_field> fields);

// Java's reader rejects a table in which a partition field of any spec has the name of a column,
// unless it is that column's identity.
[[nodiscard]] result<> check_partition_names(const table_format& format);

}  // namespace weir::connectors::iceberg
