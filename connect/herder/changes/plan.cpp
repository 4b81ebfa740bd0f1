#include "connect/herder/changes/plan.hpp"

#include <algorithm>
#include <array>

namespace weir::connect::changes {
namespace {

using json = base::json::value;

constexpr std::array action_names{"kept",     "added",   "restarted", "rebuilt",
                                  "reloaded", "removed", "refused"};
constexpr std::array effect_names{"leftover", "loss", "load", "refusal", "unknown"};

json component_json(const component_plan& from) {
    auto effects = json::array();
    for (const auto& each : from.effects) {
        effects.push_back(
            json::object({{"kind", effect_names.at(static_cast<std::size_t>(each.kind))},
                          {"text", each.text},
                          {"remedy", each.remedy}}));
    }
    return json::object({{"kind", from.kind},
                         {"name", from.name},
                         {"action", action_names.at(static_cast<std::size_t>(from.outcome))},
                         {"records", from.records ? json(*from.records) : json()},
                         {"changes", json::array_of(from.changes)},
                         {"effects", std::move(effects)}});
}

const char* result_of(const plan& whole) {
    const auto count = [&](action wanted) {
        return std::ranges::count(whole.components, wanted, &component_plan::outcome);
    };
    if (!whole.errors.empty() || !whole.needs_restart.empty() || count(action::refused) > 0)
        return "refused";
    const bool is_kept = count(action::kept) == std::ssize(whole.components);
    return is_kept && whole.settings.empty() ? "unchanged" : "changed";
}

}  // namespace

void component_plan::add(effect found) {
    if (found.kind == effect_kind::refusal) {
        outcome = action::refused;
        records.reset();
    }
    if (found.kind == effect_kind::load && outcome == action::restarted) outcome = action::reloaded;
    effects.push_back(std::move(found));
}

json to_json(const plan& from) {
    auto components = json::array();
    for (const auto& each : from.components)
        components.push_back(component_json(each));
    return json::object({{"result", result_of(from)},
                         {"components", std::move(components)},
                         {"errors", json::array_of(from.errors)},
                         {"warnings", json::array_of(from.warnings)},
                         {"needs_restart", json::array_of(from.needs_restart)},
                         {"settings", json::array_of(from.settings)}});
}

}  // namespace weir::connect::changes
