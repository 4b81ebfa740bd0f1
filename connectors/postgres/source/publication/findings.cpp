#include "connectors/postgres/source/publication/findings.hpp"

#include <algorithm>
#include <map>
#include <unordered_set>

#include "base/text/lists.hpp"
#include "connect/cdc/events/record_key.hpp"
#include "connect/cdc/events/record_names.hpp"
#include "connect/cdc/events/table_notices.hpp"
#include "connect/cdc/options/key_steps.hpp"
#include "connectors/postgres/source/publication/publication_plan.hpp"

namespace weir::connectors::postgres {
namespace {

using std::string;

class capture_judgement {
  public:
    capture_judgement(const source_settings& settings, const server_survey& now, finding_list& out)
        : settings_(settings),
          now_(now),
          is_existing_(settings_.publication.mode == publication_mode::existing),
          out_(out) {}

    void make() {
        const auto captured = captured_tables(now_.tables, via_root());
        if (captured.empty())
            out_.error("tables", "no table in database " + now_.server.database + " matches");
        topic_owners topics;
        const key_steps steps(settings_.key_steps, settings_.events);
        for (const auto* each : captured) {
            judge_table(*each);
            judge_money(*each);
            judge_taken_keys(*each, steps);
            if (const auto shared = topics.add(each->of, settings_.events))
                out_.warn("topic", *shared);
            if (const auto text = find_field_collision(each->of, settings_.events); !text.empty())
                out_.warn("format", text, run_effect::problem);
            const auto names = check_avro_names(each->of, settings_.events);
            if (names.is_collision) {
                out_.error("field.name.adjustment.mode", names.text);
            } else if (!names.text.empty()) {
                out_.warn("field.name.adjustment.mode", names.text);
            }
        }
        for (const auto& each : now_.tables) {
            if (each.captured || via_root()) judge_identity(each);
            if (each.captured && each.root == 0) judge_generated(each);
            if (each.captured) judge_column_list(each);
            if (each.captured && (via_root() ? each.root == 0 : each.kind != 'p'))
                judge_generated_key(each);
            if (settings_.events.format == event_format::exact) judge_key(each);
        }
        if (settings_.events.format == event_format::exact) judge_dotted_names(captured);
        if (!via_root()) judge_roots(captured);
        judge_publication();
        judge_other_tables();
    }

  private:
    void judge_table(const table_facts& table) {
        if (!can_read(table) && settings_.snapshot.mode != snapshot_mode::never)
            out_.error("tables", why_unreadable(table, now_.rights.user));
        if (!table.logged) {
            const bool breaks_copy = settings_.events.format == event_format::exact;
            out_.warn("tables",
                      table.name() +
                          " is UNLOGGED, so snapshots read its rows but its changes are not "
                          "captured; to capture them, run ALTER TABLE " +
                          sql_name(table.of) + " SET LOGGED",
                      breaks_copy ? run_effect::problem : run_effect::warning);
        }
        if (table.defers_key() && has_identity(table)) {
            out_.warn("tables",
                      table.name() +
                          " has a deferrable key. If two rows share a key within a "
                          "transaction, one is missing from the topic until the table is "
                          "back-filled (snapshot.repair). To avoid this, make the key NOT "
                          "DEFERRABLE or set message.key.columns");
        }
    }

    // An exact copy stores the same integer, so it is right if it has the same locale.
    void judge_money(const table_facts& table) {
        if (now_.money.decimals == 2) return;
        const auto& rules = settings_.events.columns;
        const bool is_exact = settings_.events.format == event_format::exact;
        const auto key = record_key_of(table);
        for (const auto& each : table.of.columns) {
            if (!now_.money.types.contains(each.type)) continue;
            const auto* change = rules.change_of(table.of, each);
            const bool is_hidden =
                !rules.captures(table.of, each) ||
                (change != nullptr && change->is != column_change::kind::truncate);
            const bool is_plain_key =
                settings_.events.has_plain_keys && std::ranges::count(key, each.name) > 0;
            if (is_hidden && !is_plain_key) continue;
            out_.warn(
                "tables",
                "column " + each.name + " of " + table.name() + " has money with " +
                    std::to_string(now_.money.decimals) +
                    " decimals by lc_monetary, but its events have 2, so their amounts are wrong; "
                    "change it to numeric" +
                    (is_plain_key ? "" : " or exclude it") +
                    ". Only an exact copy with the same lc_monetary is right",
                is_exact ? run_effect::warning : run_effect::problem);
        }
    }

