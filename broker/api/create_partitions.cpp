// CreatePartitions (key 37): more partitions for existing topics; never fewer.
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/create_partitions_request.hpp"
#include "broker/protocol/messages/create_partitions_response.hpp"

namespace weir::broker::api {

io::task<protocol::create_partitions_response> create_partitions(
    request_context& context, protocol::create_partitions_request request) {
    return forward<protocol::create_partitions_response>(context, std::move(request));
}

}  // namespace weir::broker::api
