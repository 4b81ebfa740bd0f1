#include "connect/configs/class_keys.hpp"

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connect/configs/value_forms.hpp"

namespace weir::connect::configs {
namespace {

// The two sides of "a=b".
std::pair<std::string_view, std::string_view> sides_of(std::string_view text) {
    return {text.substr(0, text.find('=')), text.substr(text.find('=') + 1)};
}

// Compares in lower case, after resolving references.
bool has_value(table_draft& draft, const given_key& key, std::string_view patterns) {
    if (patterns.empty()) return key.value.empty();
    return matches_any(patterns, base::lower(draft.resolve(key.name, key.value).value_or("")));
}

bool rule_applies(const key_rule& rule, table_draft& draft) {
    if (*rule.condition == '\0') return true;
    for (const auto test : base::split(rule.condition, '&')) {
        const auto [key, patterns] = sides_of(test);
        if (!has_value(draft, {.name = key, .value = draft.effective(key)}, patterns)) return false;
    }
    return true;
}

void report_unsupported(const key_rule& rule, table_draft& draft) {
    for (auto& key : draft.keys()) {
        if (key.is_used || !matches_any(rule.key, key.name)) continue;
        key.is_used = true;
        if (key.value.empty() || has_value(draft, key, rule.values)) continue;
        if (rule.action == key_action::refuse) {
            draft.error(key.name, not_supported, rule.text);
        } else {
            draft.warn(key.name, no_effect, rule.text);
        }
    }
    const bool uses_default = rule.initial != nullptr && draft.find(rule.key) == nullptr;
    if (uses_default && !matches_any(rule.values, rule.initial))
        draft.warn(rule.key, "its default has no effect: ", rule.text);
}

// Empty if the value sets nothing.
std::string_view chosen_value(const key_rule& rule, std::string_view value, table_draft& draft) {
    const auto word = draft.resolve(rule.key, value).value_or("");
    for (const auto each : base::split(rule.values, '|')) {
        const auto [theirs, ours] = sides_of(each);
        if (base::equals_ignoring_case(theirs, word)) return ours;
    }
    draft.error(rule.key, "must be one of ", base::join(base::split(choices_of(rule), '|'), ", "));
    return {};
}

void set_option(const key_rule& rule, table_draft& draft) {
    auto value = draft.take(rule.key);
    const auto* given = draft.find(rule.key);
    if (given != nullptr &&
        (rule.form == value_form::verbatim || rule.form == value_form::java_text)) {
        value = given->verbatim;
    } else if (value.empty() && rule.initial != nullptr) {
        value = rule.initial;
    } else if (value.empty()) {
        return rule.is_required ? draft.report_missing(rule.key) : void();
    }
    const bool is_off = rule.action == key_action::copy && *rule.values != '\0' &&
                        has_value(draft, {.name = rule.key, .value = value}, rule.values);
    if (is_off) return;
    if (rule.action == key_action::choose) {
        value = chosen_value(rule, value, draft);
        if (value.empty()) return;
    }
    set_in_form(rule, value, draft);
    if (*rule.text != '\0') draft.warn(rule.key, rule.text);
}

}  // namespace

void apply_rule(const key_rule& rule, table_draft& draft) {
    if (!rule_applies(rule, draft)) return;
    if (rule.action == key_action::fix) return draft.set({class_key, rule.option}, rule.initial);
    if (*rule.option == '\0') return report_unsupported(rule, draft);
    set_option(rule, draft);
}

std::string choices_of(const key_rule& rule) {
    return base::join(base::split(rule.values, '|'), "|",
                      [](std::string_view each) { return sides_of(each).first; });
}

std::string condition_text(const key_rule& rule) {
    std::string out;
    for (const auto test : base::split(rule.condition, '&')) {
        auto [key, values] = sides_of(test);
        if (values.empty()) values = "not set";
        if (values == "?*") values = "set";
        out.append(out.empty() ? "" : " and ").append(key).append(" is ");
        out += base::join(base::split(values, '|'), " or ");
    }
    return out;
}

}  // namespace weir::connect::configs
