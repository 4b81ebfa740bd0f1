#include "cli/pipeline/service.hpp"

#include <fmt/format.h>
#include <sys/stat.h>

#include "base/http/gate.hpp"
#include "base/log.hpp"
#include "base/time/clock.hpp"
#include "base/version.hpp"
#include "cli/console/job_table.hpp"
#include "cli/console/page_files.hpp"
#include "cli/console/routes.hpp"
#include "cli/pipeline/worker_setup.hpp"
#include "config/http_config.hpp"
#include "connect/herder/topic_access.hpp"
#include "connect/limits/timed_call.hpp"
#include "connect/pipeline/difference.hpp"
#include "connect/rest/routes.hpp"

namespace weir::cli {
namespace {

namespace rest = connect::rest;

rest::backend backend_of(connect::herder::herder& herder, connect::herder::member& member,
                         broker::node* node) {
    rest::backend out{.connectors = herder, .version = base::version};
    if (node == nullptr) {
        // A restart would not help a worker that cannot reach its group, so it stays healthy.
        out.trouble = [&member](rest::probe probe) {
            if (probe == rest::probe::health || member.core.is_alone()) return std::string();
            const auto problem = member.core.lock()->status().cluster.problem;
            return problem.empty() ? problem : problem + "\n";
        };
        return out;
    }
    out.broker_metrics = [node] { return node->metrics(); };
    out.broker_problems = [node] { return node->problems(); };
    out.trouble = [node, &member](rest::probe probe) {
        using enum broker::status_check;
        if (probe == rest::probe::health) return node->trouble(health);
        if (probe == rest::probe::ready) return node->trouble(ready);
        const auto problem = member.single_replica_problem();
        return node->trouble(cluster) + (problem.empty() ? problem : problem + "\n");
    };
    return out;
}

// Adds the certificates of the HTTP port to the status pages.
void report_certificates(const base::http::gate& gate, rest::backend& into) {
    into.trouble = [&gate, others = into.trouble](rest::probe probe) {
        return others(probe) + (probe == rest::probe::health ? gate.trouble() : "");
    };
    into.broker_problems = [&gate, others = into.broker_problems] {
        auto found = others ? others() : std::vector<std::string>();
        std::ranges::move(gate.notices(), std::back_inserter(found));
        return found;
    };
    into.broker_metrics = [&gate, others = into.broker_metrics] {
        auto found = others ? others() : std::vector<base::metric_family>();
        std::ranges::move(gate.metrics(), std::back_inserter(found));
        return found;
    };
}

// A browser cannot open a wildcard address.
std::string browser_address(const connect::http::server& server) {
    const auto& address = server.address();
    const bool is_wildcard = address.starts_with("0.0.0.0:") || address.starts_with("[::]:");
    return is_wildcard ? fmt::format("localhost:{}", server.port()) : address;
}

// A time in the future would make later edits on other machines look older.
std::int64_t modified_ms_of(const connect::stores::pipeline_files& read) {
    auto paths = read.files;
    if (!read.directory.empty()) paths.push_back(read.directory);
    std::int64_t latest_ms = 0;
    for (const auto& each : paths) {
        struct stat status{};
        if (::stat(each.c_str(), &status) != 0) continue;
        latest_ms =
            std::max(latest_ms, status.st_mtim.tv_sec * 1000 + status.st_mtim.tv_nsec / 1'000'000);
    }
    return std::min(latest_ms, base::wall_ms());
}

void warn_of_previous_results(const connect::herder::component_table& before,
                              const connect::pipeline::pipeline& pipeline) {
    for (const auto& now : pipeline.components) {
        const auto local = before.find(now.name);
        if (!local) continue;
        if (const auto kept = connect::changes::previous_results(*local->component, now))
            base::log_warn("{}: {}; {}", local->key(), kept->text, kept->remedy);
    }
}

}  // namespace

pipeline_service::pipeline_service(broker::node* node, pipeline_loader& loader)
    : node_(node), loader_(loader) {}

pipeline_service::~pipeline_service() {
    stop();
}

connect::herder::file_content pipeline_service::adopt(connect::pipeline::reading read) {
    connect::herder::file_content out{.path = loader_.path(),
                                      .files = loader_.files(),
                                      .components = read.result.components,
                                      .secrets = read.secrets,
                                      .loader = loader_.rest_loader(read),
                                      .modified_ms = modified_ms_of(loader_.files())};
    current_ = std::move(read.result);
    return out;
}

std::expected<void, std::string> pipeline_service::start(connect::pipeline::reading read) {
    auto options = driver_options_of(read.result, loader_.path(), node_);
    std::error_code error;
    std::filesystem::create_directories(options.worker.data_dir, error);
    if (error) {
        return std::unexpected(fmt::format("cannot create directory {}: {}",
                                           options.worker.data_dir.string(), error.message()));
    }
    if (node_ != nullptr && node_->is_clustered()) link_ = std::make_unique<node_link>(*node_);
    options.brokers = link_.get();
    registry_ = std::make_unique<connect::registry::service>(
        read.result.registry, connect::herder::log_options_of(options.worker, "weir-registry"),
        weir::config::read_http_policy(read.result.http_settings));
    options.worker.registries = registry_->registries();
    auto made = connect::herder::member::create(std::move(options), adopt(std::move(read)));
    if (!made) return std::unexpected(made.error());
    member_ = std::move(*made);
    requests_ = std::make_unique<connect::herder::requests>(*member_);
    planner_ = std::make_unique<file_planner>(loader_.path(), *member_, *requests_);
    planner_->set_current(current_);
    if (auto started = start_server(); !started) return started;
    if (auto started = registry_->listen([this] { return requests_->cluster_id(); }); !started)
        return started;
    member_->start();
    return {};
}

std::expected<void, std::string> pipeline_service::start_server() {
    if (current_.http.empty()) return {};
    connect::http::server_options options{
        .listen = current_.http,
        .security = weir::config::read_http_policy(current_.http_settings)};
    options.gate = gate_ = std::make_shared<base::http::gate>(options.security);
    auto backend = backend_of(*requests_, *member_, node_);
    report_certificates(*gate_, backend);
    backend.plan_files = [this](const auto& request) { return planner_->answer(request); };
    backend.registry_metrics = [this] { return registry_->metrics(); };
    backend.registry_problems = [this] {
        auto problems = registry_->problems();
        for (auto& each : problems)
            each = member_->secrets.remove_from(std::move(each));
        return problems;
    };
    const auto& worker = member_->options.worker;
    console_.reset(new console::context{.member = *member_,
                                        .node = node_,
                                        .settings = current_,
                                        .cluster = {worker.bootstrap, worker.client_settings},
                                        .gate = gate_});
    console_->settings.components.clear();
    console_->settings.tests.clear();
    console::add_routes(*console_, backend);
    auto routes = rest::routes(std::move(backend));
    console::add_page_routes(routes);
    for (auto& each : registry_->routes())
        routes.push_back(std::move(each));
    auto made = connect::http::server::start(options, connect::http::router(routes));
    if (!made) {
        return std::unexpected(fmt::format(
            "{} (set node.http to another address, or to \"\" to disable HTTP)", made.error()));
    }
    server_ = std::move(*made);
    const auto* scheme = options.security.tls.has_identity() ? "https" : "http";
    base::log_info("status pages: {}://{}/metrics, /health and /connectors", scheme,
                   server_->address());
    base::log_info("console: {}://{}/console/", scheme, browser_address(*server_));
    return {};
}

std::expected<void, std::string> pipeline_service::replace_users(
    const connect::pipeline::pipeline& next) {
    if (auto written = next.broker; written && node_ != nullptr) {
        auto applied = node_->reload_users(weir::config::make_broker_config(*written));
        if (!applied) return applied;
    }
    auto written = next.http_settings;
    const auto users = weir::config::read_http_policy(written).users;
    if (gate_) gate_->replace_users(users);
    registry_->replace_users(users);
    return {};
}

void pipeline_service::reload() {
    auto read = loader_.load(false);
    member_->secrets.add_of_file(read.secrets);
    const auto changes = review_file(current_, member_->components, read);
    for (const auto& each : read.warnings)
        base::log_warn("reload: {}", each.text());
    for (const auto& each : read.errors)
        base::log_error("reload: {}", each.text());
    if (!read.errors.empty()) {
        base::log_error("reload: refused, nothing has changed: {} has errors", loader_.path());
        return;
    }
    if (!changes.needs_restart.empty()) {
        base::log_error("reload: refused, nothing has changed: {} needs a restart",
                        fmt::join(changes.needs_restart, ", "));
        return;
    }
    if (!changes.users.empty()) {
        if (const auto applied = replace_users(read.result); !applied) {
            base::log_error("reload: refused, nothing has changed: {}", applied.error());
            return;
        }
        base::log_info("reload: changed {}", fmt::join(changes.users, ", "));
    }
    for (const auto& each : changes.components)
        base::log_info("reload: {}", each.text());
    warn_of_previous_results(member_->components, read.result);
    auto file = adopt(std::move(read));
    planner_->set_current(current_);
    member_->reload(std::move(file));
    base::log_info("reload: done");
}

// The member stops before the server, which ends the requests that wait for the cluster.
void pipeline_service::stop() {
    // A replay needs the broker to end its transaction.
    if (console_) console_->jobs->close();
    if (member_) member_->stop();
    if (registry_) registry_->stop();
    if (server_) server_->stop(std::chrono::milliseconds(1000));
}

bool pipeline_service::has_abandoned() const {
    if (member_->components.has_running_loads() || connect::limits::has_running_calls())
        return true;
    return member_->runner->has_abandoned() || (server_ && server_->has_running_handlers());
}

}  // namespace weir::cli
