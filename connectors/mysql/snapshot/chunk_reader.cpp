#include "connectors/mysql/snapshot/chunk_reader.hpp"

#include <algorithm>

#include "connectors/mysql/model/engine.hpp"
#include "connectors/mysql/server/server_facts.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t chunk_bytes_max = 4 << 20;
constexpr std::size_t chunks_ahead = 2;
constexpr int pauses_max = 500;  // of 10 ms, while the reader waits for other sessions
// The size of the rows is not known before the first chunk.
constexpr std::uint64_t first_chunk_rows = 1000;

std::size_t chunk_bytes(const chunk& filled) {
    return filled.memory.used_bytes() + filled.cells.size() * sizeof(cdc::cell);
}

std::unexpected<error> unreadable_value() {
    return fail(unreadable_value_text, error_kind::temporary);
}

// The first query opens the view, after it has locked the table against DDL. With an earlier view,
// MySQL would skip the rows of a partition that was rebuilt meanwhile.
result<> begin_transaction(session& server) {
    return server.execute("START TRANSACTION READ ONLY");
}

std::string touch_sql(const table_name& table) {
    return "SELECT 1 FROM " + quoted_name(table) + " LIMIT 1";
}

// A condition must select the same rows as in the user's own sessions.
result<session_zone> use_default_zone(session& server) {
    const auto rows = server.query(
        "SELECT IF(@@global.time_zone = 'SYSTEM', @@global.system_time_zone, @@global.time_zone)");
    if (!rows) return pass(rows);
    if (const auto& name = rows->front()[0]; name == "UTC" || name == "+00:00")
        return session_zone::utc;
    if (auto done = server.execute("SET time_zone = DEFAULT"); !done) return pass(done);
    return session_zone::other;
}

}  // namespace

void chunk_reader::start(read_job job) {
    cancel();
    is_cancelled_ = has_finished_ = false;
    thread_ = std::thread([this, job = std::move(job)] {
        result<> done;
        try {
            done = run(job);
        } catch (const std::bad_alloc&) {
            done = fail("out of memory", error_kind::temporary);
        }
        if (done) return;
        auto failed = std::make_unique<chunk>();
        failed->failure = std::move(done.error());
        {
            const std::scoped_lock lock(mutex_);
            server_.reset();
            second_.reset();
        }
        (void)give(std::move(failed));
    });
}

void chunk_reader::cancel() {
    if (!thread_.joinable()) return;
    std::unique_lock lock(mutex_);
    is_cancelled_ = true;
    const bool interrupts = !has_finished_;
    for (const auto* each : {server_.get(), second_.get()}) {
        if (interrupts && each != nullptr) each->interrupt();
    }
    changed_.notify_all();
    lock.unlock();
    thread_.join();
    ready_.clear();
    if (interrupts) server_.reset();
    second_.reset();
}

std::unique_ptr<chunk> chunk_reader::take(std::chrono::milliseconds timeout) {
    std::unique_lock lock(mutex_);
    if (timeout.count() > 0) changed_.wait_for(lock, timeout, [&] { return !ready_.empty(); });
    if (ready_.empty()) return nullptr;
    auto out = std::move(ready_.front());
    ready_.pop_front();
    changed_.notify_all();
    return out;
}

result<> chunk_reader::give(std::unique_ptr<chunk> next) {
    next->engine = engine_;
    next->constraints = constraints_;
    next->computed = computed_;
    {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [&] { return ready_.size() < chunks_ahead || is_cancelled_; });
        if (is_cancelled_) return fail("the read was cancelled", error_kind::temporary);
        has_finished_ = next->ends_table || next->failure;
        ready_.push_back(std::move(next));
        changed_.notify_all();
    }
    settings_.on_chunk();
    return {};
}

// Marks of another server would mean nothing in the stream.
result<std::unique_ptr<session>> chunk_reader::connect() const {
    return open_same_server(settings_.login, settings_.address, settings_.identity, {});
}

