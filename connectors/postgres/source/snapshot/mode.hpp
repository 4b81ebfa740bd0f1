// mode: whether a snapshot is made when a task begins, and whether it streams after. A pure
// decision from the mode and what the position says.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

// What of a snapshot the position remembers.
enum class snapshot_state : std::uint8_t {
    none,     // none was made (never), or none yet
    running,  // records of it are durable, not all: the position says which
    complete,
};
std::string_view to_text(snapshot_state of);
std::optional<snapshot_state> snapshot_state_from(std::string_view text);

struct snapshot_decision {
    bool snapshot = false;
    bool stream = true;
    // A slot of ours that is there must be dropped and made again: all is read anew.
    bool remake_slot = false;
    // Only what the one before did not give, at a later place of the stream.
    bool only_rest = false;
    std::string reason;  // one line for the log
};

struct snapshot_situation {
    snapshot_mode mode = snapshot_mode::initial;
    bool has_position = false;
    snapshot_state state = snapshot_state::none;
    bool has_slot = false;        // a slot of our name is there
    bool slot_continues = false;  // the stored position can be streamed from (no gap)
};
snapshot_decision decide_snapshot(const snapshot_situation& now);

}  // namespace weir::connectors::postgres
