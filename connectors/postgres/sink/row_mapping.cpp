#include "connectors/postgres/sink/row_mapping.hpp"

#include <algorithm>
#include <memory>

#include "base/json/scanner.hpp"
#include "base/text/ascii.hpp"
#include "base/text/equal.hpp"
#include "base/text/utf8.hpp"
#include "connect/data/json_null.hpp"

namespace weir::connectors::postgres {

namespace data = connect::data;

bool has_key_of(const record_shape& shape, const weir_record& record, const sink_options& options) {
    if (shape.keys != key_mode::record_key) return true;
    const data::row_form key(record.key);
    if (key.is_absent() || shape.key.empty()) return key.is_absent() == shape.key.empty();
    if (key.row().schema != shape.key_schema) return false;
    if (!options.key_fields.empty()) return true;
    if (key.is_text() || key.row().count == 0)
        return shape.key.size() == 1 && shape.key[0] == "_key";
    return key.row().count == shape.key.size() &&
           std::ranges::all_of(shape.key, [&](const std::string& name) {
               return data::find_field(key.row(), name) != nullptr;
           });
}

std::span<sink_cell> row_mapping::empty_row(const tools& with) {
    error_.clear();
    has_row_content_ = false;
    // An empty span means no row, so a table without columns gets a cell too.
    const auto row =
        with.memory.take_array<sink_cell>(std::max(table_->columns.size(), std::size_t{1}));
    std::ranges::uninitialized_fill(row, sink_cell());
    return row;
}

row_mapping::mapped<std::span<sink_cell>> row_mapping::finished(std::span<sink_cell> row) {
    if (!error_.empty()) return std::unexpected(error_);
    for (const auto& each : key_members_) {
        if (!row[each.column].is_given())
            return std::unexpected("the record has no value for the key column " + each.name);
    }
    return row;
}

row_mapping::mapped<std::span<sink_cell>> row_mapping::row_of(const weir_record& record,
                                                              bool is_update, const tools& with) {
    const auto row = empty_row(with);
    set_members(row, data::row_form(record.value).row(), is_update, with);
    set_key(row, record, with);
    set_record_columns(row, record, with);
    auto out = finished(row);
    set_lacking(row, is_update);
    return out;
}

row_mapping::mapped<sink_row> row_mapping::before_of(const weir_record& record, const tools& with) {
    const auto& before = data::row_form(record.value).before();
    if (data::is_null(before)) return sink_row();
    const auto row = empty_row(with);
    set_members(row, before, true, with);
    if (!error_.empty()) return std::unexpected(error_);
    return row;
}

row_mapping::mapped<sink_row> row_mapping::key_of(const weir_record& record, const tools& with) {
    const auto row = empty_row(with);
    const auto& before = data::row_form(record.value).before();
    if (shape_.keys == key_mode::record_value && !data::is_null(before)) {
        set_members(row, before, true, with);
    } else {
        set_key(row, record, with);
    }
    set_record_columns(row, record, with);
    const auto out = finished(row);
    if (!out) return std::unexpected(out.error());
    return row;
}

void row_mapping::set(std::span<sink_cell> row, const member& to, const weir_value& value,
                      const tools& with) {
    const auto& column = table_->columns[to.column];
    if (is_json_family(column.family) ? data::is_sql_null(value) : data::is_null(value)) {
        row[to.column] = {.is = cell_state::null};
    } else if (const auto text = with.values.text_of(value, to.from, column)) {
        row[to.column] = sink_cell::of(*text);
    } else {
        error_.assign("column ").append(column.name).append(": ").append(text.error());
    }
}

void row_mapping::set_members(std::span<sink_cell> row, const weir_value& object, bool is_update,
                              const tools& with) {
    const auto pairs = data::items(object);
    auto next = members_.begin();
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        const auto name = data::text(pairs[index]);
        auto found = next != members_.end() && base::equal_names(next->name, name)
                         ? next
                         : std::ranges::find(members_, name, &member::name);
        // Without types, the members are named after the table's columns.
        if (found == members_.end() && folds_names_)
            found = std::ranges::find(members_, base::lower(name), &member::name);
        if (found == members_.end()) continue;
        next = found + 1;
        if (found->column == SIZE_MAX) continue;
        found->was_seen = has_content_ = has_row_content_ = true;
        const auto matches = [&](const auto& each) { return each.matches(pairs[index + 1]); };
        if (is_update && std::ranges::any_of(placeholders_, matches))
            row[found->column].is = cell_state::unchanged;
        else
            set(row, *found, pairs[index + 1], with);
    }
}

// Without types, a column belongs to the source if an event had it, or if a new row would need it.
void row_mapping::set_lacking(std::span<sink_cell> row, bool is_update) {
    for (const auto& each : members_) {
        if (each.column == SIZE_MAX || row[each.column].is != cell_state::absent) continue;
        const auto& column = table_->columns[each.column];
        auto& state = row[each.column].is;
        const bool is_of_source = each.was_seen || (column.is_required && !column.has_default);
        if (each.is_omitted || (shape_.is_event && is_update && is_of_source))
            state = cell_state::unchanged;
        else if (!shape_.is_event && column.sequence.empty() && table_->is_table)
            state = column.has_default ? cell_state::reset : cell_state::null;
    }
}

