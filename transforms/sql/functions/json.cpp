// jsonb, and values of records: members, texts, casts. json's functions are jsonb's.
#include <algorithm>
#include <array>
#include <ranges>

#include "transforms/sql/decimal.hpp"
#include "transforms/sql/function_table.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/json_value.hpp"
#include "transforms/sql/number_reader.hpp"
#include "transforms/sql/reused.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

bool give_json(call_context& in, const json& made, datum& result) {
    result = stored_json(made, in.memory);
    return true;
}
bool is_container(const json& of) {
    return of.kind == WEIR_MAP || of.kind == WEIR_ARRAY;
}
// JSON's null in a record is NULL.
datum found_value(const json* found) {
    return found == nullptr || found->kind == WEIR_NULL ? null_datum() : json_datum(*found);
}
std::optional<std::int32_t> index_of(std::string_view text) {
    std::int32_t out = 0;
    text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
    if (read_number(text, out) != number_error::none) return std::nullopt;
    return out;
}
datum found_datum(const json* found) {
    return found == nullptr ? null_datum() : json_datum(*found);
}
datum found_text(call_context& in, const json* found) {
    const auto text =
        found == nullptr ? std::nullopt : text_of_json(sorted_json(*found, in.memory), in.memory);
    return text ? text_datum(*text) : null_datum();
}

// ---- members -----------------------------------------------------------------------------------

bool member(call_context&, const datum* of, datum& result) {
    result = found_datum(json_member(*of[0].json, of[1].text()));
    return true;
}
bool value_within(call_context&, const datum* of, datum& result) {
    result = found_value(json_member(*of[0].json, of[1].text()));
    return true;
}
// An array in a record counts from 1, as the same column does in Postgres.
bool value_at(call_context&, const datum* of, datum& result) {
    const bool is_valid = of[0].json->kind == WEIR_ARRAY && of[1].integer > 0;
    result = found_value(is_valid ? json_item(*of[0].json, of[1].integer - 1) : nullptr);
    return true;
}
bool value_by_text(call_context& in, const datum* of, datum& result) {
    if (of[0].json->kind != WEIR_ARRAY) return value_within(in, of, result);
    const datum both[] = {of[0], integer_datum(index_of(of[1].text()).value_or(0))};
    return value_at(in, both, result);
}
bool member_text(call_context& in, const datum* of, datum& result) {
    result = found_text(in, json_member(*of[0].json, of[1].text()));
    return true;
}
bool item(call_context&, const datum* of, datum& result) {
    result = found_datum(json_item(*of[0].json, of[1].integer));
    return true;
}
bool item_text(call_context& in, const datum* of, datum& result) {
    result = found_text(in, json_item(*of[0].json, of[1].integer));
    return true;
}

const json* at_path(const json* of, std::span<const datum> path) {
    for (const auto& each : path) {
        if (of == nullptr || each.is_null) return nullptr;
        if (of->kind == WEIR_MAP) {
            of = json_member(*of, each.text());
            continue;
        }
        if (of->kind != WEIR_ARRAY) return nullptr;
        const auto index = index_of(each.text());
        of = index ? json_item(*of, *index) : nullptr;
    }
    return of;
}
bool path(call_context&, const datum* of, datum& result) {
    result = found_datum(at_path(of[0].json, of[1].array()));
    return true;
}
bool path_text(call_context& in, const datum* of, datum& result) {
    result = found_text(in, at_path(of[0].json, of[1].array()));
    return true;
}
bool names_path(call_context& in, const datum* of, datum& result) {
    result = found_datum(at_path(of[0].json, {of + 1, in.types.size() - 1}));
    return true;
}
bool names_path_text(call_context& in, const datum* of, datum& result) {
    result = found_text(in, at_path(of[0].json, {of + 1, in.types.size() - 1}));
    return true;
}

// ---- tests -------------------------------------------------------------------------------------

template <order_test Test>
bool compare_json(call_context& in, const datum* of, datum& result) {
    return give_comparison<Test>(order_of_json(*of[0].json, *of[1].json, in.memory), result);
}

// Above this size, searching item by item for every item of another value takes too long.
constexpr std::size_t linear_search_max = 16;