    // The worker compares a sample of keys, which cannot vouch for all values of these types.
    void judge_taken_keys(const table_facts& table, const key_steps& steps) {
        if (now_.types_unlike_debezium.empty()) return;
        const auto key = record_key_of(table);
        const bool copies = steps.of_topic(topic_of(table.of, settings_.events)).copies_to_key;
        for (const auto& each : table.of.columns) {
            if (!now_.types_unlike_debezium.contains(each.type)) continue;
            const bool is_in_key = std::ranges::count(key, each.name) > 0;
            const bool may_be_copied = copies && settings_.events.columns.captures(table.of, each);
            if (!is_in_key && !may_be_copied) continue;
            out_.warn("tables",
                      "column " + each.name + " of " + table.name() +
                          (is_in_key ? " is in the key"
                                     : " may decide the key or partition through `smt`") +
                          ", and Debezium may write values of its type differently. Rows with "
                          "such keys change partitions, and tombstones miss them; see \"Keys "
                          "after a takeover\" in MIGRATE.md",
                      run_effect::problem);
        }
    }

    // Definitions and back-fills are kept by SCHEMA.TABLE.
    void judge_dotted_names(const std::vector<const table_facts*>& captured) {
        std::map<string, const table_facts*> names;
        for (const auto* each : captured) {
            const auto* first = names.try_emplace(each->name(), each).first->second;
            if (first == each) continue;
            out_.warn("tables",
                      sql_name(first->of) + " and " + sql_name(each->of) +
                          " have the same name without quotes, so a copy lacks the rows of one; "
                          "rename one of them, and then run `weir snapshot`",
                      run_effect::problem);
        }
    }

    // Null unless the table's events are published under the name of its root.
    const table_facts* published_root(const table_facts& table) const {
        if (!via_root() || table.root == 0) return nullptr;
        const auto root = std::ranges::find_if(
            now_.tables, [&](const table_facts& each) { return each.of.id == table.root; });
        return root == now_.tables.end() ? nullptr : &*root;
    }

    static bool is_unpublished(const table_facts& table, const string& generated) {
        return std::ranges::count(table.generated, generated) >
               std::ranges::count(table.of.columns, generated, &column::name);
    }

    std::vector<string> record_key_of(const table_facts& table) const {
        std::vector<string> out;
        for (const auto place : record_key(table.of, settings_.events))
            out.push_back(table.of.columns[place].name);
        return out;
    }

    static bool is_unique(const table_facts& table, const std::vector<string>& key) {
        const auto is_in_key = [&](const string& name) {
            return std::ranges::count(key, name) > 0;
        };
        return std::ranges::any_of(table.unique_indexes, [&](const auto& index) {
            return std::ranges::all_of(index.second, is_in_key);
        });
    }

    // Postgres sends the rest of such a key as the whole one.
    void judge_generated_key(const table_facts& table) {
        const auto identity = table.of.identity;
        if (identity == replica_identity::full || identity == replica_identity::nothing) return;
        const auto& key =
            identity == replica_identity::index ? table.identity_key : table.primary_key;
        const auto count = std::ranges::count_if(
            key, [&](const string& name) { return is_unpublished(table, name); });
        if (count == 0) return;
        const auto is_sent = [&](const string& name) { return std::ranges::count(key, name) > 0; };
        const auto record = record_key_of(table);
        // message.key.columns may name other columns.
        const bool is_of_identity = std::ranges::all_of(record, is_sent);
        if (is_of_identity && is_unique(table, record)) return;
        const auto remedy = "run ALTER TABLE " + sql_name(table.of) + " REPLICA IDENTITY FULL" +
                            (table.kind == 'p' ? ", also for each partition" : "");
        const auto cause = "the key of " + table.name() + " (" + base::join(key, ", ") +
                           ") has a generated column that Postgres does not publish, so ";
        if (settings_.events.format == event_format::exact)
            return out_.warn("tables",
                             cause + "a copy misses updates and deletes; " + remedy +
                                 ", and then `weir snapshot`",
                             run_effect::problem);
        if (count == std::ssize(key) || !is_of_identity) return;
        out_.warn("tables",
                  cause +
                      "different rows may have the same record key, and a copy or compaction "
                      "keeps only one; " +
                      remedy + ", and name unique columns in message.key.columns",
                  run_effect::problem);
    }

    // A copy needs keys that tell its rows apart, also in deletes.
    void judge_key(const table_facts& table) {
        const auto* root = published_root(table);
        const auto& named = root != nullptr ? *root : table;
        if (table.kind == 'p' || !named.captured) return;
        const auto key = record_key_of(named);
        const auto is_in_key = [&](const string& name) {
            return std::ranges::count(key, name) > 0;
        };
        if (!key.empty() && !named.primary_key.empty() && !is_unique(named, key))
            out_.warn("message.key.columns",
                      "no unique index of " + named.name() + " covers its record key (" +
                          base::join(key, ", ") +
                          "), so a copy keeps only one of the rows with the same key; add the "
                          "primary key to message.key.columns, or create a unique index",
                      run_effect::problem);
        if (root != nullptr) judge_generated_key(table);
        const auto is_lost = [&](const column& each) {
            return is_in_key(each.name) && !each.in_identity;
        };
        if (has_identity(table) && std::ranges::any_of(table.of.columns, is_lost))
            out_.warn("tables",
                      "the replica identity of " + table.name() +
                          " lacks a part of the record key (" + base::join(key, ", ") +
                          "), so a copy misses deletes; run ALTER TABLE " + sql_name(table.of) +
                          " REPLICA IDENTITY FULL, and then `weir snapshot`",
                      run_effect::problem);
    }

