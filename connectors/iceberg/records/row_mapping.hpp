// row_mapping: turns the records of one shape into rows of one table's columns.
#pragma once

#include "connect/data/toast_placeholder.hpp"
#include "connectors/iceberg/records/record_shape.hpp"
#include "connectors/iceberg/rows/cell_maker.hpp"
#include "connectors/iceberg/table/table.hpp"

namespace weir::connectors::iceberg {

class row_mapping {
  public:
    // The table has the key's columns. It remembers how they are encoded.
    row_mapping(record_shape shape, table& target, run_context& context, std::string_view topic);
    row_mapping(const row_mapping&) = delete;
    row_mapping& operator=(const row_mapping&) = delete;

    const record_shape& shape() const { return shape_; }
    const row_identity& identity() const { return identity_; }
    // Why every record of this shape is bad; empty if not.
    const std::string& refusal() const { return refusal_; }

    // The error makes the record bad.
    using mapped = std::expected<std::span<sink_cell>, std::string>;
    // Of an update, some cells may be unchanged.
    mapped row_of(const weir_record& record, data::arena& memory);
    // The old row of an event; empty if it has none.
    mapped before_of(const weir_record& record, data::arena& memory);
    // A row with only the key that the record deletes.
    mapped key_of(const weir_record& record, data::arena& memory);

    // Warns of the members of untyped records that none has had.
    void note_missing_members();

  private:
    struct entry {
        column_plan plan;
        column_origin origin = column_origin::member;
        bool is_written = false;
        bool is_omitted = false;  // an unchanged TOAST value
        bool is_key = false;
        bool is_retyped = false;  // the record has another type than the column
        bool was_found = false;
        std::size_t hint = 0;
        std::vector<std::string> other_names = {};
    };
    struct key_entry {
        std::size_t column = 0;
        column_plan plan;
        std::size_t hint = 0;
    };

    void plan_columns(const value_source& row, std::string_view topic);
    void find_retyped(const std::vector<column>& own_columns);
    void add_mapped_names(const table_metadata& table);
    void plan_key(const value_source& row, table& target);
    std::span<sink_cell> empty_row(data::arena& memory);
    void set_members(const weir_record& record, const weir_value& object, bool may_be_unchanged,
                     std::span<sink_cell> row, data::arena& memory);
    void set_key(const weir_record& record, std::span<sink_cell> row, data::arena& memory);
    void set(const weir_record& record, const column_plan& plan, const weir_value& value,
             bool is_strict, sink_cell& cell, data::arena& memory);
    mapped finished(std::span<sink_cell> row) const;

    record_shape shape_;
    run_context& context_;
    std::string table_text_;
    std::vector<column> columns_;
    std::vector<entry> entries_;  // by column
    std::vector<key_entry> key_;
    row_identity identity_;
    std::optional<data::toast_placeholder> placeholder_;
    cell_maker maker_;
    std::string refusal_;
    std::string error_;
    bool has_rows_ = false;
};

}  // namespace weir::connectors::iceberg
