#include "connect/worker/task/ownership.hpp"

#include "base/log.hpp"
#include "connect/kafka/builtin/admin.hpp"

namespace weir::connect::worker {

void remove_previous_member(const task_setup& setup) {
    if (!setup.options->is_clustered) return;
    if (setup.component->kind == pipeline::component_kind::source) return;
    if (!kafka::builtin::supports_admin(setup.options->client_settings)) return;
    const kafka::builtin::admin cluster(client_options_of(setup, "admin"));
    const auto removed = cluster.remove_client(
        {.group = group_of(setup), .client_id = client_id_of(setup, "consumer")});
    if (removed) return;
    base::log_info("{}: the members of another node may delay this task: {}", task_name(setup),
                   removed.error().text);
}

bool take_over(const task_setup& setup) {
    for (auto& control = *setup.control; !control.is_ending(); control.wait(idle_poll)) {
        const auto confirmed = confirm_ownership(setup);
        control.set_trouble(confirmed ? std::string() : confirmed.error().reason);
        if (!confirmed) continue;
        if (!std::exchange(setup.history->has_taken_over, true)) remove_previous_member(setup);
        return true;
    }
    return false;
}

std::expected<void, run_end> confirm_ownership(const task_setup& setup) {
    const auto& confirm = setup.options->confirm_owner;
    if (!confirm) return {};
    if (setup.control->is_ending()) return std::unexpected(asked());
    auto confirmed = confirm({.component = setup.component->name, .task = setup.task});
    if (confirmed) return {};
    // Not an error: the task is about to be withdrawn, or its next run waits in take_over().
    return std::unexpected(run_end{.how = core::end_kind::asked,
                                   .reason = std::move(confirmed.error()),
                                   .backoff_ms = idle_poll.count()});
}

}  // namespace weir::connect::worker
