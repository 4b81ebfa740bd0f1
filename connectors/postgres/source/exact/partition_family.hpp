// partition_family: the other tables that were last defined below a partition's root (README.md,
// "Partitions"). Queries the catalog.
#pragma once

#include "connectors/postgres/source/exact/definition.hpp"

namespace weir::connectors::postgres {

// Null if the table is no partition, or its parents are not known.
const table_facts::ancestor* partition_root(const table_definition& table);
// If the partition or a parent was detached after the layout was taken, and attached again: the
// number of parents below that place.
std::optional<std::size_t> parents_below_new_link(const table_layout& layout,
                                                  const partition_links& now);

// Finds the tables that no longer inherit from a parent, and makes their definitions due.
database_result<std::vector<detached_table>> find_former_children(
    sql_session& catalogue, const std::map<oid, table_layout*>& children);

class partition_family {
  public:
    partition_family(const table_definition& partition, sql_session& catalogue);

    // Ignores the layout unless it is a sibling's.
    void add(const std::string& name, table_layout& layout);
    struct sibling {
        const std::string* name;
        table_layout* layout;
    };
    const std::map<oid, sibling>& siblings() const { return siblings_; }

    // Finds the siblings that have left, and removes the lost parents from their layouts. Makes
    // all siblings repeat their definitions.
    database_result<std::vector<detached_table>> find_detached();
    enum class state : std::uint8_t {
        empty,   // the root has no other partition
        behind,  // no sibling's definition shows the root's present columns
        current
    };
    database_result<state> compare() const;

  private:
    const table_definition& partition_;
    sql_session& catalogue_;
    oid root_;
    table_layout own_;
    std::map<oid, sibling> siblings_;
};

}  // namespace weir::connectors::postgres
