// Strings: parts of them, and their characters.
#include <algorithm>
#include <cwctype>
#include <limits>
#include <map>
#include <optional>

#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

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
        if (!check_text_size(in, out.size())) return false;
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
        if (!check_text_size(in, out.size())) return false;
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
bool size_in_bits(call_context& in, const datum* of, datum& result) {
    result.integer = std::int64_t{of[0].size} * 8;
    return result.integer <= std::numeric_limits<std::int32_t>::max() ||
           in.fail("integer out of range");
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

// `part` is not empty, or else `room` is.
void fill_with(std::span<char> room, std::string_view part) {
    for (std::size_t at = 0; at < room.size();)
        at += part.copy(room.data() + at, room.size() - at);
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
    const auto missing = static_cast<std::size_t>(wanted - size);
    const auto filling_size = count_characters(filling);
    if (filling_size == 0) return in.fail("invalid byte sequence for encoding \"UTF8\"");
    const auto fill_bytes = missing / filling_size * filling.size() +
                            byte_of_character(filling, missing % filling_size);
    if (!check_text_size(in, text.size() + fill_bytes)) return false;
    const auto room = in.memory.take_array<char>(text.size() + fill_bytes);
    std::ranges::copy(text, room.data() + (Left ? fill_bytes : 0));
    fill_with(room.subspan(Left ? 0 : text.size(), fill_bytes), filling);
    result = text_datum({room.data(), room.size()});
    return true;
}

// Maps the characters of `from` to those at the same places of `to`, or to an empty text.
class character_map {
  public:
    character_map(std::string_view from, std::string_view to) : from_(from), to_(to) {
        constexpr std::size_t short_bytes_max = 64;
        if (from.size() <= short_bytes_max) return;
        while (!from.empty()) {
            const auto pair = std::pair(first_character(from), first_character(to));
            long_.try_emplace(pair.first, pair.second);
            from.remove_prefix(pair.first.size());
            to.remove_prefix(pair.second.size());
        }
    }

    std::optional<std::string_view> find(std::string_view character) const {
        if (!long_.empty()) {
            const auto found = long_.find(character);
            return found == long_.end() ? std::nullopt : std::optional(found->second);
        }
        const auto at = from_.find(character);
        if (at == from_.npos) return std::nullopt;
        return first_character(
            to_.substr(byte_of_character(to_, count_characters(from_.substr(0, at)))));
    }

  private:
    std::string_view from_;
    std::string_view to_;
    std::map<std::string_view, std::string_view> long_;  // avoids a search for every character
};

enum class side : std::uint8_t { front, back, both };
template <side Where>
bool trim(call_context& in, const datum* of, datum& result) {
    auto text = of[0].text();
    const character_map set(in.types.size() > 1 ? of[1].text() : " ", "");
    const auto is_in = [&](std::string_view character) { return set.find(character).has_value(); };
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
    const auto found = find_text(text, of[1].text());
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
    auto found = from.empty() ? text.npos : find_text(text, from);
    result = of[0];
    if (found == text.npos) return true;
    reused<std::string> out;
    for (; found != text.npos; found = find_text(text, from)) {
        if (!check_text_size(in, out.size() + found + of[2].size)) return false;
        out.append(text.substr(0, found)).append(of[2].text());
        text.remove_prefix(found + from.size());
    }
    return append_within_limit(in, text, out) && give_text(in, out, result);
}

bool translate(call_context& in, const datum* of, datum& result) {
    const character_map replacements(of[1].text(), of[2].text());
    reused<std::string> out;
    for (auto rest = of[0].text(); !rest.empty();) {
        const auto character = first_character(rest);
        rest.remove_prefix(character.size());
        if (!append_within_limit(in, replacements.find(character).value_or(character), out))
            return false;
    }
    return give_text(in, out, result);
}

// From 1; from the end where the number is negative.
bool split_part(call_context& in, const datum* of, datum& result) {
    const auto text = of[0].text();
    const auto by = of[1].text();
    auto wanted = of[2].integer;
    if (wanted == 0) return in.fail("field position must not be zero");
    const auto next = [&](std::size_t from) {
        return by.empty() ? text.npos : find_text(text, by, from);
    };
    if (wanted < 0) {
        wanted += 2;
        for (auto at = next(0); at != text.npos; at = next(at + by.size()))
            ++wanted;
    }
    result = text_datum("");
    std::size_t begin = 0;
    for (; wanted > 1; --wanted) {
        begin = next(begin);
        if (begin == text.npos) return true;
        begin += by.size();
    }
    if (wanted == 1) result = text_datum(text.substr(begin, next(begin) - begin));
    return true;
}

// ---- made of others ----------------------------------------------------------------------------

bool repeat(call_context& in, const datum* of, datum& result) {
    const auto size =
        static_cast<std::size_t>(std::max<std::int64_t>(of[1].integer, 0)) * of[0].size;
    if (!check_text_size(in, size)) return false;
    const auto room = in.memory.take_array<char>(size);
    fill_with(room, of[0].text());
    result = text_datum({room.data(), room.size()});
    return true;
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
    const auto front = between(of[0].text(), 0, start - 1);
    const auto back = between(of[0].text(), start + count - 1, of[0].size);
    if (!check_text_size(in, front.size() + of[1].size + back.size())) return false;
    reused<std::string> out;
    return give_text(in, out.append(front).append(of[1].text()).append(back), result);
}

// varchar(n) cuts what is too long, as an explicit cast does.
bool cut(call_context& in, const datum* of, datum& result) {
    if (of[1].integer < 1) return in.fail("length for type varchar must be at least 1");
    result = text_datum(between(of[0].text(), 0, of[1].integer));
    return true;
}

}  // namespace

std::span<const function> text_functions() {
    constexpr type is = text_type;
    constexpr type whole = {type_id::int4};
    static constexpr function rows[] = {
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
