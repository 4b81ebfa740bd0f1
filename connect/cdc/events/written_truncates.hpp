// written_truncates: tells the host whether a truncate event has erased the rows of other tables in
// its topic. Pure.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/json/value.hpp"

namespace weir::connect::cdc {

struct written_truncate {
    std::string topic;
    std::string table;     // "schema.table"
    std::int64_t run = 0;  // equal for truncates without a row between them
};

// The captured tables of each topic, as "schema.table".
using topic_tables = std::map<std::string, std::set<std::string>>;

// The member `truncated` of sdk::table_details_partition.
std::vector<base::json::value> describe_truncates(std::span<const written_truncate> truncates,
                                                  const topic_tables& tables);

}  // namespace weir::connect::cdc
