#include "transforms/streams/connect_row.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/text/avro_name.hpp"
#include "connect/data/decimal.hpp"
#include "connect/data/json_null.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::streams {
namespace {

struct connect_type {
    sql::type_id id;
    data::encoding written;
    weir_kind kind;
    std::string_view name = {};
};

connect_type connect_type_of(const data::column_type& column, sql::type_id id) {
    using data::encoding;
    using sql::type_id;
    static constexpr connect_type types[] = {
        {type_id::boolean, encoding::boolean, WEIR_BOOLEAN},
        {type_id::int2, encoding::int16, WEIR_INT16},
        {type_id::int4, encoding::int32, WEIR_INT32},
        {type_id::int8, encoding::int64, WEIR_INT64},
        {type_id::float4, encoding::float32, WEIR_FLOAT32},
        {type_id::float8, encoding::float64, WEIR_FLOAT64},
        {type_id::bytea, encoding::base64, WEIR_BYTES},
        {type_id::numeric, encoding::variable_decimal, WEIR_STRUCT,
         "io.debezium.data.VariableScaleDecimal"},
        {type_id::uuid, encoding::uuid, WEIR_STRING, "io.debezium.data.Uuid"},
        {type_id::jsonb, encoding::json_text, WEIR_STRING, "io.debezium.data.Json"},
        {type_id::dynamic, encoding::json_text, WEIR_STRING, "io.debezium.data.Json"},
        {type_id::date, encoding::date, WEIR_INT32, data::date_name},
        {type_id::time, encoding::time_us, WEIR_INT64, "io.debezium.time.MicroTime"},
        {type_id::timestamp, encoding::timestamp_us, WEIR_INT64, "io.debezium.time.MicroTimestamp"},
        {type_id::time, encoding::time_ms, WEIR_INT32, "io.debezium.time.Time"},
        {type_id::time, encoding::time_ns, WEIR_INT64, "io.debezium.time.NanoTime"},
        {type_id::timestamp, encoding::timestamp_ms, WEIR_INT64, "io.debezium.time.Timestamp"},
        {type_id::timestamp, encoding::timestamp_ns, WEIR_INT64, "io.debezium.time.NanoTimestamp"},
        {type_id::timestamptz, encoding::zoned_timestamp, WEIR_STRING,
         "io.debezium.time.ZonedTimestamp"},
    };
    // Avro's decimal has no negative scale.
    if (column.is == encoding::decimal && column.scale >= 0)
        return {id, encoding::decimal, WEIR_BYTES, data::decimal_name};
    const auto* found = std::ranges::find(types, column.is, &connect_type::written);
    if (found == std::end(types)) found = std::ranges::find(types, id, &connect_type::id);
    if (found == std::end(types)) return {id, column.is, WEIR_STRING};
    auto out = *found;
    if (column.is == encoding::time_ms && column.differs == data::caveat::avro_type)
        out.name = data::time_name;
    if (column.is == encoding::timestamp_ms && column.differs == data::caveat::instant)
        out.name = data::timestamp_name;
    return out;
}

const data::schema* item_schema(const connect_type& type, const data::column_type& column,
                                data::schema_store& store) {
    data::schema_parts parts{.type = type.kind, .optional = true, .name = type.name};
    if (!type.name.empty()) parts.version = 1;
    const auto mark = static_cast<char>(column.differs);
    if (is_avro_mark(column.differs))
        parts.parameters.push_back({data::text_of(data::caveat_hint), {&mark, 1}});
    const auto digits = std::to_string(column.scale);
    if (type.written == data::encoding::decimal)
        parts.parameters.push_back({data::text_of("scale"), data::text_of(digits)});
    if (type.kind == WEIR_STRUCT) {
        parts.fields.push_back({data::text_of("scale"), store.plain(WEIR_INT32)});
        parts.fields.push_back({data::text_of("value"), store.plain(WEIR_BYTES)});
    }
    return store.keep(parts);
}

// Here and below, `into` already has its schema.
bool set_decimal(sql::call_context& in, const sql::datum& number, int scale, data::value& into) {
    const auto* schema = into.schema;
    const bool is_fixed = schema->type == WEIR_BYTES;
    if (!sql::is_finite(number))
        return in.fail("an Avro decimal cannot be NaN or infinite; cast it to float8 or text");
    auto scaled = number;
    if (is_fixed && !sql::round_decimal(in, number, scale, scaled)) return false;
    const auto decimal = data::parse_decimal(sql::text_of_decimal(scaled, in.memory), in.memory);
    if (!decimal) return in.fail("the number has too many digits for Avro; cast it to text");
    into = data::make_decimal(data::text(*decimal), decimal->scale, schema);
    if (is_fixed) return true;
    const auto fields = in.memory.take_array<data::value>(2);
    fields[0] = data::make_integer(WEIR_INT32, decimal->scale, schema->fields[0].schema);
    fields[1] = data::make_text(WEIR_BYTES, data::text(*decimal), schema->fields[1].schema);
    into = data::make_struct(fields, schema);
    return true;
}

bool set_string(sql::call_context& in, sql::type type, const sql::datum& item, data::value& into) {
    std::string_view text;
    if (type.id == sql::type_id::timestamptz) {
        text = sql::text_of_timestamp(item.integer, {.separator = 'T', .zone = "Z"}, in.memory);
    } else if (type.id == sql::type_id::jsonb || type.is_dynamic()) {
        std::string document;
        sql::append_json(*item.json, document, sql::json_blanks::none);
        text = in.memory.copy(document);
    } else {
        json node;
        if (!sql::to_json(in, type, item, node)) return false;
        text = data::text(node);
    }
    into = data::make_string(text, into.schema);
    return true;
}

// SQL counts times in microseconds, and has its infinities at the ends of 64 bits.
bool set_unit(sql::call_context& in, data::encoding written, std::int64_t& count) {
    using enum data::encoding;
    if (written == date) count = std::clamp<std::int64_t>(count, INT32_MIN, INT32_MAX);
    if (sql::is_endless(count)) return true;
    if (written == time_ns || written == timestamp_ns)
        return !__builtin_mul_overflow(count, 1000, &count) || in.fail("timestamp out of range");
    if (written != time_ms && written != timestamp_ms) return true;
    if (count % 1000 != 0)
        return in.fail("the input declares milliseconds, but has more digits; add + interval '0'");
    count /= 1000;
    return true;
}

}  // namespace

