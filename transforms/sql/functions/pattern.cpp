// The operators and functions of regular expressions.

#include <algorithm>

#include "transforms/sql/functions/array_text.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/match_search.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// The last pattern of a place in a program: most often the only one.
struct compiled_pattern : call_memory {
    std::string text;
    std::string flags;
    translated_regex regex;
};

// Null: `in` has the error.
const translated_regex* pattern_of(call_context& in, std::string_view text, std::string_view flags,
                                   regex_dialect dialect = regex_dialect::postgres) {
    auto* kept = static_cast<compiled_pattern*>(in.kept->get());
    if (kept != nullptr && kept->text == text && kept->flags == flags) return &kept->regex;
    auto compiled = compile_regex(text, flags, dialect);
    if (!compiled) {
        (void)in.fail(std::move(compiled.error()));
        return nullptr;
    }
    auto made = std::make_unique<compiled_pattern>();
    made->text = text;
    made->flags = flags;
    made->regex = std::move(*compiled);
    const auto* out = &made->regex;
    *in.kept = std::move(made);
    return out;
}

// The flags are the first text from argument `first` on.
datum flags_argument(const call_context& in, const datum* of, std::size_t first) {
    for (auto index = first; index < in.types.size(); ++index) {
        if (in.types[index] == text_type) return of[index];
    }
    return text_datum("");
}

// For the functions that do not take the flag g. Null: `in` has the error.
const translated_regex* single_pattern_of(call_context& in, const datum* of, const char* name) {
    const auto* out = pattern_of(in, of[1].text(), flags_argument(in, of, 2).text());
    if (out == nullptr || !out->is_global) return out;
    (void)in.fail(std::string(name) + "() does not support the \"global\" option");
    return nullptr;
}

// An optional integer argument. `value` has its default, which is also its least value.
bool read_option(call_context& in, const datum* of, std::size_t index, const char* name,
                 std::int64_t& value) {
    if (index >= in.types.size() || in.types[index] == text_type) return true;
    const auto least = std::exchange(value, of[index].integer);
    return value >= least || in.fail("invalid value for parameter \"" + std::string(name) +
                                     "\": " + std::to_string(value));
}

// The byte of the argument `start`. Beyond the end of the text, not even an empty match is found.
bool read_start(call_context& in, const datum* of, std::size_t index, std::size_t& byte) {
    std::int64_t start = 1;
    if (!read_option(in, of, index, "start", start)) return false;
    const auto skipped = static_cast<std::size_t>(start - 1);
    byte = byte_of_character(of[0].text(), skipped);
    if (byte == of[0].size && skipped > count_characters(of[0].text())) ++byte;
    return true;
}

template <bool Folds, bool Negates>
bool match(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), Folds ? "i" : "");
    if (pattern == nullptr) return false;
    result = boolean_datum(pattern->made.matches_part(of[0].text()) != Negates);
    return true;
}

bool is_like(call_context& in, const datum* of, datum& result) {
    const auto* pattern = single_pattern_of(in, of, "regexp_like");
    if (pattern == nullptr) return false;
    result = boolean_datum(pattern->made.matches_part(of[0].text()));
    return true;
}

// \1 to \9 and \& in a replacement.
bool append_replacement(call_context& in, std::string_view with, const match_search& match,
                        std::string& to) {
    while (!with.empty()) {
        auto part = with.substr(0, with.find('\\'));
        if (part.empty()) part = with.substr(0, 2);
        with.remove_prefix(part.size());
        const char escaped = part.size() == 2 && part[0] == '\\' ? part[1] : '\0';
        if (escaped == '\\') part = "\\";
        if (escaped == '&') part = match[0];
        if (escaped >= '1' && escaped <= '9') part = match[static_cast<std::size_t>(escaped - '0')];
        if (!append_within_limit(in, part, to)) return false;
    }
    return true;
}

// regexp_replace(text, pattern, replacement [, start [, N]] [, flags])
bool replace_matches(call_context& in, const datum* of, datum& result) {
    std::size_t start = 0;
    std::int64_t wanted = 0;  // 0: all
    if (!read_start(in, of, 3, start) || !read_option(in, of, 4, "n", wanted)) return false;
    const auto* pattern = pattern_of(in, of[1].text(), flags_argument(in, of, 3).text());
    if (pattern == nullptr) return false;
    const bool has_number = in.types.size() > 4 && in.types[4] != text_type;
    if (!has_number && !pattern->is_global) wanted = 1;
    const auto text = of[0].text();
    reused<std::string> out;
    std::size_t copied = 0;
    match_search match(*pattern, text, of[2].text().contains('\\'), start);
    for (std::int64_t number = 1; (wanted == 0 || number <= wanted) && match.next(); ++number) {
        if (number < wanted) continue;
        if (!append_within_limit(in, text.substr(copied, match.begin() - copied), out) ||
            !append_replacement(in, of[2].text(), match, out))
            return false;
        copied = match.end();
    }
    return append_within_limit(in, text.substr(copied), out) && give_text(in, out, result);
}

