#include "connectors/postgres/source/publication/known_tables.hpp"

#include <algorithm>
#include <set>
#include <unordered_map>
#include <utility>

#include "connectors/postgres/source/publication/table_drift.hpp"

namespace weir::connectors::postgres {
namespace {

// A table that holds rows, and the one whose name its records have.
struct holder {
    const table_facts* table = nullptr;
    const table_facts* named = nullptr;

    known_table known() const {
        auto shape = shape_of(*table);
        if (named != table) {
            const auto of_root = shape_of(*named);
            shape.filter = of_root.filter;
            shape.column_list = of_root.column_list;
        }
        return {.name = named->name(),
                .id = table->of.id,
                .since = table->published_since,
                .shape = shape};
    }
};

std::vector<holder> holders_in(const std::vector<table_facts>& all, bool via_root) {
    std::unordered_map<oid, const table_facts*> by_id;
    for (const auto& each : all)
        by_id.emplace(each.of.id, &each);
    std::vector<holder> out;
    for (const auto& each : all) {
        if (each.kind != 'r') continue;
        const auto* named = each.captured ? &each : nullptr;
        if (via_root && each.root != 0) {
            const auto root = by_id.find(each.root);
            named = root == by_id.end() ? nullptr : root->second;
        }
        if (named != nullptr) out.push_back({&each, named});
    }
    return out;
}

// Transactions are numbered in a circle.
bool is_before(std::uint32_t one, std::uint32_t other) {
    return static_cast<std::int32_t>(one - other) < 0;
}

// `listed_at` is the oldest open transaction, so DDL may have committed with a later number.
constexpr std::uint32_t open_transaction_lag_max = 1U << 24;

enum class repair : std::uint8_t { none, back_fill, replace, needs_upgrade };

std::string drift_warning(const holder& each, const table_drift& drift, repair how) {
    auto out = "table " + each.table->name();
    if (each.table != each.named) out += ", a partition of " + each.named->name() + ",";
    out += " " + drift.cause;
    if (how == repair::replace) return out + ": Weir reads its rows again";
    if (how == repair::back_fill) {
        out += ": Weir reads its rows again";
    } else if (how == repair::needs_upgrade) {
        out +=
            ": its topic may differ from the table. To read its rows again, upgrade to Postgres 14 "
            "or take a snapshot with a separate source";
    } else if (drift.needs_read) {
        out += ": its topic may differ from the table. To read its rows again, run `weir snapshot`";
    }
    if (drift.misses_deletes)
        out += ". Rows that were deleted without an event remain in the topic; delete them there";
    if (drift.changes_keys)
        out += ". Its earlier records remain in the topic under their old keys; delete them there";
    return out;
}

class comparison {
  public:
    comparison(known_tables now, capture_history history) : history_(std::move(history)) {
        out_.known = std::move(now);
        out_.known.tables.clear();
        out_.to_read = std::move(history_.left);
        for (std::size_t index = 0; index < out_.to_read.tables.size(); ++index) {
            const auto& each = out_.to_read.tables[index];
            if (each.condition.empty()) reading_.emplace(each.schema + "." + each.name, index);
        }
        if (!history_.known) return;
        for (const auto& each : history_.known->tables) {
            if (each.since == only_streamed) streamed_under_.emplace(each.id, each.name);
        }
    }

