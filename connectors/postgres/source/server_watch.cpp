#include "connectors/postgres/source/server_watch.hpp"

#include <algorithm>
#include <array>
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <stop_token>
#include <thread>
#include <utility>

#include "connect/limits/threads.hpp"
#include "connectors/postgres/source/open_stream.hpp"
#include "connectors/postgres/source/publication/table_survey.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::steady_clock;

constexpr std::chrono::seconds look_every{2};
constexpr std::chrono::seconds lag_told_every{60};
// Of a large catalogue: the server works for us for no more than a two hundredth of the time.
constexpr int rest_after_tables = 200;
constexpr std::chrono::milliseconds drop_again{50};
constexpr int drop_tries = 100;
constexpr std::array<std::string_view, 4> wal_statuses = {"reserved", "extended", "unreserved",
                                                          "lost"};

double number(auto value) {
    return static_cast<double>(value);
}

double truth(bool value) {
    return value ? 1 : 0;
}

}  // namespace

struct server_watch::state {
    sdk::host host;
    const source_settings& settings;
    const std::string& name;  // the label that dashboards select
    const std::string& slot_name;

    std::stop_source stop;
    mutable std::mutex mutex;
    std::condition_variable changed;
    std::unique_ptr<sql_session> session;  // itself under the mutex
    std::optional<slot_facts> slot;
    std::optional<ending> ended;
    std::optional<std::uint64_t> taken;  // the state of the tables
    std::optional<server_place> at;      // none: as the DSN has it
    bool stopped = false;
    std::atomic<std::uint64_t> log_end = 0;
    std::atomic<bool> has_others = false;
    std::atomic<bool> server_ends = false;

    // The thread's.
    std::string wal_status;  // that was last told of
    bool is_half_full = false;
    bool is_failing = false;
    steady_clock::time_point lag_told;
    steady_clock::time_point tables_due;
    std::jthread thread;

    state(const sdk::host& to, const source_settings& given)
        : host(to), settings(given), name(given.events.prefix), slot_name(given.slot.name) {}

    void gauge(std::string_view metric, std::string_view help, double value) const {
        host.gauge(metric, help, value, {{"name", name}, {"slot", slot_name}});
    }
    void publish(const slot_facts& of) const;
    void warn_of(const slot_facts& of, std::int64_t keep_size_max);
    database_result<void> judge_lag(const slot_facts& of);
    database_result<void> drop();
    database_result<void> look_for_tables();
    database_result<void> open();
    database_result<void> look();
    bool wait(std::chrono::milliseconds time);
    void work();
    void request_stop();
};

void server_watch::state::publish(const slot_facts& of) const {
    gauge("weir_postgres_slot_lag_bytes", "Bytes of WAL that the slot has not confirmed.",
          number(of.lag_bytes));
    gauge("weir_postgres_slot_kept_bytes", "Bytes of WAL that the server retains for the slot.",
          number(of.kept_bytes));
    gauge("weir_postgres_slot_safe_wal_bytes",
          "Bytes of WAL that can be written before the slot risks being lost; -1 if unlimited.",
          of.safe_wal_size ? number(*of.safe_wal_size) : -1);
    gauge("weir_postgres_slot_restart_lsn", "The slot's restart_lsn as a byte position.",
          number(of.restart.bytes));
    gauge("weir_postgres_slot_confirmed_flush_lsn",
          "The slot's confirmed_flush_lsn as a byte position.", number(of.confirmed_flush.bytes));
    gauge("weir_postgres_slot_active", "1 if a WAL sender is using the slot.", truth(of.active));
    gauge("weir_postgres_slot_streaming",
          "1 if the slot's WAL sender has caught up (state streaming).",
          truth(of.sender_state == "streaming"));
    for (const auto each : wal_statuses) {
        host.gauge("weir_postgres_slot_wal_status",
                   "1 for the slot's current wal_status, 0 for the others.",
                   truth(of.wal_status == each),
                   {{"name", name}, {"slot", slot_name}, {"status", each}});
    }
    host.counter("weir_postgres_slot_spilled_transactions_total",
                 "Transactions that the server spilled to its disk for the slot.",
                 number(of.spilled_transactions), {{"name", name}, {"slot", slot_name}});
    host.counter("weir_postgres_slot_spilled_bytes_total",
                 "Bytes that the server spilled to its disk for the slot.",
                 number(of.spilled_bytes), {{"name", name}, {"slot", slot_name}});
}

// Each trouble once, when it begins.
void server_watch::state::warn_of(const slot_facts& of, std::int64_t keep_size_max) {
    const bool is_bad = of.wal_status == "unreserved" || of.wal_status == "lost";
    if (of.wal_status != wal_status && is_bad) {
        host.warn("slot " + slot_name + ": wal_status is " + of.wal_status +
                  (of.wal_status == "lost"
                       ? ": the server removed WAL that was not read"
                       : ": the server may remove WAL that was not read at its next checkpoint; "
                         "raise max_slot_wal_keep_size or let the pipeline catch up"));
    }
    wal_status = of.wal_status;
    const bool is_half = keep_size_max > 0 && of.kept_bytes > keep_size_max / 2;
    if (is_half && !is_half_full) {
        host.warn("slot " + slot_name + " retains " + std::to_string(of.kept_bytes >> 20) +
                  " MiB of WAL, more than half of max_slot_wal_keep_size (" +
                  std::to_string(keep_size_max >> 20) +
                  " MiB); the slot will be lost if it exceeds that limit");
    }
    is_half_full = is_half;
}

