#include "tests/unit/broker/client/fake_cluster.hpp"

#include "broker/protocol/messages/add_partitions_to_txn_request.hpp"
#include "broker/protocol/messages/add_partitions_to_txn_response.hpp"
#include "broker/protocol/messages/api_keys.hpp"
#include "broker/protocol/messages/api_versions_request.hpp"
#include "broker/protocol/messages/api_versions_response.hpp"
#include "broker/protocol/messages/create_topics_request.hpp"
#include "broker/protocol/messages/create_topics_response.hpp"
#include "broker/protocol/messages/describe_configs_request.hpp"
#include "broker/protocol/messages/describe_configs_response.hpp"
#include "broker/protocol/messages/end_txn_request.hpp"
#include "broker/protocol/messages/end_txn_response.hpp"
#include "broker/protocol/messages/find_coordinator_request.hpp"
#include "broker/protocol/messages/find_coordinator_response.hpp"
#include "broker/protocol/messages/init_producer_id_request.hpp"
#include "broker/protocol/messages/init_producer_id_response.hpp"
#include "broker/protocol/messages/metadata_request.hpp"
#include "broker/protocol/messages/metadata_response.hpp"
#include "broker/protocol/messages/produce_request.hpp"
#include "broker/protocol/messages/produce_response.hpp"
#include "broker/protocol/record_batch.hpp"
#include "broker/protocol/record_reader.hpp"
#include "tests/unit/broker/client/frames.hpp"

