// Strings: parts of them, and their characters.
#include <algorithm>
#include <cwctype>
#include <limits>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "transforms/sql/characters.hpp"
#include "transforms/sql/function_table.hpp"
#include "transforms/sql/functions/array_text.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/reused.hpp"

namespace weir::transforms::sql {
namespace {

// A text larger than that would hold up the others.
constexpr std::int64_t bytes_max = 256 << 20;

bool too_long(call_context& in) {
    return in.fail("requested length too large");
}

// Any value as text, by its cast.
bool text_of(call_context& in, type is, const datum& of, datum& result) {
    result = of;
    if (is == text_type || is == unknown_type) return true;
    if (is.is_array) {
        reused<std::string> out;
        return append_array(in, is.element(), of, out) && give_text(in, out, result);
    }
    const auto* found = find_cast(is.id, type_id::text);
    return found != nullptr ? found->run(in, &of, result) : in.fail("it has no text");
}

bool join_texts(call_context& in, const datum* of, datum& result) {
    datum left;
    datum right;
    if (!text_of(in, in.types[0], of[0], left) || !text_of(in, in.types[1], of[1], right))
        return false;
    const auto size = std::int64_t{left.size} + right.size;
    if (size > bytes_max) return too_long(in);
    const auto room = in.memory.take_array<char>(static_cast<std::size_t>(size));
    std::ranges::copy(right.text(), std::ranges::copy(left.text(), room.begin()).out);
    result = text_datum({room.data(), room.size()});
    return true;
}

// ---- case --------------------------------------------------------------------------------------

locale_t unicode() {
    static const locale_t made = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    return made;
}

using letter_function = wint_t (*)(wint_t, locale_t);
template <letter_function Change>
bool change_case(call_context& in, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto room = in.memory.take_array<char>(text.size());
    bool is_plain = true;
    for (std::size_t index = 0; index < text.size(); ++index) {
        const char each = text[index];
        is_plain = is_plain && static_cast<signed char>(each) >= 0;
        room[index] = Change == towupper_l ? base::upper(each) : base::lower(each);
    }
    result = text_datum({room.data(), room.size()});
    if (is_plain) return true;
    reused<std::string> out;
    for (auto rest = text; !rest.empty();) {
        const auto character = first_character(rest);
        base::append_utf8(
            out, static_cast<std::uint32_t>(Change(base::code_point(character), unicode())));
        rest.remove_prefix(character.size());
    }
    return give_text(in, out, result);
}

bool capitalize(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    bool is_within = false;
    for (auto rest = of[0].text(); !rest.empty();) {
        const auto character = first_character(rest);
        const auto code = static_cast<wint_t>(base::code_point(character));
        const auto changed = is_within ? towlower_l(code, unicode()) : towupper_l(code, unicode());
        base::append_utf8(out, static_cast<std::uint32_t>(changed));
        is_within = iswalnum_l(code, unicode()) != 0;
        rest.remove_prefix(character.size());
    }
    return give_text(in, out, result);
}

// ---- parts -------------------------------------------------------------------------------------

bool length(call_context&, const datum* of, datum& result) {
    result.integer = static_cast<std::int64_t>(count_characters(of[0].text()));
    return true;
}
bool size_in_bytes(call_context&, const datum* of, datum& result) {
    result.integer = of[0].size;
    return true;
}
bool size_in_bits(call_context&, const datum* of, datum& result) {
    result.integer = std::int64_t{of[0].size} * 8;
    return true;
}

std::string_view between(std::string_view text, std::int64_t begin, std::int64_t end) {
    const auto index = [](std::int64_t of) {
        return static_cast<std::size_t>(std::max<std::int64_t>(of, 0));
    };
    if (end <= begin) return {};
    text.remove_prefix(byte_of_character(text, index(begin)));
    return text.substr(0, byte_of_character(text, index(end) - index(begin)));
}

// From 1; characters in front of the text count toward the length.
bool part_of_length(call_context& in, const datum* of, datum& result) {
    const auto begin = of[1].integer - 1;
    if (of[2].integer < 0) return in.fail("negative substring length not allowed");
    result = text_datum(between(of[0].text(), begin, begin + of[2].integer));
    return true;
}
bool part_from(call_context&, const datum* of, datum& result) {
    result = text_datum(
        between(of[0].text(), of[1].integer - 1, std::numeric_limits<std::int64_t>::max()));
    return true;
}
// All but the last -n where n is negative.
bool left(call_context&, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto count = of[1].integer;
    const auto end = count >= 0 ? count : static_cast<std::int64_t>(count_characters(text)) + count;
    result = text_datum(between(text, 0, end));
    return true;
}
bool right(call_context&, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto size = static_cast<std::int64_t>(count_characters(text));
    const auto begin = of[1].integer >= 0 ? size - of[1].integer : -of[1].integer;
    result = text_datum(between(text, std::max<std::int64_t>(begin, 0), size));
    return true;
}

template <bool Left>
bool pad(call_context& in, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto wanted = std::max<std::int64_t>(of[1].integer, 0);
    const auto filling = in.types.size() > 2 ? of[2].text() : std::string_view(" ");
    const auto size = static_cast<std::int64_t>(count_characters(text));
    if (wanted <= size || filling.empty()) {
        result = text_datum(between(text, 0, wanted));
        return true;
    }
    if (wanted * 4 > bytes_max) return too_long(in);
    reused<std::string> fill;
    auto rest = filling;
    for (auto missing = wanted - size; missing > 0; --missing) {
        if (rest.empty()) rest = filling;
        const auto character = first_character(rest);
        fill += character;
        rest.remove_prefix(character.size());
    }
    return give_text(in, Left ? fill.append(text) : fill.insert(0, text), result);
}

enum class side : std::uint8_t { front, back, both };
template <side Where>
bool trim(call_context& in, const datum* of, datum& result) {
    auto text = of[0].text();
    const auto set = in.types.size() > 1 ? of[1].text() : std::string_view(" ");
    const auto is_in = [&](std::string_view character) {
        for (auto rest = set; !rest.empty();) {
            const auto each = first_character(rest);
            if (each == character) return true;
            rest.remove_prefix(each.size());
        }
        return false;
    };
    while (Where != side::back && !text.empty() && is_in(first_character(text)))
        text.remove_prefix(first_character(text).size());
    while (Where != side::front && !text.empty()) {
        auto last = text.size() - 1;
        while (last > 0 && !begins_character(text[last]))
            --last;
        if (!is_in(text.substr(last))) break;
        text = text.substr(0, last);
    }
    result = text_datum(text);
    return true;
}

// ---- search ------------------------------------------------------------------------------------

bool position(call_context&, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto found = text.find(of[1].text());
    result.integer = found == text.npos
                         ? 0
                         : static_cast<std::int64_t>(count_characters(text.substr(0, found))) + 1;
    return true;
}
bool starts_with(call_context&, const datum* of, datum& result) {
    result = boolean_datum(of[0].text().starts_with(of[1].text()));
    return true;
}

bool replace(call_context& in, const datum* of, datum& result) {
    auto text = of[0].text();
    const auto from = of[1].text();
    if (from.empty() || text.find(from) == text.npos) {
        result = of[0];
        return true;
    }
    reused<std::string> out;
    for (auto found = text.find(from); found != text.npos; found = text.find(from)) {
        out.append(text.substr(0, found)).append(of[2].text());
        text.remove_prefix(found + from.size());
        if (std::ssize(out) > bytes_max) return too_long(in);
    }
    return give_text(in, out.append(text), result);
}

bool translate(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    for (auto rest = of[0].text(); !rest.empty();) {
        const auto character = first_character(rest);
        rest.remove_prefix(character.size());
        const auto from = of[1].text();
        std::size_t place = 0;
        bool is_found = false;
        for (auto left = from; !left.empty() && !is_found; ++place) {
            is_found = first_character(left) == character;
            left.remove_prefix(first_character(left).size());
        }
        if (!is_found) {
            out += character;
            continue;
        }
        const auto to = of[2].text();
        out += first_character(to.substr(byte_of_character(to, place - 1)));
    }
    return give_text(in, out, result);
}

// From 1; from the end where the number is negative.
bool split_part(call_context& in, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto by = of[1].text();
    auto wanted = of[2].integer;
    if (wanted == 0) return in.fail("field position must not be zero");
    reused<std::vector<std::string_view>> parts;
    if (by.empty()) {
        parts.push_back(text);
    } else {
        for (std::size_t at = 0; at <= text.size();) {
            const auto end = std::min(text.find(by, at), text.size());
            parts.push_back(text.substr(at, end - at));
            if (end == text.size()) break;
            at = end + by.size();
        }
    }
    if (text.empty()) parts.assign(1, text);
    const auto count = std::ssize(parts);
    wanted = wanted > 0 ? wanted - 1 : count + wanted;
    const bool is_there = wanted >= 0 && wanted < count;
    result = text_datum(is_there ? parts[static_cast<std::size_t>(wanted)] : std::string_view());
    return true;
}

// ---- made of others ----------------------------------------------------------------------------

bool repeat(call_context& in, const datum* of, datum& result) {
    const auto times = std::max<std::int64_t>(of[1].integer, 0);
    if (of[0].size > 0 && times > bytes_max / of[0].size) return too_long(in);
    reused<std::string> out;
    for (auto left = of[0].size == 0 ? 0 : times; left > 0; --left)
        out += of[0].text();
    return give_text(in, out, result);
}

bool reverse(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    out.resize(of[0].size);
    for (auto rest = of[0].text(); !rest.empty();) {
        const auto character = first_character(rest);
        character.copy(out.data() + rest.size() - character.size(), character.size());
        rest.remove_prefix(character.size());
    }
    return give_text(in, out, result);
}

bool code_of_first(call_context&, const datum* of, datum& result) {
    result.integer = static_cast<std::int64_t>(base::code_point(first_character(of[0].text())));
    return true;
}
bool character_of(call_context& in, const datum* of, datum& result) {
    const auto code = of[0].integer;
    if (code == 0) return in.fail("null character not permitted");
    constexpr std::int64_t last = 0x10FFFF;
    if (code < 0) return in.fail("character number must be positive");
    if (code > last || base::is_surrogate(static_cast<std::uint32_t>(code)))
        return in.fail("requested character not valid for encoding: " + std::to_string(code));
    reused<std::string> out;
    base::append_utf8(out, static_cast<std::uint32_t>(code));
    return give_text(in, out, result);
}

// overlay(text PLACING other FROM start [FOR count])
bool overlay(call_context& in, const datum* of, datum& result) {
    const auto start = of[2].integer;
    const auto count = in.types.size() > 3
                           ? of[3].integer
                           : static_cast<std::int64_t>(count_characters(of[1].text()));
    if (start <= 0) return in.fail("negative substring length not allowed");
    if (start + count > std::numeric_limits<std::int32_t>::max())
        return in.fail("integer out of range");
    reused<std::string> out;
    out.append(between(of[0].text(), 0, start - 1)).append(of[1].text());
    return give_text(in, out.append(between(of[0].text(), start + count - 1, of[0].size)), result);
}

// A value as Postgres prints it. Unlike the cast to text, this gives t and f for booleans.
bool output_of(call_context& in, type is, const datum& of, datum& result) {
    if (!text_of(in, is, of, result)) return false;
    if (is == boolean_type) result.size = 1;
    return true;
}

// Appends the text as it is (s), as a literal (L) or as an identifier (I).
void append_quoted(std::string_view text, char style, std::string& to) {
    const bool is_plain_name =
        style == 'I' && !text.empty() && text[0] > '9' &&
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == text.npos;
    if (style == 's' || is_plain_name) {
        to += text;
        return;
    }
    const char quote = style == 'L' ? '\'' : '"';
    if (style == 'L' && text.contains('\\')) to += 'E';
    to += quote;
    for (const char each : text)
        to.append(each == quote || (each == '\\' && style == 'L') ? 2 : 1, each);
    to += quote;
}
bool quote_literal(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    append_quoted(of[0].text(), 'L', out);
    return give_text(in, out, result);
}

// What follows a % in format(): [position$][-][width]style
struct format_specifier {
    std::optional<std::size_t> position;
    std::size_t width = 0;
    bool is_left_aligned = false;
    char style = '\0';
};
format_specifier take_specifier(std::string_view& rest) {
    const auto number = [&] {
        std::int64_t out = 0;
        for (; !rest.empty() && base::is_digit(rest[0]); rest.remove_prefix(1))
            out = std::min(out * 10 + (rest[0] - '0'), bytes_max);
        return static_cast<std::size_t>(out);
    };
    const auto skip = [&](char wanted) {
        const bool is_there = rest.starts_with(wanted);
        if (is_there) rest.remove_prefix(1);
        return is_there;
    };
    format_specifier out;
    out.width = number();
    if (skip('$')) out.position = std::exchange(out.width, 0);
    if (out.width == 0) {
        out.is_left_aligned = skip('-');
        out.width = number();
    }
    out.style = skip('s') ? 's' : skip('I') ? 'I' : skip('L') ? 'L' : '\0';
    return out;
}

bool format(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[0].is_null) return true;
    reused<std::string> out;
    std::size_t index = 0;
    auto rest = of[0].text();
    for (auto mark = rest.find('%'); mark != rest.npos; mark = rest.find('%')) {
        out += rest.substr(0, mark);
        rest.remove_prefix(mark + 1);
        if (rest.starts_with('%')) {
            out += '%';
            rest.remove_prefix(1);
            continue;
        }
        const auto next = take_specifier(rest);
        if (next.style == '\0')
            return in.fail("unrecognized format() type specifier; use %s, %I, %L or %%");
        index = next.position.value_or(index + 1);
        if (index == 0)
            return in.fail("format specifies argument 0, but arguments are numbered from 1");
        if (index >= in.types.size()) return in.fail("too few arguments for format()");
        const auto begin = out.size();
        if (datum text; !of[index].is_null) {
            if (!output_of(in, in.types[index], of[index], text)) return false;
            append_quoted(text.text(), next.style, out);
        } else if (next.style == 'I') {
            return in.fail("null values cannot be formatted as an SQL identifier");
        } else if (next.style == 'L') {
            out += "NULL";
        }
        if (out.size() + next.width >= bytes_max) return too_long(in);
        const auto size = count_characters(std::string_view(out).substr(begin));
        if (size < next.width)
            out.insert(next.is_left_aligned ? out.size() : begin, next.width - size, ' ');
    }
    return give_text(in, out.append(rest), result);
}

// Nulls are left out.
bool concat(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    for (std::size_t index = 0; index < in.types.size(); ++index) {
        datum each;
        if (of[index].is_null) continue;
        if (!output_of(in, in.types[index], of[index], each)) return false;
        out += each.text();
    }
    return give_text(in, out, result);
}
bool concat_with(call_context& in, const datum* of, datum& result) {
    if (of[0].is_null) {
        result = null_datum();
        return true;
    }
    reused<std::string> out;
    bool is_first = true;
    for (std::size_t index = 1; index < in.types.size(); ++index) {
        datum each;
        if (of[index].is_null) continue;
        if (!output_of(in, in.types[index], of[index], each)) return false;
        if (!std::exchange(is_first, false)) out += of[0].text();
        out += each.text();
    }
    return give_text(in, out, result);
}

// varchar(n) cuts what is too long, as an explicit cast does.
bool cut(call_context& in, const datum* of, datum& result) {
    if (of[1].integer < 1) return in.fail("length for type varchar must be at least 1");
    result = text_datum(between(of[0].text(), 0, of[1].integer));
    return true;
}

constexpr function variadic_over_any(function of) {
    of.is_strict = false;
    of.is_variadic = true;
    of.mixes_types = true;
    return of;
}

}  // namespace

