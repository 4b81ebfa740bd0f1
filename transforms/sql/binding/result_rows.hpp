// result_rows: what a select does after WHERE: groups, the select list, DISTINCT, ORDER BY and
// LIMIT. result_binding.cpp binds it. Pure; one thread at a time.
#pragma once

#include <functional>
#include <unordered_map>
#include <unordered_set>

#include "transforms/sql/binding/group_binder.hpp"
#include "transforms/sql/derived_value.hpp"
#include "transforms/sql/program.hpp"
#include "transforms/sql/result_column.hpp"
#include "transforms/sql/scope.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

class result_rows {
  public:
    // Given a row, which lives for the call. False: no more are wanted.
    using row_function = std::function<bool(std::span<const datum>)>;
    using outcome = std::expected<void, std::string>;
    // What rows may take up in memory while they wait for the end.
    static constexpr std::size_t bytes_max = std::size_t{1} << 30;

    // The select list is expanded already.
    static result<std::unique_ptr<result_rows>> bind(const select_statement& of, scope& names,
                                                     connect::data::arena& constants);

    const std::vector<result_column>& columns() const { return columns_; }
    // It gives nothing before finish(): groups, or an order.
    bool waits_for_end() const { return is_grouped_ || !order_.empty(); }
    // More rows change nothing: the limit is reached, or the memory is used up.
    const bool& is_full() const { return is_full_; }

    // Forgets all rows, for another run.
    void clear();
    // `row` has the columns of the record.
    outcome add(std::span<const datum> row, const evaluation& in, const row_function& give);
    outcome finish(std::span<const datum> row, const evaluation& in, const row_function& give);

  private:
    class group_places;
    struct bound_value {
        program by;
        type is;
    };
    struct group_key {
        bound_value of;
        std::shared_ptr<derived_value> value;
    };
    struct sort_key {
        type is;
        bool is_descending = false;
        bool nulls_first = false;
    };
    struct bound_aggregate {
        aggregate_call call;
        std::optional<program> filter;
        std::vector<bound_value> cells;  // the arguments, then the sort keys
        std::vector<sort_key> order;
        std::shared_ptr<derived_value> value;
        std::vector<datum> current;  // `cells` for the current row
        bool takes_current = false;
    };
    using row_list = std::vector<std::vector<datum>>;
    // An aggregate with an order keeps its rows and accumulates them at the end.
    struct aggregate_state {
        std::unique_ptr<accumulator> values;
        row_list rows;
    };
    struct group {
        std::vector<stored_value> keys;
        std::vector<aggregate_state> aggregates;
    };

    static result<std::unique_ptr<result_rows>> bind_preferring(const select_statement& of,
                                                                scope& names,
                                                                connect::data::arena& constants,
                                                                bool prefers_input);
    result<void> bind_outputs(const select_statement& of, binder& with, scope& names);
    result<void> bind_limits(const select_statement& of, binder& with);

    group& group_of(std::string identity, std::span<const datum> keys);
    static outcome load_arguments(bound_aggregate& aggregate, std::span<const datum> row,
                                  const evaluation& in);
    static bool finish_aggregate(const bound_aggregate& aggregate, aggregate_state& state,
                                 call_context& in);
    outcome collect(std::span<const datum> row, const evaluation& in);
    outcome put(std::span<const datum> row, const evaluation& in, const row_function& give);
    outcome put_groups(std::span<const datum> row, const evaluation& in, const row_function& give);
    void pass(std::span<const datum> cells, const row_function& give);
    void keep(std::vector<datum>& cells);
    // The last cells of each row are its sort keys.
    static void sort(row_list& rows, std::span<const sort_key> order, connect::data::arena& memory);
    bool is_too_large() const;

    std::vector<result_column> columns_;
    std::vector<bound_value> outputs_;  // the columns, then the sort keys
    std::vector<sort_key> order_;
    bool is_grouped_ = false;
    bool is_distinct_ = false;
    std::vector<group_key> keys_;
    std::vector<bound_aggregate> aggregates_;
    std::optional<program> having_;
    std::int64_t limit_ = INT64_MAX;
    std::int64_t offset_ = 0;

    std::unordered_map<std::string, group> groups_;
    std::unordered_set<std::string> seen_;
    connect::data::arena kept_;
    connect::data::arena aggregated_;  // for aggregate_state::rows
    row_list waiting_;
    std::vector<datum> cells_;  // of the current row
    std::size_t bytes_ = 0;
    std::int64_t passed_ = 0;  // with those that OFFSET skips
    bool is_full_ = false;
};

}  // namespace weir::transforms::sql
