// Fetch (key 1): batches from logs, sent from the page cache by sendfile.
//   v4+    isolation level (KIP-98): read_committed reads up to the last stable offset, and is told
//          which transactions were aborted
//   v7+    sessions (KIP-227);  v9+ leader epochs (KIP-320)
//   v10+   zstd; earlier versions get it too, as from Kafka 4.3
//   v11+   a consumer may read from a follower in its rack (KIP-392)
//   v12+   diverging epoch when the last fetched epoch is another's history
//   v13+   topics by id (KIP-516);  v15+ the replica in a tagged field
// Waits until min_bytes are there or max_wait has passed. The first partition that has records
// gives one whole batch even above the limits (KIP-74).
// A follower reads up to the end of the log, and its fetch offset acknowledges all below it.
#include <algorithm>
#include <deque>
#include <vector>

#include "broker/api/authorization.hpp"
#include "broker/api/cluster_description.hpp"
#include "broker/api/request_quota.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"

namespace weir::broker::api {
namespace {

using partition_data = protocol::fetch_response::partition_data;

constexpr auto markers_wait_max = std::chrono::milliseconds(20);

// What one pass over the partitions found.
struct fetch_round {
    std::deque<partition_data> answers;  // as the session's partitions
    std::vector<io::file_slice> slices;
    std::size_t bytes = 0;
    std::size_t bytes_awaited = 0;  // without those of partitions that have only markers
    bool failed = false;            // an error is told at once
    bool committed_only = false;    // isolation level read_committed
    bool has_news = false;          // for a follower, without records
    bool is_beyond_end = false;     // a consumer's offset, in any partition
};

// Who fetches, and how much.
struct fetcher {
    std::size_t bytes_max = 0;
    bool committed_only = false;
    node_id follower = no_node;
    std::int64_t broker_epoch = -1;
    bool acknowledges = true;  // only in the first pass of a request
    bool may_use_follower = false;
    std::vector<node_id> nearby;  // the brokers in a consumer's rack, if this one is not
    replication::throttle* throttle = nullptr;
};

struct read_outcome {
    error_code error = error_code::none;
    replication::fetched found;
    log::epoch_end diverging;
    node_id preferred = no_node;
    bool is_beyond_end = false;
};

// Wakes the fetch on its own shard when a partition on this or another shard advances. Shared with
// what is posted meanwhile; `waiting` becomes null when the fetch has gone on.
struct fetch_signal {
    network::connection_info* waiting = nullptr;
    bool is_raised = false;  // perhaps while the fetch was reading on another shard
};

class fetch_watcher final : public replication::watcher {
  public:
    fetch_watcher(io::shard& home, const fetcher& who, std::shared_ptr<fetch_signal> signal,
                  bool local)
        : home_(home), who_(who), local_(local), signal_(std::move(signal)) {}

    bool reads_committed() const override { return who_.committed_only; }
    bool reads_uncommitted() const override { return who_.follower != no_node; }

    void partition_advanced() override {
        if (local_) return notify(*signal_);
        home_.post([signal = signal_] { notify(*signal); });
    }

  private:
    static void notify(fetch_signal& signal) {
        signal.is_raised = true;
        if (signal.waiting != nullptr) signal.waiting->changed.notify_all();
    }

