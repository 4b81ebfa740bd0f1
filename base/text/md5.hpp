// md5: for identifiers that other systems derive from a text. The gateway to OpenSSL's MD5. Pure.
#pragma once

#include <string>
#include <string_view>

namespace weir::base {

// Returns 16 bytes. OpenSSL in FIPS mode has no MD5; the bytes are then from SHA-256, so different
// texts still get different identifiers.
std::string md5(std::string_view bytes);

}  // namespace weir::base
