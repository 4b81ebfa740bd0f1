// One run of a sink task: reads records, passes them to the connector, retries and commits until it
// is stopped or fails. Belongs to the thread of the run.
#include "connect/worker/sink/sink_run.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"
#include "base/time/backoff.hpp"
#include "base/time/clock.hpp"
#include "connect/worker/errors/verdict.hpp"
#include "connect/worker/sink/cut_sink_run.hpp"
#include "connect/worker/sink/mask_watch.hpp"
#include "connect/worker/sink/record_decoder.hpp"
#include "connect/worker/sink/sink_reader.hpp"
#include "connect/worker/task/record_failure.hpp"
#include "connect/worker/task/registry_wait.hpp"
#include "connect/worker/task/task_memory.hpp"

namespace weir::connect::worker {
namespace {

using clock = std::chrono::steady_clock;

bool ends_task(const call_end& call) {
    return call.status == WEIR_FATAL || call.status == WEIR_RESTART;
}

// The records of one put(): where each came from, for dead letters and progress.
struct batch_records {
    std::vector<weir_record> records;
    std::vector<std::size_t> message_of;  // by record: its place in the message batch
    std::vector<weir_result> results;

    void clear() {
        records.clear();
        message_of.clear();
    }
};

class sink_run {
  public:
    sink_run(const task_setup& setup, sink_plugin& plugin, record_decoder& decoder)
        : setup_(setup),
          component_(*setup.component),
          control_(*setup.control),
          metrics_(*setup.metrics),
          decoder_(decoder),
          letters_(setup),
          plugin_(plugin),
          reader_(setup, plugin_, letters_) {}

    run_end run(const weir_sink_wish& wish) {
        count_max_ = wish.records_max;
        linger_ = milliseconds(wish.wait_ms);
        count_enough_ = wish.records_enough;
        keeps_records_ = wish.keeps_records != 0;
        if (auto opened = reader_.open(); !opened) return end(opened.error());
        control_.on_began();
        commit_at_ms_ = base::steady_ms();
        while (!control_.is_ending()) {
            auto went = step();
            if (!went) return end(went.error());
        }
        return end(asked());
    }

  private:
    read_result step() {
        if (control_.is_paused()) return rest();
        messages_.clear();
        decoder_.clear();
        if (setup_.memory->is_release_due()) release_memory();
        messages_.swap(early_);
        if (messages_.size() > 0) return process(messages_);
        const kafka::group_consumer::poll_times times{
            .wait = reader_.idle_wait(), .linger = linger_, .enough = count_enough_};
        if (auto read = reader_.poll(times, count_max_, messages_); !read) return read;
        if (messages_.size() > 0) {
            if (auto took = process(messages_); !took) return took;
        } else if (base::steady_ms() - put_at_ms_ >= idle_put_ms) {
            if (auto put = put_nothing(); !put) return put;
        }
        return commit_if_due();
    }

    [[gnu::cold]] void release_memory() {
        kafka::message_batch().swap(messages_);
        if (early_.size() == 0) kafka::message_batch().swap(early_);
        batch_ = batch_records();
        decoder_.release_memory();
    }

    // The group is served while the partitions rest; what comes nevertheless is kept.
    read_result rest() {
        if (auto done = commit(); !done) return done;
        const auto began = clock::now();
        while (control_.is_paused() && !control_.is_ending()) {
            reader_.pause();
            if (auto kept = keep_reading(reader_.idle_wait()); !kept) return kept;
        }
        reader_.resume();
        add(metrics_.paused_us, microseconds_since(began));
        return {};
    }

    read_result keep_reading(milliseconds wait) {
        const auto began = clock::now();
        if (early_.size() < count_max_) {
            const auto room = count_max_ - early_.size();
            if (auto read = reader_.poll({.wait = wait}, room, early_); !read) return read;
        }
        // A record that came early is no reason to turn around.
        const auto spent = std::chrono::duration_cast<milliseconds>(clock::now() - began);
        if (spent < wait) control_.wait(std::min(wait - spent, milliseconds(20)));
        return {};
    }

