#include "tests/sim/referee.hpp"

#include <fmt/ranges.h>

#include "broker/protocol/record_reader.hpp"

namespace weir::sim {

using broker::offset;
using broker::protocol::batch_view;

namespace {

constexpr std::uint32_t read_size = 1024 * 1024;

}  // namespace

void referee::inspect(machine& of) {
    if (of.engine() == nullptr) return;
    inspect_quorum(of);
    for (const auto& part : of.engine()->shards())
        part->replicas->for_each([&](const auto& replica) { inspect_replica(of, replica); });
}

referee::sighting& referee::sighting_of(const void* key, const std::string& log) {
    auto& seen = sightings_[key];
    if (seen.of == nullptr) {
        seen.of = &histories_[log];
        seen.of->name = log;
    }
    return seen;
}

void referee::inspect_quorum(machine& of) {
    auto& quorum = of.engine()->member().quorum();
    auto& log = quorum.log();
    if (log.is_offline()) return;
    const int node = of.host().number;
    auto& seen = sighting_of(&quorum, log.records().directory());
    const auto end = log.records().end_offset();
    if (quorum.is_leader()) note_leader(seen, node, quorum.epoch(), end);
    if (quorum.high_watermark() < seen.high_watermark || end < seen.compared) {
        world_.fail(fmt::format("n{} has taken back committed metadata", node));
    }
    seen.high_watermark = quorum.high_watermark();
    seen.compared = std::max(seen.compared, log.records().start_offset());
    if (seen.compared >= seen.high_watermark) return;
    compare(seen, node, seen.high_watermark,
            [&log](offset from) { return log.read(from, read_size); });
}

void referee::inspect_replica(machine& of, const broker::replication::partition_ref& replica) {
    auto& log = replica->log();
    if (log.is_offline()) {
        auto& unread = histories_[log.directory()].unread_end;
        unread = std::max(unread, replica->high_watermark());
    }
    if (log.is_offline() || replica->is_closed()) return;
    const int node = of.host().number;
    auto& seen = sighting_of(replica.get(), log.directory());
    if (!seen.keeper) seen.keeper = replica;
    const auto committed = replica->high_watermark();
    if (committed < seen.high_watermark || log.end_offset() < seen.compared) {
        world_.fail(fmt::format("{}: the high watermark of n{} went back from {} to {}",
                                log.directory(), node, seen.high_watermark, committed));
    }
    if (seen.durable != log.flushed_offset()) {
        seen.of->durable[node] = seen.durable = log.flushed_offset();
    }
    if (replica->is_leader()) note_leader(seen, node, replica->leader_epoch(), log.end_offset());
    seen.high_watermark = committed;
    if (seen.compared >= committed) return;
    if (replica->is_leader() && of.config().flush_on_commit && committed > seen.of->end) {
        for (const auto member : replica->leadership()->committed().isr) {
            if (seen.of->durable[member.value()] >= committed) continue;
            world_.fail(fmt::format("{}: n{} committed {}, which n{} has not synced",
                                    log.directory(), node, committed, member));
        }
    }
    compare(seen, node, committed,
            [&](offset from) { return log.read(from, read_size, committed, true); });
}

void referee::note_leader(sighting& seen, int node, broker::leader_epoch epoch, offset end) {
    if (std::exchange(seen.led, epoch) == epoch) return;
    auto& of = *seen.of;
    const auto first = of.leaders.emplace(epoch, node).first->second;
    if (first != node) {
        world_.fail(fmt::format("{}: n{} and n{} lead epoch {}", of.name, first, node, epoch));
    }
    // A node may learn late of an epoch that is already over.
    if (epoch == of.leaders.rbegin()->first && end < of.end) {
        world_.fail(
            fmt::format("{}: n{} leads epoch {} with a log that ends at {}, but {} is "
                        "committed",
                        of.name, node, epoch, end, of.end));
    }
}

// A read ends with its segment, and the high watermark can pass several at once.
void referee::compare(sighting& seen, int node, offset until, const reader& read) {
    for (auto before = broker::no_offset; seen.compared < until && seen.compared != before;) {
        before = seen.compared;
        compare_segment(seen, node, until, read);
    }
}

void referee::compare_segment(sighting& seen, int node, offset until, const reader& read) {
    auto& of = *seen.of;
    const auto slice = read(seen.compared);
    base::bytes data(slice ? slice->length : 0);
    if (data.empty() || !slice->read(data)) return;  // the disk fails; it is tried again
    for (base::bytes_view rest = data; seen.compared < until;) {
        const auto batch = batch_view::parse(rest);
        if (!batch && batch.error() == broker::protocol::batch_errc::truncated) return;
        if (!batch || !batch->crc_matches() || batch->base_offset() != seen.compared) {
            world_.fail(fmt::format("{}: n{} has no batch at {}", of.name, node, seen.compared));
        }
        if (seen.compared == of.end) extend(of, *batch);
        const auto known = of.batches.find(seen.compared);
        if (known == of.batches.end() || known->second.crc != batch->crc() ||
            known->second.epoch != batch->partition_leader_epoch()) {
            world_.fail(fmt::format("{}: n{} has committed another batch at {} than the others",
                                    of.name, node, seen.compared));
        }
        seen.compared = batch->next_offset();
        rest = rest.subspan(batch->size());
    }
}

void referee::extend(history& of, const batch_view& batch) {
    committed_batch made{.next = batch.next_offset(),
                         .epoch = batch.partition_leader_epoch(),
                         .crc = batch.crc(),
                         .producer = batch.producer_id(),
                         .is_transactional = batch.is_transactional()};
    const auto record = broker::protocol::record_reader(batch.payload(), batch.count()).next();
    if (batch.is_control()) {
        made.commits = record && record->key && record->key->back() == std::byte{1};
    } else if (record && record->value) {
        made.value = base::as_text(*record->value);
    }
    if (batch.has_producer() && batch.base_sequence() >= 0) {
        auto& next = of.sequences[{batch.producer_id(), batch.producer_epoch()}];
        if (std::exchange(next, batch.last_sequence() + 1) != batch.base_sequence()) {
            world_.fail(fmt::format("{}: producer {} has a gap or a repeat at offset {}", of.name,
                                    batch.producer_id(), of.end));
        }
    }
    of.batches.emplace(std::exchange(of.end, batch.next_offset()), std::move(made));
    if (const auto told = of.unconfirmed.extract(batch.base_offset()))
        confirm(of.name, told.key(), told.mapped());
}

void referee::confirm(const std::string& log, offset at, std::uint32_t crc) {
    auto& of = histories_[log];
    if (at >= of.end && at < of.unread_end) {
        if (of.unconfirmed.emplace(at, crc).first->second == crc) return;
    }
    const auto& batches = of.batches;
    if (const auto found = batches.find(at); found == batches.end() || found->second.crc != crc) {
        world_.fail(
            fmt::format("{}: a client was told of offset {}, but that batch is not "
                        "committed",
                        log, at));
    }
}

std::string referee::unsettled(machine& of) {
    if (!of.is_serving()) return "it is not running";
    std::string found;
    const auto look = [&](const broker::replication::partition_ref& replica) {
        const auto& log = replica->log();
        const auto& wanted =
            of.engine()
                ->member()
                .loader()
                .image()
                .topic(replica->topic())
                ->partitions.at(static_cast<std::size_t>(replica->index().value()));
        const auto end = histories_[log.directory()].end;
        if (wanted.isr.size() != wanted.replicas.size() || wanted.is_reassigning()) {
            found = log.directory() + " is under-replicated";
        } else if (!histories_[log.directory()].unconfirmed.empty()) {
            found = log.directory() + " lacks a batch that a client was told of";
        } else if (log.end_offset() != end || sightings_[replica.get()].compared != end) {
            found = log.directory() + " differs from the committed history";
        } else if (replica->is_leader() && replica->last_stable_offset() != end) {
            found = log.directory() + " has an open transaction";
        }
    };
    for (const auto& part : of.engine()->shards())
        part->replicas->for_each(look);
    return found;
}

void referee::describe(machine& of) const {
    if (of.engine() == nullptr) return;
    const auto say = [&](const broker::replication::partition_ref& replica) {
        const auto& log = replica->log();
        const auto* leader = replica->leadership();
        world_.say(
            fmt::format("n{} {}: epoch {}, {}, high watermark {}, durable {}, end {}{}",
                        of.host().number, log.directory(), replica->leader_epoch(),
                        leader ? fmt::format("leads {}", fmt::join(leader->committed().isr, ","))
                               : fmt::format("follows {}", replica->followed()),
                        replica->high_watermark(), log.flushed_offset(), log.end_offset(),
                        log.is_offline() ? ", offline" : ""));
    };
    for (const auto& part : of.engine()->shards())
        part->replicas->for_each(say);
}

}  // namespace weir::sim
