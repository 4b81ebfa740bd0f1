#include "connectors/mysql/source/opening.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/java_hash.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/rules/hashing.hpp"
#include "connectors/mysql/model/engine.hpp"
#include "connectors/mysql/server/binlog_feed.hpp"
#include "connectors/mysql/source/findings.hpp"
#include "connectors/mysql/source/galera.hpp"
#include "connectors/mysql/source/missed_renames.hpp"
#include "connectors/mysql/source/resume.hpp"
#include "connectors/mysql/tables/definition.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/tables/renamed_values.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql {
namespace {

// If shards share a topic.prefix, the Postgres sink tells their tables apart only by their ids. A
// source that is renamed keeps the same ones.
std::uint32_t table_id_base(const task_state& task) {
    const auto digest =
        cdc::short_digest(std::to_string(task.facts.fingerprint) + task.server->address().text());
    return base::java_hash(digest) >> 2U;  // leaves room for the ids
}

// The stored engine counts too, because the catalog may be ahead of the stream.
bool has_engine(task_state& task, const catalog_table& table, bool (*is_wanted)(std::string_view)) {
    const auto* known = task.tables.find(table.name);
    return is_wanted(base::lower(table.engine)) || (known != nullptr && is_wanted(known->engine));
}

bool is_crash_prone(task_state& task, const catalog_table& table) {
    return task.stored.has_flushed_lazily || has_engine(task, table, is_crash_prone_engine);
}

bool has_matched(const table_book& tables, const cdc::name_pattern& rule) {
    return std::ranges::any_of(tables.all(),
                               [&](const auto& each) { return matches_rule(each.second, rule); });
}

// The hidden columns of which the present rules show more characters than the former ones did.
std::vector<std::string> revealed_columns(const table_state& table,
                                          const cdc::column_rules& rules) {
    std::vector<std::string> out;
    if (table.rules.hidden_columns.empty()) return out;
    const auto known = known_columns(table);
    for (const auto& each : known.columns) {
        const auto hidden = table.rules.hidden_columns.find(each.name);
        if (hidden != table.rules.hidden_columns.end() && rules.captures(known, each) &&
            shown_characters(rules, known, each) > hidden->second)
            out.push_back(each.name);
    }
    return out;
}

bool reveals_column(const task_state& task) {
    return std::ranges::any_of(task.tables.all(), [&](const auto& table) {
        return !revealed_columns(table.second, task.settings.events.columns).empty();
    });
}

// A rule may be edited together with a migration, while the stream is still before its DDL.
result<> check_backlog_rules(const task_state& task) {
    const auto& rules = task.settings.events.columns;
    const auto& reached = task.stored.reached;
    const bool has_backlog = reached && (task.stored.server != task.facts.identity() ||
                                         reached->place() < task.facts.end.place());
    if (!has_backlog || !reveals_column(task)) return {};
    // Another column or table may have taken the former name.
    const bool has_later_rule = std::ranges::any_of(
        rules.hiding(), [&](const auto& each) { return !has_matched(task.tables, each); });
    for (const auto& [name, table] : task.tables.all()) {
        if (!table.is_present || !task.settings.captures(name)) continue;
        for (const auto& column : revealed_columns(table, rules)) {
            const auto now = describe_table(*task.server, name);
            if (!now && now.error().kind == error_kind::temporary) return pass(now);
            const bool is_gone = now && !has_column(now->definition, column);
            if (!is_gone && !has_later_rule) continue;
            return fail(
                "the rules show more of " + name.text() + "." + column +
                    " than before, but the source may have yet to deliver its rename or drop, and "
                    "the changes before that; keep its rule until the source has caught up, and "
                    "remove it in a separate edit",
                error_kind::temporary);
        }
    }
    return {};
}

// A step with a predicate on the topic may no longer apply after an edit of `topic`.
result<> check_moved_tables(const task_state& task, const table_events& events) {
    for (const auto& [name, table] : task.tables.all()) {
        if (table.topic.destinations.empty() || !task.settings.captures(name)) continue;
        const auto topic =
            topic_of({.schema = name.database, .table = name.table}, task.settings.events);
        if (auto why = events.steps().find_lifted(table.topic.last_topic(), topic); !why.empty())
            return fail(std::move(why));
    }
    return {};
}

}  // namespace

