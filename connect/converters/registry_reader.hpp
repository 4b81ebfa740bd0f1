// registry_reader: reads keys or values in the schema registry's wire format (../avro/FORMAT.md).
// Each schema is fetched and compiled once. Pure except for the registry; one thread at a time.
#pragma once

#include "connect/converters/converter.hpp"

namespace weir::connect::converters {

// Which records are decoded. A record with a schema header is always treated as with `all`.
// Otherwise damaged data is bad only if its id is in the subject TOPIC-key or TOPIC-value.
enum class registry_match : std::uint8_t {
    // The id belongs to a subject of the topic, under any strategy. The converter `auto`.
    topic,
    // Also any other known id whose schema uses up exactly the bytes, as in a dead letter.
    known_id,
    // Every record, as with the converter `avro`. A decoding error makes a bad record.
    all,
};

enum class read_status : std::uint8_t {
    avro,  // the value has a Connect schema
    json,  // a record of a JSON Schema; the value is a string with the unchecked document
    other_format,
    bad_record,
    registry_trouble,  // wait and retry
};

struct registry_value {
    read_status status = read_status::other_format;
    data::value value = {};
    std::string_view error = {};  // valid until the next call
};

// A cheap test that needs no registry: the bytes begin with a zero byte and an id.
inline bool has_schema_id(std::string_view bytes) {
    return bytes.size() >= 5 && bytes.front() == '\0';
}

class registry_reader {
  public:
    registry_reader(std::shared_ptr<data::schema_registry> registry, bool is_key,
                    registry_match match);
    ~registry_reader();
    registry_reader(const registry_reader&) = delete;
    registry_reader& operator=(const registry_reader&) = delete;

    // Call it after each fetch. A schema is registered before its records are written, so an id
    // that is unknown now is unknown for the whole batch. Without any call, each miss is a request.
    void start_batch();
    // The value views `bytes` and `memory`. Its schema lives as long as `schemas`, and equal
    // schemas are the same pointer. Strings are valid UTF-8.
    registry_value read(std::string_view bytes, const record_context& context, data::arena& memory,
                        data::schema_store& schemas);

  private:
    class state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::connect::converters
