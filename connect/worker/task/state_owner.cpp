#include "connect/worker/task/state_owner.hpp"

#include <fmt/format.h>

#include "connect/stores/owner_store.hpp"

namespace weir::connect::worker {
namespace {

using pipeline::component_kind;

run_end foreign_state(const task_setup& setup, const std::string& rival) {
    const auto& component = *setup.component;
    const auto kind = table_of(component.kind);
    const auto* other_group = component.kind == component_kind::source ? "" : " and `group`";
    const auto owner =
        rival == stores::lone_owner ? "a worker that runs alone" : "the group " + rival;
    return cannot_heal(fmt::format(
        "the offsets of this name belong to a {0} of {1}; give this {0} another name{2}. "
        "To take them over, stop that {0}, and send POST /connectors/{3}/takeover "
        "here",
        kind, owner, component.group == "connect-" + component.name ? "" : other_group,
        component.name));
}

std::expected<void, run_end> without_rival(const task_setup& setup,
                                           const stores::owner_store::owner_result& rival) {
    if (!rival) return std::unexpected(may_heal(rival.error().text));
    if (!rival->empty()) return std::unexpected(foreign_state(setup, *rival));
    return {};
}

// The source of an earlier release may be running, so its transactional id must not be taken yet.
std::expected<void, run_end> check_positions(const task_setup& setup) {
    const auto& options = *setup.options;
    if (setup.component->kind != component_kind::source || options.group.empty()) return {};
    const auto read =
        options.owners->positions().read({.client = client_options_of(setup, "positions"),
                                          .component = setup.component->state_name(),
                                          .timeout = options.request_timeout,
                                          .stop = [&setup] { return setup.control->is_ending(); },
                                          .group = options.group,
                                          .is_preview = true});
    if (read) return {};
    const auto& error = read.error();
    const bool is_foreign = error.kind == kafka::client_errc::bad_setting;
    return std::unexpected(is_foreign ? cannot_heal(error.text) : may_heal(error.text));
}

}  // namespace

std::vector<std::string> owner_keys(const std::shared_ptr<const pipeline::component>& component) {
    const auto own = fmt::format("{}/{}", table_of(component->kind), component->state_name());
    if (component->kind == component_kind::source) return {own};
    task_setup setup;
    setup.component = component;
    const auto group = "group/" + group_of(setup);
    // The transactional ids of a transform follow its name, whatever its group is.
    if (component->kind == component_kind::transform) return {own, group};
    return {group};
}

std::expected<void, run_end> check_claim(const task_setup& setup) {
    const auto& owners = setup.options->owners;
    if (!owners) return {};
    const auto keys = owner_keys(setup.component);
    if (owners->holds(keys)) return {};
    const auto rival = owners->find_rival(keys);
    if (rival && rival->empty() && !owners->holds(keys)) return check_positions(setup);
    return without_rival(setup, rival);
}

std::expected<void, run_end> claim_state(const task_setup& setup) {
    if (auto checked = check_claim(setup); !checked) return checked;
    const auto& owners = setup.options->owners;
    const auto keys = owner_keys(setup.component);
    if (!owners || owners->holds(keys)) return {};
    return without_rival(setup, owners->claim(keys));
}

std::optional<bool> is_foreign_state(const task_setup& setup) {
    const auto& owners = setup.options->owners;
    if (!owners) return false;
    const auto rival = owners->find_rival(owner_keys(setup.component));
    return rival ? std::optional(!rival->empty()) : std::nullopt;
}

std::string group_of_positions(const task_setup& setup) {
    const auto& owners = setup.options->owners;
    return owners && owners->holds(owner_keys(setup.component)) ? "" : setup.options->group;
}

}  // namespace weir::connect::worker
