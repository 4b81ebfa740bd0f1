// Serves `weir snapshot`: checks a request, queues its tables for the back-fill, and reports the
// progress. The queue is part of the position, so a request is durable once that is committed.
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/source/events/record_key.hpp"
#include "connectors/postgres/source/snapshot/condition.hpp"
#include "connectors/postgres/source/snapshot/request.hpp"
#include "connectors/postgres/source/source.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

// The queue is written with every position.
constexpr std::size_t backfill_queue_bytes_max = 256 << 10;
constexpr std::size_t ended_backfills_max = 1000;

sdk::outcome invalid_request(std::string reason) {
    return {WEIR_BAD_RECORD, std::move(reason)};
}

sdk::outcome cannot_check_request(const database_error& error) {
    return sdk::fatal("cannot check the request: " + explain(error));
}

sdk::outcome check_requested(const table_facts& table, const snapshot_request& request,
                             const event_options& events, const std::string& user) {
    // In the exact format, a truncate event precedes the rows of a whole table without a key.
    const bool replaces_rows = events.format == event_format::exact && request.condition.empty();
    if (record_key(table.of, events).empty() && !replaces_rows) {
        return invalid_request("table " + table.name() +
                               " has no key, so its rows would be duplicated; add a primary key, "
                               "or use format = \"exact\" and no condition");
    }
    if (table.published_since == 0) {
        return sdk::fatal(
            "table " + table.name() +
            " is not in the publication yet; if that lasts, run `weir check --connect`");
    }
    return table.can_select ? sdk::ok() : sdk::fatal(why_unreadable(table, user));
}

sdk::outcome check_condition(sql_session& on, table_facts table, const std::string& condition,
                             const backfill_options& options) {
    if (condition.empty()) return sdk::ok();
    keep_columns(table, options.keep);
    const auto prefix = "invalid condition for table " + table.name() + ": ";
    const auto sql = sql_of_condition(condition, table.of, options.hides);
    if (!sql) return invalid_request(prefix + sql.error());
    // Capture waits meanwhile, so this must not wait long for a lock.
    const auto planned = on.execute(
        "SET TRANSACTION READ ONLY; SET LOCAL statement_timeout = '2s'; "
        "SET LOCAL search_path TO DEFAULT; EXPLAIN SELECT FROM " +
        sql_name(table.of) + " WHERE " + *sql);
    if (planned) return sdk::ok();
    return is_error_of_condition(planned.error().sqlstate)
               ? invalid_request(prefix + planned.error().text)
               : cannot_check_request(planned.error());
}

}  // namespace

sdk::outcome postgres_source::serve_snapshot(std::string_view request, std::string_view& progress) {
    if (settings_.snapshot.mode == snapshot_mode::initial_only)
        return sdk::fatal("a back-fill needs the stream, but snapshot.mode is initial_only");
    if (phase_ == phase::snapshot || opened_.exporter)
        return sdk::retry("the source is taking its initial snapshot");
    if (phase_ != phase::streaming) return sdk::retry("the source is not connected to its server");
    if (opened_.is_former) return sdk::retry("the source is switching to another publication");
    std::vector<backfill_entry> tables;
    if (!request.empty()) {
        if (auto queued = queue_request(request, tables); !queued.is_ok()) return queued;
    } else if (has_request_ || committed_batches_ < queue_stored_in_) {
        return sdk::retry("the source is waiting for the cluster to store its position");
    } else {
        tables = ended_backfills_;
        if (const auto* reads = events_->backfilling()) reads->list_tables(tables);
    }
    progress_json_ = progress_json(tables, opened_.captured.tables);
    progress = progress_json_;
    return sdk::ok();
}

sdk::outcome postgres_source::queue_request(std::string_view json,
                                            std::vector<backfill_entry>& queued) {
    const auto request = parse_snapshot_request(json);
    if (!request) return invalid_request(request.error());
    if (opened_.server.version < 140000) {
        return sdk::fatal("a back-fill requires Postgres 14 or newer, but the server has version " +
                          opened_.server.version_text);
    }
    if (events_->is_open()) return sdk::retry("the source is reading a large transaction");
    const auto session =
        sql_session::open(server_of(settings_, stop_.get_token(), opened_.catalogue->place()));
    if (!session) return cannot_check_request(session.error());
    const on_stop interrupts(stop_.get_token(), [&] { (*session)->interrupt(); });
    auto columns = columns_;
    const auto now = read_survey(settings_, **session, columns);
    if (!now) return cannot_check_request(now.error());
    if (now->server.in_recovery)
        return sdk::fatal("a back-fill writes watermarks to the WAL, but the server is a standby");
    const auto tables = requested_tables(*request, now->tables, opened_.captured.via_root);
    if (!tables) return invalid_request(tables.error());
    auto options = options_of_backfill(settings_, opened_, columns_);
    backfill_state added;
    for (const auto* each : *tables) {
        auto checked = check_requested(*each, *request, settings_.events, now->rights.user);
        if (checked.is_ok())
            checked = check_condition(**session, *each, request->condition, options);
        if (!checked.is_ok()) return checked;
        added.tables.push_back(
            {.schema = each->of.schema, .name = each->of.table, .condition = request->condition});
        queued.push_back({each->of.schema, each->of.table, request->condition});
    }
    if (events_->reached().backfill.size() + added.to_text().size() > backfill_queue_bytes_max)
        return sdk::fatal("the back-fill's queue is full; request fewer tables, or wait for it");
    for (const auto* each : *tables)
        host_.info("a back-fill of " + each->name() + " was requested");
    if (auto* reads = events_->backfilling(); reads != nullptr && !reads->ended()) {
        events_->add_to_backfill(added);
    } else {
        events_->set_backfill(
            std::make_unique<backfill>(host_, std::move(options), std::move(added)));
    }
    has_request_ = true;
    return sdk::ok();
}

// Called for each position. Neither a request nor its end is reported before it is durable.
void postgres_source::note_backfill_queue() {
    auto* reads = events_ ? events_->backfilling() : nullptr;
    const bool has_ended = reads != nullptr && reads->take_ended(ended_backfills_);
    if (std::exchange(has_request_, false) || has_ended) queue_stored_in_ = batches_ + 1;
    if (ended_backfills_.size() > ended_backfills_max)
        ended_backfills_.erase(ended_backfills_.begin(),
                               ended_backfills_.end() - ended_backfills_max);
}

}  // namespace weir::connectors::postgres
