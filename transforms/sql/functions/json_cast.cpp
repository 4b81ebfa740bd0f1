// Casts from and to jsonb, and from the untyped values of records to every type. Pure.
#include <algorithm>

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// The reader of records is lenient, as Jackson is. These find what it accepts and Postgres rejects.
bool check_jsonb_numbers(call_context& in, const json& of) {
    if (is_json_container(of))
        return std::ranges::all_of(data::items(of),
                                   [&](const json& each) { return check_jsonb_numbers(in, each); });
    if (of.kind != WEIR_JSON) return true;
    const auto text = data::text(of);
    const auto digits = text.substr(text.starts_with('-') ? 1 : 0);
    if (digits.size() > 1 && digits[0] == '0' && base::is_digit(digits[1]))
        return in.fail("invalid input syntax for type json: a number has a leading zero");
    datum number;
    return (!text.contains('e') && !text.contains('E')) || read_decimal(text, in.memory, number) ||
           in.fail("value overflows numeric format");
}
bool check_jsonb_escapes(call_context& in, std::string_view document) {
    if (!document.contains('\\')) return true;
    reused<std::string> plain;
    if (!base::json::append_unescaped(plain, document, base::json::lone_surrogate::reject))
        return in.fail("invalid input syntax for type json: half of a surrogate pair");
    return !plain.contains('\0') ||
           in.fail("unsupported Unicode escape sequence: jsonb cannot hold the character 0");
}

bool give_document(call_context& in, std::string_view text, datum& result) {
    const auto* read = read_json(in, text);
    if (read != nullptr) result = json_datum(*read);
    return read != nullptr;
}
bool json_of_text(call_context& in, const datum* of, datum& result) {
    return give_document(in, of[0].text(), result) && check_jsonb_numbers(in, *result.json) &&
           check_jsonb_escapes(in, of[0].text());
}
bool jsonb_text(call_context& in, const datum* of, datum& result) {
    if (!check_json_size(in, {of[0].json, 1})) return false;
    reused<std::string> out;
    append_json(*of[0].json, out);
    return give_text(in, out, result);
}

// A value of a record as text: a string is itself.
bool text_of_value(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (value.kind == WEIR_STRING) {
        result = text_datum(data::text(value));
        return true;
    }
    return give_json_text(in, value, result);
}
bool sorted(call_context& in, const datum* of, datum& result) {
    result = of[0];
    return !is_json_container(*of[0].json) ||
           give_json(in, sorted_json(*of[0].json, in.memory), result);
}
// A written cast to jsonb parses a string, as it does for a text column.
bool document_of_value(call_context& in, const datum* of, datum& result) {
    if (of[0].json->kind != WEIR_STRING) return sorted(in, of, result);
    return give_document(in, data::text(*of[0].json), result);
}
// The literal in COALESCE(name, 'nobody') is a string; in COALESCE(tags, '[]') it is an array.
bool value_of_literal(call_context& in, const datum* of, datum& result) {
    const auto read = parse_json(of[0].text(), in.memory);
    return give_json(in, read && is_json_container(*read) ? *read : data::make_string(of[0].text()),
                     result);
}

// By the text of what it is; a jsonb has to be of that kind.
template <type_id To, bool Strict>
bool value_as(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (To == type_id::numeric && value.kind == WEIR_JSON &&
        read_decimal(data::text(value), in.memory, result))
        return true;
    if (To == type_id::boolean && value.kind == WEIR_BOOLEAN) {
        result = boolean_datum(value.of.integer != 0);
        return true;
    }
    if ((To == type_id::timestamp || To == type_id::timestamptz) && is_json_number(value))
        return in.fail("cannot read a number as a timestamp; use to_timestamp(seconds)");
    if (!Strict && To == type_id::int4 && value.kind == WEIR_BOOLEAN) {
        result = integer_datum(value.of.integer);
        return true;
    }
    if (Strict) {
        const bool fits =
            To == type_id::boolean ? value.kind == WEIR_BOOLEAN : is_json_number(value);
        if (!fits)
            return in.fail("cannot cast jsonb " + std::string(json_type_name(value)) + " to type " +
                           name_of({To}));
    }
    datum text;
    if (!text_of_value(in, of, text)) return false;
    if (text.is_null) {
        result = text;
        return true;
    }
    // A number may have a fraction, which is rounded.
    constexpr bool is_whole = To == type_id::int2 || To == type_id::int4 || To == type_id::int8;
    if (is_whole) {
        datum exact;
        exact.is_null = false;
        if (!find_cast(type_id::text, type_id::numeric)->run(in, &text, exact)) return false;
        return find_cast(type_id::numeric, To)->run(in, &exact, result);
    }
    return find_cast(type_id::text, To)->run(in, &text, result);
}

