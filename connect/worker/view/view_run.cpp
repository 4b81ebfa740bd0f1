// One run of a stateful transform: fences, restores, and then does what core::step_schedule says
// until it is asked to end or fails. Belongs to the thread of the run.
//
// Invariant: a transaction holds the state, with its input offsets, and everything that those
// records caused to be written. After a failure, the next run restores the last commit.
#include "connect/worker/view/view_run.hpp"

#include <algorithm>

#include "base/time/clock.hpp"
#include "connect/worker/transform/transform_warnings.hpp"
#include "connect/worker/transform/view_state.hpp"
#include "connect/worker/view/output_survey.hpp"
#include "connect/worker/view/view_input.hpp"
#include "connect/worker/view/view_output.hpp"

namespace weir::connect::worker {
namespace {

constexpr milliseconds quiet_read{50};
constexpr milliseconds brief_read{1};
constexpr std::int64_t watch_interval_ms = 1000;
constexpr std::int64_t retry_ms_min = 1000;
constexpr std::int64_t retry_ms_max = 600'000;
// Well below the timeout of a transaction.
constexpr std::int64_t hold_ms_max = long_transaction_timeout.count() / 3;

class view_run {
  public:
    view_run(const task_setup& setup, std::unique_ptr<data::stream_transform> transform)
        : setup_(setup),
          control_(*setup.control),
          metrics_(*setup.metrics),
          transform_(*transform->stateful()),
          output_(setup, transform_, [this] { return commit_if_due(); }),
          owned_(std::move(transform)),
          feed_(setup, transform_, output_),
          input_(setup, feed_, output_),
          survey_(setup, transform_, input_.client()),
          warnings_(setup, transform_),
          schedule_(setup.component->commit_interval.count(), base::steady_ms()) {}

    run_end run() {
        auto went = checked(begin());
        add(went ? metrics_.startups : metrics_.startup_failures);
        // A retry stays FAILED until the SQL fits.
        is_retry_ = !setup_.history->trouble.empty();
        if (went && !is_retry_) control_.on_began();
        while (went && !control_.is_ending())
            went = checked(control_.is_paused() ? rest() : turn());
        if (control_.is_given_up()) return asked();
        // The records before a bad one are committed, too.
        if (went || feed_.has_bad_record()) {
            auto done = checked(finish_step());
            if (went) went = std::move(done);
        }
        output_.writer().abort();
        metrics_.partitions = 0;
        if (auto fenced = output_.writer().fenced_end()) return std::move(*fenced);
        if (is_open_) report();
        return went ? asked() : went.error();
    }

  private:
    // The writer of a table may bring a column back, or change its type again.
    run_end retry_if_misfit(run_end failure) const {
        const auto misfit = transform_.status().misfit;
        if (!misfit || failure.reason != setup_.component->describe(*misfit)) return failure;
        // Each attempt restores the state, so a large one is tried less often.
        const auto spent_ms = is_retry_ ? base::steady_ms() - began_ms_ : 0;
        setup_.history->trouble = failure.reason;
        return {core::end_kind::lacks_prerequisite, std::move(failure.reason),
                std::clamp(10 * spent_ms, retry_ms_min, retry_ms_max)};
    }

    write_result begin() {
        auto& client = input_.client();
        if (auto connected = client.connect(); !connected) return connected;
        if (auto opened = output_.open(); !opened) return opened;
        auto store = restore_state(
            setup_, output_.writer(), client.cluster(),
            [this](auto key, auto value) { return output_.add_state(key, value); },
            [this] { return is_stopping(); });
        if (!store) return std::unexpected(store.error());
        store_ = std::move(*store);
        const auto topics = client.list_topics();
        if (!topics) return std::unexpected(may_heal("the cluster does not list its topics"));
        transform_.set_owner(owner_of(setup_));
        if (auto opened = checked(result_of(transform_.open(*store_, output_))); !opened)
            return opened;
        is_open_ = true;
        find_former_name(setup_, transform_, client.cluster(), *topics);
        report();
        if (auto begun = output_.begin(*topics, client); !begun) return begun;
        // A reset has changed the store already.
        return store_->has_changes() ? save() : output_.commit();
    }

    // A step may finish after a request to end; a restore may not.
    bool is_stopping() const {
        if (!output_.outcome()) return true;
        return store_ ? control_.is_out_of_time(setup_.options->stop_timeout)
                      : control_.is_ending();
    }

    write_result result_of(const data::stateful_transform::outcome& outcome) const {
        if (outcome) return {};
        return std::unexpected(statement_failure(setup_, outcome.error()));
    }

    // A failed write or store is the cause of whatever the transform reports afterwards.
    write_result checked(write_result result) const {
        if (!output_.outcome()) return output_.outcome();
        if (!store_) return result;
        const auto& failure = store_->failure();
        if (!failure) return result;
        return std::unexpected(store_failure_end(setup_, *failure, gauges_of(transform_, *store_)));
    }

    write_result turn() {
        transform_.start_batch();
        if (input_.needs_start()) return start();
        const auto now_ms = base::steady_ms();
        if (now_ms >= watch_at_ms_) {
            report();
            auto watched = input_.watch();
            watch_at_ms_ = base::steady_ms() + watch_interval_ms;
            return watched;
        }
        const auto state = input_.describe(now_ms);
        if (input_.needs_start()) return {};
        is_at_cut_ = state.is_loaded && !state.is_within_step;
        const auto action = schedule_.next(state, now_ms);
        input_.measure_silence(action == core::step_schedule::action::publish);
        const auto began = std::chrono::steady_clock::now();
        const auto count_before = metrics_.records_in.load();
        auto done = perform(action);
        if (const auto count = metrics_.records_in - count_before; count > 0) {
            schedule_.on_input(now_ms);
            warnings_.count(count);
            metrics_.count_batch(count, microseconds_since(began));
        }
        return done;
    }

