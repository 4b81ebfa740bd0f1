// column_type: reads the types and defaults that information_schema shows. Pure.
#pragma once

#include <optional>
#include <string_view>

#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

// Takes COLUMN_TYPE, such as "int(10) unsigned". Nothing for a type that Weir cannot decode.
std::optional<column_definition> parse_column_type(std::string_view text);

// What COLUMN_DEFAULT holds.
enum class default_form : std::uint8_t {
    value,       // MySQL's constant, without quotes
    expression,  // any other of MySQL
    sql,         // MariaDB's constant or expression
};
// Debezium's default for CURRENT_TIMESTAMP.
inline constexpr std::string_view now_default = "1970-01-01 00:00:00";
// The default that Debezium's schema has, as a cell's text.
std::optional<std::string> parse_default(const column_definition& column, std::string_view text,
                                         default_form form);

}  // namespace weir::connectors::mysql
