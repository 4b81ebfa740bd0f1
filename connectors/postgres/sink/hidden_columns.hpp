// hidden_columns: notes where the target may keep clear values of a column that is hidden now: in
// the column itself, under a former name, or in the copy that a renamed table has left. table_notes
// then scans these columns.
#pragma once

#include "connectors/postgres/sink/table_notes.hpp"

namespace weir::connectors::postgres {

class row_mapping;
class table_set;
struct table_feed;

class hidden_columns {
  public:
    hidden_columns(table_notes& notes, const sink_options& options, sdk::host host)
        : notes_(notes), options_(options), host_(host) {}

    // When the task starts: its steps and field lists may have been edited.
    void follow_options(noted_table& table);
    // Call it before the feed gets the outline `now`.
    void note_definition(table_set& tables, table_feed& feed, const table_outline& now);
    // The feed has a row without a definition from this topic, as the sink reads it.
    void note_row(noted_table& table, std::string_view topic, const row_mapping& mapping);
    // The same for the outline that an earlier release has stored.
    void note_outline(noted_table& table, const table_outline& outline);
    // The row's source names the columns that it leaves out, one per line.
    void note_excluded(noted_table& table, const std::string& topic, std::string_view names);
    // The source has begun to mask, hash or truncate the column.
    void note_mask(table_feed& feed, const std::string& name);
    // A field list leaves out a column that the records have.
    void skip(noted_table& table, const std::string& name);
    // The sink no longer writes a column that may have its values.
    void hide(noted_table& table, const std::string& name, bool is_of_source);

  private:
    void note_columns(noted_table& table, const std::string& topic,
                      std::span<const std::string_view> names);
    void follow_column(noted_table& table, const std::string& name);
    void hide_former_names(noted_table& table, const std::string& name);

    table_notes& notes_;
    const sink_options& options_;
    sdk::host host_;
};

}  // namespace weir::connectors::postgres
