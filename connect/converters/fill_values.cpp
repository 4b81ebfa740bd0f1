#include "connect/converters/fill_values.hpp"

#include <algorithm>

namespace weir::connect::converters {
namespace {

// Gives the struct a copy of its fields that may be changed.
std::span<data::value> detach_fields(data::value& record, const data::schema* schema,
                                     data::arena& memory) {
    const auto fields = memory.take_array<data::value>(record.count);
    std::ranges::copy(data::items(record), fields.begin());
    record = data::make_struct(fields, schema);
    return fields;
}

}  // namespace

void fill_values::derive_schema(const data::schema& change, std::optional<std::size_t> before) {
    auto row = data::parts_of(before ? *change.fields[*before].schema : change);
    for (std::size_t index = 0; index < marks_.size(); ++index) {
        if (marks_[index] != '1') continue;
        auto column = data::parts_of(*row.fields[index].schema);
        column.optional = true;
        row.fields[index].schema = schemas_.keep(column);
    }
    original_ = &change;
    derived_ = schemas_.keep(row);
    if (!before) return;
    auto envelope = data::parts_of(change);
    envelope.fields[*before].schema = derived_;
    derived_ = schemas_.keep(envelope);
}

void fill_values::clear(data::value& change, std::string_view types_header, data::arena& memory) {
    // The marks are the header's last item.
    if (!types_header.contains(";f(")) return;
    const auto marks = types_header.substr(types_header.rfind(')') + 1);
    auto before = data::field_index(*change.schema, "before");
    if (before && change.of.items[*before].kind != WEIR_STRUCT) before.reset();
    const auto& row = before ? *change.schema->fields[*before].schema : *change.schema;
    const auto count = before ? change.of.items[*before].count : change.count;
    if (marks.size() != count || row.field_count != count) return;
    if (original_ != change.schema || marks_ != marks) {
        marks_ = marks;
        derive_schema(*change.schema, before);
    }
    auto fields = detach_fields(change, derived_, memory);
    const auto* schema = before ? derived_->fields[*before].schema : derived_;
    if (before) fields = detach_fields(fields[*before], schema, memory);
    for (std::size_t index = 0; index < marks.size(); ++index) {
        if (marks[index] == '1') fields[index] = data::make_null(schema->fields[index].schema);
    }
}

}  // namespace weir::connect::converters
