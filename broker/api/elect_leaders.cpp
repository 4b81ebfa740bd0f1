// ElectLeaders (key 43): partitions go back to their preferred leader (KIP-183), or to any replica
// that lives (KIP-460).
//   v0    preferred leaders only
//   v1+   the type of the election; an error of the whole request
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/elect_leaders_request.hpp"
#include "broker/protocol/messages/elect_leaders_response.hpp"

namespace weir::broker::api {

io::task<protocol::elect_leaders_response> elect_leaders(request_context& context,
                                                         protocol::elect_leaders_request request) {
    return forward<protocol::elect_leaders_response>(context, std::move(request));
}

}  // namespace weir::broker::api
