// Log lines as jsonb: parse_json and parse_logfmt. parse_regex is in pattern.cpp. Errors do not
// quote the line, which may be long or confidential. Pure.
#include <algorithm>

#include "base/json/escape.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

template <bool Tries>
bool json_line(call_context& in, const datum* of, datum& result) {
    const auto read = parse_json(of[0].text(), in.memory);
    result = read ? stored_json(*read, in.memory) : null_datum();
    return read || Tries || in.fail("parse_json: the text is not valid JSON: " + read.error());
}

bool separates_pairs(char of) {
    return static_cast<unsigned char>(of) <= ' ';
}

template <class Ends>
std::string_view take_until(std::string_view& rest, Ends ends) {
    const std::string_view out(rest.begin(), std::ranges::find_if(rest, ends));
    rest.remove_prefix(out.size());
    return out;
}

// Escapes are those of JSON. A value with any other escape, such as "C:\data", stays as written.
std::optional<std::string_view> take_quoted(std::string_view& rest, data::arena& memory) {
    std::size_t end = 1;
    while (end < rest.size() && rest[end] != '"')
        end += rest[end] == '\\' ? 2 : 1;
    if (end >= rest.size()) return std::nullopt;
    const auto raw = rest.substr(1, end - 1);
    rest.remove_prefix(end + 1);
    if (!raw.contains('\\')) return raw;
    const auto room = memory.take_array<char>(raw.size());
    const auto size = base::json::unescape(raw, room.data());
    return size ? std::string_view(room.data(), *size) : raw;
}

// After an error, `rest` starts at its position.
std::expected<json, std::string_view> read_logfmt(std::string_view& rest, data::arena& memory) {
    reused<std::vector<json>> pairs;
    bool has_value = false;
    while (true) {
        take_until(rest, [](char each) { return !separates_pairs(each); });
        if (rest.empty()) break;
        const auto key = take_until(
            rest, [](char each) { return separates_pairs(each) || each == '=' || each == '"'; });
        if (key.empty()) return std::unexpected("expected a key");
        pairs.push_back(data::make_string(key));
        if (!rest.starts_with('=')) {
            pairs.push_back(data::make_integer(WEIR_BOOLEAN, 1));
            continue;
        }
        rest.remove_prefix(1);
        const auto value =
            rest.starts_with('"') ? take_quoted(rest, memory) : take_until(rest, separates_pairs);
        if (!value) return std::unexpected("unterminated quoted value");
        pairs.push_back(data::make_string(*value));
        has_value = true;
    }
    if (!has_value) return std::unexpected("the text contains no key=value pair");
    return json_object(pairs, memory);
}

template <bool Tries>
bool logfmt_line(call_context& in, const datum* of, datum& result) {
    auto rest = of[0].text();
    const auto read = read_logfmt(rest, in.memory);
    result = read ? stored_json(*read, in.memory) : null_datum();
    if (read || Tries) return true;
    auto why = "parse_logfmt: " + std::string(read.error());
    if (!rest.empty()) why += " at byte " + std::to_string(of[0].size - rest.size() + 1);
    return in.fail(std::move(why));
}

}  // namespace

std::span<const function> log_line_functions() {
    constexpr type jsonb = {type_id::jsonb};
    static constexpr function rows[] = {
        make_function("parse_json", {text_type}, jsonb, json_line<false>),
        make_function("try_parse_json", {text_type}, jsonb, json_line<true>),
        make_function("parse_logfmt", {text_type}, jsonb, logfmt_line<false>),
        make_function("try_parse_logfmt", {text_type}, jsonb, logfmt_line<true>),
    };
    return rows;
}

}  // namespace weir::transforms::sql
