#include "connect/worker/sink/cut_sink_run.hpp"
#include "connect/data/row_form.hpp"

#include <algorithm>

#include "base/time/clock.hpp"
#include "connect/worker/core/commit_pace.hpp"
#include "connect/worker/cuts/cut_input.hpp"
#include "connect/worker/cuts/queued_message.hpp"
#include "connect/worker/sink/mask_watch.hpp"
#include "connect/worker/sink/sink_group.hpp"
#include "connect/worker/sink/sink_reader.hpp"
#include "connect/worker/task/record_failure.hpp"
#include "connect/worker/task/registry_wait.hpp"
#include "connect/worker/task/side_thread.hpp"
#include "connect/worker/task/task_memory.hpp"
#include "connect/worker/topics/missing_inputs.hpp"

namespace weir::connect::worker {
namespace {

constexpr std::size_t steps_max = 10'000;

// The arguments and results of one put().
struct put_call {
    std::vector<core::queued_record> messages;
    std::vector<weir_record> records;
    std::vector<const kafka::message*> origins;
    std::vector<std::uint8_t> is_loading;
    std::vector<weir_text> input_topics;  // empty if the sink has no steps
    std::vector<weir_result> results;
    std::optional<call_end> end;
};

// What a session checks in its input, and publishes about once a second.
struct input_reports {
    sink_group group;
    missing_inputs missing;
    mask_watch masks;
    std::int64_t at_ms = 0;
};

std::vector<weir_text> texts_of(const core::topic_list& topics) {
    std::vector<weir_text> out;
    out.reserve(topics.size());
    for (const auto& each : topics)
        out.push_back(data::text_of(each));
    return out;
}

// The life of one task of the connector. What it has not committed when it ends is rolled back.
class sink_session {
  public:
    sink_session(const task_setup& setup, sink_plugin& plugin, record_decoder& decoder,
                 const weir_sink_wish& wish)
        : setup_(setup),
          control_(*setup.control),
          metrics_(*setup.metrics),
          plugin_(plugin),
          decoder_(decoder),
          letters_(setup),
          input_(setup, [this](auto partitions) { return resume(partitions); }),
          reports_{.group = sink_group(setup, input_),
                   .missing = missing_inputs(setup),
                   .masks = mask_watch(setup)} {
        batch_.count_max = wish.records_max;
        pace_ = core::commit_pace(wish.commit_ms, base::steady_ms());
        if (wish.bytes_max > 0) wished_bytes_max_ = wish.bytes_max;
    }

    // Runs until the task fails, is paused or has to end; with `only`, until that is committed.
    run_end run(const std::optional<core::input_step>& only) {
        is_limited_ = only.has_value();
        auto went = input_.open();
        if (went && only) went = begin_step(*only);
        while (went && !control_.is_ending() && !control_.is_paused())
            went = turn();
        if (went && pace_.delays()) went = commit_before_stop();
        writer_.wait();
        if (control_.is_given_up()) return asked();
        (void)plugin_.close(stored_);
        plugin_.destroy();
        decoder_.clear();
        if (!stored_.empty()) reports_.group.publish_last(stored_);
        metrics_.partitions = 0;
        control_.set_write_trouble({});
        control_.set_read_trouble({});
        return went ? asked() : went.error();
    }

    bool has_bad_record() const { return bad_record_.has_value(); }

    // The uncommitted steps before the bad record that ended the run, as one step.
    std::optional<core::input_step> before_bad_record() const {
        if (!bad_record_) return std::nullopt;
        const auto& [partition, offset] = *bad_record_;
        core::input_step out;
        for (const auto& step : steps_) {
            const bool has_it = core::offset_in(step.ends, partition) > offset;
            if (has_it && !step.is_divisible) break;
            core::raise_offsets(out.ends, step.ends);
            out.loading = step.loading;
            out.unfinished = step.unfinished;
            if (!has_it) continue;
            out.ends[partition] = offset;
            out.is_divisible = steps_.size() == 1;
            break;
        }
        return out.ends.empty() ? std::nullopt : std::optional(std::move(out));
    }

