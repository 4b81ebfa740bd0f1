// Findings about names and patterns in the options that match nothing.
#include <algorithm>
#include <array>

#include "connect/cdc/events/record_names.hpp"
#include "connectors/postgres/source/publication/findings.hpp"
#include "connectors/postgres/source/snapshot/plan.hpp"

namespace weir::connectors::postgres {
namespace {

std::string in_double_quotes(const std::string& text) {
    return '"' + text + '"';
}

void judge_filter(const table_filter& filter, const published_list& listed, finding_list& out) {
    for (const auto& entry : filter.entries()) {
        const bool matches = std::ranges::any_of(listed.tables, [&](const published_table& each) {
            const std::array<std::string_view, 2> name = {each.schema, each.name};
            return entry.pattern.matches(std::span(name).first(entry.of_schema ? 1 : 2));
        });
        if (matches) continue;
        const auto& option = entry.pattern.option();
        const auto* sign = entry.exclude && option == "tables" ? "!" : "";
        out.warn(option, in_double_quotes(sign + entry.pattern.text()) + " matches no " +
                             (entry.of_schema ? "schema with tables" : "table"));
    }
}

void judge_snapshot_names(const char* option,
                          const std::vector<std::pair<std::string, std::string>>& by_table,
                          const std::vector<table_facts>& tables, finding_list& out) {
    for (const auto& entry : by_table) {
        const std::vector one = {entry};
        const auto matches = [&](const auto& each) { return text_for(one, each.of) != nullptr; };
        if (std::ranges::none_of(tables, matches))
            out.warn(option, in_double_quotes(entry.first) + " matches no captured table");
    }
}

// Includes generated columns and those that the publication leaves out.
bool matches_current_name(const name_pattern& pattern, const table_facts& table,
                          bool with_ancestors) {
    for (const auto& each : table.versions) {
        if (matches_column(pattern, {table.of.schema, table.of.table, each.name})) return true;
        if (!with_ancestors) continue;
        for (const auto& above : table.ancestors) {
            if (matches_column(pattern, {above.schema, above.table, each.name})) return true;
        }
    }
    return false;
}

// The current name of a column that the pattern matches by an alias; empty: there is none.
std::string followed_to(const name_pattern& pattern, const std::vector<table_facts>& tables) {
    const auto matches = [&](const column_name& each) { return matches_column(pattern, each); };
    for (const auto& table : tables) {
        for (const auto& each : table.of.columns) {
            if (std::ranges::any_of(each.aliases, matches)) return table.name() + "." + each.name;
        }
    }
    return {};
}

void judge_column_rule(const name_pattern& pattern, bool hides,
                       const std::vector<table_facts>& tables, finding_list& out) {
    const auto matches = [&](const auto& each) {
        return matches_current_name(pattern, each, true);
    };
    if (std::ranges::any_of(tables, matches)) return;
    const auto text = in_double_quotes(pattern.text()) + " matches no column of a captured table";
    if (const auto name = followed_to(pattern, tables); !name.empty())
        return out.warn(pattern.option(), text + ", but still applies to " + name +
                                              ", which had that name; update the option");
    if (!hides) return out.warn(pattern.option(), text);
    out.error(pattern.option(), text + ", so it hides nothing; correct or remove it",
              tables.empty() ? run_effect::problem : run_effect::hold_first);
}

void judge_key_rule(const name_pattern& pattern, const std::vector<table_facts>& tables,
                    finding_list& out) {
    const auto matches = [&](const auto& each) {
        return matches_current_name(pattern, each, false);
    };
    if (std::ranges::none_of(tables, matches))
        out.warn(pattern.option(), in_double_quotes(pattern.text()) +
                                       " matches no column of a captured table, so it is not part "
                                       "of any record key");
}

}  // namespace

void judge_names(const source_settings& settings, const server_survey& found, finding_list& out) {
    const auto& snapshot = settings.snapshot;
    judge_filter(settings.tables, found.listed, out);
    judge_filter(snapshot.only, found.listed, out);
    judge_snapshot_names("snapshot.filter", snapshot.filters, found.tables, out);
    judge_snapshot_names("snapshot.select.statement", snapshot.statements, found.tables, out);
    for (const auto& each : settings.events.columns.included)
        judge_column_rule(each, false, found.tables, out);
    for (const auto& each : settings.events.columns.hiding())
        judge_column_rule(each, true, found.tables, out);
    if (const auto flaw = topic_pattern_flaw(settings.events); !flaw.empty())
        out.warn("topic", flaw);
    for (const auto& rule : settings.events.keys) {
        if (!rule.flaw.empty()) out.warn("message.key.columns", rule.flaw);
        for (const auto& each : rule.patterns)
            judge_key_rule(each, found.tables, out);
    }
}

}  // namespace weir::connectors::postgres
