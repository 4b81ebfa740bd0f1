#include "transforms/views/state/counted_row.hpp"

#include <algorithm>

#include "transforms/views/state/value_codec.hpp"

namespace weir::transforms::views {

counted_row read_counted(const connect::data::state_entry& entry, bool& is_damaged) {
    value_reader value(entry.value, is_damaged);
    return {.key = entry.key,
            .row_at = std::min(static_cast<std::size_t>(value.number()), entry.key.size()),
            .count = value.number(),
            .note = value.number()};
}

void write_counted(connect::data::state_store& store, const counted_row& row) {
    if (row.count == 0) return store.erase(row.key);
    std::string value;
    append_number(static_cast<std::int64_t>(row.row_at), value);
    append_number(row.count, value);
    append_number(row.note, value);
    store.put(row.key, value);
}

void add_counted(connect::data::state_store& store, counted_row row, bool& is_damaged) {
    if (const auto stored = store.get(row.key))
        row.count += read_counted({row.key, *stored}, is_damaged).count;
    is_damaged = is_damaged || row.count < 0;
    write_counted(store, row);
}

}  // namespace weir::transforms::views
