// avro_output: boolean settings that the host adds for a source whose converters write Avro.
//
// Such a source must give every struct, map and array a schema. Each further schema of a topic
// becomes a version in the registry, which may refuse it.
#pragma once

namespace weir::sdk {

inline constexpr const char* avro_keys_setting = "node.avro_keys";
inline constexpr const char* avro_values_setting = "node.avro_values";

}  // namespace weir::sdk