result<> opening::connect(const std::optional<error>& gap) {
    if (task_.settings.accepts_differences && !std::exchange(has_accepted_, true)) {
        task_.stored.doubt.clear();
        task_.stored.has_unchecked_rules = task_.stored.was_replica = false;
    }
    auto server = open_server(task_.settings.login, prefer_stored_server(task_.stored));
    if (!server) return pass(server);
    task_.server = std::move(*server);
    // The position comes first, so that the stream has the CREATE of each table that is not listed.
    auto facts = read_server_facts(*task_.server);
    if (!facts) return pass(facts);
    task_.facts = std::move(*facts);
    if (auto waited = await_cluster(task_); !waited) return waited;
    task_.grants = read_grants(*task_.server);
    auto captured = list_captured(*task_.server, task_.settings);
    if (!captured) return pass(captured);
    captured_ = std::move(*captured);
    auto& stored = task_.stored;
    // RESET REPLICA or a restart may remove the evidence.
    if (has_unlogged_changes(stored, task_.facts)) stored.unlogged_server = task_.facts.identity();
    note_durability(stored, task_.facts);
    if (auto checked = check_findings(); !checked) return checked;
    for (auto* secret : {&stored.origin, &stored.key_salt}) {
        if (secret->empty()) *secret = cdc::random_salt().value_or("");
        if (secret->empty()) return fail("cannot generate a random salt", error_kind::temporary);
    }
    if (stored.last_table_id == 0) stored.last_table_id = table_id_base(task_);
    if (auto read = read_file_facts(); !read) return read;
    if (is_finished()) return {};
    if (auto checked = check_moved_tables(task_, events_); !checked) return checked;
    if (auto checked = check_backlog_rules(task_); !checked) return checked;
    if (auto read = note_server_change(); !read) return read;
    if (auto read = follow_filter(); !read) return read;
    return choose_position(gap);
}

result<> opening::note_server_change() {
    auto& stored = task_.stored;
    has_other_server_ = !stored.server.empty() && stored.server != task_.facts.identity();
    if (has_other_server_) stored.was_replica = false;
    // The GTIDs of an offset from outside may lack earlier transactions too.
    task_.has_moved |=
        has_other_server_ || (stored.server.empty() && stored.reached && stored.by_gtid);
    may_have_restarted_ = has_other_server_;
    may_have_crashed_ = false;
    // Each start of the server begins a new binlog file.
    if (!stored.reached || has_other_server_ || stored.reached->file == task_.facts.end.file)
        return {};
    const bool has_memory_table = std::ranges::any_of(
        captured_, [&](const auto& each) { return has_engine(task_, each, is_memory_engine); });
    const bool has_crash_prone_table = std::ranges::any_of(
        captured_, [&](const auto& each) { return is_crash_prone(task_, each); });
    const bool may_lose_commits = stored.has_unsynced_binlog;
    if (!has_memory_table && !has_crash_prone_table && !may_lose_commits) return {};
    const auto started = read_start_time(*task_.server);
    if (!started) return pass(started);
    may_have_restarted_ = *started >= stored.reached->file_time;
    if (!may_have_restarted_ || !(has_crash_prone_table || may_lose_commits)) return {};
    const auto reader = task_.open_session();
    const auto has_crashed =
        reader ? may_have_crashed(**reader, task_.facts, *stored.reached) : pass(reader);
    if (!has_crashed) return pass(has_crashed);
    may_have_crashed_ = *has_crashed;
    if (may_have_crashed_ && may_lose_commits)
        task_.note_doubt(
            "the server may have crashed while sync_binlog was not 1. If its machine has crashed "
            "too, the binlog may lack committed changes; `weir verify` shows whether the topics "
            "do");
    return {};
}

result<> opening::follow_filter() {
    auto& watch = task_.stored.filter;
    const auto started = read_start_time(*task_.server);
    if (!started) return pass(started);
    auto now = filter_watch::begin(task_.facts, *started);
    if (watch.is_same_start(now)) {
        // The binlog may have been reset.
        watch.from = std::min(watch.from, now.from);
        return {};
    }
    const auto names = watch.doubtful_databases(task_.tables, !task_.facts.logs_cascades());
    if (!names.empty())
        task_.note_doubt("the topics may lack changes of " + names +
                         ", because the server may not have logged them while binlog_do_db was " +
                         watch.filter + "; `weir verify` shows whether they do");
    watch = std::move(now);
    return {};
}