// An array of a record as one of a type.
bool array_of_value(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (value.kind != WEIR_ARRAY) return in.fail("the value of the record is no array");
    const auto to = in.result.element();
    const auto* by = find_cast(type_id::dynamic, to.id);
    const auto items = in.memory.take_array<datum>(value.count);
    for (std::size_t index = 0; index < items.size(); ++index) {
        const auto each = json_datum(value.of.items[index]);
        items[index] = each;
        if (value.of.items[index].kind == WEIR_NULL) {
            items[index] = null_datum();
        } else if (by != nullptr && by->run != nullptr && !by->run(in, &each, items[index])) {
            return false;
        }
    }
    result = array_datum(items);
    return true;
}

}  // namespace

std::span<const function> json_cast_functions() {
    constexpr type is = {type_id::jsonb};
    static constexpr function rows[] = {
        make_function("(document)", {is}, is, document_of_value),
        make_function("(json to array)", {is}, is, array_of_value),
    };
    return rows;
}

std::span<const cast> json_casts() {
    using id = type_id;
    constexpr auto written = cast_context::written;
    constexpr auto implicit = cast_context::implicit;
    static constexpr cast rows[] = {
        {id::text, id::jsonb, written, json_of_text},
        {id::jsonb, id::text, cast_context::assignment, jsonb_text},
        {id::jsonb, id::boolean, written, value_as<id::boolean, true>},
        {id::jsonb, id::int2, written, value_as<id::int2, true>},
        {id::jsonb, id::int4, written, value_as<id::int4, true>},
        {id::jsonb, id::int8, written, value_as<id::int8, true>},
        {id::jsonb, id::numeric, written, value_as<id::numeric, true>},
        {id::jsonb, id::float4, written, value_as<id::float4, true>},
        {id::jsonb, id::float8, written, value_as<id::float8, true>},
        {id::text, id::dynamic, written, value_of_literal},
        {id::dynamic, id::jsonb, implicit, sorted},
        {id::dynamic, id::text, implicit, text_of_value},
        {id::dynamic, id::boolean, implicit, value_as<id::boolean, false>},
        {id::dynamic, id::int2, implicit, value_as<id::int2, false>},
        {id::dynamic, id::int4, implicit, value_as<id::int4, false>},
        {id::dynamic, id::int8, implicit, value_as<id::int8, false>},
        {id::dynamic, id::numeric, implicit, value_as<id::numeric, false>},
        {id::dynamic, id::float4, implicit, value_as<id::float4, false>},
        {id::dynamic, id::float8, implicit, value_as<id::float8, false>},
        {id::dynamic, id::bytea, implicit, value_as<id::bytea, false>},
        {id::dynamic, id::uuid, implicit, value_as<id::uuid, false>},
        {id::dynamic, id::inet, implicit, value_as<id::inet, false>},
        {id::dynamic, id::cidr, implicit, value_as<id::cidr, false>},
        {id::dynamic, id::date, implicit, value_as<id::date, false>},
        {id::dynamic, id::time, implicit, value_as<id::time, false>},
        {id::dynamic, id::timestamp, implicit, value_as<id::timestamp, false>},
        {id::dynamic, id::timestamptz, implicit, value_as<id::timestamptz, false>},
        {id::dynamic, id::interval, implicit, value_as<id::interval, false>},
    };
    return rows;
}

}  // namespace weir::transforms::sql
