#include "broker/server/node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <fstream>
#include <future>
#include <random>

#include "base/log.hpp"
#include "base/text/lists.hpp"
#include "broker/api/client_quotas.hpp"
#include "broker/io/asio/connector.hpp"
#include "broker/io/posix_disk.hpp"
#include "broker/network/http_pages.hpp"
#include "broker/network/key_refresher.hpp"
#include "broker/server/certificates.hpp"
#include "broker/server/engine.hpp"
#include "broker/server/jobs.hpp"
#include "broker/server/known_formats.hpp"
#include "broker/server/metrics.hpp"
#include "broker/server/node_security.hpp"
#include "broker/server/option_changes.hpp"
#include "broker/server/private_listener.hpp"
#include "broker/server/service_options.hpp"
#include "config/http_config.hpp"
#include "config/own_login.hpp"
#include "config/setting_changes.hpp"

namespace weir::broker {
namespace {

constexpr auto cancel_poll = std::chrono::milliseconds(50);
// The quorum has its own request memory, so that clients cannot starve it.
constexpr std::size_t controller_memory = 128UL * 1024 * 1024;

std::uint64_t entropy() {
    std::random_device device;
    return std::uint64_t{device()} << 32 | device();
}

std::string boot_id() {
    std::string id;
    std::ifstream("/proc/sys/kernel/random/boot_id") >> id;
    return id;
}

// Runs `call` on the shard and waits for it, from a thread that is none.
template <class Call>
auto run_here(io::shard& on, Call call) {
    std::promise<std::invoke_result_t<Call>> done;
    auto result = done.get_future();
    on.post([&] {
        if constexpr (std::is_void_v<std::invoke_result_t<Call>>) {
            call();
            done.set_value();
        } else {
            done.set_value(call());
        }
    });
    return result.get();
}

template <class T>
io::task<void> finish_into(io::task<T> work, std::promise<T>& done) {
    if constexpr (std::is_void_v<T>) {
        co_await std::move(work);
        done.set_value();
    } else {
        done.set_value(co_await std::move(work));
    }
}

}  // namespace

// The engine and what connects it to the machine, in the order in which they are made.
struct node::parts {
    config::broker_config config;  // as at startup, except for the users
    // Other threads may still use the settings that a reload has replaced.
    std::vector<std::shared_ptr<const config::security_config>> replaced_security;
    std::atomic<const config::security_config*> security = nullptr;
    node_options options;
    std::unique_ptr<server::directory_lock> lock;
    std::unique_ptr<io::disk> disk;
    server::identity identity;
    std::vector<std::unique_ptr<io::asio_shard>> shards;
    std::vector<io::asio_shard*> shard_list;
    std::vector<std::unique_ptr<io::tcp_connector>> connectors;
    std::unique_ptr<io::task_group> tasks;  // on the first shard
    std::unique_ptr<server::engine> engine;
    std::unique_ptr<network::shared_limits> limits;
    std::unique_ptr<network::shared_limits> controller_limits;
    server::listener_set::entries controller_listeners;
    std::unique_ptr<server::listener_set> listeners;
    std::unique_ptr<server::option_changes> changes;
    std::unique_ptr<network::http_pages> pages;
    server::certificates certificates;
    io::blocking_thread metrics_thread{"metrics"};
    std::optional<server::private_listener> own_listener;
    client_access own_access;
    std::uint16_t port = 0;
    std::uint16_t metrics_port = 0;
    bool is_running = false;

    io::asio_shard& home() { return *shards.front(); }

    // Runs a coroutine on the first shard and waits for it, from a thread that is none.
    template <class T>
    T run(io::task<T> work, const std::function<bool()>& is_cancelled = {}) {
        std::promise<T> done;
        auto result = done.get_future();
        home().post([&] { tasks->spawn(finish_into(std::move(work), done)); });
        while (is_cancelled && result.wait_for(cancel_poll) != std::future_status::ready) {
            if (is_cancelled()) home().post([this] { engine->cancel(); });
        }
        return result.get();
    }

