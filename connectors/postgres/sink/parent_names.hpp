// parent_names: keeps each partitioned table of the target under the name that its OID has in the
// source (README.md, "Names of parents"). Blocks; runs within the sink's transaction.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"
#include "connectors/postgres/sink/table_tree.hpp"

namespace weir::connectors::postgres {

// Whether another partitioned table has taken the name of one of the table's parents.
bool has_displaced_parent(const table_outline& outline);

class parent_names {
  public:
    parent_names(target_database& database, table_set& tables, const sink_options& options,
                 sdk::host host)
        : database_(database),
          tables_(tables),
          options_(options),
          host_(host),
          tree_(database, options, host) {}

    struct definition {
        const table_feed& feed;
        const table_outline& outline;
        const std::string& origin;  // as in table_note
    };
    // Call it before the feed gets the new outline.
    refusal follow(const definition& now);
    // Drops the displaced tables that have no partition left.
    refusal drop_displaced();

  private:
    struct partition {
        table_feed* feed;
        std::size_t level;  // of the parent in its outline
        const outline_parent& parent() const { return feed->outline->known_parents()[level]; }
    };
    using partitions = std::vector<partition>;
    using parent_filter = std::function<bool(const outline_parent&)>;

    database_result<partitions> find(const definition& now, const parent_filter& matches);
    database_result<bool> is_attached(const partition& table);
    database_result<std::optional<outline_parent>> present_name(const definition& now,
                                                                const outline_parent& parent);
    refusal make_room(const definition& now, const outline_parent& parent);
    refusal rename(const definition& now, const outline_parent& former, const target_name& name);
    refusal detach(const partition& table);

    target_database& database_;
    table_set& tables_;
    const sink_options& options_;
    sdk::host host_;
    table_tree tree_;
};

}  // namespace weir::connectors::postgres
