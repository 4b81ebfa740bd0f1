#include "connectors/postgres/sink/table_writer.hpp"

#include <algorithm>

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t copy_rows_min = 100;
constexpr auto undo_attempt = "ROLLBACK TO batch; RELEASE batch";
constexpr std::string_view missing_row_state = "missing";

// Besides invalid data and violated constraints: an exception of a trigger, a view's check, a row
// or index entry that is too large, and the input functions that report a syntax error.
bool is_fault_of_row(const database_error& error) {
    const auto& state = error.sqlstate;
    if (state == "42601") return !error.text.contains(" at or near ");
    return state.starts_with("22") || state.starts_with("23") || state == "P0001" ||
           state == "44000" || state == "54000" || state == "54001";
}

bool is_conflict(const database_error& error) {
    return error.sqlstate == "23505" || error.sqlstate == "23P01";
}

}  // namespace

database_result<void> table_writer::write(const write_run& run, write_report& report) {
    run_ = &run;
    auto done = write_part(run.writes, report);
    batch_ = {};
    memory_.clear(0);
    return done;
}

// TRUNCATE would show an empty table to older snapshots.
database_result<void> table_writer::delete_all() {
    expects_new_rows_ = true;
    return session_.execute("DELETE FROM " + table_.reference);
}

bool table_writer::may_replace() const {
    return table_.missing_grants.empty() &&
           (options_.skips_triggers || table_.cascading_foreign_keys.empty());
}

bool table_writer::has_immediate_key() const {
    std::vector<std::string> names;
    names.reserve(run_->key.size());
    for (const auto column : run_->key)
        names.push_back(table_.columns[column].name);
    const auto* index = table_.index_for(names);
    return index != nullptr && !index->is_deferrable;
}

// Halves the writes until each rejected one is alone.
database_result<void> table_writer::write_part(std::span<const row_write> writes,
                                               write_report& report) {
    const bool has_key = !run_->appends && !run_->key.empty();
    const bool skips_lookup = has_key && expects_new_rows_ && !run_->updates_only &&
                              std::ranges::any_of(writes, &row_write::is_fresh) &&
                              has_immediate_key();
    auto how = skips_lookup ? method::insert_fresh : method::update_first;
    if (has_key && run_->rewrites && may_replace()) how = method::replace_all;
    database_error first;
    while (true) {
        attempt(writes, how);
        if (!error_) break;
        if (error_->sqlstate == missing_row_state) {
            expects_old_rows_ = false;
            if (auto undone = session_.execute(undo_attempt); !undone) return undone;
            continue;
        }
        if (run_->has_events && error_->text.starts_with("no partition of relation"))
            return obstacle(error_->text + " Create the partition in the target");
        if (!has_savepoint_ || !is_fault_of_row(*error_)) return std::unexpected(*error_);
        options_.savepoints.has_failed = true;
        if (auto undone = session_.execute(undo_attempt); !undone) return undone;
        if (how != method::replace_all || first.text.empty()) first = *error_;
        if (how == method::replace_all) break;
        if (!has_key || !is_conflict(first) || (how == method::update_first && !may_replace()))
            break;
        how = how == method::insert_fresh ? method::update_first : method::replace_all;
    }
    if (!error_) {
        if (skips_lookup && how == method::update_first) expects_new_rows_ = false;
        return note_success(writes, report);
    }
    if (options_.make_way && (first.sqlstate.starts_with("23") || first.sqlstate == "54000")) {
        const auto has_way = options_.make_way(first);
        if (!has_way) return std::unexpected(has_way.error());
        if (*has_way) return write_part(writes, report);
    }
    if (writes.size() == 1) {
        if (first.sqlstate == "23503")
            first.text += "; to ignore foreign keys, set triggers = \"skip\"";
        if (first.sqlstate == "23505" && run_->appends && !options_.tolerates)
            first.text +=
                "; to replace rows, set insert.mode = \"upsert\"; if an edit of the topic's writer "
                "has been undone, delete the topic, and reset its writer and then this sink";
        if (first.sqlstate.starts_with("22") && run_->has_events)
            first.text +=
                "; if a type has changed in the source, change it in the target too, and restart "
                "the sink";
        if (first.sqlstate.starts_with("22") && run_->is_of_view)
            first.text +=
                "; if a type has changed in the view, change it in the target too "
                "(schema.evolution = \"full\" widens numbers when they change); if that edit is "
                "undone, run `weir reset` for this sink";
        report.rejected.emplace_back(writes[0].record,
                                     "table " + table_.name.text() + ": " + first.text);
        return {};
    }
    const auto half = writes.size() / 2;
    if (auto done = write_part(writes.first(half), report); !done) return done;
    if (!options_.tolerates && !report.rejected.empty()) return {};
    return write_part(writes.subspan(half), report);
}