    io::shard& home_;
    const fetcher& who_;
    bool local_;
    std::shared_ptr<fetch_signal> signal_;
};

// The next three run on the partition's shard.
std::expected<replication::fetched, error_code> read_for_follower(replication::partition& partition,
                                                                  const fetch_partition& wish,
                                                                  replication::fetch_wish read,
                                                                  const fetcher& who,
                                                                  io::time_point now) {
    const auto& log = partition.log();
    if (who.acknowledges && read.from >= log.start_offset() && read.from <= log.end_offset()) {
        const auto error = partition.note_fetch({.follower = who.follower,
                                                 .broker_epoch = who.broker_epoch,
                                                 .from = read.from,
                                                 .log_start = wish.log_start_offset});
        if (error != error_code::none) return std::unexpected(error);
    }
    const bool is_throttled = partition.policy().is_throttled_as_leader &&
                              !partition.leadership()->is_in_sync(who.follower);
    if (is_throttled && who.throttle->free_at() > now) read = {.from = read.from};
    auto found = partition.fetch_for(who.follower, read);
    if (found && is_throttled) who.throttle->record(found->slice.length, now);
    return found;
}

// The most advanced in-sync follower among those near the consumer that have the offset.
node_id nearby_replica(const replication::partition& partition, offset from, const fetcher& who) {
    const auto* leader = partition.leadership();
    const replication::follower_state* best = nullptr;
    if (who.nearby.empty() || !leader) return no_node;
    for (const auto& each : leader->followers()) {
        const bool fits = controller::has_node(who.nearby, each.id) &&
                          leader->is_in_sync(each.id) && each.log_start <= from && from <= each.end;
        if (fits && (!best || each.end > best->end)) best = &each;
    }
    return best ? best->id : no_node;
}

read_outcome read_one(const replication::partition_ref& partition, const fetch_partition& wish,
                      const replication::fetch_wish& read, const fetcher& who, io::time_point now) {
    read_outcome outcome;
    outcome.error = partition && who.may_use_follower
                        ? partition->check_reader(wish.current_leader_epoch)
                        : check_leader(partition, wish.current_leader_epoch);
    if (outcome.error != error_code::none) return outcome;
    const auto start = partition->log().start_offset();
    // An offset below the start is out of range, whatever its epoch (KAFKA-12996).
    if (wish.last_fetched_epoch != no_leader_epoch && wish.fetch_offset >= start) {
        const auto end = partition->end_of_epoch(wish.last_fetched_epoch);
        if (end.epoch == no_leader_epoch) return {.error = error_code::offset_out_of_range};
        const bool diverges = end.epoch < wish.last_fetched_epoch || end.end < wish.fetch_offset;
        if (diverges) outcome.diverging = end;
    }
    outcome.preferred = nearby_replica(*partition, wish.fetch_offset, who);
    if (outcome.diverging.end != no_offset || outcome.preferred != no_node) {
        outcome.found = {.high_watermark = partition->high_watermark(),
                         .last_stable = partition->last_stable_offset(),
                         .log_start = start};
        return outcome;
    }
    auto found = who.follower == no_node ? partition->fetch(read)
                                         : read_for_follower(*partition, wish, read, who, now);
    if (!found) {
        const bool is_beyond_end = wish.fetch_offset > partition->log().end_offset();
        return {.error = found.error(), .is_beyond_end = is_beyond_end && who.follower == no_node};
    }
    outcome.found = std::move(*found);
    return outcome;
}

partition_data empty_answer(const fetch_partition& wish, error_code error) {
    partition_data answer;
    answer.partition_index = wish.key.partition;
    answer.error_code = error;
    answer.high_watermark = no_offset;
    answer.records = {.present = true};
    answer.aborted_transactions.reset();
    return answer;
}

void tell_aborted(partition_data& answer, const std::vector<log::aborted_transaction>& aborted) {
    auto& told = answer.aborted_transactions.emplace();
    for (const auto& each : aborted) {
        auto& row = told.emplace_back();
        row.producer_id = each.producer;
        row.first_offset = each.first;
    }
}

partition_data make_answer(const fetch_partition& wish, read_outcome& outcome, fetch_round& round) {
    auto answer = empty_answer(wish, outcome.error);
    round.is_beyond_end |= outcome.is_beyond_end;
    if (outcome.error == error_code::none) {
        answer.high_watermark = outcome.found.high_watermark;
        answer.last_stable_offset = outcome.found.last_stable;
        answer.log_start_offset = outcome.found.log_start;
    }
    if (round.committed_only) tell_aborted(answer, outcome.found.aborted);
    answer.diverging_epoch.epoch = outcome.diverging.epoch;
    answer.diverging_epoch.end_offset = outcome.diverging.end;
    if (outcome.found.slice.length > 0) {
        auto& slice = outcome.found.slice;
        answer.records.external_size = slice.length;
        answer.records.external_index = static_cast<std::uint32_t>(round.slices.size());
        round.bytes += slice.length;
        if (outcome.found.has_records) round.bytes_awaited += slice.length;
        round.slices.push_back(std::move(slice));
    }
    answer.preferred_read_replica = outcome.preferred;
    round.has_news = round.has_news || outcome.found.has_news;
    const bool urgent = outcome.diverging.end != no_offset || outcome.preferred != no_node;
    round.failed = round.failed || outcome.error != error_code::none || urgent;
    return answer;
}

const controller::topic_image* topic_of(const services& node, const fetch_key& key) {
    return key.name.empty() ? node.image().topic(key.topic) : node.image().topic(key.name);
}

// A follower sees uncommitted records and moves the high watermark, so READ is not enough.
bool may_fetch(const request_context& context, const fetcher& who, const fetch_key& key,
               const controller::topic_image* topic) {
    if (who.follower != no_node)
        return authorize(context, acl_operation::cluster_action, acl_resource::cluster());
    if (!topic && key.name.empty()) return true;  // UNKNOWN_TOPIC_ID follows
    return authorize(context, acl_resource::topic(topic ? topic->name : key.name));
}

// ACLs are checked in every pass, so a revoked right also stops a waiting fetch and a session.
io::task<fetch_round> read_all(request_context& context, const std::vector<fetch_partition>& wishes,
                               const fetcher& who) {
    auto& node = context.node;
    const auto now = node.shard.now();
    fetch_round round{.committed_only = who.committed_only};
    topic_id allowed;  // neighbouring partitions of a topic share one check
    for (const auto& wish : wishes) {
        const auto* topic = topic_of(node, wish.key);
        const bool exists = topic && node.image().partition(topic->id, wish.key.partition);
        const bool needs_check = node.access && (!topic || topic->id != allowed);
        const bool is_denied = needs_check && !may_fetch(context, who, wish.key, topic);
        if (is_denied || !exists) {
            const bool by_id = wish.key.name.empty();
            auto error = by_id && !topic ? error_code::unknown_topic_id
                                         : error_code::unknown_topic_or_partition;
            if (is_denied) error = error_code::topic_authorization_failed;
            auto& answer = round.answers.emplace_back(empty_answer(wish, error));
            answer.aborted_transactions.emplace();
            round.failed = true;
            continue;
        }
        allowed = topic->id;
        const bool first = round.bytes == 0;
        const auto room = who.bytes_max > round.bytes ? who.bytes_max - round.bytes : 0;
        const auto asked = static_cast<std::size_t>(std::max(0, wish.max_bytes));
        const replication::fetch_wish own{
            .from = wish.fetch_offset,
            .max_bytes = static_cast<std::uint32_t>(std::min(room, asked)),
            .at_least_one_batch = first,
            .committed_only = who.committed_only};
        auto read = [&](const replication::partition_ref& partition) {
            return read_one(partition, wish, own, who, now);
        };
        auto outcome = co_await on_partition(node, topic->id, wish.key.partition, std::move(read));
        round.answers.push_back(make_answer(wish, outcome, round));
    }
    co_return round;
}

std::vector<replication::partition_key> keys_of(const services& node,
                                                const std::vector<fetch_partition>& wishes) {
    std::vector<replication::partition_key> keys;
    keys.reserve(wishes.size());
    for (const auto& wish : wishes) {
        const auto* topic = topic_of(node, wish.key);
        if (topic) keys.push_back({.topic = topic->id, .index = wish.key.partition});
    }
    return keys;
}

// Watches (or stops watching) the partitions on all their shards. Both calls must use the same
// keys: a deleted topic can leave this shard's metadata before its partitions are closed.
io::task<void> set_watch(services& node, const std::vector<replication::partition_key>& keys,
                         std::vector<std::unique_ptr<fetch_watcher>>& watchers, bool on) {
    for (const auto& key : keys) {
        auto& watcher = *watchers[node.replicas.shard_of(key.topic, key.index)];
        auto change = [&watcher, on](const replication::partition_ref& partition) {
            if (!partition) return;
            on ? partition->watch(watcher) : partition->unwatch(watcher);
        };
        co_await on_partition(node, key.topic, key.index, std::move(change));
    }
}

// Waits until there is enough, or time is up, or the client has gone. The marker of a transaction
// alone is not worth an answer as long as the next transaction may come with it; neither is a new
// high watermark for a follower.
io::task<fetch_round> read_until_enough(request_context& context,
                                        const protocol::fetch_request& request,
                                        const std::vector<fetch_partition>& wishes, fetcher who) {
    auto& node = context.node;
    const auto bytes_min = static_cast<std::size_t>(std::max(0, request.min_bytes));
    const auto deadline =
        node.shard.now() + std::chrono::milliseconds(std::max(0, request.max_wait_ms));
    const auto markers_deadline = std::min(deadline, node.shard.now() + markers_wait_max);
    auto round = co_await read_all(context, wishes, who);
    who.acknowledges = false;
    const auto enough = [&] { return round.failed || round.bytes_awaited >= bytes_min; };
    if (enough() || wishes.empty() || request.max_wait_ms <= 0) co_return round;

    auto signal = std::make_shared<fetch_signal>();
    signal->waiting = &context.connection;
    std::vector<std::unique_ptr<fetch_watcher>> watchers;
    for (const auto& shard : node.shards) {
        const bool local = shard.shard == &node.shard;
        watchers.push_back(std::make_unique<fetch_watcher>(node.shard, who, signal, local));
    }
    const auto watched = keys_of(node, wishes);
    co_await set_watch(node, watched, watchers, true);
    // What came between the read and the watch is seen by reading again.
    bool in_time = true;
    for (;;) {
        signal->is_raised = false;
        round = co_await read_all(context, wishes, who);
        if (enough() || !in_time || context.connection.ending) break;
        const auto until = round.bytes >= bytes_min || round.has_news ? markers_deadline : deadline;
        in_time = signal->is_raised ? node.shard.now() < until
                                    : co_await context.connection.changed.wait_until(until);
    }
    signal->waiting = nullptr;
    co_await set_watch(node, watched, watchers, false);
    co_return round;
}

// A leader that was replaced while it was paused lacks the latest records. OFFSET_OUT_OF_RANGE
// would make a consumer reset its position, so the consumer is sent to look for the leader.
io::task<void> doubt_log_end(services& node, fetch_round& round) {
    if (node.image().brokers().size() < 2) co_return;
    if (co_await io::submit(node.shard, node.controller_shard, node.has_session)) co_return;
    for (auto& each : round.answers) {
        if (each.error_code == error_code::offset_out_of_range)
            each.error_code = error_code::not_leader_or_follower;
    }
}

// Counts only the round that is sent. Neighbouring partitions of a topic share one lookup.
void count_fetch(services& node, const std::vector<fetch_partition>& wishes,
                 const fetch_round& round) {
    const fetch_key* last = nullptr;
    topic_counts* counts = nullptr;
    for (std::size_t index = 0; index < wishes.size(); ++index) {
        const auto& key = wishes[index].key;
        if (!last || last->topic != key.topic || last->name != key.name) {
            const auto* topic = topic_of(node, key);
            counts = topic ? &node.traffic[topic->id] : nullptr;
            last = &key;
        }
        if (!counts) continue;
        const auto& answer = round.answers[index];
        ++counts->fetches;
        counts->failed_fetches += answer.error_code == error_code::none ? 0 : 1;
        counts->bytes_out += answer.records.external_size;
    }
}

fetcher fetcher_of(const request_context& context, const protocol::fetch_request& request) {
    const auto& node = context.node;
    const auto follower = std::max({request.replica_id, request.replica_state.replica_id, no_node});
    fetcher who{.bytes_max = static_cast<std::size_t>(
                    std::clamp(request.max_bytes, 0, node.config.fetch_max_bytes)),
                .committed_only = request.isolation_level == 1 && follower == no_node,
                .follower = follower,
                .broker_epoch = request.replica_state.replica_epoch,
                // A consumer without a rack would reset its position if this follower lags.
                .may_use_follower = follower == no_node && !request.rack_id.empty(),
                .throttle = &node.leader_throttle};
    if (context.quota && follower == no_node) {
        who.bytes_max = context.quota->limit_fetch(who.bytes_max);
    } else if (context.quota &&
               is_allowed(context, acl_operation::cluster_action, acl_resource::cluster())) {
        context.quota->exempt_time();
    }
    const bool is_elsewhere = !request.rack_id.empty() && node.config.rack != request.rack_id;
    if (!node.config.cluster.reads_by_rack || !who.may_use_follower || !is_elsewhere) return who;
    for (const auto& [id, broker] : node.image().brokers()) {
        if (broker.rack == request.rack_id && broker.is_active()) who.nearby.push_back(id);
    }
    return who;
}

void add_answer(protocol::fetch_response& response, const fetch_key& key, partition_data answer) {
    const bool same = !response.responses.empty() &&
                      response.responses.back().topic_id == key.topic &&
                      response.responses.back().topic == key.name;
    if (!same) {
        auto& topic = response.responses.emplace_back();
        topic.topic_id = key.topic;
        topic.topic = key.name;
    }
    response.responses.back().partitions.push_back(std::move(answer));
}

}  // namespace

io::task<protocol::fetch_response> fetch(request_context& context,
                                         protocol::fetch_request request) {
    auto& node = context.node;
    protocol::fetch_response response;
    auto opened = node.fetch_sessions.open(request, context.version, node.shard.now());
    if (!opened) {
        response.error_code = opened.error();
        co_return response;
    }
    request.topics.clear();
    // A copy: the session may be changed by another connection while this fetch waits.
    const std::vector<fetch_partition> wishes(opened->session->partitions().begin(),
                                              opened->session->partitions().end());
    if (opened->session_id == 0 && !opened->changes_only) opened->session.reset();
    const auto who = fetcher_of(context, request);
    auto round = co_await read_until_enough(context, request, wishes, who);
    if (round.is_beyond_end) co_await doubt_log_end(node, round);
    if (context.quota && who.follower == no_node && !context.quota->admit_fetch(round.bytes)) {
        // Over the quota: a session stays as it is, and none begins.
        if (opened->changes_only) {
            response.session_id = opened->session_id;
        } else {
            node.fetch_sessions.close(opened->session_id);
        }
        co_return response;
    }
    if (who.follower == no_node) {
        count_fetch(node, wishes, round);
    } else {
        node.replicated_bytes_out += round.bytes;
    }
    response.session_id = opened->session_id;
    for (const auto& wish : wishes) {
        auto answer = std::move(round.answers.front());
        round.answers.pop_front();
        if (answer.error_code != error_code::none) {
            point_to_leader(context, topic_of(node, wish.key), wish.key.partition, answer,
                            response);
        }
        const bool news = !opened->session || opened->session->must_tell(wish.key, answer);
        if (news || !opened->changes_only) add_answer(response, wish.key, std::move(answer));
    }
    context.slices = std::move(round.slices);
    co_return response;
}

}  // namespace weir::broker::api
