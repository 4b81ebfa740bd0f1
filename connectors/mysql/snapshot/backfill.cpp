#include "connectors/mysql/snapshot/backfill.hpp"

#include <algorithm>

#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/requests/condition.hpp"
#include "connect/data/reload_headers.hpp"
#include "connectors/mysql/tables/derived_columns.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::int64_t second_us = 1'000'000;
constexpr std::int64_t retry_us = 5 * second_us;
constexpr std::int64_t reread_pause_us = 60 * second_us;

constexpr cdc::condition_syntax mysql_conditions = {
    .keywords = "and or not is in like case when then else",
    .functions =
        "abs ceil floor mod round length char_length lower upper left right substr now date year "
        "month",
    .types = "date time timestamp",
    .interval_units = "microsecond second minute hour day week month quarter year",
    .symbols = "<> != <= >= = < > + - * / % , ( )",
    .name_quote = '`',
    .ignores_case = true,
    .has_backslash_escapes = true,
    .identifier = quoted_name,
    .literal = quoted_text};

// The server has refused the statement itself, so another try would not help.
bool is_error_of_condition(const error& failure) {
    constexpr unsigned codes[] = {1054, 1064, 1241, 1267, 1292, 1525, 1582, 1690};
    return std::ranges::count(codes, failure.code) > 0;
}

// DDL between the description of a table and its query causes these.
bool may_follow_ddl(const error& failure) {
    constexpr unsigned unknown_column = 1054;
    constexpr unsigned definition_changed = 1412;
    return failure.code == unknown_column || failure.code == definition_changed ||
           is_missing_table(failure);
}

std::string excluded_columns(const cdc::relation& table, const cdc::event_options& options) {
    std::string out;
    for (const auto& each : table.columns) {
        if (!has_column(table, each, options))
            out.append(out.empty() ? "" : "\n")
                .append(cdc::adjusted_name(each.name, options.field_names));
    }
    return out;
}

std::shared_ptr<const std::vector<table_name>> initial_tables(const table_book& tables) {
    auto out = std::make_shared<std::vector<table_name>>();
    for (const auto& [name, table] : tables.all()) {
        if (!table.reads.empty() && table.reads.front().kind == read_kind::initial)
            out->push_back(name);
    }
    return out;
}

// Whether every read of this connection sees it. MariaDB's XA COMMIT becomes visible later.
bool is_below_floor(const logged_commit& commit, const binlog_point& end_at_connect) {
    return commit.xid.empty() && commit.end <= end_at_connect.place() &&
           commit.precedes(end_at_connect);
}

}  // namespace

std::expected<std::string, std::string> condition_sql(std::string_view condition,
                                                      const cdc::table_schema& schema,
                                                      const cdc::column_rules& rules) {
    const auto& table = schema.of();
    const auto is_hidden = [&](const cdc::relation&, const cdc::column& column) {
        const auto index = static_cast<std::size_t>(&column - table.columns.data());
        return !rules.captures(table, column) || effective_change(schema, index) != nullptr;
    };
    auto sql = write_condition(condition, mysql_conditions, table, is_hidden);
    if (!sql)
        sql.error().insert(
            0, "invalid condition for table " + table.schema + "." + table.table + ": ");
    return sql;
}

backfill::backfill(const tools& with, std::function<void()> on_chunk)
    : with_(with),
      reader_({.login = with.task.settings.login,
               .address = with.task.server->address(),
               .identity = with.task.facts.identity(),
               .has_gtids = with.task.facts.has_gtids(),
               .chunk_rows = with.task.settings.snapshot.chunk_rows,
               .events = with.task.settings.events,
               .on_chunk = std::move(on_chunk)}) {}

bool backfill::skips_changes(const table_state& table, const logged_commit& by) const {
    if (!table.awaits_required_read()) return false;
    // The source has not followed the foreign keys of an added table, so it would miss cascades.
    const auto& added_at = table.reads.front().added_at;
    if (added_at && !table.topic.has_records && by.precedes(*added_at) &&
        is_below_floor(by, with_.task.facts.end))
        return true;
    if (!table.definition->key.empty()) return false;
    return !table.topic.has_records || table.reads.front().truncates ||
           with_.task.settings.events.format == cdc::event_format::exact;
}

void backfill::note_change(const table_state& table, const logged_commit& by,
                           std::span<const cdc::cell> before, std::span<const cdc::cell> after) {
    if (table.reads.empty() || !job_ || job_->table != &table ||
        table.reads.front().kind == read_kind::definition)
        return;
    const auto& key = table.definition->key;
    for (const auto row : {before, after}) {
        if (!row.empty()) job_->window.note(by, row, key);
    }
}

