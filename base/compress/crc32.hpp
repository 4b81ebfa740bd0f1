// CRC-32 as in gzip. It is defined in base/crc32c.cpp, the gateway to ISA-L; link weir_crc.
#pragma once

#include <cstdint>
#include <string_view>

namespace weir::base {

std::uint32_t crc32(std::string_view data);

}  // namespace weir::base
