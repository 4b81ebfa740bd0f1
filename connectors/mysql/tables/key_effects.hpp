// key_effects: whether an ALTER TABLE may change record keys, or make rows duplicates, in a way
// that the table's next definition does not show. In doubt the answer is yes.
#pragma once

#include "connectors/mysql/server/session.hpp"
#include "connectors/mysql/tables/table_state.hpp"

namespace weir::connectors::mysql {

// The columns of a record key, as indexes into the table's definition.
using key_columns = std::span<const std::uint16_t>;

// Whether the statement changes a key column's type, other than by widening an integer.
bool modifies_key(const table_state& table, key_columns key, const statement& parsed);
// Whether rows may get other keys, even if the key's types look the same afterwards.
bool renews_keys(const table_state& table, key_columns key, const statement& parsed);
// A generated column changes with the columns that it is computed from, and with the table's
// default collation. A stored one also changes if the table is rebuilt in a session with other
// settings, such as the time zone.
result<row_effect> effect_on_generated_columns(session& server, const table_state& table,
                                               key_columns key, const statement& parsed);
// Copies need the rows again if a new index may be the first to make the record key unique.
row_effect effect_of_unique_index(const table_state& table, key_columns key,
                                  const statement& parsed);

// Whether rows of the table may violate its constraints in a copy that the statement has altered.
// The tools for online schema changes drop such rows. Ignores the constraints that it adds.
bool may_violate_constraint(const table_state& table, key_columns key,
                            const std::optional<constrained_columns>& constraints,
                            const statement& parsed);

}  // namespace weir::connectors::mysql
