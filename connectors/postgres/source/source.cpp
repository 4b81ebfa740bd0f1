#include "connectors/postgres/source/source.hpp"

#include <algorithm>
#include <utility>

#include "base/time/clock.hpp"
#include "connectors/postgres/source/check.hpp"
#include "connectors/postgres/source/publication/handover.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::milliseconds;

// How often a position without records is worth a commit.
constexpr milliseconds idle_position{5'000};
// How often a source that streams a former publication checks whether it can switch.
constexpr milliseconds former_again{10'000};
// The host commits between two polls, so a poll that waits for a commit returns soon.
constexpr milliseconds claim_wait{5};

}  // namespace

void postgres_source::check(const sdk::settings& given, bool reach, sdk::problems& into) {
    check_source(given, reach, into);
}

sdk::outcome postgres_source::create(const sdk::host& host, const sdk::settings& given,
                                     std::span<const weir_position> positions,
                                     std::unique_ptr<sdk::source>& task) {
    std::string wrong;
    auto settings = read_settings(given, [&](std::string_view option, const std::string& reason) {
        wrong.append(wrong.empty() ? "" : "; ").append(option).append(": ").append(reason);
    });
    if (!wrong.empty()) return sdk::fatal(wrong);
    auto stored = take_positions(positions);
    if (!stored) return sdk::fatal(stored.error());
    task = std::make_unique<postgres_source>(host, std::move(settings), std::move(*stored));
    return sdk::ok();
}

postgres_source::postgres_source(const sdk::host& host, source_settings settings,
                                 stored_position stored)
    : host_(host),
      settings_(std::move(settings)),
      stored_(std::move(stored)),
      columns_(settings_.events.columns, stored_.columns),
      distinct_keys_(settings_.distinct_keys.value_or(!stored_.log || stored_.log->distinct_keys)),
      metrics_(host, settings_.events.prefix),
      watch_(host, settings_),
      given_(stored_.log),
      mark_(settings_) {
    offsets_.of_earlier = stored_.earlier;
    settings_.events.has_debezium_defaults =
        stored_.log ? stored_.log->has_debezium_defaults : !stored_.earlier.has_own_defaults;
    if (!given_) return;
    // While the server is away from the start, that is how far behind we are.
    metrics_.counts().last_commit_us = given_->transaction != 0 ? given_->committed_us : 0;
    confirmed_ = given_->at;
    waiting_signals_ = given_->signals;
}

postgres_source::~postgres_source() {
    stop_.request_stop();
    watch_.request_stop();
    if (auto* reads = events_ ? events_->backfilling() : nullptr) reads->request_stop();
    const bool drops = settings_.slot.drop_on_stop && was_opened_;
    close();
    if (!drops) return;
    auto session = sql_session::open(server_of(settings_, {}));
    const auto dropped =
        session ? drop_slot(**session, settings_.slot.name) : std::unexpected(session.error());
    if (!dropped)
        host_.warn("replication slot " + settings_.slot.name +
                   " could not be dropped and still retains WAL: " + dropped.error().text);
}

void postgres_source::request_stop() {
    stop_.request_stop();
    watch_.request_stop();
    stop_woken_.notify_all();
}

void postgres_source::wait(milliseconds timeout) {
    std::unique_lock lock(stop_mutex_);
    stop_woken_.wait_for(lock, stop_.get_token(), timeout, [] { return false; });
}

void postgres_source::close() {
    interrupts_.reset();
    if (events_) events_->detach();
    heartbeat_.reset();
    replication_.reset();
    snapshot_.reset();
    opened_ = {};
    metrics_.counts().connected = false;
    metrics_.counts().caught_up = false;
    phase_ = phase::closed;
}

sdk::outcome postgres_source::fail(const open_failure& why) {
    close();
    metrics_.publish(base::wall_us());
    // The next try looks for a way around it, once.
    if (why.lacks_publication && !std::exchange(lacked_publication_, true)) {
        lacks_publication_ = true;
        return sdk::retry(why.text);
    }
    return why.retriable ? sdk::retry(why.text) : sdk::fatal(why.text);
}

sdk::outcome postgres_source::poll(milliseconds timeout, sdk::source_batch& into) {
    if (deferred_) return *std::exchange(deferred_, std::nullopt);
    if (stop_.stop_requested()) {
        ++batches_;
        into.open = unit_is_open_;
        if (loading_) into.set_loading(*loading_);
        return sdk::ok();
    }
    if (auto beyond = end_beyond_lag()) return *beyond;
    if (lost_server_ && !unit_is_open_) return fail(*std::exchange(lost_server_, std::nullopt));
    if (phase_ == phase::closed) {
        if (auto opened = open(); !opened.is_ok()) return opened;
    }
    if (phase_ == phase::streaming && events_->is_at_stop()) {
        auto begun = opened_.exporter ? begin_rest() : end_former();
        if (!begun.is_ok()) return begun;
    }
    if (phase_ == phase::claiming && has_given_claim() && committed_batches_ >= claimed_in_) {
        if (auto made = make_slot(); !made.is_ok()) return made;
    }
    if (writer_) writer_->start_batch();
    into.open = unit_is_open_;
    positions_.clear();
    sdk::outcome out;
    switch (phase_) {
        case phase::claiming:
            poll_claim(timeout, into);
            break;
        case phase::snapshot:
            out = poll_snapshot(timeout, into);
            break;
        case phase::streaming:
            out = poll_stream(timeout, into);
            break;
        case phase::ended:
            poll_ended(timeout);
            break;
        case phase::closed:
            wait(timeout);
            break;
    }
    tell_notices();
    if (exact_ && exact_->failure()) {
        const auto why = fail(failure_from(*exact_->failure(), "cannot read a table's definition"));
        return why.status == WEIR_RETRY ? sdk::restart(why.reason) : why;
    }
    if (!out.is_ok()) return out;
    if (writer_) into.records = writer_->records();
    ++batches_;
    unit_is_open_ = into.open;
    if (!positions_.empty() && given_) unconfirmed_.push_back({batches_, given_->at});
    give_loading(into);
    into.positions = positions_;
    metrics_.counts().log_end = watch_.log_end();
    metrics_.publish(base::wall_us());
    if (const auto* reads = events_ ? events_->backfilling() : nullptr)
        metrics_.publish_backfill(reads->progress());
    host_.set_problem(current_problem());
    return sdk::ok();
}

static_assert(static_cast<std::uint32_t>(record_form::first_release) == first_records &&
              static_cast<std::uint32_t>(record_form::debezium) == newest_records);

// What a source began with holds until records.version says another one.
void postgres_source::choose_record_form() {
    const auto stored = static_cast<record_form>(opened_.at.records);
    const auto form = settings_.form.value_or(stored);
    settings_.events.form = form;
    if (form == record_form::first_release && !settings_.form)
        host_.info(
            "this source was created by an earlier release of Weir and keeps that release's record "
            "keys and topic names. To use Debezium's, set records.version = 2; see "
            "docs/POSTGRES.md");
}

void postgres_source::tell_notices() {
    if (!writer_) return;
    for (const auto& each : writer_->take_notices())
        if (!findings_.contains(each)) host_.warn(each);
}

// ---- opening -----------------------------------------------------------------------------------

sdk::outcome postgres_source::open() {
    loading_is_stale_ = true;
    if (has_finished(settings_, given_, stored_.tables)) {
        host_.info("the snapshot is complete: snapshot.mode is initial_only");
        phase_ = phase::ended;
        database_check_.due_at = clock::now();
        return sdk::ok();
    }
    if (auto chosen = choose_key_hash(); !chosen.is_ok()) return chosen;
    auto opened = open_stream(host_, settings_,
                              {.at = given_,
                               .claim = stored_.claim,
                               .history = history(),
                               .is_first = !was_opened_,
                               .lacks_publication = lacks_publication_,
                               .waits_for_slot = slot_tries_ > 0 && !settings_.slot.retries,
                               .stop = stop_.get_token(),
                               .earlier = stored_.earlier});
    if (!opened) return fail(count_try(std::move(opened.error())));
    opened_ = std::move(*opened);
    lacks_publication_ = false;
    slot_tries_ = 0;
    report(opened_.captured.findings);
    note_flaw(opened_.flaw);
    if (auto followed = follow_topics(); !followed.is_ok()) return followed;
    return opened_.claim ? await_claim() : begin_reading();
}

sdk::outcome postgres_source::await_claim() {
    if (!unit_is_open_) {
        phase_ = phase::claiming;
        return sdk::ok();
    }
    // The host commits nothing inside a unit, and the rest of this one will never arrive.
    close();
    return sdk::restart("the slot must be recreated, so an incomplete transaction is discarded");
}

// Only the former slot shows whether deletes are skipped, so that flaw is stored with the claim.
bool postgres_source::has_given_claim() const {
    return opened_.claim == stored_.claim && stored_.earlier == offsets_.of_earlier;
}

void postgres_source::poll_claim(milliseconds timeout, sdk::source_batch& into) {
    into.drained = true;
    if (has_given_claim()) return wait(std::min(timeout, claim_wait));
    stored_.claim = opened_.claim;
    claimed_in_ = batches_ + 1;
    offsets_.claim = offset_of(*stored_.claim);
    positions_.push_back({sdk::text(claim_partition), sdk::text(offsets_.claim)});
    // A snapshot that starts over must produce the same keys.
    give_columns();
    give_earlier();
}

sdk::outcome postgres_source::make_slot() {
    const auto made = make_claimed_slot(host_, settings_, columns_, opened_, stop_.get_token());
    return made ? begin_reading() : fail(made.error());
}

sdk::outcome postgres_source::begin_reading() {
    if (!opened_.continues) forget_confirmed();
    if (!opened_.continues && events_) events_->drop_backfill();
    confirmed_ = std::max(confirmed_, opened_.flushed);
    if (stored_.tables && given_) pass_gap(*given_, opened_, *stored_.tables);
    watch_.know(opened_.captured.state);
    watch_.start(opened_.catalogue->place());
    follow_options(opened_.types);
    types_ = std::move(opened_.types);
    if (!writer_) {
        settings_.events.database = opened_.server.database;
        settings_.events.checks_encoding = opened_.server.lacks_encoding;
        choose_record_form();
        writer_ = std::make_unique<event_writer>(settings_.events, types_);
    } else {
        writer_->types_changed();
    }
    opened_.at.records = static_cast<std::uint32_t>(settings_.events.form);
    opened_.at.distinct_keys = distinct_keys_;
    opened_.at.has_debezium_defaults = settings_.events.has_debezium_defaults;
    if (!events_) {
        create_events();
    } else if (!events_->is_open() &&
               (opened_.at.at != events_->resume_at() || events_->is_at_stop())) {
        // Not where it was: after a gap that was accepted, or with another snapshot.
        events_->start(opened_.at);
    }
    was_opened_ = true;
    if (opened_.exported.empty() || opened_.exporter) return begin_stream();
    marked_at_ = batches_;
    // A table that comes into the file from now on is told by its absence.
    stored_.tables = tables_of_snapshot(opened_);
    tables_are_due_ = true;
    return begin_snapshot();
}

// Places in the log of another slot, or of another server.
void postgres_source::forget_confirmed() {
    confirmed_ = {};
    for (auto& each : unconfirmed_)
        each.at = {};
}

// Debezium's slot.max.retries and slot.retry.delay.ms.
open_failure postgres_source::count_try(open_failure why) {
    if (!why.is_in_use) return why;
    ++slot_tries_;
    if (settings_.slot.retries && slot_tries_ > *settings_.slot.retries) {
        why.text += "; giving up because slot.max.retries was reached";
        why.retriable = false;
    } else if (settings_.slot.retry_delay > milliseconds(0)) {
        wait(settings_.slot.retry_delay);
    }
    return why;
}

// The former publication's stream is where the configured one has everything: a stream of that goes
// on from here.
sdk::outcome postgres_source::end_former() {
    const auto& now = opened_.captured.publication;
    if (stored_.tables) {
        auto handed =
            hand_over(*opened_.catalogue, opened_.at.publication, now.name, *stored_.tables);
        if (!handed) return fail(failure_from(handed.error(), "cannot read the publications"));
        tables_are_due_ = true;
    }
    host_.info("all changes of publication " + opened_.at.publication +
               " were read; switching to publication " + now.name);
    given_ = events_->reached();
    given_->publication_id = now.id;
    given_->publication = now.name;
    close();
    return open();
}

sdk::outcome postgres_source::begin_stream() {
    if (auto began = start_stream(settings_, *opened_.replication, opened_.at); !began)
        return fail(began.error());
    replication_ = std::make_unique<replication>(
        std::move(opened_.replication),
        replication_options{.status_interval = settings_.status_interval,
                            .server_ends = [this] { return watch_.server_ends(); }},
        confirmed_);
    interrupts_.reset();
    interrupts_ = std::make_unique<on_stop>(stop_.get_token(), [this] {
        replication_->request_stop();
        opened_.catalogue->interrupt();
    });
    events_->attach(*replication_, *opened_.catalogue, opened_);
    events_->stop_at(opened_.exporter ? opened_.exported_at : opened_.former_until.value_or(lsn()));
    former_since_ = clock::now();
    if (!opened_.exporter && !opened_.is_former) begin_backfill();
    if (!heartbeat_ && settings_.heartbeat > milliseconds(0))
        heartbeat_ = std::make_unique<heartbeat>(
            host_, heartbeat_options{.server = server_of(settings_, {}, opened_.catalogue->place()),
                                     .every = settings_.heartbeat,
                                     .statement = settings_.heartbeat_statement,
                                     .slot = settings_.slot.name});
    phase_ = phase::streaming;
    metrics_.counts().connected = true;
    host_.info("streaming from " + to_text(opened_.at.at) + " of slot " + settings_.slot.name);
    return sdk::ok();
}

// ---- the stream --------------------------------------------------------------------------------

sdk::outcome postgres_source::poll_stream(milliseconds timeout, sdk::source_batch& into) {
    // The host looks for earlier records in a loading topic, so the first list precedes any row.
    if (!loading_ && update_loading() && !loading_->empty()) return sdk::ok();
    // A requested read may end within one poll. The host must see it begin.
    if (has_request_ && update_loading()) return sdk::ok();
    if ((needs_survey_ || watch_.has_other_tables()) && !events_->is_open()) take_other_tables();
    // A transaction held back the publication that is to follow.
    const bool asks_again = opened_.is_former && !opened_.former_until && !events_->is_open() &&
                            clock::now() - former_since_ >= former_again;
    if (asks_again) {
        close();
        if (auto opened = open(); !opened.is_ok()) return opened;
        if (phase_ != phase::streaming) return sdk::ok();
    }
    const auto now = clock::now();
    const bool heartbeat_is_due = settings_.heartbeat_records && !events_->is_open() &&
                                  now - heartbeat_given_at_ >= settings_.heartbeat;
    if (heartbeat_is_due) {
        heartbeat_given_at_ = now;
        writer_->heartbeat(base::wall_us());
    }
    const auto failed =
        events_->fill(timeout, static_cast<std::size_t>(settings_.batch_records_max));
    into.open = events_->is_open();
    into.drained = !into.open && !events_->has_more();
    note_key_collisions();
    has_fresh_survey_ = false;
    if (exact_ && !into.open && !failed && (unit_is_open_ || !writer_->records().empty()))
        look_for_rewrites();
    if (needs_survey_ && !into.open && !failed) take_other_tables();
    if (!waiting_signals_.empty() && !into.open && !failed) perform_waiting_signals();
    if (events_->reached().at >= opened_.captured.server.now) columns_.forget_dropped();
    const bool has_records = !writer_->records().empty();
    const bool is_behind = given_ && given_->at != events_->reached().at;
    const bool is_due =
        has_records || tables_are_due_ || columns_.has_changed() ||
        (exact_ && exact_->has_changed()) ||
        (is_behind && (watch_.server_ends() || clock::now() - position_given_at_ >= idle_position));
    if (!into.open && (events_->take_watermark() || has_request_ || is_due))
        give(events_->reached());
    // The host discards the batch of a failed poll, and tables and columns are given only once.
    if (failed && !has_records && positions_.empty()) return fail(*failed);
    update_loading();  // a failure closes the source, which keeps the list as it is
    if (failed) deferred_ = fail(*failed);
    return sdk::ok();
}

void postgres_source::give(const position& at) {
    given_ = at;
    given_->signals = waiting_signals_;
    note_backfill_queue();
    position_given_at_ = clock::now();
    offsets_.log = offset_of(*given_);
    positions_.push_back({sdk::text(log_partition), sdk::text(offsets_.log)});
    // From now on the position identifies the slot. An empty offset deletes the claim.
    if (std::exchange(stored_.claim, std::nullopt))
        positions_.push_back({sdk::text(claim_partition), sdk::text("")});
    give_columns();
    stored_.earlier.next = earlier_events::snapshot::none;
    give_earlier();
    if (exact_) exact_->give_positions(positions_);
    if (!tables_are_due_ || !stored_.tables) return;
    tables_are_due_ = false;
    offsets_.tables = offset_of(*stored_.tables);
    positions_.push_back({sdk::text(tables_partition), sdk::text(offsets_.tables)});
}

sdk::outcome postgres_source::committed(std::uint64_t batches) {
    committed_batches_ = batches;
    lsn done;
    while (!unconfirmed_.empty() && unconfirmed_.front().batch <= batches) {
        if (marked_at_ && unconfirmed_.front().batch > *marked_at_) {
            marked_at_.reset();
            mark_.clear();
        }
        done = std::max(done, unconfirmed_.front().at);
        unconfirmed_.pop_front();
    }
    if (!done.is_set()) return sdk::ok();
    lacked_publication_ = false;
    confirmed_ = std::max(confirmed_, done);
    if (replication_) replication_->confirm(confirmed_);
    return sdk::ok();
}

// The watch has dropped the slot, or is about to, wherever the source was.
std::optional<sdk::outcome> postgres_source::end_beyond_lag() {
    const auto ended = watch_.ended();
    if (!ended) return std::nullopt;
    if (!ended->dropped)
        return fail({.text = ended->reason + ": dropping the slot", .retriable = true});
    return fail({.text = ended->reason +
                         ": the slot was dropped to keep the server's disk from filling "
                         "up. To resume, " +
                         reset_advice(settings_) +
                         ", or set on_gap to \"resnapshot\" or \"accept\""});
}

}  // namespace weir::connectors::postgres
