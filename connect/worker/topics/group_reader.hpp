// group_reader: reads the topics of a sink or transform as a member of its consumer group, and
// tracks the position in each partition. Its owner commits. Belongs to the thread of its run.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <vector>

#include "connect/kafka/group_consumer.hpp"
#include "connect/worker/core/sink_progress.hpp"
#include "connect/worker/task/task_setup.hpp"
#include "connect/worker/topics/topic_subscription.hpp"

namespace weir::connect::worker {

using read_result = std::expected<void, run_end>;

inline constexpr std::int16_t unknown_topic_or_partition = 3;  // Kafka's numbers
inline constexpr std::int16_t inconsistent_topic_id = 103;

// The settings of the consumer of a sink or transform.
kafka::client_options reader_options_of(const task_setup& setup,
                                        const kafka::setting_list& own_defaults);

class group_reader {
  public:
    using partitions = std::vector<kafka::assignment>;
    // Called within poll() and close(), which return their errors.
    struct events {
        std::function<read_result(const partitions&)> on_assigned;  // may be empty
        // The last chance to commit, unless they are `lost` to another member already.
        std::function<read_result(const partitions&, bool lost)> on_revoked;
    };

    group_reader(const task_setup& setup, events handlers)
        : setup_(setup), events_(std::move(handlers)), subscription_(setup) {}
    ~group_reader();
    group_reader(const group_reader&) = delete;
    group_reader& operator=(const group_reader&) = delete;

    read_result open();
    // Adds records to `into` and serves the group. When partitions were revoked, `into` is cleared:
    // its records are read again, here or elsewhere.
    read_result poll(kafka::group_consumer::poll_times times, std::size_t count_max,
                     kafka::message_batch& into);
    // How long a task that has nothing else to do should wait in poll().
    milliseconds idle_wait() const;
    void pause();
    void resume();
    void pause(const core::partition_name& partition);
    void resume(const core::partition_name& partition);

    core::sink_progress& progress() { return progress_; }
    // Moves partitions that were read to their end past the transaction markers there. Call it only
    // when every record that poll() returned is in progress().
    void pass_ends();
    // Returns those ends instead, to an owner that holds records back.
    std::map<core::partition_name, std::int64_t> take_ends() { return std::exchange(ends_, {}); }
    // How often partitions were revoked: all of them, each time.
    std::uint64_t revocations() const { return revocations_; }
    // As of the assignment, so that offsets of partitions that were lost since are rejected.
    const kafka::membership& membership() const { return membership_; }
    // Whether progress() has reached the last known end of every partition.
    bool is_caught_up() const;
    void count_lags();
    // Gives the partitions back and leaves the group.
    read_result close();

  protected:
    kafka::group_consumer& consumer() { return *consumer_; }

    const task_setup& setup_;

  private:
    void on_assigned(const partitions& what);
    void on_revoked(const partitions& what, bool lost);
    void on_reset(const kafka::assignment& from);
    void on_recreated(const kafka::consumer::problem& what);
    void report_resets();
    void on_problem(const kafka::consumer::problem& what);
    void note_denied(const std::string& topic);
    void note_readable(std::string_view topic);
    void fail(run_end how);
    read_result take_failure();
    void follow_topics();
    void fetch(kafka::group_consumer::poll_times times, std::size_t count_max,
               kafka::message_batch& into);
    void note_member();
    void take_out_left_members();

    events events_;
    topic_subscription subscription_;
    core::sink_progress progress_;
    // Where the partitions ended that were read to their end, until pass_ends().
    std::map<core::partition_name, std::int64_t> ends_;
    partitions resets_;  // not reported yet
    std::unique_ptr<kafka::group_consumer> consumer_;
    std::string group_;
    std::string member_;  // as stored; empty before the group's coordinator has named it
    kafka::membership membership_;
    std::optional<run_end> failed_;
    std::string last_problem_;
    std::vector<std::string> denied_;  // topics
    std::uint64_t revocations_ = 0;
    std::int64_t active_at_ms_ = 0;  // when records last arrived
    bool assigned_ = false;          // in this poll()
    bool is_paused_ = false;
    std::size_t queue_bytes_ = SIZE_MAX;  // of librdkafka
    std::size_t taken_bytes_ = 0;         // since the last call of wake_fetchers()
};

// Calls visit(partition, begin, end, last offset) for each run of records of one partition.
template <class Visit>
void for_runs(const kafka::message_batch& from, const Visit& visit) {
    for (std::size_t index = 0; index < from.size();) {
        const auto& first = from.at(index);
        auto end = index + 1;
        auto last = first.offset;
        for (; end < from.size(); ++end) {
            const auto& each = from.at(end);
            const bool same =
                each.partition == first.partition && each.topic.data() == first.topic.data();
            if (!same) break;
            last = each.offset;
        }
        visit(core::partition_name(std::string(first.topic), first.partition), index, end, last);
        index = end;
    }
}

}  // namespace weir::connect::worker
