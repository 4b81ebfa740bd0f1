// written_truncates: tells the host whether a truncate event has erased the rows of other tables in
// its topic. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/json/value.hpp"

namespace weir::connect::cdc {

// A rename keeps the id of a table, and a replacement keeps its name.
struct table_label {
    std::string name;  // "schema.table"
    std::uint32_t id = 0;
};

struct written_truncate {
    std::string topic;
    table_label table;
    std::int64_t run = 0;        // equal for truncates without a row between them
    std::int64_t topic_run = 0;  // the same for the truncates and rows of one topic
};

using topic_tables = std::map<std::string, std::vector<table_label>>;

// The member `truncated` of sdk::table_details_partition.
std::vector<base::json::value> describe_truncates(std::span<const written_truncate> truncates,
                                                  const topic_tables& tables);

}  // namespace weir::connect::cdc
