// The data and actions behind a running pipeline's REST API. Called on the HTTP server's thread.
#include <fmt/format.h>

#include <algorithm>

#include "base/time/clock.hpp"
#include "cli/pipeline/running.hpp"
#include "connect/pipeline/shared_options.hpp"

namespace weir::cli {
namespace {

using connect::http::action_error;
using connect::http::action_result;
using connect::http::connector_action;
using connect::http::connector_view;
using connect::http::task_view;
using connect::pipeline::component;
using connect::pipeline::component_kind;
using connect::worker::component_id;
using connect::worker::component_status;

constexpr std::string_view version = "0.1.0";
// How long a source may take to store a request for a snapshot, and to report its progress.
constexpr std::int64_t snapshot_start_ms_max = 20'000;
constexpr std::int64_t snapshot_progress_ms_max = 3'000;

// As Connect shows a configuration: one pair a key.
connect::http::text_pairs config_of(const component& of) {
    connect::http::text_pairs out = {{"name", of.name}, {"type", of.type}};
    if (of.kind == component_kind::source && !of.topic.empty()) out.emplace_back("topic", of.topic);
    if (of.kind == component_kind::transform) out.emplace_back("sql", of.stream.sql);
    if (!of.stream.to.empty()) out.emplace_back("to", of.stream.to);
    for (auto& each : connect::pipeline::state_options(of)) {
        if (of.is_stateful && !each.second.empty()) out.push_back(std::move(each));
    }
    if (of.kind != component_kind::source) {
        out.emplace_back("topics", fmt::format("{}", fmt::join(of.from, ",")));
        out.emplace_back("tasks.max", std::to_string(of.tasks));
    }
    if (!of.errors.dead_letter_topic.empty()) {
        out.emplace_back("errors.deadletterqueue.topic.name", of.errors.dead_letter_topic);
    }
    for (auto& each : of.settings.shown())
        out.push_back(std::move(each));
    return out;
}

action_result result_of(const connect::worker::worker::outcome& done) {
    if (done) return std::nullopt;
    return action_error{.message = done.error()};
}

}  // namespace

connect::http::runtime running_pipeline::pages() {
    connect::http::runtime out;
    out.worker = [this] {
        return connect::http::worker_view{
            .version = std::string(version),
            .commit = {},
            .kafka_cluster_id = node_ != nullptr ? node_->cluster_id() : std::string()};
    };
    out.health = [this] {
        auto trouble = node_ != nullptr ? node_->trouble() : std::string();
        const auto state = trouble.empty() ? connect::http::health_state::healthy
                                           : connect::http::health_state::unhealthy;
        return connect::http::health_view{
            .state = state, .message = std::move(trouble), .problems = problems()};
    };
    out.readiness = [this](bool of_cluster) {
        const auto check = of_cluster ? broker::status_check::cluster : broker::status_check::ready;
        return node_ != nullptr ? node_->trouble(check) : std::string();
    };
    out.connectors = [this] { return views(); };
    out.plugins = [this] {
        const std::lock_guard lock(mutex_);
        return current_.plugins;
    };
    out.metrics.push_back([this] { return worker_->metrics(); });
    if (node_ != nullptr) out.metrics.push_back([this] { return node_->metrics(); });
    out.act = [this](const std::string& name, connector_action what,
                     connect::http::restart_options how) { return act(name, what, how); };
    out.snapshot = [this](const std::string& name, const std::string& body) {
        return snapshot(name, body);
    };
    out.restart_task = [this](const std::string& name, int task) -> action_result {
        const auto id = find(name);
        if (!id) return action_error{.status = 404, .message = "connector not found"};
        return result_of(worker_->restart_task(*id, task));
    };
    return out;
}

std::vector<std::string> running_pipeline::problems() const {
    const auto statuses = worker_->status();
    const std::lock_guard lock(mutex_);
    std::vector<std::string> out;
    for (const auto& status : statuses) {
        for (const auto& task : status.tasks) {
            if (task.problem.empty()) continue;
            out.push_back(
                fmt::format("{}: {}", task.name,
                            weir::config::without_secrets(task.problem, current_.secrets)));
        }
    }
    return out;
}

std::vector<connector_view> running_pipeline::views() const {
    const auto statuses = worker_->status();
    const std::lock_guard lock(mutex_);
    std::vector<connector_view> out;
    for (const auto& each : current_.what.components) {
        const auto found = std::ranges::find_if(statuses, [&](const auto& status) {
            return status.id.kind == each.kind && status.id.name == each.name;
        });
        out.push_back(view_of(each, found == statuses.end() ? nullptr : &*found));
    }
    return out;
}

connector_view running_pipeline::view_of(const component& of,
                                         const component_status* status) const {
    connector_view out;
    out.name = of.name;
    out.type = table_of(of.kind);
    out.worker_id = current_.what.http;
    out.config = config_of(of);
    for (auto& each : out.config)
        each.second = weir::config::without_secrets(std::move(each.second), current_.secrets);
    if (status == nullptr) return out;
    out.state = connect::worker::core::state_name(status->state);
    for (const auto& each : status->tasks) {
        task_view task;
        task.id = each.task;
        task.state = connect::worker::core::state_name(each.state);
        task.worker_id = out.worker_id;
        // A connector's reason may have anything in it.
        task.trace = weir::config::without_secrets(each.problem, current_.secrets);
        task.config = out.config;
        out.tasks.push_back(std::move(task));
    }
    return out;
}

std::optional<component_id> running_pipeline::find(const std::string& name) const {
    const std::lock_guard lock(mutex_);
    for (const auto& each : current_.what.components) {
        if (each.name == name) return component_id{.kind = each.kind, .name = name};
    }
    return std::nullopt;
}

action_result running_pipeline::act(const std::string& name, connector_action what,
                                    connect::http::restart_options how) {
    const auto id = find(name);
    if (!id) return action_error{.status = 404, .message = "connector not found"};
    switch (what) {
        case connector_action::pause:
            return result_of(worker_->pause(*id));
        case connector_action::resume:
            return result_of(worker_->resume(*id));
        case connector_action::stop:
            return result_of(worker_->stop(*id));
        case connector_action::restart:
            return result_of(worker_->restart(*id, how.only_failed));
    }
    return std::nullopt;
}

connect::http::response running_pipeline::refusal(int status, std::string reason) const {
    const std::lock_guard lock(mutex_);
    return connect::http::error_response(
        status, weir::config::without_secrets(std::move(reason), current_.secrets));
}

connect::http::response running_pipeline::snapshot(const std::string& name,
                                                   const std::string& body) {
    using connect::http::response;
    const auto id = find(name);
    if (!id) return refusal(404, "Unknown connector " + name);
    if (id->kind != component_kind::source)
        return refusal(400, fmt::format("{} is a {}, not a source", name, table_of(id->kind)));
    const auto call = std::make_shared<connect::worker::snapshot_call>(body);
    if (const auto passed = worker_->snapshot(*id, call); !passed)
        return refusal(409, passed.error());
    const bool starts = !body.empty();
    const auto deadline_ms =
        base::steady_ms() + (starts ? snapshot_start_ms_max : snapshot_progress_ms_max);
    return {.later = [this, call, starts, deadline_ms]() -> std::optional<response> {
        auto [status, text] = call->answer();
        if (status == WEIR_OK) return response{.status = starts ? 202 : 200, .body = text};
        if (status != WEIR_RETRY) return refusal(status == WEIR_BAD_RECORD ? 400 : 409, text);
        if (base::steady_ms() < deadline_ms) return std::nullopt;
        return refusal(503, text);
    }};
}

}  // namespace weir::cli
