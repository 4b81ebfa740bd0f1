// table_tree: gives the target's tables the parents that their definitions name (README.md,
// "Parents and parts"). Blocks; runs within the sink's transaction.
#pragma once

#include <array>
#include <set>

#include "connectors/postgres/sink/cautions.hpp"
#include "connectors/postgres/sink/target_database.hpp"

namespace weir::connectors::postgres {

// Runs DDL and logs it. Returns why the server has refused it, or an empty text.
using refusal = database_result<std::string>;
refusal try_change(target_database& database, const std::string& sql, const sdk::host& host);
// For a change of the table, which may have a parent to lock first.
refusal try_change(target_database& database, const target_table& table, const std::string& sql,
                   const sdk::host& host);
database_result<void> as_obstacle(const refusal& refused);
// Also moves the table to the other schema.
refusal rename_table(target_database& database, const std::array<target_name, 2>& names,
                     const sdk::host& host);

class table_tree {
  public:
    table_tree(target_database& database, const sink_options& options, sdk::host host)
        : database_(database), options_(options), host_(host) {}

    // Detaches what has other parents or bounds.
    refusal leave_former(const target_name& table, const outline_change& change);

    struct placement {
        std::string missing_parent = {};  // why it cannot be created; queries of it fail
        std::string obstacle = {};        // why a parent lacks the table's rows
        bool has_changed = false;
    };
    // `fits_columns`: adds the columns that only one of the two tables has to the other, and a
    // partitioned table's checks to the partition.
    database_result<placement> place(const target_name& table, const table_outline& outline,
                                     bool fits_columns);
    // Does nothing if the table is no partition.
    refusal detach(const target_name& table);
    // With the foreign keys to it, which the source has dropped too. Views are the user's to drop.
    refusal drop(const target_table& table);
    // The partitioned tables above it, the nearest first.
    database_result<std::vector<target_name>> ancestors_of(target_name table,
                                                           std::size_t count_max);
    // The names of the table, which is quoted, and of all below it.
    database_result<std::vector<target_name>> family_of(const std::string& table);
    // Whether a partition below it can hold rows.
    database_result<bool> has_leaves(const target_table& table);
    // Reports a table with rows that is directly below one of these, although no sink writes it.
    refusal find_foreign_rows(const std::set<std::string>& quoted_names);

  private:
    struct link {
        target_name parent;
        std::string bound;
    };
    database_result<std::vector<link>> links_of(const target_name& table);
    refusal leave_all(const target_name& table);
    refusal drop_replaced(const outline_parent& parent);
    refusal create_parent(const target_table& child, const outline_parent& parent,
                          const table_outline& outline);
    refusal attach(const target_table& child, const target_table& parent, const std::string& bound,
                   const table_outline* fitted);
    database_result<void> place_below(const target_name& child, const outline_parent& parent,
                                      const table_outline& outline, bool fits_columns,
                                      placement& into);

    target_database& database_;
    const sink_options& options_;
    sdk::host host_;
};

}  // namespace weir::connectors::postgres
