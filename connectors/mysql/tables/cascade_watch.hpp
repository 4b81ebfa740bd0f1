// cascade_watch: reads the cascading foreign keys, and acts on on_cascade when a parent row
// changes. It queries the catalog.
#pragma once

#include "connectors/mysql/tables/cascades.hpp"
#include "connectors/mysql/tables/table_events.hpp"

namespace weir::connectors::mysql {

// The keys that can change captured tables.
result<cascade_graph> read_cascade_graph(session& server, const source_settings& settings);
// Empty if the user may read all of them.
std::string unreadable_keys_problem(const cascade_graph& graph, const source_settings& settings);

class cascade_watch {
  public:
    cascade_watch(task_state& task, table_events& events) : task_(task), events_(events) {}

    // Reads the keys of the catalog.
    result<> load();
    // Once the tables are surveyed: adds their stored keys, and stores those of the catalog.
    void join_stored_keys();
    // Returns whether any key may have changed.
    result<bool> follow(const statement& parsed);
    // Reads the keys of these tables and of their ancestors from the catalog.
    result<> read_tables(std::vector<table_name> names);
    // Drops the keys that the catalog has lacked, once the stream has caught up with it.
    result<> settle(const binlog_place& delivered);
    const cascade_graph& graph() const { return graph_; }
    void act(std::span<const cascade_graph::effect> effects, const table_name& parent);
    // Call it after follow() for DDL from before a takeover, when the foreign keys were unknown.
    void report_unknown_keys(const statement& parsed);

  private:
    struct catalog_keys {
        std::vector<cascading_key> keys;
        std::optional<binlog_place> binlog_end;  // at some time after they were read
    };

    std::vector<cascading_key> keys_of(const table_name& child) const;
    void add_descendants(const table_name& parent, std::set<table_name>& into) const;
    void follow_unreadable_keys();
    void repair_descendants(const table_name& unreadable);
    void report_hidden_cascades();
    bool has_unfollowed_keys(const table_name& name) const;
    bool brings_unfollowed_keys(const table_name& former, const table_name& name,
                                const std::vector<table_name>& unfollowed) const;
    result<> note_unfollowed_keys(const std::vector<table_name>& names);
    std::set<table_name> unlinked_by(const statement& parsed) const;
    void check_unfollowed_keys(const statement& parsed);
    void follow_cascade(table_state& table, std::string difference);
    void store_keys(const table_name& child, std::vector<cascading_key> keys);
    void keep_earlier_keys(const table_name& child);
    void rename_table(const table_name& former, const table_name& name);
    void rename_column(const table_name& table, const std::string& former, const std::string& name);
    void follow_constraints(const table_name& child, const statement& parsed);

    task_state& task_;
    table_events& events_;
    cascade_graph graph_;
    std::map<table_name, catalog_keys> unsettled_;  // the graph has more keys of these tables
    bool has_unread_keys_ = true;                   // any table may have `unread_keys`
};

}  // namespace weir::connectors::mysql