connect_row::connect_row(const data::row_types& types, data::schema_parts parts,
                         data::schema_store& store)
    : placeholder_(types.placeholder) {
    auto written = types;
    written.is_exact = false;
    for (auto& [name, type] : written.columns) {
        const sql::column_decoder decoder(type);
        const auto target = connect_type_of(type, decoder.result().id);
        const auto* field = item_schema(target, type, store);
        columns_.push_back({decoder, target.written, data::value_kind(*field), type.scale});
        if (decoder.result().is_array)
            field = store.keep({.type = WEIR_ARRAY, .optional = true, .item = field});
        type.is = target.written;
        name = base::adjusted_name(name, base::name_adjustment::avro);
        std::ranges::replace(name, '.', '_');
        parts.fields.push_back({data::text_of(name), field});
    }
    parts.type = WEIR_STRUCT;
    schema_ = store.keep(parts);
    if (!written.columns.empty()) headers_ = data::write_types_headers(written);
}

bool connect_row::convert_item(sql::call_context& in, const column& how, const sql::datum& item,
                               data::value& into) {
    if (item.is_null) return true;
    switch (how.kind) {
        case WEIR_STRING:
            return set_string(in, how.decoder.result().element(), item, into);
        case WEIR_DECIMAL:
        case WEIR_STRUCT:
            return set_decimal(in, item, how.scale, into);
        case WEIR_BYTES:
            into = data::make_text(WEIR_BYTES, item.text(), into.schema);
            return true;
        case WEIR_FLOAT32:
        case WEIR_FLOAT64:
            into = data::make_real(how.kind, item.real, into.schema);
            return true;
        default:
            into = data::make_integer(how.kind, item.integer, into.schema);
            return set_unit(in, how.written, into.of.integer);
    }
}

bool connect_row::convert_cell(sql::call_context& in, const column& how, const json& cell,
                               data::value& into) const {
    if (data::is_sql_null(cell)) return true;
    const bool is_array = how.decoder.result().is_array;
    // The placeholder of an unchanged TOAST value is not a value of the column's type.
    const bool is_unchanged = (how.kind == WEIR_STRING || how.kind == WEIR_BYTES) &&
                              how.written != data::encoding::text && placeholder_.matches(cell);
    sql::datum value;
    if (!is_unchanged && !how.decoder.decode(in, cell, value)) return false;
    const auto items = is_array && !is_unchanged ? value.array() : std::span(&value, 1);
    const auto out =
        is_array ? in.memory.take_array<data::value>(items.size()) : std::span(&into, 1);
    const auto* schema = is_array ? into.schema->item : into.schema;
    if (is_array) into = data::make_array(out, into.schema);
    for (std::size_t index = 0; index < items.size(); ++index) {
        out[index] = is_unchanged ? data::make_text(how.kind, placeholder_.text(), schema)
                                  : data::make_null(schema);
        if (!convert_item(in, how, items[index], out[index])) return false;
    }
    return true;
}

result<data::value> connect_row::convert(const json& row, data::arena& memory) const {
    if (row.count != columns_.size())
        return refuse(-1, "the row does not have the columns of its Avro schema");
    const auto fields = memory.take_array<data::value>(columns_.size());
    sql::call_context in{.memory = memory};
    for (std::size_t index = 0; index < fields.size(); ++index) {
        const auto* pair = row.of.items + index * 2;
        fields[index] = data::make_null(schema_->fields[index].schema);
        if (!convert_cell(in, columns_[index], pair[1], fields[index]))
            return refuse(-1, fmt::format("column \"{}\": {}", data::text(pair[0]), in.error));
    }
    return data::make_struct(fields, schema_);
}

}  // namespace weir::transforms::streams