datum group_datum(const match_search& match, std::size_t index) {
    return match.has(index) ? text_datum(match[index]) : null_datum();
}

// The first group, or all of it where there is none.
bool part_by_pattern(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), "");
    if (pattern == nullptr) return false;
    match_search match(*pattern, of[0].text(), true);
    result = match.next() ? group_datum(match, match.group_count() > 1 ? 1 : 0) : null_datum();
    return true;
}

// The groups, or the whole match if there are none.
datum groups_of(const match_search& match, data::arena& memory) {
    const auto first = match.group_count() > 1 ? std::size_t{1} : 0;
    const auto items = memory.take_array<datum>(match.group_count() - first);
    for (std::size_t index = 0; index < items.size(); ++index)
        items[index] = group_datum(match, first + index);
    return array_datum(items);
}

bool first_match(call_context& in, const datum* of, datum& result) {
    const auto* pattern = single_pattern_of(in, of, "regexp_match");
    if (pattern == nullptr) return false;
    match_search match(*pattern, of[0].text(), true);
    result = match.next() ? groups_of(match, in.memory) : null_datum();
    return true;
}

// The rows of regexp_matches. Each item of the result is itself an array.
bool all_matches(call_context& in, const datum* of, datum& result) {
    const auto* pattern = pattern_of(in, of[1].text(), flags_argument(in, of, 2).text());
    if (pattern == nullptr) return false;
    reused<std::vector<datum>> rows;
    match_search match(*pattern, of[0].text(), true);
    while ((rows.empty() || pattern->is_global) && match.next()) {
        if (!check_array_size(in, (rows.size() + 1) * match.group_count())) return false;
        rows.push_back(groups_of(match, in.memory));
    }
    return give_array(in, rows, result);
}

bool split(call_context& in, const datum* of, datum& result) {
    const auto* pattern = single_pattern_of(in, of, "regexp_split_to_array");
    if (pattern == nullptr) return false;
    const auto text = of[0].text();
    reused<std::vector<datum>> parts;
    std::size_t copied = 0;
    for (match_search match(*pattern, text, false); match.next();) {
        // An empty match at the end of the part before it, or of the text, splits nothing.
        if (match[0].empty() && (match.begin() == copied || match.begin() == text.size())) continue;
        if (!check_array_size(in, parts.size() + 2)) return false;
        parts.push_back(text_datum(text.substr(copied, match.begin() - copied)));
        copied = match.end();
    }
    parts.push_back(text_datum(text.substr(copied)));
    return give_array(in, parts, result);
}

// regexp_count(text, pattern [, start [, flags]])
bool count_matches(call_context& in, const datum* of, datum& result) {
    std::size_t start = 0;
    const auto* pattern = single_pattern_of(in, of, "regexp_count");
    if (pattern == nullptr || !read_start(in, of, 2, start)) return false;
    result.integer = 0;
    for (match_search match(*pattern, of[0].text(), false, start); match.next();)
        ++result.integer;
    return true;
}

// regexp_substr(text, pattern [, start [, N [, flags [, subexpr]]]]). regexp_instr returns the
// position instead, and has the argument endoption before the flags.
template <bool Position>
bool numbered_match(call_context& in, const datum* of, datum& result) {
    std::size_t start = 0;
    std::int64_t wanted = 1;
    std::int64_t gives_end = 0;
    std::int64_t subexpression = 0;
    const auto* pattern = single_pattern_of(in, of, Position ? "regexp_instr" : "regexp_substr");
    if (pattern == nullptr || !read_start(in, of, 2, start) ||
        !read_option(in, of, 3, "n", wanted) || !read_option(in, of, 4, "endoption", gives_end) ||
        !read_option(in, of, Position ? 6 : 5, "subexpr", subexpression))
        return false;
    if (gives_end > 1) return in.fail("invalid value for parameter \"endoption\"; use 0 or 1");
    match_search match(*pattern, of[0].text(), subexpression > 0, start);
    while (wanted > 0 && match.next())
        --wanted;
    // In a pattern without groups, subexpression 1 is the whole match.
    const bool is_whole = subexpression == 1 && match.group_count() == 1;
    const auto group = is_whole ? 0 : static_cast<std::size_t>(subexpression);
    result = Position ? integer_datum(0) : null_datum();
    if (wanted > 0 || !match.has(group)) return true;
    const auto before =
        of[0].text().substr(0, gives_end == 1 ? match.end(group) : match.begin(group));
    result = Position ? integer_datum(static_cast<std::int64_t>(count_characters(before)) + 1)
                      : text_datum(match[group]);
    return true;
}

// Null: `in` has the error.
const translated_regex* named_pattern_of(call_context& in, std::string_view text) {
    const auto* pattern = pattern_of(in, text, "", regex_dialect::perl);
    if (pattern == nullptr) return nullptr;
    if (!pattern->made.group_names().empty()) return pattern;
    (void)in.fail("parse_regex: the pattern has no named group; write (?<name>...)");
    return nullptr;
}

