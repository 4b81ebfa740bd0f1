// query_printer: what `weir sql` prints: rows to standard output; progress, warnings and the first
// failure to standard error.
#pragma once

#include <unistd.h>

#include <chrono>

#include "cli/output.hpp"
#include "cli/verbs/sql/csv_spool.hpp"
#include "cli/verbs/sql/query_rows.hpp"

namespace weir::cli::verbs {

struct printer_options {
    rows_style style;
    bool follows = false;
    bool skips_errors = false;
    bool is_quiet = false;
};

class query_printer {
  public:
    explicit query_printer(const printer_options& options)
        : options_(options), rows_({}, options.style) {}

    // Before the first row.
    void set_columns(std::span<const transforms::sql::result_column> columns);
    // False after a failure.
    bool add(std::span<const transforms::sql::datum> row);
    // Prints the rows that are ready. False: the output is closed.
    bool flush();
    // Adds to the number of records read. `done` is between 0 and 1.
    void show_progress(std::size_t records, double done);

    // Counts the record as skipped, or fails.
    void reject(const connect::data::topic_record& record, std::string_view reason);
    void fail_with(std::string reason);
    bool has_failed() const { return failure_.has_value(); }
    // Printed after the rows, unless the query failed or read nothing.
    void warn(std::string text) { warnings_.push_back(std::move(text)); }
    // The same for what the result means, also if the query read nothing.
    void notice(std::string text) { notices_.push_back(std::move(text)); }
    // Returns the exit code.
    int finish();

  private:
    using clock = std::chrono::steady_clock;
    void print(std::string_view text);
    void print_rows(bool all);
    void print_last_rows();
    void clear_progress();

    printer_options options_;
    query_rows rows_;
    csv_spool spool_;
    bool is_terminal_ = ::isatty(STDOUT_FILENO) == 1;
    output to_{STDOUT_FILENO};
    connect::data::arena memory_;
    std::optional<std::string> failure_;
    std::vector<std::string> warnings_;
    std::vector<std::string> notices_;
    std::size_t records_ = 0;
    std::int64_t skipped_ = 0;
    bool has_progress_ = false;
    clock::time_point began_ = clock::now();
    clock::time_point shown_at_ = began_;
};

// Prints the problem and its line of the query `text`. Returns the exit code.
int refuse_query(const std::string& text, const transforms::sql::problem& what);

}  // namespace weir::cli::verbs
