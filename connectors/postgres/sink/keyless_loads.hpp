// keyless_loads: notices that a load repeats rows that have no key. Only `exact` has a truncate
// event before such a load. Pure.
#pragma once

#include <map>
#include <optional>

#include "base/json/value.hpp"

namespace weir::connectors::postgres {

struct keyless_row {
    std::string writer;        // several sources may write one topic
    std::string_view marker;   // the event's source.snapshot; empty for a change
    bool begins_load = false;  // by its header; a snapshot's first row also has a marker for that
    // The table has older rows. Rows of other partitions may have been written first but be newer.
    bool follows_rows = false;
    // This first row of a snapshot has a complete key. Later rows may have a null in theirs.
    bool has_key = false;
};

class keyless_loads {
  public:
    // What has written all of a writer's rows so far; `reload`: a further snapshot has begun. The
    // letters are stored.
    enum class origin : char { snapshot = 's', back_fill = 'b', other = 'o', reload = 'r' };

    // Returns whether the row shows that its load may repeat older rows.
    bool add(const keyless_row& row);
    std::optional<origin> origin_of(const std::string& writer) const;
    bool empty() const { return writers_.empty(); }
    bool operator==(const keyless_loads&) const = default;

    static keyless_loads from_json(const base::json::value& from);
    base::json::value json() const;

  private:
    std::map<std::string, origin> writers_;
};

}  // namespace weir::connectors::postgres
