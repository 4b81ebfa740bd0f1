// Defaults of columns: the literal in the expression, as a value of the schema.
#include <algorithm>

#include "base/text/ascii.hpp"
#include "connect/cdc/types/codec.hpp"
#include "connect/cdc/types/oids.hpp"

namespace weir::connect::cdc {
namespace {

// A quoted literal at the front, its quotes resolved; `rest` is what follows.
std::optional<std::string> quoted_literal(std::string_view text, std::string_view& rest) {
    std::string out;
    for (std::size_t at = 1; at < text.size(); ++at) {
        if (text[at] != '\'') {
            out += text[at];
            continue;
        }
        if (at + 1 == text.size() || text[at + 1] != '\'') {
            rest = text.substr(at + 1);
            return out;
        }
        out += '\'';
        ++at;
    }
    return std::nullopt;
}

// What may follow a literal: casts, and the brackets around it.
bool is_casts(std::string_view rest) {
    const bool begins = rest.empty() || rest.starts_with("::") || rest.front() == ')';
    return begins && rest.find_first_of("'|+-*/<>=!") == rest.npos;
}

bool has_no_default(form is) {
    return is == form::array || is == form::bytes || is == form::base64 ||
           is == form::base64_url_safe || is == form::hex || is == form::hstore_map ||
           is >= form::point;
}

// What Debezium takes for the default when it cannot know it.
std::string_view fallback_text(form is) {
    switch (is) {
        case form::boolean:
        case form::bit:
            return "f";
        case form::integer:
        case form::real:
        case form::decimal_fixed:
        case form::decimal_variable:
        case form::money:
        case form::money_real:
        case form::money_text:
            return "0";
        case form::date_days:
        case form::date_connect:
        case form::date_iso:
            return "1970-01-01";
        case form::time_ms:
        case form::time_us:
        case form::time_ns:
        case form::time_connect:
        case form::time_iso:
        case form::zoned_time:
        case form::interval_us:
        case form::interval_iso:
            return "00:00:00";
        case form::timestamp_ms:
        case form::timestamp_us:
        case form::timestamp_ns:
        case form::timestamp_connect:
        case form::timestamp_iso:
        case form::zoned_timestamp:
            return "1970-01-01 00:00:00";
        default:
            return "";
    }
}

weir_value empty_value(const weir_schema& schema, arena& memory) {
    const auto kind = static_cast<weir_kind>(schema.type);
    if (kind == WEIR_STRING || kind == WEIR_BYTES) return sdk::text_value(kind, "", &schema);
    // Zero bits are also 0.0 and an empty array or map.
    if (kind != WEIR_STRUCT) return sdk::integer_value(kind, 0, &schema);
    const auto fields = memory.take_array<weir_value>(schema.field_count);
    for (std::size_t index = 0; index < fields.size(); ++index) {
        const auto& field = *schema.fields[index].schema;
        fields[index] = field.optional != 0 ? sdk::null_value(&field) : empty_value(field, memory);
    }
    return sdk::struct_value(fields, &schema);
}

// The text that Debezium takes for a computed default. Nothing for a type whose defaults it omits.
std::optional<std::string_view> placeholder_of(oid type, form is) {
    switch (type) {
        case oids::uuid:
            return "00000000-0000-0000-0000-000000000000";
        case oids::json:
        case oids::jsonb:
            return "{}";
        case oids::numeric:
            return is == form::decimal_text ? "0.0" : "0";
        case oids::boolean:
        case oids::bit:
        case oids::bpchar:
        case oids::varchar:
        case oids::text:
        case oids::xml:
        case oids::int2:
        case oids::int4:
        case oids::int8:
        case oids::float4:
        case oids::float8:
        case oids::date:
        case oids::time:
        case oids::timestamp:
        case oids::timestamptz:
        case oids::interval:
            return fallback_text(is);
        default:
            return std::nullopt;
    }
}

// Whether the expression begins with a call, perhaps in parentheses, or is a keyword for the time.
bool is_computed(std::string_view expression) {
    for (const auto* each :
         {"CURRENT_TIMESTAMP", "CURRENT_TIME", "CURRENT_DATE", "LOCALTIME", "LOCALTIMESTAMP"}) {
        if (expression == each) return true;
    }
    if (expression.starts_with('(')) expression.remove_prefix(1);
    const auto* end = std::ranges::find_if(expression, [](char each) {
        return !base::is_alphanumeric(each) && each != '_' && each != '.';
    });
    return end != expression.begin() && end != expression.end() && *end == '(';
}

// Debezium takes the first quoted text of any other expression, or else all of it.
std::optional<std::string> debezium_text(const codec& with, const column& of) {
    const std::string_view expression = *of.initial;
    const auto begin = expression.find('\'');
    if (with.is == form::label) {
        const auto end = expression.rfind("'::");
        if (begin != 0 || end == expression.npos) return std::nullopt;
        // Its session's search_path decides whether it recognizes the enum's name.
        const auto type = expression.substr(end + 3);
        if (!type.starts_with("public.") || type.contains('"')) return std::nullopt;
        return std::string(expression.substr(1, end - 1));
    }
    const auto placeholder = placeholder_of(of.type, with.is);
    if (!placeholder || expression.starts_with("NULL::")) return std::nullopt;
    if (is_computed(expression)) return std::string(*placeholder);
    if (begin == expression.npos) return std::string(expression);
    std::string_view rest;
    return quoted_literal(expression.substr(begin), rest);
}

void pad_to_scale(std::string& number, std::int32_t modifier) {
    const auto digits = numeric_digits_of(modifier);
    if (!digits || number.find_first_not_of("-0123456789.") != number.npos) return;
    const auto point = number.find('.');
    const auto scale = point == number.npos ? 0 : std::ssize(number) - 1 - std::ptrdiff_t(point);
    if (scale >= digits->scale) return;
    if (point == number.npos) number += '.';
    number.append(static_cast<std::size_t>(digits->scale - scale), '0');
}

}  // namespace

const weir_value* debezium_initial_of(const codec& with, const column& of, schema_book& book) {
    if (with.debezium_initial != nullptr) return with.debezium_initial;
    if (!of.initial || has_no_default(with.is) || with.is == form::decimal_variable) return nullptr;
    auto text = debezium_text(with, of);
    if (text && with.is == form::decimal_text) pad_to_scale(*text, of.modifier);
    // Debezium cannot convert it.
    if (of.type == oids::timestamptz && text == "-infinity") return nullptr;
    weir_value out = {};
    decode_state state{.any_label = true};
    if (!text || decode(with, book.keep(*text), book.memory(), out, state) != nullptr)
        return nullptr;
    return book.keep(out);
}

std::optional<std::string> literal_of(std::string_view expression) {
    while (expression.starts_with('('))
        expression.remove_prefix(1);
    if (expression.starts_with("B'") || expression.starts_with("E'")) expression.remove_prefix(1);
    if (expression.starts_with('\'')) {
        std::string_view rest;
        auto out = quoted_literal(expression, rest);
        if (!out || !is_casts(rest)) return std::nullopt;
        return out;
    }
    const auto end = expression.find_first_not_of("0123456789.eE+-");
    const auto number = expression.substr(0, end);
    const bool digits = number.find_first_of("0123456789") != number.npos;
    if (digits && is_casts(expression.substr(number.size()))) return std::string(number);
    for (const std::string_view each : {"true", "false"}) {
        if (expression.starts_with(each) && is_casts(expression.substr(each.size())))
            return std::string(each);
    }
    return std::nullopt;
}

const weir_value* initial_of(const codec& with, const column& of, schema_book& book) {
    if (!of.initial || has_no_default(with.is)) return nullptr;
    const bool null = std::string_view(*of.initial).starts_with("NULL");
    const auto literal = literal_of(*of.initial);
    if (null || (!literal && !of.not_null)) return nullptr;
    weir_value out = {};
    decode_state state{.any_label = true};
    const auto text = literal ? std::string_view(*literal) : fallback_text(with.is);
    if (decode(with, text, book.memory(), out, state) != nullptr) return nullptr;
    return book.keep(out);
}

const weir_value* fill_value(const codec& with, const column& of, schema_book& book) {
    if (const auto* initial = initial_of(with, of, book)) return initial;
    weir_value out = {};
    decode_state state;
    const auto text = with.is == form::decimal_text ? "0" : fallback_text(with.is);
    if (text.empty() || decode(with, text, book.memory(), out, state) != nullptr)
        out = empty_value(*with.schema, book.memory());
    return book.keep(out);
}

}  // namespace weir::connect::cdc
