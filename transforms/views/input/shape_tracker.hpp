// shape_tracker: learns the kind, the key and the newest column types of an input from its records.
// Partitions are read in no common order, so a record with older types can follow one with newer
// ones. Pure.
#pragma once

#include "transforms/views/input/column_history.hpp"
#include "transforms/views/plan/plan.hpp"

namespace weir::transforms::views {

struct input_record {
    const sql::decoded_record& value;
    const sql::json* key;  // null unless it is a JSON object and the input may be a table
    bool is_read_again;
};

// Orders changes of one table that have the same timestamp, where that is possible.
struct change_order {
    std::int32_t partition = -1;
    std::string binlog_file = {};  // empty unless it is from MySQL
    std::int64_t binlog_offset = 0;
};

class shape_tracker {
  public:
    void write(std::string& to) const;
    void read(value_reader& from);

    // Whether learn() would do nothing with the row of this record.
    bool knows(const input_record& record, bool is_table) {
        if (shape.kind == input_kind::empty) return false;
        if (record.value.schema && record.value.schema != known_schema_) return false;
        if (!is_table) return true;
        if (!has_key_of(record)) return false;
        newest_ms_ = std::max(newest_ms_, record.value.record->timestamp_ms);
        return true;
    }
    // True if the shape has changed. The error makes the record a bad one.
    result<bool> learn(const input_record& record, bool is_table);
    // Until its first row, a table has the columns of its definition. True if they have changed.
    bool learn_definition(const sql::json& event);
    // The shape if that first record, which was taken for an event, were a table's row.
    input_shape as_table(const input_record& first) const;
    bool has_key_of(const input_record& record) const {
        if (record.key == nullptr)
            return record.value.record->key && shape.key.size() == 1 && shape.key[0] == "_key";
        for (const auto& each : shape.key) {
            if (sql::json_member(*record.key, each) == nullptr) return false;
        }
        return record.key->count == shape.key.size();
    }
    // Whether its key finds the stored rows, also if a key column was renamed.
    bool fits_key(const input_record& record);
    // Whether it was written before the records that gave the shape.
    bool is_outdated(const input_record& record) const;
    bool is_newer_change(std::int64_t time_ms) const {
        return is_captured && shape.kind == input_kind::table && time_ms > newest_ms_;
    }

    column_history history;
    input_shape shape;
    bool is_captured = false;  // its records are the changes of a database's table
    bool is_keyless = false;

  private:
    // Breaks a tie of timestamps. Returns true if the record may have been written before the
    // record from which `shape` was learned.
    bool may_be_earlier(const input_record& record, const std::string& checksum) const;
    void learn_first(const input_record& record);
    result<void> check_key(const input_record& record) const;
    bool take_schema(const sql::decoded_record& record, bool keeps_columns);

    sql::schema_pointer known_schema_;
    bool has_renamed_ = false;    // since the last learn()
    std::int64_t newest_ms_ = 0;  // of the records that have the shape
    change_order shape_order_;    // of the record that set `shape`; not stored
    name_list seen_;              // checksums of the shapes that it has had
};

}  // namespace weir::transforms::views
