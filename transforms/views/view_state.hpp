// view_state: the parts of a running transform, and the records of the store that describe them.
// FORMAT.md specifies those. Pure.
#pragma once

#include "transforms/views/input/read_progress.hpp"
#include "transforms/views/input/table_rows.hpp"
#include "transforms/views/plan/state_fit.hpp"
#include "transforms/views/plan/window_history.hpp"

namespace weir::transforms::views {

struct view_definition {
    plan_options options;
    std::vector<sql::select_statement> statements = {};
    std::string statements_text = {};  // equal for equal parse trees
    name_list topics = {};
    name_list logs = {};  // the topics whose _op is read
    query_output query = {};
    data::state_owner owner = {};

    bool writes(std::string_view topic) const {
        return std::ranges::count(statements, topic, &sql::select_statement::into) > 0;
    }
    bool accepts_gaps() const { return options.definition.accepts_gaps; }
    std::string reset_command() const { return "`weir reset " + owner.name + '`'; }
};

struct view_input {
    shape_tracker tracker;
    row_reader reader{tracker};
    std::optional<table_rows> rows;
    std::uint16_t space = 0;    // 0 for a former stream
    bool is_returning = false;  // it was a former stream, and has not been assigned since
    bool is_log = false;
    bool is_stream = false;  // as its rows so far were read
    bool has_rows = false;   // any row was read
    data::unwrapping unwrapping = data::unwrapping::never;
    std::string changed_topic;  // both as in partition_facts
    bool has_hidden_delete = false;

    // The ledger has these.
    bool is_unwrapped = false;       // its records are a captured table's rows, without operations
    bool needs_stream = false;       // although it is unwrapped, because the SQL fits no table
    bool is_deferred = false;        // its rows reach the operators when the replay has ended
    bool is_being_checked = false;   // for missed deletes
    bool may_lack_deletes = false;   // and no check was possible
    bool has_former_events = false;  // the state includes a deleted topic of this name
    bool has_keys = false;           // of its records as a stream; see counted_changes.hpp
    bool has_counted_change = false;
    bool is_summed = false;         // the operators' state includes all its records
    bool has_lost_rows = false;     // to a change of the key, and no truncate has followed
    bool has_closed_event = false;  // the current replay has read an event whose window is closed
    bool has_moved_times = false;   // an edit has changed the times of its events
    bool is_removed = false;        // the source has no table for this topic any more
    name_list time_columns;         // that those times were computed from at the last step
    std::string time_text;          // their expressions; empty: not known
    // Both as before the edit that has moved the times; see moved_times.cpp.
    std::string unmoved_time_text;
    std::int64_t unmoved_closing_us = 0;

    bool is_empty() const { return tracker.shape.kind == input_kind::empty; }
};

// What the state belongs to, and what its results were computed for.
struct view_ledger {
    std::string owner;
    bool is_reset = false;             // until the first step after a reset
    window_list windows;               // of the last published step
    std::int64_t open_us = INT64_MAX;  // the start of the earliest one that was still open
    key_label_map key_labels;
    std::string options;    // that affect the layout; empty: an earlier release has built it
    name_list lost_inputs;  // an edit has discarded the state that included their records
    // The watermark that closes the events from before the last edit of a join's interval.
    std::int64_t settled_us = data::no_time;
    // For each fixed window that an edit has removed, the watermark up to which it was published.
    std::map<std::string, std::int64_t> former_windows;
};

struct view_state {
    // `definition` outlives it.
    view_state(data::state_store& store, const view_definition& definition);
    ~view_state();

    result<void> load();
    // What the operators hold in memory must be in the store, unless a rebuild is due.
    void store();
    void warn(const std::string& text) { add_name(warnings, text); }
    // See stateful_transform::compare_outputs().
    void compare_outputs(const std::string& name, std::string_view outputs);
    std::string rename_advice() const;
    // Whether retention has removed records of the input since the last reset.
    bool has_expired(std::size_t input) const;
    // How to compute the result again from all rows of a table.
    std::string reload_advice(std::size_t input) const;
    std::string space_name(std::uint16_t space) const;

    const view_definition& definition;
    const name_list& topics;
    run_context context;
    std::deque<view_input> inputs;
    // An edit has dropped them. If one returns, its published results must not be repeated.
    std::deque<view_input> former_streams;
    read_progress progress;
    result_topics results;
    name_list warnings;

    view_ledger ledger;
    std::string built_statements;  // that the last rebuild ran
    std::string built_layout;      // of the operators' state; empty: a rebuild is due
    name_list dropped_inputs;      // that the last rebuild read, and the SQL does not
    bool has_published = false;
    bool is_described = false;        // the store has all of the above but the progress
    bool is_replaced = false;         // the stored state has no topic in common with the SQL
    bool is_checking_deletes = true;  // false: no input is being checked

  private:
    result<void> read_stored(std::string_view description);
    // Returns whether any input of the stored state is still read.
    bool read_description(value_reader& from);
    void describe(std::string& to) const;
    // The inputs, and then the former streams.
    std::vector<const view_input*> stored_inputs() const;
    void make_inputs();
    void read_ledger(value_reader& from);
    void write_ledger(std::string& to) const;
    void start_anew(std::string_view description);

    std::string stored_progress_;
    std::string former_name_ = "<former name>";
    std::int64_t former_end_ = 0;  // the sum of its offsets, to find the last writer
};

}  // namespace weir::transforms::views
