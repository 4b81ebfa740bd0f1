#include "connectors/mysql/tables/hidden_columns.hpp"

#include <algorithm>
#include <ranges>

#include "base/text/lists.hpp"
#include "base/text/unicode_case.hpp"
#include "connect/cdc/types/oids.hpp"

namespace weir::connectors::mysql {
namespace {

using kind = cdc::column_change::kind;

enum class scope : std::uint8_t { table, database };

// Whether a rule matches the column, but not every other column of the scope.
bool has_own_rule(const cdc::relation& table, const cdc::column& column,
                  const cdc::column_rules& rules, scope within) {
    auto names = column.aliases;
    names.push_back({table.schema, table.table, column.name});
    return std::ranges::any_of(rules.changes, [&](const auto& rule) {
        return std::ranges::any_of(names, [&](const cdc::column_name& name) {
            return matches_column(rule.pattern, name) &&
                   !matches_column(rule.pattern,
                                   {name.schema, within == scope::table ? name.table : "?", "?"});
        });
    });
}

bool is_clear(const table_state& table, std::string_view column) {
    return std::ranges::count(table.rules.clear_columns, base::unicode_lower(column)) > 0;
}

// Whether a key may have the whole value.
bool is_shown(const cdc::column_plan& plan) {
    return plan.change == nullptr || plan.change->is == kind::truncate;
}

std::string key_column_text(const cdc::relation& table, const cdc::column& column) {
    return "the key column " + table.schema + "." + table.table + "." + column.name;
}

cdc::relation with_column(const table_state& table, const std::string& column) {
    cdc::relation out = {.schema = table.name.database, .table = table.name.table};
    out.columns.push_back({column});
    add_aliases(table, out);
    return out;
}

bool may_exceed(const column_definition& column, std::uint32_t characters) {
    // No number, time or address has a longer text.
    constexpr std::uint32_t scalar_characters_max = 80;
    using enum column_kind;
    switch (column.kind) {
        case text:
            return column.size == 0 || column.size > characters;
        case binary:
        case enumeration:
        case set:
        case json:
        case point:
        case geometry:
        case vector:
            return true;
        default:
            return characters < scalar_characters_max;
    }
}

}  // namespace

void note_renamed_columns(table_state& table,
                          std::span<const std::pair<std::string, std::string>> renames) {
    const auto before = table.rules.column_aliases;
    for (const auto& [former, name] : renames) {
        auto names = before.contains(base::unicode_lower(former))
                         ? before.at(base::unicode_lower(former))
                         : std::vector<std::string>();
        names.push_back(former);
        auto& aliases = table.rules.column_aliases[base::unicode_lower(name)];
        for (auto& each : names) {
            if (std::ranges::count(aliases, each) == 0) aliases.push_back(std::move(each));
        }
    }
}

void inherit_names(const table_state& former, table_state& table) {
    auto names = former.rules.table_aliases;
    names.push_back(former.name);
    for (auto& each : names) {
        if (each != table.name && std::ranges::count(table.rules.table_aliases, each) == 0)
            table.rules.table_aliases.push_back(std::move(each));
    }
    for (const auto& [column, aliases] : former.rules.column_aliases) {
        for (const auto& each : aliases)
            note_renamed_columns(table, {{std::pair(each, column)}});
    }
}

void pass_rules(const table_state& former, table_state& table) {
    if (!former.rules.hidden_columns.empty()) {
        table.rules.hidden_columns = former.rules.hidden_columns;
        table.rules.clear_columns = former.rules.clear_columns;
    }
    inherit_names(former, table);
}

void guess_rules(const table_state& former, table_state& table) {
    if (table.rules.hidden_columns.empty()) return pass_rules(former, table);
    for (const auto& [name, shown] : former.rules.hidden_columns) {
        auto& known = table.rules.hidden_columns.try_emplace(name, shown).first->second;
        known = std::min(known, shown);
    }
    std::erase_if(table.rules.clear_columns,
                  [&](const auto& each) { return !is_clear(former, each); });
    inherit_names(former, table);
}

bool has_column(const table_definition& definition, std::string_view name) {
    return std::ranges::any_of(definition.columns, [&](const column_definition& each) {
        return base::equals_in_any_case(each.name, name);
    });
}

std::vector<std::string> followed_columns(const table_state& table) {
    if (!table.ddl.expected_columns.empty() || !table.definition) return table.ddl.expected_columns;
    auto out = table.ddl.added_columns;
    std::ranges::copy(std::views::keys(table.numbers), std::back_inserter(out));
    return out;
}

void expect_columns(std::vector<std::string>& expected, const statement& parsed) {
    const auto before = expected;
    for (const auto& [former, name] : parsed.renamed_columns) {
        if (base::contains_in_any_case(before, former)) expected.push_back(name);
    }
    if (!parsed.may_exist) std::ranges::copy(parsed.added_columns, std::back_inserter(expected));
}

std::string unexpected_columns(const table_state& table, const table_definition& next) {
    if (table.ddl.expected_columns.empty()) return {};
    std::vector<std::string> names;
    for (const auto& each : next.columns) {
        if (!base::contains_in_any_case(table.ddl.expected_columns, each.name))
            names.push_back(each.name);
    }
    return base::join(names, ", ");
}

bool resembles(const table_definition& definition, const table_state& former) {
    const auto is_there = [&](const std::string& each) { return has_column(definition, each); };
    const auto hidden = columns_with_own_rules(former);
    if (definition.columns.size() != former.rules.clear_columns.size() + hidden.size())
        return false;
    if (!former.rules.clear_columns.empty())
        return std::ranges::all_of(former.rules.clear_columns, is_there);
    // If all columns are hidden, their number alone would fit unrelated tables.
    return std::ranges::count_if(hidden, is_there) >= std::ssize(hidden) / 2;
}

std::string inherit_rules(table_state& table, const table_definition& next) {
    std::vector<std::pair<std::string, std::string>> guesses;
    for (const auto& [hidden, shown] : table.rules.hidden_columns) {
        if (is_clear(table, hidden) || has_column(next, hidden)) continue;
        for (const auto& each : next.columns) {
            const auto known = table.rules.hidden_columns.find(each.name);
            if (!is_clear(table, each.name) &&
                (known == table.rules.hidden_columns.end() || known->second > shown))
                guesses.emplace_back(hidden, each.name);
        }
    }
    note_renamed_columns(table, guesses);
    return base::join(guesses, ", ",
                      [](const auto& each) { return each.first + " to " + each.second; });
}

std::uint32_t shown_characters(const cdc::column_rules& rules, const cdc::relation& table,
                               const cdc::column& column) {
    if (rules.excludes(table, column)) return 0;
    const auto* change = rules.change_of(table, column);
    if (change == nullptr) return all_characters;
    // Even a rule of length 0 leaves the values that are no text.
    return change->is == kind::truncate ? std::max(change->characters, 1U) : 0;
}

const cdc::column_plan* find_plan(std::span<const cdc::column_plan> plans, std::size_t index) {
    const auto found = std::ranges::find(plans, index, &cdc::column_plan::index);
    return found == plans.end() ? nullptr : &*found;
}

const cdc::column_change* effective_change(const cdc::table_schema& schema, std::size_t index) {
    const auto* plan = find_plan(schema.rows().columns, index);
    if (plan == nullptr) plan = find_plan(schema.key(), index);
    if (plan == nullptr || plan->change == nullptr) return nullptr;
    return plan->change->is == kind::truncate && !plan->may_merge_values() ? nullptr : plan->change;
}

std::vector<std::string> columns_with_own_rules(const table_state& table) {
    std::vector<std::string> out;
    for (const auto& [name, shown] : table.rules.hidden_columns) {
        if (!is_clear(table, name)) out.push_back(name);
    }
    return out;
}

bool has_own_rules(const table_state& table) {
    return !columns_with_own_rules(table).empty();
}

bool hides_columns(const cdc::column_rules& rules,
                   const std::map<table_name, table_state>& tables) {
    const auto is_limit = [&](const cdc::column_rules::rule& rule) {
        return rule.change.is == kind::truncate &&
               std::ranges::any_of(std::views::keys(tables), [&](const table_name& each) {
                   return matches_column(rule.pattern, {each.database, "?", "?"});
               });
    };
    return !rules.included.empty() || !rules.excluded.empty() ||
           !std::ranges::all_of(rules.changes, is_limit);
}

void note_hidden_columns(table_state& table, const cdc::column_rules& rules) {
    table.rules.hidden_columns.clear();
    table.rules.clear_columns.clear();
    table.rules.omitted_columns.clear();
    for (const auto& each : table.relation->columns) {
        if (!rules.captures(*table.relation, each))
            table.rules.omitted_columns.push_back(each.name);
        const auto shown = shown_characters(rules, *table.relation, each);
        if (shown != all_characters) table.rules.hidden_columns[each.name] = shown;
        if (shown > 0 && !has_own_rule(*table.relation, each, rules, scope::database))
            table.rules.clear_columns.push_back(base::unicode_lower(each.name));
    }
    if (table.rules.hidden_columns.empty()) table.rules.clear_columns.clear();
}

void add_aliases(const table_state& table, cdc::relation& into) {
    auto tables = table.rules.table_aliases;
    tables.push_back(table.name);
    for (auto& column : into.columns) {
        const auto found = table.rules.column_aliases.find(base::unicode_lower(column.name));
        auto names =
            found == table.rules.column_aliases.end() ? std::vector<std::string>() : found->second;
        names.push_back(column.name);
        for (const auto& each : tables) {
            for (const auto& name : names)
                column.aliases.push_back({each.database, each.table, name});
        }
        const auto own = std::move(column.aliases.back());
        column.aliases.pop_back();
        const auto is_own = [&](const auto& each) { return table.rules.own_names.has(own, each); };
        column.hiding_aliases = std::ranges::partition(column.aliases, is_own).size();
    }
}

bool captures_column(const cdc::column_rules& rules, const table_state& table,
                     const std::string& column) {
    const auto only = with_column(table, column);
    return rules.captures(only, only.columns.front());
}

std::uint32_t shown_of(const cdc::column_rules& rules, const table_state& table,
                       const std::string& column) {
    const auto only = with_column(table, column);
    return shown_characters(rules, only, only.columns.front());
}

std::uint32_t delivered_characters(const cdc::column_rules& rules, const table_state& table,
                                   const std::string& column) {
    return captures_column(rules, table, column) ? shown_of(rules, table, column) : 0;
}

bool may_truncate(const cdc::column_rules& rules, const table_state& table,
                  const std::string& column) {
    using enum column_kind;
    constexpr column_kind texts[] = {text, json, enumeration, set, uuid, inet4, inet6};
    const auto only = with_column(table, column);
    if (!has_own_rule(only, only.columns.front(), rules, scope::database)) return false;
    if (!table.definition || base::contains_in_any_case(table.ddl.added_columns, column))
        return true;
    return std::ranges::any_of(table.definition->columns, [&](const column_definition& each) {
        return base::equals_in_any_case(each.name, column) &&
               std::ranges::count(texts, each.kind) > 0 &&
               may_exceed(each, shown_of(rules, table, column));
    });
}

bool has_column_rule(const cdc::column_rules& rules, const table_state& table,
                     const std::string& column) {
    const auto only = with_column(table, column);
    return has_own_rule(only, only.columns.front(), rules, scope::table);
}

std::vector<std::string> newly_hidden_columns(const cdc::column_rules& rules,
                                              const table_state& table) {
    std::vector<std::string> out;
    if (!table.definition) return out;
    const auto& hidden = table.rules.hidden_columns;
    for (const auto& each : table.definition->columns) {
        if (std::ranges::count(table.rules.omitted_columns, each.name) > 0) continue;
        const auto found = hidden.find(each.name);
        const auto before = found == hidden.end() ? all_characters : found->second;
        const auto shown = delivered_characters(rules, table, each.name);
        if (shown < before && (shown == 0 || may_exceed(each, shown))) out.push_back(each.name);
    }
    return out;
}

bool hides_key(const table_state& table) {
    return table.definition && std::ranges::any_of(table.definition->key, [&](auto index) {
               const auto& column = table.definition->columns[index];
               const auto hidden = table.rules.hidden_columns.find(column.name);
               if (hidden == table.rules.hidden_columns.end()) return false;
               const bool fits = column.kind == column_kind::integer ||
                                 (column.kind == column_kind::text && column.size != 0 &&
                                  column.size <= hidden->second);
               return hidden->second == 0 || !fits;
           });
}

bool may_have_replaced(const table_state& former, const table_state& table,
                       const table_definition& now, const cdc::column_rules& rules) {
    if (&former == &table) return false;
    const auto is_shown = [&](const std::string& name) {
        return has_column(now, name) &&
               shown_of(rules, table, name) > former.rules.hidden_columns.at(name);
    };
    const auto was_there = [&](const column_definition& each) {
        return !former.definition || has_column(*former.definition, each.name);
    };
    return std::ranges::any_of(columns_with_own_rules(former), is_shown) &&
           std::ranges::all_of(now.columns, was_there);
}

std::string uncut_problem(const cdc::table_schema& schema, const table_definition& definition,
                          const cdc::column_rules& rules) {
    const auto& table = schema.of();
    std::vector<std::string> names;
    for (const auto& each : schema.rows().columns) {
        if (each.change == nullptr || can_truncate(each.with)) continue;
        const auto& column = table.columns[each.index];
        // Only BINARY(n) has a size.
        const auto size = definition.columns[each.index].size;
        const bool is_uncut = column.type == cdc::oids::bytea
                                  ? size == 0 || size > each.change->characters
                                  : has_own_rule(table, column, rules, scope::table);
        if (is_uncut) names.push_back(column.name);
    }
    if (names.empty()) return {};
    return "only text can be truncated, so the records of " + table.schema + "." + table.table +
           " have the whole values of " + base::join(names, ", ") +
           "; mask, hash or exclude them, or narrow the rule";
}

std::string key_rule_problem(const cdc::table_schema& schema, const cdc::event_options& options) {
    if (options.has_plain_keys) return {};
    const auto& table = schema.of();
    const auto& rules = options.columns;
    for (const auto& each : schema.key()) {
        const auto& column = table.columns[each.index];
        const auto* row = find_plan(schema.rows().columns, each.index);
        const auto start = key_column_text(table, column);
        if (is_shown(each) && rules.excludes(table, column))
            return start +
                   " is excluded, but record keys have its values; set columns.distinct_keys = "
                   "true to hash them, or columns.plain_keys = true to keep them";
        if (each.may_merge_values())
            return start +
                   " is hidden, so different rows can have one record key, and a copy keeps only "
                   "one of them; set columns.distinct_keys = true";
        if (row == nullptr || row->change == nullptr) continue;
        if (row->change->is == kind::hash && row->length != each.length)
            return start +
                   " has a longer hash in record keys than in rows, so a copy cannot join on it; "
                   "use columns.hash";
        if (row->change != each.change && row->change->is == kind::truncate)
            return start +
                   " has a hash in record keys and in a copy, because a rule may truncate it; "
                   "narrow that rule, or use columns.hash";
    }
    return {};
}

std::string key_rule_warning(const cdc::table_schema& schema, const cdc::column_rules& rules) {
    const auto& table = schema.of();
    for (const auto& each : schema.key()) {
        const auto& column = table.columns[each.index];
        const auto* row = find_plan(schema.rows().columns, each.index);
        if (row == nullptr && is_shown(each) && !rules.excludes(table, column))
            return key_column_text(table, column) +
                   " is not among the included columns, but record keys have its values; exclude "
                   "or hash it to hide them";
        if (row == nullptr || each.change == nullptr || each.change == row->change) continue;
        return key_column_text(table, column) +
               " has a salted hash in record keys, so that rows keep distinct keys. A copy in "
               "Postgres has that hash, and the Iceberg sink rejects the records; use columns.hash "
               "to have one value in both";
    }
    return {};
}

cdc::relation known_columns(const table_state& table) {
    cdc::relation out = {.schema = table.name.database, .table = table.name.table};
    const auto definition = table.definition.value_or(table_definition());
    for (const auto& each : definition.columns)
        out.columns.push_back({each.name});
    for (const auto& each : table.former_columns)
        out.columns.push_back({each});
    for (const auto& [name, shown] : table.rules.hidden_columns)
        out.columns.push_back({name});
    add_aliases(table, out);
    return out;
}

bool matches_rule(const table_state& table, const cdc::name_pattern& rule) {
    const cdc::column_rules rules = {.excluded = {rule}};
    const auto known = known_columns(table);
    return std::ranges::any_of(known.columns,
                               [&](const auto& each) { return rules.excludes(known, each); });
}

}  // namespace weir::connectors::mysql
