#include "tests/sim/clients.hpp"

#include "broker/protocol/batch_builder.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_request.hpp"
#include "broker/protocol/messages/alter_partition_reassignments_response.hpp"
#include "broker/protocol/messages/create_topics_request.hpp"
#include "broker/protocol/messages/create_topics_response.hpp"
#include "broker/protocol/messages/end_txn_request.hpp"
#include "broker/protocol/messages/end_txn_response.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/messages/find_coordinator_request.hpp"
#include "broker/protocol/messages/find_coordinator_response.hpp"
#include "broker/protocol/messages/init_producer_id_request.hpp"
#include "broker/protocol/messages/init_producer_id_response.hpp"
#include "broker/protocol/messages/metadata_request.hpp"
#include "broker/protocol/messages/metadata_response.hpp"
#include "broker/protocol/messages/offset_commit_request.hpp"
#include "broker/protocol/messages/offset_commit_response.hpp"
#include "broker/protocol/messages/offset_fetch_request.hpp"
#include "broker/protocol/messages/offset_fetch_response.hpp"
#include "broker/protocol/messages/produce_request.hpp"
#include "broker/protocol/messages/produce_response.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

namespace {

constexpr const char* topic = "t";
constexpr int partitions = 2;
constexpr io::duration request_timeout = 4s;
constexpr io::duration stale_time_max = 70s;  // longer than all faults of a run

// Where a request goes.
struct target {
    enum class kind : std::int8_t { group, transaction, leader, any };  // as FindCoordinator's
    kind is = kind::any;
    int partition = 0;
    auto operator<=>(const target&) const = default;
};
constexpr target any_broker;
constexpr target group_coordinator{.is = target::kind::group};
constexpr target transaction_coordinator{.is = target::kind::transaction};

target leader_of(int partition) {
    return {.is = target::kind::leader, .partition = partition};
}

std::string log_of(int partition) {
    return fmt::format("{}-{}", topic, partition);
}

// Also what Kafka's clients retry although the protocol does not call it retriable.
bool is_passing(error_code error) {
    return is_retriable(error) || error == error_code::invalid_replication_factor;
}

}  // namespace

// The connections of one workload, and what it believes about leaders and coordinators.
class clients::session {
  public:
    explicit session(clients& of)
        : of_(of), links_({.home = of.home_, .network = *of.connector_, .client_id = "sim"}) {}

    // Repeats the request until `error_of(response)` is not retriable.
    template <class Response, class Request, class ErrorOf>
    io::task<rpc::answer<Response>> insist(target to, const Request& request, ErrorOf error_of,
                                           std::int16_t version_max) {
        for (std::set<error_code> told;;) {
            auto& node = known_.try_emplace(to, no_node).first->second;
            if (node == no_node) node = co_await find(to);
            auto error = error_code::leader_not_available;
            if (node != no_node) {
                auto answer = co_await call<Response>(node, request, version_max);
                error = answer ? error_of(**answer) : error_code::network_exception;
                if (!is_passing(error)) co_return std::move(*answer);
                has_doubt = true;
            }
            of_.last_error_ = fmt::format("{} from n{} for API {}", error_name(error), node,
                                          Request::message_key);
            if (told.insert(error).second) of_.world_.say("  client: " + of_.last_error_);
            node = no_node;
            co_await io::sleep_until(of_.home_, of_.home_.now() + of_.world_.between(20ms, 600ms));
        }
    }
    // False if a later epoch is known.
    bool note_epoch(int partition, leader_epoch seen) {
        auto& newest = epochs_[partition];
        newest = std::max(newest, seen);
        return newest == seen;
    }
    void forget() { known_.clear(); }
    io::task<void> stop() { return links_.stop(); }

    bool has_doubt = false;  // an attempt has failed, and may still take effect

  private:
    template <class Response, class Request>
    auto call(node_id node, const Request& request, std::int16_t version_max) {
        return links_.to(node).call<Response>(
            {.host = fmt::format("n{}", node), .port = client_port}, request,
            {.deadline = of_.home_.now() + request_timeout, .versions = {.max = version_max}});
    }

    io::task<node_id> find(target wanted) {
        const auto& brokers = of_.options_.brokers;
        const auto any = brokers[of_.world_.random().below(brokers.size())];
        if (wanted.is == target::kind::any) co_return any;
        if (wanted.is != target::kind::leader) {
            const find_coordinator_request request{.key = "sim",
                                                   .key_type = std::to_underlying(wanted.is)};
            const auto found = co_await call<find_coordinator_response>(any, request, 3);
            co_return found && (*found)->error_code == error_code::none ? (*found)->node_id
                                                                        : no_node;
        }
        metadata_request request{.allow_auto_topic_creation = false};
        request.topics->push_back({.name = topic});
        const auto found = co_await call<metadata_response>(any, request, 12);
        if (!found) co_return no_node;
        for (const auto& each : (*found)->topics.at(0).partitions) {
            if (each.partition_index.value() != wanted.partition) continue;
            // KIP-320: metadata that is older than what the client knows is ignored.
            if (note_epoch(wanted.partition, each.leader_epoch)) co_return each.leader_id;
        }
        co_return no_node;
    }

