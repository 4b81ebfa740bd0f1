#include "connect/converters/row_converter.hpp"

#include <algorithm>
#include <ranges>

#include "connect/converters/event_copies.hpp"
#include "connect/data/number_text.hpp"
#include "connect/data/row_form.hpp"

namespace weir::connect::converters {
namespace {

constexpr std::size_t row_schemas_max = 1024;

// Whether `after` is the number or array `before` after a round trip through doubles.
bool is_same_as_double(const data::value& before, const data::value& after) {
    if (before.kind != after.kind) return false;
    if (after.kind == WEIR_ARRAY)
        return std::ranges::equal(data::items(before), data::items(after), is_same_as_double);
    if (data::equal(before, after)) return true;
    return after.kind == WEIR_JSON && data::text(after).contains('.') &&
           data::parse_double(data::text(before)) == data::parse_double(data::text(after));
}

// The renames that have happened to a row; a step may have skipped it because of its predicate.
field_renames applied_renames(const field_renames& renames, const data::value& row) {
    auto out = renames;
    std::erase_if(out, [&](const auto& each) {
        const auto& former = each.second;
        return data::find_field(row, former) != nullptr && !renames.contains(former);
    });
    return out;
}

// The column that the field `name` is after the transforms; null if they have added it.
const data::typed_column* origin_of(std::string_view name, const data::typed_columns& columns,
                                    const field_renames& renames) {
    const auto find = [&](std::string_view wanted) {
        const auto found = std::ranges::find(columns, wanted, &data::typed_column::name);
        return found == columns.end() ? nullptr : &*found;
    };
    const auto renamed = renames.find(name);
    const auto* former = renamed == renames.end() ? nullptr : find(renamed->second);
    return former != nullptr ? former : find(name);
}

// Transforms read JSON's fractions as doubles, and a jsonb null as NULL. The decimals and nulls
// that they left alone get their original values back.
const data::value* with_original_values(const decoded_record& original, const data::value& row,
                                        const field_renames& renames, data::arena& memory) {
    const auto members = memory.take_array<data::value>(data::items(row).size());
    std::ranges::copy(data::items(row), members.begin());
    for (std::size_t index = 0; index < members.size(); index += 2) {
        auto& after = members[index + 1];
        if (after.kind != WEIR_JSON && after.kind != WEIR_ARRAY && !data::is_null(after)) continue;
        const auto* column =
            origin_of(data::text(members[index]), original.schema->columns, renames);
        if (column == nullptr) continue;
        const auto is = column->type.is;
        if (data::is_null(after)
                ? is != data::encoding::json
                : is != data::encoding::decimal && is != data::encoding::decimal_number)
            continue;
        const auto* before = data::find_field(*original.row, column->name);
        if (before != nullptr && is_same_as_double(*before, after)) after = *before;
    }
    return kept_json(data::make_map(members), memory);
}

// A row that lacks a renamed TOAST value must not erase it in the target.
void rename_omitted(data::row_types& types, const field_renames& renames) {
    const auto before = types.omitted;
    for (const auto& [name, former] : renames) {
        if (std::ranges::count(before, former) > 0) types.omitted.push_back(name);
    }
    std::erase_if(types.omitted, [&](const std::string& name) {
        return std::ranges::count(types.columns, name, &data::typed_column::name) > 0;
    });
}

// A lake lists the omitted columns in each row, where their former names would mislead.
void drop_former_omitted(data::row_types& types, const field_renames& renames) {
    std::erase_if(types.omitted, [&](const std::string& name) {
        return !renames.contains(name) &&
               std::ranges::count(renames | std::views::values, name) > 0;
    });
}

void rename_details(data::row_types& types, const field_renames& renames) {
    if (renames.empty() || types.details.empty()) return;
    std::vector<std::string> renamed;
    for (const auto& each : types.columns) {
        const auto former = renames.find(each.name);
        const auto digits = details_in(types, former == renames.end() ? each.name : former->second);
        if (!digits.empty()) renamed.push_back(each.name + '\n' + std::string(digits));
    }
    types.details = std::move(renamed);
}

// A member keeps its type if its value is the same. Transforms may write a float differently.
data::row_types surviving_types(const decoded_record& original, const data::value& row,
                                const field_renames& renames, bool has_event_copies) {
    data::row_types out = *original.schema;
    out.columns.clear();
    const auto members = data::items(row);
    for (std::size_t index = 0; index < members.size(); index += 2) {
        auto& column = out.columns.emplace_back(std::string(data::text(members[index])));
        const auto* known = origin_of(column.name, original.schema->columns, renames);
        const auto* before = known ? data::find_field(*original.row, known->name) : nullptr;
        const auto& after = members[index + 1];
        if (known == nullptr && has_event_copies)
            column.type.is = envelope_encoding(column.name, after);
        if (before == nullptr) continue;
        const auto* old = has_event_copies && original.before != nullptr
                              ? data::find_field(*original.before, known->name)
                              : nullptr;
        if (old != nullptr && data::equal(*old, after)) before = old;
        const bool is_plain =
            std::string_view("bhilfgsDM").contains(static_cast<char>(known->type.is));
        if (data::equal(*before, after) || (is_plain && before->kind == after.kind))
            column.type = known->type;
        if (known->name != column.name) out.renamed.push_back(column.name);
    }
    if (!out.omitted.empty()) rename_omitted(out, renames);
    if (has_event_copies) drop_former_omitted(out, renames);
    rename_details(out, renames);
    return out;
}

// The types header says more than a Connect schema. It still applies to the columns whose schema
// the transforms have not changed. `plain` has the types of `declared` by the schema alone.
[[gnu::cold]] schema_pointer refined_types(const data::typed_columns& transformed,
                                           const row_schema& declared, const schema_pointer& plain,
                                           const field_renames& renames) {
    auto out = std::make_shared<row_schema>(declared);
    out->columns = transformed;
    rename_omitted(*out, renames);
    rename_details(*out, renames);
    if (plain->columns.size() != declared.columns.size()) return out;
    for (auto& each : out->columns) {
        const auto* known = origin_of(each.name, plain->columns, renames);
        if (known != nullptr && known->type == each.type)
            each.type =
                declared.columns[static_cast<std::size_t>(known - plain->columns.data())].type;
    }
    return out;
}

// Connect's Timestamp is an instant, except where Debezium uses it for a column without a zone.
[[gnu::cold]] data::row_types with_instants(const row_schema& of) {
    data::row_types out = of;
    if (of.declared == nullptr) return out;
    for (auto& [name, type] : out.columns) {
        const auto index = data::field_index(*of.declared, name);
        if (index && data::view(of.declared->fields[*index].schema->name) == data::timestamp_name)
            type.differs = data::caveat::instant;
    }
    return out;
}

}  // namespace

row_converter::row_converter(data::stream_input input) {
    decoder_.set_input(input);
    constexpr weir_kind kinds[] = {WEIR_STRING, WEIR_MAP,     WEIR_MAP,     WEIR_MAP,
                                   WEIR_BYTES,  WEIR_BOOLEAN, WEIR_BOOLEAN, WEIR_BOOLEAN};
    data::schema_parts form{.type = WEIR_STRUCT};
    for (const auto name : data::row_form::field_names)
        form.fields.push_back({data::text_of(name), store_.plain(kinds[form.fields.size()], true)});
    form_schema_ = store_.keep(form);
}

data::value row_converter::convert(const data::topic_record& record, data::arena& memory) {
    return form_of(decoder_.decode(record, memory), memory);
}

data::value row_converter::convert(const data::topic_record& record,
                                   std::optional<std::string_view> transformed,
                                   data::arena& memory) {
    const auto original = decoder_.decode(record, memory);
    auto changed = record;
    changed.value = transformed;
    auto decoded = decoder_.decode(changed, memory);
    const bool has_own_schema = decoded.schema && !decoded.schema->text.empty();
    if (has_own_schema || !original.schema || original.row == nullptr || decoded.row == nullptr)
        return form_of(decoded, memory);
    auto renames = applied_renames(renames_, *decoded.row);
    const bool has_event_copies = is_for_lake_ && original.event != nullptr;
    if (has_event_copies) add_column_copies(*original.schema, *decoded.row, renames);
    decoded.row = with_original_values(original, *decoded.row, renames, memory);
    auto types = *original.schema;
    types.declared = nullptr;  // a step may have changed a nested value
    static_cast<data::row_types&>(types) =
        surviving_types(original, *decoded.row, renames, has_event_copies);
    if (!transformed_schema_ || static_cast<const data::row_types&>(types) != *transformed_schema_)
        transformed_schema_ = std::make_shared<row_schema>(std::move(types));
    original_types_.reset();
    decoded.schema = transformed_schema_;
    return form_of(decoded, memory);
}

data::value row_converter::convert(const data::topic_record& record, typed_row typed,
                                   data::arena& memory) {
    const auto original = decoder_.decode(record, typed.original, memory);
    if (&typed.transformed == &typed.original) return form_of(original, memory);
    auto decoded = decoder_.decode(record, typed.transformed, memory);
    // The stored bytes still have what a step has masked.
    auto changed = record;
    if (!data::equal(typed.original, typed.transformed)) {
        changed.value = decoded.value_text(memory);
        decoded.record = &changed;
    }
    if (decoded.row == nullptr) return form_of(decoded, memory);
    decoded.schema = decoder_.types_of(*typed.transformed.schema);
    if (!original.has_types_header) return form_of(decoded, memory);
    if (original_types_ != original.schema || struct_types_ != decoded.schema) {
        original_types_ = original.schema;
        struct_types_ = decoded.schema;
        transformed_schema_ = refined_types(struct_types_->columns, *original_types_,
                                            decoder_.types_of(*typed.original.schema),
                                            applied_renames(renames_, *decoded.row));
    }
    decoded.schema = transformed_schema_;
    return form_of(decoded, memory);
}

data::value row_converter::form_of(const decoded_record& decoded, data::arena& memory) {
    const auto or_null = [](const data::value* each) {
        return each == nullptr ? data::make_null() : *each;
    };
    const auto& bytes = decoded.record->value;
    const auto fields = memory.take_array<data::value>(std::size(data::row_form::field_names));
    fields[0] = data::make_string(decoded.change);
    fields[1] = or_null(decoded.row);
    fields[2] = or_null(decoded.before);
    fields[3] = or_null(decoded.event);
    fields[4] = bytes ? data::make_text(WEIR_BYTES, *bytes) : data::make_null();
    fields[5] = data::make_integer(WEIR_BOOLEAN, decoded.not_json.empty() ? 0 : 1);
    fields[6] = data::make_integer(WEIR_BOOLEAN, decoded.is_of_view ? 1 : 0);
    fields[7] = data::make_integer(WEIR_BOOLEAN, is_captured_ ? 1 : 0);
    if (decoded.schema && decoded.row != nullptr) {
        if (schemas_.size() >= row_schemas_max) schemas_.clear();
        auto& known = schemas_[decoded.schema];
        if (known == nullptr) {
            const bool has_instants = is_for_lake_ && !is_captured_ && decoded.event == nullptr;
            const auto& types = *decoded.schema;
            known = data::schema_of(has_instants ? with_instants(types) : data::row_types(types),
                                    store_, types.declared);
        }
        fields[1].schema = known;
    }
    return data::make_struct(fields, form_schema_);
}

}  // namespace weir::connect::converters
