#include "connectors/postgres/source/publication/publication_plan.hpp"

#include <algorithm>
#include <unordered_set>

#include "base/text/lists.hpp"

namespace weir::connectors::postgres {
namespace {

// What is published for the captured tables: each itself, or the topmost partitioned one that is
// captured, since partitions that come later belong to it. Nothing that breaks updates is.
std::vector<const table_facts*> wanted_members(const publication_settings& settings,
                                               const std::vector<table_facts>& all,
                                               const std::optional<publication_facts>& found) {
    const bool via_root = publishes_via_root(settings, found);
    std::unordered_set<oid> roots;
    for (const auto& each : all) {
        // Future partitions inherit a primary key, but not REPLICA IDENTITY FULL.
        const bool has_key = !each.primary_key.empty() && !each.is_key_deferrable;
        if (each.kind == 'p' && each.root == 0 && (has_key || via_root)) roots.insert(each.of.id);
    }
    for (const auto& each : all) {
        if (breaks_updates(each, found)) roots.erase(each.root);
    }
    std::vector<const table_facts*> out;
    for (const auto& each : all) {
        const bool is_within = each.root != 0 && (via_root || roots.contains(each.root));
        const bool is_safe =
            each.kind == 'p' ? roots.contains(each.of.id) : !breaks_updates(each, found);
        if (each.captured && each.logged && is_safe && !is_within) out.push_back(&each);
    }
    std::ranges::sort(out, {}, [](const auto* each) { return sql_name(each->of); });
    return out;
}

// Without ONLY, Postgres also takes the tables that inherit from it.
std::string member_name(const relation& table, bool has_children) {
    return (has_children ? "ONLY " : "") + sql_name(table);
}

std::string list_of(const std::vector<const table_facts*>& tables) {
    return base::join(tables, ", ",
                      [](const auto* each) { return member_name(each->of, each->has_children); });
}

std::vector<std::string> create(const publication_settings& settings,
                                const std::vector<const table_facts*>& members) {
    const auto name = connection::identifier(settings.name);
    auto out = "CREATE PUBLICATION " + name;
    if (settings.mode == publication_mode::all_tables) {
        out += " FOR ALL TABLES";
    } else if (!members.empty()) {
        out += " FOR TABLE " + list_of(members);
    }
    if (settings.via_partition_root) out += " WITH (publish_via_partition_root = true)";
    return {out,
            "COMMENT ON PUBLICATION " + name + " IS " + connection::literal(publication_comment)};
}

std::string set_root(const publication_settings& settings) {
    return "ALTER PUBLICATION " + connection::identifier(settings.name) +
           " SET (publish_via_partition_root = " +
           (settings.via_partition_root ? "true" : "false") + ")";
}

std::string add_to(const publication_settings& settings,
                   const std::vector<const table_facts*>& members) {
    return "ALTER PUBLICATION " + connection::identifier(settings.name) + " ADD TABLE " +
           list_of(members);
}

// Tables that have come to break updates, and their roots. One that an earlier release published
// without an identity stays: the application evidently only inserts into it.
std::unordered_set<oid> harmful_members(const publication_situation& now) {
    std::unordered_set<oid> tolerated;
    for (const auto& each : now.known) {
        if (each.since != 0 && !each.shape.has_identity) tolerated.insert(each.id);
    }
    std::unordered_set<oid> out;
    for (const auto& each : now.captured) {
        if (breaks_updates(each, now.found)) out.insert({each.of.id, each.root});
    }
    for (const auto& each : now.captured) {
        if (!tolerated.contains(each.of.id) || has_identity(each)) continue;
        out.erase(each.of.id);
        out.erase(each.root);
    }
    return out;
}

// A publication that is named after the slot is the source's by convention.
bool may_set_root(const publication_settings& settings, const publication_facts& found) {
    return is_ours(settings, found) &&
           (settings.is_named_by_slot || other_slots(settings, found).empty());
}

// Members that we added and that are harmful, or not captured any more, also not as a partition.
// Harmless ones stay while another consumer may need them.
std::string unwanted(const publication_settings& settings, const publication_situation& now,
                     std::vector<oid>& added) {
    const bool is_shared = !other_slots(settings, *now.found).empty();
    const auto harmful = harmful_members(now);
    std::unordered_set<oid> captured;
    for (const auto& each : now.captured) {
        if (!harmful.contains(each.of.id)) captured.insert(each.of.id);
    }
    const std::unordered_set<oid> members(now.found->members.begin(), now.found->members.end());
    std::string out;
    for (const auto id : now.added) {
        if (!members.contains(id)) continue;
        if (captured.contains(id)) {
            added.push_back(id);
            continue;
        }
        const auto each = std::ranges::find(now.listed.tables, id, &published_table::id);
        if (each == now.listed.tables.end()) continue;
        if (is_shared && !each->lacks_identity && !harmful.contains(id)) {
            added.push_back(id);
            continue;
        }
        const relation table = {.schema = each->schema, .table = each->name, .columns = {}};
        out += (out.empty() ? "" : ", ") + member_name(table, each->has_children);
    }
    return out;
}

std::vector<const table_facts*> unpublished(const publication_settings& settings,
                                            const std::vector<table_facts>& captured,
                                            const std::optional<publication_facts>& found) {
    auto out = wanted_members(settings, captured, found);
    std::erase_if(out, [](const auto* each) { return each->published_since != 0; });
    return out;
}

}  // namespace

bool has_identity(const table_facts& table) {
    switch (table.of.identity) {
        case replica_identity::by_default:
            return !table.primary_key.empty() && !table.is_key_deferrable;
        case replica_identity::index:
            return !table.identity_key.empty();
        default:
            return table.of.identity == replica_identity::full;
    }
}

bool breaks_updates(const table_facts& table, const std::optional<publication_facts>& publication) {
    if (table.kind != 'r') return false;
    const auto is_published = [&](const std::string& name) {
        const auto is_it = [&](const auto& each) { return each.is.name == name; };
        // apply_publication() moves published generated columns from `stored` to the others.
        return (publication && publication->has_generated &&
                std::ranges::any_of(table.stored, is_it)) ||
               std::ranges::find(table.of.columns, name, &column::name) != table.of.columns.end();
    };
    return !has_identity(table) || !std::ranges::all_of(table.generated_identity, is_published);
}

publication_plan plan_publication(const publication_settings& settings,
                                  const publication_situation& now) {
    publication_plan out;
    const bool may_alter = settings.mode == publication_mode::automatic &&
                           (!now.found || (now.found->owned && !now.found->all_tables));
    std::vector<const table_facts*> to_add;
    for (const auto* each : unpublished(settings, now.captured, now.found)) {
        if (may_alter && each->owned) to_add.push_back(each);
    }
    if (!now.found) {
        if (settings.mode != publication_mode::existing) out.statements = create(settings, to_add);
    } else {
        const bool is_other_root = now.found->via_root != settings.via_partition_root;
        if (is_other_root && now.found->owned && may_set_root(settings, *now.found))
            out.statements.push_back(set_root(settings));
        if (!to_add.empty()) out.statements.push_back(add_to(settings, to_add));
        const auto gone = may_alter ? unwanted(settings, now, out.added) : std::string();
        if (!gone.empty())
            out.statements.push_back("ALTER PUBLICATION " + connection::identifier(settings.name) +
                                     " DROP TABLE " + gone);
        if (!may_alter) out.added = now.added;
    }
    for (const auto* each : to_add)
        out.added.push_back(each->of.id);
    return out;
}

std::string statement_for_owner(const publication_settings& settings,
                                const std::vector<table_facts>& captured,
                                const std::optional<publication_facts>& found) {
    const auto missing = unpublished(settings, captured, found);
    if (!found) return create(settings, missing).front();
    return missing.empty() || found->all_tables ? std::string() : add_to(settings, missing);
}

void mark_published(const published_list& listed, std::vector<table_facts>& tables) {
    for (auto& each : tables) {
        const auto found =
            std::ranges::lower_bound(listed.tables, each.of.id, {}, &published_table::id);
        const bool is_listed = found != listed.tables.end() && found->id == each.of.id;
        each.published_since = is_listed ? found->published_since : 0;
        each.made_by = is_listed ? found->made_by : 0;
        each.is_published_whole = is_listed && found->is_published_whole;
    }
}

bool publishes_via_root(const publication_settings& settings,
                        const std::optional<publication_facts>& found) {
    return found && !may_set_root(settings, *found) ? found->via_root : settings.via_partition_root;
}

std::vector<std::string> other_slots(const publication_settings& settings,
                                     const publication_facts& found) {
    auto out = found.slots;
    std::erase(out, settings.slot);
    return out;
}

bool is_ours(const publication_settings& settings, const publication_facts& found) {
    return settings.mode != publication_mode::existing &&
           (found.is_weirs || settings.is_named_by_slot);
}

}  // namespace weir::connectors::postgres
