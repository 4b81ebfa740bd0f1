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

encoding encoding_of(const schema& of) {
    for (const auto& [name, is] : logical_types) {
        if (name == view(of.name)) return is;
    }
    for (const auto& [kind, is] : plain_types) {
        if (kind == of.type) return is;
    }
    return encoding::untyped;
}

bool has_scale(encoding of) {
    return of == encoding::decimal || of == encoding::decimal_double;
}

std::optional<std::string_view> parameter_of(const schema& of, std::string_view key) {
    for (const auto& each : std::span(of.parameters, of.parameter_count)) {
        if (view(each.key) == key) return view(each.value);
    }
    return std::nullopt;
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

std::string names_checksum(const typed_columns& columns) {
    std::string names;
    for (const auto& each : columns)
        names += each.name + '\0';
    return fmt::format("{:08x}:", base::crc32c(base::as_bytes(names)));
}

column_type in_version_1(const column_type& of) {
    column_type out{.is = of.is, .scale = of.scale, .is_array = of.is_array};
    if (std::string_view("cCeaAxBYm").contains(static_cast<char>(of.is))) out.is = encoding::text;
    if (of.is == encoding::decimal_double) out.is = encoding::float64;
    if (of.is == encoding::decimal_number || of.is == encoding::json) return {};
    return out;
}

void append_sized_text(std::string_view text, std::string& out) {
    out.append("(").append(std::to_string(text.size())).append(")").append(text);
}

void append_type(const column_type& of, std::string& out) {
    if (of.is_array) out += '[';
    out += static_cast<char>(of.is);
    if (has_scale(of.is)) out += std::to_string(of.scale);
    if (of.is == encoding::label) append_sized_text(of.labels, out);
    if (of.differs != caveat::none) out += {'!', static_cast<char>(of.differs)};
}

// Each function consumes its part of the text, and returns false if the part is not there.
struct header_reader {
    std::string_view rest;

    bool skip(std::string_view text) {
        if (!rest.starts_with(text)) return false;
        rest.remove_prefix(text.size());
        return true;
    }
    template <class Letter>
    bool letter(Letter& into) {
        if (rest.empty()) return false;
        into = static_cast<Letter>(rest.front());
        rest.remove_prefix(1);
        return true;
    }
    template <class Number>
    bool number(Number& into) {
        const auto parsed = std::from_chars(rest.data(), rest.data() + rest.size(), into);
        rest.remove_prefix(static_cast<std::size_t>(parsed.ptr - rest.data()));
        return parsed.ec == std::errc();
    }
    bool sized_text(std::string& into) {
        std::size_t size = 0;
        if (!skip("(") || !number(size) || !skip(")") || size > rest.size()) return false;
        into = rest.substr(0, size);
        return skip(into);
    }
    bool type(column_type& into) {
        into.is_array = skip("[");
        if (!letter(into.is)) return false;
        if (has_scale(into.is) && !number(into.scale)) return false;
        if (into.is == encoding::label && !sized_text(into.labels)) return false;
        return !skip("!") || letter(into.differs);
    }
};

}  // namespace

row_types types_of(const schema& of) {
    const auto after = field_index(of, "after");
    const bool is_event = after && field_index(of, "op") && field_index(of, "source") &&
                          of.fields[*after].schema->type == WEIR_STRUCT;
    const auto& row = is_event ? *of.fields[*after].schema : of;
    row_types out;
    for (const auto& each : std::span(row.fields, row.field_count))
        out.columns.push_back({std::string(view(each.name)), column_type_of(*each.schema)});
    for (const auto& each : std::span(row.parameters, row.parameter_count)) {
        if (view(each.key) == omitted_hint) out.omitted.emplace_back(view(each.value));
    }
    out.placeholder = parameter_of(row, placeholder_hint).value_or("");
    out.is_exact = parameter_of(row, exact_hint).has_value();
    return out;
}

bool is_captured_table(const schema& of) {
    return view(of.name).ends_with(".Envelope") || view(of.name).ends_with(".Value");
}

std::vector<std::string> write_types_headers(const row_types& types) {
    auto first = names_checksum(types.columns);
    auto second = first;
    bool has_interval = false;
    for (const auto& each : types.columns) {
        append_type(in_version_1(each.type), first);
        append_type(each.type, second);
        has_interval = has_interval || each.type.is == encoding::interval;
    }
    for (const auto& each : types.omitted)
        append_sized_text(each, second.append(";o"));
    if (!types.placeholder.empty()) append_sized_text(types.placeholder, second.append(";p"));
    if (types.is_exact) second.append(";x(0)");
    const bool is_captured = types.role == record_role::captured;
    std::vector<std::string> out;
    if (is_captured) out.push_back("1:" + first);
    if (is_captured && first == second && !has_interval) return out;
    out.push_back(
        fmt::format("2:{}:{}", static_cast<char>(types.role), types.columns.empty() ? "" : second));
    return out;
}

std::optional<record_role> role_in(std::string_view header) {
    if (header.starts_with("1:")) return record_role::captured;
    if (header.size() < 4 || !header.starts_with("2:") || header[3] != ':') return std::nullopt;
    if (!std::string_view("srcud").contains(header[2])) return std::nullopt;
    return static_cast<record_role>(header[2]);
}

std::optional<row_types> read_types_header(std::string_view header, const value& row) {
    const auto role = role_in(header);
    if (!role) return std::nullopt;
    const bool is_first_version = header.starts_with('1');
    header_reader from{header.substr(is_first_version ? 2 : 4)};
    if (from.rest.empty()) return std::nullopt;
    row_types out{.columns = {}, .role = *role};
    const auto members = items(row);
    for (std::size_t index = 0; index < members.size(); index += 2)
        out.columns.push_back({std::string(text(members[index])), {}});
    if (!from.skip(names_checksum(out.columns))) return std::nullopt;
    for (std::size_t index = 0; index < out.columns.size(); ++index) {
        auto& type = out.columns[index].type;
        if (!from.type(type)) return std::nullopt;
        // Version 1 has one letter for both encodings of an interval.
        const bool is_string = members[index * 2 + 1].kind == WEIR_STRING;
        if (is_first_version && type.is == encoding::interval && !is_string)
            type.differs = caveat::interval_length;
    }
    while (from.skip(";")) {
        char key = 0;
        std::string item;
        if (!from.letter(key) || !from.sized_text(item)) return std::nullopt;
        if (key == 'o') out.omitted.push_back(item);
        if (key == 'p') out.placeholder = item;
        if (key == 'x') out.is_exact = true;
    }
    if (!from.rest.empty()) return std::nullopt;
    return out;
}

}  // namespace weir::connect::data
