#include "connectors/postgres/sink/table_set.hpp"

#include <algorithm>

#include "base/text/equal.hpp"
#include "base/text/lists.hpp"
#include "connectors/postgres/sink/column_history.hpp"
#include "connectors/postgres/sink/evolution.hpp"
#include "connectors/postgres/sink/field_lists.hpp"
#include "connectors/postgres/sink/kept_rows.hpp"
#include "connectors/postgres/sink/namesakes.hpp"
#include "connectors/postgres/sink/shared_columns.hpp"
#include "connectors/postgres/sink/type_checks.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::size_t mappings_max = 64;  // of a feed

database_result<void> check_names(const table_outline& outline) {
    for (const auto& each : outline.columns) {
        if (!is_legal_name(each.name))
            return bad_record("the column name \"" + each.name +
                              "\" is not valid, because a name in Postgres has 1 to 63 bytes" +
                              (std::ranges::count(outline.key, each.name) > 0
                                   ? ""
                                   : "; add it to field.exclude.list"));
    }
    return {};
}

// Empty if the user has replaced the table since its last definition.
std::map<std::string, std::int64_t> former_numbers_of(const table_feed& feed) {
    const auto& writer = feed.table->writer;
    if (!writer || writer->table().id != feed.noted->note.target_id) return {};
    return feed.noted->note.target_numbers;
}

std::string later_key_obstacle(const table_feed& feed) {
    return "table " + feed.table->name.text() +
           " lacks a key column of the first records in topic " + feed.stored.topic +
           "; if its schema is newer than those, delete the source's topics, and reset "
           "the source and then this sink; otherwise add the column with a unique constraint";
}

}  // namespace

bool table_set::is_shared(const table_feed& feed) const {
    return std::ranges::any_of(feed.table->feeds, [&](const table_feed* each) {
        return each != &feed && each->has_events && !notes_.is_replaced(each->stored);
    });
}

bool table_set::is_parent(const target_name& name) {
    return std::ranges::any_of(all_feeds(), [&](const table_feed* each) {
        return each->outline &&
               std::ranges::any_of(each->outline->known_parents(), [&](const auto& above) {
                   return above.target(options_) == name;
               });
    });
}

database_result<std::string> table_set::shard_of(const table_feed& feed) const {
    if (!database_.has_notes() || !feed.noted->is_copy) return "";
    return find_shard(database_.session(), options_, feed.noted->stored,
                      feed.noted->note.other_writers.value_or(writer_times()));
}

database_result<void> table_set::load() {
    if (auto loaded = notes_.load([this](noted_table& each) { hidden_.follow_options(each); });
        !loaded)
        return loaded;
    auto found = read_stored_tables(database_.session(), options_, "tables");
    if (!found) return std::unexpected(found.error());
    for (auto& each : *found) {
        const auto target = options_.target_of({each.topic, each.source.schema, each.source.table});
        if (target != each.target)
            host_.warn("topic " + each.topic + " was written to table " + each.target.text() +
                       " so far; " + target.text() +
                       " will lack its earlier rows unless you run weir snapshot or weir reset");
        auto outline =
            read_outline(base::json::value::parse(each.definition).value_or(base::json::value()));
        if (!outline) return obstacle(options_.state_schema + ".tables: " + outline.error());
        if (std::exchange(each.target, target) != target)
            each.definition.clear();  // store it again
        const bool has_events = !outline->is_view;
        add_feed(std::move(each), has_events).outline = std::move(*outline);
    }
    return {};
}

database_result<void> table_set::find_note(table_feed& feed) {
    if (feed.noted != nullptr) return {};
    auto stored = feed.stored;
    if (stored.definition.empty() && feed.outline && !feed.has_events)
        stored.definition = outline_json(*feed.outline);
    const auto found = notes_.find(stored);
    if (!found) return std::unexpected(found.error());
    feed.noted = *found;
    return {};
}

