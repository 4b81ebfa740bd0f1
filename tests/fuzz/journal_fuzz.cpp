// Journals of arbitrary bytes: what is read of one is no more than was in it, and a log that takes
// it has whole batches in order, also when it is opened again. Input: a flag (repair the
// checksums), then the journal's file.
#include "base/crc32c.hpp"
#include "base/log.hpp"
#include "broker/log/commit_journal.hpp"
#include "broker/log/partition_log.hpp"
#include "broker/protocol/batch_builder.hpp"
#include "tests/fuzz/target.hpp"
#include "tests/support/fault_disk.hpp"

namespace weir::fuzz {
namespace {

using namespace broker;

constexpr const char* path = "commit-journal-0";
constexpr topic_id topic{.high = 1, .low = 2};

// Gives every round that begins at a block the checksum that its size asks for.
void repair(base::bytes& journal) {
    constexpr std::size_t header = 24;
    for (std::size_t at = 0; at + header <= journal.size(); at += log::commit_journal::block_size) {
        const std::size_t size = base::load_be<std::uint32_t>(&journal[at + 8]);
        if (size < header || size > journal.size() - at) continue;
        const auto checked = base::bytes_view(journal).subspan(at + 8, size - 8);
        base::store_be(&journal[at + 4], base::crc32c(checked));
    }
}

std::unique_ptr<log::partition_log> open(test::fault_disk& disk) {
    static log::batch_memory memory;
    auto opened = log::partition_log::open(disk, memory, {.directory = "t-0"});
    require(opened.has_value());
    return std::move(*opened);
}

// A log that was empty takes what a journal has of it; the start syncs all logs after that.
void restore(const std::vector<log::journaled_batches>& journaled) {
    test::fault_disk disk;
    auto opened = open(disk);
    const bool whole = opened->restore(journaled, 0).has_value();
    const auto end = opened->end_offset();
    opened.reset();
    if (!whole) {
        // It is offline, and the journal stays for the next start.
        require(open(disk)->end_offset() <= end);
        return;
    }
    require(disk.sync_all().has_value());
    disk.crash_hard();
    require(open(disk)->end_offset() == end);
}

}  // namespace

std::vector<base::bytes> seeds() {
    test::fault_disk disk;
    auto made = log::commit_journal::make(disk, 0, 8 * log::commit_journal::block_size);
    const auto from = open(disk);
    for (int round = 0; round < 4; ++round) {
        protocol::batch_builder builder;
        builder.add(round, std::nullopt, base::as_bytes("value"));
        auto batch = builder.finish({});
        require(from->append_as_leader(batch, {.epoch = leader_epoch(round)}).has_value());
        const auto work = from->take_flush_work();
        from->flushed(work.up_to);
        if (work.appended.length == 0) continue;
        const log::journal_piece piece{.topic = topic, .appended = work.appended};
        auto& half = round < 3 ? made->first : made->second;
        require(half->append({&piece, 1}).has_value());
    }
    return {output().put(std::uint8_t{1}).put_bytes(disk.content_of(path)).take()};
}

}  // namespace weir::fuzz

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
    using namespace weir;
    static const bool quiet = [] {
        base::configure_log({.level = base::log_level::off});
        return true;
    }();
    (void)quiet;
    fuzz::input in(data, size);
    const bool repairs = in.take_uint8() % 2 == 1;
    auto file = in.take_rest();
    if (repairs) fuzz::repair(file);
    test::fault_disk disk;
    const auto bytes = file.size();
    disk.put(fuzz::path, std::move(file));
    const auto content = broker::log::read_journals(disk);
    require(content.has_value());
    std::size_t found = 0;
    for (const auto& [place, batches] : *content) {
        for (const auto& each : batches)
            found += each.at.length;
        fuzz::restore(batches);
    }
    require(found <= bytes);
    require(broker::log::remove_journals(disk).has_value() && !disk.has(fuzz::path));
    return 0;
}
