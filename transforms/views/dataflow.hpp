// dataflow: the operators of a plan, connected. Pure.
#pragma once

#include "transforms/views/operators/stateless.hpp"
#include "transforms/views/results/outputs.hpp"

namespace weir::transforms::views {

// The columns that a plan reads of one input, in the order of input_use::columns.
using input_cells = std::span<const datum>;

struct table_change {
    std::optional<input_cells> removed = {};
    std::optional<input_cells> added = {};
};

class dataflow {
  public:
    // For the running plan. All arguments outlive it.
    dataflow(run_context& in, result_topics& results, const query_output& query);
    ~dataflow();

    // Once, on empty state.
    void start();
    void push_change(std::size_t input, const table_change& change);
    // Completes the context's `event`.
    void push_event(std::size_t input, input_cells cells);
    void flush();
    // Also finishes the windows up to the context's watermark.
    void close();
    void end_replay();
    // The watermark at which all windows of an event have closed.
    std::int64_t closing_time(std::int64_t time_us) const;
    // Empty if no operator has that space.
    std::string_view space_name(std::uint16_t space) const;
    // Returns nullopt if the node stores nothing.
    std::optional<std::uint16_t> space_of(const plan_node& node) const;

  private:
    struct scan_input {
        row_operator* scan;
        std::vector<std::size_t> cells;  // of its columns
        bool is_timed;
        bool has_changed = false;
    };

    void add(const plan_node& node, row_target next, bool is_timed);
    operator_pointer make(const plan_node& node, row_target next);
    void connect_shares();
    void load(const scan_input& into, input_cells cells);
    bool differs(const scan_input& of, const table_change& change);

    run_context& in_;
    result_topics& results_;
    const query_output& query_;
    std::vector<operator_pointer> operators_;  // each after its inputs
    std::vector<std::unique_ptr<event_gate>> gates_;
    std::vector<row_operator*> event_watchers_;
    std::vector<std::vector<scan_input>> scans_;  // by input
    std::vector<std::string> space_names_;
    std::vector<const plan_node*> space_owners_;
    bool has_stale_lookups_ = true;
    std::array<std::string, 2> compared_;
};

}  // namespace weir::transforms::views
