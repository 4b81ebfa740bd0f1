// side_queries: the statements that read one side of a comparison. Pure.
//
// A row's id is the hash of its key, or of all its values if it has no key. The first 16 bits of
// the id are its range, so both servers agree on ranges and order whatever their collations are.
#pragma once

#include <string>
#include <vector>

namespace weir::connectors::postgres::verify {

inline constexpr std::size_t range_count = 1 << 16;
inline constexpr std::size_t column_hash_digits = 8;

// Its expressions call the table `t`.
struct table_side {
    struct key_column {
        std::string name;  // quoted
        std::string type;
        std::string value;
    };
    std::string from;  // ONLY "public"."orders"
    std::vector<std::string> values = {};
    std::vector<key_column> key = {};
    std::string filter = "true";
    std::string is_required = "true";  // the rows that the other side must have
};

// range, count and hash of each range that has rows.
std::string query_of_ranges(const table_side& side);
// id, label, count, hash and is_required, by id. $1 has a digit for each range; 1 selects it.
std::string query_of_rows(const table_side& side);
// The same with version and column_hashes, for some rows. $1 is a JSON array of their labels if
// `by_key`, and otherwise of their ids, which takes a scan of the table.
std::string query_of_suspects(const table_side& side, bool by_key);

}  // namespace weir::connectors::postgres::verify
