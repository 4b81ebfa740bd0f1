// One run of a task of a transform: reads, computes and writes until it is asked to end or fails.
// Belongs to the thread of the run.
//
// Invariant: a transaction holds the results and dead letters of exactly those records that its
// offsets cover. After a failed write nothing is committed; the next run reads the records again.
#include "connect/worker/transform/transform_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/pages/prefetch.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/task/registry_wait.hpp"
#include "connect/worker/task/task_memory.hpp"
#include "connect/worker/topics/group_reader.hpp"
#include "connect/worker/transform/cut_gate.hpp"
#include "connect/worker/transform/partition_growth.hpp"
#include "connect/worker/transform/replaced_rows.hpp"
#include "connect/worker/transform/transform_avro.hpp"
#include "connect/worker/transform/transform_warnings.hpp"

namespace weir::connect::worker {
namespace {

using clock = std::chrono::steady_clock;

constexpr std::size_t poll_records_max = 4096;
// The least time between two commits while input trickles in.
constexpr milliseconds commit_pace{5};
// Beyond commit_interval. Readers wait this long for a worker that died and does not come back.
constexpr milliseconds transaction_grace{20000};

// A fetch is larger than the cache, so each record would otherwise wait for memory.
void prefetch(const kafka::message& record) {
    constexpr std::size_t bytes_max = 512;
    const auto value = record.value.value_or(base::bytes_view());
    base::prefetch(value.data(), std::min(value.size(), bytes_max));
}

class transform_run {
  public:
    transform_run(const task_setup& setup, data::stream_transform& transform)
        : setup_(setup),
          component_(*setup.component),
          control_(*setup.control),
          metrics_(*setup.metrics),
          warnings_(setup, transform),
          writer_(setup),
          output_(setup, transform, writer_),
          gate_(setup, writer_),
          former_(setup),
          growth_(setup),
          replaced_(setup, transform, output_, writer_, gate_, former_),
          reader_(setup, {.on_assigned = [this](const auto& all) { return assign(all); },
                          .on_revoked = [this](const auto&, bool lost) { return release(lost); }}) {
    }

    run_end run() {
        auto went = begin();
        add(went ? metrics_.startups : metrics_.startup_failures);
        if (went) control_.on_began();
        while (went && !control_.is_ending())
            went = control_.is_paused() ? rest() : step();
        return end(went ? asked() : went.error());
    }

  private:
    // The writer comes first: it aborts what a killed run left open, which would block the reader.
    write_result begin() {
        topic_writer::plan plan{
            .transactional_id = transform_transactional_id(setup_),
            .transaction_timeout = component_.commit_interval + transaction_grace};
        if (component_.writes_captured_rows)
            plan.on_delivered = [this](const auto& what) { gate_.on_delivered(what); };
        auto opened = writer_.open(std::move(plan));
        if (opened) opened = former_.check();
        if (opened) opened = gate_.begin(former_.has_offsets());
        if (!opened) return opened;
        control_.set_partial_trouble(former_.problem());
        for (const auto& each : component_.routes) {
            if (each.to.empty()) continue;
            const kafka::record keyed{.topic = each.to, .key = base::bytes_view()};
            if (auto made = writer_.make_topic(keyed); !made) return made;
        }
        if (auto noted = former_.note_outputs(); !noted) return noted;
        return reader_.open();
    }

    read_result assign(const group_reader::partitions& all) {
        if (auto noted = former_.note_inputs(); !noted) return noted;
        growth_.note_assignment();
        gate_.on_assigned();
        return replaced_.load(all);
    }

