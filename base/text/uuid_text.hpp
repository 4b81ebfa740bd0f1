// The usual text of a UUID, with hyphens. Kafka's own form is in base/uuid.hpp. Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/text/ascii.hpp"

namespace weir::base {

// Takes exactly 16 bytes.
inline std::string uuid_text(std::string_view bytes) {
    auto text = to_hex(bytes);
    for (const std::size_t position : {20U, 16U, 12U, 8U})
        text.insert(position, 1, '-');
    return text;
}

}  // namespace weir::base
