// AlterPartitionReassignments (key 45): starts or cancels the move of partitions to other brokers
// (KIP-455).
//   v1    may forbid a change of the replication factor (KIP-860)
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_request.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_response.hpp"

namespace weir::broker::api {

io::task<protocol::alter_partition_reassignments_response> alter_partition_reassignments(
    request_context& context, protocol::alter_partition_reassignments_request request) {
    return forward<protocol::alter_partition_reassignments_response>(context, std::move(request));
}

}  // namespace weir::broker::api
