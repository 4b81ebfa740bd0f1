#include "connectors/postgres/sink/table_notes.hpp"

#include <algorithm>
#include <ranges>

#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "base/time/clock.hpp"
#include "connect/data/reload_headers.hpp"
#include "connectors/postgres/sink/table_contents.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::int64_t check_interval_ms = 2000;
// The time that the other sinks of a reload or start get to stop or to connect.
constexpr std::int64_t writers_settle_ms = 4000;
constexpr std::size_t checked_tables_max = 20;
// The pause after a scan of a table, as a multiple of its duration.
constexpr std::int64_t scan_pause_factor = 50;

auto key_of(const stored_table& table) {
    return std::tuple(table.topic, table.source.schema, table.source.table);
}

// A cut has the names of topics before the sink's routers, so the table's name counts too.
bool lists_feed(const std::vector<std::string>& topics, const stored_table& feed) {
    const auto suffix = "." + feed.source.schema + "." + feed.source.table;
    return std::ranges::any_of(
        topics, [&](const auto& each) { return each == feed.topic || each.ends_with(suffix); });
}

// The usual router takes the prefix off.
std::ptrdiff_t count_topics_of(const stored_table& feed, const std::set<std::string>& topics) {
    return std::ranges::count_if(topics, [&](const std::string& each) {
        return each == feed.topic || each.ends_with("." + feed.topic);
    });
}

// The load of an empty table looks like a load whose condition matches no row.
std::string snapshot_advice(const stored_table& feed, const sink_options& options) {
    // The sink cannot tell the unwrapped rows of a load from changes.
    if (feed.source.table.empty())
        return "; delete the topic, run `weir snapshot` for its table, and then `weir reset " +
               options.name + "`";
    // Debezium's events of MySQL have no schema, and the feed does not store their database.
    const auto name = (feed.source.schema.empty() ? "DATABASE" : "") + feed.source.text();
    return "; run `weir snapshot` for " + name +
           " of its source, or if that table is empty, reset the source";
}

}  // namespace

database_result<sink_topics> read_sink_topics(sql_session& on, const sink_options& options,
                                              const std::vector<std::string>& inputs) {
    const auto rows = on.query(
        "SELECT topic FROM " + state_table(options, "offsets") + " WHERE sink = $1 GROUP BY topic",
        {options.name});
    if (!rows) return std::unexpected(rows.error());
    sink_topics out;
    for (const auto& row : *rows) {
        const auto topic = row.string("topic");
        const auto matches = [&](const auto& input) { return base::glob_matches(input, topic); };
        out.read.insert(topic);
        if (!inputs.empty() && std::ranges::none_of(inputs, matches)) out.dropped.insert(topic);
    }
    return out;
}

database_result<void> table_notes::load(const std::function<void(noted_table&)>& on_loaded) {
    const auto began_earlier = database_.began_earlier();
    if (!began_earlier) return std::unexpected(began_earlier.error());
    began_earlier_ = *began_earlier;
    if (!database_.has_notes()) {
        host_.warn("the role cannot create or write " + options_.state_schema +
                   ".notes, so a table that is emptied while the sink is stopped goes unnoticed, "
                   "and so may a wrong item of a field list; grant CREATE on that schema, or "
                   "SELECT, INSERT and UPDATE on that table");
        return {};
    }
    loaded_at_ms_ = base::steady_ms();
    auto found = read_stored_tables(database_.session(), options_, "notes");
    if (!found) return std::unexpected(found.error());
    const auto topics = read_sink_topics(database_.session(), options_, options_.inputs);
    if (!topics) return std::unexpected(topics.error());
    for (auto& each : *found) {
        const bool has_left = topics->dropped.contains(each.topic);
        auto note = table_note::from_json(each.definition);
        const auto name = key_of(each);
        if (!note.flaw.empty()) flawed_.insert(name);
        if (has_left && !std::exchange(note.was_left, true)) changed_.insert(name);
        // Behind a router, and for unwrapped rows, find() runs only at a topic's first record, so
        // check the copy without it. Do not if `from` has lost a topic, which may be this one.
        const auto target = options_.target_of({each.topic, each.source.schema, each.source.table});
        const bool is_routed = !topics->read.contains(each.topic) && !each.source.table.empty();
        const bool is_checked = topics->dropped.empty() && (is_routed || note.is_unwrapped) &&
                                target == each.target && is_copy(each, note, options_);
        tables_[name] = {.stored = std::move(each),
                         .note = std::move(note),
                         .is_copy = is_checked,
                         .has_left = has_left};
    }
    topics_ = *topics;
    std::ranges::for_each(std::views::values(tables_), on_loaded);
    show();
    return {};
}