// Without a key, no change may follow the high mark before the rows. So the stream waits for it.
bool backfill::holds_stream() const {
    if (is_open_) return true;
    if (!job_ || job_->has_marks || with_.task.now_us - job_->began_us > second_us) return false;
    const auto& table = *job_->table;
    return table.reads.front().kind != read_kind::definition &&
           (!table.definition || table.definition->key.empty());
}

result<bool> backfill::step(std::chrono::milliseconds timeout) {
    if (job_ && !is_open_ && (job_->epoch != job_->table->epoch || job_->window.has_overflowed()))
        restart_job();
    if (!job_) return start_next();
    if (!chunk_) {
        chunk_ = reader_.take(holds_stream() ? timeout : std::chrono::milliseconds(0));
        if (!chunk_) return false;
        if (chunk_->failure && is_open_)
            return fail("cannot read " + job_->table->name.text() + ": " + chunk_->failure->text,
                        error_kind::temporary);
        if (chunk_->failure) {
            fail_job(*std::exchange(chunk_, nullptr)->failure);
            return true;
        }
        job_->has_marks = true;
        job_->window.advance(chunk_->low);
    }
    if (!is_writing_ && with_.stream.place() < chunk_->high) return false;
    if (is_writing_ || begin_chunk()) write_rows();
    return true;
}

bool backfill::start_next() {
    auto& task = with_.task;
    if (snapshot_ && task.tables.queue().empty()) {
        task.host.info("has read all rows of the snapshot");
        snapshot_.reset();
    }
    // The host must see a load begin before it gets a row of it.
    if (task.tables.queue().empty() || task.tables.has_new_load()) return false;
    if (idle_version_ == task.tables.status_version() && task.now_us < idle_until_us_) return false;
    for (const auto& name : task.tables.queue()) {
        auto& table = task.tables.entry(name);
        const auto& read = table.reads.front();
        const auto& progress = with_.history.tables[name];
        const bool is_too_soon = read.truncates && read.is_required() &&
                                 task.now_us < progress.reread_us + reread_pause_us;
        if (read.kind == read_kind::paused || is_too_soon || task.now_us < progress.retry_us)
            continue;
        start(table);
        return true;
    }
    idle_version_ = task.tables.status_version();
    idle_until_us_ = task.now_us + second_us / 4;
    return false;
}

void backfill::start(table_state& table) {
    auto& task = with_.task;
    // A condition is checked against the columns and their rules.
    if (!table.reads.front().condition.empty() && !table.definition)
        table.reads.insert(table.reads.begin(), {read_kind::definition});
    auto& read = table.reads.front();
    if (read.truncates) {
        if (read.is_required())
            task.host.info("table " + table.name.text() +
                           " may have changed by a cascade: Weir reads its rows again");
        read = {.kind = read_kind::repair, .restarts = read.restarts};
        with_.events.note_skipped_rows(table);
        with_.events.truncate(table);
        with_.history.tables[table.name].reread_us = task.now_us;
    }
    if (read.kind == read_kind::initial && !snapshot_) {
        snapshot_ = initial_tables(task.tables);
        task.host.info("reading the snapshot; tables left: " + std::to_string(snapshot_->size()));
    }
    if (read.after.empty()) read.was_paused = false;
    table.unread_cascade.clear();
    table.has_unread_difference = false;
    job_.emplace(&table, table.epoch, task.now_us, table.lossy_count).has_rows =
        !read.after.empty();
    read_job next = {
        .table = table.name,
        .reads_rows = read.kind != read_kind::definition,
        .after = read.after,
        .condition = task.settings.snapshot.filter_of(table.name),
        .floor = {task.facts.end.gtids, std::max(task.facts.end.place(), with_.stream.place())},
        .snapshot = read.kind == read_kind::initial ? snapshot_ : nullptr};
    next.floor.gtids->add(with_.stream.cursor().gtids);
    const auto& xids = with_.stream.recent_xa_commits();
    next.floor.doubtful_xids.insert(xids.begin(), xids.end());
    if (!read.condition.empty()) {
        const auto sql =
            condition_sql(read.condition, task.writer->schema_of(with_.events.describe(table)),
                          task.settings.events.columns);
        if (!sql) return fail_request(sql.error());
        next.condition = next.condition.empty() ? *sql : *sql + " AND (" + next.condition + "\n)";
    }
    reader_.start(std::move(next));
}

void backfill::drop_job() {
    reader_.cancel();
    job_.reset();
    chunk_.reset();
    is_writing_ = is_open_ = false;
}

