// row_source: FROM and WHERE of a statement. It turns a record into the rows that pass: one for
// each combination of the results of the functions in FROM. Pure; one thread at a time.
#pragma once

#include <memory>

#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/binding/select_binding.hpp"

namespace weir::transforms::sql {

class row_source {
  public:
    using visitor = row_steps::visitor;

    // Rewrites the select list of `statement`, which must then be bound in names().
    static result<std::unique_ptr<row_source>> bind(select_statement& statement, topic_shape shape);

    record_row& row() { return state_.row; }
    from_scope& names() { return names_; }
    connect::data::arena& constants() { return state_.constants; }
    // The AND-ed conditions that every row passes.
    std::span<const expression> conditions() const { return builder_.where; }
    // The position of the first function or subquery that can turn one record into several rows.
    std::optional<int> multiplies_at() const;

    // `object` is a row of the record, or null.
    result<void> for_each(const decoded_record& from, const json* object, row_trust trust,
                          const evaluation& in, const visitor& visit);
    // Makes `object` the current row without testing WHERE. Only without multiplies_at().
    result<void> load(const decoded_record& from, const json* object, connect::data::arena& memory);

  private:
    row_source(std::string alias, topic_shape shape, int level)
        : state_{.row = {std::move(alias), std::move(shape)}},
          names_(state_, builder_, nullptr, level) {}

    statement_state state_;
    row_steps steps_{state_.rows};
    step_builder builder_{.into = steps_};
    from_scope names_;
};

}  // namespace weir::transforms::sql
