// schema_follower: applies the definitions of `format = "exact"` that concern more than a table's
// columns: its name, its parents, its constraints and its removal (README.md, "Parents and parts").
// Blocks; belongs to the task's thread.
#pragma once

#include "connectors/postgres/sink/parent_names.hpp"
#include "connectors/postgres/sink/part_builder.hpp"

namespace weir::connectors::postgres {

class schema_follower {
  public:
    schema_follower(target_database& database, table_set& tables, const sink_options& options,
                    sdk::host host);

    database_result<void> define(table_feed& feed, const weir_record& record);
    // Before each commit: does what had to wait for the changes of other tables, or for a load.
    database_result<void> settle(const topic_loads& loads);
    // Whether settle() would try something again.
    bool is_due() const;
    // The topics whose rows are not where the source has them.
    std::set<std::string> unsettled_topics() const { return unsettled_; }

  private:
    bool is_followed(const table_feed& feed) const;
    database_result<void> follow_rename(table_feed& feed, const table_outline& outline,
                                        const std::string& origin);
    database_result<void> follow_parents(const table_feed& feed, table_outline& outline,
                                         std::string& text);
    database_result<void> follow_relatives(const table_feed& feed,
                                           const std::vector<shared_column_change>& changes);
    database_result<void> detach_siblings(const table_outline& outline, const std::string& origin);
    database_result<void> leave_former(table_feed& feed, const outline_change& change);
    // Detaches the table from all but its nearest `count` parents.
    database_result<void> keep_parents(table_feed& feed, std::size_t count);
    database_result<void> drop_namesake(table_feed& feed, const table_outline& outline,
                                        std::string_view server);
    bool awaits_siblings(const table_feed& feed) const;
    void recheck_relatives(const table_outline& outdated);
    void note_numbers(table_feed& feed);
    void check_lost_columns(table_feed& feed, const table_outline& outline);
    database_result<void> drop_expressions(table_feed& feed, const table_outline& outline);
    database_result<void> note_removal(table_feed& feed, const base::json::value& removal);
    database_result<bool> make_way(sink_table& table, const database_error& violation);
    bool is_name_of_parent(const target_name& name) const;
    void report_shared_rows(table_feed& feed);
    database_result<void> forget(table_feed& feed);

    refusal remove(table_feed& feed);
    database_result<table_tree::placement> attach(table_feed& feed, const table_outline& outline,
                                                  bool is_at_cut);
    refusal place(table_feed& feed, bool is_at_cut);
    database_result<void> settle_tables(const std::vector<table_feed*>& feeds);
    database_result<void> drop_parents();
    database_result<void> restore_parents(const std::vector<table_feed*>& feeds);
    database_result<void> settle_parts(const std::vector<table_feed*>& feeds,
                                       const topic_loads& loads);
    database_result<void> check_children(const std::vector<table_feed*>& feeds);

    target_database& database_;
    table_set& tables_;
    const sink_options& options_;
    sdk::host host_;
    table_tree tree_;
    constraint_keeper constraints_;
    parent_names parents_;
    part_builder builder_;
    std::vector<target_name> dropped_parents_;
    std::set<std::string> unsettled_;
    std::string obstacle_;  // the first one of the last attempt
    bool has_work_ = true;
    bool is_loading_ = false;  // at the last cut
    std::int64_t failing_since_ms_ = 0;
    std::int64_t retry_at_ms_ = 0;
};

}  // namespace weir::connectors::postgres
