#include "connectors/mysql/tables/ddl_follower.hpp"

#include <algorithm>
#include <ranges>

#include "base/text/ascii.hpp"
#include "base/text/unicode_case.hpp"
#include "base/text/utf8.hpp"
#include "connectors/mysql/model/engine.hpp"
#include "connectors/mysql/server/catalog.hpp"
#include "connectors/mysql/tables/definition.hpp"
#include "connectors/mysql/tables/hidden_columns.hpp"
#include "connectors/mysql/tables/key_effects.hpp"
#include "connectors/mysql/tables/renamed_values.hpp"
#include "connectors/mysql/tables/rule_doubts.hpp"
#include "connectors/mysql/tables/takeover_backlog.hpp"

namespace weir::connectors::mysql {
namespace {

// The statement explains where these columns have gone.
void follow_hidden_columns(table_state& table, const statement& parsed) {
    note_renamed_columns(table, parsed.renamed_columns);
    table.rules.own_names.follow_alter(parsed);
    auto& hidden = table.rules.hidden_columns;
    const auto take = [&](const std::string& name) {
        const auto found = std::ranges::find_if(
            hidden, [&](const auto& each) { return base::equals_ignoring_case(each.first, name); });
        return found == hidden.end() ? all_characters : hidden.extract(found).mapped();
    };
    for (const auto& each : parsed.dropped_columns)
        take(each);
    // One statement may swap two names.
    std::map<std::string, std::uint32_t> renamed;
    for (const auto& [former, name] : parsed.renamed_columns) {
        if (const auto shown = take(former); shown != all_characters) renamed[name] = shown;
    }
    hidden.merge(renamed);
}

void follow_column_names(table_state& table, const statement& parsed) {
    if (!table.ddl.expected_columns.empty()) expect_columns(table.ddl.expected_columns, parsed);
    for (const auto& each : parsed.dropped_columns)
        forget_column(table, each);
    for (const auto& each : parsed.added_columns)
        table.ddl.added_columns.push_back(base::lower(each));
    // The first definition will show whether these are key columns.
    if (!table.definition) {
        table.ddl.is_key_modified |= parsed.may_change_key;
        for (const auto& each : parsed.modified_columns)
            table.ddl.added_columns.push_back(base::lower(each));
    }
    for (const auto& [former, now] : parsed.renamed_columns) {
        if (former == now) continue;
        forget_column(table, former);
        table.ddl.added_columns.push_back(base::lower(now));
    }
}

// Whether a table of this engine may have other rows than the binlog shows up to this statement.
// The source looks for a crash only when it connects, and only for the engines that it knows then.
bool may_differ(const task_state& task, std::string_view engine) {
    if (is_reliable_until_crash(engine)) return task.statement_place() < task.facts.end.place();
    return engine != "innodb";
}

// Returns whether the table may have lost rows under its former engine.
bool leave_engine(const task_state& task, table_state& table, const std::string& next) {
    const auto former = std::exchange(table.engine, next);
    // The catalog was ahead, and the table had another engine at its repair.
    return may_differ(task, former) || task.statement_place() < table.ignored_repair_end;
}

// If the new table is that of an online schema change, notes how it has begun.
void note_new_shadow(task_state& task, const table_name& name, const statement& parsed,
                     const table_state* model) {
    auto* shadowed = task.tables.find_shadowed(name);
    if (shadowed == nullptr) return;
    const bool is_copy = !parsed.may_exist && (!parsed.model || model == shadowed);
    shadowed->shadow.safe_name = is_copy ? name.table : "";
    if (!parsed.may_exist) shadowed->shadow.columns.clear();
    auto types = model != nullptr ? declared_types_of(*model) : parsed.types;
    // IF NOT EXISTS may have had no effect.
    if (parsed.may_exist) types.clear();
    shadowed->shadow.set_types(name.table, std::move(types));
    task.tables.note_change(*shadowed);
}

// A foreign key alone gives a table a state too.
bool has_followed_rules(const table_state& table) {
    return table.is_present || !table.rules.table_aliases.empty() ||
           !table.rules.hidden_columns.empty();
}

// A table outside the capture has hidden values too, if it has left it or is a copy.
bool may_have_hidden_column(const table_state& table, const std::string& name) {
    if (table.is_present) return may_have_column(table, name);
    return !table.is_dropped && has_followed_rules(table);
}

// Whether the source has seen neither the table's CREATE nor its columns.
bool has_unknown_origin(const table_state* table) {
    return table == nullptr || table->id == 0 || !table->is_present || table->ddl.is_unannounced;
}

// Whether the source's list of tables would have shown a table of this name.
result<bool> was_visible(const task_state& task, const table_name& name) {
    if (!task.may_hide_tables) return true;
    auto is_granted = may_read(*task.server, name);
    if (!is_granted) return is_granted;
    // After the probe, so that no grant is missed. The next connection lists the table.
    if (auto checked = check_same_grants(*task.server, task.grants); !checked) return pass(checked);
    return is_granted;
}

// The catalog may be ahead of a logged query, so the hidden columns of other tables count too.
std::vector<std::string> possible_columns(const task_state& task, const statement& parsed) {
    auto out = parsed.catalog_columns;
    for (const auto& table : std::views::values(task.tables.all())) {
        // A rule for a whole table would hide all columns of the new one.
        if (!parsed.catalog_columns.empty() && table.rules.clear_columns.empty()) continue;
        std::ranges::copy(std::views::keys(table.rules.hidden_columns), std::back_inserter(out));
    }
    return out;
}

}  // namespace

result<std::string> ddl_follower::lower_case(const std::string& name) const {
    if (base::ascii_size(name) == name.size()) return base::lower(name);
    const auto rows = task_.server->query("SELECT LOWER(" + quoted_text(name) + ")");
    if (!rows) return pass(rows);
    return rows->front()[0];
}

result<> ddl_follower::resolve(table_name& name) const {
    if (task_.facts.variable("lower_case_table_names") != "1") return {};
    for (auto* part : {&name.database, &name.table}) {
        auto lower = lower_case(*part);
        if (!lower) return pass(lower);
        *part = std::move(*lower);
    }
    return {};
}

// The server ignores the case of all letters, but the tables' states only that of ASCII.
result<> ddl_follower::resolve_column(const table_name& table, std::string& name) const {
    if (base::ascii_size(name) == name.size()) return {};
    const auto wanted = lower_case(name);
    if (!wanted) return pass(wanted);
    std::vector<std::string> known;
    for (const auto* each : {task_.tables.find_known(table), task_.tables.find_shadowed(table)}) {
        if (each == nullptr) continue;
        std::ranges::copy(std::views::keys(each->rules.hidden_columns), std::back_inserter(known));
        std::ranges::copy(std::views::keys(each->numbers), std::back_inserter(known));
    }
    for (const auto& each : known) {
        const auto lower = lower_case(each);
        if (!lower) return pass(lower);
        if (*lower != *wanted) continue;
        if (!base::equals_ignoring_case(name, each)) name = each;
        break;
    }
    return {};
}

result<> ddl_follower::resolve_columns(statement& parsed) const {
    std::vector<std::string*> names;
    for (auto* list : {&parsed.dropped_columns, &parsed.modified_columns}) {
        for (auto& each : *list)
            names.push_back(&each);
    }
    for (auto& each : parsed.renamed_columns)
        names.push_back(&each.first);
    for (auto* each : names) {
        if (auto done = resolve_column(parsed.tables.front(), *each); !done) return done;
    }
    return {};
}

result<> ddl_follower::add_catalog_columns(statement& parsed) const {
    if (parsed.tables.empty() || !task_.settings.has_column_rules()) return {};
    if (!parsed.has_query && (parsed.is != verb::alter || parsed.computed_columns.empty()))
        return {};
    const auto now = describe_table(*task_.server, parsed.tables.front());
    if (!now && now.error().kind == error_kind::temporary) return pass(now);
    if (!now) return {};
    for (const auto& each : now->definition.columns)
        parsed.catalog_columns.push_back(each.name);
    return {};
}

// MySQL logs IF NOT EXISTS even for a table that exists, which the grants may have hidden so far.
result<> ddl_follower::suspect_hidden_rows(statement& parsed) const {
    if (task_.facts.is_mariadb || !parsed.may_exist || parsed.tables.empty()) return {};
    const auto& name = parsed.tables.front();
    if (task_.tables.find(name) != nullptr) return {};
    if (!task_.settings.captures(name) || !task_.settings.snapshot.reads(name)) return {};
    const auto sees_all = was_visible(task_, {name.database, probe_name});
    if (!sees_all) return pass(sees_all);
    if (!*sees_all) parsed.effect = std::max(parsed.effect, row_effect::changes_values);
    return {};
}

result<> ddl_follower::complete_effects(statement& parsed) const {
    if (parsed.is == verb::create) return suspect_hidden_rows(parsed);
    if (parsed.is != verb::alter) return {};
    auto* shadowed = task_.tables.find_shadowed(parsed.tables.front());
    auto* table = shadowed != nullptr ? shadowed : task_.tables.find(parsed.tables.front());
    if (table == nullptr) return {};
    const auto key = key_of(*table);
    const auto effect = effect_on_generated_columns(*task_.server, *table, key, parsed);
    if (!effect) return pass(effect);
    parsed.may_change_key |= *effect != row_effect::none && has_unknown_key(task_, *table);
    parsed.effect = std::max({parsed.effect, *effect, effect_of_unique_index(*table, key, parsed)});
    if (auto done = suspect_new_key(task_, *table, parsed); !done) return done;
    if (shadowed == nullptr) return {};
    // The catalog may be ahead of the stream, but only it shows DDL that was not logged.
    const auto now = read_constraints(*task_.server, table->name);
    if (!now && now.error().kind == error_kind::temporary) return pass(now);
    parsed.may_drop_rows |= !now || may_violate_constraint(*table, key, *now, parsed) ||
                            may_violate_constraint(*table, key, table->constraints, parsed);
    return {};
}

std::vector<std::uint16_t> ddl_follower::key_of(const table_state& table) const {
    return table.definition ? events_.key_of(table) : std::vector<std::uint16_t>();
}

result<> ddl_follower::resolve(statement& parsed) const {
    std::vector<table_name*> names;
    names.reserve(parsed.tables.size());
    for (auto& each : parsed.tables)
        names.push_back(&each);
    for (auto& [former, name] : parsed.renames)
        names.insert(names.end(), {&former, &name});
    for (auto& each : parsed.foreign_keys)
        names.push_back(&each.parent);
    if (parsed.model) names.push_back(&*parsed.model);
    for (auto* each : names) {
        if (auto done = resolve(*each); !done) return done;
    }
    if (auto done = resolve_columns(parsed); !done) return done;
    if (auto done = add_catalog_columns(parsed); !done) return done;
    if (auto done = complete_effects(parsed); !done) return done;
    if (parsed.is != verb::drop_database) return {};
    table_name database = {parsed.name, ""};
    if (auto done = resolve(database); !done) return done;
    for (const auto& name : std::views::keys(task_.tables.all())) {
        if (name.database == database.database) parsed.tables.push_back(name);
    }
    return {};
}

void ddl_follower::apply(const statement& parsed) {
    prepare_tables(task_, events_, parsed);
    for (const auto& name : parsed.tables) {
        if (parsed.is == verb::create)
            create(name, parsed);
        else if (parsed.is == verb::alter)
            alter(name, parsed);
        else
            vacate(name, "dropped");
    }
    report_computed_columns(task_, parsed);
    // A partition and a table have exchanged their rows, so each needs the other's rules.
    if (parsed.is == verb::alter && parsed.tables.size() == 2) {
        for (const auto index : {0UL, 1UL}) {
            if (const auto* giver = task_.tables.find_known(parsed.tables[index]))
                keep_rules(*giver, parsed.tables[1 - index]);
        }
    }
    prepare_renames(task_, parsed);
    rename(parsed);
}

result<> ddl_follower::rebuild(const statement& parsed) {
    for (const auto& name : parsed.tables) {
        auto* table = task_.tables.find(name);
        if (table == nullptr) continue;
        const auto effect =
            effect_on_generated_columns(*task_.server, *table, key_of(*table), parsed);
        if (!effect) return pass(effect);
        const bool may_be_key = has_unknown_key(task_, *table);
        if (*effect != row_effect::none)
            events_.repair(*table, may_be_key ? row_effect::replaces_rows : *effect, "was rebuilt");
        if (parsed.effect == row_effect::none) continue;
        // InnoDB ignores REPAIR TABLE.
        const auto now = describe_table(*task_.server, name);
        if (!now && now.error().kind == error_kind::temporary) return pass(now);
        const auto end = read_binlog_end(*task_.server);
        if (!end) return pass(end);
        // The engine is empty if the table is gone.
        if (now && (now->engine == "innodb" || now->engine.empty())) {
            table->ignored_repair_end = *end;
            task_.tables.note_change(*table);
        } else {
            events_.repair(*table, parsed.effect, "was repaired");
        }
    }
    return {};
}

// The table need not be captured, because an edit of the option `tables` may capture it later.
void ddl_follower::keep_rules(const table_state& former, const table_name& name) {
    const bool is_clear = former.relation && former.rules.hidden_columns.empty();
    if (!task_.settings.has_column_rules() || former.name == name) return;
    if (is_clear && task_.settings.events.columns.included.empty()) return;
    if (!task_.settings.captures(name) && task_.tables.find_known(former.name) == nullptr) return;
    auto& table = task_.tables.entry(name);
    pass_rules(former, table);
    task_.tables.note_change(table);
}

// The name has another table now, which continues or copies `former` unless that is null.
void ddl_follower::follow_origin(const table_state* former, const table_name& name) {
    if (former != nullptr) keep_rules(*former, name);
    auto* table = task_.tables.find_known(name);
    if (table == nullptr || !task_.settings.has_column_rules()) return;
    name_history names;
    if (former != nullptr) names.inherit(former->name, former->rules.own_names);
    table->rules.own_names = std::move(names);
    task_.tables.note_change(*table);
}

result<> ddl_follower::add_unannounced(table_state& table, bool precedes_takeover) {
    if (precedes_takeover && table.is_dropped && table.definition) {
        resume_dropped(task_, events_, table);
    } else {
        // The former connector has delivered a table that was gone before the source listed them.
        const auto is_taken_over = precedes_takeover ? was_visible(task_, table.name) : false;
        if (!is_taken_over) return pass(is_taken_over);
        const bool reads = !*is_taken_over && task_.settings.snapshot.reads(table.name);
        events_.renew(table, reads ? read_kind::repair : read_kind::definition);
        table.topic.has_records |= *is_taken_over;
    }
    table.ddl.is_unannounced = true;
    return {};
}

void ddl_follower::guess_unannounced_rules(table_state& table, const table_definition& definition) {
    // A rename that the source has missed must not reveal a column.
    for (const auto& [name, former] : task_.tables.all()) {
        if (name == table.name || !former.is_present || former.rules.hidden_columns.empty() ||
            !resembles(definition, former))
            continue;
        guess_rules(former, table);
        task_.note_doubt("table " + table.name.text() +
                         " has appeared without a statement and may have the rows of " +
                         name.text() + ", so it gets the column rules of that table");
    }
}

// The binlog omits the query, so only the columns' names show what it may have copied.
void ddl_follower::hide_copied_columns(table_state& table,
                                       const std::vector<std::string>& columns) {
    if (!task_.settings.has_column_rules()) return;
    const auto& rules = task_.settings.events.columns;
    for (const auto& [name, former] : task_.tables.all()) {
        for (const auto& each : columns) {
            if (!may_have_hidden_column(former, each) ||
                shown_of(rules, former, each) >= shown_of(rules, table, each))
                continue;
            inherit_names(former, table);
            task_.note_doubt("table " + table.name.text() +
                             " was created by a query and may have the values of " + name.text() +
                             "." + each +
                             " or of another column of that name, so it gets the column rules of " +
                             name.text());
        }
    }
}

void ddl_follower::follow_query(table_state& table, const statement& parsed) {
    if (!parsed.has_query && parsed.query_columns.empty()) return;
    hide_copied_columns(table,
                        parsed.has_query ? possible_columns(task_, parsed) : parsed.query_columns);
    if (!task_.hides_columns()) return;
    if (parsed.has_query) events_.note_unknown_origin(table, "was created by a logged query");
    // The query may have read a table that was gone before the source listed them.
    else if (parsed.precedes_takeover)
        events_.note_unknown_origin(table, "was created by a query");
}

// A new table may be the restored copy of another one, or may only have the name of such a copy.
void ddl_follower::note_kept_rules(const table_state& table) {
    // A column that was hidden until now is expected to stay so.
    const auto hidden = std::views::keys(table.rules.hidden_columns);
    for (const auto& each : std::views::keys(table.rules.column_aliases)) {
        if (!base::contains_in_any_case(hidden, each)) note_reused_name(task_, table, each);
    }
    if (!has_own_rules(table)) return;
    for (const auto& each : table.rules.table_aliases) {
        if (task_.tables.find(each) == nullptr) continue;
        task_.note_doubt("the new table " + table.name.text() + " gets the column rules of " +
                         each.text() + ", because an earlier table of its name had them");
    }
}

void ddl_follower::vacate(const table_name& name, std::string_view cause) {
    auto* table = task_.tables.find_known(name);
    if (table == nullptr) return;
    if (table->is_present) return events_.remove(*table, cause);
    if (std::exchange(table->may_repeat_drop, false)) task_.tables.note_change(*table);
    if (table->id != 0 || table->topic.has_any_records()) return;
    // It was never captured, so only its rules were stored.
    *table = {.name = name, .is_present = false};
    task_.tables.note_change(*table);
}

void ddl_follower::note_altered(table_state& table, row_effect effect, const std::string& reason) {
    table.ddl.is_altered = true;
    table.constraints.reset();
    table.relation.reset();
    task_.tables.add_read(table, {read_kind::definition});
    if (effect != row_effect::none) events_.repair(table, effect, reason);
}

void ddl_follower::create(const table_name& name, const statement& parsed) {
    const auto* model = parsed.model ? task_.tables.find_known(*parsed.model) : nullptr;
    note_new_shadow(task_, name, parsed, model);
    if (!task_.settings.captures(name)) {
        // MySQL logs IF NOT EXISTS even for a table that exists.
        if (!parsed.may_exist || task_.facts.is_mariadb) return follow_origin(model, name);
        if (model != nullptr) keep_rules(*model, name);
        return;
    }
    auto& table = task_.tables.entry(name);
    // MariaDB logs IF NOT EXISTS only if it creates the table.
    const bool resumes = table.may_repeat_drop && parsed.may_exist && parsed.precedes_takeover &&
                         !task_.facts.is_mariadb;
    if (resumes) resume_dropped(task_, events_, table);
    const bool may_have_created =
        !table.definition || (parsed.precedes_takeover &&
                              (task_.facts.is_mariadb || !task_.listed_tables.contains(name)));
    // The former connector may have delivered a table of this name that the source has not listed.
    const bool may_have_records =
        parsed.precedes_takeover && table.id == 0 &&
        (parsed.may_replace || (parsed.may_exist && !task_.facts.is_mariadb));
    // All rows of a new table are in the stream.
    if (!table.is_present || !parsed.may_exist) {
        // A takeover has assumed records for each table of the catalog, which is ahead.
        if (table.is_present && !table.definition && !parsed.may_replace &&
            !table.ddl.may_be_renamed)
            table.topic.has_records = false;
        events_.renew(table, read_kind::definition);
        table.topic.has_records |= may_have_records;
        table.topic.has_skipped_rows = table.masks.is_unread = false;
        table.ddl.is_created = true;
        table.engine = model != nullptr ? model->engine : parsed.engine;
        table.ddl.types = model != nullptr ? declared_types_of(*model) : parsed.types;
        // The server has not restarted since it began this file.
        if (task_.origin.file == task_.facts.end.file) std::erase(task_.stored.stale_tables, name);
        if (model == nullptr) note_kept_rules(table);
        table.ddl.is_unannounced =
            parsed.model && parsed.precedes_takeover && has_unknown_origin(model);
        table.rules.hidden_columns.clear();
        table.masks.renamed_values.clear();
        follow_origin(model, name);
    } else if (model != nullptr && model != &table && may_have_created &&
               task_.settings.has_column_rules()) {
        // The catalog is ahead of the stream, so this statement may have created the table.
        inherit_names(*model, table);
        if (task_.facts.is_mariadb)
            table.rules.own_names.inherit(model->name, model->rules.own_names);
    }
    follow_query(table, parsed);
    if (table.ddl.may_be_renamed)
        events_.repair(table, row_effect::replaces_rows, "may have been replaced");
    // The table may be new rather than added, and then all its changes are due.
    for (auto& each : table.reads)
        each.added_at.reset();
    note_altered(table, parsed.effect, "may have rows that the binlog lacks");
}

void ddl_follower::alter(const table_name& name, const statement& parsed) {
    auto* table = task_.tables.find(name);
    auto* shadowed = task_.tables.find_shadowed(name);
    if (auto* captured = shadowed != nullptr ? shadowed : table) {
        events_.kept().check_column_renames(*captured, parsed);
        events_.masks().note_alter(*captured, parsed);
        note_reused_names(task_, *captured, parsed);
    }
    follow_renamed_values(task_, name, parsed);
    // pt-online-schema-change creates its table without LIKE.
    if (const auto* known = task_.tables.find_known(name);
        shadowed != nullptr && (known == nullptr || !has_followed_rules(*known)))
        follow_origin(shadowed, name);
    if (auto* ruled = task_.tables.find_known(name);
        ruled != nullptr && task_.settings.has_column_rules()) {
        const table_state before = {.name = name, .rules = ruled->rules};
        follow_hidden_columns(*ruled, parsed);
        for (const auto& [former, now] : parsed.renamed_columns)
            report_inclusion(task_, {before, former}, {*ruled, now});
        task_.tables.note_change(*ruled);
    }
    if (shadowed != nullptr) {
        if (shadowed->shadow.columns.empty())
            shadowed->shadow.columns = followed_columns(*shadowed);
        expect_columns(shadowed->shadow.columns, parsed);
        auto types = types_after(shadowed->shadow.take_types(name.table), parsed, *shadowed);
        shadowed->shadow.set_types(name.table, std::move(types));
        // These tools copy with INSERT IGNORE.
        auto lenient = parsed;
        lenient.is_strict = false;
        if (parsed.may_drop_rows || parsed.effect == row_effect::replaces_rows ||
            (parsed.may_change_key && !shadowed->definition) ||
            renews_keys(*shadowed, key_of(*shadowed), lenient))
            shadowed->shadow.safe_name.clear();
        task_.tables.note_change(*shadowed);
    }
    if (table == nullptr) {
        // MariaDB's CONVERT PARTITION TO TABLE creates its second table.
        if (name != parsed.tables.front()) take_name(name, {.name = name});
        return;
    }
    if (const auto* model = parsed.model ? task_.tables.find_known(*parsed.model) : nullptr;
        model != nullptr && task_.settings.has_column_rules()) {
        inherit_names(*model, *table);
        table->rules.own_names.inherit(model->name, model->rules.own_names);
    }
    report_renamed_values(task_, *table);
    table->ddl.types = types_after(declared_types_of(*table), parsed, *table);
    follow_column_names(*table, parsed);
    // The table may now get rows that do not fit a shadow that was created earlier.
    table->shadow.safe_name.clear();
    // The next definition does not show a type that the key had in between.
    const auto key = key_of(*table);
    const bool hides_key_type =
        modifies_key(*table, key, parsed) && std::exchange(table->ddl.is_key_modified, true);
    const bool has_lost_rows = !parsed.engine.empty() && leave_engine(task_, *table, parsed.engine);
    const bool replaces_rows = hides_key_type || has_lost_rows || renews_keys(*table, key, parsed);
    note_altered(*table, replaces_rows ? row_effect::replaces_rows : parsed.effect, "was altered");
}

void ddl_follower::rename(const statement& parsed) {
    // By its name after the statement: each table's state before it.
    std::map<table_name, table_state> moved;
    std::set<table_name> vacated;
    for (const auto& [former, name] : parsed.renames) {
        // The stream has not followed the DDL of a shadow table under another name.
        if (auto* shadowed = task_.tables.find_shadowed(name)) {
            shadowed->shadow.safe_name.clear();
            if (shadowed->shadow.typed_name == name.table) shadowed->shadow.types.clear();
            task_.tables.note_change(*shadowed);
        }
        auto earlier = moved.extract(former);
        const auto* known = task_.tables.find_known(former);
        if (!earlier) vacated.insert(former);
        moved.insert_or_assign(name, earlier            ? std::move(earlier.mapped())
                                     : known != nullptr ? *known
                                                        : table_state{former});
    }
    for (const auto& name : vacated) {
        if (moved.contains(name)) continue;
        // The read of its definition shows whether the table is gone.
        if (auto* table = task_.tables.find(name); table != nullptr && parsed.may_be_temporary) {
            table->ddl.may_be_renamed = true;
            note_altered(*table, row_effect::none, "");
            continue;
        }
        // A copy needs the table no more if it gets the rows under their new name.
        const bool is_followed = std::ranges::any_of(moved, [&](const auto& each) {
            return each.second.name == name && task_.settings.captures(each.first);
        });
        if (const auto* table = task_.tables.find(name)) events_.kept().check_table_rename(*table);
        vacate(name, is_followed ? "dropped" : "renamed");
    }
    for (const auto& [name, former] : moved) {
        take_name(name, former);
        pass_renamed_values(task_, former, name);
        auto* table = task_.tables.find(name);
        if (table != nullptr && parsed.precedes_takeover && task_.settings.captures(former.name))
            table->ddl.is_unannounced |= has_unknown_origin(&former);
    }
}

// A query may have filled a table outside the capture with hidden values. If the table has only
// expected columns, it is a routine replacement. Its first definition will show that.
void ddl_follower::check_origin(table_state& table, const table_state& former,
                                std::vector<std::string> expected) {
    if (task_.settings.captures(former.name)) {
        table.ddl.expected_columns = former.ddl.expected_columns;
        // report_inclusion() needs the columns.
        if (!former.definition && !former.ddl.is_created &&
            !task_.settings.events.columns.included.empty())
            events_.note_unknown_origin(table, "was renamed from " + former.name.text() +
                                                   " before the source knew its columns");
    } else if (!former.rules.derived_columns.empty()) {
        events_.note_unknown_origin(
            table, "has had a computed column under its former name " + former.name.text());
    } else if (task_.hides_columns()) {
        if (has_own_rules(former)) {
            std::ranges::copy(std::views::keys(former.rules.hidden_columns),
                              std::back_inserter(expected));
            std::ranges::copy(former.rules.clear_columns, std::back_inserter(expected));
        }
        if (expected.empty())
            events_.note_unknown_origin(
                table, "was not captured under its former name " + former.name.text());
        table.ddl.expected_columns = std::move(expected);
    }
}

// A table that replaces a captured one was excluded only while it was being filled.
void ddl_follower::check_exclusion(const table_state& table, const table_name& former) {
    if (!task_.settings.excludes_rows_of(former)) return;
    // The survey at the start lists a new table before the stream has had its rename.
    if (table.definition || !table.topic.destinations.empty()) return;
    task_.note_doubt("the excluded table " + former.text() + " was renamed to " +
                     table.name.text() +
                     ", which is captured; if its rows must stay private, exclude that name too, "
                     "and delete its topic and copies");
}

void ddl_follower::take_name(const table_name& name, const table_state& former) {
    if (!task_.settings.captures(name)) return follow_origin(&former, name);
    auto& table = task_.tables.entry(name);
    if (table.is_present && former.name == name) return note_altered(table, row_effect::none, "");
    auto expected = followed_columns(table);
    if (task_.tables.find_shadowed(former.name) == &table) {
        std::ranges::copy(std::exchange(table.shadow.columns, {}), std::back_inserter(expected));
        check_origin(table, former, std::move(expected));
        if (!former.rules.table_aliases.empty()) {
            table.rules.hidden_columns = former.rules.hidden_columns;
            inherit_names(former, table);
            table.rules.own_names.columns = former.rules.own_names.columns;
        }
        table.ddl.has_unknown_columns = true;
        table.ddl.types = table.shadow.take_types(former.name.table);
        const bool may_lack_rows = may_differ(task_, std::exchange(table.engine, {}));
        const bool is_safe = std::exchange(table.shadow.safe_name, {}) == former.name.table;
        const auto effect =
            is_safe && !may_lack_rows ? row_effect::changes_values : row_effect::replaces_rows;
        return note_altered(table, effect, "was altered by an online schema change");
    }
    check_exclusion(table, former.name);
    events_.renew(table, read_kind::definition);
    table.engine = former.engine;
    table.ddl.types = declared_types_of(former);
    check_origin(table, former, expected);
    follow_origin(&former, name);
    // The routine replacement of a table has its columns.
    for (const auto& each : followed_columns(former)) {
        if (!base::contains_in_any_case(expected, each))
            report_inclusion(task_, {former, each}, {table, each});
    }
    events_.repair(table, row_effect::changes_values, "has come with rows that the binlog lacks");
}

}  // namespace weir::connectors::mysql