    write_result step() {
        const auto limit = setup_.history->transactions.size_max();
        if (messages_.size() == 0) {
            if (setup_.memory->is_release_due()) {
                kafka::message_batch().swap(messages_);
                writer_.release_memory();
            }
            auto wait = writer_.in_transaction() ? milliseconds(1) : reader_.idle_wait();
            if (gate_.is_open()) wait = gate_.poll_wait();
            const auto count = std::min<std::size_t>(limit, poll_records_max);
            if (auto read = reader_.poll({.wait = wait}, count, messages_); !read) return read;
        }
        if (auto passed = gate_.pass(reader_, messages_); !passed) return passed;
        if (auto done = process(); !done) return done;
        gate_.is_open() ? gate_.on_processed(reader_) : reader_.pass_ends();
        warnings_.log();
        if (auto kept = former_.watch_outputs(); !kept) return kept;
        if (growth_.has_old_records() && reader_.is_caught_up() && growth_.take_restart())
            return std::unexpected(
                may_heal("an input has gained partitions; restarting to compare the rows"));
        return is_commit_due() ? commit() : writer_.serve(milliseconds(0));
    }

    bool is_commit_due() const {
        const auto age = clock::now() - committed_at_;
        if (age >= component_.commit_interval) return true;
        if (uncommitted_ >= setup_.history->transactions.size_max()) return true;
        if (gate_.is_open())
            return gate_.is_at_stop() || (age >= commit_pace && gate_.is_caught_up());
        return writer_.in_transaction() && age >= commit_pace && reader_.is_caught_up();
    }

    // Stays a member of the group while paused; records that still arrive are kept.
    write_result rest() {
        if (auto done = commit(); !done) return done;
        const auto began = clock::now();
        while (control_.is_paused() && !control_.is_ending()) {
            reader_.pause();
            if (auto read = reader_.poll({.wait = reader_.idle_wait()}, 1, messages_); !read)
                return read;
            reader_.count_lags();
        }
        reader_.resume();
        gate_.on_resumed();
        add(metrics_.paused_us, microseconds_since(began));
        return {};
    }

    write_result process() {
        replaced_.follow_readers();
        if (messages_.size() == 0) return {};
        const auto began = clock::now();
        if (uncommitted_ == 0) opened_at_ms_ = base::steady_ms();
        uncommitted_ += messages_.size();
        output_.start_batch();
        write_result done;
        for_runs(messages_, [&](const auto& partition, std::size_t begin, std::size_t end, auto) {
            if (done) done = process_run(partition, begin, end);
        });
        if (auto sent = send(); !sent) return sent;
        metrics_.count_batch(messages_.size(), microseconds_since(began));
        warnings_.count(messages_.size());
        replaced_.follow_columns();
        messages_.clear();
        if (!done) warnings_.log();
        return done;
    }

    // After an error the progress stands before the record that failed.
    write_result process_run(const core::partition_name& partition, std::size_t begin,
                             std::size_t end) {
        const auto wanted = reader_.progress().wanted_from(partition);
        if (!wanted) return {};
        const auto first = std::max(*wanted, messages_.at(begin).offset);
        if (auto kept = former_.check_offset(partition, first); !kept) return kept;
        for (auto index = begin; index < end && growth_.watches(partition); ++index) {
            if (auto checked = growth_.check(messages_.at(index)); !checked) return checked;
            if (growth_.has_old_records()) former_.request_comparison();
        }
        replaced_.note_read(partition, first);
        const auto now_ms = base::wall_ms();
        std::optional<std::int64_t> last;
        std::uint64_t count = 0;
        write_result done;
        for (auto index = begin; index < end && done; ++index) {
            const auto& input = messages_.at(index);
            if (input.offset < *wanted) continue;
            if (index + 2 < end) prefetch(messages_.at(index + 2));
            ++count;
            done = output_.take(input, now_ms);
            if (replaced_.take_truncate(partition) && done) [[unlikely]] {
                if (last) reader_.progress().give(partition, *std::exchange(last, std::nullopt));
                done = remove_replaced(input);
            }
            if (!done) break;
            last = input.offset;
            add(metrics_.records_in);
            if (output_.is_full()) done = send();
        }
        replaced_.follow_keyless(partition);
        metrics_.inputs.add(partition.first, count);
        if (last) reader_.progress().give(partition, *last);
        return done;
    }

