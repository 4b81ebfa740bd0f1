#include "connectors/postgres/source/table_follower.hpp"

#include <algorithm>
#include <utility>

#include "connect/cdc/events/record_names.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::chrono::seconds tables_again{10};  // after a survey that failed

std::string and_more(std::size_t count) {
    return count > 1 ? " (and " + std::to_string(count - 1) + " more; see the log)" : "";
}

bool has_unknown_type(const std::vector<table_facts>& tables, const type_map& types) {
    return std::ranges::any_of(tables, [&](const table_facts& table) {
        return std::ranges::any_of(table.of.columns,
                                   [&](const column& each) { return !types.contains(each.type); });
    });
}

// Empty if each table whose topic may have rows is published.
std::string unpublished_problem(const source_settings& settings, const known_tables& known) {
    const auto found = std::ranges::find_if(
        known.tables, [](const auto& each) { return each.shape.has_unpublished_rows; });
    if (found == known.tables.end()) return {};
    return "publication " + settings.publication.name + " lacks the table " + found->name +
           ", so the rows in its topic are not updated; publish the table as the log says, or "
           "exclude it from `tables`";
}

}  // namespace

// A finding is logged when it appears, however often the tables are surveyed.
void table_follower::report(const std::vector<finding>& findings) {
    const auto before = std::exchange(findings_, {});
    problems_.clear();
    for (const auto& each : findings) {
        if (each.in_run == run_effect::none) continue;
        findings_.insert(each.reason);
        if (!before.contains(each.reason)) task_.host.warn(each.text());
        if (each.in_run != run_effect::warning) problems_.push_back(each.text());
    }
}

void table_follower::warn_once(const std::string& text) {
    if (reported_.insert(text).second) task_.host.warn(text);
}

std::string table_follower::current_problem() const {
    if (const auto* reads = task_.backfilling()) {
        if (const auto trouble = reads->trouble(); !trouble.empty())
            return "cannot back-fill a table: " + trouble;
    }
    if (!problems_.empty()) {
        const auto flaw = flaws_.problem();
        return problems_.front() + and_more(problems_.size()) +
               (flaw.empty() ? "" : ". Also, " + flaw);
    }
    if (forbidden_.empty()) return flaws_.problem();
    return "cannot read the existing rows of " + forbidden_.front() + and_more(forbidden_.size()) +
           ": the role lacks SELECT on the table or USAGE on its schema, or row security applies";
}

// The mark is stored with the transaction's position, so the repair survives a restart.
void table_follower::note_key_collisions() {
    const auto names = task_.events->collisions().take_tables();
    if (names.empty() || !task_.stored.tables) return;
    for (auto& each : task_.stored.tables->tables)
        each.shape.had_key_collision |= names.contains(each.name);
    loading_.add_waiting(names);
    task_.tables_are_due = true;
    needs_survey_ = true;
}

// The table counts as loading until a survey has decided whether it needs a back-fill.
void table_follower::suspect(const relation& table) {
    loading_.suspect(topic_of(table, task_.settings.events));
    needs_survey_ = true;
}

void table_follower::note_described(const table_facts& live, const relation& streamed, lsn commit) {
    if (!task_.stored.tables) return;
    note_streamed_name(streamed, commit);
    // No survey may have seen that identity, under which a table can do without its key.
    if (streamed.identity == replica_identity::full && live.of.identity != replica_identity::full &&
        !live.of.key.empty()) {
        // The records of a partition may have the name of its root.
        const auto& known = task_.stored.tables->tables;
        const auto found = std::ranges::find(known, live.of.id, &known_table::id);
        task_.events->collisions().assume(
            found != known.end() ? found->name : streamed.schema + "." + streamed.table);
    }
    if (const auto* table =
            table_to_survey(task_.settings, task_.opened, *task_.stored.tables, live))
        suspect(*table);
}

