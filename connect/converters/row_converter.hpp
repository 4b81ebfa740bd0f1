// row_converter: turns the bytes of keys or of values into the form WEIR_FORM_ROWS. Results view
// the record and the batch's memory; their schemas live as long as the converter. Pure.
#pragma once

#include "connect/converters/decoded_record.hpp"
#include "connect/data/schema.hpp"

namespace weir::connect::converters {

// Maps a field's possible name after the transforms to its original name.
using field_renames = std::map<std::string, std::string, std::less<>>;

class row_converter {
  public:
    explicit row_converter(data::stream_input input = data::stream_input::automatic);

    // Sets the field `is_captured` of the following results.
    void set_captured(bool is_captured) { is_captured_ = is_captured; }
    void set_renames(field_renames renames) { renames_ = std::move(renames); }
    // Members that a transform copies from a change event then keep their types, and Connect's
    // Timestamp is an instant. The sinks of earlier releases would change their columns.
    void set_for_lake() { is_for_lake_ = true; }
    // Reads the record's value and headers.
    data::value convert(const data::topic_record& record, data::arena& memory);
    // The same for the value that transforms made of it. Unchanged values keep their types.
    data::value convert(const data::topic_record& record,
                        std::optional<std::string_view> transformed, data::arena& memory);
    // For a value that a converter has decoded to a struct, before and after transforms. Their
    // schemas outlive this converter.
    struct typed_row {
        const data::value& original;
        const data::value& transformed;
    };
    data::value convert(const data::topic_record& record, typed_row typed, data::arena& memory);

  private:
    data::value form_of(const decoded_record& decoded, data::arena& memory);

    value_decoder decoder_;
    data::schema_store store_;
    const data::schema* form_schema_ = nullptr;
    std::map<schema_pointer, const data::schema*> schemas_;
    schema_pointer transformed_schema_;  // of the last transformed row
    // What it was derived from, if that row was a struct.
    schema_pointer original_types_;
    schema_pointer struct_types_;
    field_renames renames_;
    bool is_captured_ = false;
    bool is_for_lake_ = false;
};

}  // namespace weir::connect::converters
