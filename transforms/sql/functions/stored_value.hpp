// stored_value: values that outlive their batch, with ordering and equality for every type. Pure.
#pragma once

#include <memory>
#include <string>

#include "connect/data/arena.hpp"
#include "transforms/sql/values/function.hpp"

namespace weir::transforms::sql {

// Whether the datum of this type views bytes.
inline bool is_text_like(type_id id) {
    return id == type_id::text || id == type_id::unknown || id == type_id::bytea ||
           id == type_id::uuid || id == type_id::inet || id == type_id::cidr || is_text_variant(id);
}

// With all that it views in `memory`.
datum copy_datum(const datum& of, type is, connect::data::arena& memory);

class stored_value {
  public:
    const datum& get() const { return value_; }
    void set(const datum& of, type is);

  private:
    datum value_;
    std::unique_ptr<connect::data::arena> memory_;
    std::unique_ptr<connect::data::value[]>
        small_;  // a JSON scalar, then the bytes of a text  // null: the value views nothing
};

// Values that are equal have equal texts, others have not.
void append_identity(const datum& of, type is, connect::data::arena& memory, std::string& to);

// Below zero, zero, above; nulls are equal and above all others. Arrays go item by item.
int order_of(const datum& left, const datum& right, type is, connect::data::arena& memory);

}  // namespace weir::transforms::sql
