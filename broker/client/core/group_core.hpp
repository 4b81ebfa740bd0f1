// group_core: a member of a consumer group, with the classic protocol and eager rebalances
// (../README.md). group_offsets.cpp has its requests for offsets. Pure.
//
// Invariants: it does not join again before its owner has released the partitions, and it commits
// only with the member id and generation under which they were assigned.
#pragma once

#include "broker/client/core/cluster_core.hpp"
#include "broker/client/core/group_topics.hpp"

namespace weir::broker::client {

class group_core final : public cluster_core {
  public:
    group_core(client_settings settings, group_settings group, time_us now);

    void subscribe(const std::vector<std::string>& topics);
    // The owner is alive. Without this call, the member leaves after `poll_interval_max`.
    void note_poll(time_us now) { polled_at_ = now; }
    // An assignment is returned once, and its revocation until release().
    std::optional<group_change> take_change();
    void release();
    std::vector<group_problem> take_problems() { return std::exchange(problems_, {}); }

    // Each abandons the previous call. The result of fetch_offsets() has -1 for a missing offset,
    // and omits the partitions with an error.
    void commit(offset_entries offsets);
    void fetch_offsets(offset_entries partitions);
    void abandon_call() { call_.reset(); }
    // Empty until the call has ended.
    const std::optional<outcome<offset_entries>>& result() const { return result_; }

    // Leaves for good. has_left() also holds once the coordinator is found unreachable.
    void leave();
    bool has_left() const { return phase_ == phase::closed && !must_leave_; }

    bool is_stable() const { return phase_ == phase::stable; }
    bool is_lost() const { return phase_ == phase::lost; }
    const std::string& member_id() const { return member_id_; }
    std::int32_t generation() const { return generation_; }

    void pump(time_us now, effects& out) override;

  private:
    enum class phase : std::uint8_t { waiting, joining, syncing, stable, revoking, lost, closed };
    struct offsets_call {
        bool commits = false;
        offset_entries entries;
        std::optional<std::int32_t> correlation = {};  // while the request is in flight
        time_us retry_at = 0;
    };

    void on_answer(link& from, request_under_way& of, protocol::reader& in, time_us now,
                   effects& out) override;
    void on_closed(link_id id, const std::deque<request_under_way>& lost, time_us now,
                   effects& out) override;
    void name_topics(protocol::metadata_request& into) const override;
    void take_topic(const topic_metadata& from, time_us now) override;
    bool knows_leaders() const override { return topics_.is_known(); }

    bool has_partitions() const { return phase_ == phase::stable || phase_ == phase::revoking; }
    time_us next_tick(time_us interval, time_us now) const;
    void check_timeouts(time_us now, effects& out);
    void give_up_partitions(phase next);
    link* coordinator_link(time_us now, effects& out);
    void pump_membership(time_us now, effects& out);
    template <class Request>
    void send(link& to, const Request& request, link::version_range versions, time_us now,
              effects& out);
    void send_join(link& to, time_us now, effects& out);
    void send_sync(link& to, time_us now, effects& out);
    void send_heartbeat(link& to, time_us now, effects& out);
    void send_leave(link& to, time_us now, effects& out);
    void on_coordinator(protocol::reader& in, std::int16_t version, time_us now);
    void on_joined(protocol::reader& in, std::int16_t version, time_us now);
    void on_synced(protocol::reader& in, std::int16_t version, time_us now);
    void on_heartbeat(protocol::reader& in, std::int16_t version, time_us now);
    void on_error(error_code error, time_us now);
    void report(group_problem problem);

    void pump_call(time_us now, effects& out);
    void on_committed(protocol::reader& in, std::int16_t version, time_us now);
    void on_fetched(protocol::reader& in, std::int16_t version, time_us now);
    void fail_call(error_code error, time_us now);
    void start_call(offsets_call call);
    void finish_call(outcome<offset_entries> result);

    const group_settings group_;
    const time_us created_at_;
    group_topics topics_;
    std::vector<group_problem> problems_;
    std::optional<std::int32_t> coordinator_;
    bool is_finding_coordinator_ = false;

    phase phase_ = phase::waiting;
    std::string member_id_;
    std::int32_t generation_ = -1;
    bool is_member_ = false;        // the coordinator may know `member_id_`
    bool must_leave_ = false;       // before the next join
    member_subscriptions members_;  // only the leader has them
    topic_partitions partitions_;
    bool is_announced_ = false;  // the owner has taken `partitions_`
    // The one JoinGroup, SyncGroup, Heartbeat or LeaveGroup in flight.
    std::optional<std::int32_t> correlation_;

    time_us sent_at_ = 0;   // that request
    time_us retry_at_ = 0;  // of the next one, and of FindCoordinator
    time_us heartbeat_at_ = 0;
    time_us session_ends_at_ = never;
    time_us refresh_at_ = 0;
    time_us polled_at_;

    std::optional<offsets_call> call_;
    std::optional<outcome<offset_entries>> result_;
};

}  // namespace weir::broker::client
