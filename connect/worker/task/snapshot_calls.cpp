#include "connect/worker/task/snapshot_calls.hpp"

#include "connect/worker/task/plugin_task.hpp"

namespace weir::connect::worker {

snapshot_answer snapshot_call::answer() const {
    const std::lock_guard lock(mutex_);
    return answer_;
}

bool snapshot_call::serve(source_plugin& source) {
    call_end ended;
    if (!request_.empty()) ended = source.snapshot(request_, accepted_);
    std::string progress;
    if (ended.is_ok()) {
        request_.clear();
        ended = source.snapshot({}, progress);
    }
    if (!accepted_.empty()) progress = accepted_;
    const std::lock_guard lock(mutex_);
    answer_ = {ended.status, ended.is_ok() ? progress : ended.reason};
    return ended.status != WEIR_RETRY;
}

void snapshot_calls::add(const std::shared_ptr<snapshot_call>& call) {
    const std::lock_guard lock(mutex_);
    std::erase_if(waiting_, [](const auto& each) { return each.expired(); });
    waiting_.push_back(call);
    has_waiting_ = true;
}

void snapshot_calls::serve(source_plugin& source) {
    if (!has_waiting_) return;
    std::vector<std::weak_ptr<snapshot_call>> taken;
    {
        const std::lock_guard lock(mutex_);
        taken.swap(waiting_);
        has_waiting_ = false;
    }
    for (const auto& each : taken) {
        const auto call = each.lock();
        if (call && !call->serve(source)) add(call);
    }
}

}  // namespace weir::connect::worker
