// The sink's part of `weir plan` and `weir reset`.
#include <algorithm>

#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connectors/postgres/database/failure.hpp"
#include "connectors/postgres/sink/sink.hpp"

namespace weir::connectors::postgres {
namespace {

// A table that the sink has written, and what a reset does with it.
struct written_table {
    enum class fate : std::uint8_t {
        emptied,
        abandoned,  // no topic of the sink goes there any more
        shared,     // with another sink
        foreign,    // it had rows before the sink wrote it
    };
    target_name name;
    fate is = fate::abandoned;
    std::string other_sink;           // that has written it too
    std::vector<std::string> topics;  // that the sink still writes there
    bool is_copy = false;
    bool is_owned = false;                 // it had no rows when the sink began to write it
    std::vector<std::string> left_topics;  // that have written it, and have left `from`
    bool may_get_other_topic = false;      // a topic in `from` may replace a removed topic
};

struct sink_state {
    bool exists = false;  // the sink's own tables
    bool has_notes = false;
    sink_topics topics;
    std::map<std::string, written_table> tables;             // by quoted name
    std::vector<std::pair<target_name, target_name>> moves;  // because of the option `table`
    std::vector<stored_table> notes;
};

// The tables `tables` and `notes` of all state schemas that the role may read.
constexpr auto feed_tables_query =
    "SELECT nspname, format('%I.%I', nspname, relname) AS name FROM pg_class c JOIN pg_namespace n "
    "ON n.oid = relnamespace WHERE relname IN ('tables', 'notes') AND relkind = 'r' AND "
    "has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT') AND 4 = (SELECT "
    "count(*) FROM pg_attribute WHERE attrelid = c.oid AND atttypid = 'text'::regtype AND attname "
    "IN ('sink', 'topic', 'target_schema', 'target_table'))";

// A sink that is not connected may be this one under a former name or state schema. If both copy
// the same topic, the reset restores its rows too. One that is connected may read another cluster.
database_result<void> add_other_feed(sql_session& on, const sink_options& options,
                                     const sink_name& other, std::string_view topic,
                                     written_table& table) {
    const bool may_be_former = table.is_copy && std::ranges::count(table.topics, topic) > 0;
    const auto is_connected = may_be_former ? is_sink_connected(on, other, options) : true;
    if (!is_connected) return std::unexpected(is_connected.error());
    if (table.is == written_table::fate::shared) return {};
    if (*is_connected) table.is = written_table::fate::shared;
    table.other_sink = other.name;
    return {};
}

database_result<void> find_other_sinks(sql_session& on, const sink_options& options,
                                       sink_state& state) {
    const auto lists = on.query(feed_tables_query);
    if (!lists) return std::unexpected(lists.error());
    for (const auto& list : *lists) {
        const auto feeds =
            on.query("SELECT sink, topic, target_schema, target_table FROM " + list.string("name"));
        if (!feeds) return std::unexpected(feeds.error());
        const bool is_own_schema = list.text("nspname") == options.state_schema;
        for (const auto& each : *feeds) {
            const sink_name other{list.string("nspname"), each.string("sink")};
            const target_name target{each.string("target_schema"), each.string("target_table")};
            const auto found = state.tables.find(target.quoted());
            if (found == state.tables.end() || (is_own_schema && other.name == options.name))
                continue;
            auto& table = found->second;
            if (table.is == written_table::fate::abandoned) continue;
            auto added = add_other_feed(on, options, other, each.string("topic"), table);
            if (!added) return added;
        }
    }
    return {};
}

// Whether `from` may have the same source table under another topic, as after a new topic.prefix.
bool may_have_successor(const stored_table& feed, const sink_options& options,
                        const std::vector<std::string>& inputs) {
    if (options.target_of({"", "", ""}) == feed.target) return true;
    if (options.target_of({"", feed.source.schema, feed.source.table}) != feed.target) return false;
    return std::ranges::any_of(inputs, [&](const auto& input) {
        return input.ends_with('*') || input.ends_with(feed.source.table);
    });
}

void add_feed(const stored_table& feed, bool is_owned, const sink_options& options,
              sink_state& into) {
    using enum written_table::fate;
    into.tables[feed.target.quoted()].name = feed.target;
    if (into.topics.dropped.contains(feed.topic))
        return into.tables[feed.target.quoted()].left_topics.push_back(feed.topic);
    const auto target = options.target_of({feed.topic, feed.source.schema, feed.source.table});
    const std::pair move(feed.target, target);
    if (target != feed.target && std::ranges::count(into.moves, move) == 0)
        into.moves.push_back(move);
    auto& table = into.tables[target.quoted()];
    table.name = target;
    table.topics.push_back(feed.topic);
    if (is_owned && target == feed.target) table.is = emptied;
    if (table.is == abandoned) table.is = foreign;
}

database_result<sink_state> read_sink_state(sql_session& on, const sink_options& options,
                                            const std::vector<std::string>& inputs) {
    sink_state out;
    const auto exists = check_state_rights(on, options.state_schema);
    if (!exists) return std::unexpected(exists.error());
    out.exists = *exists;
    if (!out.exists) return out;
    auto topics = read_sink_topics(on, options, inputs);
    if (!topics) return std::unexpected(topics.error());
    out.topics = std::move(*topics);
    const auto feeds = read_stored_tables(on, options, "tables");
    if (!feeds) return std::unexpected(feeds.error());
    out.has_notes = can_use_notes(on, options.state_schema).value_or(false);
    const auto notes =
        out.has_notes ? read_stored_tables(on, options, "notes") : std::vector<stored_table>();
    if (!notes) return std::unexpected(notes.error());
    out.notes = *notes;
    for (const auto& each : *feeds) {
        add_feed(each, is_copy(each, {}, options), options, out);
        out.tables[each.target.quoted()].is_copy |= is_copy(each, {}, options);
    }
    for (const auto* list : {&*feeds, &*notes}) {
        for (const auto& each : *list) {
            if (out.topics.dropped.contains(each.topic) &&
                may_have_successor(each, options, inputs))
                out.tables[each.target.quoted()].may_get_other_topic = true;
        }
    }
    for (const auto& each : *notes) {
        const auto note = table_note::from_json(each.definition);
        // Only its note shows that such a feed fills a copy.
        const bool is_unwrapped_copy = note.is_unwrapped && is_copy(each, note, options);
        add_feed(each, note.is_owned || is_unwrapped_copy, options, out);
        out.tables[each.target.quoted()].is_owned |= note.is_owned;
        out.tables[each.target.quoted()].is_copy |= is_unwrapped_copy;
    }
    if (auto found = find_other_sinks(on, options, out); !found)
        return std::unexpected(found.error());
    return out;
}

// Nothing if the table is missing. Counts up to a limit, so that a plan stays quick.
std::optional<std::string> rows_in(sql_session& on, const target_name& table) {
    constexpr std::int64_t counted_max = 100'000;
    const auto found = on.query_row("SELECT count(*) FROM (SELECT FROM " + table.quoted() +
                                    " LIMIT " + std::to_string(counted_max) + ") t");
    if (!found) return found.error().sqlstate == "42P01" ? std::nullopt : std::optional("the rows");
    const auto count = found->number<std::int64_t>("count");
    if (count == 0) return std::nullopt;
    return (count == counted_max ? "at least " : "") + std::to_string(count) + " rows";
}

void report_abandoned(const sdk::change& change, const target_name& table) {
    change.report(WEIR_EFFECT_LEFTOVER,
                  "table " + table.text() + " stays, and this sink no longer updates it",
                  "if nothing else writes or needs it, run: DROP TABLE " + table.quoted());
}

void report_left_rows(const sdk::change& change, const target_name& table,
                      const std::string& remedy) {
    change.report(WEIR_EFFECT_LEFTOVER,
                  "table " + table.text() + " keeps the rows of a topic that has left `from`",
                  remedy);
}

// For a table whose topics have left `from`, or go elsewhere.
void report_unfed(const sdk::change& change, const written_table& table,
                  const std::string& remedy) {
    if (!table.may_get_other_topic) return report_abandoned(change, table.name);
    report_left_rows(change, table.name, "if another topic now goes there, " + remedy);
}

// Empty if the sink may be reset.
std::string why_not_reset(const sdk::settings& given, const sink_state& state) {
    const bool only_updates = given.text("insert.mode") == "update";
    if (!only_updates && !given.has(sdk::starts_at_end_setting)) return {};
    for (const auto& [name, table] : state.tables) {
        if (table.is != written_table::fate::emptied) continue;
        const auto loss =
            ", so table " + table.name.text() + " would be emptied and not loaded again; set ";
        return only_updates ? "insert.mode is \"update\"" + loss + "\"upsert\" first"
                            : "start is \"end\"" + loss + "start = \"beginning\" first";
    }
    return {};
}

void report_reset(const sdk::change& change, sql_session& on, const sink_state& state) {
    using enum written_table::fate;
    for (const auto& [name, table] : state.tables) {
        const auto rows = rows_in(on, table.name);
        if (!rows) continue;
        const auto subject = *rows + " of table " + table.name.text();
        if (table.is == abandoned) {
            report_unfed(change, table, "delete those rows first");
            if (table.is_copy || table.left_topics.empty()) continue;
            change.report(WEIR_EFFECT_LEFTOVER,
                          "if " + table.left_topics.front() + " returns to `from`, table " +
                              table.name.text() + " gets its records again",
                          "empty the table before that");
        } else if (table.is == emptied) {
            change.report(WEIR_EFFECT_LOSS,
                          subject +
                              " are deleted, whoever wrote them; only those that its "
                              "topics still have return",
                          "if another program writes the table, copy its rows first");
            if (!table.other_sink.empty())
                change.report(WEIR_EFFECT_LOSS,
                              "that includes the rows of the sink " + table.other_sink +
                                  ", which is not connected to the target",
                              "if that sink still exists, resume it first");
            if (table.is_owned) continue;
            change.report(WEIR_EFFECT_LOSS,
                          "table " + table.name.text() +
                              " may have rows from before this sink began; they do not return",
                          "copy them first if you need them");
        } else {
            change.report(
                WEIR_EFFECT_LEFTOVER,
                subject + " stay, and may be stale or written twice, because " +
                    (table.is == shared ? "the sink " + table.other_sink + " also writes it"
                                        : "they may not all be this sink's"),
                "delete this sink's rows there first");
        }
    }
}

void report_edit(const sdk::change& change, const sink_options& options, const sink_state& state) {
    const auto reset = "run `weir reset " + options.name + "`";
    if (!change.before()) {
        if (state.topics.read.empty()) return;
        for (const auto& [name, table] : state.tables) {
            if (!table.is_copy || table.is != written_table::fate::shared) continue;
            change.report(WEIR_EFFECT_LEFTOVER,
                          "rows of table " + table.name.text() + " that the sink " +
                              table.other_sink + " has overwritten keep those values",
                          "afterwards " + reset);
        }
        return change.report(WEIR_EFFECT_LEFTOVER,
                             "it continues at the offsets that the target has under its name",
                             "to load the tables again instead, " + reset);
    }
    const auto before = read_sink_options(*change.before());
    const bool has_other_target = before.connection.dsn != options.connection.dsn ||
                                  before.state_schema != options.state_schema;
    if (has_other_target && state.topics.read.empty()) {
        change.report(WEIR_EFFECT_LOAD,
                      "the target has no offsets of this sink, so it starts anew");
        change.report(WEIR_EFFECT_LEFTOVER,
                      "the tables that it has written so far keep their rows");
    } else if (before.state_schema != options.state_schema) {
        change.report(WEIR_EFFECT_LEFTOVER,
                      "it continues at the offsets that " + options.state_schema +
                          " already has, so it writes again what it has read since");
    }
    for (const auto& [from, to] : state.moves) {
        change.report(WEIR_EFFECT_LOSS,
                      "table " + to.text() + " does not get the earlier rows of " + from.text(),
                      "rename the table, or afterwards " + reset);
    }
    for (const auto& [name, table] : state.tables) {
        const auto was_read = [&](const std::string& topic) {
            return std::ranges::any_of(
                before.inputs, [&](const auto& each) { return base::glob_matches(each, topic); });
        };
        if (table.is == written_table::fate::abandoned) {
            report_unfed(change, table,
                         "the sink may stop at it; afterwards delete those rows and " + reset);
        } else if (std::ranges::any_of(table.left_topics, was_read)) {
            report_left_rows(change, table.name, "to remove them, afterwards " + reset);
        }
    }
    for (const auto& each : state.notes) {
        const auto note = table_note::from_json(each.definition);
        const auto skipped = skipped_data(each, note, options);
        if (!skipped.empty() && skipped != skipped_data(each, note, before))
            change.report(WEIR_EFFECT_LEFTOVER, skipped);
    }
    const auto adds = [](const auto& all, const auto& some) {
        return std::ranges::any_of(
            all, [&](const auto& each) { return std::ranges::count(some, each) == 0; });
    };
    const bool includes_less = !options.included.empty() &&
                               (before.included.empty() || adds(before.included, options.included));
    if (!state.tables.empty() && (includes_less || adds(options.excluded, before.excluded))) {
        change.report(WEIR_EFFECT_LEFTOVER, "columns that are now left out keep their values",
                      "drop them in the target, or afterwards " + reset);
    }
}

// One statement, so that foreign keys between the tables hold at its end.
database_result<void> empty_tables(sql_session& on, const sink_options& options,
                                   const sink_state& state) {
    std::vector<std::string> deletes;
    for (const auto& [name, table] : state.tables) {
        if (table.is != written_table::fate::emptied) continue;
        const auto found = read_target_table(on, table.name);
        if (!found) return std::unexpected(found.error());
        if (!*found) continue;
        if (!options.skips_triggers && !(*found)->cascading_foreign_keys.empty())
            return obstacle((*found)->foreign_key_obstacle((*found)->cascading_foreign_keys));
        deletes.push_back("d" + std::to_string(deletes.size()) + " AS (DELETE FROM " +
                          (*found)->reference + ")");
    }
    if (deletes.empty()) return {};
    return on.execute("WITH " + base::join(deletes, ", ") + " SELECT");
}

// A reset does not update the tables that the option `table` named earlier, so their list stays.
// An emptied copy of unwrapped rows has no definition, so only its note shows that it is one. The
// same holds for the table of a stream.
std::string restore_note(const sink_options& options, const stored_table& feed,
                         const sink_state& state) {
    const auto target = options.target_of({feed.topic, feed.source.schema, feed.source.table});
    const auto former = table_note::from_json(feed.definition);
    table_note kept;
    kept.is_reset = true;
    kept.is_unwrapped = former.is_unwrapped;
    kept.has_stream_rows = former.has_stream_rows || former.has_appended_view;
    kept.left_tables = former.left_tables;
    kept.suspended = former.suspended;
    kept.parts = former.parts;
    kept.left_tables.erase(target.text());
    const bool is_emptied = state.tables.at(target.quoted()).is == written_table::fate::emptied;
    const bool tells_kind = (kept.is_unwrapped && is_emptied) || kept.has_stream_rows;
    const bool has_lists = !kept.left_tables.empty() || !kept.parts.empty();
    if (!has_lists && kept.suspended.empty() && target == feed.target && !tells_kind) return {};
    std::vector<std::string> values = {options.name,      feed.topic,         feed.source.schema,
                                       feed.source.table, feed.target.schema, feed.target.table,
                                       kept.json()};
    for (auto& each : values)
        each = connection::literal(each);
    return "; INSERT INTO " + state_table(options, "notes") + " VALUES (" +
           base::join(values, ", ") + ")";
}

// The definitions stay, because the topics may have lost theirs.
database_result<void> forget_progress(sql_session& on, const sink_options& options,
                                      const sink_state& state) {
    const auto own_rows = [&](std::string_view table) {
        return state_table(options, table) + " WHERE sink = " + connection::literal(options.name);
    };
    auto sql = "DELETE FROM " + own_rows("offsets") + "; UPDATE " + state_table(options, "sinks") +
               " SET state = 'loading' WHERE sink = " + connection::literal(options.name);
    if (state.has_notes) sql += "; DELETE FROM " + own_rows("notes") + " AND topic <> ''";
    for (const auto& each : state.notes) {
        if (!state.topics.dropped.contains(each.topic)) sql += restore_note(options, each, state);
    }
    for (const auto& topic : state.topics.dropped)
        sql += "; DELETE FROM " + own_rows("tables") + " AND topic = " + connection::literal(topic);
    return on.execute(sql);
}

}  // namespace

sdk::outcome postgres_sink::plan(const sdk::host&, const sdk::change& change) {
    const auto given = change.now() ? *change.now() : *change.before();
    auto options = read_sink_options(given);
    const auto refuse = [&](const std::string& reason) {
        if (!change.now()) return sdk::retry(reason);
        change.report(WEIR_EFFECT_REFUSAL, reason);
        return sdk::ok();
    };
    if (const auto login = sql_session::open(options.connection); !login) {
        const auto reason = "cannot connect to the target: " + explain(login.error());
        return awaits_administrator(login.error()) ? refuse(reason) : sdk::retry(reason);
    }
    const auto session = open_target(options);
    if (!session) return refuse(session.error().text);
    if (auto found = find_default_schema(**session, options); !found)
        return sdk::retry(found.error().text);
    const auto state = read_sink_state(**session, options, given.inputs());
    if (!state)
        return state.error().retriable ? sdk::retry(state.error().text)
                                       : refuse(state.error().text);
    if (change.is_reset()) {
        if (const auto why = why_not_reset(given, *state); !why.empty()) return refuse(why);
        report_reset(change, **session, *state);
    } else if (change.now()) {
        report_edit(change, options, *state);
    } else {
        for (const auto& [name, table] : state->tables)
            report_abandoned(change, table.name);
        if (!state->topics.read.empty())
            change.report(WEIR_EFFECT_LEFTOVER,
                          "its offsets stay in " + options.state_schema + ".offsets",
                          "to rename the sink instead, set `was`");
    }
    return sdk::ok();
}

sdk::outcome postgres_sink::reset(const sdk::host&, const sdk::change& change) {
    auto options = read_sink_options(*change.now());
    const auto session = open_target(options);
    if (!session) return sdk::retry(session.error().text);
    auto& on = **session;
    if (auto found = find_default_schema(on, options); !found)
        return sdk::retry(found.error().text);
    const auto state = read_sink_state(on, options, change.now()->inputs());
    if (!state) return sdk::retry(state.error().text);
    if (!state->exists) return sdk::ok();
    if (const auto why = why_not_reset(*change.now(), *state); !why.empty()) return sdk::fatal(why);
    // The offsets come first: their locks wait for a last commit of the stopped task.
    auto done = on.begin(transaction_mode::read_write);
    if (done) done = forget_progress(on, options, *state);
    if (done) done = empty_tables(on, options, *state);
    if (done) done = on.commit();
    if (done) return sdk::ok();
    const auto reason = "cannot reset the target: " + done.error().text;
    if (done.error().sqlstate == "42501")
        return sdk::fatal(reason + "; grant DELETE on it to the sink's role");
    return done.error().retriable ? sdk::retry(reason) : sdk::fatal(reason);
}

}  // namespace weir::connectors::postgres
