// memory_budget: the core::memory_ledger that the tasks of a worker share. Thread safe; no call
// waits for memory.
#pragma once

#include <mutex>

#include "base/memory_loan.hpp"
#include "connect/worker/core/memory_ledger.hpp"

namespace weir::connect::worker {

struct memory_usage {
    std::size_t limit_bytes = 0;
    std::size_t used_bytes = 0;
    std::size_t waiting_count = 0;
};

class memory_budget : public std::enable_shared_from_this<memory_budget> {
  public:
    explicit memory_budget(std::size_t limit_bytes) : ledger_(limit_bytes) {}

    // Returns this budget. The task counts for as long as a copy of the result exists.
    std::shared_ptr<memory_budget> add_task();
    std::size_t even_share() const;
    std::size_t update(core::memory_ledger::account& run, bool has_backlog);
    // Any thread may call `on_granted`, which must not block. Overdue loans are noticed only within
    // calls, so a borrower that waits must also ask is_granted() about once a second.
    std::unique_ptr<base::memory_loan> borrow(std::size_t response_bytes,
                                              std::function<void()> on_granted);
    memory_usage usage() const;

  private:
    class loan;
    void grant();  // with the lock held

    mutable std::mutex mutex_;
    core::memory_ledger ledger_;
    std::map<core::memory_ledger::loan_id, std::function<void()>> on_granted_;
};

}  // namespace weir::connect::worker
