// column_history: what records last said about the columns of a table, where the feed's outline
// does not show it: after a column has left the records, or after a restart. Pure.
#pragma once

#include <set>

#include "connectors/postgres/sink/cautions.hpp"

namespace weir::connectors::postgres {

struct column_history {
    std::map<std::string, std::string> types = {};
    std::map<std::string, std::int16_t> digits = {};  // see outline_column::digits
    std::set<std::string> absent = {};  // of those, the ones that the last records lacked
    // Maps the old name of a renamed Avro field to the column that the sink copied it into.
    std::map<std::string, std::string> successors = {};

    bool operator==(const column_history&) const = default;
};

// The last outline, with the columns of `now` that only the history knows.
// Nothing if no outline is known.
std::optional<table_outline> with_history(std::optional<table_outline> before,
                                          const table_outline& now, const column_history& history,
                                          const target_table& table);

// See evolution_plan::copied_aliases. Precedes next_history().
void note_copies(const std::map<std::string, std::string>& copied, column_history& history);

// `stores_outline`: the sink stores the outline itself, so only former columns need an entry.
column_history next_history(column_history history, const outline_change& change,
                            const target_table& table, bool stores_outline);

// A problem for each renamed Avro field whose column lacks the values that rows have under another
// name. `history` is the result of next_history(), and `copied` is evolution_plan::copied_aliases.
std::vector<std::string> uncopied_aliases_of(const outline_change& change,
                                             const target_table& table,
                                             const column_history& history,
                                             const std::map<std::string, std::string>& copied);

}  // namespace weir::connectors::postgres