void table_follower::note_streamed_name(const relation& streamed, lsn commit) {
    const auto is_read_later = [&](oid id) {
        const auto found = named_at_.find(id);
        return found != named_at_.end() && commit < found->second;
    };
    const auto& captured = task_.opened.captured;
    const auto name = mark_other_name(streamed, captured.tables, captured.via_root, is_read_later,
                                      *task_.stored.tables);
    if (name.empty()) return;
    loading_.add_waiting({name});
    task_.tables_are_due = needs_survey_ = true;
}

void table_follower::note_streamed_partition(const relation& root, oid partition, lsn commit) {
    if (!task_.stored.tables || !task_.opened.captured.via_root) return;
    const auto read_at = named_at_.find(root.id);
    if (read_at != named_at_.end() && commit < read_at->second) return;
    // After a reconnect, the stream may describe a table whose rows it then leaves out.
    const auto found = std::ranges::find(task_.opened.captured.tables, root.id,
                                         [](const table_facts& each) { return each.of.id; });
    if (found != task_.opened.captured.tables.end() && found->kind != 'p') return;
    if (!task_.settings.tables.captures(root.schema, root.table)) return;
    if (add_streamed_partition(root, partition, *task_.stored.tables))
        task_.tables_are_due = needs_survey_ = true;
}

// The back-fill of a renamed table also covers the changes that the stream has yet to reach.
void table_follower::note_surveyed_names(const known_tables& now) {
    std::erase_if(named_at_,
                  [&](const auto& each) { return each.second < task_.events->reached().at; });
    if (!task_.stored.tables) return;
    for (const auto& each : now.tables) {
        const auto named = std::ranges::equal_range(task_.stored.tables->tables, each.name, {},
                                                    &known_table::name);
        const auto before = std::ranges::find(named, each.id, &known_table::id);
        if (before == named.end() || before->shape.had_other_name || before->since == only_streamed)
            named_at_[each.id] = task_.opened.captured.server.now;
    }
}

// Tables whose rows are owed are read beside the stream; so are those that a run before was
// reading.
void table_follower::begin_backfill() {
    if (task_.exact) task_.exact->find_reused_names();
    // A running back-fill continues. Tables that were added meanwhile wait for the next one.
    const auto* reads = task_.events->backfilling();
    needs_survey_ = reads != nullptr && !reads->ended();
    const auto left = backfill_state::from_text(task_.events->reached().backfill,
                                                task_.events->reached().backfill_kinds);
    auto owed = find_owed_rows(task_.settings, task_.opened, task_.stored.tables,
                               left.value_or(backfill_state()), task_.stored.earlier,
                               task_.exact ? task_.exact->owed() : std::set<std::string>());
    if (task_.exact) task_.exact->surveyed();
    const auto unpublished = unpublished_problem(task_.settings, owed.known);
    if (task_.stored.earlier.reports_unrepaired && !unpublished.empty() && problems_.empty())
        problems_.push_back(unpublished);
    std::set<std::string> waiting(owed.forbidden.begin(), owed.forbidden.end());
    waiting.insert(owed.unread.begin(), owed.unread.end());
    loading_.note_survey(std::move(waiting));
    suspects_all_ = false;
    if (needs_survey_) {
        loading_.add_waiting(owed.whole);
        const auto& added = task_.opened.captured.listed.added;
        if (task_.stored.tables)
            task_.tables_are_due |= std::exchange(task_.stored.tables->added, added) != added;
        return;
    }
    if (task_.exact) task_.exact->queued(owed);
    for (const auto& [name, needs_reset] : owed.unrepaired)
        flaws_.note_unrepaired(name, needs_reset);
    if (!owed.filtered_repair.empty())
        flaws_.note_flaw("the rows of " + owed.filtered_repair +
                         " had to be read again, but the snapshot's filter may skip rows that its "
                         "topic has");
    if (!owed.keeps_clear_rows.empty())
        flaws_.note_flaw(
            "the earlier records of " + owed.keeps_clear_rows +
            " do not follow its new column rules, and a back-fill would not replace them");
    std::erase_if(task_.stored.earlier.unrepaired,
                  [&](const auto& each) { return owed.whole.contains(each.first); });
    note_surveyed_names(owed.known);
    for (const auto& each : task_.opened.captured.tables) {
        if (each.kind == 'p' && owed.stale.contains(each.name()))
            named_at_[each.of.id] = task_.opened.captured.server.now;
    }
    task_.tables_are_due |= task_.stored.tables != owed.known;
    task_.stored.tables = std::move(owed.known);
    forbidden_ = std::move(owed.forbidden);
    for (const auto& each : owed.warnings)
        task_.host.warn(each);
    for (const auto& each : owed.lasting_warnings)
        warn_once(each);
    for (const auto& each : owed.unread)
        warn_once("table " + each +
                  " was created or published after the source started: its changes are "
                  "captured, but its existing rows are not read. To read them, upgrade to "
                  "Postgres 14 or take a snapshot with a separate source");
    if (owed.to_read.empty() || task_.opened.server.version < 140000) return;
    task_.events->set_backfill(std::make_unique<backfill>(
        task_.host, options_of_backfill(task_.settings, task_.opened, task_.columns),
        std::move(owed.to_read)));
}

