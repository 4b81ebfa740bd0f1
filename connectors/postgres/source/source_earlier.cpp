// What a source does about the earlier events in its topics when it reads rows again: it writes
// truncate events where it may, and otherwise reports a problem until it is reset.
#include <algorithm>
#include <utility>

#include "base/time/clock.hpp"
#include "connectors/postgres/source/option_edits.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"
#include "connectors/postgres/source/source.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {

sdk::outcome postgres_source::follow_topics() {
    const auto forms = forms_of(settings_, opened_, opened_.types, distinct_keys_);
    if (auto why = find_lifted_rule(stored_, forms, opened_.captured.findings);
        given_ && !why.empty())
        return sdk::fatal(why);
    if (!stored_.tables) return sdk::ok();
    tables_are_due_ |= stored_.tables->namings != opened_.captured.listed.namings;
    const auto moved = forget_moved(settings_, opened_, *stored_.tables);
    if (moved.empty()) return sdk::ok();
    if (auto why = find_lifted_step(settings_, moved); !why.empty()) return sdk::fatal(why);
    // A later attempt to open the stream starts from this position.
    if (given_) {
        given_->snapshot_at = opened_.at.snapshot_at;
        given_->backfill = opened_.at.backfill;
    }
    host_.info("tables have other topics now, such as " + moved.front().topic + " instead of " +
               moved.front().former_topic);
    note_flaw(flaw_of(moved, settings_, opened_));
    return sdk::ok();
}

void postgres_source::follow_options(const type_map& types) {
    follow_records();
    edit_.forms = forms_of(settings_, opened_, types, distinct_keys_);
    if (!given_) stored_.earlier.reports_unrepaired = true;
    if (!given_ && stored_.earlier.next != earlier_events::snapshot::follows)
        stored_.earlier.forms = forms_without_losses(edit_.forms);
    adopt_forms(settings_, edit_.forms, stored_);
    edit_.flaw = flaw_of_edit(settings_, stored_, edit_.forms);
    std::erase_if(stored_.earlier.unrepaired,
                  [&](const auto& each) { return !edit_.forms.contains(each.first); });
    std::erase_if(stored_.earlier.unfinished,
                  [&](const auto& each) { return !edit_.forms.contains(each.first); });
}

void postgres_source::follow_records() {
    if (writer_)
        note_flaw(add_activities(settings_, edit_.forms, writer_->take_activities(), stored_));
}

// The rows of the table have changed without events, and no back-fill corrects that.
void postgres_source::note_unrepaired(const std::string& table, bool needs_reset) {
    if (!stored_.earlier.reports_unrepaired) return;
    if (needs_reset || !can_read_again(settings_, opened_, table))
        return note_flaw("the rows of " + table + " may have changed without events");
    stored_.earlier.unrepaired[table] = false;
}

// A read that began before the table changed does not count, nor one of only some rows.
void postgres_source::note_ended_reads(std::span<const backfill_entry> ended) {
    auto& tables = stored_.earlier.unrepaired;
    auto& unfinished = stored_.earlier.unfinished;
    for (const auto& each : ended) {
        if (!each.condition.empty()) continue;
        const auto name = each.schema + "." + each.name;
        if (each.state != "done") {
            unfinished[name] = false;
            continue;
        }
        if (!std::exchange(unfinished[name], false)) unfinished.erase(name);
        const auto found = tables.find(name);
        if (found == tables.end() || !found->second) continue;
        const auto is_queued = [&](const auto& next) {
            return next.schema == each.schema && next.name == each.name && next.condition.empty();
        };
        if (std::ranges::none_of(current_queue().tables, is_queued)) tables.erase(found);
    }
    loading_is_stale_ = true;
}

void postgres_source::note_flaw(std::string flaw) {
    if (stored_.earlier.flaw.empty()) stored_.earlier.flaw = std::move(flaw);
}

