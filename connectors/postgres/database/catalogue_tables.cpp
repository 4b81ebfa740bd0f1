// Reads table definitions from the system catalogues.
#include <algorithm>
#include <ranges>
#include <unordered_map>
#include <unordered_set>

#include "base/text/lists.hpp"
#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/database/type_sql.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

constexpr std::string_view table_columns =
    "c.oid, n.nspname, c.relname, c.relkind, c.relispartition, c.relreplident, c.relpersistence, "
    "c.reltuples, has_schema_privilege(n.oid, 'USAGE') AS may_enter, "
    "pg_has_role(c.relowner, 'USAGE') AS owned, row_security_active(c.oid) AS hides_rows, "
    "c.relkind = 'r' AND c.relhassubclass AS has_children, "
    "CASE WHEN c.relispartition THEN ARRAY(SELECT relid::oid FROM pg_partition_ancestors(c.oid)) "
    "END AS ancestors, ";
constexpr std::string_view table_sources =
    "FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', 'p') ";

// column::collation of pg_attribute a.
constexpr std::string_view collation_column =
    "CASE WHEN a.attcollation = 0 THEN 'b' ELSE (SELECT CASE WHEN NOT o.collisdeterministic "
    "THEN 'n' WHEN CASE o.collprovider WHEN 'b' THEN 'C' WHEN 'd' THEN (SELECT "
    "CASE to_jsonb(db) ->> 'datlocprovider' WHEN 'b' THEN 'C' WHEN 'i' THEN '' "
    "ELSE db.datcollate::text END FROM pg_database db WHERE db.datname = current_database()) "
    "WHEN 'c' THEN o.collcollate::text END ~* '^(C|POSIX|C[.]utf-?8)$' THEN 'b' ELSE 'l' END "
    "FROM pg_collation o WHERE o.oid = a.attcollation) END AS collation, ";

// The partition_links of pg_class c.
constexpr std::string_view links_column =
    "CASE WHEN c.relispartition THEN ARRAY(SELECT i.xmin::text FROM pg_partition_ancestors(c.oid) "
    "WITH ORDINALITY a(id, depth) JOIN pg_inherits i ON i.inhrelid = id ORDER BY depth) END AS "
    "links ";

partition_links links_in(const named_row& row) {
    partition_links out;
    for (const auto& each : row.array("links"))
        out.push_back(number_from<std::uint32_t>(each));
    return out;
}

// A table before it is known whether it is of interest.
struct listed_table {
    table_facts facts;
    bool is_partition = false;
    std::vector<string> ancestors;  // itself, its parent ... the root
};

replica_identity identity_from(char letter) {
    switch (letter) {
        case 'n':
            return replica_identity::nothing;
        case 'f':
            return replica_identity::full;
        case 'i':
            return replica_identity::index;
        default:
            return replica_identity::by_default;
    }
}

listed_table listed_from(const named_row& row) {
    listed_table out;
    auto& facts = out.facts;
    facts.of.id = row.number<oid>("oid");
    facts.of.schema = row.text("nspname");
    facts.of.table = row.text("relname");
    facts.kind = row.letter("relkind", 'r');
    out.is_partition = row.is_true("relispartition");
    facts.is_leaf = out.is_partition && facts.kind == 'r';
    facts.of.identity = identity_from(row.letter("relreplident", 'd'));
    facts.logged = row.letter("relpersistence", 'p') == 'p';
    facts.rows = row.number<double>("reltuples", -1);
    facts.may_enter = row.is_true("may_enter");
    facts.can_select = facts.may_enter;
    facts.owned = row.is_true("owned");
    facts.hides_rows = row.is_true("hides_rows");
    facts.has_children = row.is_true("has_children");
    facts.links = links_in(row);
    out.ancestors = row.array("ancestors");
    return out;
}

using tables_by_id = std::unordered_map<oid, table_facts*>;

database_result<void> read_sizes(sql_session& on, const string& ids, const tables_by_id& into) {
    const auto got =
        query_tables(on,
                     "SELECT c.oid, pg_relation_size(c.oid) AS bytes, "
                     "pg_relation_size(c.oid) / current_setting('block_size')::int8 AS pages, "
                     "pg_relation_filenode(c.oid) AS file "
                     "FROM pg_class c WHERE c.oid = ANY ($1::oid[]) AND c.relkind = 'r'",
                     ids);
    if (!got) return std::unexpected(got.error());
    for (const auto& row : *got) {
        const auto found = into.find(row.number<oid>("oid"));
        if (found == into.end()) continue;
        found->second->bytes = row.number<std::int64_t>("bytes");
        found->second->pages = row.number<std::int64_t>("pages");
        found->second->file = row.number<std::uint32_t>("file");
    }
    return {};
}

