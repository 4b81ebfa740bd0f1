#include "connectors/postgres/source/publication/findings.hpp"

#include <algorithm>
#include <unordered_set>

#include "base/text/lists.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

class judgement {
  public:
    explicit judgement(const capture_situation& now)
        : settings_(now.settings),
          now_(now),
          user_(connection::identifier(now.rights.user)),
          is_existing_(settings_.publication.mode == publication_mode::existing) {}

    std::vector<finding> make() {
        const auto captured = captured_tables(now_.tables, via_root());
        for (const auto* each : captured)
            judge_table(*each);
        if (!via_root()) judge_roots(captured);
        judge_publication();
        return std::move(out_);
    }

  private:
    void error(string option, string reason) {
        out_.push_back({false, std::move(option), std::move(reason)});
    }
    void warn(string option, string reason) {
        out_.push_back({true, std::move(option), std::move(reason)});
    }

    void judge_table(const table_facts& table) {
        if (!table.can_select && settings_.snapshot.mode != snapshot_mode::never)
            judge_grants(table);
        if (!table.logged) {
            warn("tables", table.name() +
                               " is UNLOGGED, so snapshots read its rows but its changes are not "
                               "captured; to capture them, run ALTER TABLE " +
                               sql_name(table.of) + " SET LOGGED");
        }
        judge_identity(table);
    }

    void judge_grants(const table_facts& table) {
        const auto& missing = table.unreadable;
        const bool is_part = !missing.empty() && missing.size() < table.of.columns.size();
        if (!is_part) {
            return error("tables", table.name() + " cannot be read: GRANT USAGE ON SCHEMA " +
                                       connection::identifier(table.of.schema) + " TO " + user_ +
                                       "; GRANT SELECT ON " + sql_name(table.of) + " TO " + user_);
        }
        const auto names = base::join(missing, ", ");
        const auto grants = base::join(missing, ", ", connection::identifier);
        error("tables", table.name() + " has columns that cannot be read (" + names +
                            "): GRANT SELECT (" + grants + ") ON " + sql_name(table.of) + " TO " +
                            user_ + ", or exclude them with columns.exclude");
    }

    // The server rejects updates of a published table whose rows it cannot identify.
    void judge_identity(const table_facts& table) {
        const auto identity = table.of.identity;
        const bool has_key = !table.primary_key.empty() && !table.is_key_deferrable;
        const bool has_none = identity == replica_identity::nothing ||
                              (identity == replica_identity::by_default && !has_key) ||
                              (identity == replica_identity::index && table.identity_key.empty());
        if (has_none) {
            const auto* remedy = identity == replica_identity::by_default
                                     ? "add a primary key"
                                     : "use REPLICA IDENTITY DEFAULT with a primary key";
            warn("tables", table.name() +
                               " has no replica identity: once it is published, Postgres refuses "
                               "UPDATE and DELETE on it; " +
                               remedy + (table.is_key_deferrable ? " that is not deferrable" : "") +
                               ", or ALTER TABLE " + sql_name(table.of) + " REPLICA IDENTITY FULL");
        }
    }

    void judge_roots(const std::vector<const table_facts*>& captured) {
        std::unordered_set<oid> with_leaf;
        for (const auto* each : captured)
            with_leaf.insert(each->root);
        for (const auto& root : now_.tables) {
            if (root.kind != 'p' || !root.captured || root.root != 0) continue;
            if (with_leaf.contains(root.of.id)) continue;
            warn("tables",
                 root.name() +
                     " is partitioned, and none of its partitions is captured: set "
                     "publish.via.partition.root = true, or add the partitions to tables");
        }
    }

    bool via_root() const { return publishes_via_root(settings_.publication, now_.publication); }

    void judge_publication() {
        const auto& wanted = settings_.publication;
        const auto& there = now_.publication;
        if (there) {
            judge_operations(*there);
            judge_root_option(*there);
        }
        const auto missing = statement_for_owner(wanted, now_.tables, there);
        if (!there && is_existing_)
            return error(
                "publication.name",
                "there is no publication " + wanted.name +
                    "; after checking that each table has a replica identity, a DBA must run: " +
                    missing);
        if (missing.empty() || (!is_existing_ && may_publish())) return;
        if (there) {
            return warn(
                "publication.name",
                "publication " + wanted.name +
                    " lacks some of the captured tables, so their changes are not received; after "
                    "checking that each table has a replica identity, a DBA must run: " +
                    missing);
        }
        error("publication.name",
              "the user cannot create the publication, which requires owning the tables and CREATE "
              "on the database (a superuser for all_tables). After checking that each table has a "
              "replica identity, a DBA must run: " +
                  missing + "; then set publication.mode = \"existing\"");
    }

    void judge_operations(const publication_facts& there) {
        if (there.inserts && there.updates && there.deletes) return;
        warn("publication.name",
             "publication " + there.name +
                 " does not publish all of insert, update and delete; after checking that each of "
                 "its tables has a replica identity, run ALTER PUBLICATION " +
                 connection::identifier(there.name) +
                 " SET (publish = 'insert, update, delete, truncate')");
    }

    void judge_root_option(const publication_facts& there) {
        if (!settings_.publication.via_partition_root || via_root()) return;
        warn("publish.via.partition.root", "publication " + there.name +
                                               " was not created by Weir and publishes partitions "
                                               "under their own names; run ALTER PUBLICATION " +
                                               connection::identifier(there.name) +
                                               " SET (publish_via_partition_root = true)");
    }

    bool may_publish() const {
        if (now_.rights.superuser) return true;
        if (settings_.publication.mode == publication_mode::all_tables) return false;
        const bool may_alter =
            now_.publication ? now_.publication->owned : now_.rights.create_on_database;
        return may_alter && std::ranges::all_of(now_.tables, [](const auto& each) {
                   return !each.captured || each.owned || each.published_since != 0;
               });
    }

    const source_settings& settings_;
    const capture_situation& now_;
    string user_;
    bool is_existing_;
    std::vector<finding> out_;
};

}  // namespace

std::vector<finding> judge_capture(const capture_situation& now) {
    return judgement(now).make();
}

void settle_rights(const source_settings& settings, std::vector<table_facts>& tables) {
    for (auto& table : tables) {
        const auto is_needed = [&](const string& name) {
            const auto found = std::ranges::find(table.of.columns, name, &column::name);
            return found != table.of.columns.end() &&
                   (found->in_key ||
                    settings.events.columns.captures(table.of.schema, table.of.table, name));
        };
        std::erase_if(table.unreadable, [&](const string& each) { return !is_needed(each); });
        table.can_select = table.may_enter && table.unreadable.empty();
    }
}

}  // namespace weir::connectors::postgres