database_result<void> server_watch::state::judge_lag(const slot_facts& of) {
    const auto& limit = settings.slot;
    if (limit.max_lag_bytes <= 0 || of.lag_bytes <= limit.max_lag_bytes) return {};
    const auto text = "replication slot \"" + slot_name + "\" holds back " +
                      std::to_string(of.lag_bytes) + " bytes of WAL, more than slot.max_lag (" +
                      std::to_string(limit.max_lag_bytes) + ")";
    if (limit.on_max_lag == lag_action::drop_slot) {
        {
            const std::scoped_lock lock(mutex);
            ended = ending{.dropped = false, .reason = text};
        }
        return drop();
    }
    const auto now = steady_clock::now();
    if (lag_told == steady_clock::time_point() || now - lag_told >= lag_told_every) {
        lag_told = now;
        host.warn(text);
    }
    return {};
}

// Whoever streams from it ends first: the source may be waiting for the broker for ever.
database_result<void> server_watch::state::drop() {
    for (int round = 0;; ++round) {
        const auto left = session->execute(
            "SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots "
            "WHERE slot_name = $1 AND active",
            {slot_name});
        if (!left) return std::unexpected(left.error());
        const auto dropped = drop_slot(*session, slot_name);
        if (dropped || dropped.error().sqlstate == "42704") break;  // it is gone already
        const bool is_in_use = dropped.error().sqlstate == "55006";
        if (!is_in_use || round == drop_tries || wait(drop_again))
            return std::unexpected(dropped.error());
    }
    const std::scoped_lock lock(mutex);
    ended->dropped = true;
    return {};
}

database_result<void> server_watch::state::look_for_tables() {
    const auto began = steady_clock::now();
    if (began < tables_due) return {};
    const auto listed = read_published(*session, settings.publication.name);
    if (!listed) return std::unexpected(listed.error());
    tables_due = steady_clock::now() + rest_after_tables * (steady_clock::now() - began);
    const auto now = state_of(settings, *listed);
    const std::scoped_lock lock(mutex);
    has_others = taken && *taken != now;
    return {};
}

database_result<void> server_watch::state::open() {
    std::optional<server_place> where;
    {
        const std::scoped_lock lock(mutex);
        where = at;
    }
    auto opened = sql_session::open(server_of(settings, stop.get_token(), std::move(where)));
    if (!opened) return std::unexpected(opened.error());
    const std::scoped_lock lock(mutex);
    session = std::move(*opened);
    if (stopped) session->interrupt();
    return {};
}

database_result<void> server_watch::state::look() {
    if (!session) {
        if (auto opened = open(); !opened) return opened;
    }
    const auto found = read_slot(*session, slot_name);
    if (!found) return std::unexpected(found.error());
    const auto keep = session->query_row(
        "SELECT setting::int8 * 1048576 AS bytes FROM pg_settings "
        "WHERE name = 'max_slot_wal_keep_size'");
    if (!keep) return std::unexpected(keep.error());
    {
        const std::scoped_lock lock(mutex);
        slot = *found;
    }
    if (*found) {
        const auto& of = **found;
        log_end = of.confirmed_flush.bytes + static_cast<std::uint64_t>(of.lag_bytes);
        publish(of);
        warn_of(of, keep->number<std::int64_t>("bytes", -1));
        if (auto judged = judge_lag(of); !judged) return judged;
    }
    return look_for_tables();
}

// True: stopped.
bool server_watch::state::wait(std::chrono::milliseconds time) {
    std::unique_lock lock(mutex);
    return changed.wait_for(lock, time, [&] { return stopped; });
}

void server_watch::state::work() {
    do {
        const auto looked = look();
        // It ended our session, or takes none: 57P01 to 57P03.
        server_ends = !looked && looked.error().sqlstate.starts_with("57P0");
        std::unique_ptr<sql_session> gone;
        {
            const std::scoped_lock lock(mutex);
            if (stopped) return;
            if (!looked) gone = std::move(session);
            if (!looked && !server_ends) at.reset();
        }
        if (!looked && !is_failing)
            host.warn("slot " + slot_name + " cannot be monitored: " + looked.error().text);
        is_failing = !looked;
    } while (!wait(look_every));
}

void server_watch::state::request_stop() {
    const std::scoped_lock lock(mutex);
    stopped = true;
    stop.request_stop();
    if (session) session->interrupt();
    changed.notify_all();
}

server_watch::server_watch(const sdk::host& host, const source_settings& settings)
    : state_(std::make_unique<state>(host, settings)) {}

server_watch::~server_watch() {
    state_->request_stop();
    if (state_->thread.joinable()) state_->thread.join();
}

void server_watch::start(const server_place& at) {
    {
        const std::scoped_lock lock(state_->mutex);
        state_->at = at;
    }
    if (state_->thread.joinable()) return;
    state_->thread = connect::limits::start_thread([of = state_.get()] { of->work(); });
}

void server_watch::request_stop() {
    state_->request_stop();
}

std::optional<slot_facts> server_watch::slot() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->slot;
}

lsn server_watch::log_end() const {
    return {state_->log_end.load()};
}

bool server_watch::server_ends() const {
    return state_->server_ends;
}

std::optional<server_watch::ending> server_watch::ended() const {
    const std::scoped_lock lock(state_->mutex);
    return state_->ended;
}

void server_watch::know(std::uint64_t state) {
    const std::scoped_lock lock(state_->mutex);
    state_->taken = state;
    state_->has_others = false;
}

bool server_watch::has_other_tables() const {
    return state_->has_others;
}

}  // namespace weir::connectors::postgres
