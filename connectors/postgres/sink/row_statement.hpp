// row_statement: the SQL that writes many rows of one layout. Its parameters are text arrays: $1
// numbers the rows, and each further one holds a column. Values are never part of the SQL. Pure.
#pragma once

#include "connect/cdc/reduction.hpp"
#include "connectors/postgres/sink/target_table.hpp"

namespace weir::connectors::postgres {

using namespace connect::cdc;

// `match` identifies the stored row: by its key, or by the two cells that `locate` returns.
struct statement_row {
    std::size_t number = 0;
    sink_row match = {};
    sink_row values = {};
};

enum class row_action : std::uint8_t {
    insert,
    update,          // returns `found`, the numbers of the rows that exist
    update_counted,  // returns no rows; the server counts those that exist
    remove,
    hold,     // saves the kept cells in the table weir_held; returns `found`
    restore,  // inserts rows with their held cells
    locate    // returns `n`, `tableoid` and `ctid` of one stored row for each equal `values`
};

struct row_statement {
    struct array {
        sink_row statement_row::* row;
        std::size_t column;
    };
    std::string sql;
    std::vector<array> arrays;  // from $2 on
    bool is_numbered = true;    // otherwise $1 is empty
};

// Rows with the same layout share a statement.
void set_layout(std::string& out, const statement_row& row, std::span<const std::size_t> key);
row_statement statement_for(row_action action, const target_table& table,
                            std::span<const std::size_t> key, const statement_row& sample);
std::vector<std::string> parameters_of(const row_statement& statement,
                                       std::span<const statement_row> rows);

// The table with its column list, and the lines, for COPY.
std::string copy_target(const target_table& table, sink_row sample);
std::string copy_lines(std::span<const statement_row> rows);

}  // namespace weir::connectors::postgres
