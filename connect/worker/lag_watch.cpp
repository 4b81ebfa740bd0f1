#include "connect/worker/lag_watch.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "connect/kafka/offsets.hpp"
#include "connect/worker/core/sink_progress.hpp"
#include "connect/worker/group_offsets.hpp"

namespace weir::connect::worker {
namespace {

using lags_result = kafka::client_result<std::vector<partition_lag>>;

constexpr milliseconds measure_interval{1000};
constexpr milliseconds measure_timeout{2000};

lags_result query_lags(kafka::consumer& client, const pipeline::component& of) {
    const auto committed = input_offsets(client, of, measure_timeout);
    if (!committed) return std::unexpected(committed.error());
    const auto& inputs = *committed;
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

// Creates `client` if it is null.
lags_result measure_lags(std::unique_ptr<kafka::consumer>& client, const task_setup& setup) {
    if (!client) {
        auto made = make_offsets_client(setup);
        if (!made) return std::unexpected(made.error());
        client = std::move(*made);
    }
    // Discards connection errors, which would pile up in the client's queue.
    client->poll(milliseconds(0), 100, [](const auto&) {});
    return query_lags(*client, *setup.component);
}

// A partition counts for the task that reads it, or for the first task if none does.
void publish_lags(const lags_result& lags, const std::vector<task_setup>& tasks) {
    if (!lags) {
        const auto reason = fmt::format("cannot read offsets from the cluster at {}: {}",
                                        tasks.front().options->bootstrap, lags.error().text);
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
    for (const auto& each : *lags)
        shares[owners[{each.topic, each.partition}]].push_back(each);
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
    std::map<std::shared_ptr<const pipeline::component>, std::unique_ptr<kafka::consumer>> clients;
    while (wait(measure_interval)) {
        auto earlier = std::exchange(clients, {});
        for (const auto& [tasks, is_stalled] : list_()) {
            if (!is_stalled) {
                for (const auto& each : tasks)
                    each.metrics->set_measured_lags(std::nullopt);
                continue;
            }
            if (!wait(milliseconds(0))) return;
            auto& client = clients[tasks.front().component];
            client = std::move(earlier[tasks.front().component]);
            publish_lags(measure_lags(client, tasks.front()), tasks);
        }
    }
}

}  // namespace weir::connect::worker
