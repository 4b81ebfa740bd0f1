#include "connect/herder/core/status.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/crc32c.hpp"
#include "connect/herder/core/precedence.hpp"

namespace weir::connect::herder::core {
namespace {

constexpr std::string_view unreadable_connector =
    "its record in the config topic is damaged or from a later release of Weir; replace or delete "
    "the connector";

task_state state_of(target_state target) {
    if (target == target_state::running) return task_state::running;
    return target == target_state::paused ? task_state::paused : task_state::stopped;
}

// If the files differ, the assignment shows which definition runs.
std::size_t count_tasks(const component_image& component, const definition& defined) {
    const auto assigned =
        std::ranges::count_if(component.slots, [](const slot& each) { return !each.next.empty(); });
    return assigned > 0 ? assigned : defined.tasks;
}

void describe_task(const group_image& image, const component_image& component, task_view& out) {
    const auto* report = &component.local.report;
    if (image.is_alone()) {
        out.worker_id = image.self.address;
    } else {
        if (out.id >= std::ssize(component.slots)) return;
        const auto& owner = component.slots[out.id].owner;
        if (const auto* member = image.present(owner)) out.worker_id = member->address;
        report = image.report_of(component, owner);
    }
    const auto* task = report != nullptr ? find_task(*report, out.id) : nullptr;
    if (task == nullptr) return;
    out.state = state_name(task->state);
    out.trace = task->problem;
    out.figures = task->figures;
}

bool has_performed(const component_image& component, const component_report* report) {
    if (report == nullptr || report->performed != component.version()) return false;
    if (component.target != target_state::stopped) return true;
    return std::ranges::all_of(report->tasks, [](const task_report& each) {
        return each.state == task_state::stopped || each.state == task_state::failed;
    });
}

const definition* in_file_of(const group_image& image, const component_image& component,
                             const std::string& id) {
    if (id == image.self.id) return component.in_file ? &*component.in_file : nullptr;
    const auto found = component.offers.find(id);
    return found == component.offers.end() ? nullptr : &found->second.component;
}

void describe_member(const group_image& image, member_view& out) {
    out.is_self = out.id == image.self.id;
    std::uint32_t checksum = 0;
    for (const auto& [name, component] : image.components) {
        if (image.is_alone()) out.tasks += static_cast<std::int32_t>(component.local.tasks.size());
        for (const auto& each : component.slots)
            out.tasks += each.owner == out.id ? 1 : 0;
        const auto* defined = in_file_of(image, component, out.id);
        if (defined == nullptr) continue;
        if (out.file.empty()) out.file = defined->file;
        checksum = base::crc32c(base::as_bytes(name + '\n' + defined->checksum + '\n'), checksum);
    }
    out.checksum = fmt::format("{:08x}", checksum);
}

// How the files of the present members differ in one component, from the least to the most.
enum class file_difference : std::uint8_t { none, missing, options, kind };

file_difference compare_files(const group_image& image, const component_image& component) {
    auto most = file_difference::none;
    const auto* first = image.in_present_file(component);
    if (first == nullptr) return most;
    for (const auto& [id, member] : image.members) {
        if (!member.is_present) continue;
        const auto* other = in_file_of(image, component, id);
        if (other == nullptr) {
            most = std::max(most, file_difference::missing);
        } else if (other->kind != first->kind) {
            return file_difference::kind;
        } else if (other->checksum != first->checksum) {
            most = file_difference::options;
        }
    }
    return most;
}

}  // namespace

std::optional<connector_view> describe_component(const group_image& image,
                                                 const std::string& name) {
    std::optional<connector_view> out;
    const auto& component = image.component(name);
    const auto* defined = image.definition_of(component);
    if (defined == nullptr) return out;
    out.emplace().name = name;
    out->type = defined->kind;
    out->file = defined->file;
    out->tasks = std::vector<task_view>(count_tasks(component, *defined));
    for (std::int32_t id = 0; auto& task : out->tasks) {
        task.id = id++;
        describe_task(image, component, task);
        if (out->worker_id.empty()) out->worker_id = task.worker_id;
    }
    if (defined->tasks == 0) {
        out->state = state_name(task_state::failed);
        out->trace = unreadable_connector;
    } else if (auto reason = describe_wait(image, name); !reason.empty()) {
        // Monitors often read only the traces of tasks.
        for (auto& task : out->tasks)
            task.trace = reason;
        out->trace = std::move(reason);
    } else if (!out->worker_id.empty()) {
        if (image.is_loaded) out->state = state_name(state_of(component.target));
    } else if (image.runs_outside(component)) {
        out->trace = "it runs on a node with an earlier release of Weir; ask that node";
    }
    return out;
}

bool is_component_settled(const group_image& image, const std::string& name) {
    const auto& component = image.component(name);
    if (!image.is_loaded || component.local.is_order_pending()) return false;
    if (image.runs_outside(component) || component.is_moving()) return false;
    if (!component.is_defined()) return component.slots.empty() && component.local.is_idle();
    if (image.is_alone()) return has_performed(component, &component.local.report);
    if (component.slots.empty()) return component.target == target_state::stopped;
    return std::ranges::all_of(component.slots, [&](const slot& each) {
        return has_performed(component, image.report_of(component, each.owner));
    });
}

void describe_group(const group_image& image, group_status& out) {
    auto& members = out.cluster.members;
    members = std::vector<member_view>(image.is_alone() ? 1 : image.members.size());
    if (image.is_alone()) {
        members[0].id = image.self.id;
        members[0].worker_id = image.self.address;
    }
    for (auto view = members.begin(); const auto& [id, member] : image.members) {
        view->id = id;
        view->worker_id = member.address;
        view->is_live = member.is_present;
        ++view;
    }
    for (auto& each : members)
        describe_member(image, each);
    for (const auto& [name, component] : image.components) {
        const auto difference = compare_files(image, component);
        if (difference != file_difference::none) out.cluster.differing.push_back(name);
        if (difference == file_difference::kind)
            out.problems.push_back(describe_conflict(image, name));
        if (component.is_unreadable())
            out.problems.push_back(fmt::format("{}: {}", name, unreadable_connector));
    }
    out.cluster.files_agree = out.cluster.differing.empty();
    out.epoch = image.assigned_at;
}

std::string describe_conflict(const group_image& image, const std::string& name) {
    const auto& component = image.component(name);
    const auto difference = compare_files(image, component);
    if (difference == file_difference::kind) {
        return name +
               ": the workers' files use this name for different kinds of component, and "
               "only one of them runs; rename the other";
    }
    if (component.connector && component.in_file) {
        return fmt::format(
            "{}: the definition in {} replaces the connector that was made by REST; DELETE the "
            "connector to remove its stored copy, or it returns when the file drops the name",
            name, component.in_file->file);
    }
    if (difference != file_difference::options) return {};
    return name + ": the workers' files define it differently; only the newest definition runs";
}

}  // namespace weir::connect::herder::core
