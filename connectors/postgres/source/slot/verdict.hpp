// verdict: whether a stream can go on from a stored position on the server at hand, without a gap.
// A pure decision from what the position and the server say.
//
// - Changes are missing when the slot is gone, was invalidated (wal_status lost), or begins behind
//   the position; or when the server has another history than the one the position is of: another
//   system identifier, a timeline that left ours before the position, a log that ends before it.
// - A failed-over server is no gap by itself: its timeline's history says where it left ours, and
//   if that is behind the position and the slot is there, nothing is missing.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/options.hpp"
#include "connectors/postgres/source/slot/position.hpp"

namespace weir::connectors::postgres {

struct server_situation {
    std::uint64_t system_id = 0;
    std::uint32_t timeline = 0;
    bool in_recovery = false;
    lsn now;  // where the log ends
    std::string database;
    // Where the position's timeline ended, if the server is on another one and its history says.
    std::optional<lsn> timeline_end;
    std::optional<slot_facts> slot;
    std::string publication_gap;  // streamed_publication::gap
    oid database_id = 0;
};

struct slot_verdict {
    enum class kind : std::uint8_t {
        go_on,    // from `from`
        create,   // there is neither slot nor position
        replace,  // the slot, if there is one, and all tables are read again
        restart,  // without reading: `from`, or a slot is made if `from` is none
        wait,     // somebody else has the slot
        promote,  // a standby that may be about to become the primary
        refuse,
    };
    kind is = kind::refuse;
    lsn from;
    std::string text;  // why: for all but go_on and create
};

// Our slot's own settings are in `settings`; `stored` is what was committed, none for none.
slot_verdict judge_slot(const source_settings& settings, const std::optional<position>& stored,
                        const server_situation& now);

// "run `weir reset NAME`"
std::string reset_advice(const source_settings& settings);

// False only if the position names another server or database.
bool is_of_database(const position& stored, const server_facts& server);
// The text for such a position of snapshot.mode = "initial_only".
std::string other_database_flaw(const server_facts& server);

// Whether the position or the claim names this slot of this server.
bool records_slot(const stored_position& stored, const std::string& slot, std::uint64_t system_id);
// Whether the slot that has the configured name must go for `weir reset`.
bool reset_drops(const source_settings& settings, const stored_position& stored,
                 const server_facts& server, const slot_facts& slot);
// Why the slot is not the stopped source's own; empty: it is.
std::string why_not_own(const stored_position& stored, const server_facts& server,
                        const slot_facts& slot);

// Why a standby cannot be streamed from before it is promoted, as one that is met during a
// failover; nothing when it is a primary, or has a slot of its own.
std::optional<std::string> standby_problem(const source_settings& settings,
                                           const server_facts& server, const slot_facts* slot);

// What to know of a server and a slot that work, with what to do. `slot` may be null.
struct server_note {
    std::string_view option;  // that it is about; empty: none
    std::string text;
};
std::vector<server_note> notes_on(const server_facts& server, const slot_facts* slot);

// Where timeline `of` ended, as a history file says ("1\t0/3000158\tno recovery target ...").
std::optional<lsn> timeline_end_in(std::string_view history, std::uint32_t of);

}  // namespace weir::connectors::postgres
