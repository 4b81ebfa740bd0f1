// view_transform: makes the transform for SQL that keeps state, and runs such SQL once. Pure.
#pragma once

#include "connect/data/stateful_transform.hpp"
#include "transforms/sql/result_column.hpp"
#include "transforms/sql/syntax/syntax.hpp"
#include "transforms/sql/values/datum.hpp"

namespace weir::transforms::views {

// The transform for any SQL of a [transform.NAME], with or without state.
connect::data::made_stream make_transform(const connect::data::stream_definition& definition);
// The same with a limit for the changes that each operator gathers in memory, so that a test
// reaches that limit with a few rows.
connect::data::made_stream make_transform_with_cache(
    const connect::data::stream_definition& definition, std::optional<std::size_t> cache_bytes);

// Receives the result of a query within the publish() that follows end_input().
struct query_output {
    std::function<void(std::span<const sql::result_column>)> on_columns;  // once, first
    std::function<bool(std::span<const sql::datum>)> on_row;              // false: no more
    std::int64_t now_us = 0;                                              // for now()
};

// Whether the SQL compares rows with now() or its relatives.
bool follows_clock(const std::string& sql);
// Whether sql::query cannot run it: it joins, ranks, has windows or groups within a subquery.
bool needs_operators(const sql::select_statement& query);

// The result is stateful(). Its rows need no key and no record is late. Streams are joined like
// tables. Call publish() once, at the end; a row's error is an error unless `is_tolerant`.
connect::data::made_stream make_query(const connect::data::stream_definition& definition,
                                      query_output output);

}  // namespace weir::transforms::views