  private:
    read_result resume(std::span<weir_partition> partitions) {
        if (auto done = finish_put(); !done) return done;
        std::vector<weir_partition> opened(partitions.begin(), partitions.end());
        for (auto& each : opened)
            each.offset = -1;
        if (auto done = open_sink_partitions(setup_, plugin_, opened); !done) return done;
        for (std::size_t index = 0; index < opened.size(); ++index)
            partitions[index].topic_id = opened[index].topic_id;
        const std::vector<weir_partition> firsts(partitions.begin(), partitions.end());
        if (auto done = result_of(plugin_.resume(partitions)); !done) return done;
        const auto has_moved = reports_.group.open(partitions);
        if (!has_moved) return std::unexpected(has_moved.error());
        if (!*has_moved) return {};
        std::ranges::copy(firsts, partitions.begin());
        return result_of(plugin_.resume(partitions));
    }

    read_result result_of(const call_end& call) const {
        if (control_.is_given_up()) return std::unexpected(asked());
        if (!call.is_ok()) return std::unexpected(end_of(call));
        return {};
    }

    read_result turn() {
        const auto now_ms = base::steady_ms();
        const auto interval_ms = setup_.options->sink_commit_interval.count();
        if (now_ms - reports_.at_ms >= interval_ms) {
            if (auto reported = report(now_ms); !reported) return reported;
        }
        const auto count_before = batch_.records.size();
        batch_.bytes_max = std::min(wished_bytes_max_, setup_.memory->limits().table_bytes);
        input_.queues().take(batch_);
        if (batch_.records.size() > count_before) advanced_at_ms_ = now_ms;
        if (batch_.is_full() || now_ms - put_at_ms_ >= idle_put_ms) {
            const bool may_commit = is_divisible() && !input_.queues().is_step_done();
            return may_commit && pace_.has_elapsed(now_ms) ? commit() : put();
        }
        if (!input_.queues().is_step_done()) {
            const bool gives_up = is_limited_ && now_ms - advanced_at_ms_ > stall_ms_max;
            return gives_up ? std::unexpected(asked()) : input_.read();
        }
        const auto* next = is_limited_ ? nullptr : input_.cuts().next_step();
        if (!steps_.empty() && (is_limited_ || is_commit_due(now_ms))) {
            const bool is_late = now_ms - began_at_ms_ >= interval_ms || pace_.delays();
            if (next == nullptr || is_late || is_divisible()) return commit();
        }
        if (is_limited_) return std::unexpected(asked());
        if (next != nullptr) return begin_steps();
        if (pace_.has_elapsed(now_ms, interval_ms) && has_idle_progress()) return commit();
        return input_.read();
    }

    bool is_commit_due(std::int64_t now_ms) const {
        return pace_.has_elapsed(now_ms) || (pace_.is_urgent() && input_.is_past_backlog());
    }

    // Commits what has waited for its time, if the current step ends soon.
    read_result commit_before_stop() {
        is_limited_ = true;
        read_result went;
        while (went && !steps_.empty() && !control_.is_out_of_time(setup_.options->stop_timeout)) {
            if (is_divisible()) return commit();
            went = turn();
        }
        return went;
    }

    bool is_divisible() const { return !steps_.empty() && steps_.back().is_divisible; }

    // Begins several steps together, so that their records are grouped by topic.
    read_result begin_steps() {
        auto& cuts = input_.cuts();
        begun_count_ = 0;
        for (;;) {
            if (auto begun = begin_step(cuts.take_step()); !begun) return begun;
            const auto* next = cuts.next_step();
            if (next == nullptr || next->is_divisible || is_divisible()) return {};
            const auto fetched_count = input_.queues().unfinished_count() * records_per_fetch;
            if (begun_count_ >= std::max(batch_.count_max, fetched_count)) return {};
        }
    }

    read_result begin_step(core::input_step step) {
        const auto count = input_.extend(step.ends);
        if (!count) return std::unexpected(count.error());
        begun_count_ += static_cast<std::size_t>(*count);
        advanced_at_ms_ = base::steady_ms();
        if (steps_.empty()) began_at_ms_ = advanced_at_ms_;
        if (stored_.empty()) stored_ = input_.positions();
        last_ = {.loading = step.loading, .unfinished = step.unfinished};
        pace_.note_step(*step.loading);
        // Earlier steps only let a bad record lose less work.
        if (steps_.size() >= steps_max) {
            core::join_steps(steps_[steps_max - 2], std::move(steps_.back()));
            steps_.pop_back();
        }
        steps_.push_back(std::move(step));
        return {};
    }

