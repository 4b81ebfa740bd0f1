// One run of a source task: loads its positions, then polls, sends and commits until it is stopped
// or fails. Belongs to the thread of the run.
#include "connect/worker/source/source_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "connect/data/reload_headers.hpp"
#include "connect/kafka/short_timeouts.hpp"
#include "connect/pipeline/mask_reach.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connect/worker/errors/verdict.hpp"
#include "connect/worker/source/captured_topics.hpp"
#include "connect/worker/source/record_encoder.hpp"
#include "connect/worker/source/signal_topic.hpp"
#include "connect/worker/source/source_writer.hpp"
#include "connect/worker/source/takeover_keys.hpp"
#include "connect/worker/task/plugin_task.hpp"
#include "connect/worker/task/record_failure.hpp"
#include "connect/worker/task/registry_wait.hpp"
#include "connect/worker/task/state_owner.hpp"
#include "connect/worker/task/task_memory.hpp"
#include "connect/worker/topics/given_offsets.hpp"

namespace weir::connect::worker {
namespace {

using clock = std::chrono::steady_clock;

constexpr milliseconds paused_wait{1000};
constexpr milliseconds positions_wait{5};
// Hundreds of quiet tasks should not each wake ten times a second.
constexpr std::chrono::seconds quiet_after{2};
constexpr milliseconds quiet_source_poll{1000};
// The capture of a database stays RUNNING through a shorter outage.
constexpr std::int64_t blocked_ms_min = 5000;
// The least time from one small transaction, or one small batch, to the next (README.md).
constexpr std::chrono::microseconds transaction_pace{5500};
constexpr std::chrono::microseconds batch_pace{1000};

bool has_takeover_mark(const weir_record& record) {
    return record.header_count > 0 && record.headers != nullptr &&
           data::view(record.headers[record.header_count - 1].key) == data::maybe_written_header;
}

weir_record without_last_header(weir_record record) {
    --record.header_count;
    return record;
}

class source_run {
  public:
    source_run(const task_setup& setup, record_tools tools)
        : setup_(setup),
          component_(*setup.component),
          control_(*setup.control),
          metrics_(*setup.metrics),
          retries_(component_.errors),
          out_(setup),
          cuts_(setup, out_),
          encoder_(setup, std::move(tools), out_, cuts_),
          topics_(setup, encoder_, cuts_),
          writer_(setup, out_, cuts_),
          keys_(setup),
          plugin_(setup) {}

    run_end run() {
        if (auto begun = begin(); !begun) return begun.error();
        control_.on_began();
        while (!control_.is_ending()) {
            auto went = step();
            if (!went) return end(went.error());
        }
        return end(asked());
    }

  private:
    write_result begin() {
        if (auto opened = writer_.open(); !opened) return opened;
        auto client = client_options_of(setup_, "positions");
        if (setup_.options->is_clustered) kafka::add_short_timeouts(client.settings);
        auto found = setup_.positions->read({.client = std::move(client),
                                             .component = component_.state_name(),
                                             .timeout = setup_.options->request_timeout,
                                             .stop = [this] { return control_.is_ending(); },
                                             .group = group_of_positions(setup_)});
        if (!found && control_.is_ending()) return std::unexpected(asked());
        if (!found && found.error().kind == kafka::client_errc::bad_setting)
            return std::unexpected(cannot_heal(found.error().text));
        if (!found) return std::unexpected(may_heal(found.error().text));
        if (auto started = writer_.store_start(*found); !started) return started;
        keys_.start(takeover_time(setup_, *found));
        found->erase(start_marker);
        if (found->empty()) {
            auto why = pipeline::check_masks({}, component_);
            if (!why.empty()) return std::unexpected(cannot_heal(std::move(why)));
        }
        writer_.check_retention();
        topics_.take_position(*found);
        if (auto checked = topics_.check_reader_masks(); !checked) return checked;
        const auto made = plugin_.create(*found, out_.content_bytes_max());
        add(made.is_ok() ? setup_.metrics->startups : setup_.metrics->startup_failures);
        if (!made.is_ok()) return std::unexpected(end_of(made));
        signals_.start(setup_, *found);
        return {};
    }

