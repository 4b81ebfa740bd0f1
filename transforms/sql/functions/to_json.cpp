#include "transforms/sql/functions/to_json.hpp"

#include "base/text/ascii.hpp"
#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/moment.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {

bool to_json(call_context& in, type is, const datum& of, json& into) {
    into = data::make_null();
    if (of.is_null) return true;
    if (is.is_array) {
        const auto items = in.memory.take_array<json>(of.size);
        for (std::size_t index = 0; index < items.size(); ++index) {
            if (!to_json(in, is.element(), of.items[index], items[index])) return false;
        }
        into = data::make_array(items);
        return check_json_size(in, {&into, 1});
    }
    if (is.id == type_id::jsonb || is.id == type_id::dynamic) {
        into = *of.json;
        return true;
    }
    if (is == boolean_type) {
        into = data::make_integer(WEIR_BOOLEAN, of.integer);
        return true;
    }
    if (is == text_type) {
        into = data::make_string(of.text());
        return true;
    }
    if (is.id == type_id::timestamp || is.id == type_id::timestamptz) {
        const timestamp_style iso = {.separator = 'T',
                                     .zone = is.id == type_id::timestamptz ? "+00:00" : ""};
        into = data::make_string(text_of_timestamp(of.integer, iso, in.memory));
        return true;
    }
    datum text = of;
    if (const auto* by = find_output(is.id); by != nullptr) {
        if (!by->run(in, &of, text)) return false;
    }
    auto shown = text.text();
    const bool is_number = category_of(is) == type_category::number;
    // NaN and infinities are strings, as is what is no number.
    const bool is_plain = is_number && base::is_digit(shown.back());
    // A number of jsonb is a numeric, which has no exponent.
    const bool is_real = is.id == type_id::float4 || is.id == type_id::float8;
    if (datum exact; is_real && shown.contains('e') && read_decimal(shown, in.memory, exact))
        shown = text_of_decimal(exact, in.memory);
    into = is_plain ? data::make_text(WEIR_JSON, shown) : data::make_string(shown);
    return true;
}

}  // namespace weir::transforms::sql
