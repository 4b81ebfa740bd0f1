// UnregisterBroker (key 64): removes a broker that will not return from the metadata (KIP-631).
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/unregister_broker_request.hpp"
#include "broker/protocol/messages/unregister_broker_response.hpp"

namespace weir::broker::api {

io::task<protocol::unregister_broker_response> unregister_broker(
    request_context& context, protocol::unregister_broker_request request) {
    return forward<protocol::unregister_broker_response>(context, request);
}

}  // namespace weir::broker::api
