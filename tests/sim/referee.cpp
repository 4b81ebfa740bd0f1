#include "tests/sim/referee.hpp"

#include <fmt/ranges.h>

#include "broker/protocol/record_reader.hpp"

namespace weir::sim {

using broker::offset;
using broker::protocol::batch_view;

namespace {

constexpr std::uint32_t read_size = 1024 * 1024;

std::string name_of(const broker::replication::partition& replica) {
    if (!replica.topic().starts_with(recreated_prefix)) return replica.log().directory();
    return fmt::format("{}-{}", recreated_prefix, replica.id().to_text());
}

}  // namespace

history& referee::history_of(const std::string& log) {
    auto& found = histories_[log];
    found.name = log;
    return found;
}

void referee::inspect(machine& of) {
    if (of.engine() == nullptr) return;
    inspect_quorum(of);
    for (const auto& part : of.engine()->shards())
        part->replicas->for_each([&](const auto& replica) { inspect_replica(of, replica); });
}

referee::sighting& referee::sighting_of(const void* key, const std::string& log) {
    auto& seen = sightings_[key];
    if (seen.of == nullptr) seen.of = &history_of(log);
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
        auto& unread = histories_[name_of(*replica)].unread_end;
        unread = std::max(unread, replica->high_watermark());
    }
    if (log.is_offline() || replica->is_closed()) return;
    const int node = of.host().number;
    const auto known = sightings_.find(replica.get());
    auto& seen =
        known != sightings_.end() ? known->second : sighting_of(replica.get(), name_of(*replica));
    if (!seen.keeper) seen.keeper = replica;
    const auto committed = replica->high_watermark();
    seen.of->was_compacted = seen.of->was_compacted || log.first_dirty().has_value();
    seen.of->was_trimmed = seen.of->was_trimmed || log.start_offset() > offset(0);
    // A follower may drop all its records, to copy a compacted log from its start.
    const bool was_cut = std::exchange(seen.cuts, log.cuts()) != log.cuts();
    if (was_cut && seen.of->was_compacted && log.size_bytes() == 0) {
        seen.compared = seen.high_watermark = log.start_offset();
    }
    if (committed < seen.high_watermark || log.end_offset() < seen.compared) {
        world_.fail(fmt::format("{}: the high watermark of n{} went back from {} to {}",
                                log.directory(), node, seen.high_watermark, committed));
    }
    const bool was_added = seen.durable == broker::no_offset && of.is_serving() &&
                           !replica->is_reopened() && log.size_bytes() == 0;
    if (was_added) {
        seen.of->durable_before_move[node] = {replica->leader_epoch(), seen.of->durable[node]};
    }
    if (seen.durable != log.flushed_offset()) {
        seen.of->durable[node] = seen.durable = log.flushed_offset();
    }
    if (replica->is_leader()) {
        const auto epoch = replica->leader_epoch();
        const bool is_unseen = !seen.of->leaders.contains(epoch);
        note_leader(seen, node, epoch, log.end_offset());
        const bool is_newest = is_unseen && epoch == seen.of->leaders.rbegin()->first;
        if (is_newest && log.start_offset() < seen.of->deleted_below) {
            world_.fail(fmt::format("{}: n{} leads with records below {}, which were deleted",
                                    log.directory(), node, seen.of->deleted_below));
        }
    }
    seen.high_watermark = committed;
    seen.compared = std::max(seen.compared, log.start_offset());
    if (seen.compared >= committed) return;
    if (replica->is_leader() && of.config().flush_on_commit && committed > seen.of->end) {
        for (const auto member : replica->leadership()->committed().isr) {
            if (seen.of->durable[member.value()] >= committed) continue;
            if (seen.of->durable_before_loss[member.value()] >= committed) continue;
            // A leader with late metadata still counts what the removed replica had confirmed.
            const auto [added_in, durable] = seen.of->durable_before_move[member.value()];
            if (replica->leader_epoch() < added_in && durable >= committed) continue;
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
        const bool is_whole = batch && (batch->crc_matches() || of.damaged_on.contains(node));
        if (is_whole && of.was_compacted) {
            seen.compared = std::max(seen.compared, batch->base_offset());
        }
        if (!is_whole || batch->base_offset() != seen.compared) {
            world_.fail(fmt::format("{}: n{} has no batch at {}", of.name, node, seen.compared));
        }
        if (seen.compared > of.end && seen.compared <= of.unread_end) {
            of.has_holes = true;
            of.end = seen.compared;
            of.unconfirmed.erase(of.unconfirmed.begin(), of.unconfirmed.lower_bound(of.end));
        }
        if (seen.compared == of.end) extend(of, *batch);
        const auto known = of.batches.find(seen.compared);
        // Compaction rewrites a batch to empty it or to set its delete horizon.
        const bool was_rewritten =
            of.was_compacted && (batch->count() == 0 || batch->has_delete_horizon());
        const bool is_same = known == of.batches.end()
                                 ? of.has_holes
                                 : known->second.epoch == batch->partition_leader_epoch() &&
                                       (known->second.crc == batch->crc() || was_rewritten);
        if (!is_same) {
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
    } else if (record) {
        if (record->key) made.key = base::as_text(*record->key);
        if (record->value) made.value = base::as_text(*record->value);
    }
    // A log forgets the producers whose records it has deleted.
    if (batch.has_producer() && batch.base_sequence() >= 0 && !of.was_trimmed && !of.has_holes) {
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
    if (of.has_holes && at < of.end && !batches.contains(at)) return;
    if (const auto found = batches.find(at); found == batches.end() || found->second.crc != crc) {
        world_.fail(
            fmt::format("{}: a client was told of offset {}, but that batch is not "
                        "committed",
                        log, at));
    }
}

void referee::note_lost_copy(int node) {
    for (auto& [name, of] : histories_)
        of.durable_before_loss[node] = of.durable[node];
}

void referee::confirm_deletion(const std::string& log, offset below) {
    auto& deleted = histories_[log].deleted_below;
    deleted = std::max(deleted, below);
}

std::string referee::unsettled(machine& on, broker::replication::partition& replica) {
    const auto& image = on.engine()->member().loader().image();
    const auto* wanted = image.partition(replica.id(), replica.index());
    if (wanted == nullptr) return "was deleted";
    if (wanted->isr.size() != wanted->replicas.size() || wanted->is_reassigning()) {
        return "is under-replicated";
    }
    const auto& of = history_of(name_of(replica));
    const auto& log = replica.log();
    if (!of.unconfirmed.empty()) return "lacks a batch that a client was told of";
    if (log.end_offset() != of.end || sighting_of(&replica, of.name).compared != of.end) {
        return "differs from the committed history";
    }
    if (replica.last_stable_offset() != of.end) return "has an open transaction";
    if (log.start_offset() < of.deleted_below) return "has deleted records";
    // The history has only the first record of each batch, and coordinators write several.
    return replica.topic().starts_with("__") ? "" : difference(replica, of);
}

std::string referee::unsettled(machine& of) {
    if (!of.is_serving()) return "it is not running";
    std::string found;
    const auto look = [&](const broker::replication::partition_ref& replica) {
        if (!found.empty()) return;
        found = unsettled(of, *replica);
        if (!found.empty()) found = fmt::format("{} {}", name_of(*replica), found);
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
                        of.host().number, name_of(*replica), replica->leader_epoch(),
                        leader ? fmt::format("leads {}", fmt::join(leader->committed().isr, ","))
                               : fmt::format("follows {}", replica->followed()),
                        replica->high_watermark(), log.flushed_offset(), log.end_offset(),
                        log.is_offline() ? ", offline" : ""));
    };
    for (const auto& part : of.engine()->shards())
        part->replicas->for_each(say);
}

}  // namespace weir::sim
