#include "connect/herder/offsets/sink_offsets.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "connect/data/value.hpp"
#include "connect/kafka/group_consumer.hpp"
#include "connect/kafka/offsets.hpp"
#include "connect/worker/core/commit_mark.hpp"
#include "connect/worker/sink/sink_origin.hpp"
#include "connect/worker/topics/group_offsets.hpp"

namespace weir::connect::offsets {
namespace {

// Kafka's error codes for a group that has members.
constexpr std::int16_t busy_group_codes[] = {22, 25, 27, 68, 86};

bool has_admin(const access& to) {
    return kafka::builtin::supports_admin(to.setup().options->client_settings);
}

bool is_transform(const access& to) {
    return to.component().kind == pipeline::component_kind::transform;
}

bool has_members(const kafka::client_error& error) {
    return std::ranges::count(busy_group_codes, error.code) > 0;
}

std::unexpected<failure> group_failure(const access& to, std::string_view verb,
                                       kafka::client_error error) {
    if (has_members(error))
        error.text = "it has members; stop all consumers and workers that use it";
    if (error.code == kafka::group_denied)
        error.text = "access is denied; the worker needs Read on it, and Delete to delete offsets";
    return cluster_failure(
        fmt::format("{} the offsets of the group {}", verb, worker::group_of(to.setup())), error);
}

// A task on a frozen node may still be a member, and a transform's may have an open transaction.
kafka::client_result<void> fence_tasks(const access& to) {
    for (auto task = to.setup(); task.task < to.component().tasks; ++task.task) {
        if (is_transform(to)) {
            const auto fenced = to.make_producer(worker::transform_transactional_id(task), {});
            if (!fenced) return std::unexpected(fenced.error());
        }
        if (!task.options->is_clustered || !has_admin(to)) continue;
        auto removed = kafka::builtin::admin(to.client())
                           .remove_client({.group = worker::group_of(task),
                                           .client_id = worker::client_id_of(task, "consumer")});
        if (!removed) return removed;
    }
    return {};
}

// The partitions that the component reads, and those of which its group has an offset; sorted.
result<offset_list> known_partitions(const access& to, kafka::consumer& client) {
    const auto inputs = worker::input_offsets(client, to.component(), to.time_left());
    if (!inputs) return group_failure(to, "read", inputs.error());
    auto out = read_sink(to);
    for (const auto& each : *inputs) {
        if (out) put_offset(*out, each);
    }
    return out;
}

// A task would take an offset beyond the end as a reason to read everything again.
result<std::string> fit_to_partitions(const access& to, kafka::consumer& client,
                                      offset_list& wanted) {
    std::string note;
    for (auto& each : wanted) {
        if (each.offset < 0) continue;
        auto range = kafka::offset_range_of(client, each.topic, each.partition, to.time_left());
        while (!range && to.back_off())
            range = kafka::offset_range_of(client, each.topic, each.partition, to.time_left());
        if (!range) return cluster_failure("find the end of " + each.topic, range.error());
        if (each.offset > range->end) {
            return invalid(fmt::format("Offset {} is beyond the end of {}-{}, which is {}",
                                       each.offset, each.topic, each.partition, range->end));
        }
        if (each.offset >= range->begin) continue;
        each.offset = range->begin;
        note = "Offsets of deleted records were raised to the beginning of their partitions.";
    }
    return note;
}

result<void> move_destination(const access& to, const offset_list& wanted) {
    if (is_transform(to)) return {};
    std::vector<weir_partition> partitions;
    for (const auto& each : wanted)
        partitions.push_back({data::text_of(each.topic), each.partition, 0, each.offset});
    const auto call = worker::call_set_offsets(to.setup(), partitions);
    if (!call.is_ok()) return connector_failure(to, call);
    return {};
}

kafka::client_result<void> write_group(const access& to, const offset_list& wanted) {
    const auto group = worker::group_of(to.setup());
    offset_list moved;
    offset_list deleted;
    for (const auto& each : wanted)
        (each.offset < 0 ? deleted : moved).push_back(each);
    if (!deleted.empty()) {
        auto done = kafka::builtin::admin(to.client()).delete_offsets(group, deleted);
        if (!done) return done;
    }
    if (moved.empty()) return {};
    return worker::commit_offsets(to.client(), group, moved, to.time_left());
}

// The sink has not delivered the records that it is moved past.
std::string mark_after_move(const kafka::group_offset& before, std::int64_t offset,
                            bool has_origin) {
    auto mark = worker::core::read_mark(before.metadata, before.offset);
    if (offset > before.offset || offset < mark.delivered_from) mark.delivered_from = offset;
    mark.has_origin = has_origin;
    return write_mark(mark);
}

// Fills in what a reset or the sink's origin requires.
result<void> complete_request(const access& to, const offset_list& known, offset_list& wanted) {
    if (wanted.empty()) {
        wanted = known;
        for (auto& each : wanted)
            each.offset = -1;
    }
    const bool has_origin = !worker::shows_earlier_release(known);
    for (auto& each : wanted) {
        const auto before = std::ranges::lower_bound(known, each, is_before);
        if (before == known.end() || is_before(each, *before)) {
            return invalid(fmt::format("{}-{} does not exist, or the connector does not read it",
                                       each.topic, each.partition));
        }
        if (each.offset < 0 && !has_admin(to)) {
            return invalid(
                "Offsets cannot be deleted with this sasl.mechanism; set them to 0 instead");
        }
        if (!is_transform(to)) each.metadata = mark_after_move(*before, each.offset, has_origin);
    }
    return {};
}

kafka::client_result<offset_list> committed(const access& to) {
    if (has_admin(to))
        return kafka::builtin::admin(to.client()).committed_offsets(worker::group_of(to.setup()));
    const auto client = worker::make_offsets_client(to.setup());
    if (!client) return std::unexpected(client.error());
    return worker::input_offsets(**client, to.component(), to.time_left());
}

}  // namespace

result<offset_list> read_sink(const access& to) {
    auto found = committed(to);
    while (!found && found.error().retriable && to.back_off())
        found = committed(to);
    if (!found) return group_failure(to, "read", found.error());
    offset_list sorted;
    for (auto& each : *found)
        put_offset(sorted, std::move(each));
    return sorted;
}

result<std::string> change_sink(const access& to, offset_list wanted) {
    if (to.component().is_stateful) {
        return invalid(
            "The offsets of a stateful transform are part of its state. To start again with empty "
            "state, run `weir reset " +
            to.component().name + "`, or give it another 'group' and another output topic");
    }
    if (const auto fenced = fence_tasks(to); !fenced)
        return cluster_failure("fence the connector's tasks", fenced.error());
    const auto client = worker::make_offsets_client(to.setup());
    if (!client) return cluster_failure("connect", client.error());
    const auto known = known_partitions(to, **client);
    if (!known) return std::unexpected(known.error());
    if (auto done = complete_request(to, *known, wanted); !done)
        return std::unexpected(done.error());
    auto note = fit_to_partitions(to, **client, wanted);
    if (!note || wanted.empty()) return note;
    if (auto moved = move_destination(to, wanted); !moved) return std::unexpected(moved.error());
    // The member of a process that has crashed stays until its session ends.
    for (;;) {
        const auto written = write_group(to, wanted);
        if (written) return note;
        const bool may_pass = written.error().retriable || has_members(written.error());
        if (!may_pass || !to.back_off()) return group_failure(to, "change", written.error());
    }
}

}  // namespace weir::connect::offsets
