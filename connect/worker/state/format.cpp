// Gateway to libsodium.
#include "connect/worker/state/format.hpp"

#include <sodium.h>

#include "base/crc32c.hpp"
#include "base/prng.hpp"

namespace weir::connect::state {

bool is_cell(std::string_view key, optional_bytes value) {
    if (key.empty() || key[0] < root_tag || key[0] > piece_tag) return false;
    return key.size() <= id_bytes + chunk_bytes + 2 && value.value_or("").size() <= piece_bytes + 8;
}

std::uint64_t cell_hash(std::string_view key, optional_bytes value) {
    if (!value) return 0;
    const auto of_key = base::crc32c(base::as_bytes(key));
    const auto of_both = base::crc32c(base::as_bytes(*value), of_key);
    return base::prng(std::uint64_t{of_key} << 32 | of_both).next();
}

std::string id_of(std::string_view bytes) {
    std::string id(id_bytes, '\0');
    crypto_generichash_blake2b(reinterpret_cast<unsigned char*>(id.data()), id.size(),
                               reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size(),
                               nullptr, 0);
    return id;
}

void append_field(std::string& out, std::uint64_t number, std::size_t width) {
    while (width-- > 0)
        out.push_back(static_cast<char>(number >> (8 * width)));
}

std::uint64_t take_field(std::string_view& bytes, std::size_t width) {
    std::uint64_t number = 0;
    for (; width > 0 && !bytes.empty(); --width, bytes.remove_prefix(1))
        number = number << 8 | static_cast<unsigned char>(bytes[0]);
    return number;
}

std::string write_commit(std::uint64_t digest, const usage_map& usage) {
    std::string out;
    append_field(out, format_version, 2);
    append_field(out, digest, 8);
    for (const auto& [space, used] : usage) {
        append_field(out, space, 2);
        append_field(out, static_cast<std::uint64_t>(used.keys), 8);
        append_field(out, static_cast<std::uint64_t>(used.bytes), 8);
    }
    return out;
}

std::optional<commit_record> read_commit(std::string_view bytes) {
    constexpr std::uint64_t count_max = INT64_MAX >> 16;  // the sum of all spaces cannot overflow
    if (bytes.size() < 2) return std::nullopt;
    commit_record out{.version = static_cast<std::uint16_t>(take_field(bytes, 2))};
    if (out.version != format_version) return out;
    if (bytes.size() % 18 != 8) return std::nullopt;
    out.digest = take_field(bytes, 8);
    while (!bytes.empty()) {
        const auto space = static_cast<std::uint16_t>(take_field(bytes, 2));
        const auto keys = take_field(bytes, 8);
        const auto size = take_field(bytes, 8);
        if (keys > count_max || size > count_max) return std::nullopt;
        out.usage[space] = {static_cast<std::int64_t>(keys), static_cast<std::int64_t>(size)};
    }
    return out;
}

std::string write_seal(const file_seal& seal) {
    std::string out;
    append_field(out, seal.version, 2);
    append_field(out, static_cast<std::uint64_t>(seal.position.offset), 8);
    append_field(out, static_cast<std::uint64_t>(seal.position.first_offset), 8);
    append_field(out, seal.digest + cell_hash(seal_key, out), 8);
    return out;
}

std::optional<file_seal> read_seal(std::string_view bytes) {
    if (bytes.size() < 26) return std::nullopt;
    auto checksum = bytes.substr(bytes.size() - 8);
    bytes.remove_suffix(8);
    file_seal out{.digest = take_field(checksum, 8) - cell_hash(seal_key, bytes)};
    out.version = static_cast<std::uint16_t>(take_field(bytes, 2));
    out.position.offset = static_cast<std::int64_t>(take_field(bytes, 8));
    out.position.first_offset = static_cast<std::int64_t>(take_field(bytes, 8));
    return out;
}

}  // namespace weir::connect::state
