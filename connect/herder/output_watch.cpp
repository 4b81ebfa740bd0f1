#include "connect/herder/output_watch.hpp"

#include <algorithm>

#include "base/bounded_file.hpp"
#include "base/log.hpp"
#include "connect/stores/private_file.hpp"

namespace weir::connect::herder {
namespace {

constexpr milliseconds output_review_interval{1000};
constexpr milliseconds arrival_time_max{60'000};
constexpr std::uintmax_t outputs_bytes_max = 64U << 20;

}  // namespace

output_watch::output_watch(const std::filesystem::path& directory)
    : path_(directory / "outputs.json"),
      complete_at_(deadline_after(arrival_time_max)),
      history_(base::read_bounded(path_, outputs_bytes_max).value_or("")) {}

void output_watch::note_change() {
    const std::lock_guard lock(mutex_);
    has_changed_ = true;
}

deadline output_watch::due_at() const {
    const std::lock_guard lock(mutex_);
    if (has_changed_) return reviewed_at_ + output_review_interval;
    return reviewed_at_ < complete_at_ ? complete_at_ : deadline::max();
}

void output_watch::review(const std::function<std::vector<local_ptr>()>& load) {
    const auto now = deadline::clock::now();
    std::unique_lock lock(mutex_);
    has_changed_ = false;
    reviewed_at_ = now;
    lock.unlock();
    const auto owners = load();
    pipeline::component_list all;
    for (const auto& each : owners)
        all.push_back(each->component.get());
    auto found = history_.review(all, now >= complete_at_);
    if (const auto text = history_.take_changed_text()) {
        const auto failure = stores::replace_private_file(path_, *text);
        if (!failure.empty()) base::log_warn("{}", failure);
    }
    lock.lock();
    for (const auto& each : found) {
        if (std::ranges::count(problems_, each) == 0) base::log_warn("{}", each);
    }
    problems_ = std::move(found);
}

std::vector<std::string> output_watch::problems() const {
    const std::lock_guard lock(mutex_);
    return problems_;
}

}  // namespace weir::connect::herder
