#include "broker/coordinator/state_log.hpp"

#include "base/ensure.hpp"
#include "base/log.hpp"
#include "broker/log/batch_walker.hpp"
#include "broker/log/control_marker.hpp"
#include "broker/protocol/batch_builder.hpp"

namespace weir::broker::coordinator {
namespace {

// A batch of records is split when it would come near the size that topics take.
constexpr std::size_t batch_bytes_max = 512 * 1024;
constexpr std::uint32_t read_bytes = 4 * 1024 * 1024;

bool visit_batch(const protocol::batch_view& batch, base::bytes& scratch,
                 const state_log::visitor& each) {
    if (batch.is_control()) {
        if (const auto marker = log::marker_in(batch))
            each.marker(batch.producer_id(), marker->commits);
        return true;
    }
    const auto payload = protocol::inflated_payload(batch, log::inflated_floor, scratch);
    if (!payload) return false;
    log_producer of;
    if (batch.is_transactional()) of = {.id = batch.producer_id(), .epoch = batch.producer_epoch()};
    protocol::record_reader records(*payload, batch.count());
    while (const auto record = records.next()) {
        if (record->key) each.record(of, *record->key, record->value);
    }
    return true;
}

}  // namespace

state_log::state_log(io::shard& home, replication::replica_manager& replicas,
                     replication::partition_ref partition, std::function<void()> failed)
    : home_(home),
      replicas_(replicas),
      partition_(std::move(partition)),
      term_(partition_->term()),
      is_read_only_(!partition_->has_enough_replicas()),
      on_failure_(std::move(failed)),
      committed_(home) {
    partition_->watch(*this);
}

state_log::~state_log() {
    partition_->unwatch(*this);
}

offset state_log::end() const {
    return is_read_only_ ? partition_->high_watermark() : partition_->log().end_offset();
}

std::expected<bool, error_code> state_log::load_some(const visitor& each) {
    if (is_failed()) return std::unexpected(failed_);
    auto& log = partition_->log();
    loaded_ = std::max(loaded_, log.start_offset());
    for (std::uint32_t bytes = 0; loaded_ < end();) {
        if (bytes >= read_bytes) return false;
        const auto slice = log.read(loaded_, read_bytes, end(), true);
        if (!slice) partition_->check_for_damage(loaded_);
        if (!slice) return std::unexpected(slice.error());
        if (slice->length == 0) break;  // the last records were compacted away (KAFKA-9065)
        bytes += slice->length;
        log::batch_walker walker(*slice->from, slice->position, slice->position + slice->length);
        base::bytes scratch;
        while (const auto batch = walker.next_verified()) {
            loaded_ = batch->header.next_offset();
            if (!visit_batch(batch->header, scratch, each)) {
                return std::unexpected(error_code::corrupt_message);
            }
        }
        if (walker.failure()) return std::unexpected(error_code::kafka_storage_error);
        if (!walker.damage()) continue;
        partition_->check_for_damage(loaded_);
        return std::unexpected(error_code::corrupt_message);
    }
    return true;
}

void state_log::append(std::span<const log_record> records, const log_producer& of) {
    if (records.empty() || is_failed() || is_read_only_) return;
    write(records, of);
    replicas_.appended(partition_);
}

void state_log::append_unhurried(std::span<const log_record> records) {
    if (records.empty() || is_failed() || is_read_only_) return;
    write(records, {});
    // Followers sync the records in any case, and their high watermark waits for the leader.
    if (!partition_->is_sole_replica()) return replicas_.appended(partition_);
    replicas_.appended_unhurried(partition_);
}

void state_log::write(std::span<const log_record> records, const log_producer& of) {
    ensure(!is_failed() && !is_read_only_);
    protocol::batch_builder builder;
    const auto now = home_.wall_ms();
    auto error = error_code::none;
    const auto finish = [&] {
        auto batch = builder.finish({.producer_id = of.id,
                                     .producer_epoch = of.epoch,
                                     .transactional = of.id != no_producer_id});
        const auto done = partition_->append(batch, {.origin = log::append_origin::coordinator});
        if (!done) error = done.error().code;
    };
    for (const auto& record : records) {
        builder.add(now, record.key, record.value);
        if (builder.payload_size() >= batch_bytes_max) finish();
        if (error != error_code::none) break;
    }
    if (error == error_code::none && !builder.empty()) finish();
    if (error == error_code::none) return;
    base::log_error("coordinator {}-{}: append failed: {}", partition_->topic(),
                    partition_->index(), error);
    fail(error_code::not_coordinator);
}

void state_log::when_committed(work call) {
    if (is_failed()) return;
    const auto until = end();
    if (until <= partition_->high_watermark()) return call();
    replicas_.hurry();
    held_.push_back({.until = until, .call = std::move(call)});
}

io::task<error_code> state_log::committed() {
    const auto until = end();
    if (partition_->high_watermark() < until) replicas_.hurry();
    while (partition_->high_watermark() < until && !is_failed())
        co_await committed_.wait();
    co_return failed_;
}

void state_log::partition_advanced() {
    if (is_failed()) return;
    if (partition_->is_closed()) return fail(error_code::coordinator_not_available);
    // Kafka's answer to a coordinator's storage error: the client looks for another one.
    if (partition_->log().is_offline()) return fail(error_code::not_coordinator);
    // The high watermark of a follower may cover other records than those appended here.
    if (partition_->term() != term_) return fail(error_code::not_coordinator);
    while (!held_.empty() && held_.front().until <= partition_->high_watermark()) {
        auto due = std::move(held_.front().call);
        held_.pop_front();
        due();
    }
    committed_.notify_all();
    if (partition_->has_enough_replicas() == is_read_only_) {
        fail(error_code::coordinator_not_available);
    }
}

void state_log::fail(error_code error) {
    failed_ = error;
    held_.clear();
    committed_.notify_all();
    on_failure_();
}

}  // namespace weir::broker::coordinator