void table_notes::begin_topic(const std::string& topic, std::int64_t first_offset) {
    has_begun_topic_ = true;
    (first_offset > 0 ? late_topics_ : begun_topics_).insert(topic);
    for (auto& [name, each] : tables_) {
        // The topic may have no record left, so find() may never run.
        if (each.note.is_reset && each.is_copy && each.note.is_unwrapped &&
            begins_late(each.stored, each.note))
            note_late_begin(each);
        if (each.stored.topic != topic) continue;
        each.note.writer.clear();
        if (first_offset > 0) continue;
        each.note.has_rows = false;
        changed_.insert(name);
        mend(each);
    }
}

database_result<noted_table*> table_notes::find(const stored_table& feed) {
    const auto name = key_of(feed);
    const auto [place, is_added] = tables_.try_emplace(name);
    auto& table = place->second;
    table.is_copy = is_copy(feed, table.note, options_);
    const bool is_late = begins_late(feed, table.note);
    const bool lacks_note = is_added || table.note.is_reset;
    table.may_begin_load = table.note.awaits_load || begun_topics_.contains(feed.topic) ||
                           (lacks_note && (has_begun_topic_ || feed.definition.empty()));
    if (table.note.was_left && !table.has_left) {
        if (auto done = note_return(table); !done) return std::unexpected(done.error());
    }
    if (!lacks_note && has_new_topic(table)) {
        note_change(table);
        if (auto done = watch_former_rows(table); !done) return std::unexpected(done.error());
    }
    if (!lacks_note && table.stored.target == feed.target && !is_late) return &table;
    const auto filled = has_rows(database_.session(), feed.target);
    if (!filled) return std::unexpected(filled.error());
    if (!is_added && table.is_copy && table.stored.target != feed.target) {
        if (auto done = move_to(table, feed.target, *filled); !done)
            return std::unexpected(done.error());
    }
    const bool had_rows = std::exchange(table.note.has_rows, *filled);
    if (lacks_note || table.stored.target != feed.target) table.note.is_owned = !*filled;
    table.note.is_reset = false;
    table.stored = {.topic = feed.topic, .source = feed.source, .target = feed.target};
    changed_.insert(name);
    if (database_.has_notes()) {
        auto writers = read_other_writers(database_.session(), options_, table.stored);
        if (!writers) return std::unexpected(writers.error());
        table.note.other_writers = std::move(*writers);
        const auto twin = find_twin(database_.session(), options_, table.stored);
        if (!twin) return std::unexpected(twin.error());
        table.note.twin_us = twin->committed_us;
    }
    // The task may restart between the table's definition and its first row.
    table.note.awaits_load = table.may_begin_load && *filled && table.is_copy;
    table.began_empty = !*filled;
    table.began_filled = *filled && lacks_note && !table.is_copy;
    if (*filled && table.is_copy && lacks_note) {
        if (auto done = watch_former_rows(table); !done) return std::unexpected(done.error());
    }
    if (*filled || !table.is_copy) return &table;
    if (is_late) {
        note_late_begin(table);
    } else if (had_rows) {
        note_emptied(table);
    }
    return &table;
}

database_result<void> table_notes::redefine(noted_table& table, const stored_table& feed) {
    table.is_copy = is_copy(feed, table.note, options_);
    if (!table.is_copy || !std::exchange(table.began_filled, false)) return {};
    note_change(table);
    return watch_former_rows(table);
}

database_result<void> table_notes::note_unwrapped(noted_table& table) {
    set(table, &table_note::is_unwrapped);
    if (table.is_copy) return {};
    auto done = redefine(table, table.stored);
    if (table.is_copy && table.began_empty && begins_late(table.stored, table.note))
        note_late_begin(table);
    return done;
}

