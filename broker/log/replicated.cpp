// Changes to a log that keep offsets assigned elsewhere: batches from the journal or from the
// leader, and the truncation of a follower's log.
#include <fmt/format.h>

#include <cerrno>

#include "base/ensure.hpp"
#include "base/log.hpp"
#include "broker/log/commit_journal.hpp"
#include "broker/log/recovery.hpp"

namespace weir::broker::log {

io::disk_result<void> partition_log::restore(std::span<const journaled_batches> journaled,
                                             std::int64_t wall_ms) {
    const auto before = end_;
    base::bytes batches;
    for (; !journaled.empty(); journaled = journaled.subspan(1)) {
        // The log has all of these.
        if (journaled.size() > 1 && journaled[1].base <= end_) continue;
        const auto& from = journaled.front().at;
        batches.resize(from.length);
        if (auto read = from.read(batches); !read) return read;
        const auto follows = restore_from(batches, wall_ms);
        if (!follows) return std::unexpected(follows.error());
        if (!*follows) break;
    }
    if (end_ == before) return {};
    start_ = std::clamp(checkpointed_start_, start_, end_);
    base::log_info(
        "{}: restored the records from offset {} to {} from the commit journal after a crash",
        directory_, before, end_ - 1);
    const auto work = take_sync_work();
    if (offline_) return std::unexpected(*offline_);
    if (auto written = work.write_out(); !written) return written;
    flushed(work.up_to);
    return {};
}

// False when records are missing before the batches: like those behind damage, they cannot be
// served.
io::disk_result<bool> partition_log::restore_from(base::bytes_view batches, std::int64_t wall_ms) {
    while (!batches.empty()) {
        const auto batch = protocol::batch_view::parse(batches);
        const bool is_whole = batch && batch->crc_matches() && batch->last_offset_delta() >= 0;
        if (!is_whole) {
            return std::unexpected(io::disk_error{
                .code = EBADMSG,
                .message =
                    fmt::format("{}: the batch after offset {} in the commit journal is damaged",
                                directory_, end_)});
        }
        batches = batches.subspan(batch->size());
        if (batch->base_offset() < end_) continue;
        if (batch->base_offset() > end_) {
            base::log_error(
                "{}: the log ends at offset {}, but everything below {} was synced: records are "
                "missing, and later records in the commit journal are discarded",
                directory_, end_, batch->base_offset());
            has_journal_gap_ = true;
            return false;
        }
        if (auto written = write(*batch, {.wall_ms = wall_ms, .may_wait = true}); !written) {
            return std::unexpected(written.error());
        }
    }
    return true;
}

// Recovery takes a gap for damage, unless it knows that the records come from a compacted log.
io::disk_result<void> partition_log::allow_gaps() {
    ledger_.skipped_offsets();
    if (!first_dirty_) first_dirty_ = start_;
    if (has_gaps_file_) return {};
    auto saved = io::replace_file(disk_, directory_ + "/" + gaps_file, {});
    has_gaps_file_ = saved.has_value();
    return saved;
}

// Sizes and sequence numbers are not checked: the leader has accepted these batches (KAFKA-9617).
io::disk_result<replicated> partition_log::append_as_follower(base::bytes_view batches,
                                                              const append_context& context) {
    if (offline_) return std::unexpected(*offline_);
    replicated done;
    const auto stop = [&done](replicated::stop why) {
        done.why = why;
        return done;
    };
    while (!batches.empty()) {
        const auto batch = protocol::batch_view::parse(batches);
        // Kafka ends a response at a byte limit, in the middle of a batch.
        if (!batch && batch.error() == protocol::batch_errc::truncated) break;
        const bool is_whole = batch && batch->crc_matches() && batch->base_offset() >= offset(0) &&
                              batch->next_offset() > batch->base_offset();
        if (!is_whole) return stop(replicated::stop::damaged);
        const auto epoch = batch->partition_leader_epoch();
        if (epoch > context.epoch) return stop(replicated::stop::newer_epoch);
        if (batch->base_offset() < end_) {
            const bool is_first = done.bytes == 0 && batch->next_offset() > end_;
            return stop(is_first ? replicated::stop::begins_below : replicated::stop::damaged);
        }
        if (epoch < epochs_.latest()) return stop(replicated::stop::damaged);
        const auto first =
            batch->is_control() ? producers_.find(batch->producer_id()).open_since : no_offset;
        auto written = batch->base_offset() > end_ ? allow_gaps() : io::disk_result<void>();
        if (written) written = write(*batch, context);
        if (!written) {
            failed(written.error());
            return std::unexpected(written.error());
        }
        if (first != no_offset) done.transactions.push_back({.first = first, .end = end_});
        done.bytes += batch->size();
        batches = batches.subspan(batch->size());
    }
    return done;
}

io::disk_result<void> partition_log::truncate_to(offset end) {
    if (offline_) return std::unexpected(*offline_);
    if (end >= end_) return {};
    return finish_cut(end <= start_ ? remove_segments(end) : cut_segments(end));
}

io::disk_result<void> partition_log::restart_at(offset start) {
    if (offline_) return std::unexpected(*offline_);
    return finish_cut(remove_segments(start));
}

// Segments are removed from the last to the first, so a crash leaves a prefix of the log.
io::disk_result<void> partition_log::remove_last_segment() {
    ensure(!segments_.empty());
    active().give_up_writing();
    for (const auto* extension : segment_files) {
        if (auto removed = disk_.remove(active().path(extension)); !removed) return removed;
    }
    segments_.pop_back();
    return disk_.sync_directory(directory_);
}

io::disk_result<void> partition_log::cut_segments(offset end) {
    while (segments_.size() > 1 && active().base_offset() >= end) {
        if (auto removed = remove_last_segment(); !removed) return removed;
    }
    const auto position = active().position_of(end);
    if (!position) return std::unexpected(position.error());
    const auto kept = active().cut(*position);
    if (!kept) return std::unexpected(kept.error());
    end_ = *kept;
    start_ = std::min(start_, end_);
    epochs_.truncate_from_end(end_);
    aborted_.truncate_from_end(end_);
    if (const auto saved = save_aborted(segments_.size() - 1); !saved) {
        return std::unexpected(saved.error());
    }
    if (first_dirty_) first_dirty_ = std::min(*first_dirty_, active().base_offset());
    return {};
}

io::disk_result<void> partition_log::remove_segments(offset start) {
    io::disk_result<void> outcome;
    while (outcome && !segments_.empty())
        outcome = remove_last_segment();
    if (segments_.empty()) {
        segments_.push_back(std::make_unique<segment>(disk_, directory_, start, 0));
    }
    if (!outcome) return outcome;
    start_ = end_ = start;
    epochs_.clear();
    if (first_dirty_) first_dirty_ = start;
    const auto entries = disk_.list(directory_);
    if (!entries) return std::unexpected(entries.error());
    for (const auto& entry : *entries) {
        if (!offset_in(entry.name, ".snapshot")) continue;
        if (auto removed = disk_.remove(directory_ + "/" + entry.name); !removed) return removed;
    }
    return accept_as_complete();
}

// Rebuilds what was derived from the removed batches, and syncs the log.
io::disk_result<void> partition_log::finish_cut(io::disk_result<void> outcome) {
    ++cuts_;
    size_before_cut_ = 0;
    checked_ = {};
    producers_ = {};
    aborted_ = {};
    const auto synced = std::min(ledger_.synced(), end_);
    if (outcome) outcome = epochs_.save(disk_, directory_);
    if (outcome) outcome = recovery(*this).restore_producers(end_);
    if (outcome) outcome = sync_from(synced);
    unsynced_.clear();
    records_end_ = end_;
    ledger_.begin_at(outcome ? end_ : synced, active().size());
    ledger_.set_directory_synced(outcome.has_value());
    if (!outcome) failed(outcome.error());
    return outcome;
}

}  // namespace weir::broker::log