database_result<void> table_set::find_notes(const std::set<std::string>& topics) {
    for (const auto& topic : topics) {
        for (auto& each : feeds_of(topic)) {
            if (auto found = find_note(each); !found) return found;
            if (!each.outline || !each.noted->is_copy || !each.noted->note.is_written) continue;
            hidden_.note_outline(*each.noted, *each.outline);
            const auto written = as_configured(*each.outline, options_, topic);
            for (const auto& column : each.outline->columns) {
                if (written.find(options_.stored_name(column.name)) == nullptr &&
                    !each.noted->note.skipped_columns.contains(column.name))
                    hidden_.hide(*each.noted, column.name, false);
            }
        }
    }
    return {};
}

std::vector<std::string> table_set::quoted_names() const {
    std::vector<std::string> out;
    out.reserve(tables_.size());
    for (const auto& each : tables_)
        out.push_back(each.first);
    return out;
}

std::vector<table_feed*> table_set::all_feeds() {
    std::vector<table_feed*> out;
    for (auto& [topic, feeds] : feeds_) {
        for (auto& each : feeds)
            out.push_back(&each);
    }
    return out;
}

std::list<table_feed>& table_set::feeds_of(std::string_view topic) {
    const auto found = feeds_.find(topic);
    return found != feeds_.end() ? found->second : feeds_[std::string(topic)];
}

table_feed& table_set::add_feed(stored_table stored, bool has_events) {
    auto& table = tables_[stored.target.quoted()];
    table.name = stored.target;
    auto& feed = feeds_of(stored.topic).emplace_back();
    feed = {.stored = std::move(stored), .table = &table, .has_events = has_events};
    table.feeds.push_back(&feed);
    return feed;
}

database_result<table_feed*> table_set::feed_for(const record_origin& origin, bool has_events) {
    table_feed* feed = nullptr;
    for (auto& each : feeds_of(origin.topic)) {
        const auto& source = each.stored.source;
        if (each.has_events == has_events && base::equal_names(source.table, origin.table) &&
            base::equal_names(source.schema, origin.schema))
            feed = &each;
    }
    const bool is_added = feed == nullptr;
    if (is_added) {
        auto target = options_.target_of(origin);
        auto refusal = options_.refusal_of(target);
        if (!refusal.empty())
            return has_events ? bad_record(std::move(refusal)) : obstacle(std::move(refusal));
        feed = &add_feed({.topic = std::string(origin.topic),
                          .source = {std::string(origin.schema), std::string(origin.table)},
                          .target = std::move(target)},
                         has_events);
    }
    if (auto found = find_note(*feed); !found) return std::unexpected(found.error());
    if (is_added && has_events) report_shared_table(*this, *feed);
    if (auto done = refresh(*feed->table); !done) return std::unexpected(done.error());
    return feed;
}

database_result<void> table_set::refresh(sink_table& table) {
    if (table.is_outdated) {
        auto done = flush(table);
        if (done) done = reload(table);
        if (!done) return done;
    }
    if (std::exchange(table.is_current, true)) return {};
    current_.push_back(&table);
    if (table.writer) {
        const auto version = read_table_version(database_.session(), table.name);
        if (!version) return std::unexpected(version.error());
        if (*version == table.writer->table().version) return {};
    }
    for (auto* each : table.feeds) {
        if (each->noted == nullptr) continue;
        if (auto checked = notes_.check(*each->noted); !checked) return checked;
    }
    return reload(table);
}

database_result<void> table_set::reload(sink_table& table) {
    for (auto* each : table.feeds)
        each->mappings.clear();
    table.writer.reset();
    table.is_outdated = false;
    auto found = read_target_table(database_.session(), table.name);
    if (!found) return std::unexpected(found.error());
    if (!*found) return {};
    const auto make_way = [this, &table](const database_error& error) {
        return on_violation_(table, error);
    };
    table.writer.emplace(
        database_.session(), std::move(**found),
        writer_options{savepoints_, options_.skips_triggers, tolerates_, make_way});
    return {};
}

void table_set::warn_once(const std::string& text) {
    if (std::ranges::count(warnings_, text) == 0) host_.warn(warnings_.emplace_back(text));
}

