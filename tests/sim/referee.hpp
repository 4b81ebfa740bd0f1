// referee: looks into a node after each of its events and ends the run if an invariant is broken
// (README.md). Keeps the one history that every log must match below its high watermark.
#pragma once

#include <map>
#include <unordered_map>

#include "tests/sim/history.hpp"
#include "tests/sim/machine.hpp"

namespace weir::sim {

// Topics whose name begins with this are deleted and created again.
inline constexpr std::string_view recreated_prefix = "recreated";

class referee {
  public:
    explicit referee(world& in) : world_(in) {}

    void inspect(machine& of);
    // A client was told that this batch is at this offset, or has read it there.
    void confirm(const std::string& log, broker::offset at, std::uint32_t crc);
    // A client was told that the records below this offset are deleted.
    void confirm_deletion(const std::string& log, broker::offset below);
    // A batch of this log fails its checksum on this node.
    void allow_damage(const std::string& log, int node) { histories_[log].damaged_on.insert(node); }
    // This node loses files. A leader may still count what it had synced until now.
    void note_lost_copy(int node);
    history& history_of(const std::string& log);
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
        std::uint64_t cuts = 0;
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
    std::string unsettled(machine& on, broker::replication::partition& replica);

    world& world_;
    std::map<std::string, history> histories_;
    std::unordered_map<const void*, sighting> sightings_;
};

}  // namespace weir::sim
