// parent_parts: gives a partitioned table the indexes and constraints that its partitions inherit
// from it in the source. Blocks; runs within the sink's transaction.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"
#include "connectors/postgres/sink/table_tree.hpp"

namespace weir::connectors::postgres {

class parent_parts {
  public:
    parent_parts(target_database& database, table_set& tables, const sink_options& options,
                 sdk::host host)
        : database_(database), tables_(tables), options_(options), host_(host) {}

    // Call it when all partitions have their own parts, which Postgres then attaches to the
    // parent's. `builds_links`: the foreign keys; otherwise all other parts, and NOT NULL.
    refusal build(const table_feed& feed, bool builds_links);
    // After a partition has left its parents: drops their parts that no other partition has.
    database_result<void> release(const table_outline& former);

  private:
    std::vector<const table_outline*> partitions_of(std::uint32_t parent) const;
    std::optional<table_part> common_part(const table_part& part) const;
    database_result<void> drop(const table_part& part, const outline_parent& parent);
    refusal require_columns(const table_feed& feed);
    refusal build_one(const table_feed& feed, const table_part& part,
                      const std::vector<table_part>& stored);

    target_database& database_;
    table_set& tables_;
    const sink_options& options_;
    sdk::host host_;
};

}  // namespace weir::connectors::postgres
