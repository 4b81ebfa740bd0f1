#include "connectors/iceberg/format/position_set.hpp"

#include <roaring/roaring.h>

#include <new>
#include <utility>

namespace weir::connectors::iceberg {

position_set::position_set() : bits_(roaring_bitmap_create()) {
    if (bits_ == nullptr) throw std::bad_alloc();
}

position_set::position_set(const position_set& other) : bits_(roaring_bitmap_copy(other.bits_)) {
    if (bits_ == nullptr) throw std::bad_alloc();
}

position_set::~position_set() {
    roaring_bitmap_free(bits_);
}

void position_set::add(std::uint32_t position) {
    roaring_bitmap_add(bits_, position);
}

void position_set::clear() {
    position_set empty;
    std::swap(bits_, empty.bits_);
}

bool position_set::contains(std::uint32_t position) const {
    return roaring_bitmap_contains(bits_, position);
}

std::int64_t position_set::size() const {
    return static_cast<std::int64_t>(roaring_bitmap_get_cardinality(bits_));
}

std::vector<std::uint32_t> position_set::positions() const {
    std::vector<std::uint32_t> out(roaring_bitmap_get_cardinality(bits_));
    if (!out.empty()) roaring_bitmap_to_uint32_array(bits_, out.data());
    return out;
}

std::string position_set::bytes() const {
    const position_set packed(*this);
    roaring_bitmap_run_optimize(packed.bits_);
    std::string out(roaring_bitmap_portable_size_in_bytes(packed.bits_), '\0');
    roaring_bitmap_portable_serialize(packed.bits_, out.data());
    return out;
}

bool position_set::add_bytes(std::string_view bytes) {
    auto* read = roaring_bitmap_portable_deserialize_safe(bytes.data(), bytes.size());
    if (read == nullptr) return false;
    roaring_bitmap_or_inplace(bits_, read);
    roaring_bitmap_free(read);
    return true;
}

}  // namespace weir::connectors::iceberg
