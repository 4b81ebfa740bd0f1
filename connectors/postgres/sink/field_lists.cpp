#include "connectors/postgres/sink/field_lists.hpp"

#include <algorithm>

#include "base/text/glob.hpp"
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

bool is_topic_of_parent(const table_outline& outline, const std::string& topic) {
    return outline.parents && std::ranges::any_of(*outline.parents, [&](const auto& each) {
               return !each.partitioning.empty() && topic.ends_with("." + each.name.text());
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
        const auto is_input = [&](const auto& each) {
            return base::glob_matches(each, item.topic);
        };
        // The worker reports such an exclusion.
        const bool names_table = includes && topic.ends_with("." + item.topic) &&
                                 std::ranges::none_of(options.inputs, is_input);
        if (!names_table && !is_topic_of_parent(outline, item.topic)) continue;
        return std::string(includes ? "field.include.list" : "field.exclude.list") + " has " +
               text + ", which does not apply to topic " + topic +
               ", so the sink would write what the list should leave out; an item is COLUMN, or "
               "TOPIC:COLUMN with the whole topic of a table or partition";
    }
    return {};
}

}  // namespace weir::connectors::postgres
