#include "connectors/postgres/sink/table_tree.hpp"

#include <algorithm>

#include "base/text/ascii.hpp"
#include "base/text/lists.hpp"
#include "connectors/postgres/database/table_parts.hpp"
#include "connectors/postgres/sink/part_sql.hpp"

namespace weir::connectors::postgres {
namespace {

// The statements that drop the foreign keys to a table, and free its sequences that other tables
// use.
constexpr auto release_query = R"(
SELECT string_agg(sql, '') AS sql FROM (
  SELECT format('ALTER TABLE %s DROP CONSTRAINT %I; ', conrelid::regclass, conname) AS sql
  FROM pg_constraint WHERE confrelid = $1::oid AND conparentid = 0
  UNION SELECT format('ALTER SEQUENCE %s OWNED BY NONE; ', seqrelid::regclass) FROM pg_depend own
  JOIN pg_sequence ON seqrelid = own.objid AND own.classid = 'pg_class'::regclass
  JOIN pg_depend used ON used.refobjid = seqrelid AND used.classid = 'pg_attrdef'::regclass
  JOIN pg_attrdef d ON d.oid = used.objid AND adrelid <> $1::oid
  WHERE own.refclassid = 'pg_class'::regclass AND own.refobjid = $1::oid AND own.deptype = 'a') s)";

std::string alter_table(const target_name& table) {
    return "ALTER TABLE " + table.quoted() + " ";
}

std::string link_statement(const target_name& child, const target_name& parent,
                           const std::string& bound) {
    if (bound.empty()) return alter_table(child) + "INHERIT " + parent.quoted();
    return alter_table(parent) + "ATTACH PARTITION " + child.quoted() + " " + bound;
}

std::string unlink_statement(const target_name& child, const target_name& parent,
                             const std::string& bound) {
    if (bound.empty()) return alter_table(child) + "NO INHERIT " + parent.quoted();
    return alter_table(parent) + "DETACH PARTITION " + child.quoted();
}

// The statements after which the two tables have columns that a link accepts.
std::string column_statements(const target_table& child, const target_table& parent,
                              const table_outline& outline) {
    std::string out;
    const auto add = [&](const target_table& table, const target_column& column) {
        out += alter_table(table.name) + "ADD COLUMN " + column.declaration() + "; ";
    };
    for (const auto& each : parent.columns) {
        const auto index = child.index_of(each.name);
        if (!index && each.is_generated && parent.is_partitioned) continue;
        if (!index) add(child, each);
        if (each.is_required && !(index && child.columns[*index].is_required))
            out += alter_table(child.name) + "ALTER COLUMN " + each.quoted + " SET NOT NULL; ";
    }
    for (const auto& each : child.columns) {
        if (parent.is_partitioned && !parent.index_of(each.name) && outline.find(each.name))
            add(parent, each);
    }
    return out;
}

// Two servers may print the same expression differently, so only columns and strategies count.
bool are_different_keys(std::string one, std::string other) {
    for (auto* each : {&one, &other}) {
        std::erase(*each, '"');
        *each = without_public(base::lower(*each));
    }
    if (std::ranges::count(one, '(') == 1 || std::ranges::count(other, '(') == 1)
        return one != other;
    return one.substr(0, one.find('(')) != other.substr(0, other.find('('));
}

}  // namespace

refusal try_change(target_database& database, const std::string& sql, const sdk::host& host) {
    // A table with pending checks cannot be altered.
    if (auto checked = database.check_constraints(); !checked)
        return std::unexpected(checked.error());
    const auto done = database.alter(sql);
    if (done) host.info("changed the target: " + sql);
    if (done) return "";
    if (!is_refusal(done.error())) return std::unexpected(done.error());
    return done.error().text + "; the sink tried: " + sql + ";";
}

refusal try_change(target_database& database, const target_table& table, const std::string& sql,
                   const sdk::host& host) {
    // The lock for a new index lets readers pass.
    if (auto locked = database.lock_parent(sql.starts_with("CREATE") ? "" : table.top()); !locked)
        return std::unexpected(locked.error());
    return try_change(database, sql, host);
}

database_result<void> as_obstacle(const refusal& refused) {
    if (!refused) return std::unexpected(refused.error());
    if (!refused->empty()) return obstacle(*refused);
    return {};
}

