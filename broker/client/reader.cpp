#include "broker/client/reader.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "broker/client/connections.hpp"
#include "broker/client/core/fetch_core.hpp"

namespace weir::broker::client {
namespace {

// A part that was not given yet, with the memory of its answer.
struct waiting_part {
    partition_ref of;
    fetched_records records;
    std::size_t bytes = 0;
    std::optional<std::int64_t> end;
    std::optional<failure> error;
    std::shared_ptr<const void> frame;

    bool is_useless() const { return of->forgotten; }
    bool rests() const { return of->paused; }
};

// Consecutive records are views of the same memory.
void keep(const std::shared_ptr<const void>& what, kept_memory& in) {
    if (in.empty() || in.back() != what) in.push_back(what);
}

}  // namespace

struct reader::state {
    fetch_core core;
    events on;
    reused_memory inflating;
    std::deque<waiting_part> waiting;
    connections network;

    state(client_settings settings, fetch_settings how, events tell)
        : core(std::move(settings), how),
          on(std::move(tell)),
          network(core, [this](effects&, const auto& frame) { take_parts(frame); }) {}

    void take_parts(const std::shared_ptr<const void>& frame);
    std::size_t give(std::size_t count_max, const visitor& visit, kept_memory& memory);
    void finish(const waiting_part& what);
};

void reader::state::take_parts(const std::shared_ptr<const void>& frame) {
    for (auto& each : core.take_parts()) {
        waiting.push_back({.of = each.of,
                           .records = fetched_records(each, core.how().committed_only, inflating),
                           .bytes = each.records.size(),
                           .end = each.end,
                           .error = std::move(each.error),
                           .frame = frame});
    }
}

// Everything of a part was given.
void reader::state::finish(const waiting_part& what) {
    what.of->waiting_bytes -= what.bytes;
    if (what.error && on.on_failure) on.on_failure(*what.of, *what.error);
    if (const auto damage = what.records.damage()) {
        const auto at = what.records.next();
        if (on.on_failure) {
            on.on_failure(*what.of, {.text = fmt::format("partition {} at {}: {}", what.of->index,
                                                         at, protocol::to_text(*damage))});
        }
        return core.read_again(what.of, at, network.now());
    }
    if (what.end && on.on_end) on.on_end(*what.of, *what.end);
}

std::size_t reader::state::give(std::size_t count_max, const visitor& visit, kept_memory& memory) {
    std::size_t count = 0;
    for (std::size_t at = 0; at < waiting.size() && count < count_max;) {
        auto& part = waiting[at];
        if (!part.is_useless()) {
            if (part.rests()) {
                ++at;
                continue;
            }
            // Who hears of trouble is done with what came before it.
            if (part.error && !memory.empty()) break;
            const auto& of = *part.of;
            const auto came = part.records.take(
                count_max - count, [&](const auto& record) { visit(of, record); }, memory);
            count += came;
            if (came > 0) {
                keep(part.frame, memory);
                keep(part.of, memory);
            }
            if (!part.records.is_over()) break;
        }
        const auto over = std::move(part);
        waiting.erase(waiting.begin() + static_cast<std::ptrdiff_t>(at));
        if (!over.is_useless()) finish(over);
    }
    if (waiting.empty()) inflating.let_go();
    return count;
}

reader::reader(client_settings settings, fetch_settings how, events on)
    : state_(std::make_unique<state>(std::move(settings), how, std::move(on))) {}
reader::~reader() = default;

void reader::add(std::string topic, std::int32_t index, std::int64_t next) {
    state_->core.add(std::move(topic), index, next);
}

void reader::forget(std::string_view topic, std::int32_t index) {
    const auto known = state_->core.find(topic, index);
    if (!known) return;
    auto& network = state_->network;
    effects out;
    state_->core.forget(known, network.look_at_clock(), out);
    network.carry_out(out);
    std::erase_if(state_->waiting, [](const auto& each) { return each.is_useless(); });
}

void reader::set_paused(std::string_view topic, std::int32_t index, bool paused) {
    if (const auto known = state_->core.find(topic, index)) known->paused = paused;
}

void reader::limit_memory(std::size_t bytes, const base::borrow_function& borrow) {
    state_->core.limit_memory(bytes);
    state_->network.limit_frames(bytes, borrow);
}

std::optional<std::int64_t> reader::end_of(std::string_view topic, std::int32_t index) const {
    const auto known = state_->core.find(topic, index);
    return known ? known->end : std::nullopt;
}

std::optional<std::int64_t> reader::first_gap(std::string_view topic, std::int32_t index) const {
    const auto known = state_->core.find(topic, index);
    return known ? known->first_gap : std::nullopt;
}

[[gnu::cold]] outcome<std::vector<std::int64_t>> reader::find_offsets(
    std::span<const position> wanted, time_us timeout) {
    std::vector<partition_ref> partitions;
    for (const auto& each : wanted) {
        state_->core.add(each.topic, each.index, 0);
        const auto& added = partitions.emplace_back(state_->core.find(each.topic, each.index));
        added->is_fetched = false;
        added->next = each.offset;
    }
    auto& waiting = state_->waiting;
    const auto ended = state_->network.await(timeout, [&] {
        return !waiting.empty() ||
               std::ranges::all_of(partitions, [](const auto& each) { return each->next >= 0; });
    });
    if (!ended) return std::unexpected(ended.error());
    if (!waiting.empty()) {
        auto error = waiting.front().error.value_or(failure());
        waiting.clear();
        return std::unexpected(std::move(error));
    }
    std::vector<std::int64_t> out(partitions.size());
    std::ranges::transform(partitions, out.begin(), [](const auto& each) { return each->next; });
    return out;
}

std::size_t reader::poll(time_us timeout, int wake, std::size_t count_max, const visitor& visit,
                         kept_memory& memory) {
    auto& network = state_->network;
    std::size_t count = state_->give(count_max, visit, memory);
    if (count == count_max) return count;
    const auto began = network.look_at_clock();
    const auto end = timeout > never - began ? never : began + timeout;
    // The next request goes out as soon as an answer has come, before its records are given.
    for (bool woken = false;;) {
        network.wait(0);
        network.settle();
        count += state_->give(count_max - count, visit, memory);
        if (const auto refusal = network.take_refusal(); refusal && state_->on.on_failure)
            state_->on.on_failure({}, *refusal);
        const bool over = count > 0 || woken || network.now() >= end;
        if (over) return count;
        woken = network.wait(end - network.now(), wake);
        network.settle();
    }
}

}  // namespace weir::broker::client
