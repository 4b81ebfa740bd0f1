// server_watch: looks at the server now and then, with a thread and a session of its own, wherever
// the source is meanwhile: in a snapshot, paused, waiting for the broker. What it sees of the slot
// goes to /metrics, and trouble to the log; a slot beyond slot.max_lag is told of or dropped;
// tables that came, went, or are published in another way are noticed. Any thread may ask.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "connect/sdk/host.hpp"
#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/source/options.hpp"

namespace weir::connectors::postgres {

class server_watch {
  public:
    // `settings` outlive it. Nothing happens before start().
    server_watch(const sdk::host& host, const source_settings& settings);
    ~server_watch();
    server_watch(const server_watch&) = delete;
    server_watch& operator=(const server_watch&) = delete;

    // The thread begins, at the first call; it looks at the server that the stream is of.
    void start(const server_place& at);
    void request_stop();

    // What was last seen; nothing: no such slot, or not asked yet.
    std::optional<slot_facts> slot() const;
    // Where the server's log ended then; none: not known.
    lsn log_end() const;

    // The server shuts down, or starts.
    bool server_ends() const;

    // The slot was beyond slot.max_lag, which says to drop it: nobody may stream any more.
    struct ending {
        bool dropped = false;  // it is done
        std::string reason;
    };
    std::optional<ending> ended() const;

    // What the source took of the tables (surveyed_tables::state).
    void know(std::uint64_t state);
    // They are others by now, or published in another way.
    bool has_other_tables() const;

  private:
    struct state;
    std::unique_ptr<state> state_;
};

}  // namespace weir::connectors::postgres