    void add(const holder& each) {
        auto now = each.known();
        const auto* before = find_known(now);
        if (now.since == 0 && before != nullptr)
            now.shape.has_unpublished_rows =
                before->since != 0 || before->shape.has_unpublished_rows;
        restart_if_replaced(*each.table, before);
        const bool is_wanted = wants_rows_of(each.named->of);
        present_.emplace(now.name, now.id);
        if (is_wanted && each.named != each.table) roots_.emplace(now.name, each);
        const auto drift = drift_of(each, before);
        const bool is_listed = history_.owed.contains(now.name);
        const auto [first, last] = streamed_under_.equal_range(now.id);
        const bool was_partition =
            history_.repairs &&
            std::any_of(first, last, [&](const auto& root) { return root.second != now.name; });
        const bool is_due =
            is_listed || was_partition ||
            (drift ? drift->needs_read && history_.repairs : is_owed(*each.table, before));
        if (drift) warn_of(each, *drift, is_wanted && is_due);
        if (drift && drift->needs_read && is_wanted && !history_.repairs)
            out_.unrepaired[now.name] |=
                needs_more_than_read(*each.table, before != nullptr ? *before : now, *drift);
        if (drift && drift->keeps_clear_rows && is_wanted) out_.keeps_clear_rows = now.name;
        if (drift && drift->needs_read && is_wanted && history_.repairs && history_.is_filtered &&
            history_.is_filtered(each.named->of.schema, each.named->of.table))
            out_.filtered_repair = now.name;
        // Only a truncate event removes the rows that were deleted meanwhile.
        if (drift && before != nullptr && is_wanted && !history_.truncates &&
            lacks_deletes({*before, now}))
            out_.unrepaired[now.name] = true;
        if (!is_wanted || !is_due) return keep(now);
        if (!each.table->can_select && !each.named->can_select)
            return out_.forbidden.push_back(now.name);
        if (history_.can_read) {
            const bool is_unknown = history_.known && !history_.known->has(now.name);
            const bool is_stale =
                history_.truncates &&
                (was_partition || (drift ? leaves_rows(*each.table, *drift) : is_unknown));
            if (is_stale) out_.stale.insert(now.name);
            if (is_new_and_rewritten(*each.table, before)) out_.rewritten.insert(now.name);
            read(each, is_stale || is_listed);
            return keep(now);
        }
        if (!drift) out_.unread.push_back(now.name);
        if (before != nullptr) keep(*before);
    }

    // After its partitions, for the case that it has lost the last one.
    void add_root(const table_facts& root) {
        if (wants_rows_of(root.of)) roots_.emplace(root.name(), holder{&root, &root});
    }

    owed_tables take() {
        warn_of_absent();
        auto& now = out_.known;
        std::ranges::sort(now.tables);
        // Then the time of the earlier list holds as well, and nothing has to be stored.
        const auto& before = history_.known;
        const bool is_same = before && before->listed_at != 0 && before->tables == now.tables &&
                             before->filter == now.filter;
        if (is_same) now.listed_at = before->listed_at;
        return std::move(out_);
    }

  private:
    bool wants_rows_of(const relation& table) const {
        return history_.wants_rows && (!history_.only || history_.only(table.schema, table.table));
    }

    void keep(known_table each) { out_.known.tables.push_back(std::move(each)); }

    void warn_of(const holder& each, const table_drift& drift, bool is_due) {
        if (is_due && !history_.can_read)
            return out_.lasting_warnings.push_back(
                drift_warning(each, drift, repair::needs_upgrade));
        const auto how = history_.truncates ? repair::replace : repair::back_fill;
        out_.warnings.push_back(drift_warning(each, drift, is_due ? how : repair::none));
    }

    // Whether the topic may have rows that no row of a back-fill replaces.
    bool leaves_rows(const table_facts& table, const table_drift& drift) const {
        if (drift.changes_key_values) return true;
        if (drift.misses_deletes || !drift.changes_values) return drift.misses_deletes;
        if (history_.uses_table_key && !history_.uses_table_key(table.of)) return true;
        return std::ranges::any_of(table.of.key, [&](auto place) {
            const auto& field = table.of.columns[place];
            const auto version = std::ranges::find(table.versions, field.number,
                                                   &table_facts::column_version::number);
            const bool may_be_enum = field.type >= first_type_of_users &&
                                     (!table.label_writers.empty() || table.attributes != 0);
            const auto since = history_.known ? history_.known->listed_at : history_.unseen_since;
            return may_be_enum || version == table.versions.end() ||
                   !is_before(version->written_by, since);
        });
    }

    bool is_new_and_rewritten(const table_facts& table, const known_table* before) const {
        if (!history_.known || (before != nullptr && before->id == table.of.id)) return false;
        return table.file_written_by != 0 &&
               !is_before(table.file_written_by, history_.known->listed_at) &&
               leaves_rows(table, {.cause = {}, .changes_values = true});
    }

