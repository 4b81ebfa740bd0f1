// field_list: the entries of field.exclude.list, which are COLUMN or TOPIC:COLUMN. Pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace weir::connect::cdc {

// The columns that the entry names in this topic. The list also has the names that a source gives
// them for Avro, so that a column stays excluded when that begins.
std::vector<std::string> columns_named_by(std::string_view entry, std::string_view topic);

// Whether `name` is a pattern of the topic, or has characters that the topic has replaced.
bool resembles_topic(std::string name, const std::string& topic);

struct exclusion_check {
    const std::string& topic;
    std::vector<std::string> columns;  // all of a row
    std::vector<std::string> written;
    // A similar name counts only for a topic's first row, because a later column may well resemble
    // an excluded one. A pattern always counts.
    bool is_first_row = false;
};
// Why the sink must not write the row: an entry misses the column that it is meant for. Empty if
// it may.
std::string find_misspelt_exclusion(const std::vector<std::string>& entries,
                                    const exclusion_check& row);

}  // namespace weir::connect::cdc
