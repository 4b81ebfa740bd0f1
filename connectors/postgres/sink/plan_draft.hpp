// plan_draft: the steps of an evolution_plan so far, and the table's columns after them. Pure.
#pragma once

#include "connectors/postgres/sink/evolution_plan.hpp"

namespace weir::connectors::postgres {

class plan_draft {
  public:
    explicit plan_draft(const evolution_input& input);

    const evolution_input& input() const { return in_; }
    evolution_plan& plan() { return out_; }
    static std::string quote(std::string_view name) { return connection::identifier(name); }

    // Null if the table has no such column.
    target_column* stored(std::string_view name);
    // The table in which a stored column is altered.
    std::string owner_of(std::string_view column);
    std::string alter_for(std::string_view column) {
        return "ALTER TABLE " + owner_of(column) + " ";
    }
    // Whether the table's relatives have the column too.
    bool is_shared(std::string_view column);
    // The same column in the other outline: by number where both have one, otherwise by name.
    const outline_column* counterpart(const outline_column& column,
                                      const table_outline* other) const;

    void add(std::string sql) { out_.steps.push_back({{std::move(sql)}}); }
    // An empty `to` stands for a drop.
    void note_change(const std::string& from, const std::string& to);
    // Adds an empty column with the type of a stored one.
    void add_column_like(target_column model, const std::string& name);
    void drop_column(const std::string& name);
    void allow_null(const std::string& name);

  protected:
    const evolution_input& in_;
    bool is_partition_;
    std::string alter_;
    bool is_exact_;  // both outlines are
    std::vector<target_column> columns_;
    evolution_plan out_;
};

}  // namespace weir::connectors::postgres