template <bool Tries>
bool named_groups(call_context& in, const datum* of, datum& result) {
    const auto* pattern = named_pattern_of(in, of[1].text());
    if (pattern == nullptr) return false;
    match_search match(*pattern, of[0].text(), true);
    result = null_datum();
    if (!match.next()) return Tries || in.fail("parse_regex: the text does not match the pattern");
    reused<std::vector<json>> pairs;
    // Matched groups come last, so that they win where alternatives use the same name.
    for (const bool is_matched : {false, true}) {
        for (const auto& [number, name] : pattern->made.group_names()) {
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
    const auto flags = flags_argument(in, of, FlagsIndex);
    return of[1].is_null || flags.is_null || pattern_of(in, of[1].text(), flags.text()) != nullptr;
}
bool check_named_pattern(call_context& in, const datum* of, datum&) {
    return of[1].is_null || named_pattern_of(in, of[1].text()) != nullptr;
}
bool group_names(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[1].is_null) return true;
    const auto* pattern = named_pattern_of(in, of[1].text());
    if (pattern == nullptr) return false;
    reused<std::vector<datum>> names;
    for (const auto& each : pattern->made.group_names())
        names.push_back(text_datum(in.memory.copy(each.second)));
    return give_array(in, names, result);
}

constexpr function regex_function(std::string_view name, std::initializer_list<type> arguments,
                                  type result, call_function run,
                                  call_function check = check_pattern<2>) {
    auto out = make_function(name, arguments, result, run);
    out.check = check;
    return out;
}
constexpr function parser_function(std::string_view name, call_function run) {
    auto out =
        regex_function(name, {text_type, text_type}, {type_id::jsonb}, run, check_named_pattern);
    out.members = group_names;
    return out;
}

}  // namespace

std::span<const function> pattern_functions() {
    constexpr type is = text_type;
    constexpr type yes = boolean_type;
    constexpr type whole = {type_id::int4};
    constexpr type many = {type_id::text, true};
    static constexpr function rows[] = {
        regex_function("~", {is, is}, yes, match<false, false>),
        regex_function("!~", {is, is}, yes, match<false, true>),
        regex_function("~*", {is, is}, yes, match<true, false>),
        regex_function("!~*", {is, is}, yes, match<true, true>),
        regex_function("regexp_like", {is, is}, yes, is_like),
        regex_function("regexp_like", {is, is, is}, yes, is_like),
        regex_function("regexp_substr", {is, is}, is, numbered_match<false>),
        regex_function("regexp_substr", {is, is, whole}, is, numbered_match<false>),
        regex_function("regexp_substr", {is, is, whole, whole}, is, numbered_match<false>),
        regex_function("regexp_substr", {is, is, whole, whole, is}, is, numbered_match<false>),
        regex_function("regexp_substr", {is, is, whole, whole, is, whole}, is,
                       numbered_match<false>),
        regex_function("regexp_instr", {is, is}, whole, numbered_match<true>),
        regex_function("regexp_instr", {is, is, whole}, whole, numbered_match<true>),
        regex_function("regexp_instr", {is, is, whole, whole}, whole, numbered_match<true>),
        regex_function("regexp_instr", {is, is, whole, whole, whole}, whole, numbered_match<true>),
        regex_function("regexp_instr", {is, is, whole, whole, whole, is}, whole,
                       numbered_match<true>),
        regex_function("regexp_instr", {is, is, whole, whole, whole, is, whole}, whole,
                       numbered_match<true>),
        regex_function("regexp_count", {is, is}, whole, count_matches),
        regex_function("regexp_count", {is, is, whole}, whole, count_matches),
        regex_function("regexp_count", {is, is, whole, is}, whole, count_matches),
        regex_function("regexp_replace", {is, is, is}, is, replace_matches, check_pattern<3>),
        regex_function("regexp_replace", {is, is, is, is}, is, replace_matches, check_pattern<3>),
        regex_function("regexp_replace", {is, is, is, whole}, is, replace_matches,
                       check_pattern<3>),
        regex_function("regexp_replace", {is, is, is, whole, whole}, is, replace_matches,
                       check_pattern<3>),
        regex_function("regexp_replace", {is, is, is, whole, whole, is}, is, replace_matches,
                       check_pattern<3>),
        regex_function("substring", {is, is}, is, part_by_pattern),
        regex_function("regexp_match", {is, is}, many, first_match),
        regex_function("regexp_match", {is, is, is}, many, first_match),
        regex_function("(regexp_matches)", {is, is}, many, all_matches),
        regex_function("(regexp_matches)", {is, is, is}, many, all_matches),
        regex_function("regexp_split_to_array", {is, is}, many, split),
        regex_function("regexp_split_to_array", {is, is, is}, many, split),
        parser_function("parse_regex", named_groups<false>),
        parser_function("try_parse_regex", named_groups<true>),
    };
    return rows;
}

std::span<const cast> pattern_casts() {
    return {};
}

}  // namespace weir::transforms::sql
