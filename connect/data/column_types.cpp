#include "connect/data/column_types.hpp"

#include <fmt/format.h>

#include <charconv>

#include "base/crc32c.hpp"
#include "connect/data/schema.hpp"

namespace weir::connect::data {
namespace {

constexpr std::pair<std::string_view, encoding> logical_types[] = {
    {decimal_name, encoding::decimal},
    {date_name, encoding::date},
    {time_name, encoding::time_ms},
    {timestamp_name, encoding::timestamp_ms},
    {"io.debezium.data.VariableScaleDecimal", encoding::variable_decimal},
    {"io.debezium.data.Json", encoding::json_text},
    {"io.debezium.data.Uuid", encoding::uuid},
    {"io.debezium.time.Date", encoding::date},
    {"io.debezium.time.IsoDate", encoding::date},
    {"io.debezium.time.Time", encoding::time_ms},
    {"io.debezium.time.MicroTime", encoding::time_us},
    {"io.debezium.time.IsoTime", encoding::time_us},
    {"io.debezium.time.NanoTime", encoding::time_ns},
    {"io.debezium.time.Timestamp", encoding::timestamp_ms},
    {"io.debezium.time.MicroTimestamp", encoding::timestamp_us},
    {"io.debezium.time.IsoTimestamp", encoding::timestamp_us},
    {"io.debezium.time.NanoTimestamp", encoding::timestamp_ns},
    {"io.debezium.time.ZonedTimestamp", encoding::zoned_timestamp},
    {"io.debezium.time.MicroDuration", encoding::interval},
    {"io.debezium.time.Interval", encoding::interval},
};

constexpr std::pair<weir_kind, encoding> plain_types[] = {
    {WEIR_BOOLEAN, encoding::boolean}, {WEIR_INT8, encoding::int16},
    {WEIR_INT16, encoding::int16},     {WEIR_INT32, encoding::int32},
    {WEIR_INT64, encoding::int64},     {WEIR_FLOAT32, encoding::float32},
    {WEIR_FLOAT64, encoding::float64}, {WEIR_STRING, encoding::text},
    {WEIR_BYTES, encoding::base64},
};

encoding encoding_of(const schema& of) {
    for (const auto& [name, is] : logical_types) {
        if (name == view(of.name)) return is;
    }
    for (const auto& [kind, is] : plain_types) {
        if (kind == of.type) return is;
    }
    return encoding::untyped;
}

column_type column_type_of(const schema& of) {
    const bool is_array = of.type == WEIR_ARRAY && of.item != nullptr;
    const auto& element = is_array ? *of.item : of;
    column_type out{.is = encoding_of(element)};
    out.is_array = is_array && out.is != encoding::untyped;
    if (out.is != encoding::decimal) return out;
    for (const auto& each : std::span(element.parameters, element.parameter_count)) {
        if (view(each.key) != "scale") continue;
        std::from_chars(each.value.data, each.value.data + each.value.size, out.scale);
    }
    return out;
}

// The version and the checksum of the names.
std::string header_prefix(const typed_columns& columns) {
    std::string names;
    for (const auto& each : columns)
        names += each.name + '\0';
    return fmt::format("1:{:08x}:", base::crc32c(base::as_bytes(names)));
}

}  // namespace

typed_columns columns_of(const schema& of) {
    const auto after = field_index(of, "after");
    const bool is_event = after && field_index(of, "op") && field_index(of, "source") &&
                          of.fields[*after].schema->type == WEIR_STRUCT;
    const auto& row = is_event ? *of.fields[*after].schema : of;
    typed_columns out;
    for (const auto& each : std::span(row.fields, row.field_count))
        out.push_back({std::string(view(each.name)), column_type_of(*each.schema)});
    return out;
}

bool is_captured_table(const schema& of) {
    return view(of.name).ends_with(".Envelope") || view(of.name).ends_with(".Value");
}

std::string write_types_header(const typed_columns& columns) {
    auto out = header_prefix(columns);
    for (const auto& [name, type] : columns) {
        if (type.is_array) out += '[';
        out += static_cast<char>(type.is);
        if (type.is == encoding::decimal) out += std::to_string(type.scale);
    }
    return out;
}

std::optional<typed_columns> read_types_header(std::string_view header, const value& row) {
    typed_columns out;
    const auto members = items(row);
    for (std::size_t index = 0; index < members.size(); index += 2)
        out.push_back({std::string(text(members[index])), {}});
    const auto prefix = header_prefix(out);
    if (!header.starts_with(prefix)) return std::nullopt;
    const auto* at = header.data() + prefix.size();
    const auto* end = header.data() + header.size();
    for (auto& [name, type] : out) {
        type.is_array = at != end && *at == '[';
        if (type.is_array) ++at;
        if (at == end) return std::nullopt;
        type.is = static_cast<encoding>(*at++);
        if (type.is != encoding::decimal) continue;
        const auto parsed = std::from_chars(at, end, type.scale);
        if (parsed.ec != std::errc()) return std::nullopt;
        at = parsed.ptr;
    }
    if (at != end) return std::nullopt;
    return out;
}

}  // namespace weir::connect::data