result<session*> chunk_reader::second_session() {
    if (second_) return second_.get();
    auto opened = connect();
    if (!opened) return pass(opened);
    if (auto done = (*opened)->execute("SET lock_wait_timeout = 1"); !done) return pass(done);
    const std::scoped_lock lock(mutex_);
    second_ = std::move(*opened);
    return second_.get();
}

result<> chunk_reader::run(const read_job& job) {
    const auto reset_session = [&] {
        return server_->execute("COMMIT") &&
               (zone_ == session_zone::utc || server_->execute("SET time_zone = '+00:00'"));
    };
    if (!server_ || !reset_session()) {
        auto opened = connect();
        if (!opened) return pass(opened);
        const std::scoped_lock lock(mutex_);
        if (is_cancelled_) return {};
        server_ = std::move(*opened);
    }
    zone_ = session_zone::utc;
    const auto readable = check_readable(*server_, job.table, job.condition);
    const bool is_missing = !readable && is_missing_table(readable.error());
    if (!readable && !is_missing) return readable;
    auto table = is_missing ? described_table() : describe_table(*server_, job.table);
    if (!table) return pass(table);
    auto constraints = read_constraints(*server_, job.table);
    if (!constraints) return pass(constraints);
    constraints_ = std::move(*constraints);
    engine_ = table->engine;
    if (!settings_.events.columns.empty()) {
        auto computed = list_computed_columns(*server_, job.table);
        if (!computed) return pass(computed);
        computed_ = std::move(*computed);
    }
    if (!job.reads_rows || table->definition.columns.empty()) {
        auto only = std::make_unique<chunk>();
        only->is_view = table->is_view;
        only->definition = std::make_shared<table_definition>(std::move(table->definition));
        const auto high = read_binlog_end(*server_);
        if (!high) return pass(high);
        only->high = *high;
        return end_table(job, std::move(only));
    }
    auto charsets = charsets_of(table->definition, charsets_, *server_);
    if (!charsets) return pass(charsets);
    chosen_key_ = record_key_of(job.table, table->definition, settings_.events);
    if (chosen_key_ == table->definition.key) chosen_key_.clear();
    const auto zone = job.condition.empty() ? zone_ : use_default_zone(*server_);
    if (!zone) return pass(zone);
    zone_ = *zone;
    const row_query query(job.table, *table, std::move(*charsets), zone_);
    return table->definition.key.empty() ? read_keyless(job, query) : read_keyed(job, query);
}

result<low_mark> chunk_reader::try_view(const table_name& table, bool wants_view_place) {
    if (server_->is_mariadb()) return open_mariadb_view(*server_, visible_, wants_view_place);
    if (settings_.has_gtids) {
        auto executed = read_executed_gtids(*server_);
        if (!executed) return pass(executed);
        if (auto begun = begin_transaction(*server_); !begun) return pass(begun);
        return low_mark{std::move(*executed)};
    }
    // MySQL writes the binlog before a commit is visible, but not while the table is locked.
    const auto locker = second_session();
    if (!locker) return pass(locker);
    auto done = (*locker)->execute("LOCK TABLES " + quoted_name(table) + " READ");
    if (!done)
        done.error().text +=
            ". Without GTIDs, each chunk needs a brief LOCK TABLES: grant that. If writers "
            "keep the table locked, set gtid_mode to ON, or lower max_write_lock_count";
    if (done) done = begin_transaction(*server_);
    const auto place = done ? read_binlog_end(**locker) : pass(done);
    if (!place) return pass(place);
    if (done = (*locker)->execute("UNLOCK TABLES"); !done) return pass(done);
    return low_mark{.place = *place};
}

bool chunk_reader::pause() {
    std::unique_lock lock(mutex_);
    return !changed_.wait_for(lock, std::chrono::milliseconds(10), [&] { return is_cancelled_; });
}

