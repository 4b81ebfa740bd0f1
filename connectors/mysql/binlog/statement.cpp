#include "connectors/mysql/binlog/statement.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"

namespace weir::connectors::mysql {
namespace {

void add_table(token_reader& tokens, statement& into) {
    if (auto name = tokens.take_table()) into.tables.push_back(std::move(*name));
}

void raise_effect(statement& into, row_effect effect) {
    into.effect = std::max(into.effect, effect);
}

// Takes the rest of the clause, and returns whether it has one of these words.
bool clause_has(token_reader& tokens, std::string_view words) {
    bool out = false;
    for (const int level = tokens.depth();
         !tokens.at_end() && (tokens.depth() > level || !tokens.is(",")); tokens.take())
        out |= tokens.is(words);
    return out;
}

bool has_ahead(token_reader tokens, std::string_view words) {
    return clause_has(tokens, words);
}

// Whether NULL follows the next type at once. DEFAULT NULL does not make a column nullable.
bool is_nullable_type(token_reader tokens) {
    const int level = tokens.depth();
    tokens.take();
    if (tokens.accept("(")) {
        while (!tokens.at_end() && tokens.depth() > level)
            tokens.take();
    }
    return tokens.is("null");
}

// MariaDB checks a JSON column by a constraint.
bool has_json_check(const token_reader& tokens) {
    return tokens.is_mariadb() && has_ahead(tokens, "json");
}

// A column may be named period too.
bool is_period(token_reader tokens) {
    return tokens.accept("period") && tokens.is("for if");
}

void add_column(token_reader& tokens, statement& into) {
    into.added_columns.push_back(tokens.take_column());
    read_computed_column(tokens, into.added_columns.back(), into.computed_columns);
}

// Older rows have null in a new column, unless one of these words gives them a value.
void read_added_column(token_reader& tokens, statement& into) {
    const bool is_list = tokens.is("(");
    if (!is_list) add_column(tokens, into);
    const bool is_checked = has_json_check(tokens);
    for (const int level = tokens.depth();
         !tokens.at_end() && (tokens.depth() > level || !tokens.is(","));) {
        const bool is_default = tokens.is("default");
        // Without explicit_defaults_for_timestamp, a TIMESTAMP is NOT NULL by default.
        const bool has_value = tokens.is("not as generated auto_increment serial primary key") ||
                               is_period(tokens) ||
                               (tokens.is("timestamp") && !is_nullable_type(tokens));
        into.may_drop_rows |=
            tokens.is("unique key check references auto_increment serial") || is_period(tokens);
        const bool precedes_column = is_list && tokens.is(tokens.depth() == level ? "(" : ",") &&
                                     tokens.depth() <= level + 1;
        if (!is_list) tokens.accept("after");
        // Only KEY without UNIQUE makes the column NOT NULL.
        if (tokens.accept("unique")) {
            into.adds_unique_index = true;
            tokens.accept("key");
            continue;
        }
        tokens.take();
        if (auto rest = tokens; precedes_column) add_column(rest, into);
        if (!has_value && (!is_default || tokens.is("null"))) continue;
        raise_effect(into, row_effect::changes_values);
        into.may_drop_rows |= is_checked;
    }
}

// In bytes; 0 if the next token is no integer type.
std::uint32_t integer_size(const token_reader& tokens) {
    constexpr std::pair<std::string_view, std::uint32_t> sizes[] = {{"tinyint", 1},
                                                                    {"smallint", 2},
                                                                    {"mediumint", 3},
                                                                    {"int integer", 4},
                                                                    {"bigint serial", 8}};
    for (const auto& [names, size] : sizes) {
        if (tokens.is(names)) return size;
    }
    return 0;
}

void read_modified_column(token_reader& tokens, std::string name, statement& into) {
    if (const auto size = integer_size(tokens); size != 0)
        into.integer_columns.push_back(
            {.name = name,
             .kind = column_kind::integer,
             .size = size,
             .is_unsigned = has_ahead(tokens, "unsigned zerofill serial"),
             .is_nullable = !has_ahead(tokens, "not auto_increment serial key")});
    if (has_ahead(tokens, "auto_increment serial")) into.renumbered_columns.push_back(name);
    into.modified_columns.push_back(std::move(name));
    into.may_change_key |=
        has_ahead(tokens, "primary") || (has_ahead(tokens, "key") && !has_ahead(tokens, "unique"));
    into.sets_text_type |= tokens.is("tinytext text mediumtext long tinyblob blob mediumblob");
    into.may_drop_rows |=
        has_ahead(tokens, "unique key serial check references") || has_json_check(tokens);
    // The column may be part of the key.
    raise_effect(into,
                 clause_has(tokens, "as") ? row_effect::replaces_rows : row_effect::changes_values);
}

void read_add(token_reader& tokens, statement& into) {
    into.may_change_key |= has_ahead(tokens, "primary");
    // These make columns NOT NULL, which replaces their nulls unless the mode is strict.
    if (is_period(tokens) || has_ahead(tokens, "primary"))
        raise_effect(into, row_effect::changes_values);
    if (is_period(tokens)) {
        into.may_drop_rows = true;
        return;
    }
    if (tokens.is("index key unique fulltext spatial constraint foreign check partition primary")) {
        into.adds_unique_index |= has_ahead(tokens, "unique");
        into.may_drop_rows |= tokens.find("unique primary foreign check ,") && !tokens.is(",");
        return;
    }
    tokens.accept("column");
    into.may_exist |= tokens.is("if");
    tokens.skip("if not exists");
    read_added_column(tokens, into);
}

void read_drop(token_reader& tokens, statement& into) {
    if (tokens.is("partition system")) return raise_effect(into, row_effect::replaces_rows);
    if (tokens.accept("constraint foreign")) {
        tokens.accept("key");
        tokens.skip("if exists");
        into.dropped_constraints.push_back(tokens.take().text);
        return;
    }
    into.may_change_key |= tokens.is("primary");
    into.drops_index |= tokens.is("index key");
    if (tokens.is("index key check primary") || is_period(tokens)) return;
    tokens.accept("column");
    tokens.skip("if exists");
    into.dropped_columns.push_back(tokens.take_column());
}

void read_renamed_column(token_reader& tokens, statement& into) {
    tokens.skip("if exists");
    auto former = tokens.take_column();
    tokens.accept("to");
    into.renamed_columns.emplace_back(std::move(former), tokens.take_column());
    raise_effect(into, row_effect::changes_values);
}

void read_alter_rename(token_reader& tokens, statement& into) {
    if (tokens.is("index key")) return;
    if (tokens.accept("column")) return read_renamed_column(tokens, into);
    tokens.accept("to as =");
    if (auto name = tokens.take_table()) into.renames = {{into.tables.front(), std::move(*name)}};
}

// A table option, or a clause that keeps all rows as they are.
constexpr std::string_view harmless_clauses =
    "algorithm lock comment auto_increment force disable enable row_format key_block_size "
    "stats_persistent "
    "stats_auto_recalc stats_sample_pages default character charset collate alter "
    "coalesce remove partition encryption compression tablespace order with "
    "without";

// Table options need no commas between them.
std::string find_engine(token_reader tokens) {
    std::string last;
    while (tokens.find("engine ,") && tokens.accept("engine")) {
        tokens.accept("=");
        last = base::lower(tokens.take().text);
    }
    return last;
}

// ALTER COLUMN may set or drop a default.
void read_defaulted_column(token_reader tokens, statement& into) {
    if (!tokens.accept("alter") || tokens.is("index key check constraint")) return;
    tokens.accept("column");
    tokens.skip("if exists");
    into.defaulted_columns.push_back(tokens.take_column());
    read_computed_column(tokens, into.defaulted_columns.back(), into.computed_columns);
}

void read_alter_clause(token_reader& tokens, statement& into) {
    read_defaulted_column(tokens, into);
    if (tokens.accept("add")) return read_add(tokens, into);
    if (tokens.accept("drop")) return read_drop(tokens, into);
    if (tokens.accept("rename")) return read_alter_rename(tokens, into);
    if (tokens.accept("change")) {
        tokens.accept("column");
        read_renamed_column(tokens, into);
        read_computed_column(tokens, into.renamed_columns.back().second, into.computed_columns);
        return read_modified_column(tokens, into.renamed_columns.back().first, into);
    }
    if (tokens.accept("modify")) {
        tokens.accept("column");
        tokens.skip("if exists");
        auto name = tokens.take_column();
        read_computed_column(tokens, name, into.computed_columns);
        return read_modified_column(tokens, std::move(name), into);
    }
    // Rows whose value no new list has are deleted.
    if (tokens.accept("reorganize")) {
        if (tokens.find("into") && clause_has(tokens, "in"))
            raise_effect(into, row_effect::replaces_rows);
        return;
    }
    if (auto engine = find_engine(tokens); !engine.empty() && !tokens.is("alter order")) {
        if (engine != "innodb") raise_effect(into, row_effect::replaces_rows);
        into.engine = std::move(engine);
    }
    into.sets_charset |= has_ahead(tokens, "character char charset collate");
    if (tokens.is("engine")) return;
    into.may_drop_rows |= has_ahead(tokens, "enforced");
    const bool converts = tokens.accept("convert");
    into.converts_text |= converts && tokens.is("to");
    into.may_drop_rows |= tokens.is("partition");
    if (tokens.is("exchange truncate discard import repair") ||
        (converts && tokens.is("partition table"))) {
        raise_effect(into, row_effect::replaces_rows);
        if (tokens.find("table ,") && tokens.accept("table")) add_table(tokens, into);
    } else if (converts || !tokens.is(harmless_clauses)) {
        raise_effect(into, row_effect::changes_values);
    }
}

void read_alter(token_reader& tokens, statement& into) {
    bool ignores = false;
    for (; tokens.is("online offline ignore"); tokens.take())
        ignores |= tokens.is("ignore");
    if (!tokens.accept("table")) return;
    tokens.skip("if exists");
    into.is = verb::alter;
    add_table(tokens, into);
    if (into.tables.empty()) return;
    if (ignores) into.effect = row_effect::replaces_rows;
    if (tokens.accept("wait")) tokens.skip_number();
    tokens.accept("nowait");
    // No comma precedes PARTITION BY.
    for (auto rest = tokens; rest.find("partition");) {
        rest.take();
        into.may_drop_rows |= rest.is("by");
        into.repartitions |= rest.is("by");
    }
    into.repartitions |= token_reader(tokens).find("partitioning");
    while (!tokens.at_end()) {
        // The rest is a list of partitions.
        if (tokens.is("optimize rebuild analyze check")) break;
        // The further names of DROP PARTITION a, b look like unknown clauses, which does no harm.
        read_alter_clause(tokens, into);
        if (tokens.find(",")) tokens.take();
    }
    // The server has read the quotes in another way.
    if (tokens.has_open_quote()) raise_effect(into, row_effect::replaces_rows);
    // The default may be that of the new column.
    if (!into.defaulted_columns.empty() && !into.added_columns.empty())
        raise_effect(into, row_effect::changes_values);
}

void read_index_table(token_reader& tokens, statement& into) {
    if (!tokens.find("on")) return;
    tokens.take();
    add_table(tokens, into);
    into.is = verb::alter;
}

// pt-online-schema-change copies changes to its table, which may have any name, by triggers.
void read_copying_trigger(token_reader& tokens, statement& into) {
    if (!tokens.find("trigger") || !tokens.accept("trigger")) return;
    const auto name = tokens.take_table();
    if (!name || !name->table.starts_with("pt_osc_") || !tokens.find("on")) return;
    tokens.take();
    into.model = tokens.take_table();
    if (!tokens.find("from into")) return;
    tokens.take();
    add_table(tokens, into);
    if (!into.tables.empty()) into.is = verb::alter;
}

void read_create(token_reader& tokens, statement& into) {
    const bool replaces = tokens.is("or");
    tokens.skip("or replace online offline fulltext spatial vector");
    if (replaces && tokens.accept("database schema")) {
        into.is = verb::drop_database;
        into.name = tokens.take().text;
        return;
    }
    if (replaces && tokens.accept("sequence")) {
        into.is = verb::drop;
        return add_table(tokens, into);
    }
    if (tokens.is("definer trigger")) return read_copying_trigger(tokens, into);
    into.may_drop_rows = into.adds_unique_index = tokens.accept("unique");
    if (tokens.is("index")) return read_index_table(tokens, into);
    const bool is_temporary = tokens.accept("temporary");
    if (!tokens.accept("table")) return;
    into.is = is_temporary ? verb::other : verb::create;
    into.may_exist = tokens.is("if");
    into.may_replace = replaces;
    tokens.skip("if not exists");
    add_table(tokens, into);
    if (tokens.is("(")) into.computed_columns = read_computed_columns(tokens);
    tokens.accept("(");
    if (tokens.accept("like")) into.model = tokens.take_table();
    // Only a session that logs statements leaves the query in. Partitions have VALUES too.
    while (!tokens.at_end()) {
        if (tokens.depth() == 0 && tokens.is("engine")) into.engine = find_engine(tokens);
        if (tokens.accept(".") || !tokens.accept("select table values"))
            tokens.take();
        else if (!tokens.is("less in"))
            into.has_query = true;
    }
    if (into.has_query) into.effect = row_effect::changes_values;
}

void read_drop_statement(token_reader& tokens, statement& into) {
    into.drops_index = tokens.is("index");
    if (into.drops_index) return read_index_table(tokens, into);
    const bool is_database = tokens.accept("database schema");
    if (!is_database && !tokens.accept("table tables")) return;
    into.is = is_database ? verb::drop_database : verb::drop;
    tokens.skip("if exists");
    if (is_database) into.name = tokens.take().text;
    for (bool has_more = !is_database; has_more; has_more = tokens.accept(","))
        add_table(tokens, into);
}

void read_rebuild(token_reader& tokens, statement& into) {
    const bool repairs = tokens.is("repair");
    tokens.take();
    if (!tokens.accept("table tables")) return;
    into.is = verb::rebuild;
    if (repairs) into.effect = row_effect::replaces_rows;
    for (bool has_more = true; has_more; has_more = tokens.accept(","))
        add_table(tokens, into);
}

void read_rename(token_reader& tokens, statement& into) {
    if (!tokens.accept("table tables")) return;
    into.is = verb::rename;
    tokens.skip("if exists");
    for (bool has_more = true; has_more; has_more = tokens.accept(",")) {
        auto former = tokens.take_table();
        if (tokens.find("to")) tokens.take();
        auto name = tokens.take_table();
        if (former && name) into.renames.emplace_back(std::move(*former), std::move(*name));
    }
}

std::vector<std::string> read_name_list(token_reader& tokens) {
    std::vector<std::string> out;
    while (tokens.accept("( ,"))
        out.push_back(tokens.take().text);
    tokens.accept(")");
    return out;
}

// All tables of an UPDATE or DELETE before `end`, since a join may write any of them.
void read_joined_tables(token_reader& tokens, std::string_view end, statement& into) {
    tokens.skip("low_priority ignore");
    bool has_join = false;
    for (bool expects_table = true; !tokens.at_end() && (tokens.depth() > 0 || !tokens.is(end));) {
        has_join |= tokens.is("join straight_join");
        // After a join, USING lists columns.
        if (has_join && tokens.accept("using"))
            read_name_list(tokens);
        else if (tokens.accept("from using join straight_join ,"))
            expects_table = true;
        else if (tokens.is("(") || !std::exchange(expects_table, false))
            tokens.take();
        else
            add_table(tokens, into);
    }
}

void read_write(token_reader& tokens, statement& into) {
    into.is = verb::write;
    if (tokens.is("with")) tokens.find("update delete");
    if (tokens.accept("update")) return read_joined_tables(tokens, "set", into);
    if (tokens.accept("delete")) {
        tokens.skip("low_priority quick ignore history");
        return read_joined_tables(tokens, "where order limit", into);
    }
    if (tokens.accept("load") && tokens.find("table")) tokens.take();
    tokens.skip("insert replace low_priority delayed high_priority ignore into");
    add_table(tokens, into);
}

// The server writes X'..',X'..',FORMAT.
void read_xa(token_reader& tokens, statement& into) {
    if (tokens.is("start begin")) into.is = verb::begin;
    if (tokens.is("commit")) into.is = verb::xa_commit;
    if (tokens.is("rollback")) into.is = verb::xa_rollback;
    for (std::string_view separator; !tokens.at_end();) {
        const auto next = tokens.take();
        if (next.is == token_reader::kind::string)
            into.name.append(std::exchange(separator, ",")).append(base::lower(next.text));
    }
}

void read_savepoint(token_reader& tokens, verb is, statement& into) {
    into.is = is;
    into.name = base::lower(tokens.take().text);
}

std::set<std::string> read_calls(token_reader tokens) {
    using enum token_reader::kind;
    std::set<std::string> out;
    while (!tokens.at_end()) {
        auto next = tokens.take();
        if ((next.is == word || next.is == quoted_name) && tokens.is("("))
            out.insert(std::move(next.text));
    }
    return out;
}

bool has_hash_name(token_reader tokens) {
    while (!tokens.at_end()) {
        const auto next = tokens.take();
        if (next.is != token_reader::kind::string && is_hash_name(next.text)) return true;
    }
    return false;
}

// A name is followed by its type, and that by an attribute or the end of the definition.
declared_types read_declared_types(token_reader tokens) {
    constexpr std::pair<std::string_view, column_kind> types[] = {
        {"uuid", column_kind::uuid}, {"inet4", column_kind::inet4}, {"inet6", column_kind::inet6}};
    constexpr std::string_view followers =
        ", ) ; not null default primary unique key comment after first invisible check references "
        "as generated";
    declared_types out;
    while (!tokens.at_end()) {
        const bool may_be_name = !tokens.is("( ) , . add after as column default drop to");
        const auto name = tokens.take().text;
        if (may_be_name && tokens.is("binary")) out[base::lower(name)] = column_kind::binary;
        for (const auto& [word, kind] : types) {
            if (!may_be_name || !tokens.is(word)) continue;
            auto rest = tokens;
            rest.take();
            if (rest.at_end() || rest.is(followers)) out[base::lower(name)] = kind;
        }
    }
    return out;
}

}  // namespace

statement read_statement(token_reader tokens) {
    // After PREPARE or SET STATEMENT, the server may log another sql_mode than it has parsed with.
    tokens.choose_escapes();
    auto whole = tokens;
    statement out;
    // MariaDB's SET STATEMENT variable = value FOR statement, which may be nested.
    while (tokens.accept("set")) {
        if (!(tokens.is("statement") && tokens.find("for") && tokens.accept("for"))) return out;
    }
    // MariaDB's ANALYZE runs the statement.
    if (tokens.accept("analyze")) tokens.skip("format = json");
    if (tokens.is("begin commit")) {
        out.is = tokens.is("begin") ? verb::begin : verb::commit;
    } else if (tokens.accept("rollback")) {
        out.is = verb::rollback;
        if (tokens.accept("to")) read_savepoint(tokens, verb::rollback_to, out);
    } else if (tokens.accept("savepoint")) {
        read_savepoint(tokens, verb::savepoint, out);
    } else if (tokens.accept("xa")) {
        read_xa(tokens, out);
    } else if (tokens.accept("truncate")) {
        out.is = verb::truncate;
        tokens.accept("table");
        add_table(tokens, out);
    } else if (tokens.accept("alter")) {
        read_alter(tokens, out);
    } else if (tokens.accept("create")) {
        read_create(tokens, out);
    } else if (tokens.accept("drop")) {
        read_drop_statement(tokens, out);
    } else if (tokens.is("optimize repair")) {
        read_rebuild(tokens, out);
    } else if (tokens.accept("rename")) {
        read_rename(tokens, out);
    } else if (tokens.is("insert replace update delete load with")) {
        read_write(tokens, out);
        if (out.tables.empty()) out.is = verb::call;
    } else if (tokens.is("select do call")) {
        out.is = verb::call;
    }
    if (out.is >= verb::truncate && out.is <= verb::rename && out.tables.empty() &&
        out.renames.empty())
        out.is = verb::call;
    if (out.is == verb::write || out.has_query) out.calls = read_calls(whole);
    if (out.is == verb::create || out.is == verb::alter) {
        // A parent without a database is in that of its child.
        whole.use_database(out.tables.front().database);
        out.has_hash_name = has_hash_name(whole);
        out.foreign_keys = read_cascading_keys(whole);
        if (whole.is_mariadb()) out.types = read_declared_types(whole);
    }
    return out;
}

std::vector<std::string> read_column_names(token_reader tokens) {
    std::vector<std::string> out;
    while (!tokens.at_end()) {
        const bool begins_item = tokens.is(tokens.depth() == 0 ? "(" : ",") && tokens.depth() <= 1;
        const bool ends_list = tokens.depth() == 1 && tokens.is(")");
        if (ends_list) break;
        tokens.take();
        if (begins_item && !tokens.is("primary unique key constraint fulltext spatial"))
            out.push_back(tokens.peek().text);
    }
    return out;
}

std::vector<cascading_key> read_cascading_keys(token_reader tokens) {
    std::vector<cascading_key> out;
    for (cascading_key next; !tokens.at_end();) {
        if (tokens.accept("constraint")) {
            if (!tokens.is("foreign")) next.name = tokens.take().text;
        } else if (tokens.accept("foreign")) {
            if (tokens.find("(")) next.columns = read_name_list(tokens);
        } else if (!tokens.is("references") && tokens.take().text == ",") {
            next = {};
        }
        if (!tokens.accept("references")) continue;
        auto key = std::exchange(next, {});
        key.parent = tokens.take_table().value_or(table_name());
        key.parent_columns = read_name_list(tokens);
        if (key.parent_columns.empty()) key.parent_columns.emplace_back(unnamed_columns);
        tokens.skip("match full partial simple");
        while (tokens.accept("on")) {
            const bool is_delete = tokens.is("delete");
            tokens.take();
            key.deletes |= is_delete && tokens.is("cascade");
            key.sets_on_delete |= is_delete && tokens.is("set");
            key.sets_on_update |= !is_delete && tokens.is("cascade set");
            tokens.skip("cascade set null default restrict no action");
        }
        if (key.deletes || key.sets_on_delete || key.sets_on_update) out.push_back(std::move(key));
    }
    return out;
}

}  // namespace weir::connectors::mysql
