// bytea, uuid, hashes, and bytes as text.
#include <openssl/evp.h>
#include <openssl/rand.h>

#include <algorithm>
#include <array>
#include <bit>
#include <charconv>

#include "base/text/ascii.hpp"
#include "base/text/base64.hpp"
#include "base/text/uuid_text.hpp"
#include "base/uuid.hpp"
#include "connect/converters/json_reader.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

// Blanks between the bytes are left out.
bool bytes_of_hex(call_context& in, std::string_view text, std::string& into) {
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (base::is_whitespace(text[at])) continue;
        const int high = base::hex_value(text[at]);
        if (high < 0)
            return in.fail("invalid hexadecimal digit: \"" + std::string(1, text[at]) + "\"");
        if (++at == text.size()) return in.fail("invalid hexadecimal data: odd number of digits");
        const int low = base::hex_value(text[at]);
        if (low < 0)
            return in.fail("invalid hexadecimal digit: \"" + std::string(1, text[at]) + "\"");
        into += static_cast<char>(high << 4 | low);
    }
    return true;
}

// \\ and \ooo.
bool bytes_of_escapes(call_context& in, std::string_view text, std::string& into) {
    for (std::size_t at = 0; at < text.size(); ++at) {
        if (text[at] != '\\') {
            into += text[at];
            continue;
        }
        const auto rest = text.substr(at + 1);
        const auto is_octal = [&](std::size_t index, char last) {
            return rest.size() > index && rest[index] >= '0' && rest[index] <= last;
        };
        if (rest.starts_with('\\')) {
            into += '\\';
            ++at;
        } else if (is_octal(0, '3') && is_octal(1, '7') && is_octal(2, '7')) {
            into +=
                static_cast<char>((rest[0] - '0') << 6 | (rest[1] - '0') << 3 | (rest[2] - '0'));
            at += 3;
        } else {
            return in.fail("invalid input syntax for type bytea");
        }
    }
    return true;
}

bool bytea_of_text(call_context& in, const datum* of, datum& result) {
    const auto text = of[0].text();
    std::string out;
    const bool is_hex = text.starts_with("\\x");
    const bool is_read =
        is_hex ? bytes_of_hex(in, text.substr(2), out) : bytes_of_escapes(in, text, out);
    return is_read && give_text(in, out, result);
}
bool text_of_bytea(call_context& in, const datum* of, datum& result) {
    return check_text_size(in, 2 + std::size_t{of[0].size} * 2) &&
           give_text(in, "\\x" + base::to_hex(of[0].text()), result);
}

// ---- uuid --------------------------------------------------------------------------------------

bool uuid_of_text(call_context& in, const datum* of, datum& result) {
    auto text = of[0].text();
    const auto wrong = [&] {
        return in.fail("invalid input syntax for type uuid: \"" + std::string(of[0].text()) + "\"");
    };
    if (text.starts_with('{') && text.ends_with('}')) text = text.substr(1, text.size() - 2);
    std::string digits;
    for (std::size_t index = 0; index < text.size(); ++index) {
        // Between groups of four digits.
        if (text[index] == '-' && !digits.empty() && digits.size() % 4 == 0 &&
            text[index - 1] != '-')
            continue;
        digits += text[index];
    }
    std::string bytes;
    if (digits.size() != 32 || text.ends_with('-') ||
        std::ranges::any_of(digits, [](char each) { return base::hex_value(each) < 0; }))
        return wrong();
    return bytes_of_hex(in, digits, bytes) && give_text(in, bytes, result);
}
bool text_of_uuid(call_context& in, const datum* of, datum& result) {
    return give_text(in, base::uuid_text(of[0].text()), result);
}

