// record_fields: reads the fields that templates name from a record's value, key and headers. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "connect/sdk/outcome.hpp"

namespace weir::connectors::http {

// The text of the string, number or boolean at `path` ("pod.name") of a JSON object. Nothing for
// null, an empty string, an object or an array, and for text that is not JSON. A member's name may
// itself contain dots. The result is a view of `json` or of `scratch`.
std::optional<std::string_view> find_field(std::string_view json, std::string_view path,
                                           std::string& scratch);

// The last header with this name, unless it is empty.
std::optional<std::string_view> find_header(const weir_record& record, std::string_view name);

// Rewrites fields in the syntax of Vector ({{ pod.name }}), Filebeat and Logstash (%{[pod][name]})
// as {value.pod.name}.
std::string with_field_places(std::string_view text);

}  // namespace weir::connectors::http
