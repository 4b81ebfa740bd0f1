// LIKE and regular expressions. Patterns are RE2's: linear in time, so without back-references and
// look-around; a pattern that needs them is refused.

#include <algorithm>
#include <cwctype>

#include "base/text/ascii.hpp"
#include "base/text/regex.hpp"
#include "base/text/utf8.hpp"
#include "transforms/sql/characters.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/json_value.hpp"
#include "transforms/sql/reused.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// ---- LIKE --------------------------------------------------------------------------------------

// One character of a pattern: any string, any character, or itself.
struct like_token {
    enum class kind : std::uint8_t { text, one, any, wrong } is = kind::text;
    std::string_view character;
};
like_token take_token(std::string_view& pattern, std::string_view escape) {
    auto character = first_character(pattern);
    pattern.remove_prefix(character.size());
    if (!escape.empty() && character == escape) {
        if (pattern.empty()) return {.is = like_token::kind::wrong, .character = {}};
        character = first_character(pattern);
        pattern.remove_prefix(character.size());
        return {.is = like_token::kind::text, .character = character};
    }
    if (character == "%") return {.is = like_token::kind::any, .character = {}};
    if (character == "_") return {.is = like_token::kind::one, .character = {}};
    return {.is = like_token::kind::text, .character = character};
}

enum class like_result : std::uint8_t { yes, no, wrong };

// Goes back to the last % only: what is before it fits however the rest does.
like_result matches(std::string_view text, std::string_view pattern, std::string_view escape) {
    bool has_any = false;
    std::string_view text_behind;
    std::string_view pattern_behind;
    while (true) {
        if (!pattern.empty()) {
            auto rest = pattern;
            const auto token = take_token(rest, escape);
            const bool is_wrong = token.is == like_token::kind::wrong;
            if (is_wrong) return text.empty() ? like_result::no : like_result::wrong;
            if (token.is == like_token::kind::any) {
                has_any = true;
                text_behind = text;
                pattern = pattern_behind = rest;
                continue;
            }
            const auto character = first_character(text);
            const bool fits = !text.empty() &&
                              (token.is == like_token::kind::one || token.character == character);
            if (fits) {
                text.remove_prefix(character.size());
                pattern = rest;
                continue;
            }
        } else if (text.empty()) {
            return like_result::yes;
        }
        if (!has_any || text_behind.empty()) return like_result::no;
        text_behind.remove_prefix(first_character(text_behind).size());
        // Skip to the next place where the character after the % can match.
        if (pattern_behind.empty()) return like_result::yes;
        if (pattern_behind[0] != '_' && !pattern_behind.starts_with(escape))
            text_behind.remove_prefix(
                std::min(text_behind.find(pattern_behind[0]), text_behind.size()));
        text = text_behind;
        pattern = pattern_behind;
    }
}

std::string_view folded(std::string_view text, connect::data::arena& memory) {
    if (base::ascii_size(text) == text.size()) {
        const auto room = memory.take_array<char>(text.size());
        std::ranges::transform(text, room.begin(), [](char each) { return base::lower(each); });
        return {room.data(), room.size()};
    }
    static const locale_t unicode = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    reused<std::string> out;
    while (!text.empty()) {
        const auto character = first_character(text);
        base::append_utf8(
            out, static_cast<std::uint32_t>(towlower_l(base::code_point(character), unicode)));
        text.remove_prefix(character.size());
    }
    return memory.copy(out);
}

template <bool Folds, bool Negates>
bool like(call_context& in, const datum* of, datum& result) {
    const auto escape = in.types.size() > 2 ? of[2].text() : std::string_view("\\");
    const auto found =
        Folds ? matches(folded(of[0].text(), in.memory), folded(of[1].text(), in.memory), escape)
              : matches(of[0].text(), of[1].text(), escape);
    if (found == like_result::wrong)
        return in.fail("LIKE pattern must not end with escape character");
    result = boolean_datum((found == like_result::yes) != Negates);
    return true;
}

// LIKE ... ESCAPE: the pattern with \ for the character.
bool like_escape(call_context& in, const datum* of, datum& result) {
    const auto escape = of[1].text();
    if (count_characters(escape) > 1) return in.fail("invalid escape string");
    reused<std::string> out;
    for (auto rest = of[0].text(); !rest.empty();) {
        const auto character = first_character(rest);
        rest.remove_prefix(character.size());
        if (!escape.empty() && character == escape) {
            out += '\\';
            out += first_character(rest);
            rest.remove_prefix(first_character(rest).size());
        } else {
            out += character == "\\" ? "\\\\" : character;
        }
    }
    return give_text(in, out, result);
}

