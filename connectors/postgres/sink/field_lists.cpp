#include "connectors/postgres/sink/field_lists.hpp"

#include <algorithm>

#include "base/text/nearest_name.hpp"

namespace weir::connectors::postgres {
namespace {

struct list_item {
    std::string topic;  // empty: all
    std::string column;
};

list_item split_item(const std::string& item) {
    const auto colon = item.find(':');
    if (colon == std::string::npos) return {.topic = {}, .column = item};
    return {.topic = item.substr(0, colon), .column = item.substr(colon + 1)};
}

// Whether `name` is that of a partitioned table above the topic's, or the topic that it would have.
bool names_parent(const table_outline& outline, const std::string& name, const std::string& topic) {
    return outline.parents && std::ranges::any_of(*outline.parents, [&](const auto& each) {
               if (each.partitioning.empty()) return false;
               const auto table = each.name.text();
               if (name == table || name == each.name.table) return true;
               return name.ends_with("." + table) &&
                      topic.starts_with(name.substr(0, name.size() - table.size()));
           });
}

}  // namespace

std::string find_misspelt_exclusion(const table_outline& outline, const sink_options& options,
                                    const std::string& topic) {
    for (const auto& text : options.excluded) {
        const auto item = split_item(text);
        if ((!item.topic.empty() && item.topic != topic) || outline.find(item.column)) continue;
        for (const auto& each : outline.columns) {
            if (base::is_misspelling(item.column, each.name) && options.writes(topic, each.name))
                return "field.exclude.list has " + text + ", but the column of topic " + topic +
                       " is " + each.name +
                       ", which would be written; exclude it too, or limit "
                       "the item to other topics";
        }
    }
    return {};
}

std::string find_misplaced_item(const table_outline& outline, const sink_options& options,
                                const std::string& topic) {
    const bool includes = !options.included.empty();
    const auto is_written = [&](const auto& each) { return options.writes(topic, each.name); };
    for (const auto& text : includes ? options.included : options.excluded) {
        const auto item = split_item(text);
        if (item.topic.empty() || item.topic == topic || !outline.find(item.column)) continue;
        if (includes ? !std::ranges::all_of(outline.columns, is_written)
                     : !options.writes(topic, item.column))
            continue;
        // The worker reports such an exclusion.
        const bool names_table = includes && topic.ends_with("." + item.topic) &&
                                 std::ranges::count(options.inputs, item.topic) == 0;
        if (!names_table && !names_parent(outline, item.topic, topic)) continue;
        return std::string(includes ? "field.include.list" : "field.exclude.list") + " has " +
               text + ", which does not apply to topic " + topic +
               ", so the sink would write what the list should leave out; an item is COLUMN, or "
               "TOPIC:COLUMN with the whole topic of a table or partition";
    }
    return {};
}

}  // namespace weir::connectors::postgres
