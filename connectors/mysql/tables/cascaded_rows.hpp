// cascaded_rows: corrects the deletes of a statement whose cascades are logged. Pure.
//
// MySQL 9.6 logs a delete with the row that it had read before the cascades. If they reach that
// row, as in a cycle of foreign keys, the row has other values by then, or is deleted already.
#pragma once

#include <set>
#include <span>
#include <unordered_map>

#include "connectors/mysql/model/table.hpp"

namespace weir::connectors::mysql {

class cascaded_rows {
  public:
    using row = std::span<const cdc::cell>;

    struct change {
        std::uint32_t table = 0;  // any number that identifies it
        row before = {};          // empty for an insert
        row after = {};           // empty for a delete
        bool has_key = true;
        bool is_parent = false;  // the table's own deletes can start cascades
        bool changes_foreign_key = false;
    };
    struct correction {
        row before = {};           // lives until the next call
        bool is_repeated = false;  // the row is deleted already
        bool is_doubtful = false;  // its values may be outdated, and cannot be corrected
    };

    explicit cascaded_rows(std::size_t bytes_max = 16 << 20) : bytes_max_(bytes_max) {}

    // Takes each change of a child table, because the binlog does not mark those of a cascade.
    correction follow(const change& logged);
    // Begins the next statement.
    void clear();

  private:
    void add(std::uint32_t table, row before, row after);
    // Returns the row's last values; none if it was deleted before.
    row remove(std::uint32_t table, row logged);
    // Returns the number of erased changes.
    std::size_t erase(std::uint32_t table, row values);
    row latest(std::uint32_t table, row logged);
    void make_room();
    void link(std::string former, std::string next);

    std::size_t bytes_max_;
    std::size_t bytes_ = 0;
    std::unordered_map<std::string, std::string> successors_;  // empty for a deleted row
    std::set<std::uint32_t> updated_;
    std::set<std::uint32_t> overflowed_;  // their updates were dropped for lack of memory
    std::vector<cdc::cell> cells_;
};

}  // namespace weir::connectors::mysql
