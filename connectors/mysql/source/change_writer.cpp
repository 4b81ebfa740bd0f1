#include "connectors/mysql/source/change_writer.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/cdc/requests/signal.hpp"
#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/source/findings.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"

namespace weir::connectors::mysql {
namespace {

// MariaDB logs the delete of a system-versioned row as an update that lowers its end from the
// greatest timestamp.
bool ends_row_version(const table_definition& table, const row_cursor& rows) {
    for (std::size_t index = 0; index < table.columns.size(); ++index) {
        const auto before = rows.before()[index].data;
        if (table.columns[index].kind != column_kind::timestamp) continue;
        const bool is_greatest = before.starts_with("2038-01-19 03:14:07.999999") ||
                                 before.starts_with("2106-02-07 06:28:15.999999");
        if (is_greatest && rows.after()[index].data != before) return true;
    }
    return false;
}

bool shows_text(const cdc::column_rules& rules, const cdc::relation& table,
                const cdc::column& column) {
    const auto* change = rules.change_of(table, column);
    return rules.captures(table, column) &&
           (change == nullptr || change->is == cdc::column_change::kind::truncate);
}

bool may_be_versioned(const bound_table& table) {
    if (table.is_captured) return false;
    return !table.layout ||
           std::ranges::count(table.layout->definition.columns, column_kind::timestamp,
                              &column_definition::kind) > 0;
}

}  // namespace

change_writer::change_writer(const tools& with)
    : with_(with), ddl_(with.task, with.events), locks_(with.task) {}

result<> change_writer::write() {
    auto& task = with_.task;
    if (auto begun = is_open_ ? result<>() : begin(*with_.stream.committed()); !begun) return begun;
    for (bool is_first = true; is_first || !task.is_batch_full(); is_first = false) {
        if (!rows_.at_end()) {
            if (!rows_.next())
                return fail("the binlog has a damaged row of " + table_->name.text() + " at " +
                            task.origin.file + ":" + std::to_string(task.origin.offset));
            write_row();
            ++task.origin.row;
            continue;
        }
        const auto next = with_.stream.next_event();
        if (!next) return pass(next);
        if (*next) {
            if (auto taken = take_event(**next); !taken) return taken;
            continue;
        }
        repair_missing();
        repair_damaged();
        if (has_records_) task.writer->end(context_);
        ++task.counts.transactions;
        task.counts.last_commit_us = context_.committed_us;
        is_open_ = false;
        with_.stream.finish();
        break;
    }
    return {};
}

void change_writer::follow_unknown_change(const table_name& parent) {
    const auto& graph = with_.cascades.graph();
    with_.cascades.act(graph.after_delete(parent), parent);
    with_.cascades.act(graph.after_update(parent, nullptr), parent);
}

// A logged statement that is no gap may still have run functions or triggers. The catalog shows no
// triggers to a user who may only read.
result<> change_writer::note_side_effects(const table_name& name, const missing_rows& missing,
                                          const std::string& label) {
    auto& task = with_.task;
    const auto function = find_stored_function(*task.server, missing.calls);
    if (!function) return pass(function);
    if (!function->empty())
        task.note_doubt(
            "a session that logs statements has called the stored function " + *function +
            ", so the topics lack what it may have written; `weir verify` shows whether they do");
    if (is_system_database(name.database) || !warned_.insert(name).second) return {};
    const auto text = label + " " + missing.reason + ". It writes " + name.text() +
                      "; if it has run triggers or stored functions, their changes are missing";
    const auto neighbor = task.tables.all().lower_bound({name.database, ""});
    if (task.settings.captures(name) ||
        (neighbor != task.tables.all().end() && neighbor->first.database == name.database))
        task.note_doubt(text);
    else
        task.host.warn(text);
    return {};
}

result<> change_writer::follow_missing(const transaction& committed) {
    auto& task = with_.task;
    const auto label = "the transaction " +
                       (committed.id.is_set() ? committed.id.text() + " " : "") + "at " +
                       task.origin.file + ":" + std::to_string(committed.begin.offset);
    for (const auto& each : committed.missing) {
        auto name = each.table;
        if (auto resolved = name ? ddl_.resolve(*name) : result<>(); !resolved) return resolved;
        const bool is_harmless = name && (each.is_new_table || is_system_database(name->database));
        const auto is_indirect =
            name && !is_harmless ? writes_other_tables(*task.server, *name) : false;
        if (!is_indirect) return pass(is_indirect);
        if (is_harmless || (name && !*is_indirect && !task.settings.captures(*name))) {
            if (!is_harmless) changed_parents_.insert(*name);
            if (auto noted = note_side_effects(*name, each, label); !noted) return noted;
            continue;
        }
        const auto text =
            label + (name ? ", which writes " + name->text() + ", " : " ") + each.reason;
        if (task.settings.on_gap == cdc::gap_action::refuse)
            return fail(
                text +
                ". Correct the cause; then set on_gap to \"resnapshot\" to read the affected "
                "tables again, or to \"accept\" to continue without these changes");
        task.host.warn(text + "; on_gap applies");
        if (name) changed_parents_.insert(*name);
        if (task.settings.on_gap != cdc::gap_action::resnapshot) continue;
        // The transaction may yet create this table.
        if (name) incomplete_.insert(*name);
        if (name && !each.is_statement) continue;
        for (const auto& [known, table] : task.tables.all())
            incomplete_.insert(known);
    }
    return {};
}

// This must follow the whole rows of the transaction, because its missing changes may have deleted
// them.
void change_writer::repair_missing() {
    for (const auto& name : std::exchange(changed_parents_, {}))
        follow_unknown_change(name);
    for (const auto& name : std::exchange(incomplete_, {})) {
        if (auto* table = with_.task.tables.find(name))
            with_.events.reload(*table, "has changes that the binlog lacks");
    }
}

result<> change_writer::begin(const transaction& committed) {
    auto& task = with_.task;
    task.origin.file = task.origin.commit_file = with_.stream.cursor().file;
    task.origin.offset = committed.begin.offset;
    if (auto followed = committed.missing.empty() ? result<>() : follow_missing(committed);
        !followed)
        return followed;
    if (auto checked = locks_.check(committed); !checked) return checked;
    is_open_ = true;
    has_records_ = false;
    event_count_ = 0;
    tables_.clear();
    // Debezium's offset follows the event that has the GTID.
    task.origin.gtid =
        committed.takeover && !committed.id.is_set() ? committed.takeover->id : committed.id.text();
    task.origin.thread = committed.thread;
    task.origin.server_id = committed.server_id;
    task.origin.row = 0;
    context_ = {.commit = lsn_of(committed.begin), .committed_us = committed.committed_us};
    place_ = {.at = context_.commit};
    author_ = {committed.id, committed.end, task.facts.is_mariadb ? committed.xid : ""};
    if (committed.lacks_prepare) repair_all();
    if (committed.undoes_earlier_rows && task.stored.taken_at &&
        task.settings.events.format != cdc::event_format::exact)
        task.note_doubt(
            "a rollback has undone changes from before the new offset, which Debezium may have "
            "delivered; `weir verify` shows whether the copies have them");
    for (const auto& each : committed.ddl) {
        if (auto followed = follow_ddl(each); !followed) return followed;
    }
    return {};
}

void change_writer::repair_all() {
    for (auto& [name, table] : with_.task.tables.all()) {
        if (table.is_present)
            with_.events.repair_lost_changes(
                table,
                "may have changed by an XA transaction that was prepared before "
                "the source began, or before a gap");
    }
}

// The truncate event must follow the rows, which may be those of a failed statement.
void change_writer::repair_damaged() {
    for (const auto& name : with_.stream.committed()->doubts.damaged) {
        follow_unknown_change(name);
        if (auto* table = with_.task.tables.find(name))
            with_.events.repair_lost_changes(
                *table,
                "may differ from the binlog, as after a statement that has failed "
                "under LOCK TABLES");
    }
}

bool change_writer::precedes_takeover() const {
    const auto& taken_at = with_.task.stored.taken_at;
    return taken_at && author_.precedes(*taken_at);
}

// In a takeover's backlog, a statement may change a table that was gone before the source listed
// them.
result<> change_writer::add_unlisted(const statement& parsed) {
    if (!parsed.precedes_takeover || parsed.may_be_temporary || parsed.tables.empty()) return {};
    if (parsed.is != verb::truncate && parsed.is != verb::alter) return {};
    auto& task = with_.task;
    auto name = parsed.tables.front();
    if (auto resolved = ddl_.resolve(name); !resolved) return resolved;
    if (!task.settings.captures(name) || task.tables.find(name) != nullptr) return {};
    with_.binder.forget_all();
    return ddl_.add_unannounced(task.tables.entry(name), true);
}

void change_writer::follow_truncate(const statement& parsed) {
    auto* table = parsed.tables.empty() ? nullptr : with_.task.tables.find(parsed.tables.front());
    if (table == nullptr) return;
    if (parsed.may_be_temporary)
        with_.events.reload(*table, "or a temporary table of that name was truncated");
    else
        write_truncate(*table);
}

result<> change_writer::follow_ddl(statement parsed) {
    parsed.precedes_takeover = precedes_takeover();
    if (auto added = add_unlisted(parsed); !added) return added;
    if (auto resolved = ddl_.resolve(parsed); !resolved) return resolved;
    if (parsed.is == verb::rebuild) return ddl_.rebuild(parsed);
    if (parsed.is == verb::truncate) {
        follow_truncate(parsed);
        return {};
    }
    // The catalog may have lost the column by now, so describe_table() cannot refuse it.
    if (parsed.has_hash_name && with_.task.facts.is_mariadb)
        with_.task.note_doubt("a statement for table " + parsed.tables.front().text() +
                              " has a name that begins with DB_ROW_HASH_, and changes may lack "
                              "such a column; rename it");
    ddl_.apply(parsed);
    for (const auto& each : parsed.tables)
        with_.binder.forget(each);
    const auto has_other_keys = with_.cascades.follow(parsed);
    if (!has_other_keys) return pass(has_other_keys);
    if (parsed.precedes_takeover) with_.cascades.report_unknown_keys(parsed);
    if (*has_other_keys || !parsed.renames.empty()) with_.binder.forget_all();
    return with_.task.settings.events.keys.empty() ? result<>() : check_keys(parsed);
}

// DDL may add or drop the unique index that message.key.columns relies on.
result<> change_writer::check_keys(const statement& parsed) {
    auto& task = with_.task;
    auto names = parsed.tables;
    for (const auto& [former, name] : parsed.renames)
        names.insert(names.end(), {former, name});
    for (const auto& name : names) {
        task.key_problems.erase(name);
        auto* table = task.tables.find(name);
        if (table == nullptr) continue;
        const auto now = describe_table(*task.server, name);
        if (!now && now.error().kind == error_kind::temporary) return pass(now);
        auto problem = now ? key_problem(name, *now, task.settings) : "";
        if (!problem.empty()) task.key_problems[name] = std::move(problem);
        with_.events.follow_key_problem(*table);
    }
    return {};
}

void change_writer::write_truncate(table_state& table) {
    with_.task.tables.interrupt(table);
    // Without a definition, no row was delivered.
    if (!table.definition && !table.topic.has_records) return;
    const auto relation = table.relation ? *table.relation : with_.events.describe(table);
    const bool is_written = write_change({.op = cdc::operation::truncate, .of = &relation},
                                         cdc::earlier_delivery::none);
    if (!is_written) return with_.events.masks().note_skipped_removal(table);
    with_.events.check_truncate_order(table);
    if (table.topic.has_records && !with_.events.check_truncate(table)) return;
    // Without a key, the read would repeat the rows that the stream delivers before it.
    if (table.awaits_required_read() && table.definition && table.definition->key.empty())
        table.topic.note_truncate();
    with_.events.end_difference(table);
}

result<> change_writer::take_event(const cdc::logged_message& logged) {
    auto& task = with_.task;
    ++event_count_;
    const auto next = *read_event(logged.bytes);
    if (next.type == event_type::table_map) {
        // A statement begins with all its maps.
        cascaded_.clear();
        auto bound = with_.binder.bind(next.body.substr(table_map_prefix));
        if (!bound) return pass(bound);
        if (!(*bound)->obstacle.empty())
            return fail("table " + (*bound)->name.text() + " " + (*bound)->obstacle);
        // An XA transaction may have been prepared under another filter.
        if (with_.stream.committed()->xid.empty())
            task.stored.filter.note_change((*bound)->name.database, author_.end);
        tables_[byte_reader(next.body).little(table_id_size)] = std::move(*bound);
        return {};
    }
    event_ = *read_rows_event(next);
    table_ = tables_.at(event_.table_id);
    task.origin.offset = logged.at.bytes;
    task.origin.row = 0;
    place_.at = lsn_of({author_.end.file, logged.at.bytes});
    if (const auto& file = with_.stream.committed()->prepare_file; !file.empty()) {
        task.origin.file = file;
        place_.at = task.place().at;
    }
    const bool is_readable = table_->layout && event_.has_all_columns;
    if (table_->is_parent && event_.may_omit_cascades) {
        const auto& graph = with_.cascades.graph();
        // MariaDB logs the delete of a system-versioned row as an update.
        const bool may_be_delete = event_.op == cdc::operation::update && !is_readable &&
                                   task.facts.is_mariadb && may_be_versioned(*table_);
        if (event_.op == cdc::operation::remove || may_be_delete)
            with_.cascades.act(graph.after_delete(table_->name), table_->name);
        if (event_.op == cdc::operation::update && !is_readable)
            with_.cascades.act(graph.after_update(table_->name, nullptr), table_->name);
    }
    if (!is_readable && table_->is_signal_table && event_.op == cdc::operation::create)
        task.note_doubt("a signal in " + table_->name.text() +
                        " was skipped, because binlog_row_metadata or binlog_row_image was not "
                        "FULL; correct that, and send it again");
    if (!is_readable) return {};
    if (auto adopted = table_->is_captured ? adopt(*table_) : result<>(); !adopted) return adopted;
    if (auto checked = check_virtual_columns(*table_, next.server_id); !checked) return checked;
    if (rows_.open(event_, *table_->layout)) return {};
    return fail("the rows of " + table_->name.text() + " at " + task.origin.file + ":" +
                std::to_string(logged.at.bytes) + " do not fit their table map");
}

result<> change_writer::adopt(bound_table& table) {
    if (table.relation && table.relation == table.state->relation) return {};
    const auto& definition = table.layout->definition;
    table.state = &with_.task.tables.entry(table.name);
    if (!table.state->is_present) {
        auto added = ddl_.add_unannounced(*table.state, precedes_takeover());
        if (!added) return added;
        if (auto read = with_.cascades.read_tables({table.name}); !read) return read;
        with_.binder.forget_all();
    }
    if (table.state->ddl.is_unannounced) ddl_.guess_unannounced_rules(*table.state, definition);
    with_.events.adopt(*table.state, definition);
    table.relation = table.state->relation;
    return {};
}

// A MariaDB replica does not compute the virtual columns that its primary's event lacks, and logs
// outdated values for them. Its binlog does not show whether that has happened.
result<> change_writer::check_virtual_columns(bound_table& table, std::uint32_t server_id) {
    auto& task = with_.task;
    if (!table.is_captured || table.has_checked_virtual_columns || !task.facts.is_mariadb ||
        task.facts.is_origin_of(server_id))
        return {};
    const auto generated = list_generated_columns(*task.server, table.name);
    if (!generated) return pass(generated);
    table.has_checked_virtual_columns = true;
    auto& reported = table.state->virtual_columns;
    std::vector<std::string> names;
    for (const auto& each : *generated) {
        if (!each.is_stored && std::ranges::count(reported, each.name) == 0 &&
            captures_column(task.settings.events.columns, *table.state, each.name))
            names.push_back(each.name);
    }
    if (names.empty()) return {};
    reported.insert(reported.end(), names.begin(), names.end());
    task.tables.note_change(*table.state);
    task.note_doubt("the virtual columns of " + table.name.text() + " (" + base::join(names, ", ") +
                    ") may be wrong in changes from another server; if that server has ever lacked "
                    "them or binlog_row_image = FULL, correct that, and run `weir snapshot " +
                    task.settings.component + " " + table.name.text() + "`");
    return {};
}

void change_writer::follow_update() {
    if (!table_->is_captured && ends_row_version(table_->layout->definition, rows_))
        with_.cascades.act(with_.cascades.graph().after_delete(table_->name), table_->name);
    std::vector<std::string> changed;
    for (const auto index : table_->referenced) {
        if (rows_.has_changed(index))
            changed.push_back(table_->layout->definition.columns[index].name);
    }
    if (!changed.empty())
        with_.cascades.act(with_.cascades.graph().after_update(table_->name, &changed),
                           table_->name);
}

void change_writer::write_child_row(table_state& table, cdc::earlier_delivery delivered) {
    const auto is_changed = [&](std::size_t index) { return rows_.has_changed(index); };
    const auto corrected = cascaded_.follow(
        {.table = table.id,
         .before = rows_.before(),
         .after = rows_.after(),
         .has_key = !table_->layout->definition.key.empty(),
         .is_parent = table_->is_parent,
         .changes_foreign_key = event_.op == cdc::operation::update &&
                                std::ranges::any_of(table_->referencing, is_changed)});
    if (!corrected.is_repeated) write_captured_row(table, corrected.before, delivered);
    // The truncate event must follow the row, which may no longer exist.
    if (corrected.is_doubtful)
        with_.events.repair(table, row_effect::replaces_rows,
                            "has a change that may show outdated values after a cascade");
}

void change_writer::write_row() {
    const auto& committed = *with_.stream.committed();
    const auto delivered =
        committed.takeover
            ? committed.takeover->delivery_of(event_count_ - 1,
                                              static_cast<std::uint64_t>(with_.task.origin.row))
            : cdc::earlier_delivery::none;
    if (event_.op == cdc::operation::update && event_.may_omit_cascades) follow_update();
    if (table_->is_signal_table && event_.op == cdc::operation::create &&
        delivered == cdc::earlier_delivery::none)
        with_.requests.receive(cdc::signal_of_row(rows_.after()));
    if (!table_->is_captured) return;
    if (!event_.may_omit_cascades && !table_->referencing.empty())
        write_child_row(*table_->state, delivered);
    else
        write_captured_row(*table_->state, rows_.before(), delivered);
}

void change_writer::write_captured_row(table_state& table, std::span<const cdc::cell> before,
                                       cdc::earlier_delivery delivered) {
    const auto note = [&] { with_.reads.note_change(table, author_, before, rows_.after()); };
    if (with_.reads.skips_changes(table, author_)) return note();
    // skipped.operations may leave out the first change, so the later ones are marked too.
    place_.precedes_load = (!table.topic.has_records || table.awaits_first_load()) &&
                           with_.task.settings.events.format == cdc::event_format::debezium;
    with_.events.before_row(table, rows_.after());
    if (rows_.flaws().is_any()) with_.events.note_flaws(table, rows_.flaws());
    if (!std::exchange(table.topic.has_changes, true)) with_.task.tables.note_change(table);
    // Sinks read the header only on a row, and the options may skip the insert of a key change.
    if (!rows_.after().empty() && !with_.task.settings.events.skipped.contains('c'))
        place_.masked = table.masks.header;
    const bool is_written = write_change(
        {.op = event_.op,
         .of = table_->relation.get(),
         .has_before = before.empty() ? cdc::before_image::none : cdc::before_image::whole,
         .before = before,
         .after = rows_.after()},
        delivered);
    if (!std::exchange(place_.masked, {}).empty() && is_written)
        with_.events.masks().forget_header(table);
    if (is_written)
        check_placeholders(table);
    else if (event_.op == cdc::operation::update && delivered == cdc::earlier_delivery::none)
        check_skipped_key(table);
    // If the options drop the change, the chunk must keep its row.
    if (is_written && !table.reads.empty()) note();
}

// For an update that the options have left out.
void change_writer::check_skipped_key(table_state& table) {
    const auto is_changed = [&](std::size_t index) { return rows_.has_changed(index); };
    const bool is_being_read =
        !table.reads.empty() && table.reads.front().kind != read_kind::definition;
    // The row may have moved behind the read's last key.
    if (is_being_read && std::ranges::any_of(table.definition->key, is_changed))
        with_.events.note_difference(
            table,
            "may lack a row, because a skipped update has changed its key while the table was read",
            false);
    if (!with_.task.settings.events.skipped.contains('u') ||
        std::ranges::none_of(table.record_key, is_changed))
        return;
    with_.events.masks().note_skipped_removal(table);
    if (!std::exchange(table.topic.lacks_key_changes, true)) with_.task.tables.note_change(table);
}

// The readers of a change take this text for a value that Postgres has not sent.
void change_writer::check_placeholders(table_state& table) {
    const auto after = rows_.after();
    for (std::size_t index = 0; index < after.size(); ++index) {
        auto text = after[index].data;
        if (text.size() < placeholder_.text().size()) continue;
        if (text.starts_with("\\x")) text.remove_prefix(2);
        if (!placeholder_.matches(connect::data::make_string(text))) continue;
        // The readers have an unchanged value already, unless this change replaces a read's row.
        if (!rows_.before().empty() && !rows_.has_changed(index) && table.reads.empty()) continue;
        const auto& column = table.relation->columns[index];
        if (!shows_text(with_.task.settings.events.columns, *table.relation, column)) continue;
        with_.events.note_difference(table,
                                     "has a change that sets column " + column.name +
                                         " to Debezium's placeholder for an unchanged value, so "
                                         "its copies and views may lack that change",
                                     false);
    }
}

bool change_writer::write_change(const cdc::row_change& change, cdc::earlier_delivery delivered) {
    auto& task = with_.task;
    if (delivered == cdc::earlier_delivery::all && with_.stream.committed()->takeover->has_end)
        return false;
    if (!std::exchange(has_records_, true) && delivered == cdc::earlier_delivery::none)
        task.writer->begin(context_);
    place_.now_us = task.counts.last_event_us = task.now_us;
    place_.delivered = delivered;
    ++task.counts.changes;
    const auto count = task.writer->records().size();
    if (!task.writer->row(change, &context_, place_).empty()) ++task.counts.erroneous;
    return task.writer->records().size() > count;
}

}  // namespace weir::connectors::mysql
