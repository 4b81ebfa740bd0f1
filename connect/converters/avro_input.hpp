// avro_input: decodes the Avro key and value of a record for SQL and the verbs. Other formats pass
// unchanged. Pure except for the registry; one thread at a time.
#pragma once

#include "connect/converters/json_writer.hpp"
#include "connect/converters/registry_reader.hpp"
#include "connect/data/stream_transform.hpp"

namespace weir::connect::converters {

// Views the stored record and the memory of its batch. Schemas live as long as the avro_input.
struct avro_record {
    // The record as a JSON topic would have it, except that a struct value stays Avro. Equal keys
    // thus have equal bytes, whatever their schema ids are.
    data::topic_record plain;
    data::value key = data::make_null();  // null if it is not Avro
    data::value value = data::make_null();
    std::string_view error = {};
    bool is_of_registry = false;  // the error is not the record's fault
};

class avro_input {
  public:
    // With `requires_avro`, a value in another format is an error.
    explicit avro_input(const data::record_registries& registries, bool requires_avro = false);

    void start_batch();
    // Null if neither the key nor the value can be Avro.
    const avro_record* read(const data::topic_record& record, data::arena& memory);

  private:
    void read_part(bool is_key, std::string_view header, avro_record& into, data::arena& memory);

    data::schema_store schemas_;
    std::optional<registry_reader> keys_;
    std::optional<registry_reader> values_;
    json_writer writer_{{.keeps_names = true}};
    bool requires_avro_;
};

// For readers that have no schema to decode a decimal with.
inline constexpr json_rules readable_json = {.numeric_decimals = true,
                                             .numeric_variable_decimals = true};

// A string or bytes unchanged, anything else as JSON. Views `typed` or `memory`.
std::string_view plain_text_of(const data::value& typed, json_writer& writer, data::arena& memory);

// Whether bytes that were not decoded deserve a hint: they begin with a plausible schema id.
bool looks_like_avro(std::string_view bytes);
inline constexpr std::string_view registry_option_hint =
    "the value looks like Avro, but its schema was deleted or is in another registry; select that "
    "with "
    "--registry URL or --file PIPELINE";

}  // namespace weir::connect::converters