refusal rename_table(target_database& database, const std::array<target_name, 2>& names,
                     const sdk::host& host) {
    auto [from, to] = names;
    std::vector<std::string> statements;
    const auto rename = [&](const std::string& name) {
        if (from.table != name)
            statements.push_back(alter_table(from) + "RENAME TO " + connection::identifier(name));
        from.table = name;
    };
    if (from.schema != to.schema) {
        if (auto made = database.create_schema(to.schema); !made)
            return std::unexpected(made.error());
        // Each schema may have another table with the name that this one has in the other.
        if (from.table != to.table) rename("weir_moving");
        statements.push_back(alter_table(from) + "SET SCHEMA " + connection::identifier(to.schema));
        from.schema = to.schema;
    }
    rename(to.table);
    return try_change(database, base::join(statements, "; "), host);
}

database_result<std::vector<table_tree::link>> table_tree::links_of(const target_name& table) {
    const auto found = database_.session().query_prepared(
        "SELECT nspname, p.relname, pg_get_expr(c.relpartbound, c.oid) AS bound FROM pg_inherits "
        "JOIN pg_class c ON c.oid = inhrelid JOIN pg_class p ON p.oid = inhparent JOIN "
        "pg_namespace n ON n.oid = p.relnamespace WHERE c.relname = $2 AND c.relnamespace = "
        "(SELECT oid FROM pg_namespace WHERE nspname = $1)",
        {table.schema, table.table});
    if (!found) return std::unexpected(found.error());
    std::vector<link> out;
    for (const auto& row : *found)
        out.push_back({{row.string("nspname"), row.string("relname")}, row.string("bound")});
    return out;
}

database_result<std::vector<target_name>> table_tree::family_of(const std::string& table) {
    const auto found = database_.session().query(
        "WITH RECURSIVE down(id) AS (SELECT to_regclass($1)::oid UNION SELECT inhrelid FROM down "
        "JOIN pg_inherits ON inhparent = id) SELECT nspname, relname FROM down JOIN pg_class c ON "
        "c.oid = id JOIN pg_namespace n ON n.oid = relnamespace",
        {table});
    if (!found) return std::unexpected(found.error());
    std::vector<target_name> out;
    for (const auto& row : *found)
        out.push_back({row.string("nspname"), row.string("relname")});
    return out;
}

database_result<bool> table_tree::has_leaves(const target_table& table) {
    const auto found = database_.session().query(
        "SELECT FROM pg_partition_tree($1::oid) JOIN pg_class c ON c.oid = relid WHERE relkind <> "
        "'p' LIMIT 1",
        {std::to_string(table.id)});
    if (!found) return std::unexpected(found.error());
    return !found->empty();
}

refusal table_tree::find_foreign_rows(const std::set<std::string>& quoted_names) {
    const auto found = database_.session().query(
        "WITH known AS (SELECT to_regclass(name)::oid AS id FROM regexp_split_to_table($1, "
        "E'\\x01') "
        "name WHERE name <> '') SELECT inhparent::regclass AS parent, inhrelid::regclass AS child "
        "FROM pg_inherits JOIN known ON id = inhparent JOIN pg_class c ON c.oid = inhrelid JOIN "
        "pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p') AND nspname !~ "
        "'^_timescaledb' AND NOT EXISTS (SELECT FROM known WHERE id = c.oid) AND NOT EXISTS "
        "(SELECT "
        "FROM " +
            state_table(options_, "tables") +
            " WHERE target_schema = nspname AND target_table = relname) AND has_table_privilege("
            "c.oid, 'SELECT') AND (SELECT relkind = 'r' OR EXISTS (SELECT FROM pg_inherits JOIN "
            "known ON id = inhrelid WHERE inhparent = p.oid) FROM pg_class p WHERE p.oid = "
            "inhparent)",
        {base::join(quoted_names, "\x01")});
    if (!found) return std::unexpected(found.error());
    for (const auto& row : *found) {
        const auto child = row.string("child");
        const auto rows = database_.session().query("SELECT FROM " + child + " LIMIT 1");
        if (!rows) return std::unexpected(rows.error());
        if (rows->empty()) continue;
        std::string text = "table " + row.string("parent");
        return text.append(" has the rows of ")
            .append(child)
            .append(", which the sink does not copy from the source; detach or drop that table");
    }
    return "";
}

database_result<std::vector<target_name>> table_tree::ancestors_of(target_name table,
                                                                   std::size_t count_max) {
    std::vector<target_name> out;
    while (out.size() < count_max) {
        const auto links = links_of(table);
        if (!links) return std::unexpected(links.error());
        if (links->empty() || links->front().bound.empty()) break;
        table = out.emplace_back(links->front().parent);
    }
    return out;
}

