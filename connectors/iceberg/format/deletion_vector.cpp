#include "connectors/iceberg/format/deletion_vector.hpp"

#include <bit>

#include "base/compress/crc32.hpp"
#include "connect/files/table/column_batch.hpp"

namespace weir::connectors::iceberg {
namespace {

constexpr std::string_view puffin_magic = "PFA1";
constexpr int row_position_id = 2147483645;

// The magic, the number of bitmaps, and the upper half of the positions in the only one.
std::string vector_head() {
    std::string out = "\xd1\xd3\x39\x64";
    append_number(std::uint64_t{1}, out);
    append_number(std::uint32_t{0}, out);
    return out;
}

std::string blob_of(std::string_view vector) {
    std::string out;
    append_number(std::byteswap(static_cast<std::uint32_t>(vector.size())), out);
    append_number(std::byteswap(base::crc32(vector)), out += vector);
    return out;
}

}  // namespace

std::string write_deletion_vector(const position_set& deleted, content_file& described) {
    const auto blob = blob_of(vector_head() + deleted.bytes());
    described.format = "PUFFIN";
    described.content_offset = std::ssize(puffin_magic);
    described.content_bytes = std::ssize(blob);
    const auto about = json::object(
        {{"type", "deletion-vector-v1"},
         {"fields", json::array_of(std::array{row_position_id})},
         {"snapshot-id", -1},
         {"sequence-number", -1},
         {"offset", puffin_magic.size()},
         {"length", blob.size()},
         {"properties", properties_json({{"referenced-data-file", described.data_path},
                                         {"cardinality", std::to_string(deleted.size())}})}});
    const auto footer = json::object({{"blobs", json::array_of(std::array{about})}}).dump();
    auto out = std::string(puffin_magic).append(blob).append(puffin_magic).append(footer);
    append_number(static_cast<std::uint32_t>(footer.size()), out);
    append_number(std::uint32_t{0}, out);
    return out.append(puffin_magic);
}

result<> read_deletion_vector(std::string_view blob, position_set& into) {
    const auto head = vector_head();
    const auto vector = blob.size() < 8 ? "" : blob.substr(4, blob.size() - 8);
    const bool is_empty = vector == head.substr(0, 4) + std::string(8, '\0');
    if (blob_of(vector) == blob &&
        (is_empty || (vector.starts_with(head) && into.add_bytes(vector.substr(head.size())))))
        return {};
    return refuse("its deletion vector is damaged");
}

}  // namespace weir::connectors::iceberg
