// writer_schemas: the Avro schemas that one converter writes, with their ids. Each is compiled once
// and registered once per topic. Pure except for the registry; one thread at a time.
#pragma once

#include <map>

#include "connect/avro/program.hpp"
#include "connect/converters/converter.hpp"
#include "connect/data/schema_registry.hpp"

namespace weir::connect::converters {

struct writer_schema {
    avro::program code;
    std::string text;
    std::string error;  // why no value of this schema can be written
    std::map<std::string, std::string, std::less<>> ids;  // references, by topic
    std::uint32_t generation = 0;                         // of the registry, for `ids`
};

class writer_schemas {
  public:
    explicit writer_schemas(const converter_options& options);
    ~writer_schemas();

    // Valid until the next call. `type` must live as long as this object.
    writer_schema& find(const data::schema& type) {
        const auto kept = schemas_.find(&type);
        return kept != schemas_.end() ? kept->second : add(type);
    }
    // Byte 0 and the id, or byte 1 and the GUID; valid until the next call. The error is the
    // registry's.
    converted<std::string_view> reference_of(writer_schema& schema, std::string_view topic) {
        const auto kept = schema.ids.find(topic);
        const bool is_valid =
            kept != schema.ids.end() && schema.generation == registry_->generation();
        if (is_valid) return kept->second;
        return request_id(schema, topic);
    }

  private:
    writer_schema& add(const data::schema& type);
    converted<std::string_view> request_id(writer_schema& schema, std::string_view topic);

    std::shared_ptr<data::schema_registry> registry_;
    avro_options options_;
    bool is_key_;
    bool replaces_null_;
    std::optional<data::schema_store> store_;  // of the programs
    std::map<const data::schema*, writer_schema> schemas_;
};

}  // namespace weir::connect::converters
