#include "connectors/postgres/source/snapshot/reader.hpp"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/time/backoff.hpp"
#include "connectors/postgres/database/failure.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

constexpr std::uint64_t attempts_max = 12;  // of one range without a row: about a minute
constexpr std::string_view insufficient_privilege = "42501";
constexpr std::string_view lock_not_available = "55P03";

database_error let_go() {
    return {.sqlstate = {},
            .text = "the table lock was released while the snapshot was stalled",
            .retriable = true};
}

bool is_snapshot_gone(const database_error& error) {
    // invalid_parameter_value, undefined_object, undefined_file: by version of Postgres.
    return error.sqlstate == "22023" || error.sqlstate == "42704" || error.sqlstate == "58P01";
}

}  // namespace

database_result<void> prepare_for_reading(connection& session, bool with_user_path) {
    std::string settings =
        "SET row_security = off; SET synchronize_seqscans = off; "
        "SET max_parallel_workers_per_gather = 0";
    if (with_user_path) settings += "; SET search_path TO DEFAULT";
    const auto set = session.query(settings);
    if (!set) return std::unexpected(set.error());
    return {};
}

void reader::run() {
    while (true) {
        const auto index = shared_.next_range.fetch_add(1);
        if (index >= shared_.plan.ranges.size() || !read_range(index)) break;
    }
    drop_session();
}

void reader::interrupt() {
    const std::scoped_lock lock(mutex_);
    if (session_) session_->interrupt();
}