    write_result step() {
        setup_.memory->update();
        if (setup_.memory->is_release_due()) {
            encoder_.release_memory();
            out_.release_memory();
        }
        if (control_.is_paused() && !writer_.is_open()) return rest();
        control_.snapshots.serve(plugin_);
        signals_.serve(plugin_);
        keep_pace();
        weir_batch batch;
        const auto began = clock::now();
        const bool is_quiet = began >= quiet_at_ && !writer_.is_committable();
        const auto polled = plugin_.poll(poll_time(is_quiet), batch);
        const auto polled_at = clock::now();
        // Nothing of this run counts any more.
        if (control_.is_given_up()) return std::unexpected(asked());
        if (!polled.is_ok()) return handle_trouble(polled);
        control_.set_trouble(topics_.problem());
        control_.is_blocked = false;
        polled_at_ms_ = base::steady_ms();
        retries_.succeeded();
        note_activity(batch, polled_at);
        count_poll(batch, is_quiet ? std::max(began, polled_at - idle_poll) : began);
        // A pause cannot interrupt a long poll, so the batch waits for the end of the pause.
        while (is_quiet && control_.is_paused()) {
            if (control_.is_ending()) return {};
            if (auto rested = wait_paused(); !rested) return rested;
        }
        if (auto taken = take(batch); !taken) return taken;
        const bool drained = (batch.flags & WEIR_BATCH_DRAINED) != 0 || batch.record_count == 0;
        const auto pace = is_exactly_once() ? transaction_pace : batch_pace;
        if (drained && batch.record_count > 0) pace_until_ = polled_at + pace;
        if (auto done = commit_if_due(drained); !done) return done;
        // A reader that finds a topic must also find the cut that lists it as loading.
        return cuts_.is_due() ? write_result() : topics_.create(component_, out_);
    }

    // A source that gives little often would have a transaction for each little. What comes while
    // this waits goes together; the first after a silence does not wait.
    void keep_pace() {
        const auto left = pace_until_ - clock::now();
        if (left.count() <= 0) return;
        control_.wait(std::chrono::duration_cast<std::chrono::microseconds>(left));
    }

    // A paused task keeps what it has; its unit was finished first.
    write_result rest() {
        cuts_.history().flush_soon();
        if (auto done = commit(true); !done) return done;
        return wait_paused();
    }

    write_result wait_paused() {
        const auto began = clock::now();
        control_.wait(paused_wait);
        add(metrics_.paused_us, microseconds_since(began));
        return out_.serve(milliseconds(0));
    }

    // The host serves the snapshot requests of a source between its polls.
    void note_activity(const weir_batch& batch, clock::time_point now) {
        const bool may_sleep =
            (batch.flags & (WEIR_BATCH_WAKES | WEIR_BATCH_OPEN)) == WEIR_BATCH_WAKES &&
            source_table(*setup_.connector).snapshot == nullptr;
        if (!may_sleep) {
            quiet_at_ = clock::time_point::max();
        } else if (batch.record_count > 0 || quiet_at_ == clock::time_point::max()) {
            quiet_at_ = now + quiet_after;
        }
    }

    milliseconds poll_time(bool is_quiet) const {
        if (writer_.is_waiting()) return positions_wait;
        const auto quiet = std::min(quiet_source_poll, setup_.options->request_timeout / 2);
        const auto longest = std::min(is_quiet ? quiet : idle_poll, out_.patience());
        if (!writer_.is_committable()) return longest;
        const auto left = open_ms_max() - writer_.age_ms();
        return milliseconds(std::clamp<std::int64_t>(left, 0, longest.count()));
    }

    // How long a transaction may stay open under load. Nothing is read while it is committed: so
    // that this takes but a part of the time, one that takes long comes less often.
    std::int64_t open_ms_max() const {
        const auto interval = component_.commit_interval.count();
        return std::clamp(commit_ms_ * 8, interval, interval * 10);
    }

    void count_poll(const weir_batch& batch, clock::time_point began) {
        if (batch.record_count == 0) return;
        metrics_.count_batch(batch.record_count, microseconds_since(began));
        add(metrics_.records_in, batch.record_count);
    }

    write_result handle_trouble(const call_end& polled) {
        if (writer_.is_committable()) {
            if (auto done = commit(true); !done) return done;
        }
        if (polled.status != WEIR_RETRY) return std::unexpected(end_of(polled));
        const auto now = base::steady_ms();
        const auto pause = retries_.failed(now);
        if (retries_.is_over(now)) return std::unexpected(may_heal(polled.reason));
        metrics_.count_retry(base::wall_ms());
        if (retries_.tries() == 1) {
            base::log_warn("{}: cannot read: {}; retrying", task_name(setup_), polled.reason);
        }
        control_.set_trouble(polled.reason);
        const bool is_capture = source_table(*setup_.connector).snapshot != nullptr;
        control_.is_blocked =
            is_capture && (!polled_at_ms_ || now + pause - *polled_at_ms_ >= blocked_ms_min);
        control_.wait(milliseconds(pause));
        return {};
    }

