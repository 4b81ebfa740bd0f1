#include "cli/admin/admin_client.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/time/attempts.hpp"
#include "base/time/backoff.hpp"
#include "base/version.hpp"
#include "broker/protocol/messages/describe_cluster_request.hpp"
#include "broker/protocol/messages/describe_cluster_response.hpp"
#include "broker/protocol/messages/find_coordinator_request.hpp"
#include "broker/protocol/messages/find_coordinator_response.hpp"
#include "broker/protocol/messages/metadata_request.hpp"
#include "broker/protocol/messages/metadata_response.hpp"

namespace weir::cli {
namespace {

using namespace std::chrono_literals;
using broker::error_code;
using broker::node_id;
using broker::io::task;
using broker::rpc::channel;
using broker::rpc::rpc_errc;

constexpr auto first_pause = 50ms;  // reconnect.backoff.ms
constexpr auto longest_pause = 1000ms;
constexpr std::chrono::milliseconds setup_timeout = 10s;  // socket.connection.setup.timeout.ms
constexpr std::int8_t controller_endpoints = 2;
constexpr const char* security_hint =
    "; if the listener uses TLS or SASL, set security.protocol in --command-config";
// How Kafka's client calls the question that finds the nodes.
constexpr std::string_view cluster_call = "fetchMetadata";

}  // namespace

admin_client::admin_client(admin_options options)
    : options_(std::move(options)),
      shard_("admin-client"),
      connector_(shard_),
      group_(shard_),
      stopping_(shard_) {
    shard_.start();
}

admin_client::~admin_client() {
    std::binary_semaphore done{0};
    shard_.post([&] {
        // Not in group_: it waits for what is there.
        stopping_.spawn(stop(done));
    });
    done.acquire();
    shard_.stop();
}

tool_result<cluster_view> admin_client::cluster() {
    return wait(options_.to_controllers ? ask_controllers() : ask_cluster());
}

tool_result<node_id> admin_client::coordinator(const std::string& key, coordinated kind) {
    return wait(ask_coordinator(key, kind));
}

tool_result<broker::protocol::api_versions_response> admin_client::served_by(node_id node) {
    return wait(ask_served(node));
}

void admin_client::pause(std::chrono::milliseconds time) {
    wait(sleep(time));
}

void admin_client::start_round(std::chrono::milliseconds time_max) {
    wait(reset(time_max));
}

task<bool> admin_client::reset(std::chrono::milliseconds time_max) {
    for (auto& each : closed_)
        co_await each->stop();
    closed_.clear();
    cluster_.reset();
    silent_.clear();
    round_end_ = shard_.now() + time_max;
    co_return true;
}

bool admin_client::is_silent(node_id node) const {
    return std::ranges::count(silent_, node) > 0;
}

tool_result<void> admin_client::exchange(destination to, question ask) {
    if (to.node && is_silent(*to.node))
        return std::unexpected(error_of(error_code::broker_not_available));
    const bool is_late = round_end_ && shard_.now() >= *round_end_;
    if (is_late) return std::unexpected(error_of(error_code::request_timed_out));
    auto done = wait(attempt(to, std::move(ask)));
    if (round_end_ && to.node && !done && !is_unsupported_version(done.error()))
        silent_.push_back(*to.node);
    return done;
}

task<tool_result<void>> admin_client::attempt(destination to, question ask) {
    const auto deadline = shard_.now() + options_.api_timeout;
    for (auto pause = 0ms;; pause = base::next_backoff(pause, first_pause, longest_pause)) {
        const auto opened = co_await reach(to, deadline);
        if (!opened) co_return std::unexpected(opened.error());
        const broker::rpc::call_options limits{
            .deadline = std::min(deadline, shard_.now() + options_.request_timeout),
            .versions = to.versions};
        const auto done = co_await ask(**opened, limits);
        if (done) co_return tool_result<void>();
        if (!worth_trying_again(done.error()) || shard_.now() + pause >= deadline) {
            co_return std::unexpected(error_of(done.error()));
        }
        // A SASL listener answers ApiVersions, and closes the connection at the next request.
        const bool warns = pause == first_pause && !options_.log_name.empty();
        if (warns && done.error().code == rpc_errc::closed)
            log_line("WARN", done.error().message + security_hint, network_client);
        co_await broker::io::sleep_until(shard_, shard_.now() + pause);
    }
}

task<bool> admin_client::sleep(std::chrono::milliseconds time) {
    co_await broker::io::sleep_until(shard_, shard_.now() + time);
    co_return true;
}

bool admin_client::worth_trying_again(const broker::rpc::rpc_error& error) {
    if (error.is_refusal()) return false;
    return error.code != rpc_errc::unsupported_version && error.code != rpc_errc::malformed;
}

// Without a node: the bootstrap addresses, numbered -1, -2 ... as Kafka's client does.
// Of several controllers, the active one answers.
task<tool_result<std::vector<admin_client::candidate>>> admin_client::candidates(destination to) {
    std::vector<candidate> found;
    const bool finds_cluster = to.call_name == cluster_call;
    if (options_.to_controllers && !to.node && !finds_cluster) {
        const auto view = co_await ask_controllers();
        if (!view) co_return std::unexpected(view.error());
        if (view->controller_id != broker::no_node) to.node = view->controller_id;
    }
    if (!to.node) {
        int number = 0;
        for (const auto& server : options_.bootstrap) {
            --number;
            // A round has no time to try an earlier address that hangs before each call.
            const auto& known = channels_[number];
            if (round_end_ && known && !known->is_closed()) found.clear();
            for (const auto& address : server.addresses)
                found.push_back({number, server.name, {.host = address, .port = server.port}});
        }
        co_return found;
    }
    const auto view = co_await ask_cluster();
    if (!view) co_return std::unexpected(view.error());
    const auto node = std::ranges::find(view->nodes, *to.node, &cluster_node::id);
    if (node != view->nodes.end()) {
        broker::io::endpoint where{.host = node->host,
                                   .port = static_cast<std::uint16_t>(node->port)};
        found.push_back({to.node->value(), node->host, std::move(where)});
    }
    co_return found;
}

task<tool_result<channel*>> admin_client::reach(destination to, time_point deadline) {
    const auto places = co_await candidates(to);
    if (!places) co_return std::unexpected(places.error());
    auto pause = std::chrono::milliseconds(first_pause);
    // One alone has the time of a request; of several, one that hangs holds the others up.
    auto setup = options_.request_timeout;
    if (places->size() > 1) setup = std::min(setup, setup_timeout);
    while (!places->empty()) {
        auto places_left = places->size();
        for (const auto& place : *places) {
            const auto share = base::attempt_share_ms(setup.count(), places_left--);
            const auto limit = std::min(deadline, shard_.now() + std::chrono::milliseconds(share));
            auto opened = co_await connect_to(place, limit);
            if (opened || was_refused_ || shard_.now() >= deadline) co_return opened;
            if (round_end_ && places_left == 0) co_return opened;
        }
        setup = base::next_backoff(setup, 0ms, options_.request_timeout);
        if (!options_.patient) break;
        const auto until = std::min(deadline, shard_.now() + pause);
        co_await broker::io::sleep_until(shard_, until);
        pause = base::next_backoff(pause, first_pause, longest_pause);
        if (shard_.now() >= deadline) break;
    }
    co_return std::unexpected(client_error(
        "TimeoutException",
        fmt::format("Timed out waiting for a node assignment. Call: {}", to.call_name)));
}

task<tool_result<channel*>> admin_client::connect_to(candidate to, time_point deadline) {
    auto& known = channels_[to.number];
    if (known && !known->is_closed()) co_return known.get();
    if (known) closed_.push_back(std::move(known));
    // A node that is a bootstrap address as well needs no second connection.
    for (auto& [other, opened] : channels_) {
        const bool open = opened && !opened->is_closed();
        if (open && opened->peer() == to.where) co_return opened.get();
    }
    broker::rpc::channel_options options{.client_id = options_.client_id,
                                         .software_version = base::version,
                                         .security = options_.security,
                                         .server_name = to.name};
    auto opening = channel::open(shard_, connector_, to.where, std::move(options), deadline);
    auto opened = co_await std::move(opening);
    was_refused_ = !opened && opened.error().is_refusal();
    if (opened) {
        auto& place = channels_[to.number];
        place = std::move(*opened);
        co_return place.get();
    }
    const bool is_unreachable = opened.error().code == rpc_errc::unreachable;
    const bool was_closed = opened.error().code == rpc_errc::closed;
    if (was_closed && !options_.security) opened.error().message += security_hint;
    if ((is_unreachable || was_closed || was_refused_) && !options_.log_name.empty()) {
        const char* outcome =
            was_refused_ ? "failed authentication due to: " : "terminated during authentication: ";
        // As Java prints an address: the name, unless it is one itself, a slash, the numbers.
        const auto text =
            fmt::format("[{} clientId={}] Connection to node {} ({}/{}:{}) {}", options_.log_name,
                        options_.client_id, to.number, to.name == to.where.host ? "" : to.name,
                        to.where.host, to.where.port,
                        is_unreachable ? "could not be established. Node may not be available."
                                       : outcome + opened.error().message);
        log_line(was_refused_ ? "ERROR" : "WARN", text, network_client);
    }
    co_return std::unexpected(error_of(opened.error()));
}

task<tool_result<cluster_view>> admin_client::ask_cluster() {
    if (cluster_) co_return *cluster_;
    if (options_.to_controllers) co_return co_await ask_controllers();
    broker::protocol::metadata_request request;
    request.topics.emplace();  // none of them
    request.allow_auto_topic_creation = false;
    destination to{.call_name = "listNodes"};
    broker::rpc::answer<broker::protocol::metadata_response> reply;
    const auto done = co_await attempt(to, question_of(request, reply));
    if (!done) co_return std::unexpected(done.error());
    cluster_view view{.cluster_id = reply->cluster_id.value_or(""),
                      .controller_id = reply->controller_id};
    for (const auto& each : reply->brokers)
        view.nodes.push_back({each.node_id, each.host, each.port, each.rack});
    std::ranges::sort(view.nodes, {}, &cluster_node::id);
    cluster_ = std::move(view);
    co_return *cluster_;
}

task<tool_result<cluster_view>> admin_client::ask_controllers() {
    if (cluster_) co_return *cluster_;
    broker::protocol::describe_cluster_request request;
    request.endpoint_type = controller_endpoints;
    destination to{.call_name = cluster_call, .versions = {.min = 1}};
    broker::rpc::answer<broker::protocol::describe_cluster_response> reply;
    const auto done = co_await attempt(to, question_of(request, reply));
    if (!done) co_return std::unexpected(done.error());
    if (reply->error_code != error_code::none) {
        co_return std::unexpected(error_of(reply->error_code, reply->error_message));
    }
    cluster_view view{.cluster_id = reply->cluster_id, .controller_id = reply->controller_id};
    for (const auto& each : reply->brokers)
        view.nodes.push_back({each.broker_id, each.host, each.port, each.rack});
    std::ranges::sort(view.nodes, {}, &cluster_node::id);
    cluster_ = std::move(view);
    co_return *cluster_;
}

task<tool_result<node_id>> admin_client::ask_coordinator(std::string key, coordinated kind) {
    broker::protocol::find_coordinator_request request;
    request.key = key;
    request.key_type = static_cast<std::int8_t>(kind);
    request.coordinator_keys = {key};
    const auto deadline = shard_.now() + options_.api_timeout;
    for (;;) {
        destination to{.call_name = "findCoordinator"};
        broker::rpc::answer<broker::protocol::find_coordinator_response> reply;
        const auto done = co_await attempt(to, question_of(request, reply));
        if (!done) co_return std::unexpected(done.error());
        auto code = reply->error_code;
        auto message = reply->error_message;
        auto node = reply->node_id;
        if (!reply->coordinators.empty()) {
            const auto& first = reply->coordinators.front();
            code = first.error_code;
            message = first.error_message;
            node = first.node_id;
        }
        if (code == error_code::none) co_return node;
        if (!broker::is_retriable(code) || shard_.now() >= deadline) {
            if (message && message->empty()) message.reset();
            co_return std::unexpected(error_of(code, message));
        }
        co_await broker::io::sleep_until(shard_, shard_.now() + retry_pause);
    }
}

task<tool_result<broker::protocol::api_versions_response>> admin_client::ask_served(node_id node) {
    destination to{.call_name = "apiVersions", .node = node};
    const auto deadline = shard_.now() + options_.api_timeout;
    auto channel = co_await reach(to, deadline);
    if (!channel) co_return std::unexpected(channel.error());
    co_return (*channel)->served();
}

task<void> admin_client::stop(std::binary_semaphore& done) {
    for (auto& [number, each] : channels_) {
        if (each) co_await each->stop();
    }
    for (auto& each : closed_)
        co_await each->stop();
    co_await group_.join();
    channels_.clear();
    closed_.clear();
    done.release();
}

}  // namespace weir::cli
