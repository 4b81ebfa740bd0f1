#include "connect/worker/component_hooks.hpp"

#include <algorithm>

#include "base/scope_exit.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/pipeline/difference.hpp"
#include "connect/pipeline/mask_reach.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connect/worker/cuts/cut_writer.hpp"
#include "connect/worker/transform/cut_gate.hpp"
#include "connect/worker/transform/former_rows.hpp"
#include "connect/worker/transform/view_state.hpp"

namespace weir::connect::worker {
namespace {

// With its positions, a source can tell whether the slot that it would drop is still its own.
call_end add_positions(const task_setup& setup, const std::string& state_name,
                       plugin::component_settings& into) {
    const auto* drops = into.find("slot.drop_on_delete");
    if (drops == nullptr || drops->integer == 0) return {};
    const auto client = client_options_of(setup, "positions");
    const bool has_none =
        kafka::builtin::supports_admin(client.settings) &&
        kafka::builtin::admin(client).lacks_topic(std::string(stores::positions_topic));
    const auto stored =
        has_none ? stores::positions()
                 : stores::read_positions({.client = client, .component = state_name, .stop = [&] {
                                               return setup.control->is_ending();
                                           }});
    if (!stored) return {WEIR_RETRY, "cannot read its positions: " + stored.error().text};
    std::vector<std::string> items;
    for (const auto& [partition, offset] : *stored)
        items.insert(items.end(), {partition, offset});
    into.set_list(sdk::positions_setting, std::move(items));
    return {};
}

// The stored settings are outdated if the component was changed while it ran on another worker.
call_end announce_removal(const task_setup& setup, const removal& removed,
                          const stores::seen_component& stored) {
    if (setup.connector == nullptr) return {WEIR_FATAL, "the connector is not installed"};
    const auto& name = removed.id.name;
    const auto& state_name = stored.was.empty() ? name : stored.was;
    auto settings = removed.component && removed.component->was == stored.was
                        ? removed.component->settings
                        : stores::from_text(stored, name, setup.options->resolve);
    auto end = add_positions(setup, state_name, settings);
    if (end.is_ok()) end = call_deleted(setup, settings);
    if (end.is_ok() && removed.id.kind == pipeline::component_kind::source)
        delete_cut(setup, source_transactional_id(state_name));
    return end;
}

// Only its positions show whether a source is new, so its run checks the masks of a new source.
std::string check_masks(const task_setup& setup, bool has_run) {
    const auto& now = *setup.component;
    if (const auto& admit = setup.options->admit_masks) {
        if (auto why = admit(now); !why.empty()) return why;
    }
    const bool is_new_sink =
        now.kind == pipeline::component_kind::sink && !has_run && !setup.origin.began_earlier;
    return is_new_sink ? pipeline::check_masks({}, now) : "";
}

}  // namespace

call_end component_hooks::prepare(const task_setup& setup) {
    const auto kind = setup.component->kind;
    const auto key = stores::component_key(kind, setup.component->name);
    if (!begin_turn(setup, key)) return {};
    const base::scope_exit turn([&] { end_turn(setup, key); });
    const auto before = store_.find(key);
    auto why = before ? pipeline::check_former_name(before->was, *setup.component) : "";
    if (why.empty()) why = check_masks(setup, before && before->has_run());
    if (!why.empty()) return {WEIR_FATAL, std::move(why)};
    const bool is_transform = kind == pipeline::component_kind::transform;
    return is_transform ? switch_state(setup, key) : announce(setup, key);
}

call_end component_hooks::announce(const task_setup& setup, const std::string& key) {
    auto now = stores::seen_of(*setup.component);
    now.began_earlier = setup.origin.began_earlier;
    const auto before = store_.find(key);
    if (before == now) return {};
    call_end end;
    if (!before || before->type != now.type) {
        end = call_created(setup);
    } else if (!before->tells_same_as(now)) {
        const auto& name = setup.component->name;
        end = call_updated(setup, stores::from_text(*before, name, setup.options->resolve));
    }
    return end.is_ok() ? record(setup, key, &now) : end;
}

// Records whose state a transform uses, and releases the state that it used before.
call_end component_hooks::switch_state(const task_setup& setup, const std::string& key) {
    auto now = stores::seen_of(*setup.component);
    (setup.component->is_stateful ? now.group : now.offsets_group) = group_of(setup);
    const auto before = store_.find(key);
    if (before == now) return {};
    if (before && before->group != now.group && is_state_unused(before->group))
        release_state(setup, before->group);
    return record(setup, key, &now);
}

call_end component_hooks::clean_up(task_setup setup, const removal& removed) {
    const auto key = stores::component_key(removed.id.kind, removed.id.name);
    const auto stored = store_.find(key);
    if (!stored || !begin_turn(setup, key)) return {};
    const base::scope_exit turn([&] { end_turn(setup, key); });
    const bool is_stateless = !stored->offsets_group.empty();
    setup.component = absent_component(removed.id.kind, removed.id.name,
                                       is_stateless ? stored->offsets_group : stored->group);
    call_end end;
    if (!removed.successor.empty()) {
        end = hand_over(*stored, removed);
    } else if (removed.id.kind != pipeline::component_kind::transform) {
        if (!removed.is_local && stored->has_run()) end = announce_removal(setup, removed, *stored);
    } else if (is_stateless) {
        if (!removed.is_local) {
            delete_transform_cut(setup);
            mark_removed(setup);
        }
    } else if (is_state_unused(stored->group)) {
        (removed.is_local ? delete_local_state : release_state)(setup, stored->group);
    }
    return end.is_ok() ? record(setup, key, nullptr) : end;
}

// The successor's first run then sees a changed component, not a new one.
call_end component_hooks::hand_over(const stores::seen_component& stored, const removal& removed) {
    const auto key = stores::component_key(removed.id.kind, removed.successor);
    if (const auto own = store_.find(key); own && own->has_run()) return {};
    auto renamed = stored;
    if (renamed.was.empty()) renamed.was = removed.id.name;
    const auto kept = store_.put(key, std::move(renamed));
    return kept ? call_end() : call_end{WEIR_RETRY, kept.error()};
}

void component_hooks::use_state(const component_id& user, std::string group) {
    const auto key = stores::component_key(user.kind, user.name);
    const std::lock_guard lock(mutex_);
    state_groups_.erase(key);
    if (!group.empty()) state_groups_[key] = std::move(group);
}

bool component_hooks::is_state_unused(const std::string& group) {
    const std::lock_guard lock(mutex_);
    return !group.empty() && std::ranges::none_of(state_groups_, [&](const auto& each) {
        return each.second == group;
    });
}

void component_hooks::close() {
    const std::lock_guard lock(mutex_);
    is_closed_ = true;
}

bool component_hooks::begin_turn(const task_setup& setup, const std::string& key) {
    std::unique_lock lock(mutex_);
    for (; !setup.control->is_ending(); turn_ended_.wait_for(lock, idle_poll)) {
        auto& caller = callers_[key];
        if (caller && !caller->is_given_up()) continue;
        caller = setup.control;
        return true;
    }
    return false;
}

void component_hooks::end_turn(const task_setup& setup, const std::string& key) {
    const std::lock_guard lock(mutex_);
    const auto found = callers_.find(key);
    if (found != callers_.end() && found->second == setup.control) callers_.erase(found);
    turn_ended_.notify_all();
}

call_end component_hooks::record(const task_setup& setup, const std::string& key,
                                 const stores::seen_component* component) {
    std::unique_lock lock(mutex_);
    const auto found = callers_.find(key);
    if (is_closed_ || found == callers_.end() || found->second != setup.control) return {};
    // An abandoned call keeps the mutex, since it could otherwise lose its turn while it writes.
    if (!setup.control->is_given_up()) lock.unlock();
    const auto kept = component != nullptr ? store_.put(key, *component) : store_.remove(key);
    return kept ? call_end() : call_end{WEIR_RETRY, kept.error()};
}

}  // namespace weir::connect::worker
