#include "connect/cdc/options/key_steps.hpp"

#include <algorithm>
#include <utility>

#include "base/json/value.hpp"
#include "base/text/lists.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/events/table_activity.hpp"

namespace weir::connect::cdc {

namespace {

// Whether an item of key_steps::hidings() applies to this column of the topic. An empty topic is
// not known.
bool has_hidden(std::string_view hiding, const std::string& column, const std::string& topic) {
    if (!hiding.starts_with(column + '\n')) return false;
    const auto test = hiding.substr(column.size() + 1);
    if (test.starts_with('?')) return false;
    if (test.size() <= 1) return true;
    if (topic.empty()) return false;
    const auto topics = base::java_regex::of_pattern(test.substr(1));
    return topics && topics->matches(topic) == test.starts_with('=');
}

}  // namespace

key_steps::key_steps(std::string_view setting, const event_options& events) {
    if (setting.empty()) return;
    const auto list = base::json::value::parse(setting).value_or(base::json::value());
    for (const auto& each : list.items()) {
        auto& added = steps_.emplace_back();
        for (const auto& column : each["hides"].items())
            added.hidden.emplace_back(column.string());
        for (const auto& column : each["keeps"].items())
            added.kept.emplace_back(column.string());
        opens_events_ |= each["truncates"].is_true();
        added.key = each["key"].string();
        added.field = each["field"].string();
        added.omits = each["omits"].string();
        if (each["deletes"].is_true()) added.skipped |= operation_bit('d');
        if (each["truncates"].is_true()) added.skipped |= operation_bit('t');
        if (each["rewrites"].is_true()) added.skipped |= operation_bit('w');
        if (each["needs_tombstones"].is_true() && !events.tombstones)
            added.skipped |= operation_bit('d');
        added.fills_nulls = each["defaults"].is_true();
        added.copies_to_key = each["copies"].is_true();
        added.filters = each["filters"].is_true();
        added.routes = each["routes"].is_true();
        added.outbox_column = each["outbox"].string();
        added.negates = each["negate"].is_true();
        added.pattern = each["topics"].string();
        added.is_uncertain = each["conditional"].is_true() ||
                             (!added.pattern.empty() && std::ranges::any_of(steps_, &step::routes));
        if (added.pattern.empty()) continue;
        if (auto made = base::java_regex::of_pattern(added.pattern))
            added.topics = std::move(*made);
    }
}

std::vector<key_steps::applied_step> key_steps::steps_for(std::string_view topic) const {
    std::vector<applied_step> out;
    bool is_routed = false;
    for (const auto& each : steps_) {
        if (!is_routed && each.topics && each.topics->matches(topic) == each.negates) continue;
        out.push_back({each, is_routed});
        is_routed |= each.routes;
    }
    return out;
}

std::string key_steps::step::hiding(const std::string& column) const {
    return column + (is_uncertain ? "\n?" : "\n") + (negates ? "!" : "=") + pattern;
}

std::string key_steps::step::kept_list() const {
    return "," + base::join(kept, ",");
}

key_steps::effects key_steps::of_topic(std::string_view topic) const {
    effects out;
    std::string fields;  // count only if a later step makes the key
    for (const auto& [each, is_routed] : steps_for(topic)) {
        const auto test = is_routed ? (each.negates ? "!" : "=") + each.pattern : "=";
        if (!each.field.empty()) fields += each.field + test + '\n';
        if (!each.key.empty()) out.key += std::exchange(fields, {}) + each.key + test + '\n';
        if (!each.omits.empty()) out.omissions.push_back(each.omits + test);
        if (!each.omits.empty() && !each.negates) out.masks.push_back(each.omits);
        if (each.filters) out.filters.push_back(each.omits + test);
        out.skipped |= each.skipped;
        out.fills_nulls |= each.fills_nulls;
        out.copies_to_key |= each.copies_to_key;
    }
    return out;
}

std::string key_steps::find_lifted(const std::string& former_topic,
                                   const std::string& topic) const {
    const auto now = of_topic(topic).masks;
    const auto is_kept = [&](const auto& each) { return std::ranges::count(now, each) > 0; };
    if (std::ranges::all_of(of_topic(former_topic).masks, is_kept)) return {};
    return "the predicate of a mask or filter in `smt` matches " + former_topic + " but not " +
           topic +
           ", the table's new topic, so the data that the step should leave out would be written; "
           "change the pattern, or remove the step";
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
        if (!each.kept.empty()) out.push_back(each.hiding(each.kept_list()));
    }
    return out;
}

bool key_steps::hides_more(const relation& table, const event_options& events,
                           std::span<const std::string> earlier) const {
    const auto topic = topic_of(table, events);
    const auto steps = steps_for(topic);
    std::vector<std::string> names;
    names.reserve(table.columns.size());
    for (const auto& each : table.columns)
        names.push_back(field_name_of(each.name, events));
    // Otherwise a list of fields to keep names those of the event.
    const bool has_rows = events.format == event_format::flat || opens_events_;
    // Reading an outbox again would repeat its events.
    const auto is_outbox = [&](const applied_step& each) {
        return std::ranges::count(names, each.of.outbox_column) > 0;
    };
    if (std::ranges::any_of(steps, is_outbox)) return false;
    for (const auto& each : steps) {
        const auto is_listed = [&](const std::string& item) {
            return std::ranges::any_of(earlier, [&](const std::string& former) {
                return former == each.of.hiding(item) ||
                       has_hidden(former, item, each.follows_router ? "" : topic);
            });
        };
        for (const auto& name : names) {
            if (std::ranges::count(each.of.hidden, name) > 0 && !is_listed(name)) return true;
            const bool is_left_out =
                !each.of.kept.empty() && std::ranges::count(each.of.kept, name) == 0;
            if (is_left_out && has_rows && !is_listed(each.of.kept_list())) return true;
        }
    }
    return false;
}

}  // namespace weir::connect::cdc
