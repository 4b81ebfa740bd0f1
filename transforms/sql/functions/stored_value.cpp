#include "transforms/sql/functions/stored_value.hpp"

#include <algorithm>
#include <cmath>
#include <cstring>

#include "transforms/sql/functions/text_variants.hpp"
#include "transforms/sql/values/decimal.hpp"
#include "transforms/sql/values/json_value.hpp"
#include "transforms/sql/values/moment.hpp"

namespace weir::transforms::sql {
namespace {

bool is_json(type_id id) {
    return id == type_id::jsonb || id == type_id::dynamic;
}

template <class Value>
int order(const Value& left, const Value& right) {
    return left < right ? -1 : right < left ? 1 : 0;
}

int order_of_doubles(double left, double right) {
    if (std::isnan(left) || std::isnan(right))
        return static_cast<int>(std::isnan(left)) - static_cast<int>(std::isnan(right));
    return order(left, right);
}

void append_sized(std::string_view text, std::string& to) {
    const auto size = static_cast<std::uint32_t>(text.size());
    to.append(reinterpret_cast<const char*>(&size), sizeof size).append(text);
}

}  // namespace

datum copy_datum(const datum& of, type is, connect::data::arena& memory) {
    auto out = of;
    if (of.is_null) return out;
    if (is.is_array) {
        const auto items = memory.take_array<datum>(of.size);
        for (std::size_t index = 0; index < items.size(); ++index)
            items[index] = copy_datum(of.items[index], is.element(), memory);
        return array_datum(items);
    }
    if (is_text_like(is.id)) {
        out.data = memory.copy(of.text()).data();
    } else if (is_json(is.id)) {
        const auto kept = memory.take_array<json>(1);
        kept[0] = connect::data::deep_copy(*of.json, memory);
        out.json = kept.data();
    } else if (is.id == type_id::numeric && form_of(of) == decimal_form::large) {
        const auto words = memory.take_array<std::uint64_t>(of.size);
        std::memcpy(words.data(), of.data, words.size_bytes());
        out.data = reinterpret_cast<const char*>(words.data());
    }
    return out;
}

void stored_value::set(const datum& of, type is) {
    const bool is_plain =
        of.is_null || (!is.is_array && !is_text_like(is.id) && !is_json(is.id) &&
                       (is.id != type_id::numeric || form_of(of) != decimal_form::large));
    if (is_plain) {
        value_ = of;
        return;
    }
    // `of` may view the old value, so that is freed last. Only nested values and long decimals get
    // an arena, whose first block is too large to have one for every group.
    const auto* inner = !is.is_array && is_json(is.id) ? of.json : nullptr;
    const bool has_text = inner != nullptr ? inner->kind == WEIR_STRING || inner->kind == WEIR_JSON
                                           : !is.is_array && is_text_like(is.id);
    if (has_text) {
        const auto text = inner != nullptr ? connect::data::text(*inner) : of.text();
        auto made = std::make_unique<json[]>(text.size() / sizeof(json) + 2);
        auto* bytes = reinterpret_cast<char*>(&made[1]);
        text.copy(bytes, text.size());
        if (inner != nullptr) made[0] = *inner;
        made[0].of.data = bytes;
        value_ = of;
        if (inner != nullptr) {
            value_.json = made.get();
        } else {
            value_.data = bytes;
        }
        small_ = std::move(made);
        return;
    }
    auto memory = std::make_unique<connect::data::arena>();
    value_ = copy_datum(of, is, *memory);
    memory_ = std::move(memory);
}

void append_identity(const datum& of, type is, connect::data::arena& memory, std::string& to) {
    to += of.is_null ? '\0' : '\1';
    if (of.is_null) return;
    if (is.is_array) {
        to.append(reinterpret_cast<const char*>(&of.size), sizeof of.size);
        for (const auto& each : of.array())
            append_identity(each, is.element(), memory, to);
        return;
    }
    if (is_text_variant(is.id)) return append_sized(variant_identity(of.text(), is.id), to);
    if (is_text_like(is.id)) return append_sized(of.text(), to);
    if (is_json(is.id)) {
        std::string text;
        append_json(sorted_json(*of.json, memory), text, json_blanks::canonical);
        return append_sized(text, to);
    }
    if (is.id == type_id::numeric)
        return append_sized(text_of_decimal(trimmed_decimal(of, memory), memory), to);
    auto plain = of.integer;
    if (is.id == type_id::float4 || is.id == type_id::float8) {
        const double value = of.real == 0 ? 0 : std::isnan(of.real) ? NAN : of.real;
        std::memcpy(&plain, &value, sizeof plain);
    }
    if (is.id == type_id::interval) {
        const auto length = interval_length(of);
        to.append(reinterpret_cast<const char*>(&length), sizeof length);
        return;
    }
    to.append(reinterpret_cast<const char*>(&plain), sizeof plain);
}

int order_of(const datum& left, const datum& right, type is, connect::data::arena& memory) {
    if (left.is_null || right.is_null)
        return static_cast<int>(left.is_null) - static_cast<int>(right.is_null);
    if (is.is_array) {
        for (std::size_t index = 0; index < std::min(left.size, right.size); ++index) {
            const int found = order_of(left.items[index], right.items[index], is.element(), memory);
            if (found != 0) return found;
        }
        return order(left.size, right.size);
    }
    if (is_text_variant(is.id)) return order_of_variants(left, right, is.id);
    if (is_text_like(is.id)) return order(left.text(), right.text());
    if (is_json(is.id))
        return order_of_json(sorted_json(*left.json, memory), sorted_json(*right.json, memory),
                             memory);
    switch (is.id) {
        case type_id::numeric:
            return order_of_decimals(left, right);
        case type_id::float4:
        case type_id::float8:
            return order_of_doubles(left.real, right.real);
        case type_id::interval:
            return order(interval_length(left), interval_length(right));
        default:
            return order(left.integer, right.integer);
    }
}

}  // namespace weir::transforms::sql