void backfill::restart_job() {
    constexpr int restarts_reported = 100;
    const auto& name = job_->table->name;
    auto& progress = with_.history.tables[name];
    if (++progress.restarts == restarts_reported) {
        progress.error = "table " + name.text() +
                         " keeps changing while its read begins, so the read starts over. If it "
                         "has no primary key, add one";
        ++with_.history.version;
    }
    drop_job();
}

void backfill::fail_job(const error& failure) {
    auto& table = *job_->table;
    auto& progress = with_.history.tables[table.name];
    constexpr int quick_retries_max = 10;
    if (may_follow_ddl(failure) && progress.restarts < quick_retries_max) return restart_job();
    if (!table.reads.front().condition.empty() && is_error_of_condition(failure))
        return fail_request(failure.text);
    const auto text = "cannot read table " + table.name.text() + ": " + failure.text;
    if (progress.error != text) with_.task.host.warn(text);
    drop_job();
    progress.error = text;
    progress.retry_us = with_.task.now_us + retry_us;
    ++with_.history.version;
}

void backfill::fail_request(const std::string& reason) {
    auto& table = *job_->table;
    with_.task.host.warn("cannot read table " + table.name.text() + ": " + reason);
    drop_job();
    with_.history.end(table, table.reads.front(), reason);
    table.reads.erase(table.reads.begin());
    // The request may have taken the place of such a read.
    with_.task.tables.add_read(table, {read_kind::definition});
}

bool backfill::is_outdated(const table_definition& definition) const {
    const auto& table = *job_->table;
    if (table.reads.front().kind == read_kind::definition) return false;
    const bool has_cascade = !table.unread_cascade.empty();
    // The truncate event before the rows would end the difference.
    const bool has_difference = table.has_unread_difference && !is_open_ &&
                                with_.task.settings.events.format == cdc::event_format::exact;
    if (definition.key.empty()) return has_cascade || has_difference || !job_->window.empty();
    // Steady cascades must not keep the read from beginning, so end_chunk() follows them instead.
    constexpr int restarts_max = 3;
    return has_cascade && with_.history.tables[table.name].restarts < restarts_max;
}

// The stream has delivered newer versions of these rows.
void backfill::drop_changed_rows() {
    const auto& definition = *chunk_->definition;
    const auto width = definition.columns.size();
    std::size_t kept = 0;
    for (std::size_t at = 0; at < chunk_->cells.size(); at += width) {
        const auto row = std::span(chunk_->cells).subspan(at, width);
        if (job_->window.has_changed(row, definition.key)) continue;
        if (kept != at)
            std::ranges::copy(row, chunk_->cells.begin() + static_cast<std::ptrdiff_t>(kept));
        kept += width;
    }
    chunk_->cells.resize(kept);
}

// Returns whether the chunk is still valid.
bool backfill::begin_chunk() {
    auto& task = with_.task;
    auto& table = *job_->table;
    const auto& definition = *chunk_->definition;
    task.origin.file = with_.stream.cursor().file;
    task.origin.offset = with_.stream.cursor().offset;
    if (definition.columns.empty()) {
        // The source has taken the renamed view for a table, and may have written a truncate event.
        if (chunk_->is_view && !table.topic.destinations.empty())
            task.note_doubt("a view or sequence has replaced table " + table.name.text() +
                            ", so its topic gets no more changes, and its copies may be empty");
        with_.events.remove(table, table.ddl.may_be_renamed ? "renamed" : "dropped");
    } else if (!is_open_) {
        // This read corrects a difference that only its own definition shows.
        const bool has_unread_difference = table.has_unread_difference;
        with_.events.adopt(
            table, definition,
            table.reads.front().kind == read_kind::initial && !table.topic.has_records);
        table.ddl.may_be_unlogged = false;
        if (std::exchange(table.topic.has_assumed_key, false)) task.tables.note_change(table);
        table.has_unread_difference = has_unread_difference;
    }
    if (job_->epoch != table.epoch || is_outdated(definition)) {
        restart_job();
        return false;
    }
    if (table.engine != chunk_->engine || table.constraints != chunk_->constraints) {
        table.engine = chunk_->engine;
        table.constraints = chunk_->constraints;
        task.tables.note_change(table);
    }
    report_derived_columns(task, table, chunk_->computed);
    auto& read = table.reads.front();
    // The table has lost its key since the read began, so the reader has started over.
    if (definition.key.empty() && !std::exchange(read.after, {}).empty())
        job_->has_rows = read.was_paused = false;
    const bool begins_table = !job_->has_rows && !is_open_ && read.kind != read_kind::definition &&
                              read.condition.empty();
    const bool needs_truncate =
        definition.key.empty() && task.settings.events.format == cdc::event_format::exact;
    if (needs_truncate && !read.condition.empty()) {
        fail_request("it has lost its key, so a read with a condition would duplicate rows");
        return false;
    }
    if (needs_truncate && begins_table) with_.events.truncate(table);
    const bool ends_difference = !table.topic.has_extra_rows && !table.has_unread_difference &&
                                 table.lossy_count == job_->lossy_count;
    if (begins_table && !table.topic.difference.empty() && ends_difference) {
        // From now on the topic is right only if the read ends.
        table.topic.difference.clear();
        with_.events.note_skipped_rows(table);
        read.kind = read_kind::repair;
        task.tables.note_status(table);
    }
    if (begins_table) with_.events.note_whole_read(table);
    excluded_ = read.kind == read_kind::repair || table.masks.is_unread
                    ? excluded_columns(*table.relation, task.settings.events)
                    : "";
    drop_changed_rows();
    next_row_ = 0;
    return is_writing_ = true;
}

