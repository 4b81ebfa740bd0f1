#include "transforms/sql/binding/from_scope.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "base/text/numbers.hpp"
#include "transforms/sql/binding/binder.hpp"
#include "transforms/sql/syntax/name_suggestion.hpp"

namespace weir::transforms::sql {
namespace {

// No statement contains this character.
constexpr char reference_mark = '\0';

bool has_record(const from_table& of) {
    return std::ranges::count(of.columns, column_kind::record, &table_column::kind) > 0;
}

bool has_in_source(const from_table& table, std::string_view name) {
    return std::ranges::any_of(table.columns, [&](const table_column& each) {
        return each.source != nullptr && each.source->match(name) >= column_match::known;
    });
}

// Whether a topic has the name at most in records other than its first.
bool is_only_possible(from_scope& names, std::string_view name) {
    return std::ranges::any_of(names.tables(), [&](const from_table& table) {
        return std::ranges::any_of(table.columns, [&](const table_column& each) {
            return each.source != nullptr && each.source->match(name) == column_match::possible;
        });
    });
}

void warn_of_outer_member(from_scope& reader, std::string_view name, int at) {
    if (!is_only_possible(reader, name)) return;
    for (auto* each = reader.outer; each != nullptr; each = each->outer) {
        if (!is_only_possible(*each, name)) continue;
        reader.state.row.warn(
            at, fmt::format("no input has \"{0}\" in its first record, so it is read from the "
                            "subquery's topic; to choose the topic, write alias.{0}",
                            name));
    }
}

// Whether only an input without records may have the column.
bool is_only_assumed(std::span<const from_table> tables, std::string_view name) {
    auto best = column_match::none;
    for (const auto& table : tables) {
        for (const auto& each : table.columns) {
            if (each.name == name) return false;
            if (each.source != nullptr) best = std::max(best, each.source->match(name));
        }
    }
    return best == column_match::assumed;
}

// In the topic shop.event, event.id is the table's column. If the table has none, but has a JSON
// column event, it is a member of that.
bool names_own_member(const from_table& table, std::span<const std::string> names) {
    const auto own = std::ranges::find(table.columns, names[0], &table_column::name);
    if (table.alias == names[0] || own == table.columns.end()) return false;
    return (own->value.type.is_dynamic() || own->value.type == type{type_id::jsonb}) &&
           std::ranges::count(table.columns, names[1], &table_column::name) == 0;
}

result<found_column> found_value(result<expression> value, bool is_outer = false) {
    if (!value) return std::unexpected(value.error());
    return found_column{.value = std::move(*value), .is_outer = is_outer};
}

std::unexpected<problem> refuse_ambiguous(std::string_view name, int at) {
    return refuse(at, fmt::format("column reference \"{}\" is ambiguous", name));
}

}  // namespace

result<void> statement_state::grow(std::size_t nodes, int at) {
    constexpr std::size_t size_max = 1'000'000;
    size += nodes;
    if (size <= size_max) return {};
    return refuse(at, "the statement is too complex; use fewer subqueries and references to WITH");
}

std::optional<syntax_node> starred_object(const syntax_node& of) {
    if (of.kind == node_kind::field && of.text == "*") return of.arguments.front();
    if (of.kind != node_kind::column || of.names.size() < 2 || of.names.back() != "*")
        return std::nullopt;
    auto out = of;
    out.names.pop_back();
    return out;
}

// ---- tables ------------------------------------------------------------------------------------

// A function may take the name of the topic, as in FROM items, unnest(items) AS items.
result<void> from_scope::add_table(from_table table, int at) {
    for (const auto& each : tables_) {
        if (each.alias != table.alias || each.kind == table_kind::topic) continue;
        return refuse(at, fmt::format("name \"{}\" is specified more than once", table.alias));
    }
    tables_.push_back(std::move(table));
    return {};
}

const from_table* from_scope::table_named(std::string_view name) const {
    for (const auto& each : std::views::reverse(tables_)) {
        if (each.alias == name) return &each;
    }
    return outer == nullptr ? nullptr : outer->table_named(name);
}

const from_table* from_scope::qualifier_named(std::string_view name) const {
    if (const auto* found = table_named(name)) return found;
    for (const auto* each = this; each != nullptr; each = each->outer) {
        if (std::ranges::count(each->tables_, name, &from_table::short_alias) == 1)
            return &*std::ranges::find(each->tables_, name, &from_table::short_alias);
    }
    return nullptr;
}

// The columns of a call such as jsonb_each(x) in a select list.
std::optional<std::vector<table_column>> from_scope::row_fields(const syntax_node& of) const {
    const auto* known = of.kind == node_kind::column ? reference_of(of.names.front()) : nullptr;
    if (known == nullptr || known->fields.size() < 2) return std::nullopt;
    return known->fields;
}

std::optional<std::vector<table_column>> from_scope::star_columns(const syntax_node& of) const {
    if (of.kind == node_kind::field && of.text == "*") return row_fields(of.arguments.front());
    if (of.kind != node_kind::column || of.names.back() != "*" || of.names.size() > 2)
        return std::nullopt;
    tables_view tables = tables_;
    if (of.names.size() == 2) {
        const auto* table = qualifier_named(of.names.front());
        if (table == nullptr || names_own_member(*table, of.names)) return std::nullopt;
        if (table->kind == table_kind::value) {
            const auto is = table->columns.front().value.type;
            if (is.is_dynamic() || is == type{type_id::jsonb}) return std::nullopt;
        }
        tables = {table, 1};
    }
    if (tables.empty()) return std::nullopt;
    std::vector<table_column> out;
    for (const auto& each : tables)
        out.insert(out.end(), each.columns.begin(), each.columns.end());
    std::erase_if(out, [&](table_column& each) {
        // The members that a subquery has merged are columns of its table, and stay merged.
        std::erase_if(each.merged_members, [&](const std::string& name) {
            return of.names.size() == 2 &&
                   std::ranges::count(tables.front().columns, name, &table_column::name) == 0;
        });
        return std::exchange(each.is_merged, false) && of.names.size() == 1;
    });
    return out;
}

syntax_node from_scope::reference_to(table_column column, int at,
                                     std::vector<table_column> fields) {
    syntax_node out{.kind = node_kind::column,
                    .at = at,
                    .names = {reference_mark + std::to_string(references_.size()), column.name}};
    references_.push_back({std::move(column), std::move(fields)});
    return out;
}

const from_scope::reference* from_scope::reference_of(std::string_view name) const {
    if (!name.starts_with(reference_mark)) return nullptr;
    return &references_.at(*base::parse_number<std::size_t>(name.substr(1)));
}

table_column from_scope::computed_column(const expression& value) {
    const auto place = make_computed_value(value);
    steps.into.steps.back().computed.push_back(place);
    auto out = derived_expression(value.type, value.at, place);
    out.is_type_guessed = value.is_type_guessed;
    out.is_row = value.is_row;
    out.members = value.members;
    return {.value = std::move(out), .owner = &steps, .level = steps.last_level()};
}

result<std::vector<table_column>> from_scope::record_columns(int at, bool needs_all) {
    std::vector<table_column> out;
    if (const auto& schema = state.row.schema()) {
        for (const auto& each : schema->columns) {
            if (is_in_star(*schema, each.name))
                out.push_back({.name = each.name, .is_from_star = true});
            else
                state.row.warn(at, "* omits the column _op; read it as _value::jsonb->'_op'");
        }
        for (std::size_t index = 0; needs_all && index < schema->omitted.size(); ++index)
            out.push_back({.name = schema->omitted[index]});
    } else {
        out.push_back({.kind = column_kind::members, .name = std::string(all_columns)});
    }
    for (auto& each : out) {
        auto found = find_in_record({&each.name, 1}, at);
        if (!found) return std::unexpected(found.error());
        each.value = std::move(*found->value);
    }
    return out;
}

// Of columns with one name the last counts, and named columns replace members.
result<expression> from_scope::whole_row(const from_table& table, int at) {
    const bool is_scalar = table.kind == table_kind::function && table.columns.size() == 1;
    if (table.kind == table_kind::value || is_scalar) return *use(table.columns.front()).value;
    std::vector<table_column> columns;
    for (const auto& each : table.columns) {
        if (each.kind == column_kind::hidden) continue;
        auto more = each.kind == column_kind::record ? record_columns(at, true) : std::vector{each};
        if (!more) return std::unexpected(more.error());
        columns.insert(columns.end(), more->begin(), more->end());
        if (auto fits = state.grow(more->size(), at); !fits) return std::unexpected(fits.error());
    }
    if (table.kind == table_kind::topic && !state.row.schema()) return columns.front().value;
    no_names none;
    binder with(none, state.constants);
    std::vector<expression> pairs;
    std::vector<datum> names;
    for (const auto kind : {column_kind::members, column_kind::value}) {
        for (const auto& each : columns) {
            if (each.kind != kind) continue;
            pairs.push_back(with.text_constant(each.name, at));
            if (kind == column_kind::members) pairs.back().constant = null_datum();
            if (kind == column_kind::value) names.push_back(pairs.back().constant);
            pairs.push_back(*use(each).value);
        }
    }
    auto out = with.bind_call_of("(row)", at, std::move(pairs));
    if (out && table.number) {
        auto is_absent = expression_over(expression_kind::is_null, boolean_type, at,
                                         list_of(*use(*table.number).value));
        const auto is = out->type;
        auto choices = list_of(std::move(is_absent), constant_expression(is, at, null_datum()));
        choices.push_back(std::move(*out));
        out = expression_over(expression_kind::case_when, is, at, std::move(choices));
    }
    if (!out || names.size() < columns.size()) return out;
    const auto kept = state.constants.take_array<datum>(names.size());
    std::ranges::copy(names, kept.begin());
    out->members = kept;
    return out;
}

// ---- names -------------------------------------------------------------------------------------

result<found_column> from_scope::find(names_view names, int at) {
    return find_name(names, at, false);
}

result<found_column> from_scope::find_row(names_view names, int at) {
    return find_name(names, at, true);
}

bool from_scope::declares(std::string_view name) const {
    for (const auto& table : tables_) {
        if (has_record(table) && schema_has(name)) return true;
        if (std::ranges::count(table.columns, name, &table_column::name) > 0) return true;
    }
    return false;
}

void from_scope::note_call(std::string_view name, std::span<const expression> arguments) {
    state.row.note_call(name, arguments);
}

std::optional<result<expression>> from_scope::bind_topic_comparison(const syntax_node& of,
                                                                    binder& with) {
    const auto& rows = of.arguments.back();
    if (subqueries == nullptr || rows.kind != node_kind::array_select ||
        topic_of(*rows.select) == nullptr)
        return std::nullopt;
    return subqueries->bind_topic_comparison(of, with);
}

found_column from_scope::use(const table_column& column) {
    auto value = column.value;
    const bool is_taken = state.innermost != nullptr && state.innermost->take_outer(value);
    for (auto* each = &steps; each != column.owner && each->outer != nullptr; each = each->outer)
        each->reads.push_back(value);
    if (const auto& derived = value.derived; derived && derived->name.empty())
        derived->name = column.name;
    if (auto* owner = column.owner)
        owner->level_needed = std::max(owner->level_needed, column.level);
    return {.value = std::move(value),
            .is_outer = is_taken || (column.owner != &steps && steps.outer != nullptr)};
}

from_scope* from_scope::owner_of(const from_table& table) {
    const auto is_table = [&](const from_table& each) { return &each == &table; };
    return std::ranges::any_of(tables_, is_table) ? this : outer->owner_of(table);
}

void from_scope::count_name_in(from_scope* owner) {
    ++owner->names_found.own;
    for (auto* each = this; each != owner; each = each->outer)
        ++each->names_found.outer;
}

// Postgres reads event.id in the topic shop.event as the column id. Earlier releases read a member
// of the column event, and statements without state keep that meaning.
void from_scope::warn_of_member_named_like_column(names_view names, int at) {
    if (!schema_has(names[0]) || !schema_has(names[1])) return;
    const auto* topic = table_named(state.row.alias());
    if (topic == nullptr || topic->has_alias || !has_record(*topic)) return;
    if (!topic->alias.ends_with("." + names[0])) return;
    state.row.warn(at, fmt::format("{0}.{1} is a member of the column \"{0}\", not the column "
                                   "\"{1}\"; write {0}->'{1}' or {1}",
                                   names[0], names[1]));
}

result<found_column> from_scope::find_name(names_view names, int at, bool prefers_row) {
    const auto& name = names.front();
    if (name == "*") return refuse(at, "* is allowed only as an item of the select list");
    if (const auto* known = reference_of(name)) {
        const auto& fields = known->fields;
        const auto field = names.size() > 2 && fields.size() > 1
                               ? std::ranges::find(fields, names[2], &table_column::name)
                               : fields.end();
        auto out = use(field == fields.end() ? known->column : *field);
        out.names_used = field == fields.end() ? 2 : 3;
        count_name_in(this);
        return out;
    }
    const auto* table = names.size() > 1 ? qualifier_named(name) : table_named(name);
    if (table != nullptr && names.size() > 1 && names_own_member(*table, names)) table = nullptr;
    if (table == nullptr && names.size() > 1) warn_of_member_named_like_column(names, at);
    if (table != nullptr && names.size() > 1) return find_qualified(*table, names, at);
    // The alias of a function also names its only column.
    if (table != nullptr && is_only_assumed(tables_, name) && !is_only_assumed({table, 1}, name) &&
        std::ranges::count(table->columns, name, &table_column::name) == 0)
        return find_table_row(*table, at);
    for (auto* each = this; each != nullptr; each = each->outer) {
        if (auto found = find_known(each->tables_, names, at)) {
            count_name_in(each);
            return std::move(*found);
        }
    }
    // In SELECT error FROM error, a record without that member must not become the column's value.
    const bool may_be_member = table != nullptr && table->kind == table_kind::topic &&
                               !table->has_alias && !state.row.schema();
    if (table != nullptr && (prefers_row || !may_be_member)) return find_table_row(*table, at);
    std::vector<std::string_view> known;
    bool sees_record = false;
    for (auto* each = this; each != nullptr; each = each->outer) {
        warn_of_outer_member(*each, name, at);
        if (auto found = find_open(each->tables_, names, at)) {
            count_name_in(each);
            return std::move(*found);
        }
        add_names(each->tables_, known);
        for (const auto& other : each->tables_) {
            if (names.size() > 1) known.push_back(other.alias);
            sees_record = sees_record || has_record(other);
        }
    }
    const bool lacks_lateral = !sees_record && state.has_topic && known.empty();
    return refuse(at, fmt::format("column \"{}\" does not exist; {}", name,
                                  lacks_lateral ? "a subquery in FROM needs LATERAL to read the "
                                                  "items before it"
                                                : name_suggestion(name, known)));
}

result<found_column> from_scope::find_qualified(const from_table& table, names_view names, int at) {
    const auto rest = names.subspan(1);
    count_name_in(owner_of(table));
    lookup found;
    if (rest.front() == "*") {
        found = found_value(whole_row(table, at));
        if (*found) (*found)->value->is_row = !(*found)->value->derived;
    }
    if (!found) found = find_known({&table, 1}, rest, at);
    if (!found && table.kind == table_kind::value) return use(table.columns.front());
    if (!found) found = find_open({&table, 1}, rest, at);
    if (found && *found) ++(*found)->names_used;
    if (found) return std::move(*found);
    std::vector<std::string_view> known;
    add_names({&table, 1}, known);
    return refuse(at, fmt::format("column \"{}\" does not exist in \"{}\"; {}", rest.front(),
                                  table.alias, name_suggestion(rest.front(), known)));
}

// As in Postgres, a column comes before a table of the same name. Without a schema, only each
// record can tell whether there is such a column.
result<found_column> from_scope::find_table_row(const from_table& table, int at) {
    count_name_in(owner_of(table));
    auto row = whole_row(table, at);
    if (!row) return std::unexpected(row.error());
    if (has_record(table) && !state.row.schema()) {
        no_names none;
        auto member = binder(none, state.constants)
                          .bind_member(record_columns(at)->front().value, table.alias, at);
        const auto is = member->type;
        row = expression_over(expression_kind::coalesce, is, at,
                              list_of(std::move(*member), std::move(*row)));
    }
    const bool is_value = row->derived != nullptr;
    row->is_row = !is_value;
    return found_value(std::move(row), is_value && use(table.columns.front()).is_outer);
}

from_scope::lookup from_scope::find_known(tables_view tables, names_view names, int at) {
    const auto& name = names.front();
    const table_column* found = nullptr;
    bool is_in_schema = false;
    bool replaces_schema = false;
    bool is_in_source = false;
    bool replaces_source = false;
    for (const auto& table : tables) {
        const table_column* best = nullptr;
        for (const auto& each : table.columns) {
            if (each.kind != column_kind::value || each.name != name) continue;
            if (each.is_merged && tables.size() > 1) continue;
            if (best != nullptr && each.is_from_star == best->is_from_star)
                return refuse_ambiguous(name, at);
            if (best == nullptr || !each.is_from_star) best = &each;
        }
        if (best == nullptr) {
            is_in_schema = is_in_schema || (has_record(table) && schema_has(name));
            is_in_source = is_in_source || has_in_source(table, name);
            continue;
        }
        if (found != nullptr) return refuse_ambiguous(name, at);
        found = best;
        // FROM orders, unnest(tags) AS tags
        replaces_schema = table.kind != table_kind::select && best->is_written;
        // The columns of USING have no table, and those of a window are no copies.
        replaces_source = table.alias.empty() || !best->is_from_star;
    }
    if (found != nullptr && is_in_source && !replaces_source) return refuse_ambiguous(name, at);
    if (found != nullptr && is_in_schema && !replaces_schema) return refuse_ambiguous(name, at);
    if (found != nullptr) return use(*found);
    if (is_in_schema) return find_in_record(names, at);
    return find_in_sources(tables, names, at, column_match::assumed);
}

from_scope::lookup from_scope::find_in_sources(tables_view tables, names_view names, int at,
                                               column_match least) {
    const auto& name = names.front();
    open_columns* best = nullptr;
    bool has_rival = false;
    bool has_object = false;
    for (const auto& table : tables) {
        for (const auto& each : table.columns) {
            if (each.source == nullptr) {
                has_object |=
                    each.kind == column_kind::members && may_have_member(each.value, name);
            } else if (const auto match = each.source->match(name); match >= least) {
                has_rival = best != nullptr && match == least;
                if (!has_rival) best = each.source;
                least = match;
            }
        }
    }
    // Only each row can tell whether the object or the record has the member.
    if (best == nullptr || (has_object && !name.starts_with('_'))) return std::nullopt;
    if (has_rival && least == column_match::possible)
        return refuse(at,
                      fmt::format("\"{0}\" is no alias, and no column of the first record of an "
                                  "input; if later records have it, write alias.{0}",
                                  name));
    if (has_rival && least != column_match::assumed) return refuse_ambiguous(name, at);
    auto out = best->find(names, at);
    if (!out) return out;
    auto used = use({.value = std::move(*out->value)});
    out->value = std::move(used.value);
    out->is_outer = used.is_outer;
    return out;
}

result<found_column> from_scope::find_among(tables_view tables, const std::string& name, int at) {
    auto found = find_known(tables, {&name, 1}, at);
    if (!found) found = find_open(tables, {&name, 1}, at);
    if (found) return std::move(*found);
    return refuse(at, fmt::format("column \"{}\" of USING does not exist on both sides", name));
}

from_scope::lookup from_scope::find_open(tables_view tables, names_view names, int at) {
    if (auto found = find_in_sources(tables, names, at, column_match::possible)) return found;
    const auto& name = names.front();
    from_table merged;
    bool sees_record = false;
    for (const auto& table : tables) {
        for (const auto& each : table.columns) {
            sees_record = sees_record || each.kind == column_kind::record;
            const bool may_have =
                each.kind == column_kind::record
                    ? !state.row.schema()
                    : each.kind == column_kind::members && may_have_member(each.value, name);
            if (may_have) merged.columns.push_back(each);
        }
    }
    const auto objects =
        std::ranges::count(merged.columns, column_kind::members, &table_column::kind);
    if (sees_record && (objects == 0 || name.starts_with('_'))) {
        auto found = find_in_record(names, at);
        // With a schema, the caller's error also suggests the names of the other tables.
        const bool is_decided =
            found ? objects == 0 || state.row.member_name(found->value->index).empty()
                  : !state.row.schema() || name.starts_with('_');
        if (is_decided) return found;
    }
    if (objects == 0) return std::nullopt;
    auto object = merged.columns.size() == 1 ? use(merged.columns.front())
                                             : found_value(whole_row(merged, at));
    if (object) object->names_used = 0;
    return object;
}

result<found_column> from_scope::find_in_record(names_view names, int at) {
    std::vector<std::string> qualified = {state.row.alias()};
    qualified.insert(qualified.end(), names.begin(), names.end());
    const auto found = state.row.find(qualified, at);
    if (!found) return std::unexpected(found.error());
    if (found->index >= columns_max)
        return refuse(at, fmt::format("the statement reads more than {} columns", columns_max));
    auto out = use({.value = {.kind = expression_kind::column,
                              .type = found->type,
                              .at = at,
                              .index = found->index}});
    out.names_used = found->names_used - 1;
    return out;
}

bool from_scope::schema_has(std::string_view name) const {
    const auto& schema = state.row.schema();
    return schema &&
           std::ranges::count(schema->columns, name, &connect::data::typed_column::name) > 0;
}

void from_scope::add_names(tables_view tables, std::vector<std::string_view>& into) const {
    for (const auto& table : tables) {
        for (const auto& each : table.columns) {
            if (each.kind == column_kind::value) into.push_back(each.name);
            if (each.kind == column_kind::members)
                std::ranges::copy(member_names(each.value), std::back_inserter(into));
            if (each.kind != column_kind::record || !state.row.schema()) continue;
            for (const auto& typed : state.row.schema()->columns)
                into.push_back(typed.name);
        }
    }
}

}  // namespace weir::transforms::sql
