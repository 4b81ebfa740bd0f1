#include "connectors/mysql/values/relation_of.hpp"

#include <bit>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/time/postgres_time.hpp"
#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/types/oids.hpp"
#include "connect/cdc/types/text_bytes.hpp"
#include "connect/data/column_types.hpp"
#include "connectors/mysql/model/bytes.hpp"
#include "connectors/mysql/values/cell_text.hpp"

namespace weir::connectors::mysql {
namespace {

namespace oids = cdc::oids;
namespace sdk = weir::sdk;

constexpr cdc::oid real_array_type = 1021;
// connect/cdc writes Debezium's FloatVector for pgvector's type of this name.
constexpr cdc::oid float_vector_type = cdc::first_type_of_users;

struct exact_type {
    cdc::oid id;
    std::string name;
    std::int32_t modifier = -1;
};

exact_type numeric_type(std::uint32_t precision, std::uint32_t scale) {
    return {oids::numeric,
            "numeric(" + std::to_string(precision) + "," + std::to_string(scale) + ")",
            static_cast<std::int32_t>((precision << 16U | scale) + 4)};
}

exact_type integer_type(const column_definition& column) {
    const auto bits = column.size * 8 + (column.is_unsigned ? 1 : 0);
    if (bits <= 16) return {oids::int2, "smallint"};
    if (bits <= 32) return {oids::int4, "integer"};
    return bits <= 64 ? exact_type{oids::int8, "bigint"} : numeric_type(20, 0);
}

exact_type exact_type_of(const column_definition& column) {
    using enum column_kind;
    const auto size = "(" + std::to_string(column.size) + ")";
    const auto digits = "(" + std::to_string(column.scale) + ")";
    const auto length = static_cast<std::int32_t>(column.size);
    switch (column.kind) {
        case integer:
            return integer_type(column);
        case year:
            return {oids::int2, "smallint"};
        case decimal:
            return numeric_type(column.size, column.scale);
        case float32:
            return {oids::float4, "real"};
        case float64:
            return {oids::float8, "double precision"};
        case bit:
            return {oids::bit, "bit" + size, length};
        case json:
            return {oids::jsonb, "jsonb"};
        case date:
            return {oids::date, "date"};
        case time:
            return {oids::interval, "interval"};
        case datetime:
            return {oids::timestamp, "timestamp" + digits + " without time zone", column.scale};
        case timestamp:
            return {oids::timestamptz, "timestamp" + digits + " with time zone", column.scale};
        case binary:
        case point:
        case geometry:
            return {oids::bytea, "bytea"};
        case vector:
            return {real_array_type, "real[]"};
        case uuid:
            return {oids::uuid, "uuid"};
        case inet4:
        case inet6:
            return {oids::inet, "inet"};
        default:
            if (column.kind != text || length == 0) return {oids::text, "text"};
            return {oids::varchar, "character varying" + size, length + 4};
    }
}

bool has_day(column_kind kind) {
    return kind == column_kind::date || kind == column_kind::datetime ||
           kind == column_kind::timestamp;
}

constexpr auto epoch_literal = "'1970-01-01 00:00:00'";

// The default of a binary column as a cell. MySQL's catalog shows it in hexadecimal. Debezium
// garbles other bytes than plain ASCII, so those give nothing.
std::optional<std::string> binary_default(const column_definition& column) {
    if (!column.initial) return std::nullopt;
    const auto& shown = *column.initial;
    const auto bytes = shown.starts_with("0x") ? base::from_hex(shown.substr(2)) : shown;
    const auto is_plain = [](char each) { return each >= ' ' && each <= '~' && each != '\\'; };
    // The catalog ends the default at a zero byte.
    if (bytes && bytes->size() < column.size) return std::nullopt;
    if (!bytes || !std::ranges::all_of(*bytes, is_plain)) return std::nullopt;
    return "\\x" + base::to_hex(*bytes);
}

bool has_labels(column_kind kind) {
    return kind == column_kind::enumeration || kind == column_kind::set;
}

// Whether Debezium's form of the column differs from its form of the exact type.
bool has_own_form(const column_definition& column) {
    using enum column_kind;
    if (column.kind == integer) return column.size == (column.is_unsigned ? 8 : 1);
    if (column.kind == bit) return column.size > 1;
    if (column.kind == binary) return binary_default(column).has_value();
    return std::ranges::count(std::array{year, time, point, geometry, vector}, column.kind) > 0;
}

std::string escaped(std::string_view text, char special, char escape) {
    std::string out;
    for (const char each : text)
        out.append(each == special ? 1 : 0, escape) += each;
    return out;
}

// ---- conversions -------------------------------------------------------------------------------

constexpr cdc::failure invalid_date = "is a date that does not exist, such as 2024-02-00";

const weir_value* value_of(const cdc::codec& with, std::string_view text, cdc::schema_book& book) {
    weir_value out = {};
    const bool is_valid =
        decode_form(with, book.keep(std::string(text)), book.memory(), out) == nullptr;
    return is_valid ? book.keep(out) : nullptr;
}

cdc::failure convert_day(const cdc::codec& with, std::string_view text, arena& memory,
                         weir_value& out) {
    return text.starts_with(invalid_date_mark) ? invalid_date
                                               : decode_form(with, text, memory, out);
}

cdc::failure convert_optional_day(const cdc::codec& with, std::string_view text, arena& memory,
                                  weir_value& out) {
    out = sdk::null_value(with.schema);
    return text == zero_date ? nullptr : convert_day(with, text, memory, out);
}

cdc::failure convert_required_day(const cdc::codec& with, std::string_view text, arena& memory,
                                  weir_value& out) {
    const auto* epoch = with.is <= cdc::form::date_iso ? "1970-01-01" : "1970-01-01 00:00:00";
    return convert_day(with, text == zero_date ? epoch : text, memory, out);
}

cdc::failure convert_unsigned(const cdc::codec& with, std::string_view text, arena& memory,
                              weir_value& out) {
    if (decode_form(with, text, memory, out) == nullptr) return nullptr;
    return "does not fit into a signed 64-bit integer (set bigint.unsigned.handling.mode to "
           "precise)";
}

cdc::failure convert_time(const cdc::codec& with, std::string_view text, arena& memory,
                          weir_value& out) {
    const auto value = parse_moment(text, column_kind::time);
    if (!value) return cdc::not_read;
    if (with.is != cdc::form::time_us && with.is != cdc::form::time_ns) {
        if (!value->is_negative && value->hour < 24) return decode_form(with, text, memory, out);
        return "is no time of day (set time.precision.mode to adaptive_time_microseconds)";
    }
    const std::int64_t seconds = value->hour * 3600 + value->minute * 60 + value->second;
    const auto us = (seconds * 1'000'000 + value->microsecond) * (value->is_negative ? -1 : 1);
    out =
        sdk::integer_value(WEIR_INT64, with.is == cdc::form::time_ns ? us * 1000 : us, with.schema);
    return nullptr;
}

// Unlike for Postgres, Debezium keeps the zero bytes at the end.
cdc::failure convert_bits(const cdc::codec& with, std::string_view text, arena& memory,
                          weir_value& out) {
    const auto bits = cdc::parse_bits(text, memory);
    if (!bits) return cdc::not_read;
    std::string bytes(*bits);
    bytes.resize((text.size() + 7) / 8);
    out = sdk::text_value(WEIR_BYTES, memory.copy(bytes), with.schema);
    return nullptr;
}

// The server stores the SRID, and then little-endian WKB.
cdc::failure convert_spatial(const cdc::codec& with, std::string_view text, arena& memory,
                             weir_value& out) {
    byte_reader from(cdc::parse_bytea(text, memory).value_or(""));
    const auto srid = static_cast<std::int32_t>(from.little(4));
    const auto wkb = from.rest();
    const auto fields = memory.take_array<weir_value>(with.schema->field_count);
    const auto schema = [&](std::size_t index) { return with.schema->fields[index].schema; };
    const std::size_t first = with.is == cdc::form::point ? 2 : 0;
    fields.back() = sdk::null_value(schema(fields.size() - 1));
    from.take(5);
    for (std::size_t index = 0; index < first; ++index)
        fields[index] =
            sdk::real_value(WEIR_FLOAT64, std::bit_cast<double>(from.little(8)), schema(index));
    fields[first] = sdk::text_value(WEIR_BYTES, wkb, schema(first));
    fields[first + 1] = srid == 0 ? sdk::null_value(schema(first + 1))
                                  : sdk::integer_value(WEIR_INT32, srid, schema(first + 1));
    out = sdk::struct_value(fields, with.schema);
    return from.has_failed() ? "is an empty or damaged geometry" : nullptr;
}

std::pair<std::string, std::string> hint_of(connect::data::caveat differs) {
    return {std::string(connect::data::caveat_hint), {static_cast<char>(differs)}};
}

cdc::codec label_codec(const cdc::column& column, bool is_set, cdc::schema_book& book) {
    // An ENUM may hold the empty text, which is no label. So SQL reads it as text.
    const std::string as_text = {static_cast<char>(connect::data::encoding::text), '0'};
    return {.schema =
                book.add({.optional = true,
                          .name = is_set ? "io.debezium.data.EnumSet" : "io.debezium.data.Enum",
                          .version = 1,
                          .parameters = {{"allowed", column.native_labels},
                                         {std::string(connect::data::encoding_hint), as_text},
                                         hint_of(connect::data::caveat::label_order)}})};
}

}  // namespace

std::string exact_type_name(const column_definition& column) {
    return exact_type_of(column).name;
}

const cdc::type_map& relation_types() {
    static const cdc::type_map types = {
        {real_array_type,
         {.id = real_array_type, .name = "_float4", .category = 'A', .element = oids::float4}},
        {float_vector_type, {.id = float_vector_type, .name = "halfvec"}}};
    return types;
}

cdc::relation relation_of(const table_name& name, const table_definition& definition,
                          cdc::event_format format) {
    const bool is_exact = format == cdc::event_format::exact;
    cdc::relation out = {.schema = name.database,
                         .table = name.table,
                         .identity = cdc::replica_identity::full,
                         .key = definition.key};
    for (const auto& each : definition.columns) {
        const auto type = exact_type_of(each);
        auto& made = out.columns.emplace_back(each.name, type.id, type.modifier);
        made.in_identity = true;
        made.not_null = !each.is_nullable;
        const bool is_bit_string = each.kind == column_kind::bit && each.size > 1;
        if (has_day(each.kind) || is_bit_string || has_labels(each.kind) ||
            (!is_exact && has_own_form(each)))
            made.native_type = static_cast<char>(each.kind);
        if (is_exact) continue;
        made.native_labels = base::join(
            each.labels, ",", [](const auto& label) { return escaped(label, ',', '\\'); });
        if (each.kind == column_kind::binary)
            made.initial = binary_default(each);
        else if (each.initial == zero_date && !each.is_nullable)
            made.initial = each.kind == column_kind::date ? "'1970-01-01'" : epoch_literal;
        else if (each.initial && each.initial != zero_date)
            made.initial = "'" + escaped(*each.initial, '\'', '\'') + "'";
    }
    for (const auto index : definition.key)
        out.columns[index].in_key = true;
    return out;
}

std::vector<std::uint16_t> record_key_of(const table_name& name, const table_definition& definition,
                                         const cdc::event_options& options) {
    return record_key(relation_of(name, definition, options.format), options);
}

cdc::codec codec_of_native(const cdc::column& column, const cdc::codec_tools& with,
                           bool is_precise) {
    using enum column_kind;
    const auto kind = static_cast<column_kind>(column.native_type.front());
    const auto like = [&](cdc::oid type, decltype(cdc::codec::convert) convert) {
        auto out = *make_codec({type, column.modifier}, with.types, with.options.values, with.book);
        out.convert = convert;
        return out;
    };
    if (with.options.format == cdc::event_format::exact) {
        using connect::data::caveat;
        if (kind == bit || has_labels(kind))
            return {.is = kind == bit ? cdc::form::verbatim : cdc::form::text,
                    .schema = with.book.add(
                        {.optional = true,
                         .parameters = {
                             hint_of(kind == bit ? caveat::bit_string : caveat::label_order)}})};
        auto out = make_exact_codec({column.type, column.modifier}, with.types, with.book);
        out.convert = convert_day;
        return out;
    }
    switch (kind) {
        case integer:
            if (column.type == oids::int2)
                return {.is = cdc::form::integer,
                        .schema = with.book.add({.type = WEIR_INT8, .optional = true})};
            if (!is_precise) return like(oids::int8, convert_unsigned);
            return *make_codec({column.type, column.modifier}, with.types, {}, with.book);
        case year:
            return {.is = cdc::form::integer,
                    .schema = with.book.add({.type = WEIR_INT32,
                                             .optional = true,
                                             .name = "io.debezium.time.Year",
                                             .version = 1})};
        case enumeration:
        case set:
            return label_codec(column, kind == set, with.book);
        case bit:
            return like(oids::bit, convert_bits);
        case time:
            return like(oids::time, convert_time);
        case point:
            return like(oids::point, convert_spatial);
        case geometry:
            return like(oids::polygon, convert_spatial);
        case vector:
            return like(float_vector_type, nullptr);
        case binary: {
            auto out = like(oids::bytea, nullptr);
            out.debezium_initial = value_of(out, *column.initial, with.book);
            return out;
        }
        default: {
            auto out =
                like(column.type, column.not_null ? convert_required_day : convert_optional_day);
            // It stands for CURRENT_TIMESTAMP or a zero date, and then has no fraction.
            if (kind == timestamp && column.initial == epoch_literal)
                out.debezium_initial = value_of({.is = out.is, .schema = out.schema},
                                                "1970-01-01 00:00:00", with.book);
            return out;
        }
    }
}

}  // namespace weir::connectors::mysql
