#include "connectors/postgres/source/key_steps.hpp"

#include <algorithm>
#include <utility>

#include "base/json/value.hpp"
#include "connectors/postgres/source/events/record_names.hpp"
#include "connectors/postgres/source/events/table_activity.hpp"

namespace weir::connectors::postgres {

namespace {

// Whether an item of key_steps::hidings() applies to this column of the topic.
bool has_hidden(std::string_view hiding, const std::string& column, const std::string& topic) {
    if (!hiding.starts_with(column + '\n')) return false;
    const auto test = hiding.substr(column.size() + 1);
    if (test.starts_with('?')) return test == "?=";
    if (test.size() <= 1) return true;
    const auto topics = base::java_regex::of_pattern(test.substr(1));
    return topics && topics->matches(topic) == test.starts_with('=');
}

}  // namespace

key_steps::key_steps(const source_settings& settings) {
    if (settings.key_steps.empty()) return;
    const auto list = base::json::value::parse(settings.key_steps).value_or(base::json::value());
    bool is_routed = false;
    for (const auto& each : list.items()) {
        auto& added = steps_.emplace_back();
        for (const auto& column : each["hides"].items())
            added.hidden.emplace_back(column.string());
        added.key = each["key"].string();
        added.field = each["field"].string();
        added.omits = each["omits"].string();
        if (each["deletes"].is_true()) added.skipped |= operation_bit('d');
        if (each["truncates"].is_true()) added.skipped |= operation_bit('t');
        if (each["rewrites"].is_true()) added.skipped |= operation_bit('w');
        if (each["needs_tombstones"].is_true() && !settings.events.tombstones)
            added.skipped |= operation_bit('d');
        added.fills_nulls = each["defaults"].is_true();
        added.routes = each["routes"].is_true();
        added.follows_router = std::exchange(is_routed, is_routed || added.routes);
        added.is_outbox = each["outbox"].is_true();
        added.negates = each["negate"].is_true();
        added.pattern = each["topics"].string();
        if (added.pattern.empty()) continue;
        if (auto made = base::java_regex::of_pattern(added.pattern))
            added.topics = std::move(*made);
    }
}

bool key_steps::step::skips(std::string_view topic) const {
    return !follows_router && topics && topics->matches(topic) == negates;
}

std::string key_steps::step::hiding(const std::string& column) const {
    return column + (follows_router ? "\n?" : "\n") + (negates ? "!" : "=") + pattern;
}

key_steps::effects key_steps::of_topic(std::string_view topic) const {
    effects out;
    std::string fields;  // count only if a later step makes the key
    for (const auto& each : steps_) {
        if (each.skips(topic)) continue;
        const auto test = each.follows_router ? (each.negates ? "!" : "=") + each.pattern : "=";
        if (!each.field.empty()) fields += each.field + test + '\n';
        if (!each.key.empty()) out.key += std::exchange(fields, {}) + each.key + test + '\n';
        if (!each.omits.empty()) out.omissions.push_back(each.omits + test);
        if (!each.omits.empty() && !each.negates) out.masks.push_back(each.omits);
        out.skipped |= each.skipped;
        out.fills_nulls |= each.fills_nulls;
    }
    return out;
}

bool key_steps::always_skips(char operation) const {
    return std::ranges::any_of(steps_, [&](const step& each) {
        return !each.topics && (each.skipped & operation_bit(operation)) != 0;
    });
}

std::vector<std::string> key_steps::hidings() const {
    std::vector<std::string> out;
    for (const auto& each : steps_) {
        for (const auto& column : each.hidden)
            out.push_back(each.hiding(column));
    }
    return out;
}

bool key_steps::hides_more(const relation& table, const event_options& events,
                           std::span<const std::string> earlier) const {
    const auto topic = topic_of(table, events);
    // Reading an outbox again would repeat its events.
    const auto is_outbox = [&](const step& each) { return each.is_outbox && !each.skips(topic); };
    if (std::ranges::any_of(steps_, is_outbox)) return false;
    for (const auto& field : table.columns) {
        const auto name = field_name_of(field.name, events);
        const auto begins_to_hide = [&](const step& each) {
            const auto covers = [&](const std::string& former) {
                return former == each.hiding(name) || has_hidden(former, name, topic);
            };
            return std::ranges::count(each.hidden, name) > 0 && !each.skips(topic) &&
                   std::ranges::none_of(earlier, covers);
        };
        if (std::ranges::any_of(steps_, begins_to_hide)) return true;
    }
    return false;
}

}  // namespace weir::connectors::postgres
