// query_rows: rows of a query as a table, CSV or JSON. With *, a row can bring columns that earlier
// rows lacked. A table then repeats its heading; CSV needs its heading last (csv_spool). Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/json/value.hpp"
#include "transforms/sql/query.hpp"

namespace weir::cli::verbs {

// `cells` is for the console: a JSON array of texts for each row, without a heading.
enum class rows_format : std::uint8_t { table, csv, json, cells };

struct rows_style {
    rows_format format = rows_format::table;
    bool escapes_formulas = true;  // in CSV
    bool defers_heading = false;   // take() omits the heading of CSV, so that it can still grow
};

class query_rows {
  public:
    query_rows(std::vector<transforms::sql::query::column> columns, rows_style style)
        : columns_(std::move(columns)), style_(style) {}

    std::expected<void, std::string> add(std::span<const transforms::sql::datum> row,
                                         connect::data::arena& memory);
    // The text that is ready. The first rows wait for each other, unless `all` is set.
    std::string take(bool all);
    std::string heading() const;
    base::json::value columns_json() const;
    std::size_t column_count() const { return shown_.size(); }
    std::int64_t count() const { return count_; }

  private:
    struct cell {
        std::size_t column = 0;  // of the query
        std::string name;
        std::optional<std::string> text;
        bool is_number = false;
    };
    struct shown_column {
        std::string name;
        std::size_t width = 0;
        bool is_number = true;
    };
    using placed_row = std::vector<std::optional<std::string>>;  // by shown column

    std::expected<std::vector<cell>, std::string> cells_of(
        std::span<const transforms::sql::datum> row, connect::data::arena& memory) const;
    std::expected<std::string, std::string> json_of(std::span<const transforms::sql::datum> row,
                                                    connect::data::arena& memory) const;
    placed_row place(std::vector<cell> cells);
    void begin();
    std::string line_of(const placed_row& row, bool is_heading = false) const;

    std::vector<transforms::sql::query::column> columns_;
    rows_style style_;
    std::vector<shown_column> shown_;
    std::map<std::pair<std::size_t, std::string>, std::size_t> places_;  // in shown_
    std::vector<placed_row> waiting_;
    std::string out_;
    std::int64_t count_ = 0;
    bool has_begun_ = false;
};

}  // namespace weir::cli::verbs
