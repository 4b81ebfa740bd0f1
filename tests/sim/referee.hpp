// referee: looks into a node after each of its events and ends the run if an invariant is broken
// (README.md). Keeps the one history that every log must match below its high watermark.
#pragma once

#include <map>
#include <unordered_map>

#include "tests/sim/machine.hpp"

namespace weir::sim {

struct committed_batch {
    broker::offset next;
    broker::leader_epoch epoch;
    std::uint32_t crc = 0;
    broker::producer_id producer;
    bool is_transactional = false;
    std::optional<bool> commits;  // of a transaction marker
    std::string value;            // of its first record
};

struct history {
    std::string name;
    broker::offset end{0};
    std::map<broker::offset, committed_batch> batches;
    // A log can commit batches and go offline in one event, before the referee has read them. The
    // referee stores the CRCs that clients report, and compares them once it can read the batches.
    broker::offset unread_end;
    std::map<broker::offset, std::uint32_t> unconfirmed;  // CRC by offset
    std::map<broker::leader_epoch, int> leaders;
    std::map<int, broker::offset> durable;  // by node
    std::map<std::pair<broker::producer_id, broker::producer_epoch>, std::int32_t> sequences;
};

class referee {
  public:
    explicit referee(world& in) : world_(in) {}

    void inspect(machine& of);
    // A client was told that this batch is at this offset, or has read it there.
    void confirm(const std::string& log, broker::offset at, std::uint32_t crc);
    const history& history_of(const std::string& log) { return histories_[log]; }
    // Why this node's replicas are not complete and quiet; empty if they are.
    std::string unsettled(machine& of);
    // Adds the state of this node's replicas to the story.
    void describe(machine& of) const;

  private:
    // What was seen of one open log.
    struct sighting {
        history* of = nullptr;
        std::shared_ptr<void> keeper;  // so that the address is not used again
        broker::offset compared{0};
        broker::offset high_watermark{0};
        broker::offset durable = broker::no_offset;
        broker::leader_epoch led = broker::no_leader_epoch;
    };
    using reader = std::function<std::expected<io::file_slice, broker::error_code>(broker::offset)>;

    void inspect_quorum(machine& of);
    void inspect_replica(machine& of, const broker::replication::partition_ref& replica);
    sighting& sighting_of(const void* key, const std::string& log);
    void note_leader(sighting& seen, int node, broker::leader_epoch epoch, broker::offset end);
    void compare(sighting& seen, int node, broker::offset until, const reader& read);
    void compare_segment(sighting& seen, int node, broker::offset until, const reader& read);
    void extend(history& of, const broker::protocol::batch_view& batch);

    world& world_;
    std::map<std::string, history> histories_;
    std::unordered_map<const void*, sighting> sightings_;
};

}  // namespace weir::sim
