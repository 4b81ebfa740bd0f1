// rows: records as the lines of a file: JSON Lines, CSV (RFC 4180) or raw bytes with a delimiter.
// Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "connect/abi/plugin.h"
#include "connect/files/record_fields.hpp"
#include "connect/files/value_text.hpp"

namespace weir::connect::files {

enum class row_format : std::uint8_t { json, csv, raw };

struct row_options {
    row_format format = row_format::json;
    std::string delimiter = "\n";      // raw
    std::vector<std::string> columns;  // csv; empty: the fields of a file's first record
    char separator = ',';
    bool header = true;
    bool escapes_formulas = false;
    bool is_java_text = false;         // raw: values as Java prints them, null too
    std::vector<record_field> fields;  // json and raw; empty: the value alone
    bool is_base64 = false;            // raw: the value too
    bool has_base64_decimals = false;  // json
    bool is_array = false;             // json: one array instead of lines
    bool ends_last_row = true;         // json and raw: false puts the delimiter between rows
};

// Writes the rows of one file.
class row_writer {
  public:
    explicit row_writer(const row_options& options) : options_(&options) {}

    // Appends the record's row, and before the first one the header. Empty, or the reason why the
    // record has no row; then nothing is appended.
    std::string_view append(std::string& out, const weir_value& value) {
        if (options_->format == row_format::json) return append_json_line(out, value);
        return options_->format == row_format::raw ? append_raw(out, value)
                                                   : append_csv(out, value);
    }
    // The same, also with the options that need more than the value.
    std::string_view append(std::string& out, const weir_record& record);
    // Appends what follows the last row, once.
    void end(std::string& out);
    // The file has its header already.
    void skip_header() { has_header_ = true; }
    // Fields that no column has; their number grows with each row.
    std::uint64_t left_out() const { return left_out_; }
    // The names of such fields that were not returned before; only the first few.
    std::vector<std::string> take_left_out_names();

    // Why the last record had no row.
    enum class refusal : std::uint8_t {
        bad,
        empty,       // it has no data that could be lost
        extra_field  // it fits a file with wider_columns()
    };
    refusal last_refusal() const { return refusal_; }
    std::vector<std::string> wider_columns() const;
    // Before the first row, if the options have no columns.
    void set_columns(std::vector<std::string> columns) { columns_ = std::move(columns); }

  private:
    static std::string_view append_json_line(std::string& out, const weir_value& value);
    std::string_view append_raw(std::string& out, const weir_value& value) const;
    std::string_view append_csv(std::string& out, const weir_value& value);
    bool read_fields(const weir_value& value);
    void append_cell(std::string& out, std::string_view name, std::size_t hint);
    void append_header(std::string& out);
    bool has_column(std::size_t field_index) const;
    void leave_out(std::string_view name);

    struct field {
        std::string_view name;
        const weir_value* value = nullptr;  // or
        std::string_view json;
    };
    const row_options* options_;
    std::vector<std::string> columns_;
    std::vector<field> fields_;       // of the record at hand
    std::vector<json_field> parsed_;  // what they view
    std::string cell_;
    std::uint64_t left_out_ = 0;
    std::vector<std::string> left_out_names_;
    std::size_t taken_names_ = 0;
    refusal refusal_ = refusal::bad;
    bool has_header_ = false;  // or the first row of another format
    bool has_ended_ = false;
};

// Whether rows with the columns of `options` would stand under other names in a CSV file that
// begins with `head`. A header that only spells a name differently still fits.
bool contradicts_header(const row_options& options, std::string_view head);

// The columns and the separator as one line, which is stored beside a file that is appended to.
std::string column_list(const row_options& options);

struct csv_file {
    std::string_view head;
    std::string_view column_list;  // of its rows; empty if it is not known
};
// Whether an edit of `columns` would put values under another name, or without a header, in
// another place.
bool contradicts_earlier_columns(const row_options& options, const csv_file& file);

// Finds where the rows of a file that was cut off anywhere end. Takes the file piece by piece.
class row_end_finder {
  public:
    explicit row_end_finder(const row_options& options)
        : delimiter_(options.format == row_format::raw ? options.delimiter : "\n"),
          quotes_(options.format == row_format::csv) {}
    void take(std::string_view piece);
    // Behind the last whole row.
    std::uint64_t end() const { return end_; }

  private:
    std::string delimiter_;
    bool quotes_;
    bool inside_ = false;
    std::string tail_;  // shorter than the delimiter
    std::uint64_t seen_ = 0;
    std::uint64_t end_ = 0;
};

}  // namespace weir::connect::files