// A user's keyless table may be a log of changes, so only tables that the sink has made count.
void table_notes::note_appended_view(noted_table& table) {
    if (std::exchange(table.has_looked_for_stream, true)) return;
    const auto is_stream = [&](const auto& each) {
        return each.second.note.has_stream_rows && each.second.stored.target == table.stored.target;
    };
    if (std::ranges::any_of(tables_, is_stream)) set(table, &table_note::has_appended_view);
}

bool table_notes::begins_late(const stored_table& feed, const table_note& note) const {
    if (!note.is_unwrapped) return late_topics_.contains(feed.topic) && !feed.source.table.empty();
    return count_topics_of(feed, late_topics_) > 0;
}

// Behind a router, the feed keeps its name if a new topic replaces all of its former ones.
bool table_notes::has_new_topic(const noted_table& table) const {
    const auto left = count_topics_of(table.stored, topics_.dropped);
    return table.is_copy && table.note.is_unwrapped && table.note.has_rows && !table.has_left &&
           left > 0 && left == count_topics_of(table.stored, topics_.read) &&
           count_topics_of(table.stored, begun_topics_) > 0;
}

void table_notes::note_late_begin(noted_table& table) {
    const auto& feed = table.stored;
    set_flaw(table, "table " + feed.target.text() +
                        " lacks the rows that retention has removed from topic " + feed.topic +
                        snapshot_advice(feed, options_));
}

// After an edit of the option `table`. If the former table is gone, the user has renamed it.
database_result<void> table_notes::move_to(noted_table& table, const target_name& target,
                                           bool is_filled) {
    auto& note = table.note;
    const auto stays = read_table_version(database_.session(), table.stored.target);
    if (!stays) return std::unexpected(stays.error());
    if (stays->empty() && !note.left_tables.contains(target.text())) return {};
    if (!stays->empty())
        note.left_tables[table.stored.target.text()] =
            note.has_missed_changes || !note.flaw.empty() || !note.difference.empty() ||
            note.had_other_rows;
    const auto known = note.left_tables.extract(target.text());
    note.has_missed_changes = known && known.mapped();
    if (known) mend(table);
    if (known) note.difference.clear();
    if (known) note.had_other_rows = false;
    // An empty table gets another problem.
    if (known || note.is_reset || !is_filled) return {};
    return compare_tables(table, target);
}

database_result<void> table_notes::compare_tables(noted_table& table, const target_name& target) {
    const auto& former = table.stored.target;
    const bool is_compared = std::ranges::any_of(tables_, [&](const auto& each) {
        return each.second.stored.target == target &&
               each.second.note.left_tables.contains(former.text());
    });
    if (is_compared) return {};
    const auto is_clone = have_same_rows(database_.session(), {former, target});
    if (!is_clone) return std::unexpected(is_clone.error());
    table.note.had_other_rows |= !*is_clone;
    return {};
}

void table_notes::outdate_left_tables(noted_table& table) {
    for (auto& [name, is_outdated] : table.note.left_tables) {
        if (!std::exchange(is_outdated, true)) note_change(table);
    }
}

// A load of the new topic writes each row again that its source still has.
database_result<void> table_notes::watch_former_rows(noted_table& table) {
    const bool has_predecessor =
        has_new_topic(table) || std::ranges::any_of(tables_, [&](const auto& each) {
            const auto& other = each.second;
            return other.has_left && other.note.has_rows &&
                   other.stored.target == table.stored.target;
        });
    // Another sink may have left rows too. check_writers() ends the watch if one is running.
    const auto& writers = table.note.other_writers;
    const bool follows_sink = !has_predecessor && has_begun_topic_ && writers && !writers->empty();
    if (!has_predecessor && !follows_sink) return {};
    table.note.former_sink = follows_sink ? writers->begin()->first : "";
    if (first_xid_ == 0) {
        const auto xid = current_xid();
        if (!xid) return std::unexpected(xid.error());
        first_xid_ = *xid;
    }
    table.note.former_before_xid = first_xid_;
    return {};
}

