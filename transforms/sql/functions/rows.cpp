// Rows: a whole row as jsonb, and the functions that return rows. The result of such a function is
// an array with the columns of all its rows in turn; set_binding.cpp knows their types. Pure.
#include <algorithm>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// Names and values in turn. A value without a name is an object that stands for its members.
bool row_object(call_context& in, const datum* of, datum& result) {
    reused<std::vector<json>> pairs;
    for (std::size_t index = 0; index < in.types.size(); index += 2) {
        json value;
        if (!to_json(in, in.types[index + 1], of[index + 1], value)) return false;
        if (!of[index].is_null) {
            pairs.insert(pairs.end(), {data::make_string(of[index].text()), value});
        } else if (value.kind == WEIR_MAP) {
            pairs.insert(pairs.end(), data::items(value).begin(), data::items(value).end());
        } else if (value.kind != WEIR_NULL) {
            return in.fail(".* needs a JSON object");
        }
    }
    if (!check_json_size(in, pairs, 1)) return false;
    for (auto& each : pairs)
        each = sorted_json(each, in.memory);
    return give_json(in, json_object(pairs, in.memory), result);
}

// `as` is jsonb, text, or dynamic, for which JSON's null is NULL.
bool json_cell(call_context& in, const json& of, type_id as, datum& into) {
    if (as == type_id::text) return give_json_text(in, of, into);
    into = as == type_id::dynamic && of.kind == WEIR_NULL ? null_datum() : json_datum(of);
    return true;
}

// Every `step`th item of a container.
bool give_cells(call_context& in, const json& of, std::size_t step, datum& result) {
    const auto items = data::items(of);
    const auto cells = in.memory.take_array<datum>(items.size() / step);
    for (std::size_t index = 0; index < cells.size(); ++index) {
        const bool is_name = of.kind == WEIR_MAP && index * step % 2 == 0;
        const auto as = is_name ? type_id::text : in.result.id;
        if (!json_cell(in, items[index * step], as, cells[index])) return false;
    }
    result = array_datum(cells);
    return true;
}

bool element_rows(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (value.kind == WEIR_ARRAY) return give_cells(in, value, 1, result);
    result = null_datum();
    return value.kind == WEIR_NULL || in.fail("cannot extract elements: the value is not an array");
}

bool member_rows(call_context& in, const datum* of, datum& result) {
    if (of[0].json->kind != WEIR_MAP) return in.fail("cannot call jsonb_each on a non-object");
    return give_cells(in, *of[0].json, 1, result);
}

bool key_rows(call_context& in, const datum* of, datum& result) {
    const auto kind = of[0].json->kind;
    if (kind == WEIR_MAP) return give_cells(in, *of[0].json, 2, result);
    return in.fail(kind == WEIR_ARRAY ? "cannot call jsonb_object_keys on an array"
                                      : "cannot call jsonb_object_keys on a scalar");
}

bool record_object(call_context& in, const datum* of, datum& result) {
    result = of[0];
    return of[0].json->kind == WEIR_MAP || in.fail("cannot call jsonb_to_record on a non-object");
}

bool record_rows(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (value.kind != WEIR_ARRAY) return in.fail("cannot call jsonb_to_recordset on a non-array");
    for (const auto& each : data::items(value)) {
        if (each.kind != WEIR_MAP)
            return in.fail("argument of jsonb_to_recordset must be an array of objects");
    }
    return give_cells(in, value, 1, result);
}

bool series_rows(call_context& in, const datum* of, datum& result) {
    const __int128 first = of[0].integer;
    const auto step = in.types.size() > 2 ? of[2].integer : 1;
    if (step == 0) return in.fail("step size cannot equal zero");
    const auto count = std::clamp<__int128>((of[1].integer - first + step) / step, 0, INT64_MAX);
    if (!check_array_size(in, static_cast<std::size_t>(count))) return false;
    const auto cells = in.memory.take_array<datum>(static_cast<std::size_t>(count));
    auto next = first;
    for (auto& each : cells) {
        each = integer_datum(static_cast<std::int64_t>(next));
        next += step;
    }
    result = array_datum(cells);
    return true;
}

// Input for a column of type varchar(n) is checked, whereas a cast cuts it.
bool fitting_text(call_context& in, const datum* of, datum& result) {
    result = of[0];
    const auto text = of[0].text().substr(0, of[0].text().find_last_not_of(' ') + 1);
    if (std::cmp_less_equal(count_characters(text), of[1].integer)) return true;
    return in.fail("value too long for type character varying(" + std::to_string(of[1].integer) +
                   ")");
}

}  // namespace

std::span<const function> rows_functions() {
    constexpr type is = {type_id::jsonb};
    constexpr type values = {type_id::jsonb, true};
    constexpr type texts = {type_id::text, true};
    constexpr type small = {type_id::int4};
    constexpr type large = {type_id::int8};
    constexpr auto row = [&] {
        auto out = make_function("(row)", {{type_id::any}}, is, row_object);
        out.is_strict = false;
        out.is_variadic = true;
        out.mixes_types = true;
        return out;
    }();
    constexpr auto unnest = [&] {
        auto out = make_function("(unnest)", {is}, {type_id::dynamic, true}, element_rows);
        out.accepts_unsorted = true;
        return out;
    }();
    static constexpr function rows[] = {
        row,
        unnest,
        make_function("(row)", {}, is, row_object),
        make_function("(jsonb_array_elements)", {is}, values, element_rows),
        make_function("(jsonb_array_elements_text)", {is}, texts, element_rows),
        make_function("(jsonb_each)", {is}, values, member_rows),
        make_function("(jsonb_each_text)", {is}, texts, member_rows),
        make_function("(jsonb_object_keys)", {is}, texts, key_rows),
        make_function("(jsonb_to_record)", {is}, is, record_object),
        make_function("(jsonb_to_recordset)", {is}, values, record_rows),
        make_function("(generate_series)", {small, small}, {small.id, true}, series_rows),
        make_function("(generate_series)", {small, small, small}, {small.id, true}, series_rows),
        make_function("(generate_series)", {large, large}, {large.id, true}, series_rows),
        make_function("(generate_series)", {large, large, large}, {large.id, true}, series_rows),
        make_function("(fitting text)", {text_type, small}, text_type, fitting_text),
    };
    return rows;
}

}  // namespace weir::transforms::sql