    write_result perform(core::step_schedule::action action) {
        using kind = core::step_schedule::action;
        switch (action) {
            case kind::read:
                return read(quiet_read);
            case kind::read_briefly:
                return read(brief_read);
            case kind::begin_step:
                is_at_cut_ = false;
                // Readers wait for the new moment, also if the step has no records.
                schedule_.on_input(base::steady_ms());
                return input_.tables().begin_steps();
            case kind::take_rows:
                return take_rows();
            case kind::take_events:
                return input_.streams().take();
            case kind::save:
                return save();
            case kind::publish:
                return publish();
        }
        return {};
    }

    // Saves at once, because `start` at the end must not skip more after a crash.
    write_result start() {
        is_at_cut_ = false;
        auto done = checked(input_.start());
        if (!done || input_.needs_start()) return done;
        done = output_.create_topics();
        return done ? save() : done;
    }

    write_result read(milliseconds wait_max) {
        auto& writer = output_.writer();
        if (auto served = writer.serve(milliseconds(0)); !served) return served;
        return input_.read(std::min(wait_max, writer.patience()));
    }

    write_result take_rows() {
        const auto has_advanced = input_.tables().take();
        if (!has_advanced) return std::unexpected(has_advanced.error());
        return *has_advanced ? write_result() : read(quiet_read);
    }

    write_result save() {
        auto done = result_of(transform_.save());
        return done ? commit() : done;
    }

    write_result publish() {
        auto done = output_.create_topics();
        if (done && survey_.is_due(base::steady_ms())) {
            done = output_.check_ids();
            if (done) done = survey_.run();
        }
        if (!done || input_.needs_start()) return done;
        done = output_.publish(input_.tables().moment(), input_.client().cuts());
        if (!done) done = std::unexpected(retry_if_misfit(std::move(done.error())));
        if (done && is_retry_ && !transform_.status().misfit) {
            is_retry_ = false;
            setup_.history->trouble.clear();
            control_.on_began();
        }
        if (done) done = commit();
        schedule_.on_published(base::steady_ms());
        warnings_.log();
        return done;
    }

    write_result commit_if_due() {
        return schedule_.is_save_due(base::steady_ms()) ? commit() : write_result();
    }

    // While a change may still be refused, the last commit must stay the last one.
    bool holds_commit() {
        if (!transform_.status().is_undecided) {
            held_since_ms_.reset();
            return false;
        }
        const auto now_ms = base::steady_ms();
        if (!held_since_ms_ || !output_.writer().in_transaction()) held_since_ms_ = now_ms;
        return now_ms - *held_since_ms_ < hold_ms_max;
    }

    write_result commit() {
        if (holds_commit()) {
            schedule_.on_saved(base::steady_ms());
            return {};
        }
        if (auto ended = output_.end_results(); !ended) return ended;
        const bool has_changes = store_->has_changes();
        if (!store_->send_changes() || store_->has_failed()) return checked({});
        if (auto done = output_.commit(); !done) return done;
        if (has_changes) {
            store_->on_committed();
            metrics_.failing_since_ms = 0;
        }
        input_.on_committed();
        schedule_.on_saved(base::steady_ms());
        return {};
    }

    // Leaves no transaction open, unless its commit is held back.
    write_result finish_step() {
        output_.history().flush_soon();
        if (input_.needs_start())
            return output_.writer().in_transaction() ? save() : write_result();
        if (!is_at_cut_) return save();
        input_.measure_silence(true);
        return publish();
    }

    // Afterwards the tables catch up before the next event, and silence counts from zero.
    write_result rest() {
        if (auto done = checked(finish_step()); !done) return done;
        // A commit that is held back would time out.
        if (output_.writer().in_transaction())
            return std::unexpected(run_end{.reason = {}, .backoff_ms = idle_poll.count()});
        report();
        control_.set_trouble({});
        wait_while_paused(setup_);
        input_.request_start();
        return {};
    }

    void report() {
        warnings_.log();
        metrics_.set_view(gauges_of(transform_, *store_));
        input_.publish_offsets();
    }

    const task_setup& setup_;
    run_control& control_;
    task_metrics& metrics_;
    data::stateful_transform& transform_;
    view_output output_;
    std::unique_ptr<state::durable_store> store_;
    std::unique_ptr<data::stream_transform> owned_;  // destroyed before its store
    record_feed feed_;
    view_input input_;
    output_survey survey_;
    transform_warnings warnings_;
    core::step_schedule schedule_;
    std::int64_t began_ms_ = base::steady_ms();
    bool is_retry_ = false;
    bool is_open_ = false;
    bool is_at_cut_ = false;
    std::int64_t watch_at_ms_ = 0;
    std::optional<std::int64_t> held_since_ms_;
};

}  // namespace

run_end run_view(const task_setup& setup, std::unique_ptr<data::stream_transform> transform) {
    return view_run(setup, std::move(transform)).run();
}

}  // namespace weir::connect::worker