    // A column list also leaves out the columns that are added later.
    void judge_column_list(const table_facts& table) {
        if (settings_.events.format != event_format::exact) return;
        auto names = unlisted_columns(table);
        std::erase_if(names, [&](const string& name) {
            return !settings_.events.columns.captures(table.of, {.name = name});
        });
        if (names.empty()) return;
        out_.warn("tables", "the publication's column list for " + table.name() + " leaves out " +
                                base::join(names, ", ") +
                                "; add them to that list, or to columns.exclude");
    }

    // A partition has the generated columns of its root, so the root is reported instead.
    void judge_generated(const table_facts& table) {
        const auto& of = table.of;
        auto names = table.generated;
        std::erase_if(names, [&](const string& name) {
            return std::ranges::find(of.columns, name, &column::name) != of.columns.end() ||
                   !settings_.events.columns.captures(of, {.name = name});
        });
        if (names.empty()) return;
        out_.warn("tables", table.name() +
                                " has generated columns that Postgres does not publish (" +
                                base::join(names, ", ") + "), so its " +
                                (settings_.snapshot.reads_generated ? "changes" : "records") +
                                " lack them. List them in columns.exclude, or on "
                                "Postgres 18 publish stored ones with ALTER PUBLICATION " +
                                connection::identifier(settings_.publication.name) +
                                " SET (publish_generated_columns = stored)" +
                                (settings_.events.format == event_format::exact
                                     ? ". A copy that has them as generated columns needs neither"
                                     : ""));
    }

    // The policies of a partitioned table do not apply when its partitions are read directly.
    bool can_read(const table_facts& table) const {
        if (table.kind != 'p' || !table.hides_rows) return table.can_select;
        return std::ranges::all_of(now_.tables, [&](const table_facts& each) {
            return !each.is_leaf || each.root != table.of.id || each.can_select;
        });
    }

    // The server rejects updates of a published table whose rows it cannot identify.
    void judge_identity(const table_facts& table) {
        if (!breaks_updates(table, now_.publication)) return;
        string cause = " has no replica identity";
        string remedy = table.of.identity == replica_identity::by_default
                            ? "add a primary key"
                            : "use REPLICA IDENTITY DEFAULT with a primary key";
        if (table.is_key_deferrable) remedy += " that is not deferrable";
        remedy += ", or ALTER TABLE " + sql_name(table.of) + " REPLICA IDENTITY FULL";
        if (has_identity(table)) {
            cause = " has unpublished generated columns in its replica identity (" +
                    base::join(table.generated_identity, ", ") + ")";
            remedy = "choose a replica identity without them, or run ALTER PUBLICATION " +
                     connection::identifier(settings_.publication.name) +
                     " SET (publish_generated_columns = stored) if they are stored";
        }
        const bool is_withheld = settings_.publication.mode == publication_mode::automatic &&
                                 table.published_since == 0 && table.logged;
        out_.warn("tables",
                  table.name() + cause +
                      ": once it is published, Postgres refuses UPDATE and DELETE on it" +
                      (is_withheld ? ". Weir therefore does not publish it or capture its changes: "
                                     "exclude it from `tables`, "
                                   : "; ") +
                      remedy,
                  is_withheld ? run_effect::problem : run_effect::warning);
    }

    // Tables without an identity that Weir's own publication has, or would have.
    void judge_other_tables() {
        const auto& there = now_.publication;
        const bool creates_all =
            !there && settings_.publication.mode == publication_mode::all_tables;
        if (!creates_all && !(there && is_ours(settings_.publication, *there))) return;
        std::vector<string> names;
        for (const auto& each : now_.listed.tables) {
            const bool is_other =
                each.published_since != 0 && !settings_.tables.captures(each.schema, each.name);
            if (each.lacks_identity && each.logged && (creates_all || is_other))
                names.push_back(each.schema + "." + each.name);
        }
        if (names.empty()) return;
        const auto tables = " tables that lack a replica identity (" + base::join(names, ", ") +
                            "); Postgres refuses UPDATE and DELETE on such published tables. Give "
                            "each a primary key or REPLICA IDENTITY FULL, or ";
        if (creates_all)
            return out_.error("publication.mode",
                              "FOR ALL TABLES would include" + tables +
                                  "use publication.mode = \"auto\" (Debezium's "
                                  "publication.autocreate.mode = filtered)",
                              run_effect::wait);
        out_.warn("publication.name", "publication " + there->name + " includes uncaptured" +
                                          tables + "remove them from the publication");
    }

