#include "connect/herder/topic_access.hpp"

#include "base/log.hpp"
#include "connect/kafka/builtin/admin.hpp"

namespace weir::connect::herder {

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
    out.starts_idle = true;
    out.on_update = std::move(on_update);
    return out;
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
