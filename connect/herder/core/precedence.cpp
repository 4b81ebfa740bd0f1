#include "connect/herder/core/precedence.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"

namespace weir::connect::herder::core {
namespace {

// A component's claim to the state that is stored under a name.
struct claim {
    std::string_view kind;  // empty: there is no claim
    std::string_view was;
    position written_at = 0;
};

claim claim_of(const group_image& image, const component_image& component) {
    if (const auto* runs = component.runnable(); runs && (image.is_alone() || runs->file.empty()))
        return {.kind = runs->kind, .was = runs->was, .written_at = component.connector_at};
    const auto& known = component.editions;
    return {.kind = known.kind, .was = known.was, .written_at = component.history_at};
}

std::string_view state_name(std::string_view was, const std::string& name) {
    return was.empty() ? name : was;
}

bool has_tasks(const group_image& image, const component_image& component) {
    return !component.slots.empty() || (image.is_alone() && !component.local.is_idle());
}

// Empty if the component has no tasks.
std::string_view state_in_use(const group_image& image, const std::string& name) {
    const auto& component = image.component(name);
    if (!has_tasks(image, component)) return {};
    return state_name(image.is_alone() ? component.local.was : component.slots_was, name);
}

// The addresses of the present members that offer the component with or without the newest
// definition.
std::vector<std::string> offering(const group_image& image, const component_image& component,
                                  bool is_newest) {
    std::vector<std::string> out;
    for (const auto& [id, offered] : component.offers) {
        const auto* member = image.present(id);
        if (member == nullptr || !member->keeps_history) continue;
        if (component.editions.is_newest(offered.component) == is_newest)
            out.push_back(member->address);
    }
    return out;
}

std::string promotion_hint(const std::string& name, const std::string& address) {
    return fmt::format("send POST /connectors/{}/promote to {}", name, address);
}

std::string describe_rename(const group_image& image, const std::string& name,
                            const std::string& successor) {
    const auto& component = image.component(name);
    const auto* remedy = image.in_present_file(component) != nullptr
                             ? "update the pipeline files that have it and reload them"
                             : "delete this connector";
    auto text = fmt::format("it does not run, because {} has taken over its state with `was`; {}",
                            successor, remedy);
    if (image.in_present_file(image.component(successor)) != nullptr) return text;
    auto holders = offering(image, component, true);
    if (holders.empty()) holders = offering(image, component, false);
    if (holders.empty() || image.component(successor).connector) return text;
    return fmt::format("{}. To undo the rename, {}", text, promotion_hint(name, holders.front()));
}

// Files may have different components, so one member's removal leaves it to those that have its
// newest definition. Across a rename it ends at once, because both names share one state.
bool continues_elsewhere(const group_image& image, const std::string& name) {
    const auto& component = image.component(name);
    const auto& known = component.editions;
    const auto is_renamed_here = [&](const std::string& other) {
        const auto& own = image.component(other).in_file;
        return own && own->was == name;
    };
    const auto renamed = image.renames.find(name);
    if (renamed != image.renames.end() && std::ranges::any_of(renamed->second, is_renamed_here))
        return false;
    return known.was.empty() && std::ranges::any_of(component.offers, [&](const auto& each) {
               return each.first != image.self.id && known.is_newest(each.second.component);
           });
}

// A file's definition lists the types of its steps in `smt`; a connector has a key for each.
std::ptrdiff_t step_count(const definition& defined, std::string_view type) {
    std::ptrdiff_t count = 0;
    for (const auto& [key, value] : defined.config) {
        if (!key.starts_with("smt") && !key.starts_with("transforms.")) continue;
        for (const auto each : base::split(value, ','))
            count += each.contains(type) ? 1 : 0;
    }
    return count;
}

// The columns of a source's rules of one kind, under Weir's keys or Debezium's, or of a sink's
// list.
std::set<std::string_view> ruled_columns(const definition& defined, std::string_view rule) {
    std::set<std::string_view> columns;
    for (const auto& [key, value] : defined.config) {
        const auto* prefix = defined.kind == "source" ? "column" : "field.";
        if (!key.starts_with(prefix) || key.contains('_') || value.empty()) continue;
        if (!key.contains(rule) && !(key == "column" && rule == "mask")) continue;
        for (const auto each : base::split(value, ','))
            columns.insert(base::trim(each.substr(each.rfind('=') + 1), " []{}\"'"));
    }
    return columns;
}

// Whether a worker's newest definition hides a column that this member's file shows.
bool lacks_a_mask(const component_image& component) {
    return component.in_file && std::ranges::any_of(component.offers, [&](const auto& each) {
               const auto& offered = each.second.component;
               return component.editions.is_newest(offered) &&
                      hides_more(offered, *component.in_file);
           });
}

// The server of all other offers; empty unless there are several, and they agree.
std::string common_server(const group_image& image, const component_image& component) {
    std::multiset<std::string> servers;
    for (const auto& [id, offered] : component.offers) {
        if (id != image.self.id) servers.insert(offered.component.server);
    }
    return servers.size() > 1 && *servers.begin() == *servers.rbegin() ? *servers.begin() : "";
}

void add_history(records& out, const std::string& name, const history& changed) {
    add_record(out, {.type = record_type::history, .name = name}, write_history(changed));
}

}  // namespace

std::vector<std::string> state_sharers(const group_image& image, const std::string& name) {
    std::vector<std::string> out;
    if (image.renames.empty()) return out;
    const auto own = claim_of(image, image.component(name));
    const std::string state(state_name(own.was, name));
    const auto renamed = image.renames.find(state);
    if (renamed == image.renames.end()) return out;
    for (const auto& other : renamed->second) {
        const auto theirs = claim_of(image, image.component(other));
        const bool is_other_kind =
            !own.kind.empty() && !theirs.kind.empty() && theirs.kind != own.kind;
        if (other == name || is_other_kind) continue;
        const bool claims_it = !theirs.kind.empty() && state_name(theirs.was, other) == state;
        if (claims_it || state_in_use(image, other) == state) out.push_back(other);
    }
    return out;
}

std::string successor_of(const group_image& image, const std::string& name) {
    const auto& component = image.component(name);
    const auto own = claim_of(image, component);
    const bool is_stored = component.connector && component.offers.empty() && !component.in_file;
    for (const auto& other : state_sharers(image, name)) {
        const auto& rival = image.component(other);
        const auto theirs = claim_of(image, rival);
        if (theirs.was != state_name(own.was, name)) continue;
        // A history outlasts the files, and must not block a connector that is created later.
        if (is_stored && !rival.is_defined()) continue;
        if (own.was.empty() || std::tie(theirs.written_at, other) > std::tie(own.written_at, name))
            return other;
    }
    return {};
}

std::string other_holder(const group_image& image, const std::string& name,
                         const std::string& state) {
    const auto renamed = image.renames.find(state);
    if (renamed == image.renames.end()) return {};
    for (const auto& other : renamed->second) {
        const auto& rival = image.component(other);
        const auto theirs = claim_of(image, rival);
        const bool claims_it = !theirs.kind.empty() && state_name(theirs.was, other) == state;
        if (other != name && claims_it && rival.is_defined()) return other;
    }
    return {};
}

bool hides_more(const definition& one, const definition& other) {
    for (const auto* type : {"MaskField", "ReplaceField"}) {
        if (step_count(one, type) > step_count(other, type)) return true;
    }
    for (const auto* rule : {"exclude", "mask", "hash", "truncate"}) {
        if (!std::ranges::includes(ruled_columns(other, rule), ruled_columns(one, rule)))
            return true;
    }
    const auto shown = ruled_columns(one, "include");
    const auto theirs = ruled_columns(other, "include");
    return !shown.empty() && (theirs.empty() || !std::ranges::includes(shown, theirs));
}

bool is_outdated(const group_image& image, const definition& defined) {
    const auto& known = image.component(defined.name).editions;
    if (image.is_alone() || defined.file.empty() || known.editions.empty()) return false;
    return !known.is_newest(defined);
}

bool may_run(const group_image& image, const definition& defined) {
    const auto& name = defined.name;
    const bool has_history = !image.is_alone() && !defined.file.empty();
    if (has_history && !image.component(name).editions.is_newest(defined)) return false;
    const auto is_busy = [&](const std::string& other) {
        return state_in_use(image, other) == state_name(defined.was, name);
    };
    return std::ranges::none_of(state_sharers(image, name), is_busy) &&
           successor_of(image, name).empty();
}

std::string describe_wait(const group_image& image, const std::string& name) {
    const auto& component = image.component(name);
    const auto* defined = image.definition_of(component);
    if (defined == nullptr) return {};
    if (!defined->file.empty() && image.in_present_file(component) == nullptr) {
        return fmt::format(
            "no running worker has it in its pipeline file; start one, or send DELETE "
            "/connectors/{} if it was removed",
            name);
    }
    if (const auto successor = successor_of(image, name); !successor.empty())
        return describe_rename(image, name, successor);
    const auto outdated = offering(image, component, false);
    if (outdated.empty() || !offering(image, component, true).empty()) return {};
    const auto workers = base::join(outdated, ", ");
    const auto hint = promotion_hint(name, outdated.front());
    if (component.editions.is_removed()) {
        return fmt::format(
            "it does not run, because a worker has removed it from its pipeline file; remove it on "
            "{} too and reload. To keep it, {}",
            workers, hint);
    }
    return fmt::format(
        "it does not run, because no running worker has its newest definition; update the pipeline "
        "file on {} and reload it. To run the older definition, {}",
        workers, hint);
}

std::string describe_outdated(const group_image& image, const std::string& name) {
    const auto outdated = offering(image, image.component(name), false);
    if (outdated.empty()) return {};
    return fmt::format(
        "it cannot run on {}, where the pipeline file has an older definition; update the file and "
        "reload it. If that definition is the right one, {}",
        base::join(outdated, ", "), promotion_hint(name, outdated.front()));
}

void plan_history(const group_image& image, const std::string& name, records& out) {
    const auto& component = image.component(name);
    const auto offered = component.offers.find(image.self.id);
    const bool has_offer = offered != component.offers.end();
    if (!component.in_file && (!has_offer || continues_elsewhere(image, name))) return;
    file_entry entry{.component = component.in_file ? &*component.in_file : nullptr,
                     .modified_ms = image.file_modified_ms,
                     .lacks_a_mask = lacks_a_mask(component)};
    if (const auto own = image.members.find(image.self.id); own != image.members.end()) {
        entry.is_reload = own->second.incarnation == image.self.incarnation;
        // Otherwise the offers are those of a second process with the same id.
        const bool are_own_offers = entry.is_reload || !image.has_joined;
        if (are_own_offers && (has_offer || own->second.keeps_history))
            entry.previous = edition_of(has_offer ? &offered->second.component : nullptr);
        if (are_own_offers && has_offer) entry.previous_server = offered->second.component.server;
    }
    if (!has_offer) entry.previous_server = common_server(image, component);
    const auto changed = with_entry(component.editions, entry);
    if (changed.editions.empty()) return;
    if (component.history_at == 0 || changed != component.editions) add_history(out, name, changed);
}

void plan_replacement(const group_image& image, const std::string& name, records& out) {
    const auto& known = image.component(name).editions;
    if (known.editions.empty() || known.is_removed()) return;
    add_history(out, name, with_newest(known, {.modified_ms = known.modified_ms}));
}

void plan_promotion(const group_image& image, const std::string& name, records& out) {
    const auto& component = image.component(name);
    const auto& own = *component.in_file;
    const file_entry entry{.component = &own, .modified_ms = image.file_modified_ms};
    if (!component.editions.is_newest(own))
        add_history(out, name,
                    with_former_server(with_newest(component.editions, entry), own.server));
    const auto renamed = image.renames.find(std::string(state_name(own.was, name)));
    if (renamed == image.renames.end()) return;
    for (const auto& other : renamed->second) {
        const auto& known = image.component(other).editions;
        if (other == name || known.kind != own.kind || known.was != renamed->first) continue;
        add_history(out, other, with_newest(known, {.modified_ms = image.file_modified_ms}));
    }
}

}  // namespace weir::connect::herder::core
