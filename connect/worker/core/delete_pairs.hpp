// delete_pairs: finds the deletes that a sink misses. A source writes a delete as an event and a
// tombstone. The sink misses it if a step drops one of the two and the topic lacks the other. Pure.
#pragma once

#include <map>

#include "connect/worker/core/sink_progress.hpp"

namespace weir::connect::worker::core {

enum class record_kind : std::uint8_t { other, delete_event, tombstone };

class delete_pairs {
  public:
    struct record {
        record_kind kind = record_kind::other;
        bool is_dropped = false;  // by a step
        std::int64_t offset = 0;
    };
    struct losses {
        bool lacks_tombstone = false;  // the partition's previous record was a dropped event
        bool lacks_event = false;      // this record is a dropped tombstone
    };
    losses add(const partition_name& name, const record& next);
    // All transactions below `offset` are complete. Returns `lacks_tombstone`.
    bool end_at(const partition_name& name, std::int64_t offset);
    // While this is true, records of the kind `other` need not be added.
    bool is_idle() const { return events_.empty(); }
    void forget(const partition_name& name) { events_.erase(name); }

  private:
    std::map<partition_name, record> events_;  // those that are their partition's latest record
};

}  // namespace weir::connect::worker::core
