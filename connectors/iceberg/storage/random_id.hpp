// random_id: names and numbers that no other run chooses.
#pragma once

#include <random>

#include "base/text/ascii.hpp"

namespace weir::connectors::iceberg {

inline std::string random_bytes(std::size_t count) {
    std::random_device entropy;
    std::string out(count, '\0');
    for (auto& each : out)
        each = static_cast<char>(entropy());
    return out;
}

// 16 hexadecimal digits.
inline std::string random_token() {
    return base::to_hex(random_bytes(8));
}

// Above 0.
inline std::int64_t random_number() {
    std::random_device entropy;
    return std::uniform_int_distribution<std::int64_t>(1)(entropy);
}

}  // namespace weir::connectors::iceberg
