// ListPartitionReassignments (key 46): the reassignments in progress (KIP-455). Unknown partitions
// are left out, as in Kafka.
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/list_partition_reassignments_request.hpp"
#include "broker/protocol/messages/list_partition_reassignments_response.hpp"

namespace weir::broker::api {

io::task<protocol::list_partition_reassignments_response> list_partition_reassignments(
    request_context& context, protocol::list_partition_reassignments_request request) {
    return forward<protocol::list_partition_reassignments_response>(context, std::move(request));
}

}  // namespace weir::broker::api
