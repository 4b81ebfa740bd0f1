// shared_columns: notices the DDL of one source table that damages a copy which other sources write
// too, through the same topic or their own sinks. The sink cannot tell their rows apart, so it
// notes such a column as doubtful, which is a problem. Belongs to the task's thread.
#pragma once

#include "connectors/postgres/sink/table_set.hpp"

namespace weir::connectors::postgres {

class shared_columns {
  public:
    struct change_facts {
        bool has_other_writers = false;
        bool is_mysql = false;  // its source reads the table again after a rename or a new default
    };
    // All must outlive it.
    shared_columns(table_set& tables, table_feed& feed, const outline_change& change,
                   change_facts facts)
        : tables_(tables), feed_(feed), before_(change.before), now_(change.now), facts_(facts) {}

    // Before the table is altered: names, defaults, and types that may lose values.
    database_result<void> check_changes(sql_session& target);
    // After it: the name of a column that the sink has dropped returns.
    void check_names(const evolution_plan& plan);

  private:
    bool applies() const;
    bool is_replaced(const outline_column& column) const;
    bool is_renamed(const outline_column& column) const;
    bool may_lose_values(const outline_column& column, const target_column& stored) const;
    database_result<bool> may_lack_default(sql_session& target, const outline_column& column) const;
    void note_doubt(const outline_column& column);

    table_set& tables_;
    table_feed& feed_;
    const table_outline& before_;
    const table_outline& now_;
    change_facts facts_;
};

}  // namespace weir::connectors::postgres