std::span<const function> text_functions() {
    constexpr type is = text_type;
    constexpr type whole = {type_id::int4};
    constexpr type any = {type_id::any};
    constexpr type scalar = {type_id::scalar};
    static constexpr function rows[] = {
        make_function("||", {is, is}, is, join_texts),
        make_function("||", {scalar, is}, is, join_texts),
        make_function("||", {is, scalar}, is, join_texts),
        make_function("lower", {is}, is, change_case<towlower_l>),
        make_function("upper", {is}, is, change_case<towupper_l>),
        make_function("initcap", {is}, is, capitalize),
        make_function("length", {is}, whole, length),
        make_function("char_length", {is}, whole, length),
        make_function("character_length", {is}, whole, length),
        make_function("octet_length", {is}, whole, size_in_bytes),
        make_function("bit_length", {is}, whole, size_in_bits),
        make_function("substr", {is, whole, whole}, is, part_of_length),
        make_function("substr", {is, whole}, is, part_from),
        make_function("substring", {is, whole, whole}, is, part_of_length),
        make_function("substring", {is, whole}, is, part_from),
        make_function("left", {is, whole}, is, left),
        make_function("right", {is, whole}, is, right),
        make_function("lpad", {is, whole, is}, is, pad<true>),
        make_function("lpad", {is, whole}, is, pad<true>),
        make_function("rpad", {is, whole, is}, is, pad<false>),
        make_function("rpad", {is, whole}, is, pad<false>),
        make_function("btrim", {is, is}, is, trim<side::both>),
        make_function("btrim", {is}, is, trim<side::both>),
        make_function("ltrim", {is, is}, is, trim<side::front>),
        make_function("ltrim", {is}, is, trim<side::front>),
        make_function("rtrim", {is, is}, is, trim<side::back>),
        make_function("rtrim", {is}, is, trim<side::back>),
        make_function("strpos", {is, is}, whole, position),
        make_function("position", {is, is}, whole, position),
        make_function("starts_with", {is, is}, boolean_type, starts_with),
        make_function("^@", {is, is}, boolean_type, starts_with),
        make_function("replace", {is, is, is}, is, replace),
        make_function("translate", {is, is, is}, is, translate),
        make_function("split_part", {is, is, whole}, is, split_part),
        make_function("repeat", {is, whole}, is, repeat),
        make_function("reverse", {is}, is, reverse),
        make_function("ascii", {is}, whole, code_of_first),
        make_function("chr", {whole}, is, character_of),
        variadic_over_any(make_function("concat", {any}, is, concat)),
        variadic_over_any(make_function("concat_ws", {is, any}, is, concat_with)),
        variadic_over_any(make_function("format", {is, any}, is, format)),
        make_function("format", {is}, is, format),
        make_function("quote_literal", {is}, is, quote_literal),
        make_function("overlay", {is, is, whole}, is, overlay),
        make_function("overlay", {is, is, whole, whole}, is, overlay),
        make_function("(text)", {is, whole}, is, cut),
    };
    return rows;
}

std::span<const cast> text_casts() {
    return {};
}

}  // namespace weir::transforms::sql
