#include "connect/worker/task/task_setup.hpp"

#include <fmt/format.h>

#include "base/log.hpp"
#include "connect/stores/component_store.hpp"

namespace weir::connect::worker {

std::shared_ptr<const pipeline::component> absent_component(pipeline::component_kind kind,
                                                            const std::string& name,
                                                            std::string group) {
    auto out = std::make_shared<pipeline::component>();
    out->kind = kind;
    out->name = name;
    out->group = std::move(group);
    return out;
}

std::string task_name(const task_setup& of) {
    return fmt::format("{}-{}", stores::component_key(of.component->kind, of.component->name),
                       of.task);
}

std::string source_transactional_id(const std::string& source) {
    return fmt::format("connect-cluster-{}-0", source);  // a source has one task
}

std::string transform_transactional_id(const task_setup& of) {
    const auto worker = of.options->is_clustered ? "" : of.options->worker_id;
    return fmt::format("connect-transform-{}-{}{}{}", of.component->state_name(), of.task,
                       worker.empty() ? "" : "-", worker);
}

core::topic_list outputs_of(const task_setup& of) {
    core::topic_list out;
    for (const auto& each : of.component->routes) {
        if (!each.to.empty()) core::add_topic(out, each.to);
    }
    return out;
}

// The state belongs to the group, so all of its writers must fence each other.
std::string view_transactional_id(const std::string& group) {
    return "connect-view-" + group;
}

void wait_while_paused(const task_setup& setup) {
    const auto began = std::chrono::steady_clock::now();
    while (setup.control->is_paused() && !setup.control->is_ending())
        setup.control->wait(idle_poll);
    add(setup.metrics->paused_us, microseconds_since(began));
}

std::string group_of(const task_setup& of) {
    return of.component->group.empty() ? "connect-" + of.component->state_name()
                                       : of.component->group;
}

std::string client_id_of(const task_setup& of, const std::string& purpose) {
    return fmt::format("connector-{}-{}-{}", purpose, of.component->name, of.task);
}

kafka::client_options client_options_of(const worker_options& worker, std::string client_id) {
    kafka::client_options out;
    out.settings = {{"socket.nagle.disable", "true"},
                    {"log.connection.close", "false"},
                    {"reconnect.backoff.ms", "20"},
                    {"reconnect.backoff.max.ms", "1000"},
                    {"client.id", std::move(client_id)}};
    out.settings.insert(out.settings.end(), worker.client_settings.begin(),
                        worker.client_settings.end());
    out.settings.emplace_back("bootstrap.servers", worker.bootstrap);
    out.security = worker.security;
    return out;
}

kafka::client_options client_options_of(const task_setup& of, const std::string& purpose) {
    auto out = client_options_of(*of.options, client_id_of(of, purpose));
    out.on_log = [who = task_name(of), metrics = of.metrics](const kafka::log_event& event) {
        const auto text = event.text;
        switch (event.level) {
            case kafka::log_level::error:
                metrics->had_client_error = true;
                base::log_warn("{}: {}: {}", who, event.facility, text);
                return;
            case kafka::log_level::warn:
                base::log_info("{}: {}: {}", who, event.facility, text);
                return;
            default:
                base::log_debug("{}: {}: {}", who, event.facility, text);
        }
    };
    return out;
}

}  // namespace weir::connect::worker
