// table_activity: what an event_writer has done with the changes of each table. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "connect/cdc/model/relation.hpp"

namespace weir::connect::cdc {

// The bit of the operation c, u, d or t, or 0; w is a delete that a step rewrites as a row. It is
// stored (slot/FORMAT.md).
constexpr std::uint32_t operation_bit(char letter) {
    const auto place = std::string_view("cudtw").find(letter);
    return place == std::string_view::npos ? 0 : 1U << place;
}

struct table_activity {
    bool has_rows = false;      // records were written
    std::uint32_t skipped = 0;  // bits of the operations that skipped.operations has left out
    bool has_deletes = false;   // among the records
    bool has_truncates = false;
    std::string lost_key = {};    // a key column whose value could not be represented, and why
    std::string lost_value = {};  // the same for any column
};
// By "schema.table".
using table_activities = std::map<std::string, table_activity>;

class activity_log {
  public:
    // Called for each row, so it allocates only for a table's first one.
    table_activity& of(const relation& table) {
        const std::pair version(table.id, table.version);
        if (last_ != nullptr && version == last_version_) return *last_;
        name_.assign(table.schema).append(".").append(table.table);
        last_version_ = version;
        last_ = &tables_[name_];
        return *last_;
    }
    table_activities take() {
        last_ = nullptr;
        return std::exchange(tables_, {});
    }

  private:
    table_activities tables_;
    table_activity* last_ = nullptr;
    std::pair<oid, std::uint64_t> last_version_;
    std::string name_;
};

}  // namespace weir::connect::cdc
