#include "connect/migration/substitutes.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/configs/connector_classes.hpp"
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

}  // namespace

void substitute_settings(section& connector) {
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
