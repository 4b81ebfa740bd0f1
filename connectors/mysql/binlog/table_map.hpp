// table_map: the event that describes a table before its rows. Pure.
#pragma once

#include <functional>
#include <optional>

#include "connectors/mysql/model/error.hpp"
#include "connectors/mysql/values/charset.hpp"

namespace weir::connectors::mysql {

// How a column is stored in row events.
enum class storage_type : std::uint8_t {
    tiny = 1,
    small = 2,
    medium = 9,
    integer = 3,
    big = 8,
    float32 = 4,
    float64 = 5,
    year = 13,
    date = 10,
    varchar = 15,
    bit = 16,
    timestamp = 17,
    datetime = 18,
    time = 19,
    compressed_blob = 140,
    compressed_varchar = 141,
    vector = 242,
    json = 245,
    decimal = 246,
    enumeration = 247,
    set = 248,
    blob = 252,
    fixed_string = 254,
    geometry = 255,
};

struct mapped_column {
    storage_type type = {};
    // Bytes of a string, an ENUM, a SET or the length of a BLOB; bits; or digits of a decimal.
    std::uint32_t size = 0;
    std::uint8_t scale = 0;
    bool is_nullable = false;
    // The others need binlog_row_metadata = FULL.
    bool is_unsigned = false;
    bool is_point = false;
    std::uint32_t collation = 0;
    std::string name = {};
    std::vector<std::string> labels = {};  // in the column's character set
};

struct table_map {
    table_name name;
    std::vector<mapped_column> columns = {};
    std::vector<std::uint16_t> key = {};
    bool has_names = false;
    // The last columns, if they are named like those that MariaDB adds for USING HASH.
    std::size_t hidden_count = 0;
};

// The table's id and the flags, which precede the rest of the event's body.
inline constexpr std::size_t table_id_size = 6;
inline constexpr std::size_t table_map_prefix = table_id_size + 2;

// Both take the body without that prefix.
std::optional<table_name> read_mapped_name(std::string_view body);
result<table_map> read_table_map(std::string_view body, bool is_mariadb);

using charset_finder = std::function<result<const charset*>(std::uint32_t collation)>;
// For a map with names. It omits the hidden columns.
result<table_definition> definition_of(const table_map& map, const charset_finder& find);
// Whether rows of a map without names can be read by this definition.
bool fits_storage(const table_map& map, const table_definition& definition);

}  // namespace weir::connectors::mysql
