// key_rule: one row of a connector class's table: what a key of Kafka Connect becomes in Weir.
// Rows apply in order, and a later row replaces the value that an earlier one has set. Pure.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

namespace weir::connect::configs {

enum class key_action : std::uint8_t {
    copy,    // sets `option` to the key's value, in `form`, unless that is one of `values`
    choose,  // sets `option` by `values`: "true=gzip|false=none"; "fail=" sets nothing
    fix,     // sets `option` to `initial`
    ignore,  // a warning, unless the value is one of `values`
    refuse,  // an error, unless the value is one of `values`
};

enum class value_form : std::uint8_t {
    trimmed,
    verbatim,  // may be empty or blank
    milliseconds,
    seconds,
    rotation,     // milliseconds; the shorter of the rotate.* keys applies
    input_file,   // a name, which becomes a pattern that matches only itself
    output_file,  // a name without placeholders
    no_template,  // braces are literal
    url_template,
    headers,        // "A:b|C:d", with header.separator
    comma_headers,  // "A:b,C:d"
    java_text,      // verbatim, with escapes such as \n
    // A bucket, to which the other keys add the names of the objects.
    confluent_objects,
    aiven_objects,
    name_part,  // one of those other keys
    iceberg_table,
    client_credential,  // "ID:SECRET"
};

struct key_rule {
    key_action action = key_action::copy;
    value_form form = value_form::trimmed;
    bool is_required = false;
    // With ignore and refuse, several patterns: "a|b.*".
    const char* key = "";
    const char* option = "";
    const char* initial = nullptr;  // the class's default
    const char* values = "";        // patterns in lower case, separated by |
    // "a=x|y&b=": the row applies only if key a is x or y, and b is not set. ?* is any value.
    const char* condition = "";
    // The reason of ignore and refuse. Other rows warn with it when they set their option.
    const char* text = "";

    template <class Field>
    constexpr key_rule with(Field key_rule::* field, Field value) const {
        auto out = *this;
        out.*field = value;
        return out;
    }
    constexpr key_rule as(value_form wanted) const { return with(&key_rule::form, wanted); }
    constexpr key_rule required() const { return with(&key_rule::is_required, true); }
    constexpr key_rule by_default(const char* value) const {
        return with(&key_rule::initial, value);
    }
    constexpr key_rule unless(const char* harmless) const {
        return with(&key_rule::values, harmless);
    }
    constexpr key_rule when(const char* test) const { return with(&key_rule::condition, test); }
    constexpr key_rule noting(const char* warning) const { return with(&key_rule::text, warning); }
};

using key_rules = std::span<const key_rule>;

// The notation of the tables.
namespace rules {

constexpr key_rule copy(const char* key, const char* option) {
    return {.key = key, .option = option};
}
constexpr key_rule keep(const char* key) {
    return copy(key, key);
}
constexpr key_rule choose(const char* key, const char* option, const char* values) {
    return {.action = key_action::choose, .key = key, .option = option, .values = values};
}
constexpr key_rule fix(const char* option, const char* value) {
    return {.action = key_action::fix, .option = option, .initial = value};
}
constexpr key_rule ignore(const char* keys, const char* reason) {
    return {.action = key_action::ignore, .key = keys, .text = reason};
}
constexpr key_rule refuse(const char* keys, const char* remedy) {
    return {.action = key_action::refuse, .key = keys, .text = remedy};
}

}  // namespace rules
}  // namespace weir::connect::configs
