#include "connectors/postgres/sink/record_router.hpp"

#include <algorithm>

#include "base/text/lists.hpp"
#include "connect/data/reload_headers.hpp"
#include "connectors/postgres/sink/namesakes.hpp"
#include "connectors/postgres/sink/type_checks.hpp"

namespace weir::connectors::postgres {
namespace {

namespace data = connect::data;
using data::row_form;

// Without cuts, the create of a key change may have come first, in another partition. Without
// `exact`, no definition follows a truncate.
constexpr auto hold_max = std::chrono::seconds(10);

// The host puts the header on an empty record if the sink's transforms drop the truncate. A
// transform that copies it to another topic has dealt with the truncate itself.
std::string_view reloaded_topic(const weir_record& record) {
    for (const auto& each : std::span(record.headers, record.header_count)) {
        if (data::view(each.key) != data::first_row_header) continue;
        if (each.value.kind != WEIR_STRING && each.value.kind != WEIR_BYTES) continue;
        const auto topic = data::text(each.value);
        if (topic == data::any_topic || topic == data::view(record.topic)) return topic;
    }
    return {};
}

bool lacks_value(sink_row row, const std::vector<std::size_t>& columns) {
    return std::ranges::any_of(columns,
                               [&](std::size_t each) { return row[each].is != cell_state::text; });
}

bool is_view_with_null_key(const weir_record& record) {
    const row_form value(record.value);
    const row_form key(record.key);
    return value.is_of_view() && !value.is_absent() && !key.is_absent() &&
           std::ranges::any_of(data::items(key.row()),
                               [](const weir_value& each) { return data::is_null(each); });
}

// With REPLICA IDENTITY USING INDEX, a delete has only that index's columns.
std::vector<std::size_t> unique_columns_in(sink_row row, const target_table& table) {
    for (const auto& index : table.unique_indexes) {
        std::vector<std::size_t> columns(index.columns.size());
        std::ranges::transform(index.columns, columns.begin(),
                               [&](const std::string& name) { return *table.index_of(name); });
        if (!index.is_deferrable && !lacks_value(row, columns)) return columns;
    }
    return {};
}

keyless_row keyless_row_of(const weir_record& event) {
    return {.writer = std::string(source_member(event, "name")) + "/" +
                      std::string(source_member(event, "db")),
            .marker = row_form(event.value).op() == 'r' ? source_member(event, "snapshot") : "",
            .begins_load = has_header(event, data::keyless_load_header)};
}

std::unexpected<database_error> lacks_old_row() {
    return bad_record(
        "the event has neither a key nor the old row; set REPLICA IDENTITY FULL in the source");
}

}  // namespace

database_result<void> record_router::add(const weir_record& record, std::size_t index) {
    const auto name = data::view(record.topic);
    const auto known = topics_.find(name);
    auto& topic = known != topics_.end() ? known->second : topics_[std::string(name)];
    const row_form value(record.value);
    const auto key = data::text(row_form(record.key).bytes());
    const auto reloaded = value.is_event() ? "" : reloaded_topic(record);
    if (!reloaded.empty() && options_.replaces_rows())
        tables_.notes().note_dropped_truncate(reloaded, record.timestamp_ms);
    if (value.is_absent() && (key.empty() || key == topic.deleted_key)) return {};
    const bool is_delete = value.op() == 'd' && (value.is_event() || !options_.keeps_marked_rows);
    topic.deleted_key.assign(is_delete ? key : "");
    if (value.is_event()) return add_event(record, index, topic);
    if (auto released = release(topic); !released) return released;
    if (value.is_absent()) return add_tombstone(record, index);
    const auto feed = tables_.feed_for({name}, false);
    if (!feed) return std::unexpected(feed.error());
    const routed input{record, index, **feed};
    if (value.is_unwrapped() && !input.feed.noted->note.is_unwrapped) {
        if (auto noted = tables_.notes().note_unwrapped(*input.feed.noted); !noted) return noted;
        if (options_.guesses_keys() && !key.empty() && keys_for(input) == key_mode::none)
            host_.warn("table " + input.feed.table->name.text() +
                       " gets a row for each change, because the records are not change events; "
                       "to keep a copy, set insert.mode = \"upsert\"");
    }
    // A flat record can describe a delete.
    const auto keys = keys_for(input);
    if (keys == key_mode::none && options_.guesses_keys()) {
        if (!input.feed.table->writer) {
            tables_.notes().set(*input.feed.noted, &table_note::has_stream_rows);
        } else if (value.is_of_view() && !key.empty()) {
            tables_.notes().note_appended_view(*input.feed.noted);
        }
    }
    const bool deletes = value.op() == 'd' && options_.deletes && !options_.keeps_marked_rows &&
                         keys != key_mode::none && keys != key_mode::kafka;
    return deletes ? add_delete(input) : add_row(input, nullptr);
}

database_result<void> record_router::add_event(const weir_record& record, std::size_t index,
                                               topic_state& topic) {
    const row_form value(record.value);
    const auto op = value.op();
    if (op == 'm') return release(topic);
    const auto feed = tables_.feed_for(
        {data::view(record.topic), source_member(record, "schema"), source_member(record, "table")},
        true);
    const bool completes_move = topic.held && op == 'c' && feed == topic.held->feed &&
                                has_header(record, "__debezium.oldkey") &&
                                change_position(record) == change_position(topic.held->record);
    if (completes_move) {
        auto added = add_row({record, index, **feed}, &topic.held->record);
        topic.held.reset();
        return added;
    }
    if (auto released = release(topic); !released) return released;
    if (!feed) return std::unexpected(feed.error());
    const routed input{record, index, **feed};
    if (auto done = follow_format(tables_, input.feed, record.timestamp_ms); !done) return done;
    if (op == 'r' && !has_header(record, data::partial_load_header)) {
        auto noted = tables_.notes().note_loaded_row(*input.feed.noted, record.timestamp_ms);
        if (noted) noted = clearing_.begin_load(input.feed);
        if (!noted) return noted;
    }
    if (input.feed.noted->may_begin_load && has_header(record, data::early_change_header)) {
        if (auto begun = clearing_.begin_load(input.feed); !begun) return begun;
    }
    if (op == 's') {
        auto defined = schema_.define(input.feed, record);
        if (defined && is_from_mysql(record)) report_merged_sources(tables_, input.feed);
        const bool is_of_snapshot = source_member(record, "snapshot") == "true";
        return defined && is_of_snapshot ? clearing_.begin_load(input.feed) : defined;
    }
    if (op == 't') {
        if (auto done = finish_truncate(topic); !done) return done;
        topic.truncate = {*feed, record.partition, record.offset, std::chrono::steady_clock::now()};
        return clearing_.truncate(input.feed, record);
    }
    report_merged_databases(tables_, input.feed, record);
    if (op != 'd') return add_row(input, nullptr);
    if (!has_header(record, "__debezium.newkey") || options_.inserts == insert_mode::insert)
        return add_delete(input);
    topic.held = {record, index, *feed, std::chrono::steady_clock::now()};
    return {};
}

// Compaction may have removed the delete event before a tombstone.
database_result<void> record_router::add_tombstone(const weir_record& record, std::size_t index) {
    const auto topic = data::view(record.topic);
    auto& feeds = tables_.feeds_of(topic);
    const auto sources = std::ranges::count(feeds, true, &table_feed::has_events);
    if (sources > 1) return {};
    const auto events = std::ranges::find(feeds, true, &table_feed::has_events);
    const auto feed =
        sources == 0
            ? tables_.feed_for({topic}, false)
            : tables_.feed_for({topic, events->stored.source.schema, events->stored.source.table},
                               true);
    if (!feed) return std::unexpected(feed.error());
    const routed input{record, index, **feed};
    // The table has no row to delete, and may not have this key yet.
    if (sources == 1 && tables_.is_replayed(input.feed, record) &&
        !input.feed.noted->note.is_written && input.feed.table->feeds.size() == 1)
        return {};
    const auto keys = keys_for(input);
    if (keys == key_mode::record_key || (keys == key_mode::record_value && sources == 0))
        return add_delete(input);
    return {};
}

key_mode record_router::keys_for(const routed& input) const {
    if (options_.keys != key_mode::automatic) return options_.keys;
    const auto& writer = input.feed.table->writer;
    const bool is_view = row_form(input.record.value).is_of_view() &&
                         !row_form(input.record.key).is_absent() &&
                         (!writer || !writer->table().unique_indexes.empty());
    const bool needs_key =
        input.feed.has_events || is_view || options_.inserts > insert_mode::insert;
    return needs_key ? key_mode::record_key : key_mode::none;
}

database_result<row_mapping*> record_router::mapping_for(const routed& input) {
    auto& feed = input.feed;
    const row_form value(input.record.value);
    if (!data::is_null(value.row())) feed.last_schema = value.row().schema;
    const auto keys = keys_for(input);
    const bool has_null_key = keys == key_mode::record_key && options_.key_fields.empty() &&
                              is_view_with_null_key(input.record);
    for (auto each = feed.mappings.begin(); each != feed.mappings.end(); ++each) {
        const auto& shape = each->shape();
        if (shape.only_deletes && !value.is_absent()) continue;
        if (shape.schema != feed.last_schema || shape.keys != keys ||
            shape.has_null_key != has_null_key || !has_key_of(shape, input.record, options_))
            continue;
        feed.mappings.splice(feed.mappings.begin(), feed.mappings, each);
        return &*each;
    }
    record_shape shape{feed.last_schema, row_form(input.record.key).row().schema, keys,
                       key_columns_of(input.record, keys, options_), feed.has_events};
    shape.has_null_key = has_null_key;
    // After an edit of a view, a tombstone may have a key that the table has no constraint for.
    shape.only_deletes = value.is_absent() && value.is_of_view();
    if (keys == key_mode::record_key && shape.key.empty() && !feed.has_events)
        return bad_record(
            "the record has no key, which primary.key.mode = \"record_key\" requires");
    auto added = tables_.add_mapping(feed, std::move(shape), input.record);
    if (!added || !feed.outline || !feed.noted->is_copy) return added;
    for (const auto& each : feed.outline->columns) {
        if (!options_.writes(feed.stored.topic, each.name))
            tables_.hidden().skip(*feed.noted, each.name);
    }
    return added;
}

void record_router::note_masks(const routed& input) {
    const auto masked = header_text(input.record, data::masked_header);
    if (masked.empty()) return;
    for (const auto each : base::split(masked, '\n'))
        tables_.hidden().note_mask(input.feed, std::string(each));
}

// Without definitions, only the rows and their headers show how the columns change. Definitions
// do not show a stricter rule for a hidden column, so note_masks() applies to all formats.
void record_router::note_columns(const routed& input, const row_mapping& mapping) {
    auto& feed = input.feed;
    if (input.record.header_count > 0) note_masks(input);
    if (!feed.outline || feed.outline->is_exact) return;
    const auto topic = host_.input_topic(input.record, input.index);
    if (feed.noted->is_copy) tables_.hidden().note_row(*feed.noted, topic, mapping);
    if (input.record.header_count == 0) return;
    const auto excluded = header_text(input.record, data::excluded_header);
    if (!excluded.empty())
        tables_.hidden().note_excluded(*feed.noted, std::string(topic), excluded);
    if (row_form(input.record.value).is_event()) return;
    const auto redefined = header_text(input.record, data::redefined_header);
    if (!redefined.empty())
        tables_.notes().note_redefined(*feed.noted, *feed.outline, redefined,
                                       input.record.timestamp_ms);
}

void record_router::note_keyless_rows(const routed& input, const std::vector<std::size_t>& key,
                                      bool is_keyed) {
    auto& feed = input.feed;
    if (!is_keyed) tables_.notes().set(*feed.noted, &table_note::has_keyless_rows);
    if (!is_keyed && feed.noted->is_copy && may_repeat_key(input.record))
        tables_.notes().note_difference(*feed.noted,
                                        "a read may have repeated rows of table " +
                                            feed.noted->stored.target.text() +
                                            ", because the sink writes them without their record "
                                            "key; set primary.key.mode = \"record_key\", and ");
    if (options_.keys == key_mode::none || !feed.outline || feed.outline->is_exact) return;
    // The first row of a snapshot may have a key although later ones have a null in it.
    const auto is_nullable = [&](std::size_t column) {
        return !feed.table->writer->table().columns[column].is_required;
    };
    if (is_keyed && !(std::ranges::any_of(key, is_nullable) &&
                      source_member(input.record, "snapshot").starts_with("first")))
        return;
    auto row = keyless_row_of(input.record);
    row.has_key = is_keyed;
    tables_.notes().note_keyless_row(*feed.noted, std::move(row), input.record.timestamp_ms);
}

void record_router::note_nul(const routed& input) {
    if (input.feed.noted->is_copy && is_from_mysql(input.record))
        tables_.notes().set(*input.feed.noted, &table_note::has_nul);
}

// Two keys become equal only if one has NUL where the other has U+FFFD.
void record_router::note_key_text(const routed& input, sink_row row,
                                  const std::vector<std::size_t>& key) {
    constexpr std::string_view replacement = "\xef\xbf\xbd";
    const auto may_differ = [&](std::size_t each) {
        return row[each].is == cell_state::text && row[each].text().contains(replacement);
    };
    if (!input.feed.noted->is_copy || std::ranges::none_of(key, may_differ)) return;
    for (const auto& each : data::items(row_form(input.record.key).row())) {
        if (each.kind != WEIR_STRING) continue;
        if (data::text(each).contains('\0'))
            tables_.notes().set(*input.feed.noted, &table_note::has_nul_key);
        if (data::text(each).contains(replacement))
            tables_.notes().set(*input.feed.noted, &table_note::has_fffd_key);
    }
}

database_result<void> record_router::add_row(const routed& input, const weir_record* moved_from) {
    const row_form value(input.record.value);
    if (data::is_null(value.row())) return bad_record("the event has no row");
    const auto found = mapping_for(input);
    if (!found) return std::unexpected(found.error());
    auto& mapping = **found;
    note_columns(input, mapping);
    const auto& key = mapping.key();
    const bool is_update = value.op() == 'u' || has_header(input.record, "__debezium.oldkey");
    // After ExtractNewRecordState, a row does not say whether it is an update.
    const bool may_update = value.op() == 0 && options_.inserts > insert_mode::insert;
    const bool is_literal = options_.placeholder == "" && !value.is_event() && !value.is_captured();
    const auto nuls_before = replaced_nuls();
    const auto row = mapping.row_of(input.record, (is_update || may_update) && !is_literal, tools_);
    if (!row) return bad_record(row.error());
    note_key_text(input, *row, key);
    if (replaced_nuls() != nuls_before) note_nul(input);
    check_values(tables_.notes(), input.feed, mapping, *row);
    if (value.is_text() && tables_.tolerates() && !mapping.takes_text())
        return bad_record(
            std::string("the value is not a JSON object, and the table has no column message") +
            (options_.fills_record_columns ? " or _value" : "; fill_record_columns is false"));
    const bool loses_values = input.feed.noted->note.has_types && !mapping.has_row_content() &&
                              mapping.shape().schema == nullptr;
    if (loses_values && value.is_text() && key.empty() && !tables_.notes().began_earlier())
        return bad_record(
            "earlier records had typed columns, but this value is not a JSON object, and no "
            "converter has decoded it");
    if (loses_values && !key.empty())
        return bad_record(
            "no member matches a column of table " + input.feed.table->name.text() +
            ", although earlier records had typed columns, so the row would lose its values; undo "
            "the edit of `converter` or `smt`. If the topic's writer was edited, then delete the "
            "topic, and reset the writer and this sink");
    if (!mapping.has_content() && !std::exchange(input.feed.has_warned, true))
        host_.warn("no member of a record in topic " + input.feed.stored.topic +
                   " matches a column of table " + input.feed.table->name.text() +
                   "; names are case-sensitive");
    row_write write{.after = *row, .is_fresh = !is_update && (value.op() != 0 || key.empty())};
    const auto keys = mapping.shape().keys;
    if (keys == key_mode::kafka) write.is_fresh = true;
    // A unique constraint would not reject a second row with this key.
    if (mapping.shape().has_null_key) write.is_fresh = false;
    if (!value.is_event() || options_.inserts == insert_mode::insert || keys == key_mode::kafka)
        return queue(input, write, key);
    // Several rows may have a null in the columns of a unique index.
    const bool is_keyed = !key.empty() && !lacks_value(*row, key);
    note_keyless_rows(input, key, is_keyed);
    const auto& old = moved_from != nullptr ? *moved_from : input.record;
    if (is_keyed && moved_from == nullptr && keys != key_mode::record_value)
        return queue(input, write, key);
    const auto before = is_keyed && moved_from != nullptr ? mapping.key_of(old, tools_)
                                                          : mapping.before_of(old, tools_);
    if (!before) return bad_record(before.error());
    if (is_keyed) {
        if (!before->empty() && !lacks_value(*before, key)) write.before = *before;
        write.keeps_before = !options_.deletes;
        if (moved_from == nullptr || !write.before.empty()) return queue(input, write, key);
        // The delete comes first, because another unique key of the old row may match the new one.
        if (auto deleted = add_delete({old, input.index, input.feed}); !deleted) return deleted;
        return add_row(input, nullptr);
    }
    if (value.op() == 'u' && before->empty()) return lacks_old_row();
    for (std::size_t column = 0; column < before->size(); ++column) {
        if ((*row)[column].is == cell_state::unchanged && (*before)[column].is_given())
            (*row)[column] = (*before)[column];
    }
    write.before = *before;
    return queue(input, write, {});
}

// After an edit of a view's key, a tombstone may precede the first row with that key.
bool record_router::has_future_key(const routed& input) const {
    const row_form value(input.record.value);
    const auto& feed = input.feed;
    if (!value.is_absent() || !value.is_of_view() || !feed.outline || !feed.table->writer)
        return false;
    const auto is_missing = [&](const std::string& name) {
        return feed.outline->find(name) == nullptr &&
               !feed.table->writer->table().index_of(options_.stored_name(name));
    };
    return std::ranges::any_of(key_columns_of(input.record, keys_for(input), options_), is_missing);
}

database_result<void> record_router::add_delete(const routed& input) {
    const row_form value(input.record.value);
    if (!options_.deletes && input.feed.noted->is_copy)
        tables_.notes().set(*input.feed.noted, &table_note::has_skipped_delete);
    if (!options_.deletes || keys_for(input) == key_mode::kafka) return {};
    if (!input.feed.table->writer && data::is_null(value.row())) return {};
    if (has_future_key(input)) return {};
    const auto found = mapping_for(input);
    if (!found) return std::unexpected(found.error());
    auto& mapping = **found;
    if (!mapping.key().empty()) {
        const auto key = mapping.key_of(input.record, tools_);
        if (!key) return bad_record(key.error());
        if (!input.feed.has_events || !lacks_value(*key, mapping.key()))
            return queue(input, {.before = *key}, mapping.key());
        if (!value.is_event()) return {};
    }
    const auto before = mapping.before_of(input.record, tools_);
    if (!before) return bad_record(before.error());
    if (std::ranges::none_of(*before, &sink_cell::is_given)) return lacks_old_row();
    if (value.is_event()) note_keyless_rows(input, mapping.key(), false);
    return queue(input, {.before = *before},
                 unique_columns_in(*before, input.feed.table->writer->table()));
}

database_result<void> record_router::queue(const routed& input, row_write write,
                                           const std::vector<std::size_t>& key) {
    auto& run = input.feed.table->waiting;
    const bool is_log =
        options_.inserts == insert_mode::insert || (key.empty() && !input.feed.has_events);
    const bool appends = is_log && !write.after.empty();
    if (appends && has_unchanged(write.after))
        return bad_record(
            "the record lacks an unchanged TOAST value, so it cannot be inserted; use a key, or "
            "capture with toast = \"fill\"");
    run.has_events = input.feed.has_events;
    run.is_of_view = input.feed.outline && input.feed.outline->is_view;
    // Rows that a load does not write count as another writer's.
    run.rewrites = input.feed.noted->note.former_before_xid != 0 && input.feed.outline &&
                   input.feed.outline->columns.size() <= key.size();
    run.updates_only = options_.inserts == insert_mode::update;
    if (run.updates_only && key.empty() && write.before.empty()) return {};
    if (run.appends != appends || run.key != key) {
        if (auto flushed = tables_.flush(*input.feed.table); !flushed) return flushed;
        run.appends = appends;
        run.key = key;
    }
    tables_.notes().note_written(*input.feed.noted, input.record.timestamp_ms);
    write.record = input.index;
    run.writes.push_back(write);
    return {};
}

database_result<void> record_router::release(topic_state& topic) {
    if (!topic.held) return {};
    const auto held = *std::exchange(topic.held, std::nullopt);
    auto done = tables_.refresh(*held.feed->table);
    if (done) done = add_delete({held.record, held.index, *held.feed});
    if (done || done.error().sqlstate != bad_record_state) return done;
    tables_.report().rejected.emplace_back(held.index, done.error().text);
    return {};
}

database_result<void> record_router::finish_truncate(topic_state& topic) {
    if (!topic.truncate.is_waiting()) return {};
    auto& feed = *topic.truncate.feed;
    auto done = tables_.refresh(*feed.table);
    return done ? tables_.finish_truncate(feed) : done;
}

database_result<void> record_router::release_held() {
    for (auto& [name, topic] : topics_) {
        auto done = release(topic);
        if (done && topic.truncate.is_overdue()) done = finish_truncate(topic);
        if (!done) return done;
    }
    return {};
}

bool record_router::last_truncate::is_overdue() const {
    return is_waiting() && std::chrono::steady_clock::now() - since > hold_max;
}

bool record_router::has_overdue_records() const {
    const auto now = std::chrono::steady_clock::now();
    return std::ranges::any_of(topics_, [&](const auto& each) {
        const auto& topic = each.second;
        return topic.truncate.is_overdue() || (topic.held && now - topic.held->since > hold_max);
    });
}

void record_router::hold_back(stored_offsets& offsets) const {
    for (const auto& [name, topic] : topics_) {
        const auto hold = [&](std::int32_t partition, std::int64_t offset) {
            const auto found = offsets.find({name, partition});
            if (found != offsets.end()) found->second.next = std::min(found->second.next, offset);
        };
        if (topic.held) hold(topic.held->record.partition, topic.held->record.offset);
        if (topic.truncate.is_waiting()) hold(topic.truncate.partition, topic.truncate.offset);
    }
}

void record_router::end_batch() {
    memory_.clear();
    for (auto& [name, topic] : topics_) {
        if (!topic.held || topic.held->index == earlier_record) continue;
        auto& record = topic.held->record;
        topic.memory.clear(0);
        record.topic = data::text_of(name);
        record.key = data::deep_copy(record.key, topic.memory);
        record.value = data::deep_copy(record.value, topic.memory);
        record.header_count = 0;
        topic.held->index = earlier_record;
    }
}

}  // namespace weir::connectors::postgres
