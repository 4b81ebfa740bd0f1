// part_builder: with schema.evolution = "mirror", gives a table the source's parts and collations
// (README.md, "Parents and parts"). Blocks; runs within the sink's transaction.
#pragma once

#include "connectors/postgres/sink/constraint_keeper.hpp"
#include "connectors/postgres/sink/parent_parts.hpp"

namespace weir::connectors::postgres {

class part_builder {
  public:
    part_builder(target_database& database, table_set& tables, constraint_keeper& constraints,
                 const sink_options& options, sdk::host host)
        : database_(database),
          tables_(tables),
          constraints_(constraints),
          options_(options),
          host_(host),
          parents_(database, tables, options, host) {}

    // In this order for all tables, because names pass between tables and keys refer to others.
    enum class stage : std::uint8_t {
        drop,
        collate,
        build,
        key,
        name,
        build_parents,
        link,
        link_parents
    };
    static bool has_work(const table_feed& feed, stage at);
    refusal mirror(table_feed& feed, stage at);
    parent_parts& parents() { return parents_; }

    // In every mode, before the next row: changes a nondeterministic collation of the key that the
    // source has left.
    refusal separate_keys(table_feed& feed);
    // Without `mirror`: reports a generated column that the target computes differently.
    refusal check_generated(table_feed& feed);

  private:
    refusal run_stage(table_feed& feed, stage at);
    refusal drop_or_rename(table_feed& feed, const table_part& own, std::uint32_t source_id);
    refusal drop_outdated(table_feed& feed);
    refusal collate(table_feed& feed, bool only_keys);
    refusal change_without_generated(const table_feed& feed, std::string sql);
    // Adds a missing key, and NOT NULL.
    refusal complete_columns(table_feed& feed);
    refusal require_generated(const table_feed& feed);
    refusal complete_primary_key(table_feed& feed);
    // Renames the primary keys of the table and its partitioned parents.
    refusal name_primary_keys(const table_feed& feed, bool may_step_aside);
    refusal build(table_feed& feed, const table_part& part, const std::vector<table_part>& stored);
    refusal build_all(table_feed& feed, bool builds_links);

    target_database& database_;
    table_set& tables_;
    constraint_keeper& constraints_;
    const sink_options& options_;
    sdk::host host_;
    parent_parts parents_;
};

}  // namespace weir::connectors::postgres
