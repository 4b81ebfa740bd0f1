#include "connectors/mysql/tables/definition.hpp"

#include <algorithm>
#include <ranges>

#include "base/json/value.hpp"
#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "base/text/unicode_case.hpp"
#include "base/text/utf8.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/rules/hashing.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/values/relation_of.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr std::size_t former_columns_max = 1000;

// The labels of information_schema have one or more ? for a character beyond U+FFFF.
std::string as_in_catalog(std::string_view label) {
    std::string out;
    while (!label.empty()) {
        const auto size = base::front_sequence(label).size;
        if (size < 4 && label.front() != '?')
            out += label.substr(0, size);
        else if (!out.ends_with('?'))
            out += '?';
        label.remove_prefix(size);
    }
    return out;
}

bool is_same_label(std::string_view one, std::string_view other) {
    if (!one.contains('?') && !other.contains('?')) return one == other;
    return as_in_catalog(one) == as_in_catalog(other);
}

// Whether each value of the first type is the same in a record of the second.
bool keeps_values(const column_definition& before, const column_definition& now) {
    if (before.kind != now.kind || (now.is_padded && !before.is_padded)) return false;
    if (before.charset != now.charset && now.charset != "utf8mb4") return false;
    const auto stays = [&](const std::string& label) {
        return std::ranges::count(now.labels, label) > 0 ||
               std::ranges::count(now.labels, as_in_catalog(label), as_in_catalog) > 0;
    };
    if (!std::ranges::all_of(before.labels, stays)) return false;
    if (now.kind == column_kind::text)
        return now.size == 0 || (before.size != 0 && now.size >= before.size);
    if (now.kind == column_kind::integer)
        return before.is_unsigned == now.is_unsigned ? now.size >= before.size
                                                     : before.is_unsigned && now.size > before.size;
    return before.has_type_of(now);
}

// Replication copies the bytes of a text and the positions of labels, so neither may change its
// meaning. The catalog garbles binary labels.
bool is_same_column(const column_definition& before, const column_definition& now) {
    if (before.name != now.name || !before.has_type_of(now) || before.charset != now.charset)
        return false;
    if (before.is_nullable && !now.is_nullable) return false;
    return now.charset == "binary" ||
           (keeps_values(before, now) &&
            std::ranges::mismatch(before.labels, now.labels, is_same_label).in1 ==
                before.labels.end());
}

bool has_same_key(const table_state& table, const table_definition& next) {
    const auto& before = *table.definition;
    return std::ranges::equal(before.key, next.key, [&](auto one, auto other) {
        const auto& column = next.columns[other];
        return before.columns[one].name == column.name &&
               keeps_key_values(before.columns[one], column) &&
               table.numbers.contains(base::lower(column.name));
    });
}

std::string change_text(const cdc::column_change& change) {
    return ' ' + std::to_string(std::to_underlying(change.is)) + ' ' +
           std::to_string(change.characters) + ' ' + change.algorithm +
           (change.second_version ? " 2" : " 1") + (change.is_whole ? "w " : " ") + change.salt;
}

std::string rule_text(const cdc::relation& table, const cdc::column& column,
                      const cdc::event_options& options) {
    if (!options.columns.captures(table, column)) return column.name + " excluded\n";
    const auto* change = options.columns.change_of(table, column);
    return change == nullptr ? "" : column.name + change_text(*change) + '\n';
}

std::string key_rule_text(const cdc::column_plan& plan, bool has_schema) {
    using enum cdc::column_change::kind;
    if (plan.change == nullptr) return {};
    if (plan.change->is == truncate && !plan.may_merge_values() && !has_schema) return {};
    const bool is_cut = plan.change->is == hash && plan.length != 0 &&
                        plan.length < hash_text(*plan.change, "").value_or("").size();
    return change_text(*plan.change) + (is_cut ? ' ' + std::to_string(plan.length) : "");
}

// What a column contributes to the schema of a key.
std::string schema_text(const cdc::column& column, const cdc::column_plan& plan,
                        const cdc::event_options& options) {
    auto out = ' ' + std::to_string(plan.with.schema->type) + ' ';
    if (plan.shows_default(options)) out += column.initial.value_or("");
    for (const auto& each :
         std::span(plan.with.schema->parameters, plan.with.schema->parameter_count))
        out.append(" ").append(each.value.data, each.value.size);
    return plan.required ? out : out + " optional";
}

// The key's plan comes first, because it hides at least as much. Null: events lack the column.
const cdc::column_plan* plan_at(const cdc::table_schema& schema, std::size_t index) {
    const auto* key = find_plan(schema.key(), index);
    return key != nullptr ? key : find_plan(schema.rows().columns, index);
}

}  // namespace

