// type: the types of SQL, by Postgres's names. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::transforms::sql {

enum class type_id : std::uint8_t {
#define X(id, name, category, preferred, others) id,
#include "transforms/sql/types.tbl"
#undef X
};

enum class type_category : std::uint8_t {
    boolean,
    number,
    text,
    datetime,
    interval,
    array,
    own,
    undecided
};

struct type {
    type_id id = type_id::unknown;
    bool is_array = false;  // of one dimension

    bool operator==(const type&) const = default;
    bool is_dynamic() const { return id == type_id::dynamic && !is_array; }
    type element() const { return {id, false}; }
    type array() const { return {id, true}; }
};

inline constexpr type unknown_type = {type_id::unknown};
inline constexpr type boolean_type = {type_id::boolean};
inline constexpr type text_type = {type_id::text};

// As Postgres shows it: "double precision", "integer[]".
std::string name_of(type of);
// By any of its names, without [].
std::optional<type_id> type_named(std::string_view name);
// Every name that type_named() accepts.
std::vector<std::string_view> type_names();
type_category category_of(type of);
// The one that Postgres prefers among those of its category.
bool is_preferred(type of);

}  // namespace weir::transforms::sql
