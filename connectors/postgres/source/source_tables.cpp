// Keeps a running source up to date with its tables: surveys, findings, back-fills, column rules.
#include <algorithm>
#include <utility>

#include "connectors/postgres/source/rules/hashing.hpp"
#include "connectors/postgres/source/source.hpp"
#include "connectors/postgres/source/table_reading.hpp"

namespace weir::connectors::postgres {
namespace {

constexpr std::chrono::seconds tables_again{10};  // after a survey that failed

std::string and_more(std::size_t count) {
    return count > 1 ? " (and " + std::to_string(count - 1) + " more; see the log)" : "";
}

bool has_unknown_type(const std::vector<table_facts>& tables, const type_map& types) {
    return std::ranges::any_of(tables, [&](const table_facts& table) {
        return std::ranges::any_of(table.of.columns,
                                   [&](const column& each) { return !types.contains(each.type); });
    });
}

// Empty if each table whose topic may have rows is published.
std::string unpublished_problem(const source_settings& settings, const known_tables& known) {
    const auto found = std::ranges::find_if(
        known.tables, [](const auto& each) { return each.shape.has_unpublished_rows; });
    if (found == known.tables.end()) return {};
    return "publication " + settings.publication.name + " lacks the table " + found->name +
           ", so the rows in its topic are not updated; publish the table as the log says, or "
           "exclude it from `tables`";
}

}  // namespace

survey_history postgres_source::history() {
    return {.known = stored_.tables ? &*stored_.tables : nullptr,
            .columns = &columns_,
            .has_position = given_.has_value()};
}

// A finding is logged when it appears, however often the tables are surveyed.
void postgres_source::report(const std::vector<finding>& findings) {
    const auto before = std::exchange(findings_, {});
    problems_.clear();
    for (const auto& each : findings) {
        if (each.in_run == run_effect::none) continue;
        findings_.insert(each.reason);
        if (!before.contains(each.reason)) host_.warn(each.text());
        if (each.in_run != run_effect::warning) problems_.push_back(each.text());
    }
}

void postgres_source::warn_once(const std::string& text) {
    if (reported_.insert(text).second) host_.warn(text);
}

std::string postgres_source::current_problem() const {
    if (const auto* reads = events_ ? events_->backfilling() : nullptr) {
        if (const auto trouble = reads->trouble(); !trouble.empty())
            return "cannot back-fill a table: " + trouble;
    }
    if (!problems_.empty()) {
        const auto flaw = flaw_problem();
        return problems_.front() + and_more(problems_.size()) +
               (flaw.empty() ? "" : ". Also, " + flaw);
    }
    if (forbidden_.empty()) return flaw_problem();
    return "cannot read the existing rows of " + forbidden_.front() + and_more(forbidden_.size()) +
           ": the role lacks SELECT on the table or USAGE on its schema, or row security applies";
}

// The salt is random, so that a key cannot be reversed by guessing values.
sdk::outcome postgres_source::choose_key_hash() {
    if (!distinct_keys_ || settings_.events.columns.hiding().empty()) return sdk::ok();
    if (columns_.state().key_secret.empty()) {
        auto salt = random_salt();
        if (!salt) return sdk::retry("cannot generate a random salt for record keys");
        columns_.set_key_secret(std::move(*salt));
    }
    settings_.events.key_hash = {.is = column_change::kind::hash,
                                 .algorithm = "SHA-256",
                                 .salt = columns_.state().key_secret,
                                 .second_version = true};
    return sdk::ok();
}

void postgres_source::give_columns() {
    if (!columns_.has_changed()) return;
    columns_.mark_stored();
    offsets_.columns = offset_of(columns_.state());
    positions_.push_back({sdk::text(columns_partition), sdk::text(offsets_.columns)});
}

// The mark is stored with the transaction's position, so the repair survives a restart.
void postgres_source::note_key_collisions() {
    const auto names = events_->collisions().take_tables();
    if (names.empty() || !stored_.tables) return;
    for (auto& each : stored_.tables->tables)
        each.shape.had_key_collision |= names.contains(each.name);
    waiting_.insert(names.begin(), names.end());
    loading_is_stale_ = true;
    tables_are_due_ = true;
    needs_survey_ = true;
}

void postgres_source::note_streamed_name(const relation& streamed, lsn commit) {
    const auto is_read_later = [&](oid id) {
        const auto found = named_at_.find(id);
        return found != named_at_.end() && commit < found->second;
    };
    const auto& captured = opened_.captured;
    const auto name = mark_other_name(streamed, captured.tables, captured.via_root, is_read_later,
                                      *stored_.tables);
    if (name.empty()) return;
    waiting_.insert(name);
    loading_is_stale_ = tables_are_due_ = needs_survey_ = true;
}

void postgres_source::note_streamed_partition(const relation& root, oid partition, lsn commit) {
    if (!stored_.tables || !opened_.captured.via_root) return;
    const auto read_at = named_at_.find(root.id);
    if (read_at != named_at_.end() && commit < read_at->second) return;
    // After a reconnect, the stream may describe a table whose rows it then leaves out.
    const auto found = std::ranges::find(opened_.captured.tables, root.id,
                                         [](const table_facts& each) { return each.of.id; });
    if (found != opened_.captured.tables.end() && found->kind != 'p') return;
    if (!settings_.tables.captures(root.schema, root.table)) return;
    if (add_streamed_partition(root, partition, *stored_.tables))
        tables_are_due_ = needs_survey_ = true;
}

// The back-fill of a renamed table also covers the changes that the stream has yet to reach.
void postgres_source::note_surveyed_names(const known_tables& now) {
    std::erase_if(named_at_, [&](const auto& each) { return each.second < events_->reached().at; });
    if (!stored_.tables) return;
    for (const auto& each : now.tables) {
        const auto named =
            std::ranges::equal_range(stored_.tables->tables, each.name, {}, &known_table::name);
        const auto before = std::ranges::find(named, each.id, &known_table::id);
        if (before == named.end() || before->shape.had_other_name || before->since == only_streamed)
            named_at_[each.id] = opened_.captured.server.now;
    }
}

// Tables whose rows are owed are read beside the stream; so are those that a run before was
// reading.
void postgres_source::begin_backfill() {
    // One that is under way goes on by itself; tables that came meanwhile are for the next one.
    const auto* reads = events_->backfilling();
    needs_survey_ = reads != nullptr && !reads->ended();
    const auto left =
        backfill_state::from_text(events_->reached().backfill, events_->reached().backfill_kinds);
    auto owed = find_owed_rows(settings_, opened_, stored_.tables, left.value_or(backfill_state()),
                               stored_.earlier, exact_ ? exact_->owed() : std::set<std::string>());
    if (exact_) exact_->surveyed();
    const auto unpublished = unpublished_problem(settings_, owed.known);
    if (stored_.earlier.reports_unrepaired && !unpublished.empty() && problems_.empty())
        problems_.push_back(unpublished);
    suspects_.clear();
    waiting_ = {owed.forbidden.begin(), owed.forbidden.end()};
    waiting_.insert(owed.unread.begin(), owed.unread.end());
    loading_is_stale_ = true;
    if (needs_survey_) {
        waiting_.merge(owed.whole);
        const auto& added = opened_.captured.listed.added;
        if (stored_.tables) tables_are_due_ |= std::exchange(stored_.tables->added, added) != added;
        return;
    }
    if (exact_) exact_->queued(owed);
    for (const auto& [name, needs_reset] : owed.unrepaired)
        note_unrepaired(name, needs_reset);
    if (!owed.keeps_clear_rows.empty())
        note_flaw("the earlier records of " + owed.keeps_clear_rows +
                  " do not follow its new column rules, and a back-fill would not replace them");
    std::erase_if(stored_.earlier.unrepaired,
                  [&](const auto& each) { return owed.whole.contains(each.first); });
    note_surveyed_names(owed.known);
    for (const auto& each : opened_.captured.tables) {
        if (each.kind == 'p' && owed.stale.contains(each.name()))
            named_at_[each.of.id] = opened_.captured.server.now;
    }
    tables_are_due_ |= stored_.tables != owed.known;
    stored_.tables = std::move(owed.known);
    forbidden_ = std::move(owed.forbidden);
    for (const auto& each : owed.warnings)
        host_.warn(each);
    for (const auto& each : owed.lasting_warnings)
        warn_once(each);
    for (const auto& each : owed.unread)
        warn_once("table " + each +
                  " was created or published after the source started: its changes are "
                  "captured, but its existing rows are not read. To read them, upgrade to "
                  "Postgres 14 or take a snapshot with a separate source");
    if (owed.to_read.empty() || opened_.server.version < 140000) return;
    events_->set_backfill(std::make_unique<backfill>(
        host_, options_of_backfill(settings_, opened_, columns_), std::move(owed.to_read)));
}

std::expected<surveyed_tables, open_failure> postgres_source::survey_beside() {
    auto session =
        sql_session::open(server_of(settings_, stop_.get_token(), opened_.catalogue->place()));
    if (!session) return failed(session.error(), "no connection");
    const std::stop_callback interrupts(stop_.get_token(), [&] { (*session)->interrupt(); });
    auto out = survey_tables(host_, settings_, **session, history());
    if (!out || !has_unknown_type(out->tables, types_)) return out;
    // The stream reads a new type only at its first row.
    auto types = read_types(**session);
    if (!types) return failed(types.error(), "cannot read the data types");
    out->newer_types = std::move(*types);
    return out;
}

// Others than the stream began with: as if it began now.
void postgres_source::take_other_tables() {
    if (opened_.is_former || opened_.exporter) return;
    // A table that has come to break updates cannot wait for the end of a back-fill.
    const auto* reads = events_->backfilling();
    const bool is_reading = reads != nullptr && !reads->ended();
    if (is_reading && !watch_.has_other_tables() && suspects_.empty()) return;
    (void)adopt_survey();
}

void postgres_source::look_for_rewrites() {
    if (opened_.is_former || opened_.exporter) return;
    if (probe_.finds_new_file(*opened_.catalogue, opened_.captured.tables,
                              events_->last_transaction()))
        (void)adopt_survey();
}

// False: the survey failed, now or a short while ago.
bool postgres_source::adopt_survey() {
    if (clock::now() < tables_due_) return false;
    // With a session of its own: that of the stream is for others to interrupt.
    auto now = survey_beside();
    if (!now) {
        tables_due_ = clock::now() + tables_again;
        const auto text = "cannot check the tables: " + now.error().text;
        warn_once(text);
        problems_ = {text};
        if (now.error().stops_stream) lost_server_ = now.error();
        needs_survey_ = true;
        return false;
    }
    opened_.captured = std::move(*now);
    report(opened_.captured.findings);
    const auto newer_types = std::exchange(opened_.captured.newer_types, {});
    follow_options(newer_types.empty() ? types_ : newer_types);
    watch_.know(opened_.captured.state);
    begin_backfill();
    has_fresh_survey_ = true;
    return true;
}

}  // namespace weir::connectors::postgres