// ---- regular expressions -----------------------------------------------------------------------

// The last pattern of a place in a program: most often the only one.
struct compiled_pattern : call_memory {
    std::string text;
    std::string flags;
    base::regex made;
    bool is_global = false;
};

// The size of the escape, bracket expression or single byte at the start of a pattern.
std::size_t token_size(std::string_view pattern) {
    if (pattern[0] != '[') return std::min<std::size_t>(pattern[0] == '\\' ? 2 : 1, pattern.size());
    std::size_t at = pattern.starts_with("[^") ? 2 : 1;
    for (const auto first = at; at < pattern.size() && (pattern[at] != ']' || at == first); ++at) {
        const auto name = pattern.substr(at, sizeof "[:xdigit:]");
        if (name.starts_with("[:") && name.contains(":]")) at += name.find(":]") + 1;
        if (pattern[at] == '\\') ++at;
    }
    return std::min(at + 1, pattern.size());
}

// RE2 spells (?<name> as (?P<name>, and Postgres's word boundary \y as \b.
std::string in_re2_syntax(std::string_view rest) {
    std::string out;
    while (!rest.empty()) {
        const bool is_named =
            rest.starts_with("(?<") && !rest.starts_with("(?<=") && !rest.starts_with("(?<!");
        const auto token = rest.substr(0, is_named ? 3 : token_size(rest));
        out += is_named ? "(?P<" : token == "\\y" ? "\\b" : token;
        rest.remove_prefix(token.size());
    }
    return out;
}

// The pattern of SIMILAR TO as a regular expression.
bool similar_pattern(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    out += "^(?:";
    for (auto rest = of[0].text(); !rest.empty() && rest != "\\";) {
        const auto token = rest.substr(0, token_size(rest));
        if (token == "." || token == "^" || token == "$") out += '\\';
        out += token == "%" ? ".*" : token == "_" ? "." : token == "(" ? "(?:" : token;
        rest.remove_prefix(token.size());
    }
    return give_text(in, out.append(")$"), result);
}

// Null: `in` has the error.
const compiled_pattern* pattern_of(call_context& in, std::string_view text,
                                   std::string_view flags = {}) {
    auto* kept = static_cast<compiled_pattern*>(in.kept->get());
    if (kept != nullptr && kept->text == text && kept->flags == flags) return kept;
    auto made = std::make_unique<compiled_pattern>();
    made->text = text;
    made->flags = flags;
    base::regex_options options = {.dot_matches_newline = true};
    // Of Postgres's flags; $ and ^ are the ends of the text, unless n or m is given.
    std::string prefix;
    for (const char flag : flags) {
        switch (flag) {
            case 'g':
                made->is_global = true;
                break;
            case 'i':
                options.ignores_case = true;
                break;
            case 'c':
                options.ignores_case = false;
                break;
            case 's':
                break;
            case 'n':
            case 'm':
                prefix = "(?m-s)";
                break;
            case 'p':
                prefix = "(?-s)";
                break;
            case 'w':
                prefix = "(?m)";
                break;
            case 'q':
                options.is_literal = true;
                break;
            default:
                (void)in.fail("invalid regular expression option: \"" + std::string(1, flag) +
                              "\"");
                return nullptr;
        }
    }
    auto compiled = base::regex::compile(
        options.is_literal ? std::string(text) : prefix + in_re2_syntax(text), options);
    if (!compiled) {
        (void)in.fail("invalid regular expression: " + compiled.error().message);
        return nullptr;
    }
    made->made = std::move(*compiled);
    const auto* out = made.get();
    *in.kept = std::move(made);
    return out;
}

template <bool Folds, bool Negates>
bool match(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), Folds ? "i" : "");
    if (pattern == nullptr) return false;
    result = boolean_datum(pattern->made.matches_part(of[0].text()) != Negates);
    return true;
}

