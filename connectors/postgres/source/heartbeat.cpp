#include "connectors/postgres/source/heartbeat.hpp"

#include <utility>

#include "connect/limits/threads.hpp"
#include "connectors/postgres/model/lsn.hpp"
#include "connectors/postgres/source/slot/statements.hpp"

namespace weir::connectors::postgres {
namespace {

// Our own message, and what the server writes by itself because of it, is no movement.
constexpr std::uint64_t own_bytes = 16 * 1024;

}  // namespace

heartbeat::heartbeat(const sdk::host& host, heartbeat_options options)
    : host_(host), options_(std::move(options)) {
    thread_ = connect::limits::start_thread([this] { run(stop_.get_token()); });
}

heartbeat::~heartbeat() {
    stop_.request_stop();
}

void heartbeat::run(const std::stop_token& stop) {
    bool complained = false;
    options_.server.stop = stop;
    // A statement of the user's runs when the stream begins, too, as Debezium does it.
    auto wait = options_.statement.empty() ? options_.every : std::chrono::milliseconds(0);
    while (true) {
        std::unique_lock lock(mutex_);
        woken_.wait_for(lock, stop, wait, [] { return false; });
        lock.unlock();
        wait = options_.every;
        if (stop.stop_requested()) return;
        auto failed = beat();
        if (!failed) {
            complained = false;
            continue;
        }
        session_.reset();
        if (!std::exchange(complained, true) && !stop.stop_requested())
            host_.warn("heartbeat failed: " + failed->text);
    }
}

std::optional<database_error> heartbeat::beat() {
    if (!session_) {
        auto opened = sql_session::open(options_.server);
        if (!opened) return opened.error();
        // The statement is the user's, who writes names as in a session of their own.
        if (!options_.statement.empty()) {
            auto set = (*opened)->execute("SET search_path TO DEFAULT");
            if (!set) return set.error();
        }
        session_ = std::move(*opened);
    }
    const std::stop_callback interrupts(options_.server.stop, [this] { session_->interrupt(); });
    if (!options_.statement.empty()) {
        auto ran = session_->execute(options_.statement);
        if (!ran) return ran.error();
        return std::nullopt;
    }
    // A standby's log is not for us to write into.
    auto now = session_->query_row(
        "SELECT CASE WHEN pg_catalog.pg_is_in_recovery() THEN NULL "
        "ELSE pg_catalog.pg_current_wal_lsn() END AS wal_now");
    if (!now) return now.error();
    const auto at = lsn_from(now->text("wal_now"));
    const auto last = lsn_from(last_);
    if (!at || (last && at->bytes - last->bytes < own_bytes)) return std::nullopt;
    // A transaction that changes nothing, and that the stream delivers.
    auto written =
        session_->query_row("SELECT pg_catalog.pg_logical_emit_message(true, $1, '') AS written_at",
                            {std::string(heartbeat_prefix)});
    if (!written) return written.error();
    last_ = written->text("written_at");
    return std::nullopt;
}

}  // namespace weir::connectors::postgres
