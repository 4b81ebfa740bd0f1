#include "broker/client/core/cluster_core.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/time/attempts.hpp"
#include "base/time/backoff.hpp"
#include "base/version.hpp"
#include "broker/protocol/messages/api_versions_request.hpp"
#include "broker/protocol/messages/find_coordinator_response.hpp"

namespace weir::broker::client {
namespace {

using protocol::api_key;

constexpr std::string_view software_name = "weir";
constexpr std::string_view software_version = base::version;
constexpr std::string_view transaction_version_feature = "transaction.version";
constexpr time_us silence_max = 1000 * us_per_ms;

server_address address_of(const std::string& host, std::int32_t port) {
    return {.host = host, .port = static_cast<std::uint16_t>(port)};
}

}  // namespace

// The partition may be elsewhere.
bool asks_for_metadata(error_code error) {
    switch (error) {
        case error_code::not_leader_or_follower:
        case error_code::unknown_topic_or_partition:
        case error_code::unknown_topic_id:
        case error_code::inconsistent_topic_id:
        case error_code::leader_not_available:
        case error_code::fenced_leader_epoch:
        case error_code::unknown_leader_epoch:
        case error_code::kafka_storage_error:
        case error_code::network_exception:
            return true;
        default:
            return false;
    }
}

failure broker_failure(error_code error) {
    return {.kind = failure_kind::from_broker,
            .code = error,
            .text = std::string(error_name(error)),
            .retriable = is_retriable(error)};
}

cluster_core::cluster_core(client_settings settings)
    : settings_(std::move(settings)), random_(settings_.seed + 1) {
    link_id id = -1;
    for (const auto& each : settings_.bootstrap) {
        links_[id] = {.id = id, .where = each};
        --id;
    }
}

time_us cluster_core::backoff_of(std::uint32_t failures) {
    const auto whole = base::backoff(std::min(failures, 16U), settings_.retry_backoff,
                                     settings_.retry_backoff_max);
    // Up to a fifth less, so that clients that failed together do not come back together.
    return whole - static_cast<time_us>(random_.below(static_cast<std::uint64_t>(whole) / 5 + 1));
}

link* cluster_core::known_link(link_id id) {
    const auto found = links_.find(id);
    return found == links_.end() ? nullptr : &found->second;
}

bool cluster_core::has_ready_link() const {
    return std::ranges::any_of(
        links_, [](const auto& each) { return each.second.state == link_state::ready; });
}

failure cluster_core::timeout_failure() const {
    return {.kind = has_ready_link() ? failure_kind::timed_out : failure_kind::unreachable,
            .text = last_trouble_.empty() ? "no broker answered in time" : last_trouble_,
            .retriable = true};
}

bool cluster_core::is_under_way() const {
    return under_way_ > 0 || std::ranges::any_of(links_, [](const auto& each) {
               return each.second.state == link_state::opening;
           });
}

bool cluster_core::open(link& what, time_us now, effects& out) {
    if (what.state != link_state::closed) return true;
    if (now < what.retry_at) {
        wake(what.retry_at);
        return false;
    }
    what.state = link_state::opening;
    what.opened_at = now;
    what.greeting_version = protocol::api_versions_request::max_version;
    out.actions.emplace_back(
        open_link{.link = what.id, .where = what.where, .setup_timeout = setup_timeout()});
    wake_for(what, now);
    return true;
}

link* cluster_core::link_to(std::int32_t node, time_us now, effects& out) {
    auto* found = known_link(node);
    if (found == nullptr) return nullptr;
    if (found->state == link_state::closed) open(*found, now, out);
    if (found->is_ready(now)) return found;
    if (found->state == link_state::ready) wake(found->muted_until);
    return nullptr;
}

// The time from which the client treats this broker as silent. Never, if it is the only broker.
time_us cluster_core::silent_from(const link& of) const {
    if (of.id < 0 || links_.size() - settings_.bootstrap.size() < 2) return never;
    if (of.is_being_set_up()) return of.opened_at + silence_max;
    if (of.requests.empty()) return never;
    return of.requests.front().deadline - settings_.request_timeout + granted_wait_ + silence_max;
}

// The others are asked every second whether a silent broker is still in the cluster.
void cluster_core::watch_silence(const link& of, time_us now) {
    const auto from = silent_from(of);
    if (now < from) return wake(from);
    if (now >= next_probe_at_) {
        next_probe_at_ = now + silence_max;
        metadata_asked_ = false;  // perhaps of that broker
        want_metadata();
    }
    wake(next_probe_at_);
}

// check_deadlines() runs at the start of a pump, so it misses what that pump sends.
void cluster_core::wake_for(const link& awaited, time_us now) {
    if (const auto from = silent_from(awaited); from > now) wake(from);
}

// A link that is being set up holds the others up for its part of the time: its broker may hang.
bool cluster_core::waits_for_setup(time_us now) {
    const auto share =
        base::attempt_share_ms(setup_timeout() / us_per_ms, links_.size()) * us_per_ms;
    bool waits = false;
    for (const auto& [id, each] : links_) {
        if (each.state == link_state::closed || now >= silent_from(each)) continue;
        const auto until = each.opened_at + share;
        if (each.is_being_set_up() && now >= until) continue;
        if (each.is_being_set_up()) wake(until);
        waits = true;
    }
    return waits;
}

// One that is ready; else one is opened: known brokers in turn, then those of bootstrap.
link* cluster_core::any_link(time_us now, effects& out) {
    for (auto& [id, each] : links_) {
        if (each.is_ready(now) && now < silent_from(each)) return &each;
        if (now < each.muted_until) wake(each.muted_until);
    }
    if (waits_for_setup(now) || links_.empty()) return nullptr;
    // Turns go through brokers and bootstrap alike: all known brokers may have moved.
    const auto count = links_.size();
    for (std::size_t tries = 0; tries < count; ++tries) {
        const auto at = (any_turn_ + tries) % count;
        auto& each = std::next(links_.rbegin(), static_cast<std::ptrdiff_t>(at))->second;
        if (each.state != link_state::closed) continue;
        if (now < each.retry_at) {
            wake(each.retry_at);
            continue;
        }
        open(each, now, out);
        any_turn_ = at + 1;
        return nullptr;
    }
    return nullptr;
}

void cluster_core::opened(link_id id, time_us now, effects& out) {
    auto* to = known_link(id);
    if (to == nullptr || to->state != link_state::opening) return;
    to->state = link_state::greeting;
    greet(*to, now, out);
}

void cluster_core::greet(link& to, time_us now, effects& out) {
    protocol::api_versions_request request;
    request.client_software_name = software_name;
    request.client_software_version = software_version;
    ask(to, request, to.greeting_version, asked_for::greeting, now, out);
}

// A connection that ends: what was under way on it is sent again, elsewhere if need be.
void cluster_core::closed(link_id id, std::string_view why, time_us now, effects& out) {
    auto* found = known_link(id);
    if (found == nullptr || found->state == link_state::closed) return;
    auto& what = *found;
    if (!why.empty())
        last_trouble_ = fmt::format("{}:{}: {}", what.where.host, what.where.port, why);
    if (what.state == link_state::opening) what.setup_trouble = last_trouble_;
    what.state = link_state::closed;
    what.produce_requests = 0;
    what.muted_until = 0;
    what.retry_at = now + backoff_of(what.failures);
    ++what.failures;
    want_metadata();
    auto requests = std::exchange(what.requests, {});
    under_way_ -= requests.size();
    for (const auto& each : requests) {
        if (each.purpose == asked_for::cluster) metadata_asked_ = false;
    }
    on_closed(id, requests, now, out);
}

void cluster_core::drop(link& what, std::string_view why, time_us now, effects& out) {
    out.actions.emplace_back(close_link{.link = what.id});
    closed(what.id, why, now, out);
}

void cluster_core::received(link_id id, base::mutable_bytes frame, time_us now, effects& out) {
    auto* from = known_link(id);
    if (from == nullptr || from->state == link_state::closed) return;
    protocol::reader in(frame);
    const auto correlation = in.get_int32();
    if (from->requests.empty() || in.failed() ||
        from->requests.front().correlation != correlation) {
        return drop(*from, "received a response that matches no request", now, out);
    }
    auto request = std::move(from->requests.front());
    if (protocol::response_header_version(request.key, request.version) >= 1) in.skip_tags();
    dispatch(*from, request, in, now, out);
}

// The request is still counted as under way; what cannot be read closes the link, and the request
// shares the fate of those behind it.
void cluster_core::dispatch(link& from, request_under_way& of, protocol::reader& in, time_us now,
                            effects& out) {
    from.requests.pop_front();
    --under_way_;
    if (of.hold_time > 0) {
        for (auto& each : from.requests)
            each.deadline = std::max(each.deadline, now + settings_.request_timeout);
    }
    switch (of.purpose) {
        case asked_for::greeting:
            on_greeting(from, of, in, now, out);
            break;
        case asked_for::cluster:
            on_metadata(of, in, now, out);
            break;
        default:
            on_answer(from, of, in, now, out);
    }
    if (in.failed()) drop(from, "received a malformed response", now, out);
}

// KIP-511: a broker that does not know our version answers with a body of version 0 and
// UNSUPPORTED_VERSION.
void cluster_core::on_greeting(link& from, const request_under_way& of, protocol::reader& in,
                               time_us now, effects& out) {
    const auto answered = protocol::reader(in).get_int16();
    const bool refused = answered == static_cast<std::int16_t>(error_code::unsupported_version);
    if (refused && of.version > 0) {
        // Kafka since 2.4 knows 3; what is older knows 0.
        from.greeting_version = of.version > 3 ? std::int16_t{3} : std::int16_t{0};
        return greet(from, now, out);
    }
    const auto decoded = protocol::api_versions_response::decode(in, of.version);
    if (!decoded) return;
    if (decoded->error_code != error_code::none) {
        return drop(from, error_name(decoded->error_code), now, out);
    }
    from.learn(*decoded);
    for (const auto& each : decoded->finalized_features) {
        if (each.name == transaction_version_feature) {
            transaction_version_ = each.max_version_level;
        }
    }
    from.state = link_state::ready;
    from.failures = 0;
    if (last_trouble_ == std::exchange(from.setup_trouble, {})) last_trouble_.clear();
    if (metadata_at_ == 0) want_metadata();
}

void cluster_core::take_brokers(const protocol::metadata_response& from, time_us now,
                                effects& out) {
    brokers_ = static_cast<std::int32_t>(from.brokers.size());
    controller_ = from.controller_id.value();
    for (const auto& each : from.brokers) {
        const auto node = each.node_id.value();
        const bool valid = node >= 0 && each.port > 0 && each.port <= UINT16_MAX;
        if (!valid) continue;
        const auto where = address_of(each.host, each.port);
        auto& known = links_[node];
        if (known.where == where) continue;
        known.id = node;
        if (known.state != link_state::closed)
            drop(known, "the broker's address has changed", now, out);
        known.where = where;
        known.retry_at = 0;
    }
    // Brokers that are no more, and those of bootstrap when others are known.
    for (auto at = links_.begin(); at != links_.end(); ++at) {
        auto& each = at->second;
        const bool bootstrap = each.id < 0 && brokers_ > 0;
        const bool idle = each.state == link_state::ready && each.requests.empty();
        if (bootstrap && (idle || each.is_being_set_up())) let_go(each, out);
        const auto is_it = [&each](const auto& broker) {
            return broker.node_id.value() == each.id;
        };
        if (now >= silent_from(each) && std::ranges::none_of(from.brokers, is_it)) {
            drop(each, "the broker does not answer and has left the cluster", now, out);
        }
    }
}

std::expected<std::int32_t, error_code> cluster_core::take_coordinator(protocol::reader& in,
                                                                       std::int16_t version) {
    const auto decoded = protocol::find_coordinator_response::decode(in, version);
    if (!decoded) return std::unexpected(error_code::network_exception);
    protocol::find_coordinator_response::coordinator found;
    if (version < first_find_of_many) {
        found.error_code = decoded->error_code;
        found.node_id = decoded->node_id;
        found.host = decoded->host;
        found.port = decoded->port;
    } else if (decoded->coordinators.size() == 1) {
        found = decoded->coordinators.front();
    } else {
        found.error_code = error_code::coordinator_not_available;
    }
    if (found.error_code != error_code::none) return std::unexpected(found.error_code);
    const auto node = found.node_id.value();
    const bool valid = node >= 0 && found.port > 0 && found.port <= UINT16_MAX;
    if (!valid) return std::unexpected(error_code::coordinator_not_available);
    auto& known = links_[node];
    if (known.state == link_state::closed) {
        known.id = node;
        known.where = address_of(found.host, found.port);
    }
    return node;
}

// A link that nobody needs; nothing but its greeting is under way on it.
void cluster_core::let_go(link& what, effects& out) {
    out.actions.emplace_back(close_link{.link = what.id});
    under_way_ -= what.requests.size();
    what.requests.clear();
    what.state = link_state::closed;
}

void cluster_core::check_deadlines(time_us now, effects& out) {
    for (auto& [id, each] : links_) {
        if (each.state == link_state::closed) continue;
        watch_silence(each, now);
        const auto opened_by = each.opened_at + setup_timeout();
        const bool slow = each.state == link_state::opening && now >= opened_by;
        if (slow) {
            drop(each, "the connection attempt timed out", now, out);
        } else if (!each.requests.empty()) {
            const auto due_at = each.requests.front().deadline + each.requests.front().hold_time;
            now >= due_at ? drop(each, "the request timed out", now, out) : wake(due_at);
        } else if (each.state == link_state::opening) {
            wake(opened_by);
        }
    }
}

void cluster_core::pump_metadata(time_us now, effects& out) {
    const bool old = metadata_at_ > 0 && now >= metadata_at_ + settings_.metadata_max_age;
    if (metadata_asked_ || !(metadata_wanted_ || old)) return;
    if (now < metadata_retry_at_) return wake(metadata_retry_at_);
    auto* to = any_link(now, out);
    if (to == nullptr) return;
    protocol::metadata_request request;
    name_topics(request);
    const auto version = to->choose(api_key::metadata, metadata_versions);
    metadata_asked_ = ask(*to, request, version, asked_for::cluster, now, out);
    metadata_wanted_ = false;
}

void cluster_core::on_metadata(const request_under_way& of, protocol::reader& in, time_us now,
                               effects& out) {
    metadata_asked_ = false;
    const auto decoded = protocol::metadata_response::decode(in, of.version);
    if (!decoded) return want_metadata();
    metadata_at_ = std::max<time_us>(now, 1);
    take_brokers(*decoded, now, out);
    bool complete = true;
    for (const auto& each : decoded->topics) {
        take_topic(each, now);
        complete = complete && each.error_code == error_code::none;
    }
    complete = complete && knows_leaders();
    metadata_failures_ = complete ? 0 : metadata_failures_ + 1;
    metadata_retry_at_ = now + backoff_of(metadata_failures_);
    if (!complete) want_metadata();
}

}  // namespace weir::broker::client