// The topic is in `from` again. Another one may have overwritten its rows meanwhile.
database_result<void> table_notes::note_return(noted_table& table) {
    table.note.was_left = false;
    note_change(table);
    const bool is_overwritten = std::ranges::any_of(tables_, [&](const auto& each) {
        const auto& other = each.second;
        return other.has_left && other.note.is_written &&
               other.stored.target == table.stored.target;
    });
    if (!table.is_copy || !is_overwritten) return {};
    const auto filled = has_rows(database_.session(), table.stored.target);
    if (!filled) return std::unexpected(filled.error());
    if (*filled) return watch_former_rows(table);
    note_emptied(table);
    return {};
}

// Best effort, because the role may lack the right to read the notes of other sinks.
void table_notes::check_writers(noted_table& table) {
    if (!database_.has_notes() || table.has_left) return;
    if (base::steady_ms() < loaded_at_ms_ + writers_settle_ms) return;
    const bool is_first = !std::exchange(table.has_checked_writers, true);
    const auto& known = table.note.other_writers;
    auto now = known.value_or(writer_times());
    const auto intruder = find_intruder(database_.session(), options_, table.stored, now);
    if (table.note.is_of_mysql && options_.has_default_table && !now.empty()) {
        const auto shard = find_shard(database_.session(), options_, table.stored, now);
        if (shard && !shard->empty())
            note_difference(table, shared_table_text(table.stored, "the sink " + *shard));
    }
    if (!intruder || now == known) return;
    if (is_first && known && !intruder->empty()) {
        set_flaw(table, "the sink " + *intruder + " has written table " +
                            table.stored.target.text() +
                            " while this one was not running, so rows may have its values; run "
                            "`weir reset " +
                            options_.name + "`");
    }
    const bool has_shard = std::ranges::count(std::views::values(now), runs_beside) > 0;
    if (has_shard && !table.note.former_sink.empty()) forget_former_rows(table);
    table.note.other_writers = std::move(now);
    note_change(table);
}

// Without deletes, a table may collect the rows of several clusters whose topics have one name.
void table_notes::check_twin(noted_table& table) {
    if (!database_.has_notes() || table.has_left || !options_.deletes) return;
    const auto twin = find_twin(database_.session(), options_, table.stored);
    if (!twin || twin->committed_us <= table.note.twin_us) return;
    note_difference(table, "the sink " + twin->name + " also writes table " +
                               table.stored.target.text() + " from topic " + table.stored.topic +
                               ", so rows without a key may be there twice; remove that sink, ");
}

database_result<std::uint32_t> table_notes::current_xid() {
    const auto found = database_.session().query_row("SELECT txid_current() % 4294967296 AS xid");
    if (!found) return std::unexpected(found.error());
    return found->number<std::uint32_t>("xid");
}

database_result<void> table_notes::note_loaded_row(noted_table& table, std::int64_t record_ms) {
    auto& note = table.note;
    if (note.flawed_ms != 0 && record_ms >= note.flawed_ms && !note.flaw.empty())
        set(table, &table_note::is_reloading);
    if (!note.has_former_rows || note.former_before_xid != 0) return {};
    // The scan after this load finds the rows that it has not written.
    const auto xid = current_xid();
    if (!xid) return std::unexpected(xid.error());
    note.former_before_xid = *xid;
    note_change(table);
    return {};
}

void table_notes::note_keyless_row(noted_table& table, keyless_row row, std::int64_t record_ms) {
    auto& note = table.note;
    const bool is_later = row.marker == "incremental" ? record_ms >= note.oldest_row_ms
                                                      : record_ms > note.oldest_row_ms;
    // An earlier release has noted no rows.
    row.follows_rows =
        note.is_written ? is_later : began_earlier_ && note.has_rows && !table.may_begin_load;
    const auto before = note.keyless.origin_of(row.writer);
    const bool repeats = note.keyless.add(row);
    if (note.keyless.origin_of(row.writer) != before) note_change(table);
    if (repeats && table.is_copy) set(table, &table_note::has_repeated_rows);
}

