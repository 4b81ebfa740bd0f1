#include "connect/cdc/rules/hashing.hpp"

#include <openssl/evp.h>
#include <openssl/rand.h>

#include <array>
#include <memory>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::connect::cdc {
namespace {

// Java's names are OpenSSL's, but for a few.
const EVP_MD* digest_of(std::string_view name) {
    const std::string own = name == "SHA" ? "SHA-1" : std::string(name);
    return EVP_get_digestbyname(own.c_str());
}

// What ObjectOutputStream writes before the bytes of a String: the stream's header, the tag of a
// (long) string, its size.
std::string serialized_head(std::size_t size) {
    constexpr std::size_t short_max = 0xffff;
    std::string out = {'\xac', '\xed', '\x00', '\x05', size > short_max ? '\x7c' : '\x74'};
    for (int byte = size > short_max ? 7 : 1; byte >= 0; --byte)
        out += static_cast<char>(size >> (8 * byte) & 0xffU);
    return out;
}

// Java's modified UTF-8 encodes each half of a surrogate pair as a character, and NUL in two bytes.
std::string modified_utf8(std::string_view text) {
    std::string out;
    for (std::size_t at = 0; at < text.size();) {
        const bool is_pair = static_cast<unsigned char>(text[at]) >= 0xf0 && text.size() - at >= 4;
        if (!is_pair) {
            out += text[at] == '\0' ? "\xc0\x80" : text.substr(at, 1);
            ++at;
            continue;
        }
        base::for_each_utf16_unit(base::code_point(text.substr(at, 4)), [&](std::uint32_t unit) {
            std::array<char, 4> bytes = {};
            out.append(bytes.data(), base::write_utf8(unit, bytes.data()));
        });
        at += 4;
    }
    return out;
}

}  // namespace

std::optional<std::string> check_algorithm(std::string_view name) {
    if (digest_of(name) != nullptr) return std::nullopt;
    return "unknown hash algorithm '" + std::string(name) +
           "'; use, for example, MD5, SHA-1, SHA-256 or SHA-512";
}

std::optional<std::string> hash_text(const column_change& of, std::string_view text,
                                     bool is_java_text) {
    const auto* const digest = digest_of(of.algorithm);
    if (digest == nullptr) return std::nullopt;
    const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context(EVP_MD_CTX_new(),
                                                                     EVP_MD_CTX_free);
    std::array<unsigned char, EVP_MAX_MD_SIZE> bytes = {};
    unsigned int size = 0;
    const bool is_modified = is_java_text && !of.second_version;
    const auto modified = is_modified ? modified_utf8(text) : std::string();
    if (is_modified) text = modified;
    const auto head = of.second_version ? std::string() : serialized_head(text.size());
    const bool done = context != nullptr &&
                      EVP_DigestInit_ex(context.get(), digest, nullptr) == 1 &&
                      EVP_DigestUpdate(context.get(), of.salt.data(), of.salt.size()) == 1 &&
                      EVP_DigestUpdate(context.get(), head.data(), head.size()) == 1 &&
                      EVP_DigestUpdate(context.get(), text.data(), text.size()) == 1 &&
                      EVP_DigestFinal_ex(context.get(), bytes.data(), &size) == 1;
    if (!done) return std::nullopt;
    return base::to_hex({reinterpret_cast<const char*>(bytes.data()), size});
}

std::optional<std::string> random_salt() {
    std::array<unsigned char, 16> bytes = {};
    if (RAND_bytes(bytes.data(), bytes.size()) != 1) return std::nullopt;
    return base::to_hex({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

std::string short_digest(std::string_view text) {
    const column_change digest = {.algorithm = "SHA-256"};
    return hash_text(digest, text, false).value_or("").substr(0, 16);
}

}  // namespace weir::connect::cdc
