// Reading jsonb and values of records: members, comparisons and containment. Pure.
#include <algorithm>
#include <ranges>

#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// JSON's null in a record is NULL.
datum found_value(const json* found) {
    return found == nullptr || found->kind == WEIR_NULL ? null_datum() : json_datum(*found);
}
datum found_datum(const json* found) {
    return found == nullptr ? null_datum() : json_datum(*found);
}
bool give_found_text(call_context& in, const json* found, datum& result) {
    result = null_datum();
    if (found == nullptr) return true;
    return give_json_text(in, sorted_json(*found, in.memory), result);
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
    const datum both[] = {of[0], integer_datum(json_index(of[1].text()).value_or(0))};
    return value_at(in, both, result);
}
bool member_text(call_context& in, const datum* of, datum& result) {
    return give_found_text(in, json_member(*of[0].json, of[1].text()), result);
}
bool item(call_context&, const datum* of, datum& result) {
    result = found_datum(json_item(*of[0].json, of[1].integer));
    return true;
}
bool item_text(call_context& in, const datum* of, datum& result) {
    return give_found_text(in, json_item(*of[0].json, of[1].integer), result);
}

const json* at_path(const json* of, std::span<const datum> path) {
    for (const auto& each : path) {
        if (of == nullptr || each.is_null) return nullptr;
        if (of->kind == WEIR_MAP) {
            of = json_member(*of, each.text());
            continue;
        }
        if (of->kind != WEIR_ARRAY) return nullptr;
        const auto index = json_index(each.text());
        of = index ? json_item(*of, *index) : nullptr;
    }
    return of;
}
bool path(call_context&, const datum* of, datum& result) {
    result = found_datum(at_path(of[0].json, of[1].array()));
    return true;
}
bool path_text(call_context& in, const datum* of, datum& result) {
    return give_found_text(in, at_path(of[0].json, of[1].array()), result);
}
bool names_path(call_context& in, const datum* of, datum& result) {
    result = found_datum(at_path(of[0].json, {of + 1, in.types.size() - 1}));
    return true;
}
bool names_path_text(call_context& in, const datum* of, datum& result) {
    return give_found_text(in, at_path(of[0].json, {of + 1, in.types.size() - 1}), result);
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
    result = text_datum(json_type_name(*of[0].json));
    return true;
}
bool json_length(call_context& in, const datum* of, datum& result) {
    const auto& value = *of[0].json;
    if (value.kind == WEIR_MAP) return in.fail("cannot get array length of a non-array");
    if (value.kind != WEIR_ARRAY) return in.fail("cannot get array length of a scalar");
    result.integer = value.count;
    return true;
}

constexpr function along_names(function of) {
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
        make_function("jsonb_contains", {is, is}, yes, contains<false>),
        make_function("jsonb_contained", {is, is}, yes, contains<true>),
        look_up("jsonb_exists", {is, text}, yes, has),
        look_up("jsonb_exists_any", {is, texts}, yes, has_some<false>),
        look_up("jsonb_exists_all", {is, texts}, yes, has_some<true>),
        look_up("jsonb_typeof", {is}, text, type_name),
        look_up("jsonb_array_length", {is}, whole, json_length),
        along_names(look_up("jsonb_extract_path", {is, text}, is, names_path)),
        along_names(look_up("jsonb_extract_path_text", {is, text}, text, names_path_text)),
        look_up("(member)", {is, text}, {type_id::dynamic}, value_within),
        look_up("(subscript)", {is, text}, {type_id::dynamic}, value_by_text),
        look_up("(subscript)", {is, whole}, {type_id::dynamic}, value_at),
    };
    return rows;
}

}  // namespace weir::transforms::sql
