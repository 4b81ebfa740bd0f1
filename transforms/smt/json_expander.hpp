// json_expander: turns the JSON text of an outbox payload into a value with the schema that
// Debezium infers. Pure; accepts any bytes, with bounded depth and memory.
#pragma once

#include "base/text/avro_name.hpp"
#include "transforms/smt/object_builder.hpp"

namespace weir::transforms::smt {

struct expansion_options {
    std::string schema_name;
    bool keeps_nulls = false;         // as optional bytes
    bool keeps_empty_arrays = false;  // as arrays of strings
    base::name_adjustment field_names = base::name_adjustment::none;
};

class json_expander {
  public:
    json_expander(expansion_options options, data::schema_store& schemas, const warning_sink* warn)
        : options_(std::move(options)), schemas_(schemas), builder_(schemas, warn) {}

    // Replaces a string. Returns why it cannot; empty if it did.
    std::string_view expand(data::value& payload, data::arena& memory);

  private:
    // The values at one path, which share a schema: one for each item of the enclosing arrays.
    using column = std::span<data::value*>;
    struct place {
        std::string_view name;  // of a struct's schema
        bool is_item = false;
    };

    // These convert in place. They return false if the column is omitted or error_ is set.
    bool convert(column values, place at);
    bool convert_arrays(column arrays, place at);
    bool convert_objects(column objects, place at);
    std::span<data::value> tabulate(column objects, std::vector<std::string_view>& names);
    std::string_view field_name(std::string_view key) const;
    bool spend(std::size_t bytes);
    bool fail(std::string_view reason);

    expansion_options options_;
    data::schema_store& schemas_;
    object_builder builder_;
    // Of the current payload.
    data::arena* memory_ = nullptr;
    std::size_t bytes_left_ = 0;
    std::size_t uneven_columns_ = 0;
    std::string_view error_;
};

}  // namespace weir::transforms::smt
