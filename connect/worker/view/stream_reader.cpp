#include "connect/worker/view/stream_reader.hpp"

#include <algorithm>

#include "base/time/clock.hpp"

namespace weir::connect::worker {
namespace {

// A paused partition keeps its fetch response in memory. Further ones discard their part of it.
constexpr std::ptrdiff_t paused_count_max = 4;

}  // namespace

read_result stream_reader::start(std::span<data::input_partition* const> partitions) {
    for (auto& each : queues_) {
        if (auto stopped = set_mode(each, fetch_mode::unassigned); !stopped) return stopped;
    }
    queues_ = std::vector<queue>(partitions.size());
    progress_.assign(partitions.size(), {.active_at_ms = base::steady_ms()});
    bytes_ = 0;
    for (std::size_t index = 0; index < partitions.size(); ++index) {
        queues_[index].input = partitions[index];
        queues_[index].fetched = partitions[index]->next_offset;
    }
    return {};
}

read_result stream_reader::set_mode(queue& of, fetch_mode mode) {
    const auto before = std::exchange(of.mode, mode);
    if (before == mode) return {};
    auto& consumer = input_.consumer();
    const cut_input::partitions partition = {{of.input->topic, of.input->partition, of.fetched}};
    kafka::client_result<void> done;
    if (mode == fetch_mode::unassigned) {
        done = consumer.unassign(partition);
    } else if (mode == fetch_mode::paused) {
        consumer.pause(partition);
    } else if (before == fetch_mode::paused) {
        consumer.resume(partition);
    } else {
        done = consumer.assign(partition);
    }
    if (!done) return std::unexpected(may_heal(done.error().text));
    return {};
}

read_result stream_reader::limit_fetches() {
    const auto event_bytes_max = input_.event_bytes_max();
    for (auto& each : queues_) {
        const auto share = event_bytes_max / queues_.size();
        auto mode = each.bytes <= share / 2 ? fetch_mode::active : each.mode;
        if (mode == fetch_mode::active && each.bytes > share && bytes_ > event_bytes_max) {
            const auto paused = std::ranges::count(queues_, fetch_mode::paused, &queue::mode);
            const bool pauses =
                paused < paused_count_max && input_.consumer().keeps_paused_records();
            mode = pauses ? fetch_mode::paused : fetch_mode::unassigned;
        }
        if (auto set = set_mode(each, mode); !set) return set;
    }
    return {};
}

stream_reader::queue* stream_reader::find(const core::partition_name& partition) {
    for (auto& each : queues_) {
        if (each.input->partition == partition.second && each.input->topic == partition.first)
            return each.mode == fetch_mode::unassigned ? nullptr : &each;
    }
    return nullptr;
}

std::size_t stream_reader::on_messages(const core::partition_name& partition,
                                       const kafka::message_batch& messages, std::size_t begin,
                                       std::size_t end) {
    auto* into = find(partition);
    if (into == nullptr) return 0;
    while (begin < end && messages.at(begin).offset < into->fetched)
        ++begin;
    if (begin == end) return 0;
    const std::span run(&messages.at(begin), end - begin);
    const auto bytes = into->chunks.emplace_back(run, into->input->topic).bytes();
    into->bytes += bytes;
    bytes_ += bytes;
    into->fetched = run.back().offset + 1;
    // The last offset may be a transaction marker.
    const auto mark = input_.consumer().end_offset(partition.first, partition.second);
    into->unfetched = std::max<std::int64_t>(mark.value_or(0) - into->fetched - 1, 0);
    return bytes;
}

void stream_reader::on_end(const core::partition_name& partition, std::int64_t end) {
    auto* of = find(partition);
    if (of == nullptr || end < of->fetched) return;
    of->fetched = end;
    of->unfetched = 0;
}

void stream_reader::describe(core::input_state& state, std::int64_t now_ms) {
    auto& transform = feed_.transform();
    for (std::size_t index = 0; index < queues_.size(); ++index) {
        const auto& each = queues_[index];
        const auto position =
            each.chunks.empty() ? each.fetched : each.chunks.front().rest().front().offset;
        if (position > each.input->next_offset) transform.reach(*each.input, position);
        auto& progress = progress_[index];
        if (progress.has_records || !progress.has_unfetched) progress.active_at_ms = now_ms;
        progress.has_records = !each.chunks.empty();
        progress.has_unfetched = each.unfetched > 0;
        progress.may_take = transform.may_take(*each.input, position);
        progress.is_timed = each.input->is_timed;
        progress.time_us = each.input->time_us;
        state.backlog += each.fetched - position + each.unfetched;
        if (!progress.has_records && progress.expects_records(now_ms))
            state.has_unfetched_events = true;
    }
    const auto next = core::next_stream(progress_, taken_, now_ms);
    state.has_events = next.has_value();
    chosen_ = next.value_or(0);
}

read_result stream_reader::take() {
    taken_ = chosen_;
    auto& from = queues_[taken_];
    auto& chunk = from.chunks.front();
    const auto count = feed_.take_events(*from.input, chunk.rest());
    if (!count) return std::unexpected(count.error());
    chunk.drop(*count);
    if (!chunk.rest().empty()) return {};
    from.bytes -= chunk.bytes();
    bytes_ -= chunk.bytes();
    from.chunks.pop_front();
    return {};
}

}  // namespace weir::connect::worker