// The sessions of a source carry its name.
database_result<void> table_set::refuse_loop(const table_feed& feed, const weir_record& record) {
    const auto& name = feed.table->name;
    if (!feed.table->writer || name != feed.stored.source) return {};
    const std::string source(source_member(record, "name"));
    const auto found = database_.session().query_prepared(
        "SELECT FROM pg_stat_activity WHERE datname = current_database() AND datname = $1 AND "
        "application_name = 'weir ' || $2",
        {std::string(source_member(record, "db")), source});
    if (!found) return std::unexpected(found.error());
    if (found->empty()) return {};
    return obstacle(
        "the sink would write to " + name.text() + ", the table that the source " + source +
        " reads; change dsn or table, or in a chain of copies give the sources different names");
}

// Whether the target's table with the name of the partition's parent may be the copy of another
// one. parent_names rules that out, except without an order and for the definitions of earlier
// releases.
bool table_set::may_have_other_parent(const table_outline& partition) {
    if (partition.known_parents().empty()) return false;
    const auto& parent = partition.known_parents().front();
    const auto is_other = [&](const outline_parent& each) {
        return each.name == parent.name && each.id != parent.id;
    };
    return std::ranges::any_of(all_feeds(), [&](const table_feed* each) {
        if (!each->outline) return false;
        const auto& other = *each->outline;
        if (each->is_removed() && !has_other_types(other, partition)) return false;
        if (other.known_parents().empty())
            return partition.is_first_partition && other.id != partition.id &&
                   other.parent == parent.name;
        return !partition.is_ordered && other.server == partition.server &&
               std::ranges::any_of(other.known_parents(), is_other);
    });
}

// Nothing unless the outline is of a partition whose parent is partitioned in the target too.
database_result<std::optional<target_table>> table_set::parent_for(const table_outline& outline) {
    if (outline.bound.empty() || (outline.awaits_siblings && options_.follows_columns()))
        return std::nullopt;
    if (options_.alters_tables() && may_have_other_parent(outline)) return std::nullopt;
    const auto name = options_.target_of({"", outline.parent.schema, outline.parent.table});
    auto found = read_target_table(database_.session(), name);
    if (!found || !*found) return found;
    if (!(*found)->is_partitioned) return std::nullopt;
    // The source may have moved a parent without partitions, whose former root must keep its types.
    const auto parents = outline.known_parents();
    if (!options_.follows_columns() || !outline.is_first_partition || parents.empty() ||
        (*found)->root.empty())
        return found;
    const auto same =
        database_.session().query("SELECT WHERE to_regclass($1) = to_regclass($2)",
                                  {(*found)->root, parents.back().target(options_).quoted()});
    if (!same) return std::unexpected(same.error());
    return same->empty() ? std::nullopt : std::move(*found);
}

void table_set::check_field_lists() {
    if (feeds_.empty() || !std::exchange(has_new_outline_, false)) return;
    // Before the first record, nothing shows the columns.
    if (std::ranges::none_of(all_feeds(), [](auto* each) { return each->outline.has_value(); }))
        return;
    auto unused = options_.included.empty() ? options_.excluded : options_.included;
    for (const auto& [topic, feeds] : feeds_) {
        for (const auto& feed : feeds) {
            if (feed.outline) {
                for (const auto& each : excluded_keys_of(*feed.outline, options_, topic))
                    warn_once(each);
            }
            std::erase_if(unused, [&](std::string_view entry) {
                if (entry.starts_with(topic + ":")) entry.remove_prefix(topic.size() + 1);
                const auto name = options_.stored_name(entry);
                const auto is_named = [&](const outline_column& each) {
                    return options_.stored_name(each.name) == name;
                };
                return (feed.table->writer && feed.table->writer->table().index_of(name)) ||
                       (feed.outline && std::ranges::any_of(feed.outline->columns, is_named));
            });
        }
    }
    const std::string option =
        options_.included.empty() ? "field.exclude.list" : "field.include.list";
    if (!unused.empty())
        warn_once(option + ": " + base::join(unused, ", ") + " matches no column so far");
}

database_result<bool> table_set::has_no_rows(const sink_table& table) {
    const auto rows =
        database_.session().query("SELECT FROM " + table.writer->table().reference + " LIMIT 1");
    if (!rows) return std::unexpected(rows.error());
    return rows->empty();
}

// Whether no row is older than the open transaction.
database_result<bool> table_set::has_only_own_rows(const sink_table& table) {
    const auto rows = database_.session().query("SELECT FROM " + table.writer->table().reference +
                                                " WHERE age(xmin) > 0 LIMIT 1");
    if (!rows) return std::unexpected(rows.error());
    return rows->empty();
}