namespace weir::test {

using namespace broker;
namespace protocol = broker::protocol;

namespace {

constexpr std::int64_t producer_number = 7;
constexpr std::int64_t ending_us = 3000;

}  // namespace

void fake_cluster::make_topic(const std::string& name, int partitions) {
    ++topics_made_;
    for (int index = 0; index < partitions; ++index) {
        auto& made = partitions_[{name, index}] = {};
        made.leader = index % options_.nodes;
        made.topic_id = topics_made_;
    }
}

void fake_cluster::move_leader(const std::string& topic, int index, int node) {
    auto& moved = partitions_.at({topic, index});
    moved.leader = node;
    ++moved.leader_epoch;
}

std::vector<std::string> fake_cluster::committed(const std::string& topic, int index) const {
    std::vector<std::string> values;
    for (const auto& each : partitions_.at({topic, index}).log) {
        const bool seen = each.what == fate::plain || each.what == fate::committed;
        if (seen) values.push_back(each.value);
    }
    return values;
}

template <class Request>
Request fake_cluster::decoded(protocol::reader& in, std::int16_t version) {
    return Request::decode(in, version).value_or(Request{});
}

base::bytes fake_cluster::handle(int node, base::bytes request, std::int64_t now) {
    protocol::reader in(request);
    in.get_int32();
    const auto key = in.get_int16();
    const auto version = in.get_int16();
    const auto id = in.get_int32();
    (void)in.get_nullable_string(false);
    const auto named = static_cast<protocol::api_key>(key);
    if (protocol::request_header_version(named, version) >= 2) in.skip_tags();
    switch (named) {
        case protocol::api_key::api_versions: {
            protocol::api_versions_response out;
            for (const auto& [number, highest] : std::map<int, int>{{0, 13},
                                                                    {3, 13},
                                                                    {10, 6},
                                                                    {18, 4},
                                                                    {19, 7},
                                                                    {22, 5},
                                                                    {24, 5},
                                                                    {26, 5},
                                                                    {32, 4}}) {
                auto& each = out.api_keys.emplace_back();
                each.api_key = static_cast<std::int16_t>(number);
                each.max_version = static_cast<std::int16_t>(highest);
            }
            auto& feature = out.finalized_features.emplace_back();
            feature.name = "transaction.version";
            feature.max_version_level = options_.transaction_version;
            return answer_frame(out, version, id);
        }
        case protocol::api_key::metadata:
            return metadata(in, version, id);
        case protocol::api_key::produce:
            return produce(node, in, version, id, now);
        default:
            return coordinate(node, key, in, version, id, now);
    }
}

base::bytes fake_cluster::metadata(protocol::reader& in, std::int16_t version, std::int32_t id) {
    const auto request = decoded<protocol::metadata_request>(in, version);
    protocol::metadata_response out;
    for (int node = 0; node < options_.nodes; ++node) {
        auto& each = out.brokers.emplace_back();
        each.node_id = node_id(node);
        each.host = address_of(node).host;
        each.port = address_of(node).port;
    }
    for (const auto& wanted : request.topics.value_or(
             std::vector<protocol::metadata_request::metadata_request_topic>{})) {
        auto& topic = out.topics.emplace_back();
        topic.name = wanted.name;
        for (const auto& [where, known] : partitions_) {
            if (where.first != *wanted.name) continue;
            topic.topic_id = {.low = known.topic_id};
            auto& each = topic.partitions.emplace_back();
            each.partition_index = partition_index(where.second);
            each.leader_id = node_id(known.leader);
            each.leader_epoch = leader_epoch(known.leader_epoch);
        }
        if (!topic.partitions.empty()) continue;
        topic.error_code = error_code::unknown_topic_or_partition;
    }
    return answer_frame(out, version, id);
}

base::bytes fake_cluster::produce(int node, protocol::reader& in, std::int16_t version,
                                  std::int32_t id, std::int64_t now) {
    ++produces_;
    auto request = decoded<protocol::produce_request>(in, version);
    protocol::produce_response out;
    bool is_good = true;
    for (auto& topic : request.topic_data) {
        auto& told = out.responses.emplace_back();
        told.name = topic.name;
        for (auto& data : topic.partition_data) {
            auto& each = told.partition_responses.emplace_back();
            each.index = data.index;
            const place where{topic.name, data.index.value()};
            const auto found = partitions_.find(where);
            std::int64_t first = -1;
            if (found == partitions_.end()) {
                each.error_code = error_code::unknown_topic_or_partition;
            } else if (found->second.leader != node) {
                each.error_code = error_code::not_leader_or_follower;
            } else if (!refusals_.empty()) {
                each.error_code = refusals_.back();
                refusals_.pop_back();
            } else {
                each.error_code = append(where, data.records.memory, version, now, first);
            }
            each.base_offset = offset(first);
            is_good = is_good && each.error_code == error_code::none;
        }
    }
    const bool commits = request.commits && options_.commits_with_records && node == coordinator_;
    if (commits && is_good && end(epoch_, true, now, true) == error_code::none) {
        out.next_producer_id = producer_id(producer_number);
        out.next_producer_epoch = producer_epoch(epoch_);
    }
    return answer_frame(out, version, id);
}

error_code fake_cluster::append(const place& where, base::bytes_view data, std::int16_t version,
                                std::int64_t now, std::int64_t& first) {
    auto& to = partitions_.at(where);
    const auto batch = protocol::batch_view::parse(data);
    if (!batch || !batch->crc_matches()) {
        faults_.emplace_back("a damaged batch");
        return error_code::corrupt_message;
    }
    if (std::ssize(data) > options_.batch_bytes_max) {
        faults_.emplace_back("a batch that is too large");
        return error_code::message_too_large;
    }
    const auto epoch = batch->producer_epoch().value();
    if (epoch != epoch_) return error_code::invalid_producer_epoch;
    if (options_.transactional && !joined_.contains(where)) {
        if (version < 12) {
            faults_.emplace_back("a batch outside of the transaction");
            return error_code::invalid_txn_state;
        }
        if (now < ending_until_) return error_code::concurrent_transactions;
        joined_.insert(where);
        ongoing_ = true;
    }
    const auto sequence = batch->base_sequence();
    if (to.epoch != epoch) {
        to.epoch = epoch;
        to.recent.clear();
        to.next_sequence = 0;
    }
    if (const auto known = to.recent.find(sequence); known != to.recent.end()) {
        first = known->second;
        return error_code::none;
    }
    if (sequence != to.next_sequence) return error_code::out_of_order_sequence_number;
    first = static_cast<std::int64_t>(to.log.size());
    to.recent[sequence] = first;
    while (to.recent.size() > 5)
        to.recent.erase(to.recent.begin());
    to.next_sequence += batch->count();
    base::bytes scratch;
    const auto payload = protocol::inflated_payload(*batch, 1 << 20, scratch);
    protocol::record_reader records(*payload, batch->count());
    while (const auto record = records.next()) {
        to.log.push_back({.value = std::string(base::as_text(*record->value)),
                          .epoch = epoch,
                          .what = options_.transactional ? fate::open : fate::plain});
    }
    return error_code::none;
}

error_code fake_cluster::check(int node, std::int16_t epoch, std::int64_t now) const {
    if (node != coordinator_) return error_code::not_coordinator;
    if (epoch != epoch_) return error_code::producer_fenced;
    return now < ending_until_ ? error_code::concurrent_transactions : error_code::none;
}

error_code fake_cluster::end(std::int16_t epoch, bool commits, std::int64_t now, bool with_epochs) {
    // The request may come again when its answer got lost.
    const bool again = !ongoing_ && ended_epoch_ == epoch && last_commits_ == commits;
    if (again) return error_code::none;
    if (epoch != epoch_) return error_code::producer_fenced;
    if (now < ending_until_) return error_code::concurrent_transactions;
    if (!ongoing_ && (commits || !with_epochs)) {
        if (commits) faults_.emplace_back("a commit of nothing");
        return error_code::invalid_txn_state;
    }
    for (const auto& where : joined_) {
        for (auto& each : partitions_.at(where).log) {
            if (each.what == fate::open) each.what = commits ? fate::committed : fate::aborted;
        }
    }
    joined_.clear();
    ongoing_ = false;
    last_commits_ = commits;
    ended_epoch_ = epoch;
    ending_until_ = now + ending_us;
    if (with_epochs) ++epoch_;
    return error_code::none;
}

base::bytes fake_cluster::join(int node, protocol::reader& in, std::int16_t version,
                               std::int32_t id, std::int64_t now) {
    ++joins_;
    const auto request = decoded<protocol::add_partitions_to_txn_request>(in, version);
    const auto error = check(node, request.v3_and_below_producer_epoch, now);
    protocol::add_partitions_to_txn_response out;
    for (const auto& topic : request.v3_and_below_topics) {
        auto& told = out.results_by_topic_v3_and_below.emplace_back();
        told.name = topic.name;
        for (const auto& index : topic.partitions) {
            auto& each = told.results_by_partition.emplace_back();
            each.partition_index = index;
            each.partition_error_code = static_cast<std::int16_t>(error);
            if (error != error_code::none) continue;
            joined_.insert({topic.name, index.value()});
            ongoing_ = true;
        }
    }
    return answer_frame(out, version, id);
}

base::bytes fake_cluster::coordinate(int node, std::int16_t key, protocol::reader& in,
                                     std::int16_t version, std::int32_t id, std::int64_t now) {
    switch (static_cast<protocol::api_key>(key)) {
        case protocol::api_key::create_topics: {
            const auto request = decoded<protocol::create_topics_request>(in, version);
            protocol::create_topics_response out;
            for (const auto& each : request.topics) {
                out.topics.emplace_back().name = each.name;
                make_topic(each.name, each.num_partitions);
            }
            return answer_frame(out, version, id);
        }
        case protocol::api_key::describe_configs: {
            const auto request = decoded<protocol::describe_configs_request>(in, version);
            protocol::describe_configs_response out;
            auto& topic = out.results.emplace_back();
            topic.resource_name = request.resources.front().resource_name;
            topic.resource_type = request.resources.front().resource_type;
            auto& config = topic.configs.emplace_back();
            config.name = "max.message.bytes";
            const auto most = std::to_string(options_.batch_bytes_max);  // the answer views it
            config.value = most;
            return answer_frame(out, version, id);
        }
        case protocol::api_key::find_coordinator: {
            const auto request = decoded<protocol::find_coordinator_request>(in, version);
            protocol::find_coordinator_response out;
            auto& each = out.coordinators.emplace_back();
            each.key = request.coordinator_keys.front();
            each.node_id = node_id(coordinator_);
            each.host = address_of(coordinator_).host;
            each.port = address_of(coordinator_).port;
            return answer_frame(out, version, id);
        }
        case protocol::api_key::init_producer_id: {
            const auto request = decoded<protocol::init_producer_id_request>(in, version);
            protocol::init_producer_id_response out;
            const auto known = request.producer_epoch.value();
            if (options_.transactional && node != coordinator_) {
                out.error_code = error_code::not_coordinator;
            } else if (known >= 0 && known != epoch_ && known + 1 != epoch_) {
                out.error_code = error_code::producer_fenced;
            } else {
                if (ongoing_) (void)end(epoch_, false, now, false);
                ++epoch_;
                out.producer_id = producer_id(producer_number);
                out.producer_epoch = producer_epoch(epoch_);
            }
            return answer_frame(out, version, id);
        }
        case protocol::api_key::add_partitions_to_txn:
            return join(node, in, version, id, now);
        default: {
            ++ends_;
            const auto request = decoded<protocol::end_txn_request>(in, version);
            protocol::end_txn_response out;
            out.error_code = node != coordinator_ ? error_code::not_coordinator
                                                  : end(request.producer_epoch.value(),
                                                        request.committed, now, version >= 5);
            if (out.error_code == error_code::none && version >= 5) {
                out.producer_id = producer_id(producer_number);
                out.producer_epoch = producer_epoch(epoch_);
            }
            return answer_frame(out, version, id);
        }
    }
}

}  // namespace weir::test