    // Positions also pass transaction markers, and new partitions appear without records.
    bool has_idle_progress() const {
        const auto offset = &weir_partition::offset;
        return last_.loading &&
               !std::ranges::equal(input_.positions(), stored_, {}, offset, offset);
    }

    // Whether the record that was last decoded changes a row of a captured table or of a view.
    bool is_change(const weir_record* decoded) const {
        if (decoder_.has_transformed_change() || decoded == nullptr)
            return decoder_.has_transformed_change();
        const data::row_form value(decoded->value);
        return value.is_of_view() || value.is_unwrapped() ||
               std::string_view("crud").contains(value.op());
    }

    // A full batch is written on another thread, while this one reads and decodes the next.
    read_result put() {
        add(metrics_.records_in, batch_.records.size());
        decoder_.start_batch();
        put_call call;
        call.records.reserve(batch_.records.size());
        for (const auto& each : batch_.records) {
            const auto& message = message_of(each);
            metrics_.inputs.add(message.topic);
            auto record = decoder_.decode(message);
            if (!record) {
                if (auto done = finish_put(); !done) return done;
                if (record.error().is_of_registry)
                    return std::unexpected(registry_restart(setup_, record.error().reason));
                if (auto done = settle(message, std::move(record.error())); !done) return done;
            } else {
                const auto* decoded = *record ? &**record : nullptr;
                if (reports_.group.follows_edits() && is_change(decoded))
                    reports_.group.note_change(message, decoded);
                reports_.group.note_record(message, decoder_.original_kind(), decoded == nullptr);
                if (decoded == nullptr) continue;
                if (auto checked = reports_.masks.check(message, decoder_); !checked)
                    return stop_at(message, std::move(checked));
                call.records.push_back(**record);
                call.is_loading.push_back(each.is_loading ? 1 : 0);
                if (!setup_.component->smt.empty())
                    call.input_topics.push_back(data::text_of(message.topic));
                call.origins.push_back(&message);
            }
        }
        if (auto done = finish_put(); !done) return done;
        const bool is_full = batch_.is_full();
        call.results.resize(call.records.size());
        call.messages.swap(batch_.records);
        batch_.bytes = 0;
        decoder_.hand_over(call_memory_);
        call_ = std::move(call);
        const auto write = [this] {
            call_.end =
                plugin_.put(call_.records, call_.results,
                            {.is_loading = call_.is_loading, .input_topics = call_.input_topics});
        };
        put_at_ms_ = base::steady_ms();
        if (is_full) {
            writer_.start(write);
            return {};
        }
        write();
        return finish_put();
    }

    // Must precede every other call of the connector.
    read_result finish_put() {
        writer_.wait();
        if (!call_.end) return {};
        const auto call = std::exchange(call_, put_call());
        if (auto done = result_of(*call.end); !done) return done;
        put_at_ms_ = base::steady_ms();
        if (!call.records.empty()) advanced_at_ms_ = put_at_ms_;
        for (std::size_t index = 0; index < call.results.size(); ++index) {
            const auto& result = call.results[index];
            if (result.status == WEIR_OK) {
                ++written_;
                continue;
            }
            auto why = put_failure(setup_, result);
            // Later records have been written, so this one cannot be repeated alone.
            if (result.status == WEIR_RETRY) return std::unexpected(may_heal(why.reason));
            if (auto done = settle(*call.origins[index], std::move(why)); !done) return done;
        }
        return {};
    }

    read_result settle(const kafka::message& message, errors::failure why) {
        auto settled = letters_.settle(message, std::move(why));
        if (settled) reports_.group.note_bad_record(message);
        return stop_at(message, std::move(settled));
    }

    // After a lasting failure, the steps before the message are still committed.
    read_result stop_at(const kafka::message& message, read_result result) {
        if (!result && result.error().how == core::end_kind::cannot_heal)
            bad_record_ = {{std::string(message.topic), message.partition}, message.offset};
        return result;
    }

    // The list of loading topics means nothing before a source has written its first cut.
    bool has_input_begun(std::span<const weir_partition> positions) {
        auto& cuts = input_.cuts();
        if (!last_.loading->empty() || setup_.component->tasks > 1) return true;
        if (std::ranges::any_of(positions, [](const auto& each) { return each.offset > 0; }))
            return true;
        if (positions.empty() || cuts.is_catching_up() || cuts.next_step() != nullptr) return false;
        return std::ranges::all_of(setup_.component->captured_by, [&](const auto& source) {
            return cuts.knows(source_transactional_id(source));
        });
    }

