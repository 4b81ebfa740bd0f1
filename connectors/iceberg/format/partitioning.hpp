// partitioning: partition specs, their transforms, and the syntax of partition_by. Pure.
#pragma once

#include "connectors/iceberg/format/scalar.hpp"

namespace weir::connectors::iceberg {

enum class transform : std::uint8_t {
    identity,
    year,
    month,
    day,
    hour,
    bucket,
    truncate,
    none,
    unknown
};

struct partition_field {
    transform applies = transform::identity;
    int width = 0;  // of bucket and truncate
    int source_id = 0;
    int id = 0;
    std::string name;  // in the result of parse_partition_by(), that of the column

    bool operator==(const partition_field&) const = default;
};

struct partition_spec {
    int id = 0;
    std::vector<partition_field> fields = {};
};

// A value for each field of a spec.
using partition_values = std::vector<scalar>;

// Reads a list such as "day(created_at), bucket(16, customer_id)".
std::expected<std::vector<partition_field>, std::string> parse_partition_by(std::string_view text);
// As in a spec: "bucket[16]".
std::string transform_text(const partition_field& field);
// The usual name of the field for that column.
std::string partition_name(const partition_field& field, const std::string& column_name);
json spec_json(const partition_spec& spec);
partition_spec read_spec(const json& from);

bool can_partition(const partition_field& field, const column& source);
column partition_type(const partition_field& field, const column& source);
scalar partition_value(const partition_field& field, const column& source, std::string_view cell);

}  // namespace weir::connectors::iceberg