database_result<void> read_columns(sql_session& on, const string& ids, const tables_by_id& into) {
    const auto got = query_tables(
        on,
        "SELECT a.attrelid, a.attname, a.atttypid, a.atttypmod, a.attnotnull, a.attnum, "
        "coalesce(d.xmin, a.xmin) AS xmin, a.atthasmissing, c.relfilenode, c.reltoastrelid, " +
            string(collation_column) +
            "array_to_string(a.attmissingval, '') AS missing, "
            "nullif(nullif(a.attcollation, 0), 100)::regcollation AS collation_name, "
            // With a table, each call takes time for all its columns. A default names none.
            "a.attgenerated, pg_get_expr(d.adbin, CASE a.attgenerated WHEN '' THEN 0 ELSE "
            "d.adrelid END) AS initial, "
            "has_column_privilege(a.attrelid, a.attnum, 'SELECT') AS can_select FROM pg_attribute "
            "a "
            "JOIN pg_class c ON c.oid = a.attrelid "
            "LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum "
            "WHERE a.attrelid = ANY ($1::oid[]) AND a.attnum > 0 AND NOT a.attisdropped "
            "ORDER BY a.attrelid, a.attnum",
        ids);
    if (!got) return std::unexpected(got.error());
    for (const auto& row : *got) {
        const auto found = into.find(row.number<oid>("attrelid"));
        if (found == into.end()) continue;
        column each;
        each.name = row.text("attname");
        each.type = row.number<oid>("atttypid");
        each.modifier = row.number<std::int32_t>("atttypmod", -1);
        each.not_null = row.is_true("attnotnull");
        auto& table = *found->second;
        each.collation = row.letter("collation", 'b');
        each.number = row.number<std::int16_t>("attnum");
        table.versions.push_back({.name = each.name,
                                  .number = each.number,
                                  .written_by = row.number<std::uint32_t>("xmin"),
                                  .fills_old_rows = row.is_true("atthasmissing"),
                                  .missing = row.string("missing"),
                                  .collation = row.string("collation_name")});
        table.versions_file = row.number<std::uint32_t>("relfilenode");
        table.toast = row.number<oid>("reltoastrelid");
        const auto generated = row.text("attgenerated");
        if (!generated.empty()) {
            each.generated = true;
            table.generated.push_back(each.name);
            if (generated == "s") table.stored.push_back({table.of.columns.size(), each});
            continue;
        }
        if (const auto initial = row.at("initial")) each.initial = string(*initial);
        if (!row.is_true("can_select")) {
            table.unreadable.push_back(each.name);
            table.can_select = false;
        }
        table.of.columns.push_back(std::move(each));
    }
    return {};
}

// The enums and composite types in each table's columns, also within arrays, domains, ranges and
// other composite types. Their labels and attributes decide the text of stored values.
database_result<void> read_labels(sql_session& on, const string& ids, const tables_by_id& into) {
    const auto got = query_tables(
        on,
        "WITH RECURSIVE down(attrelid, id) AS (SELECT attrelid, atttypid FROM pg_attribute WHERE "
        "attrelid = ANY ($1::oid[]) AND atttypid >= 16384 UNION SELECT down.attrelid, part.id "
        "FROM down JOIN pg_type n ON n.oid = down.id, " +
            string(parts_of_type) +
            " WHERE part.id >= 16384) "
            "SELECT attrelid, e.xmin, e.oid, NULL AS number FROM down JOIN pg_enum e ON enumtypid "
            "= id "
            "UNION ALL SELECT down.attrelid, a.xmin, id, CASE WHEN attisdropped THEN 0 ELSE attnum "
            "END "
            "FROM down JOIN pg_type t ON t.oid = id "
            "JOIN pg_attribute a ON a.attrelid = typrelid AND attnum > 0 ORDER BY 1, 3",
        ids);
    if (!got) return std::unexpected(got.error());
    for (const auto& row : *got) {
        auto& table = *into.at(row.number<oid>("attrelid"));
        const auto writer = row.number<std::uint32_t>("xmin");
        if (!row.at("number")) {
            table.label_writers.push_back(writer);
            continue;
        }
        const auto number = row.number<std::uint32_t>("number");
        table.attribute_writers.push_back(writer);
        table.attributes += number * number;
    }
    return {};
}

