#include "transforms/sql/records/column_decoder.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>

#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/numbers.hpp"
#include "connect/data/decimal.hpp"
#include "transforms/sql/functions/array_text.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/records/decoded_record.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;
using data::encoding;

struct encoding_row {
    encoding is;
    type_id result;
    std::int64_t unit_ns = 0;
};
constexpr std::int64_t in_us = 1000;
constexpr std::int64_t in_ms = 1000 * in_us;
// The first row of a type can read what to_json() writes for it.
constexpr encoding_row encodings[] = {
    {encoding::hex, type_id::bytea},
    {encoding::decimal_number, type_id::numeric},
    {encoding::json, type_id::jsonb},
    {encoding::character, type_id::character},
    {encoding::citext, type_id::citext},
    {encoding::label, type_id::label},
    {encoding::inet, type_id::inet},
    {encoding::cidr, type_id::cidr},
    {encoding::base64_text, type_id::bytea},
    {encoding::base64_url, type_id::bytea},
    {encoding::decimal_text, type_id::numeric},
    {encoding::decimal_double, type_id::numeric},
    {encoding::boolean, type_id::boolean},
    {encoding::int16, type_id::int2},
    {encoding::int32, type_id::int4},
    {encoding::int64, type_id::int8},
    {encoding::float32, type_id::float4},
    {encoding::float64, type_id::float8},
    {encoding::text, type_id::text},
    {encoding::base64, type_id::bytea},
    {encoding::decimal, type_id::numeric},
    {encoding::variable_decimal, type_id::numeric},
    {encoding::json_text, type_id::jsonb},
    {encoding::uuid, type_id::uuid},
    {encoding::date, type_id::date, in_us* day_us},
    {encoding::time_ms, type_id::time, in_ms},
    {encoding::time_us, type_id::time, in_us},
    {encoding::time_ns, type_id::time, 1},
    {encoding::timestamp_ms, type_id::timestamp, in_ms},
    {encoding::timestamp_us, type_id::timestamp, in_us},
    {encoding::timestamp_ns, type_id::timestamp, 1},
    {encoding::zoned_timestamp, type_id::timestamptz},
    {encoding::interval, type_id::interval, in_us},
};

bool decode_decimal(call_context& in, const json& from, std::int16_t scale, datum& into) {
    constexpr std::int16_t plain_scale_max = 1000;
    if (from.kind == WEIR_JSON && read_decimal(data::text(from), in.memory, into)) return true;
    const auto bytes =
        from.kind == WEIR_STRING ? data::read_base64(data::text(from), in.memory) : std::nullopt;
    if (!bytes || bytes->empty()) return in.fail("invalid encoding of a decimal");
    if (bytes->size() <= sizeof(std::int64_t) && scale >= 0 && scale <= plain_scale_max) {
        std::uint64_t bits = (bytes->front() & 0x80) != 0 ? UINT64_MAX : 0;
        for (const char each : *bytes)
            bits = bits << 8 | static_cast<unsigned char>(each);
        into = decimal_of(static_cast<std::int64_t>(bits));
        into.scale = scale;
        return true;
    }
    const auto text = data::decimal_text(data::make_decimal(*bytes, scale));
    return (text && read_decimal(*text, in.memory, into)) || in.fail("the decimal is too large");
}

bool decode_variable_decimal(call_context& in, const json& from, datum& into) {
    const auto* digits = json_member(from, "scale");
    const auto* value = json_member(from, "value");
    const bool is_json = digits != nullptr && digits->kind == WEIR_JSON;
    const auto scale =
        is_json ? base::parse_number<std::int16_t>(data::text(*digits)) : std::nullopt;
    if (!scale || value == nullptr) return in.fail("invalid encoding of a decimal");
    return decode_decimal(in, *value, *scale, into);
}

bool decode_decimal_text(call_context& in, std::string_view text, datum& into) {
    if (text.starts_with('$') || text.starts_with("-$")) {  // money in the format "exact"
        std::string digits(text);
        std::erase_if(digits, [](char each) { return each == '$' || each == ','; });
        text = in.memory.copy(digits);
    }
    if (text == "POSITIVE_INFINITY") text = "Infinity";
    if (text == "NEGATIVE_INFINITY") text = "-Infinity";
    return read_decimal(text, in.memory, into) || in.fail("invalid encoding of a decimal");
}

