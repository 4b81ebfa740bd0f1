// char(n), citext and enums: their order, comparisons and casts. resolution.cpp chooses these rows.
#include "transforms/sql/functions/text_variants.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "transforms/sql/functions/function_table.hpp"
#include "transforms/sql/functions/functions.hpp"
#include "transforms/sql/values/json_value.hpp"

namespace weir::transforms::sql {
namespace {

std::string_view without_padding(std::string_view text) {
    return text.substr(0, text.find_last_not_of(' ') + 1);
}

// The text by which a char(n) or a citext is compared.
std::string_view compared_text(std::string_view text, type_id id, connect::data::arena& memory) {
    if (id != type_id::citext) return id == type_id::character ? without_padding(text) : text;
    static const auto lower = functions_named("lower").front().run;
    call_context in{.memory = memory};
    const auto argument = text_datum(text);
    datum out;
    return lower(in, &argument, out) ? out.text() : text;
}

connect::data::arena& comparison_memory() {
    thread_local connect::data::arena memory;
    memory.clear();
    return memory;
}

std::size_t label_position(std::string_view label, const datum& left, const datum& right) {
    // The longer list is the one from after an ALTER TYPE ADD VALUE.
    const bool prefers_right =
        left.labels == nullptr ||
        (right.labels != nullptr && right.labels->size() > left.labels->size());
    return position_in_labels(label, prefers_right ? right.labels : left.labels);
}

// Records that were written before ALTER TYPE ADD VALUE lack the label, so = accepts any label.
template <order_test Test>
bool compare_variants(call_context& in, const datum* of, datum& result) {
    const auto id = in.types.front().id;
    if (id == type_id::label && Test != order_test::equal && Test != order_test::unequal) {
        for (const auto& each : std::span(of, 2)) {
            if (label_position(each.text(), of[0], of[1]) == std::string::npos)
                return in.fail(fmt::format("invalid input value for enum: \"{}\"", each.text()));
        }
    }
    return give_comparison<Test>(order_of_variants(of[0], of[1], id), result);
}

bool text_of_character(call_context&, const datum* of, datum& result) {
    result = text_datum(without_padding(of[0].text()));
    return true;
}

bool same_characters(call_context&, const datum* of, datum& result) {
    result = text_datum(of[0].text());
    return true;
}

bool variant_of_value(call_context& in, const datum* of, datum& result) {
    const auto text = text_of_json(*of[0].json, in.memory);
    result = text ? text_datum(*text) : null_datum();
    return true;
}

// As in code::integer.
bool cast_as_text(call_context& in, const datum* of, datum& result) {
    const bool is_padded = in.types.front().id == type_id::character;
    const auto text = text_datum(is_padded ? without_padding(of[0].text()) : of[0].text());
    return find_cast(type_id::text, in.result.id)->run(in, &text, result);
}

}  // namespace

std::size_t position_in_labels(std::string_view label, const std::string* labels) {
    for (std::size_t at = 0; labels != nullptr && at <= labels->size();) {
        const auto end = std::min(labels->find(',', at), labels->size());
        if (std::string_view(*labels).substr(at, end - at) == label) return at;
        at = end + 1;
    }
    return std::string::npos;
}

int order_of_variants(const datum& left, const datum& right, type_id id) {
    if (id == type_id::label) {
        const auto first = label_position(left.text(), left, right);
        const auto second = label_position(right.text(), left, right);
        if (first != second) return first < second ? -1 : 1;
    }
    auto& memory = comparison_memory();
    return compared_text(left.text(), id, memory).compare(compared_text(right.text(), id, memory));
}

std::string variant_identity(std::string_view text, type_id id) {
    return std::string(compared_text(text, id, comparison_memory()));
}

std::span<const function> text_variant_functions() {
    constexpr type any = {type_id::any};
    using enum order_test;
    static constexpr function rows[] = {
        make_function("(variant =)", {any, any}, boolean_type, compare_variants<equal>),
        make_function("(variant <>)", {any, any}, boolean_type, compare_variants<unequal>),
        make_function("(variant <)", {any, any}, boolean_type, compare_variants<less>),
        make_function("(variant <=)", {any, any}, boolean_type, compare_variants<less_or_equal>),
        make_function("(variant >)", {any, any}, boolean_type, compare_variants<greater>),
        make_function("(variant >=)", {any, any}, boolean_type, compare_variants<greater_or_equal>),
    };
    return rows;
}

// Unlike in Postgres, an enum is a text wherever one is needed.
std::span<const cast> text_variant_casts() {
    using id = type_id;
    using enum cast_context;
    static constexpr cast rows[] = {
        {id::character, id::text, implicit, text_of_character},
        {id::character, id::unknown, written, same_characters},
        {id::citext, id::text, implicit, same_characters},
        {id::label, id::text, implicit, same_characters},
        {id::text, id::character, assignment, same_characters},
        {id::text, id::citext, assignment, same_characters},
        {id::text, id::label, assignment, same_characters},
        {id::dynamic, id::character, implicit, variant_of_value},
        {id::dynamic, id::citext, implicit, variant_of_value},
        {id::dynamic, id::label, implicit, variant_of_value},
    };
    static const auto all = [] {
        std::vector<cast> out(std::begin(rows), std::end(rows));
        for (auto to = std::to_underlying(id::boolean); to < std::to_underlying(id::dynamic);
             ++to) {
            for (const auto from : {id::character, id::citext, id::label}) {
                if (id{to} != id::text) out.push_back({from, id{to}, written, cast_as_text});
            }
        }
        return out;
    }();
    return all;
}

}  // namespace weir::transforms::sql
