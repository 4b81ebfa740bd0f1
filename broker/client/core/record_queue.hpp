// record_queue: the records that are not acknowledged: a queue of batches for each partition, in
// the order of their sequence numbers. Pure.
//
// Invariants: batches leave a queue from any place, but only when they are acknowledged or given
// up; a batch has a sequence from its first sending on, and keeps it; within a queue sequences go
// up, and batches without one come last.
#pragma once

#include <deque>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "base/prng.hpp"
#include "base/uuid.hpp"
#include "broker/client/core/client_types.hpp"

namespace weir::broker::client {

struct partition_queue;

// Records of one delivery tag in a row.
struct tag_run {
    std::uint64_t tag = 0;
    std::uint32_t count = 0;
};

struct batch {
    partition_queue* of = nullptr;
    protocol::batch_builder builder;  // until it is sealed
    base::bytes sealed;
    std::vector<tag_run> tags;
    std::int32_t count = 0;
    std::int32_t sequence = protocol::no_sequence;
    std::size_t bytes = 0;  // of the buffer
    time_us created = 0;
    std::int64_t attempts = 0;
    bool full = false;
    bool under_way = false;

    bool is_sealed() const { return sequence != protocol::no_sequence; }
};
using batch_ref = std::shared_ptr<batch>;

struct topic_queue;

struct partition_queue {
    topic_queue* topic = nullptr;
    std::int32_t index = 0;
    std::deque<batch_ref> batches;
    std::int32_t next_sequence = 0;
    std::int32_t leader = -1;
    std::int32_t leader_epoch = -1;
    std::size_t under_way = 0;  // batches
    link_id link = 0;           // of those
    time_us retry_at = 0;
    std::uint32_t failures = 0;  // since the last success
    bool is_active = false;
    bool in_transaction = false;
    bool joining = false;

    // The first batch that is not under way, or null.
    batch* next_waiting() const;
    bool is_recovering() const;  // a batch that is under way was sent before
};

struct topic_queue {
    std::string name;
    base::uuid id = {};  // zero until metadata has it
    bool known = false;
    error_code error = error_code::none;
    time_us asked_at = 0;
    std::vector<std::unique_ptr<partition_queue>> partitions;
    std::size_t sticky = 0;  // where records without a key go
    std::size_t sticky_bytes = 0;
    std::size_t batch_bytes_max = SIZE_MAX;  // of a batch without its header
};

class record_queue {
  public:
    explicit record_queue(const client_settings& settings)
        : settings_(settings), random_(settings.seed), bytes_max_(settings.buffer_bytes) {}

    // The topic's queue; made when it is not there (`known` is false then).
    topic_queue& topic_of(std::string_view name, time_us now);
    topic_queue* find(std::string_view name);
    const std::map<std::string, std::unique_ptr<topic_queue>, std::less<>>& topics() const {
        return topics_;
    }
    // A known topic has so many partitions.
    void set_partitions(topic_queue& topic, std::size_t count);

    // `partition` is one of the topic's.
    bool has_room(std::size_t bytes) const {
        // One record may pass the lowered limit, so that a full queue is tight and does not linger.
        return bytes_ == 0 || (bytes_ < bytes_max_ && bytes_ + bytes <= settings_.buffer_bytes);
    }
    // Lowers the setting buffer_bytes, or restores it.
    void limit_memory(std::size_t bytes);
    void append(partition_queue& to, const outgoing& what, time_us now);
    // Kafka's choice for a record: murmur2 of its key, or the partition that records without one go
    // to for a while (KIP-794).
    partition_queue& choose(topic_queue& topic, const outgoing& what);

    // Gives a batch its bytes and its sequence.
    void seal(batch& what, const protocol::batch_options& producer);
    // A batch leaves.
    void remove(const batch_ref& what);
    // Takes the memory of a batch that nobody sends any more.
    void recycle(batch& what);
    // The next batches begin with sequence 0 everywhere.
    void restart_sequences();

    const std::vector<partition_queue*>& active() const { return active_; }
    std::size_t batch_count() const { return batches_; }
    std::vector<batch_ref> all() const;
    bool is_under_way() const;
    std::size_t bytes() const { return bytes_; }
    // Nothing waits in memory that a batch could not use.
    bool is_tight() const { return bytes_ * 2 > bytes_max_; }
    void release_memory() { spare_.clear(); }

  private:
    batch& open_batch(partition_queue& of, std::size_t bytes, time_us now);

    const client_settings& settings_;
    base::prng random_;
    std::size_t bytes_max_;
    std::map<std::string, std::unique_ptr<topic_queue>, std::less<>> topics_;
    topic_queue* last_ = nullptr;
    std::vector<partition_queue*> active_;  // those with batches, in the order they got one
    std::vector<base::bytes> spare_;
    std::size_t batches_ = 0;
    std::size_t bytes_ = 0;
};

// Sequences go on at 0 after 2^31 - 1.
inline std::int32_t sequence_after(std::int32_t sequence, std::int32_t count) {
    return static_cast<std::int32_t>((static_cast<std::int64_t>(sequence) + count) & INT32_MAX);
}
// What a record takes at most, beside its key and value and headers.
inline constexpr std::size_t record_overhead = 32;
std::size_t size_of(const outgoing& what);

}  // namespace weir::broker::client
