#include "connect/worker/sink/sink_reader.hpp"

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/topics/topic_ids.hpp"

namespace weir::connect::worker {
namespace {

// The group is not served meanwhile, so the task ends if open() keeps failing. The limit is long
// enough for a connector to outwait the lock of a frozen predecessor.
constexpr std::int64_t open_ms_max = 10'000;
constexpr milliseconds open_backoff{250};

std::vector<weir_partition> abi_partitions(const std::vector<kafka::assignment>& from) {
    std::vector<weir_partition> out;
    out.reserve(from.size());
    for (const auto& each : from)
        out.push_back({data::text_of(each.topic), each.partition, 0, each.offset});
    return out;
}

}  // namespace

sink_reader::sink_reader(const task_setup& setup, sink_plugin& plugin, dead_letter_writer& letters)
    : group_reader(setup,
                   {.on_assigned = [this](const auto& what) { return open_partitions(what); },
                    .on_revoked = [this](const auto& what,
                                         bool lost) { return close_partitions(what, lost); }}),
      plugin_(plugin),
      letters_(letters) {}

read_result open_sink_partitions(const task_setup& setup, sink_plugin& plugin,
                                 std::span<weir_partition> given) {
    if (auto set = set_topic_ids(setup, given); !set) return set;
    auto& control = *setup.control;
    const auto until_ms = base::steady_ms() + open_ms_max;
    auto opened = plugin.open(given);
    if (opened.status == WEIR_RETRY)
        base::log_warn("{}: cannot open: {}; retrying", task_name(setup), opened.reason);
    while (opened.status == WEIR_RETRY && base::steady_ms() < until_ms) {
        setup.metrics->count_retry(base::wall_ms());
        control.set_trouble(opened.reason);
        control.wait(open_backoff);
        if (control.is_ending()) return std::unexpected(asked());
        opened = plugin.open(given);
        if (opened.is_ok()) control.set_trouble({});
    }
    if (!opened.is_ok()) return std::unexpected(end_of(opened));
    return {};
}

read_result sink_reader::open_partitions(const partitions& what) {
    auto given = abi_partitions(what);
    return open_sink_partitions(setup_, plugin_, given);
}

read_result sink_reader::close_partitions(const partitions& what, bool lost) {
    auto done = lost ? read_result() : commit();
    marks_.forget();
    auto given = abi_partitions(what);
    for (std::size_t index = 0; index < what.size(); ++index) {
        const auto committed =
            progress().committed_offset({what[index].topic, what[index].partition});
        given[index].offset = committed.value_or(-1);
    }
    const auto closed = plugin_.close(given);
    if (done && !closed.is_ok()) return std::unexpected(end_of(closed));
    return done;
}

read_result sink_reader::commit() {
    auto done = commit_offsets();
    count_lags();
    return done;
}

read_result sink_reader::commit_offsets() {
    const auto next = progress().committable();
    if (next.empty()) return {};
    std::vector<weir_partition> asked;
    asked.reserve(next.size());
    for (const auto& each : next) {
        asked.push_back(
            {data::text_of(each.partition.first), each.partition.second, 0, each.offset});
    }
    const auto told = plugin_.committable(asked);
    // It may heal: then there is nothing to commit yet.
    if (told.status == WEIR_RETRY) return {};
    if (!told.is_ok()) return std::unexpected(end_of(told));
    std::vector<kafka::group_offset> offsets;
    for (std::size_t index = 0; index < next.size(); ++index) {
        const auto& each = next[index];
        const auto offset = std::min(asked[index].offset, each.offset);
        const auto known = progress().committed_offset(each.partition);
        if (offset < 0 || (known && offset <= *known)) continue;
        offsets.push_back(
            {.topic = each.partition.first, .partition = each.partition.second, .offset = offset});
    }
    if (offsets.empty()) return {};
    if (auto durable = letters_.flush(); !durable) {
        return std::unexpected(may_heal("cannot write dead letters: " + durable.error().text));
    }
    const auto is_out_of_time = [this] {
        return setup_.control->is_out_of_time(setup_.options->stop_timeout);
    };
    // The client does not close before every commit has been answered or has timed out.
    if (last_commit_failed_ && is_out_of_time()) return {};
    core::partition_offsets read_ends;
    for (const auto& each : progress().assigned())
        read_ends[each] = progress().wanted_from(each).value_or(0);
    marks_.stamp(offsets, read_ends);
    const auto began = std::chrono::steady_clock::now();
    const auto done = consumer().commit(offsets, setup_.options->request_timeout, is_out_of_time);
    last_commit_failed_ = !done;
    auto& metrics = *setup_.metrics;
    if (!done) {
        // Somebody else has the partitions by now, or the coordinator is away: they come again.
        add(metrics.commit_failures);
        base::log_info("{}: cannot commit offsets: {}", task_name(setup_), done.error().text);
        return {};
    }
    add(metrics.commits);
    add(metrics.commit_us, microseconds_since(began));
    for (const auto& each : offsets)
        progress().committed({each.topic, each.partition}, each.offset);
    return {};
}

}  // namespace weir::connect::worker
