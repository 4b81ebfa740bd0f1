#include "connectors/postgres/source/topic_flaws.hpp"

#include <algorithm>
#include <utility>

#include "base/time/clock.hpp"
#include "connectors/postgres/source/option_edits.hpp"
#include "connectors/postgres/source/slot/verdict.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {

sdk::outcome topic_flaws::follow_topics() {
    const auto forms =
        forms_of(task_.settings, task_.opened, task_.opened.types, task_.distinct_keys);
    if (auto why = find_lifted_rule(task_.stored, forms, task_.opened.captured.findings);
        task_.given && !why.empty())
        return sdk::fatal(why);
    if (!task_.stored.tables) return sdk::ok();
    task_.tables_are_due |= task_.stored.tables->namings != task_.opened.captured.listed.namings;
    const auto moved = forget_moved(task_.settings, task_.opened, *task_.stored.tables);
    if (moved.empty()) return sdk::ok();
    if (auto why = find_lifted_step(task_.settings, moved); !why.empty()) return sdk::fatal(why);
    // A later attempt to open the stream starts from this position.
    if (task_.given) {
        task_.given->snapshot_at = task_.opened.at.snapshot_at;
        task_.given->backfill = task_.opened.at.backfill;
    }
    task_.host.info("tables have other topics now, such as " + moved.front().topic +
                    " instead of " + moved.front().former_topic);
    note_flaw(flaw_of(moved, task_.settings, task_.opened));
    return sdk::ok();
}

void topic_flaws::follow_options(const type_map& types) {
    follow_records();
    edit_.forms = forms_of(task_.settings, task_.opened, types, task_.distinct_keys);
    if (!task_.given) task_.stored.earlier.reports_unrepaired = true;
    if (!task_.given && task_.stored.earlier.next != earlier_events::snapshot::follows)
        task_.stored.earlier.forms = forms_without_losses(edit_.forms);
    adopt_forms(task_.settings, edit_.forms, task_.stored);
    edit_.flaw = flaw_of_edit(task_.settings, task_.stored, edit_.forms);
    std::erase_if(task_.stored.earlier.unrepaired,
                  [&](const auto& each) { return !edit_.forms.contains(each.first); });
    std::erase_if(task_.stored.earlier.unfinished,
                  [&](const auto& each) { return !edit_.forms.contains(each.first); });
}

void topic_flaws::follow_records() {
    if (task_.writer)
        note_flaw(add_activities(task_.settings, edit_.forms, task_.writer->take_activities(),
                                 task_.stored));
}

// The rows of the table have changed without events, and no back-fill corrects that.
void topic_flaws::note_unrepaired(const std::string& table, bool needs_reset) {
    if (!task_.stored.earlier.reports_unrepaired) return;
    if (needs_reset || !can_read_again(task_.settings, task_.opened, table))
        return note_flaw("the rows of " + table + " may have changed without events");
    task_.stored.earlier.unrepaired[table] = false;
}

void topic_flaws::note_changed_rows(const relation& table) {
    const auto& settings = task_.settings;
    if (settings.snapshot.repairs || !has_existing_rows(settings, task_.opened, table)) return;
    const auto name = table.schema + "." + table.table;
    // After an edit of the key, a later back-fill would lack the truncate event.
    if (const auto form = edit_.forms.find(name); form != edit_.forms.end())
        note_flaw(flaw_of_edit(settings, task_.stored, {*form}));
    note_unrepaired(name, false);
}

// A read that began before the table changed does not count, nor one of only some rows.
void topic_flaws::note_ended_reads(std::span<const backfill_entry> ended) {
    auto& tables = task_.stored.earlier.unrepaired;
    auto& unfinished = task_.stored.earlier.unfinished;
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
        if (std::ranges::none_of(task_.current_queue().tables, is_queued)) tables.erase(found);
    }
    loading_.mark_stale();
}

void topic_flaws::note_flaw(std::string flaw) {
    if (task_.stored.earlier.flaw.empty()) task_.stored.earlier.flaw = std::move(flaw);
}

