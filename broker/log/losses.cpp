// The part of recovery that notices segments which were removed or shortened while the log was
// closed (FORMAT.md).
#include <fmt/format.h>

#include "base/log.hpp"
#include "broker/log/recovery.hpp"

namespace weir::broker::log {
namespace {

// Deleted segments must outlast several checkpoint intervals to explain a later log start.
constexpr std::int64_t delete_delay_ms_min = 30'000;

}  // namespace

// The first segment that does not end where the next one begins, among those that are not scanned.
std::optional<std::size_t> partition_log::recovery::find_gap(const open_options& options) const {
    for (std::size_t index = 0; index + 1 < segments_.size(); ++index) {
        const auto next = segments_[index + 1]->base_offset();
        if (next > options.recovery_point && !options.clean) break;
        const auto end = next > start_ ? segments_[index]->stored_end() : std::nullopt;
        if (end && *end < next) return index;
    }
    return std::nullopt;
}

// Returns the base of the segment before a gap, if the log is to end there and copy the rest from
// another replica.
std::optional<offset> partition_log::recovery::find_missing_segment(const open_options& options) {
    const auto before = log_.may_have_gaps() ? std::nullopt : find_gap(options);
    if (!before) return std::nullopt;
    const auto& last = *segments_[*before];
    base::log_error(
        "{}: no segment has the offsets {} to {}; {}", directory_,
        last.stored_end().value_or(last.base_offset()), segments_[*before + 1]->base_offset() - 1,
        options.is_replicated ? "they are copied from another replica" : "consumers skip them");
    return options.is_replicated ? std::optional(last.base_offset()) : std::nullopt;
}

// Why records seem to be missing that no scan would find; empty if there is no reason.
std::string partition_log::recovery::hidden_loss(const open_options& options,
                                                 bool is_trusted) const {
    const auto first = segments_.front()->base_offset();
    if (options.clean) {
        const auto size = log_.checked_size().bytes;
        const bool is_hidden = is_trusted || log_.may_have_gaps() || first > start_;
        if (!is_hidden || size >= options.size_at_stop.bytes) return {};
        return fmt::format("the segments have {} bytes, but had {} when the broker stopped", size,
                           options.size_at_stop.bytes);
    }
    const bool may_have_deleted =
        has_deleted_segments_ || log_.config_.file_delete_delay_ms < delete_delay_ms_min;
    if (first > start_ && options.recovery_point > start_ && log_.size_bytes() > 0 &&
        !may_have_deleted)
        return fmt::format("no segment has the offsets {} to {}", start_, first - 1);
    // Compaction keeps the last batch of each segment, but a copy of a compacted log has gaps.
    const auto before =
        log_.may_have_gaps() && !log_.has_gaps_file_ ? find_gap(options) : std::nullopt;
    if (!before) return {};
    return fmt::format("records before offset {} are missing",
                       segments_[*before + 1]->base_offset());
}

// The records that are left stay until another replica can replace them.
io::disk_result<void> partition_log::recovery::note_hidden_loss(const open_options& options,
                                                                bool is_trusted) {
    const auto reason = options.is_replicated ? hidden_loss(options, is_trusted) : std::string();
    if (reason.empty()) return {};
    base::log_error("{}: {}; the log is copied from another replica", directory_, reason);
    log_.is_incomplete_ = true;
    return io::replace_file(disk_, directory_ + "/" + incomplete_file, {});
}

}  // namespace weir::broker::log