// A tombstone has only the record's key, even if the table's key is taken from values.
void row_mapping::set_key(std::span<sink_cell> row, const weir_record& record, const tools& with) {
    const data::row_form key(record.key);
    const bool is_tombstone = data::row_form(record.value).is_absent();
    if (shape_.keys != key_mode::record_key &&
        !(is_tombstone && shape_.keys == key_mode::record_value))
        return;
    for (const auto& each : key_members_) {
        const auto* value = key.is_text() ? nullptr : data::find_field(key.row(), each.name);
        if (value != nullptr)
            set(row, each, *value, with);
        else if (key.is_text() && key_members_.size() == 1)
            set_whole(row, each.column, key, with);
    }
}

// A member with the name of such a column takes precedence, unless the column is part of the key.
void row_mapping::set_record_columns(std::span<sink_cell> row, const weir_record& record,
                                     const tools& with) {
    for (const auto& [which, column] : record_columns_) {
        const bool is_position = shape_.keys == key_mode::kafka && which <= record_column::offset;
        if (row[column].is != cell_state::absent && !is_position) continue;
        if (which == record_column::topic) {
            row[column] = sink_cell::of(data::view(record.topic));
        } else if (which == record_column::key) {
            set_whole(row, column, data::row_form(record.key), with);
        } else if (which == record_column::value) {
            set_value(row, column, data::row_form(record.value), with);
            has_content_ = has_row_content_ = true;
        } else {
            const bool is_time = which == record_column::timestamp;
            const auto number = is_time                          ? record.timestamp_ms
                                : which == record_column::offset ? record.offset
                                                                 : record.partition;
            const auto digits =
                data::make_text(WEIR_JSON, with.memory.copy(std::to_string(number)));
            const member to{
                .column = column,
                .from = {is_time ? data::encoding::timestamp_ms : data::encoding::int64}};
            set(row, to, number < 0 ? data::make_null() : digits, with);
        }
    }
}

void row_mapping::set_value(std::span<sink_cell> row, std::size_t column, data::row_form form,
                            const tools& with) {
    if (options_->excluded.empty() || form.is_absent() || form.is_text())
        return set_whole(row, column, form, with);
    const auto& whole = form.is_event() ? form.event() : form.row();
    const auto pairs = with.memory.take_array<weir_value>(data::items(whole).size());
    std::ranges::copy(data::items(whole), pairs.begin());
    bool has_excluded = false;
    const auto leave_out = [&](const weir_value& object) {
        const auto kept = without_excluded(object, with);
        has_excluded |= kept.count != object.count;
        return kept;
    };
    for (std::size_t index = 0; form.is_event() && index < pairs.size(); index += 2) {
        const auto name = data::text(pairs[index]);
        if (name == "before" || name == "after") pairs[index + 1] = leave_out(pairs[index + 1]);
    }
    const auto value = form.is_event() ? data::make_map(pairs) : leave_out(whole);
    if (!has_excluded) return set_whole(row, column, form, with);
    if (table_->columns[column].family != type_family::bytea)
        return set(row, {.column = column}, value, with);
    error_ = "field.exclude.list cannot remove a member from _value of type bytea; use jsonb";
}

weir_value row_mapping::without_excluded(const weir_value& object, const tools& with) const {
    if (object.kind != WEIR_MAP) return object;
    const auto pairs = data::items(object);
    const auto kept = with.memory.take_array<weir_value>(pairs.size());
    std::size_t count = 0;
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        if (!options_->writes(topic_, data::text(pairs[index]))) continue;
        kept[count++] = pairs[index];
        kept[count++] = pairs[index + 1];
    }
    return data::make_map(kept.first(count));
}

void row_mapping::set_whole(std::span<sink_cell> row, std::size_t column, data::row_form form,
                            const tools& with) {
    member to{.column = column};
    if (form.is_absent()) return set(row, to, data::make_null(), with);
    const auto family = table_->columns[column].family;
    const bool is_json = family == type_family::json || family == type_family::jsonb;
    const auto bytes = data::text(form.bytes());
    auto value = data::make_string(bytes);
    if (family == type_family::bytea) {
        to.from.is = data::encoding::text;
    } else if (is_json && bytes.starts_with('[') && base::json::is_valid(bytes)) {
        to.from.is = data::encoding::json_text;
    } else if (form.is_text()) {
        value = form.row().of.items[1];
    } else if (is_json || bytes.starts_with('\0') || !base::trim(bytes).ends_with('}')) {
        // The bytes of an Avro record are not text.
        value = form.is_event() ? form.event() : form.row();
    }
    // Replacing invalid bytes could make two keys equal.
    if (family != type_family::bytea && std::ranges::count(key_, column) > 0 &&
        !base::is_utf8(bytes))
        error_ = "the key is not UTF-8; use a key column of type bytea";
    set(row, to, value, with);
}

}  // namespace weir::connectors::postgres
