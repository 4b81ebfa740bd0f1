#include "connectors/postgres/sink/field_lists.hpp"

#include <algorithm>

#include "connect/cdc/field_list.hpp"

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

// Whether `name` is that of a table above the topic's, or the topic that it would have.
bool names_parent(const table_outline& outline, const std::string& name, const std::string& topic) {
    return outline.parents && std::ranges::any_of(*outline.parents, [&](const auto& each) {
               const auto table = each.name.text();
               if (name == table || name == each.name.table) return true;
               return name.ends_with("." + table) &&
                      topic.starts_with(name.substr(0, name.size() - table.size()));
           });
}

}  // namespace

std::string find_misspelt_exclusion(const table_outline& outline, const sink_options& options,
                                    const std::string& topic, bool is_first_row) {
    connect::cdc::exclusion_check row{topic, {}, {}, is_first_row};
    for (const auto& each : outline.columns) {
        row.columns.push_back(each.name);
        if (options.writes(topic, each.name)) row.written.push_back(each.name);
    }
    return connect::cdc::find_misspelt_exclusion(options.excluded, row);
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
        if (!names_table && !names_parent(outline, item.topic, topic) &&
            !connect::cdc::resembles_topic(item.topic, topic))
            continue;
        return std::string(includes ? "field.include.list has " : "field.exclude.list has ")
            .append(text)
            .append(", which does not apply to topic ")
            .append(topic)
            .append(
                ", so the sink would write what the list should leave out; an item is COLUMN, or "
                "TOPIC:COLUMN with the whole topic of a table or partition");
    }
    return {};
}

}  // namespace weir::connectors::postgres