bool opening::is_finished() const {
    const auto is_known = [&](const auto& each) { return task_.tables.find(each.name) != nullptr; };
    return task_.settings.snapshot.mode == snapshot_mode::initial_only && task_.stored.reached &&
           task_.stored.has_surveyed && task_.tables.queue().empty() &&
           std::ranges::all_of(captured_, is_known) &&
           judge_resume(task_.stored, task_.facts).is != resume_verdict::kind::diverged;
}

// Reads the file time and the GTIDs by which judge_resume() detects a reset or restored binlog.
result<> opening::read_file_facts() {
    auto& facts = task_.facts;
    if (facts.is_mariadb && is_file_purged(task_.stored, facts)) {
        auto before = read_gtids_at(*task_.server, facts.files.front().name, first_event_offset);
        if (!before) return pass(before);
        facts.before_files = std::move(*before);
    }
    const auto* file = stored_file(task_.stored, facts);
    if (file == nullptr) return {};
    const auto reader =
        session::open(task_.settings.login, task_.server->address(), binlog_feed::silence_max);
    const auto time = reader ? read_file_time(**reader, file->name) : pass(reader);
    if (!time) return pass(time);
    std::ranges::find(facts.files, file->name, &binlog_file::name)->time = *time;
    return {};
}

// Each change of gtid_mode begins a new file, and the position may be in that file already.
result<> opening::check_gtid_mode() const {
    const auto& stored = task_.stored;
    const auto& facts = task_.facts;
    auto from = *stored.reached;
    if (facts.is_mariadb || !stored.by_gtid || stored.server != facts.identity() ||
        from.file.empty())
        return {};
    const auto current = std::ranges::find(facts.files, from.file, &binlog_file::name);
    const auto later = current == facts.files.end() ? facts.files.begin() : current + 1;
    if (later == facts.files.end()) return {};
    // A request has only 32 bits for the offset.
    if (stored_file(stored, facts) == nullptr || from.offset > UINT32_MAX) {
        from.file = later->name;
        from.offset = first_event_offset;
    }
    const auto reader =
        session::open(task_.settings.login, task_.server->address(), binlog_feed::silence_max);
    return reader ? check_anonymous_transactions(**reader, from) : pass(reader);
}

// A new log_bin with the former index starts the numbers of the files again. Places in the earlier
// files would then seem to follow those in the later ones.
result<> opening::check_file_order() {
    auto& stored = task_.stored;
    const auto& files = task_.facts.files;
    const auto first = std::adjacent_find(
        files.rbegin(), files.rend(), [](const auto& later, const auto& earlier) {
            return file_number(later.name) <= file_number(earlier.name);
        });
    if (first == files.rend()) return {};
    const auto& start = stored.resume ? *stored.resume : *stored.reached;
    const bool is_in_later_file =
        (stored.server.empty() || stored.server == task_.facts.identity()) &&
        std::ranges::count(files.rbegin(), first + 1, start.file, &binlog_file::name) > 0;
    if (is_in_later_file && (!stored.by_gtid || stored_file(stored, task_.facts) != nullptr))
        return {};
    if (stored.by_gtid) {
        const auto before = read_gtids_before(*task_.server, first->name);
        if (!before) return pass(before);
        if (start.gtids.contains(*before)) {
            // Only the GTIDs may decide what was delivered, so the stored place must not count.
            stored.reached->file_time = 0;
            return {};
        }
    }
    return fail("the binlog was renamed to " + first->name +
                    " before the source had read its earlier files, so it cannot order them",
                error_kind::gap);
}

// A replica logs the GTID of a transaction that its filters leave out, but not its changes.
result<> opening::check_successor() {
    const auto& former = task_.stored.server;
    if (former.empty() || former == task_.facts.identity()) return {};
    const auto filters = read_filters(*task_.server);
    if (!filters) return pass(filters);
    if (filters->empty()) return {};
    task_.note_doubt("the topics may differ from the tables, because the source has moved to " +
                     task_.server->address().text() + ", which has set " + *filters +
                     "; `weir verify` shows whether they do");
    return {};
}

void opening::note_grants(std::span<const finding> found) {
    task_.may_hide_tables = std::ranges::any_of(found, &finding::hides_tables);
    task_.listed_tables.clear();
    for (const auto& each : captured_)
        task_.listed_tables.insert(each.name);
    task_.grant_problem.clear();
    task_.missing_tables.clear();
    for (const auto& each : found) {
        if (each.misspelled) task_.missing_tables.emplace(each.text, *each.misspelled);
        if (each.hides_tables && each.is != severity::warning) task_.grant_problem = each.text;
    }
}

