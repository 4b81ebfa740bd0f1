#include "transforms/views/input/table_rows.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/data/json_null.hpp"

namespace weir::transforms::views {
namespace {

// For a whole row without types.
std::optional<datum> with_known_members(const sql::json& row, const sql::json& before,
                                        data::arena& memory) {
    static const data::toast_placeholder placeholder;
    const auto pairs = memory.take_array<sql::json>(data::items(row).size());
    std::ranges::copy(data::items(row), pairs.begin());
    for (std::size_t index = 1; index < pairs.size(); index += 2) {
        if (!placeholder.matches(pairs[index])) continue;
        const auto* known = sql::json_member(before, data::text(pairs[index - 1]));
        if (known == nullptr) return std::nullopt;
        pairs[index] = *known;
    }
    return sql::stored_json(data::make_map(pairs), memory);
}

}  // namespace

table_rows::table_rows(const setup& with)
    : in_(with.in),
      reader_(with.reader),
      tracker_(with.tracker),
      input_(with.input),
      prefix_(space_prefix(with.space)) {}

// A captured key is the texts of its columns, so that it survives a change from integer to text.
std::optional<std::string_view> table_rows::find(const input_record& record) {
    key_ = prefix_;
    if (record.key == nullptr) {
        key_.append(1, 'b').append(record.value.record->key.value_or(""));
    } else if (tracker_.is_captured) {
        key_ += 'c';
        append_number(record.key->count, key_);
        for (const auto& name : tracker_.shape.key) {
            const auto* value = sql::json_member(*record.key, name);
            for (const auto& other :
                 value == nullptr ? tracker_.history.names_of(name) : name_list()) {
                if (value == nullptr) value = sql::json_member(*record.key, other);
            }
            const auto text = value == nullptr           ? std::nullopt
                              : value->kind == WEIR_JSON ? std::optional(data::text(*value))
                                                         : sql::text_of_json(*value, in_.memory);
            append_number(text ? std::ssize(*text) : -1, key_);
            key_ += text.value_or("");
        }
    } else {
        key_ += 'j';
        append_ordered(sql::json_datum(*record.key), {{sql::type_id::dynamic}}, {}, in_.memory,
                       key_);
        const auto pairs = data::items(*record.key);
        for (std::size_t index = 1; index < pairs.size(); index += 2) {
            if (data::is_json_null(pairs[index]))
                append_number(static_cast<std::int64_t>(index / 2), key_);
        }
    }
    const auto stored = in_.store.get(key_);
    return stored ? std::optional(in_.memory.copy(*stored)) : std::nullopt;
}

// The layout, the values, and then the places of those that are unknown.
laid_out_row table_rows::read(std::string_view bytes) {
    value_reader from(bytes, in_.is_damaged);
    const auto* layout = reader_.layout(from.number());
    in_.is_damaged = in_.is_damaged || layout == nullptr;
    if (layout == nullptr) return {};
    const auto cells = in_.memory.take_array<datum>(layout->types.size());
    for (std::size_t index = 0; index < cells.size(); ++index)
        cells[index] = from.value(layout->types[index], in_.memory);
    while (!from.rest().empty() && !in_.is_damaged) {
        const auto index = static_cast<std::size_t>(from.number());
        if (index >= cells.size()) break;
        const auto& name = layout->columns[index].name;
        cells[index] = reader_.unknown_cell(fmt::format(
            "{} is a large (TOAST) value that Postgres did not send and no earlier record has; set "
            "REPLICA IDENTITY FULL on the table and toast = \"fill\" on the source, and update the "
            "row",
            name == sql::all_columns ? "a column" : "column \"" + name + "\""));
    }
    return {layout, cells};
}

std::optional<input_cells> table_rows::cells_of(std::optional<std::string_view> bytes) {
    const auto row = bytes ? read(*bytes) : laid_out_row();
    if (row.layout == nullptr) return std::nullopt;
    return reader_.convert(row, in_.memory);
}

void table_rows::fill_unchanged(const laid_out_row& row, std::size_t index,
                                const laid_out_row& before) {
    const auto* same =
        tracker_.history.find(before.layout->columns, row.layout->columns[index].name);
    if (same == nullptr) return;
    const auto place = static_cast<std::size_t>(same - before.layout->columns.data());
    auto known = before.cells[place];
    auto& cell = row.cells[index];
    // An unchanged TOAST value is never null, so a stored null is outdated and cannot supply it.
    if (known.is_null) return;
    sql::call_context context{.memory = in_.memory};
    if (cell.unchanged->is_row) {
        cell = with_known_members(*cell.json, *known.json, in_.memory).value_or(cell);
    } else if (row_reader::convert_value(context, known, before.layout->types[place].is,
                                         row.layout->types[index])) {
        cell = known;
    }
}

result<void> table_rows::upsert(const input_record& record, dataflow* flow) {
    const auto row = reader_.decode(record, in_.memory);
    if (!row) return std::unexpected(row.error());
    const auto stored = find(record);
    const bool lacks_values = std::ranges::any_of(row->cells, &datum::is_unchanged);
    const auto before = stored && lacks_values ? read(*stored) : laid_out_row();
    bytes_.clear();
    append_number(row->layout->number, bytes_);
    for (std::size_t index = 0; index < row->cells.size(); ++index) {
        const auto& cell = row->cells[index];
        if (cell.is_unchanged() && before.layout != nullptr) fill_unchanged(*row, index, before);
        append_value(cell.is_unchanged() ? sql::null_datum() : cell, row->layout->types[index],
                     bytes_);
    }
    for (std::size_t index = 0; lacks_values && index < row->cells.size(); ++index) {
        if (row->cells[index].is_unchanged())
            append_number(static_cast<std::int64_t>(index), bytes_);
    }
    if (stored == bytes_) return {};
    in_.store.put(key_, bytes_);
    // The row is added as it will be read for its removal.
    if (flow != nullptr) flow->push_change(input_, {cells_of(stored), cells_of(bytes_)});
    return {};
}

void table_rows::remove(const input_record& record, dataflow* flow) {
    const auto stored = find(record);
    if (!stored) return;
    in_.store.erase(key_);
    reader_.forget_errors();
    if (flow != nullptr) flow->push_change(input_, {.removed = cells_of(stored)});
}

void table_rows::remove_all(dataflow* flow) {
    range_scan rows(in_.store, {prefix_});
    while (const auto* each = rows.next()) {
        const data::arena::scope temporary(in_.memory);
        in_.store.erase(each->key);
        reader_.forget_errors();
        if (flow != nullptr) flow->push_change(input_, {.removed = cells_of(each->value)});
    }
}

void table_rows::add_all_to(dataflow& flow, data::result_listener* progress) {
    range_scan rows(in_.store, {prefix_});
    while (const auto* each = rows.next()) {
        const data::arena::scope temporary(in_.memory);
        reader_.forget_errors();
        flow.push_change(input_, {.added = cells_of(each->value)});
        if (!in_.is_damaged && progress != nullptr) progress->on_safe_point();
    }
}

void table_rows::take_all_from(dataflow& flow) {
    range_scan rows(in_.store, {prefix_});
    while (const auto* each = rows.next()) {
        const data::arena::scope temporary(in_.memory);
        reader_.forget_errors();
        flow.push_change(input_, {.removed = cells_of(each->value)});
    }
}

void table_rows::mark_found(const input_record& record) {
    if (find(record)) in_.store.put(space_prefix(space::found_rows, key_), "");
}

std::int64_t table_rows::remove_unmarked(dataflow* flow) {
    std::int64_t count = 0;
    range_scan rows(in_.store, {prefix_});
    while (const auto* each = rows.next()) {
        if (in_.store.get(space_prefix(space::found_rows, each->key))) continue;
        const data::arena::scope temporary(in_.memory);
        ++count;
        in_.store.erase(each->key);
        reader_.forget_errors();
        if (flow != nullptr) flow->push_change(input_, {.removed = cells_of(each->value)});
    }
    return count;
}

bool table_rows::has_unmarked() const {
    range_scan rows(in_.store, {prefix_});
    while (const auto* each = rows.next()) {
        if (!in_.store.get(space_prefix(space::found_rows, each->key))) return true;
    }
    return false;
}

void table_rows::erase_marks() {
    erase_range(in_.store, {space_prefix(space::found_rows, prefix_)});
}

}  // namespace weir::transforms::views
