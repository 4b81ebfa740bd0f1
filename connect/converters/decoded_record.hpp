// decoded_record: the value of a record, parsed once for all statements: a JSON object, an Avro
// record, a line of text, or a change of a captured table, with the column types that it declares.
// Pure except for the schema registry.
#pragma once

#include <map>
#include <memory>
#include <string>

#include "connect/converters/json_reader.hpp"
#include "connect/data/column_types.hpp"
#include "connect/data/stream_transform.hpp"

namespace weir::connect::converters {

class avro_input;
struct avro_record;

struct row_schema : data::row_types {
    std::string text = {};  // Connect's schema, if the record has one beside its payload
    // The schema that the types were read from, for nested columns. Null after a header.
    const data::schema* declared = nullptr;
    std::shared_ptr<data::schema_store> declared_store = {};  // null: it outlives the decoder

    bool is_of_transform() const { return role != data::record_role::captured; }
};
using schema_pointer = std::shared_ptr<const row_schema>;

// Views the record and the memory of its batch.
struct decoded_record {
    const data::topic_record* record = nullptr;  // with an Avro key as JSON
    const data::topic_record* stored = nullptr;  // as the topic has it
    const data::value* typed_key = nullptr;      // null unless the key is Avro
    const data::value* typed_value = nullptr;    // null unless the value is an Avro record
    const data::value* row = nullptr;            // an object; null for a tombstone or a truncate
    const data::value* before = nullptr;         // the old row of a change, if the event has it
    const data::value* event = nullptr;          // Debezium's envelope
    std::string_view change;                     // c, r, u, d, t; empty: not a change
    // Why the value is not a JSON object; the row is {"message": value} then.
    std::string_view not_json;
    std::string_view invalid_line;  // the bytes of `message`, if they are not UTF-8
    std::string_view wrong_input;   // why the value is not what the option `input` says
    std::string_view error;         // why the Avro cannot be decoded; there is no row then
    schema_pointer schema;          // null: the columns are untyped
    bool is_blank = false;          // the value is empty or white space
    bool is_of_view = false;        // a row or tombstone that a transform wrote for a change
    bool is_of_registry = false;    // `error` is not the record's fault
    bool may_be_avro = false;       // but it was not decoded; `not_json` has a hint
    bool has_types_header = false;  // it fits the row

    bool is_tombstone() const { return row == nullptr && event == nullptr; }
    // The value, with Avro as JSON.
    std::optional<std::string_view> value_text(data::arena& memory) const;
    // `error` for the driver of a transform.
    data::stream_error failure() const;
};

class value_decoder {
  public:
    value_decoder();
    ~value_decoder();

    void set_input(data::stream_input input, const data::record_registries& registries = {});
    // See stream_transform::start_batch().
    void start_batch();
    // Valid until the next call. Equal schemas are usually the same pointer.
    const decoded_record& decode(const data::topic_record& record, data::arena& memory);
    // The same for a value that a converter has decoded to a struct. Its schema outlives this.
    const decoded_record& decode(const data::topic_record& record, const data::value& typed,
                                 data::arena& memory);
    // The column types of such a struct, without those that only the types header has.
    const schema_pointer& types_of(const data::schema& schema);
    // The columns of the key; null if it is not a JSON object.
    const data::value* key_columns(const data::topic_record& record, data::arena& memory);

  private:
    // What the text of a Connect schema says.
    struct connect_schema {
        bool is_valid = false;
        schema_pointer row = {};  // null unless it is a struct
    };

    void take_avro(const avro_record& read);
    const decoded_record& take_value(data::arena& memory);
    void clear_fill_values(data::arena& memory);
    data::value parse(std::string_view text, std::string_view header, data::arena& memory);
    void take_line(data::value value, data::arena& memory);
    void take_object(const data::value& value, std::string_view header, data::arena& memory);
    bool is_event(const data::value& value) const;
    void find_change(bool may_be_event);
    bool use_schema(std::string_view text, data::arena& memory);
    schema_pointer schema_of_header(std::string_view header);

    data::stream_input input_ = data::stream_input::automatic;
    json_reader reader_;
    decoded_record out_;
    std::map<std::string, connect_schema, std::less<>> by_text_;
    std::map<std::string, schema_pointer, std::less<>> by_header_;  // and by the schema's text
    std::string header_and_text_;
    std::unique_ptr<avro_input> avro_;  // null without a registry
    std::string_view avro_hint_ =
        "the value looks like Avro, but there is no schema registry; add [registry] to the "
        "pipeline";
    std::map<const data::schema*, schema_pointer> by_struct_;
};

// A copy that lives as long as `memory`; what it contains is not copied.
inline const data::value* kept_json(const data::value& value, data::arena& memory) {
    return &(memory.take_array<data::value>(1).front() = value);
}

}  // namespace weir::connect::converters
