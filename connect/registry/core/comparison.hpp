// comparison: whether schemas of the registry are the same, or compatible. Pure.
#pragma once

#include <span>

#include "connect/avro/schema.hpp"
#include "connect/registry/core/state.hpp"

namespace weir::connect::registry::core {

// Parses an Avro schema with its references.
std::expected<avro::schema, std::string> parse_avro(const state& registry,
                                                    const stored_schema& schema, bool is_strict);

// Equal in type, text and references.
bool is_identical(const stored_schema& left, const stored_schema& right);
// Identical, or equal after normalizing. Other registries store other spellings of a schema.
bool is_same_schema(const state& registry, const stored_schema& left, const stored_schema& right);

// The last of the versions with an identical schema, or else with the same one; null if none has.
// A schema without references also matches a version that imports the same types.
const subject_version* find_matching(const state& registry, const stored_schema& schema,
                                     std::span<const subject_version> versions);

// Why `level` forbids the schema to follow these versions; empty if it is allowed. The reasons
// concern only the latest incompatible version.
std::vector<std::string> find_violations(const state& registry, const stored_schema& schema,
                                         std::span<const subject_version> versions,
                                         std::string_view level);

}  // namespace weir::connect::registry::core
