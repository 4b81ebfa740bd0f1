#include "connectors/postgres/sink/field_lists.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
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

// Whether `name` is that of a table above the topic's, or the topic that it would have.
bool names_parent(const table_outline& outline, const std::string& name, const std::string& topic) {
    return outline.parents && std::ranges::any_of(*outline.parents, [&](const auto& each) {
               const auto table = each.name.text();
               if (name == table || name == each.name.table) return true;
               return name.ends_with("." + table) &&
                      topic.starts_with(name.substr(0, name.size() - table.size()));
           });
}

// Whether `name` is a pattern of the topic, or has characters that the topic has replaced.
bool resembles_topic(std::string name, const std::string& topic) {
    if (base::glob_matches(name, topic)) return true;
    const auto is_replaced = [](char each) {
        return !base::is_letter(each) && !base::is_digit(each) && each != '.' && each != '-';
    };
    std::ranges::replace_if(name, is_replaced, '_');
    return name == topic;
}

// Whether the item's column is a pattern or a list that has this one.
bool covers_column(const std::string& item, const std::string& column) {
    const auto is_column = [&](std::string_view each) { return base::trim(each) == column; };
    return base::glob_matches(item, column) ||
           std::ranges::any_of(base::split(item, ','), is_column);
}

}  // namespace

std::string find_misspelt_exclusion(const table_outline& outline, const sink_options& options,
                                    const std::string& topic, bool is_first_row) {
    for (const auto& text : options.excluded) {
        const auto item = split_item(text);
        if ((!item.topic.empty() && item.topic != topic && !resembles_topic(item.topic, topic)) ||
            outline.find(item.column))
            continue;
        for (const auto& each : outline.columns) {
            const bool is_meant = covers_column(item.column, each.name) ||
                                  (is_first_row && base::is_misspelling(item.column, each.name));
            if (is_meant && options.writes(topic, each.name))
                return std::string("field.exclude.list has ")
                    .append(text)
                    .append(", but the column of topic ")
                    .append(topic)
                    .append(" is ")
                    .append(each.name)
                    .append(
                        ", which would be written; exclude it too, or limit the item to other "
                        "topics");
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
        if (!names_table && !names_parent(outline, item.topic, topic) &&
            !resembles_topic(item.topic, topic))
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
