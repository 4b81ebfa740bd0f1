#include "connect/configs/migration/substitutes.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/configs/connector_classes.hpp"
#include "connect/configs/step_keys.hpp"
#include "connect/pipeline/connect_keys.hpp"

namespace weir::connect::migration {
namespace {

// Returns the index of the sink's only topic, if the map changes it. Other changes are refused.
std::string take_index_map(section& sink, std::string& map) {
    std::string index;
    for (const auto& each : pipeline::connect_list(map)) {
        const auto sides = pipeline::connect_list(each, ":");
        if (sides.size() != 2) return {};
        if (sides[1] == base::lower(sides[0])) continue;
        if (sides[0] != sink.value("topics")) return {};
        index = sides[1];
    }
    for (const auto& [key, text] : sink.given) {
        const bool renames =
            key.ends_with(".type") && configs::matches_any("*Router|*Topic$*", text);
        if (renames && !index.empty()) return {};
    }
    map.clear();
    sink.comment(index.empty() ? dropped_label : note_label, "topic.index.map",
                 index.empty() ? "the index is the topic in lower case anyway"
                               : "became the option index; remove that if your connector ignores "
                                 "the map, as current versions do");
    return index;
}

// OpenLineage's transform only reports to a server, and leaves the records as they are.
void remove_lineage(section& connector, std::string& aliases) {
    for (const auto& each : pipeline::connect_list(std::exchange(aliases, {}))) {
        const auto key = "transforms." + each + ".type";
        if (connector.value(key) == "io.debezium.transforms.openlineage.OpenLineage") {
            connector.comment(note_label, "transforms", "Weir reports nothing to OpenLineage");
        } else {
            aliases.append(aliases.empty() ? "" : ",").append(each);
        }
    }
}

// Weir understands these names of Debezium 1, so a leftover would change the key or the payload.
void drop_outbox_leftovers(section& source) {
    if (source.value("topic.prefix").empty()) return;
    for (auto index = source.given.size(); index-- > 0;) {
        const auto& key = source.given[index].first;
        if (!configs::matches_any("*.debezium.expand.json.payload|*.event.payload.id", key))
            continue;
        source.comment(note_label, key, "is left out, because Debezium 2 and later ignore it");
        source.given.erase(source.given.begin() + static_cast<std::ptrdiff_t>(index));
    }
}

// Debezium 3.2 removed two options of ExtractNewRecordState, and stopped dropping deletes by
// default.
void write_delete_mode(section& connector, const std::string& prefix, std::string_view version) {
    const auto key = prefix + "delete.tombstone.handling.mode";
    if (!connector.value(key).empty()) return;
    const bool has_former = !connector.value(prefix + "drop.tombstones").empty() ||
                            !connector.value(prefix + "delete.handling.mode").empty();
    if (version.empty()) {
        return connector.comment(
            note_label, key,
            has_former
                ? "assumed Debezium before 3.2; later versions ignore drop.tombstones and "
                  "delete.handling.mode, so set this to tombstone if you ran one"
                : "assumed Debezium 3.2 or later; earlier versions drop deletes, so set this "
                  "to drop if you ran one");
    }
    const bool is_former = configs::matches_any("0.*|1.*|2.*|3.0.*|3.1.*", version);
    if (!is_former || !has_former) connector.give_default(key, is_former ? "drop" : "tombstone");
}

// As with converters, the default is true in Connect and false in Weir.
void write_step_defaults(section& connector, std::string_view version,
                         const pipeline::reading_options& options) {
    constexpr const char* name = "replace.null.with.default";
    const auto aliases = pipeline::connect_list(connector.value("transforms"));
    if (aliases.size() > configs::aliases_max) return;
    for (const auto& alias : aliases) {
        const auto prefix = "transforms." + alias + ".";
        const auto* step = configs::find_step(connector.value(prefix + "type"), options);
        if (step == nullptr) continue;
        if (step->class_name.ends_with("NewRecordState"))
            write_delete_mode(connector, prefix, version);
        for (const auto& each : step->options) {
            if (each.name == name) connector.give_default(prefix + name, "true");
        }
    }
}

}  // namespace

void substitute_settings(section& connector, std::string_view version,
                         const pipeline::reading_options& options) {
    if (!connector.translated.class_name.starts_with(configs::own_prefix))
        write_step_defaults(connector, version, options);
    drop_outbox_leftovers(connector);
    std::string index;
    for (auto& [key, text] : connector.given) {
        if (key == "topic.index.map") index = take_index_map(connector, text);
        if (key == "transforms") remove_lineage(connector, text);
        // Java's Y is the year of the week, which depends on the worker's locale.
        const bool has_week_year = text.contains("YY") && text.find_first_of("w'$") == text.npos;
        if (!has_week_year || !configs::matches_any("transforms.*.timestamp.format", key)) continue;
        std::ranges::replace(text, 'Y', 'y');
        connector.comment(
            note_label, key,
            "YYYY became yyyy, the calendar year; they differ in the week of New Year");
    }
    if (!index.empty()) connector.give_default("weir.index", index);
}

}  // namespace weir::connect::migration