struct found_match {
    reused<std::vector<std::string_view>> groups;  // the whole first
    std::string_view operator[](std::size_t index) const {
        return {groups[index].data() == nullptr ? "" : groups[index].data(), groups[index].size()};
    }
    bool has(std::size_t index) const { return groups[index].data() != nullptr; }
};
// From byte `at` on.
bool find_in(const base::regex& pattern, std::string_view text, std::size_t at, found_match& into) {
    into.groups.resize(pattern.group_count() + 1);
    return pattern.find(text, at, into.groups);
}
// Where the search goes on; behind an empty match one character further.
std::size_t behind(const found_match& match, std::string_view text) {
    const auto end = static_cast<std::size_t>(match[0].data() - text.data()) + match[0].size();
    return match[0].empty()
               ? end + std::max<std::size_t>(first_character(text.substr(end)).size(), 1)
               : end;
}

// \1 to \9 and \& in a replacement.
void append_replacement(std::string_view with, const found_match& match, std::string& to) {
    for (std::size_t at = 0; at < with.size(); ++at) {
        if (with[at] != '\\' || at + 1 == with.size()) {
            to += with[at];
            continue;
        }
        const char next = with[++at];
        if (next == '&') {
            to += match[0];
        } else if (next >= '1' && next <= '9') {
            const auto group = static_cast<std::size_t>(next - '0');
            if (group < match.groups.size()) to += match[group];
        } else if (next == '\\') {
            to += '\\';
        } else {
            to += '\\';
            to += next;
        }
    }
}

bool replace_matches(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), in.types.size() > 3 ? of[3].text() : "");
    if (pattern == nullptr) return false;
    const auto text = of[0].text();
    reused<std::string> out;
    std::size_t copied = 0;
    found_match match;
    for (std::size_t at = 0; find_in(pattern->made, text, at, match);) {
        const auto begin = static_cast<std::size_t>(match[0].data() - text.data());
        out += text.substr(copied, begin - copied);
        append_replacement(of[2].text(), match, out);
        copied = begin + match[0].size();
        if (!pattern->is_global) break;
        at = behind(match, text);
    }
    return give_text(in, out.append(text.substr(copied)), result);
}

datum group_datum(const found_match& match, std::size_t index) {
    return match.has(index) ? text_datum(match[index]) : null_datum();
}

// The first group, or all of it where there is none.
bool part_by_pattern(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text());
    if (pattern == nullptr) return false;
    found_match match;
    const bool is_found = find_in(pattern->made, of[0].text(), 0, match);
    result = is_found ? group_datum(match, match.groups.size() > 1 ? 1 : 0) : null_datum();
    return true;
}

bool first_match(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), in.types.size() > 2 ? of[2].text() : "");
    if (pattern == nullptr) return false;
    if (pattern->is_global) return in.fail("regexp_match() does not support the \"global\" option");
    found_match match;
    if (!find_in(pattern->made, of[0].text(), 0, match)) {
        result = null_datum();
        return true;
    }
    const auto first = match.groups.size() > 1 ? std::size_t{1} : 0;
    const auto items = in.memory.take_array<datum>(match.groups.size() - first);
    for (std::size_t index = 0; index < items.size(); ++index)
        items[index] = group_datum(match, first + index);
    result = array_datum(items);
    return true;
}

bool split(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), in.types.size() > 2 ? of[2].text() : "");
    if (pattern == nullptr) return false;
    if (pattern->is_global)
        return in.fail("regexp_split_to_array() does not support the \"global\" option");
    const auto text = of[0].text();
    reused<std::vector<datum>> parts;
    std::size_t copied = 0;
    found_match match;
    for (std::size_t at = 0; find_in(pattern->made, text, at, match); at = behind(match, text)) {
        const auto begin = static_cast<std::size_t>(match[0].data() - text.data());
        // An empty match at the end of the part before it, or of the text, splits nothing.
        if (match[0].empty() && (begin == copied || begin == text.size())) continue;
        parts.push_back(text_datum(text.substr(copied, begin - copied)));
        copied = begin + match[0].size();
    }
    parts.push_back(text_datum(text.substr(copied)));
    const auto items = in.memory.take_array<datum>(parts.size());
    std::ranges::copy(parts, items.begin());
    result = array_datum(items);
    return true;
}

bool count_matches(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text());
    if (pattern == nullptr) return false;
    found_match match;
    result.integer = 0;
    const auto text = of[0].text();
    for (std::size_t at = 0; find_in(pattern->made, text, at, match); at = behind(match, text))
        ++result.integer;
    return true;
}

bool is_like(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), in.types.size() > 2 ? of[2].text() : "");
    if (pattern == nullptr) return false;
    if (pattern->is_global) return in.fail("regexp_like() does not support the \"global\" option");
    result = boolean_datum(pattern->made.matches_part(of[0].text()));
    return true;
}

