// evaluated: an expression over a record, as text, for the tests of this folder.
#pragma once

#include <string>

#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/records/record_row.hpp"
#include "transforms/sql/syntax/parser.hpp"

namespace weir::transforms::sql {

// "= TEXT", "null", "! ERROR"; an error of the expression with its place: "7! ERROR".
inline std::string evaluated(const std::string& text, const topic_record& of = {}) {
    const auto shown = [](const problem& what) {
        return std::to_string(what.at) + "! " + what.text;
    };
    connect::data::arena memory;
    record_row row("t", {});
    const auto parsed = parse_expression(text);
    if (!parsed) return shown(parsed.error());
    binder with(row, memory);
    auto bound = with.bind(*parsed);
    if (bound) bound = with.coerce(std::move(*bound), text_type, cast_context::written);
    if (!bound) return shown(bound.error());
    value_decoder decoder;
    const auto& decoded = decoder.decode(of, memory);
    if (const auto loaded = row.load(decoded, decoded.row, memory); !loaded)
        return "! " + loaded.error().text;
    const auto value = program(*bound).run(row.cells(), {.memory = memory});
    if (!value) return "! " + value.error();
    return value->is_null ? "null" : "= " + std::string(value->text());
}

inline std::string over(const std::string& value, const std::string& text) {
    return evaluated(text, {.topic = "t", .value = value});
}

}  // namespace weir::transforms::sql
