// The workload of a consumer group, in the classic protocol or that of KIP-848. Members sometimes
// stall for longer than their session, and then continue with the partitions that they had.
#include "broker/protocol/messages/consumer_group_heartbeat_request.hpp"
#include "broker/protocol/messages/consumer_group_heartbeat_response.hpp"
#include "broker/protocol/messages/heartbeat_request.hpp"
#include "broker/protocol/messages/heartbeat_response.hpp"
#include "broker/protocol/messages/join_group_request.hpp"
#include "broker/protocol/messages/join_group_response.hpp"
#include "broker/protocol/messages/sync_group_request.hpp"
#include "broker/protocol/messages/sync_group_response.hpp"
#include "tests/sim/clients.hpp"

namespace weir::sim {

using namespace broker;
using namespace broker::protocol;

namespace {

constexpr const char* group_name = "members";
constexpr int member_count = 3;
constexpr std::int32_t session_ms = 6000;
constexpr std::int32_t rebalance_ms = 3000;  // shorter than a request's timeout
constexpr io::duration stall_time_max = 12s;

// Every member gets the same text: the leader's token, then the owner of each partition, in lines.
std::string assign(const join_group_response& joined, base::prng& random) {
    auto text = fmt::format("{}\n", random.next());
    for (int partition = 0; partition < plain_partitions; ++partition) {
        const auto& owner = joined.members.at(random.below(joined.members.size()));
        text += fmt::format("{} {}\n", partition, owner.member_id);
    }
    return text;
}

// False if the member has to join again. Other errors end the run.
bool is_accepted(error_code error, const world& in) {
    constexpr std::array expected = {
        error_code::rebalance_in_progress, error_code::illegal_generation,
        error_code::unknown_member_id,     error_code::member_id_required,
        error_code::fenced_member_epoch,   error_code::stale_member_epoch,
        error_code::group_id_not_found};
    if (error != error_code::none && std::ranges::count(expected, error) == 0) {
        in.fail(fmt::format("a request of a group's member failed with {}", error));
    }
    return error == error_code::none;
}

}  // namespace

void clients::begin_group() {
    const bool is_classic = world_.chance(50);
    for (int number = 0; number < member_count; ++number)
        tasks_.spawn(is_classic ? run_classic_member() : run_consumer_member(number));
}

void clients::note_grant(const group_member& to, int partition) {
    auto& newest = grants_.at(static_cast<std::size_t>(partition));
    if (to.generation > newest.since) newest = {.member = to.id, .since = to.generation};
}

// The offset is the generation in which the member got the partition, so it must never decrease.
io::task<bool> clients::commit_held(client& via, group_member self, holdings held) {
    if (!is_finishing_ && world_.chance(2)) {
        co_await io::sleep_until(host_.home, world_.now() + world_.between(0s, stall_time_max));
    }
    for (const auto& [partition, since] : held) {
        const auto newest = grants_.at(static_cast<std::size_t>(partition));
        const offset position(since.value());
        if (!is_accepted(co_await via.commit(self, position, partition), world_)) co_return false;
        if (newest.member != self.id && newest.since > since) {
            world_.fail(fmt::format("{} commits t-{} in generation {}, but {} has had it since {}",
                                    self.id, partition, self.generation, newest.member,
                                    newest.since));
        }
        // Unless the request is retried, it goes to the coordinator that has stored the offset.
        via.has_doubt = false;
        const auto found = co_await via.committed(self.group, partition);
        if (found < position && !via.has_doubt) {
            world_.fail(fmt::format("the group has committed {} for t-{}, but has {}", position,
                                    partition, found));
        }
    }
    co_return true;
}

io::task<std::optional<clients::holdings>> clients::rejoin(client& via, group_member& self) {
    join_group_request join{.group_id = self.group,
                            .session_timeout_ms = session_ms,
                            .rebalance_timeout_ms = rebalance_ms,
                            .member_id = self.id,
                            .protocol_type = "sim"};
    join.protocols.push_back({.name = "random"});
    const auto joined =
        co_await via.insist<join_group_response>(group_coordinator, join, top_level_error, 7);
    if (joined->error_code == error_code::unknown_member_id) self.id.clear();
    if (joined->error_code == error_code::member_id_required) self.id = joined->member_id;
    if (!is_accepted(joined->error_code, world_)) co_return std::nullopt;
    self.generation = joined->generation_id;
    sync_group_request sync{
        .group_id = self.group, .generation_id = self.generation, .member_id = self.id};
    const auto proposed = joined->members.empty() ? "" : assign(*joined, world_.random());
    const auto bytes = base::as_bytes(proposed);
    for (const auto& each : joined->members)
        sync.assignments.push_back({each.member_id, {bytes.begin(), bytes.end()}});
    const auto synced =
        co_await via.insist<sync_group_response>(group_coordinator, sync, top_level_error, 4);
    if (!is_accepted(synced->error_code, world_)) co_return std::nullopt;
    const auto text = base::as_text(synced->assignment);
    if (assignments_.try_emplace(self.generation, text).first->second != text) {
        world_.fail(fmt::format("generation {} has two assignments", self.generation));
    }
    holdings held;
    for (int partition = 0; partition < plain_partitions; ++partition) {
        if (!text.contains(fmt::format("\n{} {}\n", partition, self.id))) continue;
        held[partition] = self.generation;
        note_grant(self, partition);
    }
    co_return held;
}

io::task<void> clients::run_classic_member() {
    client via(host_);
    group_member self{.group = group_name};
    std::optional<holdings> held;
    for (bool is_last = false; !is_last || !held;) {
        is_last = co_await rest();
        if (!held) held = co_await rejoin(via, self);
        if (held && !co_await commit_held(via, self, *held)) held.reset();
        if (!held) continue;
        const heartbeat_request request{
            .group_id = self.group, .generation_id = self.generation, .member_id = self.id};
        const auto answer =
            co_await via.insist<heartbeat_response>(group_coordinator, request, top_level_error, 4);
        if (!is_accepted(answer->error_code, world_)) held.reset();
    }
    co_await via.stop();
}

// At the end, each partition must have had an owner.
io::task<void> clients::run_consumer_member(int number) {
    client via(host_);
    group_member self{.group = group_name, .id = fmt::format("member{}", number)};
    consumer_group_heartbeat_request request{
        .group_id = self.group, .member_id = self.id, .rebalance_timeout_ms = session_ms};
    request.subscribed_topic_names.emplace().emplace_back(plain_topic);
    auto& owned = request.topic_partitions.emplace();
    holdings held;
    for (bool is_done = false; !is_done;) {
        const auto answer = co_await via.insist<consumer_group_heartbeat_response>(
            group_coordinator, request, top_level_error, 1);
        const bool is_member = is_accepted(answer->error_code, world_);
        request.member_epoch = is_member ? answer->member_epoch : 0;
        self.generation = generation_id(request.member_epoch);
        if (!is_member || answer->assignment) owned.clear();
        if (is_member && answer->assignment) {
            for (const auto& each : answer->assignment->topic_partitions)
                owned.push_back({.topic_id = each.topic_id, .partitions = each.partitions});
        }
        const auto before = std::exchange(held, {});
        for (const auto& topic : owned) {
            for (const auto index : topic.partitions) {
                const int partition = index.value();
                const bool is_kept = before.contains(partition);
                held[partition] = is_kept ? before.at(partition) : self.generation;
                if (!is_kept) note_grant(self, partition);
            }
        }
        const bool is_last = co_await rest();
        const auto is_free = [](const grant& each) { return each.member.empty(); };
        is_done = co_await commit_held(via, self, held) && is_member && is_last &&
                  std::ranges::none_of(grants_, is_free);
    }
    co_await via.stop();
}

}  // namespace weir::sim
