#include "broker/protocol/batch_builder.hpp"

#include <algorithm>
#include <bit>
#include <utility>

#include "base/arithmetic.hpp"
#include "base/crc32c.hpp"
#include "base/ensure.hpp"

namespace weir::broker::protocol {
namespace {

std::uint64_t zigzag(std::int64_t value) {
    return (static_cast<std::uint64_t>(value) << 1) ^ static_cast<std::uint64_t>(value >> 63);
}

std::size_t varint_size(std::int64_t value) {
    const auto bits = static_cast<std::size_t>(std::bit_width(zigzag(value) | 1));
    return (bits + 6) / 7;
}

std::byte* write_varint(std::byte* to, std::int64_t value) {
    auto raw = zigzag(value);
    while (raw >= 0x80) {
        *to++ = static_cast<std::byte>(raw | 0x80);
        raw >>= 7;
    }
    *to++ = static_cast<std::byte>(raw);
    return to;
}

std::size_t nullable_size(const std::optional<base::bytes_view>& value) {
    if (!value) return varint_size(-1);
    return varint_size(static_cast<std::int64_t>(value->size())) + value->size();
}

std::byte* write_nullable(std::byte* to, const std::optional<base::bytes_view>& value) {
    to = write_varint(to, value ? static_cast<std::int64_t>(value->size()) : -1);
    // std::ranges::copy of a span compiles to a loop, which is slower than memmove.
    return value ? std::copy_n(value->data(), value->size(), to) : to;
}

}  // namespace

void put_varint(base::bytes& out, std::int64_t value) {
    const auto at = out.size();
    out.resize(at + varint_size(value));
    write_varint(out.data() + at, value);
}

void batch_builder::add(std::int64_t timestamp, std::optional<base::bytes_view> key,
                        std::optional<base::bytes_view> value,
                        std::span<const header_view> headers) {
    if (count_ == 0) {
        base_timestamp_ = max_timestamp_ = timestamp;
        batch_.resize(batch_header_size);
    }
    max_timestamp_ = std::max(max_timestamp_, timestamp);
    const auto delta = base::wrapping_subtract(timestamp, base_timestamp_);
    const auto header_count = static_cast<std::int64_t>(headers.size());
    auto size = 1 + varint_size(delta) + varint_size(count_) + nullable_size(key) +
                nullable_size(value) + varint_size(header_count);
    for (const auto& header : headers)
        size += nullable_size(base::as_bytes(header.key)) + nullable_size(header.value);
    const auto length = static_cast<std::int64_t>(size);
    const auto at = batch_.size();
    batch_.resize(at + varint_size(length) + size);
    auto* to = write_varint(batch_.data() + at, length);
    *to++ = std::byte{0};  // attributes
    to = write_varint(to, delta);
    to = write_varint(to, count_);
    to = write_nullable(to, key);
    to = write_nullable(to, value);
    to = write_varint(to, header_count);
    for (const auto& header : headers) {
        to = write_nullable(to, base::as_bytes(header.key));
        to = write_nullable(to, header.value);
    }
    ++count_;
}

void batch_builder::use_memory(base::bytes memory) {
    if (count_ > 0) return;
    batch_ = std::move(memory);
    batch_.clear();
}

base::bytes batch_builder::finish(const batch_options& options) {
    ensure(count_ > 0);
    if (options.codec != compression::codec::none) {
        const auto payload = base::bytes_view(batch_).subspan(batch_header_size);
        const auto body = compression::deflate(options.codec, payload, options.level);
        batch_.resize(batch_header_size);
        batch_.insert(batch_.end(), body.begin(), body.end());
    }
    std::int16_t attributes = static_cast<std::int16_t>(options.codec);
    if (options.transactional) attributes |= 0x10;
    if (options.control) attributes |= 0x20;

    auto batch = std::exchange(batch_, {});
    auto* to = batch.data();
    const auto length = batch.size() - batch_prefix_size;
    base::store_be(to, options.base_offset.value());
    base::store_be(to + 8, static_cast<std::int32_t>(length));
    base::store_be(to + 12, options.partition_leader_epoch.value());
    base::store_be(to + 16, std::int8_t{2});
    base::store_be(to + 21, attributes);
    base::store_be(to + 23, count_ - 1);
    base::store_be(to + 27, base_timestamp_);
    base::store_be(to + 35, max_timestamp_);
    base::store_be(to + 43, options.producer_id.value());
    base::store_be(to + 51, options.producer_epoch.value());
    base::store_be(to + 53, options.base_sequence);
    base::store_be(to + 57, count_);
    const auto crc = base::crc32c(base::bytes_view(batch).subspan(21));
    base::store_be(batch.data() + 17, crc);
    count_ = 0;
    return batch;
}

}  // namespace weir::broker::protocol
