// key_order: how a back-fill goes through a table by its key. Chunks are told apart by
// `(key) > (last key) ORDER BY key`: both must mean the same order, and no two rows may be equal in
// it. ORDER BY always takes the type's own operators; `>` is looked up by names and types.
#pragma once

#include <string>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"

namespace weir::connectors::postgres {

struct key_order {
    // By column of the key: the type as which it is compared; empty: its own. `>` is not found for
    // a domain of an enum, nor for a composite type and a text.
    std::vector<std::string> types;
    // Where the operators are besides pg_catalog, as search_path has it: "extensions", "app".
    std::string schemas;
    // The index that keeps the key unique has the order of ORDER BY: neither another collation nor
    // another operator class.
    bool is_total = true;
};

// Of the key that key_of() gives.
database_result<key_order> read_key_order(sql_session& on, const table_facts& table);

// Sets search_path; the user's own is for SQL of the user's.
database_result<void> set_path(sql_session& on, const key_order& order, bool with_user_path);

}  // namespace weir::connectors::postgres
