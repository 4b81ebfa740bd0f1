#include "connectors/postgres/source/publication/table_survey.hpp"

#include <algorithm>
#include <array>
#include <functional>
#include <unordered_map>
#include <utility>

#include "connectors/postgres/source/publication/publication_plan.hpp"
#include "connectors/postgres/source/rules/hashing.hpp"

namespace weir::connectors::postgres {
namespace {

using step = std::expected<void, open_failure>;

constexpr int alter_tries = 10;

// Another source altered the same publication meanwhile.
bool is_race(const database_error& error) {
    constexpr std::array<std::string_view, 4> states = {"42710", "23505", "XX000", "42704"};
    return std::ranges::find(states, error.sqlstate) != states.end();
}

class surveyor {
  public:
    surveyor(const sdk::host& host, const source_settings& settings, sql_session& on,
             const std::vector<oid>& added)
        : host_(host), settings_(settings), on_(on), added_(added) {}

    std::expected<surveyed_tables, open_failure> run() {
        step went;
        for (int round = 0; went && !is_settled_; ++round) {
            went = read();
            if (went) went = alter(round + 1 == alter_tries);
        }
        if (went) went = judge();
        if (!went) return std::unexpected(std::move(went.error()));
        return std::move(out_);
    }

  private:
    step read() {
        auto listed = read_published(on_, settings_.publication.name);
        if (!listed) return failed(listed.error(), "cannot list the published tables");
        listed_ = std::move(*listed);
        auto found = read_publication(on_, settings_.publication.name);
        if (!found) return failed(found.error(), "cannot read the publication");
        found_ = std::move(*found);
        auto tables = read_tables(on_, [this](auto schema, auto table) {
            return settings_.tables.captures(schema, table);
        });
        if (!tables) return failed(tables.error(), "cannot read the table definitions");
        out_.tables = std::move(*tables);
        mark_published(listed_, out_.tables);
        return {};
    }

    // Done when there is nothing to alter any more.
    step alter(bool is_last) {
        auto plan = plan_publication(
            settings_.publication,
            {.captured = out_.tables, .found = found_, .listed = listed_, .added = added_});
        out_.listed.added = std::move(plan.added);
        if (!found_ && settings_.publication.mode == publication_mode::existing)
            return std::unexpected(open_failure{
                .text =
                    "there is no publication \"" + settings_.publication.name +
                    "\"; after checking that each table has a replica identity, a DBA must run: " +
                    for_owner(),
                .is_for_owner = true});
        if (plan.statements.empty() || is_last) {
            is_settled_ = true;
            return {};
        }
        for (const auto& each : plan.statements) {
            host_.info(each);
            const auto ran = on_.execute(each);
            if (ran) continue;
            if (is_race(ran.error()) && !is_last) return {};
            return refuse(ran.error());
        }
        added_ = out_.listed.added;
        return {};
    }

    // A publication that is there brings what it has: one table that cannot be added is no reason
    // to stop the others.
    step refuse(const database_error& why) {
        if (found_ && why.sqlstate.starts_with("42")) {
            host_.warn("publication \"" + settings_.publication.name +
                       "\" cannot be altered: " + why.text);
            is_settled_ = true;
            return {};
        }
        if (why.sqlstate.starts_with("42"))
            return for_good(
                why.text +
                "; after checking that each table has a replica identity, a DBA must run: " +
                for_owner());
        return failed(why, "cannot create or alter the publication");
    }

    std::string for_owner() const {
        return statement_for_owner(settings_.publication, out_.tables, found_);
    }

    step judge() {
        auto rights = read_rights(on_);
        if (!rights) return failed(rights.error(), "cannot read the user's privileges");
        out_.publication = *found_;
        out_.via_root = found_->via_root;
        // What its column lists and row filters leave out, no snapshot may read either.
        apply_publication(*found_, out_.tables);
        settle_rights(settings_, out_.tables);
        out_.findings = judge_capture({.settings = settings_,
                                       .tables = out_.tables,
                                       .publication = found_,
                                       .rights = *rights});
        if (out_.tables.empty())
            out_.findings.push_back(
                {true, "tables", "no table is captured: `tables` matches no existing table"});
        out_.listed.listed_at = listed_.listed_at;
        const column_change digest = {.algorithm = "SHA-256"};
        out_.listed.filter = hash_text(digest, settings_.tables.text()).value_or("").substr(0, 16);
        out_.state = state_of(settings_, listed_);
        return {};
    }

    const sdk::host& host_;
    const source_settings& settings_;
    sql_session& on_;
    std::vector<oid> added_;
    published_list listed_;
    std::optional<publication_facts> found_;
    surveyed_tables out_;
    bool is_settled_ = false;
};

}  // namespace

std::expected<surveyed_tables, open_failure> survey_tables(const sdk::host& host,
                                                           const source_settings& settings,
                                                           sql_session& on,
                                                           const std::vector<oid>& added) {
    return surveyor(host, settings, on, added).run();
}

database_result<void> read_again(const source_settings& settings, sql_session& on,
                                 surveyed_tables& tables) {
    const auto publication = read_publication(on, settings.publication.name);
    if (!publication) return std::unexpected(publication.error());
    auto now = read_tables(
        on, [&](auto schema, auto table) { return settings.tables.captures(schema, table); });
    if (!now) return std::unexpected(now.error());
    std::unordered_map<oid, const table_facts*> before;
    for (const auto& each : tables.tables)
        before.emplace(each.of.id, &each);
    std::erase_if(*now, [&](const table_facts& each) { return !before.contains(each.of.id); });
    for (auto& each : *now) {
        const auto& was = *before.at(each.of.id);
        each.published_since = was.published_since;
        each.made_by = was.made_by;
        each.is_published_whole = was.is_published_whole;
    }
    if (*publication) apply_publication(**publication, *now);
    settle_rights(settings, *now);
    tables.tables = std::move(*now);
    return {};
}

std::uint64_t state_of(const source_settings& settings, const published_list& listed) {
    std::uint64_t out = 0;
    for (const auto& each : listed.tables) {
        if (!each.is_partition && !settings.tables.captures(each.schema, each.name)) continue;
        const std::string state =
            std::to_string(each.id) + (each.logged ? "l" : "u") + (each.can_select ? "r" : "-") +
            std::to_string(each.published_since) + each.schema + "." + each.name;
        out += std::hash<std::string>()(state);  // in any order
    }
    return out;
}

}  // namespace weir::connectors::postgres