    bool lacks_deletes(const table_history& table) const {
        return missed_deletes(table) ||
               missed_deletes({history_.known->publication, out_.known.publication});
    }

    bool needs_more_than_read(const table_facts& table, const known_table& before,
                              const table_drift& drift) const {
        // The table had no replica identity, or the user has accepted a gap.
        const bool was_unpublished = before.since == 0;
        return drift.changes_keys || (!was_unpublished && leaves_rows(table, drift));
    }

    // Removes the rows of a partition that is gone. False if that is not possible.
    bool replace_root(const std::string& name) {
        const auto root = roots_.find(name);
        if (!history_.truncates || !history_.repairs || !history_.can_read) return false;
        if (root == roots_.end() || !root->second.named->can_select) return false;
        out_.stale.insert(name);
        read(root->second, true);
        out_.warnings.push_back("table " + name + " lost a partition: Weir reads its rows again");
        return true;
    }

    std::optional<table_drift> drift_of(const holder& each, const known_table* before) const {
        if (!history_.known && history_.unseen_since != 0 && out_.known.listed_at != 0)
            return find_recent_drift(
                *each.table,
                {history_.unseen_since, out_.known.listed_at + open_transaction_lag_max},
                {.is_under_root = each.table != each.named,
                 .keep = history_.keep,
                 .defines_default = history_.defines_default});
        if (before == nullptr || before->id != each.table->of.id) return std::nullopt;
        return find_drift(
            *each.table, *before,
            {.is_under_root = each.table != each.named,
             .missed_operations =
                 missed_operations({history_.known->publication, out_.known.publication}),
             .uses_table_key = !history_.uses_table_key || history_.uses_table_key(each.named->of),
             .keep = history_.keep,
             .defines_default = history_.defines_default,
             .has_other_rules =
                 history_.known->rules != 0 && history_.known->rules != out_.known.rules,
             .has_new_step = history_.hides_more && history_.hides_more(each.named->of),
             .repairs_rules = history_.repairs_rules});
    }

    // Postgres publishes nothing when rows leave together with their table.
    void warn_of_absent() {
        if (!history_.known || history_.known->filter != out_.known.filter) return;
        std::set<std::string> names;
        for (const auto& each : history_.known->tables) {
            if (each.id != 0 && !present_.contains({each.name, each.id})) names.insert(each.name);
        }
        for (const auto& name : names) {
            const auto next = present_.lower_bound({name, 0});
            const bool exists =
                (next != present_.end() && next->first == name) || roots_.contains(name);
            // A replaced table gets a truncate event with its definition.
            if (replace_root(name) || (exists && history_.truncates && !roots_.contains(name)))
                continue;
            out_.warnings.push_back(
                "table " + name +
                (exists ? " was replaced, or a partition of it was detached or dropped"
                        : " was dropped, renamed or detached") +
                ": its former rows remain in its topic. To get delete events, DELETE the rows "
                "first");
        }
    }

    // The same relation; else one that had its name, or of which only the name is known.
    const known_table* find_known(const known_table& now) const {
        if (!history_.known) return nullptr;
        const auto same_name =
            std::ranges::equal_range(history_.known->tables, now.name, {}, &known_table::name);
        const auto same = std::ranges::find(same_name, now.id, &known_table::id);
        if (same != same_name.end() && same->since != only_streamed) return &*same;
        const auto other = std::ranges::find_if(
            same_name, [](const known_table& each) { return each.since != only_streamed; });
        return other == same_name.end() ? nullptr : &*other;
    }

    bool is_owed(const table_facts& table, const known_table* before) const {
        if (!history_.known) return false;
        // A requested read does not count, because it may be stopped.
        const auto reading = reading_.find(table.name());
        if (reading != reading_.end() &&
            out_.to_read.tables[reading->second].kind == backfill_kind::required)
            return false;
        if (before != nullptr && (before->id == 0 || before->id == table.of.id)) return false;
        return !is_streamed_whole(table);
    }

    // Published from its first moment on, and the stream had not passed that moment.
    bool is_streamed_whole(const table_facts& table) const {
        const auto& before = *history_.known;
        return table.is_published_whole && before.listed_at != 0 &&
               before.filter == out_.known.filter && !is_before(table.made_by, before.listed_at);
    }

