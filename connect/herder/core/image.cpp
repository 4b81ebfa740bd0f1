#include "connect/herder/core/image.hpp"

#include <algorithm>

#include "base/crc32c.hpp"

namespace weir::connect::herder::core {
namespace {

std::string offer_value(definition component) {
    auto value = write_definition(component);
    if (value.size() <= value_bytes_max) return value;
    // Other members only show the configuration.
    component.config.clear();
    return write_definition(component);
}

// Includes a checksum, because offsets repeat in a topic that was created again.
std::int64_t revision_of(std::string_view value, position at) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(at) << 32U |
                                     base::crc32c(base::as_bytes(value)));
}

bool apply_connector(component_image& component, const record_key& key, std::string_view value) {
    component.connector = read_definition(value);
    if (value.empty()) return true;
    if (!component.connector || !component.connector->file.empty()) {
        // It stays listed, so that a user can see, replace and delete it.
        component.connector.emplace().kind = "unknown";
        component.connector->tasks = 0;
    }
    component.connector->name = key.name;
    component.connector->revision = revision_of(value, component.connector_at);
    return !component.is_unreadable();
}

bool apply_offer(component_image& component, const record_key& key, std::string_view value,
                 position at) {
    const std::string id(key.scope);
    auto offered = read_definition(value);
    if (!offered || offered->file.empty()) {
        component.offers.erase(id);
        return value.empty();
    }
    offered->name = key.name;
    component.offers[id] = {.component = std::move(*offered), .written_at = at};
    return true;
}

// A member's removal precedes the assignments of its transaction, so the slots still name it.
void note_orphans(group_image& image, const std::string& id) {
    if (!image.is_loaded) return;
    for (const auto& [name, component] : image.components) {
        const auto* defined = image.definition_of(component);
        const std::string kind = defined != nullptr ? defined->kind : "source";
        if (kind == "sink") continue;
        for (std::int32_t task = 0; task < std::ssize(component.slots); ++task) {
            if (component.slots[task].owner == id) image.orphans.push_back({name, kind, task});
        }
    }
}

bool apply_member(group_image& image, const std::string& id, std::string_view value, position at) {
    for (const auto& [name, component] : image.components) {
        if (!component.offers.contains(id)) continue;
        image.changed.insert(name);
        if (!component.in_file) image.redefined.insert(name);
    }
    auto stored = read_member(value);
    if (image.present(id) != nullptr && !(stored && stored->is_drained)) note_orphans(image, id);
    image.members.erase(id);
    if (!stored) return value.empty();
    if (stored->incarnation == image.self.incarnation) image.has_joined = true;
    auto& member = image.members[id];
    static_cast<member_record&>(member) = std::move(*stored);
    member.written_at = at;
    return true;
}

bool apply_history(component_image& component, std::string_view value, position at) {
    auto stored = read_history(value);
    component.history_at = stored ? at : 0;
    if (stored) component.editions = std::move(*stored);
    return stored || value.empty();
}

bool apply_to_component(group_image& image, const record_key& key, std::string_view value,
                        position at) {
    const std::string name(key.name);
    auto& component = image.edit(name);
    switch (key.type) {
        case record_type::connector:
            image.redefined.insert(name);
            image.may_have_lost_connectors = false;
            component.connector_at = at;
            return apply_connector(component, key, value);
        case record_type::offer:
            if (!component.in_file) image.redefined.insert(name);
            if (key.scope == image.self.id) component.own_offer = value;
            return apply_offer(component, key, value, at);
        case record_type::history:
            return apply_history(component, value, at);
        case record_type::masks:
            component.masks = read_masks(value);
            return value.empty() || !component.masks.empty();
        case record_type::refusal:
            component.refusals.erase(std::string(key.scope));
            if (!value.empty()) component.refusals.insert(std::string(key.scope));
            return true;
        case record_type::target: {
            const auto target = value.empty() ? target_state::running : read_target(value);
            // Any record here means that the component should not run.
            component.target = target.value_or(target_state::paused);
            component.target_at = at;
            return target.has_value();
        }
        case record_type::restart:
            component.restart_counts = read_restarts(value).value_or(task_numbers());
            component.restart_at = at;
            return value.empty() || !component.restart_counts.empty();
        case record_type::assignment:
            component.slots = read_assignment(value).value_or(std::vector<slot>());
            component.slots_was = read_assignment_was(value);
            component.slots_at = at;
            return value.empty() || !component.slots.empty();
        default:
            return false;
    }
}

bool is_about_group(record_type type) {
    using enum record_type;
    return type == member || type == offer || type == record_type::history || type == masks ||
           type == refusal || type == assignment || type == balance;
}

}  // namespace

position component_image::version() const {
    return std::max(std::max(connector_at, target_at), std::max(restart_at, slots_at));
}

bool component_image::is_moving() const {
    return std::ranges::any_of(slots, &slot::is_moving);
}

const definition* component_image::runnable() const {
    if (in_file) return &*in_file;
    return connector && offers.empty() ? &*connector : nullptr;
}