// The changes of another server count only if the source does not return to its own.
void opening::follow_logging(bool loses_changes) {
    const bool is_same_server = task_.stored.server == task_.facts.identity();
    const bool has_lost_changes = std::exchange(task_.stored.awaits_logging, loses_changes);
    if (is_same_server ? loses_changes : has_lost_changes && !loses_changes)
        task_.note_unlogged_period();
}

result<> opening::check_findings() {
    const bool has_no_position = !task_.stored.reached;
    auto found = setting_findings(task_.facts, task_.settings, captured_);
    // After a failover or a gap, message.key.columns may have other indexes.
    const bool reads_columns = is_first_ || !task_.settings.events.keys.empty();
    const auto more =
        table_findings(*task_.server, task_.facts, task_.settings, captured_, reads_columns);
    if (!more) return pass(more);
    found.insert(found.end(), more->begin(), more->end());
    // The findings would not show that the list of tables is incomplete.
    if (auto checked = check_same_grants(*task_.server, task_.grants); !checked) return checked;
    note_grants(found);
    if (!has_no_position) follow_logging(std::ranges::any_of(found, &finding::loses_changes));
    std::string errors;
    if (reads_columns) {
        task_.rule_problems.clear();
        task_.key_problems.clear();
    }
    // A takeover would not follow the tables that the grants hide, although their topics have rows.
    const bool is_takeover = !has_no_position && !starts_over_ && !task_.stored.has_surveyed;
    if (const auto hidden = std::ranges::find_if(*more, &finding::hides_tables);
        hidden != more->end() && is_takeover && !task_.settings.accepts_differences)
        errors = hidden->text +
                 " Or narrow the pattern to the tables that the former connector has captured; "
                 "shop\\..* matches one database, but shop.* several. To start anyway, set "
                 "on_difference = \"accept\", which hides the tables' problems until you remove it";
    for (const auto& each : found) {
        if (each.unused_rule && has_matched(task_.tables, *each.unused_rule)) continue;
        if (each.unused_rule) task_.rule_problems.emplace(each.text, *each.unused_rule);
        if (each.unfit_key) task_.key_problems[*each.unfit_key] = each.text;
        // Stop if a rule matches nothing and a formerly hidden column would be sent in clear.
        if ((each.unused_rule && reveals_column(task_)) || each.is == severity::stops_source ||
            (has_no_position && each.is == severity::stops_new_source))
            errors.append(errors.empty() ? "" : "; ").append(each.text);
        else if (reported_.insert(each.text).second)
            task_.host.warn(each.text);
    }
    return errors.empty() ? result<>() : fail(errors, error_kind::temporary);
}

result<> opening::choose_position(const std::optional<error>& gap) {
    auto& stored = task_.stored;
    const auto& facts = task_.facts;
    if (!stored.reached) {
        starts_over_ = true;
        skip_to(stored, facts.end, facts);
        return {};
    }
    using enum resume_verdict::kind;
    const auto verdict = judge_resume(stored, facts);
    if (verdict.is == waits)
        return fail(verdict.reason + "; waiting for the replica", error_kind::temporary);
    const bool accepts = task_.settings.on_gap == cdc::gap_action::accept;
    // The changes after `reached` may be whole. An XA COMMIT without its rows starts a repair.
    if (accepts && stored.resume && (verdict.is == purged || (gap && verdict.is == continues))) {
        task_.host.warn("cannot resume before the XA transactions that were prepared: " +
                        (gap ? gap->text : verdict.reason) + "; continuing without their rows");
        stored.resume.reset();
        return choose_position(std::nullopt);
    }
    using enum gap_extent;
    if (verdict.is != continues)
        return pass_gap(verdict.is == purged ? purged_files : whole_binlog, verdict.reason);
    if (stored.server.empty()) stored.history.add(history_of(facts));
    if (gap)
        return pass_gap(
            is_file_purged(stored, facts) ? purged_files : whole_binlog,
            gap->text + (stored.resume ? "; the source resumes before an XA transaction that was "
                                         "prepared (see XA RECOVER)"
                                       : ""));
    if (auto checked = check_cluster_history(task_); !checked) {
        const auto& failure = checked.error();
        return failure.kind == error_kind::gap ? pass_gap(whole_binlog, failure.text) : checked;
    }
    if (auto checked = check_successor(); !checked) return checked;
    const auto has_gtids = check_gtid_mode();
    if (!has_gtids && has_gtids.error().kind != error_kind::gap) return has_gtids;
    const auto ordered = check_file_order();
    if (!ordered && ordered.error().kind != error_kind::gap) return ordered;
    if (!ordered) return pass_gap(whole_binlog, ordered.error().text);
    return has_gtids ? has_gtids : pass_gap(without_gtids, has_gtids.error().text);
}

