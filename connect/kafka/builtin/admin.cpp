#include "connect/kafka/builtin/admin.hpp"

#include <algorithm>
#include <map>
#include <numeric>
#include <set>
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

using broker::error_code;
using presence = topic_facts::presence;
using facts_by_name = std::map<std::string, topic_facts>;
using leader_address = std::pair<std::string, std::uint16_t>;

// Short, because a worker that stops waits for the request.
constexpr milliseconds survey_timeout{1000};

// A denied right may be granted later.
constexpr int surveys_between_denials = 300;

std::optional<leader_address> address_of(const broker::protocol::metadata_response& cluster,
                                         broker::node_id node) {
    for (const auto& each : cluster.brokers) {
        if (each.node_id == node)
            return leader_address(each.host, static_cast<std::uint16_t>(each.port));
    }
    return std::nullopt;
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

struct topic_survey::state {
    client_result<void> find_topics(facts_by_name& facts);
    client_result<void> find_rules(facts_by_name& facts);
    void find_first_offsets(facts_by_name& facts);

    client_options options;
    client::client_settings settings = {};
    std::unique_ptr<client::admin> any_broker = {};
    std::map<leader_address, std::unique_ptr<client::admin>> leaders = {};
    std::map<leader_address, std::map<std::string, std::vector<broker::partition_index>>>
        led_topics = {};
    std::set<std::string> hidden_topics = {};
    std::set<std::string> hidden_rules = {};
    std::string cluster_id = {};
    int surveys = 0;
};

client_result<void> topic_survey::state::find_topics(facts_by_name& facts) {
    std::vector<std::string> names;
    for (const auto& [name, each] : facts)
        names.push_back(name);
    const auto cluster = any_broker->describe_topics(names);
    if (!cluster) return std::unexpected(error_from(cluster.error()));
    cluster_id = cluster->cluster_id.value_or("");
    led_topics.clear();
    for (const auto& topic : cluster->topics) {
        const auto found = facts.find(topic.name.value_or(""));
        if (found == facts.end()) continue;
        auto& [name, into] = *found;
        if (topic.error_code == error_code::topic_authorization_failed) hidden_topics.insert(name);
        if (topic.error_code == error_code::unknown_topic_or_partition)
            into.state = presence::missing;
        if (topic.error_code != error_code::none) continue;
        into = {.state = presence::present,
                .id = short_id(topic.topic_id),
                .partitions = static_cast<std::int32_t>(topic.partitions.size())};
        for (const auto& each : topic.partitions) {
            if (const auto leader = address_of(*cluster, each.leader_id))
                led_topics[*leader][name].push_back(each.partition_index);
        }
    }
    return {};
}

client_result<void> topic_survey::state::find_rules(facts_by_name& facts) {
    std::vector<std::string> names;
    for (const auto& [name, each] : facts) {
        if (each.state == presence::present && !hidden_rules.contains(name)) names.push_back(name);
    }
    if (names.empty()) return {};
    const auto described =
        any_broker->describe_configs(names, {"cleanup.policy", "max.message.bytes"});
    if (!described) return std::unexpected(error_from(described.error()));
    for (const auto& topic : described->results) {
        if (topic.error_code == error_code::topic_authorization_failed)
            hidden_rules.insert(topic.resource_name);
        const auto found = facts.find(topic.resource_name);
        if (found == facts.end() || topic.error_code != error_code::none) continue;
        auto& rules = found->second.rules.emplace();
        for (const auto& each : topic.configs)
            take_rule(rules, each.name, each.value.value_or(""));
    }
    return {};
}

void topic_survey::state::find_first_offsets(facts_by_name& facts) {
    std::erase_if(leaders, [this](const auto& each) { return !led_topics.contains(each.first); });
    std::map<std::string, std::vector<std::int64_t>> answers;
    for (const auto& [address, partitions] : led_topics) {
        auto& leader = leaders[address];
        if (!leader) {
            auto direct = settings;
            direct.bootstrap = {{.host = address.first, .port = address.second}};
            leader = std::make_unique<client::admin>(std::move(direct));
        }
        const auto listed = leader->first_offsets(partitions);
        if (!listed) continue;
        for (const auto& topic : listed->topics) {
            for (const auto& each : topic.partitions) {
                if (each.error_code == error_code::none)
                    answers[topic.name].push_back(each.offset.value());
            }
        }
    }
    for (auto& [name, each] : facts) {
        const auto& offsets = answers[name];
        if (each.partitions > 0 && std::ssize(offsets) == each.partitions)
            each.first_offset = std::reduce(offsets.begin(), offsets.end());
    }
}

topic_survey::topic_survey(client_options options)
    : state_(new state{.options = std::move(options)}) {}

topic_survey::~topic_survey() = default;

client_result<surveyed_topics> topic_survey::describe(const std::vector<std::string>& names) {
    auto& self = *state_;
    if (!self.any_broker) {
        auto settings = admin_settings(self.options);
        if (!settings) return std::unexpected(settings.error());
        self.settings = std::move(*settings);
        self.settings.request_timeout = us_of(survey_timeout);
        self.any_broker = std::make_unique<client::admin>(self.settings);
    }
    if (++self.surveys % surveys_between_denials == 0) {
        self.hidden_topics.clear();
        self.hidden_rules.clear();
    }
    facts_by_name facts;
    for (const auto& name : names) {
        if (!self.hidden_topics.contains(name)) facts[name];
    }
    if (!facts.empty()) {
        auto found = self.find_topics(facts);
        if (found) found = self.find_rules(facts);
        if (!found) return std::unexpected(found.error());
        self.find_first_offsets(facts);
    }
    surveyed_topics out{.cluster_id = self.cluster_id, .topics = {}};
    for (const auto& name : names)
        out.topics.push_back(facts[name]);
    return out;
}

}  // namespace weir::connect::kafka::builtin
