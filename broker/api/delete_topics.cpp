// DeleteTopics (key 20): by name, and from v6 by id as well. The files go after
// file.delete.delay.ms.
#include "broker/api/controller_access.hpp"
#include "broker/protocol/messages/delete_topics_request.hpp"
#include "broker/protocol/messages/delete_topics_response.hpp"

namespace weir::broker::api {

io::task<protocol::delete_topics_response> delete_topics(request_context& context,
                                                         protocol::delete_topics_request request) {
    return forward<protocol::delete_topics_response>(context, std::move(request));
}

}  // namespace weir::broker::api