bool whole_match(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text());
    if (pattern == nullptr) return false;
    found_match match;
    result = find_in(pattern->made, of[0].text(), 0, match) ? text_datum(match[0]) : null_datum();
    return true;
}

// Null: `in` has the error.
const base::regex* named_pattern_of(call_context& in, std::string_view text) {
    const auto* pattern = pattern_of(in, text);
    if (pattern == nullptr) return nullptr;
    if (!pattern->made.group_names().empty()) return &pattern->made;
    (void)in.fail("parse_regex: the pattern has no named group; write (?<name>...)");
    return nullptr;
}

template <bool Tries>
bool named_groups(call_context& in, const datum* of, datum& result) {
    const auto* pattern = named_pattern_of(in, of[1].text());
    if (pattern == nullptr) return false;
    found_match match;
    result = null_datum();
    if (!find_in(*pattern, of[0].text(), 0, match))
        return Tries || in.fail("parse_regex: the text does not match the pattern");
    reused<std::vector<json>> pairs;
    // Matched groups come last, so that they win where alternatives use the same name.
    for (const bool is_matched : {false, true}) {
        for (const auto& [number, name] : pattern->group_names()) {
            const auto group = static_cast<std::size_t>(number);
            if (match.has(group) != is_matched) continue;
            // The result can outlive the compiled pattern.
            pairs.push_back(data::make_string(in.memory.copy(name)));
            pairs.push_back(is_matched ? data::make_string(match[group]) : data::make_null());
        }
    }
    result = stored_json(json_object(pairs, in.memory), in.memory);
    return true;
}

template <std::size_t FlagsIndex>
bool check_pattern(call_context& in, const datum* of, datum&) {
    const auto flags = in.types.size() > FlagsIndex ? of[FlagsIndex] : text_datum("");
    return of[1].is_null || flags.is_null || pattern_of(in, of[1].text(), flags.text()) != nullptr;
}
bool check_named_pattern(call_context& in, const datum* of, datum&) {
    return of[1].is_null || named_pattern_of(in, of[1].text()) != nullptr;
}

constexpr function regex_function(std::string_view name, std::initializer_list<type> arguments,
                                  type result, call_function run,
                                  call_function check = check_pattern<2>) {
    auto out = make_function(name, arguments, result, run);
    out.check = check;
    return out;
}

}  // namespace

std::span<const function> pattern_functions() {
    constexpr type is = text_type;
    constexpr type yes = boolean_type;
    constexpr type many = {type_id::text, true};
    static constexpr function rows[] = {
        make_function("~~", {is, is}, yes, like<false, false>),
        make_function("!~~", {is, is}, yes, like<false, true>),
        make_function("~~*", {is, is}, yes, like<true, false>),
        make_function("!~~*", {is, is}, yes, like<true, true>),
        make_function("like_escape", {is, is}, is, like_escape),
        make_function("similar_to_escape", {is}, is, similar_pattern),
        regex_function("~", {is, is}, yes, match<false, false>),
        regex_function("!~", {is, is}, yes, match<false, true>),
        regex_function("~*", {is, is}, yes, match<true, false>),
        regex_function("!~*", {is, is}, yes, match<true, true>),
        regex_function("regexp_like", {is, is}, yes, is_like),
        regex_function("regexp_like", {is, is, is}, yes, is_like),
        regex_function("regexp_substr", {is, is}, is, whole_match),
        regex_function("parse_regex", {is, is}, {type_id::jsonb}, named_groups<false>,
                       check_named_pattern),
        regex_function("try_parse_regex", {is, is}, {type_id::jsonb}, named_groups<true>,
                       check_named_pattern),
        regex_function("regexp_replace", {is, is, is}, is, replace_matches, check_pattern<3>),
        regex_function("regexp_replace", {is, is, is, is}, is, replace_matches, check_pattern<3>),
        regex_function("substring", {is, is}, is, part_by_pattern),
        regex_function("regexp_match", {is, is}, many, first_match),
        regex_function("regexp_match", {is, is, is}, many, first_match),
        regex_function("regexp_split_to_array", {is, is}, many, split),
        regex_function("regexp_split_to_array", {is, is, is}, many, split),
        regex_function("regexp_count", {is, is}, {type_id::int4}, count_matches),
    };
    return rows;
}

std::span<const cast> pattern_casts() {
    return {};
}

}  // namespace weir::transforms::sql
