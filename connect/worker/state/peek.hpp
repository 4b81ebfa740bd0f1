// peek: reads a few entries of a store from its topic, without a file and without fencing its
// writer. It does not verify the digest.
#pragma once

#include <span>

#include "connect/worker/state/format.hpp"

namespace weir::connect::state {

struct peeked_state {
    std::map<std::string, std::string> entries;
    usage_map usage;  // of the whole store
};

struct peek_request {
    std::span<const std::string_view> keys;  // none is longer than `chunk_bytes`
    // Entries that have not changed within so many offsets are missed.
    std::int64_t offsets_max = INT64_MAX;
};

// As of the last commit that it reads.
store_result<peeked_state> peek_entries(changelog_reader& changelog, const std::string& topic,
                                        const peek_request& wanted);

}  // namespace weir::connect::state
