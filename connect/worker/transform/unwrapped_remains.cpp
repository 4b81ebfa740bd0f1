#include "connect/worker/transform/unwrapped_remains.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/pipeline/reader_masks.hpp"
#include "connect/pipeline/topic_pattern.hpp"
#include "connect/worker/cuts/partition_records.hpp"
#include "connect/worker/topics/table_records.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

struct topic_start {
    bool exists = false;
    std::int64_t time_ms = INT64_MAX;  // of its oldest record, if it has one
    bool is_whole_table = true;        // each partition begins at offset 0, with a captured row
};

std::expected<topic_start, run_end> read_start(const task_setup& setup, cut_input& cluster,
                                               const std::vector<kafka::topic_info>& topics,
                                               const std::string& name) {
    const auto topic = std::ranges::find(topics, name, &kafka::topic_info::name);
    topic_start out{.exists = topic != topics.end()};
    if (!out.exists) return out;
    const auto visit = [&](const kafka::message& record) {
        out.time_ms = std::min(out.time_ms, record.timestamp_ms);
        out.is_whole_table &= record.offset == 0 && record.key && is_captured(record);
        return false;
    };
    for (const auto each : topic->partitions) {
        if (auto done = scan_records(setup, cluster, {{name, each}}, visit); !done)
            return std::unexpected(done.error());
    }
    return out;
}

// Whether the results come from one input and keep its timestamps.
bool has_one_origin(const task_setup& setup, const data::stream_route& route) {
    const auto& transform = *setup.component;
    return !route.is_log && !route.to.empty() && !pipeline::has_wildcard(route.from) &&
           std::ranges::count(transform.routes, route.to, &data::stream_route::to) == 1 &&
           std::ranges::count(shared_outputs_of(setup), route.to) == 0 &&
           !pipeline::mentions(transform.stream.sql, "_timestamp");
}

}  // namespace

bool is_unwrapped_table(const task_setup& setup, const std::string& topic) {
    const auto& users_of = setup.options->users_of;
    return users_of && users_of(setup.component->name, topic).has_unwrapped_rows &&
           feeds_a_table(setup);
}

std::string unwrapped_remedy(const task_setup& setup, const std::string& output) {
    return fmt::format("stop the transform, delete {}, run {}, and then reset its readers",
                       output.empty() ? "its output topics" : "the topic " + output,
                       reset_command(setup));
}

std::expected<unwrapped_remains, run_end> find_unwrapped_remains(const task_setup& setup) {
    unwrapped_remains out;
    if (!feeds_a_table(setup)) return out;
    cut_input cluster(setup, {});
    if (auto connected = cluster.connect(); !connected) return std::unexpected(connected.error());
    const auto topics = cluster.list_topics();
    if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
    for (const auto& route : setup.component->routes) {
        if (!has_one_origin(setup, route)) continue;
        const auto output = read_start(setup, cluster, *topics, route.to);
        if (!output) return std::unexpected(output.error());
        if (output->time_ms == INT64_MAX) continue;
        const auto input = read_start(setup, cluster, *topics, route.from);
        if (!input) return std::unexpected(input.error());
        out.awaits_input |= !input->exists;
        if (input->time_ms == INT64_MAX || !input->is_whole_table) continue;
        if (output->time_ms >= input->time_ms) continue;
        out.problem = fmt::format(
            "the output has results from before \"{}\" was created, so its readers may keep rows "
            "that the table lacks; {}",
            route.from, unwrapped_remedy(setup, route.to));
    }
    return out;
}

}  // namespace weir::connect::worker
