// Reads table definitions from the system catalogues.
#include <algorithm>
#include <ranges>
#include <unordered_map>
#include <unordered_set>

#include "connectors/postgres/database/catalogue.hpp"
#include "connectors/postgres/database/cells.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

constexpr std::string_view table_columns =
    "c.oid, n.nspname, c.relname, c.relkind, c.relispartition, c.relreplident, c.relpersistence, "
    "c.reltuples, has_schema_privilege(n.oid, 'USAGE'), pg_has_role(c.relowner, 'USAGE'), "
    "CASE WHEN c.relispartition THEN ARRAY(SELECT relid::oid FROM pg_partition_ancestors(c.oid)) "
    "END ";
constexpr std::string_view table_sources =
    "FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace WHERE c.relkind IN ('r', 'p') ";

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

listed_table listed_at(const rows& from, std::size_t row) {
    listed_table out;
    auto& facts = out.facts;
    facts.of.id = number_at<oid>(from, row, 0);
    facts.of.schema = from.text(row, 1);
    facts.of.table = from.text(row, 2);
    facts.kind = letter_at(from, row, 3, 'r');
    out.is_partition = truth_at(from, row, 4);
    facts.is_leaf = out.is_partition && facts.kind == 'r';
    facts.of.identity = identity_from(letter_at(from, row, 5, 'd'));
    facts.logged = letter_at(from, row, 6, 'p') == 'p';
    facts.rows = number_at<double>(from, row, 7, -1);
    facts.may_enter = truth_at(from, row, 8);
    facts.can_select = facts.may_enter;
    facts.owned = truth_at(from, row, 9);
    out.ancestors = array_at(from, row, 10);
    return out;
}

string oid_array(const std::vector<table_facts>& tables) {
    string out = "{";
    for (const auto& each : tables)
        out += (out.size() == 1 ? "" : ",") + std::to_string(each.of.id);
    return out + "}";
}

using tables_by_id = std::unordered_map<oid, table_facts*>;

database_result<void> read_sizes(connection& on, const string& ids, const tables_by_id& into) {
    const string parameters[] = {ids};
    const auto got = on.query(
        "SELECT c.oid, pg_relation_size(c.oid), "
        "pg_relation_size(c.oid) / current_setting('block_size')::int8, "
        "pg_relation_filenode(c.oid) "
        "FROM pg_class c WHERE c.oid = ANY ($1::oid[]) AND c.relkind = 'r'",
        parameters);
    if (!got) return std::unexpected(got.error());
    for (std::size_t row = 0; row < got->size(); ++row) {
        const auto found = into.find(number_at<oid>(*got, row, 0));
        if (found == into.end()) continue;
        found->second->bytes = number_at<std::int64_t>(*got, row, 1);
        found->second->pages = number_at<std::int64_t>(*got, row, 2);
        found->second->file = number_at<std::uint32_t>(*got, row, 3);
    }
    return {};
}

