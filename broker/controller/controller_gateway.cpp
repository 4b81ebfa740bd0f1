#include "broker/controller/controller_gateway.hpp"

#include "broker/controller/core/refusals.hpp"
#include "broker/protocol/messages/describe_quorum_request.hpp"
#include "broker/protocol/messages/describe_quorum_response.hpp"
#include "broker/raft/quorum_requests.hpp"

namespace weir::broker::controller {
namespace {

constexpr auto retry_pause = std::chrono::milliseconds(20);
constexpr auto catch_up_time_max = std::chrono::seconds(2);

template <class Response>
bool is_misdirected(const Response& response) {
    if constexpr (std::is_same_v<Response, protocol::describe_quorum_response>) {
        return std::ranges::any_of(response.topics, [](const auto& topic) {
            return !topic.partitions.empty() &&
                   topic.partitions.front().error_code == error_code::not_leader_or_follower;
        });
    } else {
        return is_not_controller(response);
    }
}

}  // namespace

controller_gateway::controller_gateway(raft::quorum& quorum, metadata_loader& loader,
                                       controller* local, const rpc::dialer& dialer)
    : quorum_(quorum), loader_(loader), local_(local), links_(dialer), tasks_(quorum.home()) {}

void controller_gateway::start() {
    tasks_.spawn(follow_leader());
}

void controller_gateway::close() {
    is_closed_ = true;
    links_.close();
    quorum_.changed().notify_all();
}

io::task<void> controller_gateway::stop() {
    close();
    co_await links_.stop();
    co_await tasks_.join();
}

// A former leader may hang, so the calls to it are abandoned when there is a new one.
io::task<void> controller_gateway::follow_leader() {
    for (node_id known = no_node; !is_closed_; co_await quorum_.changed().wait()) {
        const auto leader = quorum_.leader();
        if (leader == no_node || leader == known) continue;
        known = leader;
        links_.reset_all_but(leader);
    }
}

// Without its metadata log a node cannot follow the quorum, but must still be able to report that.
node_id controller_gateway::target() {
    const auto& voters = quorum_.settings().voters;
    if (!quorum_.log().is_offline()) return quorum_.leader();
    const auto at = static_cast<std::ptrdiff_t>(guesses_++ % voters.size());
    return std::next(voters.begin(), at)->first;
}

io::task<bool> controller_gateway::catch_up_with_leader() {
    protocol::describe_quorum_request request;
    request.topics.emplace_back().topic_name = raft::metadata_topic;
    request.topics.front().partitions.emplace_back();
    auto calling = call(std::move(request), {.timeout = catch_up_time_max});
    const auto response = co_await std::move(calling);
    if (response.topics.empty() || response.topics.front().partitions.empty()) co_return false;
    const auto committed = response.topics.front().partitions.front().high_watermark;
    co_await loader_.wait_for(committed, quorum_.home().now() + catch_up_time_max);
    co_return committed > offset(0) && loader_.end() >= committed;
}

io::task<void> controller_gateway::catch_up() {
    const auto known = quorum_.core().leaders_high_watermark().value_or(offset(0));
    if (quorum_.is_leader() || quorum_.log().is_offline() || is_closed_) co_return;
    co_await loader_.wait_for(known, quorum_.home().now() + catch_up_time_max);
}

// Nothing if the request has to be repeated.
template <class Response, class Request>
io::task<std::optional<Response>> controller_gateway::attempt(const Request& request,
                                                              rpc::call_options options,
                                                              bool& is_in_doubt) {
    const auto to = target();
    if (to == no_node) co_return std::nullopt;
    std::optional<Response> response;
    if (to != quorum_.settings().self) {
        auto calling =
            links_.to(to).call<Response>(quorum_.settings().voters.at(to), request, options);
        auto answer = co_await std::move(calling);
        if (answer) response = std::move(answer->body);
        if (response && is_misdirected(*response)) links_.to(to).doubt_peer();
    } else if constexpr (std::is_same_v<Request, protocol::describe_quorum_request>) {
        response = raft::answer(quorum_, request);
    } else {
        response = co_await local_->serve(request);
    }
    if (response && !is_misdirected(*response)) co_return response;
    is_in_doubt = true;
    co_return std::nullopt;
}

template <class Response, class Request>
io::task<Response> controller_gateway::deliver(Request request, call_manner manner) {
    if (manner.stays_here) {
        if constexpr (std::is_same_v<Request, protocol::describe_quorum_request>) {
            co_return raft::answer(quorum_, request);
        } else {
            co_return co_await local_->serve(request);
        }
    }
    auto& home = quorum_.home();
    const rpc::call_options options{.deadline = home.now() + manner.timeout,
                                    .versions = manner.versions};
    bool is_in_doubt = false;
    while (!is_closed_ && home.now() < options.deadline) {
        auto response = co_await attempt<Response>(request, options, is_in_doubt);
        if (manner.was_repeated != nullptr && is_in_doubt) *manner.was_repeated = true;
        if (response) co_return std::move(*response);
        if (!is_closed_) (void)co_await quorum_.changed().wait_until(home.now() + retry_pause);
    }
    co_return refusal_of<Response>(request, {.code = error_code::request_timed_out,
                                             .message = "No active controller could be reached."});
}

#define X(name)                                                                                    \
    io::task<protocol::name##_response> controller_gateway::call(protocol::name##_request request, \
                                                                 call_manner manner) {             \
        return deliver<protocol::name##_response>(std::move(request), manner);                     \
    }
#include "broker/controller/core/controller_calls.tbl"
X(describe_quorum)
#undef X

}  // namespace weir::broker::controller
