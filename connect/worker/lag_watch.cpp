#include "connect/worker/lag_watch.hpp"

#include <algorithm>
#include <map>

#include "connect/kafka/offsets.hpp"
#include "connect/worker/core/sink_progress.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/topics/topic_watch.hpp"

namespace weir::connect::worker {
namespace {

using lags_result = kafka::client_result<std::vector<partition_lag>>;

constexpr milliseconds measure_interval{1000};
// With more stalled components, they take turns.
constexpr std::size_t measures_per_interval_max = 50;
constexpr milliseconds measure_timeout{2000};

lags_result query_lags(kafka::consumer& client, const pipeline::component& of,
                       const std::vector<kafka::group_offset>& inputs) {
    std::vector<partition_lag> out;
    if (inputs.empty()) return out;
    const auto offsets_at = [&](std::int64_t where) {
        std::vector<kafka::assignment> wanted;
        wanted.reserve(inputs.size());
        for (const auto& each : inputs)
            wanted.push_back({.topic = each.topic, .partition = each.partition, .offset = where});
        return kafka::offsets_at_times(client, std::move(wanted), measure_timeout);
    };
    const auto begins = offsets_at(kafka::from_beginning);
    if (!begins) return std::unexpected(begins.error());
    const auto ends = offsets_at(kafka::from_end);
    if (!ends) return std::unexpected(ends.error());
    for (std::size_t index = 0; index < inputs.size(); ++index) {
        const auto begin = (*begins)[index].offset;
        const auto end = (*ends)[index].offset;
        auto next = inputs[index].offset;
        if (next < begin) next = of.from_beginning ? begin : end;
        out.push_back({.topic = inputs[index].topic,
                       .partition = inputs[index].partition,
                       .lag = std::max<std::int64_t>(end - next, 0)});
    }
    return out;
}

class lag_meter {
  public:
    explicit lag_meter(const worker_options& options)
        : options_(query_client_options(options, "weir-lag")), groups_(options) {}

    // Also refreshes the leaders that the client knows.
    void list_topics() { topics_ = list_all_topics(client_, options_); }
    bool has_topics() const { return topics_.has_value(); }

    lags_result measure(const task_setup& setup) {
        if (!topics_) return std::unexpected(topics_.error());
        const auto committed = groups_.read(setup, *topics_);
        if (!committed) return std::unexpected(committed.error());
        return query_lags(*client_, *setup.component, *committed);
    }

  private:
    kafka::client_options options_;
    group_offsets_reader groups_;
    std::unique_ptr<kafka::consumer> client_;
    kafka::client_result<std::vector<kafka::topic_info>> topics_;
};

// Whether the first local task reports the partitions that no local task reads. If the component
// has tasks on other nodes, those may read them.
bool reports_unread_partitions(const std::vector<task_setup>& tasks) {
    const auto& first = tasks.front();
    if (std::cmp_greater_equal(tasks.size(), first.component->tasks)) return true;
    return first.task == 0 && first.metrics->fetched_lags().empty();
}

// A partition counts for the task that reads it.
void publish_lags(const lags_result& lags, const std::vector<task_setup>& tasks) {
    if (!lags) {
        const auto reason = offsets_problem(tasks.front(), lags.error());
        for (const auto& each : tasks)
            each.metrics->set_measuring_error(reason);
        return;
    }
    std::map<core::partition_name, std::size_t> owners;
    for (std::size_t task = 0; task < tasks.size(); ++task) {
        for (const auto& each : tasks[task].metrics->fetched_lags())
            owners[{each.topic, each.partition}] = task;
    }
    std::vector<std::vector<partition_lag>> shares(tasks.size());
    const bool reports_unread = reports_unread_partitions(tasks);
    for (const auto& each : *lags) {
        const core::partition_name name(each.topic, each.partition);
        if (reports_unread || owners.contains(name)) shares[owners[name]].push_back(each);
    }
    for (std::size_t task = 0; task < tasks.size(); ++task)
        tasks[task].metrics->set_measured_lags(std::move(shares[task]));
}

}  // namespace

lag_watch::lag_watch(std::function<std::vector<watched>()> list)
    : list_(std::move(list)), thread_([this] { run(); }) {}

lag_watch::~lag_watch() {
    {
        const std::lock_guard lock(mutex_);
        is_ending_ = true;
    }
    ended_.notify_all();
    thread_.join();
}

bool lag_watch::wait(milliseconds time) {
    std::unique_lock lock(mutex_);
    return !ended_.wait_for(lock, time, [this] { return is_ending_; });
}

void lag_watch::run() {
    std::optional<lag_meter> meter;
    std::size_t turn = 0;
    while (wait(measure_interval)) {
        std::vector<watched> stalled;
        for (auto& component : list_()) {
            if (component.is_stalled) {
                stalled.push_back(std::move(component));
                continue;
            }
            for (const auto& each : component.tasks)
                each.metrics->set_measured_lags(std::nullopt);
        }
        if (stalled.empty()) {
            meter.reset();
            continue;
        }
        if (!meter) meter.emplace(*stalled.front().tasks.front().options);
        meter->list_topics();
        // An unreachable cluster is reported for all at once.
        auto count = stalled.size();
        if (meter->has_topics()) count = std::min(count, measures_per_interval_max);
        for (; count > 0 && wait(milliseconds(0)); --count) {
            const auto& tasks = stalled[turn++ % stalled.size()].tasks;
            publish_lags(meter->measure(tasks.front()), tasks);
        }
    }
}

}  // namespace weir::connect::worker