refusal table_tree::detach(const target_name& table) {
    const auto links = links_of(table);
    if (!links) return std::unexpected(links.error());
    if (links->empty() || links->front().bound.empty()) return "";
    const auto& [parent, bound] = links->front();
    return try_change(database_, unlink_statement(table, parent, bound), host_);
}

refusal table_tree::leave_all(const target_name& table) {
    const auto links = links_of(table);
    if (!links) return std::unexpected(links.error());
    std::vector<std::string> statements;
    for (const auto& each : *links)
        statements.push_back(unlink_statement(table, each.parent, each.bound));
    return links->empty() ? "" : try_change(database_, base::join(statements, "; "), host_);
}

refusal table_tree::drop(const target_table& table) {
    const auto before = database_.session().query_row(release_query, {std::to_string(table.id)});
    if (!before) return std::unexpected(before.error());
    return try_change(database_, before->string("sql") + "DROP TABLE " + table.name.quoted(),
                      host_);
}

refusal table_tree::leave_former(const target_name& table, const outline_change& change) {
    if (!change.now.parents || !options_.alters_tables() || !options_.names_parents()) return "";
    // The former table of this name was gone when its last definition was written.
    if (!change.before.parents)
        return change.before.is_ordered && change.before.id != change.now.id ? leave_all(table)
                                                                             : "";
    if (change.before.parents == change.now.parents) return "";
    // The links of a parent are compared only while the table is still below it.
    const auto& parents = *change.now.parents;
    auto child = table;
    for (std::size_t level = 0; level < change.before.parents->size(); ++level) {
        const auto& before = (*change.before.parents)[level];
        const auto now = std::ranges::find(parents, before.id, &outline_parent::id);
        const bool is_in_place =
            now != parents.end() &&
            (before.bound.empty() || now == parents.begin() + std::ptrdiff_t(level));
        const auto links = links_of(child);
        if (!links) return std::unexpected(links.error());
        const auto parent = (now != parents.end() ? *now : before).target(options_);
        for (const auto& each : *links) {
            if (each.parent != parent && each.parent != before.target(options_)) continue;
            const bool is_right = is_in_place && each.parent == parent &&
                                  (now->bound == before.bound || now->bound == each.bound);
            if (is_right) continue;
            if (auto locked = database_.lock_parent(each.parent.quoted()); !locked)
                return std::unexpected(locked.error());
            auto refused =
                try_change(database_, unlink_statement(child, each.parent, each.bound), host_);
            if (refused != "") return refused;
        }
        if (before.bound.empty()) continue;
        if (!is_in_place) break;
        child = parent;
    }
    return "";
}

// The source may have replaced a parent by one with another partition key.
refusal table_tree::drop_replaced(const outline_parent& parent) {
    if (parent.partitioning.empty() || !options_.follows_columns()) return "";
    const auto name = parent.target(options_);
    const auto found = database_.session().query(
        "SELECT pg_get_partkeydef(oid) AS key, EXISTS (SELECT FROM pg_inherits WHERE inhparent = "
        "c.oid) AS has_children FROM pg_class c WHERE oid = to_regclass($1) AND relkind = 'p'",
        {name.quoted()});
    if (!found) return std::unexpected(found.error());
    if (found->empty() || !are_different_keys(found->front().string("key"), parent.partitioning))
        return "";
    const auto sql = "DROP TABLE " + name.quoted();
    if (options_.mirrors() && !found->front().is_true("has_children"))
        return try_change(database_, sql, host_);
    return "it is partitioned by " + found->front().string("key") + ", but in the source by " +
           parent.partitioning + "; detach the partitions that you need, and run: " + sql + ";";
}

// Without NOT NULL, which only some partitions may have; see parent_parts.
refusal table_tree::create_parent(const target_table& child, const outline_parent& parent,
                                  const table_outline& outline) {
    const auto name = parent.target(options_);
    if (auto why = options_.refusal_of(name); !why.empty()) return why;
    const auto declare = [](const target_column& each) { return each.declaration(); };
    const bool has_generated = std::ranges::any_of(child.columns, &target_column::is_generated);
    auto sql = "CREATE TABLE " + name.quoted() + " (" +
               (has_generated ? "LIKE " + child.name.quoted() + " INCLUDING GENERATED"
                              : base::join(child.columns, ", ", declare));
    if (!parent.key.empty() && parent.key == outline.key && child.index_for(parent.key) != nullptr)
        sql += ", PRIMARY KEY (" + quoted_list(parent.key) + ")";
    sql += ") PARTITION BY " + parent.partitioning;
    if (!options_.creates_tables() || !options_.alters_tables())
        return "schema.evolution does not allow it; run: " + sql + ";";
    if (auto made = database_.create_schema(name.schema); !made)
        return is_refusal(made.error()) ? refusal(made.error().text)
                                        : std::unexpected(made.error());
    return try_change(database_, sql, host_);
}

