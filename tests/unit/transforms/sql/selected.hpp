// selected: the rows of a query over one record, as text, for the tests of this folder.
#pragma once

#include <string>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/query.hpp"
#include "transforms/sql/syntax/parser.hpp"

namespace weir::transforms::sql {

// "-" for null.
inline std::string cell_text(const datum& of, type is, connect::data::arena& memory) {
    if (of.is_null) return "-";
    call_context in{.memory = memory, .types = {&is, 1}};
    datum text = of;
    if (is.is_array) {
        (void)functions_named("(array to text)").front().run(in, &of, text);
    } else if (is != text_type) {
        (void)find_cast(is.id, type_id::text)->run(in, &of, text);
    }
    return std::string(text.text());
}

// "CELL CELL, CELL CELL" or "none"; "! ERROR" for the record; "[SQL] ERROR" for the statement, with
// three characters from its position.
inline std::string selected(const std::string& sql, const topic_record& record,
                            bool is_typed = false) {
    const auto shown = [&](const problem& of) {
        return "[" + (of.at < 0 ? "" : sql.substr(of.at, 3)) + "] " + of.text;
    };
    const auto parsed = parse(sql);
    if (!parsed) return shown(parsed.error());
    connect::data::arena memory;
    topic_shape shape;
    if (is_typed) shape.schema = value_decoder().decode(record, memory).schema;
    const auto made = query::prepare(parsed->front(), 0, shape);
    if (!made) return shown(made.error());
    std::string out;
    const auto give = [&](std::span<const datum> row) {
        for (std::size_t index = 0; index < row.size(); ++index) {
            out += index > 0 ? " " : out.empty() ? "" : ", ";
            out += cell_text(row[index], (*made)->columns()[index].is, memory);
        }
        return true;
    };
    if (const auto taken = (*made)->take(record, memory, give); !taken) return "! " + taken.error();
    if (const auto done = (*made)->finish(memory, give); !done) return "! " + done.error();
    return out.empty() ? "none" : out;
}

}  // namespace weir::transforms::sql
