// query: a SELECT over a bounded range of a topic. Plain rows are returned one by one, groups at
// the end. Pure; one thread at a time.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "transforms/sql/records/record_row.hpp"
#include "transforms/sql/result_column.hpp"
#include "transforms/sql/syntax/problem.hpp"
#include "transforms/sql/syntax/syntax.hpp"

namespace weir::transforms::sql {

class query {
  public:
    using column = result_column;
    // Given a row, which lives for the call. False: no more are wanted.
    using row_function = std::function<bool(std::span<const datum>)>;

    // `now_us` is what now() gives.
    static result<std::unique_ptr<query>> prepare(
        select_statement of, std::int64_t now_us, topic_shape shape = {},
        const connect::data::record_registries& registries = {});
    ~query();
    query(const query&) = delete;
    query& operator=(const query&) = delete;

    const std::vector<column>& columns() const;
    const record_row& row() const;
    // It gives nothing before finish(): groups, or an order.
    bool waits_for_end() const;
    // No record before that time can be in the result.
    std::optional<std::int64_t> from_us() const;

    // See stream_transform::start_batch().
    void start_batch();
    bool failed_at_registry() const;
    // False: it needs no more records. The error is the record's, unless failed_at_registry().
    std::expected<bool, std::string> take(const topic_record& of, connect::data::arena& memory,
                                          const row_function& give);
    std::expected<void, std::string> finish(connect::data::arena& memory, const row_function& give);

  private:
    struct state;
    explicit query(std::unique_ptr<state> made);
    std::unique_ptr<state> state_;
};

}  // namespace weir::transforms::sql
