#include "connectors/mysql/tables/table_events.hpp"

#include <algorithm>

#include "base/text/unicode_case.hpp"
#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/events/table_notices.hpp"
#include "connectors/mysql/tables/definition.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/tables/key_values.hpp"
#include "connectors/mysql/tables/rule_doubts.hpp"
#include "connectors/mysql/tables/takeover_backlog.hpp"
#include "connectors/mysql/values/cell_text.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql {
namespace {

// If the binlog and the catalog keep disagreeing, another read would not help.
constexpr int unexplained_changes_max = 5;

}  // namespace

cdc::relation table_events::describe(const table_state& table) {
    auto out = relation_of(table.name, table.definition.value_or(table_definition()),
                           task_.settings.events.format);
    out.id = table.id;
    out.version = ++last_version_;
    add_aliases(table, out);
    return out;
}

std::vector<std::uint16_t> table_events::key_of(const table_state& table) {
    return record_key(describe(table), task_.settings.events);
}

bool table_events::has_chosen_key(const cdc::relation& table) const {
    return record_key(table, task_.settings.events) != table.key;
}

void table_events::follow_change(table_state& table, const table_definition& next) {
    const auto change = compare_definitions(table, next, task_.settings.events);
    if (!change.is_any && change.effect == row_effect::none) return;
    // A logged statement that changes rows has queued a read.
    const auto reads_all = [](const auto& each) {
        return each.is_required() && each.after.empty();
    };
    const bool is_unexplained = table.ddl.may_be_unlogged &&
                                std::ranges::none_of(table.reads, reads_all) &&
                                has_unlogged_columns(table, next);
    if (table.ddl.is_altered && !is_unexplained) {
        if (change.effect != row_effect::none)
            repair(table, change.effect, std::string(change.reason));
        return;
    }
    if (++table.unexplained_changes > unexplained_changes_max)
        return note_difference(
            table, "keeps changing its columns without a statement in the binlog", false);
    repair(table, std::max(change.effect, row_effect::changes_values),
           "was altered by a statement that the binlog lacks or the source has skipped");
}

// After a takeover, the topic has records of a definition that the source has never seen.
void table_events::follow_earlier_ddl(table_state& table, const ddl_marks& ddl) {
    if (!table.topic.has_records || !ddl.is_altered || ddl.is_created) return;
    const auto& columns = table.definition->columns;
    const auto is_changed = [&](std::uint16_t index) {
        return base::contains_in_any_case(ddl.added_columns, columns[index].name);
    };
    const auto has_returned = [&](const column_definition& each) {
        return base::contains_in_any_case(table.former_columns, each.name);
    };
    const bool is_read_again =
        std::ranges::count(table.reads, read_kind::repair, &pending_read::kind) > 0;
    if (ddl.is_key_modified || std::ranges::any_of(table.record_key, is_changed))
        repair(table, row_effect::replaces_rows, "may have another key");
    else if (std::ranges::any_of(columns, has_returned))
        repair(table, row_effect::changes_values, "has a new column with the name of a former one");
    else if (is_read_again && table.definition->key.empty())
        repair(table, row_effect::changes_values, "was altered or is new");
}

