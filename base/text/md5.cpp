#include "base/text/md5.hpp"

#include <openssl/evp.h>

#include <array>

namespace weir::base {

std::string md5(std::string_view bytes) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
    for (const auto* algorithm : {EVP_md5(), EVP_sha256()}) {
        if (EVP_Digest(bytes.data(), bytes.size(), digest.data(), nullptr, algorithm, nullptr) == 1)
            break;
    }
    return {reinterpret_cast<const char*>(digest.data()), 16};
}

}  // namespace weir::base
