#include "connect/files/record_fields.hpp"

#include <algorithm>

#include "base/json/escape.hpp"
#include "base/text/base64.hpp"
#include "base/time/time_text.hpp"
#include "connect/data/value.hpp"
#include "connect/files/value_text.hpp"

namespace weir::connect::files {
namespace {

constexpr std::string_view field_names[] = {"key", "value", "offset", "timestamp", "headers"};

void append_base64(std::string& out, const weir_value& bytes) {
    if (data::is_null(bytes)) return;
    const auto at = out.size();
    out.resize(at + base::base64_size(bytes.count));
    base::write_base64(data::text(bytes), &out[at]);
}

// As Java's Instant prints it.
void append_instant(std::string& out, std::int64_t timestamp_ms) {
    out += '"';
    base::append_iso_timestamp(out, timestamp_ms);
    if (out.ends_with(".000Z")) out.erase(out.size() - 5, 4);
    out += '"';
}

void append_json_headers(std::string& out, const weir_record& record) {
    out += '[';
    for (const auto& each : std::span(record.headers, record.header_count)) {
        out += &each == record.headers ? "{\"key\":" : ",{\"key\":";
        base::json::append_quoted(out, data::view(each.key));
        append_json(out += ",\"value\":", each.value);
        out += '}';
    }
    out += ']';
}

}  // namespace

std::string_view name_of(record_field field) {
    return field_names[static_cast<std::size_t>(field)];
}

std::optional<record_field> field_named(std::string_view name) {
    const auto* found = std::ranges::find(field_names, name);
    if (found == std::end(field_names)) return std::nullopt;
    return static_cast<record_field>(found - std::begin(field_names));
}

void append_json_fields(std::string& out, const weir_record& record,
                        std::span<const record_field> fields) {
    for (const auto& field : fields) {
        out.append(&field == fields.data() ? "{\"" : ",\"").append(name_of(field)).append("\":");
        if (field == record_field::key) append_json(out, record.key);
        if (field == record_field::value) append_json(out, record.value);
        if (field == record_field::offset) out += std::to_string(record.offset);
        if (field == record_field::headers) append_json_headers(out, record);
        if (field != record_field::timestamp) continue;
        if (record.timestamp_ms < 0)
            out += "null";
        else
            append_instant(out, record.timestamp_ms);
    }
    out += '}';
}

void append_plain_fields(std::string& out, const weir_record& record,
                         std::span<const record_field> fields, bool encodes_value) {
    for (const auto& field : fields) {
        if (&field != fields.data()) out += ',';
        if (field == record_field::key) append_base64(out, record.key);
        if (field == record_field::value && encodes_value) append_base64(out, record.value);
        if (field == record_field::value && !encodes_value) out += data::text(record.value);
        if (field == record_field::offset) out += std::to_string(record.offset);
        if (field == record_field::timestamp && record.timestamp_ms >= 0)
            out += std::to_string(record.timestamp_ms);
        if (field != record_field::headers) continue;
        for (const auto& each : std::span(record.headers, record.header_count)) {
            append_base64(out.append(base::to_base64(data::view(each.key))) += ':', each.value);
            out += ';';
        }
    }
}

}  // namespace weir::connect::files
