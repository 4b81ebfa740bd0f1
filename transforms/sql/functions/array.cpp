// Arrays of one dimension, counted from 1.
#include "transforms/sql/functions/array_text.hpp"

#include <algorithm>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/stored_value.hpp"
#include "transforms/sql/values/characters.hpp"
#include "transforms/sql/values/reused.hpp"
#include "transforms/sql/values/size_limits.hpp"

namespace weir::transforms::sql {
namespace {

// Compares two items of the first argument's type. Nulls are equal here.
int order_of_items(call_context& in, const datum& left, const datum& right) {
    return order_of(left, right, in.types[0].element(), in.memory);
}

template <bool Wanted>
bool equal(call_context& in, const datum* of, datum& result) {
    result = boolean_datum((order_of(of[0], of[1], in.types[0], in.memory) == 0) == Wanted);
    return true;
}

bool element(call_context&, const datum* of, datum& result) {
    const auto index = of[1].integer - 1;
    const bool is_there = index >= 0 && index < std::int64_t{of[0].size};
    result = is_there ? of[0].items[index] : null_datum();
    return true;
}
// A bound that is not written is null.
bool slice(call_context&, const datum* of, datum& result) {
    if (of[0].is_null) {
        result = null_datum();
        return true;
    }
    const auto size = std::int64_t{of[0].size};
    const auto begin = of[1].is_null ? 0 : std::clamp<std::int64_t>(of[1].integer - 1, 0, size);
    const auto end = of[2].is_null ? size : std::clamp<std::int64_t>(of[2].integer, begin, size);
    result = array_datum(of[0].array().subspan(static_cast<std::size_t>(begin),
                                               static_cast<std::size_t>(end - begin)));
    return true;
}

bool array_length(call_context&, const datum* of, datum& result) {
    const bool has_one = of[1].integer == 1 && of[0].size > 0;
    result = has_one ? integer_datum(of[0].size) : null_datum();
    return true;
}
bool first_place(call_context&, const datum* of, datum& result) {
    result = of[1].integer == 1 && of[0].size > 0 ? integer_datum(1) : null_datum();
    return true;
}
bool count(call_context&, const datum* of, datum& result) {
    result.integer = of[0].size;
    return true;
}

// A null array is as good as an empty one.
bool join_arrays(call_context& in, const datum* of, datum& result) {
    if (of[0].is_null || of[1].is_null) {
        result = of[0].is_null ? of[1] : of[0];
        return true;
    }
    if (!check_array_size(in, std::size_t{of[0].size} + of[1].size)) return false;
    reused<std::vector<datum>> all;
    all.assign(of[0].array().begin(), of[0].array().end());
    all.insert(all.end(), of[1].array().begin(), of[1].array().end());
    return give_array(in, all, result);
}
bool append(call_context& in, const datum* of, datum& result) {
    reused<std::vector<datum>> all;
    if (!of[0].is_null) all.assign(of[0].array().begin(), of[0].array().end());
    all.push_back(of[1]);
    return give_array(in, all, result);
}
bool prepend(call_context& in, const datum* of, datum& result) {
    reused<std::vector<datum>> all;
    all.push_back(of[0]);
    if (!of[1].is_null) all.insert(all.end(), of[1].array().begin(), of[1].array().end());
    return give_array(in, all, result);
}

bool find(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[0].is_null) return true;
    for (std::size_t index = 0; index < of[0].size; ++index) {
        if (order_of_items(in, of[0].items[index], of[1]) != 0) continue;
        result = integer_datum(static_cast<std::int64_t>(index) + 1);
        break;
    }
    return true;
}
bool find_all(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[0].is_null) return true;
    reused<std::vector<datum>> places;
    for (std::uint32_t index = 0; index < of[0].size; ++index) {
        if (order_of_items(in, of[0].items[index], of[1]) == 0)
            places.push_back(integer_datum(std::int64_t{index} + 1));
    }
    return give_array(in, places, result);
}

bool replace_items(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[0].is_null) return true;
    reused<std::vector<datum>> items;
    for (const auto& each : of[0].array())
        items.push_back(order_of_items(in, each, of[1]) == 0 ? of[2] : each);
    return give_array(in, items, result);
}

bool remove(call_context& in, const datum* of, datum& result) {
    result = null_datum();
    if (of[0].is_null) return true;
    reused<std::vector<datum>> left;
    for (const auto& each : of[0].array()) {
        if (order_of_items(in, each, of[1]) != 0) left.push_back(each);
    }
    return give_array(in, left, result);
}

// The number of items of `part` that are in `whole`. A null is in no array.
std::int64_t count_shared(call_context& in, const datum& whole, const datum& part) {
    const auto is_less = [&](const datum& left, const datum& right) {
        return order_of_items(in, left, right) < 0;
    };
    const auto ordered = in.memory.take_array<datum>(whole.size);
    std::ranges::copy(whole.array(), ordered.begin());
    std::ranges::sort(ordered, is_less);
    return std::ranges::count_if(part.array(), [&](const datum& each) {
        return !each.is_null && std::ranges::binary_search(ordered, each, is_less);
    });
}
template <bool Turned>
bool array_contains(call_context& in, const datum* of, datum& result) {
    const auto& part = of[Turned ? 0 : 1];
    result = boolean_datum(count_shared(in, of[Turned ? 1 : 0], part) == part.size);
    return true;
}
bool overlaps(call_context& in, const datum* of, datum& result) {
    result = boolean_datum(count_shared(in, of[1], of[0]) > 0);
    return true;
}

// ---- texts -------------------------------------------------------------------------------------

