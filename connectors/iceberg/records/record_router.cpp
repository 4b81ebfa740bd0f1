#include "connectors/iceberg/records/record_router.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "connect/cdc/event_parts.hpp"
#include "connect/data/reload_headers.hpp"
#include "connect/data/row_form.hpp"
#include "connect/files/value_text.hpp"
#include "connectors/iceberg/records/column_watch.hpp"

namespace weir::connectors::iceberg {
namespace {

using connect::cdc::change_position;
using connect::cdc::has_header;
using connect::cdc::has_unchanged;
using connect::cdc::header_text;
using connect::cdc::may_repeat_key;
using connect::cdc::source_member;
using data::row_form;

constexpr std::size_t mappings_max = 16;

std::unexpected<record_failure> bad_record(std::string reason) {
    record_failure out({.reason = std::move(reason)});
    out.is_bad_record = true;
    return std::unexpected(std::move(out));
}

std::unexpected<record_failure> lacks_old_row() {
    return bad_record(
        "the event has neither a key nor the old row; set REPLICA IDENTITY FULL in the source");
}

// One pass over the source block. MySQL's events have a database in place of the schema.
void add_source(const weir_value& event, record_origin& to) {
    const auto* source = data::find_field(event, "source");
    if (source == nullptr || source->kind != WEIR_MAP) return;
    const auto members = data::items(*source);
    for (std::size_t at = 0; at < members.size(); at += 2) {
        if (members[at + 1].kind != WEIR_STRING) continue;
        const auto name = data::text(members[at]);
        if (name == "schema" || (name == "db" && to.schema.empty()))
            to.schema = data::text(members[at + 1]);
        if (name == "table") to.table = data::text(members[at + 1]);
    }
}

// The host puts this header on an empty record if the sink's steps drop a truncate.
bool follows_dropped_truncate(const weir_record& record) {
    if (record.header_count == 0 || row_form(record.value).is_event()) return false;
    return header_text(record, data::first_row_header) == data::view(record.topic);
}

bool takes_keys_from_records(const sink_options& options) {
    return options.keys == key_mode::record_key || options.keys == key_mode::record_value;
}

}  // namespace

record_router::feed& record_router::feed_for(std::string_view input_topic,
                                             const record_origin& origin) {
    const auto* last = last_feed_;
    if (last != nullptr && last->source_table == origin.table && last->topic == origin.topic &&
        last->schema == origin.schema && last->input == input_topic)
        return *last_feed_;
    const auto [place, is_added] = feeds_.try_emplace(
        base::join(std::array{input_topic, origin.topic, origin.schema, origin.table},
                   std::string_view("\0", 1)));
    if (is_added)
        place->second = {std::string(input_topic), std::string(origin.topic),
                         std::string(origin.schema), std::string(origin.table),
                         options_.table_for(origin)};
    return *(last_feed_ = &place->second);
}

result<> record_router::find_table(feed& of, const wanted_table* wanted) {
    if (of.target != nullptr) return {};
    const auto found = tables_.feed(of.input, of.name, wanted);
    if (!found) return std::unexpected(found.error());
    of.target = *found;
    if (of.target == nullptr) return {};
    for (const auto& [partition, offset] : of.target->ledger.offsets) {
        if (partition.first == of.input) of.stored[partition.second] = offset.next;
    }
    of.has_begun = !of.stored.empty();
    return {};
}

// A topic is read from the lowest offset of its tables.
bool record_router::is_applied(const input& in) {
    const auto stored = in.to.stored.find(in.record.partition);
    return stored != in.to.stored.end() && in.record.offset < stored->second;
}

routed<> record_router::add(const weir_record& record, std::size_t index) {
    const row_form value(record.value);
    const auto op = value.op();
    if (value.is_event() && op == 'm') return {};
    const auto input_topic = context_.waits.host().input_topic(record, index);
    const bool is_reloaded = follows_dropped_truncate(record);
    if (value.is_absent() && header_text(record, data::first_row_header) == data::any_topic) {
        note_spread_reload(record, std::string(input_topic));
        return {};
    }
    if (value.is_absent() && !is_reloaded) return add_tombstone(record, index, input_topic);
    record_origin origin{data::view(record.topic)};
    if (value.is_event()) add_source(value.event(), origin);
    const input in{record, index, feed_for(input_topic, origin)};
    if (auto done = find_table(in.to, nullptr); !done) return done;
    if (is_applied(in)) return {};
    const bool has_keys = takes_keys_from_records(options_);
    routed<> done;
    if (options_.keys == key_mode::kafka && (op == 'd' || op == 't') && in.to.target != nullptr)
        context_.warn_once(
            "deletes " + in.to.name.text(),
            "table " + in.to.name.text() +
                " gets no deletes and truncates, because primary.key.mode is \"kafka\"");
    if (is_reloaded && has_keys) done = truncate(in);
    if (!done || value.is_absent()) return done;
    if (value.is_event() && (op == 's' || op == 't'))
        done = op == 's' ? define(in) : truncate(in);
    else
        done = op == 'd' && (value.is_event() || has_keys) ? add_delete(in) : add_row(in);
    if (!done && !done.error().is_bad_record) return failure_of(in.to.name, done.error());
    return done;
}

// The sink's steps choose a table for each row, so it cannot tell which rows a new snapshot
// replaces.
void record_router::note_spread_reload(const weir_record& record, const std::string& input_topic) {
    if (!takes_keys_from_records(options_)) return;
    for (auto* each : tables_.tables_of(input_topic)) {
        const auto stored = each->ledger.offsets.find({input_topic, record.partition});
        const bool is_known =
            stored != each->ledger.offsets.end() && record.offset < stored->second.next;
        if (is_known || each->is_empty()) continue;
        each->note_problem("it may keep rows that the new snapshot in topic " + input_topic +
                           " lacks; delete that topic, reset its source, and then reset the sink");
    }
}

// Compaction may have removed the delete event before a tombstone.
routed<> record_router::add_tombstone(const weir_record& record, std::size_t index,
                                      std::string_view input_topic) {
    auto* to = last_feed_;
    // It has no source block, so it belongs to the topic's only table.
    if (to == nullptr || to->target == nullptr || to->input != input_topic ||
        to->topic != data::view(record.topic) || !to->source_table.empty()) {
        to = &feed_for(input_topic, {data::view(record.topic)});
        const auto& fed = tables_.tables_of(to->input);
        if (fed.size() == 1 && fed.front()->ledger.is_copy &&
            !row_form(record.value).is_of_view() && to->target == nullptr)
            to->name = fed.front()->name();
        if (fed.size() > 1 && to->target != nullptr && to->target->ledger.is_copy &&
            !row_form(record.value).is_of_view())
            return {};
        if (auto done = find_table(*to, nullptr); !done) return done;
    }
    const input in{record, index, *to};
    if (to->target == nullptr || is_applied(in) || to->target->writes().awaits_create) return {};
    if (!to->target->ledger.is_copy && options_.keys == key_mode::automatic)
        context_.warn_once("tombstones " + to->name.text(),
                           "table " + to->name.text() +
                               " gets no row for a record without a value; to delete rows by such "
                               "tombstones, set primary.key.mode = \"record_key\"");
    // The key of an event's tombstone is not that of the table.
    const bool is_of_event = to->target->ledger.is_copy && !row_form(record.value).is_of_view();
    if (is_of_event && options_.keys == key_mode::record_value) return {};
    auto done = add_delete(in);
    if (!done && !done.error().is_bad_record) return failure_of(to->name, done.error());
    return done;
}

routed<> record_router::define(const input& in) {
    const auto* member = data::find_field(row_form(in.record.value).event(), "definition");
    std::string text;
    if (member != nullptr) append_json(text, *member);
    const auto definition = json::parse(text).value_or(json());
    auto defined = read_definition_event(definition, options_.columns.numeric);
    if (!defined) {
        context_.waits.host().warn("table " + in.to.name.text() +
                                   " keeps its rows, but its source was " +
                                   std::string(definition["removed"].string()));
        return {};
    }
    auto wanted = as_configured(std::move(*defined), options_, in.to.topic);
    if (wanted.columns.empty()) return {};
    if (auto done = find_table(in.to, &wanted); !done || is_applied(in)) return done;
    // A log of changes keeps the values of dropped columns.
    if (options_.keys == key_mode::kafka) wanted.by = wanted_by::log;
    return require(in, std::move(wanted), options_.keys != key_mode::kafka);
}

bool record_router::has_several_sources(const table& target) const {
    const auto feeds_it = [&](const auto& each) {
        return each.second.target == &target && !each.second.source_table.empty();
    };
    return tables_.topics_of(target).size() > 1 || std::ranges::count_if(feeds_, feeds_it) > 1;
}

routed<> record_router::truncate(const input& in) {
    auto* target = in.to.target;
    if (options_.keys == key_mode::kafka) return {};
    const bool is_first = !std::exchange(in.to.has_begun, true);
    if (target == nullptr || target->is_empty())
        return target == nullptr ? routed<>() : (target->truncate(), routed<>());
    const bool is_shared = has_several_sources(*target);
    if (target->ledger.owns_rows && !is_shared) return target->truncate(), routed<>();
    // The truncate before a topic's first snapshot has nothing to remove.
    if (is_first && data::begins_snapshot(row_form(in.record.value).event())) return {};
    return refuse("a truncate in topic " + in.to.input + " would also delete the rows of " +
                  (is_shared ? "other source tables" : "other writers") +
                  "; write each source table to a separate Iceberg table");
}

// Reports a problem if the first record of a copy's topic is not the first of its rows.
void record_router::check_beginning(const input& in) {
    if (std::exchange(in.to.has_begun, true)) return;
    const auto& topic = in.to.input;
    const auto [offset, is_trimmed] = tables_.beginning_of(topic);
    const bool begins_load = !is_trimmed && source_member(in.record, "snapshot") != "false";
    if (offset <= 0 || begins_load) return;
    auto& ledger = in.to.target->ledger;
    // A load may be running, whose first rows are among the missing records.
    ledger.running_loads[topic] = 0;
    auto stale = ledger.stale_topics;
    if (ledger.problem.empty() || !stale.empty()) stale.insert(topic);
    in.to.target->note_problem("it lacks the records of topic " + topic + " before offset " +
                                   std::to_string(offset) +
                                   "; for a captured table, run weir snapshot",
                               context_.around.wall_ms());
    ledger.stale_topics = std::move(stale);
}

result<> record_router::require(const input& in, wanted_table wanted, bool is_copy) {
    auto& target = *in.to.target;
    auto& ledger = target.ledger;
    const auto topics = tables_.topics_of(target);
    if (is_copy && !ledger.owns_rows)
        return refuse(
            "it has rows of another writer, so it cannot become a copy; drop it, or choose another "
            "table");
    const bool is_meant = !options_.table.empty() && !options_.table.contains('{');
    if (is_copy && topics.size() > 1 && (!is_meant || wanted.by == wanted_by::definition))
        return refuse("it would be a copy of the topics " + base::join(topics, " and ") +
                      "; put {topic} in table, or if only one is still read, run `weir reset " +
                      options_.name + "`");
    if (is_copy && !wanted.key.empty() && has_several_sources(target))
        context_.warn_once(
            "shared " + target.name().text(),
            "table " + target.name().text() +
                " is a copy of several source tables, so rows with equal keys replace "
                "and delete each other; unless their keys differ, give each its own table");
    if (topics.size() > 1 || !ledger.owns_rows) wanted.by = wanted_by::log;
    if (is_copy && !ledger.is_copy && !target.is_empty())
        target.note_problem(
            "it has rows that were appended before it became a copy; run `weir reset " +
            options_.name + "`");
    ledger.is_copy |= is_copy;
    const bool is_first_row = !std::exchange(in.to.has_columns, true) && in.to.stored.empty();
    if (auto done = check_exclusions(context_, wanted, in.to.topic, is_first_row); !done)
        return done;
    if (auto done = check_numeric(context_, target, wanted); !done) return done;
    if (auto done = watch_unwritten(context_, target, wanted, in.record); !done) return done;
    if (is_copy) check_beginning(in);
    const auto before = target.columns();
    if (auto done = target.require(wanted); !done) return done;
    const bool has_keys = takes_keys_from_records(options_);
    if (is_copy || has_keys) watch_lost_columns(context_, target, before, wanted, in.record);
    if (wanted.by == wanted_by::changes && is_copy && !options_.columns.schema &&
        row_form(in.record.value).row().schema != nullptr)
        watch_columns(context_, target, before, wanted, in.record);
    if (is_copy || has_keys) watch_new_key(target, before, wanted, in.record);
    return {};
}

// Null for a delete that can match no row.
routed<row_mapping*> record_router::mapping_for(const input& in) {
    auto& to = in.to;
    const auto traits = traits_of(in.record, options_);
    if (to.target != nullptr &&
        std::exchange(to.version, to.target->version()) != to.target->version())
        to.mappings.clear();
    for (auto each = to.mappings.begin(); each != to.mappings.end(); ++each) {
        if (!each->shape().fits(in.record, traits, options_)) continue;
        to.mappings.splice(to.mappings.begin(), to.mappings, each);
        return &*each;
    }
    auto shape = shape_of(in.record, options_);
    if (to.target != nullptr) {
        if (auto done = check_key_columns(context_, *to.target, shape.key); !done)
            return std::unexpected(done.error());
    }
    const bool is_change = traits.is_event || traits.is_of_view;
    if (!is_change && to.target != nullptr && !shape.key.empty())
        warn_of_shorter_key(context_, *to.target, shape.key);
    if (traits.is_removal &&
        (is_change || !shape.key.empty() || row_form(in.record.value).is_absent())) {
        const auto is_missing = [&](const std::string& name) {
            return std::ranges::count(to.target->columns(), name, &column::name) == 0;
        };
        if (to.target == nullptr || !shape.may_change_rows() ||
            std::ranges::any_of(shape.key, is_missing))
            return nullptr;
    }
    if (options_.keys == key_mode::record_key && shape.key.empty() && !is_change)
        return bad_record(
            "the record has no key, which primary.key.mode = \"record_key\" requires");
    if (traits.is_event && traits.row == nullptr && !options_.columns.schema &&
        to.target == nullptr)
        return bad_record(
            "the change event has no types; use a converter with schemas, or list the columns in "
            "schema");
    // The old row of a table without a key has all columns, so it may be the first with a new one.
    if (!traits.is_removal || shape.key.empty()) {
        const auto wanted = wanted_for(shape, options_, to.topic,
                                       to.target != nullptr ? &to.target->columns() : nullptr);
        if (wanted.columns.empty() && to.target == nullptr)
            return bad_record("field.exclude.list leaves no column of the record");
        if (auto done = find_table(to, &wanted); !done || is_applied(in))
            return with_value<row_mapping*>(done, nullptr);
        if (auto done = require(in, wanted, is_change && shape.may_change_rows()); !done)
            return std::unexpected(done.error());
    }
    if (std::exchange(to.version, to.target->version()) != to.target->version())
        to.mappings.clear();
    if (to.mappings.size() == mappings_max) to.mappings.pop_back();
    if (row_form(in.record.value).is_unwrapped() && !traits.is_of_view &&
        options_.keys == key_mode::automatic)
        context_.warn_once("appends " + to.name.text(),
                           "table " + to.name.text() +
                               " gets a row for each change, because the records are not change "
                               "events; to keep a copy, set primary.key.mode = \"record_key\"");
    if (traits.is_of_view && shape.key.empty() && options_.keys == key_mode::automatic)
        context_.warn_once("appends " + to.name.text(),
                           "table " + to.name.text() +
                               " gets a row for each change, because the records of topic " +
                               to.input + " have no key");
    return &to.mappings.emplace_front(std::move(shape), *to.target, context_, to.topic);
}

void record_router::note_headers(const input& in) {
    auto& target = *in.to.target;
    auto& ledger = target.ledger;
    const auto& record = in.record;
    const auto redefined =
        record.header_count == 0 ? "" : header_text(record, data::redefined_header);
    const bool is_loaded = row_form(record.value).op() == 'r' || redefined == data::all_rows;
    if (is_loaded && !has_header(record, data::partial_load_header)) {
        auto& began_ms =
            ledger.running_loads.try_emplace(in.to.input, record.timestamp_ms).first->second;
        if (redefined == data::all_rows) began_ms = record.timestamp_ms;
    }
    if (record.header_count == 0 || options_.keys == key_mode::kafka) return;
    if (has_header(record, data::keyless_load_header) && !target.is_empty())
        target.note_problem(
            "it has no key, so a load has repeated its rows; capture it with format = \"exact\", "
            "and run weir snapshot");
    if (!redefined.empty() && redefined != data::all_rows && ledger.origins.empty() &&
        options_.keys != key_mode::automatic)
        target.note_problem(
            "its older rows lack the values of a renamed or added column; run weir snapshot",
            record.timestamp_ms);
}

routed<> record_router::add_row(const input& in) {
    const row_form value(in.record.value);
    if (data::is_null(value.row())) return bad_record("the event has no row");
    const auto found = mapping_for(in);
    if (!found || *found == nullptr) return status_of(found);
    auto& mapping = **found;
    if (!mapping.refusal().empty()) return bad_record(mapping.refusal());
    auto& target = *in.to.target;
    if (auto done =
            mapping.shape().may_change_rows() ? target.identify_by(mapping.identity()) : result<>();
        !done)
        return done;
    note_headers(in);
    auto& writes = target.writes();
    const auto row = mapping.row_of(in.record, writes.memory);
    if (!row) return bad_record(row.error());
    if (!mapping.shape().key.empty() && mapping.identity().has_key(*row))
        return add_keyed(in, mapping, *row);
    if (mapping.shape().may_change_rows() && may_repeat_key(in.record))
        target.note_problem(
            "a read may have repeated its rows, because the sink writes them without their record "
            "key; set primary.key.mode = \"record_key\", and write a new table");
    writes.awaits_create = false;
    row_write write{.after = *row};
    if (value.is_event() && value.op() == 'u' && mapping.shape().may_change_rows()) {
        const auto before = mapping.before_of(in.record, writes.memory);
        if (!before) return bad_record(before.error());
        if (before->empty()) return lacks_old_row();
        for (std::size_t index = 0; index < row->size(); ++index) {
            if ((*row)[index].is == cell_state::unchanged) (*row)[index] = (*before)[index];
        }
        write.before = *before;
    }
    if (has_unchanged(*row))
        return bad_record(
            "the record lacks an unchanged TOAST value, so it cannot be inserted; use a key, or "
            "capture with toast = \"fill\"");
    // With record_value, an update may also set the key to null.
    if (!write.before.empty() && mapping.identity().has_key(write.before))
        writes.keyed.push_back({.before = std::exchange(write.before, {})});
    writes.keyless.push_back(write);
    return {};
}

routed<> record_router::add_keyed(const input& in, row_mapping& mapping, sink_row row) {
    auto& target = *in.to.target;
    auto& writes = target.writes();
    const auto& identity = mapping.identity();
    row_write write{.after = row};
    // The delete of a key change is queued only now, together with its create.
    const bool is_move = std::exchange(writes.awaits_create, false) &&
                         has_header(in.record, "__debezium.oldkey") &&
                         change_position(in.record) == in.to.moved_at;
    if (is_move) {
        write.before = writes.take_last_delete();
    } else if (mapping.shape().is.keys == key_mode::record_value &&
               row_form(in.record.value).is_event()) {
        const auto before = mapping.before_of(in.record, writes.memory);
        if (!before) return bad_record(before.error());
        const auto is_given = [&](std::size_t each) {
            return (*before)[each].is == cell_state::text;
        };
        if (!before->empty() && std::ranges::all_of(identity.key, is_given)) write.before = *before;
        // A change of the record's key comes as a delete, so only other columns need the old row.
        const auto is_of_key = [&](const std::string& name) {
            return data::find_field(row_form(in.record.key).row(), name) != nullptr;
        };
        if (before->empty() && row_form(in.record.value).op() == 'u' &&
            !std::ranges::all_of(options_.key_fields, is_of_key))
            return bad_record(
                "the update lacks the old values of primary.key.fields; set REPLICA IDENTITY FULL "
                "in the source");
    }
    if (has_unchanged(row)) {
        const auto origin = identity.hash_of(write.before.empty() ? row : write.before);
        const auto is_queued = writes.has_row(origin, identity);
        const auto exists = is_queued ? *is_queued : target.rows().has_row(origin);
        if (!exists) return std::unexpected(exists.error());
        if (!*exists && context_.waits.host().is_loading(in.index)) return {};
        if (!*exists)
            return bad_record(
                "the event omits an unchanged TOAST value, and the table lacks the row; skip it "
                "with dlq, and read the row again with weir snapshot");
    }
    writes.keyed.push_back(write);
    return {};
}

routed<> record_router::add_delete(const input& in) {
    if (in.to.target != nullptr && in.to.target->ledger.is_copy) check_beginning(in);
    const auto found = mapping_for(in);
    if (!found || *found == nullptr) return status_of(found);
    auto& mapping = **found;
    auto& target = *in.to.target;
    if (auto done = target.identify_by(mapping.identity()); !done) return done;
    auto& writes = target.writes();
    writes.awaits_create = false;
    const auto& shape = mapping.shape();
    const bool is_keyed = !shape.key.empty() && !shape.is.has_null_key;
    const auto row = is_keyed ? mapping.key_of(in.record, writes.memory)
                              : mapping.before_of(in.record, writes.memory);
    if (!row) return bad_record(row.error());
    if (!is_keyed) {
        if (row->empty()) return lacks_old_row();
        writes.keyless.push_back({.before = *row});
        return {};
    }
    // The delete event before this tombstone has had the whole row.
    if (!mapping.identity().has_key(*row)) return {};
    writes.keyed.push_back({.before = *row});
    writes.awaits_create = shape.is.is_event && has_header(in.record, "__debezium.newkey");
    if (writes.awaits_create) in.to.moved_at = change_position(in.record);
    return {};
}

void record_router::check_options() {
    for (auto& [key, each] : feeds_) {
        for (auto& mapping : each.mappings)
            mapping.note_missing_members();
    }
    const auto& all = tables_.all();
    if (all.empty() ||
        std::ranges::any_of(all, [](const table* each) { return each->ledger.is_loading; }))
        return;
    for (const auto& entry : options_.partition_by) {
        const auto applies = [&](const table* each) {
            return options_.partitioning_of(each->name()) == &entry;
        };
        if (std::ranges::none_of(all, applies))
            context_.warn_once("entry " + entry.first,
                               "partition_by names " + entry.first +
                                   ", which is no table of the sink so far; its first one is " +
                                   all.front()->name().text());
    }
}

}  // namespace weir::connectors::iceberg
