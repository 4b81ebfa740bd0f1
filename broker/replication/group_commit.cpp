#include "broker/replication/group_commit.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "base/log.hpp"

namespace weir::broker::replication {
namespace {

// From this many files on, one syncfs is faster than a sync of each (measured; README.md).
constexpr std::size_t syncfs_from = 3;

// Above this a round is faster synced in the logs' own files (measured; README.md).
constexpr std::uint64_t journal_bytes_a_file = std::uint64_t{32} << 10;
constexpr std::uint64_t journal_round_max = std::uint64_t{16} << 20;
// What is durable in the journal may be in memory so long before it is in the log's own file, where
// others may look for it.
constexpr auto write_out_after = std::chrono::seconds(1);
// What commit_now() takes of each beside records: a marker, its part of a coordinator's record.
constexpr std::uint64_t small_append_max = 1024;
// Short rounds the shard writes itself: to wake a thread, and to be woken by it, takes as long as a
// fast disk. It waits for the disk a third of the time at most, counted over some rounds, and not
// for one that was slow just now.
constexpr auto counted_over = std::chrono::milliseconds(10);
constexpr int rest_after = 2;  // times what it took
constexpr auto fast_round_max = std::chrono::milliseconds(1);
constexpr int fast_rounds_before = 3;
// From the begin of one round to that of the next, when nobody is in a hurry (measured; README.md).
constexpr auto gather_for = std::chrono::microseconds(1200);
// When there was no room for a journal, it is looked for after so many times the syncs.
constexpr std::size_t later_by = 4;

bool is_offline(const partition_ref& each) {
    return each->log().is_offline();
}

std::unique_ptr<io::filesystem> filesystem_of(io::disk& disk) {
    auto opened = disk.open_filesystem();
    return opened ? std::move(*opened) : nullptr;
}

}  // namespace

group_commit::group_commit(io::shard& home, io::disk& disk, std::uint32_t shard_index)
    : home_(home),
      disk_(disk),
      shard_index_(shard_index),
      done_(home),
      syncing_whole_(filesystem_of(disk)),
      emptying_whole_(filesystem_of(disk)),
      sync_thread_(home, fmt::format("sync-{}", shard_index)),
      emptying_thread_(home, fmt::format("empty-{}", shard_index)) {}

void group_commit::hurry(urgency how) {
    if (dirty_.empty()) return;
    const auto when = how == urgency::may_gather ? begun_ + gather_for : io::time_point();
    due_ = hurried_ ? std::min(due_, when) : when;
    hurried_ = true;
    if (syncing_ || round_is_due_ || gather_until_due()) return;
    // After the caller has appended all it has: a request for a thousand partitions is one round.
    round_is_due_ = true;
    post_home([this] {
        round_is_due_ = false;
        if (!syncing_) start_round();
    });
}

// False when the next round is due now; else it begins then.
bool group_commit::gather_until_due() {
    if (closing_ || home_.now() >= due_) return false;
    if (!gathering_) {
        gathering_ = home_.call_at(due_, [this] {
            if (!syncing_) start_round();
        });
    }
    return true;
}

// The logs' own files must get none of it meanwhile: that is what the other threads would do.
bool group_commit::can_commit_now(std::span<const partition_ref> more) const {
    const bool others_write = syncing_ || is_emptying_ || is_writing_out_;
    const bool is_ending = closing_ || leaves_journal_ || cuts_waiting_ > 0;
    // Only the round that runs may look at the journal.
    if (others_write || is_ending || !journal_ || !may_wait_for_disk()) return false;
    std::uint64_t bytes = more.size() * small_append_max;
    const auto takes = [&](const partition_ref& each) {
        const auto size = each->log().size_for_journal(home_.wall_ms());
        bytes += size.value_or(0);
        return size.has_value();
    };
    return std::ranges::all_of(dirty_, takes) && std::ranges::all_of(more, takes) &&
           bytes <= sync_round::short_max && journal_->has_room(dirty_.size() + more.size(), bytes);
}

void group_commit::commit_now() {
    start_round(true);
}

// Thread safe. The call is dropped when there is nobody to take it any more.
void group_commit::post_home(std::move_only_function<void()> call) {
    home_.post([call = std::move(call), alive = std::weak_ptr(alive_)]() mutable {
        if (!alive.expired()) call();
    });
}

void group_commit::start_round(bool in_one_piece) {
    gathering_.reset();
    if (cuts_waiting_ > 0) return;
    hurried_ = false;
    sync_round round{.in_one_piece = in_one_piece};
    bool is_whole = true;
    for (auto& each : dirty_) {
        auto work = closing_ || leaves_journal_ ? each->log().take_sync_work()
                                                : each->log().take_flush_work();
        // A partition that was appended to twice has nothing left the second time.
        if (work.empty()) {
            is_whole = is_whole && !each->log().is_offline();
            each->wake_if_failed();
            continue;
        }
        round.jobs.push_back({.target = std::move(each), .work = std::move(work)});
    }
    dirty_.clear();
    if (round.jobs.empty()) return done_.notify_all();
    choose_way(round);
    // One disk could keep the decision and another lose what it is about.
    if (in_one_piece && !(is_whole && round.in_journal)) return give_up(round);
    syncing_ = true;
    begun_ = home_.now();
    if (in_one_piece || (round.is_short() && may_wait_for_disk())) return run_here(round);
    sync_thread_.post([this, round = std::move(round)]() mutable {
        auto outcome = run_round(round);
        post_home([this, round = std::move(round), outcome = std::move(outcome)] {
            finish_round(round, outcome);
        });
    });
}

void group_commit::give_up(const sync_round& round) {
    const io::disk_error why{.code = ECANCELED,
                             .message =
                                 "the write was cancelled because another part of the same "
                                 "transaction could not be written"};
    base::log_warn("{}; reopening {} partitions", why.message, round.jobs.size());
    for (const auto& job : round.jobs) {
        (void)settle(job, std::unexpected(why), false);
        journaled_.erase(job.target);
    }
}

void group_commit::run_here(const sync_round& round) {
    const auto outcome = run_round(round);
    may_wait_from_ = std::max(may_wait_from_, home_.now() - counted_over) +
                     rest_after * std::chrono::nanoseconds(outcome.nanoseconds);
    finish_round(round, outcome);
}

bool group_commit::may_wait_for_disk() const {
    return fast_rounds_ >= fast_rounds_before && home_.now() >= may_wait_from_;
}

void group_commit::choose_way(sync_round& round) {
    const auto& jobs = round.jobs;
    for (const auto& job : jobs)
        round.bytes += job.work.appended.length;
    const auto most = std::min(journal_round_max, jobs.size() * journal_bytes_a_file);
    const bool is_small =
        !closing_ && !leaves_journal_ && round.bytes <= most &&
        std::ranges::all_of(jobs, [](const auto& job) { return job.work.appended.length > 0; });
    if (!is_small) return;
    if (!journal_) {
        small_syncs_ += jobs.size();
        round.makes_journal = small_syncs_ >= syncs_before_journal_ && journal_bytes_ > 0;
        if (round.makes_journal) leave_directories(jobs);
        return;
    }
    const bool is_full = !has_room(journal_, round);
    if (is_full && (is_emptying_ || !has_room(spare_, round))) return;
    leave_directories(jobs);
    if (is_full) turn_over();
    round.in_journal = has_room(journal_, round);
}

bool group_commit::has_room(const journal_ref& half, const sync_round& round) {
    return half && half->has_room(round.jobs.size(), round.bytes);
}

// New logs whose records go into the journal: their directories are synced when it is emptied.
void group_commit::leave_directories(const std::vector<sync_job>& jobs) {
    for (const auto& [target, work] : jobs) {
        if (!work.directories.empty()) target->log().leave_directory();
    }
}

// The half in use is full: the other one goes on, while the logs' own files get what is only in
// the first.
void group_commit::turn_over() {
    is_journal_needed_ = is_journal_needed_ || std::ranges::any_of(journaled_, is_offline);
    if (is_journal_needed_) {
        journal_.reset();
        spare_.reset();
        return;
    }
    std::swap(journal_, spare_);
    emptying_ = std::exchange(journaled_, {});
    is_emptying_ = true;
    auto jobs = unsynced_jobs(emptying_);
    for (const auto& [target, work] : jobs) {
        if (!work.directories.empty()) target->log().take_directory();
    }
    emptying_thread_.post([this, jobs = std::move(jobs)]() mutable {
        sync_outcome outcome;
        sync_files(emptying_whole_, jobs, outcome);
        post_home([this, jobs = std::move(jobs), outcome = std::move(outcome)] {
            finish_emptying(jobs, outcome);
        });
    });
}

std::vector<group_commit::sync_job> group_commit::unsynced_jobs(const partition_set& of) const {
    std::vector<sync_job> jobs;
    for (const auto& each : of) {
        auto work = each->log().unsynced_work(each->log().flushed_offset());
        if (!work.empty()) jobs.push_back({.target = each, .work = std::move(work)});
    }
    return jobs;
}

void group_commit::write_out_later() {
    if (writing_out_ || closing_) return;
    writing_out_ = home_.call_at(home_.now() + write_out_after, [this] { write_out_journaled(); });
}

void group_commit::write_out_journaled() {
    is_writing_out_ = true;
    emptying_thread_.post([this, jobs = unsynced_jobs(journaled_)]() mutable {
        sync_outcome outcome;
        write_out(jobs, outcome);
        post_home([this, jobs = std::move(jobs), outcome = std::move(outcome)] {
            writing_out_.reset();
            is_writing_out_ = false;
            for (std::size_t index = 0; index < jobs.size(); ++index) {
                if (!outcome.results[index])
                    (void)settle(jobs[index], outcome.results[index], false);
            }
            done_.notify_all();
        });
    });
}

void group_commit::finish_emptying(const std::vector<sync_job>& jobs, const sync_outcome& outcome) {
    is_emptying_ = false;
    for (std::size_t index = 0; index < jobs.size(); ++index)
        (void)settle(jobs[index], outcome.results[index], false);
    // One that went offline before its files were synced has no job.
    is_journal_needed_ = is_journal_needed_ || std::ranges::any_of(emptying_, is_offline);
    emptying_.clear();
    if (!is_journal_needed_) spare_->start_over();
    done_.notify_all();
}

group_commit::sync_outcome group_commit::run_round(const sync_round& round) {
    sync_outcome outcome;
    const auto begun = sync_thread_.now();
    if (round.makes_journal) make_journal();
    const bool in_journal = round.in_journal || (round.makes_journal && has_room(journal_, round));
    if (in_journal && write_journal(round.jobs)) {
        outcome.in_journal = true;
        outcome.files = 1;
        outcome.results.resize(round.jobs.size());
    } else if (in_journal && round.in_one_piece) {
        const io::disk_error why{.code = ECANCELED, .message = "the commit journal has failed"};
        outcome.results.resize(round.jobs.size(), std::unexpected(why));
    } else {
        sync_files(syncing_whole_, round.jobs, outcome);
    }
    const auto spent = sync_thread_.now() - begun;
    outcome.nanoseconds = static_cast<std::uint64_t>(
        std::chrono::duration_cast<std::chrono::nanoseconds>(spent).count());
    return outcome;
}

void group_commit::make_journal() {
    // It must not be what fills the disk.
    const auto space = disk_.space();
    const bool is_tight =
        space && space->total_bytes > 0 && space->usable_bytes / 2 < journal_bytes_;
    if (is_tight) {
        small_syncs_ = 0;
        syncs_before_journal_ *= later_by;
        return;
    }
    auto made = log::commit_journal::make(disk_, shard_index_, journal_bytes_);
    journal_bytes_ = 0;  // once is enough
    if (!made)
        return base::log_info("continuing without a commit journal: {}", made.error().message);
    journal_ = std::move(made->first);
    spare_ = std::move(made->second);
}

// A journal that fails is not used again; what is in it stays there for the next start.
bool group_commit::write_journal(const std::vector<sync_job>& jobs) {
    std::vector<log::journal_piece> pieces;
    pieces.reserve(jobs.size());
    for (const auto& [target, work] : jobs) {
        pieces.push_back(
            {.topic = target->id(), .index = target->index(), .appended = work.appended});
    }
    const auto written = journal_->append(pieces);
    if (written) return true;
    base::log_error("{}; continuing without a commit journal", written.error().message);
    has_journal_failed_ = true;
    journal_.reset();
    return false;
}

// When syncfs fails it does not say for which file: then, and from then on, each file is synced by
// itself, where the kernel reports a file's lost pages to whoever has it open.
void group_commit::sync_files(filesystem_ref& whole, const std::vector<sync_job>& jobs,
                              sync_outcome& outcome) {
    write_out(jobs, outcome);
    for (const auto& job : jobs)
        outcome.files += job.work.files.size() + job.work.directories.size();
    if (outcome.files >= syncfs_from && whole) {
        const auto synced = whole->sync();
        if (synced) return;
        whole.reset();
        base::log_error("{}; files are synced individually from now on", synced.error().message);
    }
    for (std::size_t index = 0; index < jobs.size(); ++index)
        outcome.results[index] = jobs[index].work.carry_out(disk_);
}

// What the logs have kept in memory.
void group_commit::write_out(const std::vector<sync_job>& jobs, sync_outcome& outcome) {
    outcome.results.resize(jobs.size());
    for (std::size_t index = 0; index < jobs.size(); ++index)
        outcome.results[index] = jobs[index].work.write_out();
}

// Tells a partition what became of its records; false when they are not safe.
bool group_commit::settle(const sync_job& job, const io::disk_result<void>& result,
                          bool in_journal) {
    const auto& target = job.target;
    if (result) {
        target->flushed(job.work.up_to, in_journal);
        return true;
    }
    if (target->is_closed()) return false;  // its directory was removed during the sync
    target->flush_failed(result.error());
    is_journal_needed_ =
        is_journal_needed_ || journaled_.contains(target) || emptying_.contains(target);
    return false;
}

void group_commit::finish_round(const sync_round& round, const sync_outcome& outcome) {
    syncing_ = false;
    ++counters_.rounds;
    counters_.files += outcome.files;
    counters_.nanoseconds += outcome.nanoseconds;
    if (round.is_short()) {
        const bool is_fast = std::chrono::nanoseconds(outcome.nanoseconds) <= fast_round_max;
        fast_rounds_ = is_fast ? fast_rounds_ + 1 : 0;
    }
    for (std::size_t index = 0; index < round.jobs.size(); ++index) {
        const auto& job = round.jobs[index];
        const bool is_safe = settle(job, outcome.results[index], outcome.in_journal);
        if (!is_safe || !outcome.in_journal || job.target->is_closed()) {
            journaled_.erase(job.target);
        } else {
            journaled_.insert(job.target);
        }
    }
    if (outcome.in_journal) write_out_later();
    if (hurried_ && !gather_until_due()) start_round();
    done_.notify_all();
}

io::task<void> group_commit::cut(partition_ref what, std::function<void()> change) {
    // Emptying half a journal takes long, so the rounds continue until it is done.
    while (is_emptying_)
        co_await done_.wait();
    ++cuts_waiting_;
    while (syncing_ || is_emptying_ || is_writing_out_)
        co_await done_.wait();
    if (!what->is_closed() && cancel_in_journal(what)) {
        change();
    } else if (!what->is_closed() && !is_offline(what) && !leaves_journal_) {
        const io::disk_error why{
            .code = ECANCELED, .message = "the commit journal must be removed before a truncation"};
        (void)settle({.target = what}, std::unexpected(why), false);
    }
    if (--cuts_waiting_ == 0 && hurried_) hurry();
}

// Recovery would otherwise restore the truncated batches from the journal (log/FORMAT.md).
bool group_commit::cancel_in_journal(const partition_ref& what) {
    if (is_journal_needed_ || leaves_journal_) return false;
    if (has_journal_failed_ && !is_failed_journal_gone_) return false;
    const sync_job job{.target = what, .work = what->log().take_sync_work()};
    if (what->log().is_offline()) what->wake_if_failed();
    if (what->log().is_offline() || !settle(job, job.work.carry_out(disk_), false)) return false;
    journaled_.erase(what);
    if (!journal_) return true;
    if (!journal_->has_room(1, 0)) turn_over();
    const std::vector<sync_job> cancellation = {{.target = what}};
    return journal_ && journal_->has_room(1, 0) && write_journal(cancellation);
}

io::task<void> group_commit::finish() {
    closing_ = true;
    dirty_.insert(dirty_.end(), journaled_.begin(), journaled_.end());
    hurried_ = true;
    if (!syncing_) start_round();
    while (syncing_ || is_emptying_)
        co_await done_.wait();
}

bool group_commit::is_only_in_journal() const {
    return std::ranges::any_of(journaled_, [](const partition_ref& each) {
        const auto& log = each->log();
        return !log.is_offline() && log.synced_offset() < log.flushed_offset();
    });
}

io::task<void> group_commit::leave_journal() {
    leaves_journal_ = true;
    // A round that runs may be writing to it still, and each that follows it has its own files.
    const auto begun = counters_.rounds;
    while ((syncing_ && counters_.rounds == begun) || is_emptying_ || is_writing_out_)
        co_await done_.wait();
    journal_.reset();
    spare_.reset();
    while (is_only_in_journal() && !closing_) {
        dirty_.insert(dirty_.end(), journaled_.begin(), journaled_.end());
        hurry();
        co_await done_.wait();
    }
    journaled_.clear();
}

}  // namespace weir::broker::replication
