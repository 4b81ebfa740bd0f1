// The parts of row_mapping.hpp that run once for each shape.
#include <algorithm>

#include "base/text/utf8.hpp"
#include "connectors/postgres/sink/row_mapping.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::string_view text_marks[] = {
    "__deleted", "__op",           "__table",         "__schema",   "__db",
    "__name",    "__source_table", "__source_schema", "__source_db"};

using connect::data::row_form;
using connect::data::row_types;

row_types types_in(const weir_schema* schema) {
    return schema == nullptr ? row_types() : connect::data::types_of(*schema);
}

const connect::data::column_type* type_in(const row_types& types, std::string_view name) {
    const auto found = std::ranges::find(types.columns, name, &connect::data::typed_column::name);
    const bool is_typed =
        found != types.columns.end() && found->type.is != connect::data::encoding::untyped;
    return is_typed ? &found->type : nullptr;
}

std::optional<std::int16_t> digits_in(const connect::data::column_type& type) {
    using enum connect::data::encoding;
    switch (type.is) {
        case decimal:
            return type.scale;
        case variable_decimal:
            return INT16_MAX;
        case time_ms:
        case timestamp_ms:
            return 3;
        case time_us:
        case time_ns:
        case timestamp_us:
        case timestamp_ns:
            return 6;
        default:
            return std::nullopt;
    }
}

// A key has no types header, so only the row may say what its string or integer encodes.
bool is_refined(const connect::data::column_type* of_key,
                const connect::data::column_type* of_row) {
    using connect::data::encoding;
    return of_key != nullptr && of_row != nullptr &&
           (of_key->is == encoding::text || of_key->is == encoding::int64);
}

// Earlier releases created such a column as jsonb whatever its type, and stored its values as JSON.
bool is_renamed_into_json(const row_types& types, std::string_view name, const target_column& to) {
    if (to.family != type_family::jsonb || std::ranges::count(types.renamed, name) == 0)
        return false;
    const auto* type = type_in(types, name);
    return type == nullptr || !coarse_type(*type, types.is_exact).starts_with("jsonb");
}

}  // namespace

std::vector<std::string> key_columns_of(const weir_record& record, key_mode keys,
                                        const sink_options& options) {
    const row_form key(record.key);
    if (keys == key_mode::kafka) return options.position_columns();
    if (keys == key_mode::record_value) return options.key_fields;
    if (keys == key_mode::none || key.is_absent()) return {};
    if (!options.key_fields.empty()) return options.key_fields;
    if (key.is_text() || key.row().count == 0) return {"_key"};
    std::vector<std::string> out;
    const auto members = connect::data::items(key.row());
    for (std::size_t index = 0; index < members.size(); index += 2)
        out.emplace_back(connect::data::text(members[index]));
    return out;
}

table_outline outline_of(const record_shape& shape, const weir_record& record,
                         const table_outline* former) {
    table_outline out{.has_nullable_key = shape.has_null_key,
                      .is_view = !shape.is_event && row_form(record.value).is_of_view(),
                      .key = shape.key};
    const auto types = types_in(shape.schema);
    for (const auto& [name, type] : types.columns) {
        // The fields that ExtractNewRecordState adds have no type in a types header.
        const bool is_mark = type.is == connect::data::encoding::untyped && !out.is_view &&
                             std::ranges::count(text_marks, name) > 0;
        out.columns.push_back({name, is_mark ? "text" : coarse_type(type, types.is_exact)});
        if (!types.is_exact) out.columns.back().digits = digits_in(type);
    }
    // Older records are read with the default of an added field, so older rows get it too.
    for (const auto& each : types.defaults) {
        const auto [name, text] = connect::data::split_hint(each);
        const auto column = std::ranges::find(out.columns, name, &outline_column::name);
        if (column != out.columns.end()) column->missing = without_nuls(text);
    }
    for (const auto& each : types.aliases) {
        const auto [name, alias] = connect::data::split_hint(each);
        const auto column = std::ranges::find(out.columns, name, &outline_column::name);
        if (column != out.columns.end()) column->aliases.emplace_back(alias);
    }
    const auto key_types = types_in(shape.key_schema);
    const row_form holder(shape.keys == key_mode::record_key ? record.key : record.value);
    for (const auto& name : shape.key) {
        if (out.find(name) != nullptr) continue;
        const auto* sample = connect::data::find_field(holder.row(), name);
        if (shape.keys == key_mode::record_key && !holder.is_absent() && holder.is_text())
            sample =
                &holder.row().of.items[1];  // the whole key, which its schema may make a number
        const std::string guess =
            sample != nullptr && sample->kind == WEIR_JSON ? "numeric" : "text";
        auto type = guess;
        const auto* declared = type_in(key_types, name);
        // The key types of a result of SQL say nothing about a scalar that the row lacks.
        const bool is_nested =
            sample != nullptr && (sample->kind == WEIR_MAP || sample->kind == WEIR_ARRAY);
        if (declared != nullptr &&
            (declared->is != connect::data::encoding::untyped || (is_nested && !out.is_view)))
            type = coarse_type(*declared, false);
        // A null shows no type, and a column that was created by the guess keeps it.
        const auto* known = former != nullptr && out.is_view ? former->find(name) : nullptr;
        const bool is_null = sample != nullptr && connect::data::is_null(*sample);
        if (known != nullptr && (known->type == guess || is_null)) type = known->type;
        for (const auto& each : record_columns) {
            if (each.first == name) type = each.second;
        }
        if (shape.keys == key_mode::kafka) type = record_columns[&name - shape.key.data()].second;
        out.columns.push_back({name, type});
    }
    return out;
}

