#include "transforms/sql/records/column_caveats.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "transforms/sql/scope.hpp"

namespace weir::transforms::sql {
namespace {

bool is_one_of(std::string_view name, std::initializer_list<std::string_view> names) {
    return std::ranges::count(names, name) > 0;
}

std::string_view difference_in(connect::data::caveat of, std::string_view operation) {
    using connect::data::caveat;
    if (operation == cast_to_number && of != caveat::other_type) return {};
    const bool orders = is_one_of(
        operation, {"<", "<=", ">", ">=", "(greatest)", "(least)", "min", "max", "ORDER BY"});
    const bool compares = orders || operation == "=" || operation == "<>";
    const bool only_passes = is_one_of(operation, {"", "count", "array_agg", "to_jsonb", "(member)",
                                                   "jsonb_build_object", "jsonb_build_array"});
    switch (of) {
        case caveat::order:
            if (!orders) return {};
            return "is ordered by bytes here, but by its collation or enum type in Postgres";
        case caveat::label_order:
            if (operation != "ORDER BY") return {};
            return "is ordered by bytes here, but by the positions of its labels in MySQL; for an "
                   "ENUM, order by array_position(ARRAY[labels], column)";
        case caveat::equality:
            if (!compares) return {};
            return "is compared by bytes here, but by a nondeterministic collation in Postgres";
        case caveat::money:
            if (compares || only_passes || is_one_of(operation, {"+", "-", "sum"})) return {};
            return "is money in Postgres and numeric here, so results are not rounded to cents; "
                   "cast it to numeric to accept that";
        case caveat::other_type:
        case caveat::bit_string:
            if (only_passes || operation.starts_with("(bits to ")) return {};
            if (operation == cast_to_number)
                return "is cast from its text in the record; if it is a bit string, its digits "
                       "count as decimal, and not as binary as in Postgres";
            return "has a type that only Postgres knows, so operators and functions see its "
                   "encoding in the record; cast it, for example to text, to accept that";
        case caveat::interval_length:
            return "is an interval of which the record has only the length, with 30.4375 days for "
                   "a month; set interval.handling.mode = \"string\" on the source";
        case caveat::rounded:
            return "is a numeric that the source rounds to about 15 digits; set "
                   "decimal.handling.mode to \"precise\" or \"string\" on the source";
        case caveat::milliseconds:
            return "is cut to milliseconds by the source's time.precision.mode = \"connect\"";
        default:
            return {};
    }
}

}  // namespace

std::string caveat_warning(const connect::data::typed_column& column, std::string_view operation) {
    const auto difference = difference_in(column.type.differs, operation);
    return difference.empty() ? "" : fmt::format("column \"{}\" {}", column.name, difference);
}

}  // namespace weir::transforms::sql