void table_events::adopt(table_state& table, const table_definition& definition,
                         bool begins_snapshot) {
    if (table.relation && table.definition == definition) return;
    // A change may come before the first row of the load, and the table may be empty. A sink must
    // still notice the rows that its copy had before.
    begins_snapshot |=
        !table.topic.has_records && table.topic.definition_count == 0 &&
        (table.ddl.is_created || std::ranges::any_of(table.reads, &pending_read::is_required));
    // follow_change() compares only the values of the table's own key.
    const bool has_other_values = table.definition && has_chosen_key(describe(table)) &&
                                  !keeps_columns(table, key_of(table), definition);
    const auto former_key = table.topic.key_digest;
    const auto tolerated = std::max(table.unexplained_changes, unexplained_changes_max);
    if (table.definition) {
        kept_rows_.check_definition(table, key_of(table), definition);
        follow_change(table, definition);
    }
    if (const auto guesses = inherit_rules(table, definition); !guesses.empty())
        task_.note_doubt("table " + table.name.text() +
                         " has lost a hidden column without a statement in the binlog, so its rule "
                         "also hides the new ones (" +
                         guesses + "); remove that rule if it is obsolete");
    if (const auto names = unexpected_columns(table, definition); !names.empty())
        note_unknown_origin(
            table,
            "was replaced by a table that was not captured, and has columns of unknown origin (" +
                names + ")");
    number_columns(table, definition);
    const bool is_first = !std::exchange(table.definition, definition);
    const auto ddl = std::exchange(table.ddl, {.may_be_unlogged = table.ddl.may_be_unlogged});
    table.relation = std::make_shared<const cdc::relation>(describe(table));
    const auto& options = task_.settings.events;
    table.record_key = record_key(*table.relation, options);
    if (is_first) follow_earlier_ddl(table, ddl);
    if (is_first) report_taken_keys(task_, table);
    report_ended_inclusions(task_, table);
    note_hidden_columns(table, options.columns);
    const auto is_used = [&](const auto& each) { return matches_rule(table, each.second); };
    if (std::erase_if(task_.rule_problems, is_used) > 0) task_.tables.note_status(table);
    const auto former_collision = table.field_collision;
    check_fields(table, *table.relation);
    if (!former_collision.empty() && former_collision != table.field_collision &&
        table.topic.has_records)
        repair(table, row_effect::changes_values, "has had two columns with one field");
    const auto& schema = task_.writer->schema_of(*table.relation);
    std::tie(table.topic.row_digest, table.topic.key_digest) =
        option_digests(*table.relation, schema, task_.settings);
    note_route(table, *table.relation);
    later_masks_.note_steps(table);
    follow_left_topic(table);
    task_.tables.note_change(table);
    const bool has_other_form = !former_key.empty() && former_key != table.topic.key_digest;
    if (table.topic.has_records && (has_other_form || has_other_values)) {
        if (table.unexplained_changes > tolerated)
            note_difference(table, "keeps changing its key without a statement in the binlog",
                            true);
        else
            repair(table, row_effect::replaces_rows, "has another record key");
    }
    if (options.format != cdc::event_format::exact) return;
    table.required_dates = required_dates(table);
    const auto json = definition_json(table, schema, options);
    if (json != table.written_definition || begins_snapshot)
        write_definition(table, json, begins_snapshot);
}

// DDL may end the cause of these problems, but the records keep the values.
void table_events::keep_rule_problems(const table_state& table) {
    if (!table.topic.has_any_records()) return;
    const auto keep = [&](const std::string& problem) {
        if (!problem.empty())
            task_.note_doubt("before a change of table " + table.name.text() + ", " + problem);
    };
    keep(table.uncut_problem);
    if (!task_.settings.accepts_differences) keep(table.key_rule_problem);
}

void table_events::check_fields(table_state& table, const cdc::relation& relation) {
    const auto& options = task_.settings.events;
    const auto& schema = task_.writer->schema_of(relation);
    const auto note = [&](std::string& problem, const std::string& text) {
        if (std::exchange(problem, text) != text) task_.tables.note_status(table);
    };
    table.hidden_defaults = hidden_defaults(relation, schema, options);
    const auto uncut = uncut_problem(schema, *table.definition, options.columns);
    const auto key_rule = key_rule_problem(schema, options);
    if (uncut != table.uncut_problem || key_rule != table.key_rule_problem)
        keep_rule_problems(table);
    note(table.uncut_problem, uncut);
    note(table.key_rule_problem, key_rule);
    const bool has_key = !table.definition->key.empty();
    const bool had_key = has_key || (table.topic.had_key && !task_.settings.accepts_differences);
    if (std::exchange(table.topic.had_key, had_key) != had_key) task_.tables.note_change(table);
    note(table.lost_key_problem,
         had_key && !has_key && !record_key(relation, options).empty()
             ? "table " + table.name.text() +
                   " has lost its key, so nothing ensures that message.key.columns is unique; add "
                   "a key, or set on_difference = \"accept\" for one start"
             : "");
    auto collision = find_field_collision(relation, options);
    if (collision == table.field_collision) return;
    if (!collision.empty()) task_.host.warn(collision);
    table.field_collision = std::move(collision);
    task_.tables.note_status(table);
}

