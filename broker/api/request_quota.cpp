#include "broker/api/request_quota.hpp"

#include "broker/api/authorization.hpp"
#include "broker/api/client_quotas.hpp"
#include "broker/security/sasl/login.hpp"

namespace weir::broker::api {
namespace {

using protocol::api_key;
using security::quota_kind;

// An estimate of what is not measured: reading, decoding, encoding and sending.
constexpr io::duration request_overhead = std::chrono::microseconds(25);

bool is_part_of_login(const request_context& context) {
    const auto* login = context.connection.login;
    return (login != nullptr && login->user().empty()) || context.key == api_key::sasl_handshake ||
           context.key == api_key::sasl_authenticate;
}

// A default quota must not delay markers, or make a broker look silent.
bool is_from_node(const request_context& context) {
    const bool claims = context.key == api_key::write_txn_markers ||
                        context.client_id.starts_with(node_client_id_prefix);
    return claims && is_allowed(context, acl_operation::cluster_action, acl_resource::cluster());
}

// KIP-599: older clients do not know THROTTLING_QUOTA_EXCEEDED; they are served and then paused.
bool may_refuse_mutations(const request_context& context) {
    if (context.key == api_key::create_topics) return context.version >= 6;
    if (context.key == api_key::delete_topics) return context.version >= 5;
    return context.key != api_key::create_partitions || context.version >= 3;
}

}  // namespace

controller::failure mutations_exceeded() {
    return {.code = error_code::throttling_quota_exceeded,
            .message = "The quota controller_mutation_rate is exceeded."};
}

void request_quota::begin() {
    if (context_.listener == listener_kind::controller) {
        // Weir's brokers count mutations before they forward them. Kafka's leave that to the
        // controller and send an Envelope, whose client has no port.
        if (context_.connection.peer_port == 0) context_.quota = this;
        return;
    }
    if (is_part_of_login(context_)) return;
    context_.quota = this;
    if (context_.key == api_key::produce)
        charge(quota_kind::produce, static_cast<double>(context_.frame.size()));
    if (quota_of(quota_kind::request) && !is_from_node(context_))
        timed_since_ = context_.node.shard.now();
}

security::applied_quota request_quota::quota_of(quota_kind kind) const {
    return context_.node.image().quotas().for_client(
        kind, {.user = context_.connection.principal.user(), .client_id = context_.client_id});
}

void request_quota::charge(quota_kind kind, double amount) {
    const auto quota = quota_of(kind);
    if (!quota) return;
    context_.node.quotas->charge(quota, amount);
    pause(context_.node.quotas->throttle(quota));
}

void request_quota::pause(std::int32_t pause_ms) {
    if (pause_ms == 0) return;
    pause_ms_ = std::max(pause_ms_, pause_ms);
    auto& until = context_.connection.paused_until;
    until = std::max(until, context_.node.shard.now() + std::chrono::milliseconds(pause_ms));
}

void request_quota::charge_time() {
    if (!timed_since_) return;
    const std::chrono::duration<double, std::centi> percent_of_second =
        context_.node.shard.now() - *timed_since_ + request_overhead;
    timed_since_.reset();
    charge(quota_kind::request, percent_of_second.count());
}

std::int32_t request_quota::finish() {
    charge_time();
    if (!mutations_.empty() && !may_refuse_mutations(context_)) charge(quota_kind::mutation, 0);
    pause(pause_ms_);  // the client counts it from the response (KIP-219)
    return pause_ms_;
}

std::size_t request_quota::limit_fetch(std::size_t bytes_max) const {
    const auto quota = quota_of(quota_kind::fetch);
    if (!quota) return bytes_max;
    return static_cast<std::size_t>(
        std::min(static_cast<double>(bytes_max), context_.node.quotas->burst(quota)));
}

bool request_quota::admit_fetch(std::size_t bytes) {
    const auto quota = quota_of(quota_kind::fetch);
    if (!quota || bytes == 0) return true;
    const auto pause_ms = context_.node.quotas->throttle(quota, static_cast<double>(bytes));
    if (pause_ms == 0) context_.node.quotas->charge(quota, static_cast<double>(bytes));
    pause(pause_ms);
    return pause_ms == 0;
}

bool request_quota::admit_mutations(const std::string& topic, std::int64_t partitions) {
    const auto quota = quota_of(quota_kind::mutation);
    if (!quota || partitions <= 0 || mutations_.contains(topic)) return true;
    const auto pause_ms =
        may_refuse_mutations(context_) ? context_.node.quotas->throttle(quota) : 0;
    // Automatic creation must not delay the client's other topics.
    if (context_.key != api_key::metadata) pause(pause_ms);
    if (pause_ms > 0) return false;
    context_.node.quotas->charge(quota, static_cast<double>(partitions));
    mutations_[topic] = static_cast<std::size_t>(partitions);
    return true;
}

void request_quota::settle_mutations(const std::string& topic, error_code outcome) {
    if (outcome == error_code::none || outcome == error_code::request_timed_out) return;
    const auto counted = mutations_.find(topic);
    const auto quota = quota_of(quota_kind::mutation);
    if (!quota || counted == mutations_.end()) return;
    context_.node.quotas->charge(quota, -static_cast<double>(counted->second));
    mutations_.erase(counted);
}

}  // namespace weir::broker::api