const json* sorted_member(const json& of, std::string_view name) {
    const auto key = [&](std::size_t pair) {
        const auto text = data::text(of.of.items[pair * 2]);
        return std::pair(text.size(), text);
    };
    const auto pairs = std::views::iota(std::uint32_t{0}, of.count);
    const auto found = std::ranges::lower_bound(pairs, std::pair(name.size(), name), {}, key);
    if (found == pairs.end() || key(*found).second != name) return nullptr;
    return &of.of.items[std::size_t{*found} * 2 + 1];
}

bool holds(const json& whole, const json& part, data::arena& memory, bool is_top) {
    if (whole.kind == WEIR_MAP && part.kind == WEIR_MAP) {
        const auto pairs = data::items(part);
        for (std::size_t index = 0; index < pairs.size(); index += 2) {
            const auto name = data::text(pairs[index]);
            const auto* found = part.count > linear_search_max ? sorted_member(whole, name)
                                                               : json_member(whole, name);
            if (found == nullptr || !holds(*found, pairs[index + 1], memory, false)) return false;
        }
        return true;
    }
    if (whole.kind == WEIR_ARRAY) {
        const auto is_less = [&](const json& left, const json& right) {
            return order_of_json(left, right, memory) < 0;
        };
        std::span<json> ordered;
        if (part.kind == WEIR_ARRAY && part.count > linear_search_max) {
            ordered = memory.take_array<json>(whole.count);
            std::ranges::copy(data::items(whole), ordered.begin());
            std::ranges::sort(ordered, is_less);
        }
        const auto has = [&](const json& wanted) {
            if (std::ranges::binary_search(ordered, wanted, is_less)) return true;
            return std::ranges::any_of(data::items(whole), [&](const json& each) {
                return holds(each, wanted, memory, false);
            });
        };
        if (part.kind == WEIR_ARRAY) return std::ranges::all_of(data::items(part), has);
        // An array holds a scalar that is one of its items.
        return is_top && part.kind != WEIR_MAP && has(part);
    }
    const bool is_scalar =
        part.kind != WEIR_MAP && part.kind != WEIR_ARRAY && whole.kind != WEIR_MAP;
    return is_scalar && order_of_json(whole, part, memory) == 0;
}
template <bool Turned>
bool contains(call_context& in, const datum* of, datum& result) {
    result =
        boolean_datum(holds(*of[Turned ? 1 : 0].json, *of[Turned ? 0 : 1].json, in.memory, true));
    return true;
}

// A member, an item or the whole that is that string.
bool has_key(const json& of, std::string_view name) {
    const auto is_it = [&](const json& each) {
        return each.kind == WEIR_STRING && data::text(each) == name;
    };
    if (of.kind == WEIR_MAP) return json_member(of, name) != nullptr;
    return of.kind == WEIR_ARRAY ? std::ranges::any_of(data::items(of), is_it) : is_it(of);
}
bool has(call_context&, const datum* of, datum& result) {
    result = boolean_datum(has_key(*of[0].json, of[1].text()));
    return true;
}
template <bool All>
bool has_some(call_context&, const datum* of, datum& result) {
    bool found = All;
    for (const auto& each : of[1].array()) {
        if (!each.is_null && has_key(*of[0].json, each.text()) != All) found = !All;
    }
    result = boolean_datum(found);
    return true;
}

bool type_name(call_context&, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    result = text_datum(value.kind == WEIR_NULL      ? "null"
                        : value.kind == WEIR_BOOLEAN ? "boolean"
                        : value.kind == WEIR_STRING  ? "string"
                        : value.kind == WEIR_ARRAY   ? "array"
                        : value.kind == WEIR_MAP     ? "object"
                                                     : "number");
    return true;
}
bool json_length(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (value.kind == WEIR_MAP) return in.fail("cannot get array length of a non-array");
    if (value.kind != WEIR_ARRAY) return in.fail("cannot get array length of a scalar");
    result.integer = value.count;
    return true;
}

// ---- made and changed --------------------------------------------------------------------------

bool from_value(call_context& in, const datum* of, datum& result) {
    json made;
    return to_json(in, in.types[0], of[0], made) &&
           give_json(in, sorted_json(made, in.memory), result);
}

