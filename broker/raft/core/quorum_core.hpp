// quorum_core: elections and the high watermark of the metadata quorum (README.md). Pure.
// Invariants: the epoch never decreases; one vote and one leader per epoch; a leader's high
// watermark is durable on a majority and above the first record of its epoch.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string_view>
#include <vector>

#include "base/prng.hpp"
#include "broker/protocol/error_codes.hpp"
#include "broker/protocol/ids.hpp"

namespace weir::broker::raft {

using time_ms = std::int64_t;

enum class role : std::uint8_t { unattached, prospective, candidate, leader, resigned, follower };
std::string_view to_text(role of);

// What must survive a crash.
struct ballot {
    leader_epoch epoch{0};
    node_id leader = no_node;
    node_id voted = no_node;

    bool operator==(const ballot&) const = default;
};

struct log_tip {
    offset end;
    leader_epoch last_epoch{0};
    offset durable;
};

struct quorum_options {
    node_id self;
    std::vector<node_id> voters;
    time_ms election_timeout_ms = 1000;
    time_ms fetch_timeout_ms = 2000;
};

struct vote_wish {
    node_id candidate;
    leader_epoch epoch;
    log_tip log;
    bool is_pre_vote = false;
};

// The part that all responses of the quorum have in common.
struct verdict {
    error_code error = error_code::none;
    leader_epoch epoch;
    node_id leader = no_node;
    bool is_granted = false;
};

enum class message_kind : std::uint8_t { pre_vote, vote, begin_epoch, end_epoch };
struct message {
    message_kind kind;
    std::uint64_t round = 0;  // a response counts only in the round of its request
};

// What the leader knows of another node.
struct replica_progress {
    offset end = no_offset;
    time_ms fetched_at = -1;
    time_ms caught_up_at = -1;
    time_ms begin_due = 0;  // the next BeginQuorumEpoch
};

class quorum_core {
  public:
    quorum_core(quorum_options options, ballot stored, log_tip log, time_ms now,
                std::uint64_t seed);

    // When tick() has something to do.
    time_ms deadline() const { return deadline_; }
    void tick(time_ms now);
    void log_changed(log_tip log);
    // Gives up the leadership and never asks for votes again.
    void retire(time_ms now);
    // Gives up the leadership, as if its lease had ended.
    void resign(time_ms now);

    verdict on_vote(const vote_wish& wish, time_ms now);
    verdict on_begin_epoch(node_id leader, leader_epoch epoch, time_ms now);
    verdict on_end_epoch(node_id leader, leader_epoch epoch, const std::vector<node_id>& successors,
                         time_ms now);
    // Whether a Fetch or FetchSnapshot of this epoch can be served.
    verdict admit_fetch(leader_epoch epoch) const;
    // An admitted fetch. `end` is set if the replica's log matches the leader's up to there.
    void on_fetch(node_id from, std::optional<offset> end, time_ms now);

    std::optional<message> message_for(node_id peer, time_ms now) const;
    // When message_for() may change without another event.
    std::optional<time_ms> message_due(node_id peer) const;
    void on_response(node_id peer, message sent, const verdict& answer, time_ms now);
    bool fetches_from(node_id peer) const;
    // True if the content of the response is to be used.
    bool on_fetch_response(node_id peer, leader_epoch asked_in, const verdict& answer, time_ms now);
    // After records from the leader were appended, or there were none.
    void follow_high_watermark(offset leaders);
    // The connection to the peer was reset or refused.
    void on_peer_gone(node_id peer, time_ms now);

    raft::role role() const { return role_; }
    const ballot& stored() const { return ballot_; }
    // The node that is believed to lead now.
    node_id leader() const;
    bool is_voter(node_id node) const;
    // Committed and durable on this node.
    offset high_watermark() const;
    // The high watermark of the current leader, once it is known.
    std::optional<offset> leaders_high_watermark() const { return leaders_high_watermark_; }
    offset epoch_start() const { return epoch_start_; }
    const std::set<node_id>& granting_voters() const { return granted_; }
    const std::map<node_id, replica_progress>& replicas() const { return replicas_; }
    // The other voters, the most advanced first.
    std::vector<node_id> successors() const;

  private:
    std::size_t majority() const { return options_.voters.size() / 2 + 1; }
    bool may_campaign() const { return is_voter(options_.self) && !is_retired_; }
    verdict reply(error_code error = error_code::none, bool is_granted = false) const;
    bool grants(const vote_wish& wish) const;
    time_ms election_deadline(time_ms now);
    void enter(raft::role next, time_ms deadline);
    void enter_epoch(leader_epoch epoch);
    void become_unattached(time_ms now);
    void become_follower(node_id leader, time_ms now);
    void become_prospective(time_ms now);
    void become_candidate(time_ms now);
    void become_leader(time_ms now);
    void give_up_campaign(time_ms now);
    void lose_leader(std::size_t rank, time_ms now);
    void count_votes(time_ms now);
    bool learn(const verdict& answer, time_ms now);
    void update_lease();
    void advance();

    quorum_options options_;
    base::prng random_;
    ballot ballot_;
    log_tip log_;
    raft::role role_ = role::unattached;
    std::uint64_t round_ = 0;
    time_ms deadline_ = 0;
    time_ms founding_until_;
    time_ms elected_at_ = 0;
    int attempts_ = 0;          // campaigns since the last leader was heard
    bool has_fetched_ = false;  // from the current leader
    bool is_retired_ = false;
    std::set<node_id> granted_;
    std::set<node_id> answered_;
    offset epoch_start_;
    offset committed_;  // may be ahead of what is durable here
    std::optional<offset> leaders_high_watermark_;
    std::map<node_id, replica_progress> replicas_;
};

}  // namespace weir::broker::raft
