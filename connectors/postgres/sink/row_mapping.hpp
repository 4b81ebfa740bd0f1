// row_mapping: how the records of one shape become writes to one target table. Pure.
#pragma once

#include <set>

#include "connect/cdc/event_parts.hpp"
#include "connect/cdc/reduction.hpp"
#include "connect/data/row_form.hpp"
#include "connect/data/toast_placeholder.hpp"
#include "connectors/postgres/sink/column_limit.hpp"
#include "connectors/postgres/sink/outline.hpp"
#include "connectors/postgres/sink/value_text.hpp"

namespace weir::connectors::postgres {

using namespace connect::cdc;

// What records have in common if they share a mapping.
struct record_shape {
    const weir_schema* schema = nullptr;  // of the row; null: untyped
    const weir_schema* key_schema = nullptr;
    key_mode keys = key_mode::none;
    std::vector<std::string> key;  // the columns; empty: none
    bool is_event = false;
    bool has_null_key = false;  // a row of a view, such as the group of nulls
    bool only_deletes = false;  // the table may not be ready for rows with this key
    // Columns that the source has dropped. If one is named _value, for example, the sink keeps its
    // values instead of writing the record into it.
    std::set<std::string> former_columns = {};
};

// Whether the record's key has the members that `shape` expects.
bool has_key_of(const record_shape& shape, const weir_record& record, const sink_options& options);
std::vector<std::string> key_columns_of(const weir_record& record, key_mode keys,
                                        const sink_options& options);
// The table that the record needs; for an untyped record, only its key columns. `former` is the
// outline of the earlier records, or null.
table_outline outline_of(const record_shape& shape, const weir_record& record,
                         const table_outline* former);

class row_mapping {
  public:
    struct tools {
        connect::data::arena& memory;
        value_writer& values;
    };
    template <class T>
    using mapped = std::expected<T, std::string>;  // or why the record is bad

    // The table has the key's columns. It and the options outlive the mapping.
    row_mapping(record_shape shape, const target_table& table, const sink_options& options,
                std::string_view topic);

    const record_shape& shape() const { return shape_; }
    const std::vector<std::size_t>& key() const { return key_; }
    std::span<const column_limit> limits() const { return limits_; }
    void set_limits(std::vector<column_limit> limits) { limits_ = std::move(limits); }
    // The members of a typed row, except those of the key, which is written whatever a step does.
    std::vector<std::string_view> value_names() const;
    // Whether any column has received a member or the whole value.
    bool has_content() const { return has_content_; }
    // The same for the last row alone.
    bool has_row_content() const { return has_row_content_; }
    bool takes_text() const {
        return table_->index_of("message") ||
               (options_->fills_record_columns && table_->index_of("_value"));
    }

    // `is_update`: the record may lack unchanged values.
    mapped<std::span<sink_cell>> row_of(const weir_record& record, bool is_update,
                                        const tools& with);
    // The old row of an event; empty if it has none.
    mapped<sink_row> before_of(const weir_record& record, const tools& with);
    // Only the key's cells; of an event, from its old row if they are in the value.
    mapped<sink_row> key_of(const weir_record& record, const tools& with);

  private:
    struct member {
        std::string name;
        std::size_t column = SIZE_MAX;  // SIZE_MAX: it is not written
        value_source from;
        bool is_omitted = false;  // an unchanged value
        bool was_seen = false;
    };

    std::span<sink_cell> empty_row(const tools& with);
    mapped<std::span<sink_cell>> finished(std::span<sink_cell> row);
    void set(std::span<sink_cell> row, const member& to, const weir_value& value,
             const tools& with);
    void set_members(std::span<sink_cell> row, const weir_value& object, bool is_update,
                     const tools& with);
    void set_lacking(std::span<sink_cell> row, bool is_update);
    void set_key(std::span<sink_cell> row, const weir_record& record, const tools& with);
    void set_record_columns(std::span<sink_cell> row, const weir_record& record, const tools& with);
    void set_whole(std::span<sink_cell> row, std::size_t column, connect::data::row_form form,
                   const tools& with);
    void set_value(std::span<sink_cell> row, std::size_t column, connect::data::row_form form,
                   const tools& with);
    weir_value without_excluded(const weir_value& object, const tools& with) const;

    record_shape shape_;
    const target_table* table_;
    const sink_options* options_;
    std::string topic_;
    bool folds_names_;
    std::vector<member> members_;  // in the order of the row's schema, or of the table
    std::vector<member> key_members_;
    std::vector<std::size_t> key_;
    std::vector<column_limit> limits_;
    std::vector<std::pair<record_column, std::size_t>> record_columns_;
    std::vector<connect::data::toast_placeholder> placeholders_;
    bool has_content_ = false;
    bool has_row_content_ = false;
    std::string error_;  // of the current row
};

}  // namespace weir::connectors::postgres