bool table_events::note_route(table_state& table, const cdc::relation& relation) const {
    const auto& options = task_.settings.events;
    const auto former = std::exchange(table.topic.filter_steps,
                                      steps_.of_topic(topic_of(relation, options)).filters);
    bool lacks_deletes =
        table.topic.has_records && std::ranges::any_of(former, [&](const auto& each) {
            return std::ranges::count(table.topic.filter_steps, each) == 0;
        });
    auto now = destination_of(relation, options);
    if (table.topic.destinations.empty() || table.topic.destinations.back() != now) {
        lacks_deletes |= std::erase(table.topic.destinations, now) > 0;
        table.topic.destinations.push_back(std::move(now));
    }
    return lacks_deletes;
}

void table_events::note_left_topic(const table_state& table) {
    if (table.is_present || !table.topic.has_records || table.topic.destinations.empty()) return;
    left_topics_.emplace(table.topic.last_topic(), table.name);
}

void table_events::follow_left_topic(table_state& table) {
    if (left_topics_.empty()) return;
    const auto& options = task_.settings.events;
    const auto topic =
        topic_of({.schema = table.name.database, .table = table.name.table}, options);
    while (const auto left = left_topics_.extract(topic)) {
        auto& former = task_.tables.entry(left.mapped());
        if (former.is_present || former.topic.destinations.empty()) continue;
        former.topic.destinations.pop_back();
        task_.tables.note_change(former);
        // So that its next truncate event is written, even if it has no rows itself.
        note_first_record(table);
        if (task_.stored.replaces_rows && options.format != cdc::event_format::flat) {
            truncate(table);
            continue;
        }
        task_.note_doubt("table " + table.name.text() + " has a topic with rows of " +
                         former.name.text() + ", which is no longer captured; run `weir reset " +
                         task_.settings.component + "`");
    }
}

void table_events::follow_left_topics() {
    has_removed_tables_ = false;
    left_topics_.clear();
    for (const auto& [name, table] : task_.tables.all())
        note_left_topic(table);
    for (auto& [name, table] : task_.tables.all()) {
        if (table.is_present) follow_left_topic(table);
    }
}

void table_events::note_first_record(table_state& table) {
    table.topic.has_records = true;
    task_.tables.note_change(table);
}

// An invalid date becomes null, which the copy's column must allow first.
void table_events::check_dates(table_state& table, std::span<const cdc::cell> after) {
    const auto count = std::erase_if(table.required_dates, [&](std::size_t index) {
        if (!after[index].data.starts_with(invalid_date_mark)) return false;
        table.invalid_dates.push_back(table.definition->columns[index].name);
        return true;
    });
    if (count == 0) return;
    write_definition(
        table,
        definition_json(table, task_.writer->schema_of(*table.relation), task_.settings.events),
        false);
}

void table_events::check_key(table_state& table, std::size_t column, std::string_view value) {
    const auto& options = task_.settings.events;
    const auto& definition = table.definition->columns[column];
    auto cause = ambiguity_of(definition, value, options);
    if (const auto flag = key_flag_of(definition, value, options);
        flag != nullptr && !(table.topic.key_values.*flag)) {
        table.topic.key_values.*flag = true;
        task_.tables.note_change(table);
        if (table.topic.key_values.has_epoch && table.topic.key_values.has_zero_date)
            cause = "both 0000-00-00 and 1970-01-01; correct the dates, or set format = \"exact\"";
    }
    if (cause.empty() || table.topic.has_extra_rows) return;
    note_difference(
        table, "may have two rows with one record key, because its key has " + std::string(cause),
        true);
}

void table_events::write_definition(table_state& table, const std::string& json,
                                    bool begins_snapshot) {
    auto place = task_.place();
    if (begins_snapshot) place.snapshot = cdc::snapshot_marker::yes;
    const auto& origin = task_.stored.origin;
    const auto id = table.name.text() + "@" + origin + "#" + std::to_string(table.id) + "." +
                    std::to_string(++table.topic.definition_count);
    task_.writer->definition(describe(table), {.id = id, .json = json, .origin = origin}, place);
    table.written_definition = json;
    task_.tables.note_change(table);
}

void table_events::check_truncate_order(const table_state& table) {
    if (task_.settings.is_unordered)
        task_.note_doubt("readers cannot order the truncate event of table " + table.name.text() +
                         " among the other partitions, so copies may lack rows or keep removed "
                         "ones; set delivery = \"exactly_once\", and reset the source");
}