bool reader::read_range(std::size_t index) {
    const auto& range = shared_.plan.ranges[index];
    block_ = shared_.queue.take_empty();
    std::uint64_t done = 0;
    std::uint64_t attempt = 0;
    while (!shared_.given_up[range.holder]) {
        const auto before = done;
        auto copied = copy(index, done);
        if (copied) return flush(index, true, *copied == standing::left_out);
        drop_session();
        if (shared_.queue.is_closed()) return false;
        if (done > before) attempt = 0;
        const auto& why = copied.error();
        // A statement that was cancelled, as by a statement_timeout in the DSN, is told of at once.
        const bool may_heal = why.retriable && why.sqlstate != "57014";
        const bool goes_on = may_heal && ++attempt < attempts_max && (done == 0 || range.resumable);
        if (!goes_on && why.sqlstate == lock_not_available && shared_.leaves_out) {
            const auto left = leave_out(range, "was locked by another session");
            return flush(index, true, left.has_value());
        }
        if (!goes_on) {
            // A data exception does not say which table has the value.
            if (why.sqlstate.starts_with("22"))
                copied.error().text.insert(0, shared_.plan.holders[range.holder].name + ": ");
            shared_.queue.fail(std::move(copied.error()));
            return false;
        }
        const auto wait = base::backoff(attempt, milliseconds(100), milliseconds(10'000));
        if (shared_.queue.wait_closed(wait)) return false;
    }
    return flush(index, true);
}

database_result<void> reader::open() {
    auto session = connection::open(shared_.server);
    if (!session) return std::unexpected(session.error());
    if (auto set = prepare_for_reading(**session, shared_.plan.has_user_sql); !set) return set;
    const std::scoped_lock lock(mutex_);
    session_ = std::move(*session);
    if (shared_.queue.is_closed()) return std::unexpected(stopped_error());
    return {};
}

std::string reader::begin_in_snapshot() const {
    std::string out = "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY; ";
    if (!shared_.exported.empty())
        out += "SET TRANSACTION SNAPSHOT " + connection::literal(shared_.exported) + "; ";
    return out;
}

// Begins a transaction in the snapshot; `sql` must not fail for another reason than the snapshot's.
database_result<rows> reader::ask(const std::string& sql) {
    auto answer = session_->query(begin_in_snapshot() + sql);
    if (!answer && is_snapshot_gone(answer.error())) {
        // Not to be tried again here, but as a snapshot of its own.
        shared_.queue.fail(
            {.sqlstate = answer.error().sqlstate,
             .text = "the exported snapshot is no longer available: " + answer.error().text,
             .retriable = true});
    }
    return answer;
}

// What the tables were as of the snapshot: the first reader asks for all.
database_result<void> reader::learn() {
    const std::scoped_lock lock(shared_.before_mutex);
    if (shared_.before) return {};
    std::vector<oid> ids;
    ids.reserve(shared_.plan.holders.size());
    for (const auto& each : shared_.plan.holders)
        ids.push_back(each.probed.id);
    const auto answer = ask(before_query(ids));
    if (!answer) return std::unexpected(answer.error());
    if (const auto ended = session_->query("COMMIT"); !ended) return std::unexpected(ended.error());
    shared_.before = before_in(*answer);
    return {};
}

// A transaction of the range's own: who wants to alter the table waits for one range at most.
database_result<reader::standing> reader::begin(const snapshot_range& range) {
    if (auto learnt = learn(); !learnt) return std::unexpected(learnt.error());
    const auto& probed = shared_.plan.holders[range.holder].probed;
    const auto answer = session_->query(begin_in_snapshot() + probe_of(probed));
    if (!answer) {
        const auto& why = answer.error();
        if (why.retriable && !is_snapshot_gone(why)) return std::unexpected(why);
        return judge(range, why);
    }
    const auto altered =
        alteration_in(*answer, *shared_.before, probed, shared_.plan.tables[range.table].of);
    if (!altered) return standing::readable;
    if (const auto ended = session_->query("COMMIT"); !ended) return std::unexpected(ended.error());
    return leave_out(range, *altered);
}

// The probe has failed with `why`: for the table's sake, or for another reason.
database_result<reader::standing> reader::judge(const snapshot_range& range,
                                                const database_error& why) {
    const auto& holder = shared_.plan.holders[range.holder];
    if (const auto ended = session_->query("ROLLBACK"); !ended)
        return std::unexpected(ended.error());
    const auto found = ask(fate_query(holder.probed.id));
    if (!found) return std::unexpected(found.error());
    const auto fate = fate_in(*found);
    if (const auto ended = session_->query("COMMIT"); !ended) return std::unexpected(ended.error());
    if (fate.is_gone) {
        shared_.host.info("the snapshot skips " + holder.name + ", which was dropped");
        shared_.given_up[range.holder] = true;
        // What is left of a partitioned table is all that it has.
        return holder.is_part ? standing::gone : standing::left_out;
    }
    const bool is_refused = why.sqlstate == insufficient_privilege;
    const bool was_altered = is_refused ? !fate.had_row_security : is_unknown_name(why);
    if (holder.is_users || !was_altered) return std::unexpected(why);
    return leave_out(range, is_refused ? "became unreadable (" + why.text + ")"
                                       : "was altered (" + why.text + ")");
}

// The table, or the partition, is no part of the snapshot any more.
database_result<reader::standing> reader::leave_out(const snapshot_range& range,
                                                    const std::string& why) {
    const auto& plan = shared_.plan;
    const auto text = plan.holders[range.holder].name + " " + why + " after the snapshot had begun";
    if (!shared_.leaves_out) {
        shared_.queue.fail({.sqlstate = {},
                            .text = text + ": a new snapshot will read the remaining rows",
                            .retriable = true});
        return std::unexpected(stopped_error());
    }
    // Of a partitioned table, the other partitions are read all the same.
    if (!shared_.given_up[range.holder].exchange(true))
        shared_.host.warn(
            text + ": its rows will be read after the snapshot of the other tables is complete");
    return standing::left_out;
}

void reader::drop_session() {
    std::unique_ptr<connection> gone;
    const std::scoped_lock lock(mutex_);
    gone = std::move(session_);
}

// Reads a range from its beginning; the first `done` rows were read before.
database_result<reader::standing> reader::copy(std::size_t index, std::uint64_t& done) {
    if (!session_) {
        if (auto opened = open(); !opened) return std::unexpected(opened.error());
    }
    const auto began = steady_clock::now();
    const auto& range = shared_.plan.ranges[index];
    auto stands = begin(range);
    if (!stands || *stands != standing::readable) return stands;
    auto started = session_->start_copy_out(range.statement + "; COMMIT");
    if (!started) return std::unexpected(started.error());
    std::uint64_t row = 0;
    while (true) {
        auto next = session_->next_copy_row();
        if (!next) return std::unexpected(std::move(next.error()));
        if (!*next) return standing::readable;
        if (row++ < done) continue;
        if (block_.rows() > 0 && !block_.has_room((*next)->size() + 1)) {
            const bool is_let_go = range.resumable && !has_room_soon(index, began);
            if (is_let_go) drop_session();
            if (!flush(index, false)) return std::unexpected(stopped_error());
            if (is_let_go) return std::unexpected(let_go());
        }
        block_.append(**next);
        ++done;
    }
}

// Nobody takes rows: the table does not stay locked much longer than it takes to read them again.
bool reader::has_room_soon(std::size_t index, steady_clock::time_point began) {
    const auto since = std::chrono::duration_cast<milliseconds>(steady_clock::now() - began);
    return shared_.queue.wait_for_room(index, block_.capacity(),
                                       std::max(since, shared_.lock_held_max));
}

bool reader::flush(std::size_t index, bool range_ended, bool left_out) {
    block_queue::item each = {index, std::move(block_), range_ended, left_out};
    block_ = range_ended ? row_block() : shared_.queue.take_empty();
    return shared_.queue.push(std::move(each));
}

}  // namespace weir::connectors::postgres
