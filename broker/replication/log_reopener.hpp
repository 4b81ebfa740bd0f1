// log_reopener: brings the partitions of one shard back whose logs went offline for a reason that
// passes: a full disk above all. Each is opened as at a start: from the disk and the journals, and
// with nothing that is not durable. After an I/O error, only logs with other replicas are reopened.
// Owned by its shard.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "broker/io/condition.hpp"
#include "broker/io/disk.hpp"
#include "broker/io/task_group.hpp"
#include "broker/log/commit_journal.hpp"
#include "broker/replication/replica_manager.hpp"

namespace weir::broker::replication {

struct reopener_options {
    // The coordinators' of transactions. Its partitions come back after all others: what they lack
    // is found in those (coordinator/README.md).
    std::string last_topic;
    // Partitions have come back.
    std::function<void()> on_reopened = [] {};
};

class log_reopener {
  public:
    log_reopener(io::shard& home, io::disk& disk, replica_manager& replicas,
                 reopener_options options)
        : home_(home),
          disk_(disk),
          replicas_(replicas),
          options_(std::move(options)),
          woken_(home),
          tasks_(home) {}

    // The number of shards that may still need the journals of an earlier run; -1 once those are
    // removed. Shared by all shards.
    using journal_keepers = std::shared_ptr<std::atomic<int>>;
    // Before anybody uses the last topic. `journal_bytes`: of the journal that is made once no log
    // needs the one before; 0: none is. `keepers`: null if no earlier journals were kept.
    void start(std::uint64_t journal_bytes, journal_keepers keepers = nullptr);
    // Comes back when nothing is being opened any more.
    io::task<void> stop();

  private:
    void begin_anew();
    void hold_back_last();
    io::task<void> run();
    std::vector<partition_ref> waiting(bool of_last_topic) const;
    bool is_waiting() const { return !waiting(false).empty() || !waiting(true).empty(); }
    bool is_due();
    io::task<void> reopen_all();
    io::task<io::disk_result<log::journal_content>> read_journals();
    io::task<std::size_t> reopen_each(std::vector<partition_ref> which,
                                      const log::journal_content& journaled);
    bool release_earlier_journals();
    void remake_journal();

    io::shard& home_;
    io::disk& disk_;
    replica_manager& replicas_;
    journal_keepers keepers_;
    bool has_released_ = false;
    bool has_left_journal_ = false;
    reopener_options options_;
    std::uint64_t journal_bytes_ = 0;
    bool stopping_ = false;
    io::time_point tried_;  // last
    io::duration pause_{};  // until the next time
    io::condition woken_;
    io::task_group tasks_;
};

}  // namespace weir::broker::replication
