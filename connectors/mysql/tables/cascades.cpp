#include "connectors/mysql/tables/cascades.hpp"

#include <algorithm>

#include "base/text/unicode_case.hpp"

namespace weir::connectors::mysql {

struct cascade_graph::walk {
    std::set<std::pair<const cascading_key*, bool>> seen;
    std::vector<effect> effects;
};

void cascade_graph::set_keys(const table_name& child, std::vector<cascading_key> keys) {
    auto& known = keys_[child];
    if (known != keys) ++version_;
    for (const auto& each : known) {
        children_[each.parent].erase(child);
        if (children_[each.parent].empty()) children_.erase(each.parent);
    }
    known = std::move(keys);
    for (const auto& each : known)
        children_[each.parent].insert(child);
    if (known.empty()) keys_.erase(child);
}

const std::set<table_name>& cascade_graph::children_of(const table_name& parent) const {
    static const std::set<table_name> none;
    const auto found = children_.find(parent);
    return found == children_.end() ? none : found->second;
}

void cascade_graph::follow(const table_name& parent, bool is_delete,
                           const std::vector<std::string>* columns, walk& into) const {
    const auto has_changed = [&](const std::string& name) {
        return columns == nullptr || name == unnamed_columns ||
               base::contains_in_any_case(*columns, name);
    };
    for (const auto& child : children_of(parent)) {
        for (const auto& key : keys_.at(child)) {
            const bool applies =
                is_delete
                    ? key.deletes || key.sets_on_delete
                    : key.sets_on_update && std::ranges::any_of(key.parent_columns, has_changed);
            const bool deletes = is_delete && key.deletes;
            if (key.parent != parent || !applies || !into.seen.emplace(&key, deletes).second)
                continue;
            into.effects.push_back({child, key.name});
            // The statement of a key that is part of a column's definition lists no columns.
            follow(child, deletes, key.columns.empty() ? nullptr : &key.columns, into);
        }
    }
}

std::vector<cascade_graph::effect> cascade_graph::after_delete(const table_name& parent) const {
    walk out;
    follow(parent, true, nullptr, out);
    return std::move(out.effects);
}

std::vector<cascade_graph::effect> cascade_graph::after_update(
    const table_name& parent, const std::vector<std::string>* columns) const {
    walk out;
    follow(parent, false, columns, out);
    return std::move(out.effects);
}

std::vector<std::string> cascade_graph::referenced_columns(const table_name& parent) const {
    std::vector<std::string> out;
    for (const auto& child : children_of(parent)) {
        for (const auto& key : keys_.at(child)) {
            if (key.parent == parent && key.sets_on_update)
                out.insert(out.end(), key.parent_columns.begin(), key.parent_columns.end());
        }
    }
    return out;
}

std::vector<std::string> cascade_graph::referencing_columns(const table_name& child) const {
    std::vector<std::string> out;
    const auto found = keys_.find(child);
    if (found == keys_.end()) return out;
    for (const auto& key : found->second)
        out.insert(out.end(), key.columns.begin(), key.columns.end());
    return out;
}

}  // namespace weir::connectors::mysql