    write_result take(const weir_batch& batch) {
        const bool garbage = (batch.records == nullptr && batch.record_count > 0) ||
                             (batch.positions == nullptr && batch.position_count > 0);
        if (garbage) {
            return std::unexpected(cannot_heal(
                "poll() returned a null array with a nonzero count of records or positions"));
        }
        if ((batch.flags & WEIR_BATCH_CUTS) != 0 && !cuts_.is_open()) {
            if (auto opened = cuts_.open(); !opened) return opened;
        }
        if (auto encoded = encode(batch); !encoded) return encoded;
        if (auto same = keys_.check(batch, encoder_); !same) return same;
        if (auto taken = topics_.take(batch); !taken) return taken;
        setup_.memory->count_batch(batch.record_count, encoder_.out_bytes());
        add(metrics_.records_out, encoder_.out().size());
        if (encoder_.left_out() > 0) metrics_.errors.records_skipped += encoder_.left_out();
        auto sent = writer_.send({.records = encoder_.out(),
                                  .bytes = encoder_.out_bytes(),
                                  .positions = positions_of(batch),
                                  .open = (batch.flags & WEIR_BATCH_OPEN) != 0});
        metrics_.records_active = writer_.records();
        return sent;
    }

    std::vector<core::position> positions_of(const weir_batch& batch) {
        std::vector<core::position> out;
        out.reserve(batch.position_count);
        for (std::uint32_t index = 0; index < batch.position_count; ++index) {
            const auto& each = batch.positions[index];
            if (data::view(each.partition) == sdk::table_details_partition) continue;
            out.push_back({.partition = std::string(data::view(each.partition)),
                           .offset = std::string(data::view(each.offset))});
        }
        signals_.add_position(out);
        if ((batch.flags & WEIR_BATCH_OPEN) == 0) topics_.add_position(out);
        return out;
    }

    write_result encode(const weir_batch& batch) {
        encoder_.clear();
        std::uint32_t reported = 0;  // bad records up to here are logged and counted
        for (std::uint32_t next = 0; next < batch.record_count;) {
            const auto& record = batch.records[next++];
            const auto count = encoder_.out().size();
            const bool may_be_written = has_takeover_mark(record);
            auto encoded = may_be_written ? encoder_.encode(without_last_header(record))
                                          : encoder_.encode(record);
            if (may_be_written && encoder_.out().size() > count) [[unlikely]] {
                const auto is_written = keys_.has_written(encoder_.out().back());
                if (!is_written) return std::unexpected(is_written.error());
                if (*is_written) encoder_.drop_last();
            }
            if (encoded) continue;
            auto& failed = encoded.error();
            if (!failed.is_of_registry) {
                if (next <= reported) {
                    settle_again(record, std::move(failed));
                } else if (auto settled = settle(record, std::move(failed)); !settled) {
                    return settled;
                }
                reported = std::max(reported, next);
                continue;
            }
            if (auto waited = await_registry(record, failed.reason); !waited) return waited;
            // Records carry the number of their transaction, and the wait may have committed one.
            encoder_.clear();
            next = 0;
        }
        return {};
    }

    // Commits the earlier batches, then waits until the registry accepts the record's schemas. An
    // unfinished unit is aborted if the wait is long; the next run repeats it.
    [[gnu::cold]] write_result await_registry(const weir_record& record, std::string reason) {
        if (writer_.is_committable()) {
            // A call of the connector would invalidate its batch. The next commit covers this one.
            const auto done = writer_.commit_all(setup_.options->request_timeout);
            add(done ? metrics_.commits : metrics_.commit_failures);
            if (!done) return std::unexpected(done.error());
            metrics_.records_active = writer_.records();
        }
        bool is_aborted = false;
        for (registry_wait wait(setup_); wait.sleep(reason);) {
            if (out_.in_transaction() && wait.is_overdue()) {
                out_.abort();
                is_aborted = true;
            }
            if (!is_aborted) {
                if (auto served = out_.serve(milliseconds(0)); !served) return served;
            }
            if (control_.is_paused()) continue;
            encoder_.clear();
            const auto encoded = encoder_.encode(record);
            if (encoded || !encoded.error().is_of_registry)
                return is_aborted ? std::unexpected(wait.restart()) : write_result();
            reason = encoded.error().reason;
        }
        return std::unexpected(asked());
    }