// A rewrite also builds each index again, whereas other DDL writes only the table's own row.
database_result<void> read_file_writers(sql_session& on, const string& ids,
                                        const tables_by_id& into) {
    const auto got = query_tables(
        on,
        "SELECT c.oid, coalesce((SELECT x.xmin FROM pg_index JOIN pg_class x ON x.oid = indexrelid "
        "WHERE indrelid = c.oid ORDER BY x.oid LIMIT 1), c.xmin) AS xmin FROM pg_class c "
        "WHERE c.oid = ANY ($1::oid[]) AND c.relfilenode NOT IN (0, c.oid)",
        ids);
    if (!got) return std::unexpected(got.error());
    for (const auto& row : *got)
        into.at(row.number<oid>("oid"))->file_written_by = row.number<std::uint32_t>("xmin");
    return {};
}

database_result<void> read_ancestors(sql_session& on, const string& ids, const tables_by_id& into) {
    const auto got = query_tables(
        on,
        "WITH RECURSIVE link AS NOT MATERIALIZED (SELECT inhrelid, inhparent, "
        "to_jsonb(i) ->> 'inhdetachpending' IS NOT DISTINCT FROM 'true' AS leaves "
        "FROM pg_inherits i), up(id, above, depth, leaves) AS (SELECT inhrelid, inhparent, 1, "
        "leaves FROM link WHERE inhrelid = ANY ($1::oid[]) UNION SELECT up.id, i.inhparent, "
        "depth + 1, up.leaves OR i.leaves FROM up JOIN link i ON i.inhrelid = up.above) "
        "SELECT up.id, c.oid, n.nspname, c.relname, ARRAY(SELECT attnum || ' ' || attname "
        "FROM pg_attribute WHERE attrelid = c.oid AND attnum > 0 AND NOT attisdropped) AS columns,"
        " (SELECT pg_get_expr(p.relpartbound, p.oid) FROM pg_class p JOIN pg_inherits i "
        "ON i.inhrelid = p.oid WHERE p.oid = up.id AND i.inhparent = c.oid) AS bound, depth, "
        "pg_get_partkeydef(c.oid) AS partitioning, pg_get_expr(c.relpartbound, c.oid) AS "
        "own_bound, "
        "ARRAY(SELECT attname FROM pg_constraint, unnest(conkey) WITH ORDINALITY k(number, place), "
        "pg_attribute WHERE conrelid = c.oid AND contype = 'p' AND attrelid = c.oid "
        "AND attnum = number ORDER BY place) AS key, ARRAY(SELECT attname FROM pg_attribute WHERE "
        "attrelid = c.oid AND attnum > 0 AND attnotnull) AS required, "
        "(SELECT conname FROM pg_constraint WHERE conrelid = c.oid AND contype = 'p') AS key_name, "
        "leaves, c.oid IN (SELECT relid::oid FROM pg_class f, pg_partition_ancestors(f.oid) "
        "WHERE f.relkind = 'f' AND f.relispartition) AS has_foreign "
        "FROM (SELECT id, above, min(depth) AS depth, bool_or(leaves) AS leaves FROM up "
        "GROUP BY 1, 2) up JOIN pg_class c ON c.oid = up.above "
        "JOIN pg_namespace n ON n.oid = c.relnamespace ORDER BY c.oid",
        ids);
    if (!got) return std::unexpected(got.error());
    for (const auto& row : *got) {
        auto& above = into.at(row.number<oid>("id"))->ancestors.emplace_back();
        above.id = row.number<oid>("oid");
        above.schema = row.text("nspname");
        above.table = row.text("relname");
        above.bound = row.text("bound");
        above.depth = row.number<int>("depth");
        above.partitioning = row.text("partitioning");
        above.own_bound = row.text("own_bound");
        above.primary_key = row.array("key");
        above.primary_key_name = row.text("key_name");
        above.is_detach_pending = row.is_true("leaves");
        above.has_foreign_partition = row.is_true("has_foreign");
        above.required = row.array("required");
        for (const auto& each : row.array("columns"))
            above.columns.emplace_back(each.substr(each.find(' ') + 1),
                                       number_from<std::int16_t>(each));
    }
    return {};
}

