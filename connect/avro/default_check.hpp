// default_check: whether the defaults of fields fit their types, by the rules of Avro's Java
// library. Those accept any string for an enum or a fixed. Pure.
#pragma once

#include "connect/avro/schema.hpp"

namespace weir::connect::avro {

// The error describes the first invalid default. Imported types are not checked.
std::expected<void, std::string> check_defaults(const schema& parsed);

}  // namespace weir::connect::avro
