// keyless_loads: notices that a load repeats the rows of a table without a key. Only `exact` has a
// truncate event before such a load. Pure.
#pragma once

#include <map>

#include "base/json/value.hpp"

namespace weir::connectors::postgres {

struct keyless_row {
    std::string writer;       // several sources may write one topic
    std::string_view marker;  // the event's source.snapshot; empty for a change
    // The table has older rows. Rows of other partitions may have been written first but be newer.
    bool follows_rows = false;
};

class keyless_loads {
  public:
    // Returns whether the row shows that its load repeats older rows.
    bool add(const keyless_row& row);
    // The table is no longer loading. Returns whether that is news.
    bool end_back_fills();
    bool empty() const { return writers_.empty(); }
    bool operator==(const keyless_loads&) const = default;

    static keyless_loads from_json(const base::json::value& from);
    base::json::value json() const;

  private:
    // The load that has written all of a writer's rows so far. The letters are stored.
    enum class first_load : char { ended = 'e', snapshot = 's', back_fill = 'b' };

    std::map<std::string, first_load> writers_;
};

}  // namespace weir::connectors::postgres