// A sink that loads an empty table from old records passes through each key that they had.
key_change table_set::key_change_for(const table_feed& feed, const weir_record& record,
                                     bool is_empty) const {
    if (!feed.has_events) return key_change::waits;
    if (is_empty) return key_change::keeps_rows;
    if (!is_replayed(feed, record)) return key_change::waits;
    return options_.truncates && options_.deletes ? key_change::may_delete_rows
                                                  : key_change::keeps_rows;
}

// Why the records of this outline would reveal a column that a field list should leave out.
std::string table_set::find_exposure(const table_feed& feed, const table_outline& outline) const {
    const auto& topic = feed.stored.topic;
    auto out = feed.outline ? exposure_of({*feed.outline, outline}, options_, topic) : "";
    if (!out.empty() || notes_.began_earlier()) return out;
    out = find_misplaced_item(outline, options_, topic);
    const bool is_first = !feed.noted->note.is_written && !feed.outline;
    return out.empty() ? find_misspelt_exclusion(outline, options_, topic, is_first) : out;
}

database_result<table_set::key_plan> table_set::plan_key(table_feed& feed,
                                                         const outline_change& change,
                                                         const weir_record& record) {
    auto& table = *feed.table;
    const auto& [before, now] = change;
    const bool has_other_key =
        table.writer && before.key != now.key &&
        (now.is_view || (feed.has_events && feed.noted->is_copy &&
                         table.writer->table().index_for(now.key) == nullptr));
    const auto is_empty = has_other_key ? has_no_rows(table) : false;
    if (!is_empty) return std::unexpected(is_empty.error());
    // The sink has asked the user to delete the rows with the old key.
    if (*is_empty && now.is_view) notes_.mend(*feed.noted);
    const auto keys = has_other_key ? key_change_for(feed, record, *is_empty) : key_change::waits;
    const bool is_first_load = has_other_key && now.is_view && feed.noted->began_empty;
    const auto are_rows_uncommitted = is_first_load ? has_only_own_rows(table) : false;
    if (!are_rows_uncommitted) return std::unexpected(are_rows_uncommitted.error());
    return key_plan{keys, *is_empty, *are_rows_uncommitted};
}

database_result<void> table_set::fit(table_feed& feed, const table_outline& outline,
                                     const weir_record& record) {
    auto& table = *feed.table;
    const auto now = as_configured(outline, options_, feed.stored.topic);
    if (auto valid = check_names(now); !valid) return valid;
    if (auto exposure = find_exposure(feed, outline); !exposure.empty()) return obstacle(exposure);
    const auto parent = table.writer ? std::optional<target_table>() : parent_for(outline);
    if (!parent) return std::unexpected(parent.error());
    if (auto flushed = flush(table); !flushed) return flushed;
    const auto known = outline_before(feed, now);
    const auto before = known.value_or(table_outline());
    const bool is_mysql = is_from_mysql(record);
    if (is_mysql) {
        auto checked = check_folded_names(database_.session(), *this, feed, {before, now});
        if (!checked) return checked;
    }
    if (!table.writer && !feed.stored.definition.empty())
        host_.warn("table " + table.name.text() +
                   " is gone with its rows; to get them again, run weir snapshot");
    const auto key = known ? plan_key(feed, {before, now}, record) : key_plan();
    if (!key) return std::unexpected(key.error());
    const auto shard = table.writer && known && now.is_exact ? shard_of(feed) : "";
    if (!shard) return std::unexpected(shard.error());
    const bool is_only_writer =
        !is_shared(feed) && !feed.noted->note.has_several_writers && shard->empty();
    shared_columns shards(*this, feed, {before, now},
                          {.has_other_writers = !is_only_writer, .is_mysql = is_mysql});
    if (auto checked = shards.check_changes(database_.session()); !checked) return checked;
    auto plan = evolve(database_,
                       {.name = table.name,
                        .table = table.writer ? &table.writer->table() : nullptr,
                        .before = known ? &before : nullptr,
                        .now = now,
                        .mode = options_.evolution,
                        .type_of = {},
                        .parent = *parent ? &**parent : nullptr,
                        .is_empty = key->is_empty,
                        .keys = key->change,
                        .are_rows_uncommitted = key->are_rows_uncommitted,
                        .has_events = feed.has_events,
                        .keeps_history = options_.keeps_history(),
                        .keeps_columns = is_mysql && keep_columns(*this, feed, {before, now}),
                        .has_only_source_rows = options_.truncates && options_.deletes &&
                                                !options_.keeps_history() && is_only_writer,
                        .has_other_writers = !is_only_writer,
                        .is_only_feed = options_.is_only_task && table.feeds.size() == 1,
                        .former_numbers = former_numbers_of(feed),
                        .later = feed.later,
                        .waiting_partitions = waiting_partitions(feed),
                        .force = std::bind_front(on_refusal_, std::ref(feed))},
                       host_);
    if (!plan) return std::unexpected(plan.error());
    shards.check_names(*plan);
    note_columns(feed, *plan);
    if (key->change == key_change::may_delete_rows) {
        if (auto checked = check_key_loss(feed); !checked) return checked;
    }
    if (!plan->steps.empty()) {
        table.has_deleted |= now.is_exact;  // a step may have emptied it
        if (auto loaded = reload(table); !loaded) return loaded;
    }
    if (table.writer) check_types(*this, feed, {before, now}, *plan);
    if (table.writer && is_mysql) check_existing_columns(*this, feed, {before, now});
    return {};
}

