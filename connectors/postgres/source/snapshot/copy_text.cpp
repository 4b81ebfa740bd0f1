#include "connectors/postgres/source/snapshot/copy_text.hpp"

#include <bit>
#include <cstdint>
#include <cstring>

#include "base/text/ascii.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::uint64_t low_bits = 0x7f7f7f7f7f7f7f7fULL;

constexpr std::uint64_t eight_of(char one) {
    return 0x0101010101010101ULL * static_cast<unsigned char>(one);
}

// The top bit of each byte that is zero, of no other.
constexpr std::uint64_t zeros_of(std::uint64_t word) {
    return ~(((word & low_bits) + low_bits) | word | low_bits);
}

bool is_special(char one) {
    return one == '\t' || one == '\n' || one == '\\';
}

// The first tab, newline or backslash; eight bytes at a time.
char* find_special(char* at, const char* end) {
    while (end - at >= 8) {
        std::uint64_t word = 0;
        std::memcpy(&word, at, 8);
        const auto found = zeros_of(word ^ eight_of('\t')) | zeros_of(word ^ eight_of('\n')) |
                           zeros_of(word ^ eight_of('\\'));
        if (found != 0) {
            if constexpr (std::endian::native == std::endian::little)
                return at + std::countr_zero(found) / 8;
            return at + std::countl_zero(found) / 8;
        }
        at += 8;
    }
    while (at != end && !is_special(*at))
        ++at;
    return at;
}

bool is_octal(char one) {
    return one >= '0' && one <= '7';
}

// What stands after a backslash, as one byte; `at` is moved behind it. at != end.
char unescaped(const char*& at, const char* end) {
    const char one = *at++;
    switch (one) {
        case 'b':
            return '\b';
        case 'f':
            return '\f';
        case 'n':
            return '\n';
        case 'r':
            return '\r';
        case 't':
            return '\t';
        case 'v':
            return '\v';
        default:
            break;
    }
    if (is_octal(one)) {
        int value = one - '0';
        for (int more = 0; more < 2 && at != end && is_octal(*at); ++more)
            value = value * 8 + (*at++ - '0');
        return static_cast<char>(value & 0xff);
    }
    if (one != 'x' || at == end || base::hex_value(*at) < 0) return one;
    int value = base::hex_value(*at++);
    if (at != end && base::hex_value(*at) >= 0) value = value * 16 + base::hex_value(*at++);
    return static_cast<char>(value);
}

struct field_end {
    char* data_end = nullptr;  // of the value, unescaped
    char* at = nullptr;        // the tab or newline behind it; null: there is none
};

// A field with escapes, from its first backslash on.
field_end unescape_field(char* backslash, const char* end) {
    char* to = backslash;
    char* from = backslash;
    while (from != end && *from == '\\') {
        const char* next = from + 1;
        if (next == end) return {};
        *to++ = unescaped(next, end);
        from += next - from;
        char* stop = find_special(from, end);
        const auto plain = static_cast<std::size_t>(stop - from);
        std::memmove(to, from, plain);
        to += plain;
        from = stop;
    }
    if (from == end) return {};
    return {to, from};
}

bool is_null(const char* at, const char* end) {
    return end - at >= 3 && at[0] == '\\' && at[1] == 'N' && (at[2] == '\t' || at[2] == '\n');
}

}  // namespace

std::size_t parse_copy_row(char* at, const char* end, std::span<cell> cells) {
    // A table without columns: an empty row.
    if (cells.empty()) return at != end && *at == '\n' ? 1 : 0;
    char* const begin = at;
    for (std::size_t index = 0; index < cells.size(); ++index) {
        char* stop = find_special(at, end);
        if (stop == end) return 0;
        if (*stop != '\\') {
            cells[index] = {cell::kind::text, {at, static_cast<std::size_t>(stop - at)}};
        } else if (stop == at && is_null(at, end)) {
            cells[index] = {cell::kind::null, {}};
            stop = at + 2;
        } else {
            const auto field = unescape_field(stop, end);
            if (field.at == nullptr) return 0;
            cells[index] = {cell::kind::text, {at, static_cast<std::size_t>(field.data_end - at)}};
            stop = field.at;
        }
        const bool is_last = index + 1 == cells.size();
        if (*stop != (is_last ? '\n' : '\t')) return 0;
        at = stop + 1;
    }
    return static_cast<std::size_t>(at - begin);
}

}  // namespace weir::connectors::postgres