// Precedes the first row of a snapshot.
void postgres_source::begin_tables() {
    using enum earlier_events::snapshot;
    auto& earlier = stored_.earlier;
    const auto tables = std::exchange(undefined_, {});
    // Another source may write the same topics, so other formats truncate only after `weir reset`.
    const bool truncates = earlier.next == replaces && opened_.reads_all &&
                           settings_.events.format != event_format::flat;
    if (exact_) {
        exact_->begin_snapshot(tables, given_.has_value() || earlier.next != none);
    } else if (truncates) {
        const change_place place = {.at = opened_.at.at, .now_us = base::wall_us()};
        for (const auto& each : opened_.captured.tables) {
            if (std::ranges::count(tables, each.of.id) > 0) writer_->truncate(each.of, place);
        }
    }
    const bool replaces_rows = exact_ ? opened_.reads_all : truncates;
    const bool is_streamed = settings_.snapshot.mode != snapshot_mode::initial_only;
    if (opened_.reads_all) {
        earlier.unrepaired.clear();
        earlier.unfinished.clear();
        loading_is_stale_ = true;
    }
    if (!replaces_rows || (is_streamed && first_left_out(settings_, opened_) != nullptr)) return;
    follow_records();
    earlier.flaw.clear();
    earlier.forms = forms_without_losses(edit_.forms);
    edit_.flaw.clear();
}

// A finished source needs no server. If the server does not answer, retry later without a problem.
void postgres_source::poll_ended(std::chrono::milliseconds timeout) {
    constexpr std::chrono::seconds check_again{60};
    if (!database_check_.due_at || clock::now() < *database_check_.due_at) return wait(timeout);
    const auto server = read_server_of(settings_, stop_.get_token());
    database_check_.due_at = clock::now() + check_again;
    if (!server) return;
    database_check_.due_at.reset();
    // A position of an earlier release has no database, and is adopted.
    const bool is_other = given_->database != 0 && !is_of_database(*given_, *server);
    if (is_other && !settings_.accepts_differences) {
        database_check_.flaw = other_database_flaw(*server);
        return;
    }
    auto adopted = *given_;
    adopted.system_id = server->system_id;
    adopted.database = server->database_id;
    if (adopted != *given_ || settings_.accepts_differences) give(adopted);
}

// A snapshot that has yet to begin may still remove the flaw.
bool postgres_source::is_settled() const {
    return phase_ == phase::streaming || phase_ == phase::ended;
}

void postgres_source::give_earlier() {
    follow_records();
    if (settings_.accepts_differences && is_settled()) {
        stored_.earlier.flaw.clear();
        stored_.earlier.unrepaired.clear();
    }
    if (stored_.earlier == offsets_.of_earlier) return;
    offsets_.of_earlier = stored_.earlier;
    offsets_.earlier = offset_of(stored_.earlier);
    positions_.push_back({sdk::text(earlier_partition), sdk::text(offsets_.earlier)});
}

std::string postgres_source::flaw_problem() const {
    if (settings_.accepts_differences || !is_settled()) return {};
    const auto problem = [](const std::string& flaw, const std::string& remedy) {
        return flaw + ", so views and copies may differ from the tables; " + remedy +
               ", or accept that by running the source once with on_difference = \"accept\"";
    };
    for (const auto* flaw : {&database_check_.flaw, &stored_.earlier.flaw, &edit_.flaw}) {
        if (flaw->empty()) continue;
        const auto* first = lacks_truncates(settings_) ? "delete the source's topics and " : "";
        return problem(*flaw, first + reset_advice(settings_));
    }
    if (stored_.earlier.unrepaired.empty()) return {};
    const auto& table = stored_.earlier.unrepaired.begin()->first;
    return problem("the rows of " + table + " have changed without events",
                   "run `weir snapshot " + settings_.component + " " + table +
                       "`, or set snapshot.repair = true");
}

}  // namespace weir::connectors::postgres