    read_result put_nothing() {
        put_at_ms_ = base::steady_ms();
        const auto put = plugin_.put({}, {});
        if (control_.is_given_up()) return std::unexpected(asked());
        if (ends_task(put)) return std::unexpected(end_of(put));
        if (put.status == WEIR_RETRY) {
            last_trouble_ = put.reason;
            metrics_.count_retry(base::wall_ms());
            control_.set_trouble(last_trouble_);
        } else {
            forget_trouble();
        }
        return {};
    }

    void forget_trouble() {
        last_trouble_.clear();
        control_.set_trouble({});
    }

    read_result commit_if_due() {
        const auto now = base::steady_ms();
        if (now - commit_at_ms_ < setup_.options->sink_commit_interval.count()) return {};
        commit_at_ms_ = now;
        return commit();
    }

    read_result commit() {
        // What came early, or after a bad record, is not in the progress.
        if (early_.size() == 0 && !is_batch_cut_) reader_.pass_ends();
        return reader_.commit();
    }

    // Every message of the batch is given, dropped or a dead letter when this succeeds.
    read_result process(const kafka::message_batch& from) {
        auto& batch = batch_;
        batch.clear();
        add(metrics_.records_in, from.size());
        decoder_.start_batch();
        auto decoded = decode(from);
        // Without its dead letters the batch may not be committed, so each run would repeat it.
        if (!decoded && !is_batch_cut_ && decoded.error().how != core::end_kind::cannot_heal)
            return decoded;
        // The records before a bad one are still delivered, so that skipping it loses no other.
        is_batch_cut_ = !decoded;
        errors::retry_schedule retries(component_.errors);
        const auto revocations = reader_.revocations();
        while (!batch.records.empty()) {
            if (auto put = put_batch(from, retries); !put) return put;
            mark_waiting(from);
            if (batch.records.empty()) break;
            if (auto held = hold(retries); !held) return held;
            // Records of partitions that were taken away come again, here or elsewhere.
            if (reader_.revocations() != revocations) break;
        }
        batch.clear();
        mark_waiting(from);
        forget_trouble();
        if (is_batch_cut_) (void)plugin_.flush();  // if this fails, committable() holds them back
        return decoded;
    }

    read_result decode(const kafka::message_batch& from) {
        read_result out;
        auto& progress = reader_.progress();
        for_runs(from, [&](const core::partition_name& name, std::size_t begin, std::size_t end,
                           std::int64_t last) {
            const auto wanted = progress.wanted_from(name);
            if (!wanted) return;
            std::uint64_t count = 0;
            for (auto index = begin; index < end && out; ++index) {
                const auto& message = from.at(index);
                if (message.offset < *wanted) continue;
                if (count++ == 0) first_waiting_.emplace(name, message.offset);
                out = decode_one(message, index);
                if (!out) last = message.offset - 1;
            }
            if (count > 0) {
                metrics_.inputs.add(name.first, count);
                progress.give(name, last);
                progress.wait_for(name, first_waiting_[name]);
            }
        });
        return out;
    }

    read_result decode_one(const kafka::message& message, std::size_t index) {
        auto record = decoder_.decode(message);
        if (!record && record.error().is_of_registry) {
            is_batch_cut_ = true;
            return std::unexpected(registry_restart(setup_, record.error().reason));
        }
        if (!record) return letters_.settle(message, std::move(record.error()));
        if (!*record) return {};
        if (auto checked = masks_.check(message, decoder_); !checked) {
            is_batch_cut_ = true;
            return checked;
        }
        batch_.records.push_back(**record);
        batch_.message_of.push_back(index);
        return {};
    }

