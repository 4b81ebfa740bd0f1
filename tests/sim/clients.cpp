#include "tests/sim/clients.hpp"

#include "broker/protocol/messages/produce_response.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

namespace {

constexpr io::duration stale_time_max = 70s;  // longer than all faults of a run
constexpr target consumed_log = leader_of(plain_topic, 0);

}  // namespace

clients::clients(world& in, wire& network, referee& judge, workload_options options)
    : world_(in),
      referee_(judge),
      options_(std::move(options)),
      host_(in, network, judge, options_.brokers),
      tasks_(host_.home) {
    host_.home.post([this] { tasks_.spawn(begin()); });
}

io::task<void> clients::begin() {
    client via(host_);
    auto plan = plan_for(plain_topic, {{"segment.ms", "7000"}});
    plan.partitions = plain_partitions;
    co_await via.create(plan);
    for (int partition = 0; partition < plain_partitions; ++partition)
        tasks_.spawn(run_producer(partition));
    tasks_.spawn(run_consumer());
    tasks_.spawn(run_transactions(false));
    if (world_.chance(30)) tasks_.spawn(run_leader_acks());
    if (world_.chance(35)) {
        begin_group();
    } else {
        tasks_.spawn(run_offset_commits());
    }
    co_await begin_changes(via);
    has_begun_ = true;
    co_await via.stop();
}

// Returns whether the next round is the last.
io::task<bool> clients::rest() {
    auto& home = host_.home;
    co_await io::sleep_until(home, home.now() + world_.between(0ms, options_.pause_max));
    co_return is_finishing_;
}

topic_plan clients::plan_for(std::string_view topic, topic_configs configs) const {
    configs["min.insync.replicas"] = std::to_string(options_.min_isr);
    return {.name = std::string(topic),
            .replication_factor = options_.replicas,
            .configs = std::move(configs)};
}

io::task<void> clients::run_producer(int partition) {
    client via(host_);
    const auto as = co_await via.init_producer(std::nullopt);
    auto& sequence = progress_.at(static_cast<std::size_t>(partition));
    for (bool is_last = false; !is_last; ++sequence) {
        is_last = co_await rest();
        const record next{.value = std::string(1 + world_.random().below(600), 'x'),
                          .sequence = sequence};
        (void)co_await via.produce(as, leader_of(plain_topic, partition), next);
    }
    co_await via.stop();
}

// These writes continue below the minimum ISR, so leaders get long tails that are not committed.
io::task<void> clients::run_leader_acks() {
    client via(host_);
    const auto& known = referee_.history_of(consumed_log.directory());
    for (bool is_done = false; !is_done;) {
        const bool is_last = co_await rest();
        auto batch = via.batch_of({}, {.value = fmt::format("acks=1 {}", world_.random().next())});
        auto request = client::request_for({}, consumed_log, batch);
        request.acks = 1;
        const auto epoch = known.newest_epoch();
        const auto answer = co_await via.attempt<produce_response>(consumed_log, request, 12);
        const auto* result = answer ? &answer->responses.at(0).partition_responses.at(0) : nullptr;
        if (!result || result->error_code != error_code::none) continue;
        is_done = is_last;
        // The response does not name the epoch of the append.
        if (epoch != known.newest_epoch() || known.leaders.at(epoch) != via.last_asked.value()) {
            continue;
        }
        receipts_.push_back(
            {.at = result->base_offset, .epoch = epoch, .crc = batch_view::unchecked(batch).crc()});
    }
    co_await via.stop();
}

// With acks=1, a batch may be lost only together with its leader's epoch.
void clients::check_receipts() {
    const auto& known = referee_.history_of(consumed_log.directory());
    for (const auto& each : receipts_) {
        const auto found = known.batches.find(each.at);
        const bool is_there = found != known.batches.end();
        const bool may_be_lost =
            is_there ? found->second.epoch != each.epoch : known.newest_epoch() > each.epoch;
        if (may_be_lost || (is_there && found->second.crc == each.crc)) continue;
        world_.fail(
            fmt::format("{}: offset {} was acknowledged with acks=1 and is lost in epoch {}",
                        known.name, each.at, each.epoch));
    }
}

io::task<void> clients::run_consumer() {
    client via(host_);
    const bool uses_followers = world_.chance(30);
    for (bool is_last = false; !is_last;) {
        is_last = co_await rest();
        if (world_.chance(30)) (void)co_await via.high_watermark(consumed_log);
        if (uses_followers) via.forget();
        const auto asked = uses_followers ? any_broker : consumed_log;
        const auto answer = co_await via.fetch(asked, consumed_log, consumed_until_);
        const auto& data = answer->responses[0].partitions[0];
        if (uses_followers && data.error_code == error_code::offset_out_of_range) continue;
        if (data.error_code != error_code::none) {
            world_.fail(
                fmt::format("Fetch from {} failed with {}", consumed_until_, data.error_code));
        }
        base::bytes_view left = data.records.memory;
        while (const auto batch = batch_view::parse(left)) {
            referee_.confirm(consumed_log.directory(), consumed_until_, batch->crc());
            via.note_epoch(consumed_log, batch->partition_leader_epoch());
            consumed_until_ = batch->next_offset();
            left = left.subspan(batch->size());
        }
        std::vector<log::aborted_transaction> aborted;
        if (data.aborted_transactions) {
            for (const auto& each : *data.aborted_transactions)
                aborted.push_back({.producer = each.producer_id, .first = each.first_offset});
        }
        filter_aborted(data.records.memory, std::move(aborted), consumed_);
    }
    co_await via.stop();
}

// As in Kafka, a coordinator that has been replaced answers reads until it learns of that.
io::task<void> clients::await_offset(client& via, std::string group, std::set<offset> possible) {
    for (const auto limit = world_.now() + stale_time_max;; via.forget()) {
        const auto found = co_await via.committed(group);
        if (possible.contains(found)) break;
        if (world_.now() > limit) {
            world_.fail(fmt::format("group {} has offset {}, not its last one", group, found));
        }
        co_await rest();
    }
}

io::task<void> clients::run_offset_commits() {
    client via(host_);
    const group_member self{.group = "plain"};
    std::set<offset> in_doubt;  // an attempt to commit these may arrive after a later one
    offset position;
    for (bool is_last = false; !is_last;) {
        position = position + 1;
        via.has_doubt = false;
        const auto error = co_await via.commit(self, position);
        if (error != error_code::none)
            world_.fail(fmt::format("OffsetCommit failed with {}", error));
        if (via.has_doubt) in_doubt.insert(position);
        is_last = co_await rest() || co_await rest();
        auto possible = in_doubt;
        possible.insert(position);
        co_await await_offset(via, self.group, std::move(possible));
    }
    co_await via.stop();
}

void clients::check_results() {
    check_transactions();
    check_receipts();
    const auto& known = referee_.history_of(consumed_log.directory());
    auto wanted = known.visible();
    std::erase_if(wanted, [this](offset at) { return at >= consumed_until_; });
    if (consumed_ != wanted && !known.has_holes) {
        world_.fail("the read_committed consumer has not shown exactly the committed records");
    }
}

}  // namespace weir::sim
