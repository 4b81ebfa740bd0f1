// The questions that a node's status pages answer. Each includes the one before.
#pragma once

#include <cstdint>

namespace weir::broker {

enum class status_check : std::uint8_t {
    health,   // /health: it works, and has caught up once since its start
    ready,    // /ready: its replicas are in sync now
    cluster,  // /ready/cluster: all replicas are, so that any one node may be stopped
};

}  // namespace weir::broker