    void judge_roots(const std::vector<const table_facts*>& captured) {
        std::unordered_set<oid> with_leaf;
        for (const auto* each : captured)
            with_leaf.insert(each->root);
        for (const auto& root : now_.tables) {
            if (root.kind != 'p' || !root.captured || root.root != 0) continue;
            if (with_leaf.contains(root.of.id)) continue;
            out_.warn("tables",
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
            return out_.error(
                "publication.name",
                "there is no publication " + connection::identifier(wanted.name) +
                    "; after checking that each table has a replica identity, a DBA must run: " +
                    missing,
                run_effect::wait);
        if (missing.empty() || (!is_existing_ && may_publish())) return;
        if (there) {
            return out_.warn(
                "publication.name",
                "publication " + wanted.name +
                    " lacks some of the captured tables, so their changes are not received; after "
                    "checking that each table has a replica identity, a DBA must run: " +
                    missing);
        }
        out_.error(
            "publication.name",
            "the user cannot create the publication, which requires owning the tables and CREATE "
            "on the database (a superuser for all_tables). After checking that each table has a "
            "replica identity, a DBA must run: " +
                missing + "; then set publication.mode = \"existing\"");
    }

    void judge_operations(const publication_facts& there) {
        if (there.inserts && there.updates && there.deletes && there.truncates) return;
        const auto& events = settings_.events;
        const auto is_lost = [&](bool is_published, char letter) {
            return !is_published && !events.skipped.contains(letter);
        };
        const bool breaks_copy = events.format == event_format::exact &&
                                 (is_lost(there.inserts, 'c') || is_lost(there.updates, 'u') ||
                                  is_lost(there.deletes, 'd') || !there.truncates);
        out_.warn("publication.name",
                  "publication " + there.name +
                      " does not publish all of insert, update, delete and truncate, so topics can "
                      "differ from their tables; after checking that each of its tables has a "
                      "replica identity, run ALTER PUBLICATION " +
                      connection::identifier(there.name) +
                      " SET (publish = 'insert, update, delete, truncate')",
                  breaks_copy ? run_effect::problem : run_effect::warning);
    }

    void judge_root_option(const publication_facts& there) {
        if (settings_.publication.via_partition_root == via_root()) return;
        if (is_ours(settings_.publication, there)) {
            return out_.warn("publish.via.partition.root",
                             "has no effect, because the consumers of other slots (" +
                                 base::join(other_slots(settings_.publication, there), ", ") +
                                 ") may use publication " + there.name +
                                 "; set another publication.name",
                             run_effect::problem);
        }
        if (via_root()) return;
        out_.warn("publish.via.partition.root",
                  "publication " + there.name +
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
    const server_survey& now_;
    bool is_existing_;
    finding_list& out_;
};

}  // namespace

std::vector<finding> judge(const source_settings& settings, const server_survey& found) {
    finding_list out;
    judge_server(settings, found, out);
    if (found.server.version < oldest_version) return std::move(out.all);
    judge_names(settings, found, out);
    capture_judgement(settings, found, out).make();
    judge_signals(settings, found, out);
    return std::move(out.all);
}

string why_unreadable(const table_facts& table, const string& user) {
    const auto role = connection::identifier(user);
    const auto& missing = table.unreadable;
    if (table.hides_rows && table.may_enter && missing.empty())
        return table.name() + " has row security, which may hide rows from the user: ALTER ROLE " +
               role + " BYPASSRLS, or exclude it from `tables`";
    if (missing.empty() || missing.size() >= table.of.columns.size())
        return table.name() + " cannot be read: GRANT USAGE ON SCHEMA " +
               connection::identifier(table.of.schema) + " TO " + role + "; GRANT SELECT ON " +
               sql_name(table.of) + " TO " + role;
    return table.name() + " has columns that cannot be read (" + base::join(missing, ", ") +
           "): GRANT SELECT (" + base::join(missing, ", ", connection::identifier) + ") ON " +
           sql_name(table.of) + " TO " + role + ", or exclude them with columns.exclude";
}

void settle_rights(const source_settings& settings, std::vector<table_facts>& tables) {
    for (auto& table : tables) {
        const auto is_needed = [&](const string& name) {
            const auto found = std::ranges::find(table.of.columns, name, &column::name);
            return found != table.of.columns.end() &&
                   (found->in_key || has_column(table.of, *found, settings.events));
        };
        std::erase_if(table.unreadable, [&](const string& each) { return !is_needed(each); });
        table.can_select = table.may_enter && table.unreadable.empty() && !table.hides_rows;
    }
}

}  // namespace weir::connectors::postgres
