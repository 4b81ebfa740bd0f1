#include "connect/changes/reset.hpp"

#include "connect/changes/connector_hooks.hpp"

namespace weir::connect::changes {

// The hook comes first, because a source finds what it owns through its positions.
offsets::result<void> reset(const offsets::target& of) {
    if (auto done = call_reset(of); !done) return done;
    if (const auto done = offsets::reset(of); !done) return std::unexpected(done.error());
    return {};
}

}  // namespace weir::connect::changes
