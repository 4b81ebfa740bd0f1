// constraint_keeper: suspends the constraints that the source's rows or changes violate for a while
// (README.md, "Parents and parts"). Blocks; runs within the sink's transaction.
#pragma once

#include "connectors/postgres/sink/part_sql.hpp"
#include "connectors/postgres/sink/table_set.hpp"
#include "connectors/postgres/sink/table_tree.hpp"

namespace weir::connectors::postgres {

class constraint_keeper {
  public:
    constraint_keeper(target_database& database, table_set& tables, const sink_options& options,
                      sdk::host host)
        : database_(database), tables_(tables), options_(options), host_(host) {}

    // Remembers that the parts and collations of the feed's definition are the source's.
    void note_parts(table_feed& feed);
    // Returns whether it has dropped the violated constraint.
    database_result<bool> suspend(table_feed& feed, const database_error& violation);
    // The table has lost this primary key, and gets the source's as soon as its rows allow it.
    void owe_primary_key(table_feed& feed, const std::string& name);
    // Repeats a refused change of the feed's table without the source's parts and the foreign keys
    // to it. Adds them again, or suspends those that no longer fit.
    database_result<void> force(table_feed& feed, const database_error& refused,
                                const evolution_attempt& attempt);
    // If the change is refused, suspends the source's foreign keys to the feed's table and its
    // parents, and repeats it.
    refusal without_keys_to(table_feed& feed, const std::function<refusal()>& change);
    // Fails for a constraint of the target's own that does not hold, so that the suspension is
    // rolled back. While the table `is_loading`, the source's constraints stay suspended.
    refusal restore(table_feed& feed, bool is_loading);

    refusal drop_unique(table_feed& feed, const std::string& sql);
    refusal allow_null(const target_table& table, const target_column& column);
    refusal add_primary_key(table_feed& feed, const table_outline& outline,
                            const std::string& name);

  private:
    struct dropped_part {
        table_feed* feed;
        std::string name;
        part_statements sql;  // without `add` for a generated column
    };
    using part_filter = std::function<bool(const table_part&)>;
    database_result<void> drop_known(table_feed& feed, const target_table& table,
                                     const part_filter& is_wanted, std::vector<dropped_part>& into);
    // `table` has the columns `owner` (its OID), `nspname` and `relname`.
    database_result<void> drop_known_of(const named_row& table, const part_filter& is_wanted,
                                        std::vector<dropped_part>& into);
    database_result<void> drop_keys_to(const sink_table& table, std::vector<dropped_part>& into);
    bool is_mirrored(const table_feed& feed, const table_part* defined);
    refusal add_again(const table_feed& feed, const std::string& sql, const table_part* defined);
    database_result<bool> suspend_not_null(table_feed& feed, bool may_be_newer);
    database_result<bool> suspend_inherited(const table_part& part);
    database_result<bool> suspend_primary_key(table_feed& feed, const database_error& violation);
    database_result<bool> suspend_part(table_feed& feed, const std::string& name,
                                       const part_statements& sql, bool is_unique);
    void note_suspended(table_feed& feed, const std::string& name, std::string sql);
    refusal restore_primary_key(table_feed& feed, const table_outline& outline);

    target_database& database_;
    table_set& tables_;
    const sink_options& options_;
    sdk::host host_;
};

}  // namespace weir::connectors::postgres