// With PAD_CHAR_TO_FULL_LENGTH, a CHAR keeps its padding when it becomes a VARCHAR.
bool keeps_key_values(const column_definition& before, const column_definition& now) {
    return keeps_values(before, now) && before.is_padded == now.is_padded &&
           (now.is_nullable || !before.is_nullable);
}

bool keeps_copied_values(const column_definition& before, const column_definition& now) {
    using enum column_kind;
    if (before.kind != now.kind) return false;
    if (now.kind == decimal)
        return now.scale >= before.scale && now.size - now.scale >= before.size - before.scale;
    if (now.kind == datetime || now.kind == timestamp || now.kind == time)
        return now.scale >= before.scale;
    // Copies have labels as text, and bytes without a limit.
    if (now.kind == enumeration || now.kind == set || now.kind == binary) return true;
    return keeps_values(before, now);
}

definition_change compare_definitions(const table_state& table, const table_definition& next,
                                      const cdc::event_options& options) {
    const auto& before = *table.definition;
    if (!has_same_key(table, next)) return {true, row_effect::replaces_rows, "has another key"};
    const bool is_same = std::ranges::equal(before.columns, next.columns, is_same_column);
    for (const auto& each : next.columns) {
        const auto name = base::lower(each.name);
        if (table.numbers.contains(name)) continue;
        // Records may adjust different names to the same one.
        const auto field = field_name_of(name, options);
        const auto has_field = [&](const std::string& former) {
            return field_name_of(former, options) == field;
        };
        if (std::ranges::any_of(table.former_columns, has_field))
            return {true, row_effect::changes_values,
                    "has a new column with the name of a former one"};
    }
    return {.is_any = !is_same};
}

bool has_unlogged_columns(const table_state& table, const table_definition& next) {
    const auto stays = [&](const column_definition& each) {
        return table.numbers.contains(base::lower(each.name));
    };
    const auto is_older = [&](const column_definition& each) {
        return !base::contains_in_any_case(table.ddl.added_columns, each.name);
    };
    return !std::ranges::equal(table.definition->columns | std::views::filter(stays),
                               next.columns | std::views::filter(is_older), is_same_column);
}

bool keeps_columns(const table_state& table, std::span<const std::uint16_t> columns,
                   const table_definition& next) {
    return std::ranges::all_of(columns, [&](auto index) {
        const auto& before = table.definition->columns[index];
        const auto now = std::ranges::find(next.columns, before.name, &column_definition::name);
        return now != next.columns.end() && keeps_key_values(before, *now) &&
               table.numbers.contains(base::lower(before.name));
    });
}

bool may_have_column(const table_state& table, const std::string& column) {
    return !table.definition || table.ddl.has_unknown_columns || table.ddl.may_be_unlogged ||
           base::contains_in_any_case(table.ddl.added_columns, column) ||
           has_column(*table.definition, column);
}

void forget_column(table_state& table, std::string_view name) {
    auto lower = base::lower(name);
    if (table.numbers.erase(lower) == 0 && table.definition) return;
    std::erase(table.former_columns, lower);
    if (table.former_columns.size() == former_columns_max)
        table.former_columns.erase(table.former_columns.begin());
    table.former_columns.push_back(std::move(lower));
}

void number_columns(table_state& table, const table_definition& next) {
    auto gone = table.numbers;
    for (const auto& each : next.columns) {
        const auto name = base::lower(each.name);
        if (gone.erase(name) == 0) table.numbers[name] = ++table.last_number;
    }
    for (const auto& [name, number] : gone)
        forget_column(table, name);
}

std::string destination_of(const cdc::relation& table, const cdc::event_options& options) {
    return topic_of(table, options) + (options.format == cdc::event_format::exact ? " exact" : "");
}

declared_types declared_types_of(const table_state& table) {
    using enum column_kind;
    if (table.ddl.is_altered || !table.definition) return table.ddl.types;
    declared_types out;
    for (const auto& each : table.definition->columns) {
        const bool is_fixed_binary = each.kind == binary && each.size != 0;
        if (is_fixed_binary || each.kind == uuid || each.kind == inet4 || each.kind == inet6)
            out[base::lower(each.name)] = each.kind;
    }
    return out;
}

declared_types types_after(declared_types types, const statement& parsed,
                           const table_state& table) {
    for (const auto* names : {&parsed.dropped_columns, &parsed.modified_columns}) {
        for (const auto& each : *names)
            types.erase(base::lower(each));
    }
    // One statement may swap two names.
    declared_types out;
    for (const auto& [former, name] : parsed.renamed_columns) {
        if (const auto moved = types.extract(base::lower(former)))
            out[base::lower(name)] = moved.mapped();
    }
    for (const auto& [name, kind] : parsed.types) {
        const bool may_have_no_effect = parsed.may_exist &&
                                        base::contains_in_any_case(parsed.added_columns, name) &&
                                        may_have_column(table, name);
        if (!may_have_no_effect) out[name] = kind;
    }
    out.merge(types);
    return out;
}

