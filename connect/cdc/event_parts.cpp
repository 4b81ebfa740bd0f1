#include "connect/cdc/event_parts.hpp"

#include <algorithm>

#include "connect/data/row_form.hpp"

namespace weir::connect::cdc {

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
    const auto* source = data::find_field(data::row_form(record.value).event(), "source");
    const auto* found = source == nullptr ? nullptr : data::find_field(*source, name);
    const bool has_text =
        found != nullptr && (found->kind == WEIR_STRING || found->kind == WEIR_JSON);
    return has_text ? data::text(*found) : "";
}

}  // namespace weir::connect::cdc
