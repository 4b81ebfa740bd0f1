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

sdk::outcome check_condition(sql_session& on, const table_facts& table,
                             const std::string& condition, const backfill_options& options) {
    if (condition.empty()) return sdk::ok();
    const auto sql = requested_sql(table, condition, options);
    if (!sql) return invalid_request(sql.error());
    // Capture waits meanwhile, so this must not wait long for a lock.
    const auto planned = on.execute(
        "SET TRANSACTION READ ONLY; SET LOCAL statement_timeout = '2s'; "
        "SET LOCAL search_path TO DEFAULT; EXPLAIN SELECT FROM " +
        sql_name(table.of) + " WHERE " + *sql);
    if (planned) return sdk::ok();
    return is_error_of_condition(planned.error().sqlstate)
               ? invalid_request("invalid condition for table " + table.name() + ": " +
                                 planned.error().text)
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
        if (auto done = perform_request(request, tables); !done.is_ok()) return done;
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

sdk::outcome postgres_source::perform_request(std::string_view json,
                                              std::vector<backfill_entry>& changed) {
    const auto request = parse_snapshot_request(json);
    if (!request) return invalid_request(request.error());
    if (events_->is_open()) return sdk::retry("the source is reading a large transaction");
    has_fresh_survey_ = false;
    if (request->signal) return perform_signal(*request->signal);
    if (adds_tables(request->action)) return queue_request(*request, changed);
    const auto tables =
        requested_tables(*request, opened_.captured.tables, opened_.captured.via_root);
    if (!tables) return invalid_request(tables.error());
    changed = control_backfill(request->action, &*tables, "");
    if (!changed.empty()) return sdk::ok();
    return sdk::fatal("the action applies to no requested back-fill of these tables");
}

sdk::outcome postgres_source::check_requested(const table_facts& table,
                                              const std::string& condition,
                                              bool accepts_duplicates) const {
    // In the exact format, a truncate event precedes the rows of a whole table without a key.
    const bool is_exact = settings_.events.format == event_format::exact;
    const bool needs_key = is_exact ? !condition.empty() : !accepts_duplicates;
    if (needs_key && record_key(table.of, settings_.events).empty()) {
        return invalid_request("table " + table.name() +
                               " has no key, so its rows would be duplicated; add a primary key, "
                               "or use format = \"exact\" and no condition");
    }
    if (table.published_since == 0) {
        return sdk::fatal(
            "table " + table.name() +
            " is not in the publication yet; if that lasts, run `weir check --connect`");
    }
    return table.can_select ? sdk::ok() : sdk::fatal(why_unreadable(table, opened_.captured.user));
}

sdk::outcome postgres_source::queue_request(const snapshot_request& request,
                                            std::vector<backfill_entry>& queued) {
    const auto session =
        sql_session::open(server_of(settings_, stop_.get_token(), opened_.catalogue->place()));
    if (!session) return cannot_check_request(session.error());
    const on_stop interrupts(stop_.get_token(), [&] { (*session)->interrupt(); });
    auto columns = columns_;
    const auto now = read_survey(settings_, **session, columns);
    if (!now) return cannot_check_request(now.error());
    if (auto why = why_no_backfill(now->server); !why.empty()) return sdk::fatal(why);
    const auto tables = requested_tables(request, now->tables, opened_.captured.via_root);
    if (!tables) return invalid_request(tables.error());
    const auto options = options_of_backfill(settings_, opened_, columns_);
    const auto kind =
        request.action == queue_action::read ? backfill_kind::incremental : backfill_kind::blocking;
    backfill_state added;
    for (const auto* each : *tables) {
        auto checked = check_requested(*each, request.condition, false);
        if (checked.is_ok())
            checked = check_condition(**session, *each, request.condition, options);
        if (!checked.is_ok()) return checked;
        added.tables.push_back({.schema = each->of.schema,
                                .name = each->of.table,
                                .condition = request.condition,
                                .kind = kind});
        queued.push_back({each->of.schema, each->of.table, request.condition});
    }
    return add_to_backfill(added, "");
}

sdk::outcome postgres_source::add_to_backfill(const backfill_state& added,
                                              const std::string& prefix) {
    if (events_->reached().backfill.size() + added.to_text().size() > backfill_queue_bytes_max)
        return sdk::fatal("the back-fill's queue is full; request fewer tables, or wait for it");
    auto queue = current_queue();
    for (const auto& each : added.tables) {
        enqueue(queue, each);
        auto& unrepaired = stored_.earlier.unrepaired;
        const auto found = unrepaired.find(each.schema + "." + each.name);
        if (found != unrepaired.end() && each.condition.empty()) found->second = true;
        host_.info(prefix + "a back-fill of " + each.schema + "." + each.name + " was requested" +
                   (each.kind == backfill_kind::paused ? "; it waits for resume-snapshot" : ""));
    }
    if (!added.empty()) set_queue(std::move(queue));
    return sdk::ok();
}

std::vector<backfill_entry> postgres_source::control_backfill(
    queue_action action, const std::vector<const table_facts*>* tables, const std::string& prefix) {
    auto queue = current_queue();
    auto changed = control_queue(queue, action, [&](auto schema, auto name) {
        return tables == nullptr || std::ranges::any_of(*tables, [&](const table_facts* each) {
                   return each->of.table == name && each->of.schema == schema;
               });
    });
    for (const auto& each : changed) {
        const auto is_begun = [&](const backfill_state::table& read) {
            return read.schema == each.schema && read.name == each.name && !read.after.empty();
        };
        const bool resumes = action == queue_action::resume;
        if (each.condition.empty() && (!resumes || std::ranges::any_of(queue.tables, is_begun)))
            stored_.earlier.unfinished[each.schema + "." + each.name] = resumes;
    }
    if (!changed.empty()) set_queue(std::move(queue));
    for (const auto& each : changed) {
        host_.info(prefix + "the back-fill of " + each.schema + "." + each.name + " was " +
                   std::string(action == queue_action::resume ? "resumed" : each.state));
        if (action != queue_action::stop) continue;
        // Clients that follow the progress wait for "done" or "failed".
        ended_backfills_.push_back(each);
        ended_backfills_.back().state = "failed";
        ended_backfills_.back().error = "it was stopped on request";
    }
    return changed;
}

backfill_state postgres_source::current_queue() const {
    const auto* reads = events_->backfilling();
    return reads != nullptr ? reads->state() : backfill_state();
}

// An interrupted table later continues after its last delivered row, as after a restart.
void postgres_source::set_queue(backfill_state queue) {
    has_request_ = loading_is_stale_ = true;
    if (auto* reads = events_->backfilling()) {
        (void)take_ended_backfills();
        if (reads->requeue(queue)) return events_->note_backfill();
    }
    events_->set_backfill(std::make_unique<backfill>(
        host_, options_of_backfill(settings_, opened_, columns_), std::move(queue)));
}

// Returns whether any has ended.
bool postgres_source::take_ended_backfills() {
    auto* reads = events_ ? events_->backfilling() : nullptr;
    const auto first = ended_backfills_.size();
    if (reads == nullptr || !reads->take_ended(ended_backfills_)) return false;
    note_ended_reads(std::span(ended_backfills_).subspan(first));
    return true;
}

// Called for each position. Neither a request nor its end is reported before it is durable.
void postgres_source::note_backfill_queue() {
    const bool has_ended = take_ended_backfills();
    if (std::exchange(has_request_, false) || has_ended) queue_stored_in_ = batches_ + 1;
    if (ended_backfills_.size() > ended_backfills_max)
        ended_backfills_.erase(ended_backfills_.begin(),
                               ended_backfills_.end() - ended_backfills_max);
}

}  // namespace weir::connectors::postgres
