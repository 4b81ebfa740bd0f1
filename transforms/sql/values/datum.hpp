// datum: one value of SQL. Its type is known where it is used and not stored. It views the record
// or the memory of its batch, and owns nothing. Pure.
//
// | type | where |
// |---|---|
// | boolean, int2, int4, int8 | integer |
// | date | integer: days since 1970-01-01; infinity is the ends of 64 bits |
// | time | integer: microseconds since midnight |
// | timestamp, timestamptz | integer: microseconds since 1970-01-01, infinity as above |
// | interval | integer: microseconds; months, days |
// | float4, float8 | real |
// | numeric | decimal.hpp |
// | text, bytea, uuid (16 bytes) | data, size |
// | character, citext | data, size |
// | enum | data, size; labels |
// | inet, cidr | data, size: network_address.hpp |
// | jsonb, dynamic | json: a value of connect/data whose numbers are raw (WEIR_JSON) |
// | arrays | items, size |
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include "connect/data/value.hpp"

namespace weir::transforms::sql {

// A large value that a change does not contain, because the update left it as it was.
struct unchanged_value {
    std::string error;  // for an expression that reads it
    const connect::data::value* placeholder = nullptr;
    bool is_row = false;  // `placeholder` is a whole row that contains such a value
};
inline constexpr std::uint8_t unchanged_form = 0xFF;

struct datum {
    union {
        std::int64_t integer = 0;
        double real;
        const char* data;
        const connect::data::value* json;
        const datum* items;
    };
    union {
        std::int64_t high = 0;  // of a numeric
        struct {
            std::int32_t months;
            std::int32_t days;
        };
        const std::string* labels;  // of an enum, in order with commas between; null for a literal
        const unchanged_value* unchanged;
    };
    std::uint32_t size = 0;
    std::int16_t scale = 0;  // of a numeric
    std::uint8_t form = 0;   // of a numeric, or unchanged_form
    bool is_null = true;

    std::string_view text() const { return {data, size}; }
    std::span<const datum> array() const { return {items, size}; }
    // It may be passed on, but nothing may be computed from it.
    bool is_unchanged() const { return form == unchanged_form; }
    bool is_true() const { return !is_null && integer != 0; }
};
static_assert(sizeof(datum) == 24);

inline datum null_datum() {
    return {};
}
inline datum integer_datum(std::int64_t of) {
    datum out;
    out.integer = of;
    out.is_null = false;
    return out;
}
inline datum boolean_datum(bool of) {
    return integer_datum(of ? 1 : 0);
}
inline datum real_datum(double of) {
    datum out;
    out.real = of;
    out.is_null = false;
    return out;
}
// Views `of`.
inline datum text_datum(std::string_view of) {
    datum out;
    out.data = of.data() == nullptr ? "" : of.data();
    out.size = static_cast<std::uint32_t>(of.size());
    out.is_null = false;
    return out;
}
inline datum interval_datum(std::int32_t months, std::int32_t days, std::int64_t microseconds) {
    auto out = integer_datum(microseconds);
    out.months = months;
    out.days = days;
    return out;
}
inline datum json_datum(const connect::data::value& of) {
    datum out;
    out.json = &of;
    out.is_null = false;
    return out;
}
inline datum array_datum(std::span<const datum> items) {
    datum out;
    out.items = items.data();
    out.size = static_cast<std::uint32_t>(items.size());
    out.is_null = false;
    return out;
}

}  // namespace weir::transforms::sql
