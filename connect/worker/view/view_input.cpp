#include "connect/worker/view/view_input.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/data/value.hpp"
#include "connect/worker/core/commit_mark.hpp"
#include "connect/worker/topics/group_offsets.hpp"
#include "connect/worker/transform/view_state.hpp"
#include "connect/worker/view/partitioned_inputs.hpp"

namespace weir::connect::worker {
namespace {

// Other components of the pipeline usually create the topics within this time.
constexpr std::int64_t topic_wait_ms_max = 5000;
constexpr std::int64_t partitions_pause_ms = 500;
// A probe that gets no answer holds up the partitions of all other brokers.
constexpr std::int64_t probe_backoff_ms = 2000;

}  // namespace

view_input::view_input(const task_setup& setup, record_feed& feed, view_output& output)
    : setup_(setup),
      transform_(feed.transform()),
      output_(output),
      client_(setup, [this](auto partitions) { return resume(partitions); }),
      topics_(setup, transform_, client_),
      tables_(setup, client_, feed),
      streams_(client_, feed) {}

read_result view_input::resume(std::span<weir_partition> partitions) {
    for (auto& each : partitions)
        each.topic_id = topics_.id_of(data::view(each.topic));
    return tables_.resume(partitions);
}

bool view_input::needs_start() {
    if (transform_.take_rewind() || tables_.needs_start()) needs_start_ = true;
    return needs_start_;
}

void view_input::wait_for(const std::string& awaited) {
    const auto now_ms = base::steady_ms();
    if (!waiting_since_ms_) {
        waiting_since_ms_ = now_ms;
        base::log_info("{}: {}", task_name(setup_), awaited);
    }
    if (now_ms - *waiting_since_ms_ >= topic_wait_ms_max)
        setup_.control->set_trouble(awaited + topics_.advice());
    setup_.control->wait(idle_poll);
}

// Tools may reset the offsets at any time, because the group has no members.
void view_input::warn_of_foreign_offsets() {
    const auto offsets = input_offsets(client_.cluster(), *setup_.component, milliseconds(1000));
    const auto is_foreign = [](const auto& each) {
        return each.offset >= 0 && !core::has_origin_mark(each.metadata);
    };
    if (!offsets || std::ranges::none_of(*offsets, is_foreign)) return;
    base::log_warn(
        "{}: ignoring the changed offsets of the group {}: the offsets are part of the state; to "
        "start anew, run {}",
        task_name(setup_), group_of(setup_), reset_command(setup_));
}

// One fetch of every partition must fit into the queues, or its records would be fetched again.
read_result view_input::open_consumer() {
    if (client_.is_open()) return {};
    if (transform_.status().has_published) warn_of_foreign_offsets();
    constexpr std::size_t kib = 1024;
    const auto count = std::max<std::size_t>(topics_.partitions().size(), 4);
    const auto fetch_bytes = std::max(4096 * kib / count, 64 * kib);
    return client_.open({{"fetch.message.max.bytes", std::to_string(fetch_bytes)}}, &streams_);
}

read_result view_input::start() {
    committed_.clear();  // the partitions of a recreated topic lose their names
    const auto awaited = topics_.assign();
    if (!awaited) return std::unexpected(awaited.error());
    if (!awaited->empty()) {
        wait_for(*awaited);
        if (base::steady_ms() < partitions_at_ms_) return {};
        const auto began_ms = base::steady_ms();
        auto same = check_partitions(setup_, client_);
        // The check reads all cuts, so it pauses for longer than it has taken.
        partitions_at_ms_ =
            base::steady_ms() + partitions_pause_ms + 10 * (base::steady_ms() - began_ms);
        return same;
    }
    waiting_since_ms_.reset();
    setup_.control->set_trouble({});
    (void)transform_.take_rewind();
    std::vector<data::input_partition*> tables;
    std::vector<data::input_partition*> streams;
    for (auto* each : topics_.partitions()) {
        each->silent_us = 0;
        (each->role == data::input_role::stream ? streams : tables).push_back(each);
    }
    silences_.assign(topics_.partitions().size(), {});
    setup_.metrics->partitions = silences_.size();
    auto done = open_consumer();
    if (done) done = streams_.start(streams);
    if (done) done = tables_.start(std::move(tables));
    needs_start_ = !done;
    return done;
}

core::input_state view_input::describe(std::int64_t now_ms) {
    core::input_state state{.is_full = transform_.is_full()};
    tables_.describe(state);
    streams_.describe(state, now_ms);
    return state;
}

read_result view_input::read(milliseconds wait_max) {
    auto done = streams_.limit_fetches();
    if (done) done = client_.read(wait_max);
    if (done && client_.take_partition_news()) done = check_partitions(setup_, client_);
    return done ? tables_.find_roles() : done;
}

// Its records then wait in the database or the file, and are a backlog.
bool view_input::is_source_halted(const data::input_partition& of) const {
    const auto& activity_of = setup_.options->activity_of;
    return activity_of &&
           std::ranges::any_of(setup_.component->input_sources, [&](const auto& each) {
               if (each.topic != of.topic ||
                   !(each.is_certain || (each.is_capture && of.is_captured)))
                   return false;
               const auto activity = activity_of(each.source);
               return activity == source_activity::halted ||
                      (activity == source_activity::troubled && each.is_capture);
           });
}

void view_input::measure_silence(bool precedes_publish) {
    const auto idle_us = setup_.component->stream.idle_us;
    if (idle_us == 0) return;
    const auto& partitions = topics_.partitions();
    const auto now_ms = base::steady_ms();
    const auto is_idle = [idle_us](const auto* each) { return each->silent_us >= idle_us; };
    if (now_ms < probe_at_ms_ && !(precedes_publish && std::ranges::any_of(partitions, is_idle)))
        return;
    cut_input::partitions timed;
    for (const auto* each : partitions) {
        if (each->is_timed) timed.push_back({each->topic, each->partition});
    }
    const auto marks = client_.query(std::move(timed), cut_input::bound::high);
    probe_at_ms_ = base::steady_ms() + (marks ? core::probe_interval_ms : probe_backoff_ms);
    for (std::size_t index = 0; index < partitions.size(); ++index) {
        auto& each = *partitions[index];
        core::silence::probe result{.position = each.next_offset, .asked_at_ms = now_ms};
        if (marks && each.is_timed && !is_source_halted(each))
            result.high_watermark = core::offset_in(*marks, {each.topic, each.partition});
        silences_[index].on_probe(result);
        each.silent_us = silences_[index].length_us();
    }
}

void view_input::on_committed() {
    committed_.clear();
    for (const auto* each : topics_.partitions())
        committed_.push_back({data::text_of(each->topic), each->partition, 0, each->next_offset});
}

void view_input::publish_offsets() {
    if (client_.is_open() && !committed_.empty()) client_.publish(committed_);
}

read_result view_input::watch() {
    const auto stall = tables_.problem(base::steady_ms());
    setup_.control->set_trouble(stall.empty() ? topics_.problem() : stall);
    const auto has_grown = topics_.watch(output_);
    if (!has_grown) return std::unexpected(has_grown.error());
    if (*has_grown) request_start();
    return {};
}

}  // namespace weir::connect::worker