// Precedes the first row of a snapshot.
void topic_flaws::begin_tables(const std::vector<oid>& tables) {
    using enum earlier_events::snapshot;
    auto& earlier = task_.stored.earlier;
    // Another source may write the same topics, so other formats truncate only after `weir reset`.
    const bool truncates = earlier.next == replaces && task_.opened.reads_all &&
                           task_.settings.events.format != event_format::flat;
    if (task_.exact) {
        task_.exact->begin_snapshot(tables, task_.given.has_value() || earlier.next != none);
    } else if (truncates) {
        const change_place place = {.at = task_.opened.at.at, .now_us = base::wall_us()};
        for (const auto& each : task_.opened.captured.tables) {
            if (std::ranges::count(tables, each.of.id) > 0) task_.writer->truncate(each.of, place);
        }
    }
    const bool replaces_rows = task_.exact ? task_.opened.reads_all : truncates;
    const bool is_streamed = task_.settings.snapshot.mode != snapshot_mode::initial_only;
    if (task_.opened.reads_all) {
        earlier.unrepaired.clear();
        earlier.unfinished.clear();
        loading_.mark_stale();
    }
    if (!replaces_rows || (is_streamed && first_left_out(task_.settings, task_.opened) != nullptr))
        return;
    follow_records();
    earlier.flaw.clear();
    earlier.forms = forms_without_losses(edit_.forms);
    edit_.flaw.clear();
}

// A finished source needs no server. If the server does not answer, retry later without a problem.
std::optional<position> topic_flaws::check_database(std::chrono::milliseconds timeout) {
    constexpr std::chrono::seconds check_again{60};
    if (!database_check_.due_at || clock::now() < *database_check_.due_at) {
        task_.wait(timeout);
        return std::nullopt;
    }
    const auto server = read_server_of(task_.settings, task_.stop.get_token());
    database_check_.due_at = clock::now() + check_again;
    if (!server) return std::nullopt;
    database_check_.due_at.reset();
    // A position of an earlier release has no database, and is adopted.
    const bool is_other = task_.given->database != 0 && !is_of_database(*task_.given, *server);
    if (is_other && !task_.settings.accepts_differences) {
        database_check_.flaw = other_database_flaw(*server);
        return std::nullopt;
    }
    auto adopted = *task_.given;
    adopted.system_id = server->system_id;
    adopted.database = server->database_id;
    if (adopted == *task_.given && !task_.settings.accepts_differences) return std::nullopt;
    return adopted;
}

// A snapshot that has yet to begin may still remove the flaw.
bool topic_flaws::is_settled() const {
    return task_.phase == source_phase::streaming || task_.phase == source_phase::ended;
}

void topic_flaws::give() {
    follow_records();
    if (task_.settings.accepts_differences && is_settled()) {
        task_.stored.earlier.flaw.clear();
        task_.stored.earlier.unrepaired.clear();
    }
    if (has_given()) return;
    given_ = task_.stored.earlier;
    given_offset_ = offset_of(task_.stored.earlier);
    task_.positions.push_back({sdk::text(earlier_partition), sdk::text(given_offset_)});
}

std::string topic_flaws::problem() const {
    if (task_.settings.accepts_differences || !is_settled()) return {};
    const auto describe = [](const std::string& flaw, const std::string& remedy) {
        return flaw + ", so views and copies may differ from the tables; " + remedy +
               ", or accept that by running the source once with on_difference = \"accept\"";
    };
    const auto& stored_flaw = task_.stored.earlier.flaw;
    for (const auto* flaw : {&database_check_.flaw, &stored_flaw, &edit_.flaw}) {
        if (flaw->empty()) continue;
        const auto* first =
            lacks_truncates(task_.settings) ? "delete the source's topics and " : "";
        return describe(*flaw, first + reset_advice(task_.settings));
    }
    if (task_.stored.earlier.unrepaired.empty()) return {};
    const auto& table = task_.stored.earlier.unrepaired.begin()->first;
    return describe("the rows of " + table + " have changed without events",
                    "run `weir snapshot " + task_.settings.component + " " + table +
                        "`, or set snapshot.repair = true");
}

}  // namespace weir::connectors::postgres