bool to_text(call_context& in, const datum* of, datum& result) {
    reused<std::string> out;
    if (!append_array(in, in.types[0].element(), of[0], out)) return false;
    result = text_datum(in.memory.copy(out));
    return true;
}
bool of_text(call_context& in, const datum* of, datum& result) {
    reused<std::vector<datum>> items;
    return read_array(in, of[0].text(), in.result.element(), items) &&
           give_array(in, items, result);
}
bool convert_array(call_context& in, const datum* of, datum& result) {
    const auto from = in.types[0].element();
    const auto to = in.result.element();
    const auto* by = from == to ? nullptr : find_cast(from.id, to.id);
    reused<std::vector<datum>> items;
    for (const auto& each : of[0].array()) {
        items.push_back(each);
        if (each.is_null || by == nullptr || by->run == nullptr) continue;
        items.back().is_null = false;
        if (!by->run(in, &each, items.back())) return false;
    }
    return give_array(in, items, result);
}

// Nulls are left out, or have a text of their own.
bool to_string(call_context& in, const datum* of, datum& result) {
    if (of[0].is_null || of[1].is_null) {
        result = null_datum();
        return true;
    }
    const auto* by = find_output(in.types[0].id);
    const bool has_null_text = in.types.size() > 2 && !of[2].is_null;
    reused<std::string> out;
    bool is_first = true;
    for (const auto& each : of[0].array()) {
        if (each.is_null && !has_null_text) continue;
        if (!std::exchange(is_first, false) && !append_within_limit(in, of[1].text(), out))
            return false;
        datum text = each.is_null ? of[2] : each;
        if (!each.is_null && by != nullptr && !by->run(in, &each, text)) return false;
        const bool is_boolean = !each.is_null && in.types[0].id == type_id::boolean;
        if (!append_within_limit(in, is_boolean ? text.text().substr(0, 1) : text.text(), out))
            return false;
    }
    result = text_datum(in.memory.copy(out));
    return true;
}
bool of_string(call_context& in, const datum* of, datum& result) {
    if (of[0].is_null) {
        result = null_datum();
        return true;
    }
    const auto text = of[0].text();
    const bool has_null_text = in.types.size() > 2 && !of[2].is_null;
    reused<std::vector<datum>> items;
    const auto add = [&](std::string_view part) {
        items.push_back(has_null_text && part == of[2].text() ? null_datum() : text_datum(part));
    };
    if (text.empty()) return give_array(in, items, result);
    if (of[1].is_null) {
        if (!check_array_size(in, count_characters(text))) return false;
        for (auto rest = text; !rest.empty();) {
            const auto size = byte_of_character(rest, 1);
            add(rest.substr(0, size));
            rest.remove_prefix(size);
        }
        return give_array(in, items, result);
    }
    const auto by = of[1].text();
    std::size_t at = 0;
    while (!by.empty()) {
        const auto end = find_text(text, by, at);
        if (end == text.npos) break;
        if (!check_array_size(in, items.size() + 2)) return false;
        add(text.substr(at, end - at));
        at = end + by.size();
    }
    add(text.substr(at));
    return give_array(in, items, result);
}

constexpr function null_taking(function of) {
    of.is_strict = false;
    return of;
}

}  // namespace

std::span<const function> array_functions() {
    constexpr type is = {type_id::any, true};
    constexpr type item = {type_id::any};
    constexpr type whole = {type_id::int4};
    constexpr type text = text_type;
    constexpr type texts = {type_id::text, true};
    static constexpr function rows[] = {
        make_function("=", {is, is}, boolean_type, equal<true>),
        make_function("<>", {is, is}, boolean_type, equal<false>),
        make_function("@>", {is, is}, boolean_type, array_contains<false>),
        make_function("<@", {is, is}, boolean_type, array_contains<true>),
        make_function("&&", {is, is}, boolean_type, overlaps),
        null_taking(make_function("||", {is, is}, is, join_arrays)),
        null_taking(make_function("||", {is, item}, is, append)),
        null_taking(make_function("||", {item, is}, is, prepend)),
        null_taking(make_function("array_cat", {is, is}, is, join_arrays)),
        null_taking(make_function("array_append", {is, item}, is, append)),
        null_taking(make_function("array_prepend", {item, is}, is, prepend)),
        null_taking(make_function("array_position", {is, item}, whole, find)),
        null_taking(make_function("array_positions", {is, item}, {type_id::int4, true}, find_all)),
        null_taking(make_function("array_replace", {is, item, item}, is, replace_items)),
        null_taking(make_function("array_remove", {is, item}, is, remove)),
        make_function("array_length", {is, whole}, whole, array_length),
        make_function("array_upper", {is, whole}, whole, array_length),
        make_function("array_lower", {is, whole}, whole, first_place),
        make_function("cardinality", {is}, whole, count),
        null_taking(make_function("array_to_string", {is, text}, text, to_string)),
        null_taking(make_function("array_to_string", {is, text, text}, text, to_string)),
        null_taking(make_function("string_to_array", {text, text}, texts, of_string)),
        null_taking(make_function("string_to_array", {text, text, text}, texts, of_string)),
        make_function("(element)", {is, whole}, item, element),
        null_taking(make_function("(slice)", {is, whole, whole}, is, slice)),
        make_function("(array to text)", {is}, text, to_text),
        make_function("(text to array)", {text}, is, of_text),
        make_function("(array to array)", {is}, is, convert_array),
    };
    return rows;
}

std::span<const cast> array_casts() {
    return {};
}

}  // namespace weir::transforms::sql
