#include "connect/herder/changes/reset.hpp"

#include "connect/herder/changes/connector_hooks.hpp"
#include "connect/herder/offsets/access.hpp"
#include "connect/sdk/host_settings.hpp"
#include "connect/worker/view/view_plan.hpp"

namespace weir::connect::changes {

offsets::result<void> reset(const offsets::target& of) {
    if (of.component->kind == pipeline::component_kind::transform) {
        const auto done = worker::reset_view(offsets::access(of).setup(), of.deadline);
        if (!done)
            return std::unexpected(offsets::failure{offsets::errc::unavailable, done.error()});
        if (of.component->is_stateful) return {};
    }
    // The hook comes first, because a source finds what it owns through its positions.
    if (auto done = call_reset(of); !done) return done;
    auto marked = std::make_shared<pipeline::component>(*of.component);
    marked->settings.set_list(sdk::reset_setting, {});
    auto target = of;
    target.component = std::move(marked);
    // The steps so far may have used up the time.
    constexpr std::chrono::seconds offsets_time_min{10};
    target.deadline = std::max(of.deadline, std::chrono::steady_clock::now() + offsets_time_min);
    if (const auto done = offsets::reset(target); !done) return std::unexpected(done.error());
    return {};
}

}  // namespace weir::connect::changes
