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
#include "transforms/sql/values/types.tbl"
#undef X
};

enum class type_category : std::uint8_t {
    boolean,
    number,
    text,
    datetime,
    interval,
    network,
    array,
    own,
    undecided
};

struct type {
    type_id id = type_id::unknown;
    bool is_array = false;  // of one dimension

    // A captured column can behave differently here than in Postgres. Its type then names it, so
    // that record_row can warn of the operations that differ. Neither field is compared.
    std::uint16_t caveat_column : 15 = 0;  // 1 + its index in the schema; 0: none
    std::uint16_t is_collated : 1 = 0;     // text that is computed from it inherits the caveat

    constexpr bool operator==(const type& other) const {
        return id == other.id && is_array == other.is_array;
    }
    bool is_dynamic() const { return id == type_id::dynamic && !is_array; }
    type element() const { return {id, false, caveat_column, is_collated}; }
    type array() const { return {id, true, caveat_column, is_collated}; }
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
// `result`, with the collation of `argument` if it is a text and has none yet.
type collated_like(type result, type argument);
// character, citext and enum, which have the datum of a text and their own order.
bool is_text_variant(type_id id);

}  // namespace weir::transforms::sql
