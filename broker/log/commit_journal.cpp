#include "broker/log/commit_journal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/crc32c.hpp"
#include "base/endian.hpp"
#include "base/log.hpp"

namespace weir::broker::log {
namespace {

constexpr std::string_view name_begin = "commit-journal-";
constexpr std::uint32_t round_magic = 0x57524a31;  // "WRJ1"
constexpr std::size_t round_header_size = 24;
constexpr std::size_t piece_header_size = 24;
// The checksum is over what follows it.
constexpr std::size_t checked_from = 8;
constexpr std::uint64_t write_bytes_max = std::uint64_t{4} << 20;
// So little at once that whoever waits for it hardly notices: with 1 MiB that was the slowest
// hundredth of 1,000 records/s.
constexpr std::uint64_t fill_bytes = std::uint64_t{128} << 10;
constexpr std::uint64_t filled_ahead_max = std::uint64_t{64} << 10;  // larger rounds are not
// What is beyond it would need more memory than a start should take.
constexpr std::uint64_t journal_bytes_max = std::uint64_t{1} << 30;

std::uint64_t in_blocks(std::uint64_t bytes) {
    constexpr std::uint64_t block = commit_journal::block_size;
    return (bytes + block - 1) / block * block;
}

std::uint64_t round_size(std::size_t pieces, std::uint64_t bytes) {
    return round_header_size + pieces * piece_header_size + bytes;
}

struct round_header {
    std::uint32_t size = 0;
    std::int32_t pieces = 0;
    std::int64_t life = 0;
};

// Nothing where no round begins.
std::optional<round_header> parse_header(base::bytes_view at, std::uint64_t left) {
    if (at.size() < round_header_size) return std::nullopt;
    if (base::load_be<std::uint32_t>(at.data()) != round_magic) return std::nullopt;
    const round_header found{.size = base::load_be<std::uint32_t>(at.data() + 8),
                             .pieces = base::load_be<std::int32_t>(at.data() + 12),
                             .life = base::load_be<std::int64_t>(at.data() + 16)};
    const bool fits = found.size >= round_header_size && found.size <= left && found.pieces >= 0;
    return fits ? std::optional(found) : std::nullopt;
}

using file_ref = std::shared_ptr<const io::file>;

// Takes the pieces of a round whose checksum holds, and which ends at `end` in the file; false when
// they do not fill it.
bool take_pieces(base::bytes_view round, std::int32_t count, const file_ref& file,
                 std::uint64_t end, journal_content& into) {
    round = round.subspan(round_header_size);
    for (; count > 0; --count) {
        if (round.size() < piece_header_size) return false;
        const topic_id topic{.high = base::load_be<std::uint64_t>(round.data()),
                             .low = base::load_be<std::uint64_t>(round.data() + 8)};
        const partition_index index(base::load_be<std::int32_t>(round.data() + 16));
        const auto length = base::load_be<std::uint32_t>(round.data() + 20);
        round = round.subspan(piece_header_size);
        if (length == 0) {
            into.erase({topic, index});
            continue;
        }
        if (length > round.size() || length < sizeof(std::int64_t)) return false;
        into[{topic, index}].push_back(
            {.base = offset(base::load_be<std::int64_t>(round.data())),
             .at = {.from = file, .position = end - round.size(), .length = length}});
        round = round.subspan(length);
    }
    return round.empty();
}

struct journal_half {
    std::uint64_t begin = 0;
    std::uint64_t end = 0;
    std::int64_t life = 0;  // of what it begins with; 0: there is nothing
};

io::disk_result<journal_half> half_at(const io::file& file, std::uint64_t begin,
                                      std::uint64_t end) {
    std::array<std::byte, round_header_size> memory{};
    const auto begun = file.read_at(begin, memory);
    if (!begun) return std::unexpected(begun.error());
    const auto header = parse_header(base::bytes_view(memory).first(*begun), end - begin);
    return journal_half{.begin = begin, .end = end, .life = header ? header->life : 0};
}

io::disk_result<void> read_half(const file_ref& file, const journal_half& half,
                                journal_content& into) {
    base::bytes memory;
    for (std::uint64_t at = half.begin; at < half.end;) {
        memory.resize(round_header_size);
        const auto begun = file->read_at(at, memory);
        if (!begun) return std::unexpected(begun.error());
        const auto header = parse_header(base::bytes_view(memory).first(*begun), half.end - at);
        // What was there before it began again.
        if (!header || header->life != half.life) break;
        memory.resize(header->size);
        const auto read = file->read_at(at, memory);
        if (!read) return std::unexpected(read.error());
        const auto checked = base::bytes_view(memory).subspan(checked_from);
        const bool whole = *read == memory.size() &&
                           base::crc32c(checked) == base::load_be<std::uint32_t>(&memory[4]);
        // The last write of a machine that crashed: nobody was told of it.
        if (!whole || !take_pieces(memory, header->pieces, file, at + header->size, into)) break;
        at += in_blocks(header->size);
    }
    return {};
}

std::uint64_t half_of(std::uint64_t size) {
    return std::min(size, journal_bytes_max) / 2 / commit_journal::block_size *
           commit_journal::block_size;
}

io::disk_result<void> read_journal(io::disk& disk, const std::string& path, journal_content& into) {
    const auto opened = disk.open(path, io::open_mode::read);
    if (!opened) return std::unexpected(opened.error());
    // What a write that failed or was cut off has left in memory only must not count.
    if (auto synced = (*opened)->sync(); !synced) base::log_warn("{}", synced.error().message);
    (*opened)->drop_cached(0);
    const file_ref file = *opened;
    const auto size = file->size();
    if (!size) return std::unexpected(size.error());
    const auto middle = half_of(*size);
    auto older = half_at(*file, 0, middle);
    if (!older) return std::unexpected(older.error());
    auto newer = half_at(*file, middle, middle * 2);
    if (!newer) return std::unexpected(newer.error());
    if (newer->life < older->life) std::swap(older, newer);
    if (auto read = read_half(file, *older, into); !read) return read;
    return read_half(file, *newer, into);
}

io::disk_result<std::vector<std::string>> journals_on(io::disk& disk) {
    const auto entries = disk.list(".");
    if (!entries) return std::unexpected(entries.error());
    std::vector<std::string> found;
    for (const auto& entry : *entries) {
        if (!entry.is_directory && entry.name.starts_with(name_begin)) found.push_back(entry.name);
    }
    return found;
}

}  // namespace

io::disk_result<commit_journal::halves> commit_journal::make(io::disk& disk, std::uint32_t shard,
                                                             std::uint64_t size) {
    const auto path = fmt::format("{}{}", name_begin, shard);
    auto made = disk.open(path, io::open_mode::create);
    if (!made) return std::unexpected(made.error());
    const auto middle = half_of(size);
    if (auto reserved = (*made)->reserve(middle * 2); !reserved) {
        (void)disk.remove(path);
        return std::unexpected(reserved.error());
    }
    if (auto synced = (*made)->sync(); !synced) return std::unexpected(synced.error());
    if (auto synced = disk.sync_directory("."); !synced) return std::unexpected(synced.error());
    made = disk.open(path, io::open_mode::write_through);
    if (!made) return std::unexpected(made.error());
    const std::shared_ptr<io::file> file = std::move(*made);
    const auto half = [&file](std::uint64_t begin, std::uint64_t end, std::int64_t life) {
        return std::unique_ptr<commit_journal>(new commit_journal(file, begin, end, life));
    };
    return halves(half(0, middle, 1), half(middle, middle * 2, 2));
}

bool commit_journal::has_room(std::size_t pieces, std::uint64_t bytes) const {
    const auto rounds = bytes / write_bytes_max + 1;
    return position_ + in_blocks(round_size(pieces, bytes)) + rounds * 2 * block_size <= end_;
}

// Several writes when it is much: then its memory is used again.
io::disk_result<void> commit_journal::append(std::span<const journal_piece> pieces) {
    while (!pieces.empty()) {
        std::uint64_t bytes = pieces.front().appended.length;
        std::size_t count = 1;
        while (count < pieces.size() && bytes + pieces[count].appended.length <= write_bytes_max)
            bytes += pieces[count++].appended.length;
        if (auto written = write(pieces.first(count), bytes); !written) return written;
        pieces = pieces.subspan(count);
    }
    return {};
}

io::disk_result<void> commit_journal::write(std::span<const journal_piece> pieces,
                                            std::uint64_t bytes) {
    const auto size = round_size(pieces.size(), bytes);
    memory_.resize(in_blocks(size) / block_size);
    const auto round = std::as_writable_bytes(std::span(memory_));
    auto* at = round.data();
    base::store_be(at, round_magic);
    base::store_be(at + 8, static_cast<std::uint32_t>(size));
    base::store_be(at + 12, static_cast<std::int32_t>(pieces.size()));
    base::store_be(at + 16, life_);
    at += round_header_size;
    for (const auto& each : pieces) {
        base::store_be(at, each.topic.high);
        base::store_be(at + 8, each.topic.low);
        base::store_be(at + 16, each.index.value());
        base::store_be(at + 20, each.appended.length);
        at += piece_header_size;
        if (each.appended.length == 0) continue;
        if (auto read = each.appended.read({at, each.appended.length}); !read) return read;
        at += each.appended.length;
    }
    const auto checked = round.subspan(checked_from, size - checked_from);
    base::store_be(round.data() + 4, base::crc32c(checked));
    std::ranges::fill(round.subspan(size), std::byte{0});
    const auto end = position_ + round.size();
    if (round.size() < filled_ahead_max) {
        if (auto done = fill(end); !done) return done;
    }
    const base::bytes_view written[] = {round};
    if (auto done = file_->write_at(position_, written); !done) return done;
    position_ = end;
    filled_ = std::max(filled_, end);
    return {};
}

// Blocks that are reserved but were never written cost a change of the file's extents at each
// write: for small ones they are written ahead, many at once.
io::disk_result<void> commit_journal::fill(std::uint64_t until) {
    if (until <= filled_) return {};
    const auto count = std::max(until - filled_, std::min(fill_bytes, end_ - filled_));
    const std::vector<block> zeros(in_blocks(count) / block_size);
    const base::bytes_view written[] = {std::as_bytes(std::span(zeros))};
    if (auto done = file_->write_at(filled_, written); !done) return done;
    filled_ += count;
    return {};
}

void commit_journal::start_over() {
    position_ = begin_;
    life_ += 2;
}

io::disk_result<journal_content> read_journals(io::disk& disk) {
    const auto found = journals_on(disk);
    if (!found) return std::unexpected(found.error());
    journal_content content;
    for (const auto& path : *found) {
        if (auto read = read_journal(disk, path, content); !read) {
            return std::unexpected(read.error());
        }
    }
    return content;
}

io::disk_result<void> remove_journals(io::disk& disk) {
    const auto found = journals_on(disk);
    if (!found) return std::unexpected(found.error());
    for (const auto& path : *found) {
        if (auto removed = disk.remove(path); !removed) return removed;
    }
    return found->empty() ? io::disk_result<void>() : disk.sync_directory(".");
}

io::disk_result<void> remove_journal(io::disk& disk, std::uint32_t shard) {
    if (auto removed = disk.remove(fmt::format("{}{}", name_begin, shard)); !removed) {
        return removed;
    }
    return disk.sync_directory(".");
}

}  // namespace weir::broker::log