    clients& of_;
    rpc::links links_;
    std::map<target, node_id> known_;
    std::map<int, leader_epoch> epochs_;
};

clients::clients(world& in, wire& network, referee& judge, workload_options options)
    : world_(in),
      referee_(judge),
      options_(std::move(options)),
      home_(in, process_),
      connector_(network.connector_for(home_)),
      tasks_(home_) {
    home_.post([this] { tasks_.spawn(begin()); });
}

io::task<void> clients::begin() {
    session via(*this);
    create_topics_request request{.timeout_ms = 3000};
    request.topics.push_back(
        {.name = topic, .num_partitions = partitions, .replication_factor = 3});
    request.topics[0].configs = {
        {.name = "segment.ms", .value = "7000"},
        {.name = "min.insync.replicas", .value = std::to_string(options_.min_isr)}};
    const auto error_of = [](const auto& response) { return response.topics.at(0).error_code; };
    co_await via.insist<create_topics_response>(any_broker, request, error_of, 7);
    for (int partition = 0; partition < partitions; ++partition)
        tasks_.spawn(run_producer(partition));
    tasks_.spawn(run_consumer(0));
    tasks_.spawn(run_transactions());
    tasks_.spawn(run_offset_commits());
    if (options_.reassigns) tasks_.spawn(run_reassignments());
    has_begun_ = true;
    co_await via.stop();
}

// Returns whether the next round is the last.
io::task<bool> clients::rest() {
    co_await io::sleep_until(home_, home_.now() + world_.between(0ms, options_.pause_max));
    co_return is_finishing_;
}

