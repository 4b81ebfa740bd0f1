// record_fields: a record as a JSON object or as a line of base64 fields, as Aiven's S3 sink writes
// them. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

#include "connect/abi/plugin.h"

namespace weir::connect::files {

enum class record_field : std::uint8_t { key, value, offset, timestamp, headers };

std::string_view name_of(record_field field);
std::optional<record_field> field_named(std::string_view name);

// Key and value have the form WEIR_FORM_JSON.
void append_json_fields(std::string& out, const weir_record& record,
                        std::span<const record_field> fields);
// Key and value are bytes. Without `encodes_value`, the value is written as it is.
void append_plain_fields(std::string& out, const weir_record& record,
                         std::span<const record_field> fields, bool encodes_value);

}  // namespace weir::connect::files
