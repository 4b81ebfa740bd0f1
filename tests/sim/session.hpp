// session: the connections of one workload, and what it believes about leaders and coordinators.
#pragma once

#include <map>
#include <set>

#include "broker/rpc/link.hpp"
#include "tests/sim/referee.hpp"

namespace weir::sim {

// Host 0, on which all sessions run.
struct client_host {
    client_host(world& in, wire& network, referee& by, std::vector<broker::node_id> all)
        : of(in),
          judge(by),
          home(in, running),
          connector(network.connector_for(home)),
          brokers(std::move(all)) {}

    world& of;
    referee& judge;
    host_state state;
    process running{.host = state};
    shard home;
    std::unique_ptr<io::connector> connector;
    std::vector<broker::node_id> brokers;
    std::string last_error;  // that a workload has retried
};

// Where a request goes.
struct target {
    enum class kind : std::int8_t { group, transaction, leader, any };  // as FindCoordinator's
    kind is = kind::any;
    std::string_view topic;
    int partition = 0;

    auto operator<=>(const target&) const = default;
    std::string directory() const { return fmt::format("{}-{}", topic, partition); }
};
inline constexpr target any_broker;
inline constexpr target group_coordinator{.is = target::kind::group};
inline constexpr target transaction_coordinator{.is = target::kind::transaction};

constexpr target leader_of(std::string_view topic, int partition = 0) {
    return {.is = target::kind::leader, .topic = topic, .partition = partition};
}

class session {
  public:
    explicit session(client_host& on)
        : on_(on), links_({.home = on.home, .network = *on.connector, .client_id = "sim"}) {}

    // Repeats the request until `error_of(response)` is not retriable.
    template <class Response, class Request, class ErrorOf>
    io::task<broker::rpc::answer<Response>> insist(target to, const Request& request,
                                                   ErrorOf error_of, std::int16_t version_max) {
        using broker::error_code;
        for (std::set<error_code> told;;) {
            auto& node = known_.try_emplace(to, broker::no_node).first->second;
            if (node == broker::no_node) node = co_await find(to);
            auto error = error_code::leader_not_available;
            if (node != broker::no_node) {
                auto answer = co_await call<Response>(node, request, version_max);
                error = answer ? error_of(**answer) : error_code::network_exception;
                if (!is_passing(error)) co_return std::move(*answer);
                has_doubt = true;
            }
            on_.last_error = fmt::format("{} from n{} for API {}", error_name(error), node,
                                         Request::message_key);
            if (told.insert(error).second) on_.of.say("  client: " + on_.last_error);
            node = broker::no_node;
            co_await io::sleep_until(on_.home, on_.home.now() + on_.of.between(20ms, 600ms));
        }
    }
    // Sends the request at most once. Returns nothing if no response has arrived.
    template <class Response, class Request>
    io::task<std::optional<Response>> attempt(target to, const Request& request,
                                              std::int16_t version_max) {
        const auto node = co_await find(to);
        if (node == broker::no_node) co_return std::nullopt;
        last_asked = node;
        auto answer = co_await call<Response>(node, request, version_max);
        if (!answer) co_return std::nullopt;
        co_return std::move(answer->body);
    }
    // False if a later epoch is known.
    bool note_epoch(target of, broker::leader_epoch seen);
    // The next request goes to this node.
    void assume(target of, broker::node_id node) { known_[of] = node; }
    void forget() {
        known_.clear();
        epochs_.clear();
    }
    io::task<void> stop() { return links_.stop(); }

    bool has_doubt = false;  // an attempt has failed, and may still take effect
    broker::node_id last_asked = broker::no_node;  // by attempt()

  protected:
    client_host& on_;

  private:
    static bool is_passing(broker::error_code error);
    template <class Response, class Request>
    auto call(broker::node_id node, const Request& request, std::int16_t version_max) {
        constexpr io::duration request_timeout = 4s;
        return links_.to(node).call<Response>(
            {.host = fmt::format("n{}", node), .port = client_port}, request,
            {.deadline = on_.home.now() + request_timeout, .versions = {.max = version_max}});
    }
    io::task<broker::node_id> find(target wanted);

    broker::rpc::links links_;
    std::map<target, broker::node_id> known_;
    std::map<target, broker::leader_epoch> epochs_;
};

}  // namespace weir::sim
