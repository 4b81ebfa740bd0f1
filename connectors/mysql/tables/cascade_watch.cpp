#include "connectors/mysql/tables/cascade_watch.hpp"

#include <algorithm>
#include <ranges>

#include "base/text/ascii.hpp"
#include "base/text/unicode_case.hpp"
#include "connectors/mysql/server/catalog.hpp"

namespace weir::connectors::mysql {
namespace {

constexpr auto unread_keys_reason = "may have changed by foreign keys that the user could not read";

// Also reads the keys of each parent, whose rows may change by a cascade in turn. Returns the
// tables that it has read.
result<std::set<table_name>> read_keys(session& server, std::vector<table_name> children,
                                       cascade_graph& into) {
    std::set<table_name> seen(children.begin(), children.end());
    while (!children.empty()) {
        const auto child = std::move(children.back());
        children.pop_back();
        auto keys = read_cascades(server, child);
        const bool is_denied = !keys && keys.error().code == server_code::table_denied;
        into.set_unreadable(child, is_denied);
        if (is_denied) continue;
        if (!keys) return pass(keys);
        for (const auto& each : *keys) {
            if (seen.insert(each.parent).second) children.push_back(each.parent);
        }
        into.set_keys(child, std::move(*keys));
    }
    return seen;
}

}  // namespace

result<cascade_graph> read_cascade_graph(session& server, const source_settings& settings) {
    cascade_graph out;
    auto children = list_child_tables(server);
    if (!children) return pass(children);
    // With grants on columns, the catalog may not list a child.
    const auto names_columns = [](const std::string& each) { return each.contains("SELECT ("); };
    if (std::ranges::any_of(read_grants(server), names_columns)) {
        const auto all = list_tables(server);
        if (!all) return pass(all);
        children->clear();
        for (const auto& each : *all)
            children->push_back(each.name);
    }
    std::erase_if(*children, [&](const table_name& each) { return !settings.captures(each); });
    if (const auto read = read_keys(server, std::move(*children), out); !read) return pass(read);
    return out;
}

std::string unreadable_keys_problem(const cascade_graph& graph, const source_settings& settings) {
    for (const auto& each : graph.unreadable()) {
        if (!settings.captures(each) && !graph.is_parent(each)) continue;
        return "the user may not read the foreign keys of " + each.text() +
               ", so cascades through it go unnoticed; grant SELECT on that whole table, and "
               "restart the source";
    }
    return {};
}

void cascade_watch::add_descendants(const table_name& parent, std::set<table_name>& into) const {
    for (const auto& each : graph_.after_delete(parent))
        into.insert(each.table);
    for (const auto& each : graph_.after_update(parent, nullptr))
        into.insert(each.table);
}

// Neither a grant nor a dropped key brings back the cascades that were missed until then.
void cascade_watch::follow_unreadable_keys() {
    std::map<table_name, std::vector<table_name>> causes;
    for (const auto& each :
         task_.facts.logs_cascades() ? std::set<table_name>() : graph_.unreadable()) {
        std::set<table_name> affected = {each};
        add_descendants(each, affected);
        for (const auto& name : affected)
            causes[name].push_back(each);
    }
    if (!std::exchange(has_unread_keys_, !causes.empty()) && causes.empty()) return;
    for (auto& [name, table] : task_.tables.all()) {
        if (!table.is_present || table.unread_keys == causes[name]) continue;
        const auto hid_cascades = [&](const table_name& each) {
            if (std::ranges::count(table.unread_keys, each) > 0) return false;
            const auto keys = read_cascades(*task_.server, each);
            return !keys || !keys->empty();
        };
        const auto former = std::exchange(table.unread_keys, causes[name]);
        task_.tables.note_change(table);
        if (!table.topic.has_records || former.empty()) continue;
        if (std::ranges::none_of(former, hid_cascades)) {
            // The stream may yet bring the drop of such a key.
            if (const auto end = read_binlog_end(*task_.server)) {
                table.keys_read_at = *end;
                continue;
            }
        }
        events_.repair(table, row_effect::replaces_rows, unread_keys_reason);
    }
}

void cascade_watch::repair_descendants(const table_name& unreadable) {
    if (!graph_.unreadable().contains(unreadable)) return;
    for (auto& [name, table] : task_.tables.all()) {
        if (table.is_present && table.topic.has_records &&
            std::ranges::count(table.unread_keys, unreadable) > 0)
            events_.repair(table, row_effect::replaces_rows, unread_keys_reason);
    }
}

void cascade_watch::report_hidden_cascades() {
    follow_unreadable_keys();
    task_.cascade_problem.clear();
    if (task_.facts.logs_cascades()) return;
    task_.cascade_problem = unreadable_keys_problem(graph_, task_.settings);
    if (task_.settings.accepts_differences) return;
    // The problem must outlast the filter, whose removal does not bring back the cascades.
    for (const auto& [child, keys] : graph_.keys()) {
        for (const auto& each : keys) {
            if (!task_.facts.hides_database(each.parent.database)) continue;
            task_.note_doubt("binlog_do_db or binlog_ignore_db hides " + each.parent.text() +
                             ", so its cascades to " + child.text() +
                             " go unnoticed; change that in my.cnf, restart the server, and then "
                             "run `weir reset " +
                             task_.settings.component + "`");
        }
    }
}

std::vector<cascading_key> cascade_watch::keys_of(const table_name& child) const {
    const auto found = graph_.keys().find(child);
    return found == graph_.keys().end() ? std::vector<cascading_key>() : found->second;
}

// Also for a table that is not captured, because a cascade may pass through it.
void cascade_watch::store_keys(const table_name& child, std::vector<cascading_key> keys) {
    auto* table = keys.empty() ? task_.tables.find_known(child) : &task_.tables.entry(child);
    if (table != nullptr && std::exchange(table->foreign_keys, keys) != keys)
        task_.tables.note_change(*table);
    graph_.set_keys(child, std::move(keys));
}

// The catalog may be ahead, so a key stays until a statement in the stream can have dropped it.
void cascade_watch::keep_earlier_keys(const table_name& child) {
    auto keys = keys_of(child);
    unsettled_.erase(child);
    if (const auto* table = task_.tables.find_known(child)) {
        for (const auto& each : table->foreign_keys) {
            if (std::ranges::count(keys, each) > 0) continue;
            if (!graph_.unreadable().contains(child))
                unsettled_.try_emplace(child, catalog_keys{keys, std::nullopt});
            keys.push_back(each);
        }
    }
    store_keys(child, std::move(keys));
}

void cascade_watch::rename_table(const table_name& former, const table_name& name) {
    for (const auto& child : std::set(graph_.children_of(former))) {
        auto keys = keys_of(child);
        for (auto& each : keys) {
            if (each.parent == former) each.parent = name;
        }
        store_keys(child, std::move(keys));
    }
    auto own = keys_of(former);
    store_keys(former, {});
    store_keys(name, std::move(own));
}

// A key keeps the former name too, because the catalog may have given it the later one already.
void cascade_watch::rename_column(const table_name& table, const std::string& former,
                                  const std::string& name) {
    const auto add_name = [&](std::vector<std::string>& columns) {
        if (base::contains_in_any_case(columns, former) &&
            !base::contains_in_any_case(columns, name))
            columns.push_back(name);
    };
    auto children = graph_.children_of(table);
    if (graph_.keys().contains(table)) children.insert(table);
    for (const auto& child : children) {
        auto keys = keys_of(child);
        for (auto& each : keys) {
            if (each.parent == table) add_name(each.parent_columns);
            if (child == table) add_name(each.columns);
        }
        store_keys(child, std::move(keys));
    }
}

result<> cascade_watch::settle(const binlog_place& delivered) {
    for (auto& [name, table] : task_.tables.all()) {
        if (table.keys_read_at.file == 0 || delivered < table.keys_read_at) continue;
        table.keys_read_at = {};
        task_.tables.note_change(table);
    }
    std::optional<binlog_place> end;
    for (auto each = unsettled_.begin(); each != unsettled_.end();) {
        auto& [child, catalog] = *each;
        if (!catalog.binlog_end && !end) {
            const auto read = read_binlog_end(*task_.server);
            if (!read) return pass(read);
            end = *read;
        }
        if (!catalog.binlog_end) catalog.binlog_end = end;
        if (delivered < *catalog.binlog_end) {
            ++each;
            continue;
        }
        store_keys(child, std::move(catalog.keys));
        each = unsettled_.erase(each);
    }
    return {};
}

result<> cascade_watch::load() {
    auto read = read_cascade_graph(*task_.server, task_.settings);
    if (!read) return pass(read);
    graph_ = std::move(*read);
    // The catalog does not list a child that the user may no longer read.
    std::vector<table_name> unlisted;
    for (const auto& [name, table] : task_.tables.all()) {
        const bool may_be_child = !table.foreign_keys.empty() || !table.unread_keys.empty();
        if (table.is_present && may_be_child && !graph_.keys().contains(name))
            unlisted.push_back(name);
    }
    if (const auto more = read_keys(*task_.server, std::move(unlisted), graph_); !more)
        return pass(more);
    return {};
}

void cascade_watch::join_stored_keys() {
    std::set<table_name> children;
    for (const auto& [name, keys] : graph_.keys())
        children.insert(name);
    for (const auto& [name, table] : task_.tables.all()) {
        if (!table.foreign_keys.empty()) children.insert(name);
    }
    for (const auto& each : children)
        keep_earlier_keys(each);
    report_hidden_cascades();
}

bool cascade_watch::has_unfollowed_keys(const table_name& name) const {
    if (!task_.settings.captures(name)) return true;
    const auto* table = task_.tables.find_known(name);
    return table != nullptr && task_.statement_place() < table->keys_read_at;
}

// Whether a renamed table matters, and the stream has not followed all keys that lead to it.
// `unfollowed` has such tables of the same statement.
bool cascade_watch::brings_unfollowed_keys(const table_name& former, const table_name& name,
                                           const std::vector<table_name>& unfollowed) const {
    const bool matters = task_.settings.captures(name) || graph_.is_parent(name);
    if (!task_.settings.captures(former))
        return matters || task_.tables.find_shadowed(name) != nullptr;
    return matters && (std::ranges::count(unfollowed, former) > 0 || has_unfollowed_keys(former));
}

// The keys of these tables or their ancestors have come from the catalog, which may be ahead.
result<> cascade_watch::note_unfollowed_keys(const std::vector<table_name>& names) {
    if (names.empty() || task_.facts.logs_cascades()) return {};
    const auto end = read_binlog_end(*task_.server);
    if (!end) return pass(end);
    std::set<table_name> affected;
    for (const auto& each : names) {
        const auto* shadowed = task_.tables.find_shadowed(each);
        const auto& name = shadowed != nullptr ? shadowed->name : each;
        affected.insert(name);
        add_descendants(name, affected);
    }
    for (const auto& each : affected) {
        auto* table = task_.tables.find(each);
        if (table == nullptr) continue;
        table->keys_read_at = *end;
        task_.tables.note_change(*table);
    }
    return {};
}

// The tables whose earlier cascades the catalog may no longer show after this statement.
std::set<table_name> cascade_watch::unlinked_by(const statement& parsed) const {
    std::set<table_name> out;
    if (parsed.is == verb::drop_database) {
        for (const auto& each : std::views::values(graph_.keys()) | std::views::join) {
            if (base::equals_in_any_case(each.parent.database, parsed.name))
                add_descendants(each.parent, out);
        }
    }
    if (!parsed.dropped_constraints.empty()) out.insert(parsed.tables.front());
    if (parsed.is == verb::drop || parsed.may_replace || !parsed.renamed_columns.empty() ||
        !parsed.dropped_constraints.empty()) {
        for (const auto& each : parsed.tables)
            add_descendants(each, out);
    }
    // A key from the catalog has the later name of its parent.
    for (const auto& [former, name] : parsed.renames) {
        add_descendants(former, out);
        add_descendants(name, out);
    }
    return out;
}

void cascade_watch::check_unfollowed_keys(const statement& parsed) {
    for (const auto& each : unlinked_by(parsed)) {
        auto* table = task_.tables.find(each);
        if (table == nullptr || !has_unfollowed_keys(each)) continue;
        follow_cascade(*table,
                       "may have changed without events, by a cascade through a table "
                       "that was not captured; the schema was changed again before the "
                       "source could read that table's foreign keys");
    }
}

result<bool> cascade_watch::follow(const statement& parsed) {
    if (parsed.is == verb::truncate) return false;
    const auto version = graph_.version();
    // After a grant, the catalog would no longer show that the table had a key.
    if (!parsed.dropped_constraints.empty()) repair_descendants(parsed.tables.front());
    check_unfollowed_keys(parsed);
    auto names = parsed.tables;
    // The keys of its children follow a renamed table or column.
    const auto add_children = [&](const table_name& parent) {
        const auto& children = graph_.children_of(parent);
        names.insert(names.end(), children.begin(), children.end());
    };
    if (!parsed.renamed_columns.empty()) add_children(parsed.tables.front());
    for (const auto& [former, name] : parsed.renames) {
        add_children(former);
        names.push_back(former);
        names.push_back(name);
    }
    for (const auto& [former, name] : parsed.renamed_columns)
        rename_column(parsed.tables.front(), former, name);
    std::vector<table_name> unfollowed;
    for (const auto& [former, name] : parsed.renames) {
        // The stream has followed the table of an online schema change since its creation.
        const bool is_swap =
            parsed.renames.size() > 1 && task_.tables.find_shadowed(former) != nullptr;
        if (!is_swap && brings_unfollowed_keys(former, name, unfollowed))
            unfollowed.push_back(name);
        rename_table(former, name);
    }
    std::erase_if(names, [&](const table_name& each) {
        return !task_.settings.captures(each) && task_.tables.find_shadowed(each) == nullptr &&
               !graph_.is_parent(each) && !graph_.keys().contains(each);
    });
    for (const auto& each : names)
        follow_constraints(each, parsed);
    // The catalog may have lost a new key again, and so would not lead to its parent.
    for (const auto& each : parsed.foreign_keys) {
        if (graph_.is_parent(each.parent)) names.push_back(each.parent);
        if (has_unfollowed_keys(each.parent)) unfollowed.push_back(parsed.tables.front());
    }
    if (auto read = read_tables(std::move(names)); !read) return pass(read);
    if (auto noted = note_unfollowed_keys(unfollowed); !noted) return pass(noted);
    return graph_.version() != version;
}

result<> cascade_watch::read_tables(std::vector<table_name> names) {
    const auto read = read_keys(*task_.server, std::move(names), graph_);
    if (!read) return pass(read);
    for (const auto& each : *read)
        keep_earlier_keys(each);
    report_hidden_cascades();
    return {};
}

void cascade_watch::follow_constraints(const table_name& child, const statement& parsed) {
    const bool is_subject = parsed.renames.empty() ? std::ranges::count(parsed.tables, child) > 0
                                                   : parsed.renames.front().second == child;
    if (!is_subject || parsed.is == verb::rename) return;
    const bool stays = parsed.is == verb::alter || (parsed.is == verb::create && parsed.may_exist);
    auto keys = stays ? keys_of(child) : std::vector<cascading_key>();
    // A key whose name the server has chosen stays until settle() finds that it is gone.
    for (const auto& dropped : parsed.dropped_constraints) {
        std::erase_if(keys, [&](const cascading_key& key) {
            return base::equals_ignoring_case(key.name, dropped);
        });
    }
    std::ranges::copy(parsed.foreign_keys, std::back_inserter(keys));
    store_keys(child, std::move(keys));
}

void cascade_watch::report_unknown_keys(const statement& parsed) {
    if (task_.facts.logs_cascades()) return;
    for (const auto& each : unlinked_by(parsed)) {
        if (auto* table = task_.tables.find(each); table != nullptr && table->topic.has_records)
            events_.note_difference(*table,
                                    "may have changed without events, by a foreign key that was "
                                    "dropped, or whose parent was changed, before Weir took over",
                                    true);
    }
}

void cascade_watch::follow_cascade(table_state& table, std::string difference) {
    // A request may be paused or stopped before its truncate event.
    const bool awaits_truncate = table.awaits_required_read() && table.reads.front().truncates;
    // Then only the chunks that are not delivered yet may be outdated.
    if (!table.topic.has_records || awaits_truncate)
        table.unread_cascade = std::move(difference);
    else
        events_.follow_cascade(table, std::move(difference));
}

void cascade_watch::act(std::span<const cascade_graph::effect> effects, const table_name& parent) {
    for (const auto& each : effects) {
        auto* table = task_.tables.find(each.table);
        if (table == nullptr) continue;
        follow_cascade(*table, "may have changed without events: its foreign key " +
                                   (each.constraint.empty() ? "" : each.constraint + " ") +
                                   "cascades a change that began in " + parent.text() +
                                   ", which the binlog omits. To follow later cascades, set "
                                   "on_cascade = \"reread\"");
    }
}

}  // namespace weir::connectors::mysql