    std::expected<void, std::string> check_security() const;
    std::expected<void, std::string> open_data();
    void make_shards();
    std::expected<void, std::string> open_engine();
    std::expected<void, std::string> secure_links(server::platform& on);
    std::expected<network::server_options, std::string> options_of(
        const config::listener& listener, const config::broker_config& current);
    server::listener_set::made_server make_server(const config::listener& listener,
                                                  const config::broker_config& current);
    std::expected<void, std::string> open_controller_listener(const config::listener& wanted);
    std::expected<void, std::string> listen_as_controller();
    std::expected<void, std::string> listen();
    std::expected<void, std::string> admit_own_clients();
    std::expected<void, std::string> serve_pages(const std::optional<config::listener>& at);
    io::task<std::expected<void, std::string>> start();
    io::task<void> replace_users(const config::broker_config& next);
    std::vector<network::server*> servers() const;
    io::task<std::string> trouble(status_check check);
    io::task<std::vector<std::string>> problems();
    server::metrics_sources sources();
    io::task<network::page> metrics_page();
    io::task<network::page> status(status_check check);
    io::task<bool> offer(std::vector<std::string> names);
    io::task<void> shut_down();
};

std::expected<void, std::string> node::parts::check_security() const {
    config::settings found{.values = config.written.values};
    server::check_security(config, found);
    for (const auto& each : found.warnings)
        base::log_warn("{}", each.text());
    if (found.errors.empty()) return {};
    return std::unexpected(
        base::join(found.errors, "; ", [](const auto& each) { return each.text(); }));
}

std::expected<void, std::string> node::parts::open_data() {
    auto opened = io::open_posix_disk(config.data_dir);
    if (!opened) return std::unexpected(opened.error().message);
    disk = std::move(*opened);
    auto locked = server::directory_lock::take(
        config.data_dir, {.name = options.program, .option = options.directory_option});
    if (!locked) return std::unexpected(locked.error());
    lock = std::make_unique<server::directory_lock>(std::move(*locked));
    if (auto known = server::check_formats(*disk); !known) return known;
    const server::identity wanted{.cluster_id = config.cluster_id, .node = node_id(config.node_id)};
    auto found = server::open_identity(*disk, wanted, !config.has_other_voters());
    if (!found) return std::unexpected(found.error());
    identity = std::move(*found);
    auto served = server::check_metadata(
        *disk, {.id = identity.node,
                .is_alone = config.is_alone(),
                .has_authorizer = config.security && config.security->has_authorizer});
    if (served) lock->sign();
    return served;
}

void node::parts::make_shards() {
    const auto count = config.cluster.is_broker ? server::shards_for(config) : 1;
    for (std::uint32_t index = 0; index < count; ++index) {
        auto& shard =
            shards.emplace_back(std::make_unique<io::asio_shard>(fmt::format("shard-{}", index)));
        shard->start();
        shard_list.push_back(shard.get());
        connectors.push_back(std::make_unique<io::tcp_connector>(*shard));
    }
    tasks = std::make_unique<io::task_group>(home());
}

std::expected<void, std::string> node::parts::open_engine() {
    limits = server::limits_of(config, shard_list);
    server::platform on{
        .shards = {shard_list.begin(), shard_list.end()},
        .disk = *disk,
        .seed = entropy(),
        .boot_id = boot_id(),
        .change_broker = [this](auto update) { return changes->apply(std::move(update)); },
        .on_options =
            [this](const auto& now) {
                limits->connections.set_maxima(server::maxima_of(now));
                certificates.apply(now);
            }};
    for (const auto& each : connectors)
        on.connectors.push_back(each.get());
    if (auto secured = secure_links(on); !secured) return secured;
    auto opened = server::engine::open(std::move(on), config, identity);
    if (!opened) return std::unexpected(opened.error());
    engine = std::move(*opened);
    limits->hold_time = [&first = *engine->shards().front()->services](std::string_view address) {
        return first.quotas->admit_connection(first.image().quotas(), address);
    };
    listeners = std::make_unique<server::listener_set>(
        home(),
        [this](const auto& each, const auto& current) { return make_server(each, current); });
    changes =
        std::make_unique<server::option_changes>(home(), config, *engine, *listeners, certificates);
    certificates.start(home(), config);
    return {};
}

std::expected<void, std::string> node::parts::secure_links(server::platform& on) {
    if (!config.security || config.is_alone()) return {};
    const auto& settings = *config.security;
    for (const auto& [login, link] : {std::pair(&settings.to_brokers, &on.to_brokers),
                                      std::pair(&settings.to_controllers, &on.to_controllers)}) {
        const auto made = server::secure_link(config, *login);
        if (!made) return std::unexpected(made.error());
        *link = *made;
        if (*made) certificates.add(login->listener, (*made)->tls);
    }
    return {};
}

std::expected<network::server_options, std::string> node::parts::options_of(
    const config::listener& listener, const config::broker_config& current) {
    auto made = server::listen_options(config, listener);
    if (own_listener && listener == server::private_listener::address()) {
        made.security = own_listener->make_security();
        made.is_for_brokers = true;  // other clients must not use up the worker's connections
        return made;
    }
    const auto secured = server::secure_listener(current, listener, options, certificates);
    if (!secured) {
        const bool is_stored = &current == &engine->config() && current.security != config.security;
        const auto* advice =
            "; to start without the options that were set at run time, set "
            "weir.dynamic.network.enable=false";
        return std::unexpected(secured.error() + (is_stored ? advice : ""));
    }
    made.security = *secured;
    return made;
}

server::listener_set::made_server node::parts::make_server(const config::listener& listener,
                                                           const config::broker_config& current) {
    auto settings = options_of(listener, current);
    if (!settings) return std::unexpected(settings.error());
    std::vector<network::frame_handler> handlers;
    handlers.reserve(shards.size());
    for (std::size_t index = 0; index < shards.size(); ++index)
        handlers.push_back(engine->handler(index, api::listener_kind::clients));
    return std::make_unique<network::server>(shard_list, std::move(handlers), *limits,
                                             std::move(*settings));
}

std::expected<void, std::string> node::parts::open_controller_listener(
    const config::listener& wanted) {
    auto settings = options_of(wanted, config);
    if (!settings) return std::unexpected(settings.error());
    auto made = std::make_unique<network::server>(
        std::span(shard_list).first(1),
        std::vector{engine->handler(0, api::listener_kind::controller)}, *controller_limits,
        std::move(*settings));
    if (const auto bound = made->listen(); !bound) {
        if (config.has_other_voters() || !config.cluster.is_broker) {
            return std::unexpected(fmt::format("{}; it is the address of the listener {}",
                                               bound.error().message, wanted.name));
        }
        base::log_warn("starting without the listener {}, so no other node can join: {}",
                       wanted.name, bound.error().message);
        return {};
    }
    made->start();
    controller_listeners.push_back(
        {.configured = wanted, .port = wanted.port, .server = std::move(made)});
    return {};
}

std::expected<void, std::string> node::parts::listen_as_controller() {
    const auto wanted = config::controller_listeners(config);
    if (wanted.empty()) return {};
    controller_limits = std::make_unique<network::shared_limits>(
        std::span(shard_list).first(1), controller_memory, server::maxima_of({}));
    for (const auto& each : wanted) {
        if (auto opened = open_controller_listener(each); !opened) return opened;
    }
    return {};
}

std::expected<void, std::string> node::parts::listen() {
    for (const auto& each : engine->config().listeners) {
        auto bound = listeners->bind(std::span(&each, 1), engine->config());
        if (bound) {
            listeners->add(std::move(*bound));
            if (each == config.listeners.front()) port = listeners->open().back().port;
        } else if (std::ranges::find(config.listeners, each) != config.listeners.end()) {
            return std::unexpected(bound.error());
        } else {
            // Only a running broker can remove a listener that was added at run time.
            base::log_warn("starting without the listener {}: {}", each.name, bound.error());
        }
    }
    return {};
}

std::expected<void, std::string> node::parts::admit_own_clients() {
    if (!options.has_own_clients || config.listeners.empty()) return {};
    if (config.security && config.is_alone()) {
        own_listener.emplace();
        const auto address = server::private_listener::address();
        auto bound = listeners->bind(std::span(&address, 1), config);
        if (!bound) return std::unexpected(bound.error());
        if (bound->empty()) return std::unexpected(address.name + " is a reserved listener name");
        bound->front().is_private = true;
        own_access = own_listener->access(bound->front().port);
        listeners->add(std::move(*bound));
        return {};
    }
    if (config.security && !config.security->to_brokers.problem.empty()) {
        return std::unexpected("a pipeline in a cluster needs the nodes' login: " +
                               config.security->to_brokers.problem);
    }
    for (const auto& each : listeners->open()) {
        if (each.configured.name == config::own_listener(config)->name)
            own_access.bootstrap = config::own_address(config, each.port);
    }
    own_access.settings = config::own_client_settings(config);
    return {};
}

std::expected<void, std::string> node::parts::serve_pages(
    const std::optional<config::listener>& at) {
    if (!at) return {};
    using base::http::access;
    std::map<std::string, network::page_maker> made;
    made["/metrics"] = {access::view, [this] { return metrics_page(); }};
    made["/health"] = {access::probe, [this] { return status(status_check::health); }};
    made["/ready"] = {access::probe, [this] { return status(status_check::ready); }};
    made["/ready/cluster"] = {access::probe, [this] { return status(status_check::cluster); }};
    auto written = config.written;
    pages = std::make_unique<network::http_pages>(home(), std::move(made),
                                                  config::read_http_policy(written));
    if (auto opened = pages->open(); !opened) return opened;
    const io::endpoint where{.host = at->host, .port = at->port};
    const auto bound = pages->start(where);
    if (bound) {
        metrics_port = bound->port;
        return {};
    }
    auto problem = fmt::format(
        "{}; set weir.metrics.listener (node.http in TOML) to another address, or to an empty "
        "value",
        bound.error().message);
    if (bound.error().code != io::network_errc::in_use) return std::unexpected(std::move(problem));
    base::log_warn("starting without /metrics and /health: {}", problem);
    return {};
}

io::task<std::expected<void, std::string>> node::parts::start() {
    auto done = listen_as_controller();
    // A node that waits for others reports that in /health. One that does not has no page yet.
    const bool may_wait = config.has_other_voters();
    if (done && may_wait)
        done = serve_pages(config.metrics ? config.metrics : options.startup_pages);
    if (done) done = co_await engine->await_metadata();
    if (done) done = listen();
    if (done) done = admit_own_clients();
    if (done) done = co_await engine->open_logs();
    if (done) done = co_await engine->join(listeners->advertise(engine->config().advertised));
    if (done && !may_wait) done = serve_pages(config.metrics);
    if (done) listeners->start();
    if (pages && !config.metrics) {
        co_await pages->stop();
        pages.reset();
        metrics_port = 0;
    }
    co_return done;
}

io::task<void> node::parts::replace_users(const config::broker_config& next) {
    replaced_security.push_back(std::exchange(config.security, next.security));
    config.written = next.written;
    security = config.security.get();
    auto written = config.written;
    if (pages) pages->gate().replace_users(config::read_http_policy(written).users);
    co_await changes->apply_users(controller_listeners, metrics_thread);
}

std::vector<network::server*> node::parts::servers() const {
    std::vector<network::server*> all;
    for (const auto* group : {&listeners->open(), &controller_listeners}) {
        for (const auto& each : *group)
            all.push_back(each.server.get());
    }
    return all;
}

io::task<std::string> node::parts::trouble(status_check check) {
    auto text = co_await engine->trouble(check);
    // Nodes share these causes. If all turned unready, their other listeners would lose their
    // traffic, and the rolling restart that repairs them could not proceed.
    if (check != status_check::health) co_return text;
    text += certificates.trouble();
    for (const auto* each : servers()) {
        if (const auto* keys = each->token_keys()) text += keys->trouble();
    }
    co_return pages ? text + pages->gate().trouble() : text;
}

io::task<std::vector<std::string>> node::parts::problems() {
    auto found = co_await engine->problems();
    std::ranges::move(certificates.notices(), std::back_inserter(found));
    if (pages) std::ranges::move(pages->gate().notices(), std::back_inserter(found));
    co_return found;
}

server::metrics_sources node::parts::sources() {
    server::metrics_sources out{.node = *engine,
                                .limits = *limits,
                                .builder = metrics_thread,
                                .tls = certificates,
                                .all_servers = servers()};
    for (const auto& each : listeners->open()) {
        out.servers.push_back(each.server.get());
        out.listeners.push_back(each.configured.name);
    }
    return out;
}

io::task<network::page> node::parts::metrics_page() {
    auto gathering = server::gather_metrics(sources());
    auto families = co_await std::move(gathering);
    if (pages) std::ranges::move(pages->gate().metrics(), std::back_inserter(families));
    network::page made;
    auto print = [&] { made.text = base::metrics_page(std::exchange(families, {})); };
    co_await io::run_blocking(home(), metrics_thread, std::move(print));
    co_return made;
}

io::task<network::page> node::parts::status(status_check check) {
    const auto found = co_await trouble(check);
    network::page made{.text = found.empty() ? "ok\n" : found, .unavailable = !found.empty()};
    if (check != status_check::health) co_return made;
    const auto lasting = co_await problems();
    for (const auto& each : lasting)
        made.text += each + "\n";
    co_return made;
}

io::task<bool> node::parts::offer(std::vector<std::string> names) {
    auto profile = engine->lifecycle().profile();
    profile.labels = std::move(names);
    co_return co_await engine->lifecycle().amend(std::move(profile)) == error_code::none;
}

io::task<void> node::parts::shut_down() {
    if (pages) co_await pages->stop();
    co_await changes->stop();
    co_await certificates.stop();
    co_await engine->leave();
    co_await listeners->stop();
    co_await engine->retire();
    for (const auto& each : controller_listeners)
        co_await each.server->stop();
    co_await engine->stop();
}

node::node(std::unique_ptr<parts> inside) : parts_(std::move(inside)) {}

node::~node() {
    stop();
}

std::uint16_t node::port() const {
    return parts_->port;
}
const client_access& node::own_access() const {
    return parts_->own_access;
}
const std::string& node::cluster_id() const {
    return parts_->identity.cluster_id;
}
std::uint16_t node::metrics_port() const {
    return parts_->metrics_port;
}
bool node::is_clustered() const {
    return !parts_->config.is_alone();
}

std::vector<base::metric_family> node::metrics() const {
    auto& in = *parts_;
    if (!in.is_running) return {};
    return in.run(server::gather_metrics(run_here(in.home(), [&in] { return in.sources(); })));
}

std::string node::trouble(status_check check) const {
    return parts_->is_running ? parts_->run(parts_->trouble(check)) : std::string();
}

std::vector<std::string> node::problems() const {
    return parts_->is_running ? parts_->run(parts_->problems()) : std::vector<std::string>();
}

std::expected<void, std::string> node::reload_users(const config::broker_config& next) {
    auto& in = *parts_;
    if (!in.is_running) return std::unexpected("the node has stopped");
    if (auto reason = config::why_restart_is_needed(in.config, next); !reason.empty())
        return std::unexpected(std::move(reason));
    if (const auto errors = server::security_errors(next); !errors.empty())
        return std::unexpected(errors.front().text());
    in.run(in.replace_users(next));
    return {};
}

bool node::offer_jobs(std::vector<std::string> names) {
    auto& in = *parts_;
    return in.is_running && in.config.cluster.is_broker && in.run(in.offer(std::move(names)));
}

std::vector<std::string> node::assigned_jobs() const {
    auto& in = *parts_;
    if (!in.is_running) return {};
    return run_here(in.home(), [&in] {
        auto& engine = *in.engine;
        if (!engine.has_session()) return std::vector<std::string>();
        return server::jobs_of(engine.lifecycle().profile(), engine.member().loader().image());
    });
}

bool node::is_offered_by_others(const std::string& job) const {
    auto& in = *parts_;
    return in.is_running && run_here(in.home(), [&in, &job] {
               const auto offers = [&](const auto& each) {
                   return each.first != node_id(in.config.node_id) &&
                          controller::has_label(each.second, job);
               };
               return std::ranges::any_of(in.engine->member().loader().image().brokers(), offers);
           });
}

std::int32_t node::replica_count(const std::string& topic) const {
    auto& in = *parts_;
    if (!in.is_running) return 0;
    return run_here(in.home(), [&in, &topic] {
        const auto* found = in.engine->member().loader().image().topic(topic);
        if (found == nullptr || found->partitions.empty()) return 0;
        return static_cast<std::int32_t>(found->partitions.front().replicas.size());
    });
}

const config::security_config* node::security_settings() const {
    return parts_->security;
}

std::shared_ptr<const security::acl_set> node::acls() const {
    auto& in = *parts_;
    if (!in.is_running) return nullptr;
    controller::metadata_snapshot image;
    run_here(in.home(), [&in, &image] {
        image = in.engine->member().loader().published();
        return true;
    });
    return {image, &image->acls()};
}

job_survey node::survey_jobs(const std::string& marker) const {
    auto& in = *parts_;
    if (!in.is_running) return {};
    return run_here(in.home(), [&in, &marker] {
        auto& engine = *in.engine;
        auto out = server::survey_jobs(marker, engine.member().loader().image());
        out.self = engine.lifecycle().profile().incarnation.to_text();
        out.has_session = engine.has_session();
        return out;
    });
}

std::expected<std::unique_ptr<node>, std::string> node::start(config::broker_config config,
                                                              node_options options) {
    auto made = std::unique_ptr<node>(new node(std::make_unique<parts>()));
    auto& in = *made->parts_;
    in.config = std::move(config);
    in.security = in.config.security.get();
    in.options = std::move(options);
    if (auto valid = in.check_security(); !valid) return std::unexpected(valid.error());
    if (auto opened = in.open_data(); !opened) return std::unexpected(opened.error());
    in.make_shards();
    const auto opened = run_here(in.home(), [&in] { return in.open_engine(); });
    if (!opened) return std::unexpected(opened.error());
    in.is_running = true;
    const auto started = in.run(in.start(), in.options.is_cancelled);
    if (!started) return std::unexpected(started.error());
    if (in.options.on_ready) in.options.on_ready(made->port());
    return made;
}

void node::stop() {
    auto& in = *parts_;
    if (std::exchange(in.is_running, false)) in.run(in.shut_down());
    for (auto& shard : in.shards)
        shard->stop();
}

}  // namespace weir::broker
