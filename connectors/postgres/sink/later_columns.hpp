// later_columns: the columns of a table whose schema is newer than the records that the sink
// replays into it, as after a reset or a restore. The sink leaves them in place until the commit,
// so that they keep their defaults, indexes, grants and views. Pure.
#pragma once

#include <map>
#include <set>

#include "connectors/postgres/sink/outline.hpp"
#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {

struct later_columns {
    std::int64_t number_max = 0;  // the table's last attnum before the replay; 0: it is not newer
    std::set<std::string> unused = {};  // those that the current definition lacks

    bool contains(const target_column* column) const {
        return column != nullptr && column->number != 0 && column->number <= number_max;
    }
    // Whether the column may stay although a definition after `before` lacks it.
    bool may_keep(const target_column& column, const target_table& table,
                  const table_outline& before) const;
};

// Whether the column takes nulls once it has no NOT NULL. A domain may forbid them.
bool can_be_null(const target_column& column);

class later_column_finder {
  public:
    // For the first definition in a topic.
    later_columns find(const target_table& table, const table_outline& first);

  private:
    std::map<std::string, std::set<std::string>> names_;  // by root of partitions
};

// `outline` with the unused columns, from which a plan drops them.
table_outline with_unused(table_outline outline, const later_columns& later);

}  // namespace weir::connectors::postgres
