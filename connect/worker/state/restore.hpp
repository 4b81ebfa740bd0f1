// restore: brings a file to the last committed state of its topic.
#pragma once

#include "connect/worker/state/state_file.hpp"

namespace weir::connect::state {

struct restored_state {
    std::int64_t end_offset = 0;
    usage_map usage;
};

store_result<restored_state> restore_file(state_file& file, changelog_reader& changelog,
                                          const std::string& topic, std::size_t buffer_bytes);

}  // namespace weir::connect::state
