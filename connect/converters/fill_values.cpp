#include "connect/converters/fill_values.hpp"

#include <algorithm>

#include "connect/data/column_types.hpp"

namespace weir::connect::converters {
namespace {

constexpr int before_bit = 1;
constexpr int after_bit = 2;
constexpr int unchanged_bit = 4;

// Gives the struct a copy of its fields that may be changed.
std::span<data::value> detach_fields(data::value& record, const data::schema* schema,
                                     data::arena& memory) {
    const auto fields = memory.take_array<data::value>(record.count);
    std::ranges::copy(data::items(record), fields.begin());
    record = data::make_struct(fields, schema);
    return fields;
}

}  // namespace

void fill_values::clear_row(data::value& row, int bits, derivation& last, data::arena& memory) {
    if (row.kind != WEIR_STRUCT || row.count != marks_.size()) return;
    if (last.original != row.schema) {
        auto parts = data::parts_of(*row.schema);
        for (std::size_t index = 0; index < marks_.size(); ++index) {
            const int mark = marks_[index] & bits;
            if (mark == 0) continue;
            auto column = data::parts_of(*parts.fields[index].schema);
            if ((mark & unchanged_bit) != 0) column = {.type = WEIR_STRING};
            column.optional = true;
            parts.fields[index].schema = schemas_.keep(column);
        }
        last = {row.schema, schemas_.keep(parts)};
    }
    const auto fields = detach_fields(row, last.derived, memory);
    for (std::size_t index = 0; index < marks_.size(); ++index) {
        const int mark = marks_[index] & bits;
        const auto* schema = last.derived->fields[index].schema;
        if (mark != 0) fields[index] = data::make_null(schema);
        if ((mark & unchanged_bit) != 0)
            fields[index] = data::make_text(WEIR_STRING, memory.copy(placeholder_), schema);
    }
}

void fill_values::clear(data::value& change, std::string_view types_header, data::arena& memory) {
    // The marks are the header's last item, and follow the placeholder.
    const auto marks_at = types_header.rfind(";f(");
    if (marks_at == types_header.npos) return;
    if (const auto marks = types_header.substr(types_header.rfind(')') + 1); marks_ != marks) {
        marks_ = marks;
        before_ = after_ = {};
    }
    const auto items = types_header.substr(0, marks_at);
    const auto size_end = items.find(')', items.rfind(";p("));
    placeholder_ = size_end == items.npos ? data::debezium_placeholder : items.substr(size_end + 1);
    const auto before = data::field_index(*change.schema, "before");
    const auto after = data::field_index(*change.schema, "after");
    if (!before || !after || change.schema->fields[*after].schema->type != WEIR_STRUCT)
        return clear_row(change, before_bit | after_bit | unchanged_bit, after_, memory);
    const auto fields = detach_fields(change, change.schema, memory);
    clear_row(fields[*before], before_bit, before_, memory);
    clear_row(fields[*after], after_bit | unchanged_bit, after_, memory);
    if (envelope_.original != change.schema) envelope_ = {change.schema, change.schema};
    for (const auto index : {*before, *after}) {
        const auto& row = fields[index];
        const auto* schema =
            row.kind == WEIR_STRUCT ? row.schema : change.schema->fields[index].schema;
        if (envelope_.derived->fields[index].schema == schema) continue;
        auto parts = data::parts_of(*envelope_.derived);
        parts.fields[index].schema = schema;
        envelope_.derived = schemas_.keep(parts);
    }
    change.schema = envelope_.derived;
}

}  // namespace weir::connect::converters