std::pair<std::string, std::string> option_digests(const cdc::relation& table,
                                                   const cdc::table_schema& schema,
                                                   const source_settings& settings) {
    const auto& options = settings.events;
    auto row = destination_of(table, options) + '\n';
    for (const auto& each : table.columns)
        row += rule_text(table, each, options);
    for (const auto& each : schema.rows().columns)
        row += field_name_of(table.columns[each.index].name, options) + ' ' +
               std::to_string(std::to_underlying(each.with.is)) + ' ';
    row += settings.row_form;
    auto key = schema.has_key() || settings.has_key_steps ? settings.key_form : "";
    if (settings.has_key_steps && settings.has_numeric_keys) key += " numeric";
    if (schema.has_key() && settings.keys_have_schema)
        key += struct_name_of(full_name(table, options), options);
    for (const auto& each : schema.key()) {
        key += '\n' + field_name_of(table.columns[each.index].name, options) + ' ' +
               std::to_string(std::to_underlying(each.with.is));
        if (settings.has_numeric_keys && each.with.is == cdc::form::decimal_fixed)
            key += " numeric";
        key += key_rule_text(each, settings.keys_have_schema);
        if (settings.keys_have_schema) key += schema_text(table.columns[each.index], each, options);
    }
    return {cdc::short_digest(row), cdc::short_digest(key)};
}

std::vector<std::size_t> hidden_defaults(const cdc::relation& table,
                                         const cdc::table_schema& schema,
                                         const cdc::event_options& options) {
    std::vector<std::size_t> out;
    const auto is_shown = [&](const cdc::column_plan* plan) {
        return plan != nullptr && plan->shows_default(options);
    };
    for (std::size_t index = 0; index < table.columns.size(); ++index) {
        if (!is_shown(find_plan(schema.key(), index)) &&
            !is_shown(find_plan(schema.rows().columns, index)))
            out.push_back(index);
    }
    return out;
}

std::vector<std::size_t> required_dates(const table_state& table) {
    std::vector<std::size_t> out;
    const auto& columns = table.definition->columns;
    for (std::size_t index = 0; index < columns.size(); ++index) {
        const auto& each = columns[index];
        const bool is_date = each.kind == column_kind::date || each.kind == column_kind::datetime;
        if (is_date && !each.is_nullable && std::ranges::count(table.invalid_dates, each.name) == 0)
            out.push_back(index);
    }
    return out;
}

std::string definition_json(const table_state& table, const cdc::table_schema& schema,
                            const cdc::event_options& options) {
    using tree = base::json::value;
    const auto& all = table.definition->columns;
    std::map<std::int16_t, tree> columns;
    auto omitted = tree::array();
    for (std::size_t index = 0; index < all.size(); ++index) {
        const auto& column = all[index];
        const auto number = table.numbers.at(base::lower(column.name));
        const auto* plan = plan_at(schema, index);
        if (plan == nullptr) {
            omitted.push_back(number);
            continue;
        }
        const bool is_hidden = plan->change != nullptr && can_truncate(plan->with);
        auto& made = columns[number] =
            tree::object({{"name", cdc::adjusted_name(column.name, options.field_names)},
                          {"attnum", number},
                          {"type", is_hidden ? "text" : exact_type_name(column)}});
        if (!column.is_nullable && std::ranges::count(table.invalid_dates, column.name) == 0)
            made.set("not_null", true);
        if (is_hidden) made.set("hidden", true);
    }
    auto key = tree::array();
    bool has_nullable_key = false;
    for (const auto& each : schema.key()) {
        key.push_back(cdc::adjusted_name(all[each.index].name, options.field_names));
        has_nullable_key |= all[each.index].is_nullable;
    }
    auto out = tree::object({{"version", 1}, {"oid", table.id}, {"key", std::move(key)}});
    if (has_nullable_key) out.set("nullable_key", true);
    out.set("columns", tree::array_of(std::views::values(columns)));
    if (!omitted.items().empty()) out.set("omitted", std::move(omitted));
    out.set("parents", tree::array());
    return out.dump();
}

std::string removal_json(const table_state& table, std::string_view cause) {
    using tree = base::json::value;
    return tree::object({{"version", 2},
                         {"oid", table.id},
                         {"removed", cause},
                         {"dropped_parents", tree::array()}})
        .dump();
}

}  // namespace weir::connectors::mysql
