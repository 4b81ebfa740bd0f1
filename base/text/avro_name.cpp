#include "base/text/avro_name.hpp"

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"

namespace weir::base {

name_adjustment name_adjustment_of(std::string_view word) {
    if (equals_ignoring_case(word, "avro_unicode")) return name_adjustment::avro_unicode;
    return equals_ignoring_case(word, "avro") ? name_adjustment::avro : name_adjustment::none;
}

std::uint32_t take_code_point(std::string_view& text) {
    const auto front = front_sequence(text);
    const auto character = text.substr(0, front.valid ? front.size : 1);
    text.remove_prefix(character.size());
    return code_point(character);
}

void append_escaped_unit(std::uint32_t unit, std::string& out) {
    const std::string bytes = {static_cast<char>(unit >> 8U), static_cast<char>(unit)};
    out += "_u" + to_hex(bytes);
}

// Avro: letters, digits, _ and dots; a name does not begin with a digit. What may not be there
// becomes _, or, in the other mode, _u and four digits of each of its UTF-16 units.
std::string adjusted_name(std::string_view name, name_adjustment mode) {
    if (mode == name_adjustment::none) return std::string(name);
    const bool unicode = mode == name_adjustment::avro_unicode;
    std::string out;
    while (!name.empty()) {
        const char each = name.front();
        const bool begins_with_digit = out.empty() && is_digit(each);
        const bool plain = is_alphanumeric(each) || each == '.' || (each == '_' && !unicode);
        if (begins_with_digit && !unicode) out += '_';
        if (plain && !(begins_with_digit && unicode)) {
            out += each;
            name.remove_prefix(1);
            continue;
        }
        const auto point = take_code_point(name);
        if (!unicode) {
            out += '_';
        } else {
            for_each_utf16_unit(point,
                                [&out](std::uint32_t unit) { append_escaped_unit(unit, out); });
        }
    }
    return out;
}

}  // namespace weir::base
