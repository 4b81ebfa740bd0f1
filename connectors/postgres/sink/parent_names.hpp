// parent_names: keeps each partitioned table of the target under the name that its OID has in the
// source (README.md, "Names of parents"). Blocks; runs within the sink's transaction.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"
#include "connectors/postgres/sink/table_tree.hpp"

namespace weir::connectors::postgres {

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
        std::string_view server;  // as in table_outline
    };
    // Call it before the feed gets the new outline. Where a parent must wait for its name, `text`
    // gets the name that the parent has meanwhile.
    database_result<void> follow(const definition& now, std::string& text);
    // Displaces the parent whose name the defined table has taken.
    database_result<void> free_name(const definition& now);
    // Gives the feed's displaced parents their names, if these are free.
    refusal restore(table_feed& feed);
    // The feed's table or the parent of it that is attached to the copy of another parent.
    database_result<std::optional<target_name>> find_misplaced(const table_feed& feed);
    // For the displaced tables that have no partition left.
    refusal drop_displaced();

  private:
    struct partition {
        table_feed* feed;
        std::size_t level;  // of the parent in its outline
        const outline_parent& parent() const { return feed->outline->known_parents()[level]; }
    };
    using partitions = std::vector<partition>;
    using parent_filter = std::function<bool(const outline_parent&)>;
    enum class outcome : std::uint8_t { renamed, waits, abandoned };
    struct name_change {
        outline_parent from;
        outline_parent to;
    };

    database_result<partitions> find(const definition& now, const parent_filter& matches);
    database_result<bool> is_attached(const partition& table);
    bool is_defined_below(std::int64_t id, const target_name& parent);
    bool is_replayed(const definition& now, const outline_parent& parent);
    database_result<bool> has_later_partitions(const definition& now, const outline_parent& parent);
    database_result<std::optional<outline_parent>> present_name(const definition& now,
                                                                const outline_parent& parent);
    database_result<void> make_room(const definition& now, const outline_parent& parent,
                                    bool has_table);
    database_result<outcome> take_name(const definition& now, const name_change& change);
    database_result<void> displace(const definition& now, const partitions& tables);
    refusal displace_abandoned();
    refusal rename(const definition& now, const name_change& change);

    target_database& database_;
    table_set& tables_;
    const sink_options& options_;
    sdk::host host_;
    table_tree tree_;
    std::vector<outline_parent> abandoned_;  // their partitions move to a table of the new name
    std::set<std::string> abandoned_schemas_;
};

}  // namespace weir::connectors::postgres
