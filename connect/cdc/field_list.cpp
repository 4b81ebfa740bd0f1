#include "connect/cdc/field_list.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/avro_name.hpp"
#include "base/text/glob.hpp"
#include "base/text/lists.hpp"
#include "base/text/nearest_name.hpp"

namespace weir::connect::cdc {
namespace {

// Whether the item's column is a pattern or a list that has this one.
bool covers_column(const std::string& item, const std::string& column) {
    const auto is_column = [&](std::string_view each) { return base::trim(each) == column; };
    return base::glob_matches(item, column) ||
           std::ranges::any_of(base::split(item, ','), is_column);
}

}  // namespace

std::vector<std::string> columns_named_by(std::string_view entry, std::string_view topic) {
    std::vector<std::string> out = {std::string(entry)};
    if (entry.starts_with(topic) && entry.substr(topic.size()).starts_with(':'))
        out.emplace_back(entry.substr(topic.size() + 1));
    auto name = out.back();
    if (name.contains(':')) return out;
    out.push_back(base::adjusted_name(name, base::name_adjustment::avro_unicode));
    std::ranges::replace(name, '.', '_');
    out.push_back(base::adjusted_name(name, base::name_adjustment::avro));
    return out;
}

bool resembles_topic(std::string name, const std::string& topic) {
    if (base::glob_matches(name, topic)) return true;
    const auto is_replaced = [](char each) {
        return !base::is_letter(each) && !base::is_digit(each) && each != '.' && each != '-';
    };
    std::ranges::replace_if(name, is_replaced, '_');
    return name == topic;
}

std::string find_misspelt_exclusion(const std::vector<std::string>& entries,
                                    const exclusion_check& row) {
    for (const auto& entry : entries) {
        const auto colon = entry.find(':');
        const auto topic = colon == entry.npos ? "" : entry.substr(0, colon);
        const auto column = entry.substr(colon + 1);
        if ((!topic.empty() && topic != row.topic && !resembles_topic(topic, row.topic)) ||
            std::ranges::count(row.columns, column) > 0)
            continue;
        const auto meant = std::ranges::find_if(row.written, [&](const std::string& each) {
            return covers_column(column, each) ||
                   (row.is_first_row && base::is_misspelling(column, each));
        });
        if (meant == row.written.end()) continue;
        return "field.exclude.list has " + entry + ", but the column of topic " + row.topic +
               " is " + *meant +
               ", which would be written; exclude it too, or limit the item to other topics";
    }
    return {};
}

}  // namespace weir::connect::cdc
