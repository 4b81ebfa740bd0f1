// guid: Confluent's GUID of a schema (../FORMAT.md). Pure.
#pragma once

#include "connect/registry/core/state.hpp"

namespace weir::connect::registry::core {

std::string compute_guid(const stored_schema& schema);

}  // namespace weir::connect::registry::core
