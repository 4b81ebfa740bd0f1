#include "connectors/postgres/source/snapshot/mode.hpp"

namespace weir::connectors::postgres {
namespace {

snapshot_decision make_snapshot(const snapshot_situation& now, std::string reason) {
    return {.snapshot = true,
            .stream = now.mode != snapshot_mode::initial_only,
            .remake_slot = now.has_slot,
            .reason = std::move(reason)};
}

}  // namespace

std::string_view to_text(snapshot_state of) {
    switch (of) {
        case snapshot_state::none:
            return "none";
        case snapshot_state::running:
            return "running";
        case snapshot_state::complete:
            return "complete";
    }
    return "none";
}

std::optional<snapshot_state> snapshot_state_from(std::string_view text) {
    for (const auto each :
         {snapshot_state::none, snapshot_state::running, snapshot_state::complete}) {
        if (to_text(each) == text) return each;
    }
    return std::nullopt;
}

snapshot_decision decide_snapshot(const snapshot_situation& now) {
    if (now.mode == snapshot_mode::never) return {.reason = "no snapshot: snapshot.mode is never"};
    if (now.mode == snapshot_mode::always)
        return make_snapshot(now, "taking a snapshot: snapshot.mode is always");
    if (!now.has_position)
        return make_snapshot(now, "taking a snapshot: there is no stored position");
    const bool was_interrupted = now.state == snapshot_state::running;
    // Without a stream, nothing tells what became of the rows that were given.
    if (was_interrupted && now.mode != snapshot_mode::initial_only && now.slot_continues)
        return {
            .snapshot = true,
            .only_rest = true,
            .reason =
                "resuming an interrupted snapshot after streaming the changes made since it began"};
    if (was_interrupted)
        return make_snapshot(now, "restarting the snapshot: the previous one did not finish");
    if (now.mode == snapshot_mode::initial_only)
        return {.stream = false,
                .reason = "the snapshot is complete: snapshot.mode is initial_only"};
    if (now.mode == snapshot_mode::when_needed) {
        if (!now.has_slot)
            return make_snapshot(now, "taking a snapshot: the slot no longer exists");
        if (!now.slot_continues)
            return make_snapshot(
                now, "taking a snapshot: the slot cannot resume from the stored position");
    }
    return {.reason = "no snapshot: resuming from the stored position"};
}

}  // namespace weir::connectors::postgres
