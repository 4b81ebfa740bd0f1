// partition_lists: the records of weir-cuts that list the topics of each partitioned table, as
// ../FORMAT.md specifies them. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "base/json/value.hpp"

namespace weir::connect::worker::core {

// By the topic that the table would have. A list is sorted, and empty if a partition is missing.
using partition_lists = std::map<std::string, std::vector<std::string>>;

std::string partitions_key(std::string_view writer);
bool is_partitions_key(std::string_view key);
std::string write_partitions(const partition_lists& lists);

// The latest lists of all sources.
class partition_listing {
  public:
    // Takes any record of weir-cuts.
    void take(std::string_view key, std::string_view value);
    partition_lists lists() const;

  private:
    std::vector<std::pair<std::string, partition_lists>> by_key_;  // the latest first
};

base::json::value json_of(const partition_lists& lists);
partition_lists partitions_in(const base::json::value& object);

}  // namespace weir::connect::worker::core