result<> opening::pass_gap(gap_extent extent, const std::string& reason) {
    auto& stored = task_.stored;
    const auto& facts = task_.facts;
    const auto action = task_.settings.on_gap;
    const auto server = task_.server->address().text() + ": ";
    if (action == cdc::gap_action::refuse)
        return fail(
            "changes are missing on " + (reason.starts_with(server) ? reason : server + reason) +
            ". Connect to a server that has them, or set on_gap to \"resnapshot\" to read all "
            "tables again, or to \"accept\" to continue without them");
    auto next = facts.end;
    const bool accepts = action == cdc::gap_action::accept;
    // The server finds the next transaction by the GTIDs.
    if (accepts && extent == gap_extent::without_gtids)
        next = {stored.reached->gtids, facts.files.back().name, first_event_offset};
    if (accepts && extent == gap_extent::purged_files) {
        next = {stored.reached->gtids, facts.files.front().name, first_event_offset};
        const auto gone = facts.is_mariadb
                              ? read_gtids_at(*task_.server, next.file, first_event_offset)
                              : facts.purged;
        if (!gone) return pass(gone);
        next.gtids.add(*gone);
    }
    task_.host.warn("changes are missing: " + reason +
                    (!accepts ? "; reading all tables again"
                     : extent == gap_extent::whole_binlog
                         ? "; continuing without them, at the end of the binlog"
                         : "; continuing without them"));
    if (action == cdc::gap_action::resnapshot) lost_changes_ = "has changes that the binlog lacks";
    skip_to(stored, std::move(next), facts);
    // The missing changes may include DDL.
    has_skipped_binlog_ = true;
    for (auto& [name, table] : task_.tables.all()) {
        table.note_unlogged_change();
        task_.tables.note_change(table);
    }
    return {};
}

// For a table that the source has delivered before this start.
void opening::follow_earlier_start(table_state& table) {
    const auto& settings = task_.settings;
    if (is_first_ && settings.accepts_differences &&
        (!table.topic.difference.empty() || table.topic.has_skipped_rows)) {
        table.topic.difference.clear();
        table.topic.has_extra_rows = table.topic.has_skipped_rows = false;
        task_.tables.note_status(table);
    }
    if (!lost_changes_.empty()) {
        if (is_first_) events_.follow_rules(table);
        return events_.reload(table, lost_changes_);
    }
    if (!is_first_) return;
    events_.follow_options(table);
    if (settings.snapshot.mode == snapshot_mode::always && settings.snapshot.reads(table.name)) {
        if (settings.events.format == cdc::event_format::exact ||
            std::ranges::any_of(table.reads, &pending_read::truncates))
            events_.truncate(table);
        table.topic.has_changes = task_.stored.has_snapshot_rows = false;
        table.reads.clear();
        task_.tables.add_read(table, {read_kind::initial});
    }
}

// The stream continues in another binlog, or at another place of this one.
void opening::follow_jump(table_state& table) {
    for (auto* end : {&table.ignored_repair_end, &table.keys_read_at}) {
        if (end->file == 0) continue;
        *end = task_.facts.end.place();
        task_.tables.note_change(table);
    }
    // After DDL that the source has not seen, other rows may follow a read's last key.
    const auto is_integer = [&](std::size_t index) {
        return table.definition->columns[index].kind == column_kind::integer;
    };
    if (table.definition && std::ranges::all_of(table.definition->key, is_integer)) return;
    for (auto& each : table.reads) {
        if (!std::exchange(each.after, {}).empty()) task_.tables.interrupt(table);
    }
}