database_result<void> table_writer::note_success(std::span<const row_write> writes,
                                                 write_report& report) {
    report.unmatched += unmatched_;
    for (const auto write : batch_.orphans)
        report.orphans.push_back(writes[write].record);
    for (std::size_t index = 0; index < table_.columns.size(); ++index) {
        const auto& column = table_.columns[index];
        if (column.sequence.empty()) continue;
        std::optional<std::int64_t> largest;
        for (const auto& each : writes) {
            if (!each.after.empty())
                largest =
                    std::max(largest, base::parse_number<std::int64_t>(each.after[index].text()));
        }
        if (!largest) continue;
        if (!column.can_move_sequence) return obstacle(table_.sequence_obstacle(column));
        auto& known = report.sequences.try_emplace(column.sequence, *largest).first->second;
        known = std::max(known, *largest);
    }
    return {};
}

void table_writer::attempt(std::span<const row_write> writes, method how) {
    error_.reset();
    unmatched_ = 0;
    batch_ = {};
    memory_.clear();
    has_savepoint_ = options_.savepoints.take();
    if (has_savepoint_) execute("SAVEPOINT batch");
    const auto is_insert = [](const row_write& each) {
        return each.is_fresh && each.before.empty() && !has_unchanged(each.after);
    };
    const bool needs_no_lookup = how == method::insert_fresh || run_->key.empty();
    if (run_->appends || (needs_no_lookup && std::ranges::all_of(writes, is_insert))) {
        row_list rows;
        rows.reserve(writes.size());
        for (const auto& each : writes)
            rows.push_back({.values = each.after});
        send(row_action::insert, rows);
    } else {
        batch_ = reduce_writes(writes, {run_->key, run_->updates_only}, memory_);
        found_.assign(batch_.changes.size(), false);
        if (run_->key.empty())
            write_keyless();
        else
            write_keyed(how);
    }
    if (has_savepoint_) execute("RELEASE batch");
}

// Deletes come first and inserts last, so that a unique value can pass from one row to another.
void table_writer::write_keyed(method how) {
    row_list removed;
    row_list moved;
    row_list updated;
    row_list added;
    for (std::size_t number = 0; number < batch_.changes.size(); ++number) {
        const auto& change = batch_.changes[number];
        const statement_row row{number, change.place, change.after};
        if (change.after.empty()) {
            removed.push_back(row);
        } else if (change.is_moved || how == method::replace_all) {
            removed.push_back({number, change.place});
            moved.push_back({number, change.origin, change.after});
        } else if (change.is_fresh && how == method::insert_fresh && !has_unchanged(change.after)) {
            added.push_back(row);
        } else {
            updated.push_back(row);
        }
    }
    hold(moved);
    send(row_action::remove, removed);
    send(row_action::update, updated);
    insert_missing(moved);
    // A row that was not updated may still exist: an identity differs, or a trigger skipped it.
    const bool has_identity = std::ranges::any_of(table_.columns, [&](const target_column& each) {
        return each.is_always_identity &&
               std::ranges::count(run_->key, &each - table_.columns.data()) == 0;
    });
    row_list doubtful;
    for (const auto& row : updated) {
        if (found_[row.number]) continue;
        const bool may_exist = (has_identity || has_unchanged(row.values)) && may_replace();
        (may_exist ? doubtful : added).push_back(row);
    }
    replace(doubtful);
    insert_missing(added);
}

void table_writer::write_keyless() {
    row_list wanted;
    for (std::size_t number = 0; number < batch_.changes.size(); ++number) {
        const auto origin = batch_.changes[number].origin;
        if (!origin.empty()) wanted.push_back({.number = number, .values = origin});
    }
    if (!wanted.empty()) {
        execute("SET LOCAL enable_seqscan = on; SET LOCAL enable_nestloop = off");
        send(row_action::locate, wanted);
        execute("SET LOCAL enable_seqscan = off; SET LOCAL enable_nestloop = on");
    }
    row_list removed;
    row_list updated;
    row_list added;
    for (std::size_t number = 0; number < batch_.changes.size(); ++number) {
        const auto& change = batch_.changes[number];
        if (change.place.empty() && !change.origin.empty()) ++unmatched_;
        if (change.place.empty() && change.after.empty()) continue;
        auto& list = change.place.empty() ? added : change.after.empty() ? removed : updated;
        list.push_back({number, change.place, change.after});
    }
    send(row_action::remove, removed);
    send(row_action::update, updated);
    std::erase_if(updated, [&](const statement_row& row) { return found_[row.number]; });
    replace(updated);
    insert_missing(added);
}

// Large values stay on the server, so they do not count towards Weir's memory.
void table_writer::hold(const row_list& rows) {
    auto needed = rows;
    std::erase_if(needed, [&](const statement_row& row) {
        return row.match.empty() ||
               (!run_->updates_only && std::ranges::none_of(row.values, &sink_cell::is_kept));
    });
    if (needed.empty()) return;
    execute(
        "CREATE TEMPORARY TABLE IF NOT EXISTS weir_held (n int8 PRIMARY KEY, cells text[]) "
        "ON COMMIT DELETE ROWS; " +
        std::string(needed.size() < copy_rows_min ? "DELETE FROM" : "TRUNCATE") +
        " pg_temp.weir_held");
    send(row_action::hold, needed);
}