    [[gnu::cold]] write_result remove_replaced(const kafka::message& truncate) {
        auto done = send();
        if (done) done = commit();
        if (done) done = replaced_.remove(truncate, reader_.membership());
        is_broken_ = !done;
        return done;
    }

    write_result send() {
        if (is_broken_) return {};
        auto sent = output_.send();
        is_broken_ = !sent;
        return sent;
    }

    write_result commit() {
        if (is_broken_) return {};
        const auto began = clock::now();
        std::vector<kafka::group_offset> offsets;
        for (const auto& [partition, offset] : reader_.progress().committable())
            offsets.push_back(
                {.topic = partition.first, .partition = partition.second, .offset = offset});
        replaced_.stamp(offsets);
        if (gate_.prepare_commit() || !offsets.empty() || writer_.in_transaction()) {
            auto done = offsets.empty() ? write_result()
                                        : writer_.send_offsets(reader_.membership(), offsets);
            if (done) done = gate_.commit();
            is_broken_ = !done;
            add(done ? metrics_.commits : metrics_.commit_failures);
            if (!done) return done;
            metrics_.failing_since_ms = 0;
            add(metrics_.commit_us, microseconds_since(began));
        }
        for (const auto& each : offsets)
            reader_.progress().committed({each.topic, each.partition}, each.offset);
        former_.note_committed(offsets);
        reader_.count_lags();
        committed_at_ = clock::now();
        note_delay();
        return {};
    }

    void note_delay() {
        const auto delay_ms =
            base::steady_ms() - opened_at_ms_ - component_.commit_interval.count();
        setup_.history->transactions.note(std::exchange(uncommitted_, 0), delay_ms);
    }

    write_result release(bool lost) {
        if (!lost || !writer_.in_transaction()) {
            auto done = lost ? write_result() : commit();
            gate_.on_revoked(reader_);
            return done;
        }
        is_broken_ = true;
        return std::unexpected(may_heal("the group gave this task's partitions to another member"));
    }

    // The records before a bad one are committed, too.
    run_end end(run_end how) {
        if (control_.is_given_up()) return how;
        const auto done = commit();
        if (!done && how.how == core::end_kind::asked) how = done.error();
        is_broken_ = true;
        note_delay();
        writer_.abort();
        messages_.clear();
        (void)reader_.close();  // nothing is left to commit
        metrics_.partitions = 0;
        return how;
    }

    const task_setup& setup_;
    const pipeline::component& component_;
    run_control& control_;
    task_metrics& metrics_;
    transform_warnings warnings_;
    topic_writer writer_;
    transform_output output_;
    cut_gate gate_;
    former_rows former_;
    partition_growth growth_;
    replaced_rows replaced_;
    group_reader reader_;
    kafka::message_batch messages_;
    std::uint64_t uncommitted_ = 0;  // input records
    std::int64_t opened_at_ms_ = 0;
    clock::time_point committed_at_;
    bool is_broken_ = false;  // the open transaction must be aborted
};

}  // namespace

run_end run_transform(const task_setup& task, stateful_runner run_stateful) {
    const auto setup = with_memory(task);
    if (!setup.options->streams) return cannot_heal("this worker has no SQL engine");
    transform_avro avro(setup);
    auto transform = setup.options->streams(avro.definition());
    if (!transform) return cannot_heal(setup.component->describe(transform.error().front()));
    auto ended = (*transform)->stateful() != nullptr ? run_stateful(setup, std::move(*transform))
                                                     : transform_run(setup, **transform).run();
    if (ended.how != core::end_kind::may_heal) return ended;
    // retry.for does not limit the wait for the registry.
    if (is_registry_restart(ended)) return ended;
    auto& metrics = *setup.metrics;
    if (metrics.failing_since_ms == 0) metrics.failing_since_ms = base::steady_ms();
    const auto limit_ms = setup.component->errors.retry_for.count();
    if (limit_ms == 0 || base::steady_ms() - metrics.failing_since_ms < limit_ms) return ended;
    metrics.failing_since_ms = 0;
    return cannot_heal(ended.reason + "; retry.for has passed");
}

}  // namespace weir::connect::worker
