// rival_watch: notices another server that takes writes while the source stays on a former primary.
// It asks the hosts on another thread, because a dead one must not hold up the stream.
#pragma once

#include <future>

#include "connectors/mysql/server/server_facts.hpp"

namespace weir::connectors::mysql {

// Another writable server, or one that refuses the login.
struct rival {
    std::string address;
    result<server_facts> facts;
};

// Fails if a rival may have transactions that `current` lacks. Blocks.
result<> refuse_rivals(const connection_settings& login, session& current);

class rival_watch {
  public:
    // Call it every few seconds. Returns the text of the problem; empty if there is none. Fails if
    // the host of `current` has come to mean another writable server than `known`.
    result<std::string> check(const connection_settings& login, session& current,
                              const server_facts& known, std::int64_t now_us);

  private:
    std::future<std::vector<rival>> search_;
    std::vector<rival> rivals_;
    std::int64_t checked_us_ = 0;
    std::string problem_;
};

}  // namespace weir::connectors::mysql
