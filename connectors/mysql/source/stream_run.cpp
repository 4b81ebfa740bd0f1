#include "connectors/mysql/source/stream_run.hpp"

#include <random>

#include "base/time/clock.hpp"
#include "connectors/mysql/source/findings.hpp"
#include "connectors/mysql/source/galera.hpp"
#include "connectors/mysql/source/late_changes.hpp"
#include "connectors/mysql/source/resume.hpp"

namespace weir::connectors::mysql {
namespace {

using std::chrono::milliseconds;

constexpr std::int64_t watch_every_us = 2'000'000;
constexpr std::int64_t watch_tables_every_us = 10'000'000;
// A stream without captured changes must not keep the host from committing or stopping.
constexpr std::int64_t fill_us_max = 100'000;

std::uint32_t reader_id(const source_settings& settings) {
    constexpr std::uint32_t first = 1U << 30U;
    return settings.server_id != 0 ? settings.server_id : first + std::random_device()() % first;
}

// MariaDB skips each domain separately, so it may still do so after its first transaction.
bool is_arriving(const task_state& task) {
    const auto& stored = task.stored;
    return stored.is_arriving || (!stored.server.empty() && stored.server != task.facts.identity());
}

stream_start start_of(const task_state& task) {
    const auto& stored = task.stored;
    return {.from = stored.resume.value_or(*stored.reached),
            .delivered = stored.resume ? stored.reached : std::nullopt,
            .by_gtid = stored.by_gtid,
            .is_same_server = stored.server.empty() || stored.server == task.facts.identity(),
            .takeover = stored.takeover,
            .prefers_places = task.facts.is_mariadb && stored_file(stored, task.facts) != nullptr,
            .history = stored.history,
            .finds_missed = is_arriving(task),
            .is_mariadb = task.facts.is_mariadb};
}

// MariaDB may repeat a GTID unless gtid_strict_mode is on, and would resume at any occurrence. So
// the place decides, unless the server must skip later transactions that another one has delivered.
result<bool> resumes_by_gtid(const task_state& task, const binlog_point& from) {
    const auto& facts = task.facts;
    if (!task.stored.by_gtid || !facts.is_mariadb || task.stored.server != facts.identity() ||
        !facts.has_file(from.file) || from.offset > UINT32_MAX)
        return task.stored.by_gtid;
    const auto gtids = read_gtids_at(*task.server, from.file, from.offset);
    if (!gtids && gtids.error().kind == error_kind::temporary) return pass(gtids);
    return !gtids || *gtids != from.gtids;
}

}  // namespace

result<std::unique_ptr<stream_run>> stream_run::open(const tools& with) {
    auto& task = with.task;
    const auto start = start_of(task);
    if (auto done = task.has_moved ? report_late_changes(task, with.log) : result<>(); !done)
        return pass(done);
    task.has_moved = false;
    const auto by_gtid = resumes_by_gtid(task, start.from);
    auto server = by_gtid ? task.open_session() : pass(by_gtid);
    if (!server) return pass(server);
    auto feed = binlog_feed::open(std::move(*server), {.from = start.from,
                                                       .by_gtid = *by_gtid,
                                                       .server_id = reader_id(task.settings),
                                                       .needs_exact_gtids = !start.prefers_places});
    if (!feed) return pass(feed);
    auto out = std::make_unique<stream_run>(with, std::move(*feed));
    if (auto loaded = out->cascades_.load(); !loaded) return pass(loaded);
    return out;
}

stream_run::stream_run(const tools& with, std::unique_ptr<binlog_feed> feed)
    : task_(with.task),
      events_(with.events),
      feed_(std::move(feed)),
      cascades_(task_, with.events),
      binder_(task_, cascades_.graph()),
      stream_{start_of(task_), with.log, callbacks()},
      reads_({task_, with.events, with.history, stream_}, [this] { wake(); }),
      changes_({task_, with.events, cascades_, binder_, reads_, with.requests, stream_}) {}

assembler::callbacks stream_run::callbacks() {
    return {.find_table = [this](std::string_view body)
                -> result<std::shared_ptr<const table_interest>> { return binder_.bind(body); },
            .to_utf8 =
                [this](std::string text, std::uint32_t collation) {
                    return task_.charsets.to_utf8(*task_.server, std::move(text), collation);
                }};
}

void stream_run::wake() {
    const std::scoped_lock lock(feed_mutex_);
    feed_->wake();
}

// If transactions are missing before the next file, the request is by GTID and fails again.
result<> stream_run::skip_torn_tail(const error& failure) {
    const auto* next = task_.facts.file_after(stream_.cursor().file);
    const auto file = stream_.place().file;
    if (!task_.facts.is_mariadb || !is_torn_tail(failure) || !task_.stored.by_gtid ||
        next == nullptr || std::exchange(torn_file_, file) == file)
        return std::unexpected(failure);
    const binlog_point from = {stream_.cursor().gtids, next->name, first_event_offset};
    const auto by_gtid = resumes_by_gtid(task_, from);
    auto server = by_gtid ? task_.open_session() : pass(by_gtid);
    if (!server) return pass(server);
    auto feed = binlog_feed::open(
        std::move(*server),
        {.from = from, .by_gtid = *by_gtid, .server_id = reader_id(task_.settings)});
    if (!feed) return pass(feed);
    stream_.expect_new_connection();
    const std::scoped_lock lock(feed_mutex_);
    feed_.swap(*feed);
    return {};
}

// If a reset binlog has the same name, the server waits in silence until it has grown as long.
result<> stream_run::watch_end() {
    const auto end = read_binlog_end(*task_.server);
    if (!end) return pass(end);
    if (stream_.place() <= *end) return {};
    return fail("the binlog ends before the source's position", error_kind::temporary);
}

// These settings are often 0 only during a bulk load, and a crash resets them.
result<> stream_run::watch_flushing() {
    const auto rows =
        task_.server->query("SELECT @@global.innodb_flush_log_at_trx_commit, @@global.sync_binlog");
    if (!rows) return pass(rows);
    task_.facts.variables["innodb_flush_log_at_trx_commit"] = rows->front()[0];
    task_.facts.variables["sync_binlog"] = rows->front()[1];
    note_durability(task_.stored, task_.facts);
    return {};
}

// A restored dump adds its GTIDs to the server's, but writes no binlog.
result<> stream_run::watch_gtids() {
    if (executed_ && stream_.place() < executed_->place) return {};
    if (executed_ && !stream_.reached().gtids.contains(*executed_->gtids))
        return fail(
            "the server has executed transactions that its binlog lacks, as after the restore of a "
            "dump",
            error_kind::gap);
    auto gtids = read_executed_gtids(*task_.server);
    const auto end = gtids ? read_binlog_end(*task_.server) : pass(gtids);
    if (!end) return pass(end);
    executed_ = {std::move(*gtids), *end};
    return {};
}

// Reconnects if the catalog shows tables that the stream has not had, as after a new grant.
// Global grants apply only to new sessions.
result<> stream_run::watch_grants() {
    if (!task_.may_hide_tables) return {};
    const auto server =
        session::open(task_.settings.login, task_.server->address(), binlog_feed::silence_max);
    const auto captured = server ? list_captured(**server, task_.settings) : pass(server);
    if (!captured) return pass(captured);
    for (const auto& each : *captured) {
        if (task_.listed_tables.contains(each.name)) continue;
        const auto* table = task_.tables.find(each.name);
        if (table == nullptr || !table->unread_keys.empty() || !task_.grant_problem.empty())
            return fail(
                "reconnecting to capture the new or newly granted table " + each.name.text(),
                error_kind::temporary);
    }
    return {};
}

// The stream does not keep track of excluded tables, so the catalog must show that one was created.
result<> stream_run::watch_exclusions() {
    const auto is_exclusion = [](const auto& each) { return each.second.exclude; };
    if (std::ranges::none_of(task_.missing_tables, is_exclusion)) return {};
    const auto all = list_tables(*task_.server);
    if (!all) return pass(all);
    std::erase_if(task_.missing_tables, [&](const auto& each) {
        return is_exclusion(each) && matches_any(each.second, *all);
    });
    return {};
}

void stream_run::watch_filter() {
    const auto& watch = task_.stored.filter;
    const auto names = watch.doubtful_databases(task_.tables, !task_.facts.logs_cascades());
    task_.filter_problem.clear();
    if (names.empty()) return;
    task_.filter_problem = filter_warning(watch.filter) +
                           ". Otherwise this problem ends once the source has had a change in " +
                           names;
}

// The changes from before the restart must not follow the truncate event.
void stream_run::repair_stale_tables() {
    if (stream_.place() < task_.facts.end.place()) return;
    for (const auto& name : std::exchange(task_.stored.stale_tables, {})) {
        if (auto* table = task_.tables.find(name); table != nullptr)
            events_.repair_lost_changes(
                *table, "may have changed without events at a restart, crash or failover");
    }
}

result<> stream_run::watch_server() {
    if (task_.now_us - watched_us_ < watch_every_us) return {};
    watched_us_ = task_.now_us;
    watch_filter();
    if (auto watched = watch_end(); !watched) return watched;
    if (auto watched = watch_flushing(); !watched) return watched;
    if (task_.stored.by_gtid && !task_.facts.is_mariadb) {
        if (auto watched = watch_gtids(); !watched) return watched;
    }
    if (stream_.committed() == nullptr) {
        if (auto settled = cascades_.settle(stream_.place()); !settled) return settled;
        repair_stale_tables();
    }
    if (task_.now_us - tables_watched_us_ >= watch_tables_every_us) {
        tables_watched_us_ = task_.now_us;
        task_.signal_problem = find_signal_problem(*task_.server, task_.settings);
        if (auto watched = watch_grants(); !watched) return watched;
        if (auto watched = watch_exclusions(); !watched) return watched;
    }
    if (auto watched = watch_replication(); !watched) return watched;
    return check_writable();
}

result<> stream_run::watch_replication() {
    auto replica = read_replica_state(*task_.server);
    if (!replica) return pass(replica);
    if (const auto known = task_.facts.unlogged_progress(); known && *known != replica->progress)
        return fail("the server has become a replica", error_kind::temporary);
    if (replica->is_applying && task_.facts.is_mariadb) {
        const auto triggers = task_.server->query("SELECT @@global.slave_run_triggers_for_rbr");
        if (!triggers) return pass(triggers);
        if (triggers->front()[0] == "YES") {
            task_.note_unlogged_period();
            return fail("the replica has begun to run unlogged triggers", error_kind::temporary);
        }
    }
    if (auto checked = check_detached(*replica); !checked) return checked;
    task_.facts.replica.galera_view = replica->galera_view;
    const auto rival =
        task_.rivals.check(task_.settings.login, *task_.server, task_.facts, task_.now_us);
    if (!rival) return pass(rival);
    task_.facts.replica.fault = replica->fault.empty() ? *rival : replica->fault;
    return {};
}

// After RESET REPLICA ALL, a replica looks like a primary that was made read-only for a cutover.
result<> stream_run::check_detached(replica_state& replica) {
    auto& was_replica = task_.stored.was_replica;
    if (replica.is_applying || !replica.fault.empty()) {
        was_replica |= replica.is_applying || (replica.has_stopped_thread && !replica.is_hidden);
        return {};
    }
    const auto is_unpromoted =
        was_replica && replica.galera_view.empty() ? is_read_only(*task_.server) : false;
    if (!is_unpromoted) return pass(is_unpromoted);
    was_replica = *is_unpromoted;
    if (was_replica)
        replica.fault = task_.server->address().text() +
                        " is no longer a replica but still read-only, so it gets no changes; if "
                        "that is intended, set on_difference = \"accept\" for one start";
    return {};
}

// A former primary may stay up, and get no more transactions.
result<> stream_run::check_writable() {
    const auto is_demoted =
        task_.settings.login.hosts.size() > 1 ? is_read_only(*task_.server) : false;
    if (!is_demoted) return pass(is_demoted);
    return *is_demoted ? fail(task_.server->address().text() + " has become read-only",
                              error_kind::temporary)
                       : result<>();
}

result<> stream_run::fill(milliseconds timeout) {
    is_drained_ = false;
    if (auto watched = is_open() ? result<>() : watch_server(); !watched) return watched;
    // Once per batch, because it visits all tables.
    if (!is_open() && events_.has_removed_tables()) events_.follow_left_topics();
    auto end_us = task_.now_us + fill_us_max;
    const bool began_open = is_open();
    for (std::uint32_t steps = 1; !task_.is_batch_full(); ++steps) {
        // A full batch ends within a transaction, so a backlog would never let the host commit.
        if (began_open && !is_open()) break;
        if (steps % 1024 == 0) task_.now_us = base::wall_us();
        if (task_.now_us > end_us) break;
        if (stream_.committed() != nullptr) {
            note_handover(task_, stream_);
            if (is_in_cluster_) note_cluster_commit(task_.stored, stream_);
            if (auto written = changes_.write(); !written) return written;
            continue;
        }
        // The host must learn that a topic is loading before the load can end.
        if (task_.tables.has_new_load() && !is_open()) break;
        const auto wait = task_.writer->records().empty() && !task_.tables.has_changes()
                              ? timeout
                              : milliseconds(0);
        const auto has_read = reads_.step(wait);
        if (!has_read) return pass(has_read);
        if (*has_read) continue;
        if (reads_.holds_stream()) break;
        auto bytes = feed_->next({});
        if (bytes && bytes->empty() && wait.count() > 0) {
            bytes = feed_->next(std::exchange(timeout, {}));
            task_.now_us = base::wall_us();
            end_us = task_.now_us + fill_us_max;
        }
        if (!bytes) return skip_torn_tail(bytes.error());
        if (bytes->empty()) {
            is_drained_ = feed_->queued_bytes() == 0;
            break;
        }
        if (auto added = stream_.add(*bytes); !added) return added;
    }
    return {};
}

void stream_run::store_position() {
    auto& stored = task_.stored;
    const auto& facts = task_.facts;
    // Before its first event, the stream knows less than the position.
    if (stream_.place().file == 0 || stream_.awaits_takeover()) return;
    // MariaDB names its file before it refuses GTIDs that it lacks.
    if (facts.is_mariadb && !stream_.is_accepted()) return;
    const auto* earlier = stream_.earlier_start();
    if (!stored.by_gtid && facts.has_gtids() && earlier == nullptr &&
        stream_.place() >= facts.end.place()) {
        stream_.add_passed(facts.end.gtids);
        stored.by_gtid = true;
    }
    stored.reached = stream_.reached();
    stored.resume = earlier != nullptr ? std::optional(*earlier) : std::nullopt;
    stored.history = stream_.history();
    stored.is_arriving = is_arriving(task_) && stream_.place() < facts.end.place();
    move_to_server(stored, facts);
    report_missed(task_, stream_);
}

}  // namespace weir::connectors::mysql
