// client_core: a Kafka producer as a pure state machine, described in ../README.md. Its inputs are
// records, calls, broker responses and the time; its outputs are frames to send, connections to
// open and delivery reports.
#pragma once

#include "broker/client/core/cluster_core.hpp"
#include "broker/client/core/transaction_state.hpp"
#include "broker/protocol/messages/produce_response.hpp"

namespace weir::broker::client {

// What the owner wants to know of topics, or wants to be made.
struct topic_question {
    std::optional<topic_wish> create;
    std::optional<std::string> topic;
    bool configs = false;  // of that topic
    bool asked = false;
    std::int32_t correlation = 0;  // of the request: an earlier question's answer may be late
    time_us retry_at = 0;
    std::uint32_t failures = 0;
};

class client_core final : public cluster_core {
  public:
    explicit client_core(client_settings settings);

    // The owner's side. Of `failed`, `why` says more.
    append_result append(const outgoing& what, time_us now, std::optional<failure>& why);
    void init(time_us now);
    outcome<void> begin();
    // The next commit sends them first.
    outcome<void> add_offsets(group_offsets offsets);
    void commit(time_us now);
    void abort(time_us now, effects& out);
    // What became of the last init, commit or abort; nothing while it is going on.
    const std::optional<outcome<void>>& done() const { return transaction_.done; }
    wish waiting() const { return transaction_.waiting; }
    const std::optional<failure>& fatal() const { return transaction_.fatal; }
    // While set, no batch waits for company.
    void set_flushing(bool flushing) { flushing_ = flushing; }
    std::size_t batches_left() const { return queue_.batch_count(); }
    void limit_memory(std::size_t bytes) { queue_.limit_memory(bytes); }
    void release_memory() { queue_.release_memory(); }

    // One question about topics at a time; its answer is taken once.
    void ask_topic(std::optional<std::string> name, time_us now);  // nothing: the cluster
    void create_topic(topic_wish what, time_us now);
    // The configuration of a topic; its batches are kept below max.message.bytes from then on.
    void ask_configs(std::string topic, time_us now);
    std::optional<outcome<topic_answer>> take_answer() { return std::exchange(answer_, {}); }
    void forget_question() { question_.reset(); }

    void pump(time_us now, effects& out) override;

  private:
    bool is_answer_to_question(const request_under_way& of) const {
        return question_ && question_->asked && question_->correlation == of.correlation;
    }

    // client_core.cpp: whose answer it is.
    void on_answer(link& from, request_under_way& of, protocol::reader& in, time_us now,
                   effects& out) override;
    void on_closed(link_id id, const std::deque<request_under_way>& lost, time_us now,
                   effects& out) override;

    // client_cluster.cpp: metadata and questions about topics.
    void name_topics(protocol::metadata_request& into) const override;
    void take_topic(const topic_metadata& from, time_us now) override;
    bool knows_leaders() const override;
    void pump_question(time_us now, effects& out);
    void on_admin(const request_under_way& of, protocol::reader& in, time_us now, effects& out);
    void on_created(const request_under_way& of, protocol::reader& in, time_us now);
    void on_described(const request_under_way& of, protocol::reader& in, time_us now);
    void question_failed(const request_under_way& of, time_us now);

    // client_transaction.cpp: the coordinator's side.
    void pump_transaction(time_us now, effects& out);
    bool needs_coordinator() const;
    // Null while the coordinator is looked up or connected to.
    link* coordinator_link(bool of_group, time_us now, effects& out);
    void find_coordinator(bool of_group, time_us now, effects& out);
    void send_init(link& to, time_us now, effects& out);
    void send_joins(link& to, time_us now, effects& out);
    void send_end(link& to, time_us now, effects& out);
    void on_coordinator(const request_under_way& of, protocol::reader& in, time_us now);
    void on_transaction(const request_under_way& of, protocol::reader& in, time_us now,
                        effects& out);
    void on_init(const request_under_way& of, protocol::reader& in, time_us now, effects& out);
    void on_joined(const request_under_way& of, protocol::reader& in, time_us now, effects& out);
    void on_ended(const request_under_way& of, protocol::reader& in, time_us now, effects& out);
    void go_on_with(producer_id id, producer_epoch epoch);
    void coordinator_failed(error_code error, time_us now, effects& out);
    void retry_coordinator(time_us now, bool find_again, error_code error);
    void fail_transaction(failure why, effects& out);
    void fail_for_good(failure why, effects& out);

    // client_offsets.cpp: offsets of a group.
    void pump_offsets(time_us now, effects& out);
    void send_group(link& to, time_us now, effects& out);
    void send_offsets(link& to, time_us now, effects& out);
    void on_group_joined(const request_under_way& of, protocol::reader& in, time_us now,
                         effects& out);
    void on_offsets(const request_under_way& of, protocol::reader& in, time_us now, effects& out);

    // client_produce.cpp: batches.
    void pump_batches(time_us now, effects& out);
    bool is_due(const batch& what, time_us now);
    batch_ref next_batch(partition_queue& of, time_us now, effects& out, link*& to);
    bool joins(partition_queue& of);
    bool may_commit_with(const std::vector<batch_ref>& batches) const;
    void send_batches(link& to, std::vector<batch_ref> batches, time_us now, effects& out);
    void on_produced(link& from, request_under_way& of, protocol::reader& in, time_us now,
                     effects& out);
    void settle(const batch_ref& what,
                const protocol::produce_response::partition_produce_response& how, time_us now,
                effects& out);
    void deliver(const batch_ref& what, std::int64_t offset, effects& out);
    static void came_back(batch& what);
    void retry(const batch_ref& what, time_us now, error_code error, effects& out);
    void give_up(const batch_ref& what, failure why, effects& out);
    void batch_lost(const batch_ref& what, failure why, effects& out);
    void purge(const failure& why, effects& out);
    void check_delivery_times(time_us now, effects& out);

    record_queue queue_;
    transaction_state transaction_;
    bool flushing_ = false;
    time_us throttled_until_ = 0;  // delivery_timeout does not run while a quota holds records up
    time_us deadlines_at_ = 0;
    std::optional<topic_question> question_;
    std::optional<outcome<topic_answer>> answer_;
};

}  // namespace weir::broker::client
