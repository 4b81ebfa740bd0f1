// table: a table's name and columns. A table map and information_schema give equal definitions of
// the same table, except for defaults and MariaDB's own types. Pure data.
#pragma once

#include <compare>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connect/cdc/model/change.hpp"
#include "connect/data/arena.hpp"

namespace weir::connectors::mysql {

namespace cdc = connect::cdc;
using connect::data::arena;

struct table_name {
    std::string database;
    std::string table;

    std::string text() const { return database + "." + table; }
    auto operator<=>(const table_name&) const = default;
};

// The letters are stored in the position.
enum class column_kind : char {
    integer = 'i',
    year = 'y',
    decimal = 'n',
    float32 = 'f',
    float64 = 'g',
    bit = 'b',
    text = 's',
    binary = 'x',
    enumeration = 'e',
    set = 'E',
    json = 'j',
    date = 'd',
    time = 't',
    datetime = 'D',
    timestamp = 'T',
    point = 'p',
    geometry = 'G',
    vector = 'v',
    uuid = 'u',
    inet4 = '4',
    inet6 = '6',
};

struct column_definition {
    std::string name;
    column_kind kind = column_kind::text;
    // Bytes of an integer or BINARY, digits of a decimal, bits, or characters. Otherwise 0.
    std::uint32_t size = 0;
    std::uint8_t scale = 0;    // digits after the point, also of times
    bool is_unsigned = false;  // of an integer
    bool is_nullable = true;
    std::string charset = {};  // of text and labels
    std::vector<std::string> labels = {};
    std::optional<std::string> initial = {};  // the default, as a cell's text
    bool is_padded = false;                   // CHAR, whose values lose their trailing blanks

    bool has_type_of(const column_definition& other) const {
        return kind == other.kind && size == other.size && scale == other.scale &&
               is_unsigned == other.is_unsigned;
    }
    bool operator==(const column_definition&) const = default;
};

struct table_definition {
    std::vector<column_definition> columns;
    // The primary key, or else the first unique key of NOT NULL columns.
    std::vector<std::uint16_t> key = {};

    bool operator==(const table_definition&) const = default;
};

// MariaDB adds such a column for each USING HASH. A table map cannot tell it from a user's column.
inline bool is_hash_name(std::string_view column) {
    return column.starts_with("DB_ROW_HASH_");
}

}  // namespace weir::connectors::mysql
