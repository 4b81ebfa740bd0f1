#include "connectors/postgres/sink/rename_plan.hpp"

#include <algorithm>

#include "base/text/lists.hpp"

namespace weir::connectors::postgres {
namespace {

struct renaming {
    std::string from;
    const outline_column* to;
};

// Whether the new name of `one` is the old name of another column.
bool is_reused(const std::vector<renaming>& all, const renaming& one) {
    return std::ranges::count(all, one.to->name, &renaming::from) > 0;
}

class rename_planner {
  public:
    explicit rename_planner(plan_draft& draft)
        : draft_(draft), in_(draft.input()), out_(draft.plan()) {}

    void rename_columns() {
        auto all = renamings();
        for (const auto& each : all)
            draft_.note_change(each.from, each.to->name);
        note_uncertain(all);
        if (has_renamed_already(all)) return move_values(all);
        for (const auto& each : all) {
            if (out_.later.unused.erase(each.to->name) > 0 && stored(each.to->name) != nullptr)
                draft_.drop_column(each.to->name);
        }
        // Names may be exchanged.
        for (auto& each : all) {
            if (all.size() > 1) rename(each, "weir_renaming_" + std::to_string(each.to->number));
        }
        for (auto& each : all) {
            if (stored(each.to->name) == nullptr) {
                rename(each, each.to->name);
                continue;
            }
            // A new partition has rows with only the new column.
            draft_.add(draft_.is_shared(each.from)
                           ? "UPDATE " + draft_.owner_of(each.from) + " SET " + copy_of(each) +
                                 " WHERE " + quote(each.from) + " IS NOT NULL"
                           : "UPDATE " + in_.table->reference + " SET " + copy_of(each));
            draft_.drop_column(each.from);
        }
    }

    void copy_renamed_columns() {
        const auto all = renamings();
        add_new_names(all);
        const auto copy = [this](const renaming& each) { return copy_of(each); };
        if (!all.empty())
            draft_.add("UPDATE " + in_.table->reference + " SET " + base::join(all, ", ", copy));
    }

  private:
    static std::string quote(std::string_view name) { return plan_draft::quote(name); }
    target_column* stored(std::string_view name) { return draft_.stored(name); }

    std::vector<renaming> renamings() {
        std::vector<renaming> out;
        for (const auto& each : in_.now.columns) {
            const auto* earlier = draft_.counterpart(each, in_.before);
            if (earlier == nullptr || earlier->name == each.name ||
                stored(earlier->name) == nullptr)
                continue;
            const auto former = in_.former_numbers.find(earlier->name);
            const auto* renamed = stored(each.name);
            if (former != in_.former_numbers.end() && renamed != nullptr &&
                renamed->number == former->second)
                out_.displaced_columns.push_back(each.name);
            else
                out.push_back({earlier->name, &each});
        }
        return out;
    }
    void rename(renaming& column, std::string name) {
        draft_.add(draft_.alter_for(column.from) + "RENAME COLUMN " + quote(column.from) + " TO " +
                   quote(name));
        stored(column.from)->name = name;
        column.from = std::move(name);
    }
    std::string value_of(const renaming& each) {
        return quote(each.from) + "::text::" + stored(each.to->name)->cast_type;
    }
    std::string copy_of(const renaming& each) {
        return quote(each.to->name) + " = " + value_of(each);
    }

    std::string merge_of(const renaming& each) {
        const auto to = quote(each.to->name);
        return to + " = coalesce(" + value_of(each) + ", " + to + ")";
    }

    void note_loss(const renaming& column) {
        for (auto& each : out_.shared_changes)
            each.may_lose_values |= each.to == column.to->name;
    }

    // Marks the renames that may lose values. In a newer target, related tables may store their
    // values under either name, and the sink can only choose the column that is not null.
    void note_uncertain(const std::vector<renaming>& all) {
        for (const auto& each : all) {
            const auto* target = stored(each.to->name);
            const bool is_topmost = stored(each.from)->owner.empty();
            const bool is_required =
                is_topmost ? each.to->is_required : each.to->is_required_in_root;
            const bool hides_null = target != nullptr && target->has_default && !is_required;
            const bool is_unclear = hides_null || is_reused(all, each);
            const auto is_ambiguous = [&](const table_outline& other) {
                return is_unclear ||
                       (other.find(each.from) != nullptr && other.find(each.to->name) != nullptr);
            };
            const bool is_inherited = in_.table->root.empty() && draft_.is_shared(each.from);
            if (std::ranges::any_of(in_.waiting_partitions, is_ambiguous) ||
                (is_inherited && is_unclear && in_.later.contains(target)))
                note_loss(each);
        }
    }

    // Whether the table was made from a later schema than the records, which has these renames.
    bool has_renamed_already(const std::vector<renaming>& all) {
        std::vector<std::int64_t> before;
        std::vector<std::int64_t> after;
        bool has_later_name = false;
        bool has_types = true;
        for (const auto& each : all) {
            if (stored(each.from)->owner != stored(all.front().from)->owner ||
                std::ranges::count(in_.before->key, each.from) > 0)
                return false;
            if (!in_.later.contains(stored(each.to->name))) continue;
            if (out_.later.unused.contains(each.to->name) &&
                stored(each.to->name)->declared_type != stored(each.from)->declared_type)
                return false;
            has_later_name |= !is_reused(all, each);
            has_types &= stored(each.to->name)->declared_type == in_.type_of(*each.to);
            before.push_back(stored(each.from)->number);
            after.push_back(stored(each.to->name)->number);
        }
        // Only the order and the types of the columns show an exchange of names.
        return has_later_name ||
               (has_types && std::ranges::is_sorted(after) && !std::ranges::is_sorted(before));
    }

    // Moves only the values, so that views and grants keep their columns.
    void move_values(const std::vector<renaming>& all) {
        add_new_names(all);
        std::vector<std::string> copies;
        std::vector<std::string> obsolete;
        for (const auto& each : all) {
            // A relative that the source made after the rename has its values under the new name.
            const bool may_have_values =
                draft_.is_shared(each.from) && !is_reused(all, each) &&
                (in_.table->root.empty() || !in_.waiting_partitions.empty());
            copies.push_back(may_have_values ? merge_of(each) : copy_of(each));
            const bool stays =
                in_.later.contains(stored(each.from)) && can_be_null(*stored(each.from));
            if (stays && !draft_.is_shared(each.from)) out_.later.unused.insert(each.from);
            if (in_.now.find(each.from) != nullptr) continue;
            if (!stays) {
                obsolete.push_back(each.from);
                continue;
            }
            draft_.allow_null(each.from);
            copies.push_back(quote(each.from) + " = NULL");
        }
        const auto& first = all.front().from;
        draft_.add("UPDATE " +
                   (draft_.is_shared(first) ? draft_.owner_of(first) : in_.table->reference) +
                   " SET " + base::join(copies, ", "));
        for (const auto& each : obsolete)
            draft_.drop_column(each);
    }

    void add_new_names(const std::vector<renaming>& all) {
        for (const auto& each : all) {
            if (stored(each.to->name) == nullptr)
                draft_.add_column_like(*stored(each.from), each.to->name);
        }
    }

    plan_draft& draft_;
    const evolution_input& in_;
    evolution_plan& out_;
};

}  // namespace

void rename_columns(plan_draft& draft) {
    rename_planner(draft).rename_columns();
}

void copy_renamed_columns(plan_draft& draft) {
    rename_planner(draft).copy_renamed_columns();
}

}  // namespace weir::connectors::postgres
