#include "broker/raft/quorum_client.hpp"

#include <cerrno>

#include "base/log.hpp"
#include "broker/protocol/messages/begin_quorum_epoch_request.hpp"
#include "broker/protocol/messages/begin_quorum_epoch_response.hpp"
#include "broker/protocol/messages/end_quorum_epoch_request.hpp"
#include "broker/protocol/messages/end_quorum_epoch_response.hpp"
#include "broker/protocol/messages/fetch_request.hpp"
#include "broker/protocol/messages/fetch_response.hpp"
#include "broker/protocol/messages/fetch_snapshot_request.hpp"
#include "broker/protocol/messages/fetch_snapshot_response.hpp"
#include "broker/protocol/messages/vote_request.hpp"
#include "broker/protocol/messages/vote_response.hpp"

namespace weir::broker::raft {
namespace {

constexpr std::int32_t fetch_bytes_max = 1024 * 1024;
constexpr time_ms fetch_wait_ms_max = 500;
constexpr std::int64_t snapshot_size_max = 1024L * 1024 * 1024;
constexpr std::int16_t first_fetch_with_ids = 13;
constexpr std::chrono::seconds address_check_interval(2);
// Longer than a restart of the real voter. A node that has replaced it, and cannot reach its own
// address, joins after this time.
constexpr std::chrono::seconds duplicate_memory(60);

// Adds the metadata partition to a Vote, BeginQuorumEpoch or EndQuorumEpoch request.
template <class Request>
auto& add_partition(Request& request, const quorum_settings& settings) {
    request.cluster_id = settings.cluster_id;
    auto& topic = request.topics.emplace_back();
    topic.topic_name = metadata_topic;
    return topic.partitions.emplace_back();
}

protocol::vote_request make_vote(const quorum& of, node_id peer, bool is_pre_vote) {
    protocol::vote_request request;
    request.voter_id = peer;
    auto& partition = add_partition(request, of.settings());
    partition.replica_epoch = of.epoch();
    partition.replica_id = of.settings().self;
    partition.replica_directory_id = of.settings().directory_id;
    partition.last_offset_epoch = of.log().tip().last_epoch;
    partition.last_offset = of.log().tip().end;
    partition.pre_vote = is_pre_vote;
    return request;
}

protocol::begin_quorum_epoch_request make_begin(const quorum& of, node_id peer) {
    const auto& settings = of.settings();
    protocol::begin_quorum_epoch_request request;
    request.voter_id = peer;
    auto& partition = add_partition(request, settings);
    partition.leader_id = settings.self;
    partition.leader_epoch = of.epoch();
    const auto& own = settings.voters.at(settings.self);
    request.leader_endpoints.push_back(
        {.name = settings.listener_name, .host = own.host, .port = own.port});
    return request;
}

protocol::end_quorum_epoch_request make_end(const quorum& of) {
    protocol::end_quorum_epoch_request request;
    auto& partition = add_partition(request, of.settings());
    partition.leader_id = of.settings().self;
    partition.leader_epoch = of.epoch();
    partition.preferred_successors = of.core().successors();
    for (const auto each : partition.preferred_successors)
        partition.preferred_candidates.emplace_back().candidate_id = each;
    return request;
}

protocol::fetch_request make_fetch(const quorum& of) {
    const auto& settings = of.settings();
    protocol::fetch_request request;
    request.cluster_id = settings.cluster_id;
    request.replica_id = request.replica_state.replica_id = settings.self;
    request.max_wait_ms = static_cast<std::int32_t>(std::min(
        fetch_wait_ms_max, std::min(settings.fetch_timeout_ms, settings.request_timeout_ms) / 4));
    request.max_bytes = fetch_bytes_max;
    auto& topic = request.topics.emplace_back();
    topic.topic_id = metadata_topic_id;
    auto& partition = topic.partitions.emplace_back();
    partition.current_leader_epoch = of.epoch();
    partition.fetch_offset = of.log().tip().end;
    partition.last_fetched_epoch = of.log().tip().last_epoch;
    partition.partition_max_bytes = fetch_bytes_max;
    partition.replica_directory_id = settings.directory_id;
    partition.high_watermark = of.core().leaders_high_watermark().value_or(no_offset);
    return request;
}

// The only partition of a response; null if it has another shape.
template <class Topics>
auto only_partition(const Topics& topics) -> decltype(topics[0].partitions.data()) {
    const bool fits = topics.size() == 1 && topics[0].partitions.size() == 1;
    return fits ? topics[0].partitions.data() : nullptr;
}

io::disk_error other_history(std::string_view evidence) {
    return {.code = EBADMSG,
            .message = fmt::format(
                "{}: {}, so the two nodes do not have the same history. Nodes with empty "
                "directories may have founded a new cluster with the same id; to return to this "
                "node's data, stop them, empty their directories, and start this node first",
                metadata_directory, evidence)};
}

io::disk_error other_history(offset from) {
    return other_history(fmt::format("the leader's log differs at offset {}", from));
}

template <class Partition>
verdict verdict_of_fetch(const Partition& partition) {
    return {.error = partition.error_code,
            .epoch = partition.current_leader.leader_epoch,
            .leader = partition.current_leader.leader_id};
}

}  // namespace

void quorum_client::start() {
    for (const auto& [peer, address] : quorum_.settings().voters) {
        if (peer == quorum_.settings().self) {
            if (!quorum_.is_only_voter()) tasks_.spawn(check_own_address());
            continue;
        }
        tasks_.spawn(send_messages(peer));
        tasks_.spawn(fetch_from(peer));
    }
}

io::task<void> quorum_client::stop() {
    is_stopping_ = true;
    quorum_.changed().notify_all();
    fetches_.close();
    co_await elections_.stop();
    co_await fetches_.stop();
    co_await tasks_.join();
}

std::string quorum_client::problems() const {
    std::string text;
    for (const auto& [peer, problem] : problems_)
        text += fmt::format("{}node {}: {}", text.empty() ? "" : "; ", peer, problem);
    return text;
}

rpc::call_options quorum_client::call_options() const {
    const std::chrono::milliseconds timeout(quorum_.settings().request_timeout_ms);
    return {.deadline = quorum_.home().now() + timeout};
}

io::task<void> quorum_client::back_off() {
    const std::chrono::milliseconds pause(
        std::max<time_ms>(1, quorum_.settings().retry_backoff_ms));
    if (!is_stopping_) co_await io::sleep_until(quorum_.home(), quorum_.home().now() + pause);
}

void quorum_client::note_failure(node_id peer, const rpc::rpc_error& error) {
    problems_[peer] = error.message;
    if (is_stopping_ || error.code == rpc::rpc_errc::timed_out) return;
    if (quorum_.leader() != peer) return;
    quorum_.step([peer](quorum_core& core, time_ms now) { core.on_peer_gone(peer, now); });
}

// Checks the error code of a whole response.
bool quorum_client::check(node_id peer, error_code error) {
    if (error == error_code::none) {
        problems_.erase(peer);
    } else if (error == error_code::inconsistent_cluster_id) {
        problems_[peer] = "it belongs to another cluster; set the same CLUSTER_ID on all nodes";
    } else {
        problems_[peer] = fmt::format("{}", error);
    }
    return error == error_code::none;
}

void quorum_client::doubt_leader(node_id peer, error_code error) {
    fetches_.to(peer).doubt_peer();
    if (error == error_code::unknown_topic_id)
        problems_[peer] = "its port in controller.quorum.voters is a client listener";
}

// Sends a pre-vote to this node's own address in the list of voters. A voter does not act on a vote
// for itself. If a voter with this id answers although the request did not arrive here, another
// process has the id. This node then stays silent, so that its votes and fetches do not count as
// those of the real voter.
io::task<void> quorum_client::check_own_address() {
    const auto self = quorum_.settings().self;
    const auto address = quorum_.settings().voters.at(self);
    io::time_point last_answer;
    while (!is_stopping_) {
        const auto arrived_before = quorum_.own_votes();
        const auto request = make_vote(quorum_, self, true);
        auto options = call_options();
        options.versions.min = protocol::vote_request::max_version;
        auto calling = elections_.to(self).call<protocol::vote_response>(address, request, options);
        const auto response = co_await std::move(calling);
        const auto* partition = response ? only_partition(response->body.topics) : nullptr;
        const bool is_own = quorum_.own_votes() != arrived_before;
        const bool is_duplicate = !is_own && partition != nullptr &&
                                  partition->error_code != error_code::invalid_voter_key;
        const auto now = quorum_.home().now();
        if (is_duplicate) last_answer = now;
        if (is_duplicate && duplicate_id_.empty()) {
            duplicate_id_ = fmt::format(
                "another controller has node.id {} and answers at {}:{}; give this node another "
                "id, or correct the list of voters",
                self, address.host, address.port);
            base::log_error("{}", duplicate_id_);
        } else if (!duplicate_id_.empty() && (is_own || now - last_answer > duplicate_memory)) {
            duplicate_id_.clear();
            quorum_.changed().notify_all();
        }
        if (is_own) co_return;
        const auto again = now + address_check_interval;
        while (!is_stopping_) {
            if (!co_await quorum_.changed().wait_until(again)) break;
        }
        // The address may lead to another machine by now.
        elections_.to(self).doubt_peer();
    }
}

io::task<void> quorum_client::send_messages(node_id peer) {
    while (!is_stopping_) {
        const auto what = quorum_.core().message_for(peer, io::to_ms(quorum_.home().now()));
        const auto due = quorum_.core().message_due(peer);
        if (!may_send() || (!what && !due)) {
            co_await quorum_.changed().wait();
        } else if (!what) {
            (void)co_await quorum_.changed().wait_until(io::from_ms(*due));
        } else {
            const auto answer = co_await send(peer, *what);
            if (answer) {
                quorum_.step([&](quorum_core& core, time_ms now) {
                    core.on_response(peer, *what, *answer, now);
                });
            }
            const auto next = quorum_.core().message_for(peer, io::to_ms(quorum_.home().now()));
            if (next && next->round == what->round) co_await back_off();
        }
    }
}

io::task<std::optional<verdict>> quorum_client::send(node_id peer, message what) {
    using namespace protocol;
    if (what.kind == message_kind::begin_epoch) {
        return exchange<begin_quorum_epoch_response>(peer, make_begin(quorum_, peer));
    }
    if (what.kind == message_kind::end_epoch) {
        return exchange<end_quorum_epoch_response>(peer, make_end(quorum_));
    }
    const bool is_pre_vote = what.kind == message_kind::pre_vote;
    return exchange<vote_response>(peer, make_vote(quorum_, peer, is_pre_vote));
}

template <class Response, class Request>
io::task<std::optional<verdict>> quorum_client::exchange(node_id peer, Request request) {
    auto options = call_options();
    // In an earlier version, a pre-vote would be a vote.
    options.versions.min = Request::max_version;
    auto calling =
        elections_.to(peer).call<Response>(quorum_.settings().voters.at(peer), request, options);
    const auto response = co_await std::move(calling);
    if (!response) problems_[peer] = response.error().message;
    if (!response || !check(peer, response->body.error_code)) co_return std::nullopt;
    const auto* partition = only_partition(response->body.topics);
    if (!partition) co_return std::nullopt;
    if (partition->error_code == error_code::invalid_voter_key) {
        problems_[peer] = "another node answers at its address";
        elections_.to(peer).doubt_peer();
    }
    verdict answer{.error = partition->error_code,
                   .epoch = partition->leader_epoch,
                   .leader = partition->leader_id};
    if constexpr (requires { partition->vote_granted; })
        answer.is_granted = partition->vote_granted;
    co_return answer;
}

// A Fetch acknowledges all earlier records, so it waits until they are durable.
io::task<void> quorum_client::fetch_from(node_id peer) {
    const auto& log = quorum_.log();
    while (!is_stopping_) {
        if (!may_send() || log.is_syncing() || !quorum_.core().fetches_from(peer)) {
            co_await quorum_.changed().wait();
            continue;
        }
        const bool is_compared = compared_in_ == quorum_.epoch();
        if (co_await (is_compared ? fetch_once(peer) : compare_histories(peer))) continue;
        compared_in_ = no_leader_epoch;
        co_await back_off();
    }
}

bool quorum_client::accept(node_id peer, leader_epoch asked_in, const verdict& answer) {
    const bool names_other = answer.leader != no_node && answer.leader != peer;
    if (names_other && answer.epoch == quorum_.epoch() && quorum_.leader() == peer) {
        quorum_.log().fail(other_history(fmt::format(
            "node {} led epoch {}, but says that node {} did", peer, answer.epoch, answer.leader)));
        return false;
    }
    bool is_accepted = false;
    const bool is_online = quorum_.step([&](quorum_core& core, time_ms now) {
        is_accepted = core.on_fetch_response(peer, asked_in, answer, now);
    });
    return is_online && is_accepted && !is_stopping_;
}

// Returns a response only if it has the partition and the core has accepted it.
io::task<quorum_client::fetch_result> quorum_client::fetch(node_id peer,
                                                           const protocol::fetch_request& request) {
    const auto failed = std::unexpected(fetch_failure::not_accepted);
    const auto asked_in = quorum_.epoch();
    auto options = call_options();
    options.versions.min = first_fetch_with_ids;
    auto calling = fetches_.to(peer).call<protocol::fetch_response>(
        quorum_.settings().voters.at(peer), request, options);
    auto response = co_await std::move(calling);
    if (!response) note_failure(peer, response.error());
    if (!response || !check(peer, response->body.error_code)) co_return failed;
    const auto* answer = only_partition(response->body.responses);
    if (!answer) co_return failed;
    if (answer->error_code != error_code::none) doubt_leader(peer, answer->error_code);
    if (!accept(peer, asked_in, verdict_of_fetch(*answer))) {
        if (quorum_.epoch() == asked_in) co_return failed;
        co_return std::unexpected(fetch_failure::epoch_changed);
    }
    co_return std::move(*response);
}

// Raft takes batches with the same offset and epoch for equal. That is wrong if nodes that lost
// their disks have founded a new cluster with the same id, so the last batch is fetched once more.
io::task<bool> quorum_client::compare_histories(node_id peer) {
    auto& log = quorum_.log();
    const auto asked_in = quorum_.epoch();
    const auto own = log.last_batch();
    if (!own) {
        compared_in_ = asked_in;
        co_return true;
    }
    auto request = make_fetch(quorum_);
    request.max_wait_ms = 0;
    auto& asked = request.topics.front().partitions.front();
    asked.fetch_offset = own->base;
    asked.last_fetched_epoch = own->epoch_before;
    const auto response = co_await fetch(peer, request);
    if (!response) co_return response.error() == fetch_failure::epoch_changed;
    const auto* answer = only_partition(response->body.responses);
    const auto theirs = protocol::batch_view::parse(answer->records.memory);
    if (theirs && theirs->partition_leader_epoch() == own->epoch && theirs->crc() != own->crc) {
        log.fail(other_history(own->base));
        co_return false;
    }
    compared_in_ = asked_in;
    co_return true;
}

// False if the next Fetch should wait a moment.
io::task<bool> quorum_client::fetch_once(node_id peer) {
    auto& log = quorum_.log();
    const auto asked_in = quorum_.epoch();
    const auto asked_at = log.tip();
    const auto request = make_fetch(quorum_);
    const auto response = co_await fetch(peer, request);
    if (!response) co_return response.error() == fetch_failure::epoch_changed;
    const auto* answer = only_partition(response->body.responses);
    if (log.tip().end != asked_at.end || log.is_syncing()) co_return true;
    if (answer->diverging_epoch.epoch != no_leader_epoch) {
        co_return truncate(
            {.epoch = answer->diverging_epoch.epoch, .end = answer->diverging_epoch.end_offset});
    }
    if (answer->snapshot_id.end_offset != no_offset) {
        const snapshot_id id{.end = answer->snapshot_id.end_offset,
                             .epoch = answer->snapshot_id.epoch};
        co_return co_await download(peer, id);
    }
    log.append_from_leader(answer->records.memory, asked_in);
    quorum_.step([&](quorum_core& core, time_ms) {
        core.log_changed(log.tip());
        core.follow_high_watermark(answer->high_watermark);
    });
    co_return answer->records.memory.empty() || log.tip().end > asked_at.end;
}

bool quorum_client::truncate(log::epoch_end leaders) {
    auto& log = quorum_.log();
    const auto before = log.tip().end;
    const auto end = log.records().epochs().common_end(leaders, before);
    if (end < quorum_.high_watermark()) {
        log.fail(other_history(end));
        return false;
    }
    log.truncate_to(end);
    compared_in_ = no_leader_epoch;
    quorum_.step([](quorum_core&, time_ms) {});
    return end < before;
}

io::task<bool> quorum_client::download(node_id peer, snapshot_id id) {
    const auto& settings = quorum_.settings();
    const auto asked_in = quorum_.epoch();
    protocol::fetch_snapshot_request request;
    request.cluster_id = settings.cluster_id;
    request.replica_id = settings.self;
    request.max_bytes = fetch_bytes_max;
    request.topics.emplace_back().name = metadata_topic;
    auto& asked = request.topics.front().partitions.emplace_back();
    asked.current_leader_epoch = asked_in;
    asked.snapshot_id = {.end_offset = id.end, .epoch = id.epoch};
    asked.replica_directory_id = settings.directory_id;
    base::bytes content;
    for (std::int64_t size = 1; asked.position < size;) {
        auto calling = fetches_.to(peer).call<protocol::fetch_snapshot_response>(
            settings.voters.at(peer), request, call_options());
        const auto response = co_await std::move(calling);
        if (!response) note_failure(peer, response.error());
        const auto* part = response ? only_partition(response->body.topics) : nullptr;
        if (!part || !accept(peer, asked_in, verdict_of_fetch(*part))) co_return false;
        const auto bytes = part->unaligned_records.memory;
        size = part->size;
        if (part->position != asked.position || bytes.empty() || size > snapshot_size_max) {
            co_return false;
        }
        content.insert(content.end(), bytes.begin(), bytes.end());
        asked.position = std::ssize(content);
    }
    auto& log = quorum_.log();
    if (!is_whole_snapshot(content) || id.end < quorum_.high_watermark() || log.is_syncing()) {
        co_return false;
    }
    log.install_snapshot(id, content);
    base::log_info("copied the metadata snapshot at offset {} from node {}", id.end, peer);
    co_return quorum_.step([](quorum_core&, time_ms) {});
}

}  // namespace weir::broker::raft
