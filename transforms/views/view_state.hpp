// view_state: the parts of a running transform, and the records of the store that describe them.
// FORMAT.md specifies those. Pure.
#pragma once

#include "transforms/views/input/read_progress.hpp"
#include "transforms/views/input/table_rows.hpp"

namespace weir::transforms::views {

struct view_input {
    shape_tracker tracker;
    row_reader reader{tracker};
    std::optional<table_rows> rows;
    std::uint16_t space = 0;
    bool is_log = false;
    bool is_stream = false;  // as its rows so far were read
    bool has_rows = false;   // any row was read

    bool is_empty() const { return tracker.shape.kind == input_kind::empty; }
};

struct view_state {
    view_state(data::state_store& store, name_list topics);
    ~view_state();

    result<void> load();
    // What the operators hold in memory must be in the store, unless a rebuild is due.
    void store();
    void warn(const std::string& text) { add_name(warnings, text); }
    std::string space_name(std::uint16_t space) const;

    const name_list topics;
    run_context context;
    std::deque<view_input> inputs;
    read_progress progress;
    result_topics results;
    name_list warnings;

    std::string built_statements;  // that the last rebuild ran
    std::string built_layout;      // of the operators' state; empty: a rebuild is due
    bool has_published = false;
    bool is_described = false;  // the store has all of the above but the progress

  private:
    void read_description(value_reader& from);
    void describe(std::string& to) const;

    std::string stored_progress_;
};

}  // namespace weir::transforms::views
