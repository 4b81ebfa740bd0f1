#include <fmt/format.h>

#include "base/log.hpp"
#include "base/scope_exit.hpp"
#include "connect/herder/requests.hpp"
#include "connect/pipeline/difference.hpp"
#include "connect/stores/owner_store.hpp"
#include "connect/worker/task/state_owner.hpp"

namespace weir::connect::herder {
namespace {

constexpr milliseconds offsets_time_max{30'000};

std::unexpected<error> offsets_error(const offsets::failure& cause) {
    if (cause.code == offsets::errc::foreign) return rejection(errc::conflict, cause.text);
    return rejection(cause.code == offsets::errc::invalid ? errc::invalid : errc::unavailable,
                     cause.text);
}

}  // namespace

offsets::target requests::target_for(std::shared_ptr<const pipeline::component> component,
                                     const weir_connector* connector,
                                     std::vector<std::string> hidden,
                                     std::shared_ptr<const void> keeper) {
    auto options = std::make_shared<worker::worker_options>(self_.options.worker);
    options->without_secrets = [this, hidden = std::move(hidden),
                                keeper = std::move(keeper)](std::string text) {
        return config::without_secrets(self_.secrets.remove_from(std::move(text)), hidden);
    };
    return {.options = std::move(options),
            .component = std::move(component),
            .connector = connector,
            .deadline = deadline_after(offsets_time_max)};
}

result<offsets::target> requests::offsets_target(const std::string& name) {
    const auto found = find(name);
    if (!found) return std::unexpected(found.error());
    await_loads();
    const auto local = self_.components.find(name);
    if (!local && !(*found)->file.empty()) {
        return rejection(
            errc::conflict,
            name + " is only in the pipeline file of other workers; ask one of them while it runs");
    }
    if (!local) return rejection(errc::unavailable, "this worker has not loaded the connector");
    if (!local->failure.empty()) return rejection(errc::conflict, local->failure);
    return target_for(self_.components.linked(*local), local->connector, local->hidden);
}

result<std::string> requests::offsets(const std::string& name) {
    const auto target = offsets_target(name);
    if (!target) return std::unexpected(target.error());
    const auto read = offsets::read(*target);
    if (!read) return offsets_error(read.error());
    return read->dump();
}

// Another definition may mean another slot, group or database.
result<void> requests::check_owns_state(const std::string& name) {
    if (const auto successor = self_.core.lock()->successor_of(name); !successor.empty()) {
        return rejection(errc::conflict,
                         fmt::format("{} has taken over the state of {} with `was`; use that name",
                                     successor, name));
    }
    const auto local = self_.components.find(name);
    if (!local) return {};
    if (self_.core.lock()->is_outdated(*local->definition)) {
        return rejection(errc::conflict,
                         fmt::format("this worker's pipeline file has an older definition of {}; "
                                     "update and reload it, or ask a worker that has the newest",
                                     name));
    }
    auto refusal =
        pipeline::check_former_name(self_.runner->last_was(*local->component), *local->component);
    if (!refusal.empty()) return rejection(errc::conflict, std::move(refusal));
    return {};
}

result<std::string> requests::change_settled(const std::string& name,
                                             const stopped_change& change) {
    if (const auto read = self_.configs.catch_up(local_wait_max); !read)
        return std::unexpected(read.error());
    auto target = offsets_target(name);
    if (!target) return std::unexpected(target.error());
    if (const auto own = check_owns_state(name); !own) return std::unexpected(own.error());
    const auto is_stopped = [&] {
        return self_.core.lock()->target_of(name) == target_state::stopped;
    };
    const auto has_ended = [&] { return !is_stopped() || self_.core.lock()->is_settled(name); };
    if (!self_.core.await(has_ended, self_.options.worker.stop_timeout + local_wait_max))
        return rejection(errc::unavailable, "its tasks have not stopped yet; try again");
    if (!is_stopped()) {
        return rejection(errc::invalid,
                         fmt::format("Connectors must be in the STOPPED state before their "
                                     "offsets are changed; first PUT /connectors/{}/stop",
                                     name));
    }
    target->deadline = deadline_after(offsets_time_max);
    const auto done = change(*target);
    if (!done) return offsets_error(done.error());
    (void)catch_up();
    if (is_stopped()) return *done;
    return rejection(errc::conflict,
                     "another request resumed or deleted the connector while its offsets were "
                     "changed; stop it and check them");
}

result<void> requests::take_over(const std::string& name) {
    const auto target = offsets_target(name);
    if (!target) return std::unexpected(target.error());
    const auto& owners = self_.options.worker.owners;
    if (!owners) return {};
    if (const auto own = check_owns_state(name); !own) return std::unexpected(own.error());
    if (const auto taken = owners->take_over(worker::owner_keys(target->component)); !taken)
        return rejection(errc::unavailable, self_.secrets.remove_from(taken.error().text));
    base::log_info("{}: its offsets are taken over by REST", name);
    const auto restarted = restart(name, {.task = std::nullopt, .only_failed = true});
    if (!restarted) return std::unexpected(restarted.error());
    return {};
}

// Another group may then create the connector and continue at its offsets, as in Connect.
void requests::release_state(const local_component& deleted) {
    const auto& owners = self_.options.worker.owners;
    if (!owners || !deleted.failure.empty()) return;
    const auto keys = worker::owner_keys(deleted.component);
    const auto names = self_.core.lock()->names();
    for (const auto& name : names) {
        const auto other = self_.components.find(name);
        if (other && worker::owner_keys(other->component) == keys) return;
    }
    if (const auto released = owners->release(keys); !released) {
        base::log_warn("{}: this group remains the owner of its offsets: {}", deleted.key(),
                       released.error().text);
    }
}

result<std::string> requests::change_stopped(const std::string& name,
                                             const stopped_change& change) {
    std::unique_lock lock(mutex_);
    if (!altering_.insert(name).second)
        return rejection(errc::conflict, "its offsets are being changed; try again");
    lock.unlock();
    const base::scope_exit release([&] {
        lock.lock();
        altering_.erase(name);
    });
    return change_settled(name, change);
}

result<std::string> requests::alter_offsets(const std::string& name,
                                            const std::optional<std::string>& body) {
    const auto request = base::json::value::parse(body.value_or("null"));
    if (!request) return rejection(errc::invalid, "the body is not valid JSON");
    return change_stopped(name, [&](const offsets::target& target) {
        auto done = body ? offsets::alter(target, *request) : offsets::reset(target);
        if (done)
            base::log_info("the offsets of {} are {} by REST", name, body ? "changed" : "reset");
        return done;
    });
}

}  // namespace weir::connect::herder