bool random_uuid(call_context& in, const datum*, datum& result) {
    std::array<std::uint64_t, 2> bits = {};
    if (RAND_bytes(reinterpret_cast<unsigned char*>(bits.data()), sizeof bits) != 1)
        return in.fail("could not generate random values");
    const auto id = base::uuid::from_random(bits[0], bits[1]);
    const auto room = in.memory.take_array<char>(sizeof bits);
    for (std::size_t index = 0; index < room.size(); ++index)
        room[index] = static_cast<char>((index < 8 ? id.high : id.low) >> (56 - index % 8 * 8));
    result = text_datum({room.data(), room.size()});
    return true;
}
constexpr function random_uuid_row() {
    auto out = make_function("gen_random_uuid", {}, {type_id::uuid}, random_uuid);
    out.is_immutable = false;
    return out;
}

// ---- encode and decode -------------------------------------------------------------------------

// Like Postgres, this ends every line of 76 characters with a line break.
std::string base64_lines(std::string_view bytes) {
    constexpr std::size_t line_bytes = 57;
    std::string out;
    for (std::size_t at = 0; at < bytes.size(); at += line_bytes) {
        const auto line = bytes.substr(at, line_bytes);
        const auto size = base::base64_size(line.size());
        out.resize(out.size() + size);
        base::write_base64(line, out.data() + out.size() - size);
        if (size == base::base64_size(line_bytes)) out += '\n';
    }
    return out;
}

bool bytes_of_base64(call_context& in, std::string_view text, std::string& into) {
    std::uint32_t group = 0;
    int count = 0;
    int padding = 0;
    for (const char each : text) {
        if (base::is_whitespace(each)) continue;
        int value = base::base64_value(each);
        if (each == '=') {
            if (count < 2 || (padding > 0 && count != 3))
                return in.fail("unexpected \"=\" while decoding base64 sequence");
            ++padding;
            value = 0;
        } else if (value < 0 || padding > 0) {
            return in.fail("invalid symbol \"" + std::string(1, each) +
                           "\" found while decoding base64 sequence");
        }
        group = group << 6 | static_cast<std::uint32_t>(value);
        if (++count < 4) continue;
        for (int index = 0; index < 3 - padding; ++index)
            into += static_cast<char>(group >> (16 - 8 * index));
        group = 0;
        count = 0;
    }
    return count == 0 || in.fail("invalid base64 end sequence");
}

std::string escaped(std::string_view bytes) {
    std::string out;
    for (const char each : bytes) {
        const auto value = static_cast<unsigned char>(each);
        if (each == '\\') {
            out += "\\\\";
        } else if (value == 0 || value >= 0x80) {
            out += '\\';
            for (const int shift : {6, 3, 0})
                out += static_cast<char>('0' + (value >> shift & 7));
        } else {
            out += each;
        }
    }
    return out;
}

std::size_t encoded_size(std::string_view bytes, std::string_view format) {
    if (format == "hex") return bytes.size() * 2;
    if (format == "base64") return base::base64_size(bytes.size()) + bytes.size() / 57 + 1;
    std::size_t out = 0;
    for (const char each : bytes)
        out += each == '\\' ? 2 : static_cast<signed char>(each) <= 0 ? 4 : 1;
    return out;
}

bool encode(call_context& in, const datum* of, datum& result) {
    const auto format = base::lower(of[1].text());
    if (!check_text_size(in, encoded_size(of[0].text(), format))) return false;
    if (format == "hex") return give_text(in, base::to_hex(of[0].text()), result);
    if (format == "base64") return give_text(in, base64_lines(of[0].text()), result);
    if (format == "escape") return give_text(in, escaped(of[0].text()), result);
    return in.fail("unrecognized encoding: \"" + std::string(of[1].text()) + "\"");
}
bool decode(call_context& in, const datum* of, datum& result) {
    const auto format = base::lower(of[1].text());
    std::string out;
    if (format == "hex") return bytes_of_hex(in, of[0].text(), out) && give_text(in, out, result);
    if (format == "base64")
        return bytes_of_base64(in, of[0].text(), out) && give_text(in, out, result);
    if (format == "escape")
        return bytes_of_escapes(in, of[0].text(), out) && give_text(in, out, result);
    return in.fail("unrecognized encoding: \"" + std::string(of[1].text()) + "\"");
}