    // A record that cannot be processed goes the way that the error policy says.
    write_result settle(const weir_record& record, errors::failure failed) {
        auto& counts = metrics_.errors;
        const auto from = encoder_.origin_of(record);
        const auto why = tell_failure(setup_, from, std::move(failed));
        switch (errors::verdict_of(component_.errors)) {
            case errors::verdict::skip:
                ++counts.records_skipped;
                return {};
            case errors::verdict::dead_letter:
                ++counts.dead_letter_requests;
                encoder_.add_dead_letter(record, why);
                return {};
            case errors::verdict::fail:
                break;
        }
        // What came before this batch is kept.
        if (writer_.is_committable()) {
            if (auto done = commit(true); !done) return done;
        }
        return std::unexpected(cannot_heal(errors::place_and_reason(from, why) + how_to_skip));
    }

    [[gnu::cold]] void settle_again(const weir_record& record, errors::failure failed) {
        if (errors::verdict_of(component_.errors) != errors::verdict::dead_letter) return;
        if (const auto& hide = setup_.options->without_secrets) failed.reason = hide(failed.reason);
        encoder_.add_dead_letter(record, failed);
    }

    write_result commit_if_due(bool drained) {
        // A source may wait for the commit of its first position before it reads anything.
        const bool is_awaited = !has_committed_ && !writer_.has_records();
        const bool late = is_awaited || writer_.age_ms() >= open_ms_max();
        const bool big = writer_.bytes() >= std::min(setup_.options->transaction_bytes_max,
                                                     setup_.history->transactions.size_max());
        if (!is_exactly_once()) {
            const bool sends = writer_.is_committable() && late;
            if (sends) return commit(false);
            return writer_.is_waiting() ? note_durable() : out_.serve(milliseconds(0));
        }
        if (!writer_.is_committable()) return {};
        if (late || big || cuts_.is_due() || (drained && writer_.has_records()))
            return commit(false);
        return {};
    }

    bool is_exactly_once() const {
        return component_.delivery == pipeline::delivery_mode::exactly_once;
    }

    write_result commit(bool all) {
        if (writer_.has_content()) has_committed_ = true;
        const auto began = clock::now();
        return committed(
            all ? writer_.commit_all(setup_.options->request_timeout) : writer_.commit(), began);
    }

    // At least once: positions that were sent before may be durable now.
    write_result note_durable() { return committed(writer_.take_durable(), clock::now()); }

    write_result committed(std::expected<std::uint64_t, run_end> done, clock::time_point began) {
        if (!done) {
            add(metrics_.commit_failures);
            return std::unexpected(done.error());
        }
        metrics_.records_active = writer_.records();
        if (*done == 0) return {};
        add(metrics_.commits);
        const auto took_us = microseconds_since(began);
        add(metrics_.commit_us, took_us);
        commit_ms_ = static_cast<std::int64_t>(took_us / 1000);
        writer_.check_retention();
        const auto told = plugin_.committed(*done);
        if (told.status == WEIR_FATAL) return std::unexpected(end_of(told));
        if (!told.is_ok())
            base::log_warn("{}: the connector could not confirm a commit: {}", task_name(setup_),
                           told.reason);
        return {};
    }

    // The last batches are committed, unless they are in the middle of a unit or the producer is
    // what failed: then they come again.
    run_end end(run_end how) {
        if (control_.is_given_up()) return how;
        cuts_.history().flush_soon();
        if (how.how == core::end_kind::asked && writer_.is_committable()) {
            auto done = commit(true);
            if (!done) how = done.error();
        }
        // The abort may wait for the cluster, and a successor may wait for the connector's slot.
        plugin_.destroy();
        out_.abort();
        return how.how == core::end_kind::may_heal ? out_.fenced_end().value_or(how) : how;
    }

    const task_setup& setup_;
    const pipeline::component& component_;
    run_control& control_;
    task_metrics& metrics_;
    errors::retry_schedule retries_;
    topic_writer out_;
    cut_writer cuts_;
    record_encoder encoder_;
    captured_topics topics_;
    source_writer writer_;
    takeover_keys keys_;
    source_plugin plugin_;
    signal_topic signals_;
    clock::time_point pace_until_;                           // no transaction begins before
    clock::time_point quiet_at_ = clock::time_point::max();  // polls are long from then on
    std::int64_t commit_ms_ = 0;                             // of the last one
    std::optional<std::int64_t> polled_at_ms_;               // last, without an error
    bool has_committed_ = false;
};

}  // namespace

run_end run_source(const task_setup& task) {
    const auto setup = with_memory(task);
    auto tools = make_tools(setup);
    if (!tools) return cannot_heal(tools.error());
    setup.metrics->clear_samples();
    return source_run(setup, std::move(*tools)).run();
}

}  // namespace weir::connect::worker
