// group_consumer: reads records as a group member and commits only acknowledged offsets.
//
// Partitions come and go within poll() and close(): the functions of `events` are called from
// there, on the thread that calls them, and may call commit(), pause() and resume().
#pragma once

#include <memory>

#include "connect/kafka/partition_reader.hpp"

namespace weir::connect::kafka {

// Any thread may call `on_granted`, until the loan is granted or destroyed.
using borrow_function = std::function<std::unique_ptr<base::memory_loan>(
    std::size_t bytes, std::function<void()> on_granted)>;

struct group_events {
    // Offsets are not known yet: -1.
    std::function<void(const std::vector<assignment>&)> on_assigned;
    // `lost`: another member may read them already; commits for them fail.
    std::function<void(const std::vector<assignment>&, bool lost)> on_revoked;
    // Reading continues at the beginning of this partition, because the offset is not in it, or
    // because the group has no offset (-1).
    std::function<void(const assignment&)> on_reset;
    consumer::problem_function on_problem;
    // Lends the memory of a response that exceeds limit_memory(); may be empty.
    borrow_function borrow = {};
};

class group_consumer {
  public:
    struct reading {
        client_choice client = client_choice::automatic;  // fetches the records
        bool starts_at_end = false;                       // if the group has no offset
        // False: the owner stops reading at on_reset, which it then gets at any log level.
        bool continues_after_reset = true;
        bool subscribes = false;  // the owner calls subscribe(), and not assign()
    };
    // `options` must set group.id. Automatic commits are turned off.
    static client_result<std::unique_ptr<group_consumer>> create(client_options options,
                                                                 group_events events, reading how);
    ~group_consumer();
    group_consumer(const group_consumer&) = delete;
    group_consumer& operator=(const group_consumer&) = delete;

    // Replaces the topics.
    client_result<void> subscribe(const std::vector<std::string>& topics);
    // In place of subscribe(): reads these partitions too, from their offsets, without joining the
    // group. unassign() discards what was fetched of its partitions.
    client_result<void> assign(const std::vector<assignment>& partitions);
    client_result<void> unassign(const std::vector<assignment>& partitions);
    // After its queue was full, librdkafka fetches nothing for a second unless another request
    // wakes it. This sends one to each leader.
    void wake_fetchers(milliseconds timeout);
    struct memory_limits {
        std::size_t fetch_bytes = SIZE_MAX;  // read ahead; librdkafka keeps the size of its queue
        std::size_t batch_bytes = SIZE_MAX;  // poll() stops at it, but returns at least one record
    };
    void limit_memory(memory_limits limits);
    // Waits for the first record at most `wait`, then for `count_max` of them at most `linger`;
    // adds them to `into`. Returns how many.
    struct poll_times {
        milliseconds wait{0};
        milliseconds linger{0};
        std::size_t enough = 0;  // so many end the lingering; 0: as many as there may be
    };
    std::size_t poll(poll_times times, std::size_t count_max, message_batch& into);
    // Ends the current or the next poll(), if is_interruptible(). Any thread may call it.
    void interrupt();
    bool is_interruptible() const;
    // Reading begins at these offsets if the group's process ends now.
    client_result<void> commit(const std::vector<group_offset>& next, milliseconds timeout,
                               const std::function<bool()>& gives_up = {});
    void pause(const std::vector<assignment>& partitions);
    void resume(const std::vector<assignment>& partitions);
    // Whether pause() keeps what was fetched. librdkafka discards it.
    bool keeps_paused_records() const;
    // The end of a partition as of the last answer of its leader; nothing before the first one.
    std::optional<std::int64_t> end_offset(const std::string& topic, std::int32_t partition) const;
    // Asks the leaders for the first offset of each partition.
    client_result<std::vector<assignment>> begin_offsets(std::vector<assignment> of,
                                                         milliseconds timeout);
    // The same for the ends; with read_committed, these are the last stable offsets.
    client_result<std::vector<assignment>> end_offsets(std::vector<assignment> of,
                                                       milliseconds timeout);
    // What the group's coordinator calls it; empty before it has joined.
    std::string member_id() const;
    // Of the last rebalance; -1 before it has joined.
    std::int32_t generation() const;
    // Gives up its partitions (on_revoked) and leaves the group.
    void close();
    // Leaves the client's threads to the end of the process, instead of waiting for them.
    void abandon();

  private:
    struct state;
    explicit group_consumer(std::unique_ptr<state> state);
    std::unique_ptr<state> state_;
};

}  // namespace weir::connect::kafka
