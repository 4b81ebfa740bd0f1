// row_operator: an operator receives changes of its inputs and passes on the changes of its result.
// A change is the shared row with a weight: how many such rows are added, or removed if negative.
// Pure.
//
// Invariants: a row is removed only after it was added, with exactly the same values. When a row
// replaces another, the removal comes first. So the changes so far always add up to a valid result.
//
// An expression that fails yields a deferred_error. An operator never receives a row in which it
// cannot pass that error on: emit() raises the error instead.
#pragma once

#include "transforms/views/operators/run_context.hpp"
#include "transforms/views/state/counted_row.hpp"
#include "transforms/views/state/key_range.hpp"

namespace weir::transforms::views {

class row_operator;

// An input of an operator.
struct row_target {
    row_operator* to = nullptr;
    std::size_t side = 0;
};

struct operator_setup {
    run_context& in;
    const plan_node& node;
    row_target next;
    std::uint16_t space;
};

class row_operator {
  public:
    explicit row_operator(const operator_setup& setup);
    virtual ~row_operator();

    virtual void push(std::int64_t weight, std::size_t side) = 0;
    // Only computes the time of an event that a condition has rejected.
    virtual void probe() {}
    // An event has passed all operators before its gates, or has failed.
    virtual void end_event() {}
    // Yields the result for empty inputs.
    virtual void start() {}
    // Stores and passes on the changes that it has gathered in memory.
    virtual void flush() {}
    // The same, and finishes the windows that end at or before the watermark.
    virtual void close(std::int64_t /*watermark_us*/) { flush(); }
    // A rebuild has read the events again, and has closed the windows that were published.
    virtual void end_replay() {}
    // The watermark that finishes an event of that time.
    virtual std::int64_t closing_time(std::int64_t /*time_us*/) const { return data::no_time; }

    // The deferred error that keeps it from taking the current row; null if there is none.
    virtual const datum* failed_input(std::size_t side) const;
    // Whether conditions further up make the current row irrelevant, whatever its failed values
    // are. It overwrites slots. `checks_nulls`: also where an outer join would have no match.
    virtual bool discards(std::size_t side, bool checks_nulls);

    const plan_node& node() const { return node_; }

  protected:
    void emit(std::int64_t weight) {
        if (in_.has_deferred && !admits(weight)) [[unlikely]]
            return;
        next_.to->push(weight, next_.side);
    }
    // The current row has an error instead of a result. Its removal takes the error back.
    void fail(const sql::problem& why, std::int64_t weight);
    // The same for a deferred error, in a row that the node yields.
    void raise(const datum& deferred, std::int64_t weight);
    // The error of an expression that reads `columns`, as a value. Nothing if it had to be raised.
    std::optional<datum> defer(const sql::problem& why, const slots& columns, std::int64_t weight);
    // Calls discards(), and restores the row.
    bool is_discarded_by(row_target target);
    bool is_discarded_above(bool checks_nulls);
    sql::evaluation evaluation();
    // The conditions of the node. If one fails and no other rejects the row, the row gets a doubt,
    // which the caller must reset. In an outer join or EXISTS the error is raised instead.
    bool holds(std::int64_t weight);
    // Whether one of them is false or null.
    bool rejects_row();
    // Sets `key` to the operator's prefix and the end of the row's window, if it has one.
    void begin_key(const relation& of, std::string& key) const;
    // The last key of the windows that have closed; empty if none can have.
    std::string closed_keys(std::int64_t watermark_us) const;

    run_context& in_;
    const plan_node& node_;
    const row_target next_;
    const std::string prefix_;

  private:
    bool admits(std::int64_t weight);
    bool may_hold(const std::optional<datum>& error, std::int64_t weight);
    data::row_error error_of_row(const sql::problem& why);
    void add_error(const data::row_error& error, const relation& rows, std::int64_t weight);

    const relation& failing_rows_;
    std::vector<sql::row_expression> conditions_;
};

using operator_pointer = std::unique_ptr<row_operator>;

// The keys of a group, without the bounds of the window, which begin_key() stands for.
slots without_window(slots columns, const relation& of);
// The slots that the node passes on from its input.
slots passed_slots(const plan& in, const plan_node& node);

}  // namespace weir::transforms::views
