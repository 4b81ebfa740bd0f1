// The task while it takes a snapshot.
#include <algorithm>
#include <utility>

#include "base/time/clock.hpp"
#include "connectors/postgres/source/source.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::milliseconds;

// A snapshot that takes no longer is seen whole or not at all; nor is a range.
constexpr milliseconds snapshot_unit_max{10'000};
constexpr std::size_t snapshot_records = 8192;
constexpr std::size_t snapshot_bytes = 1 << 20;

}  // namespace

// The stream is where the other slot's snapshot was taken.
sdk::outcome postgres_source::begin_rest() {
    interrupts_.reset();
    events_->detach();
    replication_.reset();
    opened_.at.publication_id = opened_.captured.publication.id;
    opened_.at.publication = opened_.captured.publication.name;
    opened_.at.at = opened_.exported_at;
    opened_.at.transaction = 0;
    opened_.at.committed_us = 0;
    return begin_snapshot();
}

sdk::outcome postgres_source::begin_snapshot() {
    if (settings_.snapshot.delay > milliseconds(0)) wait(settings_.snapshot.delay);
    auto plan = plan_rows(settings_, opened_, stored_.tables, left_);
    resumed_at_ = opened_.at.snapshot_at;
    undefined_.clear();
    for (const auto& each : plan.tables)
        undefined_.push_back(each.of.id);
    snapshot_ = std::make_unique<snapshot>(
        host_,
        snapshot_options{
            .server = server_of(settings_, stop_.get_token(), opened_.catalogue->place()),
            .exported = opened_.exported,
            .threads = static_cast<std::size_t>(std::max(settings_.snapshot.threads, 1)),
            .leaves_out = settings_.snapshot.mode == snapshot_mode::initial_only ||
                          (opened_.server.version >= 140000 && !opened_.server.in_recovery)},
        std::move(plan));
    interrupts_ =
        std::make_unique<on_stop>(stop_.get_token(), [this] { snapshot_->request_stop(); });
    snapshot_began_ = clock::now();
    unit_began_ = snapshot_began_;
    has_row_ = false;
    phase_ = phase::snapshot;
    return sdk::ok();
}

std::size_t postgres_source::records_max() const {
    return settings_.batch_records_max > 0 ? static_cast<std::size_t>(settings_.batch_records_max)
                                           : snapshot_records;
}

sdk::outcome postgres_source::poll_snapshot(milliseconds timeout, sdk::source_batch& into) {
    // Readers learn that the topics are loading before they get a row.
    if (update_loading() && !into.open) return sdk::ok();
    if (!undefined_.empty()) begin_tables();
    const auto until = clock::now() + timeout;
    const change_place at = {.at = opened_.at.at, .now_us = base::wall_us()};
    const transaction_context in = {.id = opened_.snapshot_transaction, .committed_us = at.now_us};
    auto& counts = metrics_.counts();
    bool ends = false;
    while (writer_->records().size() < records_max() && writer_->bytes() < snapshot_bytes) {
        const bool has_some = !writer_->records().empty();
        const auto left =
            has_some ? milliseconds(0) : std::chrono::ceil<milliseconds>(until - clock::now());
        const auto step = next_row(std::max(left, milliseconds(0)));
        if (step == snapshot_step::ended) return end_snapshot(into);
        if (step == snapshot_step::failed) {
            const auto why = fail(failure_from(snapshot_->error(), "the snapshot failed"));
            return why.status == WEIR_RETRY ? sdk::restart(why.reason) : why;
        }
        if (step == snapshot_step::nothing_yet) break;
        if (row_.begins != nullptr) {
            const auto& table = *row_.change.of;
            opened_.at.snapshot_at = {table.schema, table.table, row_.begins->given};
            ends = has_row_ = unit_ends(true);
            if (ends) break;
        }
        auto place = at;
        place.snapshot = row_.marker;
        if (exact_) exact_->before_read(row_.change, at);
        if (!writer_->row(row_.change, &in, place).empty()) ++counts.erroneous;
        ++counts.events;
    }
    metrics_.publish_snapshot(snapshot_->progress());
    into.open = !ends && !unit_ends(false);
    if (into.open) return sdk::ok();
    unit_began_ = clock::now();
    forget_left_out(false);
    give(opened_.at);
    return sdk::ok();
}

// As if they had come into the file since: the back-fill reads them. After an interruption a
// partitioned table is read as a whole; at the end of the snapshot just the partition is left.
bool postgres_source::forget_left_out(bool at_end) {
    const auto& left_out = snapshot_->left_out();
    for (const auto& left : left_out) {
        const auto is_it = [&](const known_table& each) {
            return left.concerns(each.name, at_end ? each.id : left.part);
        };
        if (stored_.tables && std::erase_if(stored_.tables->tables, is_it) > 0)
            tables_are_due_ = true;
    }
    return !left_out.empty();
}

// Into row_.
snapshot_step postgres_source::next_row(milliseconds timeout) {
    if (!std::exchange(has_row_, false)) return snapshot_->next(timeout, row_);
    row_.begins = nullptr;
    return snapshot_step::row;
}

// A unit ends where a range does, so that no row of it is given again after an interruption; or
// within one that takes very long.
bool postgres_source::unit_ends(bool range_ends) {
    const auto now = clock::now();
    if (range_ends) return now - snapshot_began_ >= snapshot_unit_max;
    return now - unit_began_ >= 2 * snapshot_unit_max;
}

sdk::outcome postgres_source::end_snapshot(sdk::source_batch& into) {
    metrics_.publish_snapshot(snapshot_->progress());
    const auto earlier = std::exchange(stored_.tables, tables_of_snapshot(opened_));
    if (earlier) keep_earlier_shapes(opened_, resumed_at_, *earlier, *stored_.tables);
    tables_are_due_ = true;
    loading_is_stale_ = true;
    const bool has_left_out = forget_left_out(true);
    const bool is_done = settings_.snapshot.mode == snapshot_mode::initial_only;
    if (is_done && has_left_out) {
        // No stream comes in which they could be read: another snapshot, of them alone.
        left_.clear();
        for (const auto& each : snapshot_->left_out())
            left_.push_back(each.of.id);
        into.open = true;
        close();
        return sdk::ok();
    }
    interrupts_.reset();
    snapshot_.reset();
    opened_.at.snapshot = snapshot_state::complete;
    opened_.at.snapshot_at = {};
    opened_.exported.clear();
    into.open = false;
    into.drained = true;
    events_->start(opened_.at);
    if (is_done || opened_.exporter || opened_.has_temporary_slot || has_left_out) {
        give(opened_.at);
        close();
        // Else the next poll opens the stream of the slot that was there before, with the tables
        // as they are by then.
        if (is_done) phase_ = phase::ended;
        return sdk::ok();
    }
    const auto at = opened_.at;
    if (auto began = begin_stream(); !began.is_ok()) {
        // What was read is good all the same; the next poll opens a stream.
        phase_ = phase::closed;
        if (began.status == WEIR_FATAL) deferred_ = std::move(began);
    }
    give(at);
    return sdk::ok();
}

}  // namespace weir::connectors::postgres