bool has(const std::vector<string>& names, const string& name) {
    return std::ranges::find(names, name) != names.end();
}

// None where one is not among the columns.
std::vector<std::uint16_t> places_of(const std::vector<string>& names, const relation& in) {
    std::vector<std::uint16_t> out;
    for (const auto& name : names) {
        const auto found = std::ranges::find(in.columns, name, &column::name);
        if (found == in.columns.end()) return {};
        out.push_back(static_cast<std::uint16_t>(found - in.columns.begin()));
    }
    return out;
}

bool is_in_identity(const table_facts& table, const string& name) {
    const auto identity = table.of.identity;
    const auto& key = identity == replica_identity::index ? table.identity_key : table.primary_key;
    return identity == replica_identity::full ||
           (identity != replica_identity::nothing && has(key, name));
}

// After each change of the columns.
void mark_keys(table_facts& table) {
    auto& of = table.of;
    const auto& key = table.primary_key.empty() ? table.identity_key : table.primary_key;
    for (auto& each : of.columns) {
        each.in_key = has(key, each.name);
        each.in_identity = is_in_identity(table, each.name);
    }
    of.key = places_of(key.empty() ? table.unique_key : key, of);
    of.version = relation_version(of);
}

// The first unique index is Debezium's: one that the table is clustered by, then by name. One of
// some rows or of expressions does not tell all rows apart.
database_result<void> read_keys(sql_session& on, const string& ids, const tables_by_id& into) {
    const auto got = query_tables(
        on,
        "SELECT i.indrelid, i.indisprimary, i.indisreplident, a.attname, i.indisunique AND "
        "i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL AS is_unique, "
        "i.indexrelid, i.indimmediate, x.relname, x.relfilenode, coalesce((SELECT min(c.oid) "
        "FROM pg_constraint c WHERE c.conrelid = i.indrelid AND c.conindid = i.indexrelid "
        "AND c.contype IN ('p', 'u')), i.indexrelid) AS origin "
        "FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid "
        "CROSS JOIN LATERAL unnest(i.indkey::int2[]) WITH ORDINALITY AS k(number, place) "
        "JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number "
        "WHERE i.indrelid = ANY ($1::oid[]) AND (i.indisunique OR i.indisreplident) "
        "AND k.place <= i.indnkeyatts "
        "ORDER BY i.indrelid, i.indisclustered DESC, x.relname, k.place",
        ids);
    if (!got) return std::unexpected(got.error());
    std::unordered_map<oid, oid> first_unique;  // by table
    for (const auto& row : *got) {
        const auto found = into.find(row.number<oid>("indrelid"));
        if (found == into.end()) continue;
        auto& table = *found->second;
        const auto name = row.string("attname");
        const bool is_primary = row.is_true("indisprimary");
        if (is_primary) {
            table.primary_key.push_back(name);
            table.primary_key_name = row.text("relname");
            table.is_key_deferrable = !row.is_true("indimmediate");
        }
        if (row.is_true("indisreplident")) table.identity_key.push_back(name);
        const table_facts::key_index source = {.origin = row.number<oid>("origin"),
                                               .file = row.number<std::uint32_t>("relfilenode")};
        if (is_primary || (row.is_true("indisreplident") && table.primary_key.empty()))
            table.key_source = source;
        const auto index = row.number<oid>("indexrelid");
        if (row.is_true("is_unique")) table.unique_indexes[index].push_back(name);
        if (is_primary || !row.is_true("is_unique")) continue;
        if (table.key_source.origin == 0) table.key_source = source;
        if (first_unique.try_emplace(found->first, index).first->second != index) continue;
        table.unique_key.push_back(name);
        table.is_unique_deferrable = !row.is_true("indimmediate");
    }
    for (const auto& [id, table] : into) {
        mark_keys(*table);
        if (on.server_version() < 180000) continue;
        for (const auto& each : table->generated) {
            if (is_in_identity(*table, each)) table->generated_identity.push_back(each);
        }
    }
    return {};
}