    read_result put_batch(const kafka::message_batch& from, errors::retry_schedule& retries) {
        auto& batch = batch_;
        batch.results.assign(batch.records.size(), weir_result{});
        std::vector<weir_text> topics(component_.smt.empty() ? 0 : batch.records.size());
        for (std::size_t index = 0; index < topics.size(); ++index)
            topics[index] = data::text_of(from.at(batch.message_of[index]).topic);
        const auto put = plugin_.put(batch.records, batch.results, {.input_topics = topics});
        put_at_ms_ = base::steady_ms();
        if (control_.is_given_up()) return std::unexpected(asked());
        if (ends_task(put)) return std::unexpected(end_of(put));
        if (put.status == WEIR_RETRY) {
            last_trouble_ = put.reason;
            pause_ms_ = retries.failed(base::steady_ms());
            if (!retries.is_over(base::steady_ms())) return {};
            if (keeps_records_)
                return std::unexpected(cannot_heal("retry.for has passed: " + put.reason));
            for (auto& each : batch.results)
                each = {WEIR_RETRY, 0, data::text_of(last_trouble_)};
        }
        return sort_out(from, retries);
    }

    // What was taken goes, what is bad is settled, what may heal stays for the next try.
    read_result sort_out(const kafka::message_batch& from, errors::retry_schedule& retries) {
        auto& batch = batch_;
        const bool retry = std::ranges::any_of(
            batch.results, [](const auto& each) { return each.status == WEIR_RETRY; });
        if (retry) pause_ms_ = retries.failed(base::steady_ms());
        const bool over = retry && retries.is_over(base::steady_ms());
        std::size_t kept = 0;
        std::uint64_t sent = 0;
        for (std::size_t index = 0; index < batch.records.size(); ++index) {
            const auto& result = batch.results[index];
            if (result.status == WEIR_OK) {
                ++sent;
                continue;
            }
            const std::string_view reason = data::view(result.reason);
            if (result.status == WEIR_RETRY && !over) {
                if (kept == 0) last_trouble_ = reason;
                batch.records[kept] = batch.records[index];
                batch.message_of[kept++] = batch.message_of[index];
                continue;
            }
            auto settled =
                letters_.settle(from.at(batch.message_of[index]), put_failure(setup_, result));
            if (settled) continue;
            // Those before it are done all the same.
            keep(kept, index);
            mark_waiting(from);
            return settled;
        }
        keep(kept, batch.records.size());
        add(metrics_.records_out, sent);
        return {};
    }

    // Of the records: those before `kept`, and those from `rest` on.
    void keep(std::size_t kept, std::size_t rest) {
        const auto cut = [kept, rest](auto& from) {
            from.erase(from.begin() + static_cast<std::ptrdiff_t>(kept),
                       from.begin() + static_cast<std::ptrdiff_t>(rest));
        };
        cut(batch_.records);
        cut(batch_.message_of);
    }

    // What is still to be given again is what progress waits for.
    void mark_waiting(const kafka::message_batch& from) {
        auto& progress = reader_.progress();
        for (const auto& [name, offset] : first_waiting_)
            progress.wait_for(name, std::nullopt);
        first_waiting_.clear();
        // Not by the record: transforms may have given it another topic.
        for (const auto index : batch_.message_of) {
            const auto& message = from.at(index);
            const core::partition_name name(std::string(message.topic), message.partition);
            const auto [at, added] = first_waiting_.emplace(name, message.offset);
            if (!added) at->second = std::min(at->second, message.offset);
        }
        for (const auto& [name, offset] : first_waiting_)
            progress.wait_for(name, offset);
    }

    // Waits before the next try, as a member of its group.
    read_result hold(const errors::retry_schedule& retries) {
        metrics_.count_retry(base::wall_ms());
        if (retries.tries() == 1) {
            base::log_warn("{}: cannot write: {}; retrying", task_name(setup_), last_trouble_);
        }
        control_.set_trouble(last_trouble_);
        const auto until = base::steady_ms() + pause_ms_;
        const bool rests = pause_ms_ > 100;
        if (rests) reader_.pause();
        for (auto left = pause_ms_; left > 0; left = until - base::steady_ms()) {
            if (control_.is_ending()) return std::unexpected(asked());
            if (!rests) {
                control_.wait(milliseconds(left));
            } else if (auto kept = keep_reading(milliseconds(std::min<std::int64_t>(left, 100)));
                       !kept) {
                return kept;
            }
        }
        if (rests) reader_.resume();
        if (control_.is_ending()) return std::unexpected(asked());
        return commit_if_due();
    }