bool build_array(call_context& in, const datum* of, datum& result) {
    const auto items = in.memory.take_array<json>(in.types.size());
    for (std::size_t index = 0; index < items.size(); ++index) {
        if (!to_json(in, in.types[index], of[index], items[index])) return false;
    }
    return give_json(in, sorted_json(data::make_array(items), in.memory), result);
}

bool build_object(call_context& in, const datum* of, datum& result) {
    if (in.types.size() % 2 != 0) return in.fail("argument list must have even number of elements");
    reused<std::vector<json>> pairs;
    for (std::size_t index = 0; index < in.types.size(); ++index) {
        json made;
        if (!to_json(in, in.types[index], of[index], made)) return false;
        if (index % 2 == 0) {
            if (is_container(made) || in.types[index].id == type_id::jsonb)
                return in.fail("key value must be scalar, not array, composite, or json");
            const auto name =
                made.kind == WEIR_JSON ? data::text(made) : text_of_json(made, in.memory);
            if (!name)
                return in.fail("argument " + std::to_string(index + 1) + ": key must not be null");
            made = data::make_string(*name);
        }
        pairs.push_back(sorted_json(made, in.memory));
    }
    return give_json(in, json_object(pairs, in.memory), result);
}

bool join_json(call_context& in, const datum* of, datum& result) {
    const auto& left = *of[0].json;
    const auto& right = *of[1].json;
    const auto add = [](const json& from, std::vector<json>& to) {
        const auto items = data::items(from);
        to.insert(to.end(), items.begin(), items.end());
    };
    reused<std::vector<json>> all;
    if (left.kind == WEIR_MAP && right.kind == WEIR_MAP) {
        add(left, all);
        add(right, all);
        return give_json(in, json_object(all, in.memory), result);
    }
    for (const auto* each : {&left, &right}) {
        if (each->kind == WEIR_ARRAY) {
            add(*each, all);
        } else {
            all.push_back(*each);
        }
    }
    const auto items = in.memory.take_array<json>(all.size());
    std::ranges::copy(all, items.begin());
    return give_json(in, data::make_array(items), result);
}

bool without_name(call_context& in, const datum* of, datum& result) {
    reused<std::vector<std::string_view>> names;
    for (const auto& each : in.types[1].is_array ? of[1].array() : std::span(of + 1, 1)) {
        if (!each.is_null) names.push_back(each.text());
    }
    std::ranges::sort(names);
    const auto& from = *of[0].json;
    if (from.kind != WEIR_MAP && from.kind != WEIR_ARRAY)
        return in.fail("cannot delete from scalar");
    const auto items = data::items(from);
    const std::size_t step = from.kind == WEIR_MAP ? 2 : 1;
    reused<std::vector<json>> kept;
    for (std::size_t index = 0; index < items.size(); index += step) {
        const bool is_it = items[index].kind == WEIR_STRING &&
                           std::ranges::binary_search(names, data::text(items[index]));
        if (!is_it) kept.insert(kept.end(), items.begin() + index, items.begin() + index + step);
    }
    const auto made = in.memory.take_array<json>(kept.size());
    std::ranges::copy(kept, made.begin());
    return give_json(in, step == 2 ? data::make_map(made) : data::make_array(made), result);
}
bool without_item(call_context& in, const datum* of, datum& result) {
    const auto& from = *of[0].json;
    if (from.kind == WEIR_MAP) return in.fail("cannot delete from object using integer index");
    if (from.kind != WEIR_ARRAY) return in.fail("cannot delete from scalar");
    const auto* gone = json_item(from, of[1].integer);
    const auto made = in.memory.take_array<json>(from.count - (gone == nullptr ? 0 : 1));
    std::size_t at = 0;
    for (const auto& each : data::items(from)) {
        if (&each != gone) made[at++] = each;
    }
    return give_json(in, data::make_array(made), result);
}

struct path_change {
    std::span<const datum> path;
    const json* value = nullptr;  // null: delete
    bool creates = false;
};