template <class Integer>
bool to_hex(call_context& in, const datum* of, datum& result) {
    const auto value = static_cast<std::make_unsigned_t<Integer>>(of[0].integer);
    char text[16];
    return give_text(in, {text, std::to_chars(text, std::end(text), value, 16).ptr}, result);
}

// As in Postgres, the highest bit of the integer is its sign.
template <class Integer>
bool integer_of_bits(call_context& in, const datum* of, datum& result) {
    const auto bits = of[0].text();
    if (bits.size() > 8 * sizeof(Integer))
        return in.fail(sizeof(Integer) == 4 ? "integer out of range" : "bigint out of range");
    std::make_unsigned_t<Integer> value = 0;
    const auto* end = bits.data() + bits.size();
    if (std::from_chars(bits.data(), end, value, 2).ptr != end)
        return in.fail("\"" + std::string(bits) + "\" is not a bit string");
    result = integer_datum(static_cast<Integer>(value));
    return true;
}

// convert_to and convert_from. Text is UTF-8 already, so both only validate.
bool convert(call_context& in, const datum* of, datum& result) {
    const auto name = of[1].text();
    if (name != "UTF8" && name != "utf8" && name != "UTF-8" && name != "utf-8")
        return in.fail("encoding \"" + std::string(name) + "\" is not supported; use UTF8");
    result = of[0];
    const bool is_valid =
        connect::converters::is_utf8(result.text()) && !result.text().contains('\0');
    return is_valid || in.fail("invalid byte sequence for encoding \"UTF8\"");
}

// ---- hashes ------------------------------------------------------------------------------------

using hash_function = const EVP_MD* (*)();
template <hash_function By>
std::string hash_of(std::string_view bytes) {
    std::array<unsigned char, EVP_MAX_MD_SIZE> out = {};
    unsigned size = 0;
    (void)EVP_Digest(bytes.data(), bytes.size(), out.data(), &size, By(), nullptr);
    return {reinterpret_cast<const char*>(out.data()), size};
}
template <hash_function By>
bool hash(call_context& in, const datum* of, datum& result) {
    return give_text(in, hash_of<By>(of[0].text()), result);
}
bool md5(call_context& in, const datum* of, datum& result) {
    return give_text(in, base::to_hex(hash_of<EVP_md5>(of[0].text())), result);
}

// ---- parts -------------------------------------------------------------------------------------

bool byte_count(call_context&, const datum* of, datum& result) {
    result.integer = of[0].size;
    return true;
}
bool join_bytes(call_context& in, const datum* of, datum& result) {
    return check_text_size(in, std::size_t{of[0].size} + of[1].size) &&
           give_text(in, std::string(of[0].text()).append(of[1].text()), result);
}
bool part(call_context& in, const datum* of, datum& result) {
    const auto bytes = of[0].text();
    const bool has_length = in.types.size() > 2;
    if (has_length && of[2].integer < 0) return in.fail("negative substring length not allowed");
    const auto size = static_cast<std::int64_t>(bytes.size());
    const auto first = of[1].integer - 1;
    const auto begin = std::clamp<std::int64_t>(first, 0, size);
    const auto end =
        has_length ? std::clamp<std::int64_t>(first + of[2].integer, begin, size) : size;
    result = text_datum(
        bytes.substr(static_cast<std::size_t>(begin), static_cast<std::size_t>(end - begin)));
    return true;
}

bool byte_position(call_context&, const datum* of, datum& result) {
    const auto found = find_text(of[0].text(), of[1].text());
    result.integer = found == std::string_view::npos ? 0 : static_cast<std::int64_t>(found) + 1;
    return true;
}

