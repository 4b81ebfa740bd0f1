// fill_values: replaces the fill values in the rows of a decoded Avro change with null, for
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
    // The result for the last change, which the next one often shares.
    struct derivation {
        const data::schema* original = nullptr;
        const data::schema* derived = nullptr;
    };
    void clear_row(data::value& row, int bits, derivation& last, data::arena& memory);

    data::schema_store& schemas_;
    std::string marks_;
    std::string_view placeholder_;  // valid during clear()
    derivation before_;
    derivation after_;
    derivation envelope_;
};

}  // namespace weir::connect::converters