// Unwrapping drops the event too. After a reset, the worker reports that itself.
bool table_events::check_truncate(table_state& table) {
    const auto& options = task_.settings.events;
    const auto steps = kept_rows_.steps_of(table);
    const bool unwraps = (steps.skipped & cdc::operation_bit('t')) != 0;
    const bool needs_removal =
        !steps.filters.empty() || (unwraps && options.format == cdc::event_format::exact);
    if (!needs_removal && (!unwraps || task_.stored.replaces_rows)) return true;
    note_difference(
        table,
        std::string("may keep outdated rows in its topic, because a step of `smt` may drop its "
                    "truncate events") +
            (needs_removal ? "; remove that step first" : ""),
        true);
    return false;
}

void table_events::truncate(table_state& table) {
    if (table.topic.has_records && task_.settings.events.format == cdc::event_format::flat)
        return note_difference(table, "needs a truncate event, which format = \"flat\" lacks",
                               true);
    if (table.topic.has_records) {
        const auto relation = describe(table);
        task_.writer->truncate(relation, task_.place());
        check_truncate_order(table);
        const bool passes = check_truncate(table);
        // After unwrapping, sinks follow a header in its place.
        const bool has_header = task_.settings.events.format != cdc::event_format::exact &&
                                kept_rows_.steps_of(table).filters.empty();
        if (passes || has_header) kept_rows_.check_truncate(table);
        if (!passes) return;
    }
    table.topic.skipped = 0;
    table.topic.lacks_key_changes = false;
    table.topic.note_truncate();
    end_difference(table);
}

void table_events::end_difference(table_state& table) {
    table.topic.key_values.has_zero_date = table.topic.key_values.has_epoch =
        table.topic.has_extra_rows = false;
    table.topic.difference.clear();
    task_.tables.note_status(table);
}

void table_events::note_difference(table_state& table, std::string reason, bool has_extra_rows) {
    table.has_unread_difference = true;
    if (!table.topic.difference.empty() && (table.topic.has_extra_rows || !has_extra_rows)) return;
    task_.host.warn("table " + table.name.text() + " " + reason);
    table.topic.difference = std::move(reason);
    table.topic.has_extra_rows = has_extra_rows;
    task_.tables.note_status(table);
}

void table_events::follow_cascade(table_state& table, std::string difference) {
    if (task_.settings.rereads_cascades) return task_.tables.add_reread(table);
    note_difference(table, std::move(difference), true);
}

void table_events::note_unknown_origin(const table_state& table, std::string_view cause) {
    task_.note_doubt("table " + table.name.text() + " " + std::string(cause) +
                     ", so it may have copies of hidden columns; if it does, add a rule");
}

void table_events::renew(table_state& table, read_kind read) {
    const auto& settings = task_.settings;
    later_masks_.note_return(table);
    if (table.is_present) keep_rule_problems(table);
    if (settings.snapshot.reads(table.name)) note_skipped_rows(table);
    if (settings.events.format == cdc::event_format::exact) {
        // Also if it is empty: without a truncate event, a sink takes the new id for a second
        // table.
        table.topic.has_records |= table.topic.definition_count > 0;
        truncate(table);
    } else if (table.topic.has_records) {
        note_difference(
            table,
            "was replaced, or not captured for a while, and its topic keeps the earlier rows",
            true);
    }
    if (table.is_dropped) table.rules.own_names = {};
    const auto& topic = table.topic;
    table = {.name = table.name,
             .id = ++task_.stored.last_table_id,
             .ddl = {.may_be_unlogged = table.ddl.may_be_unlogged},
             .rules = table.rules,
             .masks = table.masks,
             .foreign_keys = table.foreign_keys,
             .keys_read_at = table.keys_read_at,
             .topic = {.has_records = topic.has_records,
                       .has_changes = topic.has_changes,
                       .was_truncated = topic.was_truncated,
                       .destinations = topic.destinations,
                       .has_skipped_rows = topic.has_skipped_rows && read != read_kind::initial,
                       .had_key = topic.had_key,
                       .difference = topic.difference,
                       .has_extra_rows = topic.has_extra_rows},
             .epoch = table.epoch};
    task_.tables.add_read(table, {read});
}

void table_events::resume(table_state& table) {
    table.is_present = true;
    table.may_repeat_drop = false;
    table.note_unknown_change();
    task_.tables.add_read(table, {read_kind::definition});
}

void table_events::resume_unread(table_state& table) {
    later_masks_.note_return(table);
    resume(table);
    note_difference(
        table, "was not captured for a while, and the snapshot options do not allow reading it",
        true);
}

