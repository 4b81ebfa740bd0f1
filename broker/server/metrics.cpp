#include "broker/server/metrics.hpp"

#include <dirent.h>
#include <sys/resource.h>

#include <array>
#include <ctime>
#include <fstream>
#include <map>

#include "base/metrics.hpp"
#include "broker/api/client_quotas.hpp"
#include "broker/network/key_refresher.hpp"
#include "broker/protocol/messages/api_keys.hpp"
#include "broker/server/certificates.hpp"

namespace weir::broker::server {
namespace {

using base::metric_family;
using base::metric_labels;
using enum base::metric_type;

enum class metric : std::size_t {
#define X(id, name, type, labels, help) id,
#include "broker/server/exporter_metrics.tbl"
#include "broker/server/metrics.tbl"
#undef X
};

class page {
  public:
    page()
        : families_{
#define X(id, name, type, labels, help) metric_family{name, help, type, {}},
#include "broker/server/exporter_metrics.tbl"
#include "broker/server/metrics.tbl"
#undef X
          } {
    }
    void add(metric which, double value, metric_labels labels = {}) {
        family(which).samples.push_back({.labels = std::move(labels), .value = value});
    }
    metric_family& family(metric which) { return families_[static_cast<std::size_t>(which)]; }
    std::vector<metric_family> take() { return std::move(families_); }

