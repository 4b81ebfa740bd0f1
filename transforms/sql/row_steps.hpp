// row_steps: FROM and WHERE at run time, as nested loops over the rows of functions and subqueries.
// Pure; one thread at a time.
#pragma once

#include <functional>
#include <memory>

#include "transforms/sql/derived_value.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/syntax/problem.hpp"

namespace weir::transforms::sql {

// A compiled expression that knows its place and the columns of the record that it depends on.
class row_expression {
  public:
    explicit row_expression(const expression& of);
    result<datum> run(std::span<const datum> row, const evaluation& in);
    bool reads_null(std::span<const datum> row) const;

    type is;
    int at;
    std::vector<std::uint32_t> columns;
    bool is_column;  // nothing but columns[0]

  private:
    program program_;
};

// How far the values of a row can be relied on. The old row of a change may hold only its key.
enum class row_trust : std::uint8_t {
    complete,
    nulls_unknown,  // a condition that reads a null, or fails, may have held
    none            // every condition may have held
};

// The rows of one function or subquery.
struct row_set {
    row_expression cells;  // an array with the columns of all rows in turn
    std::vector<std::shared_ptr<derived_value>> columns;
    bool is_one_value = false;  // `cells` is the only column of the only row instead
    datum current = {};         // the result of `cells`

    std::size_t row_count() const;
};

// One loop. Several sets advance together, and those that end early yield nulls.
struct row_step {
    std::vector<row_set> sets;
    std::shared_ptr<derived_value> number;  // of the row, from 1; null in the row of nulls
    bool is_outer = false;                  // yields a row of nulls if no row passes `on`
    std::vector<std::shared_ptr<derived_value>> computed;  // valid until this loop advances
    std::vector<row_expression> on;
    std::vector<row_expression> where;

    void forget_computed();
};

class row_steps {
  public:
    static constexpr std::size_t rows_max = 1'000'000;  // for one record
    // `is_certain` is false if a condition only may have held.
    using visitor = std::function<result<void>(std::span<const datum> row, bool is_certain)>;
    struct scan {
        std::span<const datum> row;  // the columns of the record
        row_trust trust;
        const evaluation& in;
        const visitor& visit;
        const bool* is_done = nullptr;  // the visitor sets it to end the scan
    };

    // `rows` counts the rows of all loops of a statement for one record.
    explicit row_steps(std::size_t& rows) : rows_(rows) {}
    result<void> run(const scan& state) { return filter(0, true, state); }

    // The first step has no sets and runs once.
    std::vector<row_step> steps = std::vector<row_step>(1);

  private:
    result<void> filter(std::size_t level, bool is_certain, const scan& state);
    result<void> join(std::size_t level, bool is_certain, const scan& state);

    std::size_t& rows_;
};

// Computes `value` when it is first read after row_step::forget_computed().
std::shared_ptr<derived_value> make_computed_value(const expression& value);

}  // namespace weir::transforms::sql
