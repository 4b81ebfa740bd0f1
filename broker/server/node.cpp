#include "broker/server/node.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <future>
#include <random>

#include "base/log.hpp"
#include "base/memory.hpp"
#include "broker/api/dispatch.hpp"
#include "broker/api/transaction_access.hpp"
#include "broker/api/transaction_recovery.hpp"
#include "broker/controller/core/metadata_replay.hpp"
#include "broker/io/asio/shard.hpp"
#include "broker/io/posix_disk.hpp"
#include "broker/log/commit_journal.hpp"
#include "broker/log/sync_all.hpp"
#include "broker/network/http_pages.hpp"
#include "broker/network/server.hpp"
#include "broker/replication/log_cleaner.hpp"
#include "broker/replication/log_reopener.hpp"
#include "broker/server/checkpointer.hpp"
#include "broker/server/data_directory.hpp"
#include "broker/server/health.hpp"
#include "broker/server/known_formats.hpp"
#include "broker/server/leftovers.hpp"
#include "broker/server/listener_set.hpp"
#include "broker/server/metrics.hpp"
#include "broker/server/option_changes.hpp"
#include "broker/server/service_options.hpp"
#include "broker/server/topic_policies.hpp"

namespace weir::broker {
namespace {

std::uint64_t entropy() {
    std::random_device device;
    return std::uint64_t{device()} << 32 | device();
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

io::task<void> finish_into(io::task<void> work, std::promise<void>& done) {
    co_await std::move(work);
    done.set_value();
}

// The same for a coroutine; `group` owns it meanwhile.
void run_task(io::shard& on, io::task_group& group, io::task<void> work) {
    std::promise<void> done;
    auto result = done.get_future();
    on.post([&] { group.spawn(finish_into(std::move(work), done)); });
    result.get();
}

}  // namespace

// All that the node is made of, in the order in which it is made.
struct node::parts {
    // What lives on one shard.
    struct on_shard {
        std::unique_ptr<io::asio_shard> shard;
        config::broker_config config;  // with the changes made at run time
        std::unique_ptr<replication::replica_manager> replicas;
        std::unique_ptr<replication::log_cleaner> cleaner;  // null: log.cleaner.enable=false
        std::unique_ptr<replication::log_reopener> reopener;
        std::unique_ptr<coordinator::group_service> groups;
        std::unique_ptr<coordinator::transaction_service> transactions;
        std::unique_ptr<api::services> services;
        std::unique_ptr<io::timer> housekeeping;
    };

    config::broker_config config;  // as at startup
    node_options options;
    std::unique_ptr<server::directory_lock> lock;
    std::unique_ptr<io::disk> disk;
    std::unique_ptr<io::filesystem> filesystem;  // null: files are synced one by one
    server::identity identity;
    std::vector<std::unique_ptr<io::blocking_thread>> cleaner_threads;
    std::vector<on_shard> shards;
    std::vector<io::asio_shard*> shard_list;
    std::vector<api::shard_ref> shard_refs;
    std::unique_ptr<raft::metadata_log> metadata_log;
    std::unique_ptr<controller::controller> controller;
    std::unique_ptr<network::shared_limits> limits;
    std::unique_ptr<server::listener_set> listeners;
    std::unique_ptr<server::option_changes> changes;
    std::unique_ptr<network::http_pages> pages;
    io::blocking_thread metrics_thread{"metrics"};
    std::uint16_t port = 0;
    base::uuid incarnation = base::uuid::from_random(entropy(), entropy());
    std::uint16_t metrics_port = 0;
    std::unique_ptr<io::task_group> tasks;  // on the first shard
    std::unique_ptr<server::checkpointer> checkpoints;
    bool stopped = false;
    bool journals_are_read = true;  // of the run before
    bool has_restored = false;      // what was in them

    io::asio_shard& home() { return *shards.front().shard; }
    // The configuration in effect; for the first shard.
    const config::broker_config& current() const { return shards.front().config; }

