// written_columns: for records without definitions, which columns the sink has written from each of
// its topics, and which of those are hidden now. Pure.
#pragma once

#include <functional>
#include <map>
#include <set>
#include <span>

#include "base/json/value.hpp"
#include "connect/abi/plugin.h"

namespace weir::connectors::postgres {

// What removes the clear values of a column. `reset`: the sink still writes that column.
enum class clear_value_remedy : std::uint8_t { none, drop, reset };

// The questions of weir_host. A topic is named as the sink reads it.
struct hiding_facts {
    std::function<weir_field_hiding(std::string_view topic, std::string_view column)> step;
    std::function<bool(std::string_view topic, std::string_view column)> may_exclude;
};

class written_columns {
  public:
    using names = std::set<std::string>;

    // The topic's rows have these columns now. Returns the columns whose state has changed.
    names note_row(const std::string& topic, std::span<const std::string_view> columns,
                   const hiding_facts& facts);
    // The source says that it leaves the column out. Returns whether that is news.
    bool note_excluded(const std::string& topic, const std::string& column);
    // The sink's steps may have been edited. Returns whether a state has changed.
    bool note_steps(const hiding_facts& facts);
    // The table has no value in the column.
    void note_empty(const std::string& column, const hiding_facts& facts);

    clear_value_remedy remedy_for(const std::string& column, const hiding_facts& facts) const;
    // Whether the last rows of any topic had the column.
    bool has(const std::string& column) const;
    names all() const;
    bool empty() const { return topics_.empty(); }

    static written_columns from_json(const base::json::value& from);
    base::json::value json() const;

  private:
    // The letters are stored (README.md, "Notes").
    enum class state : char { clear = 'c', hidden = 'h', absent = 'a', excluded = 'x' };

    std::map<std::string, std::map<std::string, state, std::less<>>> topics_;
};

}  // namespace weir::connectors::postgres
