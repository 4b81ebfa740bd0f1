// A user's request to change the config topic, and the decision on it.
#pragma once

#include "connect/herder/core/model.hpp"
#include "connect/herder/error.hpp"

namespace weir::connect::herder::core {

enum class change_kind : std::uint8_t {
    create,         // uses `connector` and `target`
    put,            // creates or replaces; uses `connector` and `expected_revision`
    remove,         // if a running member's file has the name too, removes only the stored copy
    set_target,     // uses `target`
    restart,        // uses `task` and `only_failed`
    promote,        // makes the definition in this member's file the newest
    set_log_level,  // `name` is the logger; uses `level`
    set_masks,      // uses `masks`
    forget,         // drops the target state of a component that has left every file
    rename,         // passes the target state on to `successor`
};

struct change {
    change_kind kind = change_kind::create;
    std::string name;
    definition connector;  // its kind, type, tasks and config
    target_state target = target_state::running;
    // Set if `connector` was derived from the stored one, by a patch or a masked secret. If the
    // stored one has changed since, the error is `conflict`.
    std::optional<std::int64_t> expected_revision;
    std::optional<std::int32_t> task;  // nothing: all tasks
    bool only_failed = false;
    std::string level;
    std::string successor;
    std::string masks;
};

struct accepted_change {
    records writes;  // for one transaction, in this order; empty if nothing changes
    bool is_created = false;
    task_numbers restarted;
};

using decision = result<accepted_change>;

struct group_image;

// The image must include the whole config topic.
decision decide_change(const group_image& image, const change& request);

}  // namespace weir::connect::herder::core
