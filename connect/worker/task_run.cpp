#include "connect/worker/task_run.hpp"

#include "base/log.hpp"
#include "base/log_levels.hpp"
#include "base/time/clock.hpp"
#include "connect/limits/process_limits.hpp"
#include "connect/worker/component_hooks.hpp"
#include "connect/worker/sink/sink_origin.hpp"
#include "connect/worker/sink/sink_run.hpp"
#include "connect/worker/source/source_run.hpp"
#include "connect/worker/task/ownership.hpp"
#include "connect/worker/task/state_owner.hpp"
#include "connect/worker/transform/transform_run.hpp"
#include "connect/worker/view/partitioned_inputs.hpp"
#include "connect/worker/view/view_run.hpp"

namespace weir::connect::worker {
namespace {

// Sets the origin of a sink, and waits for the cluster if necessary. False if the run has to end.
bool await_origin(task_setup& setup, component_hooks& hooks) {
    const auto& sink = *setup.component;
    std::optional<bool> began_earlier;
    const auto known = hooks.store().find(stores::component_key(sink.kind, sink.name));
    if (known && known->has_run()) began_earlier = known->began_earlier;
    for (auto& control = *setup.control; !control.is_ending(); control.wait(idle_poll)) {
        auto found = find_origin(setup, began_earlier);
        control.set_trouble(found ? std::string() : found.error());
        if (!found) continue;
        setup.origin = std::move(*found);
        return true;
    }
    return false;
}

run_end prepare_and_run(task_setup& setup, component_hooks& hooks) {
    using pipeline::component_kind;
    const auto kind = setup.component->kind;
    if (kind == component_kind::sink && !await_origin(setup, hooks)) return asked();
    if (auto claimed = claim_state(setup); !claimed)
        return setup.control->is_ending() ? asked() : std::move(claimed.error());
    if (!take_over(setup)) return asked();
    if (const auto prepared = hooks.prepare(setup); !prepared.is_ok()) return end_of(prepared);
    if (setup.control->is_ending()) return asked();
    if (kind == component_kind::transform) {
        const auto expanded = with_partitions(setup);
        return expanded ? run_transform(*expanded, run_view) : expanded.error();
    }
    return kind == component_kind::source ? run_source(setup) : run_sink(setup);
}

// A run that has failed for lack of threads, descriptors or memory starts again when there is room.
run_end run_guarded(task_setup& setup, component_hooks& hooks) {
    run_end ended;
    try {
        ended = prepare_and_run(setup, hooks);
    } catch (const std::exception& thrown) {
        ended = cannot_heal(limits::exception_text(thrown));
    }
    if (ended.how == core::end_kind::asked || !limits::is_shortage(ended.reason)) return ended;
    return {core::end_kind::lacks_prerequisite, limits::explain_shortage(std::move(ended.reason))};
}

}  // namespace

run_end run_task(task_setup setup, component_hooks& hooks) {
    base::log_as_connector(setup.component->name);
    const auto began = std::chrono::steady_clock::now();
    const auto known_trouble = setup.history->trouble;
    auto ended = run_guarded(setup, hooks);
    add(setup.metrics->running_us, microseconds_since(began));
    if (ended.how == core::end_kind::may_heal) setup.metrics->count_retry(base::wall_ms());
    // log_problems() reports trouble that lasts.
    const bool is_repeated = ended.backoff_ms && ended.reason == known_trouble &&
                             ended.backoff_ms > setup.component->errors.retry_backoff_min.count();
    if (ended.how != core::end_kind::asked && !is_repeated)
        base::log_error("{}: {}", task_name(setup), ended.reason);
    return ended;
}

}  // namespace weir::connect::worker
