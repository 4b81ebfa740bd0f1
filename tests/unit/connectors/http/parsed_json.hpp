// parsed_json: reads the JSON that a sink has sent.
#pragma once

#include "base/json/value.hpp"

namespace weir::connectors::http {

using json = base::json::value;

// Throws if the text is not JSON.
inline json parsed_json(std::string_view text) {
    return json::parse(text).value();
}

inline int number_of(const json& value) {
    return static_cast<int>(value.integer().value());
}

}  // namespace weir::connectors::http
