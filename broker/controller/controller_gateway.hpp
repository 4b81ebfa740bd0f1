// controller_gateway: takes a request to the active controller, on this node or another one, and
// repeats it when the controller changes. Owned by the quorum's shard; every call runs there.
#pragma once

#include "broker/controller/controller.hpp"
#include "broker/protocol/declarations.hpp"

namespace weir::broker::controller {

struct call_manner {
    io::duration timeout = std::chrono::seconds(30);
    // For a request whose fields depend on the version that it was decoded from.
    rpc::version_range versions = {};
    // The request came from another node, which looks for the active controller itself.
    bool stays_here = false;
    // Set when an attempt was made whose outcome is unknown.
    bool* was_repeated = nullptr;
};

class controller_gateway {
  public:
    // `local` is null on a node that is not a voter.
    controller_gateway(raft::quorum& quorum, metadata_loader& loader, controller* local,
                       const rpc::dialer& dialer);

    void start();
    // Calls in progress and later ones fail.
    void close();
    bool is_closed() const { return is_closed_; }
    io::task<void> stop();

    // If no controller answers in time, the response has REQUEST_TIMED_OUT.
#define X(name) \
    io::task<protocol::name##_response> call(protocol::name##_request request, call_manner manner);
#include "broker/controller/core/controller_calls.tbl"
    X(describe_quorum)
#undef X

    // Completes when this node has applied what it knows to be committed.
    io::task<void> catch_up();
    // The same with what the quorum's leader says is committed. False if that fails.
    io::task<bool> catch_up_with_leader();
    const controller* local() const { return local_; }

  private:
    template <class Response, class Request>
    io::task<Response> deliver(Request request, call_manner manner);
    template <class Response, class Request>
    io::task<std::optional<Response>> attempt(const Request& request, rpc::call_options options,
                                              bool& is_in_doubt);
    node_id target();
    io::task<void> follow_leader();

    raft::quorum& quorum_;
    metadata_loader& loader_;
    controller* local_;
    rpc::links links_;
    std::size_t guesses_ = 0;
    bool is_closed_ = false;
    io::task_group tasks_;
};

}  // namespace weir::broker::controller
