// DescribeQuorum (key 55, KIP-595): the leader, voters and observers of the metadata quorum.
//   v1    the times of the last fetches;  v2 the addresses of the voters
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/describe_quorum_request.hpp"
#include "broker/protocol/messages/describe_quorum_response.hpp"

namespace weir::broker::api {

io::task<protocol::describe_quorum_response> describe_quorum(
    request_context& context, protocol::describe_quorum_request request) {
    return forward<protocol::describe_quorum_response>(context, std::move(request));
}

}  // namespace weir::broker::api
