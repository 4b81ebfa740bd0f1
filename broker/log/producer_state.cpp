#include "broker/log/producer_state.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/arithmetic.hpp"
#include "base/crc32c.hpp"
#include "broker/protocol/records/producer_snapshot.hpp"

namespace weir::broker::log {
namespace {

constexpr std::int16_t snapshot_version = 1;
// There is none above it.
constexpr broker::producer_epoch last_epoch_of_marker{std::numeric_limits<std::int16_t>::max()};
// The snapshot is a version and a checksum, then the rest, which the checksum covers.
constexpr std::size_t snapshot_prefix = 6;

std::int32_t after(std::int32_t sequence) {
    return sequence == std::numeric_limits<std::int32_t>::max() ? 0 : sequence + 1;
}

std::int32_t first_of(std::int32_t last_sequence, std::int32_t offset_delta) {
    constexpr std::int64_t sequences = std::int64_t{1} << 31;
    const auto first = (std::int64_t{last_sequence} - offset_delta) % sequences;
    return static_cast<std::int32_t>(first < 0 ? first + sequences : first);
}

}  // namespace

kafka_result<std::optional<known_batch>> producer_state::check(const protocol::batch_view& batch,
                                                               bool begins_at_zero) const {
    if (!batch.has_producer() || batch.is_control()) return std::nullopt;
    const auto found = producers_.find(batch.producer_id());
    if (found == producers_.end()) {
        if (!begins_at_zero || batch.base_sequence() <= 0) return std::nullopt;
        return std::unexpected(error_code::out_of_order_sequence_number);
    }
    const auto& known = found->second;
    const bool leaves_transaction = known.open_since != no_offset && !batch.is_transactional();
    if (leaves_transaction && batch.producer_epoch() >= known.epoch) {
        return std::unexpected(error_code::invalid_txn_state);
    }
    if (batch.producer_epoch() < known.epoch) {
        return std::unexpected(error_code::invalid_producer_epoch);
    }
    if (batch.producer_epoch() > known.epoch) {
        if (batch.base_sequence() <= 0) return std::nullopt;
        return std::unexpected(error_code::out_of_order_sequence_number);
    }
    // A coordinator's own records have none.
    if (batch.base_sequence() == protocol::no_sequence) return std::nullopt;
    for (std::size_t index = 0; index < known.count; ++index) {
        const auto& each = known.batches[index];
        const bool same = each.first_sequence == batch.base_sequence() &&
                          each.last_sequence == batch.last_sequence();
        if (same) return each;
    }
    const auto next = known.count == 0 ? 0 : after(known.last().last_sequence);
    if (batch.base_sequence() == next) return std::nullopt;
    return std::unexpected(error_code::out_of_order_sequence_number);
}

producer_state::entry& producer_state::entry_of(broker::producer_id producer,
                                                broker::producer_epoch epoch) {
    auto& known = producers_[producer];
    if (known.epoch != epoch) {
        known.epoch = epoch;
        known.count = 0;
    }
    return known;
}

void producer_state::entry::remember(const known_batch& batch) {
    if (count == batches_kept) {
        std::ranges::rotate(batches, batches.begin() + 1);
        --count;
    }
    batches[count++] = batch;
}

void producer_state::apply(const protocol::batch_view& batch) {
    if (!batch.has_producer()) return;
    auto& known = entry_of(batch.producer_id(), batch.producer_epoch());
    known.remember({.first_sequence = batch.base_sequence(),
                    .last_sequence = batch.last_sequence(),
                    .first_offset = batch.base_offset(),
                    .last_offset = batch.last_offset(),
                    .timestamp = batch.max_timestamp()});
    known.last_timestamp = batch.max_timestamp();
    if (!batch.is_transactional() || known.open_since != no_offset) return;
    known.open_since = batch.base_offset();
    open_.emplace(known.open_since, batch.producer_id());
}

error_code producer_state::check_marker(broker::producer_id producer, broker::producer_epoch epoch,
                                        std::int32_t coordinator_epoch, bool above_epoch) const {
    const auto found = producers_.find(producer);
    if (found == producers_.end()) return error_code::none;
    const auto& known = found->second;
    // A marker of the present epoch is late when it would end a transaction of that epoch; without
    // one it is a marker that comes again.
    const bool ends_newer = above_epoch && epoch == known.epoch && known.open_since != no_offset &&
                            epoch != last_epoch_of_marker;
    if (epoch < known.epoch || ends_newer) return error_code::invalid_producer_epoch;
    return coordinator_epoch < known.coordinator_epoch ? error_code::transaction_coordinator_fenced
                                                       : error_code::none;
}

offset producer_state::apply_marker(const protocol::batch_view& batch,
                                    const control_marker& marker) {
    auto& known = entry_of(batch.producer_id(), batch.producer_epoch());
    known.coordinator_epoch = marker.coordinator_epoch;
    ++known.transactions_ended;
    known.last_timestamp = batch.max_timestamp();
    const auto began = std::exchange(known.open_since, no_offset);
    open_.erase(began);
    return began;
}

known_producer producer_state::entry::told(broker::producer_id id) const {
    return {.id = id,
            .epoch = epoch,
            .last_sequence = count > 0 ? last().last_sequence : protocol::no_sequence,
            .last_offset = count > 0 ? last().last_offset : no_offset,
            .last_timestamp = last_timestamp,
            .coordinator_epoch = coordinator_epoch,
            .open_since = open_since,
            .transactions_ended = transactions_ended};
}

known_producer producer_state::find(broker::producer_id producer) const {
    const auto found = producers_.find(producer);
    return found == producers_.end() ? known_producer{.id = producer}
                                     : found->second.told(producer);
}

std::vector<known_producer> producer_state::producers() const {
    std::vector<known_producer> all;
    all.reserve(producers_.size());
    for (const auto& [id, known] : producers_)
        all.push_back(known.told(id));
    std::ranges::sort(all, {}, &known_producer::id);
    return all;
}

void producer_state::expire(std::int64_t now_ms, std::int64_t ttl_ms) {
    std::erase_if(producers_, [&](const auto& each) {
        if (each.second.open_since != no_offset) return false;
        return base::saturating_subtract(now_ms, each.second.last_timestamp) >= ttl_ms;
    });
}

void producer_state::clear() {
    producers_.clear();
    open_.clear();
}

// Kafka keeps the newest batch of a producer, as one entry. Here each batch has one, the newest
// last: that is the one which Kafka takes when it reads them.
base::bytes producer_state::snapshot() const {
    protocol::producer_snapshot out;
    for (const auto& [id, known] : producers_) {
        protocol::producer_snapshot::producer_entry each;
        each.producer_id = id;
        each.epoch = known.epoch.value();
        each.last_sequence = protocol::no_sequence;
        each.last_offset = no_offset;
        each.coordinator_epoch = known.coordinator_epoch;
        each.current_txn_first_offset = no_offset;
        for (std::size_t index = 0; index < known.count; ++index) {
            if (index > 0) out.producer_entries.push_back(each);
            const auto& batch = known.batches[index];
            each.last_sequence = batch.last_sequence;
            each.last_offset = batch.last_offset;
            each.offset_delta = static_cast<std::int32_t>(batch.last_offset - batch.first_offset);
            each.timestamp = batch.timestamp;
        }
        each.timestamp = known.last_timestamp;
        each.current_txn_first_offset = known.open_since;
        out.producer_entries.push_back(each);
    }
    std::ranges::sort(out.producer_entries, {}, [](const auto& each) { return each.producer_id; });
    protocol::writer body;
    body.put_int16(snapshot_version);
    out.encode(body, snapshot_version);
    base::bytes file = std::move(body).take_bytes();
    const auto crc = base::crc32c(base::bytes_view(file).subspan(snapshot_prefix));
    base::store_be(file.data() + 2, crc);
    return file;
}

bool producer_state::restore(base::bytes_view snapshot) {
    clear();
    if (snapshot.size() < snapshot_prefix) return false;
    base::bytes copy = base::to_bytes(snapshot);
    if (base::load_be<std::int16_t>(copy.data()) != snapshot_version) return false;
    const auto crc = base::load_be<std::uint32_t>(copy.data() + 2);
    if (base::crc32c(base::bytes_view(copy).subspan(snapshot_prefix)) != crc) return false;
    protocol::reader in(base::mutable_bytes(copy).subspan(2));
    const auto decoded = protocol::producer_snapshot::decode(in, snapshot_version);
    if (!decoded || in.left() > 0) return false;
    for (const auto& each : decoded->producer_entries) {
        auto& known = entry_of(each.producer_id, broker::producer_epoch(each.epoch));
        known.last_timestamp = each.timestamp;
        known.coordinator_epoch = each.coordinator_epoch;
        known.open_since = each.current_txn_first_offset;
        if (each.last_sequence >= 0) {
            known.remember({.first_sequence = first_of(each.last_sequence, each.offset_delta),
                            .last_sequence = each.last_sequence,
                            .first_offset = each.last_offset - each.offset_delta,
                            .last_offset = each.last_offset,
                            .timestamp = each.timestamp});
        }
        if (known.open_since != no_offset) open_.emplace(known.open_since, each.producer_id);
    }
    return true;
}

}  // namespace weir::broker::log