void opening::follow_server_change(table_state& table, const catalog_table& listed) {
    // A rolling schema change alters each server without its binlog.
    table.ddl.may_be_unlogged |= has_other_server_;
    if (has_other_server_ && table.is_present) {
        table.relation.reset();
        table.constraints.reset();
        task_.tables.add_read(table, {read_kind::definition});
    }
    // MariaDB logs that its start has emptied such a table, but MySQL may not.
    const bool may_be_empty = may_have_restarted_ && !task_.facts.is_mariadb &&
                              has_engine(task_, listed, is_memory_engine);
    const bool may_be_damaged = may_have_crashed_ && is_crash_prone(task_, listed);
    auto& stale = task_.stored.stale_tables;
    if ((may_be_empty || may_be_damaged) && std::ranges::count(stale, table.name) == 0)
        stale.push_back(table.name);
}

// The source may have skipped DDL, and another connector may have delivered rows meanwhile.
void opening::follow_moved_offset(table_state& table) {
    if (!table.is_present) {
        table.may_repeat_drop = table.is_dropped && table.definition;
        if (table.may_repeat_drop) task_.tables.note_change(table);
        return;
    }
    const bool awaits_read = std::ranges::any_of(table.reads, &pending_read::is_required);
    if (!awaits_read && task_.settings.events.format != cdc::event_format::exact)
        events_.note_first_record(table);
    if (!table.definition) return;
    table.note_unlogged_change();
    task_.tables.add_read(table, {read_kind::definition});
}

// For a listed table that the source has not captured so far.
void opening::add_table(table_state& table, bool is_moved) {
    const auto& settings = task_.settings;
    const bool is_takeover = is_moved && !task_.stored.has_surveyed;
    const bool reads = !is_takeover && settings.snapshot.reads(table.name);
    // After a gap, even a table that gets no snapshot may have rows that the stream has missed.
    const bool reloads = !reads && !lost_changes_.empty();
    follow_return(task_, table);
    if (!reads && !reloads && !is_takeover && table.topic.has_records && !table.is_dropped)
        return events_.resume_unread(table);
    events_.renew(table, !reads         ? read_kind::definition
                         : starts_over_ ? read_kind::initial
                                        : read_kind::repair);
    if (reads && !starts_over_) table.reads.front().added_at = task_.facts.end;
    // Its readers may have got the existing rows in another way.
    table.topic.has_records |= !reads;
    // Its first definition will show whether the read repeats another connector's keyless rows.
    if (reads && is_moved && settings.events.format != cdc::event_format::exact)
        table.topic.has_records = table.ddl.is_altered = true;
    table.topic.has_changes = false;
    if (reloads) events_.reload(table, lost_changes_);
}

void opening::survey() {
    if (!task_.writer)
        task_.writer = make_writer(task_.settings, task_.facts.is_mariadb, task_.stored.key_salt,
                                   task_.origin);
    auto& stored = task_.stored;
    const auto& settings = task_.settings;
    task_.origin = {.file = stored.reached->file, .offset = stored.reached->offset};
    const bool is_gap = std::exchange(has_skipped_binlog_, false);
    const bool is_moved = !starts_over_ && (!stored.has_surveyed || stored.server.empty());
    if (is_gap || !stored.has_surveyed || stored.server.empty())
        guard_missed_renames(task_, captured_, is_gap);
    for (auto& [name, table] : task_.tables.all()) {
        if (stored.replaces_rows && settings.events.format != cdc::event_format::flat &&
            settings.captures(name))
            events_.truncate(table);
        if (table.is_present && (starts_over_ || !settings.captures(name)))
            events_.remove(table, "");
        if (is_gap && table.is_present) task_.tables.add_read(table, {read_kind::definition});
        if (is_gap || has_other_server_ || stored.server.empty()) follow_jump(table);
        if (is_moved) follow_moved_offset(table);
        if (table.is_present) follow_earlier_start(table);
    }
    if (is_moved) stored.taken_at = task_.facts.end;
    for (const auto& each : captured_) {
        auto& table = task_.tables.entry(each.name);
        table.rows_estimate = each.rows_estimate;
        follow_server_change(table, each);
        if (!table.is_present) add_table(table, is_moved);
    }
    for (const auto& each : captured_)
        events_.follow_key_problem(task_.tables.entry(each.name));
    if (may_have_restarted_) stored.has_flushed_lazily = stored.has_unsynced_binlog = false;
    note_durability(stored, task_.facts);
    events_.follow_left_topics();
    stored.has_surveyed = true;
    stored.replaces_rows = is_first_ = starts_over_ = false;
    lost_changes_.clear();
    captured_.clear();
}

}  // namespace weir::connectors::mysql