database_result<void> table_set::check_key_loss(table_feed& feed) {
    const auto is_emptied = has_no_rows(*feed.table);
    if (!is_emptied) return std::unexpected(is_emptied.error());
    if (*is_emptied) notes_.note_key_loss(*feed.noted);
    feed.table->has_deleted |= *is_emptied;
    return {};
}

std::vector<table_outline> table_set::waiting_partitions(const table_feed& feed) {
    std::vector<table_outline> out;
    if (feed.later.number_max == 0 || !feed.table->writer) return out;
    const auto& root = feed.table->writer->table().root;
    for (const auto* each : root.empty() ? std::vector<table_feed*>() : all_feeds()) {
        const bool is_sibling = each->table->writer && each->table->writer->table().root == root;
        if (is_sibling && each->has_definition && each->outline && each->outline->awaits_siblings)
            out.push_back(as_configured(*each->outline, options_, each->stored.topic));
    }
    return out;
}

void table_set::note_columns(table_feed& feed, evolution_plan& plan) {
    shared_changes_ = std::move(plan.shared_changes);
    feed.later = std::move(plan.later);
    for (const auto& each : plan.displaced_columns)
        notes_.note_displaced_column(*feed.noted, each);
}

// Nothing if the table may have been fitted to other records.
std::optional<table_outline> table_set::outline_before(const table_feed& feed,
                                                       const table_outline& now) const {
    if (is_shared(feed)) return std::nullopt;
    std::optional<table_outline> out;
    if (feed.outline) out = as_configured(*feed.outline, options_, feed.stored.topic);
    if (!feed.table->writer) return out;
    out = with_history(std::move(out), now, feed.noted->note.history, feed.table->writer->table());
    // The history has the columns from before an edit of a field list.
    const auto is_left_out = [&](const outline_column& each) {
        const auto replaces_it = [&](const auto& later) {
            return std::ranges::count(later.aliases, each.name) > 0;
        };
        return now.find(each.name) == nullptr && std::ranges::none_of(now.columns, replaces_it) &&
               !options_.writes(feed.stored.topic, each.name);
    };
    if (out && !feed.outline) std::erase_if(out->columns, is_left_out);
    return out;
}

database_result<void> table_set::fit_untyped(table_feed& feed, table_outline keys,
                                             const weir_record& record) {
    if (feed.table->writer) return {};
    if (feed.has_events)
        return obstacle("table " + feed.table->name.text() +
                        " does not exist, and the events in topic " + feed.stored.topic +
                        " have no types; CREATE TABLE it, or write the events with their schemas");
    if (!options_.fills_record_columns)
        return obstacle("table " + feed.table->name.text() +
                        " does not exist, and the records in topic " + feed.stored.topic +
                        " have no types; CREATE TABLE it, or set fill_record_columns = true");
    if (options_.inserts > insert_mode::insert)
        host_.warn("the records in topic " + feed.stored.topic + " have no types, so table " +
                   feed.table->name.text() +
                   " stores each as JSON in _value, with any TOAST placeholders; to get columns, "
                   "write schemas or set types_header in the source");
    auto done = fit(feed, with_record_columns(std::move(keys)), record);
    // If typed records follow, these columns must not count as dropped in the source.
    feed.noted->note.history = {};
    return done;
}

