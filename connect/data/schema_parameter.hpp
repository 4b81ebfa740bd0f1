// schema_parameter: looks up a parameter of a schema. Pure.
#pragma once

#include "connect/data/value.hpp"

namespace weir::connect::data {

inline std::optional<std::string_view> parameter_of(const schema& of, std::string_view key) {
    for (const auto& each : std::span(of.parameters, of.parameter_count)) {
        if (view(each.key) == key) return view(each.value);
    }
    return std::nullopt;
}

}  // namespace weir::connect::data
