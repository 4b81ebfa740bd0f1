#include "broker/server/engine.hpp"

#include "base/log.hpp"
#include "base/memory.hpp"
#include "broker/api/authorization.hpp"
#include "broker/api/client_quotas.hpp"
#include "broker/api/dispatch.hpp"
#include "broker/api/internal_topics.hpp"
#include "broker/api/transaction_access.hpp"
#include "broker/api/transaction_recovery.hpp"
#include "broker/controller/core/features.hpp"
#include "broker/log/sync_all.hpp"
#include "broker/security/core/acl_set.hpp"
#include "broker/server/cluster_status.hpp"
#include "broker/server/health.hpp"
#include "broker/server/leftovers.hpp"
#include "broker/server/service_options.hpp"
#include "broker/server/store_links.hpp"
#include "broker/server/topic_policies.hpp"
#include "config/security_config.hpp"

namespace weir::broker::server {
namespace {

constexpr io::duration first_report_after = std::chrono::seconds(3);
constexpr io::duration report_interval = std::chrono::seconds(30);

base::uuid random_id(base::prng& random) {
    const auto high = random.next();
    return base::uuid::from_random(high, random.next());
}

constexpr const char* missing_authorizer =
    "the cluster has ACLs, but this node has no authorizer and cannot serve clients; set "
    "authorizer.class.name and super.users (broker.super_users in TOML) as on the other nodes";

bool lacks_authorizer(const config::broker_config& config,
                      const controller::metadata_image& image) {
    const bool has_authorizer = config.security && config.security->has_authorizer;
    return !has_authorizer && !image.acls().empty();
}

}  // namespace

engine::engine(platform on, config::broker_config config, identity self)
    : platform_(std::move(on)),
      startup_(std::move(config)),
      self_(std::move(self)),
      random_(platform_.seed),
      incarnation_(random_id(random_)),
      incarnations_(platform_.disk, platform_.boot_id),
      checkpoints_(home(), platform_.disk, [this] { return gather_rows(); }) {
    if (startup_.cluster.voters.empty()) startup_.cluster.voters[startup_.node_id] = {};
}

std::expected<std::unique_ptr<engine>, std::string> engine::open(platform on,
                                                                 config::broker_config config,
                                                                 identity self) {
    auto& disk = on.disk;
    auto made =
        std::unique_ptr<engine>(new engine(std::move(on), std::move(config), std::move(self)));
    auto whole = disk.open_filesystem();
    if (!whole) return std::unexpected(whole.error().message);
    made->filesystem_ = std::move(*whole);
    auto recovered = read_checkpoints(disk);
    if (!recovered) return std::unexpected(recovered.error());
    // A node of a cluster can fetch the whole metadata log again.
    const bool has_no_log =
        made->startup_.has_other_voters() && !disk.exists(raft::metadata_directory).value_or(true);
    const auto synced =
        has_no_log ? offset(0) : recovered->recovery_points[raft::metadata_directory];
    made->recovered_ = std::make_shared<replication::recovered_checkpoints>(std::move(*recovered));
    node_dialers dialers{.controllers = made->dialer(0), .brokers = made->dialer(0)};
    dialers.controllers.security = made->platform_.to_controllers;
    auto member =
        quorum_member::open(dialers, disk, made->startup_, made->self_, synced, made->random_);
    if (!member) return std::unexpected(member.error());
    made->member_ = std::move(*member);
    for (std::uint32_t index = 0; index < made->platform_.shards.size(); ++index)
        made->make_shard(index);
    made->make_lifecycle();
    return made;
}

rpc::dialer engine::dialer(std::size_t shard) const {
    return {.home = *platform_.shards[shard],
            .network = *platform_.connectors[shard],
            .client_id = fmt::format("{}{}", api::node_client_id_prefix, self_.node),
            .security = platform_.to_brokers};
}

void engine::make_shard(std::uint32_t index) {
    auto& part = *shards_.emplace_back(std::make_unique<shard_parts>(dialer(index), startup_));
    const auto count = platform_.shards.size();
    const replication::replica_options settings{
        .self = self_.node,
        .shard_index = index,
        .shard_count = static_cast<std::uint32_t>(count),
        .durable_commit = startup_.flush_on_commit,
        .incarnation = incarnation_,
        .lag_ms_max = startup_.cluster.replica_lag_time_max_ms};
    const auto policy = [&part](const controller::metadata_image& image, const std::string& topic) {
        return policy_of(part.config, image, topic);
    };
    const auto save_checkpoints = [this, &part] {
        return io::run_on(part.home, home(), checkpoints_.write());
    };
    auto& disk = platform_.disk;
    part.replicas = std::make_unique<replication::replica_manager>(part.home, disk, settings,
                                                                   policy, recovered_);
    auto following = follower_options(startup_);
    following.save_checkpoints = save_checkpoints;
    part.replicator = std::make_unique<replication::replicator>(
        dialer(index), *part.replicas, std::move(following), throttles_.follower,
        member_->gateway(), home());
    part.repairer = std::make_unique<replication::log_repairer>(
        dialer(index), *part.replicas, startup_.cluster.inter_broker_listener);
    part.reporter = std::make_unique<replication::offline_reporter>(part.home, *part.replicas,
                                                                    member_->gateway(), home());
    const auto on_reopened = [&part] {
        part.reporter->review();
        (void)part.transactions->all();  // markers wait for the reopened logs
    };
    part.reopener = std::make_unique<replication::log_reopener>(
        part.home, disk, *part.replicas,
        replication::reopener_options{.last_topic = coordinator::transactions_topic,
                                      .on_reopened = on_reopened});
    if (startup_.log_cleaner_enable) {
        part.cleaner = std::make_unique<replication::log_cleaner>(
            part.home, disk, *part.replicas, cleaner_thread(index, startup_),
            cleaning_options(startup_, count), save_checkpoints);
    }
    make_services(part);
}

void engine::make_services(shard_parts& part) {
    part.groups = std::make_unique<coordinator::group_service>(part.home, *part.replicas,
                                                               group_options(part.config));
    part.transactions = std::make_unique<coordinator::transaction_service>(
        part.home, *part.replicas, transaction_options(startup_), [&part](auto work, auto epoch) {
            return api::write_markers(*part.services, std::move(work), epoch);
        });
    shard_refs_.push_back({.shard = &part.home,
                           .replicas = part.replicas.get(),
                           .groups = part.groups.get(),
                           .transactions = part.transactions.get()});
    part.services = std::unique_ptr<api::services>(new api::services{
        .shard = part.home,
        .config = part.config,
        .cluster_id = self_.cluster_id,
        .self = self_.node,
        .replicas = *part.replicas,
        .shards = shard_refs_,
        .controller_shard = home(),
        .controller = member_->gateway(),
        .quorum = member_->quorum(),
        .marker_links = part.marker_links,
        .coordinator_links = part.coordinator_links,
        .leader_throttle = throttles_.leader,
        .disk = platform_.disk,
        .log_directory = startup_.data_dir,
        .save_checkpoints = [this] { return checkpoints_.write(); },
        .change_broker = platform_.change_broker,
        .has_session = [this] { return is_confirmed_within(startup_.cluster.fenced_after_ms()); },
        .await_confirmation = [this] { return lifecycle_->await_confirmation(); },
        .fetch_sessions = api::fetch_session_cache(
            static_cast<std::size_t>(startup_.fetch_session_slots), random_.next()),
        .producer_ids = {},
        .random = base::prng(random_.next()),
        .requests = {},
        .access = api::make_access_control(startup_)});
    auto& quotas = part.services->quotas;
    quotas = std::make_shared<api::client_quotas>(part.home, startup_);
    for (const auto& other : shards_) {
        quotas->share_with(other->services->quotas);
        other->services->quotas->share_with(quotas);
    }
}

void engine::make_lifecycle() {
    const auto on_registered = [this] {
        if (!has_stored_incarnation_) store_incarnations();
    };
    const controller::lifecycle_times times{
        .heartbeat_interval = std::chrono::milliseconds(
            std::max<std::int64_t>(1, startup_.cluster.heartbeat_interval_ms)),
        .fenced_after = std::chrono::milliseconds(startup_.cluster.fenced_after_ms())};
    lifecycle_ = std::make_unique<controller::broker_lifecycle>(
        member_->gateway(), member_->loader(), home(), times,
        controller::lifecycle_hooks{.on_registered = on_registered,
                                    .why_unfit = [this] { return why_unfit(); },
                                    .on_deposed = [this](bool is) { return set_deposed(is); }});
}

// Only eligible leader replicas depend on the file, but they can be turned on at any time.
void engine::store_incarnations() {
    const auto& image = member_->loader().image();
    const bool is_alone = !startup_.has_other_voters() && image.brokers().size() < 2;
    if (is_alone && image.feature_level(controller::elr_feature) == 0) return;
    const auto saved = incarnations_.store();
    has_stored_incarnation_ = saved.has_value();
    if (!saved) base::log_warn("{}", saved.error().message);
}

network::frame_handler engine::handler(std::size_t shard, api::listener_kind listener) {
    return [&services = *shards_[shard]->services, listener](network::connection_info& connection,
                                                             network::request_frame& frame) {
        return api::dispatch(services, listener, connection, frame);
    };
}

// Threads are only added, because a cleaner may still be using one. Surplus threads stay idle.
io::blocking_thread& engine::cleaner_thread(std::size_t shard, const config::broker_config& with) {
    const auto index = shard % static_cast<std::size_t>(std::max(1, with.log_cleaner_threads));
    while (cleaner_threads_.size() <= index) {
        cleaner_threads_.push_back(std::make_unique<io::blocking_thread>(
            home(), fmt::format("cleaner-{}", cleaner_threads_.size())));
    }
    return *cleaner_threads_[index];
}

// Runs `call(part)` on each shard in turn, and awaits it if it is a coroutine.
template <class Call>
io::task<void> engine::on_each_shard(Call call) {
    for (const auto& part : shards_) {
        co_await io::hop(part->home);
        if constexpr (std::is_void_v<decltype(call(*part))>) {
            call(*part);
        } else {
            co_await call(*part);
        }
        co_await io::hop(home());
    }
}

bool engine::has_session() const {
    return is_confirmed_within(startup_.cluster.session_timeout_ms);
}

bool engine::is_confirmed_within(std::int64_t time_ms) const {
    return !lifecycle_->has_stepped_down() &&
           home().now() - lifecycle_->confirmed_at() < std::chrono::milliseconds(time_ms);
}

void engine::cancel() {
    is_cancelled_ = true;
    member_->loader().changed().notify_all();
}

io::task<engine::outcome> engine::wait_until(std::function<bool()> is_done, std::string_view what) {
    const auto began = home().now();
    for (auto report_at = began + first_report_after; !is_done();) {
        if (is_cancelled_) co_return std::unexpected("the start was cancelled");
        if (member_->log().is_offline()) co_return std::unexpected(member_->log().failure());
        if (!lifecycle_->rejection().empty()) co_return std::unexpected(lifecycle_->rejection());
        if (co_await member_->loader().changed().wait_until(report_at)) continue;
        report_at += report_interval;
        const auto problem = member_->problem();
        base::log_warn(
            "waiting for {} since {} s{}{}", what,
            std::chrono::duration_cast<std::chrono::seconds>(home().now() - began).count(),
            problem.empty() ? "" : ": ", problem);
    }
    co_return outcome();
}

// Logs are judged by the metadata, so it must have all that an earlier run has seen.
io::task<engine::outcome> engine::await_metadata() {
    auto& loader = member_->loader();
    auto waiting = wait_until([&loader] { return loader.is_caught_up(); }, "the metadata");
    if (auto current = co_await std::move(waiting); !current) co_return current;
    if (lacks_authorizer(startup_, loader.image())) co_return std::unexpected(missing_authorizer);
    const auto stored = dynamic_values_of(loader.image(), self_.node);
    if (auto linked = link_stores(startup_.data_dir, stored.broker); !linked) co_return linked;
    auto effective = config::apply_dynamic(startup_, stored);
    for (const auto& each : effective.ignored) {
        base::log_warn("ignoring the value of {} that was set at run time: {}", each.key,
                       each.reason);
    }
    for (const auto& each : effective.warnings)
        base::log_warn("{}", each.text());
    co_await reconfigure(std::move(effective.config));
    co_return outcome();
}

io::task<engine::outcome> engine::open_logs() {
    auto& loader = member_->loader();
    auto& disk = platform_.disk;
    io::disk_result<log::journal_content> journaled;
    if (!recovered_->clean) journaled = log::read_journals(disk);
    if (!journaled) {
        base::log_error("{}; opening the logs without the commit journal",
                        journaled.error().message);
    }
    const bool were_read = journaled.has_value();
    const bool had_content = were_read && !journaled->empty();
    if (were_read && !recovered_->clean) {
        auto content = std::make_shared<const log::journal_content>(std::move(*journaled));
        auto restore = [&content](shard_parts& part) { part.replicas->restore_from(content); };
        co_await on_each_shard(restore);
    }
    // No suspension until the subscription, which then starts with this very image.
    recovered_->removed_topics = loader.removed_topics();
    const bool had_earlier_topics = loader.image().brokers().size() > 1 &&
                                    forget_earlier_topics(disk, loader.image(), *recovered_);
    const auto leftovers =
        find_leftovers(disk, loader.image(), recovered_->removed_topics,
                       {.self = self_.node, .knows_all_deletions = !member_->log().snapshot()});
    has_leftovers_ = had_earlier_topics || !leftovers.empty();
    has_opened_logs_ = true;
    controller::metadata_publisher publisher = [this](auto image, auto delta) {
        return publish(std::move(image), std::move(delta));
    };
    co_await loader.subscribe(std::move(publisher));
    for (const auto& each : leftovers)
        shards_.front()->replicas->remove_directory(each);
    co_return co_await begin_journals(were_read, had_content);
}

// Once every log has what is in the journals of the last run. If one has not, they are kept for the
// next start, and this run has none.
io::task<engine::outcome> engine::begin_journals(bool were_read, bool had_content) {
    if (had_content) {
        const auto synced = log::sync_all(platform_.disk, filesystem_.get());
        if (!synced) co_return std::unexpected(synced.error().message);
    }
    may_be_complete_ = were_read && !recovered_->has_lost_starts;
    bool has_restored_all = were_read;
    auto check = [&](shard_parts& part) {
        has_restored_all = has_restored_all && part.replicas->has_restored_all();
        for (const auto& each : part.replicas->with_lost_records())
            loss_.partitions.emplace(each.topic, each.index);
    };
    co_await on_each_shard(check);
    replication::log_reopener::journal_keepers keepers;
    if (!has_restored_all || !log::remove_journals(platform_.disk)) {
        // Journals that could not be read are kept for the next start.
        const auto count = static_cast<int>(shards_.size()) + (were_read ? 0 : 1);
        keepers = std::make_shared<std::atomic<int>>(count);
    }
    const auto bytes = static_cast<std::uint64_t>(startup_.journal_bytes);
    auto begin = [&](shard_parts& part) {
        part.replicas->use_journal(keepers ? 0 : bytes);
        if (keepers) part.replicas->keep_earlier_journals();
        part.reopener->start(bytes, keepers);
    };
    co_await on_each_shard(begin);
    if (had_content) base::give_back_freed_memory();  // what restoring took
    co_return outcome();
}

io::task<engine::outcome> engine::join(std::vector<controller::endpoint_image> endpoints) {
    controller::node_profile profile{.id = self_.node,
                                     .cluster_id = self_.cluster_id,
                                     .incarnation = incarnation_,
                                     .directory = member_->quorum().settings().directory_id,
                                     .rack = startup_.rack};
    if (!startup_.controllers.empty() &&
        (startup_.has_other_voters() || !startup_.cluster.is_broker)) {
        for (const auto& own : startup_.controllers) {
            const bool is_any = own.host.empty() || own.host == "0.0.0.0" || own.host == "::";
            profile.endpoints.push_back(
                {.listener = own.name,
                 .host = is_any ? startup_.controllers.front().host : own.host,
                 .port = own.port,
                 .security_protocol = static_cast<std::int16_t>(own.protocol)});
        }
        member_->announce(profile);
    }
    if (startup_.cluster.is_broker) {
        profile.endpoints = std::move(endpoints);
        profile.defaults = topic_defaults(startup_);
        const bool has_all_logs = may_be_complete_ && loss_.partitions.empty();
        const auto* last = member_->loader().image().broker(self_.node);
        if (last && may_be_complete_ && incarnations_.inherit(last->registration.incarnation_id))
            loss_.previous_epoch = last->epoch;
        profile.loss = std::exchange(loss_, {});
        // The next process would not know of the loss, unless this one has registered by then.
        if (!has_all_logs) {
            const auto removed = incarnations_.remove();
            if (!removed) co_return std::unexpected(removed.error().message);
        }
        incarnations_.add(incarnation_, startup_.flush_on_commit);
        store_incarnations();
        may_checkpoint_ = true;
        if (!recovered_->clean || has_leftovers_ || !has_all_logs) checkpoints_.invalidate();
        co_await checkpoint_removals();
        co_await checkpoints_.await_valid();
        auto follow = [this](shard_parts& part) {
            part.replicator->start();
            part.repairer->start();
            part.reporter->start();
            part.tasks.spawn(
                part.report_failures([this] { home().post([this] { lifecycle_->wake(); }); }));
        };
        co_await on_each_shard(follow);
        lifecycle_->start(std::move(profile));
        auto waiting = wait_until([this] { return lifecycle_->has_joined(); }, "the controller");
        if (auto joined = co_await std::move(waiting); !joined) co_return joined;
        auto start = [](shard_parts& part) { part.start(); };
        co_await on_each_shard(start);
        if (!recovered_->clean) co_await api::recover_transactions(*shards_.front()->services);
    }
    checkpoints_.start([this] {
        const bool has_peers = member_->loader().image().brokers().size() > 1;
        const auto usual = startup_.checkpoint_interval_ms;
        const auto often =
            std::max<std::int64_t>(1, startup_.cluster.high_watermark_checkpoint_interval_ms);
        return std::chrono::milliseconds(has_peers ? std::min(usual, often) : usual);
    });
    has_started_ = true;
    if (const auto stray = describe_stray_topic(member_->loader().image()); !stray.empty())
        base::log_warn("{}", stray);
    review_status(member_->loader().image(), true);
    co_return outcome();
}

io::task<void> engine::publish(controller::metadata_snapshot image,
                               controller::metadata_delta delta) {
    const bool denies_clients = lacks_authorizer(startup_, *image);
    if (std::exchange(denies_clients_, denies_clients) != denies_clients) {
        if (denies_clients) base::log_error("{}", missing_authorizer);
        co_await renew_access();
    }
    if (delta.brokers_reconfigured) {
        // A change that was sent to a controller has not passed through this broker.
        const auto stored = dynamic_values_of(*image, self_.node);
        if (const auto linked = link_stores(startup_.data_dir, stored.broker); !linked)
            base::log_error("connectors are not kept away from a store: {}", linked.error());
        co_await reconfigure(config::apply_dynamic(startup_, stored).config);
    }
    if (!delta.changed_topics.empty()) {
        // A new replica may need the directory name of a removed one, even of another shard.
        if (!delta.removed_topics.empty()) {
            auto remove = [&delta](shard_parts& part) { part.replicas->remove_topics(delta); };
            co_await on_each_shard(remove);
            co_await checkpoint_removals();
        }
        co_await checkpoints_.await_valid();
    }
    auto apply = [&](shard_parts& part) { return part.apply(image, delta); };
    co_await on_each_shard(apply);
    if (!delta.changed_topics.empty() || !delta.removed_topics.empty()) {
        co_await checkpoint_removals();
    }
    if (has_started_) review_status(*image, delta.brokers_changed || delta.brokers_reconfigured);
}

io::task<void> engine::renew_access() {
    for (const auto& part : shards_) {
        auto install = [&part, access = api::make_access_control(startup_, denies_clients_)] {
            part->services->access = access;
        };
        co_await io::submit<decltype(install)>(home(), part->home, std::move(install));
    }
}

io::task<void> engine::replace_users(const config::broker_config& startup) {
    startup_.written = startup.written;
    startup_.security = startup.security;
    co_await renew_access();
    const auto stored = dynamic_values_of(member_->loader().image(), self_.node);
    co_await reconfigure(config::apply_dynamic(startup_, stored).config);
}

void engine::review_status(const controller::metadata_image& image, bool have_settings_changed) {
    has_caught_up_ = has_caught_up_ || describe_lag(image, self_.node).empty();
    if (!have_settings_changed || !startup_.cluster.is_broker) return;
    if (!has_stored_incarnation_) store_incarnations();
    for (const auto& each : disagreements(image, startup_)) {
        if (disagreements_.insert(each).second) base::log_warn("{}", each);
    }
}

io::task<void> engine::checkpoint_removals() {
    if (!may_checkpoint_) co_return;
    bool has_removed = false;
    auto ask = [&](shard_parts& part) { has_removed |= part.replicas->take_has_removed(); };
    co_await on_each_shard(ask);
    if (has_removed) checkpoints_.invalidate();
}

// Applies changed options to every component except the listeners (option_changes.hpp).
io::task<void> engine::reconfigure(config::broker_config next) {
    next.cluster.voters = startup_.cluster.voters;
    platform_.on_options(next);
    lifecycle_->set_cordoned(next.is_cordoned);
    throttles_.leader.set_rate(next.cluster.leader_throttled_rate);
    throttles_.follower.set_rate(next.cluster.follower_throttled_rate);
    const auto cleaning = cleaning_options(next, shards_.size());
    for (std::size_t index = 0; index < shards_.size(); ++index) {
        auto& part = *shards_[index];
        auto* thread = part.cleaner ? &cleaner_thread(index, next) : nullptr;
        auto apply = [&part, &next, &cleaning, thread] {
            part.config = next;
            if (thread != nullptr) part.cleaner->reconfigure(*thread, cleaning);
        };
        co_await io::submit<decltype(apply)>(home(), part.home, std::move(apply));
    }
}

io::task<std::string> engine::why_unfit() {
    std::string found;
    if (member_->loader().image().brokers().size() < 2) co_return found;
    const auto sync_ms = io::to_ms(io::time_point(member_->log().sync_time()));
    if (member_->log().is_offline()) found = "its metadata log is offline";
    if (sync_ms > startup_.cluster.replica_lag_time_max_ms)
        found = "its metadata log does not sync";
    std::vector<replication::partition_key> lost;
    auto look = [&found, &lost](shard_parts& part) {
        if (found.empty()) found = part.why_unfit();
        std::ranges::copy(part.replicas->with_lost_records(), std::back_inserter(lost));
    };
    co_await on_each_shard(look);
    for (const auto& each : lost)
        lifecycle_->report_loss(each.topic, each.index);
    co_return found;
}

io::task<void> engine::set_deposed(bool is_deposed) {
    auto tell = [is_deposed](shard_parts& part) { part.replicas->set_deposed(is_deposed); };
    co_await on_each_shard(tell);
}

io::task<std::string> engine::trouble(status_check check) {
    log_failures found{.data_directory = startup_.data_dir,
                       .metadata_log = member_->log().failure()};
    auto look = [&found](shard_parts& part) {
        std::ranges::move(part.replicas->offline_partitions(),
                          std::back_inserter(found.partitions));
        part.replicas->for_each([&found](const replication::partition_ref& each) {
            if (each->damage())
                found.damaged.emplace_back(each->log().directory(), *each->damage());
        });
    };
    co_await on_each_shard(look);
    auto text = describe(found);
    const auto& image = member_->loader().image();
    const auto* entry = startup_.cluster.is_broker ? image.broker(self_.node) : nullptr;
    auto problem = lifecycle_->rejection().empty() ? member_->problem() : lifecycle_->rejection();
    if (problem.empty()) problem = lifecycle_->duplicate_id();
    if (problem.empty() && denies_clients_) problem = missing_authorizer;
    if (problem.empty() && !has_started_) problem = "the node is starting";
    if (problem.empty() && ((entry && entry->fenced) || lifecycle_->has_stepped_down()))
        problem = "the controller has fenced this broker";
    if (!problem.empty()) co_return text + problem + "\n";
    if (entry) text += describe_shared_address(image, *entry);
    if (entry && (check != status_check::health || !has_caught_up_))
        text += describe_lag(image, self_.node);
    co_return check == status_check::cluster ? text + describe_risk(image, startup_) : text;
}

io::task<std::vector<std::string>> engine::problems() {
    std::set<std::string> found;
    if (auto stray = describe_stray_topic(member_->loader().image()); !stray.empty())
        found.insert(std::move(stray));
    auto look = [&found](shard_parts& part) {
        if (!part.services) return;
        for (auto& each : api::coordinator_problems(*part.services))
            found.insert(std::move(each));
    };
    co_await on_each_shard(look);
    co_return std::vector(found.begin(), found.end());
}

io::task<std::vector<checkpoint_row>> engine::gather_rows() {
    const auto committed = member_->quorum().high_watermark();
    std::vector<checkpoint_row> rows = {{.topic = raft::metadata_topic,
                                         .index = partition_index(0),
                                         .recovery_point = committed,
                                         .log_start = offset(0),
                                         .high_watermark = committed}};
    auto read = [&rows](shard_parts& part) {
        std::ranges::move(part.replicas->checkpoint_rows(), std::back_inserter(rows));
    };
    co_await on_each_shard(read);
    co_return rows;
}

io::task<void> engine::leave() {
    if (has_started_ && startup_.cluster.controlled_shutdown_enable) co_await lifecycle_->leave();
    co_await lifecycle_->stop();
    auto end_waits = [](shard_parts& part) { return part.end_waits(); };
    co_await on_each_shard(end_waits);
}

io::task<void> engine::stop() {
    co_await member_->stop();
    auto stop_workers = [](shard_parts& part) { return part.stop_workers(); };
    co_await on_each_shard(stop_workers);
    co_await checkpoints_.stop();
    auto close_logs = [](shard_parts& part) { return part.close_logs(); };
    co_await on_each_shard(close_logs);
    auto& disk = platform_.disk;
    // The checkpoints and journals of the last run stay until its logs have been recovered.
    if (!has_opened_logs_) {
        if (recovered_->clean) (void)mark_clean_stop(disk, !recovered_->sizes.empty());
        co_return;
    }
    const auto rows = co_await gather_rows();
    bool is_clean = write_checkpoints(disk, rows).has_value();
    auto check = [&](shard_parts& part) {
        is_clean = is_clean && part.replicas->all_closed_cleanly();
    };
    co_await on_each_shard(check);
    // The marker promises that indexes and snapshots, written at closing, survive a power cut too.
    if (!is_clean || !log::sync_all(disk, filesystem_.get())) co_return;
    (void)log::remove_journals(disk);
    incarnations_.mark_synced();
    if (!startup_.flush_on_commit) store_incarnations();
    (void)mark_clean_stop(disk, write_sizes(disk, rows));
}

}  // namespace weir::broker::server
