// row_source: FROM and WHERE of a statement. It turns a record into the rows that pass: one for
// each combination of the results of the functions in FROM. Pure; one thread at a time.
//
// Each AND-ed part of WHERE is tested as early as its columns allow, so that a condition on the
// record protects a function in FROM from records that it cannot read.
#pragma once

#include <functional>
#include <memory>

#include "transforms/sql/binder.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/record_row.hpp"

namespace weir::transforms::sql {

// A compiled expression that knows its place and its columns.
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

// Refuses x.* for an x that has no members.
result<void> check_star(const select_output& of, type is);

// How far the values of a row can be relied on. The old row of a change may hold only its key.
enum class row_trust : std::uint8_t {
    complete,
    nulls_unknown,  // a condition that reads a null, or fails, may have held
    none            // every condition may have held
};

class row_source {
  public:
    static constexpr std::size_t rows_max = 1'000'000;  // for one record
    // `is_certain` is false if a condition only may have held.
    using visitor = std::function<result<void>(std::span<const datum> row, bool is_certain)>;

    // Rewrites the select list of `statement`: * is expanded and unnest() moves into FROM.
    static result<std::unique_ptr<row_source>> bind(select_statement& statement, topic_shape shape);

    record_row& row() { return row_; }
    connect::data::arena& constants() { return constants_; }

    // `object` is a row of the record, or null.
    result<void> for_each(const decoded_record& from, const json* object, row_trust trust,
                          const evaluation& in, const visitor& visit);

  private:
    struct from_function {
        row_expression value;
        bool is_set = false;  // a row for each item of the value
        bool is_outer = false;
        std::uint32_t column = 0;
        std::optional<std::uint32_t> ordinality = {};
        type item = {};
    };
    struct scan {
        row_trust trust;
        const evaluation& in;
        const visitor& visit;
        std::size_t rows = 0;
    };

    row_source(std::string alias, topic_shape shape) : row_(std::move(alias), std::move(shape)) {}
    result<void> bind_function(const select_origin& of);
    result<void> bind_condition(const syntax_node& of);
    void expand(const select_output& of, std::vector<select_output>& into) const;
    result<void> filter(std::size_t level, bool is_certain, scan& state);
    result<void> join(std::size_t level, bool is_certain, scan& state);

    connect::data::arena constants_;
    record_row row_;
    std::vector<from_function> functions_;
    std::vector<std::string> function_columns_;  // for *
    // By the number of functions that must have run before.
    std::vector<std::vector<row_expression>> conditions_;
};

}  // namespace weir::transforms::sql
