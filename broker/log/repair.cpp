// Finds batches whose bytes have changed on the disk, and overwrites them with those of another
// replica. Replicas store the same bytes for a batch until one of them compacts it.
#include <algorithm>
#include <array>

#include "broker/log/partition_log.hpp"

namespace weir::broker::log {
namespace {

constexpr std::uint64_t check_bytes = 1024UL * 1024;

struct damaged_place {
    std::uint64_t position = 0;
    offset at;  // after the good batch before it
};

// Walks from `position`, until a megabyte of batches from the offset `from` on is checked.
std::optional<damaged_place> damage_after(segment& in, std::uint64_t position, offset from) {
    const auto file = in.file();
    if (!file) return std::nullopt;
    damaged_place next{.position = position, .at = position == 0 ? in.base_offset() : no_offset};
    batch_walker walker(**file, position, in.size());
    std::uint64_t checked = 0;
    while (const auto batch = walker.next_verified()) {
        next = {.position = batch->end(), .at = batch->header.next_offset()};
        checked += next.at > from ? batch->header.size() : 0;
        if (checked >= check_bytes) return std::nullopt;
    }
    return walker.damage() ? std::optional(next) : std::nullopt;
}

std::optional<damaged_place> first_damage(segment& in, offset from) {
    const auto found = damage_after(in, in.position_before(from), from);
    // If the indexed batch is itself damaged, only those before it show its offset.
    return found && found->at == no_offset ? damage_after(in, 0, from) : found;
}

// In a log that may be compacted, only an equal header shows that the two batches are the same.
bool has_header(const io::file& in, std::uint64_t position, const protocol::batch_view& batch) {
    std::array<std::byte, protocol::batch_header_size> stored{};
    return in.read_at(position, stored).value_or(0) == stored.size() &&
           std::ranges::equal(stored, batch.bytes().first(stored.size()));
}

}  // namespace

std::optional<offset> partition_log::find_damage(offset from) {
    if (offline_ || from < start_ || from >= end_) return std::nullopt;
    const auto found = first_damage(*segment_of(from), from);
    return found ? std::optional(found->at) : std::nullopt;
}

io::disk_result<offset> partition_log::repair(offset at, base::bytes_view batches) {
    if (offline_) return std::unexpected(*offline_);
    auto& in = *segment_of(at);
    auto next = first_damage(in, at);
    if (!next || next->at != at) return at;
    const auto file = disk_.open(in.path(".log"), io::open_mode::read_write);
    if (!file) return std::unexpected(file.error());
    while (const auto batch = protocol::batch_view::parse(batches)) {
        batches = batches.subspan(batch->size());
        const bool is_same = first_dirty_
                                 ? has_header(**file, next->position, *batch)
                                 : batch->base_offset() == next->at && !is_compacted(*batch);
        if (!is_same || !batch->crc_matches() || next->position + batch->size() > in.size()) break;
        const base::bytes_view pieces[] = {batch->bytes()};
        if (auto written = (*file)->write_at(next->position, pieces); !written) {
            return std::unexpected(written.error());
        }
        next = {.position = next->position + batch->size(), .at = batch->next_offset()};
    }
    if (auto synced = (*file)->sync(); !synced) return std::unexpected(synced.error());
    return next->at;
}

}  // namespace weir::broker::log
