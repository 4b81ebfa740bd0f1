#include "connect/configs/migration/takeover.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/configs/connector_classes.hpp"

namespace weir::connect::migration {
namespace {

using json = base::json::value;

constexpr std::string_view start_key = "start_offsets";

std::string_view option_text(const section& connector, std::string_view option) {
    const auto* entry = config::find_entry(connector.translated.table, option);
    return entry == nullptr ? std::string_view() : entry->value.text;
}

// Otherwise the server keeps no position for the source, and only its offset says where it was.
bool has_slot(const section& source) {
    return !source.translated.traits.resource.kind.empty();
}

void note_state(section& connector, const saved_connector& saved) {
    if (saved.state == "PAUSED") {
        connector.is_disabled = true;
        connector.comment(note_label, "", "is paused in Connect, so it is commented out");
    } else if (!saved.state.empty() && saved.state != "STOPPED") {
        connector.comment(note_label, "",
                          "is not stopped in Connect; before you run this file, stop it with PUT "
                          "/connectors/NAME/stop and import again");
    }
}

// False if the source cannot continue at this offset of Debezium.
bool check_snapshots(section& source, const json& offset) {
    const auto kind = offset["snapshot"].string();
    const bool is_complete =
        offset["snapshot_completed"].is_true() || offset["last_snapshot_record"].is_true();
    if (!is_complete && (offset["snapshot"].is_true() || kind == "INITIAL")) {
        source.comment(error_label, start_key,
                       std::string("Debezium has not finished its first snapshot. Let it finish "
                                   "and import again, or ") +
                           (has_slot(source) ? "drop its slot" : "delete its offsets") +
                           " so that Weir reads all tables");
        return false;
    }
    const bool is_incremental = !offset["incremental_snapshot_collections"].is_null() ||
                                (!is_complete && kind == "INCREMENTAL");
    if (is_incremental && has_slot(source) &&
        base::equals_ignoring_case(source.value("read.only"), "true")) {
        source.comment(error_label, start_key,
                       "with read.only, an offset within an incremental snapshot may not say "
                       "whether its change was written. Import again when Debezium has finished "
                       "the snapshot and written a later change");
        return false;
    }
    if (is_incremental || (!is_complete && kind == "BLOCKING")) {
        source.comment(note_label, start_key,
                       "a snapshot that a signal started is unfinished; send the signal again "
                       "when Weir runs");
    }
    return true;
}

// Connect keeps the offsets of an earlier topic.prefix or file, but does not use them.
json current_offsets(section& source, const json& offsets, const json& partition) {
    auto out = json::array();
    const auto wanted = partition.dump();
    const bool is_known = !partition.is_null() && !wanted.contains("${");
    for (auto each : offsets.items()) {
        const auto offset = each["offset"];
        if (!offset.is_object() || (is_known && each["partition"].dump() != wanted)) continue;
        if (!check_snapshots(source, offset)) continue;
        // The state of an incremental snapshot contains keys of rows.
        auto kept = json::object();
        for (const auto& [name, content] : offset.members()) {
            if (!name.starts_with("incremental_snapshot")) kept.set(name, content);
        }
        each.set("offset", kept);
        out.push_back(each);
    }
    return out;
}

// What Weir does in another way by default.
void keep_records(section& source) {
    if (has_slot(source) && source.value("heartbeat.action.query").empty() &&
        source.value("heartbeat.interval.ms").empty())
        source.set("heartbeat.every", "0s");
    if (!source.value("format").empty()) return;
    if (has_slot(source)) {
        source.set("columns.fill_deletes", "true");
        source.set("snapshot.generated_columns", "true");
        source.set("debezium.values", "true");
    }
    const bool hides_columns = std::ranges::any_of(source.given, [](const auto& each) {
        return configs::matches_any("column.mask.*|column.truncate.*|column.*list", each.first);
    });
    if (hides_columns && source.value("columns.distinct_keys").empty()) {
        source.set("columns.plain_keys", "true");
        source.comment(note_label, "columns.plain_keys",
                       "as in Debezium, a record's key has the clear value of a hidden column");
    }
    // Debezium 1 adjusts names, and has database.server.name instead of topic.prefix.
    if (!source.value("topic.prefix").empty()) source.set("schema.name.adjustment.mode", "none");
}

void keep_headers(section& source) {
    const auto converter = source.value("header.converter");
    if (!configs::writes_plain_headers(converter))
        source.comment(note_label, "header.converter", configs::header_difference);
    // Only a step makes a header of bytes or of a time.
    if (!source.value("transforms").empty() && configs::matches_any("|*SimpleHeader*", converter))
        source.set("header_format", "connect");
}

void note_missing_offsets(section& source, const saved_connector& saved, bool is_debezium) {
    const bool skips_rows =
        configs::matches_any("never|no_data", option_text(source, "snapshot.mode"));
    if (has_slot(source) && skips_rows)
        return source.comment(note_label, start_key, "none; an existing slot gives the position");
    // Debezium has a slot without an offset if its tables are empty.
    const bool is_blocked =
        !saved.offsets_error.empty() || (has_slot(source) && saved.offsets.is_array());
    std::string text = "Connect has stored no offsets";
    if (saved.offsets.is_null()) text = "a file has no offsets; `weir import URL` takes them";
    if (!saved.offsets_error.empty()) text = saved.offsets_error;
    if (has_slot(source)) {
        text +=
            ". If the slot exists, set snapshot.mode = \"never\" to continue at its position, "
            "or drop it to read all tables";
    } else if (!is_debezium) {
        text += ". Without them, the source starts at the beginning";
    } else {
        text += skips_rows ? ". Without them, the source captures only the changes after its start"
                           : ". Without them, the source reads all tables";
    }
    source.comment(is_blocked ? error_label : note_label, start_key, text);
}

void plan_source(section& source, const saved_connector& saved, const flat_config& worker) {
    const bool is_debezium = source.translated.class_name.starts_with("io.debezium.");
    const auto member = is_debezium ? option_text(source, "topic.prefix") : source.value("file");
    json partition;
    if (!member.empty()) partition = json::object({{is_debezium ? "server" : "filename", member}});
    if (is_debezium) keep_records(source);
    keep_headers(source);
    auto start = current_offsets(source, saved.offsets, partition);
    if (has_slot(source) && source.value("plugin.name") != "pgoutput") {
        return source.comment(
            start.items().empty() ? note_label : error_label, "plugin.name",
            "Weir can continue only a slot of pgoutput, and Debezium's default is decoderbufs. "
            "If the slot exists, drop it; Weir then reads all tables");
    }
    auto topic = source.value("offsets.storage.topic");
    if (topic.empty()) topic = configs::trimmed_value(worker, "offset.storage.topic");
    // Weir has its positions in that topic too, so the source finds Connect's offset there.
    if (saved.offsets.is_null() && topic == "connect-offsets" && !partition.is_null())
        start.push_back(json::object({{"partition", partition}}));
    if (!start.items().empty()) return source.set(start_key, start.dump());
    note_missing_offsets(source, saved, is_debezium);
}

}  // namespace

void plan_takeover(section& connector, const saved_connector& saved, const flat_config& worker) {
    note_state(connector, saved);
    if (connector.translated.kind == pipeline::component_kind::source)
        return plan_source(connector, saved, worker);
    // Other sinks always continue at the offsets of their group.
    if (!connector.translated.traits.keeps_tables) return;
    connector.set(start_key, "group");
    connector.set("use_search_path", "true");
    connector.set("keep_marked_rows", "true");
    connector.set("use_field_defaults", "true");
    connector.set("fill_record_columns", "false");
}

}  // namespace weir::connect::migration