database_result<void> read_details(sql_session& on, std::vector<table_facts>& tables) {
    if (tables.empty()) return {};
    tables_by_id by_id;
    std::vector<oid> oids;
    oids.reserve(tables.size());
    for (auto& each : tables)
        by_id.emplace(oids.emplace_back(each.of.id), &each);
    const auto ids = oid_array(oids);
    for (auto* read :
         {read_sizes, read_columns, read_keys, read_labels, read_file_writers, read_ancestors}) {
        if (auto done = read(on, ids, by_id); !done) return done;
    }
    // A table that was dropped between these queries would seem to have lost its key or parents.
    const auto dropped = find_dropped(on, oids);
    if (!dropped) return std::unexpected(dropped.error());
    std::erase_if(
        tables, [&](const auto& each) { return std::ranges::binary_search(*dropped, each.of.id); });
    return {};
}

}  // namespace

// A stream asks about each table alone, and planning takes several times as long as running. The
// server keeps a plan only if it knows that the array is this short.
database_result<std::vector<named_row>> query_tables(sql_session& on, string sql,
                                                     const string& ids) {
    if (ids.contains(',') || ids == "{}") return on.query(sql, {ids});
    constexpr std::string_view array = "$1::oid[]";
    for (auto at = sql.find(array); at != string::npos; at = sql.find(array, at))
        sql.replace(at, array.size(), "ARRAY[$1::oid]");
    return on.query_prepared(sql, {ids.substr(1, ids.size() - 2)});
}

string oid_array(const std::vector<oid>& ids) {
    return "{" + base::join(ids, ",", [](oid each) { return std::to_string(each); }) + "}";
}

database_result<std::vector<table_facts>> read_tables(sql_session& on,
                                                      const table_choice& captures) {
    const auto got =
        on.query("SELECT " + string(table_columns) + string(links_column) + string(table_sources) +
                 "AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema' "
                 "ORDER BY n.nspname, c.relname");
    if (!got) return std::unexpected(got.error());
    std::vector<listed_table> listed;
    std::unordered_set<string> roots;  // partitioned tables that are taken
    for (const auto& row : *got) {
        auto each = listed_from(row);
        each.facts.captured = captures(each.facts.of.schema, each.facts.of.table);
        if (each.facts.captured && each.facts.kind == 'p')
            roots.insert(std::to_string(each.facts.of.id));
        listed.push_back(std::move(each));
    }
    std::vector<table_facts> out;
    for (auto& each : listed) {
        // The topmost one that is taken is the name that its rows have.
        for (const auto& ancestor : each.ancestors) {
            const bool is_itself = ancestor == std::to_string(each.facts.of.id);
            if (!is_itself && roots.contains(ancestor))
                each.facts.root = static_cast<oid>(std::stoul(ancestor));
        }
        const bool is_read_for_root = each.facts.is_leaf && each.facts.root != 0;
        if (each.facts.captured || is_read_for_root) out.push_back(std::move(each.facts));
    }
    if (auto read = read_details(on, out); !read) return std::unexpected(read.error());
    return out;
}

database_result<std::optional<table_facts>> read_table(sql_session& on, oid id) {
    const auto got = on.query_prepared("SELECT " + string(table_columns) + string(links_column) +
                                           string(table_sources) + "AND c.oid = $1::oid",
                                       {std::to_string(id)});
    if (!got) return std::unexpected(got.error());
    if (got->empty()) return std::nullopt;
    std::vector<table_facts> out = {std::move(listed_from(got->front()).facts)};
    if (auto read = read_details(on, out); !read) return std::unexpected(read.error());
    if (out.empty()) return std::nullopt;
    return std::move(out[0]);
}

database_result<std::vector<oid>> find_dropped(sql_session& on, const std::vector<oid>& tables) {
    const auto got = on.query(
        "SELECT id FROM unnest($1::oid[]) id WHERE NOT EXISTS (SELECT FROM pg_class WHERE oid = "
        "id) ORDER BY id",
        {oid_array(tables)});
    if (!got) return std::unexpected(got.error());
    std::vector<oid> out;
    out.reserve(got->size());
    for (const auto& row : *got)
        out.push_back(row.number<oid>("id"));
    return out;
}

