// projection: the select list of a transform. Columns named _key, _topic, _timestamp, _headers and
// _value set that part of the record; the others are the members of its value. Pure.
#pragma once

#include <array>

#include "transforms/sql/binding/row_source.hpp"

namespace weir::transforms::streams {

namespace data = connect::data;
using data::topic_record;
using sql::json;
using sql::refuse;
using sql::result;
using row_cells = std::span<const sql::datum>;

struct output_column {
    std::string name;
    sql::row_expression value;
    bool is_all = false;  // stands for the members of its value
    bool is_from_star = false;
    // For Debezium events: keep the encoding of the input; write a string whatever the type is.
    bool is_copied = false;
    bool is_string = false;
    int scale = -1;  // of a numeric, if all its values have the same
};

struct value_member {
    std::string name;
    sql::type is;
};

class projection {
  public:
    // Unless `is_tolerant`, a time that no record can have is replaced instead of refused.
    static result<projection> bind(const sql::select_statement& statement, sql::from_scope& names,
                                   bool is_tolerant);

    std::vector<output_column>& columns() { return columns_; }
    bool has_raw_value() const { return parts_[part::value].has_value(); }
    bool replaces_headers() const { return parts_[part::headers].has_value(); }
    // Whether the value is the input's, byte for byte.
    bool copies_value() const;
    // Whether the key or the value is _key_bytes or _value_bytes, which may be Avro.
    bool copies_bytes(bool of_key) const;
    const sql::row_expression* key_part() const {
        return parts_[part::key] ? &*parts_[part::key] : nullptr;
    }
    const sql::row_expression* topic_part() const {
        return parts_[part::topic] ? &*parts_[part::topic] : nullptr;
    }
    // The types of the members of the value; empty if they vary, or if JSON alone preserves them.
    data::typed_columns declared_columns() const;
    // Whether a jsonb column may be written as data::json_null_text.
    bool marks_json_null() const { return marks_json_null_; }
    void leave_json_null_unmarked() { marks_json_null_ = false; }
    // Whether the topic or the key is computed from a column that is null in this row.
    bool target_reads_null(row_cells row) const;

    // Each sets its parts of `into`, which starts as the input record. An empty topic means the
    // statement's own. What they set lives as long as the memory of the batch.
    result<void> set_target(row_cells row, const sql::evaluation& in, topic_record& into);
    result<void> set_details(row_cells row, const sql::evaluation& in, topic_record& into);
    result<void> set_value(row_cells row, const sql::evaluation& in, topic_record& into);
    // The members as an object. With `errors_are_null` it does not fail.
    result<json> object(row_cells row, const sql::evaluation& in, bool errors_are_null);

  private:
    enum part : std::uint8_t { key, topic, timestamp, headers, value, count };
    using optional_text = std::optional<std::string_view>;

    explicit projection(sql::record_row& row) : row_(&row) {}
    result<void> add_part(part which, sql::expression bound, sql::binder& with);
    result<void> add_column(const sql::select_output& written, const sql::expression& bound);
    result<optional_text> bytes_of(part which, row_cells row, const sql::evaluation& in);
    result<optional_text> restored(const json& of, int at, data::arena& memory);
    result<void> set_timestamp(row_cells row, const sql::evaluation& in, topic_record& into);
    result<void> set_headers(row_cells row, const sql::evaluation& in, topic_record& into);
    result<json> json_of(sql::row_expression& of, row_cells row, const sql::evaluation& in);
    optional_text text_of(const json& of, data::arena& memory);
    void drop_repeated_members();

    sql::record_row* row_;
    std::vector<output_column> columns_;
    std::array<std::optional<sql::row_expression>, part::count> parts_;
    std::vector<value_member> row_members_;  // if the value is a whole row
    std::string default_topic_;
    bool is_tolerant_ = false;
    bool has_warned_of_time_ = false;
    bool reads_headers_ = false;
    bool marks_json_null_ = false;
    std::vector<const sql::unchanged_value*> passed_on_;  // those that have had their warning
    bool has_warned_of_bytes_ = false;
    // Reused from row to row.
    struct member {
        json name;
        json value;
        std::size_t position = 0;
        bool is_named = false;  // not by a *
    };
    std::vector<member> members_;
    std::string text_;
};

}  // namespace weir::transforms::streams
