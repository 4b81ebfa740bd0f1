// converter: between the bytes of a topic and values. The names are those of Kafka Connect's
// converters, in short:
//
//   auto         bytes to values: an object or array in JSON is WEIR_JSON, other UTF-8 a string,
//                the rest bytes. Values to bytes: text and bytes as they are, all else as JSON.
//   json         JSON without schema (JsonConverter, schemas.enable=false)
//   json_schema  the envelope {"schema": ..., "payload": ...} (JsonConverter, schemas.enable=true)
//   avro         Avro with a schema registry (Confluent's AvroConverter). With a registry, `auto`
//                reads it too.
//   string, bytes
//
// The names of Kafka's classes stand for them, too; JsonConverter is json_schema, as it is without
// options.
//
// Pure; one thread at a time. A schema that to_bytes() was given lives as long as the converter.
#pragma once

#include <expected>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/bytes.hpp"
#include "connect/data/schema.hpp"
#include "connect/data/schema_registry.hpp"
#include "connect/data/value.hpp"

namespace weir::connect::converters {

// The subject is TOPIC-key or TOPIC-value, the record's full name, or TOPIC-FULLNAME.
enum class subject_strategy : std::uint8_t { topic, record, topic_record };
// Accepts Confluent's class names, with or without the package.
std::optional<subject_strategy> subject_strategy_named(std::string_view name);

// How `avro` writes. The comments name Confluent's keys.
struct avro_options {
    subject_strategy strategy = subject_strategy::topic;  // {key,value}.subject.name.strategy
    bool registers_schemas = true;                        // auto.register.schemas
    bool normalizes_schemas = false;                      // normalize.schemas
    bool writes_metadata = true;                          // connect.meta.data
    bool scrubs_names = false;                            // scrub.invalid.names
    bool writes_header = false;                           // {key,value}.schema.id.serializer

    bool operator==(const avro_options&) const = default;
};

// Newer serializers send the schema's GUID in this header instead of an id before the value.
constexpr std::string_view schema_header_name(bool is_key) {
    return is_key ? "__key_schema_id" : "__value_schema_id";
}

// What a converter with a registry must know about a record.
struct record_context {
    std::string_view topic;
    std::string_view schema_header = {};  // the last header of that name; empty if there is none
};

// How JSON is to write decimals: Connect's decimal.format, BASE64 (its default) or NUMERIC; and
// whether null becomes the field's default (replace.null.with.default). Connect's default is true;
// here null stays null, but where a field must not be null.
struct converter_options {
    std::string_view name = "auto";
    std::string_view decimal_format = "BASE64";
    std::optional<bool> replace_null_with_default = {};
    // auto: an object or array in JSON is taken apart to a map or array instead of WEIR_JSON, for
    // those who look into it (a chain of transforms).
    bool expand_json = false;
    // auto and json: an integer beyond 64 bits keeps its digits, as WEIR_JSON.
    bool keeps_large_integers = false;
    // json and json_schema: write characters beyond U+FFFF as two escapes, as Jackson does.
    bool escapes_surrogates = false;
    // Required by `avro`, optional for `auto`.
    std::shared_ptr<data::schema_registry> registry = {};
    bool is_key = false;
    avro_options avro = {};
};

// Why bytes are no value, or a value has no bytes: a sentence.
template <class T>
using converted = std::expected<T, std::string>;

class converter {
  public:
    virtual ~converter() = default;
    // The values that to_bytes() is given from now to the next call stay as they are meanwhile, and
    // what comes again need not be looked at again.
    // A reader calls it after each fetch; see registry_reader::start_batch().
    virtual void start_batch() {}
    // Applies to the following conversions. The views must stay valid during them.
    virtual void set_context(const record_context&) {}
    // After set_context() and to_bytes(): the value of the schema header that the record needs,
    // in that call's memory; empty if it needs none.
    virtual std::string_view schema_header() const { return {}; }
    // Whether the last conversion failed because of the registry. Its record is not bad then: the
    // caller must wait and retry.
    virtual bool failed_at_registry() const { return false; }
    // The value views `data` and what is taken from `memory`; its schema lives as long as
    // `schemas`.
    virtual converted<data::value> to_value(std::optional<base::bytes_view> data,
                                            data::arena& memory, data::schema_store& schemas) = 0;
    // Views the value or `memory`; nothing for null (a tombstone).
    virtual converted<std::optional<base::bytes_view>> to_bytes(const data::value& from,
                                                                data::arena& memory) = 0;
};

// The error is a sentence that names the converters there are.
std::expected<std::unique_ptr<converter>, std::string> make_converter(
    const converter_options& options);

// The value in another form, for those who want JSON whatever the converter made (WEIR_FORM_JSON):
// WEIR_JSON or null. Decimals are numbers, or else in base64. Of `auto`, bytes that are text but
// for a few are a string with U+FFFD; others are in base64.
converted<data::value> to_json(const data::value& from, data::arena& memory,
                               bool numeric_decimals = true);

}  // namespace weir::connect::converters