database_result<std::map<oid, partition_place>> read_places(sql_session& on,
                                                            const std::vector<oid>& tables) {
    const auto got = on.query(
        "SELECT c.oid, ARRAY(SELECT relid::oid FROM pg_partition_ancestors(c.oid) WHERE relid <> "
        "c.oid) AS parents, ARRAY(SELECT attnum || ' ' || attname FROM pg_attribute WHERE attrelid "
        "= c.oid AND attnum > 0 AND NOT attisdropped) AS columns, " +
            string(links_column) + "FROM pg_class c WHERE c.oid = ANY ($1::oid[])",
        {oid_array(tables)});
    if (!got) return std::unexpected(got.error());
    std::map<oid, partition_place> out;
    for (const auto& row : *got) {
        auto& place = out[row.number<oid>("oid")] = {{}, links_in(row)};
        for (const auto& each : row.array("parents"))
            place.parents.push_back(number_from<oid>(each));
        for (const auto& each : row.array("columns"))
            place.columns.push_back(
                {each.substr(each.find(' ') + 1), number_from<std::int16_t>(each)});
    }
    return out;
}

std::vector<const table_facts*> captured_tables(const std::vector<table_facts>& all,
                                                bool via_root) {
    std::vector<const table_facts*> out;
    for (const auto& each : all) {
        if (!each.captured) continue;
        const bool is_part = each.root != 0;
        // A partitioned table below another one never has rows of its own name.
        const bool is_named = via_root ? !is_part : each.kind == 'r';
        if (is_named) out.push_back(&each);
    }
    return out;
}

std::vector<string> unlisted_columns(const table_facts& table) {
    std::vector<string> out;
    if (!table.has_column_list) return out;
    for (const auto& each : table.versions) {
        if (std::ranges::count(table.of.columns, each.name, &column::name) == 0 &&
            !has(table.generated, each.name))
            out.push_back(each.name);
    }
    return out;
}

void add_generated(table_facts& to) {
    auto& columns = to.of.columns;
    // From the last one: places count the columns that are not generated.
    for (const auto& [place, is] : std::views::reverse(to.stored))
        columns.insert(
            columns.begin() + static_cast<std::ptrdiff_t>(std::min(place, columns.size())), is);
    to.stored.clear();
    mark_keys(to);
}

void keep_columns(table_facts& of,
                  const std::function<bool(const relation&, const column&)>& keep) {
    const auto whole = of.of;  // places of its key are those of all columns
    std::erase_if(of.of.columns, [&](const column& each) { return !keep(whole, each); });
    of.stored.clear();
    mark_keys(of);
}

void apply_publication(const publication_facts& publication, std::vector<table_facts>& tables) {
    for (const auto& published : publication.tables) {
        const auto found =
            std::ranges::find(tables, published.id, [](const auto& each) { return each.of.id; });
        if (found == tables.end()) continue;
        found->published_filter = published.filter;
        if (published.columns.empty()) continue;
        found->has_column_list = published.has_column_list;
        const auto is_listed = [&](const auto& each) {
            return has(published.columns, each.is.name);
        };
        if (published.has_column_list || std::ranges::any_of(found->stored, is_listed))
            add_generated(*found);
        std::erase_if(found->of.columns,
                      [&](const column& each) { return !has(published.columns, each.name); });
        mark_keys(*found);
    }
}

std::uint64_t relation_version(const relation& of) {
    // FNV-1a, over everything with its length.
    std::uint64_t out = 14695981039346656037ULL;
    const auto add_byte = [&out](unsigned char byte) { out = (out ^ byte) * 1099511628211ULL; };
    const auto add_number = [&](std::uint64_t number) {
        for (int shift = 0; shift < 64; shift += 8)
            add_byte(static_cast<unsigned char>(number >> shift));
    };
    const auto add_text = [&](std::string_view text) {
        add_number(text.size());
        for (const char each : text)
            add_byte(static_cast<unsigned char>(each));
    };
    add_number(of.id);
    add_text(of.schema);
    add_text(of.table);
    add_byte(static_cast<unsigned char>(of.identity));
    for (const auto& each : of.columns) {
        add_text(each.name);
        add_number(each.type);
        add_number(static_cast<std::uint64_t>(each.modifier));
        add_byte(
            static_cast<unsigned char>(each.in_key + 2 * each.not_null + 4 * each.in_identity));
        add_byte(static_cast<unsigned char>(each.collation));
        add_byte(each.initial ? 1 : 0);
        if (each.initial) add_text(*each.initial);
        for (const auto& alias : each.aliases)
            add_text(alias.text());
    }
    for (const auto each : of.key)
        add_number(each);
    return out == 0 ? 1 : out;
}

}  // namespace weir::connectors::postgres
