#include "connect/registry/core/guid.hpp"

#include <array>

#include "base/bytes.hpp"
#include "base/endian.hpp"
#include "base/text/md5.hpp"
#include "base/text/uuid_text.hpp"

namespace weir::connect::registry::core {

std::string compute_guid(const stored_schema& schema) {
    auto input = schema.text;
    for (const auto& each : schema.references) {
        std::array<std::byte, sizeof each.version> version{};
        base::store_be(version.data(), each.version);
        input.append(each.name).append(each.subject).append(base::as_text(version));
    }
    input += schema.annotations;
    return base::uuid_text(base::md5(input));
}

}  // namespace weir::connect::registry::core
