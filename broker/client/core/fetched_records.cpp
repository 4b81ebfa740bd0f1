#include "broker/client/core/fetched_records.hpp"

namespace weir::broker::client {
namespace {

using protocol::batch_errc;
using protocol::batch_view;

// Of a batch's records; a broker takes no batch that has more.
constexpr std::size_t inflated_max = std::size_t{128} << 20;

bool has_offsets(const batch_view& batch) {
    return batch.base_offset().value() >= 0 && batch.last_offset_delta() >= 0 &&
           batch.next_offset() > batch.base_offset();
}

// The key of a control record is its version and its type, i16 each; type 0 ends an aborted
// transaction (KIP-98).
bool is_abort_marker(const batch_view& batch) {
    const auto marker = protocol::record_reader(batch.payload(), batch.count()).next();
    return marker && marker->key && marker->key->size() >= 4 &&
           base::load_be<std::int16_t>(marker->key->data() + 2) == 0;
}

}  // namespace

std::expected<whole_batches, batch_errc> whole_batches_in(base::bytes_view records,
                                                          std::int64_t first) {
    whole_batches out{.next = first, .first_gap = first};
    while (out.size < records.size()) {
        const auto batch = batch_view::parse(records.subspan(out.size));
        const bool whole = batch && has_offsets(*batch);
        if (!whole && out.size > 0) break;  // it comes again, as the first
        if (!batch) return std::unexpected(batch.error());
        if (!whole) return std::unexpected(batch_errc::bad_offset);
        out.size += batch->size();
        const bool is_complete = batch->count() == std::int64_t{batch->last_offset_delta()} + 1;
        if (is_complete && batch->base_offset().value() <= out.first_gap)
            out.first_gap = std::max(out.first_gap, batch->next_offset().value());
        out.next = std::max(out.next, batch->next_offset().value());
    }
    return out;
}

void fetched_records::fail(batch_errc why) {
    batch_.reset();
    damage_ = why;
}

void fetched_records::leave(const batch_view& batch) {
    next_ = std::max(next_, batch.next_offset().value());
    batch_.reset();
}

// Aborted transactions come in the order of their first records, and each is over at its marker:
// what its producer writes behind that is of another transaction.
bool fetched_records::is_left_out(const batch_view& batch) {
    if (committed_only_ && batch.has_producer()) {
        while (begun_ < aborted_.size() && aborted_[begun_].first_offset <= batch.last_offset())
            aborting_.insert(aborted_[begun_++].producer_id);
        if (batch.is_control() && is_abort_marker(batch)) {
            aborting_.erase(batch.producer_id());
        } else if (batch.is_transactional() && aborting_.contains(batch.producer_id())) {
            return true;
        }
    }
    return batch.is_control();
}

// The next batch with records that are wanted; false when there is none.
bool fetched_records::open_next() {
    while (!rest_.empty() && !damage_) {
        const auto batch = batch_view::parse(rest_);
        if (!batch || !batch->crc_matches()) {
            fail(batch ? batch_errc::bad_crc : batch.error());
            return false;
        }
        rest_ = rest_.subspan(batch->size());
        if (is_left_out(*batch) || batch->last_offset().value() < next_) {
            leave(*batch);
            continue;
        }
        std::shared_ptr<base::bytes> inflated;
        if (batch->codec() != protocol::compression::codec::none) {
            inflated = inflating_->take();
        }
        base::bytes unused;
        const auto payload =
            protocol::inflated_payload(*batch, inflated_max, inflated ? *inflated : unused);
        if (!payload) {
            fail(payload.error());
            return false;
        }
        batch_.emplace(open_batch{.header = *batch,
                                  .records = protocol::record_reader(*payload, batch->count()),
                                  .inflated = std::move(inflated)});
        return true;
    }
    return false;
}

std::size_t fetched_records::take(std::size_t count_max, const visitor& visit,
                                  kept_memory& memory) {
    std::size_t count = 0;
    while (count < count_max && (batch_ || open_next())) {
        auto& from = *batch_;
        const auto& header = from.header;
        if (from.inflated) memory.push_back(from.inflated);
        const auto base = header.base_offset().value();
        const auto last = header.last_offset_delta();
        fetched_record out{.is_log_append_time = header.is_log_append_time()};
        while (count < count_max) {
            const auto record = from.records.next();
            if (!record) {
                from.records.failed() ? fail(batch_errc::bad_record) : leave(header);
                break;
            }
            const bool fits = record->offset_delta >= 0 && record->offset_delta <= last;
            if (!fits) {
                fail(batch_errc::bad_record);
                break;
            }
            out.offset = base + record->offset_delta;
            if (out.offset < next_) continue;
            next_ = out.offset + 1;
            out.timestamp_ms =
                out.is_log_append_time ? header.max_timestamp() : record->timestamp_in(header);
            out.key = record->key;
            out.value = record->value;
            out.headers = record->headers;
            out.header_count = record->header_count;
            visit(out);
            ++count;
        }
    }
    return count;
}

}  // namespace weir::broker::client
