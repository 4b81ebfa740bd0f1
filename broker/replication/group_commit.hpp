// group_commit: makes durable what a shard's partitions were given. They gather; while one round
// runs on the sync thread the next one fills. A small round goes into the shard's journal, a short
// one without the thread; a larger one syncs each file, or all with one syncfs (README.md). The
// journal has two halves: when one is full the other goes on, while the logs' own files are synced
// beside it. Owned by its shard; every call runs there.
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <memory>
#include <span>
#include <vector>

#include "broker/io/blocking.hpp"
#include "broker/io/condition.hpp"
#include "broker/io/disk.hpp"
#include "broker/log/commit_journal.hpp"
#include "broker/replication/partition.hpp"

namespace weir::broker::replication {

struct flush_counters {
    std::uint64_t rounds = 0;
    std::uint64_t files = 0;
    std::uint64_t nanoseconds = 0;  // in sync calls
};

// How soon somebody wants what was added to be durable.
enum class urgency : std::uint8_t {
    at_once,
    may_gather,  // a moment later will do, if more can share the round then
};

class group_commit {
  public:
    group_commit(io::shard& home, io::disk& disk, std::uint32_t shard_index);

    // May make a journal of this size from now on. 0: none.
    void use_journal(std::uint64_t bytes) {
        journal_bytes_ = bytes;
        leaves_journal_ = is_journal_needed_ = false;
        is_failed_journal_gone_ = has_journal_failed_;
    }
    // The partition was appended to: it goes with whatever round comes next.
    void add(partition_ref what) { dirty_.push_back(std::move(what)); }
    // Somebody waits for what was added: a round begins as soon as none runs, or when some time has
    // passed since the last one began.
    void hurry(urgency how = urgency::at_once);
    // Whether commit_now() can take all that was added, and a small append to each of `more`.
    bool can_commit_now(std::span<const partition_ref> more) const;
    // Makes it durable before it returns, in one piece: after a crash all of it is there or
    // nothing. When a part of it cannot be, all the partitions go offline, and none keeps its part.
    // Between the two calls there is nothing but those appends.
    void commit_now();
    // The partition is removed.
    void forget(const partition_ref& what) { journaled_.erase(what); }
    // Syncs the logs' own files, of all that was added or is only in a journal. Nothing is appended
    // any more.
    io::task<void> finish();
    // Makes the logs' own files hold all that is durable, but for those that are offline, and uses
    // no journal from then on, until use_journal().
    io::task<void> leave_journal();
    // Journals of an earlier run were kept, because not all their records could be restored.
    void keep_earlier_journals() { is_journal_needed_ = true; }
    // Runs `change`, which truncates the partition's log, while no sync is running and after the
    // journal has forgotten the partition. If the journal cannot be written, the log goes offline
    // instead, so that log_reopener removes the journal.
    io::task<void> cut(partition_ref what, std::function<void()> change);
    // No journal has failed.
    bool may_remake_journal() const { return !has_journal_failed_; }

    const flush_counters& counters() const { return counters_; }
    // How long the running round has taken so far.
    io::duration sync_time() const { return syncing_ ? home_.now() - begun_ : io::duration(); }

  private:
    struct sync_job {
        partition_ref target;
        log::flush_work work;
    };
    struct sync_round {
        std::vector<sync_job> jobs;
        std::uint64_t bytes = 0;
        bool makes_journal = false;
        bool in_journal = false;
        bool in_one_piece = false;  // or not at all

        // For the shard itself (README.md).
        static constexpr std::uint64_t short_max = std::uint64_t{32} << 10;
        bool is_short() const { return in_journal && bytes <= short_max; }
    };
    struct sync_outcome {
        std::vector<io::disk_result<void>> results;  // by job
        bool in_journal = false;
        std::uint64_t files = 0;
        std::uint64_t nanoseconds = 0;
    };
    using filesystem_ref = std::unique_ptr<io::filesystem>;
    using journal_ref = std::unique_ptr<log::commit_journal>;

    bool gather_until_due();
    void start_round(bool in_one_piece = false);
    void give_up(const sync_round& round);
    void run_here(const sync_round& round);
    bool may_wait_for_disk() const;
    void choose_way(sync_round& round);
    static bool has_room(const journal_ref& half, const sync_round& round);
    static void leave_directories(const std::vector<sync_job>& jobs);
    void finish_round(const sync_round& round, const sync_outcome& outcome);
    bool cancel_in_journal(const partition_ref& what);
    void turn_over();
    bool is_only_in_journal() const;
    std::vector<sync_job> unsynced_jobs(const partition_set& of) const;
    void finish_emptying(const std::vector<sync_job>& jobs, const sync_outcome& outcome);
    void write_out_later();
    void write_out_journaled();
    bool settle(const sync_job& job, const io::disk_result<void>& result, bool in_journal);
    void post_home(std::move_only_function<void()> call);
    // These run on the sync thread, short rounds on the shard; the last one on the other thread
    // too.
    sync_outcome run_round(const sync_round& round);
    void make_journal();
    bool write_journal(const std::vector<sync_job>& jobs);
    static void write_out(const std::vector<sync_job>& jobs, sync_outcome& outcome);
    void sync_files(filesystem_ref& whole, const std::vector<sync_job>& jobs,
                    sync_outcome& outcome);

    io::shard& home_;
    io::disk& disk_;
    std::uint32_t shard_index_;
    std::vector<partition_ref> dirty_;
    bool syncing_ = false;
    bool round_is_due_ = false;
    bool hurried_ = false;  // somebody waits for what is dirty: until `due_`
    io::time_point due_;
    io::time_point begun_;                  // the last round
    std::unique_ptr<io::timer> gathering_;  // null: the next round waits for nothing
    bool is_emptying_ = false;
    bool is_writing_out_ = false;
    int cuts_waiting_ = 0;  // no round begins meanwhile
    bool closing_ = false;
    bool leaves_journal_ = false;
    bool has_journal_failed_ = false;
    bool is_failed_journal_gone_ = false;
    std::uint64_t journal_bytes_ = 0;  // 0: none is to be made
    std::size_t small_syncs_ = 0;      // of files, before there was a journal
    // A node that has little to do needs none.
    std::size_t syncs_before_journal_ = 32;
    journal_ref journal_;             // the half in use: of the round that runs, else of the shard
    journal_ref spare_;               // the other one: empty, or being emptied
    partition_set journaled_;         // their last records are only in `journal_`
    partition_set emptying_;          // their last records are only in `spare_`, or in both
    bool is_journal_needed_ = false;  // has records of a log that went offline: for the next start
    flush_counters counters_;
    io::time_point may_wait_from_;            // the shard for the disk
    std::uint64_t fast_rounds_ = 0;           // short ones, since the last slow one
    std::unique_ptr<io::timer> writing_out_;  // null: not due
    io::condition done_;
    // One for each thread; null when files are synced one by one.
    filesystem_ref syncing_whole_;
    filesystem_ref emptying_whole_;
    std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);
    io::blocking_thread sync_thread_;
    io::blocking_thread emptying_thread_;
};

}  // namespace weir::broker::replication
