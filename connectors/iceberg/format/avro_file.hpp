// avro_file: Avro's object container files, which hold manifests and their lists. Pure.
#pragma once

#include <functional>

#include "connect/data/value.hpp"
#include "connectors/iceberg/format/metadata.hpp"

namespace weir::connectors::iceberg {

// Avro's binary encoding.
void append_long(std::int64_t number, std::string& out);
void append_bytes(std::string_view bytes, std::string& out);

// An uncompressed file with `count` encoded records.
std::string write_avro_file(const json& schema, property_map header, std::size_t count,
                            std::string_view records);

// Passes each record as a struct, without logical types. The codecs are null, deflate and
// zstandard.
result<> read_avro_file(std::string_view file,
                        const std::function<result<>(const weir_value&)>& visit);

}  // namespace weir::connectors::iceberg
