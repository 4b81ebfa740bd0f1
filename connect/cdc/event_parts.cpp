#include "connect/cdc/event_parts.hpp"

#include <algorithm>

#include "connect/data/reload_headers.hpp"
#include "connect/data/row_form.hpp"

namespace weir::connect::cdc {
namespace {

const weir_value* find_in_source(const weir_record& record, std::string_view name) {
    const auto* source = data::find_field(data::row_form(record.value).event(), "source");
    return source == nullptr ? nullptr : data::find_field(*source, name);
}

}  // namespace

bool has_header(const weir_record& record, std::string_view name) {
    return std::ranges::any_of(
        std::span(record.headers, record.header_count),
        [&](const weir_header& each) { return data::view(each.key) == name; });
}

std::string_view header_text(const weir_record& record, std::string_view name) {
    for (const auto& each : std::span(record.headers, record.header_count)) {
        const bool is_text = each.value.kind == WEIR_STRING || each.value.kind == WEIR_BYTES;
        if (is_text && data::view(each.key) == name) return data::text(each.value);
    }
    return {};
}

std::string_view source_member(const weir_record& record, std::string_view name) {
    const auto* found = find_in_source(record, name);
    const bool has_text =
        found != nullptr && (found->kind == WEIR_STRING || found->kind == WEIR_JSON);
    return has_text ? data::text(*found) : "";
}

bool is_from_mysql(const weir_record& record) {
    const auto connector = source_member(record, "connector");
    return connector == "mysql" || connector == "mariadb";
}

std::string change_position(const weir_record& record) {
    std::string out;
    for (const auto* name : {"lsn", "file", "pos", "row"}) {
        const auto* found = find_in_source(record, name);
        if (found != nullptr && (found->kind == WEIR_INT32 || found->kind == WEIR_INT64))
            out += std::to_string(found->of.integer);
        out.append(source_member(record, name)).append(" ");
    }
    return out;
}

bool may_repeat_key(const weir_record& record) {
    if (data::row_form(record.key).is_absent() || data::row_form(record.value).op() != 'r')
        return false;
    return has_header(record, data::repeated_load_header) ||
           (source_member(record, "snapshot") == "incremental" && is_from_mysql(record));
}

}  // namespace weir::connect::cdc