row_mapping::row_mapping(record_shape shape, const target_table& table, const sink_options& options,
                         std::string_view topic)
    : shape_(std::move(shape)),
      table_(&table),
      options_(&options),
      topic_(topic),
      folds_names_(options.folds_names) {
    const auto types = types_in(shape_.schema);
    if (!types.is_exact) placeholders_.emplace_back(types.placeholder);
    if (!types.is_exact && !options.placeholder.value_or("").empty()) {
        placeholders_.emplace_back(*options.placeholder);
        const auto decoded = connect::data::decoded_placeholder(*options.placeholder);
        if (decoded != *options.placeholder) placeholders_.emplace_back(decoded);
        // Debezium decodes the bytes as UTF-8 for a text column.
        if (!base::is_utf8(decoded)) placeholders_.emplace_back(base::to_valid_utf8(decoded));
    }
    const auto member_for = [&](std::string_view name, const row_types& in) {
        member out{.name = std::string(name), .from = {.is_exact = types.is_exact}};
        const auto index = table.index_of(options.stored_name(name));
        const bool is_key = std::ranges::count(shape_.key, name) > 0;
        if (!index ||
            (!is_key && (table.columns[*index].is_generated || !options.writes(topic, name))))
            return out;
        out.column = *index;
        const auto& column = table.columns[*index];
        const auto* type = type_in(in, name);
        if (type != nullptr && !is_renamed_into_json(types, name, column))
            out.from = {type->is, type->scale, types.is_exact};
        else if (!types.is_exact && (shape_.is_event || options.types_from_table))
            out.from = debezium_encoding(column, options.types_from_table);
        return out;
    };
    for (const auto& each : types.columns)
        members_.push_back(member_for(each.name, types));
    for (const auto& each : types.omitted)
        members_.emplace_back(member_for(each, types)).is_omitted = true;
    for (const auto& each : table.columns) {
        if (shape_.schema == nullptr) members_.push_back(member_for(each.name, types));
    }
    const auto key_types = shape_.key_schema != nullptr ? types_in(shape_.key_schema) : types;
    for (const auto& each : shape_.key) {
        const auto& in =
            is_refined(type_in(key_types, each), type_in(types, each)) ? types : key_types;
        auto& made = key_members_.emplace_back(member_for(each, in));
        key_.push_back(made.column);
        // Earlier releases did not know the type of a view's key, and made such a column text.
        if (made.from.is == connect::data::encoding::json && type_in(types, each) == nullptr &&
            !is_json_family(table.columns[made.column].family))
            made.from = {};
    }
    const auto positions = options.position_columns();
    for (std::size_t index = 0; index < std::size(record_columns); ++index) {
        const auto name = index < positions.size() ? positions[index] : record_columns[index].first;
        const auto column = member_for(name, {}).column;
        // An edit of the key removes _key and the position columns from the outline too.
        const bool may_be_key = index < positions.size() || (name == "_key" && !types.is_exact);
        const bool was_dropped = !may_be_key && shape_.former_columns.contains(std::string(name));
        const bool is_of_source = was_dropped || std::ranges::count(types.omitted, name) > 0;
        const bool is_filled = options.fills_record_columns && !is_of_source;
        if (column != SIZE_MAX && (is_filled || std::ranges::count(key_, column) > 0))
            record_columns_.emplace_back(static_cast<record_column>(index), column);
    }
}

std::vector<std::string_view> row_mapping::value_names() const {
    std::vector<std::string_view> out;
    for (const auto& each : members_) {
        if (std::ranges::count(shape_.key, each.name) == 0) out.push_back(each.name);
    }
    return out;
}

}  // namespace weir::connectors::postgres
