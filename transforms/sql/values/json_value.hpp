// json_value: JSON values as trees of connect/data, whose numbers are texts: read, compared and
// written as Postgres's jsonb. Pure.
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>

#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

using json = connect::data::value;

// A sorted value, or the reason why the text is not JSON.
std::expected<json, std::string> parse_json(std::string_view text, connect::data::arena& memory);
// Null: `in` has the error.
const json* read_json(call_context& in, std::string_view text);

// As jsonb keeps it: members by length and bytes of their names.
json sorted_json(const json& of, connect::data::arena& memory);
// An object of names and values in turn, sorted one level deep. The last value of a name counts.
json json_object(std::span<const json> pairs, connect::data::arena& memory);
// Copies the top of the value into `memory`.
datum stored_json(const json& of, connect::data::arena& memory);
inline bool give_json(call_context& in, const json& of, datum& result) {
    result = stored_json(of, in.memory);
    return true;
}
// Fails if `parts`, taken together and put into `depth` containers, are nested too deeply or exceed
// the limit of a text, as text or in memory. Takes no memory, and stops at the limit.
bool check_json_size(call_context& in, std::span<const json> parts, std::size_t depth = 0);

// `postgres` writes a blank after , and : and expands exponents. `none` writes numbers as they were
// read, without leading zeros. `canonical` writes equal values, such as 1 and 1.0, alike.
enum class json_blanks : std::uint8_t { postgres, none, canonical };
void append_json(const json& of, std::string& to, json_blanks with = json_blanks::postgres);
// Objects above arrays above booleans, numbers, strings and null. Both are sorted.
int order_of_json(const json& left, const json& right, connect::data::arena& memory);

// The place of its kind in that order, from 0 for null to 5 for an object.
int json_rank(const json& of);
// A number as a numeric.
datum json_number_value(const json& of, connect::data::arena& memory);

// As jsonb_typeof() has it.
std::string_view json_type_name(const json& of);
inline bool is_json_container(const json& of) {
    return of.kind == WEIR_MAP || of.kind == WEIR_ARRAY;
}
inline bool is_json_number(const json& of) {
    return of.kind == WEIR_JSON || of.kind == WEIR_INT64 || of.kind == WEIR_FLOAT64;
}
// What ->> gives: a string without its quotes; nothing for null.
std::optional<std::string_view> text_of_json(const json& of, connect::data::arena& memory);
// The same as a datum, within the limit of a text.
bool give_json_text(call_context& in, const json& of, datum& result);

const json* json_member(const json& of, std::string_view name);
// An element of a path as the index of an array.
std::optional<std::int32_t> json_index(std::string_view text);
// From 0, from the end where it is negative.
const json* json_item(const json& of, std::int64_t index);

}  // namespace weir::transforms::sql
