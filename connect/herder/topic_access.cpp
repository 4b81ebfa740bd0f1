#include "connect/herder/topic_access.hpp"

#include "base/log.hpp"
#include "connect/herder/member.hpp"
#include "connect/kafka/builtin/admin.hpp"
#include "connect/worker/state/durable_store.hpp"
#include "connect/worker/task/task_setup.hpp"

namespace weir::connect::herder {
namespace {

// Only these, because the worker may have no rights on the others.
std::optional<std::vector<stores::own_topic>> used_topics(member& owner) {
    using stores::topic_content;
    if (!owner.configs.allows_start()) return std::nullopt;
    std::map<std::string, topic_content, std::less<>> used;
    if (owner.configs.is_needed()) used.emplace(owner.configs.topic(), topic_content::configs);
    if (const auto& topic = owner.options.worker.registry_topic; !topic.empty())
        used.emplace(topic, topic_content::schemas);
    for (const auto& each : owner.runner->status()) {
        if (each.id.kind == pipeline::component_kind::sink || each.is_removing) continue;
        const bool is_source = each.id.kind == pipeline::component_kind::source;
        const auto local = is_source ? nullptr : owner.components.find(each.id.name);
        if (is_source) {
            used.emplace(stores::positions_topic, topic_content::positions);
        } else if (local && local->component->is_stateful) {
            worker::task_setup setup;
            setup.component = local->component;
            used.emplace(state::state_topic_name(worker::group_of(setup)), topic_content::state);
        }
        used.emplace(worker::core::cuts_topic, topic_content::cuts);
    }
    std::vector<stores::own_topic> out;
    out.reserve(used.size());
    for (const auto& [name, content] : used)
        out.push_back({.name = name, .content = content});
    return out;
}

}  // namespace

stores::log_options log_options_of(const worker::worker_options& worker,
                                   const std::string& client_id) {
    stores::log_options out;
    out.client.settings = worker.client_settings;
    out.client.settings.emplace(out.client.settings.begin(), "client.id", client_id);
    out.client.settings.emplace_back("bootstrap.servers", worker.bootstrap);
    out.client.security = worker.security;
    out.producer = worker.producer;
    out.consumer = worker.consumer;
    out.replication_min = worker.replication_min;
    return out;
}

stores::log_options log_options_of(topic_role role, const std::string& scope,
                                   const worker::worker_options& worker,
                                   std::function<void(stores::log_update)> on_update) {
    std::string name = role == topic_role::configs ? "weir-configs" : "weir-status";
    if (!scope.empty()) name += "." + scope;
    auto out = log_options_of(worker, name);
    // No pattern of any release matches a topic with this prefix.
    out.topic = "__" + name;
    // The ACL that covers the ids of the components also covers this one.
    if (role == topic_role::configs) out.transactional_id = "connect-" + name;
    out.ignores_other_partitions = true;
    out.starts_idle = true;
    out.on_update = std::move(on_update);
    return out;
}

stores::own_topic_watch::options watch_options_of(member& owner) {
    const auto& worker = owner.options.worker;
    return {.client = log_options_of(worker, "weir-own-topics").client,
            .tools_bootstrap = worker.tools_bootstrap,
            .directory = worker.data_dir,
            .list = [&owner] { return used_topics(owner); }};
}

std::vector<stores::log_record> log_records_of(core::records records) {
    std::vector<stores::log_record> out;
    for (auto& each : records)
        out.push_back({.key = std::move(each.key), .value = std::move(each.value)});
    return out;
}

bool is_config_topic_hidden(const std::string& scope, const worker::worker_options& worker) {
    const auto& settings = worker.client_settings;
    if (scope.empty() || kafka::value_of(settings, "security.protocol").empty()) return false;
    if (!kafka::builtin::supports_admin(settings)) return false;
    const auto log = log_options_of(topic_role::configs, scope, worker, {});
    return kafka::builtin::admin(log.client).lacks_topic(log.topic);
}

std::string ask_cluster_id(const worker::worker_options& worker) {
    if (!kafka::builtin::supports_admin(worker.client_settings)) return {};
    const auto log = log_options_of(topic_role::configs, {}, worker, {});
    return kafka::builtin::admin(log.client).cluster_id();
}

void note_outcome(const kafka::client_result<void>& outcome, std::string& failure) {
    const auto text = outcome ? std::string() : outcome.error().text;
    if (text == failure) return;
    if (outcome) {
        base::log_info("resolved: {}", failure);
    } else {
        base::log_warn("{}", text);
    }
    failure = text;
}

}  // namespace weir::connect::herder