std::expected<surveyed_tables, open_failure> table_follower::survey_beside() {
    auto session = sql_session::open(
        server_of(task_.settings, task_.stop.get_token(), task_.opened.catalogue->place()));
    if (!session) return failed(session.error(), "no connection");
    const std::stop_callback interrupts(task_.stop.get_token(), [&] { (*session)->interrupt(); });
    auto out = survey_tables(task_.host, task_.settings, **session, task_.history());
    if (!out || !has_unknown_type(out->tables, task_.types)) return out;
    // The stream reads a new type only at its first row.
    auto types = read_types(**session);
    if (!types) return failed(types.error(), "cannot read the data types");
    out->newer_types = std::move(*types);
    return out;
}

// Others than the stream began with: as if it began now.
void table_follower::take_other_tables() {
    if (task_.opened.is_former || task_.opened.exporter) return;
    // A table that has come to break updates cannot wait for the end of a back-fill.
    const auto* reads = task_.events->backfilling();
    const bool is_reading = reads != nullptr && !reads->ended();
    if (is_reading && !task_.watch.has_other_tables() && !loading_.has_suspects()) return;
    (void)adopt_survey();
}

void table_follower::look_for_ddl() {
    if (task_.opened.is_former || task_.opened.exporter) return;
    const auto& captured = task_.opened.captured;
    if (!probe_.finds_change(*task_.opened.catalogue, captured.stamp,
                             task_.events->last_transaction()))
        return;
    if (adopt_survey() || std::exchange(suspects_all_, true)) return;
    // Any table may have changed without events.
    for (const auto& each : captured.tables) {
        if (each.captured && !(captured.via_root && each.root != 0)) suspect(each.of);
    }
}

// False: the survey failed, now or a short while ago.
bool table_follower::adopt_survey() {
    if (clock::now() < tables_due_) return false;
    // The survey opens its own session, because other threads may interrupt the stream's.
    auto now = survey_beside();
    if (!now) {
        tables_due_ = clock::now() + tables_again;
        const auto text = "cannot check the tables: " + now.error().text;
        warn_once(text);
        problems_ = {text};
        if (now.error().stops_stream) lost_server_ = now.error();
        needs_survey_ = true;
        return false;
    }
    task_.opened.captured = std::move(*now);
    report(task_.opened.captured.findings);
    const auto newer_types = std::exchange(task_.opened.captured.newer_types, {});
    flaws_.follow_options(newer_types.empty() ? task_.types : newer_types);
    task_.watch.know(task_.opened.captured.state);
    begin_backfill();
    has_fresh_survey_ = true;
    return true;
}

}  // namespace weir::connectors::postgres