void table_writer::replace(const row_list& rows) {
    hold(rows);
    send(row_action::remove, rows);
    insert_missing(rows);
}

// The rows are not in the table. Those that were found have their kept cells in weir_held.
void table_writer::insert_missing(const row_list& rows) {
    row_list held;
    row_list fresh;
    for (const auto& row : rows) {
        if (found_[row.number]) {
            held.push_back(row);
        } else if (run_->updates_only) {
            continue;
        } else if (!has_unchanged(row.values)) {
            fresh.push_back(row);
        } else {
            for (auto write = batch_.changes[row.number].last_write; write != reduced_batch::none;
                 write = batch_.previous[write])
                batch_.orphans.push_back(write);
        }
    }
    send(row_action::restore, held);
    send(row_action::insert, fresh);
}

void table_writer::send(row_action action, const row_list& rows) {
    std::map<std::string, row_list> groups;
    std::string layout;
    auto last = groups.end();
    for (const auto& row : rows) {
        set_layout(layout, row, run_->key);
        if (last == groups.end() || last->first != layout) last = groups.try_emplace(layout).first;
        last->second.push_back(row);
    }
    for (const auto& [unused, group] : groups) {
        if (!error_) send_group(action, group);
    }
}

void table_writer::send_group(row_action action, const row_list& rows) {
    const auto& sample = rows.front();
    const bool has_generated_key = std::ranges::any_of(
        run_->key, [&](std::size_t column) { return table_.columns[column].is_generated; });
    const bool can_copy = table_.is_table && !table_.has_rules && !table_.hides_rows &&
                          !has_generated_key &&
                          std::ranges::any_of(sample.values, &sink_cell::is_given);
    if (action == row_action::insert && rows.size() >= copy_rows_min && can_copy) {
        auto copied = session_.copy_in(copy_target(table_, sample.values), copy_lines(rows));
        if (!copied) error_ = std::move(copied.error());
        return;
    }
    if (action == row_action::update && may_count_updates(rows)) return update_existing(rows);
    const auto statement = statement_for(action, table_, run_->key, sample);
    const auto parameters = parameters_of(statement, rows);
    const bool locates = action == row_action::locate;
    const auto result = locates ? session_.query(statement.sql, parameters)
                                : session_.query_prepared(statement.sql, parameters);
    if (!result) {
        error_ = result.error();
        return;
    }
    for (const auto& row : *result) {
        if (locates) {
            const auto place = memory_.take_array<sink_cell>(2);
            place[0] = sink_cell::of(memory_.copy(row.text("tableoid")));
            place[1] = sink_cell::of(memory_.copy(row.text("ctid")));
            batch_.changes.at(row.number<std::size_t>("n")).place = place;
            continue;
        }
        for (auto rest = row.text("found"); rest.size() > 1;) {
            rest.remove_prefix(1);  // the brace or a comma
            if (const auto number = base::take_number<std::size_t>(rest)) found_.at(*number) = true;
        }
    }
}

// The count shows that all rows exist only if no key matches two of them.
bool table_writer::may_count_updates(const row_list& rows) const {
    if (!expects_old_rows_ || !has_savepoint_ || !run_->has_events || run_->key.empty())
        return false;
    const auto is_exact = [&](std::size_t index) {
        const auto& column = table_.columns[index];
        return rows.front().match[index].is == cell_state::text && !column.is_nondeterministic &&
               column.equals == "OPERATOR(pg_catalog.=)";
    };
    const auto is_fresh = [&](const auto& row) { return batch_.changes[row.number].is_fresh; };
    // A trigger may have effects that a rollback does not undo.
    const bool has_triggers = !table_.triggers.empty() || !table_.always_triggers.empty() ||
                              !table_.replica_triggers.empty();
    return table_.is_table && !table_.is_partitioned && !table_.has_rules && !has_triggers &&
           has_immediate_key() && std::ranges::all_of(run_->key, is_exact) &&
           std::ranges::none_of(rows, is_fresh);
}

// RETURNING costs the server about a tenth of an update. A missing row fails the attempt, because
// a second update of the other rows would be visible to the target's subscribers.
void table_writer::update_existing(const row_list& rows) {
    const auto statement =
        statement_for(row_action::update_counted, table_, run_->key, rows.front());
    const auto count = session_.execute_prepared(statement.sql, parameters_of(statement, rows));
    if (!count) {
        error_ = count.error();
    } else if (*count != rows.size()) {
        error_ = {.sqlstate = std::string(missing_row_state), .text = "a row is missing"};
    } else {
        for (const auto& row : rows)
            found_[row.number] = true;
    }
}

void table_writer::execute(const std::string& sql) {
    if (error_) return;
    if (auto done = session_.execute(sql); !done) error_ = std::move(done.error());
}

}  // namespace weir::connectors::postgres
