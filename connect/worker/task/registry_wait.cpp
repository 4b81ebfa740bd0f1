#include "connect/worker/task/registry_wait.hpp"

#include "base/log.hpp"
#include "base/time/backoff.hpp"
#include "base/time/clock.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::int64_t registry_backoff_ms_min = 100;
constexpr std::int64_t registry_backoff_ms_max = 2000;
constexpr std::int64_t open_transaction_ms_max = 10'000;
constexpr const char* registry_restart_text = "restarts after waiting for the schema registry: ";

}  // namespace

registry_wait::~registry_wait() {
    if (backoff_ms_ > 0) setup_.control->set_trouble({});
}

bool registry_wait::sleep(const std::string& reason) {
    auto& control = *setup_.control;
    if (backoff_ms_ == 0) {
        since_ms_ = base::steady_ms();
        base::log_warn("{}: {}; retrying", task_name(setup_), reason);
    }
    reason_ = reason;
    backoff_ms_ = base::next_backoff(backoff_ms_, registry_backoff_ms_min, registry_backoff_ms_max);
    setup_.metrics->count_retry(base::wall_ms());
    control.set_trouble(reason);
    control.wait(milliseconds(backoff_ms_));
    return !control.is_ending();
}

bool registry_wait::is_overdue() const {
    if (setup_.control->is_paused()) return true;
    return backoff_ms_ > 0 && base::steady_ms() - since_ms_ >= open_transaction_ms_max;
}

run_end registry_wait::restart() const {
    return registry_restart(setup_, reason_);
}

run_end registry_restart(const task_setup& setup, const std::string& reason) {
    if (setup.control->is_ending()) return asked();
    return {core::end_kind::may_heal, registry_restart_text + reason, registry_backoff_ms_min};
}

bool is_registry_restart(const run_end& ended) {
    return ended.reason.starts_with(registry_restart_text);
}

}  // namespace weir::connect::worker
