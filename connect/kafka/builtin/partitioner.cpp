#include "connect/kafka/builtin/partitioner.hpp"

#include "broker/protocol/partitioner.hpp"

namespace weir::connect::kafka::builtin {

std::int32_t partition_of_key(base::bytes_view key, std::int32_t partition_count) {
    return broker::protocol::partition_of_key(key, partition_count).value();
}

}  // namespace weir::connect::kafka::builtin
