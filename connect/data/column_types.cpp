#include "connect/data/column_types.hpp"

#include <charconv>

#include "connect/data/schema.hpp"
#include "connect/data/schema_parameter.hpp"

namespace weir::connect::data {
namespace {

constexpr std::pair<std::string_view, encoding> logical_types[] = {
    {decimal_name, encoding::decimal},
    {date_name, encoding::date},
    {time_name, encoding::time_ms},
    {timestamp_name, encoding::timestamp_ms},
    {"io.debezium.data.VariableScaleDecimal", encoding::variable_decimal},
    {"io.debezium.data.Enum", encoding::label},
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

constexpr std::pair<std::string_view, caveat> logical_caveats[] = {
    {"io.debezium.time.MicroDuration", caveat::interval_length},
    {"io.debezium.time.ZonedTime", caveat::other_type},
    {"io.debezium.data.Bits", caveat::other_type},
    {"io.debezium.data.Ltree", caveat::other_type},
    {"io.debezium.data.Tsvector", caveat::other_type},
    {"io.debezium.data.Xml", caveat::other_type},
};

// Every record repeats the labels of its enums.
constexpr std::size_t labels_bytes_max = 512;

const schema* nested_schema(const schema* declared, const typed_column& column) {
    if (declared == nullptr || column.type.is != encoding::untyped) return nullptr;
    const auto& row = row_of(*declared);
    const auto index = field_index(row, column.name);
    const auto* found = index ? row.fields[*index].schema : nullptr;
    return found != nullptr && column_type_of(*found) == column.type ? found : nullptr;
}

}  // namespace

std::string details_of(const schema& of) {
    const auto& element = of.type == WEIR_ARRAY && of.item != nullptr ? *of.item : of;
    if (const auto hint = parameter_of(element, details_hint)) return std::string(*hint);
    if (element.type == WEIR_ARRAY) return element_details(element);
    const auto precision = parameter_of(element, "connect.decimal.precision");
    const auto scale = parameter_of(element, "scale");
    return precision && scale ? std::string(*precision).append(",").append(*scale) : "";
}

std::string element_details(const schema& array) {
    const auto* element = &array;
    while (element->type == WEIR_ARRAY && element->item != nullptr)
        element = element->item;
    if (element->type == WEIR_ARRAY) return {};
    const auto type = column_type_of(*element);
    return std::string("[") + static_cast<char>(type.is) + std::to_string(type.scale) + '/' +
           details_of(*element);
}

std::string_view details_in(const row_types& types, std::string_view column) {
    for (const std::string_view each : types.details) {
        if (each.substr(0, each.rfind('\n')) == column) return each.substr(column.size() + 1);
    }
    return {};
}

column_type column_type_of(const schema& of) {
    const bool is_array = of.type == WEIR_ARRAY && of.item != nullptr;
    const auto& element = is_array ? *of.item : of;
    column_type out{.is = encoding_of(element)};
    out.is_array = is_array && out.is != encoding::untyped;
    if (element.type == WEIR_ARRAY) out.differs = caveat::other_type;
    for (const auto& [name, differs] : logical_caveats) {
        if (name == view(element.name)) out.differs = differs;
    }
    auto scale = parameter_of(element, "scale").value_or("");
    // A truncated text is no longer a value of its type.
    const auto hint = parameter_of(element, encoding_hint).value_or("");
    if (!hint.empty() && !parameter_of(of, "truncateLength")) {
        out.is = static_cast<encoding>(hint.front());
        scale = hint.substr(1);
    }
    out.is_array |= parameter_of(of, array_hint).has_value();
    if (has_scale(out.is)) std::from_chars(scale.data(), scale.data() + scale.size(), out.scale);
    if (const auto letter = parameter_of(element, caveat_hint); letter && !letter->empty())
        out.differs = static_cast<caveat>(letter->front());
    if (out.is != encoding::label) return out;
    const auto labels = parameter_of(element, "allowed").value_or("");
    if (!labels.empty() && labels.size() <= labels_bytes_max) {
        out.labels = labels;
        return out;
    }
    return {.is = encoding::text, .is_array = out.is_array, .differs = caveat::order};
}

encoding encoding_of(const schema& of) {
    for (const auto& [name, is] : logical_types) {
        if (name == view(of.name)) return is;
    }
    for (const auto& [kind, is] : plain_types) {
        if (kind == of.type) return is;
    }
    return encoding::untyped;
}

const schema& row_of(const schema& of) {
    const auto after = field_index(of, "after");
    const auto source = field_index(of, "source");
    const bool is_event = after && field_index(of, "op") && source &&
                          of.fields[*source].schema->type != WEIR_STRING &&
                          of.fields[*after].schema->type == WEIR_STRUCT;
    return is_event ? *of.fields[*after].schema : of;
}

row_types types_of(const schema& of) {
    const auto& row = row_of(of);
    const bool is_event = &row != &of;
    row_types out;
    for (const auto& each : std::span(row.fields, row.field_count)) {
        out.columns.push_back({std::string(view(each.name)), column_type_of(*each.schema)});
        if (const auto digits = details_of(*each.schema); !digits.empty())
            out.details.push_back(out.columns.back().name + '\n' + digits);
    }
    for (const auto& each : std::span(row.parameters, row.parameter_count)) {
        if (view(each.key) == omitted_hint) out.omitted.emplace_back(view(each.value));
        if (view(each.key) == renamed_hint) out.renamed.emplace_back(view(each.value));
        if (view(each.key) == alias_hint) out.aliases.emplace_back(view(each.value));
        if (view(each.key) == initial_hint) out.initials.emplace_back(view(each.value));
        // A column's default says nothing about the rows that are older than the column.
        if (view(each.key) == default_hint && !is_event && !is_captured_table(row))
            out.defaults.emplace_back(view(each.value));
    }
    out.placeholder = parameter_of(row, placeholder_hint).value_or("");
    out.filled = parameter_of(of, filled_hint).value_or("");
    out.is_exact = parameter_of(row, exact_hint).has_value();
    return out;
}

const schema* schema_of(const row_types& types, schema_store& store, const schema* declared) {
    schema_parts row{.type = WEIR_STRUCT};
    for (const auto& each : types.columns) {
        const auto& [name, type] = each;
        if (const auto* nested = nested_schema(declared, each)) {
            row.fields.push_back({text_of(name), store.keep_all(*nested)});
            continue;
        }
        const auto hint = static_cast<char>(type.is) + std::to_string(type.scale);
        const auto letter = static_cast<char>(type.differs);
        schema_parts column{.optional = true};
        column.parameters = {{text_of(encoding_hint), text_of(hint)},
                             {text_of(caveat_hint), {&letter, letter == 0 ? 0U : 1U}},
                             {text_of("allowed"), text_of(type.labels)}};
        if (const auto digits = details_in(types, name); !digits.empty())
            column.parameters.push_back({text_of(details_hint), text_of(digits)});
        const auto* kept = store.keep(column);
        if (type.is_array) kept = store.keep({.type = WEIR_ARRAY, .optional = true, .item = kept});
        row.fields.push_back({text_of(name), kept});
    }
    for (const auto& each : types.omitted)
        row.parameters.push_back({text_of(omitted_hint), text_of(each)});
    for (const auto& each : types.renamed)
        row.parameters.push_back({text_of(renamed_hint), text_of(each)});
    for (const auto& each : types.aliases)
        row.parameters.push_back({text_of(alias_hint), text_of(each)});
    for (const auto& each : types.defaults)
        row.parameters.push_back({text_of(default_hint), text_of(each)});
    for (const auto& each : types.initials)
        row.parameters.push_back({text_of(initial_hint), text_of(each)});
    row.parameters.push_back({text_of(placeholder_hint), text_of(types.placeholder)});
    if (types.is_exact) row.parameters.push_back({text_of(exact_hint), {}});
    return store.keep(row);
}

bool is_captured_table(const schema& of) {
    return view(of.name).ends_with(".Envelope") || view(of.name).ends_with(".Value");
}

std::optional<record_role> role_in(std::string_view header) {
    if (header.size() < 2 || header[1] != ':') return std::nullopt;
    if (header[0] == '1') return record_role::captured;
    if (header.size() < 4 || header[0] != '2' || header[3] != ':') return std::nullopt;
    const char role = header[2];
    if (role != 's' && role != 'r' && role != 'c' && role != 'u' && role != 'd')
        return std::nullopt;
    return static_cast<record_role>(role);
}

}  // namespace weir::connect::data
