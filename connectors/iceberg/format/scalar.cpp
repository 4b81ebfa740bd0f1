#include "connectors/iceberg/format/scalar.hpp"

#include <array>
#include <charconv>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "base/time/postgres_time.hpp"
#include "connect/data/decimal.hpp"
#include "connect/files/table/column_batch.hpp"

namespace weir::connectors::iceberg {
namespace {

using kind = column_kind;

// Two's complement in big-endian order, in the fewest bytes.
std::string shortest_bytes(__int128 number) {
    int size = 1;
    while (size < 16 && number >> (8 * size - 1) != 0 && number >> (8 * size - 1) != -1)
        ++size;
    std::string out;
    while (size-- > 0)
        out += static_cast<char>(number >> (8 * size));
    return out;
}

}  // namespace

std::size_t fixed_bytes(const column& of) {
    if (of.kind == kind::decimal) return decimal_bytes(of.precision);
    if (of.kind == kind::boolean) return 1;
    if (of.kind == kind::int32 || of.kind == kind::float32 || of.kind == kind::date) return 4;
    return of.kind < kind::string ? 8 : 0;
}

scalar scalar_of(const column& type, std::string_view cell) {
    if (type.kind >= kind::string) return std::string(cell);
    if (type.kind == kind::float32) return double{number_at<float>(cell.begin())};
    if (type.kind == kind::float64) return number_at<double>(cell.begin());
    if (cell.size() == 4) return __int128{number_at<std::int32_t>(cell.begin())};
    return cell.size() == 8 ? __int128{number_at<std::int64_t>(cell.begin())} : unscaled_of(cell);
}

std::string cell_text(const column& type, std::string_view cell) {
    if (type.kind == kind::binary) return "\\x" + base::to_hex(cell);
    if (type.kind >= kind::string) return std::string(cell);
    if (type.kind == kind::boolean) return cell.front() != 0 ? "true" : "false";
    const auto value = scalar_of(type, cell);
    if (type.kind == kind::decimal) {
        const auto digits = single_value(type, value);
        return connect::data::plain_decimal_text(
            connect::data::make_decimal(digits, static_cast<std::int16_t>(type.scale)));
    }
    std::array<char, base::iso_size_max> room{};
    if (type.kind == kind::float32)
        return {room.begin(),
                std::to_chars(room.begin(), room.end(), number_at<float>(cell.begin())).ptr};
    if (type.kind == kind::float64)
        return {room.begin(), std::to_chars(room.begin(), room.end(), std::get<double>(value)).ptr};
    const auto count = static_cast<std::int64_t>(std::get<__int128>(value));
    if (is_number(type)) return std::to_string(count);
    if (type.kind == kind::date) return {room.begin(), base::write_iso_date(count, room.data())};
    const std::string text(room.begin(), base::write_iso_timestamp(count, -1, room.data()));
    return type.kind == kind::timestamptz ? text + 'Z' : text;
}

std::string single_value(const column& type, const scalar& value) {
    if (const auto* text = std::get_if<std::string>(&value)) return *text;
    std::string out;
    if (const auto* real = std::get_if<double>(&value)) {
        type.kind == kind::float32 ? append_number(static_cast<float>(*real), out)
                                   : append_number(*real, out);
        return out;
    }
    const auto number = std::get<__int128>(value);
    if (type.kind == kind::decimal) return shortest_bytes(number);
    for (std::size_t index = 0; index < fixed_bytes(type); ++index)
        out += static_cast<char>(number >> (8 * index));
    return out;
}

std::string_view shortened(const column& type, std::string_view value, std::size_t count) {
    if (type.kind == kind::binary) return value.substr(0, count);
    std::size_t size = 0;
    for (; count > 0 && size < value.size(); --count)
        size += base::front_sequence(value.substr(size)).size;
    return value.substr(0, size);
}

std::optional<std::string> short_upper_bound(const column& type, std::string_view value,
                                             std::size_t count) {
    if (shortened(type, value, count).size() == value.size()) return std::string(value);
    for (; count > 0; --count) {
        std::string out(shortened(type, value, count - 1));
        const auto last = shortened(type, value.substr(out.size()), 1);
        if (type.kind == kind::binary) {
            if (last != "\xff") return out + static_cast<char>(last.front() + 1);
            continue;
        }
        const auto next = base::code_point(last) + 1;
        if (next > 0x10ffff) continue;
        base::append_utf8(out, base::is_surrogate(next) ? 0xe000 : next);
        return out;
    }
    return std::nullopt;
}

}  // namespace weir::connectors::iceberg