void table_events::remove(table_state& table, std::string_view cause) {
    if (!cause.empty() && table.definition &&
        task_.settings.events.format == cdc::event_format::exact)
        write_definition(table, removal_json(table, cause), false);
    if (!cause.empty()) {
        later_masks_.note_lost_name(table);
        keep_rule_problems(table);
    }
    table.is_present = false;
    table.is_dropped = !cause.empty();
    table.relation.reset();
    // Only the former connector has written its records.
    if (task_.stored.taken_at && table.topic.has_records && table.topic.destinations.empty())
        note_route(table, {.schema = table.name.database, .table = table.name.table});
    note_left_topic(table);
    has_removed_tables_ = true;
    for (const auto& each : std::exchange(table.reads, {})) {
        if (!cause.empty()) history_.end(table, each, "the table was dropped or renamed");
    }
    task_.tables.interrupt(table);
}

void table_events::repair(table_state& table, row_effect effect, const std::string& reason) {
    note_skipped_rows(table);
    read_again(table, effect, reason);
}

// Even an empty topic may lack inserts, which the stream would have delivered despite the filter.
void table_events::repair_lost_changes(table_state& table, const std::string& reason) {
    note_filtered_repair(table);
    read_again(table, row_effect::replaces_rows, reason);
}

// The delete of one duplicate has also removed the other from the copies.
void table_events::follow_key_problem(table_state& table) {
    const bool is_unfit = task_.key_problems.contains(table.name);
    if (std::exchange(table.topic.has_unfit_key, is_unfit) == is_unfit) return;
    task_.tables.note_change(table);
    if (!is_unfit && table.topic.has_records)
        repair(table, row_effect::changes_values, "may have had rows with equal record keys");
}

// The stream ignores the filter, and a row that an earlier read has matched may match no more.
void table_events::note_skipped_rows(table_state& table) {
    if (table.topic.has_records) note_filtered_repair(table);
}

void table_events::note_filtered_repair(table_state& table) {
    if (task_.settings.snapshot.filter_of(table.name).empty()) return;
    table.topic.has_skipped_rows = true;
    task_.tables.note_status(table);
}

void table_events::note_whole_read(table_state& table) {
    table.topic.filter_digest = task_.settings.snapshot.filter_digest(table.name);
    if (table.topic.filter_digest.empty() && std::exchange(table.topic.has_skipped_rows, false))
        task_.tables.note_status(table);
}

void table_events::read_again(table_state& table, row_effect effect, const std::string& reason) {
    const auto& settings = task_.settings;
    const bool is_being_read = table.awaits_required_read();
    // Without `exact`, the new rows replace those with the same message.key.columns.
    const bool is_keyless =
        table.definition && table.definition->key.empty() &&
        (settings.events.format == cdc::event_format::exact || key_of(table).empty());
    const bool leaves_rows =
        table.topic.has_records && (effect == row_effect::replaces_rows || is_keyless);
    if (!is_being_read && (!settings.snapshot.repairs || !settings.snapshot.reads(table.name)))
        return note_difference(table,
                               reason + ", and the snapshot options do not allow reading it again",
                               leaves_rows);
    task_.host.info("table " + table.name.text() + " " + reason + ": Weir reads its rows again");
    if (leaves_rows && settings.events.format == cdc::event_format::exact)
        truncate(table);
    else if (leaves_rows)
        note_difference(table, reason + ", and its topic keeps the earlier rows", true);
    task_.tables.add_read(table, {read_kind::repair});
}

void table_events::reload(table_state& table, const std::string& reason) {
    const auto& options = task_.settings.events;
    note_filtered_repair(table);
    if (options.format != cdc::event_format::flat && !options.skipped.contains('t'))
        truncate(table);
    else if (table.topic.has_records)
        note_difference(table, reason + ", and its topic may keep deleted rows", true);
    // The lost changes may include DDL.
    table.note_unknown_change();
    table.relation.reset();
    task_.tables.add_read(
        table, {.kind = read_kind::repair, .restarts = table.awaits_required_read() ? 1 : 0});
}

