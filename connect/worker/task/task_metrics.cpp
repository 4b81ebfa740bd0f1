#include "connect/worker/task/task_metrics.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/time/clock.hpp"
#include "connect/data/value.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::size_t samples_max = 10000;
constexpr std::uint32_t labels_max = 32;
constexpr std::int64_t loss_shown_ms = 3'600'000;

bool is_name(std::string_view name) {
    const auto good = [](char c) { return base::is_alphanumeric(c) || c == '_' || c == ':'; };
    return !name.empty() && name.size() < 256 && !base::is_digit(name[0]) &&
           std::ranges::all_of(name, good);
}

}  // namespace

void task_metrics::count_batch(std::size_t records, std::uint64_t took_us) {
    add(batches);
    add(batch_us, took_us);
    batch_us_max = std::max<std::uint64_t>(batch_us_max, took_us);
    batch_size_max = std::max<std::uint64_t>(batch_size_max, records);
}

void task_metrics::count_retry(std::int64_t now_ms) {
    ++errors.retries;
    ++errors.record_failures;
    errors.last_error_ms = now_ms;
}

void task_metrics::count_lost_input(std::uint64_t offsets, std::string text) {
    add(offsets_lost, offsets);
    const std::lock_guard lock(mutex_);
    loss_ = std::move(text);
    lost_at_ms_ = base::steady_ms();
}

std::string task_metrics::recent_loss() const {
    const std::lock_guard lock(mutex_);
    return base::steady_ms() - lost_at_ms_ < loss_shown_ms ? loss_ : std::string();
}

void task_metrics::set_sample(const weir_metric& from) {
    const auto name = data::view(from.name);
    if (!is_name(name) || from.label_count > labels_max) return;
    base::metric_labels labels;
    for (std::uint32_t index = 0; index < from.label_count; ++index) {
        const auto key = data::view(from.labels[index].key);
        if (!is_name(key) || key == "connector" || key == "task") continue;
        labels.emplace_back(key, data::view(from.labels[index].value));
    }
    sample_key key(name, std::move(labels));
    const std::lock_guard lock(mutex_);
    if (from.gone != 0) {
        samples_.erase(key);
        return;
    }
    const auto found = samples_.find(key);
    if (found != samples_.end()) {
        found->second.value = from.value;
        return;
    }
    if (samples_.size() >= samples_max) return;
    samples_.emplace(std::move(key), sample{.is_counter = from.counter != 0,
                                            .help = std::string(data::view(from.help)),
                                            .value = from.value});
}

void task_metrics::clear_samples() {
    const std::lock_guard lock(mutex_);
    samples_.clear();
}

void task_metrics::add_samples(const base::metric_labels& labels,
                               std::map<std::string, base::metric_family>& into) const {
    const std::lock_guard lock(mutex_);
    for (const auto& [key, of] : samples_) {
        auto& family = into[key.first];
        family.name = key.first;
        if (family.help.empty()) family.help = of.help;
        family.type = of.is_counter ? base::metric_type::counter : base::metric_type::gauge;
        auto all = key.second;
        all.insert(all.begin(), labels.begin(), labels.end());
        auto& made = family.samples.emplace_back();
        made.labels = std::move(all);
        made.value = of.value;
    }
}

void task_metrics::set_view(view_gauges gauges) {
    const std::lock_guard lock(mutex_);
    view_ = std::make_shared<const view_gauges>(std::move(gauges));
}

std::shared_ptr<const view_gauges> task_metrics::view() const {
    const std::lock_guard lock(mutex_);
    return view_;
}

void task_metrics::set_lags(std::vector<partition_lag> lags) {
    const std::lock_guard lock(mutex_);
    lags_ = std::move(lags);
}

std::vector<partition_lag> task_metrics::fetched_lags() const {
    const std::lock_guard lock(mutex_);
    return lags_;
}

void task_metrics::set_measured_lags(std::optional<std::vector<partition_lag>> lags) {
    const std::lock_guard lock(mutex_);
    measured_lags_ = std::move(lags);
    measuring_error_.clear();
}

void task_metrics::set_measuring_error(std::string reason) {
    const std::lock_guard lock(mutex_);
    measuring_error_ = std::move(reason);
}

std::string task_metrics::measuring_error() const {
    const std::lock_guard lock(mutex_);
    return measuring_error_;
}

std::vector<partition_lag> task_metrics::lags() const {
    const std::lock_guard lock(mutex_);
    return measured_lags_.value_or(lags_);
}

}  // namespace weir::connect::worker