// The stream may be ahead of what other sessions see, for example during a semisynchronous commit.
result<low_mark> chunk_reader::open_view(const read_job& job, bool wants_view_place) {
    for (int pauses = 0; pauses < pauses_max; ++pauses) {
        auto low = try_view(job.table, wants_view_place);
        if (!low || low->contains(job.floor)) return low;
        if (!pause()) break;
    }
    return fail("a transaction of the binlog is not visible yet; it may wait for a replica",
                error_kind::temporary);
}

// Afterwards, all inserts that were logged before the call are visible.
result<> chunk_reader::await_inserts(const table_name& table) {
    if (!has_concurrent_inserts(engine_)) return {};
    for (int pauses = 0; pauses < pauses_max; ++pauses) {
        const auto is_used = is_in_use(*server_, table);
        if (!is_used) return pass(is_used);
        if (!*is_used) return {};
        if (!pause()) return fail("the read was cancelled", error_kind::temporary);
        if (pauses != pauses_max / 10) continue;
        // A lock waits only for writers, but it needs a grant.
        const auto locker = second_session();
        if (!locker) return pass(locker);
        if ((*locker)->execute("LOCK TABLES " + quoted_name(table) + " READ"))
            return (*locker)->execute("UNLOCK TABLES");
    }
    return fail(
        "other sessions keep using it, so it may have a logged insert that is not visible yet. "
        "Grant LOCK TABLES, so that the source waits only for writers",
        error_kind::temporary);
}

// The reader's own lock comes first, so that no DDL can wait between the two sessions.
result<> chunk_reader::lock_archive(const table_name& table, session& locker) {
    if (auto done = server_->execute(touch_sql(table)); !done) return done;
    auto done = locker.execute("LOCK TABLES " + quoted_name(table) + " READ");
    if (!done)
        done.error().text +=
            ". An ARCHIVE table without a key shows the rows of unfinished inserts, so its read "
            "needs a brief LOCK TABLES: grant that";
    return done;
}

// No DDL may come between the view and the rows, because the stream would not have it before them.
result<low_mark> chunk_reader::open_locked_view(const read_job& job) {
    const auto touch = touch_sql(job.table);
    if (!server_->is_mariadb()) {
        // The high mark must follow the view; see begin_transaction().
        auto low = open_view(job, true);
        const auto locked = low ? server_->execute(touch) : pass(low);
        return locked ? low : pass(locked);
    }
    // MariaDB opens the view before any table, so another session holds the lock meanwhile.
    const auto holder = second_session();
    if (!holder) return pass(holder);
    constexpr int tries_max = 10;
    for (int tries = 1;; ++tries) {
        auto locked = begin_transaction(**holder);
        if (locked) locked = (*holder)->execute(touch);
        auto low = locked ? open_view(job, true) : pass(locked);
        // DDL may be queued behind the holder.
        locked =
            low ? server_->execute("SET STATEMENT lock_wait_timeout = 0 FOR " + touch) : pass(low);
        if (auto released = (*holder)->execute("COMMIT"); !released) return pass(released);
        if (locked) return low;
        if (locked.error().code != server_code::lock_wait_timeout || tries == tries_max)
            return pass(locked);
    }
}

bool chunk_reader::add_row(const row_query& query, std::span<const std::string_view> row,
                           chunk& into) const {
    const auto width = query.definition().columns.size();
    into.cells.resize(into.cells.size() + width);
    // The window compares the table's own key.
    into.flaws.has_ambiguous_key |=
        query.is_ambiguous(row, query.definition().key) || query.is_ambiguous(row, chosen_key_);
    return query.read_cells(row, std::span(into.cells).last(width), into.memory, into.flaws);
}

