#include "transforms/streams/avro_columns.hpp"

#include <fmt/format.h>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/streams/marked_key.hpp"
#include "transforms/streams/output_headers.hpp"

namespace weir::transforms::streams {

int cast_scale(const sql::expression& value) {
    const auto count = value.arguments.size();
    if (value.kind != sql::expression_kind::call || count < 2 ||
        value.function != sql::find_modifier(sql::type_id::numeric, count - 1))
        return -1;
    return count == 2 ? 0 : static_cast<int>(value.arguments.back().constant.integer);
}

data::column_type in_microseconds(data::column_type type) {
    if (type.is == data::encoding::time_ms) type.is = data::encoding::time_us;
    if (type.is == data::encoding::timestamp_ms) type.is = data::encoding::timestamp_us;
    return type;
}

result<data::typed_columns> avro_columns(projection& select, const sql::record_row& row) {
    if (select.has_raw_value())
        return refuse(-1, "converter = \"avro\" does not support AS _value; select columns");
    data::typed_columns out;
    for (const auto& each : select.columns()) {
        const auto at = each.value.at;
        if (each.is_all)
            return sql::refuse_types(
                {at, "converter = \"avro\" needs fixed columns; list them instead of *"}, true);
        if (each.value.is.id == sql::type_id::dynamic && !each.is_from_star)
            return sql::refuse_types(
                {at, fmt::format("converter = \"avro\" needs the type of column \"{}\"; cast it, "
                                 "for example with ::text, ::bigint or ::jsonb",
                                 each.name)},
                true);
        out.push_back({each.name, in_microseconds(declared_type(each.value.is, row))});
        if (each.scale < 0) continue;
        out.back().type.is = data::encoding::decimal;
        out.back().type.scale = static_cast<std::int16_t>(each.scale);
    }
    return out;
}

std::string_view key_types_of(const projection& select) {
    const auto* part = select.key_part();
    if (part == nullptr || part->is.id == sql::type_id::jsonb) return {};
    return part->is == sql::type{sql::type_id::bytea} ? bytes_key_types : string_key_types;
}

}  // namespace weir::transforms::streams
