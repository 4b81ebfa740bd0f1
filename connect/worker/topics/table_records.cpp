#include "connect/worker/topics/table_records.hpp"

#include <algorithm>

#include "connect/data/column_types.hpp"
#include "connect/data/generated_key.hpp"

namespace weir::connect::worker {

bool is_row_key(std::optional<std::string_view> key) {
    return key && !key->starts_with(data::generated_key_prefix);
}

bool is_captured(const kafka::message& record) {
    return std::ranges::any_of(record.headers(), [](const auto& each) {
        return each.key == data::types_header && each.value &&
               data::role_in(base::as_text(*each.value)) == data::record_role::captured;
    });
}

bool feeds_a_table(const task_setup& setup) {
    const auto& ask = setup.options->feeds_a_table;
    return ask && ask(setup.component->name);
}

}  // namespace weir::connect::worker