void table_notes::find_former_rows(noted_table& table) {
    auto& note = table.note;
    const auto began_ms = base::steady_ms();
    if (note.former_before_xid == 0 || table.has_left || began_ms < table.scan_at_ms) return;
    if (!note.former_sink.empty() && !table.has_checked_writers) return;
    // Behind a router, nothing in an unwrapped row names its topic in the cut.
    const bool may_be_loading =
        note.is_unwrapped ? !loads_.loading.empty() : lists_feed(loads_.loading, table.stored);
    if (!knows_loads_ || may_be_loading) return;
    const auto rows = database_.session().query(
        "SET LOCAL lock_timeout = '10ms'; SELECT FROM " + table.stored.target.quoted() +
        " WHERE age(xmin) NOT BETWEEN 0 AND age('" + std::to_string(note.former_before_xid) +
        "'::xid) LIMIT 1");
    if (!rows && rows.error().sqlstate == "55P03") return;  // lock_not_available
    table.scan_at_ms = began_ms + scan_pause_factor * (base::steady_ms() - began_ms);
    // A table that cannot be scanned, such as a view, may have such rows.
    if (!rows) return set(table, &table_note::has_former_rows);
    if (rows->empty()) return forget_former_rows(table);
    // An UPDATE or a rewrite of the table would hide such a row from a later scan.
    note.has_former_rows = true;
    note.former_before_xid = 0;
    note_change(table);
}

void table_notes::forget_former_rows(noted_table& table) {
    table.note.has_former_rows = false;
    table.note.former_before_xid = 0;
    table.note.former_sink.clear();
    table.note.was_filled = false;
    note_change(table);
    for (auto& [name, other] : tables_) {
        if (!other.has_left || other.stored.target != table.stored.target) continue;
        other.note.has_rows = other.note.is_written = false;
        note_change(other);
    }
}

bool table_notes::is_replaced(const stored_table& feed) const {
    const auto found = tables_.find(key_of(feed));
    if (found == tables_.end()) return false;
    const auto& table = found->second;
    return table.has_left && !table.note.has_rows && !table.note.is_written;
}

void table_notes::note_written(noted_table& table, std::int64_t record_ms) {
    auto& note = table.note;
    table.may_begin_load = false;
    if (std::exchange(note.awaits_load, false)) note_change(table);
    outdate_left_tables(table);
    if (std::exchange(note.follows_truncate, false)) note_change(table);
    if (note.is_written && record_ms >= note.oldest_row_ms) return;
    note.is_written = true;
    note.oldest_row_ms = record_ms;
    note_change(table);
}

void table_notes::check_writer(noted_table& table, const std::string& writer,
                               const std::string& origin) {
    const auto& note = table.note;
    const bool may_replace = note.follows_truncate || note.writer.empty();
    // The names change with topic.prefix and the database's name, the origin with the slot.
    const bool is_same = note.writer == writer || (!origin.empty() && note.origin == origin);
    if (!may_replace && !is_same) set(table, &table_note::has_several_writers);
}

void table_notes::note_writer(noted_table& table, std::string writer, std::string origin,
                              column_numbers numbers) {
    check_writer(table, writer, origin);
    auto& note = table.note;
    if (!note.has_several_writers) note.source_numbers.clear();
    if (!numbers.empty()) note.source_numbers[writer] = std::move(numbers);
    note.follows_truncate = false;
    note.origin = std::move(origin);
    note.writer = std::move(writer);
    note_change(table);
}

// Later rows may come first, from other topics that a router merges with this one.
void table_notes::note_dropped_truncate(std::string_view topic, std::int64_t truncate_ms) {
    const auto mark = [&](noted_table& table) {
        if (table.note.is_written && table.note.oldest_row_ms < truncate_ms)
            set(table, &table_note::has_skipped_reload);
    };
    if (topic != connect::data::any_topic) {
        const auto found = tables_.find({std::string(topic), "", ""});
        if (found != tables_.end()) mark(found->second);
        return;
    }
    for (auto& [name, table] : tables_) {
        if (table.stored.source.table.empty()) mark(table);
    }
}

void table_notes::note_key_loss(noted_table& table) {
    const auto& feed = table.stored;
    set_flaw(table, "table " + feed.target.text() + " lacks the rows that topic " + feed.topic +
                        " has only with a former key" + snapshot_advice(feed, options_));
}