io::task<clients::producer> clients::init_producer(session& via,
                                                   std::optional<std::string> transactional_id) {
    const init_producer_id_request request{.transactional_id = transactional_id,
                                           .transaction_timeout_ms = 10'000};
    const auto error_of = [](const auto& response) { return response.error_code; };
    const auto answer = co_await via.insist<init_producer_id_response>(
        transactional_id ? transaction_coordinator : any_broker, request, error_of, 5);
    if (answer->error_code != error_code::none) {
        world_.fail(fmt::format("InitProducerId failed with {}", error_name(answer->error_code)));
    }
    co_return producer{.id = answer->producer_id,
                       .epoch = answer->producer_epoch,
                       .transactional_id = std::move(transactional_id)};
}

io::task<error_code> clients::produce(session& via, producer as, int partition,
                                      std::int32_t sequence, std::string value) {
    batch_builder builder;
    builder.add(home_.wall_ms(), std::nullopt, base::as_bytes(value));
    auto batch = builder.finish({.producer_id = as.id,
                                 .producer_epoch = as.epoch,
                                 .base_sequence = sequence,
                                 .transactional = as.transactional_id.has_value()});
    produce_request request{
        .transactional_id = as.transactional_id, .acks = -1, .timeout_ms = 3000};
    request.topic_data.push_back({.name = topic});
    request.topic_data[0].partition_data.push_back(
        {.index = partition_index(partition), .records = {.present = true, .memory = batch}});
    const auto error_of = [](const auto& response) {
        return response.responses.at(0).partition_responses.at(0).error_code;
    };
    const auto answer =
        co_await via.insist<produce_response>(leader_of(partition), request, error_of, 12);
    const auto& result = answer->responses[0].partition_responses[0];
    if (result.error_code == error_code::none) {
        referee_.confirm(log_of(partition), result.base_offset, batch_view::unchecked(batch).crc());
    }
    co_return result.error_code;
}

io::task<void> clients::run_producer(int partition) {
    session via(*this);
    const auto as = co_await init_producer(via, std::nullopt);
    for (std::int32_t sequence = 0, is_last = 0; is_last == 0; ++sequence) {
        is_last = co_await rest() ? 1 : 0;
        std::string value(1 + world_.random().below(600), 'x');
        const auto error = co_await produce(via, as, partition, sequence, std::move(value));
        if (error != error_code::none) {
            world_.fail(
                fmt::format("{}: Produce failed with {}", log_of(partition), error_name(error)));
        }
    }
    co_await via.stop();
}

io::task<void> clients::run_consumer(int partition) {
    session via(*this);
    fetch_request request{.max_wait_ms = 2000, .min_bytes = 1};
    request.topics.push_back({.topic = topic});
    auto& wish = request.topics[0].partitions.emplace_back();
    wish = {.partition = partition_index(partition), .partition_max_bytes = 100'000};
    const auto error_of = [](const auto& response) {
        return response.responses.at(0).partitions.at(0).error_code;
    };
    for (bool is_last = false; !is_last;) {
        is_last = co_await rest();
        const auto answer =
            co_await via.insist<fetch_response>(leader_of(partition), request, error_of, 12);
        if (error_of(*answer) != error_code::none) {
            world_.fail(
                fmt::format("Fetch from {} failed with {}", wish.fetch_offset, error_of(*answer)));
        }
        base::bytes_view left = answer->responses[0].partitions[0].records.memory;
        while (const auto batch = batch_view::parse(left)) {
            referee_.confirm(log_of(partition), wish.fetch_offset, batch->crc());
            via.note_epoch(partition, batch->partition_leader_epoch());
            wish.fetch_offset = batch->next_offset();
            left = left.subspan(batch->size());
        }
    }
    co_await via.stop();
}

io::task<void> clients::run_transactions() {
    session via(*this);
    std::optional<producer> as;
    for (bool is_last = false; !is_last || !as;) {
        is_last = co_await rest() || co_await rest();
        if (!as) as = co_await init_producer(via, "sim");
        const auto name = std::to_string(transactions_.size());
        transactions_[name] = false;
        auto error = error_code::none;
        for (int partition = 0; partition < partitions && error == error_code::none; ++partition)
            error = co_await produce(via, *as, partition, 0, name);
        // Sometimes the client dies, and its successor must abort the transaction.
        if (error != error_code::none || world_.chance(5)) {
            as.reset();
            continue;
        }
        const end_txn_request request{.transactional_id = "sim",
                                      .producer_id = as->id,
                                      .producer_epoch = as->epoch,
                                      .committed = world_.chance(75)};
        if (request.committed) transactions_[name].reset();
        const auto error_of = [](const auto& response) { return response.error_code; };
        const auto ended =
            co_await via.insist<end_txn_response>(transaction_coordinator, request, error_of, 5);
        if (ended->error_code == error_code::none) {
            transactions_[name] = request.committed;
            as->id = ended->producer_id;
            as->epoch = ended->producer_epoch;
        } else {
            as.reset();
        }
    }
    co_await via.stop();
}

void clients::check_transactions() {
    std::map<std::string, int> visible;
    for (int partition = 0; partition < partitions; ++partition) {
        std::map<producer_id, std::vector<std::string>> open;
        for (const auto& [at, batch] : referee_.history_of(log_of(partition)).batches) {
            if (!batch.is_transactional) continue;
            if (!batch.commits) {
                open[batch.producer].push_back(batch.value);
                continue;
            }
            for (const auto& name : std::exchange(open[batch.producer], {}))
                visible[name] += *batch.commits ? 1 : 0;
        }
    }
    for (const auto& [name, is_committed] : transactions_) {
        const int count = visible[name];
        if (count == (is_committed.value_or(count > 0) ? partitions : 0)) continue;
        world_.fail(
            fmt::format("transaction {} is visible in {} of {} partitions, which is not "
                        "what its client was told",
                        name, count, partitions));
    }
}

io::task<void> clients::run_offset_commits() {
    session via(*this);
    offset_commit_request commit{.group_id = "sim"};
    commit.topics.push_back({.name = topic});
    auto& position = commit.topics[0].partitions.emplace_back().committed_offset;
    offset_fetch_request fetch{.group_id = "sim"};
    fetch.topics->push_back({.name = topic, .partition_indexes = {partition_index(0)}});
    const auto commit_error = [](const auto& response) {
        return response.topics.at(0).partitions.at(0).error_code;
    };
    const auto fetch_error = [](const auto& response) { return response.error_code; };
    std::set<offset> in_doubt;  // an attempt to commit these may arrive after a later one
    for (bool is_last = false; !is_last;) {
        position = position + 1;
        via.has_doubt = false;
        const auto stored =
            co_await via.insist<offset_commit_response>(group_coordinator, commit, commit_error, 8);
        if (via.has_doubt) in_doubt.insert(position);
        is_last = co_await rest() || co_await rest();
        if (commit_error(*stored) != error_code::none) {
            world_.fail(fmt::format("OffsetCommit failed with {}", commit_error(*stored)));
        }
        // As in Kafka, a coordinator that has been replaced answers reads until it learns of that.
        for (const auto limit = home_.now() + stale_time_max;; via.forget()) {
            const auto read = co_await via.insist<offset_fetch_response>(group_coordinator, fetch,
                                                                         fetch_error, 7);
            const auto found = read->topics.at(0).partitions.at(0).committed_offset;
            if (found == position || in_doubt.contains(found)) break;
            if (home_.now() > limit) {
                world_.fail(fmt::format("the group committed {}, but has {}", position, found));
            }
            co_await rest();
        }
    }
    co_await via.stop();
}

io::task<void> clients::run_reassignments() {
    session via(*this);
    const auto error_of = [](const auto& response) { return response.error_code; };
    while (!is_finishing_) {
        co_await io::sleep_until(home_, home_.now() + world_.between(0s, 10s));
        auto replicas = options_.brokers;
        for (std::size_t index = 1; index < replicas.size(); ++index)
            std::swap(replicas[index], replicas[world_.random().below(index + 1)]);
        replicas.resize(world_.chance(70) ? 3 : 2);
        alter_partition_reassignments_request request{.timeout_ms = 3000};
        request.topics.push_back({.name = topic});
        auto& wish = request.topics[0].partitions.emplace_back();
        wish.partition_index = partition_index(world_.chance(50) ? 1 : 0);
        if (world_.chance(80)) wish.replicas = replicas;  // else it cancels
        co_await via.insist<alter_partition_reassignments_response>(any_broker, request, error_of,
                                                                    1);
    }
    co_await via.stop();
}

}  // namespace weir::sim