database_result<void> table_set::remember(table_feed& feed, table_outline outline,
                                          std::string definition) {
    for (auto& each : outline.columns)
        each.change = column_ddl::unknown;
    feed.outline = std::move(outline);
    has_new_outline_ = true;
    const bool is_stored = feed.has_events || feed.outline->is_view;
    if (!is_stored || definition == feed.stored.definition) return {};
    feed.stored.definition = std::move(definition);
    if (auto noted = notes_.redefine(*feed.noted, feed.stored); !noted) return noted;
    return database_.store_table(feed.stored, "tables");
}

database_result<void> table_set::redefine(table_feed& feed, std::string definition) {
    // After an edit of `table`, the feed waits for its own next definition.
    if (feed.stored.definition.empty()) return {};
    feed.stored.definition = std::move(definition);
    auto outline = read_outline(*base::json::value::parse(feed.stored.definition));
    if (!outline) return obstacle(outline.error());
    feed.outline = std::move(*outline);
    return database_.store_table(feed.stored, "tables");
}

// The older rows are known to lack a field only if this task has read an earlier version of the
// record without it. A record that has other fields may be of another type.
void table_set::forget_unsure_defaults(table_feed& feed, table_outline& outline) {
    const auto& table = *feed.table;
    const bool is_extension = feed.outline && table.feeds.size() == 1 &&
                              std::ranges::all_of(feed.outline->columns, [&](const auto& each) {
                                  return outline.find(each.name) != nullptr;
                              });
    for (auto& each : outline.columns) {
        const auto is_stored = [&](const std::string& name) {
            return table.writer && table.writer->table().index_of(options_.stored_name(name));
        };
        if (each.missing &&
            feed.defaults.try_emplace(each.name, *each.missing).first->second != *each.missing)
            warn_once("the existing rows of table " + table.name.text() +
                      " keep the former default of field " + each.name +
                      "; to give them the new one, run weir reset");
        const bool is_added = feed.outline && feed.outline->find(each.name) == nullptr;
        if (!each.missing || (is_extension && is_added && !is_stored(each.name))) continue;
        each.missing.reset();
        if (options_.uses_field_defaults && each.aliases.empty() && !is_stored(each.name)) continue;
        // The rows get the values of an alias instead.
        if (table.writer && options_.writes(feed.stored.topic, each.name) &&
            (is_added || !is_stored(each.name)) && std::ranges::none_of(each.aliases, is_stored))
            warn_once("the existing rows of table " + table.name.text() +
                      " do not get the default of the new field " + each.name +
                      "; update them, or run weir reset");
    }
}

// This is an option, because a column may be older than its default and have nulls in the source.
void table_set::use_field_defaults(const table_feed& feed, const connect::data::row_types& types,
                                   table_outline& outline) {
    const auto& table = *feed.table;
    if (!table.writer || types.is_exact || !options_.alters_tables()) return;
    for (const auto& each : types.initials) {
        const auto [name, text] = connect::data::split_hint(each);
        const auto column = std::ranges::find(outline.columns, name, &outline_column::name);
        if (column == outline.columns.end() || column->missing || !column->aliases.empty() ||
            !options_.writes(feed.stored.topic, name) ||
            table.writer->table().index_of(options_.stored_name(name)))
            continue;
        if (options_.uses_field_defaults) {
            column->missing = without_nuls(text);
        } else if (types.defaults.empty()) {  // forget_unsure_defaults() warns of the others
            warn_once("the existing rows of table " + table.name.text() +
                      " do not get the default of the new column " + column->name +
                      " unless their source reads them again; see use_field_defaults");
        }
    }
}

