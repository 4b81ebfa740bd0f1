#include "connectors/mysql/snapshot/mariadb_view.hpp"

#include "base/text/numbers.hpp"
#include "base/time/clock.hpp"
#include "connectors/mysql/server/server_facts.hpp"

namespace weir::connectors::mysql {
namespace {

std::uint64_t number_in(const std::string& text) {
    return base::parse_number<std::uint64_t>(text).value_or(0);
}

result<visible_place::observation> observe(session& server) {
    const auto logged = read_binlog_end(server);
    if (!logged) return pass(logged);
    const auto rows = server.query(
        "SHOW GLOBAL STATUS WHERE Variable_name IN ('Binlog_group_commits', "
        "'Rpl_semi_sync_master_wait_sessions')");
    if (!rows) return pass(rows);
    visible_place::observation out = {.logged = *logged, .now_ms = base::steady_ms()};
    for (const auto& row : *rows) {
        if (row[0].ends_with("_commits")) out.groups = number_in(row[1]);
        if (row[0].ends_with("_sessions")) out.awaits_replica = number_in(row[1]) > 0;
    }
    return out;
}

result<binlog_place> read_view_place(session& server) {
    const auto rows = server.query("SHOW SESSION STATUS LIKE 'binlog\\_snapshot\\_%'");
    if (!rows) return pass(rows);
    binlog_place out = {};
    for (const auto& row : *rows) {
        if (row[0].ends_with("_file")) out.file = file_number(row[1]);
        if (row[0].ends_with("_position")) out.offset = number_in(row[1]);
    }
    return out;
}

}  // namespace

// The server reports the binlog's end only while at most one group of commits is logged but not
// visible. That group is visible once the server counts another one. If none comes, only a wait for
// a replica can delay it for long.
binlog_place visible_place::step(const observation& next) {
    if (pending_ && (next.awaits_replica || pending_->awaits_replica)) {
        pending_->awaits_replica = next.awaits_replica;
        pending_->now_ms = next.now_ms;
    }
    if (pending_ && (next.groups > pending_->groups || next.now_ms - pending_->now_ms >= quiet_ms))
        visible_ = std::exchange(pending_, std::nullopt)->logged;
    if (!pending_ && visible_ < next.logged) pending_ = next;
    return visible_;
}

// An XA COMMIT that was logged first, and is then no longer listed as prepared, is visible.
result<low_mark> open_mariadb_view(session& server, visible_place& visible, bool wants_view_place) {
    const auto before = observe(server);
    auto prepared = before ? read_prepared_xids(server) : pass(before);
    const auto begun = prepared
                           ? server.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT, READ ONLY")
                           : pass(prepared);
    const auto place = begun ? read_view_place(server) : pass(begun);
    if (!place) return pass(place);
    low_mark out = {.place = std::min(*place, visible.step(*before)),
                    .xa_place = before->logged,
                    .doubtful_xids = std::move(*prepared)};
    if (!wants_view_place) return out;
    // The SHOW STATUS of another session can replace the answer with its own place.
    constexpr int confirmations = 2;
    for (int count = 0; count < confirmations; ++count) {
        const auto again = read_view_place(server);
        if (!again) return pass(again);
        if (*again != *place) return out;
    }
    out.view_place = *place;
    return out;
}

}  // namespace weir::connectors::mysql