// Replaces `of` with a changed copy. Only the containers along the path are copied.
bool change_path(call_context& in, const path_change& change, std::size_t level, json& of) {
    const auto wrong = [&](const std::string& why) {
        return in.fail("path element at position " + std::to_string(level + 1) + why);
    };
    if (change.path[level].is_null) return wrong(" is null");
    if (!is_container(of)) return true;
    const auto name = change.path[level].text();
    const bool is_map = of.kind == WEIR_MAP;
    const auto index = is_map ? 0 : index_of(name);
    if (!index) return wrong(" is not an integer: \"" + std::string(name) + "\"");
    const auto* found = is_map ? json_member(of, name) : json_item(of, *index);
    const bool is_last = level + 1 == change.path.size();
    reused<std::vector<json>> items;
    items.assign(data::items(of).begin(), data::items(of).end());
    if (found == nullptr) {
        if (!is_last || !change.creates) return true;
        if (is_map) items.push_back(data::make_string(name));
        items.insert(*index < 0 ? items.begin() : items.end(), *change.value);
    } else if (const auto at = items.begin() + (found - of.of.items); !is_last) {
        if (!change_path(in, change, level + 1, *at)) return false;
    } else if (change.value != nullptr) {
        *at = *change.value;
    } else {
        items.erase(is_map ? at - 1 : at, at + 1);
    }
    const auto kept = in.memory.take_array<json>(items.size());
    std::ranges::copy(items, kept.begin());
    of = is_map ? json_object(kept, in.memory) : data::make_array(kept);
    return true;
}

// jsonb_set with three or four arguments, #- with two.
bool with_changed_path(call_context& in, const datum* of, datum& result) {
    const bool sets = in.types.size() > 2;
    auto made = *of[0].json;
    if (!is_container(made))
        return in.fail(sets ? "cannot set path in scalar" : "cannot delete path in scalar");
    const path_change change = {.path = of[1].array(),
                                .value = sets ? of[2].json : nullptr,
                                .creates = sets && (in.types.size() == 3 || of[3].is_true())};
    const bool stays = change.path.empty() || (made.count == 0 && !change.creates);
    return (stays || change_path(in, change, 0, made)) && give_json(in, made, result);
}

json without_nulls(const json& of, data::arena& memory) {
    if (of.kind != WEIR_MAP && of.kind != WEIR_ARRAY) return of;
    const auto items = data::items(of);
    reused<std::vector<json>> kept;
    for (std::size_t index = 0; index < items.size(); ++index) {
        if (of.kind == WEIR_ARRAY) {
            kept.push_back(without_nulls(items[index], memory));
            continue;
        }
        const auto& value = items[index + 1];
        if (value.kind != WEIR_NULL)
            kept.insert(kept.end(), {items[index], without_nulls(value, memory)});
        ++index;
    }
    const auto made = memory.take_array<json>(kept.size());
    std::ranges::copy(kept, made.begin());
    return of.kind == WEIR_MAP ? data::make_map(made) : data::make_array(made);
}
bool strip_nulls(call_context& in, const datum* of, datum& result) {
    return give_json(in, without_nulls(*of[0].json, in.memory), result);
}

// ---- casts -------------------------------------------------------------------------------------

bool json_of_text(call_context& in, const datum* of, datum& result) {
    const auto* read = read_json(in, of[0].text());
    if (read == nullptr) return false;
    result = json_datum(*read);
    return true;
}
bool jsonb_text(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    append_json(*of[0].json, out);
    result = text_datum(in.memory.copy(out));
    return true;
}

// A value of a record as text: a string is itself.
bool text_of_value(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    const auto text =
        value.kind == WEIR_STRING ? data::text(value) : text_of_json(value, in.memory);
    result = text ? text_datum(*text) : null_datum();
    return true;
}
bool sorted(call_context& in, const datum* of, datum& result) {
    result = of[0];
    return !is_container(*of[0].json) || give_json(in, sorted_json(*of[0].json, in.memory), result);
}
// A written cast to jsonb parses a string, as it does for a text column.
bool document_of_value(call_context& in, const datum* of, datum& result) {
    if (of[0].json->kind != WEIR_STRING) return sorted(in, of, result);
    const auto text = text_datum(data::text(*of[0].json));
    return json_of_text(in, &text, result);
}
// The literal in COALESCE(name, 'nobody') is a string; in COALESCE(tags, '[]') it is an array.
bool value_of_literal(call_context& in, const datum* of, datum& result) {
    const auto read = parse_json(of[0].text(), in.memory);
    return give_json(in, read && is_container(*read) ? *read : data::make_string(of[0].text()),
                     result);
}

