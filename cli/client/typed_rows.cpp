#include "cli/client/typed_rows.hpp"

#include <algorithm>

#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/records/column_decoder.hpp"

namespace weir::cli {

std::string typed_row_text(const connect::converters::decoded_record& record,
                           const connect::data::value* row, connect::data::arena& memory) {
    namespace data = connect::data;
    namespace sql = transforms::sql;
    if (row == nullptr || row->kind != WEIR_MAP || !record.schema) return {};
    const auto& columns = record.schema->columns;
    const auto members = data::items(*row);
    std::vector<data::value> pairs(members.begin(), members.end());
    for (std::size_t at = 1; at < pairs.size(); at += 2) {
        const auto column =
            std::ranges::find(columns, data::text(pairs[at - 1]), &data::typed_column::name);
        if (column == columns.end() || data::is_null(pairs[at])) continue;
        const sql::column_decoder decoder(column->type, &column->type.labels);
        sql::call_context in{.memory = memory};
        auto cell = sql::json_datum(members[at]);
        data::value typed;
        if (decoder.decode(in, members[at], cell) &&
            sql::to_json(in, decoder.result(), cell, typed))
            pairs[at] = typed;
    }
    std::string out;
    sql::append_json(data::make_map(pairs), out, sql::json_blanks::none);
    return out;
}

}  // namespace weir::cli