void table_set::warn_of_table(const table_feed& feed, const record_shape& shape) {
    const auto& table = feed.table->writer->table();
    const bool may_fail =
        feed.has_events && !options_.skips_triggers && !table.strict_foreign_keys.empty();
    if (may_fail) warn_once(table.foreign_key_obstacle(table.strict_foreign_keys));
    for (const auto& each :
         cautions_of(&table, feed.has_events && feed.outline ? &*feed.outline : nullptr, options_))
        warn_once(each);
    if (!feed.has_events && shape.schema != nullptr && feed.outline) {
        for (const auto& each :
             conversions_of(as_configured(*feed.outline, options_, feed.stored.topic), table))
            warn_once(each);
    }
}

database_result<row_mapping*> table_set::add_mapping(table_feed& feed, record_shape shape,
                                                     const weir_record& record) {
    if (auto done = finish_truncate(feed); !done) return std::unexpected(done.error());
    const connect::data::row_form value(record.value);
    const auto types = shape.schema == nullptr ? connect::data::row_types()
                                               : connect::data::types_of(*shape.schema);
    auto outline = outline_of(shape, record, feed.outline ? &*feed.outline : nullptr);
    for (const auto& name : types.omitted) {
        const auto* known = feed.outline ? feed.outline->find(name) : nullptr;
        if (known != nullptr && outline.find(name) == nullptr) outline.columns.push_back(*known);
    }
    forget_unsure_defaults(feed, outline);
    use_field_defaults(feed, types, outline);
    database_result<void> done;
    if (types.is_exact && feed.outline && feed.outline->is_exact) {
        // The user may have dropped the table or a column, and transforms may add members.
        auto defined = *feed.outline;
        for (const auto& each : outline.columns) {
            const bool is_stored =
                feed.table->writer && feed.table->writer->table().index_of(each.name);
            if (defined.find(each.name) == nullptr && !is_stored) defined.columns.push_back(each);
        }
        done = fit(feed, defined, record);
    } else if (!value.is_absent()) {
        done = shape.schema == nullptr ? fit_untyped(feed, outline, record)
                                       : fit(feed, outline, record);
        auto definition = outline_json(outline);
        const bool is_readable = read_outline(*base::json::value::parse(definition)).has_value();
        if (done && is_readable && (shape.schema != nullptr || !feed.outline))
            done = remember(feed, std::move(outline), std::move(definition));
    }
    if (done && feed.mappings.empty()) done = refuse_loop(feed, record);
    if (!done) return std::unexpected(done.error());
    if (feed.has_events || shape.schema != nullptr) notes_.note_types(*feed.noted);
    const auto& table = feed.table->writer->table();
    // If the table has served other records, an unusual key is the fault of this one.
    const bool is_odd_key = !feed.mappings.empty() && !feed.has_events;
    auto key = shape.key;
    for (auto& each : key) {
        each = options_.stored_name(each);
        if (table.index_of(each)) continue;
        const auto text = "table " + table.name.text() + " lacks the key column " + each +
                          "; set primary.key.fields, or run: ALTER TABLE " + table.name.quoted() +
                          " ADD COLUMN " + connection::identifier(each) + " text;";
        return is_odd_key ? bad_record(text) : obstacle(text);
    }
    if (shape.only_deletes) key.clear();
    const auto is_added = [&](const std::string& name) {
        return !feed.later.contains(&table.columns[*table.index_of(name)]);
    };
    if (feed.later.number_max != 0 && !table.has_index_for(key) &&
        std::ranges::any_of(key, is_added))
        return obstacle(later_key_obstacle(feed));
    const auto obstacles = table.obstacles({key, feed.has_events}, options_);
    if (!obstacles.empty())
        return is_odd_key ? bad_record(obstacles[0]) : obstacle(base::join(obstacles, " "));
    warn_of_table(feed, shape);
    if (feed.has_events || feed.noted->is_copy)
        shape.former_columns = feed.noted->note.history.absent;
    if (feed.mappings.size() == mappings_max) feed.mappings.pop_back();
    auto& added = feed.mappings.emplace_front(std::move(shape), table, options_, feed.stored.topic);
    added.set_limits(limits_for(feed, record, options_));
    return &added;
}

