// memory_ledger: divides a worker's memory budget among its tasks. ../README.md has the rules in
// words. Pure.
//
// Invariants: a task's share is never below base_share(), whatever other tasks hold. Loans are
// granted in the order of their requests, and no loan delays another for more than loan_term_ms.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <vector>

namespace weir::connect::worker::core {

inline constexpr std::size_t share_bytes_min = std::size_t{64} << 10;
// With this share, every buffer has its full size.
inline constexpr std::size_t share_bytes_max = std::size_t{32} << 20;
inline constexpr std::int64_t loan_term_ms = 2000;

// The budget if the user sets none. `process_bytes_max` is the limit of the process's cgroup.
std::size_t default_budget(std::optional<std::uint64_t> process_bytes_max);

// The sizes of one task's buffers. SIZE_MAX leaves a buffer at its own limit.
struct buffer_limits {
    std::size_t fetch_bytes = SIZE_MAX;    // responses whose records have not been taken
    std::size_t batch_bytes = SIZE_MAX;    // one batch of records
    std::size_t produce_bytes = SIZE_MAX;  // records that have not been acknowledged
    std::size_t table_bytes = SIZE_MAX;    // step_queues, which may hold four times as much
    std::size_t event_bytes = SIZE_MAX;    // a view's events, which may take twice as much
};
buffer_limits limits_of_share(std::size_t share_bytes);

class memory_ledger {
  public:
    // What one run holds. The caller stores it, and only update() changes it.
    struct account {
        bool has_backlog = false;
        std::size_t extra_bytes = 0;
    };
    using loan_id = std::uint64_t;

    explicit memory_ledger(std::size_t limit_bytes) : limit_bytes_(limit_bytes) {}

    void add_task() { ++task_count_; }
    void remove_task();
    std::size_t base_share() const;
    // The share of each task if all of them had a backlog and none had a loan.
    std::size_t even_share() const;
    // Returns the run's share from now on. A run ends with `has_backlog` false.
    std::size_t update(account& run, bool has_backlog);

    // Queues the request for a response of this size. Call grant() afterwards.
    loan_id request(std::size_t response_bytes);
    // Also withdraws a request that waits. Call grant() afterwards.
    void repay(loan_id loan);
    // Returns the loans that it grants now.
    std::vector<loan_id> grant(std::int64_t now_ms);
    bool is_waiting(loan_id loan) const { return waiting_.contains(loan); }

    std::size_t limit_bytes() const { return limit_bytes_; }
    // The shares of the tasks with a backlog, and all loans.
    std::size_t used_bytes() const;
    std::size_t waiting_count() const { return waiting_.size(); }

  private:
    struct loan {
        std::size_t bytes = 0;
        std::int64_t due_ms = 0;
    };
    std::size_t reserve_bytes() const { return limit_bytes_ / 2; }
    std::size_t extra_for_backlog() const;

    std::size_t limit_bytes_;
    std::size_t task_count_ = 0;
    std::size_t backlog_count_ = 0;
    std::size_t extra_bytes_ = 0;
    loan_id next_loan_ = 0;
    // By id, which is also the order of their requests and of their terms.
    std::map<loan_id, loan> waiting_;
    std::map<loan_id, loan> current_;
    std::map<loan_id, loan> overdue_;
    std::size_t current_bytes_ = 0;
    std::size_t overdue_bytes_ = 0;
};

}  // namespace weir::connect::worker::core
