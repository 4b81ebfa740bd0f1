// rival_watch: notices another host that takes writes while the source stays on a former primary.
// It asks those hosts on another thread, because a dead one must not hold up the stream.
#pragma once

#include <future>

#include "connectors/mysql/server/server_facts.hpp"

namespace weir::connectors::mysql {

class rival_watch {
  public:
    // Call it every few seconds. Returns the text of the problem; empty if there is none.
    result<std::string> check(const connection_settings& login, session& current,
                              std::int64_t now_us);

  private:
    // A writable host that receives nothing as a replica.
    struct rival {
        std::string address;
        server_facts facts;
    };
    static std::vector<rival> find_rivals(const connection_settings& login,
                                          const std::string& current);

    std::future<std::vector<rival>> search_;
    std::vector<rival> rivals_;
    std::int64_t checked_us_ = 0;
    std::string problem_;
};

}  // namespace weir::connectors::mysql