void table_notes::note_column_loss(noted_table& table, const std::string& column) {
    const auto& feed = table.stored;
    set_flaw(table, "table " + feed.target.text() + " lacks the values of column " + column +
                        ", which the sink dropped or renamed in a related table" +
                        snapshot_advice(feed, options_));
}

void table_notes::note_displaced_column(noted_table& table, const std::string& column) {
    const auto& feed = table.stored;
    set_flaw(table,
             "column " + column + " of table " + feed.target.text() +
                 " was renamed in the target before the sink got there, so it may lack values" +
                 snapshot_advice(feed, options_));
}

void table_notes::note_change(const noted_table& table) {
    changed_.insert(key_of(table.stored));
}

// By default, an event goes to the table that it names, and a row to one named after its topic.
void table_notes::note_types(noted_table& table) {
    if (std::exchange(table.note.has_types, true)) return;
    note_change(table);
    const auto& feed = table.stored;
    for (auto at = tables_.lower_bound({feed.topic, "", ""});
         at != tables_.end() && at->second.stored.topic == feed.topic; ++at) {
        const auto& other = at->second.stored;
        const bool has_other_form = other.source.table.empty() != feed.source.table.empty();
        if (!has_other_form || !at->second.note.has_types || other.target == feed.target) continue;
        note_difference(table,
                        "topic " + feed.topic +
                            " has both change events and plain rows, so its rows are divided "
                            "between the tables " +
                            other.target.text() + " and " + feed.target.text() +
                            "; undo the edit of this sink, or else delete the topic and reset its "
                            "writer; ");
    }
}

void table_notes::note_difference(noted_table& table, const std::string& text) {
    if (table.note.difference.contains(text)) return;
    table.note.difference += text;
    note_change(table);
}

void table_notes::forget_difference(noted_table& table, const std::string& text) {
    const auto at = table.note.difference.find(text);
    if (at == std::string::npos) return;
    table.note.difference.erase(at, text.size());
    note_change(table);
}

void table_notes::note_redefined(noted_table& table, const table_outline& outline,
                                 std::string_view names, std::int64_t record_ms) {
    auto& note = table.note;
    if (names == connect::data::all_rows) {
        if (!note.flaw.empty() && note.flawed_ms != 0 && record_ms >= note.flawed_ms)
            set(table, &table_note::is_reloading);
        return;
    }
    if (!table.is_copy || !note.is_written || !note.flaw.empty()) return;
    for (const auto name : base::split(names, '\n')) {
        if (outline.find(name) == nullptr || !options_.writes(table.stored.topic, name)) continue;
        set_flaw(table, "the older rows of table " + table.stored.target.text() +
                            " lack the values of column " + std::string(name) +
                            ", which the source has added or renamed, because a transform has "
                            "dropped that definition; run `weir snapshot` for the source's table");
        // The back-fill may be in the topic already.
        note.flawed_ms = record_ms;
        table.has_new_flaw = false;
        return;
    }
}

bool table_notes::shares_column(const noted_table& table, const std::string& name) const {
    return std::ranges::any_of(std::views::values(tables_), [&](const noted_table& other) {
        return &other != &table && !other.has_left && other.stored.target == table.stored.target &&
               other.note.written.has(name);
    });
}

hiding_facts table_notes::facts_of(const noted_table& table) const {
    // A step does not reach the columns of a change event.
    const bool has_events = !table.stored.source.table.empty();
    return {.step =
                [this, has_events](auto topic, auto column) {
                    return has_events ? WEIR_FIELD_CLEAR : host_.hiding_of(topic, column);
                },
            .may_exclude = [this](auto topic,
                                  auto column) { return host_.may_exclude(topic, column); }};
}

table_notes::hidden_place table_notes::forget_hidden(noted_table& table,
                                                     hidden_place column) const {
    for (const auto& each : table.note.written.all()) {
        if (options_.stored_name(each) == column->first)
            table.note.written.note_empty(each, facts_of(table));
    }
    table.row_schemas.clear();
    return table.note.hidden_columns.erase(column);
}