    // What was read of a table is not of another one that has its name now.
    void restart_if_replaced(const table_facts& table, const known_table* before) {
        if (before == nullptr || before->id == 0 || before->id == table.of.id) return;
        const auto reading = reading_.find(table.name());
        if (reading != reading_.end()) out_.to_read.tables[reading->second].after.clear();
    }

    void read(const holder& each, bool needs_whole) {
        const auto& named = each.named->of;
        const bool is_part = each.named != each.table;
        const bool by_statement =
            history_.by_statement && history_.by_statement(named.schema, named.table);
        const bool is_whole = needs_whole || (history_.truncates && named.key.empty()) ||
                              !history_.known || !history_.known->has(each.named->name());
        // A partition alone, unless its root is new as a whole, or cannot be read in parts.
        const bool as_root = is_part && (is_whole || by_statement || !each.table->can_select);
        const auto& of = as_root ? named : each.table->of;
        out_.whole.insert(of.schema + "." + of.table);
        const auto index = out_.to_read.tables.size();
        const auto [place, is_added] = reading_.emplace(of.schema + "." + of.table, index);
        if (is_added)
            out_.to_read.tables.push_back({.schema = of.schema, .name = of.table, .after = {}});
        out_.to_read.tables[place->second].after.clear();
        out_.to_read.tables[place->second].kind = backfill_kind::required;
    }

    capture_history history_;
    owed_tables out_;
    std::unordered_map<std::string, std::size_t> reading_;  // place in out_.to_read
    std::set<std::pair<std::string, oid>> present_;
    std::multimap<oid, std::string> streamed_under_;  // the roots of the only_streamed partitions
    std::unordered_map<std::string, holder> roots_;   // one partition of each, or itself
};

}  // namespace

known_tables list_tables(const std::vector<table_facts>& all, bool via_root) {
    known_tables out;
    for (const auto& each : holders_in(all, via_root))
        out.tables.push_back(each.known());
    std::ranges::sort(out.tables);
    return out;
}

partition_roots roots_of(const std::vector<table_facts>& all) {
    partition_roots out;
    for (const auto& [table, named] : holders_in(all, true)) {
        if (table != named)
            out.emplace(table->name(),
                        record_name{named->of.id, named->of.schema, named->of.table});
    }
    return out;
}

std::string mark_other_name(const relation& streamed, const std::vector<table_facts>& all,
                            bool via_root, const std::function<bool(oid)>& is_read_later,
                            known_tables& known) {
    const auto name = streamed.schema + "." + streamed.table;
    std::vector<oid> holders = {streamed.id};
    for (const auto& each : all) {
        if (!via_root || each.root == 0) continue;
        if (each.of.id == streamed.id) return {};  // its records have the root's name
        if (each.root == streamed.id) holders.push_back(each.of.id);
    }
    for (const auto id : holders) {
        if (is_read_later(id)) continue;
        const auto before = std::ranges::find(known.tables, id, &known_table::id);
        if (before == known.tables.end() || before->since == only_streamed) continue;
        if (before->name == name) break;
        for (auto& part : known.tables)
            part.shape.had_other_name |= part.name == before->name;
        return before->name;
    }
    return {};
}

bool add_streamed_partition(const relation& root, oid partition, known_tables& known) {
    const known_table added = {
        .name = root.schema + "." + root.table, .id = partition, .since = only_streamed};
    const auto siblings =
        std::ranges::equal_range(known.tables, added.name, {}, &known_table::name);
    if (std::ranges::count(siblings, partition, &known_table::id) > 0) return false;
    known.tables.insert(std::ranges::upper_bound(siblings, added), added);
    return true;
}

owed_tables find_owed(const std::vector<table_facts>& all, bool via_root, known_tables now,
                      capture_history history) {
    comparison out(std::move(now), std::move(history));
    for (const auto& each : holders_in(all, via_root))
        out.add(each);
    for (const auto* each : captured_tables(all, via_root)) {
        if (each->kind == 'p') out.add_root(*each);
    }
    return out.take();
}

}  // namespace weir::connectors::postgres