// By the text of what it is; a jsonb has to be of that kind.
template <type_id To, bool Strict>
bool value_as(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (To == type_id::numeric && value.kind == WEIR_JSON &&
        read_decimal(data::text(value), in.memory, result))
        return true;
    if (To == type_id::boolean && value.kind == WEIR_BOOLEAN) {
        result = boolean_datum(value.of.integer != 0);
        return true;
    }
    if ((To == type_id::timestamp || To == type_id::timestamptz) && is_json_number(value))
        return in.fail("cannot read a number as a timestamp; use to_timestamp(seconds)");
    if (!Strict && To == type_id::int4 && value.kind == WEIR_BOOLEAN) {
        result = integer_datum(value.of.integer);
        return true;
    }
    if (Strict) {
        const bool fits =
            To == type_id::boolean ? value.kind == WEIR_BOOLEAN : is_json_number(value);
        datum name;
        (void)type_name(in, of, name);
        if (!fits)
            return in.fail("cannot cast jsonb " + std::string(name.text()) + " to type " +
                           name_of({To}));
    }
    const auto text = found_text(in, &value);
    if (text.is_null) {
        result = text;
        return true;
    }
    // A number may have a fraction, which is rounded.
    constexpr bool is_whole = To == type_id::int2 || To == type_id::int4 || To == type_id::int8;
    if (is_whole) {
        datum exact;
        exact.is_null = false;
        if (!find_cast(type_id::text, type_id::numeric)->run(in, &text, exact)) return false;
        return find_cast(type_id::numeric, To)->run(in, &exact, result);
    }
    return find_cast(type_id::text, To)->run(in, &text, result);
}

// An array of a record as one of a type.
bool array_of_value(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (value.kind != WEIR_ARRAY) return in.fail("the value of the record is no array");
    const auto to = in.result.element();
    const auto* by = find_cast(type_id::dynamic, to.id);
    const auto items = in.memory.take_array<datum>(value.count);
    for (std::size_t index = 0; index < items.size(); ++index) {
        const auto each = json_datum(value.of.items[index]);
        items[index] = each;
        if (value.of.items[index].kind == WEIR_NULL) {
            items[index] = null_datum();
        } else if (by != nullptr && by->run != nullptr && !by->run(in, &each, items[index])) {
            return false;
        }
    }
    result = array_datum(items);
    return true;
}

constexpr function variadic(function of, bool is_strict = false) {
    of.is_strict = is_strict;
    of.is_variadic = true;
    of.mixes_types = true;
    return of;
}
constexpr function look_up(std::string_view name, std::initializer_list<type> arguments,
                           type result, call_function run) {
    auto out = make_function(name, arguments, result, run);
    out.accepts_unsorted = true;
    return out;
}

}  // namespace