void table_notes::find_clear_values(noted_table& table) {
    auto& columns = table.note.hidden_columns;
    const auto began_ms = base::steady_ms();
    if (columns.empty() || table.has_left || began_ms < table.scan_at_ms) return;
    for (auto each = columns.begin(); each != columns.end();) {
        // Postgres would cut such a name, and find another column.
        if (!is_legal_name(each->first)) {
            note_change(table);
            each = forget_hidden(table, each);
            continue;
        }
        // The subquery keeps a name such as xmin from matching a system column.
        const auto rows = database_.session().query(
            "SET LOCAL lock_timeout = '10ms'; SELECT FROM (TABLE " + table.stored.target.quoted() +
            ") t WHERE num_nonnulls(" + connection::identifier(each->first) + ") > 0 LIMIT 1");
        const auto state = rows ? "" : rows.error().sqlstate;
        const bool is_gone = rows ? rows->empty() : state == "42703" || state == "42P01";
        if (is_gone || (state != "55P03" && !std::exchange(each->second.has_values, true)))
            note_change(table);
        each = is_gone ? forget_hidden(table, each) : std::next(each);
    }
    table.scan_at_ms = began_ms + scan_pause_factor * (base::steady_ms() - began_ms);
}

database_result<void> table_notes::note_filled(noted_table& table) {
    if (table.note.former_before_xid != 0) return {};
    const auto xid = current_xid();
    if (!xid) return std::unexpected(xid.error());
    table.note.former_before_xid = *xid;
    table.note.was_filled = true;
    note_change(table);
    return {};
}

std::vector<std::string> table_notes::filled_topics() const {
    std::vector<std::string> out;
    for (const auto& [name, each] : tables_) {
        if (each.note.was_filled && !each.has_left && options_.deletes)
            out.push_back(each.stored.topic);
    }
    return out;
}

void table_notes::forget(noted_table& table) {
    table.note = {.is_owned = true};
    changed_.erase(key_of(table.stored));
    flawed_.erase(key_of(table.stored));
    show();
}

void table_notes::set_obstacle(const std::string& text) {
    if (std::exchange(obstacle_, text) != text) show();
}

void table_notes::start_anew(noted_table& table) {
    auto& note = table.note;
    note.is_written = note.has_skipped_delete = note.has_skipped_reload = false;
    note.has_former_rows = note.has_missed_changes = note.had_other_rows = false;
    note.has_skipped_truncate = note.was_filled = note.has_rows = note.has_repeated_rows = false;
    note.has_nul = note.has_nul_key = note.has_fffd_key = note.has_keyless_rows = false;
    note.keyless = {};
    note.database.clear();
    note.former_before_xid = 0;
    outdate_left_tables(table);
    for (auto each = note.hidden_columns.begin(); each != note.hidden_columns.end();)
        each = each->second.remedy == clear_value_remedy::reset ? forget_hidden(table, each)
                                                                : std::next(each);
    std::erase_if(note.skipped_columns,
                  [&](const auto& each) { return options_.writes(table.stored.topic, each); });
    note_change(table);
}

void table_notes::note_emptied(noted_table& table) {
    table.note.has_rows = false;
    if (table.note.superseded_ms != 0) return note_change(table);
    set_flaw(table, "table " + table.stored.target.text() +
                        " was emptied or replaced, so it lacks the earlier rows of topic " +
                        table.stored.topic + "; run `weir reset " + options_.name + "`");
}

void table_notes::set_flaw(noted_table& table, std::string flaw) {
    const bool is_loading = std::ranges::count(loads_.loading, table.stored.topic) > 0;
    table.note.flaw = std::move(flaw);
    table.note.is_reloading = false;
    table.has_new_flaw = true;
    table.note.flawed_ms = is_loading ? 0 : base::wall_ms();
    changed_.insert(key_of(table.stored));
    flawed_.insert(key_of(table.stored));
}

void table_notes::mend(noted_table& table) {
    if (table.note.flaw.empty()) return;
    table.note.flaw.clear();
    table.note.is_reloading = false;
    changed_.insert(key_of(table.stored));
    flawed_.erase(key_of(table.stored));
}

// With several tasks, another one may have deleted the last row.
bool table_notes::must_have_rows(const noted_table& table) const {
    return table.is_copy && table.note.has_rows && table.note.removed.empty() &&
           (options_.is_only_task || !table.note.is_unwrapped);
}