void table_events::note_activity(table_state& table, const cdc::table_activity& activity) {
    if (!activity.lost_key.empty())
        note_difference(table,
                        "has records with null in the key column " + activity.lost_key +
                            ". Correct the value first",
                        true);
    if (!activity.lost_value.empty()) {
        ++table.lossy_count;
        note_difference(table,
                        "has records that lack the value of column " + activity.lost_value +
                            ". Correct the cause, or set event.converting.failure.handling.mode "
                            "to \"skip\"",
                        false);
    }
    if ((activity.skipped & ~table.topic.skipped) == 0) return;
    table.topic.skipped |= activity.skipped;
    task_.tables.note_change(table);
}

void table_events::note_flaws(table_state& table, const row_flaws& flaws) {
    if (flaws.has_ambiguous_key)
        note_difference(table,
                        "has a key with an invalid ENUM value, or whose text does not convert to "
                        "Unicode without loss, so two rows may have one record key; correct the "
                        "key, or convert its column to VARBINARY",
                        true);
    const auto& rules = task_.settings.events.columns;
    for (const auto index : flaws.lossy_columns) {
        const auto& column = table.relation->columns[index];
        const auto* change = rules.change_of(*table.relation, column);
        const bool is_masked = change != nullptr && change->is == cdc::column_change::kind::mask;
        if (is_masked || !rules.captures(*table.relation, column)) continue;
        ++table.lossy_count;
        note_difference(table,
                        "has characters in column " + column.name +
                            " that Unicode lacks, so its records have ? or U+FFFD instead; correct "
                            "the text, or convert the column to VARBINARY",
                        false);
    }
}

void table_events::follow_filter(table_state& table) {
    auto filter = task_.settings.snapshot.filter_digest(table.name);
    if (filter == table.topic.filter_digest) return;
    const auto is_repair = [](const pending_read& each) { return each.kind == read_kind::repair; };
    // The repair's truncate event may have come already. An added table has no definition yet.
    if (!filter.empty() && table.definition && std::ranges::any_of(table.reads, is_repair)) {
        table.topic.has_skipped_rows = true;
        task_.tables.note_status(table);
    }
    if (!table.topic.filter_digest.empty()) {
        table.topic.filter_digest.clear();
        read_again(table, row_effect::changes_values, "was read with another snapshot.filter");
    } else if (!table.reads.empty() && !table.reads.front().after.empty()) {
        // The rest of this read has the filter.
        table.topic.filter_digest = std::move(filter);
        task_.tables.note_change(table);
    }
}

void table_events::follow_rules(table_state& table) {
    if (table.topic.row_digest.empty()) return;
    check_fields(table, describe(table));
    later_masks_.follow_options(table);
}

void table_events::follow_options(table_state& table) {
    const auto& settings = task_.settings;
    follow_filter(table);
    auto resumed = table.topic.skipped;
    for (const char each : settings.events.skipped)
        resumed &= ~cdc::operation_bit(each);
    if (settings.events.format == cdc::event_format::flat) resumed &= ~cdc::operation_bit('t');
    table.topic.skipped &= ~resumed;
    auto removals = cdc::operation_bit('d') | cdc::operation_bit('t');
    if (table.topic.lacks_key_changes) removals |= cdc::operation_bit('u');
    if ((resumed & cdc::operation_bit('u')) != 0) table.topic.lacks_key_changes = false;
    const bool keeps_rows = (resumed & removals) != 0;
    if (resumed != 0)
        repair(table, keeps_rows ? row_effect::replaces_rows : row_effect::changes_values,
               "has had changes that skipped.operations left out");
    if (table.topic.row_digest.empty()) return;
    const auto relation = describe(table);
    check_fields(table, relation);
    const auto [row, key] = option_digests(relation, task_.writer->schema_of(relation), settings);
    if (row == table.topic.row_digest && key == table.topic.key_digest) return;
    later_masks_.follow_options(table);
    const bool lacks_deletes = note_route(table, relation);
    // A step may copy any column into the key.
    const bool has_other_keys = std::exchange(table.topic.key_digest, key) != key ||
                                kept_rows_.steps_of(table).copies_to_key;
    const auto effect =
        lacks_deletes || has_other_keys ? row_effect::replaces_rows : row_effect::changes_values;
    // The former topic may have rows although the last one has none.
    table.topic.has_records |= lacks_deletes;
    table.topic.row_digest = row;
    repair(table, effect, "has records that were written with other options");
    // Even without a repair, the new rules must be checked against the catalog.
    if (table.reads.empty()) task_.tables.add_read(table, {read_kind::definition});
}

}  // namespace weir::connectors::mysql