// A double has lost the zeros at the end of the fraction.
bool decode_decimal_double(call_context& in, std::string_view text, int scale, datum& into) {
    if (!decode_decimal_text(in, text, into)) return false;
    if (!is_finite(into)) return true;
    const auto shortest = into = trimmed_decimal(into, in.memory);
    return shortest.scale >= scale || round_decimal(in, shortest, scale, into);
}

bool decode_bytes(call_context& in, std::string_view text, encoding of, datum& into) {
    if (of == encoding::hex) {
        const auto bytes = base::from_hex(text.substr(text.starts_with("\\x") ? 2 : 0));
        if (bytes) into = text_datum(in.memory.copy(*bytes));
        return bytes || in.fail("invalid hexadecimal digits");
    }
    const auto room = in.memory.take_array<char>(text.size() / 4 * 3 + 1);
    using enum base::base64_alphabet;
    const auto size =
        base::read_base64(text, room.data(), of == encoding::base64_url ? url : standard);
    into = text_datum({room.data(), size.value_or(0)});
    return size || in.fail("invalid base64");
}

// The format "exact" writes an array as Postgres does. Null if the text is no such array.
json items_of_literal(call_context& in, std::string_view text) {
    std::vector<datum> parts;
    if (!read_array(in, text, text_type, parts)) return data::make_null();
    const auto items = in.memory.take_array<json>(parts.size());
    std::ranges::transform(parts, items.begin(), [](const datum& each) {
        return each.is_null ? data::make_null() : data::make_string(each.text());
    });
    return data::make_array(items);
}

// Debezium writes years as ISO 8601 does: +10000, and 0000 for 1 BC.
std::string_view with_plain_year(std::string_view text, data::arena& memory) {
    if (text.starts_with('+')) return text.substr(1);
    const auto end = text.find('-', 1);
    const auto year = base::parse_number<std::int32_t>(text.substr(0, end));
    if (end == text.npos || !year || *year > 0) return text;
    return memory.copy(fmt::format("{:04}{} BC", std::int64_t{1} - *year, text.substr(end)));
}

}  // namespace

data::column_type encoding_in_json(type of) {
    const auto* row = std::ranges::find(encodings, of.id, &encoding_row::result);
    if (row == std::end(encodings)) return {};
    return {.is = row->is, .is_array = of.is_array};
}

[[gnu::cold]] std::optional<data::column_type> column_type_named(std::string_view written) {
    auto name = base::lower(written);

    const bool is_array = name.ends_with("[]");
    if (is_array) name.resize(name.size() - 2);
    std::string modifiers;
    const auto open = name.find('(');
    if (const auto close = name.find(')', open); close != name.npos) {
        modifiers = name.substr(open + 1, close - open - 1);
        name.erase(open, close - open + 1);
        std::erase(modifiers, ' ');
    }
    const auto id = name == "citext"                        ? type_id::citext
                    : name == "char" || name == "character" ? type_id::character
                    : name == "character varying"           ? type_id::text
                                                            : type_named(name);
    if (!id) return std::nullopt;
    const auto comma = modifiers.find(',');
    if (id != type_id::numeric || comma == modifiers.npos) return encoding_in_json({*id, is_array});
    const auto scale = base::parse_number<std::int16_t>(modifiers.substr(comma + 1));
    if (!scale) return std::nullopt;
    return data::column_type{data::encoding::decimal_double, *scale, is_array};
}

column_decoder::column_decoder(const data::column_type& of, const std::string* labels)
    : encoding_(of.is), scale_(of.scale), labels_(labels) {
    const auto* row = std::ranges::find(encodings, of.is, &encoding_row::is);
    if (row == std::end(encodings)) return;
    result_ = {row->result, of.is_array};
    if (result_.id == type_id::timestamp && of.differs == data::caveat::instant)
        result_.id = type_id::timestamptz;
    unit_ns_ = row->unit_ns;
    if (result_.id != type_id::text) from_text_ = find_cast(type_id::text, result_.id)->run;
}

