// resolver: finds the addresses of host names for one shard. Each name is looked up on a thread of
// its own, because the system's call cannot be cancelled and may take many seconds.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "broker/io/shard.hpp"

namespace weir::broker::io {

class resolver {
  public:
    explicit resolver(shard& home);
    ~resolver();
    resolver(const resolver&) = delete;
    resolver& operator=(const resolver&) = delete;

    // Numeric addresses; none if the name is unknown. Nothing if the deadline passes first: the
    // lookup continues, and the next call for this name waits for it instead of starting another.
    task<std::optional<std::vector<std::string>>> resolve(std::string host, time_point deadline);

  private:
    struct mailbox;
    struct lookup;

    shard& home_;
    std::shared_ptr<mailbox> mailbox_;
    std::map<std::string, std::shared_ptr<lookup>> lookups_;
};

}  // namespace weir::broker::io