database_result<void> read_columns(connection& on, const string& ids, const tables_by_id& into) {
    const string parameters[] = {ids};
    const auto got = on.query(
        "SELECT a.attrelid, a.attname, a.atttypid, a.atttypmod, a.attnotnull, "
        "a.attgenerated, pg_get_expr(d.adbin, d.adrelid), "
        "has_column_privilege(a.attrelid, a.attnum, 'SELECT') FROM pg_attribute a "
        "LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum "
        "WHERE a.attrelid = ANY ($1::oid[]) AND a.attnum > 0 AND NOT a.attisdropped "
        "ORDER BY a.attrelid, a.attnum",
        parameters);
    if (!got) return std::unexpected(got.error());
    for (std::size_t row = 0; row < got->size(); ++row) {
        const auto found = into.find(number_at<oid>(*got, row, 0));
        if (found == into.end()) continue;
        column each;
        each.name = got->text(row, 1);
        each.type = number_at<oid>(*got, row, 2);
        each.modifier = number_at<std::int32_t>(*got, row, 3, -1);
        each.not_null = truth_at(*got, row, 4);
        auto& table = *found->second;
        const auto generated = got->text(row, 5);
        if (!generated.empty()) {
            each.generated = true;
            table.generated.push_back(each.name);
            if (generated == "s") table.stored.push_back({table.of.columns.size(), each});
            continue;
        }
        if (const auto initial = got->at(row, 6)) each.initial = string(*initial);
        if (!truth_at(*got, row, 7)) {
            table.unreadable.push_back(each.name);
            table.can_select = false;
        }
        table.of.columns.push_back(std::move(each));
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

// After each change of the columns.
void mark_keys(table_facts& table) {
    auto& of = table.of;
    const auto& key = table.primary_key.empty() ? table.identity_key : table.primary_key;
    const auto& identity =
        of.identity == replica_identity::index ? table.identity_key : table.primary_key;
    for (auto& each : of.columns) {
        each.in_key = has(key, each.name);
        each.in_identity = of.identity == replica_identity::full ||
                           (of.identity != replica_identity::nothing && has(identity, each.name));
    }
    of.key = places_of(key.empty() ? table.unique_key : key, of);
    of.version = relation_version(of);
}

// The first unique index is Debezium's: one that the table is clustered by, then by name. One of
// some rows or of expressions does not tell all rows apart.
database_result<void> read_keys(connection& on, const string& ids, const tables_by_id& into) {
    const string parameters[] = {ids};
    const auto got = on.query(
        "SELECT i.indrelid, i.indisprimary, i.indisreplident, a.attname, i.indisunique AND "
        "i.indisvalid AND i.indpred IS NULL AND i.indexprs IS NULL, i.indexrelid, i.indimmediate "
        "FROM pg_index i JOIN pg_class x ON x.oid = i.indexrelid "
        "CROSS JOIN LATERAL unnest(i.indkey::int2[]) WITH ORDINALITY AS k(number, place) "
        "JOIN pg_attribute a ON a.attrelid = i.indrelid AND a.attnum = k.number "
        "WHERE i.indrelid = ANY ($1::oid[]) AND (i.indisunique OR i.indisreplident) "
        "AND k.place <= i.indnkeyatts "
        "ORDER BY i.indrelid, i.indisclustered DESC, x.relname, k.place",
        parameters);
    if (!got) return std::unexpected(got.error());
    std::unordered_map<oid, oid> first_unique;  // by table
    for (std::size_t row = 0; row < got->size(); ++row) {
        const auto found = into.find(number_at<oid>(*got, row, 0));
        if (found == into.end()) continue;
        auto& table = *found->second;
        const auto name = string(got->text(row, 3));
        const bool is_primary = truth_at(*got, row, 1);
        if (is_primary) table.primary_key.push_back(name);
        if (is_primary) table.is_key_deferrable = !truth_at(*got, row, 6);
        if (truth_at(*got, row, 2)) table.identity_key.push_back(name);
        if (is_primary || !truth_at(*got, row, 4)) continue;
        const auto index = number_at<oid>(*got, row, 5);
        if (first_unique.try_emplace(found->first, index).first->second == index)
            table.unique_key.push_back(name);
    }
    for (const auto& [id, table] : into)
        mark_keys(*table);
    return {};
}

database_result<void> read_details(connection& on, std::vector<table_facts>& tables) {
    if (tables.empty()) return {};
    tables_by_id by_id;
    for (auto& each : tables)
        by_id.emplace(each.of.id, &each);
    const auto ids = oid_array(tables);
    for (auto* read : {read_sizes, read_columns, read_keys}) {
        if (auto done = read(on, ids, by_id); !done) return done;
    }
    return {};
}

}  // namespace

database_result<std::vector<table_facts>> read_tables(connection& on,
                                                      const table_choice& captures) {
    const auto got = on.query("SELECT " + string(table_columns) + string(table_sources) +
                              "AND n.nspname !~ '^pg_' AND n.nspname <> 'information_schema' "
                              "ORDER BY 2, 3");
    if (!got) return std::unexpected(got.error());
    std::vector<listed_table> listed;
    std::unordered_set<string> roots;  // partitioned tables that are taken
    for (std::size_t row = 0; row < got->size(); ++row) {
        auto each = listed_at(*got, row);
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

database_result<std::optional<table_facts>> read_table(connection& on, oid id) {
    const string parameters[] = {std::to_string(id)};
    const auto got =
        on.query("SELECT " + string(table_columns) + string(table_sources) + "AND c.oid = $1::oid",
                 parameters);
    if (!got) return std::unexpected(got.error());
    if (got->size() == 0) return std::nullopt;
    std::vector<table_facts> out = {std::move(listed_at(*got, 0).facts)};
    if (auto read = read_details(on, out); !read) return std::unexpected(read.error());
    return std::move(out[0]);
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

void add_generated(table_facts& to) {
    auto& columns = to.of.columns;
    // From the last one: places count the columns that are not generated.
    for (const auto& [place, is] : std::views::reverse(to.stored))
        columns.insert(columns.begin() + static_cast<std::ptrdiff_t>(place), is);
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
        add_byte(each.initial ? 1 : 0);
        if (each.initial) add_text(*each.initial);
    }
    for (const auto each : of.key)
        add_number(each);
    return out == 0 ? 1 : out;
}

}  // namespace weir::connectors::postgres