    std::expected<void, std::string> open_data();
    std::expected<controller::controller_core, std::string> open_metadata(
        replication::recovered_checkpoints& checkpoints);
    void make_shards();
    void make_services(const std::shared_ptr<const replication::recovered_checkpoints>& from);
    std::unique_ptr<network::server> make_server(const config::listener& listener);
    std::expected<void, std::string> listen();
    std::expected<void, std::string> serve_pages();
    server::metrics_sources sources();
    io::task<network::page> metrics_page();
    io::task<void> gather_into(std::vector<base::metric_family>& into);
    io::task<network::page> health();
    io::task<void> find_trouble(std::string& into);
    void restore_from_journals(bool clean);
    std::expected<void, std::string> begin_journals();
    void load_dynamic_options();
    io::task<void> reconfigure(config::broker_config next);
    io::blocking_thread& cleaner_thread(std::size_t shard, const config::broker_config& with);
    void make_cleaners();
    io::task<bool> save_checkpoints_from(io::shard& caller);
    io::task<void> publish(controller::metadata_snapshot image, controller::metadata_delta delta);
    io::task<void> publish_all();
    io::task<void> register_self(bool fresh);
    void schedule_housekeeping(on_shard& part);
    io::task<std::vector<server::checkpoint_row>> gather_rows();
    io::task<void> shut_down();
};

std::expected<void, std::string> node::parts::open_data() {
    auto opened = io::open_posix_disk(config.data_dir);
    if (!opened) return std::unexpected(opened.error().message);
    disk = std::move(*opened);
    auto whole = disk->open_filesystem();
    if (!whole) return std::unexpected(whole.error().message);
    filesystem = std::move(*whole);
    auto locked = server::directory_lock::take(
        config.data_dir, {.name = options.program, .option = options.directory_option});
    if (!locked) return std::unexpected(locked.error());
    lock = std::make_unique<server::directory_lock>(std::move(*locked));
    if (auto known = server::check_formats(*disk); !known) return known;
    const server::identity wanted{.cluster_id = config.cluster_id, .node = node_id(config.node_id)};
    auto found = server::open_identity(*disk, wanted);
    if (!found) return std::unexpected(found.error());
    identity = std::move(*found);
    auto served = server::check_metadata(*disk, identity.node);
    if (served) lock->sign();
    return served;
}

void node::parts::make_shards() {
    const auto count = server::shards_for(config);
    for (std::uint32_t index = 0; index < count; ++index) {
        auto shard = std::make_unique<io::asio_shard>(fmt::format("shard-{}", index));
        shard->start();
        shard_list.push_back(shard.get());
        shards.push_back({.shard = std::move(shard)});
    }
    tasks = std::make_unique<io::task_group>(home());
    checkpoints =
        std::make_unique<server::checkpointer>(home(), *disk, [this] { return gather_rows(); });
}

std::expected<controller::controller_core, std::string> node::parts::open_metadata(
    replication::recovered_checkpoints& from) {
    controller::controller_options rules{
        .self = identity.node,
        .num_partitions = config.num_partitions,
        .default_replication_factor = config.default_replication_factor,
        .delete_topics = config.delete_topic_enable,
        .check_topic_config = config::check_topic_config};
    controller::controller_core core(std::move(rules), entropy());
    const auto synced = from.recovery_points.find(fmt::format("{}-0", raft::metadata_topic));
    auto opened =
        raft::metadata_log::open(*disk, home(), identity.node,
                                 synced == from.recovery_points.end() ? offset(0) : synced->second);
    if (!opened) return std::unexpected(opened.error());
    metadata_log = std::move(*opened);
    controller::metadata_replay records([&](const controller::metadata_record& record) {
        if (const auto* removal = std::get_if<protocol::remove_topic_record>(&record)) {
            from.removed_topics.insert(removal->topic_id);
        }
        return core.replay(record);
    });
    const auto replayed = metadata_log->replay([&](auto value) { return records.take(value); });
    if (!replayed) return std::unexpected(replayed.error());
    if (auto leading = metadata_log->become_leader(); !leading) {
        return std::unexpected(leading.error());
    }
    return core;
}

void node::parts::make_services(
    const std::shared_ptr<const replication::recovered_checkpoints>& from) {
    for (std::uint32_t index = 0; index < shards.size(); ++index) {
        auto& part = shards[index];
        const auto policy = [&part](const controller::metadata_image& image,
                                    const std::string& topic) {
            return server::policy_of(part.config, image, topic);
        };
        const replication::replica_options settings{
            .self = identity.node,
            .shard_index = index,
            .shard_count = static_cast<std::uint32_t>(shards.size()),
            .durable_commit = config.flush_on_commit};
        part.replicas = std::make_unique<replication::replica_manager>(*part.shard, *disk, settings,
                                                                       policy, from);
        part.reopener = std::make_unique<replication::log_reopener>(
            *part.shard, *disk, *part.replicas,
            replication::reopener_options{.last_topic = coordinator::transactions_topic,
                                          .on_reopened = [&part] {
                                              // Markers wait for them.
                                              (void)part.transactions->all();
                                          }});
        part.groups = std::make_unique<coordinator::group_service>(
            *part.shard, *part.replicas, server::group_options(part.config));
        part.transactions = std::make_unique<coordinator::transaction_service>(
            *part.shard, *part.replicas, server::transaction_options(config),
            [&part](auto work, auto epoch) {
                return api::write_markers(*part.services, std::move(work), epoch);
            });
        shard_refs.push_back({.shard = part.shard.get(),
                              .replicas = part.replicas.get(),
                              .groups = part.groups.get(),
                              .transactions = part.transactions.get()});
    }
    for (auto& part : shards) {
        part.services = std::unique_ptr<api::services>(new api::services{
            .shard = *part.shard,
            .config = part.config,
            .cluster_id = identity.cluster_id,
            .self = identity.node,
            .replicas = *part.replicas,
            .shards = shard_refs,
            .controller = *controller,
            .controller_shard = home(),
            .metadata_log = *metadata_log,
            .disk = *disk,
            .log_directory = config.data_dir,
            .save_checkpoints = [this] { return checkpoints->write(); },
            .change_broker = [this](auto change) { return changes->apply(std::move(change)); },
            .fetch_sessions = api::fetch_session_cache(
                static_cast<std::size_t>(config.fetch_session_slots), entropy()),
            .producer_ids = {},
            .random = base::prng(entropy()),
            .requests = {}});
    }
}

// What a crash took from the logs is in there.
void node::parts::restore_from_journals(bool clean) {
    if (clean) return;
    auto found = log::read_journals(*disk);
    if (!found) {
        base::log_error("{}; opening the logs without the commit journal", found.error().message);
        journals_are_read = false;
        return;
    }
    has_restored = !found->empty();
    const auto content = std::make_shared<const log::journal_content>(std::move(*found));
    for (auto& part : shards)
        part.replicas->restore_from(content);
}

// Once every log has what is in the journals of before. If one has not, they wait for the next
// start, and this run has none.
std::expected<void, std::string> node::parts::begin_journals() {
    if (has_restored) {
        const auto synced = log::sync_all(*disk, filesystem.get());
        if (!synced) return std::unexpected(synced.error().message);
    }
    for (auto& part : shards) {
        journals_are_read = journals_are_read && part.replicas->has_restored_all();
    }
    const bool may_begin = journals_are_read && log::remove_journals(*disk).has_value();
    const auto bytes = may_begin ? static_cast<std::uint64_t>(config.journal_bytes) : 0;
    // One shard alone may still do it when all its logs are there.
    const bool may_later = may_begin || (journals_are_read && shards.size() == 1);
    const auto later = may_later ? static_cast<std::uint64_t>(config.journal_bytes) : 0;
    for (auto& part : shards) {
        run_here(*part.shard, [&part, bytes, later] {
            part.replicas->use_journal(bytes);
            part.reopener->start(later);
        });
    }
    if (has_restored) base::give_back_freed_memory();  // what restoring took
    return {};
}

io::task<bool> node::parts::save_checkpoints_from(io::shard& caller) {
    return io::run_on(caller, home(), checkpoints->write());
}

void node::parts::load_dynamic_options() {
    const auto stored = server::dynamic_values_of(controller->image(), identity.node);
    const auto effective = config::apply_dynamic(config, stored);
    for (const auto& each : effective.ignored)
        base::log_warn("ignoring the value of {} that was set at run time: {}", each.key,
                       each.reason);
    for (const auto& each : effective.warnings)
        base::log_warn("{}", each.text());
    for (auto& part : shards)
        part.config = effective.config;
    controller->set_cordoned(effective.config.is_cordoned);
}

// Applies changed options to every component except the listeners (option_changes.hpp).
io::task<void> node::parts::reconfigure(config::broker_config next) {
    limits->connections.set_maxima(server::maxima_of(next));
    controller->set_cordoned(next.is_cordoned);
    const auto cleaning = server::cleaning_options(next, shards.size());
    for (std::size_t index = 0; index < shards.size(); ++index) {
        auto& part = shards[index];
        auto* thread = part.cleaner ? &cleaner_thread(index, next) : nullptr;
        auto apply = [&part, &next, &cleaning, thread] {
            part.config = next;
            if (thread != nullptr) part.cleaner->reconfigure(*thread, cleaning);
        };
        co_await io::submit<decltype(apply)>(home(), *part.shard, std::move(apply));
    }
}

// Starts threads as needed. Surplus threads stay idle.
io::blocking_thread& node::parts::cleaner_thread(std::size_t shard,
                                                 const config::broker_config& with) {
    const auto index = shard % static_cast<std::size_t>(std::max(1, with.log_cleaner_threads));
    while (cleaner_threads.size() <= index) {
        cleaner_threads.push_back(std::make_unique<io::blocking_thread>(
            fmt::format("cleaner-{}", cleaner_threads.size())));
    }
    return *cleaner_threads[index];
}

void node::parts::make_cleaners() {
    if (!config.log_cleaner_enable) return;
    for (std::size_t index = 0; index < shards.size(); ++index) {
        auto& part = shards[index];
        part.cleaner = std::make_unique<replication::log_cleaner>(
            *part.shard, *disk, *part.replicas, cleaner_thread(index, part.config),
            server::cleaning_options(part.config, shards.size()),
            [this, &caller = *part.shard] { return save_checkpoints_from(caller); });
    }
}

std::unique_ptr<network::server> node::parts::make_server(const config::listener& listener) {
    std::vector<network::frame_handler> handlers;
    handlers.reserve(shards.size());
    for (auto& part : shards) {
        handlers.emplace_back([&services = *part.services](network::connection_info& connection,
                                                           network::request_frame& frame) {
            return api::dispatch(services, connection, frame);
        });
    }
    return std::make_unique<network::server>(shard_list, std::move(handlers), *limits,
                                             server::listen_options(config, listener));
}

std::expected<void, std::string> node::parts::listen() {
    limits = server::limits_of(current(), shard_list);
    listeners = std::make_unique<server::listener_set>(
        home(), [this](const config::listener& each) { return make_server(each); });
    changes = std::make_unique<server::option_changes>(home(), config, *controller, *listeners,
                                                       incarnation);
    for (const auto& each : current().listeners) {
        auto bound = listeners->bind(std::span(&each, 1));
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

std::expected<void, std::string> node::parts::serve_pages() {
    if (!config.metrics) return {};
    std::map<std::string, network::page_maker> made;
    made["/metrics"] = [this] { return metrics_page(); };
    made["/health"] = [this] { return health(); };
    pages = std::make_unique<network::http_pages>(home(), std::move(made));
    const io::endpoint where{.host = config.metrics->host, .port = config.metrics->port};
    const auto bound = run_here(home(), [&] { return pages->start(where); });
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

server::metrics_sources node::parts::sources() {
    server::metrics_sources out{.home = home(),
                                .metadata_log = *metadata_log,
                                .limits = *limits,
                                .builder = metrics_thread};
    for (auto& part : shards) {
        out.shards.push_back(part.services.get());
        out.cleaners.push_back(part.cleaner.get());
    }
    for (const auto& each : listeners->open()) {
        out.servers.push_back(each.server.get());
        out.listeners.push_back(each.configured.name);
    }
    return out;
}

io::task<network::page> node::parts::metrics_page() {
    auto gathering = server::gather_metrics(sources());
    auto families = co_await std::move(gathering);
    network::page made;
    auto print = [&] { made.text = base::metrics_page(std::exchange(families, {})); };
    co_await io::run_blocking(home(), metrics_thread, std::move(print));
    co_return made;
}

io::task<void> node::parts::gather_into(std::vector<base::metric_family>& into) {
    auto gathering = server::gather_metrics(sources());
    into = co_await std::move(gathering);
}

io::task<network::page> node::parts::health() {
    std::string trouble;
    auto finding = find_trouble(trouble);
    co_await std::move(finding);
    network::page made{.text = trouble.empty() ? "ok\n" : trouble, .unavailable = !trouble.empty()};
    co_return made;
}

io::task<void> node::parts::find_trouble(std::string& into) {
    server::log_failures found{.data_directory = config.data_dir,
                               .metadata_log = metadata_log->failure()};
    for (auto& part : shards) {
        auto look = [&part] { return part.replicas->offline_partitions(); };
        auto some = co_await io::submit<decltype(look)>(home(), *part.shard, std::move(look));
        std::ranges::move(some, std::back_inserter(found.partitions));
    }
    into = server::describe(found);
}

io::task<void> node::parts::publish(controller::metadata_snapshot image,
                                    controller::metadata_delta delta) {
    if (delta.brokers_reconfigured) {
        auto next = config::apply_dynamic(config, server::dynamic_values_of(*image, identity.node));
        auto applying = reconfigure(std::move(next.config));
        co_await std::move(applying);
    }
    for (auto& part : shards) {
        co_await io::hop(*part.shard);
        auto preparing = part.replicas->prepare(image, delta);
        co_await std::move(preparing);
        co_await io::hop(home());
        auto apply = [&part, &image, &delta] {
            std::set<std::string> removed;
            for (const auto& id : delta.removed_topics) {
                const auto* topic = part.replicas->image().topic(id);
                if (topic) removed.insert(topic->name);
                part.services->traffic.erase(id);
            }
            auto changed = removed;
            for (const auto& id : delta.changed_topics) {
                if (const auto* topic = image->topic(id)) changed.insert(topic->name);
            }
            part.replicas->apply(image, delta);
            part.groups->topics_deleted(removed);
            part.groups->topics_changed(changed);
        };
        co_await io::submit<decltype(apply)>(home(), *part.shard, std::move(apply));
    }
}

// The whole image, at the start.
io::task<void> node::parts::publish_all() {
    auto image = std::make_shared<const controller::metadata_image>(controller->image());
    controller::metadata_delta everything;
    image->for_each_topic(
        [&everything](const auto& topic) { everything.changed_topics.insert(topic->id); });
    auto publishing = publish(std::move(image), std::move(everything));
    co_await std::move(publishing);
}

io::task<void> node::parts::register_self(bool fresh) {
    if (fresh) {
        auto setting = controller->set_initial_features();
        (void)co_await std::move(setting);
    }
    controller::broker_image self{
        .id = identity.node, .epoch = metadata_log->high_watermark().value(), .rack = config.rack};
    listeners->advertise(current().advertised, self);
    auto registering = controller->register_broker(std::move(self), incarnation);
    (void)co_await std::move(registering);
}

void node::parts::schedule_housekeeping(on_shard& part) {
    const auto pause = std::chrono::milliseconds(config.retention_check_interval_ms);
    part.housekeeping = part.shard->call_at(part.shard->now() + pause, [this, &part] {
        part.replicas->housekeep();
        schedule_housekeeping(part);
    });
}

io::task<std::vector<server::checkpoint_row>> node::parts::gather_rows() {
    std::vector<server::checkpoint_row> rows;
    rows.push_back({.topic = raft::metadata_topic,
                    .index = partition_index(0),
                    .recovery_point = metadata_log->high_watermark(),
                    .log_start = offset(0),
                    .high_watermark = metadata_log->high_watermark()});
    for (auto& part : shards) {
        auto read = [&part] { return part.replicas->checkpoint_rows(); };
        auto some = co_await io::submit<decltype(read)>(home(), *part.shard, std::move(read));
        rows.insert(rows.end(), some.begin(), some.end());
    }
    co_return rows;
}

io::task<void> node::parts::shut_down() {
    // First those who may wait for minutes: members of groups. Then nobody holds up the rest.
    for (auto& part : shards) {
        auto quiet = [&part] {
            part.housekeeping.reset();
            part.groups->stop();
        };
        co_await io::submit<decltype(quiet)>(home(), *part.shard, std::move(quiet));
    }
    if (pages) {
        auto ending = pages->stop();
        co_await std::move(ending);
    }
    auto last_change = changes->stop();
    co_await std::move(last_change);
    auto closing = listeners->stop();
    co_await std::move(closing);
    for (auto& part : shards) {
        co_await io::hop(*part.shard);
        auto ending = part.transactions->stop();
        co_await std::move(ending);
        if (part.cleaner) {
            auto given_up = part.cleaner->stop();
            co_await std::move(given_up);
        }
        co_await io::hop(home());
    }
    for (auto& part : shards) {
        co_await io::hop(*part.shard);
        auto ending = part.reopener->stop();
        co_await std::move(ending);
        co_await io::hop(home());
    }
    auto watching = controller->stop();
    co_await std::move(watching);
    auto last_write = checkpoints->stop();
    co_await std::move(last_write);
    for (auto& part : shards) {
        co_await io::hop(*part.shard);
        auto ending = part.replicas->stop();
        co_await std::move(ending);
        co_await io::hop(home());
    }
    auto gathering = gather_rows();
    const auto rows = co_await std::move(gathering);
    auto ending = metadata_log->stop();
    co_await std::move(ending);
    const auto written = server::write_checkpoints(*disk, rows);
    bool healthy = written.has_value();
    for (auto& part : shards) {
        auto look = [&part] { return part.replicas->all_closed_cleanly(); };
        healthy =
            co_await io::submit<decltype(look)>(home(), *part.shard, std::move(look)) && healthy;
    }
    // The marker promises that indexes and snapshots, written at closing, are whole after a power
    // cut too.
    if (!healthy || !log::sync_all(*disk, filesystem.get())) co_return;
    (void)log::remove_journals(*disk);
    (void)server::mark_clean_stop(*disk);
}

node::node(std::unique_ptr<parts> inside) : parts_(std::move(inside)) {}

node::~node() {
    stop();
}

std::uint16_t node::port() const {
    return parts_->port;
}
const std::string& node::cluster_id() const {
    return parts_->identity.cluster_id;
}
std::uint16_t node::metrics_port() const {
    return parts_->metrics_port;
}

std::vector<base::metric_family> node::metrics() const {
    std::vector<base::metric_family> out;
    if (!parts_->stopped) run_task(parts_->home(), *parts_->tasks, parts_->gather_into(out));
    return out;
}

std::string node::trouble() const {
    std::string found;
    if (!parts_->stopped) run_task(parts_->home(), *parts_->tasks, parts_->find_trouble(found));
    return found;
}

std::expected<std::unique_ptr<node>, std::string> node::start(config::broker_config config,
                                                              node_options options) {
    auto made = std::unique_ptr<node>(new node(std::make_unique<parts>()));
    auto& in = *made->parts_;
    in.stopped = true;  // until there is something to stop
    in.config = std::move(config);
    in.options = std::move(options);
    if (auto opened = in.open_data(); !opened) return std::unexpected(opened.error());
    auto checkpoints = server::read_checkpoints(*in.disk);
    if (!checkpoints) return std::unexpected(checkpoints.error());
    in.make_shards();
    auto core = run_here(in.home(), [&] { return in.open_metadata(*checkpoints); });
    if (!core) return std::unexpected(core.error());
    const auto leftovers =
        server::find_leftovers(*in.disk, core->image(), checkpoints->removed_topics);
    const bool fresh = core->image().features().empty();
    in.controller = std::make_unique<controller::controller>(
        in.home(), *in.metadata_log, std::move(*core),
        [&in](controller::metadata_snapshot image, controller::metadata_delta delta) {
            return in.publish(std::move(image), std::move(delta));
        });
    const bool was_clean = checkpoints->clean;
    in.load_dynamic_options();
    in.make_services(std::make_shared<replication::recovered_checkpoints>(std::move(*checkpoints)));
    in.restore_from_journals(was_clean);
    in.make_cleaners();
    in.stopped = false;
    const auto listening = run_here(in.home(), [&in] { return in.listen(); });
    if (!listening) return std::unexpected(listening.error());
    if (auto serving = in.serve_pages(); !serving) return std::unexpected(serving.error());
    run_task(in.home(), *in.tasks, in.publish_all());
    if (auto begun = in.begin_journals(); !begun) return std::unexpected(begun.error());
    for (const auto& each : leftovers)
        in.shards.front().replicas->remove_directory(each);
    run_task(in.home(), *in.tasks, in.register_self(fresh));
    for (auto& part : in.shards) {
        run_here(*part.shard, [&in, &part] {
            part.groups->start();
            part.transactions->start();
            if (part.cleaner) part.cleaner->start();
            in.schedule_housekeeping(part);
        });
    }
    if (!was_clean) {
        run_task(in.home(), *in.tasks, api::recover_transactions(*in.shards.front().services));
    }
    run_here(in.home(), [&in] {
        in.checkpoints->start(std::chrono::milliseconds(in.config.checkpoint_interval_ms));
        in.controller->watch(*in.disk);
        in.listeners->start();
    });
    if (in.options.on_ready) in.options.on_ready(made->port());
    return made;
}

void node::stop() {
    auto& in = *parts_;
    if (!in.stopped) {
        in.stopped = true;
        run_task(in.home(), *in.tasks, in.shut_down());
    }
    // What is left belongs to shards that still run until here.
    in.checkpoints.reset();
    for (auto& part : in.shards)
        part.shard->stop();
}

}  // namespace weir::broker
