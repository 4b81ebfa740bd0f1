// Finds batches whose bytes have changed on the disk, and overwrites them with those of another
// replica. Replicas store the same bytes for a batch until one of them compacts it.
#include <algorithm>
#include <array>

#include "broker/log/partition_log.hpp"

namespace weir::broker::log {
namespace {

constexpr std::uint64_t check_bytes = 1024UL * 1024;
constexpr std::int64_t check_lasts_ms = 1000;

// Where a check has ended.
struct checked_place {
    std::uint64_t position = 0;
    offset at;  // after the good batch before it
    bool is_damaged = false;
    std::optional<io::disk_error> failure = {};
};

// The checksum does not cover a batch's base offset, so it is compared with its neighbours.
struct offset_rules {
    offset end;  // of the segment
    bool allows_gaps = false;

    bool fits(const protocol::batch_view& batch, offset expected) const {
        if (batch.next_offset() > end || batch.base_offset() < expected) return false;
        return allows_gaps || expected == no_offset || batch.base_offset() == expected;
    }
};

// Walks from `position`, until a megabyte of batches from the offset `from` on is checked.
checked_place check_after(segment& in, std::uint64_t position, offset from, offset_rules rules) {
    checked_place next{.position = position, .at = position == 0 ? in.base_offset() : no_offset};
    const auto file = in.file();
    if (!file) return next;
    batch_walker walker(**file, position, in.size());
    for (std::uint64_t checked = 0; checked < check_bytes;) {
        const auto batch = walker.next_verified();
        next.is_damaged = batch ? !rules.fits(batch->header, next.at) : walker.damage().has_value();
        if (!batch || next.is_damaged) break;
        next = {.position = batch->end(), .at = batch->header.next_offset()};
        checked += next.at > from ? batch->header.size() : 0;
    }
    next.failure = walker.failure();
    return next;
}

checked_place check_from(segment& in, offset from, offset_rules rules) {
    const auto position = in.position_before(from);
    const auto found = check_after(in, position, from, rules);
    // If the indexed batch is itself damaged, only those before it show its offset.
    return found.is_damaged && position > 0 ? check_after(in, 0, from, rules) : found;
}

// In a log that may be compacted, only an equal header shows that the two batches are the same.
bool has_header(const io::file& in, std::uint64_t position, const protocol::batch_view& batch) {
    constexpr std::size_t base_offset_size = 8;
    std::array<std::byte, protocol::batch_header_size - base_offset_size> stored{};
    return in.read_at(position + base_offset_size, stored).value_or(0) == stored.size() &&
           std::ranges::equal(stored, batch.bytes().subspan(base_offset_size, stored.size()));
}

}  // namespace

std::size_t partition_log::index_of_segment(offset at) {
    const auto found = std::ranges::find(segments_, segment_of(at), &std::unique_ptr<segment>::get);
    return static_cast<std::size_t>(found - segments_.begin());
}

partition_log::check_result partition_log::check_batches(offset from) {
    if (offline_ || from < start_ || from >= end_) return {.end = end_};
    // `from` may lie in a gap after the last batch of its segment.
    for (auto index = index_of_segment(from); index < segments_.size(); ++index) {
        const auto found =
            check_from(*segments_[index], from, {end_of_segment(index), may_have_gaps()});
        if (found.failure) {
            (void)unreadable(*found.failure);
            break;
        }
        if (found.is_damaged || found.at > from)
            return {.end = found.at, .is_damaged = found.is_damaged};
    }
    return {.end = end_};
}

std::optional<offset> partition_log::find_damage(offset from) {
    const auto found = check_batches(from);
    return found.is_damaged ? std::optional(found.end) : std::nullopt;
}

std::uint32_t partition_log::whole_length(const io::file_slice& slice, offset from,
                                          std::int64_t wall_ms) {
    const bool continues = checked_.in == slice.from.get() && checked_.begin <= slice.position &&
                           slice.position <= checked_.end &&
                           std::abs(wall_ms - checked_.since_ms) < check_lasts_ms;
    if (!continues) {
        checked_ = {.in = slice.from.get(),
                    .begin = slice.position,
                    .end = slice.position,
                    .since_ms = wall_ms};
    }
    const offset_rules rules{.end = end_, .allows_gaps = may_have_gaps()};
    batch_walker walker(*slice.from, checked_.end, slice.position + slice.length);
    while (const auto batch = walker.next_verified()) {
        // Only the batches before the first one show whether it may begin after `from`.
        const bool skips = checked_.next == no_offset && batch->header.base_offset() > from;
        if (!rules.fits(batch->header, checked_.next) ||
            (skips && !rules.allows_gaps && find_damage(from)))
            return static_cast<std::uint32_t>(batch->position - slice.position);
        checked_.end = batch->end();
        checked_.next = batch->header.next_offset();
    }
    if (walker.failure()) (void)unreadable(walker);
    return walker.damage() ? static_cast<std::uint32_t>(checked_.end - slice.position)
                           : slice.length;
}

log_size partition_log::checked_size() const {
    if (offline_) return {};
    const auto counts = [this](const auto& each) { return each.last >= start_; };
    return {.bytes = is_replicated_ ? static_cast<std::int64_t>(size_bytes()) : 0,
            .aborted = std::ranges::count_if(aborted_.rows(), counts)};
}

io::disk_result<void> partition_log::accept_as_complete() {
    if (!std::exchange(is_incomplete_, false)) return {};
    const auto removed = disk_.remove(directory_ + "/" + incomplete_file);
    return removed ? disk_.sync_directory(directory_) : removed;
}

io::disk_result<offset> partition_log::repair(offset at, base::bytes_view batches) {
    if (offline_) return std::unexpected(*offline_);
    auto& in = *segment_of(at);
    auto next = check_from(in, at, {end_of_segment(index_of_segment(at)), may_have_gaps()});
    if (!next.is_damaged || next.at != at) return at;
    const auto file = disk_.open(in.path(".log"), io::open_mode::read_write);
    if (!file) return std::unexpected(file.error());
    while (const auto batch = protocol::batch_view::parse(batches)) {
        batches = batches.subspan(batch->size());
        const bool is_same =
            first_dirty_
                ? batch->base_offset() >= next.at && has_header(**file, next.position, *batch)
                : batch->base_offset() == next.at && !is_compacted(*batch);
        if (!is_same || !batch->crc_matches() || next.position + batch->size() > in.size()) break;
        const base::bytes_view pieces[] = {batch->bytes()};
        if (auto written = (*file)->write_at(next.position, pieces); !written) {
            return std::unexpected(written.error());
        }
        next = {.position = next.position + batch->size(), .at = batch->next_offset()};
    }
    if (auto synced = (*file)->sync(); !synced) return std::unexpected(synced.error());
    return next.at;
}

}  // namespace weir::broker::log
