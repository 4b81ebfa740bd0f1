// flush_ledger: how much of a log is durable, and how much was handed to a sync. Pure.
// Invariant: synced <= flushed <= taken <= the end of the log.
#pragma once

#include <algorithm>
#include <cstdint>

#include "broker/protocol/ids.hpp"

namespace weir::broker::log {

class flush_ledger {
  public:
    // Everything below `end` is synced; the active segment has this size. No sync may be running.
    void begin_at(offset end, std::uint64_t active_size) {
        flushed_ = synced_ = end;
        take(end, active_size);
    }
    // A sync was started for everything below `end`.
    void take(offset end, std::uint64_t active_size) {
        taken_ = end;
        taken_size_ = active_size;
        has_hole_ = false;
    }
    // That sync has ended, in the log's own files or in the journal.
    void settle(offset up_to, bool in_journal) {
        flushed_ = std::max(flushed_, up_to);
        if (!in_journal) synced_ = std::max(synced_, up_to);
    }
    void rolled() {
        taken_size_ = 0;
        is_directory_synced_ = false;
    }
    // An append skipped offsets, which the journal would report as lost records.
    void skipped_offsets() { has_hole_ = true; }
    void set_directory_synced(bool is_synced) { is_directory_synced_ = is_synced; }

    // Below this offset a crash loses nothing.
    offset flushed() const { return flushed_; }
    // The same without the help of the journal.
    offset synced() const { return synced_; }
    offset taken() const { return taken_; }
    // The size of the active segment at taken().
    std::uint64_t taken_size() const { return taken_size_; }
    bool is_directory_synced() const { return is_directory_synced_; }
    // The journal can restore a log that was never synced even if its directory is lost.
    bool allows_journal() const {
        return !has_hole_ && (is_directory_synced_ || synced_ == offset(0));
    }

  private:
    offset flushed_;
    offset synced_;
    offset taken_;
    std::uint64_t taken_size_ = 0;
    bool is_directory_synced_ = false;
    bool has_hole_ = false;
};

}  // namespace weir::broker::log