template <bool Front, bool Back>
bool trim_bytes(call_context&, const datum* of, datum& result) {
    std::array<bool, 256> is_in = {};
    for (const char each : of[1].text())
        is_in[static_cast<unsigned char>(each)] = true;
    auto bytes = of[0].text();
    while (Front && !bytes.empty() && is_in[static_cast<unsigned char>(bytes.front())])
        bytes.remove_prefix(1);
    while (Back && !bytes.empty() && is_in[static_cast<unsigned char>(bytes.back())])
        bytes.remove_suffix(1);
    result = text_datum(bytes);
    return true;
}

// get_byte and get_bit count from 0. The bits of a byte count from its lowest.
template <int Bits>
bool get_bits(call_context& in, const datum* of, datum& result) {
    const auto first = of[1].integer * (Bits == 8 ? 8 : 1);
    if (first < 0 || first / 8 >= of[0].size)
        return in.fail("index " + std::to_string(of[1].integer) + " out of valid range");
    const auto byte = static_cast<unsigned char>(of[0].data[first / 8]);
    result.integer = byte >> (first % 8) & ((1 << Bits) - 1);
    return true;
}
bool count_bits(call_context&, const datum* of, datum& result) {
    result.integer = 0;
    for (const char each : of[0].text())
        result.integer += std::popcount(static_cast<unsigned char>(each));
    return true;
}

}  // namespace

std::span<const function> bytes_functions() {
    constexpr type is = {type_id::bytea};
    constexpr type whole = {type_id::int4};
    static constexpr function rows[] = {
        make_function("||", {is, is}, is, join_bytes),
        make_function("length", {is}, whole, byte_count),
        make_function("octet_length", {is}, whole, byte_count),
        make_function("substring", {is, whole, whole}, is, part),
        make_function("substring", {is, whole}, is, part),
        make_function("substr", {is, whole, whole}, is, part),
        make_function("substr", {is, whole}, is, part),
        make_function("position", {is, is}, whole, byte_position),
        make_function("btrim", {is, is}, is, trim_bytes<true, true>),
        make_function("ltrim", {is, is}, is, trim_bytes<true, false>),
        make_function("rtrim", {is, is}, is, trim_bytes<false, true>),
        make_function("get_byte", {is, whole}, whole, get_bits<8>),
        make_function("get_bit", {is, {type_id::int8}}, whole, get_bits<1>),
        make_function("bit_count", {is}, {type_id::int8}, count_bits),
        random_uuid_row(),
        make_function("convert_to", {text_type, text_type}, is, convert),
        make_function("convert_from", {is, text_type}, text_type, convert),
        make_function("encode", {is, text_type}, text_type, encode),
        make_function("decode", {text_type, text_type}, is, decode),
        make_function("(bits to integer)", {text_type}, {type_id::int4},
                      integer_of_bits<std::int32_t>),
        make_function("(bits to bigint)", {text_type}, {type_id::int8},
                      integer_of_bits<std::int64_t>),
        make_function("to_hex", {{type_id::int4}}, text_type, to_hex<std::int32_t>),
        make_function("to_hex", {{type_id::int8}}, text_type, to_hex<std::int64_t>),
        make_function("md5", {text_type}, text_type, md5),
        make_function("md5", {is}, text_type, md5),
        make_function("sha224", {is}, is, hash<EVP_sha224>),
        make_function("sha256", {is}, is, hash<EVP_sha256>),
        make_function("sha384", {is}, is, hash<EVP_sha384>),
        make_function("sha512", {is}, is, hash<EVP_sha512>),
    };
    return rows;
}

std::span<const cast> bytes_casts() {
    using id = type_id;
    static constexpr cast rows[] = {
        {id::text, id::bytea, cast_context::written, bytea_of_text},
        {id::bytea, id::text, cast_context::assignment, text_of_bytea},
        {id::text, id::uuid, cast_context::written, uuid_of_text},
        {id::uuid, id::text, cast_context::assignment, text_of_uuid},
    };
    return rows;
}

}  // namespace weir::transforms::sql
