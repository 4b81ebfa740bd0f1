// Building and changing jsonb. Arguments are shared with the result, not copied, so a function that
// can make a value larger or deeper checks the limits. Pure.
#include <algorithm>
#include <array>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/functions/to_json.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/reused.hpp"

namespace weir::transforms::sql {
namespace {

namespace data = connect::data;

// Converts all arguments, and checks that they fit into a container if `depth` is 1.
bool convert_arguments(call_context& in, const datum* of, std::span<json> into, std::size_t depth) {
    for (std::size_t index = 0; index < into.size(); ++index) {
        if (!to_json(in, in.types[index], of[index], into[index])) return false;
    }
    if (!check_json_size(in, into, depth)) return false;
    for (std::size_t index = 0; index < into.size(); ++index) {
        if (in.types[index].id == type_id::dynamic)
            into[index] = sorted_json(into[index], in.memory);
    }
    return true;
}

bool from_value(call_context& in, const datum* of, datum& result) {
    json made;
    return convert_arguments(in, of, {&made, 1}, 0) && give_json(in, made, result);
}

bool build_array(call_context& in, const datum* of, datum& result) {
    const auto items = in.memory.take_array<json>(in.types.size());
    return convert_arguments(in, of, items, 1) && give_json(in, data::make_array(items), result);
}

bool build_object(call_context& in, const datum* of, datum& result) {
    if (in.types.size() % 2 != 0) return in.fail("argument list must have even number of elements");
    const auto pairs = in.memory.take_array<json>(in.types.size());
    if (!convert_arguments(in, of, pairs, 1)) return false;
    for (std::size_t index = 0; index < pairs.size(); index += 2) {
        auto& key = pairs[index];
        if (is_json_container(key) || in.types[index].id == type_id::jsonb)
            return in.fail("key value must be scalar, not array, composite, or json");
        const auto name = key.kind == WEIR_JSON ? data::text(key) : text_of_json(key, in.memory);
        if (!name)
            return in.fail("argument " + std::to_string(index + 1) + ": key must not be null");
        key = data::make_string(*name);
        // A key keeps the exponent that a number of jsonb loses.
        const auto is = in.types[index].id;
        if (is != type_id::float4 && is != type_id::float8) continue;
        datum text;
        if (!find_output(is)->run(in, of + index, text)) return false;
        key = data::make_string(text.text());
    }
    return give_json(in, json_object(pairs, in.memory), result);
}

bool join_json(call_context& in, const datum* of, datum& result) {
    const auto& left = *of[0].json;
    const auto& right = *of[1].json;
    if (!check_json_size(in, std::array{left, right})) return false;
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
    std::optional<int> inserts_at = {};  // jsonb_insert: 0 before the item, 1 after it
};

// Replaces `of` with a changed copy. Only the containers along the path are copied.
bool change_path(call_context& in, const path_change& change, std::size_t level, json& of) {
    const auto wrong = [&](const std::string& why) {
        return in.fail("path element at position " + std::to_string(level + 1) + why);
    };
    if (change.path[level].is_null) return wrong(" is null");
    if (!is_json_container(of)) return true;
    const auto name = change.path[level].text();
    const bool is_map = of.kind == WEIR_MAP;
    const auto index = is_map ? 0 : json_index(name);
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
    } else if (change.inserts_at) {
        if (is_map) return in.fail("cannot replace existing key");
        items.insert(at + *change.inserts_at, *change.value);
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

bool give_changed(call_context& in, json of, const path_change& change, datum& result) {
    const bool sets = change.value != nullptr;
    if (!is_json_container(of))
        return in.fail(sets ? "cannot set path in scalar" : "cannot delete path in scalar");
    const bool stays = change.path.empty() || (of.count == 0 && !change.creates);
    if (!stays && !change_path(in, change, 0, of)) return false;
    return (!sets || check_json_size(in, {&of, 1})) && give_json(in, of, result);
}
bool without_path(call_context& in, const datum* of, datum& result) {
    return give_changed(in, *of[0].json, {.path = of[1].array()}, result);
}
bool with_set_path(call_context& in, const datum* of, datum& result) {
    const path_change change = {
        .path = of[1].array(), .value = of[2].json, .creates = of[3].is_true()};
    return give_changed(in, *of[0].json, change, result);
}
bool with_inserted_path(call_context& in, const datum* of, datum& result) {
    const path_change change = {.path = of[1].array(),
                                .value = of[2].json,
                                .creates = true,
                                .inserts_at = of[3].is_true() ? 1 : 0};
    return give_changed(in, *of[0].json, change, result);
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

constexpr function over_arguments(function of) {
    of.is_strict = false;
    of.is_variadic = true;
    of.mixes_types = true;
    return of;
}
constexpr function at_path_function(std::string_view name, std::string_view parameters,
                                    call_function run) {
    constexpr type is = {type_id::jsonb};
    auto out = make_function(name, {is, {type_id::text, true}, is, boolean_type}, is, run);
    out.parameters = parameters;
    return out;
}

}  // namespace

std::span<const function> json_build_functions() {
    constexpr type is = {type_id::jsonb};
    constexpr type text = text_type;
    constexpr type texts = {type_id::text, true};
    constexpr type whole = {type_id::int4};
    constexpr type any = {type_id::any};
    static constexpr function rows[] = {
        make_function("||", {is, is}, is, join_json),
        make_function("-", {is, text}, is, without_name),
        make_function("-", {is, whole}, is, without_item),
        make_function("-", {is, texts}, is, without_name),
        make_function("#-", {is, texts}, is, without_path),
        at_path_function("jsonb_set", "jsonb_in,path,replacement,create_if_missing=true",
                         with_set_path),
        at_path_function("jsonb_insert", "jsonb_in,path,replacement,insert_after=false",
                         with_inserted_path),
        make_function("jsonb_build_array", {}, is, build_array),
        make_function("jsonb_build_object", {}, is, build_object),
        make_function("jsonb_strip_nulls", {is}, is, strip_nulls),
        make_function("to_jsonb", {any}, is, from_value),
        over_arguments(make_function("jsonb_build_array", {any}, is, build_array)),
        over_arguments(make_function("jsonb_build_object", {any}, is, build_object)),
    };
    return rows;
}

}  // namespace weir::transforms::sql
