// decoded_record: the value of a record, parsed once for all statements: a JSON object, a line of
// text, or a change of a captured table, with the column types that it declares. Pure.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "connect/converters/json_reader.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/topic_record.hpp"
#include "transforms/sql/json_value.hpp"

namespace weir::transforms::sql {

using connect::data::topic_record;

struct row_schema {
    connect::data::typed_columns columns;
    std::string text;  // Connect's schema, if the record has one beside its payload
};
using schema_pointer = std::shared_ptr<const row_schema>;

// Views the record and the memory of its batch.
struct decoded_record {
    const topic_record* record = nullptr;
    const json* row = nullptr;     // an object; null for a tombstone or a truncate
    const json* before = nullptr;  // the old row of a change, if the event has it
    const json* event = nullptr;   // Debezium's envelope
    std::string_view change;       // c, r, u, d, t; empty: not a change
    // Why the value is not a JSON object; the row is {"message": value} then.
    std::string_view not_json;
    schema_pointer schema;  // null: the columns are untyped

    bool is_tombstone() const { return row == nullptr && event == nullptr; }
};

class value_decoder {
  public:
    // Valid until the next call. Equal schemas are usually the same pointer.
    const decoded_record& decode(const topic_record& record, connect::data::arena& memory);
    // The columns of the key; null if it is not a JSON object.
    const json* key_columns(const topic_record& record, connect::data::arena& memory);

  private:
    json parse(std::string_view text, std::string_view& schema, connect::data::arena& memory);
    void find_change();
    schema_pointer schema_of_text(std::string_view text, connect::data::arena& memory);
    schema_pointer schema_of_header();
    schema_pointer remember(std::string_view text, schema_pointer schema);

    connect::converters::json_reader reader_;
    decoded_record out_;
    std::map<std::string, schema_pointer, std::less<>> schemas_;  // by their text or header
};

// A copy that lives as long as `memory`; what it contains is not copied.
inline const json* kept_json(const json& value, connect::data::arena& memory) {
    return &(memory.take_array<json>(1).front() = value);
}

}  // namespace weir::transforms::sql
