// run_context: what the operators of one plan share while they run. Pure.
#pragma once

#include "transforms/views/operators/deferred_error.hpp"
#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

// What the operators have found out about the current record of a stream.
struct event_report {
    std::optional<sql::problem> error;
    std::int64_t clock_us = 0;       // the record's time, for functions that complete a date
    std::int64_t time_limit_us = 0;  // a later time does not move the watermark
    std::int64_t time_us = data::no_time;
    bool has_time = false;   // on its way from the current scan
    bool was_ahead = false;  // this event or an earlier one had a time above the limit
    std::int64_t late_time_us = data::no_time;
    bool is_displaced = false;  // it was dropped as a duplicate, although it sorts before the first
};

struct run_context {
    explicit run_context(data::state_store& store) : store(store) {}

    // The exact form of some slots of the row, and back. `bytes` must outlive the values.
    void append_row(const slots& columns, std::string& to) const;
    void read_row(const slots& columns, std::string_view bytes);
    // After append_row(): adds the row's doubt, if it has one. read_row() then sets it again.
    void append_doubt(std::string& to) const;
    // Their ordered form.
    void append_key(const slots& columns, std::string& to);
    void append_order(std::span<const ordered_slot> order, std::string& to);
    void set_null(const slots& columns);
    bool has_null(const slots& columns) const;
    // The first deferred error in these slots; null if there is none.
    const datum* first_failed(const slots& columns) const;
    bool is_reopened(const relation& rows) const;
    // A JSON object. Equal keys have equal bytes.
    void append_json_key(std::span<const named_slot> columns, std::string& to,
                         bool marks_json_null = false);

    data::state_store& store;
    plan* running = nullptr;
    std::vector<datum> row;
    std::vector<value_type> types;
    std::vector<value_type> key_types;  // the same, with the labels of enums in their stored order
    // A deferred error if it is not known whether the row exists, because a condition has failed.
    datum doubt;
    bool has_deferred = false;  // a row may have a deferred error
    // A stack: a loop over rows frees what each of them has allocated.
    data::arena memory;
    std::size_t cache_bytes_max = 0;  // for each operator that gathers changes in memory
    std::size_t waiting_bytes = 0;    // of the waiting_rows of all joins
    std::uint64_t matches_read = 0;   // by all joins of tables
    bool is_damaged = false;          // the store contradicts itself
    bool has_outgrown_plan = false;   // see expand_plan::needs_one_row
    std::int64_t query_time_us = 0;
    std::optional<std::int64_t> now_us;  // for comparisons with the clock
    std::optional<sql::problem> clock_error;

    event_report event;
    std::int64_t watermark_us = data::no_time;
    // The results of the windows up to here are published. It is ahead of the watermark while a
    // rebuild reads streams again; their results and errors are then not reported a second time.
    std::int64_t closed_us = data::no_time;
    bool is_replaying = false;
    // Windows of these definitions have never been published, so those that end after
    // `reopened_us` are computed although the watermark has passed them.
    std::vector<std::string> reopened;
    std::int64_t reopened_us = data::no_time;
};

class saved_doubt {
  public:
    explicit saved_doubt(run_context& in) : in_(in), doubt_(in.doubt) {}
    saved_doubt(const saved_doubt&) = delete;
    saved_doubt& operator=(const saved_doubt&) = delete;
    ~saved_doubt() { in_.doubt = doubt_; }

  private:
    run_context& in_;
    datum doubt_;
};

// Restores some slots. For an operator that overwrites them while those below it are in a loop.
class saved_slots {
  public:
    saved_slots(run_context& in, const slots& columns);
    saved_slots(const saved_slots&) = delete;
    saved_slots& operator=(const saved_slots&) = delete;
    ~saved_slots();

  private:
    run_context& in_;
    const slots& columns_;
    std::span<datum> values_;
};

}  // namespace weir::transforms::views
