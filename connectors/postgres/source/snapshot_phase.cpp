#include "connectors/postgres/source/snapshot_phase.hpp"

#include <algorithm>
#include <utility>

#include "base/time/clock.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

using std::chrono::milliseconds;

// A snapshot that takes no longer is seen whole or not at all; nor is a range.
constexpr milliseconds snapshot_unit_max{10'000};
constexpr std::size_t snapshot_records = 8192;
constexpr std::size_t snapshot_bytes = 1 << 20;

}  // namespace

void snapshot_phase::begin() {
    if (task_.settings.snapshot.delay > milliseconds(0)) task_.wait(task_.settings.snapshot.delay);
    auto plan = plan_rows(task_.settings, task_.opened, task_.stored.tables, left_);
    resumed_at_ = task_.opened.at.snapshot_at;
    undefined_.clear();
    for (const auto& each : plan.tables)
        undefined_.push_back(each.of.id);
    snapshot_ = std::make_unique<snapshot>(
        task_.host,
        snapshot_options{
            .server =
                server_of(task_.settings, task_.stop.get_token(), task_.opened.catalogue->place()),
            .exported = task_.opened.exported,
            .threads = static_cast<std::size_t>(std::max(task_.settings.snapshot.threads, 1)),
            .leaves_out =
                task_.settings.snapshot.mode == snapshot_mode::initial_only ||
                (task_.opened.server.version >= 140000 && !task_.opened.server.in_recovery)},
        std::move(plan));
    snapshot_began_ = clock::now();
    unit_began_ = snapshot_began_;
    has_row_ = false;
}

std::size_t snapshot_phase::records_max() const {
    return task_.settings.batch_records_max > 0
               ? static_cast<std::size_t>(task_.settings.batch_records_max)
               : snapshot_records;
}

snapshot_phase::batch_end snapshot_phase::fill(milliseconds timeout) {
    if (!undefined_.empty()) flaws_.begin_tables(std::exchange(undefined_, {}));
    const auto until = clock::now() + timeout;
    const change_place at = {.at = task_.opened.at.at, .now_us = base::wall_us()};
    const transaction_context in = {.id = task_.opened.snapshot_transaction,
                                    .committed_us = at.now_us};
    auto& counts = task_.metrics.counts();
    bool ends = false;
    while (task_.writer->records().size() < records_max() &&
           task_.writer->bytes() < snapshot_bytes) {
        const bool has_some = !task_.writer->records().empty();
        const auto left =
            has_some ? milliseconds(0) : std::chrono::ceil<milliseconds>(until - clock::now());
        const auto step = next_row(std::max(left, milliseconds(0)));
        if (step == snapshot_step::ended) return batch_end::snapshot;
        if (step == snapshot_step::failed) return batch_end::failure;
        if (step == snapshot_step::nothing_yet) break;
        if (row_.begins != nullptr) {
            const auto& table = *row_.change.of;
            task_.opened.at.snapshot_at = {table.schema, table.table, row_.begins->given};
            ends = has_row_ = unit_ends(true);
            if (ends) break;
        }
        auto place = at;
        place.snapshot = row_.marker;
        if (task_.exact) task_.exact->before_read(row_.change, at);
        if (!task_.writer->row(row_.change, &in, place).empty()) ++counts.erroneous;
        ++counts.events;
    }
    task_.metrics.publish_snapshot(snapshot_->progress());
    if (!ends && !unit_ends(false)) return batch_end::within_unit;
    unit_began_ = clock::now();
    forget_left_out(false);
    return batch_end::unit;
}

// As if they had come into the file since: the back-fill reads them. After an interruption a
// partitioned table is read as a whole; at the end of the snapshot just the partition is left.
bool snapshot_phase::forget_left_out(bool at_end) {
    const auto& left_out = snapshot_->left_out();
    for (const auto& left : left_out) {
        const auto is_it = [&](const known_table& each) {
            return left.concerns(each.name, at_end ? each.id : left.part);
        };
        if (task_.stored.tables && std::erase_if(task_.stored.tables->tables, is_it) > 0)
            task_.tables_are_due = true;
    }
    return !left_out.empty();
}

// Into row_.
snapshot_step snapshot_phase::next_row(milliseconds timeout) {
    if (!std::exchange(has_row_, false)) return snapshot_->next(timeout, row_);
    row_.begins = nullptr;
    return snapshot_step::row;
}

// A unit ends at the end of a range, so that an interruption repeats none of its rows. If a range
// takes very long, the unit ends inside it.
bool snapshot_phase::unit_ends(bool range_ends) {
    const auto now = clock::now();
    if (range_ends) return now - snapshot_began_ >= snapshot_unit_max;
    return now - unit_began_ >= 2 * snapshot_unit_max;
}

bool snapshot_phase::finish() {
    task_.metrics.publish_snapshot(snapshot_->progress());
    const auto earlier = std::exchange(task_.stored.tables, tables_of_snapshot(task_.opened));
    if (earlier) keep_earlier_shapes(task_.opened, resumed_at_, *earlier, *task_.stored.tables);
    task_.tables_are_due = true;
    return forget_left_out(true);
}

void snapshot_phase::keep_left_out() {
    left_.clear();
    for (const auto& each : snapshot_->left_out())
        left_.push_back(each.of.id);
}

}  // namespace weir::connectors::postgres