void group_image::set_file(std::vector<definition> file) {
    std::set<std::string> names;
    for (auto& each : file) {
        names.insert(each.name);
        redefined.insert(each.name);
        note_rename(each.name, each.was);
        auto& component = edit(each.name);
        if (!is_alone()) component.wanted_offer = offer_value(each);
        component.in_file = std::move(each);
    }
    for (auto& [name, component] : components) {
        if (!component.in_file || names.contains(name)) continue;
        component.in_file.reset();
        component.wanted_offer.clear();
        changed.insert(name);
        redefined.insert(name);
    }
}

void group_image::set_pins(const text_pairs& pinned) {
    for (const auto& [name, component] : components) {
        if (!component.pinned_to.empty()) edit(name).pinned_to.clear();
    }
    for (const auto& [name, incarnation] : pinned)
        edit(name).pinned_to = incarnation;
}

bool group_image::apply_config(const record_key& key, std::string_view value, position at) {
    if (is_alone() && is_loaded && key.type == record_type::member) {
        const std::string id(key.scope);
        rivals.erase(id);
        if (const auto joined = read_member(value); joined && joined->is_present) rivals.insert(id);
    }
    if (is_alone() && is_about_group(key.type)) return true;
    if (key.type == record_type::assignment) assigned_at = at;
    // Compaction removes tombstones, so their offsets must not matter.
    if (value.empty()) at = 0;
    if (key.type == record_type::member)
        return apply_member(*this, std::string(key.scope), value, at);
    if (key.type == record_type::balance) {
        balanced_at = at;
        return true;
    }
    const bool is_readable = apply_to_component(*this, key, value, at);
    const std::string name(key.name);
    const auto& applied = component(name);
    note_rename(name, applied.editions.was);
    note_rename(name, applied.slots_was);
    if (applied.connector) note_rename(name, applied.connector->was);
    return is_readable;
}

void group_image::clear_config() {
    for (auto& [name, component] : components) {
        if (component.connector) may_have_lost_connectors = true;
        static_cast<component_config&>(component) = {};
        changed.insert(name);
        redefined.insert(name);
    }
    members.clear();
    end = balanced_at = assigned_at = 0;
    is_loaded = false;
}

component_image& group_image::edit(std::string_view name) {
    const std::string key(name);
    changed.insert(key);
    return components[key];
}

void group_image::note_rename(const std::string& name, const std::string& was) {
    if (!was.empty()) renames[was].insert({was, name});
}

void group_image::spread_changes() {
    for (const auto& [was, names] : renames) {
        const auto is_changed = [this](const std::string& name) { return changed.contains(name); };
        if (std::ranges::any_of(names, is_changed)) changed.insert(names.begin(), names.end());
    }
}

void group_image::erase_if_empty(const std::string& name) {
    const auto& found = component(name);
    if (!found.editions.editions.empty() || !found.masks.empty()) return;
    if (found.is_defined() || found.version() > 0 || !found.own_offer.empty()) return;
    if (!found.pinned_to.empty() || !found.refusals.empty() || !found.local.is_idle()) return;
    // In a group these stay until the leader has deleted their records.
    if (is_alone() || (found.reports.empty() && found.topics.empty())) components.erase(name);
}

bool group_image::is_member() const {
    const auto* member = present(self.id);
    return member != nullptr && member->incarnation == self.incarnation;
}

const member_image* group_image::present(const std::string& id) const {
    const auto found = members.find(id);
    return found != members.end() && found->second.is_present ? &found->second : nullptr;
}

bool group_image::has_earlier_release() const {
    return std::ranges::any_of(members, [](const auto& each) {
        return each.second.is_present && !each.second.keeps_history;
    });
}

bool group_image::has_incarnation(std::string_view incarnation) const {
    return std::ranges::any_of(members, [incarnation](const auto& each) {
        return each.second.is_present && each.second.incarnation == incarnation;
    });
}

const component_image& group_image::component(const std::string& name) const {
    static const component_image unknown;
    const auto found = components.find(name);
    return found == components.end() ? unknown : found->second;
}

const definition* group_image::definition_of(const component_image& component) const {
    if (const auto* found = in_present_file(component)) return found;
    for (const auto& [id, offered] : component.offers) {
        if (id != self.id) return &offered.component;
    }
    return component.connector ? &*component.connector : nullptr;
}

const definition* group_image::in_present_file(const component_image& component) const {
    if (component.in_file) return &*component.in_file;
    const definition* found = nullptr;
    for (const auto& [id, offered] : component.offers) {
        if (id == self.id || present(id) == nullptr) continue;
        if (component.editions.is_newest(offered.component)) return &offered.component;
        found = &offered.component;
    }
    return found;
}

bool group_image::runs_outside(const component_image& component) const {
    const auto& holder = component.pinned_to;
    return !holder.empty() && holder != self.incarnation && !has_incarnation(holder);
}

const component_report* group_image::report_of(const component_image& component,
                                               const std::string& member_id) const {
    if (member_id == self.id && (is_alone() || is_member())) return &component.local.report;
    const auto* member = present(member_id);
    if (member == nullptr) return nullptr;
    const auto found = component.reports.find(member->incarnation);
    return found == component.reports.end() ? nullptr : &found->second;
}

const task_report* find_task(const component_report& report, std::size_t task) {
    const auto number = static_cast<std::int32_t>(task);
    const auto found = std::ranges::lower_bound(report.tasks, number, {}, &task_report::task);
    return found != report.tasks.end() && found->task == number ? &*found : nullptr;
}

}  // namespace weir::connect::herder::core