result<> chunk_reader::read_keyed(const read_job& job, const row_query& query) {
    const auto definition = std::make_shared<const table_definition>(query.definition());
    // The stream delivers the inserts that follow the floor.
    if (auto done = await_inserts(job.table); !done) return done;
    auto after = job.after;
    for (auto limit = std::min(first_chunk_rows, settings_.chunk_rows);;) {
        auto low = open_view(job, false);
        if (!low) return pass(low);
        auto next = std::make_unique<chunk>(std::move(*low), binlog_place(), definition);
        next->cells.reserve(limit * definition->columns.size());
        std::uint64_t rows = 0;
        bool is_full = false;
        bool is_valid = true;
        next->ends_table = true;
        // One more row shows whether the table ends here.
        auto done =
            server_->for_each_row(query.sql(after, job.condition, limit + 1), [&](auto row) {
                if (is_full) next->ends_table = false;
                if (is_full) return true;
                is_valid = add_row(query, row, *next);
                is_full = ++rows == limit || chunk_bytes(*next) > 4 * chunk_bytes_max;
                if (is_full) next->last_key = query.key_of(row);
                return is_valid;
            });
        if (!done) return is_valid ? done : unreadable_value();
        const auto high = read_binlog_end(*server_);
        if (!high) return pass(high);
        if (done = server_->execute("COMMIT"); !done) return done;
        next->high = *high;
        if (next->ends_table) return end_table(job, std::move(next));
        if (next->last_key == after)
            return fail("the server does not order the table's rows as it compares their keys");
        after = next->last_key;
        limit = std::clamp<std::uint64_t>(rows * chunk_bytes_max / chunk_bytes(*next), 1,
                                          settings_.chunk_rows);
        if (done = give(std::move(next)); !done) return done;
    }
}

result<> chunk_reader::read_keyless(const read_job& job, const row_query& query) {
    const bool is_innodb = engine_ == "innodb";
    const auto definition = std::make_shared<const table_definition>(query.definition());
    auto low = is_innodb ? open_locked_view(job) : open_view(job, true);
    if (!low) return pass(low);
    if (auto done = await_inserts(job.table); !done) return done;
    // Now all logged changes of other engines are visible.
    if (!is_innodb && low->view_place) low->place = *low->view_place;
    auto high = read_binlog_end(*server_);
    if (high && low->view_place) high = std::min(*high, *low->view_place);
    // Other engines have no views, so the mark must follow the beginning of the query.
    const auto marker = is_innodb ? nullptr : second_session();
    if (!high || !marker) return high ? pass(marker) : pass(high);
    const bool needs_lock = engine_ == "archive";
    if (auto done = needs_lock ? lock_archive(job.table, **marker) : result<>(); !done) return done;
    bool needs_mark = true;
    std::unique_ptr<chunk> next;
    // The stream waits for the marks, so they do not wait for rows.
    const auto mark = [&]() -> result<> {
        if (!std::exchange(needs_mark, false)) return {};
        if (!is_innodb) high = read_binlog_end(**marker);
        if (!high) return pass(high);
        if (auto done = needs_lock ? (*marker)->execute("UNLOCK TABLES") : result<>(); !done)
            return done;
        next = std::make_unique<chunk>(*low, *high, definition);
        return give(std::make_unique<chunk>(*low, *high, definition));
    };
    auto passed = is_innodb ? mark() : result<>();
    if (!passed) return passed;
    auto done = server_->for_each_row(query.sql({}, job.condition, 0), [&](auto row) {
        passed = mark();
        if (passed && chunk_bytes(*next) > chunk_bytes_max)
            passed = give(std::exchange(next, std::make_unique<chunk>(*low, *high, definition)));
        if (passed && !add_row(query, row, *next)) passed = unreadable_value();
        return passed.has_value();
    });
    if (!passed) return passed;
    if (done) done = mark();
    if (done) done = server_->execute("COMMIT");
    return done ? end_table(job, std::move(next)) : done;
}

result<> chunk_reader::end_table(const read_job& job, std::unique_ptr<chunk> last) {
    last->ends_table = true;
    last->ends_snapshot = job.snapshot && !last->cells.empty();
    if (last->ends_snapshot) {
        const auto has_rows = [&](const table_name& each) {
            const auto rows = server_->query(touch_sql(each));
            return rows && !rows->empty();
        };
        last->ends_snapshot = std::none_of(std::ranges::upper_bound(*job.snapshot, job.table),
                                           job.snapshot->end(), has_rows);
    }
    return give(std::move(last));
}

}  // namespace weir::connectors::mysql
