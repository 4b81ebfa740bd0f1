#include "transforms/sql/functions/line_reader.hpp"

#include <algorithm>
#include <numeric>

#include "base/ensure.hpp"
#include "base/text/ascii.hpp"
#include "base/text/utf8.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {

namespace data = connect::data;

line_reader::line_reader(call_context& context, std::string_view function, std::string_view line)
    : in(context), rest(line), function_(function), begin_(line.begin()) {
    skip(base::byte_order_mark);
    while (rest.ends_with('\n') || rest.ends_with('\r'))
        rest.remove_suffix(1);
}

std::string_view line_reader::take_word() {
    const auto word = take_until(' ');
    skip_spaces();
    return word;
}

std::optional<std::string_view> line_reader::take_bracketed() {
    const auto end = rest.starts_with('[') ? rest.find(']') : rest.npos;
    if (end == rest.npos) return std::nullopt;
    const auto text = take(end + 1).substr(1, end - 1);
    skip_spaces();
    return text;
}

bool line_reader::fail(std::string_view why) const {
    return in.fail(std::string(function_).append(": ").append(why));
}

bool line_reader::expected(std::string_view what) const {
    const auto place = rest.empty() ? " at the end of the text"
                                    : " at byte " + std::to_string(rest.begin() - begin_ + 1);
    return fail(std::string("expected ").append(what).append(place));
}

line_fields::line_fields(std::span<const std::string_view> names, data::arena& memory)
    : pairs_(memory.take_array<json>(names.size() * 2)) {
    for (std::size_t index = 0; index < names.size(); ++index) {
        pairs_[index * 2] = data::make_string(names[index]);
        pairs_[index * 2 + 1] = data::make_null();
    }
}

void line_fields::set(std::string_view name, const json& value) {
    const auto* found = json_member(data::make_map(pairs_), name);
    ensure(found != nullptr);
    pairs_[found - pairs_.data()] = value;
}

void line_fields::set_text(std::string_view name, std::string_view text) {
    if (text != "-") set(name, data::make_string(text));
}

bool line_fields::set_number(std::string_view name, std::string_view text) {
    constexpr std::size_t digits_max = 30;
    if (text == "-") return true;
    const auto is_digits = [](std::string_view part) {
        return !part.empty() && part.size() <= digits_max &&
               std::ranges::all_of(part, base::is_digit);
    };
    const auto point = text.find('.');
    if (!is_digits(text.substr(0, point))) return false;
    if (point != text.npos && !is_digits(text.substr(point + 1))) return false;
    while (text.size() > 1 && text[0] == '0' && text[1] != '.')
        text.remove_prefix(1);
    set(name, data::make_text(WEIR_JSON, text));
    return true;
}

bool line_fields::give(call_context& in, datum& result) const {
    return give_json(in, json_object(pairs_, in.memory), result);
}

json grouped_object(std::span<const json> pairs, data::arena& memory) {
    const auto distinct = json_object(pairs, memory);
    if (distinct.count == pairs.size() / 2) return distinct;
    const auto name = [&](std::size_t pair) { return data::text(pairs[pair * 2]); };
    const auto places = memory.take_array<std::size_t>(pairs.size() / 2);
    std::iota(places.begin(), places.end(), std::size_t{0});
    std::ranges::sort(places, {}, [&](std::size_t pair) { return std::pair(name(pair), pair); });
    const auto values = memory.take_array<json>(places.size());
    reused<std::vector<json>> groups;
    for (std::size_t first = 0, end = 0; first < places.size(); first = end) {
        for (; end < places.size() && name(places[end]) == name(places[first]); ++end)
            values[end] = pairs[places[end] * 2 + 1];
        groups.push_back(pairs[places[first] * 2]);
        const auto group = values.subspan(first, end - first);
        groups.push_back(group.size() == 1 ? group.front() : data::make_array(group));
    }
    return json_object(groups, memory);
}

bool give_names(call_context& in, std::span<const std::string_view> names, datum& result) {
    const auto items = in.memory.take_array<datum>(names.size());
    std::ranges::transform(names, items.begin(), text_datum);
    result = array_datum(items);
    return true;
}

}  // namespace weir::transforms::sql
