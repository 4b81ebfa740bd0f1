// resume: decides whether a server has all transactions after the stored position. Pure.
#pragma once

#include "connectors/mysql/server/server_facts.hpp"
#include "connectors/mysql/source/position.hpp"

namespace weir::connectors::mysql {

struct resume_verdict {
    enum class kind : std::uint8_t {
        continues,
        waits,     // for a replica that may still get the delivered transactions
        purged,    // the server has only later changes
        diverged,  // the position means nothing on this server
    };
    kind is = kind::continues;
    std::string reason = {};
};

// The position has been reached. The stream finds further gaps.
resume_verdict judge_resume(const position& stored, const server_facts& server);
// Keeps the source on its server if an earlier host of the DSN lacks delivered transactions, as a
// crashed primary does that returns writable. `stored` outlives the result.
host_preference prefer_stored_server(const position& stored);
// The file of the position. Null if the server is another one or lacks it, or the position has
// no time with which to compare the file's.
const binlog_file* stored_file(const position& stored, const server_facts& server);
// Whether this is the position's server, and its oldest file is later than the position.
bool is_file_purged(const position& stored, const server_facts& server);
// Whether the server has replicated undelivered transactions without logging them.
bool has_unlogged_changes(const position& stored, const server_facts& server);
// The position's files and offsets are now those of this server.
void move_to_server(position& stored, const server_facts& server);
// For a first start, and after a gap.
void skip_to(position& stored, binlog_point next, const server_facts& server);
// MariaDB's transactions up to now, whether it has logged or only applied them.
gtid_history history_of(const server_facts& server);
// For a position that jumps: forgets what it knows of single transactions.
void forget_transactions(position& stored);
// Remembers the settings under which a crash would lose changes.
void note_durability(position& stored, const server_facts& server);

}  // namespace weir::connectors::mysql