  private:
    std::vector<metric_family> families_;
};

struct partition_numbers {
    std::string topic;
    partition_index index;
    std::uint64_t bytes = 0;
    offset start;
    offset end;
    bool offline = false;
    bool is_leader = false;
    std::size_t min_insync_replicas = 1;
};

struct group_position {
    std::string group;
    coordinator::group::topic_partition where;
    offset committed;
};

// What one shard knows; read on it.
struct shard_numbers {
    std::array<api::api_counts, api::api_keys_max> requests{};
    std::vector<partition_numbers> partitions;
    std::vector<group_position> groups;
    replication::flush_counters flushes;
    replication::cleaner_counters cleaning;
    double dirty_ratio = 0;
    std::size_t request_memory = 0;
    std::uint64_t evictions = 0;
    api::topic_meter traffic;
    double cpu_seconds = 0;
    std::uint64_t isr_shrinks = 0;
    std::uint64_t isr_expands = 0;
    std::uint64_t replicated_in = 0;
    std::uint64_t replicated_out = 0;
    std::uint64_t denials = 0;
    std::int64_t follower_lag = 0;
    api::throttle_counts throttles = {};
};

double thread_cpu_seconds() {
    timespec used{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
    return static_cast<double>(used.tv_sec) + static_cast<double>(used.tv_nsec) / 1e9;
}

shard_numbers read_shard(shard_parts& part, const network::memory_budget& memory) {
    auto& services = *part.services;
    shard_numbers read{.requests = services.requests.counts(),
                       .flushes = services.replicas.flush_stats(),
                       .request_memory = memory.taken(),
                       .evictions = memory.evictions(),
                       .traffic = services.traffic,
                       .cpu_seconds = thread_cpu_seconds(),
                       .isr_shrinks = part.replicas->context().isr_shrinks,
                       .isr_expands = part.replicas->context().isr_expands,
                       .replicated_in = part.replicator->bytes_in(),
                       .replicated_out = services.replicated_bytes_out,
                       .denials = services.denials,
                       .follower_lag = part.replicator->lag_max(),
                       .throttles = services.quotas->counts()};
    if (const auto& cleaner = part.cleaner) {
        read.cleaning = cleaner->counters();
        read.dirty_ratio = cleaner->dirty_ratio_max();
    }
    services.replicas.for_each([&read](const replication::partition_ref& each) {
        const auto& log = each->log();
        read.partitions.push_back({.topic = each->topic(),
                                   .index = each->index(),
                                   .bytes = log.size_bytes(),
                                   .start = log.start_offset(),
                                   .end = each->high_watermark(),
                                   .offline = log.is_offline(),
                                   .is_leader = each->is_leader(),
                                   .min_insync_replicas = each->min_insync_replicas()});
    });
    for (const auto& runtime : part.groups->all()) {
        for (const auto& group : runtime->core().list()) {
            const auto* offsets = runtime->core().offsets_of(group.id);
            for (const auto& [where, stored] : *offsets) {
                read.groups.push_back({.group = group.id, .where = where, .committed = stored.at});
            }
        }
    }
    return read;
}

void add_requests(page& to, const std::vector<shard_numbers>& shards) {
    for (std::size_t key = 0; key < api::api_keys_max; ++key) {
        api::api_counts sum;
        for (const auto& shard : shards) {
            const auto& counts = shard.requests[key];
            sum.count += counts.count;
            sum.microseconds += counts.microseconds;
            for (std::size_t at = 0; at < sum.buckets.size(); ++at) {
                sum.buckets[at] += counts.buckets[at];
            }
        }
        if (sum.count == 0) continue;
        const metric_labels labels{
            {"request", std::string(protocol::api_name(static_cast<protocol::api_key>(key)))}};
        to.add(metric::requests, static_cast<double>(sum.count), labels);
        base::metric_sample sample{.labels = labels,
                                   .count = sum.count,
                                   .sum = static_cast<double>(sum.microseconds) / 1e6};
        std::uint64_t below = 0;
        for (std::size_t at = 0; at < api::latency_bounds_us.size(); ++at) {
            below += sum.buckets[at];
            sample.buckets.emplace_back(static_cast<double>(api::latency_bounds_us[at]) / 1e6,
                                        below);
        }
        sample.buckets.emplace_back(std::numeric_limits<double>::infinity(), sum.count);
        to.family(metric::request_time).samples.push_back(std::move(sample));
    }
}

void add_partitions(page& to, const std::vector<shard_numbers>& shards, bool metadata_log_offline,
                    std::size_t leaderless) {
    std::map<coordinator::group::topic_partition, offset> ends;
    std::size_t count = 0;
    std::size_t offline = 0;
    for (const auto& shard : shards) {
        for (const auto& each : shard.partitions) {
            const metric_labels labels{{"topic", each.topic},
                                       {"partition", std::to_string(each.index.value())}};
            to.add(metric::log_size, static_cast<double>(each.bytes), labels);
            to.add(metric::log_start, static_cast<double>(each.start.value()), labels);
            to.add(metric::log_end, static_cast<double>(each.end.value()), labels);
            to.add(metric::jmx_log_size, static_cast<double>(each.bytes), labels);
            if (each.is_leader) {
                to.add(metric::oldest_offset, static_cast<double>(each.start.value()), labels);
                to.add(metric::current_offset, static_cast<double>(each.end.value()), labels);
            }
            ends[{.topic = each.topic, .partition = each.index}] = each.end;
            ++count;
            offline += each.offline ? 1 : 0;
        }
    }
    to.add(metric::partitions, static_cast<double>(count));
    to.add(metric::offline_partitions, static_cast<double>(offline + leaderless));
    to.add(metric::jmx_partitions, static_cast<double>(count));
    to.add(metric::jmx_offline_partitions, static_cast<double>(offline + leaderless));
    to.add(metric::offline_replicas, static_cast<double>(offline));
    to.add(metric::offline_directories, offline > 0 || metadata_log_offline ? 1 : 0);
    to.add(metric::metadata_log_offline, metadata_log_offline ? 1 : 0);
    for (const auto& shard : shards) {
        for (const auto& each : shard.groups) {
            metric_labels labels{{"consumergroup", each.group},
                                 {"topic", each.where.topic},
                                 {"partition", std::to_string(each.where.partition.value())}};
            to.add(metric::group_offset, static_cast<double>(each.committed.value()), labels);
            const auto end = ends.find(each.where);
            if (end == ends.end()) continue;
            const auto lag = std::max<std::int64_t>(0, end->second - each.committed);
            to.add(metric::exporter_group_lag, static_cast<double>(lag), labels);
            labels.front().first = "group";
            to.add(metric::group_lag, static_cast<double>(lag), labels);
        }
    }
}

// Only the leader reports a partition, so that sums over all nodes count it once.
void add_replicas(page& to, const std::vector<shard_numbers>& shards,
                  const controller::metadata_image& image) {
    std::map<metric, double> sums = {
        {metric::leaders, 0},           {metric::under_replicated_count, 0},
        {metric::at_min_isr_count, 0},  {metric::under_min_isr_count, 0},
        {metric::reassigning_count, 0}, {metric::follower_lag, 0}};
    for (const auto& shard : shards) {
        for (const auto& each : shard.partitions) {
            const auto* topic = image.topic(each.topic);
            const auto* state = topic ? image.partition(topic->id, each.index) : nullptr;
            if (!state || state->replicas.empty() || !each.is_leader) continue;
            const metric_labels labels{{"topic", each.topic},
                                       {"partition", std::to_string(each.index.value())}};
            const auto flag = [&](metric which, metric sum, bool is_set) {
                to.add(which, is_set ? 1 : 0, labels);
                sums[sum] += is_set ? 1 : 0;
            };
            const auto replicas = state->replicas.size();
            const auto in_sync = state->isr.size();
            to.add(metric::replicas, static_cast<double>(replicas), labels);
            to.add(metric::jmx_replicas, static_cast<double>(replicas), labels);
            to.add(metric::in_sync_replicas, static_cast<double>(in_sync), labels);
            to.add(metric::preferred_leader, state->leader == state->replicas[0] ? 1 : 0, labels);
            flag(metric::under_replicated, metric::under_replicated_count,
                 in_sync + state->adding.size() < replicas);
            flag(metric::at_min_isr, metric::at_min_isr_count, in_sync == each.min_insync_replicas);
            flag(metric::under_min_isr, metric::under_min_isr_count,
                 in_sync < each.min_insync_replicas);
            sums[metric::leaders] += each.offline ? 0 : 1;
            sums[metric::reassigning_count] += state->is_reassigning() ? 1 : 0;
        }
        sums[metric::isr_shrinks] += static_cast<double>(shard.isr_shrinks);
        sums[metric::isr_expands] += static_cast<double>(shard.isr_expands);
        sums[metric::replicated_in] += static_cast<double>(shard.replicated_in);
        sums[metric::replicated_out] += static_cast<double>(shard.replicated_out);
        sums[metric::denials] += static_cast<double>(shard.denials);
        sums[metric::follower_lag] =
            std::max(sums[metric::follower_lag], static_cast<double>(shard.follower_lag));
    }
    for (const auto& [which, value] : sums)
        to.add(which, value);
}

// Returns the number of partitions without a leader. As in Kafka, only the active controller
// reports other values than 0.
std::size_t add_cluster(page& to, const controller::metadata_image& image, bool is_active) {
    double fenced = 0;
    double displaced = 0;
    std::size_t leaderless = 0;
    for (const auto& [id, broker] : image.brokers())
        fenced += broker.fenced ? 1 : 0;
    image.for_each_topic([&](const auto& topic) {
        for (const auto& each : topic->partitions) {
            leaderless += each.leader == no_node ? 1 : 0;
            displaced += !each.replicas.empty() && each.leader != each.replicas.front() ? 1 : 0;
        }
    });
    to.add(metric::active_controller, is_active ? 1 : 0);
    to.add(metric::active_brokers,
           is_active ? static_cast<double>(image.brokers().size()) - fenced : 0);
    to.add(metric::fenced_brokers, is_active ? fenced : 0);
    to.add(metric::displaced_leaders, is_active ? displaced : 0);
    return is_active ? leaderless : 0;
}

constexpr std::pair<metric, std::uint64_t api::topic_counts::*> topic_counters[] = {
    {metric::topic_records_in, &api::topic_counts::records_in},
    {metric::topic_bytes_in, &api::topic_counts::bytes_in},
    {metric::topic_bytes_out, &api::topic_counts::bytes_out},
    {metric::produces, &api::topic_counts::produces},
    {metric::failed_produces, &api::topic_counts::failed_produces},
    {metric::fetches, &api::topic_counts::fetches},
    {metric::failed_fetches, &api::topic_counts::failed_fetches},
};

void add_topics(page& to, const std::vector<shard_numbers>& shards,
                const controller::metadata_image& image) {
    for (const auto& topic : image.sorted_topics()) {
        const metric_labels labels{{"topic", topic->name}};
        to.add(metric::topic_partitions, static_cast<double>(topic->partitions.size()), labels);
        for (const auto& [which, field] : topic_counters) {
            std::uint64_t sum = 0;
            for (const auto& shard : shards) {
                const auto found = shard.traffic.find(topic->id);
                if (found != shard.traffic.end()) sum += found->second.*field;
            }
            to.add(which, static_cast<double>(sum), labels);
        }
    }
}

void add_quorum(page& to, quorum_member& member, const controller::metadata_image& image) {
    const auto& quorum = member.quorum();
    const auto* local = member.gateway().local();
    const auto role = local ? raft::to_text(quorum.core().role()) : "observer";
    to.add(metric::raft_state, 1, {{"current_state", std::string(role)}});
    to.add(metric::raft_leader, quorum.leader().value());
    to.add(metric::raft_vote, quorum.core().stored().voted.value());
    to.add(metric::raft_epoch, quorum.epoch().value());
    to.add(metric::raft_high_watermark, static_cast<double>(quorum.high_watermark().value()));
    to.add(metric::raft_end, static_cast<double>(quorum.log().tip().end.value()));
    to.add(metric::raft_commit_time,
           std::chrono::duration<double, std::milli>(quorum.commit_time_average()).count());
    const auto counts = local ? local->counts() : controller::controller_counts{};
    to.add(metric::elections, static_cast<double>(counts.elections));
    to.add(metric::unclean_elections, static_cast<double>(counts.unclean_elections));
    for (const auto& [id, each] : image.brokers()) {
        if (each.endpoints.empty()) continue;
        const auto& first = each.endpoints.front();
        to.add(metric::broker_info, 1,
               {{"id", std::to_string(id.value())},
                {"address", first.host + ":" + std::to_string(first.port)}});
    }
}

void add_disk(page& to, io::disk& disk) {
    if (const auto space = disk.space()) {
        to.add(metric::disk_size, static_cast<double>(space->total_bytes));
        to.add(metric::disk_available, static_cast<double>(space->usable_bytes));
    }
    std::ifstream counters("/proc/self/io");
    std::string name;
    double value = 0;
    while (counters >> name >> value) {
        if (name == "read_bytes:") to.add(metric::disk_read, value);
        if (name == "write_bytes:") to.add(metric::disk_written, value);
    }
}

void add_trust(page& to, const metrics_sources& from) {
    to.family(metric::certificate_expiry).samples = from.tls.own_expiry();
    to.family(metric::chain_expiry).samples = from.tls.chain_expiry();
    for (const auto* each : from.all_servers) {
        const auto* keys = each->token_keys();
        if (keys == nullptr) continue;
        to.add(metric::jwks_loaded, keys->has_keys() ? 1 : 0,
               {{"listener", each->options().listener_name}});
    }
}

void add_flushes(page& to, const std::vector<shard_numbers>& shards) {
    replication::flush_counters sum;
    for (const auto& shard : shards) {
        sum.rounds += shard.flushes.rounds;
        sum.files += shard.flushes.files;
        sum.nanoseconds += shard.flushes.nanoseconds;
    }
    to.add(metric::flush_rounds, static_cast<double>(sum.rounds));
    to.add(metric::flush_files, static_cast<double>(sum.files));
    to.add(metric::flush_seconds, static_cast<double>(sum.nanoseconds) / 1e9);
}

void add_cleaning(page& to, const std::vector<shard_numbers>& shards) {
    replication::cleaner_counters sum;
    double dirtiest = 0;
    for (const auto& shard : shards) {
        sum.passes += shard.cleaning.passes;
        sum.bytes_read += shard.cleaning.bytes_read;
        sum.bytes_written += shard.cleaning.bytes_written;
        sum.nanoseconds += shard.cleaning.nanoseconds;
        sum.uncleanable += shard.cleaning.uncleanable;
        dirtiest = std::max(dirtiest, shard.dirty_ratio);
    }
    to.add(metric::cleaner_passes, static_cast<double>(sum.passes));
    to.add(metric::cleaner_read, static_cast<double>(sum.bytes_read));
    to.add(metric::cleaner_written, static_cast<double>(sum.bytes_written));
    to.add(metric::cleaner_seconds, static_cast<double>(sum.nanoseconds) / 1e9);
    to.add(metric::uncleanable, static_cast<double>(sum.uncleanable));
    to.add(metric::dirty_percent, dirtiest * 100);
}

void add_request_memory(page& to, const std::vector<shard_numbers>& shards) {
    std::size_t taken = 0;
    std::uint64_t evictions = 0;
    for (const auto& shard : shards) {
        taken += shard.request_memory;
        evictions += shard.evictions;
    }
    to.add(metric::request_memory, static_cast<double>(taken));
    to.add(metric::evicted, static_cast<double>(evictions));
}

void add_throttles(page& to, const std::vector<shard_numbers>& shards) {
    for (std::size_t kind = 0; kind < security::quota_keys.size(); ++kind) {
        api::throttle_count sum;
        for (const auto& shard : shards) {
            sum.pauses += shard.throttles[kind].pauses;
            sum.time_ms += shard.throttles[kind].time_ms;
        }
        const metric_labels labels{{"quota", std::string(security::quota_keys[kind])}};
        to.add(metric::throttles, static_cast<double>(sum.pauses), labels);
        to.add(metric::throttle_seconds, static_cast<double>(sum.time_ms) / 1e3, labels);
    }
}

void add_process(page& to) {
    std::ifstream pages("/proc/self/statm");
    std::uint64_t total = 0;
    std::uint64_t resident = 0;
    pages >> total >> resident;
    constexpr double page_size = 4096;
    to.add(metric::memory, static_cast<double>(resident) * page_size);
    rusage usage{};
    ::getrusage(RUSAGE_SELF, &usage);
    const auto seconds = [](const timeval& time) {
        return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_usec) / 1e6;
    };
    to.add(metric::cpu, seconds(usage.ru_utime) + seconds(usage.ru_stime));
    std::size_t files = 0;
    if (DIR* directory = ::opendir("/proc/self/fd")) {
        while (::readdir(directory) != nullptr)
            ++files;
        ::closedir(directory);
    }
    to.add(metric::open_files, static_cast<double>(files));
    rlimit limit{};
    if (::getrlimit(RLIMIT_NOFILE, &limit) == 0)
        to.add(metric::open_files_max, static_cast<double>(limit.rlim_cur));
}

}  // namespace

io::task<std::vector<metric_family>> gather_metrics(metrics_sources from) {
    page made;
    std::vector<shard_numbers> shards;
    const auto& parts = from.node.shards();
    auto& home = parts.front()->home;
    auto& member = from.node.member();
    for (std::size_t index = 0; index < parts.size(); ++index) {
        auto read = [&part = *parts[index], &memory = *from.limits.memory[index]] {
            return read_shard(part, memory);
        };
        shards.push_back(
            co_await io::submit<decltype(read)>(home, parts[index]->home, std::move(read)));
        made.add(metric::shard_cpu, shards.back().cpu_seconds, {{"shard", std::to_string(index)}});
    }
    add_requests(made, shards);
    const auto image = parts.front()->replicas->snapshot();
    add_quorum(made, member, *image);
    const auto* local = member.gateway().local();
    auto build = [&, is_offline = member.log().is_offline(),
                  is_active = local && local->is_active()] {
        add_partitions(made, shards, is_offline, add_cluster(made, *image, is_active));
        add_replicas(made, shards, *image);
        add_topics(made, shards, *image);
        add_disk(made, parts.front()->services->disk);
        add_process(made);
    };
    co_await io::run_blocking(home, from.builder, std::move(build));
    add_trust(made, from);
    add_flushes(made, shards);
    add_cleaning(made, shards);
    add_request_memory(made, shards);
    add_throttles(made, shards);
    network::server_counts traffic;
    for (std::size_t index = 0; index < from.servers.size(); ++index) {
        auto counting = from.servers[index]->counts();
        const auto counts = co_await std::move(counting);
        const metric_labels labels{{"listener", from.listeners[index]}};
        made.add(metric::connections, static_cast<double>(counts.connections), labels);
        made.add(metric::connections_accepted, static_cast<double>(counts.accepted), labels);
        made.add(metric::connections_refused, static_cast<double>(counts.refused), labels);
        made.add(metric::logins_succeeded, static_cast<double>(counts.logins.succeeded), labels);
        made.add(metric::logins_renewed, static_cast<double>(counts.logins.renewed), labels);
        made.add(metric::logins_failed, static_cast<double>(counts.logins.failed), labels);
        made.add(metric::logins_expired, static_cast<double>(counts.logins.expired), labels);
        traffic.bytes_in += counts.bytes_in;
        traffic.bytes_out += counts.bytes_out;
    }
    made.add(metric::bytes_in, static_cast<double>(traffic.bytes_in));
    made.add(metric::bytes_out, static_cast<double>(traffic.bytes_out));
    co_return made.take();
}

}  // namespace weir::broker::server
