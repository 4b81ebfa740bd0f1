// table_part: an index, a generated column, or a constraint other than the primary key. Pure data.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace weir::connectors::postgres {

// In the order in which they are built. A definition event has the names in `part_kind_names`.
enum class part_kind : std::uint8_t {
    generated,
    check,
    unique,
    exclusion,
    unique_index,
    index,
    foreign_key
};
inline constexpr std::string_view part_kind_names[] = {
    "generated", "check", "unique", "exclusion", "unique_index", "index", "foreign_key"};

// The topmost table that has an inherited part, and the part's name there.
struct part_origin {
    std::uint32_t table_id = 0;
    std::string name;
    std::string schema = {};  // a definition event has neither this nor `table`
    std::string table = {};

    bool operator==(const part_origin&) const = default;
};

struct table_part {
    std::uint32_t id = 0;
    part_kind kind = part_kind::index;
    std::string name;
    std::string sql;                         // what follows the name, or an index's table
    std::vector<std::int16_t> columns = {};  // attnums; 0 stands for an expression
    std::optional<part_origin> origin = {};
    bool is_required = false;  // a generated column is NOT NULL

    bool is_index() const { return kind == part_kind::index || kind == part_kind::unique_index; }
    // Unique within a table, where an index may have the name of a foreign key or check.
    std::string label() const { return is_index() ? name + " (index)" : name; }
};

}  // namespace weir::connectors::postgres
