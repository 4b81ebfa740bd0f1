// schema: an Iceberg schema and its JSON. Pure.
#pragma once

#include <optional>

#include "base/json/value.hpp"
#include "connect/files/failure.hpp"
#include "connect/files/table/column.hpp"

namespace weir::connectors::iceberg {

using namespace connect::files;
using json = base::json::value;

// A failure that waiting does not mend.
inline std::unexpected<failure> refuse(std::string reason) {
    return std::unexpected(failure{.reason = std::move(reason)});
}

inline int int_of(const json& number, int otherwise = 0) {
    return static_cast<int>(number.integer().value_or(otherwise));
}

struct table_schema {
    int id = 0;
    std::vector<column> columns;
    std::vector<int> identifiers = {};

    // Positions of top-level columns.
    std::optional<std::size_t> position_of(int field_id) const;
    std::optional<std::size_t> position_of(std::string_view name) const;
    // Whether they differ at most in their own IDs.
    bool is_same(const table_schema& other) const;
};

// Of a column without children: "long", "decimal(9, 2)".
std::string iceberg_type(const column& of);
json schema_json(const table_schema& schema);
// Refuses the types that `column` cannot describe, and defaults.
result<table_schema> read_schema(const json& from);
// Numbers the column and those of its parts that have no ID.
void assign_ids(column& to, int& last_id);

}  // namespace weir::connectors::iceberg
