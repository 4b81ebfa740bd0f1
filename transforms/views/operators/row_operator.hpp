// row_operator: an operator receives changes of its inputs and passes on the changes of its result.
// A change is the shared row with a weight: how many such rows are added, or removed if negative.
// Pure.
//
// Invariants: a row is removed only after it was added, with exactly the same values. When a row
// replaces another, the removal comes first. So the changes so far always add up to a valid result.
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
    // Yields the result for empty inputs.
    virtual void start() {}
    // Stores and passes on the changes that it has gathered in memory.
    virtual void flush() {}
    // The same, and finishes the windows that end at or before the watermark.
    virtual void close(std::int64_t /*watermark_us*/) { flush(); }
    // The watermark that finishes an event of that time.
    virtual std::int64_t closing_time(std::int64_t /*time_us*/) const { return data::no_time; }

    const plan_node& node() const { return node_; }

  protected:
    void emit(std::int64_t weight) { next_.to->push(weight, next_.side); }
    // The current row has an error instead of a result. Its removal takes the error back.
    void fail(const sql::problem& why, std::int64_t weight);
    sql::evaluation evaluation();
    // The conditions of the node. An error counts as false.
    bool holds(std::int64_t weight);
    // Sets `key` to the operator's prefix and the end of the row's window, if it has one.
    void begin_key(const relation& of, std::string& key) const;
    // The last key of the windows that have closed; empty if none can have.
    std::string closed_keys(std::int64_t watermark_us) const;

    run_context& in_;
    const plan_node& node_;
    const row_target next_;
    const std::string prefix_;

  private:
    const relation& failing_rows_;
    std::vector<sql::row_expression> conditions_;
};

using operator_pointer = std::unique_ptr<row_operator>;

// The keys of a group, without the bounds of the window, which begin_key() stands for.
slots without_window(slots columns, const relation& of);
// The slots that the node passes on from its input.
slots passed_slots(const plan& in, const plan_node& node);

}  // namespace weir::transforms::views
