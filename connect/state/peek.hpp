// peek: reads a few entries of a store from its topic, without a file and without fencing its
// writer. It does not verify the digest.
#pragma once

#include <span>

#include "connect/state/format.hpp"

namespace weir::connect::state {

struct peeked_state {
    std::map<std::string, std::string> entries;
    usage_map usage;  // of the whole store
};

// As of the last commit that it reads. No key may be longer than `chunk_bytes`.
store_result<peeked_state> peek_entries(changelog_reader& changelog, const std::string& topic,
                                        std::span<const std::string_view> keys);

}  // namespace weir::connect::state
