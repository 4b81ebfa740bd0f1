// history: the order of the definitions that the members' files have had for one name. Pure.
//
// Each member inserts its definition into this order when it publishes its file. Only the newest
// definition runs. Members may reach one database at different addresses, so an address is
// outdated only after a member has edited it.
#pragma once

#include "connect/herder/core/model.hpp"

namespace weir::connect::herder::core {

// Identifies a definition. Without a checksum, it stands for the removal of the component.
struct edition {
    std::string checksum;
    std::string fingerprint;

    bool is_removal() const { return checksum.empty(); }
    bool matches(const edition& other) const;
    bool operator==(const edition&) const = default;
};

inline constexpr std::size_t editions_max = 256;

struct server_edit {
    std::string former;
    std::string next;

    bool operator==(const server_edit&) const = default;
};

struct history {
    std::vector<edition> editions;  // the oldest first
    // Of the newest edition:
    std::int64_t modified_ms = 0;  // when its file was written
    std::string kind;
    std::string was;
    std::vector<server_edit> server_edits = {};  // the oldest first

    bool is_former(const std::string& server) const;
    bool is_removed() const { return !editions.empty() && editions.back().is_removal(); }
    bool is_newest(const definition& component) const;
    bool operator==(const history&) const = default;
};

// What a member's file has under one name.
struct file_entry {
    const definition* component = nullptr;  // null if the file lacks the name
    std::int64_t modified_ms = 0;
    bool lacks_a_mask = false;        // that the newest definition has
    std::optional<edition> previous;  // what the member last published, if that is known
    // The server that the member last published; without one, the server that all others share.
    std::string previous_server = {};
    bool is_reload = false;  // the same process published `previous`
};

// A removal if `component` is null.
edition edition_of(const definition* component);
// The history after the member has published its entry.
history with_entry(history known, const file_entry& entry);
history with_newest(history known, const file_entry& entry);
// Makes the outdated `server` current again, and outdates the server that replaced it.
history with_former_server(history known, const std::string& server);

}  // namespace weir::connect::herder::core
