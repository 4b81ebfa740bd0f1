#include "connect/herder/core/assignment.hpp"

#include <algorithm>

#include "connect/herder/core/placement.hpp"
#include "connect/herder/core/precedence.hpp"

namespace weir::connect::herder::core {
namespace {

bool can_share_tasks(const definition& one, const definition& other) {
    return one.tasks == other.tasks && one.checksum == other.checksum;
}

const definition* stored_connector(const component_image& component) {
    return component.connector && component.offers.empty() ? &*component.connector : nullptr;
}

// Translates between the image and the numbered members of placement.hpp.
class assigner {
  public:
    assigner(const group_image& image, const std::set<std::string>& leaving)
        : image_(image), is_mixed_(image.has_earlier_release()) {
        for (const auto& [id, member] : image.members) {
            if (member.is_present && !leaving.contains(id)) ids_.push_back(id);
        }
    }

    std::vector<std::int32_t> zero_loads() const { return std::vector<std::int32_t>(ids_.size()); }

    std::int32_t number_of(const std::string& id) const {
        const auto found = std::ranges::lower_bound(ids_, id);
        if (found == ids_.end() || *found != id) return no_member;
        return static_cast<std::int32_t>(found - ids_.begin());
    }

    // Members can run `connector` unless they refuse it. If that is null, the component's offers
    // count.
    job job_of(const component_image& component, const definition* connector) const {
        job out;
        for (const auto& each : component.slots)
            out.members.push_back(number_of(each.next));
        std::vector<const definition*> variants;
        // If all refuse it, its tasks stay assigned, so that they show the reason.
        const bool has_taker = std::ranges::any_of(
            ids_, [&](const std::string& id) { return !component.refusals.contains(id); });
        for (const auto& id : ids_) {
            const auto& member = *image_.present(id);
            if (!component.pinned_to.empty() && component.pinned_to != member.incarnation) continue;
            const auto* runs = has_taker && component.refusals.contains(id) ? nullptr : connector;
            auto since = member.written_at;
            if (const auto found = component.offers.find(id); found != component.offers.end()) {
                runs = &found->second.component;
                since = std::max(since, found->second.written_at);
            }
            if (runs == nullptr || runs->tasks == 0) continue;
            if (!is_mixed_ && !may_run(image_, *runs)) continue;
            if (since > image_.balanced_at) out.is_movable = true;
            const auto alike = std::ranges::find_if(
                variants, [runs](const definition* each) { return can_share_tasks(*each, *runs); });
            out.candidates.push_back(
                {.member = number_of(id),
                 .variant = static_cast<std::int32_t>(alike - variants.begin()),
                 .tasks = runs->tasks});
            if (alike == variants.end()) variants.push_back(runs);
        }
        return out;
    }

    // Adds the record that brings the component's slots closer to `placed`, if there is one.
    void write(const std::string& name, const definition* connector, const job& placed,
               records& out) const {
        const auto& component = image_.component(name);
        auto slots = component.slots;
        while (slots.size() < placed.members.size())
            slots.emplace_back();
        for (std::size_t task = 0; task < slots.size(); ++task) {
            auto& each = slots[task];
            const bool is_free = number_of(each.owner) == no_member || is_released(component, task);
            each.next = task < placed.members.size() ? ids_[placed.members[task]] : std::string();
            if (is_free) each.owner = each.next;
        }
        while (!slots.empty() && slots.back().owner.empty())
            slots.pop_back();
        auto was = connector != nullptr ? connector->was : component.editions.was;
        // The tasks that are stopping still use their state.
        if (placed.members.empty()) was = component.slots_was;
        if (slots == component.slots && was == component.slots_was) return;
        add_record(out, {.type = record_type::assignment, .name = name},
                   write_assignment(slots, was));
    }

  private:
    bool is_released(const component_image& component, std::size_t task) const {
        if (!component.slots[task].is_moving()) return false;
        const auto* report = image_.report_of(component, component.slots[task].owner);
        // An earlier report may lack the task because the task had not started yet.
        if (report == nullptr || report->performed != component.version()) return false;
        return find_task(*report, task) == nullptr;
    }

    const group_image& image_;
    // A member of an earlier release would revert an assignment that follows the histories. Each
    // owner still keeps an older definition from running.
    bool is_mixed_;
    std::vector<std::string> ids_;  // sorted
};

}  // namespace

void assign_all(const group_image& image, const std::set<std::string>& leaving, records& out) {
    const assigner members(image, leaving);
    std::vector<job> jobs(image.components.size());
    auto next = jobs.begin();
    for (const auto& [name, component] : image.components)
        *next++ = members.job_of(component, stored_connector(component));
    place(jobs, members.zero_loads());
    next = jobs.begin();
    for (const auto& [name, component] : image.components)
        members.write(name, stored_connector(component), *next++, out);

    const bool has_joiner = std::ranges::any_of(image.members, [&](const auto& each) {
        return each.second.is_present && each.second.written_at > image.balanced_at;
    });
    if (has_joiner || std::ranges::any_of(jobs, &job::is_movable))
        add_record(out, {.type = record_type::balance}, write_marker());
}

void assign_connector(const group_image& image, const std::string& name,
                      const definition* connector, records& out) {
    if (image.is_alone()) return;
    // The image does not have this record yet, so assign_all() must decide on a rename.
    if (connector != nullptr && (!connector->was.empty() || image.renames.contains(name))) return;
    const assigner members(image, {});
    auto loads = members.zero_loads();
    for (const auto& [other, component] : image.components) {
        for (const auto& each : component.slots) {
            const auto member = members.number_of(each.next);
            if (member != no_member && other != name) ++loads[member];
        }
    }
    auto placed = members.job_of(image.component(name), connector);
    placed.is_movable = false;
    place({&placed, 1}, std::move(loads));
    members.write(name, connector, placed, out);
}

}  // namespace weir::connect::herder::core
