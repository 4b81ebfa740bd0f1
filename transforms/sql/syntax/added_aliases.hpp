// added_aliases: Postgres 16 accepts a subquery in FROM without an alias, but libpg_query has the
// grammar of Postgres 15. Inserts the aliases, and maps places back to the user's text. Pure.
#pragma once

#include "transforms/sql/syntax/tokens.hpp"

namespace weir::transforms::sql {

class added_aliases {
  public:
    // `at` is the subquery's opening parenthesis among the tokens. False if there are too many.
    bool add(std::span<const token> tokens, int at, std::string& text);
    int former_place(int at) const;
    // `tree` is the JSON of libpg_query.
    std::string with_former_locations(std::string_view tree) const;

  private:
    std::vector<int> places_;  // in the user's text, ascending
};

}  // namespace weir::transforms::sql
