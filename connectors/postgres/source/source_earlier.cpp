// What a source does about the earlier events in its topics when it reads rows again: it writes
// truncate events where it may, and otherwise reports a problem until it is reset.
#include <algorithm>
#include <utility>

#include "base/time/clock.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"
#include "connectors/postgres/source/source.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {

void postgres_source::follow_topics() {
    if (!stored_.tables) return;
    tables_are_due_ |= stored_.tables->namings != opened_.captured.listed.namings;
    const auto moved = forget_moved(settings_, opened_, *stored_.tables);
    if (moved.empty()) return;
    // A later attempt to open the stream starts from this position.
    if (given_) {
        given_->snapshot_at = opened_.at.snapshot_at;
        given_->backfill = opened_.at.backfill;
    }
    host_.info("tables have other topics now, such as " + moved.front().topic + " instead of " +
               moved.front().former_topic);
    note_flaw(flaw_of(moved, settings_, opened_));
}

void postgres_source::note_flaw(std::string flaw) {
    if (stored_.earlier.flaw.empty()) stored_.earlier.flaw = std::move(flaw);
}

// Precedes the first row of a snapshot.
void postgres_source::begin_tables() {
    using enum earlier_events::snapshot;
    auto& earlier = stored_.earlier;
    const auto tables = std::exchange(undefined_, {});
    const auto& events = settings_.events;
    if (exact_) {
        exact_->begin_snapshot(tables, given_.has_value() || earlier.next != none);
        if (opened_.reads_all) earlier.flaw.clear();
        return;
    }
    const bool truncates =
        earlier.next == replaces || (!earlier.flaw.empty() && !events.skipped.contains('t'));
    if (!truncates || !opened_.reads_all || events.format == event_format::flat) return;
    const change_place place = {.at = opened_.at.at, .now_us = base::wall_us()};
    for (const auto& each : opened_.captured.tables) {
        if (std::ranges::count(tables, each.of.id) > 0) writer_->truncate(each.of, place);
    }
    earlier.flaw.clear();
}

void postgres_source::give_earlier() {
    if (!settings_.snapshot.repairs && phase_ == phase::streaming) stored_.earlier.flaw.clear();
    auto offset = offset_of(stored_.earlier);
    if (offset == offsets_.earlier) return;
    offsets_.earlier = std::move(offset);
    positions_.push_back({sdk::text(earlier_partition), sdk::text(offsets_.earlier)});
}

// A snapshot that has yet to begin may still remove the flaw.
std::string postgres_source::flaw_problem() const {
    const bool is_settled = phase_ == phase::streaming || phase_ == phase::ended;
    if (stored_.earlier.flaw.empty() || !settings_.snapshot.repairs || !is_settled) return {};
    const bool is_flat = settings_.events.format == event_format::flat;
    return stored_.earlier.flaw + ", so views and copies may differ from the tables; " +
           (is_flat ? "delete the source's topics and " : "") + reset_advice(settings_) +
           ", or accept that by running it once with snapshot.repair = false";
}

}  // namespace weir::connectors::postgres
