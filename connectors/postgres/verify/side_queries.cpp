#include "connectors/postgres/verify/side_queries.hpp"

#include "base/text/lists.hpp"

namespace weir::connectors::postgres::verify {
namespace {

using key_column = table_side::key_column;

// Unlike a cast to text, a row uses each type's output function and tells null from ''.
std::string hash_of(const std::string& values) {
    return "md5(convert_to(ROW(" + values + ")::text, 'UTF8'))";
}

std::string id_of(const table_side& side) {
    if (side.key.empty()) return hash_of(base::join(side.values, ", "));
    return hash_of(base::join(side.key, ", ", [](const key_column& each) { return each.value; }));
}

std::string range_of(const table_side& side) {
    return "('x' || " + id_of(side) + ")::bit(16)::int";
}

// A sum does not depend on the order of the rows, and equal rows do not cancel each other.
std::string count_and_hash(const table_side& side) {
    return "count(*), sum(('x' || " + hash_of(base::join(side.values, ", ")) +
           ")::bit(63)::int8) % 9223372036854775783 AS hash";
}

// The key as a JSON array of texts, or the beginning of a row without a key.
std::string label_of(const table_side& side) {
    if (side.key.empty()) return "left(ROW(" + base::join(side.values, ", ") + ")::text, 200)";
    const auto text_of = [](const key_column& each) {
        return "CASE WHEN num_nulls(t." + each.name + ") = 0 THEN concat(t." + each.name + ") END";
    };
    return "to_json(ARRAY[" + base::join(side.key, ", ", text_of) + "])::text";
}

std::string from_where(const table_side& side) {
    return " FROM " + side.from + " t WHERE (" + side.filter + ")";
}

std::string select_by_id(const table_side& side) {
    return "SELECT " + id_of(side) + " COLLATE \"C\" AS id, min(" + label_of(side) +
           ") AS label, " + count_and_hash(side) + ", bool_or(" + side.is_required +
           ") AS is_required";
}

}  // namespace

std::string query_of_ranges(const table_side& side) {
    return "SELECT " + range_of(side) + " AS range, " + count_and_hash(side) + from_where(side) +
           " GROUP BY 1";
}

std::string query_of_rows(const table_side& side) {
    return select_by_id(side) + from_where(side) + " AND get_byte($1::bytea, " + range_of(side) +
           ") = ascii('1') GROUP BY 1 ORDER BY 1";
}

std::string query_of_suspects(const table_side& side, bool by_key) {
    const auto short_hash = [](const std::string& value) {
        return "left(" + hash_of(value) + ", " + std::to_string(column_hash_digits) + ")";
    };
    auto out = select_by_id(side) +
               ", sum(t.xmin::text::int8) AS version, min(array_to_string(ARRAY[" +
               base::join(side.values, ", ", short_hash) + "]::text[], '')) AS column_hashes" +
               from_where(side) + " AND (";
    if (!by_key)
        return out + id_of(side) + ") IN (SELECT json_array_elements_text($1::json)) GROUP BY 1";
    std::size_t place = 0;
    const auto cast = [&place](const key_column& each) {
        return "(k->>" + std::to_string(place++) + ")::" + each.type;
    };
    return out +
           base::join(side.key, ", ", [](const key_column& each) { return "t." + each.name; }) +
           ") IN (SELECT " + base::join(side.key, ", ", cast) +
           " FROM json_array_elements($1::json) AS keys(k)) GROUP BY 1";
}

}  // namespace weir::connectors::postgres::verify
