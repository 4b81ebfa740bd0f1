#include "broker/protocol/record_reader.hpp"

#include <limits>

namespace weir::broker::protocol {
namespace {

constexpr unsigned varint32_size_max = 5;
constexpr unsigned varint64_size_max = 10;

// A varint on plain pointers: where it ends, or null when it is cut off or too long.
const std::uint8_t* scan_long_zigzag(const std::uint8_t* at, const std::uint8_t* end,
                                     unsigned size_max, std::int64_t& value) {
    std::uint64_t raw = 0;
    const auto* stop = end - at > size_max ? at + size_max : end;
    for (unsigned shift = 0; at < stop; shift += 7) {
        const std::uint64_t byte = *at++;
        raw |= (byte & 0x7f) << shift;
        if (byte >= 0x80) continue;
        value = static_cast<std::int64_t>(raw >> 1) ^ -static_cast<std::int64_t>(raw & 1);
        return at;
    }
    return nullptr;
}

inline std::int32_t unzigzag(std::uint32_t raw) {
    return static_cast<std::int32_t>(raw >> 1) ^ -static_cast<std::int32_t>(raw & 1);
}

// Most have one byte or two, now this, now that: no branch tells them apart.
inline const std::uint8_t* scan_zigzag(const std::uint8_t* at, const std::uint8_t* end,
                                       unsigned size_max, std::int64_t& value) {
    if (end - at < 2 || (at[0] & at[1] & 0x80) != 0)
        return scan_long_zigzag(at, end, size_max, value);
    const std::uint32_t more = at[0] >> 7;
    const std::uint32_t raw = (at[0] & 0x7fU) | (at[1] & (0U - more)) << 7;
    value = unzigzag(raw);
    return at + 1 + more;
}

bool take_zigzag(base::bytes_view& data, unsigned size_max, std::int64_t& value) {
    const auto* const begin = reinterpret_cast<const std::uint8_t*>(data.data());
    const auto* const after = scan_zigzag(begin, begin + data.size(), size_max, value);
    if (!after) return false;
    data = data.subspan(static_cast<std::size_t>(after - begin));
    return true;
}

// A nullable run of bytes: a varint length (-1: null), then the bytes.
bool take_bytes(base::bytes_view& data, std::optional<base::bytes_view>& value) {
    std::int32_t length = 0;
    if (!take_varint32(data, length) || length < -1) return false;
    if (length == -1) {
        value.reset();
        return true;
    }
    if (static_cast<std::size_t>(length) > data.size()) return false;
    value = data.first(static_cast<std::size_t>(length));
    data = data.subspan(static_cast<std::size_t>(length));
    return true;
}

bool take_header(base::bytes_view& data, header_view& header) {
    std::optional<base::bytes_view> key;
    if (!take_bytes(data, key) || !key) return false;
    header.key = base::as_text(*key);
    return take_bytes(data, header.value);
}

inline const std::uint8_t* scan_varint32(const std::uint8_t* at, const std::uint8_t* end,
                                         std::int64_t& value) {
    at = scan_zigzag(at, end, varint32_size_max, value);
    return at && value == static_cast<std::int32_t>(value) ? at : nullptr;
}

// Past a nullable run of bytes; `length` is -1 for null.
inline const std::uint8_t* scan_bytes(const std::uint8_t* at, const std::uint8_t* end,
                                      std::int64_t& length) {
    at = scan_varint32(at, end, length);
    if (!at || length < -1 || length > end - at) return nullptr;
    return length < 0 ? at : at + length;
}

// What is kept of a run of bytes that ends at `end`; its length is -1 for null.
inline std::optional<base::bytes_view> view_of(const std::uint8_t* end, std::int64_t length) {
    if (length < 0) return std::nullopt;
    const auto size = static_cast<std::size_t>(length);
    return base::bytes_view(reinterpret_cast<const std::byte*>(end) - size, size);
}
inline void set_key(record_summary& of, const std::uint8_t*, std::int64_t length) {
    of.has_key = length >= 0;
}
inline void set_value(record_summary&, const std::uint8_t*, std::int64_t) {}
inline void set_headers(record_summary&, const std::uint8_t*, const std::uint8_t*, std::int64_t) {}
inline void set_key(record_view& of, const std::uint8_t* end, std::int64_t length) {
    of.key = view_of(end, length);
}
inline void set_value(record_view& of, const std::uint8_t* end, std::int64_t length) {
    of.value = view_of(end, length);
}
inline void set_headers(record_view& of, const std::uint8_t* at, const std::uint8_t* end,
                        std::int64_t count) {
    of.headers = {reinterpret_cast<const std::byte*>(at), static_cast<std::size_t>(end - at)};
    of.header_count = static_cast<std::int32_t>(count);
}

// The fields of a record in [at, end), which they must fill exactly.
template <class Record>
bool scan_record(const std::uint8_t* at, const std::uint8_t* end, Record& record) {
    if (at == end) return false;
    ++at;  // attributes, unused in format 2
    std::int64_t number = 0;
    at = scan_zigzag(at, end, varint64_size_max, record.timestamp_delta);
    if (at) at = scan_varint32(at, end, number);
    if (!at) return false;
    record.offset_delta = static_cast<std::int32_t>(number);
    at = scan_bytes(at, end, number);
    if (!at) return false;
    set_key(record, at, number);
    at = scan_bytes(at, end, number);
    if (!at) return false;
    set_value(record, at, number);
    std::int64_t headers = 0;
    at = scan_varint32(at, end, headers);
    if (!at || headers < 0) return false;
    set_headers(record, at, end, headers);
    for (; headers > 0; --headers) {
        at = scan_bytes(at, end, number);
        if (!at || number < 0) return false;
        at = scan_bytes(at, end, number);
        if (!at) return false;
    }
    return at == end;
}

// The next record, which begins at `at`; where it ends, or null when it does not fit.
template <class Record>
const std::uint8_t* scan_next(const std::uint8_t* at, const std::uint8_t* end, Record& record) {
    std::int64_t length = 0;
    at = scan_varint32(at, end, length);
    const bool fits =
        at && length >= 0 && length <= end - at && scan_record(at, at + length, record);
    if (!fits) return nullptr;
    // A batch may not be in the cache, and its records usually have about the same size.
    constexpr std::int64_t records_ahead = 4;
    constexpr std::int64_t line_bytes = 64;
    if (const auto ahead = records_ahead * (length + 2); ahead + line_bytes < end - at) {
        __builtin_prefetch(at + ahead - line_bytes);
        __builtin_prefetch(at + ahead);
    }
    return at + length;
}

// A number of one or two bytes, still zigzag; a longer one is not `usual`.
inline std::uint32_t take_short(const std::uint8_t*& at, bool& usual) {
    const std::uint32_t first = *at++;
    if (first < 0x80) return first;
    const std::uint32_t second = *at++;
    usual = usual && second < 0x80;
    return (first & 0x7f) | second << 7;
}

// Goes past a run of bytes, by its length as take_short() gave it. Null, -1, is 1 there.
inline bool skip_short(const std::uint8_t*& at, const std::uint8_t* end, std::uint32_t length) {
    if ((length & 1) != 0 && length != 1) return false;
    if (length >> 1 > end - at) return false;
    at += length >> 1;
    return true;
}

// scan_next() for a record as most are, with half the work: no number of more than two bytes, no
// headers, and more records behind it. Null for any other.
inline const std::uint8_t* scan_usual(const std::uint8_t* at, const std::uint8_t* end,
                                      record_summary& record) {
    constexpr std::ptrdiff_t short_max = 2;
    if (end - at < 1 + 4 * short_max) return nullptr;  // all before the key
    bool usual = true;
    const auto length = take_short(at, usual);
    const auto* after = at;
    if (!skip_short(after, end, length) || end - after < short_max) return nullptr;
    ++at;  // attributes
    const auto timestamp_delta = take_short(at, usual);
    const auto offset_delta = take_short(at, usual);
    const auto key = take_short(at, usual);
    if (!skip_short(at, after, key)) return nullptr;
    const auto value = take_short(at, usual);
    if (!skip_short(at, after, value)) return nullptr;
    if (!usual || at + 1 != after || *at != 0) return nullptr;
    record = {.timestamp_delta = unzigzag(timestamp_delta),
              .offset_delta = unzigzag(offset_delta),
              .has_key = key != 1};
    return after;
}

}  // namespace

bool record_scanner::next(record_summary& record) {
    if (failed_) return false;
    if (left_ <= 0) {
        failed_ = at_ != end_;
        return false;
    }
    const auto* after = scan_usual(at_, end_, record);
    if (!after) after = scan_next(at_, end_, record);
    failed_ = after == nullptr;
    if (failed_) return false;
    at_ = after;
    --left_;
    return true;
}

bool take_varint(base::bytes_view& data, std::int64_t& value) {
    return take_zigzag(data, varint64_size_max, value);
}

bool take_varint32(base::bytes_view& data, std::int32_t& value) {
    std::int64_t wide = 0;
    if (!take_zigzag(data, varint32_size_max, wide)) return false;
    value = static_cast<std::int32_t>(wide);
    return value == wide;
}

std::optional<std::vector<header_view>> record_view::parse_headers() const {
    std::vector<header_view> parsed;
    base::bytes_view rest = headers;
    for (std::int32_t index = 0; index < header_count; ++index) {
        header_view header;
        if (!take_header(rest, header)) return std::nullopt;
        parsed.push_back(header);
    }
    return parsed;
}

std::optional<record_view> record_reader::next() {
    if (failed_) return std::nullopt;
    if (left_ <= 0) {
        failed_ = !rest_.empty();
        return std::nullopt;
    }
    std::optional<record_view> record(std::in_place);
    const auto* begin = reinterpret_cast<const std::uint8_t*>(rest_.data());
    const auto* after = scan_next(begin, begin + rest_.size(), *record);
    failed_ = after == nullptr;
    if (failed_) return std::nullopt;
    rest_ = rest_.subspan(static_cast<std::size_t>(after - begin));
    --left_;
    return record;
}

std::expected<base::bytes_view, batch_errc> inflated_payload(const batch_view& batch,
                                                             std::size_t size_max,
                                                             base::bytes& scratch) {
    if (batch.codec() == compression::codec::none) return batch.payload();
    const auto done = compression::inflate(batch.codec(), batch.payload(), size_max, scratch);
    if (!done) return std::unexpected(batch_errc::bad_codec);
    return base::bytes_view(scratch);
}

}  // namespace weir::broker::protocol
