// hidden_columns: notes where the target may keep clear values of a column that is hidden now: in
// the column itself, under a former name, or in the copy that a renamed table has left. table_notes
// then scans these columns.
#pragma once

#include "connectors/postgres/sink/table_notes.hpp"

namespace weir::connectors::postgres {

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
    // The feed has a row without an event from this topic, as the sink reads it.
    void note_input(noted_table& table, std::string_view topic);
    // Records without definitions have the columns of `now`, and may omit the values of others.
    // The source names the columns that it leaves out, one per line. Both return whether that
    // changes which columns are hidden.
    bool note_columns(table_feed& feed, const table_outline& now,
                      std::span<const std::string> omitted);
    bool note_excluded(noted_table& table, std::string_view names);
    // A field list leaves out a column that the records have.
    void skip(noted_table& table, const std::string& name);
    // The sink no longer writes a column that may have its values.
    void hide(noted_table& table, const std::string& name, bool is_of_source);

  private:
    // What the sink's steps do to a column in the topics of its feed.
    struct hiding {
        std::int64_t topics = 0;  // in which they hide it
        bool is_excluded = true;  // in all topics
    };

    void hide_former_names(noted_table& table, const std::string& name);
    hiding hiding_of(const noted_table& table, const std::string& name) const;

    table_notes& notes_;
    const sink_options& options_;
    sdk::host host_;
};

}  // namespace weir::connectors::postgres
