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
    // Whether no sibling's definition shows the present columns of the root.
    database_result<bool> is_behind() const;

  private:
    const table_definition& partition_;
    sql_session& catalogue_;
    oid root_;
    table_layout own_;
    std::map<oid, sibling> siblings_;
};

}  // namespace weir::connectors::postgres
