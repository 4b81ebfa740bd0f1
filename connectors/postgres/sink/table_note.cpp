#include "connectors/postgres/sink/table_note.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "connectors/postgres/sink/outline.hpp"
#include "connectors/postgres/sink/target_database.hpp"

namespace weir::connectors::postgres {
namespace {

base::json::value parsed_json(const std::string& text) {
    return base::json::value::parse(text).value_or(base::json::value());
}

clear_value_remedy remedy_in(std::string_view text) {
    if (text.empty()) return clear_value_remedy::none;
    return text == "drop" ? clear_value_remedy::drop : clear_value_remedy::reset;
}

void read_schema_notes(const base::json::value& from, table_note& into) {
    const auto number = [](const base::json::value& each) {
        return static_cast<std::uint32_t>(each.integer().value_or(0));
    };
    into.keyless = keyless_loads::from_json(from["keyless_loads"]);
    into.has_repeated_rows = from["repeated_rows"].is_true();
    into.awaits_load = from["awaits_load"].is_true();
    into.was_filled = from["filled"].is_true();
    into.removed = from["removed"].string();
    for (const auto& each : from["dropped_columns"].items())
        into.dropped_columns.emplace(each.string());
    for (const auto& each : from["doubtful_columns"].items())
        into.doubtful_columns.emplace(each.string());
    for (const auto& each : from["lost_columns"].items())
        into.lost_columns.insert(static_cast<std::int16_t>(number(each)));
    for (const auto& each : from["collated_columns"].items())
        into.collated_columns.insert(static_cast<std::int16_t>(number(each)));
    for (const auto& [name, each] : from["hidden_columns"].members())
        into.hidden_columns[name] = {each["source"].is_true(), each["values"].is_true(),
                                     remedy_in(each["remedy"].string())};
    into.written = written_columns::from_json(from["written_columns"]);
    for (const auto& [name, each] : from["former_names"].members())
        into.former_names[name] = each.string();
    for (const auto& [name, each] : from["column_types"].members())
        into.history.types[name] = each.string();
    for (const auto& [name, each] : from["column_digits"].members())
        into.history.digits[name] = static_cast<std::int16_t>(each.integer().value_or(0));
    for (const auto& each : from["absent_columns"].items())
        into.history.absent.emplace(each.string());
    for (const auto& [name, each] : from["successors"].members())
        into.history.successors[name] = each.string();
    for (const auto& [writer, columns] : from["source_attnums"].members()) {
        for (const auto& [name, each] : columns.members())
            into.source_numbers[writer][name] = each.integer().value_or(0);
    }
    into.target_id = number(from["target_oid"]);
    for (const auto& [name, each] : from["target_attnums"].members())
        into.target_numbers[name] = number(each);
    for (const auto& [name, each] : from["parts"].members())
        into.parts[name] = {number(each["oid"]), number(each["checksum"])};
    for (const auto& [name, sql] : from["suspended"].members())
        into.suspended[name] = sql.string();
}

void write_schema_notes(const table_note& note, base::json::value& into) {
    using base::json::value;
    const auto set_map = [&](std::string_view name, const auto& map, auto value_of) {
        auto members = value::object();
        for (const auto& [key, each] : map)
            members.set(key, value_of(each));
        if (!map.empty()) into.set(name, std::move(members));
    };
    if (!note.keyless.empty()) into.set("keyless_loads", note.keyless.json());
    if (note.has_repeated_rows) into.set("repeated_rows", true);
    if (note.awaits_load) into.set("awaits_load", true);
    if (note.was_filled) into.set("filled", true);
    if (!note.dropped_columns.empty())
        into.set("dropped_columns", value::array_of(note.dropped_columns));
    if (!note.doubtful_columns.empty())
        into.set("doubtful_columns", value::array_of(note.doubtful_columns));
    if (!note.lost_columns.empty()) into.set("lost_columns", value::array_of(note.lost_columns));
    if (!note.collated_columns.empty())
        into.set("collated_columns", value::array_of(note.collated_columns));
    if (!note.removed.empty()) into.set("removed", note.removed);
    set_map("hidden_columns", note.hidden_columns, [](const hidden_column& each) {
        auto out = value::object({{"source", each.is_of_source}, {"values", each.has_values}});
        if (each.remedy != clear_value_remedy::none)
            out.set("remedy", each.remedy == clear_value_remedy::drop ? "drop" : "reset");
        return out;
    });
    if (!note.written.empty()) into.set("written_columns", note.written.json());
    set_map("parts", note.parts, [](const known_part& each) {
        return value::object({{"oid", each.id}, {"checksum", each.checksum}});
    });
    set_map("former_names", note.former_names, [](const std::string& name) { return value(name); });
    const auto& history = note.history;
    set_map("column_types", history.types, [](const std::string& type) { return value(type); });
    set_map("column_digits", history.digits, [](std::int64_t each) { return value(each); });
    if (!history.absent.empty()) into.set("absent_columns", value::array_of(history.absent));
    set_map("successors", history.successors, [](const std::string& name) { return value(name); });
    set_map("source_attnums", note.source_numbers, [](const column_numbers& columns) {
        auto out = value::object();
        for (const auto& [name, number] : columns)
            out.set(name, number);
        return out;
    });
    if (note.target_id != 0) into.set("target_oid", note.target_id);
    set_map("target_attnums", note.target_numbers, [](std::int64_t each) { return value(each); });
    set_map("suspended", note.suspended, [](const std::string& sql) { return value(sql); });
}

std::string clear_values_problem(const stored_table& feed, const table_note& note,
                                 const sink_options& options) {
    const auto& table = feed.target;
    for (const auto& [name, each] : note.hidden_columns) {
        const bool is_of_list = !each.is_of_source && each.remedy == clear_value_remedy::none;
        if (!each.has_values || (is_of_list && options.writes(feed.topic, name))) continue;
        const auto text = std::string("column ").append(name) + " of table " + table.text() +
                          " is now hidden, but keeps its clear values; ";
        if (each.remedy == clear_value_remedy::reset)
            return text + "run `weir reset " + options.name +
                   "`. If its source hides it, first delete the topic and run `weir snapshot`";
        return text + "unless another topic writes it, run: ALTER TABLE " + table.quoted() +
               " DROP COLUMN " + connection::identifier(name) +
               "; or, as in a partition, set them to null";
    }
    return {};
}

std::string altered_values(const stored_table& feed, const table_note& note,
                           const sink_options& options) {
    const auto table = "table " + feed.target.text();
    const auto reset = "run `weir reset " + options.name + "`";
    if (!note.kept_columns.empty())
        return table + " keeps rows that its source lacks, and the source has dropped or renamed " +
               base::join(note.kept_columns, ", ") +
               ", so a new column is null in those rows. Copy the values that you need, drop or "
               "rename the former column, and restart the sink; the next change ends this problem";
    if (!note.zoned_columns.empty() && !options.is_datetime_utc)
        return table + " has a time zone in " + base::join(note.zoned_columns, ", ") +
               ", so it takes times without a zone for UTC. If that is right, set datetime_is_utc "
               "= true; otherwise change the type to timestamp, and then " +
               reset;
    if (!note.has_nul || options.accepts_nul) return {};
    return table +
           " has had U+FFFD in place of the character NUL, which Postgres cannot store in text; "
           "`weir verify` lists such rows. Correct them or give the source's column a binary type, "
           "and then " +
           reset + "; or set accept_nul = true";
}

std::string skipped_changes(const stored_table& feed, const table_note& note,
                            const sink_options& options) {
    const auto table = "table " + feed.target.text();
    const auto reset = "run `weir reset " + options.name + "`";
    if (note.has_skipped_reload && note.has_several_writers && options.deletes) {
        return table + " may keep rows that its source lacks: several sources write topic " +
               feed.topic +
               ", so the sink has not applied a truncate of one of them; delete the topic, run "
               "`weir snapshot` for " +
               feed.source.text() + " of each source, and then " + reset;
    }
    if (note.has_skipped_reload && options.deletes) {
        return table +
               " may keep rows that its source lacks, because the truncate before a new "
               "snapshot in topic " +
               feed.topic + " was not applied; " +
               (options.truncates ? "" : "set truncate.enabled = true and ") + reset +
               ". If the sink unwraps events or shares the table, first delete the topics and "
               "reset their source";
    }
    if (note.has_skipped_truncate && options.truncates)
        return table +
               " keeps the rows of a truncate that was skipped with truncate.enabled = false; " +
               reset;
    if (note.has_skipped_delete && options.deletes)
        return table + " keeps rows whose deletes were skipped with delete.enabled = false; " +
               reset;
    const auto column = std::ranges::find_if(
        note.skipped_columns, [&](const auto& each) { return options.writes(feed.topic, each); });
    if (column == note.skipped_columns.end()) return {};
    return table + " lacks the values of " + *column + " that a field list has left out; " + reset;
}

}  // namespace

table_note table_note::from_json(const std::string& text) {
    const auto from = parsed_json(text);
    table_note out = {.is_owned = from["owned"].is_true(),
                      .has_rows = from["has_rows"].is_true(),
                      .flaw = std::string(from["flaw"].string()),
                      .flawed_ms = from["flawed_ms"].integer().value_or(0),
                      .is_written = from["written"].is_true() ||
                                    (from["written"].is_null() && from["has_rows"].is_true()),
                      .oldest_row_ms = from["oldest_row_ms"].integer().value_or(0),
                      .writer = std::string(from["writer"].string()),
                      .follows_truncate = from["follows_truncate"].is_true(),
                      .has_several_writers = from["several_writers"].is_true(),
                      .has_skipped_delete = from["skipped_delete"].is_true(),
                      .has_skipped_reload = from["skipped_reload"].is_true(),
                      .has_former_rows = from["former_rows"].is_true()};
    for (const auto& each : from["skipped_columns"].items())
        out.skipped_columns.emplace(each.string());
    out.has_missed_changes = from["missed_changes"].is_true();
    for (const auto& each : from["left_tables"].items())
        out.left_tables.emplace(each["name"].string(), each["is_outdated"].is_true());
    out.former_before_xid =
        static_cast<std::uint32_t>(from["former_before_xid"].integer().value_or(0));
    out.is_reset = from["reset"].is_true();
    out.origin = from["origin"].string();
    out.database = from["database"].string();
    out.is_reloading = from["reloading"].is_true();
    out.has_types = from["types"].is_true();
    out.is_unwrapped = from["unwrapped"].is_true();
    out.has_stream_rows = from["stream_rows"].is_true();
    out.has_appended_view = from["appended_view"].is_true();
    out.had_other_rows = from["other_rows"].is_true();
    out.has_skipped_truncate = from["skipped_truncate"].is_true();
    out.was_left = from["left"].is_true();
    out.former_sink = from["former_sink"].string();
    out.difference = from["difference"].string();
    out.is_of_mysql = from["mysql"].is_true();
    for (const auto& each : from["zoned_columns"].items())
        out.zoned_columns.emplace(each.string());
    for (const auto& each : from["kept_columns"].items())
        out.kept_columns.emplace(each.string());
    out.has_nul = from["nul"].is_true();
    out.has_nul_key = from["nul_key"].is_true();
    out.has_fffd_key = from["fffd_key"].is_true();
    out.superseded_ms = from["superseded_ms"].integer().value_or(0);
    out.twin_us = from["twin_us"].integer().value_or(0);
    out.has_keyless_rows = from["keyless"].is_true();
    read_schema_notes(from, out);
    if (!from["other_writers"].is_object()) return out;
    out.other_writers.emplace();
    for (const auto& [name, time_us] : from["other_writers"].members())
        out.other_writers->emplace(name, time_us.integer().value_or(0));
    return out;
}

std::string table_note::json() const {
    auto out = base::json::value::object({{"owned", is_owned}, {"has_rows", has_rows}});
    out.set("written", is_written);
    if (is_written) out.set("oldest_row_ms", oldest_row_ms);
    if (!writer.empty()) out.set("writer", writer);
    if (!origin.empty()) out.set("origin", origin);
    if (!database.empty()) out.set("database", database);
    if (is_unwrapped) out.set("unwrapped", true);
    if (has_stream_rows) out.set("stream_rows", true);
    if (has_appended_view) out.set("appended_view", true);
    if (is_reset) out.set("reset", true);
    if (follows_truncate) out.set("follows_truncate", true);
    if (has_several_writers) out.set("several_writers", true);
    if (former_before_xid != 0) out.set("former_before_xid", std::int64_t{former_before_xid});
    if (has_skipped_delete) out.set("skipped_delete", true);
    if (has_skipped_reload) out.set("skipped_reload", true);
    if (has_former_rows) out.set("former_rows", true);
    if (has_missed_changes) out.set("missed_changes", true);
    std::vector<base::json::value> left;
    left.reserve(left_tables.size());
    for (const auto& [name, is_outdated] : left_tables)
        left.push_back(base::json::value::object({{"name", name}, {"is_outdated", is_outdated}}));
    if (!left.empty()) out.set("left_tables", base::json::value::array_of(left));
    if (!skipped_columns.empty())
        out.set("skipped_columns", base::json::value::array_of(std::vector(skipped_columns.begin(),
                                                                           skipped_columns.end())));
    if (has_types) out.set("types", true);
    if (had_other_rows) out.set("other_rows", true);
    if (has_skipped_truncate) out.set("skipped_truncate", true);
    if (was_left) out.set("left", true);
    if (!former_sink.empty()) out.set("former_sink", former_sink);
    if (!difference.empty()) out.set("difference", difference);
    if (is_of_mysql) out.set("mysql", true);
    for (const auto& [member, names] :
         {std::pair("zoned_columns", &zoned_columns), std::pair("kept_columns", &kept_columns)}) {
        if (!names->empty())
            out.set(member, base::json::value::array_of(std::vector(names->begin(), names->end())));
    }
    if (has_nul) out.set("nul", true);
    if (has_nul_key) out.set("nul_key", true);
    if (has_fffd_key) out.set("fffd_key", true);
    if (superseded_ms != 0) out.set("superseded_ms", superseded_ms);
    if (twin_us != 0) out.set("twin_us", twin_us);
    if (has_keyless_rows) out.set("keyless", true);
    write_schema_notes(*this, out);
    if (other_writers) {
        auto writers = base::json::value::object();
        for (const auto& [name, time_us] : *other_writers)
            writers.set(name, time_us);
        out.set("other_writers", std::move(writers));
    }
    if (flaw.empty()) return out.dump();
    out.set("flaw", flaw);
    out.set("flawed_ms", flawed_ms);
    if (is_reloading) out.set("reloading", true);
    return out.dump();
}

bool is_copy(const stored_table& feed, const table_note& note, const sink_options& options) {
    if (options.inserts == insert_mode::insert || options.keys == key_mode::kafka) return false;
    if (!feed.source.table.empty() || (note.is_unwrapped && options.replaces_rows())) return true;
    const auto outline = read_outline(parsed_json(feed.definition));
    return outline && outline->is_view && !outline->key.empty();
}

std::string shared_table_text(const stored_table& feed, const std::string& other) {
    return "topic " + feed.topic + " shares table " + feed.target.text() + " with " + other +
           ", so rows with the same key overwrite each other; set table = \"{topic}\" to separate "
           "them, or \"" +
           (feed.source.schema.empty() ? "" : "{schema}.") + "{table}\" to merge them, ";
}

std::string skipped_data(const stored_table& feed, const table_note& note,
                         const sink_options& options) {
    const auto table = "table " + feed.target.text();
    const auto reset = "run `weir reset " + options.name + "`";
    if (auto text = clear_values_problem(feed, note, options); !text.empty()) return text;
    if (note.superseded_ms != 0 && note.has_rows && is_copy(feed, note, options))
        return table + " gets no more changes, because the events of topic " + feed.topic +
               " have changed their format and go to another table; run: DROP TABLE " +
               feed.target.quoted();
    if (note.has_nul_key && note.has_fffd_key)
        return table +
               " may have one row for two of its source, because it stores NUL as U+FFFD and its "
               "keys have had both; correct those keys, delete the topic " +
               feed.topic + ", reset its writer, and then " + reset;
    if (note.has_former_rows && note.was_filled && options.deletes)
        return table + " had rows before its first load, and topic " + feed.topic +
               " has not written all of them again, so the source may lack them; " + reset +
               ", which deletes them";
    if (note.had_other_rows)
        return table +
               " had other rows than the sink's former table; unless some are of another writer or "
               "still needed, run: DELETE FROM " +
               feed.target.quoted() + "; then " + reset;
    if (note.has_appended_view && options.guesses_keys())
        return table +
               " has no key because it has had the results of a stream, so each change of " +
               feed.topic +
               " adds a row; to keep that, set insert.mode = \"insert\". Otherwise drop the table; "
               "if the topic has those results too, delete it and reset its writer; then " +
               reset;
    // A reset would repeat the DDL that has erased the values.
    if (!note.doubtful_columns.empty())
        return "column " + base::join(note.doubtful_columns, ", ") + " of " + table +
               " may have wrong values, because one of its sources has changed its columns. Once "
               "all have the same columns, run `weir snapshot` at each; then stop the sink, and "
               "run: UPDATE " +
               state_table(options, "notes") +
               " SET definition = (definition::jsonb - 'doubtful_columns')::json WHERE "
               "target_schema = " +
               connection::literal(feed.target.schema) +
               " AND target_table = " + connection::literal(feed.target.table) + ";";
    if (!note.difference.empty()) return note.difference + "then " + reset;
    if (note.has_repeated_rows)
        return table +
               " has rows without a key, which a load may have repeated; give the source's table a "
               "primary key or set format = \"exact\", delete the topic " +
               feed.topic + ", reset its writer, and then " + reset;
    if (note.has_missed_changes)
        return table + " lacks the changes that the sink wrote to another table meanwhile; " +
               reset;
    if (note.has_former_rows && options.deletes && !note.former_sink.empty()) {
        return table + " has rows that topic " + feed.topic + " has not written, and the sink " +
               note.former_sink +
               ", which wrote it before, is not running; start that sink, or if this one replaces "
               "it, run: DELETE FROM " +
               feed.target.quoted() + "; then " + reset;
    }
    if (note.has_former_rows && options.deletes) {
        return table + " has rows from a topic that the sink no longer reads, and topic " +
               feed.topic + " has not written them again, so their source may have deleted them; " +
               reset +
               ", which deletes them. If they are closed windows of a view, reset that view first";
    }
    if (auto text = skipped_changes(feed, note, options); !text.empty()) return text;
    return altered_values(feed, note, options);
}

}  // namespace weir::connectors::postgres
