// written_truncates: tells the host whether a truncate event has erased the rows of other tables in
// its topic. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "base/json/value.hpp"
#include "connect/abi/plugin.h"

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

// The truncate events of one batch.
class truncate_list {
  public:
    // Sets its topic_run. `earlier` are the records of the batch that precede the event.
    void add(written_truncate truncate, std::span<const weir_record> earlier);
    void clear() { *this = {}; }
    std::span<const written_truncate> all() const { return truncates_; }

  private:
    struct place {
        std::size_t truncate = 0;  // in truncates_
        std::size_t record = 0;    // in the batch
    };
    std::vector<written_truncate> truncates_;
    std::map<std::string, place> last_;  // by topic
};

using topic_tables = std::map<std::string, std::vector<table_label>>;

// The member `truncated` of sdk::table_details_partition.
std::vector<base::json::value> describe_truncates(std::span<const written_truncate> truncates,
                                                  const topic_tables& tables);

}  // namespace weir::connect::cdc
