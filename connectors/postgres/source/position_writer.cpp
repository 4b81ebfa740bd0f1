#include "connectors/postgres/source/position_writer.hpp"

#include <utility>

namespace weir::connectors::postgres {
namespace {

// How often a position without records is worth a commit.
constexpr std::chrono::milliseconds idle_position{5'000};

}  // namespace

// Only the former slot shows whether deletes are skipped, so that flaw is stored with the claim.
bool position_writer::has_given_claim() const {
    return task_.opened.claim == task_.stored.claim && flaws_.has_given();
}

void position_writer::give_claim() {
    task_.stored.claim = task_.opened.claim;
    claimed_in_ = task_.batches + 1;
    offsets_.claim = offset_of(*task_.stored.claim);
    task_.positions.push_back({sdk::text(claim_partition), sdk::text(offsets_.claim)});
    // A snapshot that starts over must produce the same keys.
    give_columns();
    flaws_.give();
}

bool position_writer::is_due() const {
    const bool is_behind = task_.given && task_.given->at != task_.events->reached().at;
    return !task_.writer->records().empty() || task_.tables_are_due ||
           task_.columns.has_changed() || (task_.exact && task_.exact->has_changed()) ||
           (is_behind &&
            (task_.watch.server_ends() || clock::now() - position_given_at_ >= idle_position));
}

void position_writer::give(const position& at) {
    task_.given = at;
    task_.given->signals = signals_.waiting();
    requests_.note_position();
    position_given_at_ = clock::now();
    offsets_.log = offset_of(*task_.given);
    task_.positions.push_back({sdk::text(log_partition), sdk::text(offsets_.log)});
    // From now on the position identifies the slot. An empty offset deletes the claim.
    if (std::exchange(task_.stored.claim, std::nullopt))
        task_.positions.push_back({sdk::text(claim_partition), sdk::text("")});
    give_columns();
    task_.stored.earlier.next = earlier_events::snapshot::none;
    flaws_.give();
    if (task_.exact) task_.exact->give_positions(task_.positions);
    if (!task_.tables_are_due || !task_.stored.tables) return;
    task_.tables_are_due = false;
    offsets_.tables = offset_of(*task_.stored.tables);
    task_.positions.push_back({sdk::text(tables_partition), sdk::text(offsets_.tables)});
}

void position_writer::give_columns() {
    if (!task_.columns.has_changed()) return;
    task_.columns.mark_stored();
    offsets_.columns = offset_of(task_.columns.state());
    task_.positions.push_back({sdk::text(columns_partition), sdk::text(offsets_.columns)});
}

}  // namespace weir::connectors::postgres
