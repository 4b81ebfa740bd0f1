#include "connect/kafka/builtin/admin.hpp"

#include <algorithm>
#include <thread>

#include "base/text/ascii.hpp"
#include "broker/client/admin.hpp"
#include "connect/kafka/builtin/conversions.hpp"
#include "connect/kafka/builtin/security.hpp"
#include "connect/kafka/builtin/settings.hpp"

namespace weir::connect::kafka::builtin {
namespace {

namespace client = broker::client;
using namespace std::chrono_literals;

// A node that hands a component over commits its offsets and leaves the group within this time.
constexpr auto handover_time_max = 400ms;
constexpr auto handover_poll = 20ms;
// After an outage the coordinator may be loading the group, or moving to another broker.
constexpr auto coordinator_wait_max = 3s;
constexpr auto coordinator_poll = 50ms;

client_result<client::client_settings> admin_settings(const client_options& options) {
    auto security = make_security(options);
    if (!security) return std::unexpected(security.error());
    client::client_settings out;
    out.bootstrap = parse_bootstrap(value_of(options.settings, "bootstrap.servers"));
    out.security = std::move(*security);
    out.client_id = "weir";
    out.request_timeout = us_of(3s);
    out.retry_backoff = us_of(50ms);
    return out;
}

client_result<void> leave(client::admin& cluster, const membership& of) {
    const auto left = cluster.leave_group(
        {.group = of.group, .member = of.member, .reason = "the member's process has exited"});
    if (!left) return std::unexpected(error_from(left.error()));
    return {};
}

std::uint32_t short_id(const base::uuid& id) {
    if (id.is_zero()) return 0;
    const auto mixed = id.high ^ id.low;
    return std::max(static_cast<std::uint32_t>(mixed ^ mixed >> 32), 1U);
}

std::vector<group_offset> offsets_in(const broker::protocol::offset_fetch_response& response) {
    std::vector<group_offset> out;
    for (const auto& topic : response.topics) {
        for (const auto& each : topic.partitions) {
            out.push_back({.topic = topic.name,
                           .partition = each.partition_index.value(),
                           .offset = each.committed_offset.value(),
                           .metadata = each.metadata.value_or("")});
        }
    }
    return out;
}

}  // namespace

bool supports_admin(const setting_list& settings) {
    const auto protocol = base::upper(value_of(settings, "security.protocol"));
    return protocol.empty() || protocol == "PLAINTEXT" || unsupported_security(settings).empty();
}

client_result<void> admin::leave_group(const membership& of) const {
    const auto settings = admin_settings(options_);
    if (!settings) return std::unexpected(settings.error());
    client::admin cluster(*settings);
    return leave(cluster, of);
}

client_result<void> admin::remove_client(const group_client& removed) const {
    const auto& group = removed.group;
    const auto settings = admin_settings(options_);
    if (!settings) return std::unexpected(settings.error());
    client::admin cluster(*settings);
    const auto deadline = std::chrono::steady_clock::now() + handover_time_max;
    for (;; std::this_thread::sleep_for(handover_poll)) {
        auto described = cluster.describe_group(group);
        if (!described) return std::unexpected(error_from(described.error()));
        std::erase_if(described->members,
                      [&](const auto& each) { return each.client_id != removed.client_id; });
        const bool is_known = described->error == broker::error_code::none;
        if (is_known && described->members.empty()) return {};
        const auto now = std::chrono::steady_clock::now();
        if (!is_known && now < deadline + coordinator_wait_max) continue;
        if (now < deadline) continue;
        for (const auto& each : described->members) {
            if (auto left = leave(cluster, {.group = group, .member = each.id}); !left) return left;
        }
        return {};
    }
}

client_result<bool> admin::has_members(const std::string& group) const {
    const auto settings = admin_settings(options_);
    if (!settings) return std::unexpected(settings.error());
    const auto described = client::admin(*settings).describe_group(group);
    if (!described) return std::unexpected(error_from(described.error()));
    return !described->members.empty();
}

client_result<std::vector<std::uint32_t>> admin::topic_ids(
    const std::vector<std::string>& topics) const {
    std::vector<std::uint32_t> out(topics.size());
    const auto settings = admin_settings(options_);
    if (!settings) return std::unexpected(settings.error());
    const auto ids = client::admin(*settings).topic_ids(topics);
    if (ids) {
        std::ranges::transform(*ids, out.begin(), short_id);
        return out;
    }
    if (topics.size() == 1) return std::unexpected(error_from(ids.error()));
    // Retry each topic in a separate request.
    for (std::size_t index = 0; index < topics.size(); ++index) {
        const auto one = topic_ids({topics[index]});
        if (!one) return one;
        out[index] = one->front();
    }
    return out;
}

client_result<void> admin::delete_offsets(const std::string& group,
                                          const std::vector<group_offset>& partitions) const {
    const auto settings = admin_settings(options_);
    if (!settings) return std::unexpected(settings.error());
    broker::protocol::offset_delete_request request{.group_id = group};
    auto& topics = request.topics;
    for (const auto& each : partitions) {
        if (topics.empty() || topics.back().name != each.topic)
            topics.emplace_back().name = each.topic;
        topics.back().partitions.push_back({broker::partition_index(each.partition)});
    }
    const auto deleted = client::admin(*settings).delete_offsets(request);
    if (!deleted) return std::unexpected(error_from(deleted.error()));
    return {};
}

bool admin::lacks_topic(const std::string& topic) const {
    const auto settings = admin_settings(options_);
    return settings && !client::admin(*settings).lists_topic(topic).value_or(true);
}

std::string admin::cluster_id() const {
    const auto settings = admin_settings(options_);
    return settings ? client::admin(*settings).cluster_id().value_or("") : "";
}

struct admin::kept_client : client::admin {
    using client::admin::admin;
};

client_result<std::vector<group_offset>> admin::committed_offsets(const std::string& group) {
    if (!kept_) {
        const auto settings = admin_settings(options_);
        if (!settings) return std::unexpected(settings.error());
        kept_ = std::make_shared<kept_client>(*settings);
    }
    const auto deadline = std::chrono::steady_clock::now() + coordinator_wait_max;
    for (;; std::this_thread::sleep_for(coordinator_poll)) {
        const auto response = kept_->fetch_offsets(group);
        if (response) return offsets_in(*response);
        const auto& error = response.error();
        const bool is_moving = error.kind == client::failure_kind::from_broker && error.retriable;
        if (is_moving && std::chrono::steady_clock::now() < deadline) continue;
        kept_.reset();
        return std::unexpected(error_from(error));
    }
}

}  // namespace weir::connect::kafka::builtin
