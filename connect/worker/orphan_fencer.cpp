#include "connect/worker/orphan_fencer.hpp"

#include "base/log.hpp"
#include "connect/limits/threads.hpp"
#include "connect/worker/task/ownership.hpp"
#include "connect/worker/task/state_owner.hpp"
#include "connect/worker/topics/topic_writer.hpp"

namespace weir::connect::worker {
namespace {

// Waits for the cluster until the worker ends.
void take_id(const task_setup& setup, const std::string& id) {
    const auto taken = topic_writer(setup).open({.transactional_id = id,
                                                 .transaction_timeout = long_transaction_timeout,
                                                 .needs_ownership = false});
    if (taken) return;
    base::log_warn("{}: cannot abort a transaction that its last worker may have left open: {}",
                   task_name(setup), taken.error().reason);
}

void fence_orphan(const task_setup& setup) {
    // The task had failed for that reason, and the ids are those of a running one.
    if (is_foreign_state(setup).value_or(true)) return;
    if (setup.component->kind == pipeline::component_kind::source)
        return take_id(setup, source_transactional_id(setup.component->state_name()));
    // The dead worker's version of the transform may have had state or not.
    if (setup.task == 0) take_id(setup, view_transactional_id(group_of(setup)));
    take_id(setup, transform_transactional_id(setup));
    remove_previous_member(setup);
}

}  // namespace

orphan_fencer::orphan_fencer(std::shared_ptr<const worker_options> options)
    : common_{.options = std::move(options),
              .metrics = std::make_shared<task_metrics>(),
              .control = std::make_shared<run_control>()} {}

orphan_fencer::~orphan_fencer() {
    if (!thread_.joinable()) return;
    common_.control->ask_end();
    thread_.join();
}

void orphan_fencer::add(const component_id& id, std::string group, std::int32_t task) {
    if (id.kind == pipeline::component_kind::sink) return;
    auto setup = common_;
    setup.task = task;
    setup.component = absent_component(id.kind, id.name, std::move(group));
    const std::lock_guard lock(mutex_);
    waiting_.push_back(setup);
    if (is_running_) return;
    if (thread_.joinable()) thread_.join();
    auto started = limits::try_start_thread([this] { run(); });
    is_running_ = started.has_value();
    if (started) {
        thread_ = std::move(*started);
        return;
    }
    base::log_warn("{}: a transaction that its last worker left open stays until it times out: {}",
                   task_name(setup), started.error());
    waiting_.clear();
}

void orphan_fencer::run() {
    std::unique_lock lock(mutex_);
    while (!waiting_.empty() && !common_.control->is_ending()) {
        const auto setup = waiting_.back();
        waiting_.pop_back();
        lock.unlock();
        fence_orphan(setup);
        lock.lock();
    }
    is_running_ = false;
}

}  // namespace weir::connect::worker