std::span<const function> json_functions() {
    constexpr type is = {type_id::jsonb};
    constexpr type text = text_type;
    constexpr type texts = {type_id::text, true};
    constexpr type whole = {type_id::int4};
    constexpr type any = {type_id::any};
    constexpr type yes = boolean_type;
    static constexpr function rows[] = {
        look_up("->", {is, text}, is, member),
        look_up("->", {is, whole}, is, item),
        look_up("->>", {is, text}, text, member_text),
        look_up("->>", {is, whole}, text, item_text),
        look_up("#>", {is, texts}, is, path),
        look_up("#>>", {is, texts}, text, path_text),
        make_function("=", {is, is}, yes, compare_json<order_test::equal>),
        make_function("<>", {is, is}, yes, compare_json<order_test::unequal>),
        make_function("<", {is, is}, yes, compare_json<order_test::less>),
        make_function("<=", {is, is}, yes, compare_json<order_test::less_or_equal>),
        make_function(">", {is, is}, yes, compare_json<order_test::greater>),
        make_function(">=", {is, is}, yes, compare_json<order_test::greater_or_equal>),
        make_function("@>", {is, is}, yes, contains<false>),
        make_function("<@", {is, is}, yes, contains<true>),
        look_up("?", {is, text}, yes, has),
        look_up("?|", {is, texts}, yes, has_some<false>),
        look_up("?&", {is, texts}, yes, has_some<true>),
        make_function("||", {is, is}, is, join_json),
        make_function("-", {is, text}, is, without_name),
        make_function("-", {is, whole}, is, without_item),
        make_function("-", {is, texts}, is, without_name),
        make_function("#-", {is, texts}, is, with_changed_path),
        make_function("jsonb_set", {is, texts, is}, is, with_changed_path),
        make_function("jsonb_set", {is, texts, is, yes}, is, with_changed_path),
        make_function("jsonb_build_array", {}, is, build_array),
        make_function("jsonb_build_object", {}, is, build_object),
        look_up("jsonb_typeof", {is}, text, type_name),
        look_up("jsonb_array_length", {is}, whole, json_length),
        make_function("jsonb_strip_nulls", {is}, is, strip_nulls),
        make_function("to_jsonb", {any}, is, from_value),
        variadic(make_function("jsonb_build_array", {any}, is, build_array)),
        variadic(make_function("jsonb_build_object", {any}, is, build_object)),
        variadic(look_up("jsonb_extract_path", {is, text}, is, names_path), true),
        variadic(look_up("jsonb_extract_path_text", {is, text}, text, names_path_text), true),
        look_up("(member)", {is, text}, {type_id::dynamic}, value_within),
        look_up("(subscript)", {is, text}, {type_id::dynamic}, value_by_text),
        look_up("(subscript)", {is, whole}, {type_id::dynamic}, value_at),
        make_function("(document)", {is}, is, document_of_value),
        make_function("(json to array)", {is}, is, array_of_value),
    };
    return rows;
}

std::span<const cast> json_casts() {
    using id = type_id;
    constexpr auto written = cast_context::written;
    constexpr auto implicit = cast_context::implicit;
    static constexpr cast rows[] = {
        {id::text, id::jsonb, written, json_of_text},
        {id::jsonb, id::text, cast_context::assignment, jsonb_text},
        {id::jsonb, id::boolean, written, value_as<id::boolean, true>},
        {id::jsonb, id::int2, written, value_as<id::int2, true>},
        {id::jsonb, id::int4, written, value_as<id::int4, true>},
        {id::jsonb, id::int8, written, value_as<id::int8, true>},
        {id::jsonb, id::numeric, written, value_as<id::numeric, true>},
        {id::jsonb, id::float4, written, value_as<id::float4, true>},
        {id::jsonb, id::float8, written, value_as<id::float8, true>},
        {id::text, id::dynamic, written, value_of_literal},
        {id::dynamic, id::jsonb, implicit, sorted},
        {id::dynamic, id::text, implicit, text_of_value},
        {id::dynamic, id::boolean, implicit, value_as<id::boolean, false>},
        {id::dynamic, id::int2, implicit, value_as<id::int2, false>},
        {id::dynamic, id::int4, implicit, value_as<id::int4, false>},
        {id::dynamic, id::int8, implicit, value_as<id::int8, false>},
        {id::dynamic, id::numeric, implicit, value_as<id::numeric, false>},
        {id::dynamic, id::float4, implicit, value_as<id::float4, false>},
        {id::dynamic, id::float8, implicit, value_as<id::float8, false>},
        {id::dynamic, id::bytea, implicit, value_as<id::bytea, false>},
        {id::dynamic, id::uuid, implicit, value_as<id::uuid, false>},
        {id::dynamic, id::date, implicit, value_as<id::date, false>},
        {id::dynamic, id::time, implicit, value_as<id::time, false>},
        {id::dynamic, id::timestamp, implicit, value_as<id::timestamp, false>},
        {id::dynamic, id::timestamptz, implicit, value_as<id::timestamptz, false>},
        {id::dynamic, id::interval, implicit, value_as<id::interval, false>},
    };
    return rows;
}

}  // namespace weir::transforms::sql