    run_end end(run_end how) {
        if (control_.is_given_up()) return how;
        if (how.how == core::end_kind::asked) {
            const auto flushed = plugin_.flush();
            if (flushed.status == WEIR_FATAL) how = end_of(flushed);
        }
        if (control_.is_given_up()) return how;
        // What is settled is committed also when something else went wrong.
        if (auto done = reader_.commit(); !done && how.how == core::end_kind::asked) {
            how = done.error();
        }
        messages_.clear();
        early_.clear();
        if (auto closed = reader_.close(); !closed && how.how == core::end_kind::asked) {
            how = closed.error();
        }
        metrics_.partitions = 0;
        plugin_.destroy();
        return how;
    }

    const task_setup& setup_;
    const pipeline::component& component_;
    run_control& control_;
    task_metrics& metrics_;
    record_decoder& decoder_;
    mask_watch masks_{setup_};
    dead_letter_writer letters_;
    sink_plugin& plugin_;
    sink_reader reader_;
    kafka::message_batch messages_;
    kafka::message_batch early_;  // came while nothing was to be given
    batch_records batch_;
    std::map<core::partition_name, std::int64_t> first_waiting_;
    std::size_t count_max_ = 0;
    milliseconds linger_{0};
    std::size_t count_enough_ = 0;
    std::int64_t commit_at_ms_ = 0;
    std::int64_t put_at_ms_ = 0;
    std::int64_t pause_ms_ = 0;
    std::string last_trouble_;
    bool keeps_records_ = false;
    bool is_batch_cut_ = false;  // at a record that ends the run
};

// A sink that follows cuts retries by restarting. A copy must recover soon after its target does.
run_end with_backoff(const task_setup& setup, run_end ended) {
    constexpr milliseconds backoff_max{4000};
    const auto& policy = setup.component->errors;
    const auto shortest = policy.retry_backoff_min;
    const auto longest = std::max(shortest, std::min(policy.retry_backoff_max, backoff_max));
    auto& history = *setup.history;
    if (std::exchange(history.trouble, ended.reason).empty()) history.backoff_ms = 0;
    history.backoff_ms = base::next_backoff(history.backoff_ms, shortest.count(), longest.count());
    ended.backoff_ms = history.backoff_ms;
    return ended;
}

}  // namespace

run_end run_sink(const task_setup& task) {
    const auto setup = with_memory(task);
    auto tools = make_tools(setup);
    if (!tools) return cannot_heal(tools.error());
    setup.metrics->clear_samples();
    setup.metrics->put_began_ms = 0;
    record_decoder decoder(setup, std::move(*tools));
    sink_plugin plugin(setup);
    auto wish = weir_sink_wish{};
    const auto made = plugin.create(wish);
    add(made.is_ok() ? setup.metrics->startups : setup.metrics->startup_failures);
    decoder.set_forms(wish);
    if (wish.cuts == 0 && made.is_ok() && setup.component->aligns_inputs == true)
        return cannot_heal("this sink does not follow cuts, so remove align_inputs");
    if (wish.cuts == 0)
        return made.is_ok() ? sink_run(setup, plugin, decoder).run(wish) : end_of(made);
    auto ended = made.is_ok() ? run_cut_sink(setup, plugin, decoder, wish) : end_of(made);
    if (ended.how != core::end_kind::may_heal) return ended;
    // A request to stop makes the connector's running call fail.
    if (setup.control->is_ending()) return asked();
    return with_backoff(setup, std::move(ended));
}

}  // namespace weir::connect::worker
