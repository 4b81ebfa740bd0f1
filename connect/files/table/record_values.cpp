#include "connect/files/table/record_values.hpp"
#include "base/text/utf8.hpp"

#include "base/json/escape.hpp"
#include "base/text/ascii.hpp"
#include "base/text/equal.hpp"
#include "connect/data/row_form.hpp"
#include "connect/files/value_text.hpp"

namespace weir::connect::files {
namespace {

bool read_key(std::string_view key, std::vector<json_field>& into) {
    if (!read_json_object(key, into)) return false;
    const bool has_schema =
        into.size() == 2 && into[0].name == "schema" && into[1].name == "payload";
    return !has_schema || read_json_object(into[1].value, into);
}

bool is_nested(const json_field& of) {
    return of.value.starts_with('{') || of.value.starts_with('[');
}

}  // namespace

using origin = column_origin;

weir_value record_value(const weir_record& record, const weir_value& key, column_origin from,
                        const column& to, data::arena& memory) {
    const data::row_form form(record.value);
    switch (from) {
        case origin::topic:
            return data::make_string(data::view(record.topic));
        case origin::partition:
            return data::make_integer(WEIR_INT64, record.partition);
        case origin::offset:
            return data::make_integer(WEIR_INT64, record.offset);
        case origin::timestamp:
            return record.timestamp_ms < 0 ? data::make_null()
                                           : data::make_integer(WEIR_INT64, record.timestamp_ms);
        case origin::operation: {
            const char letter = form.is_absent() ? 'd' : form.op();
            return letter == 0 ? data::make_null() : data::make_string(memory.copy({&letter, 1}));
        }
        default:
            break;
    }
    auto bytes = from == origin::key ? key : form.bytes();
    if (data::is_null(bytes) || to.kind == column_kind::binary) return bytes;
    const auto text = data::text(bytes);
    if (from == origin::value && !form.is_text() &&
        (text.starts_with('\0') || !base::trim(text).ends_with('}')))
        return form.is_event() ? form.event() : form.row();  // Avro
    // A number or a time is read from the text.
    if (to.kind != column_kind::string && to.kind != column_kind::json) bytes.kind = WEIR_STRING;
    return bytes;
}

value_source record_source(column_origin from, const column& to, const value_source& row) {
    if (from == origin::timestamp && !is_number(to)) return {.is = data::encoding::timestamp_ms};
    if (from != origin::value) return {};
    // The value is a row, or a change event of such rows.
    auto out = row;
    for (const auto* name : {"before", "after"})
        out.children.emplace_back(row).name = name;
    return out;
}

bool has_key_columns(std::string_view key, const table_layout& layout, bool allows_nested) {
    std::vector<json_field> fields;
    return read_key(key, fields) && std::ranges::all_of(fields, [&](const json_field& each) {
               return (allows_nested || !is_nested(each)) &&
                      std::ranges::count(layout.columns, each.name, &column::name) > 0;
           });
}

weir_value unrepaired_row(const weir_value& value, data::arena& memory) {
    const data::row_form form(value);
    if (!form.is_text() || form.is_absent() || base::is_utf8(data::text(form.bytes())))
        return form.row();
    const auto member = memory.take_array<weir_value>(2);
    member[0] = data::make_string("message");
    member[1] = form.bytes();
    return data::make_map(member);
}

weir_value key_object(std::string_view key, data::arena& memory) {
    std::vector<json_field> fields;
    if (!read_key(key, fields)) return data::make_null();
    std::erase_if(fields,
                  [](const json_field& each) { return is_nested(each) || each.value == "null"; });
    const auto pairs = memory.take_array<weir_value>(2 * fields.size());
    for (std::size_t index = 0; index < fields.size(); ++index) {
        const auto json = fields[index].value;
        std::string text;
        append_json_text(text, json);
        const bool is_number = json.starts_with('-') || base::is_digit(json.front());
        pairs[2 * index] = data::make_string(memory.copy(fields[index].name));
        pairs[2 * index + 1] =
            data::make_text(is_number ? WEIR_JSON : WEIR_STRING, memory.copy(text));
    }
    return data::make_map(pairs);
}

const weir_value* find_member(const weir_value& row, std::string_view name, std::size_t& hint) {
    const auto is_at = [&](std::size_t at) {
        return base::equal_names(data::text(row.of.items[2 * at]), name);
    };
    if (hint < row.count && is_at(hint)) return &row.of.items[2 * hint + 1];
    for (std::size_t at = row.count; at-- > 0;) {
        if (is_at(at)) return &row.of.items[2 * (hint = at) + 1];
    }
    return nullptr;
}

std::vector<std::string_view> omitted_columns(const weir_schema* row) {
    std::vector<std::string_view> out;
    for (std::uint32_t index = 0; row != nullptr && index < row->parameter_count; ++index) {
        const auto& each = row->parameters[index];
        if (data::view(each.key) == data::omitted_hint) out.push_back(data::view(each.value));
    }
    return out;
}

std::string unlimited_numeric_warning(std::string_view column) {
    return "column " + base::json::quoted(column) +
           " is a numeric without a precision of up to 38 digits, and is written as a string; to "
           "change that, set numeric to \"double\" or \"decimal(P,S)\"";
}

std::string unfit_warning(const std::string& subject, value_fit fit, const weir_record& first) {
    return "a value for " + subject + ", so " +
           (fit == value_fit::absent ? "null" : "the nearest value") + " is written, first at " +
           std::string(data::view(first.topic)) + "-" + std::to_string(first.partition) + "@" +
           std::to_string(first.offset) + "; unfit = \"reject\" makes such records bad";
}

}  // namespace weir::connect::files