refusal table_tree::attach(const target_table& child, const target_table& parent,
                           const std::string& bound, const table_outline* fitted) {
    const auto sql = link_statement(child.name, parent.name, bound);
    if (!options_.alters_tables()) return "schema.evolution does not allow it; run: " + sql + ";";
    if (fitted == nullptr) return try_change(database_, sql, host_);
    auto parts = read_table_parts(database_.session(), {child.id, parent.id});
    if (!parts) return std::unexpected(parts.error());
    auto changes = column_statements(child, parent, *fitted);
    for (const auto& each : (*parts)[parent.id]) {
        const bool is_needed =
            each.kind == part_kind::generated
                ? !child.index_of(each.name)
                : each.kind == part_kind::check && !part_named((*parts)[child.id], each.name);
        if (!is_needed || !parent.is_partitioned) continue;
        changes +=
            add_statement(each, child.name.quoted()) + (each.is_required ? " NOT NULL; " : "; ");
    }
    return try_change(database_, changes + sql, host_);
}

database_result<void> table_tree::place_below(const target_name& child,
                                              const outline_parent& parent,
                                              const table_outline& outline, bool fits_columns,
                                              placement& into) {
    const auto name = parent.target(options_);
    const auto links = links_of(child);
    if (!links) return std::unexpected(links.error());
    // The user may have put a partition elsewhere.
    if (parent.bound.empty() ? std::ranges::count(*links, name, &link::parent) > 0
                             : !links->empty())
        return {};
    const auto replaced = drop_replaced(parent);
    if (!replaced) return std::unexpected(replaced.error());
    if (!replaced->empty()) {
        into.obstacle =
            "table " + name.text() + " lacks the rows of " + child.text() + ": " + *replaced;
        return {};
    }
    const auto below = read_target_table(database_.session(), child);
    auto above = below ? read_target_table(database_.session(), name) : below;
    if (!above) return std::unexpected(above.error());
    if (!*below || !(*below)->is_table || name == child) return {};
    if (!*above && parent.bound.empty()) return {};  // it is not captured, or not defined yet
    if (!*above) {
        const auto refused = create_parent(**below, parent, outline);
        if (!refused) return std::unexpected(refused.error());
        if (!refused->empty())
            into.missing_parent =
                "the target lacks the partitioned table " + name.text() + ": " + *refused;
        if (!refused->empty()) return {};
        above = read_target_table(database_.session(), name);
        if (!above) return std::unexpected(above.error());
    }
    if (!(*above)->is_table) return {};  // a view of the user's
    if ((*above)->is_partitioned == parent.bound.empty()) {
        into.obstacle = "table " + name.text() + " lacks the rows of " + child.text() +
                        ", because only one side has it partitioned; if nothing needs it, run: "
                        "DROP TABLE " +
                        name.quoted() + ";";
        return {};
    }
    const auto refused = attach(**below, **above, parent.bound, fits_columns ? &outline : nullptr);
    if (!refused) return std::unexpected(refused.error());
    into.has_changed |= refused->empty();
    // A user who makes the tables may have left out the inheritance on purpose.
    const bool only_warns = parent.bound.empty() && !options_.alters_tables();
    if (!refused->empty())
        (only_warns ? into.missing_parent : into.obstacle) =
            "table " + name.text() + " lacks the rows of " + child.text() + ": " + *refused;
    return {};
}

database_result<table_tree::placement> table_tree::place(const target_name& table,
                                                         const table_outline& outline,
                                                         bool fits_columns) {
    placement out;
    if (!outline.parents || !options_.names_parents()) return out;
    auto child = table;
    for (const auto& parent : *outline.parents) {
        if (auto done = place_below(child, parent, outline, fits_columns, out); !done)
            return std::unexpected(done.error());
        if (!out.obstacle.empty() || !out.missing_parent.empty()) break;
        if (!parent.bound.empty()) child = parent.target(options_);
    }
    return out;
}

}  // namespace weir::connectors::postgres