void table_set::find_later_columns(table_feed& feed, const table_outline& outline,
                                   const weir_record& record) {
    const bool is_first = !std::exchange(feed.has_definition, true) && feed.noted->may_begin_load;
    if (!is_replayed(feed, record)) {
        feed.later.number_max = 0;
        return;
    }
    if (!is_first || !feed.table->writer) return;
    feed.later = later_finder_.find(feed.table->writer->table(),
                                    as_configured(outline, options_, feed.stored.topic));
}

table_set::shared_changes table_set::define(table_feed& feed, table_outline outline,
                                            std::string definition, const weir_record& record) {
    const bool creates_table = !feed.table->writer;
    find_later_columns(feed, outline, record);
    auto done = refuse_loop(feed, record);
    if (done) done = finish_truncate(feed);
    if (done) done = fit(feed, outline, record);
    if (!options_.mirrors() && done && feed.table->writer && outline.parts) {
        for (const auto& each : *outline.parts) {
            if (each.kind != part_kind::generated ||
                !options_.writes(feed.stored.topic, each.name) ||
                feed.table->writer->table().index_of(options_.stored_name(each.name)))
                continue;
            warn_once("the generated column " + each.name + " of table " + feed.table->name.text() +
                      " is not copied; add it to the target, or set schema.evolution = \"mirror\"");
        }
    }
    // A new partition has the columns of its parent, which may not be altered yet.
    if (done && creates_table && outline.parents && !outline.parents->empty()) {
        feed.outline.reset();
        done = fit(feed, outline, record);
    }
    if (done) done = remember(feed, std::move(outline), std::move(definition));
    if (!done) return std::unexpected(done.error());
    return std::exchange(shared_changes_, {});
}

database_result<void> table_set::drop_unused_columns(table_feed& feed) {
    const later_columns later = {.unused = std::exchange(feed.later.unused, {})};
    if (later.unused.empty() || !feed.outline) return {};
    auto& table = *feed.table;
    auto done = flush_all();
    if (done) done = refresh(table);
    if (!done || !table.writer) return done;
    const auto now = as_configured(*feed.outline, options_, feed.stored.topic);
    const auto before = with_unused(now, later);
    const auto plan = evolve(database_,
                             {.name = table.name,
                              .table = &table.writer->table(),
                              .before = &before,
                              .now = now,
                              .mode = options_.evolution,
                              .type_of = {},
                              .has_events = true,
                              .keeps_history = options_.keeps_history(),
                              .force = std::bind_front(on_refusal_, std::ref(feed))},
                             host_);
    if (!plan) return std::unexpected(plan.error());
    return reload(table);
}

database_result<void> table_set::finish_truncate(table_feed& feed) {
    auto& table = *feed.table;
    if (!std::exchange(feed.awaits_truncate, false) || !table.writer) return {};
    notes_.start_anew(*feed.noted);
    table.waiting.writes.clear();
    table.has_deleted = true;
    return table.writer->delete_all();
}

database_result<void> table_set::flush(sink_table& table) {
    if (table.waiting.writes.empty()) return {};
    table.has_deleted =
        table.has_deleted || std::ranges::any_of(table.waiting.writes, [](const row_write& each) {
            return each.after.empty();
        });
    auto done = table.writer->write(table.waiting, report_);
    table.waiting.writes = std::vector<row_write>();
    if (done || done.error().sqlstate != "42501") return done;
    done.error().text += table.writer->table().grant_for(done.error().text);
    return done;
}

database_result<void> table_set::flush_all() {
    for (auto* each : current_) {
        if (auto flushed = flush(*each); !flushed) return flushed;
    }
    return {};
}

database_result<void> table_set::end_transaction() {
    savepoints_.used = 0;
    savepoints_.has_committed = savepoints_.has_committed || !current_.empty();
    for (auto* each : std::exchange(current_, {})) {
        each->is_current = false;
        const bool has_deleted = std::exchange(each->has_deleted, false);
        for (auto* feed : each->feeds) {
            if (feed->noted == nullptr) continue;
            if (auto done = notes_.update(*feed->noted, has_deleted); !done) return done;
        }
    }
    for (const auto& [sequence, largest] : std::exchange(report_.sequences, {})) {
        if (auto done = database_.advance_sequence(sequence, largest); !done) return done;
    }
    return {};
}

}  // namespace weir::connectors::postgres
