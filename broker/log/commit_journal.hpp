// commit_journal: what the rounds of a shard's group commit have appended to its logs, once more in
// one file (FORMAT.md): a round over any number of partitions is durable with one small write to
// a place that is there already. The file has two halves, used in turn: when one is full the logs'
// own files are synced, while the other goes on. Until then a machine that crashes gets what their
// ends lack from here.
//
// Each half belongs to one thread at a time: that of the round that runs.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "broker/io/file_slice.hpp"
#include "broker/protocol/ids.hpp"

namespace weir::broker::log {

// The new end of a partition's log. An empty piece cancels all earlier ones of its partition.
struct journal_piece {
    topic_id topic;
    partition_index index;
    io::file_slice appended;
};

class commit_journal {
  public:
    static constexpr std::size_t block_size = 4096;

    // Makes the file of a shard, which must not be there, `size` bytes long: its halves, to be used
    // in this order.
    using halves = std::pair<std::unique_ptr<commit_journal>, std::unique_ptr<commit_journal>>;
    static io::disk_result<halves> make(io::disk& disk, std::uint32_t shard, std::uint64_t size);

    // Whether a round of so many pieces, together so many bytes long, has room.
    bool has_room(std::size_t pieces, std::uint64_t bytes) const;
    // Durable when it returns. After a failure the journal must not be used any more.
    io::disk_result<void> append(std::span<const journal_piece> pieces);
    // All that is in here is synced in the logs: begins again, after the other half.
    void start_over();

  private:
    // Memory as writes past the page cache want it.
    struct alignas(block_size) block {
        std::byte bytes[block_size];
    };

    commit_journal(std::shared_ptr<io::file> file, std::uint64_t begin, std::uint64_t end,
                   std::int64_t life)
        : file_(std::move(file)),
          begin_(begin),
          end_(end),
          position_(begin),
          filled_(begin),
          life_(life) {}

    io::disk_result<void> write(std::span<const journal_piece> pieces, std::uint64_t bytes);
    io::disk_result<void> fill(std::uint64_t until);

    std::shared_ptr<io::file> file_;
    std::uint64_t begin_;
    std::uint64_t end_;
    std::uint64_t position_;
    std::uint64_t filled_;  // so far every block was written once
    std::int64_t life_;     // odd in the first half, even in the second: the later one is higher
    std::vector<block> memory_;
};

// What a journal has of a log, as a place in it: a start has not the memory for all of them.
struct journaled_batches {
    offset base;  // of the first
    io::file_slice at;
};

// What the journals of the last run hold, by partition, in the order in which it was appended.
using journal_content =
    std::map<std::pair<topic_id, partition_index>, std::vector<journaled_batches>>;
io::disk_result<journal_content> read_journals(io::disk& disk);
// Once their content is in the logs, or is known to be.
io::disk_result<void> remove_journals(io::disk& disk);
// That of one shard.
io::disk_result<void> remove_journal(io::disk& disk, std::uint32_t shard);

}  // namespace weir::broker::log
