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

// `table` is any number that identifies a table.
class cascaded_rows {
  public:
    using row = std::span<const cdc::cell>;

    explicit cascaded_rows(std::size_t bytes_max = 16 << 20) : bytes_max_(bytes_max) {}

    // A cascade has updated a row.
    void add(std::uint32_t table, row before, row after);
    // Forgets the change of a row with these values. Returns whether there was one.
    bool forget(std::uint32_t table, row values);
    // Deletes a row. Returns its last values, which live until the next call; none if it was
    // deleted before.
    row remove(std::uint32_t table, row logged);
    // Whether updates of the table were dropped for lack of memory. It is returned once.
    bool take_overflow(std::uint32_t table) { return overflowed_.erase(table) > 0; }
    void clear();

  private:
    row latest(std::uint32_t table, row logged);
    void make_room();
    void link(std::string former, std::string next);

    std::size_t bytes_max_;
    std::size_t bytes_ = 0;
    std::unordered_map<std::string, std::string> successors_;  // empty for a deleted row
    std::set<std::uint32_t> updated_;
    std::set<std::uint32_t> overflowed_;
    std::vector<cdc::cell> cells_;
};

}  // namespace weir::connectors::mysql
