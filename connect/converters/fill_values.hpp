// fill_values: replaces the fill values in the old row of a decoded Avro change with null, for
// sinks and their transforms. The types header marks them (connect/data/FORMAT.md). Pure.
#pragma once

#include "connect/data/schema.hpp"

namespace weir::connect::converters {

class fill_values {
  public:
    explicit fill_values(data::schema_store& schemas) : schemas_(schemas) {}

    // `change` is an event or a flat row. The marked columns become optional, as they are in JSON.
    void clear(data::value& change, std::string_view types_header, data::arena& memory);

  private:
    void derive_schema(const data::schema& change, std::optional<std::size_t> before);

    data::schema_store& schemas_;
    // Of the last change.
    const data::schema* original_ = nullptr;
    std::string marks_;
    const data::schema* derived_ = nullptr;
};

}  // namespace weir::connect::converters
