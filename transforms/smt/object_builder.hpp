// object_builder: builds structs whose fields depend on the record, and maps in their place where
// there is no schema. Each distinct schema is made once. Pure.
#pragma once

#include <map>

#include "transforms/smt/step.hpp"

namespace weir::transforms::smt {

struct object_shape {
    bool is_typed = true;
    const data::schema* like = nullptr;  // supplies name, version, doc and parameters
    bool is_optional = false;
    std::string_view name = {};  // these two override `like`
    std::optional<std::int32_t> version = {};
};

class object_builder {
  public:
    object_builder(data::schema_store& schemas, const warning_sink* warn)
        : schemas_(schemas), exhausted_(warn) {}

    void begin(const object_shape& shape);
    // Begins with all members of a struct or map. `shape.like` and `is_typed` are taken from it.
    void begin_with(const data::value& object, object_shape shape = {});
    // The name must live as long as the record.
    void add(std::string_view name, const data::value& value);
    // The result is a map if a member has no schema. Fails for a duplicate or empty name.
    outcome finish(data::value& into, data::arena& memory);

    // These return null for null.
    const data::schema* array_of(const data::schema* item);
    const data::schema* optional_without_default(const data::schema* schema);

  private:
    void start_signature(char kind, const data::schema* schema);
    const data::schema* known() const;
    bool has_room();
    outcome finish_map(data::value& into, data::arena& memory) const;

    data::schema_store& schemas_;
    step_warning exhausted_;
    object_shape shape_;
    data::value first_ = {};          // of begin_with()
    std::vector<data::value> added_;  // names and values in turn
    std::string signature_;           // identifies the schema that is looked up
    std::map<std::string, const data::schema*> by_signature_;
    std::size_t kept_bytes_ = 0;
};

}  // namespace weir::transforms::smt
