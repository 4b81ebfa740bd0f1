#include "connect/worker/task/memory_budget.hpp"

#include "base/time/clock.hpp"

namespace weir::connect::worker {

class memory_budget::loan final : public base::memory_loan {
  public:
    loan(std::shared_ptr<memory_budget> budget, std::size_t response_bytes,
         std::function<void()> on_granted)
        : budget_(std::move(budget)) {
        const std::lock_guard lock(budget_->mutex_);
        id_ = budget_->ledger_.request(response_bytes);
        budget_->grant();
        if (budget_->ledger_.is_waiting(id_)) budget_->on_granted_[id_] = std::move(on_granted);
    }
    ~loan() override {
        const std::lock_guard lock(budget_->mutex_);
        budget_->on_granted_.erase(id_);
        budget_->ledger_.repay(id_);
        budget_->grant();
    }
    loan(const loan&) = delete;
    loan& operator=(const loan&) = delete;

    bool is_granted() override {
        const std::lock_guard lock(budget_->mutex_);
        budget_->grant();
        return !budget_->ledger_.is_waiting(id_);
    }

  private:
    std::shared_ptr<memory_budget> budget_;
    core::memory_ledger::loan_id id_ = 0;
};

std::shared_ptr<memory_budget> memory_budget::add_task() {
    {
        const std::lock_guard lock(mutex_);
        ledger_.add_task();
    }
    return {this, [self = shared_from_this()](memory_budget*) {
                const std::lock_guard lock(self->mutex_);
                self->ledger_.remove_task();
            }};
}

std::size_t memory_budget::even_share() const {
    const std::lock_guard lock(mutex_);
    return ledger_.even_share();
}

std::size_t memory_budget::update(core::memory_ledger::account& run, bool has_backlog) {
    const std::lock_guard lock(mutex_);
    const auto share = ledger_.update(run, has_backlog);
    grant();
    return share;
}

std::unique_ptr<base::memory_loan> memory_budget::borrow(std::size_t response_bytes,
                                                         std::function<void()> on_granted) {
    return std::make_unique<loan>(shared_from_this(), response_bytes, std::move(on_granted));
}

memory_usage memory_budget::usage() const {
    const std::lock_guard lock(mutex_);
    return {.limit_bytes = ledger_.limit_bytes(),
            .used_bytes = ledger_.used_bytes(),
            .waiting_count = ledger_.waiting_count()};
}

void memory_budget::grant() {
    for (const auto id : ledger_.grant(base::steady_ms())) {
        if (const auto found = on_granted_.extract(id)) found.mapped()();
    }
}

}  // namespace weir::connect::worker
