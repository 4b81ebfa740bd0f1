// partitioner: the partition that the worker's producers choose for a key by default. Pure.
#pragma once

#include <cstdint>

#include "base/bytes.hpp"

namespace weir::connect::kafka::builtin {

std::int32_t partition_of_key(base::bytes_view key, std::int32_t partition_count);

}  // namespace weir::connect::kafka::builtin
