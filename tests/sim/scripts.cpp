// Fixed sequences of requests and faults that random runs reach too rarely. The referee's
// invariants hold throughout, and at the end every replica must match the history.
#include <unistd.h>

#include "broker/protocol/messages/produce_response.hpp"
#include "tests/sim/scenario.hpp"
#include "tests/sim/stage.hpp"

namespace weir::sim {
namespace {

using broker::error_code;
using broker::node_id;
using broker::offset;

constexpr const char* rare_checkpoints =
    "log.flush.offset.checkpoint.interval.ms=600000\n"
    "replica.high.watermark.checkpoint.interval.ms=600000\n";
constexpr const char* frequent_checkpoints = "log.flush.offset.checkpoint.interval.ms=1000\n";
constexpr int race_rounds = 12;

topic_plan on(stage::nodes replicas, topic_configs configs = {}) {
    return {.name = std::string(plain_topic),
            .replicas = std::move(replicas),
            .configs = std::move(configs)};
}

topic_configs eager_compaction() {
    return {{"cleanup.policy", "compact"},
            {"segment.ms", "300"},
            {"delete.retention.ms", "500"},
            {"min.cleanable.dirty.ratio", "0.01"}};
}

// With a short segment.ms, each record gets its own segment.
void write_slowly(stage& at, int count) {
    for (; count > 0; --count) {
        at.write(first_log, 1, {.key = "filler", .value = "x"});
        at.idle(1s);
    }
}

std::string segment_path(int base) {
    return fmt::format("{}/{:020}.log", first_log.directory(), base);
}

void damage_last_batch(machine& of, int segment) {
    const auto path = segment_path(segment);
    of.disk().rot(path, of.disk().size_of(path) - 1);
}

// New replicas copy a log with gaps, and crash before their first checkpoint.
void gaps_then_crash(stage& at) {
    at.begin(rare_checkpoints);
    at.create(on({2}, eager_compaction()));
    at.write(first_log, 1, {.key = "kept", .value = "x"});
    write_slowly(at, 5);
    at.run(
        at.via->configure(plain_topic, {{"cleanup.policy", "delete"}, {"segment.ms", "600000"}}));
    at.idle(1s);
    at.write(first_log, 5);
    at.move(first_log, {2, 3, 4});
    at.kill({2});
    at.await_isr(first_log, {3, 4});
    at.kill({3, 4});
    at.restart({3, 4});
    at.write(first_log, 1);
}

// The operator submits the old assignment while only a new replica has all records.
void reassignment_rolled_back(stage& at) {
    at.begin();
    at.create(on({2}, {{"min.insync.replicas", "1"}}));
    at.stop({4});
    at.run(at.via->reassign(first_log, {3, 4}));
    at.await_isr(first_log, {2, 3});
    at.stop({2});
    at.write(first_log, 5);
    at.stop({3});
    at.restart({2});
    at.run(at.via->reassign(first_log, {2}));
    at.restart({3, 4});
    at.write(first_log, 1);
}

// The last eligible replica is away while another topic is created again.
void topic_recreated_meanwhile(stage& at) {
    at.begin();
    const topic_plan other{.name = std::string(recreated_prefix), .replicas = {2, 3, 4}};
    at.create(on({2, 3, 4}));
    at.create(other);
    at.write(first_log, 5);
    at.write(leader_of(other.name), 5);
    at.idle(1s);
    at.stop({4, 3});
    at.run(at.via->delete_topic(other.name));
    at.create(other);
    at.host(2).replace_disk({}, until_started);
    at.restart({3});
    at.await_leader(first_log, 3);
}

// Eligible leader replicas are turned on while the brokers run, and all of them crash later.
void feature_raised(stage& at) {
    at.begin();
    at.run(at.via->use_eligible_replicas(false));
    at.create(on({2, 3, 4}));
    for (const int node : {2, 3, 4}) {
        at.stop({node});
        at.finish();
    }
    at.run(at.via->use_eligible_replicas(true));
    at.write(first_log, 5);
    at.stop({4, 3});
    at.kill({2});
    at.restart({3});
    at.await_leader(first_log, 3);
}

void min_isr_set_to_its_value(stage& at) {
    at.begin();
    const topic_configs minimum = {{"min.insync.replicas", "2"}};
    at.create(on({3, 4}, minimum));
    at.write(first_log, 5);
    at.stop({4, 3});
    at.run(at.via->configure(plain_topic, minimum));
    at.restart({4});
    at.await_leader(first_log, 4);
}

void longest_name_recreated(stage& at) {
    at.begin();
    topic_plan plan{.name = std::string(recreated_prefix)};
    plan.name.resize(topic_name_max, 'x');
    at.create(plan);
    at.write(leader_of(plan.name), 1);
    at.run(at.via->delete_topic(plan.name));
    at.create(plan);
    at.write(leader_of(plan.name), 1);
    at.via->forget();  // it refers to the name
}

// A replica is away for longer than delete.retention.ms.
void key_deleted_meanwhile(stage& at) {
    at.begin();
    at.create(on({2, 3, 4}, eager_compaction()));
    at.write(first_log, 1, {.key = "deleted", .value = "x"});
    at.stop({4});
    at.write(first_log, 1, {.key = "deleted"});
    write_slowly(at, 8);
}

void missing_segment(stage& at) {
    at.begin();
    at.create(on({2, 3, 4}, {{"segment.ms", "300"}}));
    write_slowly(at, 5);
    at.stop({2});
    at.expect(at.host(2).disk().remove(segment_path(2)).has_value(), "a segment to remove");
}

// A new disk has to be filled from a leader with a damaged batch.
void damaged_batch_on_leader(stage& at) {
    at.begin();
    at.create(on({2, 3, 4}, {{"segment.ms", "300"}}));
    write_slowly(at, 5);
    at.referee_.allow_damage(first_log.directory(), 2);
    damage_last_batch(at.host(2), 2);
    at.host(4).replace_disk({}, until_started);
}

// All replicas crash, and the first to return is damaged above its checkpoint.
void damaged_replica_returns_first(stage& at) {
    at.begin(std::string(rare_checkpoints) + "weir.journal.bytes=0\n");
    at.create(on({2, 3, 4}));
    at.write(first_log, 5);
    at.kill({4});
    at.await_isr(first_log, {2, 3});
    at.kill({2, 3});
    at.await_leader(first_log, -1);
    at.host(3).disk().rot(segment_path(0), 65);
    at.restart({3});
    at.idle(2s);
}

// After a power loss, a leader has records of an earlier epoch only in its journal.
void leader_restored_from_journal(stage& at) {
    at.begin(rare_checkpoints);
    auto plan = on({2, 3, 4});
    plan.partitions = 12;
    at.create(plan);
    // A shard uses its journal only after some syncs.
    for (int partition = 1; partition < plan.partitions; ++partition)
        at.write(leader_of(plain_topic, partition), 12);
    at.write(first_log, 5);
    at.move(first_log, {2, 3});  // begins an epoch
    at.stop({3});
    at.idle(2s);
    // As if the kernel had stored the segment, but not the topic id.
    at.host(2).kill(0s);
    at.host(2).disk().put("t-0/partition.metadata", {});
    at.idle(2s);
}

// A segment rolls during a transaction, and DeleteRecords moves the log start past its marker.
void marker_below_log_start(stage& at) {
    at.begin(frequent_checkpoints);
    at.create(on({2, 3, 4}, {{"segment.ms", "1000"}}));
    const auto as = at.run(at.via->init_producer("job"));
    for (const int sequence : {0, 1}) {
        at.idle(1200ms);
        at.run(at.via->produce(as, first_log, {.value = "x", .sequence = sequence}));
    }
    at.run(at.via->configure(plain_topic, {{"segment.ms", "600000"}}));
    at.expect(at.run(at.via->end_transaction(as, true)).has_value(), "a commit");
    at.finish();
    at.run(at.via->delete_records(first_log));
    at.write(first_log, 5);
    at.idle(6s);
    at.kill({2, 3, 4});
}

// A follower confirms DeleteRecords, and crashes before its next checkpoint.
void records_deleted_then_crash(stage& at) {
    at.begin(rare_checkpoints);
    at.create(on({2, 3}));
    at.write(first_log, 5);
    at.run(at.via->delete_records(first_log));
    at.kill({2, 3});
    at.restart({3});
    at.await_leader(first_log, 3);
}

// Node 2 coordinates the transactions, and node 4 leads the partitions that they write to.
producer begin_races(stage& at) {
    at.begin();
    auto plan = on({4, 3});
    plan.partitions = 2;
    at.create(plan);
    auto as = at.run(at.via->init_producer("job"));
    as.is_classic = true;
    at.run(at.via->commit({.group = "job"}, offset(5)));
    at.move(leader_of(transactions_topic), {2, 3});
    at.move(leader_of(offsets_topic), {4, 3});
    return as;
}

// KIP-890: the coordinator confirms the transaction to node 4, but its marker arrives there first.
void overtake(stage& at, const producer& as, io::task<void> request) {
    at.wire_.cut(2, 4, 500ms);
    const auto is_answered = at.launch(std::move(request));
    at.idle(100ms);
    at.expect(at.run(at.add_client().end_transaction(as, false)).has_value(), "an abort");
    at.await("a response", is_answered);
    at.idle(1s);
    // Before the transaction's timeout could hide anything.
    at.settle(at.world_.now() + 2s);
}

template <class T>
io::task<void> ignore(io::task<T> step) {
    (void)co_await std::move(step);
}

void offsets_after_abort(stage& at) {
    const auto as = begin_races(at);
    for (int round = 0; round < race_rounds; ++round) {
        at.expect(at.run(at.via->add_group(as)) == error_code::none, "the group to be added");
        overtake(at, as, ignore(at.via->commit_in_transaction(as, offset(100))));
        at.expect(at.run(at.via->committed("job")) == offset(5), "the offset of before");
    }
}

// One partition of the request is in the transaction already, and waits for the other to join.
void records_after_abort(stage& at) {
    begin_races(at);
    for (int round = 0; round < race_rounds; ++round) {
        auto as = at.run(at.via->init_producer("job"));
        as.is_classic = true;
        for (const int partition : {0, 1})
            at.run(at.via->add_partition(as, leader_of(plain_topic, partition)));
        at.run(at.via->produce(as, first_log, {.value = "x", .sequence = 0}));
        auto second = at.via->batch_of(as, {.value = "x", .sequence = 1});
        auto first = at.via->batch_of(as, {.value = "x", .sequence = 0});
        auto request = client::request_for(as, first_log, second);
        request.topic_data[0].partition_data.push_back(
            {.index = broker::partition_index(1), .records = {.present = true, .memory = first}});
        overtake(
            at, as,
            ignore(at.via->attempt<broker::protocol::produce_response>(first_log, request, 11)));
    }
}

// The only replica that is back does not know the high watermark.
void leader_with_old_high_watermark(stage& at) {
    at.begin(rare_checkpoints);
    at.create(on({2, 3, 4}));
    at.write(first_log, 5);
    at.kill({4});
    at.await_isr(first_log, {2, 3});
    at.kill({2, 3});
    at.restart({3});
    at.await_leader(first_log, 3);
    const auto is_answered = at.launch(ignore(at.via->high_watermark(first_log)));
    at.idle(5s);
    at.restart({2});
    at.await("the high watermark", is_answered);
}

void offsets_below_min_isr(stage& at) {
    at.begin();
    at.create(on({2, 3, 4}));
    at.run(at.via->commit({.group = "g"}, offset(4)));
    at.move(leader_of(offsets_topic), {2, 3, 4});
    at.stop({3, 4});
    at.expect(at.run(at.via->committed("g")) == offset(4), "the committed offset");
}

// The leader cannot store the metadata that names its successor.
void leader_with_full_disk(stage& at) {
    at.begin();
    at.create(on({2, 3, 4}));
    at.write(first_log, 1);
    at.host(2).disk().fail_writes(ENOSPC);
    at.run(at.via->create({.name = "other"}));
    at.await_leader(first_log, 3);
    at.via->assume(first_log, node_id(3));
    at.write(first_log, 1);
    auto& reader = at.add_client();
    reader.assume(first_log, node_id(2));
    const auto gets_records = [&] {
        const auto answer = at.run(reader.fetch(first_log, first_log, offset(1)));
        return !answer->responses[0].partitions[0].records.memory.empty();
    };
    for (int polls = 0; !gets_records(); ++polls)
        at.expect(polls < 10, "the consumer to reach the new leader");
    at.host(2).disk().fail_writes(0);
}

void leader_with_hung_disk(stage& at) {
    at.begin("replica.lag.time.max.ms=3000\n");
    at.create(on({2, 3, 4}));
    at.host(2).host().hangs_until = at.world_.now() + 45s;
    at.write(first_log, 1);
}

// Followers name only the partitions that have changed (KIP-227).
void idle_partitions(stage& at) {
    constexpr int records = 20;
    at.begin();
    auto plan = on({2, 3, 4});
    plan.partitions = 100;
    at.create(plan);
    at.write(first_log, 1);
    at.finish();
    const auto before = at.wire_.bytes_between_nodes;
    at.write(first_log, records);
    const auto each = (at.wire_.bytes_between_nodes - before) / records;
    at.expect(each < 3000, fmt::format("under 3000 bytes for a record; it takes {}", each));
}

// Two nodes with new disks found a cluster with the same id, and then the third returns.
void two_histories(stage& at) {
    at.begin("", layout{});
    at.create(on({1, 2, 3}));
    at.world_.after_event = [](process&) {};  // the referee knows only one history
    at.kill({1});
    for (const int node : {2, 3})
        at.host(node).replace_disk({}, until_started);
    at.restart({2, 3});
    for (int number = 0; number < 20; ++number)
        at.run(at.via->create({.name = fmt::format("other{}", number), .replication_factor = 2}));
    at.host(1).start();
    at.await("a node to report the two histories", [&] {
        return std::ranges::any_of(at.machines(), [](machine& each) {
            return each.engine() && each.engine()->member().log().failure().contains("history");
        });
    });
    at.expect(at.host(1).disk().has(first_log.directory() + "/partition.metadata"),
              "the old topic");
}

struct script {
    std::string_view name;
    void (*play)(stage&);
    bool settles = true;
};

constexpr std::array scripts = {
    script{"gaps_then_crash", gaps_then_crash},
    script{"reassignment_rolled_back", reassignment_rolled_back},
    script{"topic_recreated_meanwhile", topic_recreated_meanwhile},
    script{"feature_raised", feature_raised},
    script{"min_isr_set_to_its_value", min_isr_set_to_its_value},
    script{"longest_name_recreated", longest_name_recreated},
    script{"key_deleted_meanwhile", key_deleted_meanwhile},
    script{"missing_segment", missing_segment},
    script{"damaged_batch_on_leader", damaged_batch_on_leader},
    script{"damaged_replica_returns_first", damaged_replica_returns_first},
    script{"leader_restored_from_journal", leader_restored_from_journal},
    script{"marker_below_log_start", marker_below_log_start},
    script{"records_deleted_then_crash", records_deleted_then_crash},
    script{"offsets_after_abort", offsets_after_abort},
    script{"records_after_abort", records_after_abort},
    script{"leader_with_old_high_watermark", leader_with_old_high_watermark},
    script{"offsets_below_min_isr", offsets_below_min_isr},
    script{"leader_with_full_disk", leader_with_full_disk},
    script{"leader_with_hung_disk", leader_with_hung_disk},
    script{"idle_partitions", idle_partitions},
    script{"two_histories", two_histories, false}};

}  // namespace

std::vector<std::string_view> script_names() {
    std::vector<std::string_view> names;
    names.reserve(std::size(scripts));
    for (const auto& each : scripts)
        names.push_back(each.name);
    return names;
}

void run_script(std::string_view name, std::uint64_t seed, bool tells_story, std::uint64_t& trace) {
    const auto& chosen = *std::ranges::find(scripts, name, &script::name);
    stage at(seed, tells_story);
    chosen.play(at);
    if (chosen.settles) at.finish();
    trace = at.world_.trace();
    ::_exit(0);
}

}  // namespace weir::sim