database_result<void> table_notes::check(noted_table& table) {
    if (!must_have_rows(table)) return {};
    const auto filled = has_rows(database_.session(), table.stored.target);
    if (!filled) return std::unexpected(filled.error());
    if (!*filled) note_emptied(table);
    return {};
}

database_result<void> table_notes::check_some() {
    if (base::steady_ms() < check_at_ms_) return {};
    check_at_ms_ = base::steady_ms() + check_interval_ms;
    auto next = tables_.upper_bound(checked_);
    for (auto left = std::min(checked_tables_max, tables_.size()); left > 0; --left, ++next) {
        if (next == tables_.end()) next = tables_.begin();
        checked_ = next->first;
        auto& table = next->second;
        find_former_rows(table);
        find_clear_values(table);
        if (!must_have_rows(table)) continue;
        check_writers(table);
        check_twin(table);
        // A locked table must not hold up the others. It is checked the next time.
        const auto filled =
            has_rows(database_.session(), table.stored.target, "SET LOCAL lock_timeout = '10ms'; ");
        if (!filled.value_or(true)) note_emptied(table);
        table.has_new_flaw = false;  // set_flaw() knew the loads of the last cut
    }
    if (changed_.empty()) return {};
    // A restore, or the last commit of an earlier task, is no flaw.
    if (auto same = database_.verify_offsets(); !same) return same;
    return store_changed();
}

database_result<void> table_notes::update(noted_table& table, bool has_deleted) {
    if (!table.is_copy || (table.note.has_rows && !has_deleted)) return {};
    const auto filled = has_rows(database_.session(), table.stored.target);
    if (!filled) return std::unexpected(filled.error());
    if (std::exchange(table.note.has_rows, *filled) != *filled)
        changed_.insert(key_of(table.stored));
    if (*filled) return {};
    // Another topic of this table may have had no record since the start.
    for (auto& [name, other] : tables_) {
        if (other.note.is_unwrapped && other.stored.target == table.stored.target &&
            std::exchange(other.note.has_rows, false))
            changed_.insert(name);
    }
    return {};
}

database_result<void> table_notes::store(const topic_loads& loads) {
    for (const auto& name : std::set(flawed_)) {
        auto& table = tables_[name];
        const auto& topic = table.stored.topic;
        const bool is_loading = std::ranges::count(loads.loading, topic) > 0;
        if (std::exchange(table.has_new_flaw, false) && is_loading) {
            table.note.flawed_ms = 0;
            changed_.insert(name);
        } else if (table.note.flawed_ms == 0 && !is_loading) {
            table.note.flawed_ms = base::wall_ms();
            changed_.insert(name);
        }
        if (!table.note.is_reloading || lists_feed(loads.loading, table.stored)) continue;
        table.note.is_reloading = false;
        changed_.insert(name);
        if (!lists_feed(loads.unfinished, table.stored)) mend(table);
    }
    loads_ = loads;
    knows_loads_ = true;
    return store_changed();
}

database_result<void> table_notes::store_changed() {
    if (changed_.empty()) return {};
    for (const auto& name : std::exchange(changed_, {})) {
        if (!database_.has_notes()) break;
        auto& table = tables_[name];
        table.stored.definition = table.note.json();
        if (auto stored = database_.store_table(table.stored, "notes"); !stored) return stored;
    }
    show();
    return {};
}

void table_notes::show() {
    std::vector<std::string> problems;
    if (!obstacle_.empty()) problems.push_back(obstacle_);
    for (const auto& [name, each] : tables_) {
        auto text = each.note.flaw.empty() ? skipped_data(each.stored, each.note, options_)
                                           : each.note.flaw;
        if (!text.empty() && !each.has_left) problems.push_back(std::move(text));
    }
    const auto logged = std::exchange(unshown_problems_, {});
    for (const auto& each : problems | std::views::drop(1)) {
        if (unshown_problems_.insert(each).second && !logged.contains(each)) host_.warn(each);
    }
    if (problems.size() > 1)
        problems.front() +=
            " (and " + std::to_string(problems.size() - 1) + " more tables, which the log lists)";
    host_.set_problem(problems.empty() ? "" : problems.front());
}

}  // namespace weir::connectors::postgres
