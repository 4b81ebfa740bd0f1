#include "connect/worker/task/task_memory.hpp"

#include <algorithm>

#include "base/memory.hpp"
#include "base/time/clock.hpp"

namespace weir::connect::worker {
namespace {

// Bounds how often hundreds of tasks take the budget's lock.
constexpr std::int64_t update_interval_ms = 20;
// A task counts as having a backlog for this long after a large batch.
constexpr std::int64_t backlog_ms = 1000;
constexpr std::size_t large_batch_bytes = std::size_t{128} << 10;
// The connector frees its own buffers within this time.
constexpr std::int64_t trim_delay_ms = 2000;
constexpr std::int64_t trim_interval_ms = 5000;

// A trim covers the heap of the whole process and takes milliseconds, so tasks share it. Returns
// whether there has been one since `since_ms`.
bool share_trim(std::int64_t since_ms) {
    static std::atomic<std::int64_t> trimmed_at_ms = 0;
    auto last_ms = trimmed_at_ms.load();
    if (last_ms >= since_ms) return true;
    const auto now_ms = base::steady_ms();
    if (now_ms - last_ms < trim_interval_ms) return false;
    if (!trimmed_at_ms.compare_exchange_strong(last_ms, now_ms)) return false;
    base::give_back_freed_memory();
    return true;
}

}  // namespace

task_memory::task_memory(std::shared_ptr<memory_budget> budget) : budget_(std::move(budget)) {
    update();
}

task_memory::~task_memory() {
    budget_->update(account_, false);
}

void task_memory::count_batch(std::size_t records, std::size_t bytes) {
    burst_.count_batch(records);
    const auto footprint = bytes + records * kafka::record_overhead_bytes;
    if (footprint < std::min(limits_.batch_bytes / 2, large_batch_bytes)) return;
    backlog_until_ms_ = base::steady_ms() + backlog_ms;
    filled_share_bytes_ = std::max(filled_share_bytes_, share_bytes_);
}

void task_memory::update() {
    const auto now_ms = base::steady_ms();
    const bool has_backlog = now_ms < backlog_until_ms_;
    if (now_ms < update_at_ms_ && has_backlog == account_.has_backlog) return;
    update_at_ms_ = now_ms + update_interval_ms;
    share_bytes_ = budget_->update(account_, has_backlog);
    limits_ = core::limits_of_share(share_bytes_);
    batch_bytes_ = limits_.batch_bytes;
}

bool task_memory::is_release_due() {
    const auto now_ms = base::steady_ms();
    if (now_ms >= trim_at_ms_ && share_trim(trim_at_ms_)) trim_at_ms_ = INT64_MAX;
    // Shares vary a little all the time.
    const bool has_shrunk = share_bytes_ < filled_share_bytes_ / 3 * 2;
    if (!burst_.take_end(now_ms) && !has_shrunk) return false;
    filled_share_bytes_ = 0;
    trim_at_ms_ = std::min(trim_at_ms_, now_ms + trim_delay_ms);
    return true;
}

std::size_t task_memory::poll(kafka::group_consumer& consumer,
                              kafka::group_consumer::poll_times times, std::size_t count_max,
                              kafka::message_batch& into) {
    consumer.limit_memory({.fetch_bytes = limits_.fetch_bytes, .batch_bytes = limits_.batch_bytes});
    const auto bytes_before = into.bytes();
    const auto count = consumer.poll(times, count_max, into);
    count_batch(count, into.bytes() - bytes_before);
    return count;
}

kafka::borrow_function task_memory::lender() const {
    return [budget = budget_](std::size_t bytes, std::function<void()> on_granted) {
        return budget->borrow(bytes, std::move(on_granted));
    };
}

task_setup with_memory(task_setup setup) {
    setup.memory = std::make_shared<task_memory>(setup.budget);
    return setup;
}

}  // namespace weir::connect::worker