    read_result commit() {
        if (!batch_.records.empty()) {
            if (auto done = put(); !done) return done;
        }
        if (auto done = finish_put(); !done) return done;
        if (auto durable = letters_.flush(); !durable)
            return std::unexpected(may_heal("cannot write dead letters: " + durable.error().text));
        auto positions = input_.positions();
        has_begun_ = has_begun_ || has_input_begun(positions);
        const auto loading = texts_of(has_begun_ ? *last_.loading : setup_.component->from);
        const auto unfinished = texts_of(*last_.unfinished);
        const auto began = std::chrono::steady_clock::now();
        auto done = result_of(plugin_.commit({.size = sizeof(weir_cut),
                                              .partitions = positions.data(),
                                              .partition_count = positions.size(),
                                              .loading = loading.data(),
                                              .loading_count = loading.size(),
                                              .unfinished = unfinished.data(),
                                              .unfinished_count = unfinished.size()}));
        add(done ? metrics_.commits : metrics_.commit_failures);
        if (!done) return done;
        add(metrics_.commit_us, microseconds_since(began));
        // An empty commit does not show that the records that failed can be written now.
        if (written_ > 0 || input_.is_past_backlog()) {
            setup_.history->trouble.clear();
            control_.set_trouble({});
        }
        add(metrics_.records_out, std::exchange(written_, 0));
        stored_ = std::move(positions);
        const auto now_ms = base::steady_ms();
        const auto has_read = [](const weir_partition& each) { return each.offset > 0; };
        pace_.note_commit(now_ms, input_.is_past_backlog() && has_begun_ &&
                                      std::ranges::any_of(stored_, has_read));
        steps_.erase(steps_.begin(), steps_.end() - (input_.queues().is_step_done() ? 0 : 1));
        if (is_divisible()) put_at_ms_ = now_ms;
        return {};
    }

    read_result report(std::int64_t now_ms) {
        if (auto published = reports_.group.publish(stored_); !published) return published;
        const auto missing = reports_.missing.check();
        control_.set_read_trouble(missing.empty() ? reports_.group.problem() : missing);
        reports_.at_ms = base::steady_ms();
        if (input_.awaited().empty()) advanced_at_ms_ = now_ms;
        control_.set_write_trouble(input_.problem(now_ms - advanced_at_ms_));
        return {};
    }

    const task_setup& setup_;
    run_control& control_;
    task_metrics& metrics_;
    sink_plugin& plugin_;
    record_decoder& decoder_;
    dead_letter_writer letters_;
    cut_input input_;
    input_reports reports_;
    core::record_batch batch_;
    core::commit_pace pace_;
    std::size_t wished_bytes_max_ = SIZE_MAX;
    std::vector<core::input_step> steps_;  // begun since the last commit
    core::input_step last_;                // only its lists, which are null before the first step
    std::vector<weir_partition> stored_;
    std::optional<core::next_offset> bad_record_;
    std::size_t begun_count_ = 0;
    std::uint64_t written_ = 0;  // since the last commit
    bool is_limited_ = false;
    bool has_begun_ = false;
    std::int64_t put_at_ms_ = base::steady_ms();
    std::int64_t advanced_at_ms_ = put_at_ms_;
    std::int64_t began_at_ms_ = 0;  // of the first of `steps_`
    put_call call_;                 // belongs to writer_ while that runs
    data::arena call_memory_;
    side_thread writer_;
};

}  // namespace

// A pause ends the session, so that no transaction stays open in the target. After a bad record,
// another session commits the steps before it.
run_end run_cut_sink(const task_setup& setup, sink_plugin& plugin, record_decoder& decoder,
                     weir_sink_wish wish) {
    auto& control = *setup.control;
    control.set_trouble(setup.history->trouble);
    control.on_began();
    std::optional<core::input_step> only;
    run_end ended;
    for (;;) {
        {
            sink_session session(setup, plugin, decoder, wish);
            auto how = session.run(only);
            if (!only || session.has_bad_record()) ended = std::move(how);
            only = session.before_bad_record();
        }
        if (!only && ended.how != core::end_kind::asked) return ended;
        if (!only) wait_while_paused(setup);
        if (control.is_ending()) return ended;
        if (const auto made = plugin.create(wish); !made.is_ok())
            return only ? ended : end_of(made);
    }
}

}  // namespace weir::connect::worker
