// ddl_follower: applies a statement of the binlog to the tables' states. Only resolve(),
// rebuild() and add_unannounced() ask the server.
#pragma once

#include "connectors/mysql/tables/table_events.hpp"

namespace weir::connectors::mysql {

class ddl_follower {
  public:
    ddl_follower(task_state& task, table_events& events) : task_(task), events_(events) {}

    // Spells the statement's names as the server stores them, and completes its effects.
    result<> resolve(statement& parsed) const;
    result<> resolve(table_name& name) const;
    // For any resolved DDL but TRUNCATE, OPTIMIZE and REPAIR.
    void apply(const statement& parsed);
    result<> rebuild(const statement& parsed);
    // For a table that has rows in the stream but no CREATE, as if the catalog hides it.
    result<> add_unannounced(table_state& table, bool precedes_takeover);
    // For its first rows.
    void guess_unannounced_rules(table_state& table, const table_definition& definition);

  private:
    result<std::string> lower_case(const std::string& name) const;
    result<> resolve_column(const table_name& table, std::string& name) const;
    result<> resolve_columns(statement& parsed) const;
    result<> add_catalog_columns(statement& parsed) const;
    result<> suspect_hidden_rows(statement& parsed) const;
    result<> complete_effects(statement& parsed) const;
    // The columns of its record key; none without a definition.
    std::vector<std::uint16_t> key_of(const table_state& table) const;
    void create(const table_name& name, const statement& parsed);
    void alter(const table_name& name, const statement& parsed);
    void rename(const statement& parsed);
    void check_origin(table_state& table, const table_state& former,
                      std::vector<std::string> expected);
    void check_exclusion(const table_state& table, const table_name& former);
    void take_name(const table_name& name, const table_state& former);
    void keep_rules(const table_state& former, const table_name& name);
    void follow_origin(const table_state* former, const table_name& name);
    void hide_copied_columns(table_state& table, const std::vector<std::string>& columns);
    void follow_query(table_state& table, const statement& parsed);
    void note_kept_rules(const table_state& table);
    void vacate(const table_name& name, std::string_view cause);
    void note_altered(table_state& table, row_effect effect, const std::string& reason);

    task_state& task_;
    table_events& events_;
};

}  // namespace weir::connectors::mysql