bool column_decoder::decode_time(call_context& in, std::string_view digits, datum& into) const {
    constexpr std::int64_t endless_from = 9'223'372'036'825'200'000;  // Debezium's least infinity
    const auto parsed = base::parse_number<std::int64_t>(digits);
    if (!parsed) return in.fail("invalid encoding of a time");
    const auto number = *parsed;
    if (result_.id == type_id::interval) {
        into = interval_datum(0, static_cast<std::int32_t>(number / day_us), number % day_us);
        return true;
    }
    const bool is_date = result_.id == type_id::date;
    const auto limit = is_date ? INT32_MAX : endless_from;
    if (result_.id != type_id::time && (number >= limit || number <= -limit)) {
        into = integer_datum(number > 0 ? infinity : minus_infinity);
        return true;
    }
    const auto us = static_cast<__int128>(number) * unit_ns_ / in_us;
    const bool fits = is_date ? number >= first_day && number < end_of_days
                      : result_.id == type_id::time
                          ? us >= 0 && us <= day_us
                          : us / day_us >= first_day && us < end_of_timestamps;
    into = integer_datum(is_date ? number : static_cast<std::int64_t>(us));
    return fits || in.fail(name_of(result_.element()) + " out of range");
}

bool column_decoder::decode_item(call_context& in, const json& from, datum& into) const {
    into = integer_datum(0);
    if (encoding_ == encoding::decimal) return decode_decimal(in, from, scale_, into);
    if (encoding_ == encoding::variable_decimal) return decode_variable_decimal(in, from, into);
    if (encoding_ == encoding::json) {
        into = stored_json(sorted_json(from, in.memory), in.memory);
        return true;
    }
    if (unit_ns_ != 0 && from.kind == WEIR_JSON) return decode_time(in, data::text(from), into);
    auto text =
        from.kind == WEIR_JSON ? data::text(from) : text_of_json(from, in.memory).value_or("");
    if (from_text_ == nullptr || result_.id == type_id::label) {
        into = text_datum(text);
        into.labels = labels_;
        return true;
    }
    if (encoding_ == encoding::decimal_double) return decode_decimal_double(in, text, scale_, into);
    if (result_.id == type_id::numeric) return decode_decimal_text(in, text, into);
    if (result_.id == type_id::bytea && encoding_ != encoding::untyped)
        return decode_bytes(in, text, encoding_, into);
    if (category_of(result_.element()) == type_category::datetime) {
        // The mode isostring ends every value with Z. The session's zone is UTC anyway.
        if (text.ends_with('Z')) text.remove_suffix(1);
        text = with_plain_year(text, in.memory);
    }
    if (encoding_ == encoding::json_text) {
        // The placeholder of an unchanged TOAST value is not JSON; it stays a string.
        into = stored_json(parse_json(text, in.memory).value_or(from), in.memory);
        return true;
    }
    const auto argument = text_datum(text);
    return from_text_(in, &argument, into);
}

bool column_decoder::decode(call_context& in, const json& from, datum& into) const {
    if (result_.id == type_id::dynamic) {
        into = json_datum(from);
        return true;
    }
    in.types = {&text_type, 1};
    in.result = result_.element();
    if (!result_.is_array) return decode_item(in, from, into);
    const auto list = from.kind == WEIR_STRING ? items_of_literal(in, data::text(from)) : from;
    if (list.kind != WEIR_ARRAY) return in.fail("the value is not an array");
    const auto items = in.memory.take_array<datum>(list.count);
    for (std::size_t index = 0; index < items.size(); ++index) {
        const auto& item = list.of.items[index];
        items[index] = null_datum();
        if (item.kind != WEIR_NULL && !decode_item(in, item, items[index])) return false;
    }
    into = array_datum(items);
    return true;
}

bool column_decoder::decode_as(call_context& in, const json& from, type wanted, datum& into) const {
    datum own;
    json plain;
    if (!decode(in, from, own) || !to_json(in, result_, own, plain)) return false;
    const auto& kept = *kept_json(plain, in.memory);
    column_decoder by_text({}, labels_);
    by_text.result_ = wanted;
    if (const auto* by = find_cast(type_id::text, wanted.id)) by_text.from_text_ = by->run;
    return by_text.decode(in, kept, into);
}

}  // namespace weir::transforms::sql
