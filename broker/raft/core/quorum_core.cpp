#include "broker/raft/core/quorum_core.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <limits>

#include "base/ensure.hpp"

namespace weir::broker::raft {
namespace {

constexpr time_ms never = std::numeric_limits<time_ms>::max();
constexpr leader_epoch epoch_max{std::numeric_limits<std::int32_t>::max()};
constexpr time_ms first_election_timeout_ms = 40;
constexpr int doublings_max = 16;
// Voters that lose their leader together campaign this far apart, so that the vote is not split.
constexpr time_ms stagger_ms = 30;
constexpr time_ms founding_ms = 5000;
constexpr time_ms observer_memory_ms = 300'000;
constexpr std::size_t observers_max = 10'000;

bool is_at_least(const log_tip& one, const log_tip& other) {
    return std::pair(one.last_epoch, one.end) >= std::pair(other.last_epoch, other.end);
}

}  // namespace

std::string_view to_text(role of) {
    constexpr std::array names = {"unattached", "prospective", "candidate",
                                  "leader",     "resigned",    "follower"};
    return names[static_cast<std::size_t>(of)];
}

quorum_core::quorum_core(quorum_options options, ballot stored, log_tip log, time_ms now,
                         std::uint64_t seed)
    : options_(std::move(options)),
      random_(seed),
      ballot_(stored),
      log_(log),
      founding_until_(now + founding_ms) {
    enter_epoch(log.last_epoch);
    if (options_.voters == std::vector{options_.self}) {
        become_prospective(now);
    } else if (ballot_.leader == options_.self) {
        // Records that it had sent may be lost here, so it must not continue the epoch
        // (KAFKA-10527).
        enter(role::resigned, election_deadline(now));
    } else if (is_voter(ballot_.leader)) {
        become_follower(ballot_.leader, now);
    } else {
        become_unattached(now);
    }
}

bool quorum_core::is_voter(node_id node) const {
    return std::ranges::find(options_.voters, node) != options_.voters.end();
}

node_id quorum_core::leader() const {
    return role_ == role::leader || role_ == role::follower ? ballot_.leader : no_node;
}

offset quorum_core::high_watermark() const {
    return std::min(committed_, log_.durable);
}

verdict quorum_core::reply(error_code error, bool is_granted) const {
    return {
        .error = error, .epoch = ballot_.epoch, .leader = ballot_.leader, .is_granted = is_granted};
}

time_ms quorum_core::election_deadline(time_ms now) {
    const auto grown = first_election_timeout_ms << std::min(attempts_, doublings_max);
    const auto timeout = std::max<time_ms>(1, std::min(grown, options_.election_timeout_ms));
    return now + timeout + static_cast<time_ms>(random_.below(static_cast<std::uint64_t>(timeout)));
}

void quorum_core::enter(raft::role next, time_ms deadline) {
    if (next != role::leader) granted_.clear();
    answered_.clear();
    role_ = next;
    deadline_ = deadline;
    has_fetched_ = false;
    leaders_high_watermark_.reset();
    ++round_;
}

void quorum_core::enter_epoch(leader_epoch epoch) {
    if (epoch > ballot_.epoch) ballot_ = {.epoch = epoch};
}

void quorum_core::become_unattached(time_ms now) {
    enter(role::unattached, may_campaign() ? election_deadline(now) : never);
}

void quorum_core::become_follower(node_id leader, time_ms now) {
    // An epoch has one leader.
    ensure(ballot_.leader == no_node || ballot_.leader == leader);
    ballot_.leader = leader;
    enter(role::follower, now + options_.fetch_timeout_ms);
}

void quorum_core::become_prospective(time_ms now) {
    if (!may_campaign() || ballot_.epoch == epoch_max) return enter(role::unattached, never);
    attempts_ = std::min(attempts_ + 1, doublings_max);
    enter(role::prospective, election_deadline(now));
    granted_ = answered_ = {options_.self};
    count_votes(now);
}

void quorum_core::become_candidate(time_ms now) {
    ensure(role_ == role::prospective && ballot_.epoch < epoch_max);
    ballot_ = {.epoch = ballot_.epoch + 1, .voted = options_.self};
    enter(role::candidate, election_deadline(now));
    granted_ = answered_ = {options_.self};
    count_votes(now);
}

void quorum_core::become_leader(time_ms now) {
    ensure(role_ == role::candidate && granted_.size() >= majority());
    ensure(ballot_.voted == options_.self && ballot_.leader == no_node);
    ballot_.leader = options_.self;
    enter(role::leader, never);
    attempts_ = 0;
    elected_at_ = now;
    epoch_start_ = log_.end;
    replicas_.clear();
    for (const auto voter : options_.voters) {
        if (voter != options_.self) replicas_[voter] = {};
    }
    update_lease();
}

void quorum_core::give_up_campaign(time_ms now) {
    const bool knows_leader = is_voter(ballot_.leader) && ballot_.leader != options_.self;
    knows_leader ? become_follower(ballot_.leader, now) : become_unattached(now);
}

void quorum_core::count_votes(time_ms now) {
    ensure(role_ == role::prospective || role_ == role::candidate);
    ensure(granted_.size() <= answered_.size());
    const bool is_founding = role_ == role::prospective && log_.end == offset(0);
    const auto needed = is_founding && now < founding_until_ ? options_.voters.size() : majority();
    if (granted_.size() >= needed) {
        return role_ == role::prospective ? become_candidate(now) : become_leader(now);
    }
    const auto refused = answered_.size() - granted_.size();
    const bool is_lost = options_.voters.size() - refused < needed;
    if (is_lost && role_ == role::prospective) give_up_campaign(now);
}

void quorum_core::tick(time_ms now) {
    if (now < deadline_) return;
    if (role_ == role::leader) return resign(now);
    if (role_ == role::prospective) return give_up_campaign(now);
    if (role_ == role::resigned && ballot_.epoch < epoch_max) {
        enter_epoch(ballot_.epoch + 1);
        return become_unattached(now);
    }
    become_prospective(now);
}

void quorum_core::retire(time_ms now) {
    is_retired_ = true;
    if (role_ == role::leader) enter(role::resigned, never);
    if (role_ == role::prospective || role_ == role::candidate) become_unattached(now);
}

void quorum_core::resign(time_ms now) {
    if (role_ == role::leader) enter(role::resigned, election_deadline(now));
}

void quorum_core::log_changed(log_tip log) {
    log_ = log;
    if (role_ == role::leader) advance();
}

// "Order the voters' end offsets downwards and take element n/2. It counts only above the start of
// the leader's own epoch."
void quorum_core::advance() {
    ensure(role_ == role::leader);
    std::vector<offset> ends = {log_.durable};
    for (const auto voter : options_.voters) {
        if (voter != options_.self) ends.push_back(replicas_.at(voter).end);
    }
    std::ranges::sort(ends, std::greater());
    const auto reached = ends[ends.size() / 2];
    if (reached <= epoch_start_) return;
    committed_ = std::max(committed_, reached);
    leaders_high_watermark_ = committed_;
}

// A leader resigns when no majority has fetched for 1.5 fetch timeouts (KAFKA-15489).
void quorum_core::update_lease() {
    if (majority() == 1) return;
    std::vector<time_ms> heard;
    for (const auto voter : options_.voters) {
        if (voter != options_.self)
            heard.push_back(std::max(elected_at_, replicas_.at(voter).fetched_at));
    }
    std::ranges::sort(heard, std::greater());
    deadline_ = heard[majority() - 2] + options_.fetch_timeout_ms * 3 / 2;
}

bool quorum_core::grants(const vote_wish& wish) const {
    const bool is_up_to_date = is_at_least(wish.log, log_);
    if (role_ == role::leader) return false;
    if (wish.is_pre_vote) return is_up_to_date && !(role_ == role::follower && has_fetched_);
    if (role_ != role::unattached && role_ != role::prospective) return false;
    if (ballot_.voted != no_node) return ballot_.voted == wish.candidate;
    return ballot_.leader == no_node && is_up_to_date;
}

verdict quorum_core::on_vote(const vote_wish& wish, time_ms now) {
    if (wish.epoch < ballot_.epoch) return reply(error_code::fenced_leader_epoch);
    if (!is_voter(wish.candidate) || wish.candidate == options_.self) return reply();
    if (wish.epoch > ballot_.epoch) {
        // A running timeout is kept, so that a candidate with a short log cannot delay the others.
        const bool is_waiting = role_ != role::leader && role_ != role::follower;
        const auto running = deadline_;
        enter_epoch(wish.epoch);
        become_unattached(now);
        if (is_waiting && may_campaign()) deadline_ = std::min(running, deadline_);
    }
    const bool is_granted = grants(wish);
    if (is_granted && !wish.is_pre_vote) {
        // A voter has one vote in each epoch.
        ensure(ballot_.voted == no_node || ballot_.voted == wish.candidate);
        ballot_.voted = wish.candidate;
        attempts_ = std::min(attempts_ + 2, doublings_max);  // the candidate needs time to sync
        become_unattached(now);
    }
    return reply(error_code::none, is_granted);
}

verdict quorum_core::on_begin_epoch(node_id leader, leader_epoch epoch, time_ms now) {
    if (epoch < ballot_.epoch) return reply(error_code::fenced_leader_epoch);
    if (!is_voter(leader) || leader == options_.self) return reply();
    (void)learn({.epoch = epoch, .leader = leader}, now);
    if (ballot_.leader == leader && role_ != role::follower) become_follower(leader, now);
    return reply();
}

verdict quorum_core::on_end_epoch(node_id leader, leader_epoch epoch,
                                  const std::vector<node_id>& successors, time_ms now) {
    if (epoch < ballot_.epoch) return reply(error_code::fenced_leader_epoch);
    if (!is_voter(leader) || leader == options_.self) return reply();
    (void)learn({.epoch = epoch, .leader = leader}, now);
    const auto rank = std::ranges::find(successors, options_.self) - successors.begin();
    if (role_ == role::follower) lose_leader(static_cast<std::size_t>(rank), now);
    return reply();
}

void quorum_core::lose_leader(std::size_t rank, time_ms now) {
    has_fetched_ = false;
    deadline_ = std::min(deadline_, now + stagger_ms * static_cast<time_ms>(rank));
    tick(now);
}

void quorum_core::on_peer_gone(node_id peer, time_ms now) {
    if (role_ != role::follower || ballot_.leader != peer) return;
    const auto rank = std::ranges::count_if(
        options_.voters, [&](node_id each) { return each != peer && each < options_.self; });
    lose_leader(may_campaign() ? static_cast<std::size_t>(rank) : 0, now);
}

verdict quorum_core::admit_fetch(leader_epoch epoch) const {
    if (epoch < ballot_.epoch) return reply(error_code::fenced_leader_epoch);
    if (epoch > ballot_.epoch) return reply(error_code::unknown_leader_epoch);
    return reply(role_ == role::leader ? error_code::none : error_code::not_leader_or_follower);
}

void quorum_core::on_fetch(node_id from, std::optional<offset> end, time_ms now) {
    if (role_ != role::leader || from == options_.self || from < node_id(0)) return;
    if (!replicas_.contains(from)) {
        std::erase_if(replicas_, [&](const auto& each) {
            return !is_voter(each.first) && now - each.second.fetched_at > observer_memory_ms;
        });
        if (replicas_.size() >= observers_max) return;
    }
    auto& replica = replicas_[from];
    replica.fetched_at = now;
    replica.begin_due = now + options_.fetch_timeout_ms / 2;
    if (end) replica.end = *end;
    if (replica.end >= log_.end) replica.caught_up_at = now;
    update_lease();
    advance();
}

std::optional<time_ms> quorum_core::message_due(node_id peer) const {
    if (role_ != role::leader) return std::nullopt;
    return replicas_.at(peer).begin_due;
}

std::optional<message> quorum_core::message_for(node_id peer, time_ms now) const {
    const auto of = [this](message_kind kind) { return message{.kind = kind, .round = round_}; };
    if (role_ == role::leader && now >= message_due(peer)) return of(message_kind::begin_epoch);
    if (answered_.contains(peer)) return std::nullopt;
    if (role_ == role::prospective) return of(message_kind::pre_vote);
    if (role_ == role::candidate) return of(message_kind::vote);
    if (role_ == role::resigned) return of(message_kind::end_epoch);
    return std::nullopt;
}

// Takes a higher epoch, or the first news of this epoch's leader. True if the role has changed.
bool quorum_core::learn(const verdict& answer, time_ms now) {
    const bool names_leader = is_voter(answer.leader) && answer.leader != options_.self;
    const bool is_news = answer.epoch == ballot_.epoch && names_leader && ballot_.leader == no_node;
    if (answer.epoch <= ballot_.epoch && !is_news) return false;
    enter_epoch(answer.epoch);
    names_leader ? become_follower(answer.leader, now) : become_unattached(now);
    return true;
}

void quorum_core::on_response(node_id peer, message sent, const verdict& answer, time_ms now) {
    if (learn(answer, now) || sent.round != round_) return;
    if (answer.error != error_code::none || answer.epoch != ballot_.epoch) return;
    if (sent.kind == message_kind::begin_epoch) {
        replicas_.at(peer).begin_due = now + options_.fetch_timeout_ms / 2;
        return;
    }
    answered_.insert(peer);
    if (sent.kind == message_kind::end_epoch) return;
    if (answer.is_granted) granted_.insert(peer);
    count_votes(now);
}

bool quorum_core::fetches_from(node_id peer) const {
    if (role_ == role::follower) return ballot_.leader == peer;
    return role_ == role::unattached && !may_campaign();
}

bool quorum_core::on_fetch_response(node_id peer, leader_epoch asked_in, const verdict& answer,
                                    time_ms now) {
    (void)learn(answer, now);
    if (asked_in != ballot_.epoch || ballot_.leader != peer) return false;
    if (answer.error != error_code::none) {
        const bool has_resigned = answer.error == error_code::not_leader_or_follower ||
                                  answer.error == error_code::broker_not_available;
        if (has_resigned) on_peer_gone(peer, now);
        return false;
    }
    if (role_ != role::follower) become_follower(peer, now);
    has_fetched_ = true;
    attempts_ = 0;
    deadline_ = now + options_.fetch_timeout_ms;
    return true;
}

void quorum_core::follow_high_watermark(offset leaders) {
    if (role_ != role::follower || leaders < offset(0)) return;
    leaders_high_watermark_ = leaders;
    committed_ = std::max(committed_, std::min(leaders, log_.end));
}

std::vector<node_id> quorum_core::successors() const {
    auto others = options_.voters;
    std::erase(others, options_.self);
    std::ranges::sort(others, std::greater(), [this](node_id each) {
        const auto found = replicas_.find(each);
        return std::pair(found == replicas_.end() ? no_offset : found->second.end, each);
    });
    return others;
}

}  // namespace weir::broker::raft
