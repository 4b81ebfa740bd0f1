// member_sample: finds misspelt names within a JSON column. It is shown the first values of the
// column, and reports the members that the statement reads but none of them has. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {

// The names of the members of some objects, up to a limit.
class name_sample {
  public:
    void take(const json& object);
    std::string suggestion_for(std::string_view name, std::string_view what) const;

  private:
    std::set<std::string, std::less<>> names_;
};

class member_sample {
  public:
    // `path` leads from the column to the member.
    void add(std::vector<std::string> path, int at);
    bool is_empty() const { return members_.empty(); }
    void take(const json& value);
    void report(std::string_view column, std::vector<problem>& into) const;

  private:
    struct member {
        std::vector<std::string> path;
        int at = -1;
        bool had_parent = false;
        bool was_there = false;
        name_sample siblings = {};
    };
    std::vector<member> members_;
};

}  // namespace weir::transforms::sql