cdc::snapshot_marker backfill::marker_of(bool ends_table) const {
    using enum cdc::snapshot_marker;
    const auto& table = *job_->table;
    if (table.reads.front().kind != read_kind::initial || table.topic.has_changes)
        return incremental;
    if (ends_table && chunk_->ends_snapshot) return last;
    if (!with_.task.stored.has_snapshot_rows) return first;
    if (ends_table) return last_in_data_collection;
    return job_->has_rows ? yes : first_in_data_collection;
}

void backfill::write_rows() {
    auto& task = with_.task;
    auto& table = *job_->table;
    const auto& read = table.reads.front();
    const auto width = chunk_->definition->columns.size();
    const auto count = chunk_->rows();
    const bool is_exact = task.settings.events.format == cdc::event_format::exact;
    auto place = task.place();
    place.is_partial = !read.condition.empty();
    with_.events.note_flaws(table, chunk_->flaws);
    const auto first = next_row_;
    for (; next_row_ < count && (next_row_ == first || !task.is_batch_full()); ++next_row_) {
        const auto row = std::span(chunk_->cells).subspan(next_row_ * width, width);
        const bool begins_load = !job_->has_rows && !place.is_partial;
        const bool begins_reread = begins_load && read.kind != read_kind::initial;
        place.snapshot = marker_of(chunk_->ends_table && next_row_ + 1 == count);
        place.excluded = next_row_ == 0 ? std::string_view(excluded_) : "";
        place.masked = table.masks.header;
        place.redefined = begins_reread && is_exact ? connect::data::all_rows : "";
        place.begins_keyless_load =
            begins_load && table.topic.has_records && table.record_key.empty();
        place.repeats_load =
            begins_load && !begins_reread && table.topic.has_records && !table.record_key.empty();
        with_.events.before_row(table, row);
        if (!task.writer
                 ->row({.op = cdc::operation::read, .of = table.relation.get(), .after = row},
                       nullptr, place)
                 .empty())
            ++task.counts.erroneous;
        else if (!place.masked.empty())
            with_.events.masks().forget_header(table);
        task.stored.has_snapshot_rows |= read.kind == read_kind::initial;
        job_->has_rows = true;
    }
    task.counts.read_rows += next_row_ - first;
    with_.history.tables[table.name].rows += next_row_ - first;
    is_open_ = true;
    if (next_row_ == count) end_chunk();
}

void backfill::end_chunk() {
    auto& table = *job_->table;
    const auto done = std::move(chunk_);
    is_writing_ = false;
    // The rows of a table without a key cannot be continued, so they are committed together.
    is_open_ = !done->ends_table && done->definition->key.empty();
    with_.history.tables[table.name].restarts = 0;
    if (auto& error = with_.history.tables[table.name].error; !error.empty()) {
        error.clear();
        ++with_.history.version;
    }
    const bool has_rows =
        table.topic.has_records && table.reads.front().kind != read_kind::definition;
    auto cascade = has_rows ? std::exchange(table.unread_cascade, {}) : "";
    if (done->ends_table) {
        end_read();
    } else {
        table.reads.front().after = std::move(done->last_key);
        table.reads.front().has_hidden_key = hides_key(table);
        with_.task.tables.note_change(table);
    }
    if (!cascade.empty()) with_.events.follow_cascade(table, std::move(cascade));
}

void backfill::end_read() {
    auto& table = *job_->table;
    // The table's rows stay whole for a while, even if the next cascade has come already.
    if (auto& reread_us = with_.history.tables[table.name].reread_us;
        reread_us != 0 && table.reads.front().is_required())
        reread_us = with_.task.now_us;
    if (table.reads.front().is_required()) table.masks.is_unread = false;
    with_.history.end(table, table.reads.front(), "");
    table.reads.erase(table.reads.begin());
    with_.task.tables.note_status(table);
    drop_job();
}

}  // namespace weir::connectors::mysql
