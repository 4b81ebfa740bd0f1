#include "transforms/views/operators/run_context.hpp"
#include "connect/data/json_null.hpp"
#include "transforms/sql/functions/to_json.hpp"

#include <algorithm>

namespace weir::transforms::views {
namespace {

// In place of the index of a column.
constexpr std::int64_t doubt_index = -1;

int position_of(const plan& in, slot computed) {
    const auto& origin = *in.places[computed].origin;
    const auto found = std::ranges::find(origin.assignments, computed, &assignment::into);
    return found == origin.assignments.end() ? origin.at : found->value.at;
}

}  // namespace

// A deferred error is written as null, and follows after the last value.
void run_context::append_row(const slots& columns, std::string& to) const {
    for (const auto each : columns)
        append_value(row[each], types[each], to);
    for (std::size_t index = 0; has_deferred && index < columns.size(); ++index) {
        if (!is_failed(row[columns[index]])) continue;
        append_number(static_cast<std::int64_t>(index), to);
        append_deferred(row[columns[index]], to);
    }
}

void run_context::append_doubt(std::string& to) const {
    if (!is_failed(doubt)) return;
    append_number(doubt_index, to);
    append_deferred(doubt, to);
}

void run_context::read_row(const slots& columns, std::string_view bytes) {
    value_reader values(bytes, is_damaged);
    for (const auto each : columns)
        row[each] = values.value(types[each], memory);
    while (!values.rest().empty()) [[unlikely]] {
        has_deferred = true;
        const auto index = values.number();
        if (index == doubt_index) {
            doubt = read_deferred(values, -1);
        } else if (index >= 0 && index < std::ssize(columns)) {
            const auto place = columns[static_cast<std::size_t>(index)];
            row[place] = read_deferred(values, position_of(*running, place));
        } else {
            values.mark_damaged();
        }
    }
}

void run_context::append_key(const slots& columns, std::string& to) {
    for (const auto each : columns)
        append_ordered(row[each], key_types[each], {}, memory, to);
}

void run_context::append_order(std::span<const ordered_slot> order, std::string& to) {
    for (const auto& each : order)
        append_ordered(row[each.by], types[each.by], each.order, memory, to);
}

void run_context::set_null(const slots& columns) {
    for (const auto each : columns)
        row[each] = sql::null_datum();
}

bool run_context::has_null(const slots& columns) const {
    return std::ranges::any_of(columns, [&](slot each) { return row[each].is_null; });
}

const datum* run_context::first_failed(const slots& columns) const {
    const auto found =
        std::ranges::find_if(columns, [&](slot each) { return is_failed(row[each]); });
    return found == columns.end() ? nullptr : &row[*found];
}

bool run_context::is_reopened(const relation& rows) const {
    return rows.window && std::ranges::count(reopened, rows.window->definition) > 0;
}

void run_context::append_json_key(std::span<const named_slot> columns, std::string& to,
                                  bool marks_json_null) {
    const auto pairs = memory.take_array<sql::json>(columns.size() * 2);
    sql::call_context context{.memory = memory};
    for (std::size_t index = 0; index < columns.size(); ++index) {
        const auto& [name, place, at] = columns[index];
        const auto is = types[place].is;
        auto& value = pairs[index * 2 + 1];
        pairs[index * 2] = data::make_string(name);
        if (row[place].is_unchanged() ||
            !sql::to_json(context, is, canonical_value(row[place], is, memory), value))
            value = data::make_null();
        else if (marks_json_null && is == sql::type{sql::type_id::jsonb} && !row[place].is_null &&
                 data::is_null(value))
            value = data::make_text(WEIR_JSON, data::json_null_text);
    }
    const bool is_whole_row = columns.size() == 1 && columns.front().name == "*";
    sql::append_json(is_whole_row ? pairs[1] : data::make_map(pairs), to, sql::json_blanks::none);
}

saved_slots::saved_slots(run_context& in, const slots& columns)
    : in_(in), columns_(columns), values_(in.memory.take_array<datum>(columns.size())) {
    for (std::size_t index = 0; index < columns.size(); ++index)
        values_[index] = in.row[columns[index]];
}

saved_slots::~saved_slots() {
    for (std::size_t index = 0; index < columns_.size(); ++index)
        in_.row[columns_[index]] = values_[index];
}

}  // namespace weir::transforms::views
